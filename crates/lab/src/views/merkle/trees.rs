//! Comparison of two hash trees: the compared nodes, with the number of keys under each.

use ringside_sorted::SortedMap;
use ringside_store::merkle::Tree;
use ringside_store::{BucketSize, Disk, HashPair, Range};

use crate::observers::merkle::ExchangeRecord;
use crate::views::frame::{VersionFrame, version_frames};

/// The greatest depth of a tree that is drawn whole. Such a tree has eight leaves.
pub const SMALL_TREE_DEPTH: u8 = 3;
/// The maximum number of keys that are listed for a leaf.
const MAX_LEAF_KEYS: usize = 4;

/// The compared parts of both ends' trees of one range.
#[derive(Clone, Debug, PartialEq)]
pub struct TreesFrame {
    /// The index of the range among those of the exchange.
    pub index: usize,
    /// The depth of the trees: each has 2^depth leaves.
    pub depth: u8,
    /// The compared nodes in depth-first order, each before its children, clockwise. The nodes under an equal
    /// node were not compared.
    pub nodes: Vec<TreeNode>,
    /// In a tree of up to eight leaves, the nodes that were not compared, with their present hashes.
    pub other_nodes: Vec<TreeNode>,
    /// In a tree of up to eight leaves, the first keys of each leaf at each end. A larger tree has none.
    pub leaf_keys: Vec<[Vec<LeafKey>; 2]>,
}

/// A key under a leaf, as one node holds it now.
#[derive(Clone, Debug, PartialEq)]
pub struct LeafKey {
    /// The key.
    pub key: String,
    /// Its versions.
    pub versions: Vec<VersionFrame>,
}

/// A compared node of both trees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TreeNode {
    /// The number of the node: 1 is the root, and 2i and 2i + 1 are the children of i.
    pub number: u32,
    /// The level of the node, from 0 for the root.
    pub level: u8,
    /// The hash of the node at each end.
    pub hashes: [u64; 2],
    /// The hash of the node at each end now, which a repair or a write may have changed since the comparison.
    pub hashes_now: [u64; 2],
    /// The number of leaves under the node, or one for a leaf.
    pub leaves: u32,
    /// The number of keys under the node at each end.
    pub key_counts: [u32; 2],
}

/// The compared nodes by number, with the hash at each end.
pub(super) type Compared = SortedMap<u32, [u64; 2]>;

impl TreeNode {
    /// Whether the hashes of both ends differ.
    pub const fn differs(&self) -> bool {
        self.hashes[0] != self.hashes[1]
    }
}

impl TreesFrame {
    /// Builds the frame of one range from its compared nodes.
    pub(super) fn new(
        index: usize,
        depth: u8,
        compared: &Compared,
        holdings: [&[BucketSize]; 2],
        trees_now: [&Tree; 2],
        disks: [&Disk; 2],
    ) -> Self {
        let tree_node = |number: u32| {
            let level = level(number);
            let below = depth.saturating_sub(level);
            let key_counts = holdings.map(|held| {
                held.iter()
                    .filter(|bucket| bucket.leaf >> below == number)
                    .map(|bucket| bucket.keys)
                    .sum()
            });
            let hashes_now = trees_now.map(|tree| tree.hash(number));
            let hashes = compared.get(&number).copied().unwrap_or(hashes_now);
            TreeNode { number, level, hashes, hashes_now, leaves: 1 << below, key_counts }
        };
        let mut nodes = Vec::with_capacity(compared.len());
        let mut waiting = vec![1_u32];
        while let Some(node) = waiting.pop() {
            if compared.contains_key(&node) {
                nodes.push(tree_node(node));
                waiting.extend([node.saturating_mul(2).saturating_add(1), node.saturating_mul(2)]);
            }
        }
        let leaves = if depth <= SMALL_TREE_DEPTH { 1 << depth..2 << depth } else { 0..0 };
        let others = (1..leaves.end).filter(|node| !compared.contains_key(node));
        let leaf_keys =
            leaves.map(|leaf| disks.map(|disk| keys_in(disk, trees_now[0].leaf_range(leaf))));
        Self {
            index,
            depth,
            nodes,
            other_nodes: others.map(tree_node).collect(),
            leaf_keys: leaf_keys.collect(),
        }
    }
}

fn keys_in(disk: &Disk, bucket: Option<Range>) -> Vec<LeafKey> {
    let keys = bucket.into_iter().flat_map(|bucket| disk.keys_in(bucket)).take(MAX_LEAF_KEYS);
    keys.filter_map(|key| {
        Some(LeafKey { key: key.name().to_owned(), versions: version_frames(disk.get(key)?) })
    })
    .collect()
}

/// Returns the level of a node, from 0 for the root.
const fn level(node: u32) -> u8 {
    (node | 1).ilog2() as u8
}

impl ExchangeRecord {
    /// Returns the compared nodes of a range.
    pub(super) fn compared(&self, range: Range) -> Compared {
        let mut compared = Compared::new();
        for comparison in &self.hash_comparisons {
            let is_first = comparison.by == self.header.ends[0];
            for pair in comparison.pairs.iter().filter(|pair| pair.range == range) {
                let HashPair { node, mine, theirs, .. } = *pair;
                let hashes = if is_first { [mine, theirs] } else { [theirs, mine] };
                compared.entry(node).or_insert(hashes);
            }
        }
        compared
    }
}

/// Compares two trees from the roots down, as an exchange does.
pub(super) fn compare(trees: [&Tree; 2], depth: u8) -> Compared {
    let mut compared = Compared::new();
    let mut waiting = vec![1];
    while let Some(node) = waiting.pop() {
        let hashes = trees.map(|tree| tree.hash(node));
        compared.insert(node, hashes);
        if hashes[0] != hashes[1] && level(node) < depth {
            waiting.extend([2 * node, 2 * node + 1]);
        }
    }
    compared
}
