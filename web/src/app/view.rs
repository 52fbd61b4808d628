//! The one view: sentence, picture, requests, N, R and W, and the line of time.
//!
//! A room has the same view with larger letters. Another page and the second window get a part of it.

use ringside_language::text;
use yew::prelude::*;

use super::{CONTROL_VIEWS, LENS_VIEWS, LESSON_VIEWS, STORY_VIEW, awaited};
use crate::browser::address;
use crate::components::controls::{QuorumPanel, Requests, fault_buttons};
use crate::components::ring::ring;
use crate::components::shell::{LENS_BODY, LensTabs, MAIN_MENU, PanelFrame, bar, menu, sentence};
use crate::components::time::time_line;
use crate::engine::Engine;
use crate::parts::Part;
use crate::state::State;
use crate::state::lens::Lens;
use ringside_viewer::state::embedding::Embedding;

/// Renders the view. `notices` are the notices to the user.
pub(super) fn view(engine: &Engine, state: &State, notices: Html) -> Html {
    if let Some(embedding) = state.embedding {
        return embedded(engine, state, embedding, notices);
    }
    let entries = CONTROL_VIEWS
        .get()
        .map_or_else(|| text!("Loading\u{2026}").into(), |views| (views.menu)(state));
    let story = state.story.as_ref().filter(|_| state.lesson.is_none()).map(|story| {
        STORY_VIEW.get().map_or_else(|| awaited(state, Part::Runs), |bar| bar(engine, story))
    });
    let class = classes!(
        "view",
        (state.lens != Lens::Ring).then_some("has-lens"),
        (state.panel.is_some() || state.lesson.is_some()).then_some("has-panel"),
        state.is_taught().then_some("is-taught"),
    );
    html! {
        <div {class}>
            { bar(engine, state, notices, menu(MAIN_MENU, text!("Menu"), entries)) }
            <main>
                { caption(engine, state, story.unwrap_or_default()) }
                { side(engine, state) }
                <LensTabs lens={state.lens} />
                <div id={LENS_BODY} class="lens-body" role="tabpanel" tabindex="-1" aria-labelledby={state.lens.tab_id()}>
                    { picture(engine, state) }
                </div>
            </main>
            { time_line(engine, state) }
        </div>
    }
}

/// Renders the sentence and the picture; for another page also the line of time, and requests if they are allowed.
fn embedded(engine: &Engine, state: &State, embedding: Embedding, notices: Html) -> Html {
    html! {
        <main class={classes!("embedded", (embedding != Embedding::Acting).then_some("is-watched"))}>
            <h1 class="visually-hidden">{ "Ringside" }</h1>
            { caption(engine, state, Html::default()) }
            <div class="lens-body">{ picture(engine, state) }</div>
            if embedding == Embedding::Screen {
                <output class="visually-hidden" aria-label={text!("Digest")}>{ &state.snapshot.frame.digest }</output>
            } else {
                <div class="embedded-bar">
                    if embedding == Embedding::Acting {
                        { requests(state) }
                    }
                    { time_line(engine, state) }
                    <a href={address::without_parameters()} target="_blank" rel="noopener"
                        title={text!("Open this run with all controls")}>{ "Ringside" }</a>
                </div>
                { notices }
            }
        </main>
    }
}

fn caption(engine: &Engine, state: &State, story_bar: Html) -> Html {
    let of_lens = LENS_VIEWS.get().and_then(|views| (views.sentence)(state));
    sentence(engine, state, of_lens.as_ref().unwrap_or(&state.snapshot.copies.sentence), story_bar)
}

/// Renders the ring, or the lens that has taken its place, once that is loaded.
fn picture(engine: &Engine, state: &State) -> Html {
    match LENS_VIEWS.get() {
        _ if state.lens == Lens::Ring => ring(engine, state),
        Some(views) => (views.picture)(engine, state),
        None => awaited(state, Part::Lenses),
    }
}

fn requests(state: &State) -> Html {
    html! { <Requests form={state.request_form()} answer={state.snapshot.copies.answer.clone()} /> }
}

/// Renders the cards beside the picture. A lesson stays while a panel covers it, because it holds the viewer's answers.
fn side(engine: &Engine, state: &State) -> Html {
    let snapshot = &state.snapshot;
    let frame = &snapshot.frame;
    html! {
        <div class="side">
            if !state.is_taught() {
                { requests(state) }
            }
            <QuorumPanel quorum={frame.quorum} promise={frame.promise.clone()} levels={frame.levels}
                centres={frame.centres_promise} copies={snapshot.copies.clone()}
                nodes={snapshot.dial.members().len().max(1)}>
                { CONTROL_VIEWS.get().map(|it| (it.proof)(state)) }
            </QuorumPanel>
            if state.panel.is_none() && !state.is_taught() {
                { fault_buttons(engine, frame, state.partition()) }
            }
            if let Some(place) = &state.lesson {
                <div class="card side-panel" hidden={state.panel.is_some()}>
                    { LESSON_VIEWS.get().map_or_else(|| awaited(state, Part::Lessons), |it| (it.panel)(state, place)) }
                </div>
            }
            if let Some(panel) = state.panel {
                <PanelFrame {panel}>
                    { CONTROL_VIEWS.get().map_or_else(|| awaited(state, Part::Controls), |it| (it.panel)(state, panel)) }
                </PanelFrame>
            }
        </div>
    }
}
