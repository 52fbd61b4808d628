//! The group of range streaming.

use ringside_lab::frame::Frame;
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::slider;
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::{COUNT, KEYS_PER_SECOND, whole};

pub(super) const SPEC: Spec = Spec {
    title: label!("Streaming"),
    sentence: label!(
        "When a node joins or leaves, the keys of its ranges move to their new owners first, at this rate."
    ),
    switch: Some(|settings| &mut settings.streaming.on),
    summary,
    counters,
    controls,
};

fn summary(in_force: &InForce) -> String {
    let streaming = &in_force.settings.streaming;
    if !streaming.on {
        return text!("nodes join empty, and leave at once").to_owned();
    }
    text!(
        "{rate} keys per second, {size} per message",
        rate = streaming.keys_per_second,
        size = streaming.keys_per_message
    )
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.streaming;
    let ranges = || {
        text!(
            "{completed} of {begun} ranges",
            completed = counters.completed,
            begun = counters.begun
        )
    };
    CounterLine::default()
        .and_so((counters.begun > 0).then(ranges))
        .counted(counters.keys, |number| count!(number, "# key", "# keys"))
        .and(counters.keys_handed_over, text!("handed over"))
        .and(counters.resumed, text!("resumed"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let streaming = handle.settings().streaming;
    html! {
        <>
            { pace(handle) }
            { slider(label!("Batch size"), &COUNT, f64::from(streaming.keys_per_message),
                handle.change(|settings, keys| settings.streaming.keys_per_message = whole(keys))) }
        </>
    }
}

/// Renders the controls for how fast it repairs.
pub(super) fn pace(handle: &SettingsHandle) -> Html {
    let streaming = &handle.settings().streaming;
    slider(
        label!("Sends"),
        &KEYS_PER_SECOND,
        f64::from(streaming.keys_per_second),
        handle.change(|settings, rate| settings.streaming.keys_per_second = whole(rate)),
    )
}
