//! The timeline: Play, and a mark for every operation.

use ringside_lab::frame::Frame;
use ringside_language::{number, text};
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::state::timeline_position::{RunName, TimelinePosition};
use ringside_viewer::{LayoutMessage, TimeMessage, ViewModel, format};
use web_sys::Element;
use yew::prelude::*;

use super::columns::Columns;
use super::speed_menu::speed_menu;
use crate::runtime::Runtime;
use crate::shell::controls::traffic_switch;
use crate::shell::focus_view;
use crate::widgets::{Icon, icon};

/// Renders the timeline with its buttons.
pub(crate) fn time_line(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let position = &snapshot.position;
    // The marks may fill only the beginning of the track.
    let to_end = {
        let runtime = runtime.clone();
        let is_rewound = position.past_column_count < position.columns.len();
        move |event: MouseEvent| {
            if is_rewound
                && event.target_unchecked_into::<Element>().matches(".line-marks") == Ok(true)
            {
                runtime.send(TimeMessage::ToEnd);
            }
        }
    };
    let [whole, milli, micro] = format::clock(snapshot.frame.now);

    html! {
        <footer class="line">
            { play_button(runtime, model) }
            <button type="button" class="line-step" onclick={runtime.send_callback(TimeMessage::StepForward)}>
                { text!("Step") }
            </button>
            <div class="line-track" aria-busy={model.seeking.is_some().to_string()}>
                <div class="line-marks" onclick={to_end}>
                    <Columns line={position.columns.clone()} behind={position.past_column_count} alerts={position.alert_columns.clone()} />
                    if snapshot.opening.is_none() && !model.is_lesson_shown() && model.embedding.is_none() {
                        { plans(runtime, &snapshot.frame) }
                    }
                </div>
                { other_runs(runtime, position) }
            </div>
            { traffic_switch(runtime, model.traffic()) }
            if let Some(count) = model.stale_count() {
                <p class="line-count">{ count }</p>
            }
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
            if model.stage.controls == Controls::All {
                <button type="button" class="line-fewer" onclick={runtime.callback(close_all_controls)}>{ text!("Fewer controls") }</button>
            }
            if model.guide.is_in_challenge() && snapshot.lesson.as_ref().is_some_and(|lesson| lesson.grade.is_none()) {
                <button type="button" class="line-measure" onclick={runtime.callback(check_challenge)}>
                    { text!("Check" in "a challenge") }
                </button>
            }
        </footer>
    }
}

/// Renders Play, or Pause.
pub(crate) fn play_button(runtime: &Runtime, model: &ViewModel) -> Html {
    let (picture, word) =
        if model.can_pause() { (Icon::Pause, text!("Pause")) } else { (Icon::Play, text!("Play")) };
    html! {
        <button type="button" class="bold play" aria-label={word} title={word}
            onclick={runtime.send_callback(TimeMessage::Play(!model.can_pause()))}>{ icon(picture) }</button>
    }
}

fn close_all_controls(runtime: &Runtime) {
    runtime.send(LayoutMessage::ShowAllControls(false));
    focus_view();
}

/// Checks the run, and scrolls to the card with the result, which lies below the screen on a phone.
fn check_challenge(runtime: &Runtime) {
    runtime.send(LessonMessage::Next);
    if let Ok(Some(card)) = gloo::utils::document().query_selector(".lesson-body") {
        card.scroll_into_view();
    }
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
