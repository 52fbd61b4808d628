//! The bar at the top: the run's title, and the ways to other runs.

use ringside_language::{text, translated};
use yew::prelude::*;

use super::MAIN_MENU;
use crate::components::export::copy_link;
use crate::components::widgets::{Picture, focus, icon};
use crate::engine::Engine;
use crate::parts::table;
use crate::state::layout::SidePanel;
use crate::state::story::Phase;
use crate::state::{Action, State};

/// The element id of the title.
const TITLE: &str = "run-title";

table! {
    /// Copies the link to the run.
    COPY_LINK in controls: fn(Engine) = copy_link
}

/// Renders the bar, with the notices in its middle and the menu at its end.
pub(crate) fn bar(engine: &Engine, state: &State, notices: Html, menu: Html) -> Html {
    let on_share =
        engine.on(|engine| engine.with_part(&COPY_LINK, |engine, copy| copy(engine.clone())));
    html! {
        <header class="bar">
            <h1 aria-label="Ringside">
                <button type="button" title={text!("Play the first run again")} onclick={engine.on(Engine::begin_again)}>
                    { "Ringside" }
                </button>
            </h1>
            <button type="button" id={TITLE} class="bar-title" title={SidePanel::Run.title()}
                onclick={engine.sends(Action::ShowPanel(Some(SidePanel::Run)))}>
                { translated(&state.scenario.title) }
            </button>
            if let Some(story) = state.story.as_ref().filter(|_| state.lesson.is_none()) {
                <span class="bar-place">
                    if story.phase == Phase::Over {
                        { text!("The end") }
                    } else if let Some(shown) = story.shown {
                        { text!("{part} of {cases}", part = shown + 1, cases = story.steps()) }
                    }
                    <button type="button" class="icon-button" aria-label={text!("Close the story")}
                        title={text!("Close the story")} onclick={engine.on(close_story)}>
                        { icon(Picture::Close) }
                    </button>
                </span>
            }
            { notices }
            <button type="button" aria-haspopup="dialog" onclick={engine.sends(Action::OpenRuns(true))}>
                { text!("Runs") }
            </button>
            <button type="button" class="bar-share" title={text!("Copy link")} onclick={on_share}>{ text!("Share") }</button>
            <button type="button" class="bar-stage" aria-keyshortcuts="Alt+L L" aria-pressed={state.is_staged.to_string()}
                onclick={engine.sends(Action::ToggleStage)}>{ text!("Stage") }</button>
            <button type="button" aria-label={text!("Menu")} popovertarget={MAIN_MENU}>{ icon(Picture::More) }</button>
            { menu }
        </header>
    }
}

/// Closes the story. Its button goes, and leaves the focus to the title.
fn close_story(engine: &Engine) {
    engine.end_story();
    focus(gloo::utils::document().get_element_by_id(TITLE));
}
