//! The present trees of two nodes, without any exchange of messages.

use std::borrow::Cow;

use ringside_sim::NodeView;
use ringside_sorted::sort_few_by_key;
use ringside_store::merkle::Tree;
use ringside_store::{Key, NodeId, Range};

use super::bucket_sizes;
use super::trees::compare;
use super::{
    DifferingKeyFrame, ExchangeFrame, RangeSummary, TreesFrame, bytes_frame, range_summary,
    select_range, winner,
};
use crate::frame::{VersionFrame, version_frames};
use crate::lab::Lab;

/// The maximum number of differing keys that are listed.
const MAX_KEYS: usize = 128;

/// Returns the present trees of two nodes, or `None` if they share no range. `range` selects a range as for
/// [`exchange`](super::exchange).
///
/// A node that is down, or has anti-entropy off, keeps no trees. Its trees are built from its disk.
pub fn current_merkle_trees(
    lab: &Lab,
    ends: [NodeId; 2],
    range: Option<usize>,
) -> Option<ExchangeFrame> {
    let depth = lab.cluster().settings().anti_entropy.depth;
    let shared = shared_ranges(lab, ends);
    if shared.is_empty() {
        return None;
    }
    let holdings = bucket_sizes(lab, ends, &shared, depth);
    let mut keys = Vec::new();
    let mut ranges: Vec<RangeSummary> = Vec::new();
    for (index, range) in shared.iter().enumerate() {
        let [one, other] = trees_at(lab, ends, *range, depth);
        find_differing_keys(lab, ends, [&one, &other], index, &mut keys);
        let differs = Some(one.root() != other.root());
        ranges.push(range_summary(*range, index, &holdings, differs, &keys));
    }
    let trees = select_range(&ranges, range).map(|index| {
        let held = [&holdings[0][index][..], &holdings[1][index][..]];
        let [one, other] = trees_at(lab, ends, shared[index], depth);
        let trees = [&*one, &*other];
        TreesFrame::new(index, depth, &compare(trees, depth), held, shared[index])
    });
    Some(ExchangeFrame {
        summary: None,
        ends,
        depth,
        ranges,
        trees,
        messages: Vec::new(),
        differing_keys: keys,
        bytes: bytes_frame(0, &holdings, lab.now()),
        deferred_key_count: 0,
    })
}

pub(super) fn node_view(lab: &Lab, node: NodeId) -> NodeView<'_> {
    let Some(view) = lab.cluster().nodes().nth(node.index()) else {
        unreachable!("the ends of an exchange are nodes of the cluster");
    };
    view
}

/// Lists the ranges that two nodes both hold, in the order in which an exchange compares them.
fn shared_ranges(lab: &Lab, ends: [NodeId; 2]) -> Vec<Range> {
    let cluster = lab.cluster();
    let initiator = cluster.nodes().nth(ends[0].index()).and_then(|view| view.node);
    if let Some(node) = initiator.filter(|_| cluster.settings().anti_entropy.on) {
        return node.shared_ranges(ends[1]).to_vec();
    }
    let arcs = cluster.ring().arcs(cluster.quorum().n()).into_iter();
    let shared = arcs.filter(|(_, replicas)| ends.iter().all(|end| replicas.contains(end)));
    shared.map(|(range, _)| range).collect()
}

/// Returns the present trees of a range at two nodes.
pub(super) fn trees_at(
    lab: &Lab,
    ends: [NodeId; 2],
    range: Range,
    depth: u8,
) -> [Cow<'_, Tree>; 2] {
    let order = lab.cluster().settings().order();
    ends.map(|end| {
        let view = node_view(lab, end);
        match view.node.and_then(|node| node.tree(range)) {
            Some(kept) if kept.is_leaf(1 << depth) => Cow::Borrowed(kept),
            _ => Cow::Owned(view.disk.build_tree(range, depth, order)),
        }
    })
}

/// Returns the present versions of a key at two nodes.
pub(super) fn held_at(lab: &Lab, ends: [NodeId; 2], key: &Key) -> [Vec<VersionFrame>; 2] {
    ends.map(|end| node_view(lab, end).disk.get(key).map_or_default(version_frames))
}

/// Adds the keys in which the trees of the range with this index differ.
fn find_differing_keys(
    lab: &Lab,
    ends: [NodeId; 2],
    trees: [&Tree; 2],
    range: usize,
    found: &mut Vec<DifferingKeyFrame>,
) {
    let depth = lab.cluster().settings().anti_entropy.depth;
    let disks = ends.map(|end| node_view(lab, end).disk);
    for (&leaf, hashes) in &compare(trees, depth) {
        let Some(bucket) = trees[0].leaf_range(leaf).filter(|_| hashes[0] != hashes[1]) else {
            continue;
        };
        let mut keys: Vec<&Key> = disks.iter().flat_map(|disk| disk.keys_in(bucket)).collect();
        sort_few_by_key(&mut keys, |key| *key);
        keys.dedup();
        for key in keys {
            if disks[0].get(key) != disks[1].get(key) && found.len() < MAX_KEYS {
                let held = held_at(lab, ends, key);
                let versions = disks.map(|disk| disk.get(key).cloned().unwrap_or_default());
                found.push(DifferingKeyFrame {
                    key: key.name().to_owned(),
                    range_index: range,
                    leaf,
                    at: lab.now(),
                    held_now: held.clone(),
                    held_when_compared: held,
                    winner: winner(lab, ends, versions.each_ref()),
                    deliveries: Vec::new(),
                });
            }
        }
    }
}
