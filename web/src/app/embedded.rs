//! The page as a part of another page: the stage, and below it a row of controls.

use ringside_language::text;
use yew::prelude::*;

use super::{stage, story};
use crate::browser::address;
use crate::components::controls::ShortForm;
use crate::components::time::ShortTransport;
use crate::components::widgets::draw;
use crate::state::State;
use crate::state::embedding::Embedding;

/// Renders the stage alone. `notices` are the notices to the user.
pub(super) fn embedded(state: &State, notices: Html) -> Html {
    let snapshot = &state.snapshot;
    let is_watched = state.embedding == Some(Embedding::ReadOnly);
    html! {
        <main class={classes!("staged", "embedded", is_watched.then_some("is-watched"))}>
            <h1 class="visually-hidden">{ "Ringside" }</h1>
            { notices }
            { story(state) }
            <div class="staged-view">{ stage::view(state, true) }</div>
            <div class="embedded-bar">
                if !is_watched {
                    { draw!(ShortForm { form: state.request_form(), starts_time: true }) }
                }
                { draw!(ShortTransport { playing: state.playing, now: snapshot.frame.now,
                    passed: snapshot.passed }) }
                <a href={address::without_parameters()} target="_blank" rel="noopener"
                    title={text!("Open this run with all controls")}>{ "Ringside" }</a>
            </div>
        </main>
    }
}
