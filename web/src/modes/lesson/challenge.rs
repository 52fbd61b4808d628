//! The challenge of a lesson, with the verdict that a teacher's command would give.

use ringside_lab::model_checking::{ModelCheckResult, Question};
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Challenge, ChallengeGrade, CriterionVerdict, Figure, Lesson};
use ringside_teaching::puzzle::Level;
use ringside_viewer::modes::lesson::{ChallengeError, LessonFrame, LessonMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::SettingsGroup;
use ringside_viewer::{LayoutMessage, SelectionMessage, ViewModel};
use yew::prelude::*;

use super::panel::{NEXT_ID, way_on};
use crate::modes::name_field::name_field;
use crate::panels::guarantees::model_checking::Proof;
use crate::runtime::Runtime;
use crate::widgets::{Icon, icon};

/// Renders the hints and the task, or its grade once the run has been checked.
pub(super) fn challenge(
    runtime: &Runtime,
    model: &ViewModel,
    lesson: &Lesson,
    frame: &LessonFrame,
) -> Html {
    let Some(challenge) = &lesson.challenge else { return Html::default() };
    let grade = frame.grade.as_deref();
    let is_solved = grade.is_some_and(|grade| grade.as_ref().is_ok_and(ChallengeGrade::passed));
    let text = &lesson.text;
    let task = translated(text.get("challenge"));
    html! {
        <div class="lesson-body">
            <div role="status">
                if frame.is_grading {
                    <p class="lesson-hint">{ text!("Running to the end …") }</p>
                }
                { grade.map(|grade| verdict(model, challenge, grade)) }
            </div>
            if !is_solved {
                <div class="run-buttons">{ tools(runtime, challenge) }</div>
                { for text.list("hint").zip(1..).map(|(hint, number): (_, u32)| html! {
                    <details class="lesson-others" name="hint" ontoggle={show_whole_hint}>
                        <summary>{ text!("Hint {number}") }</summary>{ translated(hint) }
                    </details>
                }) }
                { puzzle_offer(runtime, lesson) }
            }
            // The task comes last, so that it pushes no open hint away when it leaves the caption.
            if grade.is_none() {
                if model.caption.to_string() != task {
                    <p><b>{ task }</b></p>
                }
                <p class="lesson-hint">
                    if let (Some(figure), Some(best)) = (challenge.score, challenge.best) {
                        { text!("Your score is {figure}.", figure = figure.describe()) }{ " " }{ best_known(figure, best) }{ " " }
                    }
                    { text!("The challenge lasts {length}. Checking first runs it to the end.", length = challenge.ends_at) }
                </p>
            }
            { buttons(runtime, frame, is_solved) }
        </div>
    }
}

/// Scrolls a hint that has been opened out from behind the buttons.
#[expect(clippy::needless_pass_by_value, reason = "it is an event handler")]
fn show_whole_hint(event: Event) {
    let hint: web_sys::Element = event.target_unchecked_into();
    if hint.has_attribute("open") {
        hint.scroll_into_view_with_bool(false);
    }
}

/// Renders the buttons. The main button checks the run, then starts another attempt or leads on.
fn buttons(runtime: &Runtime, frame: &LessonFrame, is_solved: bool) -> Html {
    let again = runtime.send_callback(RunMessage::Reset);
    html! {
        <div class="lesson-buttons">
            if is_solved {
                { way_on(runtime, frame) }
            } else if frame.grade.is_none() {
                <button type="button" id={NEXT_ID} class="primary" onclick={runtime.send_callback(LessonMessage::Next)}>
                    { text!("Check this run") }
                </button>
            }
            <button type="button" class={classes!((frame.grade.is_some() && !is_solved).then_some("primary"))} onclick={again}>{ text!("Try again") }</button>
            <div class="hand-in">
                { name_field(runtime) }
                <button type="button" class="link" onclick={runtime.send_callback(LessonMessage::GradeAndShare)}>{ text!("Check and copy the link") }</button>
                { copy_solution(runtime, frame) }
            </div>
        </div>
    }
}

/// Renders "Copy my solution", if the student has a solution.
pub(crate) fn copy_solution(runtime: &Runtime, frame: &LessonFrame) -> Html {
    html! {
        if let Some(fragment) = frame.best_solution.clone() {
            <button type="button" class="link" onclick={runtime.send_callback(RunMessage::CopySolution(fragment))}>{ text!("Copy my solution") }</button>
        }
    }
}

/// Renders the way to the puzzle that teaches the same as the lesson's challenge, if there is one.
fn puzzle_offer(runtime: &Runtime, lesson: &Lesson) -> Html {
    let level =
        lesson.challenge.as_ref().and_then(|challenge| Level::find(challenge.puzzle.as_deref()?));
    html! {
        if let Some(level) = level {
            <p class="lesson-hint">
                { text!("A puzzle lets you do the same, one message at a time:") }{ " " }
                <button type="button" class="link" onclick={runtime.send_callback(RunMessage::OpenPuzzle(level.name.to_owned()))}>{ level.title.text() }</button>
            </p>
        }
    }
}

fn best_known(figure: Figure, best: f64) -> String {
    let best = text!("The best known is {best}.", best = figure.format(Some(best)));
    if figure != Figure::Messages {
        return best;
    }
    best + " " + text!("Every message counts, also those with which nodes move or repair data.")
}

/// Renders the ways to the allowed commands that the main view lacks.
fn tools(runtime: &Runtime, challenge: &Challenge) -> Html {
    let has = |names: &[&str]| challenge.allowed.iter().any(|name| names.contains(&name.as_str()));
    let group = SettingsGroup::Mechanisms;
    html! {
        <>
            { for challenge.look.nodes.iter().map(|&node| html! {
                <button type="button" onclick={runtime.send_callback(SelectionMessage::InspectNode(node))}>{ text!("Node {node}") }{ "\u{a0}…" }</button>
            }) }
            if challenge.look.nodes.is_empty() && has(&["leave", "remove", "clock", "slow"]) {
                <small>{ text!("Click a node for its actions.") }</small>
            }
            if has(&["settings", "coordinator"]) {
                <button type="button" onclick={runtime.send_callback(LayoutMessage::ShowSettings(Some(group)))}>{ group.title() }{ "\u{a0}…" }</button>
            }
        </>
    }
}

fn verdict(
    model: &ViewModel,
    challenge: &Challenge,
    grade: &Result<ChallengeGrade, ChallengeError>,
) -> Html {
    let grading = match grade {
        Ok(grading) => grading,
        Err(error) => return html! { <h3>{ error.to_string() }</h3> },
    };
    // The criteria about allowed commands and the length of the run come first, and matter only if they fail.
    let first_goal = grading.verdicts.len() - challenge.goals.len();
    // Later goals often fail only because of the first, so only that one gets advice.
    let first_missed = grading.verdicts.iter().position(|verdict| !verdict.met);
    let criteria = grading
        .verdicts
        .iter()
        .enumerate()
        .filter(|(index, verdict)| *index >= first_goal || !verdict.met);
    html! {
        <>
            <h3 class="lesson-grade">{ if grading.passed() { text!("Solved!") } else if grading.was_lucky { text!("Not yet: this run was only lucky.") } else { text!("Not yet.") } }</h3>
            if grading.was_lucky { { counterexample(model, challenge) } }
            <ul class="lesson-criteria">{ for criteria.map(|(index, verdict)| criterion(verdict, Some(index) == first_missed)) }</ul>
            if let (Some(score), Some(figure)) = (&grading.score, challenge.score.filter(|_| grading.passed())) {
                <p class="lesson-hint">{ score }{ ". " }{ challenge.best.map(|best| best_known(figure, best)) }</p>
            }
        </>
    }
}

/// Renders the way to a run in which the student's settings fail, if the model checker has found one.
fn counterexample(model: &ViewModel, challenge: &Challenge) -> Option<Html> {
    let question = Question::of_invariant(challenge.required_guarantee()?)?;
    let answer = model.snapshot.model_check_results.get(model.snapshot.frame.quorum, question)?;
    matches!(**answer, ModelCheckResult::Possible { .. })
        .then(|| html! { <p>{ text!("It can break.") }{ " " }<Proof answer={answer.clone()} {question} is_brief=true /></p> })
}

fn criterion(result: &CriterionVerdict, has_advice: bool) -> Html {
    let (picture, class, word) = if result.met {
        (Icon::Fine, "is-met", text!("met: "))
    } else {
        (Icon::Warning, "is-failed", text!("not met: "))
    };
    html! {
        <li {class}>
            { icon(picture) }
            <span>
                <span class="visually-hidden">{ word }</span>{ translated(&result.description) }{ " " }
                <small>{ result.reached.clone() }{ " " }{ result.advice.clone().filter(|_| has_advice) }</small>
            </span>
        </li>
    }
}
