//! The dialogs of lectures.

use ringside_language::{count, text};
use ringside_viewer::ViewModel;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lecture::{
    LectureChange, LectureDialog, LectureFrame, LectureMessage, LibraryAction, ListSection,
    ListedLecture, ReadyGroup,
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
        (Some(LectureDialog::List(lectures)), _) => {
            (text!("My lectures"), list(runtime, model, lectures))
        }
        (Some(LectureDialog::SaveFile), _) => (text!("Keep your lecture"), save_file(runtime)),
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

fn list_row(runtime: &Runtime, lecture: &ListedLecture) -> Html {
    let action = |label: &'static str, action: fn(String) -> LibraryAction| {
        let onclick =
            runtime.send_callback(LectureMessage::Library(action(lecture.source.clone())));
        html! { <button type="button" class="link" aria-label={format!("{label}: {}", lecture.title)} {onclick}>{ label }</button> }
    };
    // What has happened to a lecture takes the place of the button that was clicked.
    let state = |words: &'static str| html! { <small class="lecture-state">{ words }</small> };
    let restore = || action(text!("Restore"), LibraryAction::Restore);
    let actions = match (lecture.section, lecture.belongs_in) {
        (_, None) => vec![state(text!("Removed"))],
        (ListSection::Plans, _) => {
            vec![
                action(text!("Present"), LibraryAction::Present),
                action(text!("Adapt"), LibraryAction::Edit),
            ]
        }
        (ListSection::Own, Some(ListSection::Deleted)) => {
            vec![restore(), state(text!("Deleted" in "lectures"))]
        }
        (ListSection::Deleted, Some(ListSection::Deleted)) => {
            vec![restore(), action(text!("Remove for good"), LibraryAction::Remove)]
        }
        (ListSection::Deleted, _) => {
            vec![state(text!("Restored")), action(text!("Edit"), LibraryAction::Edit)]
        }
        (ListSection::Own, _) => {
            let is_readable = lecture.part_count.is_some();
            let actions = [
                (lecture.part_count > Some(0))
                    .then(|| action(text!("Present"), LibraryAction::Present)),
                is_readable.then(|| action(text!("Edit"), LibraryAction::Edit)),
                is_readable
                    .then(|| action(text!("Duplicate" in "a lecture"), LibraryAction::Duplicate)),
                Some(action(text!("Delete" in "button"), LibraryAction::Delete)),
            ];
            actions.into_iter().flatten().collect()
        }
    };
    html! {
        <li key={lecture.source.clone()}>
            <span><b>{ &lecture.title }</b>{ " " }<small>{ lecture.part_count.map(|parts| count!(parts as u64, "# part", "# parts")) }</small></span>
            <div>{ for actions }</div>
        </li>
    }
}

fn list(runtime: &Runtime, model: &ViewModel, lectures: &[ListedLecture]) -> Html {
    let rows = |section| {
        let lectures = lectures.iter().filter(|lecture| lecture.section == section);
        html! { <ul class="lecture-list">{ for lectures.map(|lecture| list_row(runtime, lecture)) }</ul> }
    };
    html! {
        <>
            <p>{ text!("Give your lecture once, and click Add step wherever you want to stop. In class, one key plays it.") }
                { " " }{ manual_link("teaching/lecture.html", text!("How it works")) }</p>
            <div class="modal-buttons">
                { button(runtime, "primary", text!("New lecture"), LectureMessage::Library(LibraryAction::New)) }
                { open_file_button(runtime, text!("Open a file")) }
            </div>
            { refusal(model) }
            { rows(ListSection::Own) }
            <h3>{ text!("Class plans") }</h3>
            { rows(ListSection::Plans) }
            if lectures.iter().any(|lecture| lecture.section == ListSection::Deleted) {
                <h3>{ text!("Deleted" in "lectures") }</h3>
                { rows(ListSection::Deleted) }
            }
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

fn save_file(runtime: &Runtime) -> Html {
    html! {
        <>
            <p>{ text!("No file has your latest changes, and this browser does not promise to keep them.") }</p>
            <div class="modal-buttons">
                { save_button(runtime, "primary") }
                { button(runtime, "", text!("Close without a file"), LectureMessage::Close) }
            </div>
        </>
    }
}
