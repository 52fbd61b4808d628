//! Consistent hashing: which nodes hold which key.

use std::sync::Arc;

use serde::Serialize;
use smallvec::SmallVec;
use twox_hash::XxHash3_64;

use crate::placement::{Placement, Vacancies};
use crate::{NodeId, Position, Range};

/// A token: one of the positions that a node takes on the ring, also called a virtual node.
///
/// A token owns the arc of the ring that begins just after the preceding token and ends at the token's own position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Token {
    /// The token's position on the ring.
    pub position: Position,
    /// The node that the token belongs to.
    pub node: NodeId,
    /// The token's number among the tokens of its node, starting at zero.
    pub ordinal: u16,
}

impl Token {
    /// Returns the pseudo-random position of a node's token, which is a hash of the node's ID and the token's ordinal.
    pub(crate) fn random_position(node: NodeId, ordinal: u16) -> Position {
        let mut hash_input = *b"ringside token ....";
        // Overwrite the four dots with the node's ID and the ordinal.
        hash_input[15..17].copy_from_slice(&node.0.to_le_bytes());
        hash_input[17..19].copy_from_slice(&ordinal.to_le_bytes());
        XxHash3_64::oneshot(&hash_input)
    }
}

/// The nodes that are responsible for a key, in the order in which a clockwise walk from the key's position meets them.
pub type PreferenceList = SmallVec<NodeId, 5>;

/// The ring of Dynamo (DeCandia et al., SOSP 2007, section 4.2).
///
/// ```text
///          A1
///      C0      B0      B1 is token 1 of node B. To find the replicas of a key, walk clockwise
///    key               from its position, and take the first N distinct nodes: here C, A, B.
///      B1      A0
///          C1
/// ```
///
/// A ring can have a [`Placement`], a policy that spreads replicas over data centres and racks. The walk then skips
/// the nodes that the policy rejects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ring {
    /// All tokens, sorted by position.
    tokens: Vec<Token>,
    /// All nodes, sorted by ID.
    nodes: Vec<NodeId>,
    placement_policy: Option<RingPlacement>,
}

/// A placement policy, with data that is precomputed for one ring.
#[derive(Clone, Debug, PartialEq, Eq)]
struct RingPlacement {
    placement: Arc<Placement>,
    /// The number of replicas to choose in each data centre, if all nodes of the ring are eligible.
    vacancies: Vacancies,
}

impl Ring {
    /// Creates a ring on which each node has `tokens_per_node` tokens at pseudo-random positions. This is strategy 1 in
    /// section 6.2 of the Dynamo paper. For other strategies, see [`Partitioning`](crate::Partitioning).
    ///
    /// The order of `nodes` does not matter, and a node's tokens do not depend on the other nodes.
    pub fn new(nodes: impl IntoIterator<Item = NodeId>, tokens_per_node: u16) -> Self {
        Self::with_random_tokens(nodes.into_iter().collect(), &|_| tokens_per_node)
    }

    /// Like [`Self::new`], but each node has its own number of tokens.
    pub(crate) fn with_random_tokens(nodes: Vec<NodeId>, count: &dyn Fn(NodeId) -> u16) -> Self {
        Self::assemble(nodes, |nodes| {
            let tokens = nodes.iter().flat_map(|&node| {
                (0..count(node)).map(move |ordinal| {
                    let position = Token::random_position(node, ordinal);
                    Token { position, node, ordinal }
                })
            });
            tokens.collect()
        })
    }

    /// Creates a ring with the tokens that `create_tokens` returns. `create_tokens` receives the nodes sorted by ID and
    /// without duplicates.
    pub(crate) fn assemble(
        nodes: impl IntoIterator<Item = NodeId>,
        create_tokens: impl FnOnce(&[NodeId]) -> Vec<Token>,
    ) -> Self {
        let mut nodes: Vec<NodeId> = nodes.into_iter().collect();
        ringside_sorted::sort_by(&mut nodes, Ord::cmp);
        nodes.dedup();
        let mut tokens = create_tokens(&nodes);
        ringside_sorted::sort_by(&mut tokens, Ord::cmp);
        Self { tokens, nodes, placement_policy: None }
    }

    /// Sets the policy that spreads replicas over data centres and racks. With `None`, the replicas of a key are simply
    /// the first N distinct nodes clockwise from the key.
    #[must_use]
    pub fn with_placement(self, placement: Option<Arc<Placement>>) -> Self {
        let placement_policy = placement.map(|placement| {
            let vacancies = placement.vacancies(&self.nodes);
            RingPlacement { placement, vacancies }
        });
        Self { placement_policy, ..self }
    }

