//! A form over the text of a scenario, for its title and its seed.

use std::rc::Rc;

use ringside_lab::scenario;
use ringside_language::{Label, label, text};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The props of `ShortForm`.
#[derive(PartialEq, Properties)]
pub(super) struct ShortFormProps {
    /// The text of the scenario.
    pub(super) text: Rc<str>,
    /// Called with the text after a field was changed.
    pub(super) on_edit: Callback<String>,
}

/// The fields: the label, the path in the scenario, and whether the value is text.
const FIELDS: [(Label, &str, bool); 2] =
    [(label!("Title"), "title", true), (label!("Random seed"), "seed", false)];

/// A few fields of the scenario. Each changes its own value in the text and nothing else; the reader checks
/// the values when the text is opened.
#[component]
pub(super) fn ShortForm(props: &ShortFormProps) -> Html {
    html! {
        <div class="editor-form" role="group" aria-label={text!("Main settings")}>
            { for FIELDS.into_iter().map(|spec| field(props, spec)) }
        </div>
    }
}

fn field(props: &ShortFormProps, (label, path, is_text): (Label, &'static str, bool)) -> Html {
    let value = scenario::field_value(&props.text, path);
    let missing = value.is_none();
    let text = props.text.clone();
    let on_edit = props.on_edit.clone();
    let on_change = Callback::from(move |event: Event| {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let Some(input) = input else { return };
        if let Some(changed) = scenario::replace_value(&text, path, input.value().trim(), is_text) {
            on_edit.emit(changed);
        }
    });
    let title = if missing { text!("The scenario has no such field") } else { path };
    html! {
        <label key={path} class="field">
            <span class="field-name">{ label.text() }</span>
            <input type="text" autocomplete="off" disabled={missing} {title}
                value={value.unwrap_or_default()} onchange={on_change} />
        </label>
    }
}
