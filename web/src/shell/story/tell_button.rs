//! The button that begins a story.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::guide::story_of;
use ringside_viewer::runs::navigation::StoryMessage;
use yew::prelude::*;

use crate::runtime::use_runtime;
use crate::widgets::{Icon, icon};

/// The run's scenario.
#[derive(PartialEq, Properties)]
pub(crate) struct TellButtonProps {
    pub(crate) scenario: Rc<Scenario>,
}

/// The button "Tell the story", if the scenario has one.
#[component]
pub(crate) fn TellButton(props: &TellButtonProps) -> Html {
    let runtime = use_runtime();
    let has_story = use_memo(props.scenario.clone(), |scenario| story_of(scenario).is_some());
    let on_tell = runtime.callback(|runtime| {
        runtime.send(LayoutMessage::ShowPanel(None));
        runtime.send(StoryMessage::Tell);
    });
    html! {
        if *has_story {
            <button type="button" class="tell-button" onclick={on_tell}>
                { icon(Icon::Play) }<span>{ text!("Tell the story") }</span>
            </button>
        }
    }
}
