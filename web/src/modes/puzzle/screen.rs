//! The screen of the puzzles: its bar, and the course or the open puzzle.

use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::modes::puzzle::{PuzzleFrame, PuzzleMessage, Table};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::Dialog;
use ringside_viewer::state::puzzle_address;
use ringside_viewer::{LayoutMessage, Snapshot, ViewModel};
use yew::prelude::*;

use super::board::board;
use super::course::course;
use super::side::side;
use crate::browser::styles;
use crate::runtime::{Runtime, use_runtime};
use crate::shell::{MAIN_MENU, main_menu, notices, share_button, teach_and_manual};
use crate::views::picture::ScenePicture;
use crate::widgets::{Icon, focus, icon, is_focus_lost, set_marks};

const STYLES: &str = concat!(
    include_str!("../../../../static/styles/course.css"),
    include_str!("../../../../static/styles/puzzles.css")
);

/// What gets the focus when the focused button has gone, the likeliest first.
const NEXT_TARGETS: [&str; 5] = [
    ".puzzle .is-lit",
    ".puzzle-claims.is-open button",
    ".board-requests button, .board-net button",
    ".puzzle-actions button:enabled",
    ".course h2",
];

/// Renders the whole screen.
pub(crate) fn puzzles_screen(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let Some(frame) = &model.snapshot.puzzle else { return Html::default() };
    html! {
        <div class="puzzles">
            if model.embedding.is_none() {
                { bar(runtime, model, frame.table()) }
            } else {
                { notices(runtime, model) }
            }
            { match &**frame {
                PuzzleFrame::Course(frame) => course(runtime, frame),
                PuzzleFrame::Table(table) => puzzle(runtime, model, table),
            } }
            <FocusKeeper snapshot={model.snapshot.clone()} />
        </div>
    }
}

fn bar(runtime: &Runtime, model: &ViewModel, table: Option<&Table>) -> Html {
    let button =
        |label: &str, onclick| html! { <button type="button" {onclick}>{ label }</button> };

    html! {
        <header class="bar">
            <h1><button type="button" title={text!("Play the first run again")} onclick={runtime.send_callback(RunMessage::ReplayOpening)}>{ "Ringside" }</button></h1>
            <span class="bar-title">{ table.map_or(text!("Learn"), |table| &table.title) }</span>
            { notices(runtime, model) }
            if let Some(way_back) = table.and_then(|table| table.way_back) {
                { button(way_back, runtime.send_callback(PuzzleMessage::Close)) }
            } else if table.is_some() {
                { button(text!("Learn"), runtime.send_callback(RunMessage::OpenPuzzle(puzzle_address::ALL.to_owned()))) }
                { share_button(runtime, model) }
            } else {
                { button(text!("Runs"), runtime.send_callback(LayoutMessage::ShowDialog(Some(Dialog::Runs)))) }
            }
            { teach_and_manual(runtime) }
            <button type="button" aria-label={text!("Menu")} popovertarget={MAIN_MENU}>{ icon(Icon::More) }</button>
            { main_menu(runtime, model) }
        </header>
    }
}

fn puzzle(runtime: &Runtime, model: &ViewModel, table: &Table) -> Html {
    set_marks(&table.value_marks);
    let lane_count = table.board.people.len() + table.board.nodes.len();
    html! {
        <main class={classes!("puzzle", table.is_solved.then_some("is-solved"))}>
            // Without a role, a screen reader reads only the sentence that has changed.
            <div class="puzzle-caption" aria-live="polite">
                <b>{ &table.caption.headline }</b>{ " " }<span>{ &table.caption.detail }</span>
            </div>
            { board(runtime, &model.snapshot, table) }
            { side(runtime, table) }
            <div class="puzzle-diagram" style={format!("--lanes:{lane_count}")}>
                <ScenePicture playing=false is_strip=true />
            </div>
        </main>
    }
}

#[derive(PartialEq, Properties)]
struct FocusKeeperProps {
    snapshot: Rc<Snapshot>,
}

/// Draws nothing. It keeps the focus on the screen after each move.
#[component]
fn FocusKeeper(FocusKeeperProps { snapshot }: &FocusKeeperProps) -> Html {
    let is_embedded = use_runtime().model().embedding.is_some();
    use_effect_with(snapshot.clone(), move |_| {
        // An embedded puzzle must not take the focus from the web page around it.
        if !is_embedded || gloo::utils::document().has_focus().unwrap_or(false) {
            keep_focus();
        }
    });
    Html::default()
}

/// Moves the focus to the nodes while the player must choose one, and to the likeliest next target if it is lost.
pub(super) fn keep_focus() {
    let document = gloo::utils::document();
    let find = |selector: &str| document.query_selector(selector).ok().flatten();
    let is_focused = |selector: &str| {
        document.active_element().is_none_or(|element| element.matches(selector).unwrap_or(false))
    };
    let node = find("button.board-node.is-lit").or_else(|| find("button.board-node"));
    if node.is_some() && (is_focus_lost() || is_focused(".is-chosen, .puzzle-faults button")) {
        focus(node);
    } else if is_focus_lost() {
        focus(NEXT_TARGETS.into_iter().find_map(find));
    }
}
