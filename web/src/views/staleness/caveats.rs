//! The properties of the run that PBS does not model.

use std::rc::Rc;

use ringside_lab::views::staleness::ModelParameters;
use ringside_language::{count, text};
use yew::prelude::*;

/// The props of `Caveats`.
#[derive(PartialEq, Properties)]
pub(super) struct CaveatsProps {
    /// The model parameters of PBS, or `None` if it cannot predict the run.
    pub(super) model_parameters: Option<Rc<ModelParameters>>,
    /// Whether the read guarantee is broken by something that PBS does not model.
    pub(super) broken: bool,
}

/// The list of caveats, folded behind a line that counts them.
#[component]
pub(super) fn Caveats(props: &CaveatsProps) -> Html {
    let Some(model_parameters) = &props.model_parameters else { return Html::default() };
    let caveats = &model_parameters.caveats;
    if caveats.is_empty() {
        return if props.broken {
            Html::default()
        } else {
            html! {
                <p class="caveats">
                    { text!("The run matches the assumptions of PBS: no repairs, no failures, \
                         independent delays.") }
                </p>
            }
        };
    }
    let count = count!(
        caveats.len() as u64,
        "PBS ignores # property of this run",
        "PBS ignores # properties of this run"
    );
    html! {
        <details class="caveats">
            <summary>{ count }</summary>
            <ul>{ for caveats.iter().map(|caveat| html! { <li key={caveat.as_str()}>{ caveat }</li> }) }</ul>
        </details>
    }
}
