//! The buttons that save and open a scenario file.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::text;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::{LayoutMessage, Viewer};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::{drop, notify_of_download};
use crate::browser::files;
use crate::runtime::Runtime;

/// Renders the button that saves the run's scenario.
pub(super) fn scenario_button(runtime: &Runtime, scenario: &Rc<Scenario>) -> Html {
    let on_save = {
        let runtime = runtime.clone();
        let scenario = scenario.clone();
        Callback::from(move |_: MouseEvent| {
            let name = files::name(&scenario, ".json");
            // Let any pending jump in time finish first, so that the whole run is saved.
            let saved_scenario = runtime.read_when_finished(Viewer::saved_scenario);
            match saved_scenario.check().map(|()| saved_scenario.to_json()) {
                Ok(text) => {
                    // `save_text` starts the download, and returns whether the browser allowed it.
                    notify_of_download(
                        &runtime,
                        &name,
                        files::save_text(&name, "application/json", &text),
                    );
                }
                Err(reason) => runtime.send(Notice::refused(text!(
                    "This run can’t be saved as a scenario: {reason}."
                ))),
            }
        })
    };
    html! {
        <div class="export-row">
            <button type="button" onclick={on_save}>{ text!("Save scenario") }</button>
        </div>
    }
}

/// Renders a button that opens any file that can be dropped on the app.
pub(crate) fn open_file_button(runtime: &Runtime, label: &str) -> Html {
    let accept = Some(".json,.txt,.csv,.zip,application/json,text/plain");
    file_button(runtime, label, text!("Scenario file"), accept, |runtime, file| {
        runtime.send(LayoutMessage::ShowDialog(None));
        drop::open(runtime, file);
    })
}

/// Renders a button that lets the user choose a file, which has one of the types in `accept` if that is given.
pub(crate) fn file_button(
    runtime: &Runtime,
    label: &str,
    input_name: &'static str,
    accept: Option<&'static str>,
    open: fn(Runtime, web_sys::File),
) -> Html {
    let on_open_file_chooser = Callback::from(|event: MouseEvent| {
        // A file input looks different in each browser, so it is hidden and this button clicks it.
        let input = event.target_unchecked_into::<Element>().next_element_sibling();
        if let Some(input) = input.and_then(|element| element.dyn_into::<HtmlInputElement>().ok()) {
            input.click();
        }
    });
    let on_file_chosen = {
        let runtime = runtime.clone();
        Callback::from(move |event: Event| {
            let input: HtmlInputElement = event.target_unchecked_into();
            let file = input.files().and_then(|files| files.get(0));
            // An empty field reports the same file again.
            input.set_value("");
            if let Some(file) = file {
                open(runtime.clone(), file);
            }
        })
    };
    html! {
        <>
            <button type="button" onclick={on_open_file_chooser}>{ label }</button>
            <input type="file" hidden={true} {accept} aria-label={input_name}
                onchange={on_file_chosen} />
        </>
    }
}