    /// Returns the policy that spreads replicas over data centres and racks, if the ring has one.
    pub fn placement(&self) -> Option<&Placement> {
        self.placement_policy.as_ref().map(|placement_policy| &*placement_policy.placement)
    }

    /// Returns the first `n` distinct nodes on the walk clockwise from a position, or all nodes if
    /// there are fewer.
    ///
    /// With a placement, these are the first `n` replicas that the placement chooses. If `n` exceeds the number of
    /// replicas that the placement asks for, the list is filled up with the remaining nodes in clockwise order.
    pub fn preference_list(&self, position: Position, n: u16) -> PreferenceList {
        self.preference_list_from(self.token_index_at_or_after(position), n)
    }

    /// Returns the first `count` distinct nodes that satisfy `is_eligible` on the walk clockwise from a
    /// position, or all such nodes if there are fewer. `is_eligible` is called at most once for each node.
    ///
    /// With a placement, these are the replicas that the placement would choose if only the eligible nodes existed.
    pub fn walk(
        &self,
        position: Position,
        mut is_eligible: impl FnMut(NodeId) -> bool,
        count: usize,
    ) -> PreferenceList {
        let start = self.token_index_at_or_after(position);
        if let Some(RingPlacement { placement, vacancies }) = &self.placement_policy {
            let eligible: Vec<NodeId> =
                self.nodes.iter().copied().filter(|node| is_eligible(*node)).collect();
            let all_eligible = eligible.len() == self.nodes.len();
            let vacancies =
                if all_eligible { vacancies.clone() } else { placement.vacancies(&eligible) };
            return self.place_replicas(start, placement, &eligible, vacancies, count);
        }
        let mut list = PreferenceList::new();
        let mut ineligible: SmallVec<NodeId, 16> = SmallVec::new();
        for token in self.tokens_from(start) {
            if list.len() == count || list.len() + ineligible.len() == self.nodes.len() {
                break;
            }
            if !list.contains(&token.node) && !ineligible.contains(&token.node) {
                if is_eligible(token.node) {
                    list.push(token.node);
                } else {
                    ineligible.push(token.node);
                }
            }
        }
        list
    }

    /// Returns the arc (a [`Range`] of positions) that contains a position, or `None` if the ring has no tokens.
    pub fn arc_of(&self, position: Position) -> Option<Range> {
        let index = self.token_index_at_or_after(position);
        self.arc(if index == self.tokens.len() { 0 } else { index })
    }

    /// Lists the arcs, clockwise from position zero, each with the preference list of the keys in that arc. If several
    /// tokens have the same position, only the first of them owns an arc.
    pub fn arcs(&self, n: u16) -> Vec<(Range, PreferenceList)> {
        let owns_arc = |index: &usize| {
            *index == 0 || self.tokens[index - 1].position != self.tokens[*index].position
        };
        let owner_indices = (0..self.tokens.len()).filter(owns_arc);
        owner_indices
            .filter_map(|index| Some((self.arc(index)?, self.preference_list_from(index, n))))
            .collect()
    }

    /// Lists the arcs that a node replicates, clockwise from position zero.
    pub(crate) fn arcs_replicated_by(&self, node: NodeId, n: u16) -> impl Iterator<Item = Range> {
        let replicated_arcs =
            self.arcs(n).into_iter().filter(move |(_, list)| list.contains(&node));
        replicated_arcs.map(|(arc, _)| arc)
    }

    /// Returns each node's share: the fraction of the ring, from 0 to 1, for which the node is one of the `n` replicas.
    pub fn shares(&self, n: u16) -> Vec<(NodeId, f64)> {
        let mut widths = vec![0_u128; self.nodes.len()];
        for (arc, list) in self.arcs(n) {
            for node in list {
                if let Ok(index) = self.nodes.binary_search(&node) {
                    widths[index] += arc.width();
                }
            }
        }
        let ring_size = (1_u128 << 64) as f64;
        self.nodes
            .iter()
            .zip(widths)
            .map(|(&node, width)| (node, width as f64 / ring_size))
            .collect()
    }

    /// Returns the mean of the nodes' shares divided by the largest share (Dynamo, section 6.2). A perfectly balanced
    /// ring gives 1, and so does an empty ring.
    pub fn load_balance_efficiency(&self, n: u16) -> f64 {
        let shares = self.shares(n);
        let max_share = shares.iter().map(|&(_, share)| share).fold(0.0, f64::max);
        let sum: f64 = shares.iter().map(|&(_, share)| share).sum();
        if max_share > 0.0 { sum / shares.len() as f64 / max_share } else { 1.0 }
    }

