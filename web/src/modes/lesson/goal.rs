//! The beginning of a lesson: its goal, and the lessons before it.

use std::sync::Arc;

use ringside_language::{count, text, translated};
use ringside_teaching::lesson::Lesson;
use ringside_viewer::WindowMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use yew::prelude::*;

use super::panel::NEXT_ID;
use crate::runtime::Runtime;

/// Renders the goal of a lesson, and the button that begins it.
pub(super) fn goal(runtime: &Runtime, lesson: &Lesson, builds_on: &[Arc<Lesson>]) -> Html {
    let is_goal_the_caption =
        runtime.model().caption.to_string() == translated(lesson.text.get("goal"));
    let on_begin = runtime.send_callback(LessonMessage::Next);
    let on_present = runtime.send_callback(WindowMessage::Open);
    let before = builds_on.iter().map(|before| {
        let on_open = runtime.send_callback(LessonMessage::Open(before.name.clone()));
        let title = translated(before.text.get("title"));
        html! { <li><button type="button" class="quiet" onclick={on_open}>{ title }</button></li> }
    });
    html! {
        <div class="lesson-body">
            if !is_goal_the_caption {
                <p>{ translated(lesson.text.get("goal")) }</p>
            }
            <p class="lesson-hint">
                { text!("{questions}. Tap an underlined word for its meaning.",
                    questions = count!(lesson.question_count() as u64, "# question", "# questions")) }
            </p>
            <button type="button" class="link" onclick={on_present}>{ text!("Show it in a second window") }</button>
            if !lesson.prerequisites.is_empty() {
                <div class="lesson-before">
                    <p>{ text!("It builds on:") }</p>
                    <ul>{ for before }</ul>
                </div>
            }
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={on_begin}>
                    { text!("Begin the lesson") }
                </button>
            </div>
        </div>
    }
}
