//! The caption of a lesson: its terms can be tapped, and the goals, the task or the buttons of a demo stand under it.

use ringside_language::{text, translated};
use ringside_teaching::course::{Term, split_at_terms};
use ringside_teaching::lesson::Goal;
use ringside_viewer::ViewModel;
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage};
use ringside_viewer::state::lesson::Section;
use yew::prelude::*;

use super::styles::add_styles;
use crate::runtime::Runtime;
use crate::shell::on_step;
use crate::shell::{caption_content, sentence_with};

/// Renders the caption while a lesson is open.
pub(crate) fn lesson_caption(runtime: &Runtime, model: &ViewModel) -> Html {
    add_styles();
    let below = model.snapshot.lesson.as_deref().and_then(|frame| match frame.position.section {
        Section::Practice => task(runtime, frame),
        Section::Demo(part) => demo_bar(runtime, model, frame, part),
        _ => goals(frame),
    });
    sentence_with(runtime, model, caption_content(model, with_terms), below.unwrap_or_default())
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

fn task(runtime: &Runtime, frame: &LessonFrame) -> Option<Html> {
    let task = translated(frame.lesson.as_ref()?.text.get("try"));
    Some(html! {
        <p class="lesson-task">
            <b>{ text!("Things to try") }{ ": " }</b>{ task }{ " " }
            <button type="button" class="link" onclick={runtime.send_callback(LessonMessage::Next)}>{ text!("Back to the lesson") }</button>
        </p>
    })
}

fn demo_bar(
    runtime: &Runtime,
    model: &ViewModel,
    frame: &LessonFrame,
    part: usize,
) -> Option<Html> {
    let lesson = frame.lesson.as_ref()?;
    let has_text = !lesson.demo_run(part).example.is_empty();
    let is_over = model.guide.story()?.is_at_end() && part + 1 >= lesson.runs.len();
    Some(html! {
        <div class="lesson-demo">
            <button type="button" disabled={!model.steps.has(false)} onclick={on_step(runtime, model, false)}>{ text!("Back") }</button>
            <button type="button" class="primary" data-repeats="" disabled={is_over} onclick={runtime.send_callback(LessonMessage::Next)}>
                { frame.awaited_action.as_deref().unwrap_or(text!("Next step")) }
            </button>
            if has_text {
                <button type="button" class="link" onclick={runtime.send_callback(LessonMessage::EditAsText)}>{ text!("Edit as text") }</button>
            }
        </div>
    })
}
