//! The group of duplication and reordering.

use ringside_lab::Command;
use ringside_lab::frame::Frame;
use ringside_language::{label, text};
use yew::prelude::*;

use super::controls::described_slider;
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::components::widgets::MESSAGE_FAULT_SHARE;
use ringside_viewer::format;

pub(super) const SPEC: Spec = Spec {
    title: label!("Duplication and reordering"),
    sentence: label!(
        "Besides losing messages, the network can deliver them twice or out of order."
    ),
    switch: None,
    summary,
    counters,
    controls,
};

fn summary(in_force: &InForce) -> String {
    let InForce { duplication, reordering, .. } = in_force;
    text!(
        "{twice} duplicated, {overtaken} reordered",
        twice = format::percent(*duplication),
        overtaken = format::percent(*reordering)
    )
}

fn counters(_: &Frame) -> CounterLine {
    CounterLine::default()
}

fn controls(handle: &SettingsHandle) -> Html {
    let InForce { duplication, reordering, .. } = *handle.in_force;
    html! {
        <>
            { described_slider(label!("Duplication"),
                label!("This share of messages between nodes arrives twice."), &MESSAGE_FAULT_SHARE,
                duplication, handle.command(|_, share| Command::Duplication(share))) }
            { described_slider(label!("Reordering"),
                label!("This share of messages is delayed a second time, so later messages overtake them."), &MESSAGE_FAULT_SHARE,
                reordering, handle.command(|_, share| Command::Reordering(share))) }
        </>
    }
}
