//! The group of hinted handoff.

use ringside_lab::frame::Frame;
use ringside_lab::settings::Holder;
use ringside_language::{label, text};
use yew::prelude::*;

use super::controls::{DescribedChoice, name_of, segments, slider, switch};
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::{COUNT, KEYS_PER_SECOND, PERIOD, RETENTION_TIME, duration, whole};

pub(super) const SPEC: Spec = Spec {
    title: label!("Hinted handoff"),
    sentence: label!(
        "Another node keeps a write for a replica that is down, and delivers it when the replica is back."
    ),
    switch: Some(|settings| &mut settings.hints.on),
    summary,
    counters,
    controls,
};

const HOLDERS: &[DescribedChoice<Holder>] = &[
    (
        Holder::StandIn,
        label!("the next node"),
        label!("The next node on the ring that is up keeps the write (Dynamo)."),
    ),
    (
        Holder::Coordinator,
        label!("the coordinator"),
        label!("The node that coordinates the write keeps it (Cassandra)."),
    ),
];

fn summary(in_force: &InForce) -> String {
    let hints = &in_force.settings.hints;
    if !hints.on {
        let kept = if in_force.settings.uses_fallbacks() {
            text!("fallback nodes keep writes, but never deliver them")
        } else {
            text!("no write is kept for a replica that is down")
        };
        return kept.to_owned();
    }
    let holder = name_of(HOLDERS, hints.holder);
    if hints.count && in_force.settings.quorum.sloppy {
        text!("kept by {holder}, counts towards W")
    } else if hints.count {
        text!("kept by {holder}, counts only with a sloppy quorum")
    } else {
        text!("kept by {holder}, does not count")
    }
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.hints;
    let hints = frame.nodes.iter().flat_map(|node| &node.hints);
    let held: u64 = hints.map(|(_, held)| u64::from(*held)).sum();
    CounterLine::default()
        .and(counters.kept, text!("kept"))
        .and(counters.delivered, text!("delivered"))
        .and(held, text!("held now"))
        .and(counters.refused, text!("refused"))
        .and(counters.expired, text!("expired"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let hints = handle.settings().hints;
    html! {
        <>
            { segments(label!("Kept by"), HOLDERS, hints.holder,
                &handle.change(|settings, holder| settings.hints.holder = holder)) }
            { switch(label!("Counts towards W"),
                label!("With a sloppy quorum, a stored hint counts as an acknowledgement."),
                hints.count, handle.change(|settings, on| settings.hints.count = on)) }
            { window(handle) }
            { slider(label!("Limit per replica"), &COUNT, f64::from(hints.most_per_target),
                handle.change(|settings, most| settings.hints.most_per_target = whole(most))) }
            { pace(handle) }
        </>
    }
}

/// Renders the controls for how fast it repairs.
pub(super) fn pace(handle: &SettingsHandle) -> Html {
    let hints = &handle.settings().hints;
    html! {
        <>
            { slider(label!("Retry every"), &PERIOD, hints.period.as_ms(),
                handle.change(|settings, ms| settings.hints.period = duration(ms))) }
            { slider(label!("Delivery rate"), &KEYS_PER_SECOND, f64::from(hints.keys_per_second),
                handle.change(|settings, rate| settings.hints.keys_per_second = whole(rate))) }
        </>
    }
}

pub(super) fn window(handle: &SettingsHandle) -> Html {
    slider(
        label!("Window"),
        &RETENTION_TIME,
        handle.settings().hints.window.as_ms(),
        handle.change(|settings, ms| settings.hints.window = duration(ms)),
    )
}
