//! The less common faults, grouped by what they affect.

use ringside_language::text;
use yew::prelude::*;

use super::clock::ClockFaults;
use super::link::LinkFaults;
use super::nodes::NodeFaults;
use super::random::RandomFaults;
use super::scope::FaultScope;

/// The less common faults, one section per kind of target.
#[component]
pub(super) fn MoreFaults(props: &FaultScope) -> Html {
    let scope = || props.clone();
    html! {
        <>
            { section(text!("Slow and silent nodes"), html! { <NodeFaults ..scope() /> }) }
            { section(text!("One direction of a link"), html! { <LinkFaults ..scope() /> }) }
            { section(text!("Wall clocks"), html! { <ClockFaults ..scope() /> }) }
            { section(text!("Random faults"), html! { <RandomFaults ..scope() /> }) }
        </>
    }
}

pub(super) fn section(title: &'static str, children: Html) -> Html {
    html! {
        <section class="more-part" aria-label={title}>
            <h3>{ title }</h3>
            { children }
        </section>
    }
}
