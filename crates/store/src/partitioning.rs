//! Division of the ring among the nodes. A token is a position on the ring that belongs to a node. The node owns the
//! arc that ends at the token.
//!
//! Tokens are placed at random, at the ends of equal partitions (both from section 6.2 of the Dynamo paper), or at
//! positions that the caller gives.

use serde::{Deserialize, Serialize};
use twox_hash::XxHash3_64;

use crate::{NodeId, Position, Ring, Token};

/// A strategy to divide the ring among the nodes (DeCandia et al., SOSP 2007, section 6.2).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Partitioning {
    /// Strategy 1: each node takes tokens at random positions, which split the existing arcs.
    RandomTokens {
        /// The number of tokens of each node.
        tokens: u16,
    },
    /// Strategy 3: the ring is divided into Q equal partitions that never change. If there are S nodes, each node owns
    /// about Q/S partitions.
    EqualPartitions {
        /// Q, the number of partitions, from 1 to [`PARTITIONS_MAX`](Partitioning::PARTITIONS_MAX).
        partitions: u32,
    },
    /// One token for each node, at an explicit position, as in worked examples.
    PlacedTokens {
        /// The position of each node's token, indexed by node number. A node without an entry takes a random position.
        positions: Vec<Position>,
    },
    /// Another strategy plus extra tokens. If a worked example names a key's replicas, extra tokens put the key
    /// on those nodes.
    WithExtraTokens {
        /// The strategy of the other tokens.
        base: Box<Partitioning>,
        /// The extra tokens. Each token applies only while its node is on the ring.
        extra: Vec<(NodeId, Position)>,
    },
    /// Strategy 1 for unequal machines (section 4.2): a larger node takes a multiple of the random tokens.
    WeightedTokens {
        /// The number of tokens of a node with weight 1.
        tokens: u16,
        /// The weight of each node, indexed by node number. A node without an entry has weight 1.
        weights: Vec<u16>,
    },
}

impl Partitioning {
    /// The largest number of equal partitions.
    pub const PARTITIONS_MAX: u32 = 4_096;

    /// Creates the ring of a set of nodes. The ring depends only on the strategy and on that set. So two nodes that
    /// know the same members compute the same ring, in whatever order they learned of the members.
    ///
    /// The number of equal partitions is clamped to `1..=PARTITIONS_MAX`.
    pub fn ring(&self, nodes: impl IntoIterator<Item = NodeId>) -> Ring {
        self.ring_of(nodes.into_iter().collect())
    }

    /// The body of [`Self::ring`]. It takes a `Vec`, so that it is not generic and can call itself for a `base`
    /// strategy.
    fn ring_of(&self, nodes: Vec<NodeId>) -> Ring {
        match self {
            Self::WithExtraTokens { base, extra } => Ring::assemble(nodes, |nodes| {
                let mut tokens = base.ring_of(nodes.to_vec()).tokens().to_vec();
                for &(node, position) in extra.iter().filter(|(node, _)| nodes.contains(node)) {
                    let ordinal = tokens.iter().filter(|token| token.node == node).count() as u16;
                    tokens.push(Token { position, node, ordinal });
                }
                tokens
            }),
            Self::RandomTokens { tokens } => Ring::new(nodes, *tokens),
            Self::WeightedTokens { tokens, weights } => Ring::with_random_tokens(nodes, &|node| {
                tokens.saturating_mul(weights.get(node.index()).copied().unwrap_or(1))
            }),
            Self::EqualPartitions { partitions } => {
                let partitions = (*partitions).clamp(1, Self::PARTITIONS_MAX);
                Ring::assemble(nodes, |nodes| equal_partitions(nodes, partitions))
            }
            Self::PlacedTokens { positions } => Ring::assemble(nodes, |nodes| {
                let token = |&node: &NodeId| {
                    let explicit = positions.get(node.index()).copied();
                    let position = explicit.unwrap_or_else(|| Token::random_position(node, 0));
                    Token { position, node, ordinal: 0 }
                };
                nodes.iter().map(token).collect()
            }),
        }
    }
}

