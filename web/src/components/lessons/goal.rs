//! The beginning of a lesson: its goal, and the lessons before it.

use ringside_language::{count, text, translated};
use yew::prelude::*;

use super::panel::{NEXT_ID, Taught};
use crate::engine::{find_lesson, use_run};
use ringside_viewer::state::lesson::LessonPlace;

/// The lesson.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) place: LessonPlace,
    pub(super) lesson: Taught,
}

/// The goal of a lesson, and the button that begins it.
#[component]
pub(super) fn Goal(props: &Props) -> Html {
    let engine = use_run();
    let Taught(lesson) = &props.lesson;
    let on_begin = {
        let (engine, place, lesson) = (engine.clone(), props.place.clone(), lesson.clone());
        Callback::from(move |_: MouseEvent| engine.tell_in_lesson(&place, &lesson, 0))
    };
    let on_present = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| engine.present_in_window())
    };
    let before = lesson.after.iter().filter_map(|name| find_lesson(name)).map(|before| {
        let (engine, name) = (engine.clone(), before.name.clone());
        let on_open = Callback::from(move |_: MouseEvent| {
            engine.go_in_lesson(Some(LessonPlace::goal(&name)));
        });
        let title = translated(before.text.get("title"));
        html! { <li><button type="button" class="quiet" onclick={on_open}>{ title }</button></li> }
    });
    html! {
        <div class="lesson-body">
            <p>{ translated(lesson.text.get("goal")) }</p>
            <p class="lesson-hint">
                { text!("{questions}. At each of them the run stands still until you have predicted how it goes on.",
                    questions = count!(lesson.questions() as u64, "# question", "# questions")) }
            </p>
            <button type="button" onclick={on_present}>{ text!("Show it in a second window") }</button>
            if !lesson.after.is_empty() {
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
