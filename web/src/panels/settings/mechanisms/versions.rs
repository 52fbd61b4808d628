//! The group of version ordering.

use ringside_lab::frame::Frame;
use ringside_lab::guarantees::DependentSetting;
use ringside_lab::settings::{Order, Truncation};
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::{DescribedChoice, name_of, segments, slider, switch};
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::{COUNT, RETENTION_TIME, duration, whole};

pub(super) const SPEC: Spec = Spec {
    title: label!("Versions"),
    sentence: label!("How the store decides which of two writes to a key replaces the other."),
    switch: None,
    summary,
    counters,
    controls,
};

const VERSION_ORDER_CHOICES: &[DescribedChoice<Order>] = &[
    (
        Order::Dotted,
        label!("dotted vectors"),
        label!(
            "A write replaces exactly the versions that its writer had seen; others stay as siblings."
        ),
    ),
    (
        Order::Plain,
        label!("plain vectors"),
        label!(
            "One vector covers all siblings of a key. It is cheap, but cannot tell which versions a writer had seen."
        ),
    ),
    (
        Order::LastWriteWins,
        label!("last write wins"),
        label!("The write with the latest timestamp stays, and the others are silently lost."),
    ),
];

/// The truncation when the user switches it on: short enough to have an effect in a small cluster.
const DEFAULT: Truncation = Truncation { entries: 3, age: ringside_lab::Duration::from_secs(1) };

fn summary(in_force: &InForce) -> String {
    let versions = &in_force.settings.versions;
    let order = name_of(VERSION_ORDER_CHOICES, versions.order);
    match versions.truncation {
        Some(truncation) => {
            text!("{order}, clocks truncated to {writers} writers", writers = truncation.entries)
        }
        None => order.to_owned(),
    }
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.siblings;
    let widest = (counters.max_versions > 1)
        .then(|| text!("{number} siblings at most", number = counters.max_versions));
    CounterLine::default()
        .counted(counters.conflicting_reads, |number| {
            count!(number, "# conflicting read", "# conflicting reads")
        })
        .and_so(widest)
        .counted(counters.truncated, |number| {
            count!(number, "# clock truncated", "# clocks truncated")
        })
}

fn controls(handle: &SettingsHandle) -> Html {
    let versions = handle.settings().versions;
    let on_order = handle.change(|settings, order| settings.versions.order = order);
    let on_truncate =
        handle.change(|settings, on: bool| settings.versions.truncation = on.then_some(DEFAULT));
    html! {
        <>
            { segments(label!("Order" in "versions"), VERSION_ORDER_CHOICES, versions.order, &on_order) }
            { switch(label!("Clock truncation"),
                label!("Drops the oldest entries of a long clock. The clock stays short, but resolved \
                     conflicts can come back."),
                versions.truncation.is_some(), on_truncate) }
            { handle.need(DependentSetting::Truncation) }
            if let Some(truncation) = versions.truncation {
                { slider(label!("Writers kept"), &COUNT, f64::from(truncation.entries),
                    handle.change(move |settings, entries| {
                        let truncation = Truncation { entries: whole(entries), ..truncation };
                        settings.versions.truncation = Some(truncation);
                    })) }
                { slider(label!("Minimum age"), &RETENTION_TIME, truncation.age.as_ms(),
                    handle.change(move |settings, age| {
                        let truncation = Truncation { age: duration(age), ..truncation };
                        settings.versions.truncation = Some(truncation);
                    })) }
            }
        </>
    }
}
