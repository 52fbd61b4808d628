//! The strip under N, R and W: the members of the write quorum and of the read quorum.

use ringside_lab::NodeId;
use ringside_lab::views::ring::{HolderFrame, RingFrame};
use ringside_language::text;
use yew::prelude::*;

use ringside_viewer::format;

/// The maximum number of replicas whose names fit.
const MAX_NAMED_REPLICAS: usize = 10;

/// Renders the quorums of the ring as two rows, and for screen readers as a sentence.
pub(super) fn seats(ring: &RingFrame) -> Html {
    let RingFrame { holders, quorums, .. } = ring;
    let is_worst_case = ring.answer.is_none();
    let names = |nodes: &[NodeId]| match nodes {
        [] => text!("none").to_owned(),
        nodes => format::first_few(nodes, MAX_NAMED_REPLICAS),
    };
    let read = names(&quorums.read.nodes);
    let written = names(&quorums.write.nodes);
    let shared = names(&quorums.in_both());
    let sentence = if is_worst_case {
        text!("At worst, R: {read}. W: {written}. In both: {shared}.")
    } else {
        text!("Read quorum: {read}. Write quorum: {written}. In both: {shared}.")
    };
    let row = |label: &'static str, class: &'static str, members: &[NodeId]| {
        let seat = |holder: &HolderFrame| {
            html! {
                <i class={classes!(members.contains(&holder.node).then_some(class), (!holder.role.is_replica()).then_some("is-fallback"))} />
            }
        };
        html! { <div><b>{ label }</b>{ for holders.iter().map(seat) }</div> }
    };
    html! {
        <div class={classes!("seats", is_worst_case.then_some("is-forecast"))} role="img"
            aria-label={sentence.clone()} title={sentence}>
            if holders.len() <= MAX_NAMED_REPLICAS {
                <div><b />{ for holders.iter().map(|holder| html! { <span>{ holder.node.to_string() }</span> }) }</div>
            }
            { row("R", "is-read", &quorums.read.nodes) }
            { row("W", "is-written", &quorums.write.nodes) }
        </div>
    }
}
