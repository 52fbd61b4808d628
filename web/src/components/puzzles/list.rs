//! The list of all levels, with the player's scores.

use ringside_language::text;
use ringside_teaching::puzzle::{CHAPTERS, LEVELS, Level, Progress};
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::features::puzzles::PuzzleMessage;
use yew::prelude::*;

use crate::runtime::Runtime;

/// Renders the list. `is_from_link` says that `progress` comes from a link, and is not the player's own.
pub(super) fn level_list(runtime: &Runtime, progress: &Progress, is_from_link: bool) -> Html {
    let open = |level: &Level| runtime.send_callback(RunMessage::OpenPuzzle(level.name.to_owned()));
    let card = |level: &Level| {
        let score = progress.score(level);
        html! {
            <li>
                <button type="button" class={classes!(score.map(|_| "is-solved"))} onclick={open(level)}>
                    <b>{ level.heading() }</b>{ " " }
                    if let Some(score) = score {
                        <small>{ if score.has_star { "\u{2605} " } else { "\u{2713} " } }{ score.describe(level) }</small>
                    }
                </button>
            </li>
        }
    };
    let has_solutions = *progress != Progress::default();
    let next = LEVELS.iter().find(|level| progress.score(level).is_none());
    html! {
        <main class="puzzle-list">
            <header>
                if is_from_link {
                    <h2 tabindex="-1">{ text!("The solutions in this link") }</h2>
                    <p>{ text!("Each solution was replayed. Your own solutions are unchanged.") }</p>
                    <button type="button" class="primary" onclick={runtime.send_callback(PuzzleMessage::KeepSolutions)}>{ text!("Add them to mine") }</button>
                } else {
                    <h2 tabindex="-1">{ text!("You are the network") }</h2>
                    <p>{ text!("Decide when each message arrives, and make the store give a wrong answer. Some goals cannot be reached: find out which.") }</p>
                    if let Some(next) = next {
                        <button type="button" class="primary" onclick={open(next)}>
                            { if has_solutions { text!("Continue") } else { text!("Start with puzzle 1") } }
                        </button>
                    }
                }
            </header>
            { for CHAPTERS.into_iter().map(|(heading, levels)| html! {
                <section><h3>{ heading.text() }</h3><ul>{ for LEVELS[levels].iter().map(card) }</ul></section>
            }) }
            <p>
                { progress.describe(&LEVELS.each_ref()) }{ ". " }
                { text!("A star marks a shortest solution without hints.") }{ " " }
                if has_solutions && !is_from_link {
                    <button type="button" class="link" onclick={runtime.send_callback(PuzzleMessage::CopySolutions)}>{ text!("Copy a link with my solutions") }</button>
                }
            </p>
        </main>
    }
}
