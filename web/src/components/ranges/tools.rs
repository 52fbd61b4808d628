//! The controls of the view of the ring: viewpoint, table and zoom.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::frame::NodeFrame;
use ringside_lab::words::rounded;
use ringside_language::text;
use ringside_viewer::features::ranges::{RangesMessage, RangesState};
use ringside_viewer::format;
use yew::prelude::*;

use crate::components::widgets::{Choice, Picture, Select, icon};
use crate::keys;
use crate::keys::{KeyScope, Navigation};
use crate::runtime::{Runtime, use_runtime};

/// The view of the ring.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The viewpoint, the zoom and the form of the ring.
    pub(crate) ring: RangesState,
    /// The nodes that can be selected as the observer.
    pub(crate) nodes: Rc<Vec<NodeId>>,
    /// The nodes that the observer believes to be down; `None` if there is no observer.
    pub(crate) believed_down: Option<Vec<NodeId>>,
}

/// The distance by which a button pans, in parts of half the visible width.
const MOVE: f64 = 0.5;

/// The value of the choice that stands for no single observer.
const EVERYBODY: &str = "everybody";

/// The number of names that a belief lists.
const NAMED: usize = 4;

/// Controls of the observer, the table, the zoom and, when zoomed in, the visible part.
#[component]
pub(crate) fn RingTools(props: &Props) -> Html {
    let (runtime, as_table) = (use_runtime(), props.ring.as_table);
    html! {
        <div class="ring-tools">
            if !as_table {
                { observer(&runtime, props) }
            }
            <button type="button" class="table-button" aria-pressed={as_table.to_string()}
                onclick={press(&runtime, RangesMessage::ShowTable(!as_table))}>
                { text!("Ring as a table") }
            </button>
            if !as_table {
                { window(&runtime, props) }
            }
        </div>
    }
}

/// Renders the choice of the observer, and the nodes that it believes to be down.
fn observer(runtime: &Runtime, props: &Props) -> Html {
    let mut choices = vec![Choice::new(EVERYBODY, text!("everybody"))];
    let name = |node: &NodeId| Choice::new(node.to_string(), text!("node {node}"));
    choices.extend(props.nodes.iter().map(name));
    let value = props.ring.observer.map_or_else(|| EVERYBODY.to_owned(), |node| node.to_string());
    let (runtime, nodes) = (runtime.clone(), props.nodes.clone());
    let on_choose = Callback::from(move |chosen: String| {
        let observer = nodes.iter().copied().find(|node| node.to_string() == chosen);
        runtime.send(RangesMessage::SetObserver(observer));
    });
    let belief = props.believed_down.as_ref().map(|down| match down.as_slice() {
        [] => text!("believes all nodes to be up").to_owned(),
        some => text!("believes {nodes} to be down", nodes = format::first_few(some, NAMED)),
    });
    html! {
        <div class="ring-observer">
            <Select label={text!("As seen by")} {choices} {value} {on_choose} />
            if let Some(belief) = belief {
                <p class="ring-belief">{ belief }</p>
            }
        </div>
    }
}

/// Renders the buttons that zoom and, when zoomed in, those that pan.
fn window(runtime: &Runtime, props: &Props) -> Html {
    let (view, centre) = (props.ring.view, props.ring.view.centre());
    let zoom = rounded(view.zoom(), 1);
    let button = |name: &'static str, label: Html, off: bool, action: RangesMessage| {
        html! {
            <button type="button" class="icon-button" aria-label={name} title={name} disabled={off}
                onclick={press(runtime, action)}>
                { label }
            </button>
        }
    };
    let arrow = |name, class: &'static str, right: f64, down: f64| {
        let label = html! { <span class={class}>{ icon(Picture::Later) }</span> };
        button(name, label, false, RangesMessage::Move(right, down))
    };
    html! {
        <div class="ring-moves" role="group" aria-label={text!("Zoom")} onkeydown={move_by_key(runtime)}>
            { button(text!("Zoom out"), html! { "\u{2212}" }, view.is_whole(), RangesMessage::ZoomOutAt(centre)) }
            <button type="button" class="fit-button" title={text!("Show the whole ring")} disabled={view.is_whole()}
                aria-label={text!("{zoom}\u{d7}: show the whole ring")}
                onclick={press(runtime, RangesMessage::Fit)}>
                { format!("{zoom}\u{d7}") }
            </button>
            { button(text!("Zoom in"), html! { "+" }, view.is_nearest(), RangesMessage::ZoomIn) }
            if !view.is_whole() {
                <span class="ring-arrows">
                    { arrow(text!("Move left"), "to-left", -MOVE, 0.0) }
                    { arrow(text!("Move up"), "to-top", 0.0, -MOVE) }
                    { arrow(text!("Move down"), "to-bottom", 0.0, MOVE) }
                    { arrow(text!("Move right"), "to-right", MOVE, 0.0) }
                </span>
            }
        </div>
    }
}

fn press(runtime: &Runtime, action: RangesMessage) -> Callback<MouseEvent> {
    runtime.sends(action)
}

/// Returns the handler of the arrow keys, which pan while the focus is on the zoom buttons.
fn move_by_key(runtime: &Runtime) -> Callback<KeyboardEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: KeyboardEvent| {
        let (right, down) = match keys::within(KeyScope::Zoom, &event.key()) {
            Some(Navigation::Previous) => (-MOVE, 0.0),
            Some(Navigation::Next) => (MOVE, 0.0),
            Some(Navigation::Up) => (0.0, -MOVE),
            Some(Navigation::Down) => (0.0, MOVE),
            _ => return,
        };
        event.prevent_default();
        // Elsewhere these keys step.
        event.stop_propagation();
        runtime.send(RangesMessage::Move(right, down));
    })
}

/// Returns the nodes that can be selected as the observer.
pub(crate) fn observers(nodes: &[NodeFrame]) -> Vec<NodeId> {
    nodes.iter().map(|node| node.id).collect()
}
