//! Controls that make nodes slow or silent without stopping them.

use ringside_lab::{Command, Duration};
use ringside_language::text;
use yew::prelude::*;

use super::command_button::{CommandButton, each};
use super::scope::FaultScope;
use crate::components::widgets::{DetentSlider, EXTRA_DELAY, duration};

/// The initial position of the slowness slider.
const DEFAULT_SLOWNESS_MS: f64 = 50.0;

/// Buttons to pause, resume, isolate and slow down the selected nodes.
#[component]
pub(super) fn NodeFaults(props: &FaultScope) -> Html {
    let by_ms = use_state(|| DEFAULT_SLOWNESS_MS);
    let on_by = {
        let by_ms = by_ms.clone();
        Callback::from(move |ms| by_ms.set(ms))
    };
    let by = duration(*by_ms);
    let delay = props.delay;
    let running = props.chosen_where(|node| node.up && !node.paused);
    let paused = props.chosen_where(|node| node.up && node.paused);
    let any = props.chosen_where(|_| true);
    let slow = props.chosen_where(|node| node.slow_by > Duration::ZERO);
    let alone = if any.len() < props.snapshot.frame.nodes.len() { any.as_slice() } else { &[] };
    html! {
        <>
            <div class="act-row">
                <CommandButton label={text!("Pause node")} {delay} commands={each(&running, Command::Pause)}
                    effect={text!("The node keeps its memory but handles nothing")}
                    requires={text!("select a node that is running")} />
                <CommandButton label={text!("Resume")} {delay} commands={each(&paused, Command::Resume)}
                    effect={text!("The node continues where it stopped")}
                    requires={text!("select a paused node")} />
                <CommandButton label={text!("Isolate")} {delay} commands={each(alone, Command::Isolate)}
                    effect={text!("Cuts each selected node off from all others")}
                    requires={text!("select some but not all of the nodes")} />
            </div>
            <DetentSlider label={text!("Slower by")} scale={&EXTRA_DELAY} value={*by_ms} on_set={on_by} />
            <div class="act-row">
                <CommandButton label={text!("Slow down")} {delay}
                    commands={each(&any, |node| Command::Slow { node, by })}
                    effect={text!("The node takes this much longer for each message")}
                    requires={text!("select a node")} />
                <CommandButton label={text!("Full speed")} {delay}
                    commands={each(&slow, |node| Command::Slow { node, by: Duration::ZERO })}
                    effect={text!("The node returns to its normal speed")}
                    requires={text!("select a slow node")} />
            </div>
        </>
    }
}
