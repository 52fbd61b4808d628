//! The dialogs of lectures.

use std::rc::Rc;

use ringside_lab::format::thousands;
use ringside_language::{count, text};
use ringside_teaching::lecture::LecturePart;
use ringside_viewer::ViewModel;
use ringside_viewer::modes::lecture::{
    LectureChange, LectureDialog, LectureFrame, LectureMessage, LibraryAction, ListSection,
    ListedLecture, MAX_FIELD_LENGTH, MAX_QR_LENGTH, ReadyGroup,
};
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::notice::NoticeTone;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::handout::{self, HandoutProgress};
use super::{button, edit_button, save_button, sharing_buttons};
use crate::runs::export::open_file_button;
use crate::runs::public_address::PublicAddress;
use crate::runtime::{Runtime, use_runtime};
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
        (Some(LectureDialog::ReadyParts(groups)), _) => (
            text!("Add a ready part"),
            html! { <><ReadyParts groups={groups.clone()} />{ refusal(model) }</> },
        ),
        (Some(LectureDialog::LongLink(length)), _) => {
            (text!("The lecture’s link"), long_link(runtime, *length))
        }
        (Some(LectureDialog::PublicAddress), _) => {
            let on_address = on_address(runtime, |address| LectureMessage::CopyLink(Some(address)));
            let form =
                html! { <PublicAddress stored="" action={text!("Copy link")} {on_address} /> };
            (text!("The lecture’s link"), html! { <>{ form }{ refusal(model) }</> })
        }
        (Some(LectureDialog::HandoutOptions { changed_count, public_url }), _) => {
            let options = handout::options(runtime, *changed_count, public_url.as_ref());
            (text!("Handout"), html! { <>{ options }{ refusal(model) }</> })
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

/// Returns the handler of a form, which sends the text of its field.
fn on_submit(runtime: &Runtime, message: fn(String) -> LectureMessage) -> Callback<SubmitEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        let field = event.target_unchecked_into::<Element>().query_selector("input").ok().flatten();
        let field = field.and_then(|field| field.dyn_into::<HtmlInputElement>().ok());
        runtime.send(message(field.map_or_default(|field| field.value())));
    })
}

/// Returns the handler that sends the app's public address.
pub(super) fn on_address(
    runtime: &Runtime,
    message: fn(String) -> LectureMessage,
) -> Callback<String> {
    let runtime = runtime.clone();
    Callback::from(move |address| runtime.send(message(address)))
}

