//! A teacher's own lecture: its outline, their words, its dialogs, and its bar.

mod dialogs;
mod handout;
mod outline;
mod slide;
mod words;

pub(crate) use slide::lecture_slide;
pub(crate) use words::{FIRST_LETTERS, lecture_caption};

use ringside_language::text;
use ringside_teaching::lecture::Lecture;
use ringside_viewer::modes::lecture::{Keeping, LectureFrame, LectureMessage};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use crate::browser::{files, styles};
use crate::runs::export::notify_of_download;
use crate::runtime::Runtime;
use crate::shell::{StepButtons, on_step};

const STYLES: &str = include_str!("../../../../static/styles/lecture.css");

/// Renders what stands beside the screen: the outline or the bar, and the open dialog.
pub(crate) fn lecture_surroundings(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let frame = model.snapshot.lecture.as_ref();
    let is_covered = model.guide.is_in_puzzle() || model.guide.is_in_incident();
    html! {
        <>
            if let Some(frame) = frame {
                if frame.is_editing {
                    <outline::Outline frame={frame.clone()} is_typing_example={model.shows_editor()} />
                } else if is_covered {
                    { bar(runtime, frame) }
                } else if model.stage.controls == Controls::Reader {
                    { reader_bar(runtime, model, frame) }
                }
            }
            { dialogs::dialog(runtime, model) }
        </>
    }
}

/// Renders Next and Previous for a screen that has no caption of the run.
fn bar(runtime: &Runtime, frame: &LectureFrame) -> Html {
    html! {
        <nav class="lecture-bar" aria-label={frame.lecture.title.clone()}>
            if let Some(row) = frame.row.clone() {
                <StepButtons has_previous={runtime.model().steps.has(false)} {row} is_plain={true} on_title={runtime.send_callback(LectureMessage::ShowParts)} />
            } else if let Some(offer) = frame.way_back {
                { button(runtime, "primary", &offer.label(), LectureMessage::ComeBack) }
            }
        </nav>
    }
}

/// Renders what leads the reader of a lecture's link. Previous and Next keep their places from step to step.
fn reader_bar(runtime: &Runtime, model: &ViewModel, frame: &LectureFrame) -> Html {
    let step = |forward: bool, label: &str| {
        html! {
            <button type="button" class={forward.then_some("primary")} data-repeats="" aria-disabled={(!model.steps.has(forward)).then_some("true")}
                onclick={on_step(runtime, model, forward)}>{ label }</button>
        }
    };
    let next = frame.row.as_ref().map_or_else(
        || frame.way_back.map_or_default(Offer::label),
        |row| row.next.label().to_owned(),
    );
    html! {
        <nav class="reader-bar" aria-label={frame.lecture.shown_title().to_owned()}>
            { step(false, text!("Previous")) }
            <button type="button" class="link" onclick={runtime.send_callback(LectureMessage::ShowParts)}>
                if let Some(row) = &frame.row { <bdi>{ row.short_title() }</bdi>{ row.position() } } else { { text!("The parts of the lecture") } }
            </button>
            { step(true, &next) }
            <div>
                <button type="button" class="link" onclick={runtime.send_callback(LayoutMessage::ShowAllControls(true))}>{ text!("Try it yourself") }</button>
                { button(runtime, "link", text!("Present"), LectureMessage::Resume) }
                { button(runtime, "link", text!("Keep a copy"), LectureMessage::KeepCopy) }
            </div>
        </nav>
    }
}

fn button(runtime: &Runtime, class: &'static str, label: &str, message: LectureMessage) -> Html {
    html! { <button type="button" {class} onclick={runtime.send_callback(message)}>{ label }</button> }
}

/// Renders the ways to pass the lecture on.
fn sharing_buttons(runtime: &Runtime, model: &ViewModel, class: &'static str) -> Html {
    html! {
        <>
            { button(runtime, class, text!("Copy link"), LectureMessage::CopyLink(None)) }
            // An embedded app has no room for the handout's pictures.
            if model.embedding.is_none() { { button(runtime, class, text!("Handout"), LectureMessage::ShowHandout) } }
        </>
    }
}

/// Renders "Edit" for the user's own lecture, and "Keep a copy" for any other.
fn edit_button(runtime: &Runtime, frame: &LectureFrame) -> Html {
    if frame.is_own {
        button(runtime, "", text!("Edit"), LectureMessage::Edit)
    } else {
        button(runtime, "", text!("Keep a copy"), LectureMessage::KeepCopy)
    }
}

fn save_button(runtime: &Runtime, class: &'static str) -> Html {
    let onclick = runtime.callback(|runtime| {
        // The file gets the stored lecture.
        if runtime
            .model()
            .snapshot
            .lecture
            .as_ref()
            .is_some_and(|frame| frame.keeping == Keeping::Changed)
        {
            runtime.send(LectureMessage::ContinueHere);
        }
        if let Some(frame) = &runtime.model().snapshot.lecture {
            let lecture = &frame.lecture;
            if save(runtime, lecture, ".json", "application/json", &lecture.to_json()) {
                runtime.send(LectureMessage::Saved);
            }
        }
    });
    html! { <button type="button" {class} {onclick}>{ text!("Save file") }</button> }
}

/// Saves a file, and returns whether the browser has accepted it.
fn save(runtime: &Runtime, lecture: &Lecture, ending: &str, kind: &str, text: &str) -> bool {
    let name = files::name_after(&lecture.title, ending);
    let is_saved = files::save_text(&name, kind, text);
    notify_of_download(runtime, &name, is_saved);
    is_saved
}
