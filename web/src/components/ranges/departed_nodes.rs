//! The nodes that have left the ring.

use std::rc::Rc;

use ringside_lab::frame::NodeFrame;
use ringside_lab::{NodeId, Status};
use ringside_language::text;
use ringside_viewer::pictures::ranges::Dial;
use yew::prelude::*;

/// The nodes, and their selection.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) nodes: Vec<NodeFrame>,
    /// The places of the nodes that are in the ring.
    pub(crate) dial: Rc<Dial>,
    /// The selected nodes.
    pub(crate) chosen: Rc<Vec<NodeId>>,
    /// Selects or deselects a node.
    pub(crate) on_toggle: Callback<NodeId>,
}

/// The nodes that have left the ring, each as a button that selects it: they can join again.
#[component]
pub(crate) fn DepartedNodes(props: &Props) -> Html {
    let departed = props.nodes.iter().filter(|node| props.dial.node(node.id).is_none());
    let entry = |node: &NodeFrame| {
        let id = node.id;
        // A node that was removed while it was down does not know it.
        let how = if node.status == Status::Left { text!("left") } else { text!("removed") };
        let state = if node.up { text!("up") } else { text!("down") };
        html! {
            <li key={id.0}>
                <button type="button" class="gone-node"
                    aria-pressed={props.chosen.contains(&id).to_string()}
                    aria-label={text!("Node {id}, {how}, {state}")}
                    title={text!("No longer in the ring")} onclick={props.on_toggle.reform(move |_| id)}>
                    <b>{ id.to_string() }</b>{ " " }<span>{ how }</span>
                </button>
            </li>
        }
    };
    html! {
        <ul class="gone-nodes" aria-label={text!("No longer in the ring")}>{ for departed.map(entry) }</ul>
    }
}
