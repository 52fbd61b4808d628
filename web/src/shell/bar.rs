//! The bar at the top: the run's title, Undo and Reset, and the ways to other runs.

use ringside_language::text;
use ringside_viewer::guide::Phase;
use ringside_viewer::runs::navigation::{RunMessage, StoryMessage};
use ringside_viewer::state::layout::{Dialog, SidePanel};
use ringside_viewer::state::puzzle_address;
use ringside_viewer::{LayoutMessage, Message, ViewModel};
use yew::prelude::*;

use super::menus::{MAIN_MENU, main_menu, share_button};
use super::notices;
use crate::runtime::Runtime;
use crate::shell::controls::settings_button;
use crate::widgets::{Icon, focus, icon, manual_link};

/// The element id of the title.
const TITLE: &str = "run-title";

/// Renders the bar, with the notices in its middle and the menu at its end.
pub(crate) fn bar(runtime: &Runtime, model: &ViewModel) -> Html {
    html! {
        <header class="bar">
            <h1 aria-label="Ringside"><span>{ "Ringside" }</span></h1>
            <button type="button" id={TITLE} class="bar-title" title={SidePanel::Run.title()}
                onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(SidePanel::Run)))}>
                <bdi>{ &model.title }</bdi>
            </button>
            if let Some(story) = model.guide.standalone_story() {
                <span class="bar-position">
                    if story.phase() == Phase::Summary {
                        { text!("The end") }
                    } else if let Some(shown) = story.step_index() {
                        { text!("{part} of {cases}", part = shown + 1, cases = story.step_count()) }
                    }
                    <button type="button" class="icon-button" aria-label={text!("Close the story")}
                        title={text!("Close the story")} onclick={runtime.callback(close_story)}>
                        { icon(Icon::Close) }
                    </button>
                </span>
            }
            { notices(runtime, model) }
            { undo_and_reset(runtime, model) }
            if model.offers_settings() { { settings_button(runtime) } }
            { runs_button(runtime) }
            <button type="button" class="bar-learn" onclick={runtime.send_callback(RunMessage::OpenPuzzle(puzzle_address::ALL.to_owned()))}>
                { text!("Learn") }
            </button>
            { teach_and_manual(runtime) }
            { share_button(runtime, model) }
            <button type="button" class="bar-stage" aria-keyshortcuts="Alt+L L" aria-pressed={model.stage.is_on().to_string()}
                onclick={runtime.send_callback(LayoutMessage::ToggleStage)}>{ text!("Stage") }</button>
            <button type="button" aria-label={text!("Menu")} popovertarget={MAIN_MENU}>{ icon(Icon::More) }</button>
            { main_menu(runtime, model) }
        </header>
    }
}

/// Renders the bar while a screen with a bar of its own is loading.
pub(crate) fn waiting_bar(runtime: &Runtime, model: &ViewModel) -> Html {
    html! {
        <header class="bar">
            <h1 aria-label="Ringside"><span>{ "Ringside" }</span></h1>
            { notices(runtime, model) }
            { runs_button(runtime) }
            { teach_and_manual(runtime) }
        </header>
    }
}

fn runs_button(runtime: &Runtime) -> Html {
    html! {
        <button type="button" aria-haspopup="dialog" onclick={runtime.send_callback(LayoutMessage::ShowDialog(Some(Dialog::Runs)))}>
            { text!("Runs") }
        </button>
    }
}

/// Renders the two entries that a narrow bar leaves to its menu.
pub(crate) fn teach_and_manual(runtime: &Runtime) -> Html {
    html! {
        <>
            <button type="button" class="bar-teach" onclick={runtime.send_callback(RunMessage::OpenPuzzle(puzzle_address::TEACH.to_owned()))}>
                { text!("Teach") }
            </button>
            { manual_link("index.html", text!("Manual" in "book")) }
        </>
    }
}

fn undo_and_reset(runtime: &Runtime, model: &ViewModel) -> Html {
    html! {
        <>
            if model.offers_undo() {
                <button type="button" class="bar-action" data-repeats="" disabled={!model.can_undo} title={text!("Undo (Ctrl+Z)")}
                    aria-label={text!("Undo")} aria-keyshortcuts="Control+Z" onclick={runtime.send_callback(Message::Undo)}>
                    { icon(Icon::Undo) }<span>{ text!("Undo") }</span>
                </button>
            }
            if !model.is_lesson_shown() {
                <button type="button" class="bar-action" title={text!("Restart this run")}
                    aria-label={text!("Reset")} onclick={runtime.send_callback(RunMessage::Reset)}>
                    { icon(Icon::Reset) }<span>{ text!("Reset") }</span>
                </button>
            }
        </>
    }
}

/// Closes the story. Its button goes, and leaves the focus to the title.
fn close_story(runtime: &Runtime) {
    runtime.send(StoryMessage::Close);
    focus(gloo::utils::document().get_element_by_id(TITLE));
}
