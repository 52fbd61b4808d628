//! The SLO, and the choices that are considered.

use ringside_language::text;
use ringside_viewer::features::advisor::{AdvisorMessage, AdvisorState, Field};
use yew::prelude::*;

use super::field::AdvisorTextField;
use super::view::SharedAdvisorState;
use crate::components::widgets::{Choice, Select};
use crate::runtime::{Runtime, use_runtime};

/// The most replicas of a key that can be chosen.
const MAX_REPLICAS: u16 = 7;
/// The most replicas that may be down.
const MAX_DOWN: u16 = 3;

/// The props of `Form`.
#[derive(PartialEq, Properties)]
pub(super) struct FormProps {
    /// The advisor's state.
    pub(super) state: SharedAdvisorState,
}

/// Renders a text field.
fn text_field(state: &AdvisorState, field: Field, label: &'static str, hint: &'static str) -> Html {
    html! {
        <AdvisorTextField {field} {label} text={state.text(field).to_owned()} {hint} problem={state.field_error(field)} />
    }
}

/// Renders a list to choose the text of a field from.
fn select_field(
    runtime: &Runtime,
    state: &AdvisorState,
    field: Field,
    label: &'static str,
    choices: Vec<Choice>,
) -> Html {
    let runtime = runtime.clone();
    let on_choose =
        Callback::from(move |text: String| runtime.send(AdvisorMessage::SetField(field, text)));
    html! { <Select {label} {choices} value={state.text(field).to_owned()} {on_choose} /> }
}

/// The form with the SLO, the range of N, and the facts about the cluster that a prediction needs.
#[component]
pub(super) fn Form(props: &FormProps) -> Html {
    let runtime = use_runtime();
    let state = &props.state.0;
    let number = |field: Field, label: &'static str, from: u16, to: u16| {
        let choices = (from..=to).map(|number| Choice::new(number.to_string(), number.to_string()));
        select_field(&runtime, state, field, label, choices.collect())
    };
    let asked = [
        ("", text!("as the latencies suggest")),
        ("all", text!("all replicas")),
        ("quorum", text!("R replicas only")),
    ];
    html! {
        <div class="advisor-form" role="group" aria-label={text!("SLO")}>
            { text_field(state, Field::Slo, text!("SLO"),
                text!("Separate the parts with commas: 95% fresh after 500ms, stale <= 0.1%, read p99.9 <= 20ms, write p99 <= 50ms, replicas >= 2")) }
            { number(Field::MinN, text!("N from"), 1, MAX_REPLICAS) }
            { number(Field::MaxN, text!("N to"), 1, MAX_REPLICAS) }
            { number(Field::ReplicasDown, text!("Replicas down"), 0, MAX_DOWN) }
            { text_field(state, Field::WriteEvery, text!("Key written every"), text!("on average")) }
            { text_field(state, Field::NodeCount, text!("Nodes"), text!("if you know it")) }
            { select_field(&runtime, state, Field::ReadsTo, text!("A read asks"), asked.map(|(id, name)| Choice::new(id, name)).into()) }
        </div>
    }
}
