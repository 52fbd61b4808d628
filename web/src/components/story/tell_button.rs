//! The button that begins a story.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;
use crate::state::story::story_of;

/// The element id of the button, to which the focus returns from the story.
pub(super) const TELL_ID: &str = "tell-story";

/// The run's scenario.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Rc<Scenario>,
}

/// The button "Tell the story", if the scenario has one.
#[component]
pub(crate) fn TellButton(props: &Props) -> Html {
    let engine = use_run();
    let has_story = use_memo(props.scenario.clone(), |scenario| story_of(scenario).is_some());
    let on_tell = Callback::from(move |_: MouseEvent| engine.tell_story());
    html! {
        if *has_story {
            <button id={TELL_ID} type="button" class="tell-button" onclick={on_tell}>
                { draw!(Icon { picture: Picture::Play }) }<span>{ text!("Tell the story") }</span>
            </button>
        }
    }
}
