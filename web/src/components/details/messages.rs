//! The details of the Messages view: the times of the picture's steps.

use ringside_lab::Instant;
use ringside_language::text;
use ringside_viewer::features::messages::MessagesFrame;
use ringside_viewer::format;
use ringside_viewer::pictures::messages::describe_step;
use yew::prelude::*;

use crate::components::widgets::text_table;

pub(super) fn details(frame: &MessagesFrame, now: Instant) -> Html {
    let steps = frame.sequence.steps.iter().filter(|step| step.at <= now);
    let rows = steps.map(|step| {
        vec![
            format::log_time(step.at),
            describe_step(&frame.sequence, step, now),
            step.latency().map(format::measured_duration).unwrap_or_default(),
        ]
    });
    let heads = [text!("Time (s)"), text!("Event"), text!("Latency")];
    text_table(text!("The events in the picture"), &heads, rows.collect())
}
