//! The dialogs of lectures.

use ringside_language::{count, text};
use ringside_viewer::ViewModel;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lecture::{
    LectureChange, LectureDialog, LectureFrame, LectureMessage, LibraryAction, ListedLecture,
    ReadyGroup,
};
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::notice::NoticeTone;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::handout::HandoutProgress;
use super::{button, edit_button, save_button, sharing_buttons};
use crate::runs::export::open_file_button;
use crate::runtime::Runtime;
use crate::widgets::{Modal, manual_link};

pub(super) fn dialog(runtime: &Runtime, model: &ViewModel) -> Html {
    let dialog = &model.snapshot.lecture_dialog;
    let (title, content) = match (dialog, &model.snapshot.lecture) {
        (Some(LectureDialog::List { lectures, can_undo }), _) => {
            (text!("My lectures"), list(runtime, model, lectures, *can_undo))
        }
        (Some(LectureDialog::Parts), Some(frame)) => {
            (text!("The parts of the lecture"), parts(runtime, model, frame))
        }
        (Some(LectureDialog::ReadyParts(groups)), _) => {
            (text!("Add a ready part"), ready_parts(runtime, model, groups))
        }
        (Some(LectureDialog::TooLongForLink), _) => {
            (text!("The lecture’s link"), too_long_for_link(runtime))
        }
        (Some(dialog), _) => {
            (text!("Handout"), html! { <HandoutProgress dialog={dialog.clone()} /> })
        }
        (None, _) => ("", Html::default()),
    };
    let name = if matches!(dialog, Some(LectureDialog::Handout { .. })) {
        "lecture-dialog is-handout"
    } else {
        "lecture-dialog"
    };
    html! {
        <Modal {name} {title} is_open={dialog.is_some()} on_close={runtime.send_callback(LectureMessage::CloseDialog)}>{ content }</Modal>
    }
}

/// Renders a refusal, which the dialog would otherwise cover.
fn refusal(model: &ViewModel) -> Html {
    let notice = model.notice.as_ref().filter(|notice| notice.tone == NoticeTone::Refused);
    html! { <p class="lecture-refusal" role="alert">{ notice.map(|notice| &notice.text) }</p> }
}

fn list(runtime: &Runtime, model: &ViewModel, lectures: &[ListedLecture], can_undo: bool) -> Html {
    let row = |lecture: &ListedLecture| {
        let action = |label: &'static str, action: fn(String) -> LibraryAction| {
            let onclick =
                runtime.send_callback(LectureMessage::Library(action(lecture.source.clone())));
            html! { <button type="button" class="link" aria-label={format!("{label}: {}", lecture.title)} {onclick}>{ label }</button> }
        };
        html! {
            <li key={lecture.source.clone()}>
                <span><b>{ &lecture.title }</b>{ " " }<small>{ lecture.part_count.map(|parts| count!(parts as u64, "# part", "# parts")) }</small></span>
                if !lecture.is_own || lecture.part_count > Some(0) { { action(text!("Present"), LibraryAction::Present) } }
                if lecture.is_own {
                    if lecture.part_count.is_some() {
                        { action(text!("Edit"), LibraryAction::Edit) }
                        { action(text!("Duplicate" in "a lecture"), LibraryAction::Duplicate) }
                    }
                    { action(text!("Delete" in "button"), LibraryAction::Delete) }
                } else {
                    { action(text!("Adapt"), LibraryAction::Edit) }
                }
            </li>
        }
    };
    let rows = |is_own| {
        lectures.iter().filter(|lecture| lecture.is_own == is_own).map(row).collect::<Html>()
    };
    html! {
        <>
            <p>{ text!("Give your lecture once, and click Add step wherever you want to stop. In class, one key plays it.") }
                { " " }{ manual_link("teaching/lecture.html", text!("How it works")) }</p>
            <div class="modal-buttons">
                { button(runtime, "primary", text!("New lecture"), LectureMessage::Library(LibraryAction::New)) }
                { open_file_button(runtime, text!("Open a file")) }
                if can_undo { { button(runtime, "link", text!("Bring back the deleted lecture"), LectureMessage::UndoChange) } }
            </div>
            { refusal(model) }
            <ul class="lecture-list">{ rows(true) }</ul>
            <h3>{ text!("Class plans") }</h3>
            <ul class="lecture-list">{ rows(false) }</ul>
        </>
    }
}

fn parts(runtime: &Runtime, model: &ViewModel, frame: &LectureFrame) -> Html {
    let items = frame.lecture.parts.iter().enumerate().map(|(index, part)| {
        html! {
            <li>
                <button type="button" class="link" aria-current={(index == frame.stop.part).then_some("step")}
                    onclick={runtime.send_callback(LectureMessage::GoTo(Stop::start_of(index)))}>{ &part.title }</button>
            </li>
        }
    });
    html! {
        <>
            <h3>{ &frame.lecture.title }</h3>
            <ol class="lecture-parts">{ for items }</ol>
            <div class="modal-buttons">
                { edit_button(runtime, frame) }
                { sharing_buttons(runtime, model, "") }
                if model.embedding.is_none() { { button(runtime, "link", text!("Leave the lecture"), LectureMessage::Close) } }
            </div>
        </>
    }
}

fn ready_parts(runtime: &Runtime, model: &ViewModel, groups: &[ReadyGroup]) -> Html {
    let add = |link: String| LectureMessage::Change(LectureChange::AddReadyPart(link));
    let type_example = runtime.callback(|runtime| {
        runtime.send(LectureMessage::CloseDialog);
        runtime.send(ExampleMessage::Open);
    });
    let groups = groups.iter().filter(|group| !group.parts.is_empty()).map(|group| {
        html! {
            <details class="folded">
                <summary>{ group.title }</summary>
                <ul class="lecture-choices">{ for group.parts.iter().map(|part| html! { <li>{ button(runtime, "link", &part.title, add(part.address.clone())) }</li> }) }</ul>
            </details>
        }
    });
    let sender = runtime.clone();
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        let field = event.target_unchecked_into::<Element>().query_selector("input").ok().flatten();
        let field = field.and_then(|field| field.dyn_into::<HtmlInputElement>().ok());
        sender.send(add(field.map_or_default(|field| field.value())));
    };
    html! {
        <>
            <div class="modal-buttons">
                <button type="button" onclick={type_example}>{ text!("Type an example") }</button>{ text!("Then click Add step.") }
            </div>
            <div>{ for groups }</div>
            <form class="modal-buttons" {onsubmit}>
                <label class="field">{ text!("Any link of the app") }<input type="text" required={true} spellcheck="false" /></label>
                <button type="submit">{ text!("Add it") }</button>
            </form>
            { refusal(model) }
        </>
    }
}

fn too_long_for_link(runtime: &Runtime) -> Html {
    html! {
        <>
            <p>{ text!("This lecture is too long for a link. Pass its file on instead: it opens by a drop on the app.") }</p>
            <div>{ save_button(runtime, "primary") }</div>
        </>
    }
}
