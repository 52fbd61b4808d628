//! A field for a key or a value.

use ringside_language::text;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::state::request_form::limit_length;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::runtime::use_runtime;
use crate::widgets::glossary::Term;
use crate::widgets::{label_text, value_mark};

/// The text of the field, and its limit.
#[derive(PartialEq, Properties)]
pub(crate) struct TextFieldProps {
    /// The name of the field.
    pub(crate) label: AttrValue,
    /// The term of the glossary that explains it.
    #[prop_or_default]
    pub(crate) term: Option<Term>,
    /// Whether the mark of the text as a value stands before the text.
    #[prop_or_default]
    pub(crate) shows_mark: bool,
    pub(crate) text: String,
    /// The number of characters that it can have.
    pub(crate) max_length: usize,
    /// The text in an empty field.
    pub(crate) placeholder: AttrValue,
    /// Receives another text.
    pub(crate) on_text: Callback<String>,
}

/// A field that takes text up to a limit, and says how much it has left out.
#[component]
pub(crate) fn TextField(props: &TextFieldProps) -> Html {
    let runtime = use_runtime();
    let TextFieldProps { label, term, shows_mark: mark, text, max_length, placeholder, on_text } =
        props;
    let on_input = {
        let label = label.clone();
        let before = text.clone();
        let max_length = *max_length;
        let on_text = on_text.clone();
        Callback::from(move |event: InputEvent| {
            let input =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
            let Some(input) = input else { return };
            let (text, cursor, left_out) = limit_length(&before, &input.value(), max_length);
            if left_out > 0 {
                input.set_value(&text);
                // The browser counts in units of UTF-16.
                let cursor: usize = text.chars().take(cursor).map(char::len_utf16).sum();
                let _ = input.set_selection_range(cursor as u32, cursor as u32);
                runtime.send(Notice::refused(text!(
                    "{label}: the maximum is {most} characters, so the last {left_out} were left out.", most = max_length
                )));
            }
            on_text.emit(text);
        })
    };
    html! {
        <label class="field">
            <span class="field-name">{ label_text(label, *term) }</span>
            if *mark { { value_mark(text) } }
            <input type="text" value={text.clone()} oninput={on_input} dir="auto" spellcheck="false"
                autocapitalize="off" autocomplete="off" {placeholder} />
        </label>
    }
}
