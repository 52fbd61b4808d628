//! A field for text that is used once it is complete.

use ringside_viewer::features::advisor::{AdvisorMessage, Field};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The props of `AdvisorTextField`.
#[derive(PartialEq, Properties)]
pub(super) struct AdvisorTextFieldProps {
    pub(super) field: Field,
    pub(super) label: AttrValue,
    pub(super) text: AttrValue,
    /// A short description of the accepted text.
    pub(super) hint: AttrValue,
    /// The reason why the text can't be used.
    pub(super) problem: Option<String>,
}

/// A text field with a hint, or with the reason why its text can't be used.
#[component]
pub(super) fn AdvisorTextField(props: &AdvisorTextFieldProps) -> Html {
    let runtime = use_runtime();
    let AdvisorTextFieldProps { field, label, text, hint, problem } = props;
    let field = *field;
    let is_wide = field == Field::Slo;
    let id = format!("advisor-hint-{field:?}");
    let on_change = Callback::from(move |event: Event| {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        if let Some(input) = input {
            runtime.send(AdvisorMessage::SetField(field, input.value()));
        }
    });
    html! {
        <div class={classes!("advisor-field", is_wide.then_some("is-wide"))}>
            <label class="field">
                <span class="field-name">{ label }</span>
                <input type="text" value={text} spellcheck="false" autocapitalize="off" autocomplete="off" placeholder={hint}
                    aria-invalid={problem.is_some().to_string()} aria-describedby={id.clone()}
                    onchange={on_change} />
            </label>
            if let Some(problem) = problem {
                <p {id} class="advisor-problem" role="alert">{ problem }</p>
            } else {
                <p {id} class={if is_wide { "advisor-hint" } else { "visually-hidden" }}>{ hint }</p>
            }
        </div>
    }
}