/// The desired minimum number of other partitions between two partitions of the same owner. With a spacing of two, any
/// three consecutive partitions have three different owners. This balances the load for N = 3, because a preference
/// list then never has to skip a partition whose owner is already in the list.
const SPACING: usize = 2;

/// Divides the ring into equal partitions, and returns a token at the end of each partition, in clockwise order.
fn equal_partitions(nodes: &[NodeId], partition_count: u32) -> Vec<Token> {
    let owners = assign_owners(nodes, partition_count as usize);
    // The number of tokens that each node has so far, which is also the ordinal of its next token.
    let mut token_counts = vec![0; nodes.len()];
    let tokens = (0_u32..).zip(owners).map(|(partition, owner)| {
        let ordinal = token_counts[owner];
        token_counts[owner] += 1;
        Token { position: last_position(partition, partition_count), node: nodes[owner], ordinal }
    });
    tokens.collect()
}

/// Returns a partition's last position, if the ring's 2^64 positions are divided into `partition_count` equal parts.
const fn last_position(partition: u32, partition_count: u32) -> Position {
    let end = ((partition as u128 + 1) << 64) / partition_count as u128;
    (end - 1) as Position
}

/// Returns each partition's owner, as an index into `nodes`.
///
/// Each pair of a node and a partition gets a pseudo-random rank, which depends only on that node and that partition.
/// The pairs are tried greedily, lowest rank first. When a node joins or leaves, all other pairs keep their ranks, so
/// the assignment changes little.
///
/// Measured with up to 30 nodes and at least 8 partitions per node, a join or a leave moved about twice the necessary
/// number of partitions, and always less than three times that number. With 100 nodes and 10 partitions per node, the
/// factor was up to five.
fn assign_owners(nodes: &[NodeId], partition_count: usize) -> Vec<usize> {
    if nodes.is_empty() {
        return Vec::new();
    }
    let mut assignment = Assignment::new(nodes.len(), partition_count);
    let pairs = ranked_pairs(nodes, partition_count);
    // Use a smaller spacing if there are few nodes. Three nodes with a spacing of two could only repeat one pattern,
    // such as A B C A B C, and a fourth node would then change the owners all around the ring.
    let spacing = SPACING.min((nodes.len() - 1) / 2).min(partition_count - 1);
    // The second pass ignores the spacing, so that the partitions left over from the first pass get an owner too.
    for spacing in [spacing, 0] {
        for &(node, partition) in &pairs {
            if assignment.unowned_count == 0 {
                break;
            }
            assignment.try_assign(node, partition, spacing);
        }
    }
    debug_assert_eq!(
        assignment.unowned_count,
        0,
        "every partition must have an owner, but some of {partition_count} have none among {} nodes",
        nodes.len()
    );
    assignment.fix_spacing(spacing);
    assignment.owners
}

/// Lists all pairs of a node's index and a partition, sorted by their pseudo-random rank, lowest first.
fn ranked_pairs(nodes: &[NodeId], partition_count: usize) -> Vec<(usize, usize)> {
    let mut packed_pairs = Vec::with_capacity(nodes.len() * partition_count);
    for (index, node) in nodes.iter().enumerate() {
        let mut seed_bytes = *b"ringside partitions ..";
        // Overwrite the trailing `..` with the node's ID, so that each node gets its own sequence of ranks.
        seed_bytes[20..].copy_from_slice(&node.0.to_le_bytes());
        let mut ranks = Ranks(XxHash3_64::oneshot(&seed_bytes));
        // Pack the rank (bits 32 to 63), the node's index (bits 16 to 31) and the partition (bits 0 to 15) into one
        // number, which sorts several times faster than a tuple. If ranks tie, the node that is listed first wins.
        packed_pairs.extend((0..partition_count).map(|partition| {
            (ranks.next() & (u64::MAX << 32)) | (index as u64) << 16 | partition as u64
        }));
    }
    packed_pairs.sort_unstable();
    packed_pairs
        .into_iter()
        .map(|packed_pair| {
            (usize::from((packed_pair >> 16) as u16), usize::from(packed_pair as u16))
        })
        .collect()
}

/// Generates a node's random rank for each partition in turn, using `SplitMix64` (Steele et al., OOPSLA 2014).
struct Ranks(u64);

impl Ranks {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }
}

