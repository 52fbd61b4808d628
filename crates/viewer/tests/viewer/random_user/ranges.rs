//! The law about "Ranges": its bars agree with its ranges, and its caption with its bars.

use std::collections::BTreeSet;

use ringside_lab::NodeId;
use ringside_viewer::Snapshot;
use ringside_viewer::views::ring::ranges::{Bar, BarsKind, RangesFrame};

use super::captions::parts;
use super::view_captions::{is_named, names};

pub(super) fn of_ranges(text: &str, frame: &RangesFrame, snapshot: &Snapshot) -> Option<bool> {
    match &frame.bars.kind {
        BarsKind::Shares => Some(do_shares_add_up(frame) && of_shares(text, frame, snapshot)?),
        BarsKind::Handover { moved } => {
            Some(do_shares_add_up(frame) && of_handover(text, frame, moved)?)
        }
        BarsKind::Work { limit, hot_key } => {
            let replicas = hot_key.iter().flat_map(|key| key.replicas.clone());
            of_work(text, &frame.bars.rows, *limit, replicas.collect())
        }
    }
}

fn number(figure: &str) -> f64 {
    figure.trim_end_matches('%').replace(',', "").parse().expect(figure)
}

/// Whether each figure is its node's share of the ranges, and all figures make 100%.
fn do_shares_add_up(frame: &RangesFrame) -> bool {
    let is_share = |bar: &Bar| {
        let owned = frame.ranges.iter().filter(|range| range.owner == bar.node);
        (100.0 * owned.map(|range| range.end - range.start).sum::<f64>() - number(&bar.figure))
            .abs()
            < 1.0
    };
    let sum: f64 = frame.bars.rows.iter().map(|bar| number(&bar.figure)).sum();
    frame.bars.rows.iter().all(is_share) && (sum - 100.0).abs() < 1e-6
}

fn extremes(bars: &[Bar]) -> [f64; 2] {
    let figures = || bars.iter().map(|bar| number(&bar.figure));
    [figures().fold(f64::MAX, f64::min), figures().fold(0.0, f64::max)]
}

fn of_shares(text: &str, frame: &RangesFrame, snapshot: &Snapshot) -> Option<bool> {
    let bars = &frame.bars.rows;
    let has_figure = |node: &str, figure: &str| {
        bars.iter().any(|bar| bar.node.to_string() == node && bar.figure == figure)
    };
    let text = text.trim_start_matches("With one random token each, ");
    Some(if text == "A node owns each range that ends at one of its tokens." {
        true
    } else if let Some([owner, name]) = parts(text, "* owns the range of “*”.") {
        let key = snapshot.frame.key.as_ref()?;
        let mut owned = frame.ranges.iter().filter(|range| range.owner.to_string() == owner);
        is_named(name, &key.key)
            && owned.any(|range| {
                (key.position - range.start).rem_euclid(1.0) <= range.end - range.start
            })
    } else if let Some([tokens, share]) = parts(text, "*, the largest share is *.") {
        let each = parts(tokens, "With * random tokens each").map_or("1", |[number]| number);
        (frame.ranges.len() / bars.len()).to_string() == each && number(share) >= extremes(bars)[1]
    } else if let Some([_, node]) = parts(text, "*the ring goes on past 0 to *.") {
        frame.ranges.iter().any(|range| range.end >= 1.0 && range.owner.to_string() == node)
    } else if let Some([shares]) = parts(text, "Of the ring, *.") {
        let is_true = |part| {
            parts(part, "* belongs to * (*").is_some_and(|[share, node, _]| has_figure(node, share))
        };
        shares.split(", ").all(is_true)
    } else {
        let [node, share, other, least] = parts(text, "* owns * of the ring, and * *.")?;
        has_figure(node, share) && has_figure(other, least)
    })
}

fn of_handover(text: &str, frame: &RangesFrame, moved: &str) -> Option<bool> {
    let handover = frame.handover.as_ref()?;
    let subject = handover.change.node;
    let own = handover
        .transfers
        .iter()
        .filter(|transfer| [transfer.from, transfer.to].contains(&subject));
    if let Some([share, _]) = parts(text, "* of the ring changes its owner.*") {
        return Some(share == moved && (number(share) - 100.0 * handover.share()).abs() < 1.0);
    }
    if let Some([number, _]) = parts(text, "* range* a new owner.") {
        return Some(number == own.count().to_string());
    }
    let [node, verb, whom] = parts(text, "* *, and *.")?;
    let mut others: BTreeSet<NodeId> =
        own.flat_map(|transfer| [transfer.from, transfer.to]).collect();
    others.remove(&subject);
    let is_everybody =
        frame.ranges.iter().all(|range| range.owner == subject || others.contains(&range.owner));
    let whom = whom.trim_start_matches("relieves ").trim_start_matches("only ");
    let whom = whom.trim_end_matches(" alone takes over").trim_end_matches(" take over");
    let are_named =
        if whom.starts_with("every other node") { is_everybody } else { names(whom, others) };
    Some(node == subject.to_string() && (verb == "joins") == handover.change.joins && are_named)
}

fn of_work(
    text: &str,
    bars: &[Bar],
    limit: Option<f64>,
    replicas: BTreeSet<NodeId>,
) -> Option<bool> {
    let is_overloaded = |bar: &&Bar| limit.is_some_and(|limit| bar.length > limit);
    let overloaded: BTreeSet<NodeId> =
        bars.iter().filter(is_overloaded).map(|bar| bar.node).collect();
    Some(if let Some([nodes, _, _]) = parts(text, "* get* more messages than * can handle.") {
        names(nodes, overloaded)
    } else if let Some([_, nodes]) = parts(text, "One hot key loads its *: *.") {
        names(nodes, replicas)
    } else if let Some([_, least, most, _]) = parts(text, "A node * * to * *") {
        let [lowest, highest] = extremes(bars);
        overloaded.is_empty() && number(least) <= lowest && number(most) >= highest
    } else if text.contains("infinitely fast") {
        limit.is_none()
    } else {
        (text == "Measuring …").then_some(true)?
    })
}
