//! The outcome of a question: what the run has shown, and why.

use ringside_lab::BuiltIn;
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Choice, Question, Text};
use ringside_viewer::Message;
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage};
use ringside_viewer::state::view_params::ViewParams;
use yew::prelude::*;

use super::caption::with_terms;
use super::panel::NEXT_ID;
use crate::browser::url::with_fragment;
use crate::runtime::Runtime;

/// Renders an answered question, with the student's choice and the right one.
pub(super) fn outcome(
    runtime: &Runtime,
    frame: &LessonFrame,
    text: &Text,
    question: &Question,
    number: String,
    picked: Option<usize>,
) -> Html {
    let solution = frame.solution.as_deref();
    let right = solution.and_then(|solution| solution.answer.correct_index());
    let explained = |index: usize| {
        explanation(text, &question.choices[index], Some(index) == picked, Some(index) == right)
    };
    let picked = picked.filter(|picked| *picked < question.choices.len());
    if let Some(choice_id) = &frame.wrong_choice {
        return wrong_try(runtime, text, question, choice_id);
    }
    let others: Vec<usize> = (0..question.choices.len())
        .filter(|index| ![picked, right].contains(&Some(*index)))
        .collect();
    html! {
        <div class="lesson-body lesson-outcome">
            <p class="lesson-number">{ number }</p>
            <h3>{ with_terms(translated(text.get(&question.id))) }</h3>
            <div role="status">
                if right.is_some() {
                    { for picked.filter(|_| picked != right).into_iter().chain(right).map(explained) }
                } else {
                    { text!("The run does not make exactly one of these answers correct.") }
                }
            </div>
            if right.is_some() && !others.is_empty() {
                <details class="lesson-others">
                    <summary>{ text!("The other answers") }</summary>
                    { for others.into_iter().map(explained) }
                </details>
            }
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={runtime.send_callback(LessonMessage::Next)}>{ text!("Continue") }</button>
                if let Some(request) = solution.and_then(|solution| solution.request) {
                    <button type="button" onclick={runtime.send_callback(Message::Explain(request))}>{ text!("Why?") }</button>
                }
            </div>
        </div>
    }
}

/// Renders a wrong choice that the picture shows and the caption explains.
fn wrong_try(runtime: &Runtime, text: &Text, question: &Question, choice_id: &str) -> Html {
    html! {
        <div class="lesson-body lesson-outcome">
            <h3>{ with_terms(translated(text.get(&question.id))) }</h3>
            <div class="lesson-idea is-picked" role="status">
                <p><span class="lesson-verdict">{ text!("✗ Not quite. You chose:") }</span>{ " " }<b>{ translated(text.get(choice_id)) }</b></p>
                <p>{ text!("The picture shows what your answer does.") }</p>
            </div>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={runtime.send_callback(LessonMessage::TryAgain)}>{ text!("Try again") }</button>
                <button type="button" onclick={runtime.send_callback(LessonMessage::Next)}>{ text!("Continue with the answer") }</button>
            </div>
        </div>
    }
}

/// Renders a choice with its verdict and its explanation. A wrong choice may link to a scenario that refutes it.
fn explanation(text: &Text, choice: &Choice, is_picked: bool, is_right: bool) -> Html {
    let verdict = match (is_picked, is_right) {
        (true, true) => text!("✓ Right. You chose:"),
        (true, false) => text!("✗ Not quite. You chose:"),
        (false, true) => text!("✓ The right answer:"),
        (false, false) => "",
    };
    let other = choice.refuted_by.as_deref().and_then(BuiltIn::find);
    let other = other.and_then(|built_in| Some((built_in.name, built_in.scenario().ok()?.title)));
    html! {
        <div class={classes!("lesson-idea", is_right.then_some("is-right"), is_picked.then_some("is-picked"))}>
            <p><span class="lesson-verdict">{ verdict }</span>{ " " }<b>{ translated(text.get(&choice.id)) }</b></p>
            <p>{ with_terms(translated(text.get(&format!("{}.why", choice.id)))) }</p>
            if let Some((name, title)) = other {
                <p>
                    { text!("Compare with this run: ") }
                    <a href={story_url(name)} target="_blank" rel="noopener">{ translated(&title) }</a>
                </p>
            }
        </div>
    }
}

/// Returns the URL that plays the story of a built-in scenario.
fn story_url(name: &str) -> String {
    let params = ViewParams { scenario: Some(name.to_owned()), ..ViewParams::default() };
    with_fragment(&params.append_to(""))
}
