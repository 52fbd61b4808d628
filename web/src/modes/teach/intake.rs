//! The ways to bring the work of a class: choosing, dropping and pasting, and the way to remove it again.

use std::path::Path;
use std::rc::Rc;

use gloo::events::EventListener;
use ringside_language::text;
use ringside_teaching::homework::{
    ArchiveError, MAX_FILE_BYTES, MAX_FILES, MAX_UNPACKED_BYTES, is_archive, is_ignored,
};
use ringside_viewer::modes::teach::{Addition, TeachMessage};
use ringside_viewer::runs::files::ReadFileError;
use ringside_viewer::state::notice::Notice;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::button;
use crate::browser::{files, folders};
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::focus;

/// The buttons for files and for a folder. While they are shown, dropped files join the class too.
#[component]
pub(super) fn FileButtons() -> Html {
    let runtime = use_runtime();
    use_effect_with(runtime.clone(), |runtime| {
        let runtime = runtime.clone();
        let listener = EventListener::new(&gloo::utils::document(), "drop", move |event| {
            let Some(transfer) = event.unchecked_ref::<DragEvent>().data_transfer() else { return };
            let dropped = folders::dropped(&transfer, MAX_FILES);
            let runtime = runtime.clone();
            spawn_local(async move {
                match dropped.await {
                    Some(files) => add(runtime, files).await,
                    None => refuse(
                        &runtime,
                        text!(
                            "the browser cannot read a dropped folder here, so use “Add a folder”"
                        ),
                    ),
                }
            });
        });
        move || drop(listener)
    });
    let chooser = |label: &'static str, is_folder: bool| {
        let runtime = runtime.clone();
        let onchange = move |event: Event| {
            spawn_local(add(runtime.clone(), folders::chosen(&event.target_unchecked_into())));
        };
        let open = |event: MouseEvent| {
            if let Some(input) = event.target_unchecked_into::<HtmlElement>().next_element_sibling()
            {
                input.unchecked_into::<HtmlElement>().click();
            }
        };
        html! {
            <>
                { button("", label, open.into()) }
                <input type="file" hidden=true multiple=true webkitdirectory={is_folder} {onchange} />
            </>
        }
    };
    html! { <>{ chooser(text!("Add files"), false) }{ chooser(text!("Add a folder"), true) }</> }
}

fn refuse(runtime: &Runtime, reason: &str) {
    runtime.send(Notice::refused(text!("Nothing was added: {reason}.")));
}

async fn add(runtime: Runtime, mut chosen: Vec<(String, File)>) {
    let is_read = |path: &str, file: &File| {
        file.size() <= MAX_FILE_BYTES as f64 || (is_archive(Path::new(path)) && !path.contains('/'))
    };
    let bytes: f64 =
        chosen.iter().filter(|(path, file)| is_read(path, file)).map(|(_, file)| file.size()).sum();
    if chosen.len() > MAX_FILES || bytes > MAX_UNPACKED_BYTES as f64 {
        return refuse(&runtime, &ArchiveError::TooLarge.to_string());
    }
    chosen.retain(|(path, _)| !is_ignored(Path::new(path)));
    let mut read = Vec::new();
    for (path, file) in chosen {
        let bytes = if is_read(&path, &file) {
            files::read(&file).await
        } else {
            Err(ReadFileError::TooLarge)
        };
        read.push((path, bytes.map(Into::into)));
    }
    if !read.is_empty() {
        runtime.send(TeachMessage::AddFiles(read));
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct PasteProps {
    /// The index of the student whose link is missing, or `None` for a whole list.
    pub(super) student: Option<usize>,
}

/// A button that opens a field for links.
#[component]
pub(super) fn Paste(&PasteProps { student }: &PasteProps) -> Html {
    let runtime = use_runtime();
    let is_open = use_state(|| false);
    let field = use_node_ref();
    use_effect_with((field.clone(), *is_open), |(field, _)| focus(field.cast()));
    let (class, label, prompt) = match student {
        Some(_) => ("link", text!("Paste the link"), text!("The link of this student")),
        None => (
            "",
            text!("Paste links"),
            text!("Signed links in any text, or a name and a link in each line"),
        ),
    };
    let toggle = {
        let is_open = is_open.clone();
        move |_| is_open.set(!*is_open)
    };
    let submit = {
        let field = field.clone();
        let is_open = is_open.clone();
        runtime.callback(move |runtime| {
            let text = field.cast::<HtmlTextAreaElement>().map_or_default(|field| field.value());
            is_open.set(false);
            if !text.trim().is_empty() {
                runtime.send(TeachMessage::Paste(student, text));
            }
        })
    };
    html! {
        <>
            <button type="button" {class} aria-expanded={is_open.to_string()} onclick={toggle}>{ label }</button>
            if *is_open {
                <div class="teach-paste">
                    <label>{ prompt }<textarea ref={field} rows="4" spellcheck="false" autocomplete="off" /></label>
                    { button("primary", text!("Grade" in "button"), submit) }
                </div>
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct AdditionsProps {
    pub(super) additions: Rc<[(String, Addition)]>,
}

/// A button that opens the list of everything that was added, from which each entry can be removed.
#[component]
pub(super) fn Additions(AdditionsProps { additions }: &AdditionsProps) -> Html {
    let runtime = use_runtime();
    let is_open = use_state(|| false);
    let entry = |(label, addition): &(String, Addition)| {
        let class = matches!(addition, Addition::FileInFolder(..)).then_some("is-inner");
        let remove = runtime.send_callback(TeachMessage::Remove(addition.clone()));
        // The second click of a double click would remove the entry that has moved up.
        let onclick = move |event: MouseEvent| {
            if event.detail() <= 1 {
                remove.emit(event);
            }
        };
        html! {
            <li {class}>
                <bdi>{ label }</bdi>{ " " }
                <button type="button" class="link" aria-label={text!("Remove {name}", name = label)} {onclick}>{ text!("Remove") }</button>
            </li>
        }
    };
    let toggle = {
        let is_open = is_open.clone();
        move |_| is_open.set(!*is_open)
    };
    html! {
        <>
            <button type="button" aria-expanded={is_open.to_string()} onclick={toggle}>{ text!("Remove files") }</button>
            if *is_open { <ul class="teach-additions teach-text">{ for additions.iter().map(entry) }</ul> }
        </>
    }
}