    /// Returns the index of the first token at or after a position, or the number of tokens if there is no such
    /// token.
    fn token_index_at_or_after(&self, position: Position) -> usize {
        self.tokens.partition_point(|token| token.position < position)
    }

    /// Iterates over all tokens in clockwise order, starting with the token at index `start`.
    fn tokens_from(&self, start: usize) -> impl Iterator<Item = &Token> {
        self.tokens[start..].iter().chain(&self.tokens[..start])
    }

    /// Returns the preference list for a walk that starts with the token at index `start`.
    fn preference_list_from(&self, start: usize, n: u16) -> PreferenceList {
        if let Some(RingPlacement { placement, vacancies }) = &self.placement_policy {
            let nodes = &self.nodes;
            let vacancies = vacancies.clone();
            return self.place_replicas(start, placement, nodes, vacancies, usize::from(n));
        }
        self.next_distinct_nodes(start, n)
    }

    /// Walks clockwise from the token at index `start`,
    /// and returns the first `n` different nodes.
    fn next_distinct_nodes(&self, start: usize, n: u16) -> PreferenceList {
        let count = self.nodes.len().min(usize::from(n));
        let mut list = PreferenceList::new();
        for token in self.tokens_from(start) {
            if list.len() == count {
                break;
            }
            if !list.contains(&token.node) {
                list.push(token.node);
            }
        }
        list
    }

    /// Walks the ring from the token at index `start`, and returns the first `count` replicas that `placement` chooses
    /// among the nodes in `eligible`, which must be sorted. `vacancies` says how many replicas each data centre still
    /// needs, and must have been computed for `eligible`.
    fn place_replicas(
        &self,
        start: usize,
        placement: &Placement,
        eligible: &[NodeId],
        mut vacancies: Vacancies,
        count: usize,
    ) -> PreferenceList {
        let mut list = PreferenceList::new();
        for token in self.tokens_from(start) {
            if list.len() == count || vacancies.iter().all(|vacancy| vacancy.replicas == 0) {
                break;
            }
            let is_candidate =
                !list.contains(&token.node) && eligible.binary_search(&token.node).is_ok();
            if is_candidate && placement.try_fill_vacancy(token.node, &list, &mut vacancies) {
                list.push(token.node);
            }
        }
        if count <= usize::from(placement.n()) {
            return list;
        }
        // The caller wants more nodes than the placement chooses, so fill up with the other eligible nodes.
        for token in self.tokens_from(start) {
            if list.len() == count.min(eligible.len()) {
                break;
            }
            if !list.contains(&token.node) && eligible.binary_search(&token.node).is_ok() {
                list.push(token.node);
            }
        }
        list
    }

    /// Returns the arc that the token at `index` owns, or `None` if there is no such token. If the ring has only one
    /// token, the arc is the whole ring.
    fn arc(&self, index: usize) -> Option<Range> {
        let end = self.tokens.get(index)?.position;
        let previous = if index == 0 { self.tokens.last() } else { self.tokens.get(index - 1) };
        previous.map(|previous| Range { start: previous.position, end })
    }

    /// Returns all tokens, clockwise from position zero.
    pub fn tokens(&self) -> &[Token] {
        &self.tokens
    }

