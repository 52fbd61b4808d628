//! The course: its chapters of lessons and puzzles, with what is done.

use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::features::puzzles::{CourseFrame, PuzzleMessage, UnitCard};
use ringside_viewer::state::layout::SidePanel;
use yew::prelude::*;

use crate::runtime::Runtime;

pub(super) fn course(runtime: &Runtime, frame: &CourseFrame) -> Html {
    let card = |card: &UnitCard| {
        html! {
            <li>
                <button type="button" class={classes!(card.is_done.then_some("is-done"))} onclick={runtime.send_callback(card.message.clone())}>
                    <small>{ &card.kind }</small>{ " " }<b>{ &card.title }</b>{ " " }<span>{ card.result.clone() }</span>
                </button>
            </li>
        }
    };
    let (heading, about) = if frame.is_from_link {
        (
            text!("The solutions in this link"),
            text!("Each solution was replayed. Your own solutions are unchanged."),
        )
    } else {
        (
            text!("Learn how replication works"),
            text!(
                "In a lesson, you predict what the store will do. In a puzzle, you are the network, and try to make it give a wrong answer."
            ),
        )
    };
    html! {
        <main class="course">
            <header>
                <h2 tabindex="-1">{ heading }</h2>
                <p>{ about }{ " " }<b>{ &frame.summary }</b></p>
                if let Some(action) = &frame.main_action {
                    <button type="button" class="primary" onclick={action.message.clone().map(|message| runtime.send_callback(message))}>{ &action.label }</button>
                }
            </header>
            { for frame.chapters.iter().map(|(heading, cards)| html! {
                <section><h3>{ heading }</h3><ol>{ for cards.iter().map(card) }</ol></section>
            }) }
            if !frame.is_from_link {
                { footer(runtime, frame) }
            }
        </main>
    }
}

fn footer(runtime: &Runtime, frame: &CourseFrame) -> Html {
    let on_try = runtime.callback(|runtime| {
        runtime.send(RunMessage::ReplayOpening);
        runtime.send(LayoutMessage::ShowPanel(Some(SidePanel::Checklist)));
    });
    html! {
        <div class="course-more">
            <p>{ text!("A star marks a shortest solution without hints.") }{ " " }{ text!("Your progress stays in this browser.") }</p>
            <button type="button" onclick={on_try}>{ SidePanel::Checklist.title() }</button>
            if frame.has_solutions {
                <button type="button" onclick={runtime.send_callback(PuzzleMessage::CopySolutions)}>{ text!("Copy a link with my solutions") }</button>
            }
            if frame.has_begun {
                <details>
                    <summary>{ text!("Reset my progress") }</summary>
                    <button type="button" onclick={runtime.send_callback(PuzzleMessage::ResetProgress)}>{ text!("Delete my answers and solutions") }</button>
                </details>
            }
        </div>
    }
}
