//! The property about "Ranges": its bars agree with its ranges, and its caption with its bars.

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
            let is_running = |node: &NodeId| {
                let state = &snapshot.frame.nodes[node.index()];
                state.up && !state.paused
            };
            of_work(
                text,
                &frame.bars.rows,
                *limit,
                replicas.filter(is_running).collect(),
                &is_running,
            )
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
    } else if let Some([least, most]) = parts(text, "The shares now run from * to *.") {
        [least, most]
            .iter()
            .zip(extremes(bars))
            .all(|(figure, extreme)| (number(figure) - extreme).abs() <= 1.0)
    } else if let Some([share]) = parts(text, "With evenly spaced tokens, the largest share is *.")
    {
        number(share) - extremes(bars)[0] <= 1.0 && bars.iter().any(|bar| bar.figure == share)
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
    let subject = handover.only_node();
    let is_own = |nodes: &[NodeId; 2]| subject.is_none_or(|subject| nodes.contains(&subject));
    let own = handover.transfers.iter().map(|transfer| [transfer.from, transfer.to]).filter(is_own);
    let are =
        |whom: &str, nodes: &[NodeId]| names(whom, nodes.iter().copied().collect::<BTreeSet<_>>());
    if let Some([share, rest]) = parts(text, "* of the ring changes its owner.*") {
        let are_copies_true = match (&handover.copies, parts(rest, " * is copied to *.*")) {
            (Some(copies), Some([share, takers, rest])) if share != "Nothing" => {
                let givers = parts(rest, " * give* up copies.").map(|[givers, _]| givers);
                (number(share) - 100.0 * copies.share).abs() < 1.0
                    && are(takers, &copies.takers)
                    && givers.map_or(copies.givers.is_empty(), |givers| are(givers, &copies.givers))
            }
            (copies, _) => copies.as_ref().is_none_or(|copies| copies.takers.is_empty()),
        };
        return Some(
            are_copies_true
                && share == moved
                && (number(share) - 100.0 * handover.share()).abs() < 1.0,
        );
    }
    if let Some([number, _]) = parts(text, "* range* a new owner.") {
        return Some(number == own.count().to_string());
    }
    let Some(subject) = subject else {
        let (joined, rest) = text.split_once(" join").unwrap_or(("", text));
        let left = rest
            .trim_start_matches('s')
            .trim_start_matches(", and ")
            .split_once(" leave")
            .map_or("", |(left, _)| left);
        let is_list = |whom: &str, nodes: &[NodeId]| {
            if whom.is_empty() { nodes.is_empty() } else { are(whom, nodes) }
        };
        return Some(is_list(joined, &handover.joined) && is_list(left, &handover.left));
    };
    let [node, verb, _, whom] = parts(text, "* *, and * ownership *.")?;
    let mut others: BTreeSet<NodeId> = own.flatten().collect();
    others.remove(&subject);
    let is_everybody =
        frame.ranges.iter().all(|range| range.owner == subject || others.contains(&range.owner));
    let whom = ["passes ", "only ", "to ", "from "]
        .iter()
        .fold(whom, |whom, word| whom.trim_start_matches(word));
    let are_named = if whom == "every other node" { is_everybody } else { names(whom, others) };
    Some(node == subject.to_string() && (verb == "joins") == handover.left.is_empty() && are_named)
}

fn of_work(
    text: &str,
    bars: &[Bar],
    limit: Option<f64>,
    replicas: BTreeSet<NodeId>,
    is_running: &dyn Fn(&NodeId) -> bool,
) -> Option<bool> {
    let is_overloaded = |bar: &&Bar| limit.is_some_and(|limit| bar.length > limit);
    let overloaded: BTreeSet<NodeId> =
        bars.iter().filter(is_overloaded).map(|bar| bar.node).collect();
    Some(if let Some([nodes, _, _]) = parts(text, "* get* more messages than * can handle.") {
        names(nodes, overloaded)
    } else if let Some([_, nodes]) = parts(text, "One hot key loads its *: *.") {
        names(nodes, replicas)
    } else if text == "No replica of the hot key is running." {
        replicas.is_empty()
    } else if let Some([adjective, _, rates]) = parts(text, "A*node * *") {
        let running: Vec<Bar> = bars.iter().filter(|bar| is_running(&bar.node)).cloned().collect();
        let figures: Vec<f64> = rates
            .split(' ')
            .filter(|word| word.starts_with(|first: char| first.is_ascii_digit()))
            .map(number)
            .collect();
        let mut expected = extremes(&running).to_vec();
        expected.dedup();
        overloaded.is_empty()
            && figures == expected
            && (running.len() == bars.len()) == (adjective == " ")
    } else if text.contains("infinitely fast") {
        limit.is_none()
    } else {
        (text == "Measuring …").then_some(true)?
    })
}
