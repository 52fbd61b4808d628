//! The panel of the clients' workload.

use ringside_lab::Command;
use ringside_lab::scenario::{Distribution, Workload};
use ringside_language::{number, text};
use ringside_planning::workload;
use ringside_planning::workload::{PRESETS, Preset};
use yew::prelude::*;

use crate::components::widgets::glossary::Term;
use crate::components::widgets::{
    Choice, DetentSlider, Panel, SHARE, Select, Switch, WORKING_SET, WORKLOAD_RATE,
};
use crate::runtime::{Runtime, use_runtime};

/// The load that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct WorkloadPanelProps {
    /// The load in force.
    pub(crate) workload: Workload,
}

/// The names of the distributions.
const UNIFORM: &str = "uniform";
const ZIPF: &str = "zipf";
const LATEST: &str = "latest";
const HOTSPOT: &str = "hotspot";

/// The value of the choice that stands for a load that is no built-in workload.
const OWN: &str = "own";

/// The exponent when the user switches to a Zipf distribution.
const DEFAULT_EXPONENT: f64 = 0.99;

/// The workload's controls: its switch, its rate, its mix of operations and its keys.
#[component]
pub(crate) fn WorkloadPanel(props: &WorkloadPanelProps) -> Html {
    let runtime = use_runtime();
    let workload = &props.workload;
    let distribution = match workload.distribution {
        Distribution::Uniform => UNIFORM,
        Distribution::Zipf { .. } => ZIPF,
        Distribution::Latest { .. } => LATEST,
        Distribution::Hotspot { .. } => HOTSPOT,
    };
    let exponent = match workload.distribution {
        Distribution::Uniform | Distribution::Hotspot { .. } => DEFAULT_EXPONENT,
        Distribution::Zipf { exponent } | Distribution::Latest { exponent } => exponent,
    };
    let choices = vec![
        Choice::new(UNIFORM, text!("all keys equally")),
        Choice::new(
            ZIPF,
            text!("Zipf, exponent {exponent}", exponent = number(&exponent.to_string())),
        ),
        Choice::new(LATEST, text!("newest keys first")),
        Choice::new(HOTSPOT, text!("hot set of keys")),
    ];
    let on_choose = Callback::from(change(&runtime, workload, move |workload, name: String| {
        workload.distribution = match name.as_str() {
            ZIPF => Distribution::Zipf { exponent },
            LATEST => Distribution::Latest { exponent },
            // YCSB's figures.
            HOTSPOT => Distribution::Hotspot { key_share: 0.2, operation_share: 0.8 },
            _ => Distribution::Uniform,
        };
    }));
    let switch = html! {
        <Switch label={text!("Workload")} on={workload.on}
            on_switch={Callback::from(change(&runtime, workload, |workload, on: bool| workload.on = on))} />
    };
    html! {
        <Panel name="workload" title={text!("Workload")} term={Term::Workload} aside={switch}>
            { workloads(&runtime, workload) }
            <DetentSlider label={text!("Rate")} scale={&WORKLOAD_RATE} value={workload.rate}
                on_set={Callback::from(change(&runtime, workload, |workload, rate: f64| workload.rate = rate))} />
            <DetentSlider label={text!("Reads")} scale={&SHARE} value={workload.read_share}
                on_set={Callback::from(change(&runtime, workload, |workload, share: f64| workload.read_share = share))} />
            <DetentSlider label={text!("Working set")} term={Term::WorkingSet} scale={&WORKING_SET}
                value={f64::from(workload.keys)}
                on_set={Callback::from(change(&runtime, workload, |workload, keys: f64| workload.keys = keys as u32))} />
            <Select label={text!("Popularity")} term={Term::Popularity} {choices} value={distribution}
                {on_choose} />
        </Panel>
    }
}

/// Renders the choice of a built-in workload, with one for any other load while that is in force.
fn workloads(runtime: &Runtime, workload: &Workload) -> Html {
    let present = preset_of(workload);
    let other = present.is_none().then(|| Choice::new(OWN, text!("own" in "workload")));
    let presets = PRESETS.iter().map(|preset| Choice::new(preset.name, preset.title.text()));
    let choices: Vec<Choice> = other.into_iter().chain(presets).collect();
    let on_choose = Callback::from(change(runtime, workload, |workload, name: String| {
        if let Some(Ok(preset_workload)) = workload::preset(&name) {
            *workload = preset_workload.apply_to(workload);
        }
    }));
    html! {
        <Select label={text!("Preset")} {choices} value={present.map_or(OWN, |preset| preset.name)} {on_choose} />
    }
}

/// Returns the built-in workload that a load is, with any rate and any number of clients and keys, or `None`.
fn preset_of(workload: &Workload) -> Option<&'static Preset> {
    PRESETS.iter().find(|preset| {
        preset.workload().is_ok_and(|preset_workload| {
            Workload { on: workload.on, keys: workload.keys, ..preset_workload.apply_to(workload) }
                == *workload
        })
    })
}

/// Returns a function that changes one part of the load and leaves the rest.
fn change<T>(
    runtime: &Runtime,
    workload: &Workload,
    set: impl Fn(&mut Workload, T) + 'static,
) -> impl Fn(T) + 'static {
    let runtime = runtime.clone();
    let workload = workload.clone();
    move |value| {
        let mut changed = workload.clone();
        set(&mut changed, value);
        runtime.send(Command::Workload(changed));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_built_in_workload_is_recognised_with_other_sizes_but_not_with_another_mix() {
        assert!(preset_of(&Workload::default()).is_none());
        for preset in &PRESETS {
            let workload = preset.workload().expect("it can be read");
            let applied =
                workload.apply_to(&Workload { rate: 500.0, clients: 9, ..Workload::default() });
            let other = Workload { on: false, keys: 5, ..applied.clone() };
            assert_eq!(
                [&applied, &other].map(|workload| preset_of(workload).map(|preset| preset.name)),
                [Some(preset.name); 2]
            );
            assert!(preset_of(&Workload { delete_share: 0.5, ..applied }).is_none());
        }
    }
}
