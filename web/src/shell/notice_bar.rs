//! Notices to the user.

use ringside_language::text;
use ringside_viewer::modes::lecture::LectureMessage;
use ringside_viewer::modes::puzzle::PuzzleMessage;
use ringside_viewer::state::notice::{Notice, NoticeAction, NoticeTone};
use ringside_viewer::{BrowserMessage, Message, TimeMessage, ViewModel};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::widgets::{Picture, icon};

/// Renders whose homework is shown, and the notice. A screen reader announces that politely, unless a link could not be opened.
pub(crate) fn notices(runtime: &Runtime, model: &ViewModel) -> Html {
    let (alarm, polite) = match &model.notice {
        Some(notice) if notice.tone == NoticeTone::Damaged => (Some(notice), None),
        notice => (None, notice.as_ref()),
    };
    html! {
        <>
            if let Some(name) = &model.student {
                <b class="bar-student">{ text!("Handed in by {name}") }</b>
            }
            <div class="notices">
                if let Some(notice) = alarm {
                    <div role="alert">{ shown(runtime, notice) }</div>
                }
                // A live region must be in the document before its text changes, or screen readers miss the change.
                <div role="status" aria-live="polite">
                    if let Some(share) = model.snapshot.replay_progress {
                        <p class="notice">
                            <span>{ if model.snapshot.skip_from.is_some() { text!("Skipping ten minutes…") } else { text!("Replaying the run…") } }</span>
                            <progress max="1" value={format!("{share:.2}")} aria-label={text!("Progress")} />
                            <button type="button" onclick={runtime.send_callback(TimeMessage::StopReplay)}>{ text!("Stop") }</button>
                        </p>
                    }
                    if let Some(notice) = polite {
                        { shown(runtime, notice) }
                    }
                </div>
            </div>
        </>
    }
}

fn shown(runtime: &Runtime, notice: &Notice) -> Html {
    let class = match notice.tone {
        NoticeTone::Info => "notice is-done",
        NoticeTone::Refused => "notice is-refused",
        NoticeTone::Damaged => "notice is-damaged",
    };
    let action = notice.action.map(|action| match action {
        NoticeAction::Undo => (text!("Undo"), Message::Undo),
        NoticeAction::Reload => (text!("Reload"), BrowserMessage::Reload.into()),
        NoticeAction::CopyProgress => (text!("Copy link"), PuzzleMessage::CopySolutions.into()),
        NoticeAction::UndoLectureChange => (text!("Undo"), LectureMessage::UndoChange.into()),
        NoticeAction::ShowLectureLink => (text!("Show the link"), LectureMessage::ShowLink.into()),
    });
    html! {
        <p {class}>
            <span>{ &notice.text }</span>
            if let Some((label, message)) = action {
                <button type="button" onclick={runtime.send_callback(message)}>{ label }</button>
            }
            <button type="button" class="icon-button" aria-label={text!("Dismiss")}
                onclick={runtime.send_callback(Message::DismissNotice)}>
                { icon(Picture::Close) }
            </button>
        </p>
    }
}