/// The state of an assignment of partitions to nodes.
struct Assignment {
    /// The index of each partition's owner, or [`UNOWNED`].
    owners: Vec<usize>,
    /// The number of partitions that each node owns so far.
    owned_counts: Vec<usize>,
    /// The minimum number of partitions for each node: all partitions divided by the number of nodes, rounded down.
    min_per_node: usize,
    /// The number of nodes that may still get one partition more than `min_per_node`.
    extra_partitions_left: usize,
    unowned_count: usize,
}

/// The owner of a partition that is not assigned yet.
const UNOWNED: usize = usize::MAX;

impl Assignment {
    fn new(node_count: usize, partition_count: usize) -> Self {
        Self {
            owners: vec![UNOWNED; partition_count],
            owned_counts: vec![0; node_count],
            min_per_node: partition_count / node_count,
            extra_partitions_left: partition_count % node_count,
            unowned_count: partition_count,
        }
    }

    /// Assigns the partition to the node, but only if the partition has no owner, the node may take another partition,
    /// and the node owns none of the `spacing` partitions on either side.
    fn try_assign(&mut self, node: usize, partition: usize, spacing: usize) {
        let count = self.owned_counts[node];
        let has_room = count < self.min_per_node
            || (count == self.min_per_node && self.extra_partitions_left > 0);
        if self.owners[partition] != UNOWNED
            || !has_room
            || self.owns_partition_near(node, partition, spacing)
        {
            return;
        }
        self.extra_partitions_left -= usize::from(count == self.min_per_node);
        self.owned_counts[node] += 1;
        self.owners[partition] = node;
        self.unowned_count -= 1;
    }

    /// Fixes the few partitions that are within `spacing` of another partition of the same owner. For each such
    /// partition, this tries to swap owners with the following partitions in turn, and keeps the first swap that leaves
    /// both partitions correctly spaced.
    fn fix_spacing(&mut self, spacing: usize) {
        let partition_count = self.owners.len();
        for partition in 0..partition_count {
            if !self.owns_partition_near(self.owners[partition], partition, spacing) {
                continue;
            }
            for distance in 1..partition_count {
                let other = (partition + distance) % partition_count;
                self.owners.swap(partition, other);
                let is_crowded = |at: usize| self.owns_partition_near(self.owners[at], at, spacing);
                if !is_crowded(partition) && !is_crowded(other) {
                    break;
                }
                // The swap did not help, so undo it.
                self.owners.swap(partition, other);
            }
        }
    }

