//! The time bar: the whole run, from its start to its latest time.

use std::rc::Rc;

use ringside_lab::Instant;
use ringside_language::text;
use ringside_viewer::state::time::{JumpSummary, Seeking};
use ringside_viewer::state::timeline_position::TimelinePosition;
use ringside_viewer::{Message, TimeMessage, format};
use yew::prelude::*;

use super::jump_summary::JumpSummaryCard;
use super::scrubber::Scrubber;
use crate::components::widgets::{Picture, icon};
use crate::runtime::use_runtime;

/// The moments that the bar shows.
#[derive(PartialEq, Properties)]
pub(crate) struct TimeBarProps {
    /// The position within the run.
    pub(crate) position: TimelinePosition,
    /// The virtual time.
    pub(crate) now: Instant,
    /// The seek to another moment, while it is in progress.
    pub(crate) seeking: Option<Seeking>,
    /// The summary of the last jump.
    pub(crate) jump: Option<Rc<JumpSummary>>,
}

/// The scrubber between the start of the run and its furthest moment, a button for each of them, and the
/// summary of the last jump.
#[component]
pub(crate) fn TimeBar(props: &TimeBarProps) -> Html {
    let runtime = use_runtime();
    let TimeBarProps { position, now, seeking, jump } = props;
    let on_start = runtime.send_callback(TimeMessage::ToStart);
    let on_end = runtime.send_callback(TimeMessage::ToEnd);
    let on_dismiss = use_callback(runtime.clone(), |(), runtime| {
        runtime.send(TimeMessage::DismissJumpSummary);
    });
    let on_why =
        use_callback(runtime.clone(), |request, runtime| runtime.send(Message::Explain(request)));
    let ahead = position.furthest > *now;
    let furthest = format::seconds(position.furthest);
    let description = describe_time_ahead(*now, position.furthest, *seeking);
    html! {
        <section class="time-bar" aria-labelledby="time-bar-heading">
            <h2 id="time-bar-heading" class="visually-hidden">{ text!("The run") }</h2>
            <button type="button" class="time-end" aria-label={text!("To the start")}
                title={text!("To the start (Home)")} onclick={on_start}>
                { icon(Picture::ToStart) }
                <span aria-hidden="true">{ text!("Start" in "of the run") }</span>
            </button>
            <Scrubber position={position.clone()} now={*now} seeking={*seeking} />
            <button type="button" class="time-end is-furthest" title={text!("To the latest time (End)")}
                onclick={on_end}>
                <span class="visually-hidden">
                    { text!("To the latest time, {furthest}, {words}", words = description) }
                </span>
                <span class="time-furthest" aria-hidden="true">
                    <span>{ furthest }</span>
                    <span class="time-ahead">{ description }</span>
                </span>
                { icon(Picture::ToEnd) }
            </button>
            // A live region must be in the document before its text changes, or screen readers miss the change.
            <div role="status" aria-live="polite">
                <p class="visually-hidden">
                    if ahead {
                        { text!("You are in the past: the run continues up to {end}.",
                            end = format::seconds(position.furthest)) }
                    }
                </p>
                if let Some(jump) = jump {
                    <JumpSummaryCard jump={jump.clone()} on_dismiss={on_dismiss.clone()} {on_why} />
                }
            </div>
        </section>
    }
}

/// Describes how much of the run lies ahead, or that this is its furthest moment.
fn describe_time_ahead(now: Instant, furthest: Instant, seeking: Option<Seeking>) -> String {
    if seeking.is_some_and(|seeking| seeking.progress.is_some()) {
        return text!("seeking\u{2026}").to_owned();
    }
    if furthest > now {
        return text!("{time} ahead", time = format::measured_duration(furthest.since(now)));
    }
    text!("newest" in "moment").to_owned()
}
