//! The list of scheduled commands.

use ringside_lab::Command;
use ringside_lab::frame::{Frame, PlannedCommandFrame};
use ringside_language::text;
use ringside_viewer::format;
use yew::prelude::*;

use crate::runtime::Runtime;

/// Renders the commands that are scheduled, each with a button to cancel it.
pub(super) fn plans(runtime: &Runtime, frame: &Frame) -> Html {
    let Frame { planned_commands: plans, planned_command_count: planned, now, .. } = frame;
    let more = planned.saturating_sub(plans.len());
    let row = |plan: &PlannedCommandFrame| {
        let PlannedCommandFrame { number, at, description } = plan.clone();
        let on_cancel = runtime.send_callback(Command::Cancel(number));
        html! {
            <li key={number} class="plan">
                <span class="plan-at" title={format::moment(at)}>{ format::seconds(at) }</span>
                <span class="plan-what">{ format::capitalised(&description) }</span>
                <span class="plan-in">{ text!("in {delay}", delay = format::configured_duration(at.since(*now))) }</span>
                <button type="button" data-deletes="" aria-label={text!("Cancel: {what} at {at}", at = format::seconds(at), what = description)}
                    disabled={!runtime.allows(&Command::Cancel(number).into())} onclick={on_cancel}>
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
