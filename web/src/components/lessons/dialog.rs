//! The dialog with the list of lessons, the calculators, and what is simplified.

use ringside_language::{count, text, translated};
use ringside_teaching::lesson::{LESSONS, Simplified, simplified};
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::calculators::{ClockCalculator, QuorumCalculator};
use super::goal::present;
use super::styles::add_styles;
use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::{Engine, find_lesson, use_run};
use crate::state::Action;
use crate::state::lesson::LessonPlace;

/// The button that opens the list of lessons.
#[component]
pub(crate) fn LessonsButton() -> Html {
    let engine = use_run();
    let on_open = Callback::from(move |_: MouseEvent| engine.dispatch(Action::OpenLessons(true)));
    html! {
        <button type="button" class="gallery-button" aria-haspopup="dialog"
            title={text!("Lessons: predict, see, explain")} onclick={on_open}>
            { draw!(Icon { picture: Picture::Hat }) }<span>{ text!("Lessons") }</span>
        </button>
    }
}

/// The dialog. It is on the page only while it is open.
#[component]
pub(crate) fn LessonsDialog() -> Html {
    add_styles();
    let (engine, dialog) = (use_run(), use_node_ref());
    use_effect_with(dialog.clone(), |dialog| {
        if let Some(dialog) = dialog.cast::<HtmlDialogElement>().filter(|dialog| !dialog.open()) {
            // This fails for a dialog that is not on the page.
            let _ = dialog.show_modal();
        }
    });
    let close = {
        let engine = engine.clone();
        Callback::from(move |()| engine.dispatch(Action::OpenLessons(false)))
    };
    let on_present = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| present(&engine))
    };
    let rows = simplified().unwrap_or_default();
    html! {
        <dialog ref={dialog} class="gallery lessons" aria-labelledby="lessons-heading" onclose={close.reform(|_: Event| ())}>
            <div class="dialog-header">
                <h2 id="lessons-heading" tabindex="-1" autofocus=true>{ text!("Lessons") }</h2>
                <button type="button" class="icon-button" aria-label={text!("Close the lessons")}
                    onclick={close.reform(|_: MouseEvent| ())}>
                    { draw!(Icon { picture: Picture::Close }) }
                </button>
            </div>
            <p class="gallery-about">
                { text!("Predict what the store will do, see it happen, and find out why. Your own lesson opens when \
                         you drop its file on the page.") }
            </p>
            <ol class="lessons-list">{ for LESSONS.iter().filter_map(|name| entry(&engine, name)) }</ol>
            <section aria-labelledby="lessons-tools">
                <h3 id="lessons-tools">{ text!("Small tools") }</h3>
                <div class="lessons-tools">
                    { draw!(ClockCalculator) }
                    { draw!(QuorumCalculator) }
                </div>
            </section>
            <button type="button" class="lessons-present" onclick={on_present}>
                { text!("Show the run in a second window, for a projector") }
            </button>
            <details class="lessons-simplified">
                <summary>{ text!("What is simplified here") }</summary>
                <table>
                    <thead>
                        <tr><th></th><th>{ text!("In Ringside") }</th><th>{ text!("In production") }</th></tr>
                    </thead>
                    <tbody>{ for rows.iter().map(difference) }</tbody>
                </table>
            </details>
        </dialog>
    }
}

fn entry(engine: &Engine, name: &str) -> Option<Html> {
    let lesson = find_lesson(name)?;
    let on_open = {
        let (engine, place) = (engine.clone(), LessonPlace::goal(name));
        Callback::from(move |_: MouseEvent| engine.go_in_lesson(Some(place.clone())))
    };
    let questions = count!(lesson.questions() as u64, "# question", "# questions");
    Some(html! {
        <li key={name.to_owned()}>
            <button type="button" onclick={on_open}>
                <b>{ translated(lesson.text.get("title")) }</b>
                <span>{ format!("{} min, {questions}", lesson.minutes) }</span>
            </button>
        </li>
    })
}

fn difference(row: &Simplified) -> Html {
    let [about, here, there] = [&row.about, &row.here, &row.there].map(|it| translated(it));
    html! { <tr><th scope="row">{ about }</th><td>{ here }</td><td>{ there }</td></tr> }
}
