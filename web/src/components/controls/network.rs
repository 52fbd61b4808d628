//! The panel of the channels between nodes.

use ringside_lab::Command;
use ringside_lab::pbs::Preset;
use ringside_lab::scenario::{LatencyModel, Legs};
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use yew::prelude::*;

use super::latency::{LatencyForm, mean_ms, scaled_to};
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{
    Choice, DetentSlider, MEAN_DELAY, MESSAGE_FAULT_SHARE, Panel, Select,
};
use crate::runtime::use_runtime;

/// The settings that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct NetworkPanelProps {
    /// The latency model in force.
    pub(crate) latency: LatencyModel,
    /// The latencies of the four legs of writes and reads, if they differ from the rest.
    pub(crate) legs: Option<Legs>,
    /// The share of messages that are lost.
    pub(crate) loss: f64,
}

/// The value of the choice that stands for legs that only a scenario file can define.
const OWN_LEGS: &str = "legs";

/// Controls of the latency, as a distribution and a mean, and of the loss. The distribution can also be one
/// that PBS was fitted to for a production system, which applies to writes and reads only: the mean is then that of
/// all other messages.
#[component]
pub(crate) fn NetworkPanel(props: &NetworkPanelProps) -> Html {
    let runtime = use_runtime();
    let NetworkPanelProps { latency, legs, loss } = props;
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
        <Panel name="network" title={SidePanel::Network.title()}>
            <Select label={text!("Latency")} term={Term::Latency} {choices} {value} {on_choose} />
            if !of_legs.is_empty() {
                <p class="sentence">{ of_legs }</p>
            }
            <DetentSlider label={mean_of} scale={&MEAN_DELAY} value={mean} on_set={on_mean} />
            <DetentSlider label={text!("Loss")} term={Term::LossRate} scale={&MESSAGE_FAULT_SHARE} value={*loss} on_set={on_loss} />
        </Panel>
    }
}