    /// Whether the node owns any of the `spacing` partitions on either side of `partition`.
    fn owns_partition_near(&self, node: usize, partition: usize, spacing: usize) -> bool {
        let partition_count = self.owners.len();
        (1..=spacing).any(|distance| {
            let neighbours = [
                (partition + distance) % partition_count,
                (partition + partition_count - distance) % partition_count,
            ];
            neighbours.iter().any(|&neighbour| self.owners[neighbour] == node)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    fn ring(nodes: impl IntoIterator<Item = u16>, partitions: u32) -> Ring {
        Partitioning::EqualPartitions { partitions }.ring(nodes.into_iter().map(NodeId))
    }

    /// The number of partitions that have different owners in two rings.
    fn moved(one: &Ring, other: &Ring) -> u32 {
        let both = one.tokens().iter().zip(other.tokens());
        both.filter(|(one, other)| one.node != other.node).count() as u32
    }

    proptest! {
        #[test]
        fn partitions_are_equal_and_evenly_shared(
            nodes in prop::collection::btree_set(any::<u16>(), 1..20),
            partitions in 1..300_u32,
        ) {
            let ring = ring(nodes.iter().copied(), partitions);
            prop_assert_eq!(ring.tokens().len() as u32, partitions);
            prop_assert!(ring.tokens().is_sorted());
            prop_assert_eq!(ring.tokens().last().map(|token| token.position), Some(u64::MAX));
            let width = (1_u128 << 64) / u128::from(partitions);
            for (range, _) in ring.arcs(1) {
                prop_assert!(range.width() - width <= 1);
            }
            let mut counts: BTreeMap<NodeId, u16> =
                nodes.iter().map(|&node| (NodeId(node), 0)).collect();
            for token in ring.tokens() {
                let count = counts.entry(token.node).or_default();
                prop_assert_eq!(token.ordinal, *count);
                *count += 1;
            }
            let most = counts.values().max();
            let least = counts.values().min();
            prop_assert!(most.zip(least).is_some_and(|(most, least)| most - least <= 1));
        }

        #[test]
        fn the_ring_depends_on_the_set_of_nodes_alone(
            names in prop::collection::vec(0..30_u16, 1..40).prop_shuffle(),
            partitions in 1..100_u32,
        ) {
            let mut sorted = names.clone();
            sorted.sort_unstable();
            sorted.dedup();
            prop_assert_eq!(ring(names, partitions), ring(sorted, partitions));
        }

        #[test]
        fn any_numbers_make_a_ring(nodes in 0..4_u16, partitions: u32, tokens in 0..50_u16) {
            let ring = ring(0..nodes, partitions);
            prop_assert_eq!(ring.tokens().is_empty(), nodes == 0);
            prop_assert!(ring.tokens().len() as u32 <= Partitioning::PARTITIONS_MAX);
            let random = Partitioning::RandomTokens { tokens }.ring((0..nodes).map(NodeId));
            prop_assert_eq!(random, Ring::new((0..nodes).map(NodeId), tokens));
        }
    }

    #[test]
    fn placed_tokens_lie_where_they_are_put_and_others_at_random() {
        let placed = Partitioning::PlacedTokens { positions: vec![100, 300, 500] };
        let ring = placed.ring([3, 1, 0].map(NodeId));
        let positions: Vec<(u16, Position)> =
            ring.tokens().iter().map(|token| (token.node.0, token.position)).collect();
        let random = Ring::new([NodeId(3)], 1).tokens()[0].position;
        assert_eq!(positions, [(0, 100), (1, 300), (3, random)]);
    }

    /// The least that a change of one node among `nodes` moves is Q / `nodes`.
    #[test]
    fn a_join_or_leave_moves_at_most_three_times_the_minimum() {
        for (nodes, partitions) in [(3, 64), (5, 128), (10, 256), (16, 256), (30, 256), (30, 1_024)]
        {
            let whole = ring(0..nodes, partitions);
            let most = 3 * partitions / u32::from(nodes);
            for leaver in 0..nodes {
                let left = ring((0..nodes).filter(|&node| node != leaver), partitions);
                let moved = moved(&whole, &left);
                assert!(moved <= most, "{nodes} nodes lose {leaver}: {moved} of {partitions} move");
            }
        }
    }

    #[test]
    fn neighbouring_partitions_have_different_owners() {
        for (nodes, partitions) in [(5, 128), (10, 256), (30, 1_024), (100, 1_024)] {
            let ring = ring(0..nodes, partitions);
            let owners: Vec<NodeId> = ring.tokens().iter().map(|token| token.node).collect();
            let crowded = owners.windows(3).filter(|w| w[0] == w[1] || w[0] == w[2]).count();
            assert_eq!(crowded, 0, "{nodes} nodes, {partitions} parts");
        }
    }

    /// Figure 8 of the paper: at S = 30 and N = 3, strategy 3 is the best balanced.
    #[test]
    fn equal_partitions_balance_better_than_random_tokens() {
        let nodes = || (0..30).map(NodeId);
        let best = [1, 8, 32, 128].map(|tokens| {
            Partitioning::RandomTokens { tokens }.ring(nodes()).load_balance_efficiency(3)
        });
        for partitions in [128, 256, 1_024, 4_096] {
            let efficiency = ring(0..30, partitions).load_balance_efficiency(3);
            // The only imbalance left is that nodes differ by one partition.
            let whole = f64::from(partitions) / 30.0;
            assert!(efficiency > whole / whole.ceil() - 0.01, "{partitions}: {efficiency}");
            let fewer = [1, 8, 32, 128].iter().zip(best).filter(|&(&t, _)| 30 * t <= partitions);
            for (tokens, random) in fewer {
                assert!(
                    efficiency > random,
                    "{tokens} tokens: {random}, {partitions}: {efficiency}"
                );
            }
        }
    }
}
