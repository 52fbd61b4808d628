//! The end of a lesson: the rules to remember, something to try, and the challenge.

use ringside_language::{text, translated};
use ringside_teaching::lesson::Lesson;
use ringside_viewer::LayoutMessage;
use ringside_viewer::features::lessons::LessonMessage;
use ringside_viewer::state::layout::Dialog;
use yew::prelude::*;

use super::panel::NEXT_ID;
use crate::runtime::Runtime;

/// Renders the rules, and the ways to go on.
pub(super) fn rules(runtime: &Runtime, lesson: &Lesson) -> Html {
    let text = &lesson.text;
    let on_try = runtime.send_callback(LessonMessage::OpenFreePlay);
    let on_next = runtime.send_callback(LessonMessage::Next);
    let on_list = runtime.send_callback(LayoutMessage::ShowDialog(Some(Dialog::Runs)));
    html! {
        <div class="lesson-body">
            <h3>{ text!("To remember") }</h3>
            <ul class="lesson-rules">
                { for text.list("rule").map(|rule| html! { <li>{ translated(rule) }</li> }) }
            </ul>
            if lesson.challenge.is_some() {
                <h3>{ text!("Challenge") }</h3>
                <p>{ translated(text.get("challenge")) }</p>
            }
            <h3>{ text!("Things to try") }</h3>
            <p>{ translated(text.get("try")) }</p>
            <button type="button" onclick={on_list}>{ text!("Other lessons, and what is simplified") }</button>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={on_next}>
                    { if lesson.challenge.is_some() { text!("Take the challenge") } else { text!("Experiment freely") } }
                </button>
                if lesson.challenge.is_some() {
                    <button type="button" onclick={on_try}>{ text!("Experiment freely") }</button>
                }
            </div>
        </div>
    }
}
