//! The caption of a lesson: its terms can be tapped, and the goals of a challenge stand under it.

use ringside_language::{text, translated};
use ringside_teaching::course::{Term, split_at_terms};
use ringside_teaching::lesson::Goal;
use ringside_viewer::ViewModel;
use ringside_viewer::features::lessons::LessonFrame;
use ringside_viewer::state::lesson::Section;
use yew::prelude::*;

use crate::components::shell::{caption_content, sentence_with};
use crate::runtime::Runtime;

/// Renders the caption while a lesson is open.
pub(crate) fn lesson_caption(runtime: &Runtime, model: &ViewModel) -> Html {
    let goals = model.snapshot.lesson.as_deref().and_then(goals).unwrap_or_default();
    sentence_with(runtime, model, caption_content(model, with_terms), goals)
}

/// Renders a text in the user's language, in which each term of the course explains itself.
pub(super) fn with_terms(text: &str) -> Html {
    let piece = |(words, term): (&str, Option<&Term>)| match term {
        Some(term) => {
            html! { <span class="term" data-term={words.to_owned()} data-meaning={term.meaning.text()}>{ words }</span> }
        }
        None => words.into(),
    };
    // An equation stays on one line.
    let text = text.replace(" = ", "\u{a0}=\u{a0}");
    split_at_terms(&text).into_iter().map(piece).collect()
}

fn goals(frame: &LessonFrame) -> Option<Html> {
    let lesson = frame.lesson.as_ref().filter(|_| frame.position.section == Section::Challenge)?;
    let goal = |(index, goal): (usize, &Goal)| {
        let standing = frame.goals.get(index).cloned().unwrap_or_default();
        html! {
            <li class={standing.is_met.then_some("is-met")}>
                <span class="visually-hidden">{ if standing.is_met { text!("met: ") } else { text!("not met: ") } }</span>
                { translated(lesson.text.get(&goal.description_key)) }
                { standing.measurement.map(|value| format!(" ({})", text!("now {value}"))) }
            </li>
        }
    };
    let goals = lesson.challenge.as_ref()?.goals.iter().enumerate().map(goal);
    Some(
        html! { <ul class="lesson-goals" aria-label={text!("The goals so far")}>{ for goals }</ul> },
    )
}
