//! The outcome of a question: what the run has shown, and why.

use std::rc::Rc;

use ringside_lab::BuiltIn;
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Choice, Question, Text};
use ringside_viewer::features::lessons::Solution;
use ringside_viewer::state::view_params::ViewParams;
use yew::prelude::*;

use super::panel::NEXT_ID;
use crate::browser::url::with_fragment;

/// The outcome of a question.
pub(super) struct Outcome<'a> {
    /// The texts of the lesson.
    pub(super) text: &'a Text,
    pub(super) question: &'a Question,
    /// Its number in words.
    pub(super) number: String,
    /// The choice of the viewer.
    pub(super) picked: Option<usize>,
    /// The answer, once it is known.
    pub(super) solved: Option<Rc<Solution>>,
    /// Explains the operation that is shown, if any.
    pub(super) on_why: Option<Callback<MouseEvent>>,
    /// Leads on.
    pub(super) on_next: Callback<MouseEvent>,
}

/// Renders an outcome.
pub(super) fn outcome(outcome: Outcome) -> Html {
    let Outcome { text, question, number, picked, solved, on_why, on_next } = outcome;
    let right = solved.as_ref().and_then(|solved| solved.answer.correct_index());
    let wrong = question.choices.iter().enumerate().filter(|(index, _)| Some(*index) != right);
    let own = wrong.clone().find(|(index, _)| Some(*index) == picked).map(|(_, choice)| choice);
    let others = wrong.filter(|(index, _)| Some(*index) != picked).map(|(_, choice)| choice);
    html! {
        <div class="lesson-body">
            <p class="lesson-number">{ number }</p>
            <div role="status">
                <p class="lesson-verdict">{ verdict(picked, right, question.is_about_run()) }</p>
                if let Some(right) = right {
                    <h3>{ translated(text.get(&question.choices[right].id)) }</h3>
                    <p>{ why(text, &question.choices[right]) }</p>
                }
            </div>
            if let Some(own) = own {
                { idea(text, own) }
            }
            if right.is_some() {
                <details class="lesson-others">
                    <summary>{ text!("The other answers") }</summary>
                    { for others.map(|choice| idea(text, choice)) }
                </details>
            }
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={on_next}>{ text!("Continue") }</button>
                if let Some(on_why) = on_why.filter(|_| question.has_picture()) {
                    <button type="button" onclick={on_why}>{ text!("Why?") }</button>
                }
            </div>
        </div>
    }
}

/// Says whether the picked choice is the correct one. The correct choice comes from the run or from arithmetic.
fn verdict(picked: Option<usize>, right: Option<usize>, is_about_run: bool) -> &'static str {
    let Some(right) = right else {
        return text!("The run does not make exactly one of these answers correct.");
    };
    match (picked.map(|picked| picked == right), is_about_run) {
        (None, true) => text!("The run shows it:"),
        (Some(true), true) => text!("Right. The run shows it:"),
        (Some(false), true) => text!("Not quite. The run shows it:"),
        (None, false) => text!("The answer is:"),
        (Some(true), false) => text!("Right. The answer is:"),
        (Some(false), false) => text!("Not quite. The answer is:"),
    }
}

fn why(text: &Text, choice: &Choice) -> String {
    translated(text.get(&format!("{}.why", choice.id))).to_owned()
}

/// Renders a wrong idea, with a link to another scenario that shows why the idea is wrong.
fn idea(text: &Text, choice: &Choice) -> Html {
    let other = choice.refuted_by.as_deref().and_then(BuiltIn::find);
    let other = other.and_then(|built_in| Some((built_in.name, built_in.scenario().ok()?.title)));
    html! {
        <div class="lesson-idea">
            <p><b>{ translated(text.get(&choice.id)) }</b></p>
            <p>{ why(text, choice) }</p>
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_choice_that_the_run_makes_right_is_called_right() {
        for (right, is_about_run) in (0..6).flat_map(|right| [(right, false), (right, true)]) {
            for picked in 0..6 {
                let text = verdict(Some(picked), Some(right), is_about_run);
                assert_eq!(text.starts_with("Right."), picked == right, "{picked}, not {right}");
                assert_eq!(text.contains("run"), is_about_run);
            }
            assert!(!verdict(None, Some(right), is_about_run).starts_with("Right."));
            assert!(!verdict(Some(right), None, is_about_run).starts_with("Right."));
        }
    }
}
