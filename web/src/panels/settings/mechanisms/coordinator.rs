//! The group of coordinator selection.

use ringside_lab::frame::Frame;
use ringside_lab::{Command, CoordinatorChoice};
use ringside_language::label;
use yew::prelude::*;

use super::controls::{DescribedChoice, list, name_of};
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};

pub(super) const SPEC: Spec = Spec {
    title: label!("Coordinator"),
    sentence: label!("The node that receives a client’s request, and asks the replicas."),
    switch: None,
    summary,
    counters,
    controls,
};

const CHOICES: &[DescribedChoice<CoordinatorChoice>] = &[
    (
        CoordinatorChoice::Replica,
        label!("one of the key’s replicas"),
        label!("Clients know the ring, and send each operation to a replica of its key."),
    ),
    (
        CoordinatorChoice::Any,
        label!("any node"),
        label!("A load balancer picks a node without looking at the ring."),
    ),
    (
        CoordinatorChoice::Fixed,
        label!("a fixed node per client"),
        label!("Each client sends all its operations to the same node."),
    ),
    (
        CoordinatorChoice::Fastest,
        label!("the fastest replica"),
        label!("The replica that answered first when the client last read the key."),
    ),
    (
        CoordinatorChoice::Apart,
        label!("a node that is not a replica"),
        label!("A proxy without data of its own, as PBS assumes."),
    ),
];

fn summary(in_force: &InForce) -> String {
    name_of(CHOICES, in_force.coordinator).to_owned()
}

fn counters(_: &Frame) -> CounterLine {
    CounterLine::default()
}

fn controls(handle: &SettingsHandle) -> Html {
    let on_choose = handle.command(|_, choice| Command::Coordinator(choice));
    list(label!("Clients ask"), CHOICES, handle.in_force.coordinator, &on_choose)
}
