//! The challenge of a lesson, with the verdict that a teacher's command would give.

use ringside_language::{count, text, translated};
use ringside_teaching::lesson::{CriterionVerdict, Grading, Lesson};
use ringside_viewer::features::lessons::{ChallengeError, LessonFrame, LessonMessage};
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, ViewModel, format};
use yew::prelude::*;

use super::panel::NEXT_ID;
use crate::components::widgets::{Picture, icon};
use crate::runtime::Runtime;

/// Renders the task and its criteria, or its grade once the run has been checked.
pub(super) fn challenge(
    runtime: &Runtime,
    model: &ViewModel,
    lesson: &Lesson,
    frame: &LessonFrame,
) -> Html {
    let Some(challenge) = &lesson.challenge else { return Html::default() };
    let grade = frame.grade.as_deref();
    let failed: u64 = model.snapshot.position.columns.iter().map(|column| column.failed).sum();
    let text = &lesson.text;
    html! {
        <div class="lesson-body">
            <p>{ translated(text.get("challenge")) }</p>
            <div class="run-buttons">{ tools(runtime, &challenge.allowed) }</div>
            if grade.is_none() {
                <ul class="lesson-goals">
                    { for challenge.goals.iter().map(|goal| html! {
                        <li>{ translated(text.get(&goal.description_key)) }</li>
                    }) }
                </ul>
                <p class="lesson-hint">
                    { text!("The challenge lasts {length}. Checking first runs it to the end.",
                        length = challenge.ends_at) }
                </p>
            }
            <div role="status">
                if frame.is_grading {
                    <p class="lesson-hint">{ text!("Running to the end \u{2026}") }</p>
                }
                { grade.map(verdict) }
                if grade.is_some() && failed > 0 {
                    <p class="lesson-hint">
                        { count!(failed, "# request has failed: the red cross on the timeline.",
                            "# requests have failed: the red crosses on the timeline.") }
                    </p>
                }
            </div>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={runtime.send_callback(LessonMessage::Next)}>
                    { text!("Check this run") }
                </button>
                <button type="button" onclick={runtime.send_callback(RunMessage::Reset)}>{ text!("Try again") }</button>
                <button type="button" onclick={runtime.send_callback(LessonMessage::GradeAndShare)}>{ text!("Check and copy the link") }</button>
            </div>
        </div>
    }
}

/// Renders the ways to the allowed commands that the main view lacks.
fn tools(runtime: &Runtime, allowed: &[String]) -> Html {
    let has = |names: &[&str]| allowed.iter().any(|name| names.contains(&name.as_str()));
    let panel = |panel: SidePanel| {
        html! {
            <button type="button" onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(panel)))}>{ panel.title() }{ "\u{a0}\u{2026}" }</button>
        }
    };
    html! {
        <>
            if has(&["leave", "remove", "clock", "slow"]) {
                { panel(SidePanel::Faults) }
            }
            if has(&["settings", "coordinator"]) {
                { panel(SidePanel::Mechanisms) }
            }
        </>
    }
}

fn verdict(grade: &Result<Grading, ChallengeError>) -> Html {
    let grading = match grade {
        Ok(grading) => grading,
        Err(error) => return html! { <p class="lesson-verdict">{ error.to_string() }</p> },
    };
    let text = match grading.first_failure() {
        None => text!("Solved: all criteria are met.").to_owned(),
        Some(failed) => {
            text!("Not yet: a criterion fails at {moment}.", moment = format::moment(failed.at))
        }
    };
    html! {
        <>
            <p class="lesson-verdict">{ text }</p>
            <ul class="lesson-criteria">{ for grading.verdicts.iter().map(criterion) }</ul>
            <p class="lesson-hint">{ grading.score.clone() }</p>
        </>
    }
}

fn criterion(result: &CriterionVerdict) -> Html {
    let (picture, class, word) = if result.met {
        (Picture::Fine, "is-met", text!("met: "))
    } else {
        (Picture::Warning, "is-failed", text!("not met: "))
    };
    html! {
        <li {class}>
            { icon(picture) }
            <span><span class="visually-hidden">{ word }</span>{ translated(&result.description) }</span>
        </li>
    }
}
