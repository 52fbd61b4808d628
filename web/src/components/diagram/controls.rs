//! The controls of the diagram: its window, its table and its picture as a file.

use ringside_lab::Instant;
use ringside_language::text;
use ringside_viewer::features::diagram;
use ringside_viewer::features::diagram::{DiagramMessage, DiagramState};
use ringside_viewer::format;
use ringside_viewer::pictures::diagram::{Room, svg};
use ringside_viewer::state::notice::Notice;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::browser::files;
use crate::graphics::diagram_canvas::DiagramCanvas;
use crate::runtime::{Runtime, use_runtime};

/// The name of the saved picture.
const FILE_NAME: &str = "ringside-diagram.svg";

/// The props of `Controls`.
#[derive(PartialEq, Properties)]
pub(super) struct ControlsProps {
    /// The state of the diagram.
    pub(super) state: DiagramState,
    /// Whether the window follows the current time.
    pub(super) follows: bool,
    /// The start and the end of the window.
    pub(super) window: (Instant, Instant),
}

/// A row of buttons that move and resize the window, switch to the table, and save the picture.
#[component]
pub(super) fn Controls(props: &ControlsProps) -> Html {
    let ControlsProps { state, follows, window: (from, to) } = props;
    let runtime = use_runtime();
    let width = format::configured_duration(state.width.duration());
    let narrower = state.width.beside(false);
    let wider = state.width.beside(true);
    html! {
        <div class="diagram-controls" role="group" aria-label={text!("Diagram window")}>
            <div class="diagram-group">
                <button type="button" aria-label={text!("Narrower window")} title={text!("Narrower (-)")}
                    disabled={narrower.is_none()} onclick={runtime.send_callback(DiagramMessage::Narrow)}>
                    { "−" }
                </button>
                <output class="diagram-width" aria-label={text!("Width of the window")}>{ width }</output>
                <button type="button" aria-label={text!("Wider window")} title={text!("Wider (+)")}
                    disabled={wider.is_none()} onclick={runtime.send_callback(DiagramMessage::Widen)}>
                    { "+" }
                </button>
            </div>
            <div class="diagram-group">
                <button type="button" aria-label={text!("Earlier")} title={text!("Earlier ([)")}
                    onclick={runtime.send_callback(DiagramMessage::MoveEarlier)}>{ "←" }</button>
                <button type="button" aria-label={text!("Later")} title={text!("Later (])")}
                    disabled={*follows} onclick={runtime.send_callback(DiagramMessage::MoveLater)}>{ "→" }</button>
                <button type="button" aria-pressed={follows.to_string()}
                    title={text!("Keep the window at the current time (N)")} onclick={runtime.send_callback(DiagramMessage::FollowNow)}>
                    { text!("Follow now") }
                </button>
                <button type="button"
                    title={text!("Show the whole selected operation, or the operation that “Why?” explains (F)")}
                    onclick={runtime.send_callback(DiagramMessage::FitOperation)}>{ text!("Operation") }</button>
            </div>
            <p class="diagram-window">
                { text!("{start} to {end}", start = format::moment(*from), end = format::moment(*to)) }
            </p>
            <div class="diagram-group">
                <button type="button" class="quiet" aria-pressed={state.table.to_string()}
                    aria-label={text!("Table of events")} onclick={runtime.send_callback(DiagramMessage::ToggleTable)}>{ text!("Table") }</button>
                <button type="button" class="quiet" aria-label={text!("Save picture (SVG)")}
                    title={text!("Save the picture as an SVG file")} disabled={state.table}
                    onclick={runtime.callback(save)}>{ text!("Save picture") }</button>
            </div>
        </div>
    }
}

/// Saves the picture as an SVG file.
fn save(runtime: &Runtime) {
    let svg = picture_as_svg(runtime);
    let saved = svg.is_some_and(|svg| files::save_text(FILE_NAME, "image/svg+xml", &svg));
    runtime.send(if saved {
        Notice::info(text!("Saved the diagram as {file}.", file = FILE_NAME))
    } else {
        Notice::refused(text!("The picture could not be saved."))
    });
}

/// Draws the diagram with all its lanes, in the width and the colours of its canvas.
fn picture_as_svg(runtime: &Runtime) -> Option<String> {
    let element = gloo::utils::document().query_selector(".diagram-canvas").ok()??;
    let canvas = DiagramCanvas::new(element.dyn_into().ok()?)?;
    let room = Room { height: 0.0, ..canvas.room() };
    let picture =
        runtime.read(|viewer| diagram::picture(viewer, room, canvas.palette().size_px))?;
    Some(svg(&picture, canvas.palette()))
}
