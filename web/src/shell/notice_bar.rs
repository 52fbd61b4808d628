//! Notices to the user.

use ringside_language::text;
use ringside_viewer::modes::lecture::{LectureMessage, LibraryAction};
use ringside_viewer::modes::puzzle::PuzzleMessage;
use ringside_viewer::runs::url::UrlMessage;
use ringside_viewer::state::notice::{Notice, NoticeAction, NoticeTone};
use ringside_viewer::{BrowserMessage, Message, ReplayProgress, TimeMessage, ViewModel};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::browser::{url, windows};
use crate::runtime::Runtime;
use crate::widgets::{Icon, Modal, icon};

/// Renders whose homework is shown, and the notice. A screen reader announces that politely, unless a link could not be opened.
pub(crate) fn notices(runtime: &Runtime, model: &ViewModel) -> Html {
    let (alarm, polite) = match model.notice.as_ref().filter(|notice| notice.to_copy.is_none()) {
        Some(notice) if notice.tone == NoticeTone::Damaged => (Some(notice), None),
        notice => (None, notice),
    };
    html! {
        <>
            if let Some(name) = &model.student {
                <b class="bar-student">{ text!("Handed in by {name}") }</b>
            }
            <div class="notices">
                if let Some(notice) = alarm {
                    <div role="alert">{ shown(runtime, model, notice) }</div>
                }
                // A live region must be in the document before its text changes, or screen readers miss the change.
                <div role="status" aria-live="polite">
                    if let Some(progress) = model.snapshot.replay_progress {
                        { replay(runtime, progress, model.snapshot.skip_from.is_some()) }
                    }
                    if let Some(notice) = polite {
                        { shown(runtime, model, notice) }
                    }
                </div>
            </div>
        </>
    }
}

fn replay(runtime: &Runtime, progress: ReplayProgress, is_skip: bool) -> Html {
    let time_left = progress.seconds_left.map(|seconds| match seconds {
        ..100 => text!("about {seconds} s left"),
        _ => text!("about {minutes} min left", minutes = seconds.div_ceil(60)),
    });
    html! {
        <p class="notice is-replay">
            <span>{ if is_skip { text!("Skipping ten minutes…") } else { text!("Replaying the run…") } }</span>
            <progress max="1" value={format!("{:.2}", progress.share)} aria-label={text!("Progress")} />
            // A screen reader would announce every second.
            <small aria-hidden="true">{ time_left }</small>
            if progress.is_held {
                <button type="button" onclick={runtime.send_callback(TimeMessage::ContinueReplay)}>{ text!("Go on") }</button>
            }
            <button type="button" onclick={runtime.send_callback(TimeMessage::StopReplay)}>{ text!("Stop") }</button>
        </p>
    }
}

/// Renders the ways to get code that did not arrive. A reload finds an update, but needs the network.
pub(crate) fn retry_buttons(runtime: &Runtime, model: &ViewModel) -> Html {
    html! {
        <>
            <button type="button" onclick={runtime.send_callback(BrowserMessage::RetryChunks)}>{ text!("Try again") }</button>
            if model.can_reload {
                <button type="button" title={text!("The app may have been updated.")} onclick={runtime.send_callback(BrowserMessage::Reload)}>{ text!("Reload") }</button>
            }
        </>
    }
}

/// Renders the dialog with a text that the user has to copy by hand.
pub(crate) fn copy_dialog(runtime: &Runtime, model: &ViewModel) -> Html {
    let Some(Notice { text, to_copy: Some(to_copy), .. }) = &model.notice else {
        return Html::default();
    };
    let select = |event: FocusEvent| event.target_unchecked_into::<HtmlTextAreaElement>().select();
    html! {
        <Modal name="copy-dialog" title={text!("Copy it from here")} is_open=true on_close={runtime.send_callback(Message::DismissNotice)}>
            <p>{ text }</p>
            <textarea rows="4" readonly=true autofocus=true aria-label={text!("The text to copy")} value={to_copy.clone()} onfocus={select} />
        </Modal>
    }
}

/// Opens the present run in a tab of its own, or shows its address if the frame forbids that too.
fn open_own_tab(runtime: &Runtime) {
    runtime.send(UrlMessage::Save);
    let address = url::without_parameters();
    if windows::open_tab(&address) {
        runtime.send(Message::DismissNotice);
    } else {
        let reason = text!("This frame forbids new tabs. Paste this address into one.");
        runtime.send(Notice::copy_by_hand(reason, address));
    }
}

fn shown(runtime: &Runtime, model: &ViewModel, notice: &Notice) -> Html {
    let class = match notice.tone {
        NoticeTone::Info => "notice is-done",
        NoticeTone::Refused => "notice is-refused",
        NoticeTone::Damaged => "notice is-damaged",
    };
    let button = |label, onclick| html! { <button type="button" {onclick}>{ label }</button> };
    let action = notice.action.map(|action| match action {
        NoticeAction::Undo => button(text!("Undo"), runtime.send_callback(Message::Undo)),
        NoticeAction::TryAgain => retry_buttons(runtime, model),
        NoticeAction::OpenOwnTab => {
            button(text!("Open in its own tab"), runtime.callback(open_own_tab))
        }
        NoticeAction::CopyProgress => {
            button(text!("Copy link"), runtime.send_callback(PuzzleMessage::CopySolutions))
        }
        NoticeAction::RemoveDeletedLectures => button(
            text!("Remove the deleted lectures for good"),
            runtime.send_callback(LectureMessage::Library(LibraryAction::RemoveAllDeleted)),
        ),
    });
    html! {
        <p {class}>
            <span>{ &notice.text }</span>
            { action }
            <button type="button" class="icon-button" aria-label={text!("Dismiss")}
                onclick={runtime.send_callback(Message::DismissNotice)}>
                { icon(Icon::Close) }
            </button>
        </p>
    }
}
