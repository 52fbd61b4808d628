//! The end of a lesson: the score, the rules to remember, the challenge, and the way on.

use ringside_language::{count, text, translated};
use ringside_teaching::lesson::{Challenge, Lesson};
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage};
use yew::prelude::*;

use super::caption::with_terms;
use super::panel::{NEXT_ID, way_on};
use crate::runtime::Runtime;

/// Renders the end of a lesson.
pub(super) fn rules(runtime: &Runtime, lesson: &Lesson, frame: &LessonFrame) -> Html {
    let text = &lesson.text;
    let all = lesson.question_count();
    let missed = frame.missed_count;
    let exercise = match lesson.challenge.as_ref().map(Challenge::replacing_puzzle) {
        Some(Some(_)) => text!("Try it in a puzzle"),
        Some(None) => text!("Take the challenge"),
        None => text!("Experiment freely"),
    };
    let on_try = runtime.send_callback(LessonMessage::OpenFreePlay);
    html! {
        <div class="lesson-body">
            if all > 0 && !frame.is_before_class {
                <h3>{ text!("Your best score: {right} of {all} right.", right = all - missed) }</h3>
                if missed > 0 {
                    <button type="button" onclick={runtime.send_callback(LessonMessage::RetryMissed)}>
                        { count!(missed as u64, "Try the missed question again", "Try the # missed questions again") }
                    </button>
                }
            }
            <h3>{ text!("To remember") }</h3>
            <ul class="lesson-rules">
                { for text.list("rule").map(|rule| html! { <li>{ with_terms(translated(rule)) }</li> }) }
            </ul>
            if let Some(reading) = text.find("reading") {
                <p class="lesson-hint">{ text!("To read: {reading}", reading = translated(reading)) }</p>
            }
            <p class="lesson-hint">
                { translated(text.get("try")) }{ " " }
                if lesson.challenge.is_some() {
                    <button type="button" class="link" onclick={on_try}>{ text!("Experiment freely") }</button>
                }
            </p>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="lesson-way-on" onclick={runtime.send_callback(LessonMessage::Next)}>
                    { exercise }
                </button>
                { way_on(runtime, frame) }
            </div>
        </div>
    }
}
