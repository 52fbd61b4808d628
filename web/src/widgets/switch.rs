//! A switch.

use ringside_language::text;
use yew::prelude::*;

/// The state of the switch.
#[derive(PartialEq, Properties)]
pub(crate) struct SwitchProps {
    pub(crate) label: AttrValue,
    /// Whether the switch is on.
    pub(crate) on: bool,
    /// The id of the element that describes the effect.
    #[prop_or_default]
    pub(crate) described_by: Option<AttrValue>,
    /// Receives the new state.
    pub(crate) on_switch: Callback<bool>,
}

/// A switch that also shows the word "on" or "off".
#[component]
pub(crate) fn Switch(props: &SwitchProps) -> Html {
    let on = props.on;
    html! {
        <button type="button" class="switch" role="switch" aria-checked={on.to_string()}
            aria-describedby={props.described_by.clone()}
            onclick={props.on_switch.reform(move |_| !on)}>
            <span class="visually-hidden">{ &props.label }</span>
            <span class="switch-track"><span class="switch-thumb" /></span>
            <span class="switch-word" aria-hidden="true">{ if on { text!("on") } else { text!("off") } }</span>
        </button>
    }
}

/// Renders a switch with its name beside it.
pub(crate) fn named_switch(name: &'static str, is_on: bool, onclick: Callback<MouseEvent>) -> Html {
    described_switch(name, None, is_on, onclick)
}

/// Like [`named_switch`], with a tooltip that screen readers speak as the description.
pub(crate) fn described_switch(
    name: &'static str,
    title: Option<&'static str>,
    is_on: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="switch" role="switch" aria-checked={is_on.to_string()} {title} {onclick}>
            <span class="switch-track"><span class="switch-thumb" /></span>
            { name }
        </button>
    }
}
