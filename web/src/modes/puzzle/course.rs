//! The course: its chapters of lessons and puzzles, with what is done.

use ringside_language::text;
use ringside_viewer::modes::puzzle::{ChapterFrame, CourseFrame, PuzzleMessage, UnitCard};
use yew::prelude::*;

use super::chapter_picture::chapter_picture;
use crate::modes::name_field::name_field;
use crate::runtime::Runtime;
use crate::widgets::manual_link;

fn card(runtime: &Runtime, card: &UnitCard) -> Html {
    html! {
        <li class={classes!(card.is_puzzle.then_some("is-puzzle"), card.is_done.then_some("is-done"))}>
            <button type="button" onclick={runtime.send_callback(card.message.clone())}>
                <small>{ &card.kind }</small>{ " " }<b>{ &card.title }</b>{ " " }<span>{ card.result.clone() }</span>
            </button>
            for action in card.challenge.iter().chain(&card.hand_in).chain(&card.summary) {
                <button type="button" class="link" aria-label={format!("{}: {}", action.label, card.title)}
                    onclick={action.message.clone().map(|message| runtime.send_callback(message))}>{ &action.label }</button>
            }
        </li>
    }
}

pub(super) fn course(runtime: &Runtime, frame: &CourseFrame) -> Html {
    let chapter = |(ChapterFrame { chapter, standing, cards }, number): (&ChapterFrame, usize)| {
        html! {
            <section>
                { chapter_picture(number - 1) }
                <h3>{ format!("{number}. {} ", chapter.title.text()) }<small>{ standing }</small></h3>
                <p>{ chapter.summary.text() }</p>
                <ol>{ for cards.iter().map(|unit| card(runtime, unit)) }</ol>
            </section>
        }
    };
    let mut cards = frame.chapters.iter().flat_map(|chapter| &chapter.cards);
    let can_hand_in = cards.any(|card| card.hand_in.is_some());
    let (heading, about) = if frame.is_from_link {
        (
            text!("The progress in this link"),
            text!("Each solution of a puzzle was replayed. Your own progress is unchanged."),
        )
    } else {
        (
            text!("Learn how replication works"),
            text!(
                "In a lesson, you run a shop’s database, and predict what it will do. In a puzzle, you are the network, and try to make it give a wrong answer."
            ),
        )
    };
    html! {
        <main class="course">
            <header>
                <h2 tabindex="-1">{ heading }</h2>
                <p>
                    { about }{ " " }<b>{ &frame.summary }</b>{ " " }
                    { manual_link("revision.html", text!("Everything to remember")) }
                </p>
                if let Some(action) = &frame.main_action {
                    <button type="button" class="primary" onclick={action.message.clone().map(|message| runtime.send_callback(message))}>{ &action.label }</button>
                }
                if can_hand_in { { name_field(runtime) } }
            </header>
            { for frame.chapters.iter().zip(1..).map(chapter) }
            if !frame.is_from_link {
                { footer(runtime, frame) }
            }
        </main>
    }
}

fn footer(runtime: &Runtime, frame: &CourseFrame) -> Html {
    let storage = if runtime.model().is_progress_unstored {
        text!("This browser does not store your progress. Copy its link to keep it.")
    } else {
        text!("Your progress stays in this browser.")
    };
    html! {
        <div class="course-more">
            <p>{ text!("A star marks a shortest solution without hints.") }{ " " }{ storage }</p>
            if frame.has_begun {
                <button type="button" onclick={runtime.send_callback(PuzzleMessage::CopySolutions)}>{ text!("Copy a link with my progress") }</button>
                <details>
                    <summary>{ text!("Reset my progress") }</summary>
                    <button type="button" onclick={runtime.send_callback(PuzzleMessage::ResetProgress)}>{ text!("Delete my answers and solutions") }</button>
                </details>
            }
        </div>
    }
}
