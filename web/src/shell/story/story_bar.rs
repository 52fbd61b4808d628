//! Story navigation: arrows on both sides of the caption, and the link that plays the story again.

use ringside_language::text;
use ringside_viewer::ViewModel;
use ringside_viewer::guide::{Phase, StoryState};
use ringside_viewer::runs::navigation::StoryMessage;
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::shell::on_step;
use crate::widgets::{Icon, icon};

/// Renders the buttons of a story. There is no Play button here, because the timeline has one.
pub(crate) fn story_bar(runtime: &Runtime, model: &ViewModel, story: &StoryState) -> Html {
    let arrow = |forward: bool, name: &'static str, title: &'static str| {
        html! {
            <button type="button" data-repeats="" class={classes!("story-arrow", forward.then_some("is-next"))} aria-label={name} {title}
                disabled={!model.steps.has(forward)} onclick={on_step(runtime, model, forward)}>
                { icon(if forward { Icon::Later } else { Icon::Earlier }) }
            </button>
        }
    };
    html! {
        <>
            { arrow(false, text!("Previous step"), text!("Previous step (PgUp)")) }
            { arrow(true, text!("Next step"), text!("Next step (PgDn)")) }
            if story.phase() == Phase::Summary {
                <button type="button" class="link" onclick={runtime.send_callback(StoryMessage::Tell)}>{ text!("Play again") }</button>
            }
        </>
    }
}
