//! The panel of the clients' workload.

use ringside_lab::Command;
use ringside_lab::scenario::{Distribution, Load};
use ringside_language::{number, text};
use ringside_planning::workload;
use ringside_planning::workload::{PRESETS, Preset};
use yew::prelude::*;

use crate::components::widgets::glossary::Term;
use crate::components::widgets::{
    Choice, DetentSlider, Panel, RATE, SHARE, Select, Switch, WORKING_SET,
};
use crate::runtime::{Runtime, use_runtime};

/// The load that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The load in force.
    pub(crate) load: Load,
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
pub(crate) fn LoadPanel(props: &Props) -> Html {
    let (runtime, load) = (use_runtime(), &props.load);
    let distribution = match load.distribution {
        Distribution::Uniform => UNIFORM,
        Distribution::Zipf { .. } => ZIPF,
        Distribution::Latest { .. } => LATEST,
        Distribution::Hotspot { .. } => HOTSPOT,
    };
    let exponent = match load.distribution {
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
    let on_choose = Callback::from(change(&runtime, load, move |load, name: String| {
        load.distribution = match name.as_str() {
            ZIPF => Distribution::Zipf { exponent },
            LATEST => Distribution::Latest { exponent },
            // YCSB's figures.
            HOTSPOT => Distribution::Hotspot { keys: 0.2, operations: 0.8 },
            _ => Distribution::Uniform,
        };
    }));
    let switch = html! {
        <Switch label={text!("Workload")} on={load.on}
            on_switch={Callback::from(change(&runtime, load, |load, on: bool| load.on = on))} />
    };
    html! {
        <Panel name="load" title={text!("Workload")} term={Term::Load} aside={switch}>
            { workloads(&runtime, load) }
            <DetentSlider label={text!("Rate")} scale={&RATE} value={load.rate}
                on_set={Callback::from(change(&runtime, load, |load, rate: f64| load.rate = rate))} />
            <DetentSlider label={text!("Reads")} scale={&SHARE} value={load.read_share}
                on_set={Callback::from(change(&runtime, load, |load, share: f64| load.read_share = share))} />
            <DetentSlider label={text!("Working set")} term={Term::WorkingSet} scale={&WORKING_SET}
                value={f64::from(load.keys)}
                on_set={Callback::from(change(&runtime, load, |load, keys: f64| load.keys = keys as u32))} />
            <Select label={text!("Popularity")} term={Term::Popularity} {choices} value={distribution}
                {on_choose} />
        </Panel>
    }
}

/// Renders the choice of a built-in workload, with one for any other load while that is in force.
fn workloads(runtime: &Runtime, load: &Load) -> Html {
    let present = preset_of(load);
    let other = present.is_none().then(|| Choice::new(OWN, text!("own" in "workload")));
    let presets = PRESETS.iter().map(|it| Choice::new(it.name, it.title.text()));
    let choices: Vec<Choice> = other.into_iter().chain(presets).collect();
    let on_choose = Callback::from(change(runtime, load, |load, name: String| {
        if let Some(Ok(workload)) = workload::preset(&name) {
            *load = workload.over(load);
        }
    }));
    html! {
        <Select label={text!("Preset")} {choices} value={present.map_or(OWN, |it| it.name)} {on_choose} />
    }
}

/// Returns the built-in workload that a load is, with any rate and any number of clients and keys, or `None`.
fn preset_of(load: &Load) -> Option<&'static Preset> {
    PRESETS.iter().find(|preset| {
        preset.workload().is_ok_and(|workload| {
            Load { on: load.on, keys: load.keys, ..workload.over(load) } == *load
        })
    })
}

/// Returns a function that changes one part of the load and leaves the rest.
fn change<T>(
    runtime: &Runtime,
    load: &Load,
    set: impl Fn(&mut Load, T) + 'static,
) -> impl Fn(T) + 'static {
    let (runtime, load) = (runtime.clone(), load.clone());
    move |value| {
        let mut changed = load.clone();
        set(&mut changed, value);
        runtime.send(Command::Load(changed));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_built_in_workload_is_recognised_with_other_sizes_but_not_with_another_mix() {
        assert!(preset_of(&Load::default()).is_none());
        for preset in &PRESETS {
            let workload = preset.workload().expect("it can be read");
            let load = workload.over(&Load { rate: 500.0, clients: 9, ..Load::default() });
            let other = Load { on: false, keys: 5, ..load.clone() };
            assert_eq!(
                [&load, &other].map(|it| preset_of(it).map(|it| it.name)),
                [Some(preset.name); 2]
            );
            assert!(preset_of(&Load { delete_share: 0.5, ..load }).is_none());
        }
    }
}
