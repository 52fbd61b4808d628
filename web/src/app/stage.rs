//! The layouts that show the ring and little else: the small stage of a first visit, and stage mode.

use crate::components::widgets::draw;
use ringside_language::{count, text, translated};
use yew::prelude::*;

use super::{lesson, open_lens, story};
use crate::components::checklist::ChecklistPanel;
use crate::components::controls::{QuorumPanel, ShortFaults, ShortForm};
use crate::components::gallery::GalleryButton;
use crate::components::lessons::LessonsButton;
use crate::components::operation::OperationPanel;
use crate::components::ring::Stage;
use crate::components::shell::{BackToRing, LayoutButtons};
use crate::components::story::StartButton;
use crate::components::time::ShortTransport;
use crate::graphics::ring::LetterSize;
use crate::state::State;
use crate::state::controls::Layout;
use crate::state::embedding::Embedding;
use crate::state::lens::Lens;

/// Renders the page in one of these layouts. `notices` are the notices to the user.
pub(super) fn staged(state: &State, notices: Html) -> Html {
    let layout = state.layout();
    if state.embedding == Some(Embedding::Screen) {
        return screen(state);
    }
    let is_small = layout == Layout::Small;
    let is_taught = state.is_taught();
    html! {
        <div class={classes!("staged", is_small.then_some("is-small"))}>
            <header class="staged-head">
                // Stage mode has no room for it.
                <h1 class={(!is_small).then_some("visually-hidden")}>{ "Ringside" }</h1>
                { notices }
                if is_small {
                    { draw!(LessonsButton) }
                    { draw!(GalleryButton) }
                }
                { draw!(LayoutButtons { layout, is_taught }) }
            </header>
            <main class="staged-main">
                { sentence(state, is_small) }
                <div class="staged-view">{ view(state, is_small) }</div>
                <div class="staged-side">
                    if is_taught {
                        { lesson(state, operation(state)) }
                    } else {
                        { controls(state, is_small) }
                    }
                </div>
            </main>
        </div>
    }
}

/// Renders the second window: the sentence and the view, without any control.
fn screen(state: &State) -> Html {
    let slide = state.shown_slide();
    let most = slide.choices.iter().map(|(_, hands)| *hands).max().unwrap_or_default();
    let choice = |(said, hands): &(String, u32)| {
        html! {
            <li>
                { translated(said) }
                if most > 0 {
                    <meter min="0" max={most.to_string()} value={hands.to_string()}
                        aria-label={translated(said).to_owned()}></meter>
                    <b>{ hands }</b>
                }
            </li>
        }
    };
    html! {
        <main class="staged is-screen">
            <h1 class="visually-hidden">{ "Ringside" }</h1>
            <div class="staged-sentence" role="status">
                <p>{ translated(&slide.sentence) }</p>
                <ol>{ for slide.choices.iter().map(choice) }</ol>
            </div>
            <div class="staged-view">{ view(state, false) }</div>
            <output class="visually-hidden" aria-label={text!("Digest")}>{ &state.snapshot.frame.digest }</output>
        </main>
    }
}

/// Renders the few controls.
fn controls(state: &State, is_small: bool) -> Html {
    html! {
        <>
                    { draw!(ShortForm { form: state.request_form(), starts_time: is_small }) }
                    { operation(state) }
                    if !is_small || state.has_more_controls() {
                        { quorum(state) }
                    }
                    if is_small && state.has_more_controls() {
                        { draw!(ShortFaults { chosen: state.chosen.clone(), partition: state.partition(),
                            snapshot: state.snapshot.clone() }) }
                    }
                    { draw!(ShortTransport { playing: state.playing, now: state.snapshot.frame.now,
                        passed: state.snapshot.passed }) }
                    if is_small {
                        { draw!(ChecklistPanel { checklist: state.checklist.clone(), is_open: true,
                            snapshot: state.snapshot.clone() }) }
                    }
        </>
    }
}

/// Renders the caption of the story. If none is told, a sentence about the cluster takes its place.
fn sentence(state: &State, is_small: bool) -> Html {
    let frame = &state.snapshot.frame;
    let about = if is_small {
        text!(
            "This is a database in your browser: {nodes} that keep {copies} of each value, without a \
             leader.",
            nodes = count!(frame.nodes.len() as u64, "# node", "# nodes"),
            copies = count!(frame.quorum.n(), "# copy", "# copies")
        )
    } else {
        frame.promise.words()
    };
    html! {
        <div class="staged-top">
            { story(state) }
            if state.story.is_none() && state.lesson.is_none() {
                <div class="staged-sentence">
                    <p>{ about }</p>
                    if is_small {
                        { draw!(StartButton) }
                    }
                </div>
            }
        </div>
    }
}

/// Renders the ring, or the lens that a story or a link has opened.
pub(super) fn view(state: &State, is_small: bool) -> Html {
    if state.lens != Lens::Ring {
        return html! {
            <>
                { open_lens(state) }
                { draw!(BackToRing) }
            </>
        };
    }
    let letters = if is_small { LetterSize::Usual } else { LetterSize::Large };
    let is_watched = state.embedding.is_some_and(|it| it != Embedding::Acting);
    let is_still = is_watched || is_small && !state.has_more_controls();
    draw!(Stage {
        snapshot: state.snapshot.clone(),
        ring: state.ring,
        aim: state.aim(),
        chosen: state.chosen.clone(),
        highlighted: state.time.highlighted.clone(),
        hidden: state.hidden,
        is_bare: true,
        letters,
        is_still
    })
}

/// Renders the selected operation.
pub(super) fn operation(state: &State) -> Html {
    let frame = &state.snapshot.frame;
    draw!(OperationPanel {
        operation: frame.operation.clone(),
        now: frame.now,
        selected: state.operation.is_some(),
        follows: state.following(),
        playing: state.playing
    })
}

fn quorum(state: &State) -> Html {
    let snapshot = &state.snapshot;
    draw!(QuorumPanel {
        quorum: snapshot.frame.quorum,
        promise: snapshot.frame.promise.clone(),
        levels: snapshot.frame.levels,
        centres: snapshot.frame.centres_promise,
        nodes: snapshot.dial.members().len().max(1)
    })
}