/// Says what tells a lecture from others with its title.
fn facts(model: &ViewModel, listed: &ListedLecture) -> String {
    let parts = listed
        .lecture
        .as_ref()
        .map(|lecture| count!(lecture.parts.len() as u64, "# part", "# parts"));
    let added = listed.added_ms.map(|added_ms| {
        let style = js_sys::JSON::parse(r#"{"dateStyle": "medium", "timeStyle": "short"}"#)
            .unwrap_or_default();
        let date = js_sys::Date::new(&(added_ms as f64).into())
            .to_locale_string(model.language.tag(), &style);
        text!("added {date}", date = String::from(date))
    });
    parts.into_iter().chain(added).collect::<Vec<_>>().join(", ")
}

fn list_row(runtime: &Runtime, model: &ViewModel, lecture: &ListedLecture) -> Html {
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
            let is_readable = lecture.lecture.is_some();
            let actions = [
                lecture
                    .lecture
                    .as_ref()
                    .is_some_and(|own| !own.parts.is_empty())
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
            <span>
                <b><bdi>{ &lecture.title }</bdi></b>{ " " }<small>{ facts(model, lecture) }</small>{ " " }
                if lecture.changed_count > 0 {
                    <em>{ count!(lecture.changed_count as u64, "# step to check", "# steps to check") }</em>
                }
            </span>
            <div>{ for actions }</div>
        </li>
    }
}

fn list(runtime: &Runtime, model: &ViewModel, lectures: &[ListedLecture]) -> Html {
    let rows = |section| {
        let lectures = lectures.iter().filter(|lecture| lecture.section == section);
        html! { <ul class="lecture-list">{ for lectures.map(|lecture| list_row(runtime, model, lecture)) }</ul> }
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
    let items = frame.lecture.parts.iter().enumerate().filter(|(_, part)| !part.is_empty()).map(|(index, part)| {
        html! {
            <li>
                <button type="button" class="link" aria-current={(index == frame.stop.part).then_some("step")}
                    onclick={runtime.send_callback(LectureMessage::GoTo(Stop::start_of(index)))}><bdi>{ &part.title }</bdi></button>
            </li>
        }
    });
    html! {
        <>
            <h3 dir="auto">{ frame.lecture.shown_title() }</h3>
            <ol class="lecture-parts">{ for items }</ol>
            <div class="modal-buttons">
                { edit_button(runtime, frame) }
                { sharing_buttons(runtime, model, "") }
                if model.embedding.is_none() { { button(runtime, "link", text!("Leave the lecture"), LectureMessage::Close) } }
            </div>
        </>
    }
}

#[derive(PartialEq, Properties)]
struct ReadyPartsProps {
    groups: Rc<Vec<ReadyGroup>>,
}

#[component]
fn ReadyParts(ReadyPartsProps { groups }: &ReadyPartsProps) -> Html {
    let runtime = use_runtime();
    let search = use_state(String::new);
    let typed = |event: InputEvent| {
        event.target_unchecked_into::<HtmlInputElement>().value().to_lowercase()
    };
    let add = |link: String| LectureMessage::Change(LectureChange::AddReadyPart(link));
    let is_found = |part: &&LecturePart| {
        let words = format!("{} {}", part.title, part.address).to_lowercase();
        search.split_whitespace().all(|word| words.contains(word))
    };
    let found = groups.iter().filter(|group| group.parts.iter().any(|part| is_found(&part)));
    let found: Vec<Html> = found
        .map(|group| {
            let parts = group.parts.iter().filter(is_found);
            html! {
                <details key={group.title} class="folded" open={!search.trim().is_empty()}>
                    <summary>{ group.title }</summary>
                    <ul class="lecture-choices">{ for parts.map(|part| html! { <li>{ button(&runtime, "link", &part.title, add(part.address.clone())) }</li> }) }</ul>
                </details>
            }
        })
        .collect();
    html! {
        <>
            <div class="modal-buttons">
                { button(&runtime, "", text!("Type an example"), LectureMessage::TypeExample) }{ text!("Then click Add step.") }
            </div>
            <input type="text" role="searchbox" aria-label={text!("Search the parts")} placeholder={text!("Search the parts")}
                oninput={search.setter().to_callback().reform(typed)} />
            if found.is_empty() { <p role="status">{ text!("No part has these words in its title.") }</p> }
            <div>{ found }</div>
            <form class="modal-buttons" onsubmit={on_submit(&runtime, add)}>
                <label class="field">{ text!("Any link of the app") }<input type="text" required={true} spellcheck="false" /></label>
                <button type="submit">{ text!("Add it") }</button>
            </form>
        </>
    }
}

/// Renders the advice for a link of this length, or for a lecture that no link can hold.
fn long_link(runtime: &Runtime, length: Option<usize>) -> Html {
    let [field, code] = [MAX_FIELD_LENGTH, MAX_QR_LENGTH].map(|most| thousands(most as u64));
    let problem = match length.map(|length| (thousands(length as u64), length > MAX_QR_LENGTH)) {
        None => text!("This lecture is too long for a link.").to_owned(),
        Some((length, false)) => text!(
            "The link has {length} characters. Many platforms take only {field} in a link’s field."
        ),
        Some((length, true)) => text!(
            "The link has {length} characters. Many platforms take only {field} in a link’s field, and a QR code holds {code}."
        ),
    };
    html! {
        <>
            <p>{ problem }{ " " }{ text!("You can pass the lecture’s file on instead: it opens by a drop on the app.") }</p>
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
