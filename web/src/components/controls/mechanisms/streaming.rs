//! The group of range streaming.

use ringside_lab::frame::Frame;
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::slider;
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::components::widgets::{KEYS_PER_SECOND, NUMBER, whole};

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
    let it = &in_force.settings.streaming;
    if !it.on {
        return text!("nodes join empty, and leave at once").to_owned();
    }
    text!(
        "{rate} keys per second, {size} per message",
        rate = it.keys_per_second,
        size = it.keys_per_message
    )
}

fn counters(frame: &Frame) -> CounterLine {
    let it = &frame.mechanisms.streaming;
    let ranges =
        || text!("{completed} of {begun} ranges", completed = it.completed, begun = it.begun);
    CounterLine::default()
        .and_so((it.begun > 0).then(ranges))
        .counted(it.keys, |number| count!(number, "# key", "# keys"))
        .and(it.keys_handed_over, text!("handed over"))
        .and(it.resumed, text!("resumed"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let it = handle.settings().streaming;
    html! {
        <>
            { slider(label!("Sends"), &KEYS_PER_SECOND, f64::from(it.keys_per_second),
                handle.change(|settings, rate| settings.streaming.keys_per_second = whole(rate))) }
            { slider(label!("Batch size"), &NUMBER, f64::from(it.keys_per_message),
                handle.change(|settings, keys| settings.streaming.keys_per_message = whole(keys))) }
        </>
    }
}
