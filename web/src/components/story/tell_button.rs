//! The button that begins a story.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Picture, icon};
use crate::engine::use_run;
use crate::state::Action;
use crate::state::story::story_of;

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
    let on_tell = engine.on(|engine| {
        engine.dispatch(Action::ShowPanel(None));
        engine.tell_story();
    });
    html! {
        if *has_story {
            <button type="button" class="tell-button" onclick={on_tell}>
                { icon(Picture::Play) }<span>{ text!("Tell the story") }</span>
            </button>
        }
    }
}
