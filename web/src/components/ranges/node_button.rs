//! The button of a node on the dial.

use std::rc::Rc;

use ringside_lab::frame::{Frame, NodeFrame, VersionFrame};
use ringside_lab::{Duration, NodeId, Status};
use ringside_language::{count, text};
use ringside_viewer::format;
use ringside_viewer::pictures::Point;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::node_holdings::holdings;
use super::placement::centre_mark;
use super::viewpoint::ViewpointStatus;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Picture, icon};

/// The node, and its state in the picture.
#[derive(PartialEq, Properties)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(crate) struct Props {
    pub(crate) node: NodeFrame,
    /// All that is known of it, in words.
    pub(crate) name: String,
    /// Its place in the visible part of the ring.
    pub(crate) place: Point,
    /// The position of its one token, if it stands there.
    pub(crate) position: Option<u32>,
    /// Whether there are data centres, so that it names its own.
    pub(crate) has_centres: bool,
    /// The nodes that believe it to be down: only the observer, if there is one.
    pub(crate) suspected_by: Rc<Vec<NodeId>>,
    /// Its status in the selected viewpoint.
    pub(crate) viewpoint: ViewpointStatus,
    /// The keys it is behind on, if there are any.
    pub(crate) debt: Option<Debt>,
    /// Its position in the preference list of the selected key, from one.
    pub(crate) rank: Option<usize>,
    /// The versions of the selected key that it holds, if it is one of its replicas.
    pub(crate) held: Option<Rc<Vec<VersionFrame>>>,
    /// Whether its answer to the selected operation counted.
    pub(crate) counted: bool,
    /// Whether the sentence under the pointer is about it.
    pub(crate) highlighted: bool,
    /// Whether it is selected, so that the fault buttons act on it.
    pub(crate) chosen: bool,
    /// Selects or deselects it. `None` if it can't be selected.
    pub(crate) on_toggle: Option<Callback<NodeId>>,
    /// Moves it into view when it gets the focus.
    pub(crate) on_focus: Callback<NodeId>,
}

/// The keys that a node is behind on.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Debt {
    pub(crate) keys: u32,
    /// Their share of the keys that the node should hold, from 0 to 1.
    pub(crate) part: f64,
}

/// The number of targets of hints that are named one by one.
const NAMED_TARGETS: usize = 3;

/// A node as a button that selects it. Nodes that are down, paused, joining or leaving have another shape and a
/// word that says so.
#[component]
pub(crate) fn NodeButton(props: &Props) -> Html {
    let node = &props.node;
    let id = node.id;
    let (state_class, mut state) = state(node);
    if let (None, Some(position)) = (state_class, props.position) {
        state = text!("at {position}");
    }
    let class = classes!(
        "node",
        state_class,
        props.position.map(|_| "is-placed"),
        (node.coordinating > 0).then_some("is-coordinating"),
        props.highlighted.then_some("is-highlighted"),
        match props.viewpoint {
            ViewpointStatus::Everybody | ViewpointStatus::Up => None,
            ViewpointStatus::Observer => Some("is-observer"),
            ViewpointStatus::Down => Some("seems-down"),
        },
    );
    let name = props.name.clone();
    let on_focus = props.on_focus.clone();
    let on_focus = Callback::from(move |event: FocusEvent| {
        // A node that is clicked is in view already: it must not move away under the mouse.
        let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        if target.is_some_and(|it| it.matches(":focus-visible").unwrap_or(false)) {
            on_focus.emit(id);
        }
    });
    let face = face(props, state);
    let Some(on_toggle) = &props.on_toggle else {
        return html! {
            <div {class} style={props.place.css()} role="img" aria-label={name.clone()} title={name}>{ face }</div>
        };
    };
    html! {
        <button type="button" {class} style={props.place.css()} aria-pressed={props.chosen.to_string()}
            title={name.clone()} onclick={on_toggle.reform(move |_| id)} onfocus={on_focus}>
            <span class="visually-hidden">{ name }</span>
            { face }
        </button>
    }
}

/// Renders all that is drawn of a node.
fn face(props: &Props, state: String) -> Html {
    let Props { node, rank, suspected_by, .. } = props;
    html! {
        <>
            if let Some(debt) = props.debt {
                <span class="debt" style={format!("--debt:{:.3}", debt.part)}></span>
            }
            <span class="node-face" aria-hidden="true">
                <span class="node-name">{ node.id.to_string() }</span>
                <span class="node-state">{ state }</span>
                if let Some(backlog) = backlog(node) {
                    <span class="node-backlog">{ backlog }</span>
                }
            </span>
            if let Some(rank) = rank {
                <span class={classes!("rank", props.counted.then_some("is-lit"))} data-term={Term::Rank.name()}
                    aria-hidden="true">
                    { format::ordinal(*rank) }
                </span>
            }
            if !suspected_by.is_empty() {
                <span class="suspicion" data-term={Term::Suspicion.name()} aria-hidden="true">
                    { match props.viewpoint {
                        ViewpointStatus::Down => text!("down?").to_owned(),
                        _ => format!("{}\u{202f}?", suspected_by.len()),
                    } }
                </span>
            }
            if let Some(held) = &props.held {
                { holdings(held) }
            }
            <span class="node-foot" aria-hidden="true">
                if props.has_centres {
                    { centre_mark(node.centre, node.rack) }
                }
                if let Some(debt) = props.debt {
                    <span class="debt-count" data-term={Term::Behind.name()}>{ text!("{keys} behind", keys = debt.keys) }</span>
                }
                if let Some(parcels) = parcels(node) {
                    <span class="parcels" data-term={Term::Hints.name()}>
                        { icon(Picture::Parcel) }<span>{ parcels }</span>
                    </span>
                }
            </span>
        </>
    }
}

/// Returns the class and the word for the state of a node, or no class and its keys if it is well.
pub(crate) fn state(node: &NodeFrame) -> (Option<&'static str>, String) {
    let (class, word) = match node.status {
        _ if !node.up => ("is-down", text!("down" in "on the ring")),
        _ if node.paused => ("is-paused", text!("paused")),
        Status::Joining => ("is-moving", text!("joining")),
        Status::Leaving => ("is-moving", text!("leaving")),
        _ if node.slow_by > Duration::ZERO => ("is-slow", text!("slow")),
        _ => return (None, count!(node.keys, "# key", "# keys" in "a node")),
    };
    (Some(class), word.to_owned())
}

/// Describes the messages that wait at a node, or the ranges that it still has to fetch.
fn backlog(node: &NodeFrame) -> Option<String> {
    match (node.waiting, node.fetching) {
        (0, 0) => None,
        (0, ranges) => Some(count!(ranges, "# range", "# ranges")),
        (waiting, _) => Some(count!(waiting, "# wait", "# wait")),
    }
}

/// Describes the hints that a node keeps.
fn parcels(node: &NodeFrame) -> Option<String> {
    let held: u32 = node.hints.iter().map(|(_, held)| held).sum();
    let targets: Vec<_> = node.hints.iter().map(|(target, _)| *target).collect();
    match node.hints.len() {
        _ if held == 0 => None,
        1..=NAMED_TARGETS => Some(text!("{held} for {nodes}", nodes = format::joined(&targets))),
        many => Some(text!("{held} for {many} nodes")),
    }
}

/// Returns the running nodes that believe a node to be down.
pub(crate) fn suspected_by(frame: &Frame, node: NodeId) -> Vec<NodeId> {
    let suspicious = frame.nodes.iter().filter(|other| other.suspects.contains(&node));
    suspicious.map(|other| other.id).collect()
}
