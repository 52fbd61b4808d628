//! The end of a lesson: the rules to remember, something to try, and the challenge.

use ringside_language::{text, translated};
use yew::prelude::*;

use super::panel::{NEXT_ID, Taught};
use crate::engine::use_run;
use crate::state::Action;
use ringside_viewer::state::lesson::LessonPlace;

/// The lesson.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) place: LessonPlace,
    pub(super) lesson: Taught,
}

/// The rules, and the ways to go on.
#[component]
pub(super) fn Rules(props: &Props) -> Html {
    let engine = use_run();
    let Taught(lesson) = &props.lesson;
    let text = &lesson.text;
    let on_try = {
        let (engine, lesson) = (engine.clone(), lesson.clone());
        Callback::from(move |_: MouseEvent| engine.try_freely(&lesson))
    };
    let on_challenge = {
        let (engine, place, lesson) = (engine.clone(), props.place.clone(), lesson.clone());
        Callback::from(move |_: MouseEvent| engine.begin_challenge(&place, &lesson))
    };
    let on_list = Callback::from(move |_: MouseEvent| engine.dispatch(Action::OpenRuns(true)));
    html! {
        <div class="lesson-body">
            <h3>{ text!("To remember") }</h3>
            <ul class="lesson-rules">
                { for text.list("rule").map(|rule| html! { <li>{ translated(rule) }</li> }) }
            </ul>
            <h3>{ text!("Challenge") }</h3>
            <p>{ translated(text.get("challenge")) }</p>
            <h3>{ text!("To try") }</h3>
            <p>{ translated(text.get("try")) }</p>
            <button type="button" onclick={on_list}>{ text!("Other lessons, and what is simplified") }</button>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={on_challenge}>
                    { text!("Take the challenge") }
                </button>
                <button type="button" onclick={on_try}>{ text!("Try it freely") }</button>
            </div>
        </div>
    }
}
