//! The group of service time and mailboxes.

use ringside_lab::Command;
use ringside_lab::frame::Frame;
use ringside_lab::scenario::{LatencyModel, Service};
use ringside_language::{label, text};
use ringside_viewer::panels::settings::{mean_ms, scaled_to};
use yew::prelude::*;

use super::controls::described_slider;
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::{MAILBOX_SIZE, SERVICE_TIME, duration, whole};

pub(super) const SPEC: Spec = Spec {
    title: label!("Load on nodes"),
    sentence: label!("A node handles one message at a time. Other messages wait in its mailbox."),
    switch: None,
    summary,
    counters,
    controls,
};

fn summary(in_force: &InForce) -> String {
    let service = &in_force.service;
    match &service.time {
        None => text!("nodes handle each message at once").to_owned(),
        Some(time) => text!(
            "{time} per message, mailboxes of {size}",
            time = SERVICE_TIME.written(mean_ms(time)),
            size = service.mailbox
        ),
    }
}

fn counters(frame: &Frame) -> CounterLine {
    let counters = &frame.mechanisms.mailbox;
    let longest = (counters.longest_queue > 0)
        .then(|| text!("{number} at most", number = counters.longest_queue));
    CounterLine::default()
        .and(counters.queued, text!("waited"))
        .and_so(longest)
        .and(counters.refused, text!("refused"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let service = &handle.in_force.service;
    let on_time = handle.command(|in_force, ms: f64| {
        let time = match &in_force.service.time {
            _ if ms <= 0.0 => None,
            Some(model) => Some(scaled_to(model, ms)),
            None => Some(LatencyModel::Constant(duration(ms))),
        };
        Command::Service(Service { time, ..in_force.service.clone() })
    });
    let on_mailbox = handle.command(|in_force, most| {
        Command::Service(Service { mailbox: whole(most), ..in_force.service.clone() })
    });
    html! {
        <>
            { described_slider(label!("Per message"),
                label!("The mean time that a node needs for each message."),
                &SERVICE_TIME, service.time.as_ref().map_or(0.0, mean_ms), on_time) }
            { described_slider(label!("Mailbox"),
                label!("A message that arrives at a full mailbox is lost. This needs a time per \
                     message above zero."),
                &MAILBOX_SIZE, f64::from(service.mailbox), on_mailbox) }
        </>
    }
}
