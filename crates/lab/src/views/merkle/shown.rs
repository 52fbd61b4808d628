//! The parts of two trees that a picture shows. Every hash and key is that of the present, also during an exchange.

use ringside_sim::{Endpoint, MessageKind};
use ringside_store::version::Siblings;
use ringside_store::{Key, NodeId, RequestId};

use super::present::{held_at, node_view, trees_at};
use super::{ExchangeFrame, RangeDifference, SMALL_TREE_DEPTH};
use crate::format::stamp;
use crate::frame::VersionFrame;
use crate::lab::Lab;

/// The present trees of one range at two nodes. Each pair of values is in the order of `ends`.
#[derive(Clone, Debug, PartialEq)]
pub struct ShownTrees {
    /// The two nodes, the lower number first.
    pub ends: [NodeId; 2],
    /// The depth of the trees.
    pub depth: u8,
    /// The leaf of the selected key, if the range has that key's position.
    pub selected_leaf: Option<u32>,
    /// The top levels, the nodes along the selected key's path and the compared nodes, sorted by number.
    pub nodes: Vec<ShownNode>,
    /// How the two nodes differ now.
    pub difference: RangeDifference,
}

/// One place in both trees.
#[derive(Clone, Debug, PartialEq)]
pub struct ShownNode {
    /// The number of the node: 1 is the root, and 2i and 2i + 1 are the children of i.
    pub number: u32,
    /// The two hashes. An empty subtree has the hash zero.
    pub hashes: [u64; 2],
    /// The numbers of keys below.
    pub key_counts: [u32; 2],
    /// Whether an exchange found the hashes to differ, or `None` if it has not compared them.
    pub differed: Option<bool>,
    /// The key that names a leaf: the selected key, or else a key that differed, or else the first.
    pub key: Option<LeafKey>,
}

/// A key under a leaf.
#[derive(Clone, Debug, PartialEq)]
pub struct LeafKey {
    /// The key.
    pub name: String,
    /// Its versions at the two nodes.
    pub versions: [Vec<VersionFrame>; 2],
    /// The clocks or timestamps of these versions.
    pub stamps: [String; 2],
}

impl ShownNode {
    /// Returns the level, from 0 for the root.
    pub const fn level(&self) -> u8 {
        self.number.ilog2() as u8
    }

    /// Whether the two hashes differ.
    pub const fn differs(&self) -> bool {
        self.hashes[0] != self.hashes[1]
    }

    /// Whether this node lies on the path from the root to a leaf.
    pub const fn leads_to(&self, leaf: u32) -> bool {
        leaf >> (leaf.ilog2() - self.number.ilog2()) == self.number
    }
}

impl ShownTrees {
    /// Returns the present trees of the frame's selected range, or `None` if it has no range.
    pub fn new(lab: &Lab, frame: &ExchangeFrame, selected_key: &str) -> Option<Self> {
        let comparison = frame.trees.as_ref()?;
        let [one, other] = frame.ends;
        let ends = [one.min(other), one.max(other)];
        let depth = frame.depth;
        let range = comparison.range;
        let trees = trees_at(lab, ends, range, depth);
        let disks = ends.map(|end| node_view(lab, end).disk);
        let buckets = disks.map(|disk| disk.bucket_sizes(range, depth));
        let position = lab.key(selected_key).position();
        let compared = if frame.summary.is_some() { &comparison.nodes[..] } else { &[] };
        let leaf_key = |leaf: u32| {
            let bucket = trees[0].leaf_range(leaf)?;
            let is_equal =
                |key: &Key| frame.differing_keys.iter().all(|other| other.key != key.name());
            let keys = disks.iter().flat_map(|disk| disk.keys_in(bucket));
            let key = keys.min_by_key(|key| (key.name() != selected_key, is_equal(key)))?;
            let stamps = disks.map(|disk| {
                let versions = disk.get(key).into_iter().flat_map(Siblings::iter);
                let stamps =
                    versions.map(|version| stamp(version, lab.cluster().settings(), &|_| true));
                stamps.collect::<Vec<_>>().join("; ")
            });
            Some(LeafKey { name: key.name().to_owned(), versions: held_at(lab, ends, key), stamps })
        };
        let node = |number: u32| ShownNode {
            number,
            hashes: trees.each_ref().map(|tree| tree.hash(number)),
            key_counts: buckets.each_ref().map(|buckets| {
                let levels_below = u32::from(depth) - number.ilog2();
                let below = buckets.iter().filter(|bucket| bucket.leaf >> levels_below == number);
                below.map(|bucket| bucket.keys).sum()
            }),
            differed: compared
                .iter()
                .find(|node| node.number == number)
                .map(super::TreeNode::differs),
            key: leaf_key(number),
        };
        let selected_leaf = range.contains(position).then(|| trees[0].leaf_at(position));
        let mut nodes = vec![node(1)];
        let mut next = 0;
        while let Some(parent) = nodes.get(next).filter(|parent| parent.level() < depth) {
            if parent.level() < SMALL_TREE_DEPTH
                || parent.differed == Some(true)
                || selected_leaf.is_some_and(|leaf| parent.leads_to(leaf))
            {
                nodes.extend([2 * parent.number, 2 * parent.number + 1].map(node));
            }
            next += 1;
        }
        Some(Self {
            ends,
            depth,
            selected_leaf,
            nodes,
            difference: RangeDifference::of(lab, ends, range),
        })
    }

    /// Returns the roots.
    pub fn root(&self) -> &ShownNode {
        &self.nodes[0]
    }

    /// Returns the node with a number, if it is shown.
    pub fn node(&self, number: u32) -> Option<&ShownNode> {
        self.nodes.iter().find(|node| node.number == number)
    }
}

/// How far a write has come towards a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteProgress {
    /// The write is on its way.
    Coming,
    /// The write has reached the node, which still holds its version.
    Stored,
    /// The write has not reached the node, and is not on its way.
    Missed,
}

/// Returns how far a write has come, or `None` if the request is a read or something else has changed the node since.
pub fn write_progress(lab: &Lab, request: RequestId, node: NodeId) -> Option<WriteProgress> {
    let write = lab.observers.operation_log.get(request).filter(|record| record.is_write())?;
    let Some(dot) = write.dot else {
        return write.returned.is_none().then_some(WriteProgress::Coming);
    };
    let held = node_view(lab, node).disk.get(&write.key);
    if write.had_reached(node, u64::MAX) {
        let version = held?.iter().find(|version| version.dot == dot)?;
        let has_expired = version.value.is_none() && write.value.is_some();
        return (!has_expired).then_some(WriteProgress::Stored);
    }
    if held.is_some_and(|held| held.context().contains(dot)) {
        return None;
    }
    let is_coming = lab.in_flight().any(|flight| {
        flight.request == request
            && flight.kind == MessageKind::Write
            && flight.to == Endpoint::Node(node)
    });
    Some(if is_coming { WriteProgress::Coming } else { WriteProgress::Missed })
}
