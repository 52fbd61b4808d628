//! The list of scheduled commands.

use ringside_lab::frame::PlannedCommandFrame;
use ringside_lab::{Command, Instant};
use ringside_language::text;
use ringside_viewer::format;
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The scheduled commands.
#[derive(PartialEq, Properties)]
pub(super) struct PlansProps {
    /// The next commands, the earliest first.
    pub(super) plans: Vec<PlannedCommandFrame>,
    /// The number of all scheduled commands.
    pub(super) planned: usize,
    /// The virtual time.
    pub(super) now: Instant,
}

/// A list of the commands that the scenario or the user has scheduled, each with a button to cancel it.
#[component]
pub(super) fn Plans(props: &PlansProps) -> Html {
    let runtime = use_runtime();
    let PlansProps { plans, planned, now } = props;
    let more = planned.saturating_sub(plans.len());
    let row = |plan: &PlannedCommandFrame| {
        let PlannedCommandFrame { number, at, description } = plan.clone();
        let on_cancel = runtime.send_callback(Command::Cancel(number));
        html! {
            <li key={number} class="plan">
                <span class="plan-at" title={format::moment(at)}>{ format::seconds(at) }</span>
                <span class="plan-what">{ format::capitalised(&description) }</span>
                <span class="plan-in">{ text!("in {delay}", delay = format::configured_duration(at.since(*now))) }</span>
                <button type="button" aria-label={text!("Cancel: {what} at {at}", at = format::seconds(at), what = description)}
                    onclick={on_cancel}>
                    { text!("Cancel") }
                </button>
            </li>
        }
    };
    html! {
        <section class="plans" aria-labelledby="plans-heading" hidden={plans.is_empty()}>
            <h3 id="plans-heading">{ text!("Scheduled") }</h3>
            <ul>{ for plans.iter().map(row) }</ul>
            if more > 0 {
                <p class="empty">{ text!("and {number} later", number = format::thousands(more as u64)) }</p>
            }
        </section>
    }
}
