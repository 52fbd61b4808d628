//! The group of deletes and expiry.

use ringside_lab::Duration;
use ringside_lab::frame::Frame;
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::described_slider;
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::{LIFETIME, duration};

pub(super) const SPEC: Spec = Spec {
    title: label!("Deletes and expiry"),
    sentence: label!(
        "A delete leaves a tombstone, which stops stale replicas from bringing the value back."
    ),
    switch: None,
    summary,
    counters,
    controls,
};

fn summary(in_force: &InForce) -> String {
    let deletes = &in_force.settings.deletes;
    let written = |limit| LIFETIME.written(to_slider(limit));
    let grace = written(deletes.grace);
    let lifetime = written(deletes.default_ttl);
    text!("tombstones {grace}, values {lifetime}")
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.tombstones;
    let there: u64 = frame.nodes.iter().map(|node| u64::from(node.tombstone_key_count)).sum();
    CounterLine::default()
        .counted(there, |number| count!(number, "# tombstone", "# tombstones"))
        .and(counters.collected, text!("dropped"))
        .and(counters.expired, text!("expired"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let deletes = handle.settings().deletes;
    html! {
        <>
            { described_slider(label!("Tombstones"),
                label!("If a replica is down for longer than this, deleted values can come back."),
                &LIFETIME, to_slider(deletes.grace),
                handle.change(|settings, ms| settings.deletes.grace = from_slider(ms))) }
            { described_slider(label!("Time to live"),
                label!("A value that is written without its own expiry time expires after this time."),
                &LIFETIME, to_slider(deletes.default_ttl),
                handle.change(|settings, ms| settings.deletes.default_ttl = from_slider(ms))) }
        </>
    }
}

/// Returns the position of the slider for a limit: no limit is an infinite value.
fn to_slider(limit: Option<Duration>) -> f64 {
    limit.map_or(f64::INFINITY, Duration::as_ms)
}

fn from_slider(ms: f64) -> Option<Duration> {
    ms.is_finite().then(|| duration(ms))
}
