//! The calculator that compares two clocks.

use std::rc::Rc;

use ringside_language::text;
use ringside_teaching::clocks::Clocks;
use ringside_viewer::modes::lesson::LessonMessage;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::runtime::use_runtime;

/// Compares two version vectors.
#[component]
pub(crate) fn ClockCalculator() -> Html {
    let runtime = use_runtime();
    let typed = use_state(|| ["[A:2, B:7]".to_owned(), "[A:1, B:8]".to_owned()]);
    let clocks = Clocks::parse(&typed[0], &typed[1]);
    let field = |index, label| field(&typed, index, label);
    let answer = match &clocks {
        Err(error) => html! { <p>{ error.to_string() }</p> },
        Ok(clocks) => {
            let merged: Vec<String> =
                clocks.merged().iter().map(|(name, counter)| format!("{name}:{counter}")).collect();
            html! {
                <>
                    if let Some(warning) = clocks.warning() { <p>{ warning }</p> }
                    <p>{ clocks.describe() }</p>
                    <p>{ text!("Merged: {clock}", clock = format!("[{}]", merged.join(", "))) }</p>
                </>
            }
        }
    };
    let on_run = clocks.ok().map(|clocks| {
        Callback::from(move |_: MouseEvent| {
            runtime.send(LessonMessage::OpenClockComparison(Rc::new(clocks.scenario())));
        })
    });
    html! {
        <div class="calculator" role="group" aria-label={text!("Clock calculator")}>
            <p>{ text!("Type two vector clocks to see whether one is newer.") }</p>
            <div class="calculator-fields">{ field(0, text!("First clock")) }{ field(1, text!("Second clock")) }</div>
            <div role="status">{ answer }</div>
            <button type="button" disabled={on_run.is_none()} onclick={on_run}>
                { text!("Show a run with these clocks") }
            </button>
        </div>
    }
}

/// Renders a field with one of the texts that the user types.
fn field(typed: &UseStateHandle<[String; 2]>, index: usize, label: &'static str) -> Html {
    let value = typed[index].clone();
    let typed = typed.clone();
    let on_type = Callback::from(move |event: InputEvent| {
        let mut next = (*typed).clone();
        next[index] = event.target_unchecked_into::<HtmlInputElement>().value();
        typed.set(next);
    });
    html! {
        <label>
            { label }
            <input type="text" {value} oninput={on_type} spellcheck="false" />
        </label>
    }
}
