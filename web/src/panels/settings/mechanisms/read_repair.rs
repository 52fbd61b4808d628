//! The group of read repair.

use ringside_lab::frame::Frame;
use ringside_lab::settings::ReadRepair;
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::{DescribedChoice, name_of, segments};
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};

pub(super) const SPEC: Spec = Spec {
    title: label!("Read repair"),
    sentence: label!(
        "A read compares the answers of the replicas, and sends stale ones the versions they lack."
    ),
    switch: None,
    summary,
    counters,
    controls,
};

const CHOICES: &[DescribedChoice<ReadRepair>] = &[
    (ReadRepair::Off, label!("off"), label!("Stale replicas are left as they are.")),
    (
        ReadRepair::Asynchronous,
        label!("asynchronous"),
        label!("The client is answered first, and does not wait for the repair."),
    ),
    (
        ReadRepair::Blocking,
        label!("blocking"),
        label!("The client is answered once R replicas hold what the read returns."),
    ),
];

fn summary(in_force: &InForce) -> String {
    name_of(CHOICES, in_force.settings.read_repair).to_owned()
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.read_repair;
    CounterLine::default()
        .and(counters.sent, text!("sent"))
        .and(counters.changed, text!("changed a replica"))
        .counted(counters.waited, |number| count!(number, "# read waited", "# reads waited"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let on_choose = handle.change(|settings, choice| settings.read_repair = choice);
    segments(label!("Repair"), CHOICES, handle.settings().read_repair, &on_choose)
}
