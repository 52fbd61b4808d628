//! The scrubber, with the marks of the run over it.

use ringside_lab::Instant;
use ringside_language::text;
use ringside_viewer::state::time::Seeking;
use ringside_viewer::state::timeline_position::{TimelinePosition, part_of};
use ringside_viewer::{TimeMessage, format};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::ticks::MarkRows;
use crate::runtime::use_runtime;

/// The moments that the scrubber shows.
#[derive(PartialEq, Properties)]
pub(crate) struct ScrubberProps {
    /// The position within the run.
    pub(crate) position: TimelinePosition,
    /// The virtual time.
    pub(crate) now: Instant,
    /// The seek to another moment, while it is in progress.
    pub(crate) seeking: Option<Seeking>,
}

/// A slider over the whole run. Moving it seeks to that moment; releasing it shows what changed.
#[component]
pub(crate) fn Scrubber(props: &ScrubberProps) -> Html {
    let runtime = use_runtime();
    let ScrubberProps { position, now, seeking } = props;
    let on_input = use_callback(runtime.clone(), |event: InputEvent, runtime| {
        if let Some(us) = event.target().and_then(|target| sought(&target)) {
            runtime.send(TimeMessage::Scrub(us));
        }
    });
    let on_change = use_callback(runtime.clone(), |_: Event, runtime| {
        runtime.send(TimeMessage::ReleaseScrubber);
    });
    let shown = seeking.and_then(|seeking| seeking.to).unwrap_or(*now);
    let elapsed_fraction = part_of(shown, position.furthest);
    // In a run of length zero the thumb stands at the end.
    let most = position.furthest.as_us().max(1);
    let value = if position.furthest == Instant::ZERO { most } else { shown.as_us() };
    let progress = seeking.and_then(|seeking| seeking.progress);
    html! {
        <div class="scrubber" style={format!("--part:{elapsed_fraction:.5}")}>
            <MarkRows mark_counts={position.mark_counts.clone()} {elapsed_fraction} />
            <input type="range" aria-label={text!("Time")} min="0" max={most.to_string()} step="any"
                value={value.to_string()} aria-valuetext={spoken(shown, position.furthest)}
                oninput={on_input} onchange={on_change} />
            if let Some(progress) = progress {
                <progress class="scrubber-progress" max="1" value={format!("{progress:.2}")}
                    aria-label={text!("Seeking that time")} />
            }
        </div>
    }
}

/// Returns the moment at which the slider stands.
fn sought(target: &web_sys::EventTarget) -> Option<Instant> {
    let input: &HtmlInputElement = target.dyn_ref()?;
    let us = input.value_as_number();
    us.is_finite().then(|| Instant::from_us(us.round() as u64))
}

fn spoken(now: Instant, furthest: Instant) -> String {
    text!("{now} of {end}", now = format::moment(now), end = format::moment(furthest))
}
