//! The ring as tables: the contents of the picture as text.

use std::rc::Rc;

use ringside_lab::Status;
use ringside_lab::frame::NodeFrame;
use ringside_lab::ring::{Agreement, FetchFrame, KeyPoint, RingNode};
use ringside_lab::sorted::sort_by_key;
use ringside_language::text;
use ringside_viewer::features::ranges::RangesFrame;
use ringside_viewer::{SelectionMessage, Snapshot, format};
use yew::prelude::*;

use super::key_points::agreement;
use super::node_button::{state, suspected_by};
use crate::components::widgets::client_text;
use crate::runtime::{Runtime, use_runtime};

/// The state that the tables show.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    /// The keys, ranges and flows on the ring.
    pub(crate) picture: Rc<RangesFrame>,
}

/// The number of names that a cell lists.
const NAMED: usize = 6;

/// A table of the nodes; one of the ranges that are being streamed, if there are any; and one of the keys whose
/// replicas disagree and the busiest of the others.
#[component]
pub(crate) fn RingTable(props: &Props) -> Html {
    let runtime = use_runtime();
    let RangesFrame { frame, .. } = &*props.picture;
    let nodes = &props.snapshot.frame.nodes;
    let has_centres = props.snapshot.frame.placement.is_some();
    let node = |node: &NodeFrame| {
        let ring = frame.nodes.iter().find(|it| it.id == node.id).copied();
        node_row(node, ring, &suspected_by(&props.snapshot.frame, node.id), has_centres)
    };
    let mut keys: Vec<&KeyPoint> = frame.keys.iter().collect();
    sort_by_key(&mut keys, |key| (std::cmp::Reverse(key.agreement), std::cmp::Reverse(key.asked)));
    html! {
        <div class="ring-table" tabindex="0" role="region" aria-label={text!("The ring as a table")}>
            <table>
                <caption>{ text!("Nodes") }</caption>
                <thead><tr>
                    { heads(&[text!("Node"), text!("State"), text!("Keys"), text!("First replica of"),
                        text!("Replica of"), text!("Hints held"), text!("Debt: keys behind"), text!("Suspected by")]) }
                    if has_centres {
                        { heads(&[text!("Data centre"), text!("Rack")]) }
                    }
                </tr></thead>
                <tbody>{ for nodes.iter().map(node) }</tbody>
            </table>
            if !frame.fetches.is_empty() {
                <table>
                    <caption>{ text!("Ranges being handed over") }</caption>
                    <thead><tr>
                        { heads(&[text!("To"), text!("From"), text!("Begins at"), text!("Part of the ring"),
                            text!("Done")]) }
                    </tr></thead>
                    <tbody>{ for frame.fetches.iter().take(MOST_FETCHES).map(fetch_row) }</tbody>
                </table>
            }
            <table>
                <caption>{ keys_caption(&props.picture) }</caption>
                <thead><tr>
                    { heads(&[text!("Key"), text!("Replicas"), text!("Place"), text!("Asked for")]) }
                </tr></thead>
                <tbody>{ for keys.into_iter().map(|key| key_row(&runtime, key)) }</tbody>
            </table>
        </div>
    }
}

/// The number of ranges that are listed.
const MOST_FETCHES: usize = 60;

fn heads(names: &[&'static str]) -> Html {
    html! { <>{ for names.iter().map(|name| html! { <th key={*name} scope="col">{ *name }</th> }) }</> }
}

fn node_row(
    node: &NodeFrame,
    ring: Option<RingNode>,
    suspected_by: &[ringside_lab::NodeId],
    has_centres: bool,
) -> Html {
    let (class, word) = state(node);
    // The word for a node that is well is the number of its keys.
    let is_out = ring.is_none_or(|it| it.share <= 0.0) && node.status != Status::Joining;
    let standing = match class {
        _ if is_out => text!("not in the ring").to_owned(),
        None => text!("up").to_owned(),
        Some(_) => word,
    };
    let held: u32 = node.hints.iter().map(|(_, held)| held).sum();
    let hints = if held == 0 {
        text!("none").to_owned()
    } else {
        let targets: Vec<_> = node.hints.iter().map(|(target, _)| *target).collect();
        text!("{held} for {nodes}", nodes = format::first_few(&targets, NAMED))
    };
    let debt = ring.map_or(0, |ring| ring.debt);
    let by = if suspected_by.is_empty() {
        text!("no node").to_owned()
    } else {
        format::first_few(suspected_by, NAMED)
    };
    html! {
        <tr key={node.id.0}>
            <th scope="row">{ node.id.to_string() }</th>
            <td>{ standing }</td>
            <td>{ format::thousands(u64::from(node.keys)) }</td>
            <td>{ share(ring.map_or(0.0, |ring| ring.primary)) }</td>
            <td>{ share(ring.map_or(0.0, |ring| ring.share)) }</td>
            <td>{ hints }</td>
            <td>{ format::thousands(u64::from(debt)) }</td>
            <td>{ by }</td>
            if has_centres {
                <td>{ node.centre + 1 }</td>
                <td>{ node.rack.map_or_else(|| text!("its own").to_owned(), |rack| (rack + 1).to_string()) }</td>
            }
        </tr>
    }
}

/// Writes a share of the ring.
fn share(share: f64) -> String {
    format!("{}\u{a0}%", format::fixed(share * 100.0, 1))
}

fn fetch_row(fetch: &FetchFrame) -> Html {
    let from = fetch.from.map_or_else(|| text!("waits").to_owned(), |node| node.to_string());
    html! {
        <tr key={format!("{}-{}", fetch.to, fetch.start)}>
            <th scope="row">{ fetch.to.to_string() }</th>
            <td>{ from }</td>
            <td>{ format::percent(fetch.start) }</td>
            <td>{ format::percent(fetch.end - fetch.start) }</td>
            <td>{ format!("{:.0}\u{a0}%", fetch.done * 100.0) }</td>
        </tr>
    }
}

fn keys_caption(picture: &RangesFrame) -> String {
    let (shown, held) = (picture.frame.keys.len() as u64, picture.frame.held);
    if shown < held {
        let [shown, held] = [shown, held].map(format::thousands);
        text!("Keys: {shown} of {held}")
    } else {
        text!("Keys").to_owned()
    }
}

fn key_row(runtime: &Runtime, key: &KeyPoint) -> Html {
    let on_select = {
        let key = key.key.clone();
        runtime.sends(SelectionMessage::SetKey(key.clone()))
    };
    let class = match key.agreement {
        Agreement::Full => "is-agreed",
        Agreement::Behind => "is-behind",
        Agreement::Apart => "is-apart",
    };
    html! {
        <tr key={key.key.clone()} {class}>
            <th scope="row">
                <button type="button" class="quiet" title={text!("Select this key")} onclick={on_select}>
                    { client_text(&key.key) }
                </button>
            </th>
            <td>{ agreement(key) }</td>
            <td>{ format::percent(key.place) }</td>
            <td>{ format::thousands(u64::from(key.asked)) }</td>
        </tr>
    }
}
