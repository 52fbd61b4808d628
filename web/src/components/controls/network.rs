//! The panel of the channels between nodes.

use std::rc::Rc;

use ringside_lab::Command;
use ringside_lab::frame::Frame;
use ringside_lab::pbs::Preset;
use ringside_lab::scenario::Legs;
use ringside_language::text;
use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::{LayoutMessage, Snapshot};
use yew::prelude::*;

use super::latency::{LatencyForm, mean_ms, scaled_to};
use super::rare_faults::RareFaults;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{
    Choice, DetentSlider, MEAN_DELAY, MESSAGE_FAULT_SHARE, Panel, Select,
};
use crate::runtime::use_runtime;

/// The settings that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct NetworkPanelProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) shows_rare_faults: bool,
}

/// The value of the choice that stands for legs that only a scenario file can define.
const OWN_LEGS: &str = "legs";

/// Controls of the latency, as a distribution and a mean, and of the loss. The distribution can also be one
/// that PBS was fitted to for a production system, which applies to writes and reads only: the mean is then that of
/// all other messages.
#[component]
pub(crate) fn NetworkPanel(props: &NetworkPanelProps) -> Html {
    let runtime = use_runtime();
    let Frame { latency, legs, loss, .. } = &props.snapshot.frame;
    let on_toggle = runtime.send_callback(LayoutMessage::ToggleDisclosure(Disclosure::MoreFaults));
    let form = LatencyForm::of(latency);
    let mean = mean_ms(latency);
    let choice = |form: LatencyForm| Choice::new(form.name().english(), form.name().text());
    let mut choices: Vec<Choice> = LatencyForm::CHOICE.into_iter().map(choice).collect();
    if form == LatencyForm::Mixture {
        choices.push(choice(form));
    }
    let preset = |preset: Preset| Choice::new(preset.name(), format!("PBS: {preset}"));
    choices.extend(Preset::ALL.into_iter().map(preset));
    let value = match legs {
        None => form.name().english(),
        Some(Legs::Preset(preset)) => preset.name(),
        Some(Legs::Custom(_)) => OWN_LEGS,
    };
    if value == OWN_LEGS {
        choices.push(Choice::new(OWN_LEGS, text!("by leg")));
    }
    let on_choose = {
        let runtime = runtime.clone();
        let has_legs = legs.is_some();
        Callback::from(move |name: String| {
            if let Ok(preset) = name.parse() {
                runtime.send(Command::Legs(Some(Legs::Preset(preset))));
                return;
            }
            if has_legs && name != OWN_LEGS {
                runtime.send(Command::Legs(None));
            }
            if let Some(model) = LatencyForm::named(&name).and_then(|form| form.with_mean(mean)) {
                runtime.send(Command::Latency(model));
            }
        })
    };
    let on_mean = {
        let runtime = runtime.clone();
        let latency = latency.clone();
        Callback::from(move |mean| runtime.send(Command::Latency(scaled_to(&latency, mean))))
    };
    let on_loss = Callback::from(move |loss| runtime.send(Command::Loss(loss)));
    // The model and its mean are then those of gossip, hints, repairs and all other messages.
    let (mean_of, of_legs) = match legs {
        None => (text!("Mean"), String::new()),
        Some(legs) => (text!("Others"), legs.describe()),
    };
    html! {
        <Panel name="network" title={text!("Network")}>
            <Select label={text!("Latency")} term={Term::Latency} {choices} {value} {on_choose} />
            if !of_legs.is_empty() {
                <p class="sentence">{ of_legs }</p>
            }
            <DetentSlider label={mean_of} scale={&MEAN_DELAY} value={mean} on_set={on_mean} />
            <DetentSlider label={text!("Loss")} term={Term::LossRate} scale={&MESSAGE_FAULT_SHARE} value={*loss} on_set={on_loss} />
            <button type="button" class="link" aria-expanded={props.shows_rare_faults.to_string()} onclick={on_toggle}>{ text!("Rare faults") }</button>
            if props.shows_rare_faults { <RareFaults snapshot={props.snapshot.clone()} /> }
        </Panel>
    }
}
