//! Controls of random faults: the swizzle and chaos.

use ringside_lab::Command;
use ringside_lab::frame::Frame;
use ringside_language::{count, text};
use ringside_viewer::{Message, format};
use yew::prelude::*;

use super::command_button::CommandButton;
use super::scope::FaultScope;
use crate::components::widgets::{CHAOS, DetentSlider, PERIOD, duration};
use crate::runtime::use_runtime;

/// The initial time between two steps of a swizzle.
const DEFAULT_STEP_MS: f64 = 500.0;

/// The chaos slider, and the controls of a swizzle.
#[component]
pub(super) fn RandomFaults(props: &FaultScope) -> Html {
    let runtime = use_runtime();
    let step_ms = use_state(|| DEFAULT_STEP_MS);
    let on_step = {
        let step_ms = step_ms.clone();
        Callback::from(move |ms| step_ms.set(ms))
    };
    let delay = props.delay;
    let on_chaos = Callback::from(move |level| {
        runtime.send(Message::ScheduleCommand(Command::Chaos(level), delay));
    });
    let nodes = props.chosen_where(|_| true);
    let every = duration(*step_ms);
    let swizzle =
        if nodes.is_empty() { Vec::new() } else { vec![Command::Swizzle { nodes, every }] };
    html! {
        <>
            <p class="sentence" id="chaos-text">{ describe_chaos(&props.snapshot.frame) }</p>
            <DetentSlider label={text!("Chaos")} scale={&CHAOS} value={props.snapshot.frame.chaos}
                described_by="chaos-text" on_set={on_chaos} />
            <p class="sentence">
                { text!("A swizzle isolates the selected nodes one by one, and reconnects them in a \
                     different order.") }
            </p>
            <DetentSlider label={text!("A step every")} scale={&PERIOD} value={*step_ms} on_set={on_step} />
            <div class="act-row">
                <CommandButton label={text!("Swizzle")} {delay} commands={swizzle}
                    effect={text!("Starts the swizzle")} requires={text!("select nodes")} />
            </div>
        </>
    }
}

/// Describes what chaos does at its current level.
fn describe_chaos(frame: &Frame) -> String {
    let what = text!(
        "It crashes, pauses and slows nodes, cuts and clogs links, and loses and duplicates messages"
    );
    match frame.mean_fault_interval {
        None => text!("Chaos is off. {what}. Setting it back to zero ends its faults."),
        Some(gap) => text!(
            "A fault strikes about every {gap}, and ends by itself. Active now: {faults}. {what}.",
            gap = format::configured_duration(gap),
            faults = count!(frame.active_random_faults as u64, "# fault", "# faults"),
        ),
    }
}
