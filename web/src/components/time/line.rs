//! The timeline: Play, a mark for every operation, and the count of stale reads.

use ringside_lab::frame::Frame;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_language::{count, number, text};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::timeline_position::{RunName, TimelinePosition};
use ringside_viewer::{LayoutMessage, TimeMessage, ViewModel, format};
use yew::prelude::*;

use super::columns::Columns;
use super::speed_menu::speed_menu;
use crate::components::controls::traffic_switch;
use crate::components::widgets::{Picture, icon};
use crate::runtime::Runtime;

/// Renders the timeline with its buttons.
pub(crate) fn time_line(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let position = &snapshot.position;
    let (picture, word) = if model.playing {
        (Picture::Pause, text!("Pause"))
    } else {
        (Picture::Play, text!("Play"))
    };
    let (old, reads) = snapshot
        .traffic_phase
        .map_or(snapshot.stale_and_total_reads, |phase| (phase.stale, phase.reads));
    let quorum = snapshot.frame.quorum;
    let scope = match snapshot.traffic_phase {
        Some(phase) => text!("stale, from {time} on", time = format::seconds(phase.from)),
        None => text!("stale with R {r}, W {w}", r = quorum.r(), w = quorum.w()),
    };
    let [whole, milli, micro] = format::clock(snapshot.frame.now);
    let counted = if reads < READS_FOR_A_RATE {
        count!(reads, "{old} of # read", "{old} of # reads")
    } else {
        text!(
            "{share} of {reads}",
            share = ringside_lab::format::rough_share_of(old, reads),
            reads = format::thousands(reads)
        )
    };
    html! {
        <footer class="line">
            <button type="button" class="primary play" aria-label={word} title={word}
                onclick={runtime.send_callback(TimeMessage::Play(!model.playing))}>{ icon(picture) }</button>
            <button type="button" class="line-step" onclick={runtime.send_callback(TimeMessage::StepForward)}>
                { text!("Step") }
            </button>
            <div class="line-track" aria-busy={model.seeking.is_some().to_string()}>
                <div class="line-marks">
                    <Columns line={position.columns.clone()} behind={position.past_column_count} alerts={position.alert_columns.clone()} />
                    if snapshot.opening.is_none() && !model.is_lesson_shown() && model.embedding.is_none() {
                        { plans(runtime, &snapshot.frame) }
                    }
                </div>
                { other_runs(runtime, position) }
            </div>
            { traffic_switch(runtime, model.traffic()) }
            <p class="line-count">
                if reads > 0 {
                    <b>{ counted }</b>{ " " }
                    <small>{ scope }</small>
                }
                { legend(model) }
            </p>
            <p class="line-clock">
                { format::seconds(snapshot.frame.now) }
                if let Some(passed) = snapshot.skipped_time {
                    <small>{ text!("{time} skipped", time = format::measured_duration(passed.length(snapshot.frame.now))) }</small>
                }
            </p>
            <span class="visually-hidden" role="timer" aria-label={text!("Virtual time")}>
                { format!("{whole}{}{milli}{micro} s", number(".")) }
            </span>
            if model.embedding.is_none() {
                { speed_menu(runtime, model) }
            }
            if !model.is_lesson_shown() {
                <button type="button" class="line-measure" onclick={runtime.send_callback(TimeMessage::RunToMeasure)}>
                    { if model.guide.has_lesson_card() { text!("Run to the end") } else { text!("Measure 1,000 reads") } }
                </button>
            }
        </footer>
    }
}

/// Says what the red signs on the timeline stand for, if it has any.
fn legend(model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let position = &snapshot.position;
    // The course explains SLOs only in its last lesson, which has traffic.
    let knows_slos = model.guide.lesson().is_none()
        || snapshot.traffic_phase.is_some()
        || !position.alert_columns.is_empty();
    let failed: u64 = position.columns.iter().map(|column| column.failed).sum();
    let failed =
        (failed > 0).then(|| text!("\u{d7} {number} failed", number = format::thousands(failed)));
    let alert = if snapshot.is_alert_firing && knows_slos {
        Some(text!("! SLO alert"))
    } else {
        (!position.alert_columns.is_empty()).then(|| text!("! no alert now"))
    };
    let signs: Vec<String> = failed.into_iter().chain(alert.map(str::to_owned)).collect();
    html! { <small class="line-legend">{ signs.join(" \u{b7} ") }</small> }
}

/// The most planned acts that have a mark.
const PLANS_MAX: usize = 5;

/// Renders the planned acts as hollow marks, which lead to their list.
fn plans(runtime: &Runtime, frame: &Frame) -> Html {
    let Some(next) = frame.planned_commands.first() else { return Html::default() };
    let name =
        text!("Next: {what} at {at}", what = next.description, at = format::seconds(next.at));
    html! {
        <button type="button" class="line-plans" aria-label={name.clone()} title={name}
            onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(SidePanel::Run)))}>
            { for (0..frame.planned_command_count.min(PLANS_MAX)).map(|_| html! { <i /> }) }
        </button>
    }
}

/// Renders the other branches of the run, each as a thin line that switches to that branch.
fn other_runs(runtime: &Runtime, position: &TimelinePosition) -> Html {
    let others = position
        .branch_names
        .iter()
        .enumerate()
        .filter(|(index, _)| *index != position.shown_branch);
    let run = |(index, name): (usize, &RunName)| {
        html! {
            <button type="button" title={name.long()} onclick={runtime.send_callback(TimeMessage::SwitchBranch(index))}>
                { name.short_name() }
            </button>
        }
    };
    html! { <div class="line-runs">{ for others.map(run) }</div> }
}