    /// Returns the nodes, sorted by id.
    pub fn nodes(&self) -> &[NodeId] {
        &self.nodes
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn ring(nodes: u16, tokens_per_node: u16) -> Ring {
        Ring::new((0..nodes).map(NodeId), tokens_per_node)
    }

    /// Walks the whole circle by distance, without search or sorted order.
    fn brute_force(ring: &Ring, position: Position, n: usize) -> Vec<NodeId> {
        let mut nearest: Vec<(u64, NodeId)> = Vec::new();
        for &node in ring.nodes() {
            let own = ring.tokens().iter().filter(|token| token.node == node);
            let distance = own.map(|token| token.position.wrapping_sub(position)).min();
            nearest.extend(distance.map(|distance| (distance, node)));
        }
        nearest.sort_unstable();
        nearest.into_iter().take(n).map(|(_, node)| node).collect()
    }

    proptest! {
        #[test]
        fn preference_lists_agree_with_brute_force(
            nodes in 1..12_u16,
            tokens in 1..20_u16,
            n in 1..8_u16,
            position: u64,
        ) {
            let ring = ring(nodes, tokens);
            let list = ring.preference_list(position, n);
            prop_assert_eq!(list.to_vec(), brute_force(&ring, position, usize::from(n)));
        }

        #[test]
        fn a_walk_agrees_with_filtering_the_whole_circle(
            nodes in 1..12_u16,
            tokens in 0..12_u16,
            fitting: u16,
            wanted in 0..8_usize,
            position: u64,
        ) {
            let ring = ring(nodes, tokens);
            let fits = |node: NodeId| fitting >> node.0 & 1 == 1;
            let mut tested = Vec::new();
            let list = ring.walk(position, |node| { tested.push(node); fits(node) }, wanted);
            let all = brute_force(&ring, position, usize::MAX);
            let expected: Vec<NodeId> = all.iter().copied().filter(|&n| fits(n)).take(wanted).collect();
            prop_assert_eq!(list.to_vec(), expected);
            prop_assert!(all.starts_with(&tested), "each node is tested once, in order");
        }

        #[test]
        fn arcs_cover_the_ring_and_have_the_right_lists(
            nodes in 1..10_u16,
            tokens in 1..10_u16,
            n in 1..6_u16,
            position: u64,
        ) {
            let ring = ring(nodes, tokens);
            let arcs = ring.arcs(n);
            prop_assert_eq!(arcs.iter().map(|(range, _)| range.width()).sum::<u128>(), 1 << 64);
            let holding: Vec<_> = arcs.iter().filter(|(range, _)| range.contains(position)).collect();
            prop_assert_eq!(holding.len(), 1);
            prop_assert_eq!(Some(holding[0].0), ring.arc_of(position));
            prop_assert_eq!(&holding[0].1, &ring.preference_list(position, n));
        }

        #[test]
        fn shares_add_up_to_the_replicas(nodes in 1..10_u16, tokens in 1..10_u16, n in 1..6_u16) {
            let ring = ring(nodes, tokens);
            let shares = ring.shares(n);
            prop_assert!(shares.iter().map(|(node, _)| node).eq(ring.nodes()));
            let sum: f64 = shares.iter().map(|(_, share)| share).sum();
            prop_assert!((sum - f64::from(n.min(nodes))).abs() < 1e-9);
            let efficiency = ring.load_balance_efficiency(n);
            prop_assert!(efficiency > 0.0 && efficiency <= 1.0 + 1e-9);
            prop_assert!(n < nodes || efficiency > 1.0 - 1e-9, "all nodes hold all keys");
        }

        #[test]
        fn a_token_owns_its_own_position(nodes in 1..8_u16, tokens in 1..8_u16, pick: prop::sample::Index) {
            let ring = ring(nodes, tokens);
            let token = ring.tokens()[pick.index(ring.tokens().len())];
            prop_assert_eq!(ring.preference_list(token.position, 1)[0], token.node);
        }

        #[test]
        fn a_longer_list_begins_with_the_shorter(nodes in 2..10_u16, n in 1..9_u16, position: u64) {
            let ring = ring(nodes, 8);
            let short = ring.preference_list(position, n);
            let long = ring.preference_list(position, n + 1);
            prop_assert!(long.starts_with(&short));
        }

        /// The naive model of a data centre: first the nearest node of each rack, and then, if the
        /// racks were too few, the nearest of the others.
        #[test]
        fn replicas_are_placed_by_data_centre_and_rack(
            nodes in 1..12_u16,
            replicas in prop::collection::vec(1..5_u16, 1..4),
            racks in prop::collection::vec(0..3_u16, 0..12),
            up: u16,
            position: u64,
        ) {
            let placement = Placement { replicas, racks };
            let ring = ring(nodes, 6).with_placement(Some(Arc::new(placement.clone())));
            let around = brute_force(&ring, position, usize::MAX);
            let expected = |is_up: &dyn Fn(NodeId) -> bool| {
                let mut expected = Vec::new();
                for (centre, &wanted) in (0..).zip(&placement.replicas) {
                    let own = around.iter().copied().filter(|node| is_up(*node));
                    let mut left: Vec<NodeId> = own.filter(|node| placement.centre(*node) == centre).collect();
                    let mut taken: Vec<NodeId> = Vec::new();
                    for new_racks in [true, false] {
                        for node in std::mem::take(&mut left) {
                            let rack = placement.rack(node);
                            let is_used = rack.is_some() && taken.iter().any(|node| placement.rack(*node) == rack);
                            if taken.len() < usize::from(wanted) && !(new_racks && is_used) {
                                taken.push(node);
                            } else {
                                left.push(node);
                            }
                        }
                    }
                    expected.extend(taken);
                }
                // The whole list is in the order of the ring.
                around.iter().copied().filter(|node| expected.contains(node)).collect::<Vec<_>>()
            };
            let n = placement.n();
            let list = ring.preference_list(position, n);
            prop_assert_eq!(list.to_vec(), expected(&|_| true));
            let is_up = |node: NodeId| up >> node.0 & 1 == 1;
            let walk = ring.walk(position, is_up, usize::from(n));
            prop_assert_eq!(walk.to_vec(), expected(&is_up));
            prop_assert!(list.iter().all(|node| !is_up(*node) || walk.contains(node)), "no replica is replaced that is up");
            prop_assert!(list.starts_with(&ring.preference_list(position, n - 1)));
            let all = ring.preference_list(position, n.max(nodes) + 1);
            prop_assert!(all.starts_with(&list));
            prop_assert_eq!(all.len(), usize::from(nodes), "all other nodes follow");
            let arc = ring.arcs(n).into_iter().find(|(range, _)| range.contains(position));
            prop_assert_eq!(arc.map(|(_, list)| list), Some(list));
        }

        /// Consistent hashing guarantees that a new node takes keys and that no other key moves.
        #[test]
        fn a_join_moves_keys_to_the_new_node_only(nodes in 1..10_u16, position: u64) {
            let before = ring(nodes, 8);
            let after = ring(nodes + 1, 8);
            let owner = |ring: &Ring| ring.preference_list(position, 1)[0];
            prop_assert!(owner(&after) == owner(&before) || owner(&after) == NodeId(nodes));
        }
    }

    #[test]
    fn one_token_owns_the_whole_ring_and_none_owns_nothing() {
        let alone = ring(1, 1);
        let position = alone.tokens()[0].position;
        let whole = Range { start: position, end: position };
        assert_eq!(alone.arcs(3), [(whole, PreferenceList::inline([NodeId(0)]))]);
        assert_eq!(alone.arc_of(position.wrapping_add(1)), Some(whole));
        for empty in [ring(0, 4), ring(4, 0)] {
            assert_eq!((empty.arcs(3), empty.arc_of(7)), (Vec::new(), None));
            assert!((empty.load_balance_efficiency(3) - 1.0).abs() < f64::EPSILON);
            assert!(empty.walk(7, |_| true, 2).is_empty());
        }
    }

    #[test]
    fn a_token_at_the_position_of_another_has_no_arc() {
        let token = |position, node| Token { position, node: NodeId(node), ordinal: 0 };
        let tokens = vec![token(10, 0), token(20, 0), token(20, 1), token(30, 1)];
        let ring = Ring::assemble([0, 1].map(NodeId), |_| tokens);
        let arcs: Vec<_> =
            ring.arcs(1).iter().map(|(r, list)| (r.start, r.end, list[0].0)).collect();
        assert_eq!(arcs, [(30, 10, 0), (10, 20, 0), (20, 30, 1)]);
        assert_eq!(ring.arc_of(20), Some(Range { start: 10, end: 20 }));
    }

    /// A question of a course: the ring N1 to N6, the racks {N1, N6}, {N2, N5} and {N3, N4}, and two
    /// replicas. After N3 comes N5, because N4 is in the rack of N3.
    #[test]
    fn the_second_replica_is_in_another_rack() {
        let tokens = (0..6).map(|node| Token {
            position: 100 * u64::from(node),
            node: NodeId(node),
            ordinal: 0,
        });
        let placement = Placement { replicas: vec![2], racks: vec![0, 1, 2, 2, 1, 0] };
        let ring = Ring::assemble((0..6).map(NodeId), |_| tokens.collect());
        assert_eq!(ring.preference_list(150, 2).to_vec(), [2, 3].map(NodeId));
        let ring = ring.with_placement(Some(Arc::new(placement)));
        assert_eq!(ring.preference_list(150, 2).to_vec(), [2, 4].map(NodeId));
    }

    #[test]
    fn the_order_of_nodes_does_not_matter() {
        let names = [3, 1, 2, 0, 2].map(NodeId);
        assert_eq!(Ring::new(names, 16), ring(4, 16));
    }

    #[test]
    fn many_tokens_share_the_ring_evenly() {
        let ring = ring(10, 256);
        let mut shares = [0_u128; 10];
        let mut previous = ring.tokens()[ring.tokens().len() - 1].position;
        for token in ring.tokens() {
            shares[token.node.index()] += u128::from(token.position.wrapping_sub(previous));
            previous = token.position;
        }
        assert_eq!(shares.iter().sum::<u128>(), 1 << 64);
        let mean = (1_u128 << 64) / 10;
        assert!(shares.iter().all(|share| share.abs_diff(mean) < mean / 5), "{shares:?}");
    }
}
