//! The group of Merkle anti-entropy.

use ringside_lab::frame::Frame;
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::slider;
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::{COUNT, KEYS_PER_SECOND, MERKLE_DEPTH, PERIOD, duration, whole};

pub(super) const SPEC: Spec = Spec {
    title: label!("Anti-entropy"),
    sentence: label!(
        "Replicas periodically compare Merkle trees of their keys, and exchange only the keys that differ."
    ),
    switch: Some(|settings| &mut settings.anti_entropy.on),
    summary,
    counters,
    controls,
};

fn summary(in_force: &InForce) -> String {
    let settings = &in_force.settings.anti_entropy;
    if settings.on {
        let period = PERIOD.written(settings.period.as_ms());
        text!("every {period}, trees of depth {depth}", depth = settings.depth)
    } else {
        text!("replicas are not compared").to_owned()
    }
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.anti_entropy;
    CounterLine::default()
        .counted(counters.completed, |number| count!(number, "# exchange", "# exchanges"))
        .counted(counters.hashes_compared, |hashes| {
            count!(hashes, "# hash compared", "# hashes compared")
        })
        .counted(counters.keys_differing, |keys| count!(keys, "# key differed", "# keys differed"))
        .and(counters.keys_fixed, text!("fixed"))
        .and(counters.throttled, text!("postponed"))
        .and(counters.abandoned, text!("abandoned"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let anti_entropy = handle.settings().anti_entropy;
    html! {
        <>
            { pace(handle) }
            { slider(label!("Peers at once"), &COUNT, f64::from(anti_entropy.concurrency),
                handle.change(|settings, peers| settings.anti_entropy.concurrency = whole(peers))) }
            { slider(label!("Tree depth"), &MERKLE_DEPTH, f64::from(anti_entropy.depth),
                handle.change(|settings, depth| settings.anti_entropy.depth = whole(depth))) }
        </>
    }
}

/// Renders the controls for how fast it repairs.
pub(super) fn pace(handle: &SettingsHandle) -> Html {
    let anti_entropy = &handle.settings().anti_entropy;
    html! {
        <>
            { slider(label!("Every"), &PERIOD, anti_entropy.period.as_ms(),
                handle.change(|settings, ms| settings.anti_entropy.period = duration(ms))) }
            { slider(label!("Sends"), &KEYS_PER_SECOND, f64::from(anti_entropy.keys_per_second),
                handle.change(|settings, rate| settings.anti_entropy.keys_per_second = whole(rate))) }
        </>
    }
}
