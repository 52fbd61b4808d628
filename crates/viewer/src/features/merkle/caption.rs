//! The captions of the Merkle trees.

use ringside_lab::Lab;
use ringside_lab::merkle::{ExchangeEnding, ExchangeFrame, ExchangeSummary, TreesFrame};
use ringside_lab::ring::Caption;
use ringside_language::{count, text};

use super::{MerkleFrame, end_that_is_down};
use crate::format;

pub(super) fn caption(frame: &MerkleFrame, lab: &Lab) -> Caption {
    let Some((shown, trees)) =
        frame.exchange_frame.as_ref().and_then(|shown| Some((shown, shown.trees.as_ref()?)))
    else {
        return Caption::new(
            text!("No two nodes hold the same keys."),
            text!("Merkle trees compare replicas, so they need an N of 2 or more."),
        );
    };
    let [a, b] = shown.ends;
    match &shown.summary {
        None => present(frame, shown, lab),
        Some(line) if line.has_repaired => repaired(frame, shown, line),
        Some(ExchangeSummary {
            ended: Some((_, ExchangeEnding::TimedOut | ExchangeEnding::Interrupted)),
            ..
        }) => Caption::new(
            text!("The exchange between {a} and {b} was interrupted."),
            text!("It has repaired nothing."),
        ),
        Some(line @ ExchangeSummary { ended: Some(_), differing_key_count: 0, .. }) => {
            Caption::new(
                text!("{a} and {b} have compared their trees, and found no key that differs."),
                shared_ranges(line),
            )
        }
        Some(line) if !frame.is_compared => Caption::new(
            text!("Anti-entropy: {a} sends {b} the root of each Merkle tree."),
            shared_ranges(line),
        ),
        Some(line) => descending(frame, shown, line, trees),
    }
}

fn shared_ranges(line: &ExchangeSummary) -> String {
    count!(
        line.range_count,
        "They share # range of the ring.",
        "They share # ranges of the ring, with one tree each."
    )
}

fn present(frame: &MerkleFrame, shown: &ExchangeFrame, lab: &Lab) -> Caption {
    let [a, b] = shown.ends;
    if !frame.do_roots_differ() {
        return Caption::new(
            text!("{a} and {b} each hash the keys of a range into a Merkle tree."),
            text!("The roots are equal, so the keys are equal too."),
        );
    }
    let cluster = lab.cluster();
    let settings = cluster.settings().anti_entropy;
    let is_blocked = |(from, to)| {
        cluster.cuts().contains(&(from, to)) || cluster.node(to).is_some_and(|view| view.paused)
    };
    let detail = if let Some(node) = end_that_is_down(shown, lab) {
        text!("{node} is down, so the nodes cannot compare them.")
    } else if settings.on && [(a, b), (b, a)].into_iter().any(is_blocked) {
        text!("The nodes compare them once they can reach each other.").to_owned()
    } else if settings.on {
        text!(
            "Anti-entropy compares the trees every {period}.",
            period = format::configured_duration(settings.period)
        )
    } else {
        text!("Anti-entropy is off, so the nodes do not compare them.").to_owned()
    };
    Caption::new(text!("The Merkle trees of {a} and {b} have different roots."), detail)
}

fn descending(
    frame: &MerkleFrame,
    shown: &ExchangeFrame,
    line: &ExchangeSummary,
    trees: &TreesFrame,
) -> Caption {
    let [a, b] = shown.ends;
    let equal = trees.nodes.iter().filter(|node| !node.differs());
    let skipped: u32 = equal.map(|node| node.key_counts[0]).sum();
    let skips = if skipped == 0 {
        text!("They skip every subtree whose hashes are equal.").to_owned()
    } else {
        count!(
            skipped,
            "Equal hashes let them skip # key of this range.",
            "Equal hashes let them skip # keys of this range."
        )
    };
    let level = trees.nodes.iter().map(|node| node.level).max().unwrap_or_default();
    match &shown.differing_keys[..] {
        [only] if line.differing_key_count == 1 => Caption::new(
            text!("Only the key {key} is different.", key = format::short_key(&only.key)),
            skips,
        ),
        [_, ..] => Caption::new(
            count!(line.differing_key_count, "# key is different.", "# keys are different."),
            skips,
        ),
        [] if !frame.do_roots_differ() => {
            Caption::new(text!("{a} and {b} compare the roots of this range: equal."), skips)
        }
        [] if level == 0 => Caption::new(
            text!("{a} and {b} compare the roots: different."),
            text!("So some key below them differs."),
        ),
        [] if level == trees.depth => {
            Caption::new(text!("They have reached the leaves, and compare the keys there."), skips)
        }
        [] => Caption::new(text!("They follow the difference down, to level {level}."), skips),
    }
}

fn repaired(frame: &MerkleFrame, shown: &ExchangeFrame, line: &ExchangeSummary) -> Caption {
    let sent: Vec<_> =
        shown.differing_keys.iter().filter(|key| !key.deliveries.is_empty()).collect();
    let point = match sent[..] {
        [only] if line.differing_key_count == 1 => {
            text!("Only the key {key} was sent.", key = format::short_key(&only.key))
        }
        _ if sent.len() == line.differing_key_count as usize => {
            text!("Only the {number} keys that differ were sent.", number = sent.len())
        }
        _ => text!(
            "{number} keys differed, and only keys that differ are sent.",
            number = line.differing_key_count
        ),
    };
    let detail = if frame.updated_level != Some(0) {
        text!("The hashes change from the leaf up.")
    } else if shown.bytes.sent > shown.bytes.all_versions_bytes {
        text!("Here the hashes cost more than they save: trees pay off only with many keys.")
    } else if frame.do_roots_differ() {
        text!("The roots still differ, because this exchange has not delivered all keys.")
    } else {
        text!("Now both trees have the same root.")
    };
    Caption::new(point, detail)
}
