//! The button that begins the first story.

use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;

/// The button "Start" of the small stage.
#[component]
pub(crate) fn StartButton() -> Html {
    let engine = use_run();
    let on_start = Callback::from(move |_: MouseEvent| engine.tell_first_story());
    html! {
        <button type="button" class="primary start-button" title={text!("A story of less than a minute")}
            onclick={on_start}>
            { draw!(Icon { picture: Picture::Play }) }<span>{ text!("Start") }</span>
        </button>
    }
}
