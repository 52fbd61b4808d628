//! The line of time: Play, a mark for every operation, and the count of old reads.

use ringside_lab::frame::Frame;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_language::{count, number, text};
use yew::prelude::*;

use super::columns::Columns;
use crate::components::widgets::{Picture, icon};
use crate::engine::Engine;
use crate::state::layout::SidePanel;
use crate::state::{Action, State};
use ringside_viewer::format;
use ringside_viewer::state::timeline_position::{RunName, TimelinePosition};

/// Renders the line of time with its buttons.
pub(crate) fn time_line(engine: &Engine, state: &State) -> Html {
    let (snapshot, stride) = (&state.snapshot, state.time.stride);
    let position = &snapshot.position;
    let (picture, word) = if state.playing {
        (Picture::Pause, text!("Pause"))
    } else {
        (Picture::Play, text!("Play"))
    };
    let ((old, reads), quorum) = (snapshot.reads, snapshot.frame.quorum);
    let [whole, milli, micro] = format::clock(snapshot.frame.now);
    let counted = if reads < READS_FOR_A_RATE {
        count!(reads, "{old} of # read", "{old} of # reads")
    } else {
        text!(
            "{share} of {reads}",
            share = format::share_of(old, reads),
            reads = format::thousands(reads)
        )
    };
    html! {
        <footer class="line">
            <button type="button" class="primary play" aria-label={word} title={word}
                onclick={engine.sends(Action::Play(!state.playing))}>{ icon(picture) }</button>
            <button type="button" class="line-step" onclick={engine.on(move |engine| engine.step_by(stride))}>
                { text!("Step") }
            </button>
            <div class="line-track">
                <div class="line-marks">
                    <Columns line={position.line.clone()} behind={position.behind} alerts={position.alerts.clone()} />
                    if snapshot.opening.is_none() && !state.is_taught() && state.embedding.is_none() {
                        { plans(engine, &snapshot.frame) }
                    }
                </div>
                { other_runs(engine, position) }
            </div>
            <p class="line-count">
                if reads > 0 {
                    <b>{ counted }</b>{ " " }
                    <small>{ text!("old with R {r}, W {w}", r = quorum.r(), w = quorum.w()) }</small>
                }
            </p>
            <button type="button" class="line-clock" title={SidePanel::Time.title()}
                onclick={engine.sends(Action::ShowPanel(Some(SidePanel::Time)))}>
                <span class="visually-hidden">{ format!("{}: ", SidePanel::Time.title()) }</span>
                { format::seconds(snapshot.frame.now) }
                if let Some(passed) = snapshot.passed {
                    <small>{ text!("{time} later", time = format::length(passed.length(snapshot.frame.now))) }</small>
                }
            </button>
            <span class="visually-hidden" role="timer" aria-label={text!("Virtual time")}>
                { format!("{whole}{}{milli}{micro} s", number(".")) }
            </span>
            if !state.is_taught() {
                <button type="button" class="line-measure" onclick={engine.on(Engine::measure)}>
                    { if state.lesson.is_some() { text!("Run to the end") } else { text!("Measure 1,000 reads") } }
                </button>
            }
        </footer>
    }
}

/// The most planned acts that have a mark.
const PLANS_MAX: usize = 5;

/// Renders the planned acts as hollow marks, which lead to their list.
fn plans(engine: &Engine, frame: &Frame) -> Html {
    let Some(next) = frame.plans.first() else { return Html::default() };
    let name = text!("Next: {what} at {at}", what = next.what, at = format::seconds(next.at));
    html! {
        <button type="button" class="line-plans" aria-label={name.clone()} title={name}
            onclick={engine.sends(Action::ShowPanel(Some(SidePanel::Faults)))}>
            { for (0..frame.planned.min(PLANS_MAX)).map(|_| html! { <i /> }) }
        </button>
    }
}

/// Renders the futures that were left, each as a thin line that leads back to it.
fn other_runs(engine: &Engine, position: &TimelinePosition) -> Html {
    let others = position.runs.iter().enumerate().filter(|(place, _)| *place != position.shown);
    let run = |(place, name): (usize, &RunName)| {
        html! {
            <button type="button" title={name.long()} onclick={engine.on(move |engine| engine.switch_run(place))}>
                { name.short() }
            </button>
        }
    };
    html! { <div class="line-runs">{ for others.map(run) }</div> }
}
