//! The strip under N, R and W: the replicas that have the write, and those that answer the read.

use ringside_lab::views::ring::{HolderFrame, RingFrame};
use ringside_language::text;
use yew::prelude::*;

use ringside_viewer::format;

/// The maximum number of replicas whose names fit.
const MAX_NAMED_REPLICAS: usize = 10;

/// Renders the marks of the ring as two rows, and for screen readers as a sentence.
pub(super) fn seats(ring: &RingFrame) -> Html {
    let holders = &ring.holders;
    let names = |has: fn(&HolderFrame) -> bool| {
        let nodes: Vec<_> =
            holders.iter().filter(|holder| has(holder)).map(|holder| holder.node).collect();
        if nodes.is_empty() {
            text!("none").to_owned()
        } else {
            format::first_few(&nodes, MAX_NAMED_REPLICAS)
        }
    };
    let read = names(|holder| holder.counted_for_read);
    let written = names(|holder| holder.has_write);
    let shared = names(HolderFrame::is_in_both_quorums);
    let sentence = if ring.is_worst_case {
        text!("At worst, R: {read}. W: {written}. In both: {shared}.")
    } else {
        text!("Answered the read: {read}. Has the write: {written}. In both: {shared}.")
    };
    // A write reaches more than W replicas, so only the rows of the forecast are named after the quorum sizes.
    let [read_label, written_label] =
        if ring.is_worst_case { ["R", "W"] } else { [text!("read" in "a copy"), text!("written")] };
    let row = |label: &'static str, class: &'static str, has: fn(&HolderFrame) -> bool| {
        let seat = |holder: &HolderFrame| {
            html! {
                <i class={classes!(has(holder).then_some(class), (!holder.role.is_replica()).then_some("is-fallback"))} />
            }
        };
        html! { <div><b>{ label }</b>{ for holders.iter().map(seat) }</div> }
    };
    html! {
        <div class={classes!("seats", ring.is_worst_case.then_some("is-forecast"))} role="img"
            aria-label={sentence.clone()} title={sentence}>
            if holders.len() <= MAX_NAMED_REPLICAS {
                <div><b />{ for holders.iter().map(|holder| html! { <span>{ holder.node.to_string() }</span> }) }</div>
            }
            { row(read_label, "is-read", |holder| holder.counted_for_read) }
            { row(written_label, "is-written", |holder| holder.has_write) }
        </div>
    }
}
