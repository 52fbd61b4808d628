//! Comparison of two hash trees: the compared nodes, with the number of keys under each.

use ringside_sorted::SortedMap;
use ringside_store::merkle::Tree;
use ringside_store::{BucketSize, HashPair, Range};

use crate::observers::merkle::ExchangeRecord;

/// The greatest depth of a tree that is drawn whole. Such a tree has eight leaves.
pub const SMALL_TREE_DEPTH: u8 = 3;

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
    /// The range.
    pub range: Range,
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
        range: Range,
    ) -> Self {
        let tree_node = |number: u32, hashes: [u64; 2]| {
            let level = level(number);
            let below = depth.saturating_sub(level);
            let key_counts = holdings.map(|held| {
                held.iter()
                    .filter(|bucket| bucket.leaf >> below == number)
                    .map(|bucket| bucket.keys)
                    .sum()
            });
            TreeNode { number, level, hashes, leaves: 1 << below, key_counts }
        };
        let mut nodes = Vec::with_capacity(compared.len());
        let mut waiting = vec![1_u32];
        while let Some(node) = waiting.pop() {
            if let Some(hashes) = compared.get(&node) {
                nodes.push(tree_node(node, *hashes));
                waiting.extend([node.saturating_mul(2).saturating_add(1), node.saturating_mul(2)]);
            }
        }
        Self { index, depth, nodes, range }
    }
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
