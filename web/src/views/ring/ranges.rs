//! The details of "Ranges": the cost of the traffic, the shares of the nodes, the ranges that are being fetched, and the keys.

use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::sorted::sort_by_key;
use ringside_lab::views::ring::ranges::{Agreement, FetchFrame, HashRingNode, KeyPoint};
use ringside_language::{count, text};
use ringside_viewer::format;
use ringside_viewer::views::ring::ranges::{RangesFrame, cost_rows};
use yew::prelude::*;

use crate::widgets::text_table;

/// The most rows of the tables of ranges and of keys.
const MAX_ROWS: usize = 40;

pub(crate) fn details(ranges: &RangesFrame, frame: &Frame) -> Html {
    let ring = &ranges.data;
    let node_heads = [
        text!("Node"),
        text!("State"),
        text!("Keys"),
        text!("Owner of"),
        text!("Replica of"),
        text!("Stale keys"),
    ];
    let nodes =
        frame.nodes.iter().zip(&ring.nodes).map(|(node, shares)| node_row(ranges, node, shares));
    let nodes_title = if ranges.handover.is_some() {
        text!("Nodes, with their shares after the change")
    } else {
        text!("Nodes")
    };
    let fetch_heads = [text!("To"), text!("From"), text!("Share of the ring"), text!("Done")];
    let mut keys: Vec<&KeyPoint> = ring.keys.iter().collect();
    sort_by_key(&mut keys, |key| std::cmp::Reverse((key.agreement, key.request_count)));
    keys.truncate(MAX_ROWS);
    let title = text!(
        "Keys: {shown} of {held}",
        shown = keys.len(),
        held = format::thousands(ring.key_count)
    );
    html! {
        <>
            if let Some(load) = &ranges.load {
                { text_table(text!("Messages"), &[text!("Kind"), text!("A second"), text!("For each request")], cost_rows(load)) }
            }
            { text_table(nodes_title, &node_heads, nodes.collect()) }
            if !ring.fetches.is_empty() {
                { text_table(text!("Ranges being handed over"), &fetch_heads, ring.fetches.iter().take(MAX_ROWS).map(fetch_row).collect()) }
            }
            { text_table(&title, &[text!("Key"), text!("Position"), text!("Replicas"), text!("State")], keys.into_iter().map(key_row).collect()) }
        </>
    }
}

fn node_row(ranges: &RangesFrame, node: &NodeFrame, shares: &HashRingNode) -> Vec<String> {
    let [owned, replicated] = ranges.describe_shares(node.id);
    let otherwise = if shares.replica_share > 0.0 { text!("up") } else { text!("not in the ring") };
    vec![
        node.id.to_string(),
        format::node_state(node).unwrap_or(otherwise).to_owned(),
        format::thousands(node.key_count.into()),
        owned,
        replicated,
        format::thousands(shares.backlog.into()),
    ]
}

fn fetch_row(fetch: &FetchFrame) -> Vec<String> {
    let from = fetch.from.map_or_else(|| text!("waiting").to_owned(), |node| node.to_string());
    vec![
        fetch.to.to_string(),
        from,
        format::percent(fetch.end - fetch.start),
        format::whole_percent(fetch.fetched_fraction),
    ]
}

fn key_row(key: &KeyPoint) -> Vec<String> {
    vec![
        format::client_text(&key.key),
        format::percent(key.position),
        format::first_few(&key.replicas, 5),
        agreement(key),
    ]
}

/// Describes whether the replicas of a key agree.
fn agreement(key: &KeyPoint) -> String {
    let lacking = format::first_few(&key.lacking, 5);
    match key.agreement {
        Agreement::Full => text!("all replicas agree").to_owned(),
        Agreement::Behind => {
            let number = key.lacking.len() as u64;
            count!(number, "{lacking} is stale", "{lacking} are stale")
        }
        Agreement::Apart => text!("{lacking} hold different versions"),
    }
}
