//! The short transport: play or pause, and the clock.

use ringside_lab::Instant;
use ringside_language::text;
use yew::prelude::*;

use super::clock::Clock;
use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;
use crate::state::Action;
use crate::state::pace::Passed;

/// The state of time.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The virtual time.
    pub(crate) now: Instant,
    /// The time that the automatic pace has passed over last, if any.
    pub(crate) passed: Option<Passed>,
}

/// The clock, and the button that lets it run.
#[component]
pub(crate) fn ShortTransport(props: &Props) -> Html {
    let engine = use_run();
    let playing = props.playing;
    let on_play = Callback::from(move |_: MouseEvent| engine.dispatch(Action::Play(!playing)));
    let (picture, word) =
        if playing { (Picture::Pause, text!("Pause")) } else { (Picture::Play, text!("Play")) };
    html! {
        <section class="short-transport" aria-labelledby="short-transport-heading">
            <h2 id="short-transport-heading" class="visually-hidden">{ text!("Time") }</h2>
            <button type="button" class="play" onclick={on_play}>
                { draw!(Icon { picture }) }<span>{ word }</span>
            </button>
            { draw!(Clock { now: props.now, passed: props.passed }) }
        </section>
    }
}
