//! Quorums: how many replicas an operation asks and needs, and the tally of their answers.

use std::hash::{Hash, Hasher};

use ringside_sorted::sort_few_by_key;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::NodeId;

/// The sizes of a quorum system: N replicas hold a key, a read needs R answers, and a write needs W acknowledgements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Quorum {
    n: u16,
    r: u16,
    w: u16,
}

/// An invalid choice of N, R and W.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuorumError {
    /// A size is zero. The character says which size: `'n'`, `'r'` or `'w'`.
    Zero(char),
    /// A read or a write needs more replicas than there are.
    Above {
        /// `'r'` or `'w'`.
        field: char,
        /// The value of R or W.
        value: u16,
        /// The number of replicas of a key.
        n: u16,
    },
}

impl QuorumError {
    /// Returns the name of the invalid field: `n`, `r` or `w`.
    pub const fn field(self) -> char {
        match self {
            Self::Zero(field) | Self::Above { field, .. } => field,
        }
    }
}

impl Quorum {
    /// Creates a quorum of these sizes.
    ///
    /// # Errors
    ///
    /// Returns an error if a size is zero, or if R or W is above N.
    pub const fn new(n: u16, r: u16, w: u16) -> Result<Self, QuorumError> {
        match (n, r, w) {
            (0, _, _) => Err(QuorumError::Zero('n')),
            (_, 0, _) => Err(QuorumError::Zero('r')),
            (_, _, 0) => Err(QuorumError::Zero('w')),
            _ if r > n => Err(QuorumError::Above { field: 'r', value: r, n }),
            _ if w > n => Err(QuorumError::Above { field: 'w', value: w, n }),
            _ => Ok(Self { n, r, w }),
        }
    }

    /// N, the number of replicas of a key.
    pub const fn n(self) -> u16 {
        self.n
    }

    /// R, the number of answers that a read needs.
    pub const fn r(self) -> u16 {
        self.r
    }

    /// W, the number of acknowledgements that a write needs.
    pub const fn w(self) -> u16 {
        self.w
    }

    /// Returns R + W - N, the minimum number of replicas that a read quorum and a write quorum share. If the result is
    /// zero or negative, a read can miss the last write.
    pub const fn overlap(self) -> i32 {
        self.r as i32 + self.w as i32 - self.n as i32
    }
}

/// The answers that an operation needs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Needed {
    /// This many answers from any replicas.
    Any(u16),
    /// The number of answers needed from each data centre, indexed by data centre. With D data centres, node `i` is in
    /// data centre `i % D`. If an entry is zero, answers from that data centre do not count.
    OfCentres(Box<[u16]>),
}

impl Needed {
    /// Creates a requirement for `needed[i]` answers from data centre `i`. A list with one entry gives [`Needed::Any`]
    /// with that number, and an empty list gives `Any(1)`.
    pub fn of_centres(needed: Vec<u16>) -> Self {
        match needed[..] {
            [] => Self::Any(1),
            [any] => Self::Any(any),
            _ => Self::OfCentres(needed.into()),
        }
    }

    /// Returns the total number of answers needed.
    pub fn total(&self) -> u16 {
        self.needed_by_group().iter().sum()
    }

    /// Whether an answer from this replica can count towards the quorum.
    pub fn counts(&self, replica: NodeId) -> bool {
        matches!(self, Self::Any(_)) || self.needed_by_group()[self.group_of(replica)] > 0
    }

    /// Whether answers from these distinct replicas are enough.
    pub fn is_met_by(&self, replicas: &[NodeId]) -> bool {
        self.count_useful_answers([replicas, &[]]) == self.total()
    }

    /// Returns the minimum number of replicas that a quorum for `self` and a quorum for `other` share. If the result
    /// is zero or negative, the quorums may be disjoint.
    pub fn overlap(&self, other: &Self, replicas_per_centre: &[u16]) -> i32 {
        let minimum_overlap = |(own_size, other_size, replica_count): (u16, u16, u16)| {
            i32::from(own_size) + i32::from(other_size) - i32::from(replica_count)
        };
        // If both quorums are per data centre, add up their overlaps within each data centre. In any other case, or if
        // they overlap in no data centre, compute the overlap from the totals.
        if let (Self::OfCentres(own_by_centre), Self::OfCentres(other_by_centre)) = (self, other) {
            let centres = own_by_centre.iter().zip(other_by_centre).zip(replicas_per_centre);
            let overlaps = centres.map(|((own_size, other_size), replica_count)| {
                minimum_overlap((*own_size, *other_size, *replica_count)).max(0)
            });
            let sum: i32 = overlaps.sum();
            if sum > 0 {
                return sum;
            }
        }
        minimum_overlap((self.total(), other.total(), replicas_per_centre.iter().sum()))
    }

    /// Requires one more answer from a replica's data centre, unless answers from that data centre do not count.
    pub(crate) fn require_one_more(&mut self, replica: NodeId) {
        let group = self.group_of(replica);
        let needed = &mut self.needed_by_group_mut()[group];
        *needed += u16::from(*needed > 0);
    }

    /// Requires one answer fewer from a replica's data centre. Returns `false` if no answer was needed from there.
    pub(crate) fn require_one_fewer(&mut self, replica: NodeId) -> bool {
        let group = self.group_of(replica);
        let needed = &mut self.needed_by_group_mut()[group];
        let was_needed = *needed > 0;
        *needed -= u16::from(was_needed);
        was_needed
    }

    /// Returns how many of the needed answers the replicas in `lists` would provide. A group (see `needed_by_group`)
    /// contributes at most the number of answers that is needed from it. There are two lists so that callers need not
    /// concatenate them.
    fn count_useful_answers(&self, lists: [&[NodeId]; 2]) -> u16 {
        if let Self::Any(needed) = self {
            return (*needed).min((lists[0].len() + lists[1].len()) as u16);
        }
        let answers_in_group = |(group, needed): (usize, &u16)| {
            let count_in_group =
                |list: &[NodeId]| list.iter().filter(|node| self.group_of(**node) == group).count();
            (*needed).min(lists.map(count_in_group).iter().sum::<usize>() as u16)
        };
        self.needed_by_group().iter().enumerate().map(answers_in_group).sum()
    }

    /// Returns the number of answers needed from each group. A group is a data centre, or all replicas for
    /// [`Needed::Any`].
    fn needed_by_group(&self) -> &[u16] {
        match self {
            Self::Any(needed) => std::slice::from_ref(needed),
            Self::OfCentres(needed) => needed,
        }
    }

    fn needed_by_group_mut(&mut self) -> &mut [u16] {
        match self {
            Self::Any(needed) => std::slice::from_mut(needed),
            Self::OfCentres(needed) => needed,
        }
    }

    /// Returns the index of a replica's group.
    fn group_of(&self, replica: NodeId) -> usize {
        match self {
            Self::Any(_) => 0,
            Self::OfCentres(needed) => replica.index() % needed.len(),
        }
    }
}

/// Whether an operation has reached its quorum, or can still reach it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuorumState {
    /// There are not enough answers yet, but enough can still arrive.
    Pending,
    /// Enough distinct replicas have answered.
    Met,
    /// Too few replicas are left that could still answer.
    Unreachable,
}

/// The count of distinct replicas that answered an operation.
///
/// Each replica has one vote: it counts once, however often it answers, and only if it was asked.
#[derive(Clone, Debug)]
pub struct Tally {
    needed: Needed,
    waiting: SmallVec<NodeId, 5>,
    answered: SmallVec<NodeId, 5>,
}

/// The hash ignores the order of the answers.
impl Hash for Tally {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let mut answered = self.answered.clone();
        sort_few_by_key(&mut answered, |node| *node);
        (&self.needed, &self.waiting, answered).hash(hasher);
    }
}

impl Tally {
    /// Creates the tally of an operation that needs these answers. No replica has been asked yet.
    pub fn new(needed: Needed) -> Self {
        Self { needed, waiting: SmallVec::new(), answered: SmallVec::new() }
    }

    /// Adds replicas that are asked. A replica that was asked before is not added again.
    pub fn ask(&mut self, replicas: &[NodeId]) {
        for &node in replicas {
            if !self.waiting.contains(&node) && !self.answered.contains(&node) {
                self.waiting.push(node);
            }
        }
    }

    /// Records an answer. Returns `false`, and ignores the answer, if the replica was not asked or has already
    /// answered.
    pub fn answer(&mut self, from: NodeId) -> bool {
        let Some(index) = self.waiting.iter().position(|&node| node == from) else {
            return false;
        };
        self.waiting.remove(index);
        debug_assert!(
            !self.answered.contains(&from),
            "a vote must count once, but {from} is counted again: {self:?}"
        );
        self.answered.push(from);
        true
    }

    /// Takes back a replica's answer, so that the tally waits for that replica again. A read does this if the replica
    /// sent a digest that does not match, and must now send its full versions.
    pub fn recall(&mut self, node: NodeId) {
        if let Some(index) = self.answered.iter().position(|&answered| answered == node) {
            self.answered.remove(index);
            debug_assert!(
                !self.waiting.contains(&node),
                "a vote must count once, but {node} would be awaited twice: {self:?}"
            );
            self.waiting.push(node);
        }
    }

    /// The replicas that have been asked and have not answered.
    pub fn waiting(&self) -> &[NodeId] {
        &self.waiting
    }

    /// Whether a replica has answered.
    pub fn has_answered(&self, node: NodeId) -> bool {
        self.answered.contains(&node)
    }

    /// Returns whether the quorum is met, pending or unreachable.
    pub fn state(&self) -> QuorumState {
        let needed = self.needed();
        let count = |nodes| self.needed.count_useful_answers(nodes);
        if count([&self.answered, &[]]) == needed {
            QuorumState::Met
        } else if count([&self.answered, &self.waiting]) < needed {
            // Even if all others answer, there will be too few answers.
            QuorumState::Unreachable
        } else {
            QuorumState::Pending
        }
    }

    /// The number of answers that the tally has so far, to compare with [`Tally::needed`]. With a quorum per data
    /// centre, each data centre contributes at most the number of answers that is needed from it.
    pub fn have(&self) -> u16 {
        match &self.needed {
            Needed::Any(_) => self.answered.len() as u16,
            by_centre @ Needed::OfCentres(_) => {
                by_centre.count_useful_answers([&self.answered, &[]])
            }
        }
    }

    /// The number of distinct replicas that must answer.
    pub fn needed(&self) -> u16 {
        self.needed.total()
    }

    /// The number of distinct replicas that were asked and whose answers can count.
    pub fn asked(&self) -> u16 {
        let asked = self.answered.iter().chain(&self.waiting);
        asked.filter(|node| self.needed.counts(**node)).count() as u16
    }

    /// Whether a new answer from this replica would count. With a quorum per data centre, it counts only while the
    /// replica's data centre has given too few answers. With [`Needed::Any`] it always counts, even after the quorum is
    /// met.
    pub fn would_count(&self, replica: NodeId) -> bool {
        let Needed::OfCentres(needed) = &self.needed else { return true };
        let centre = self.needed.group_of(replica);
        let answers =
            self.answered.iter().filter(|node| self.needed.group_of(**node) == centre).count();
        answers < usize::from(needed[centre])
    }

    /// Whether the quorum is met, and no more replicas have answered than are needed.
    pub fn is_exact(&self) -> bool {
        self.state() == QuorumState::Met && self.answered.len() == usize::from(self.needed())
    }

    /// Whether every replica that was asked has answered.
    pub fn is_complete(&self) -> bool {
        self.waiting.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn impossible_sizes_are_refused() {
        assert_eq!(Quorum::new(3, 0, 1), Err(QuorumError::Zero('r')));
        assert_eq!(Quorum::new(3, 2, 4), Err(QuorumError::Above { field: 'w', value: 4, n: 3 }));
        assert_eq!(Quorum::new(5, 3, 1).map(Quorum::overlap), Ok(-1));
    }

    proptest! {
        /// The naive model is two sets. A recalled replica waits again, and its next answer counts.
        #[test]
        fn a_recalled_answer_does_not_count(
            asked in prop::collection::btree_set(0..6_u16, 1..6),
            steps in prop::collection::vec((0..7_u16, any::<bool>()), 0..40),
            needed in 1..6_u16,
        ) {
            let mut tally = Tally::new(Needed::Any(needed));
            let asked: BTreeSet<NodeId> = asked.into_iter().map(NodeId).collect();
            tally.ask(&asked.iter().copied().collect::<Vec<_>>());
            let mut answered = BTreeSet::new();
            for (node, recalls) in steps {
                let node = NodeId(node);
                if recalls {
                    tally.recall(node);
                    answered.remove(&node);
                } else {
                    let counts = asked.contains(&node) && answered.insert(node);
                    prop_assert_eq!(tally.answer(node), counts);
                }
                prop_assert_eq!(usize::from(tally.have()), answered.len());
                prop_assert_eq!(usize::from(tally.asked()), asked.len());
                let waiting: BTreeSet<NodeId> = tally.waiting().iter().copied().collect();
                prop_assert_eq!(waiting, &asked - &answered);
                prop_assert!(asked.iter().all(|node| tally.has_answered(*node) == answered.contains(node)));
                prop_assert_eq!(tally.state() == QuorumState::Met, answered.len() >= usize::from(needed));
            }
        }

        /// The naive model counts the answers of each data centre.
        #[test]
        fn data_centres_count_apart(
            needed in prop::collection::vec(0..4_u16, 2..4),
            asked in prop::collection::btree_set(0..9_u16, 0..9),
            answers in prop::collection::vec(0..9_u16, 0..20),
        ) {
            prop_assume!(needed.iter().any(|needed| *needed > 0));
            let of = |nodes: &BTreeSet<u16>, centre: u16| {
                nodes.iter().filter(|node| **node % needed.len() as u16 == centre).count() as u16
            };
            let centres = || (0..).zip(&needed);
            let met = |nodes: &BTreeSet<u16>| centres().all(|(centre, needed)| of(nodes, centre) >= *needed);
            let mut tally = Tally::new(Needed::of_centres(needed.clone()));
            tally.ask(&asked.iter().copied().map(NodeId).collect::<Vec<_>>());
            let mut answered = BTreeSet::new();
            for from in answers {
                prop_assert_eq!(tally.answer(NodeId(from)), asked.contains(&from) && answered.insert(from));
                let expected = match () {
                    () if met(&answered) => QuorumState::Met,
                    () if met(&asked) => QuorumState::Pending,
                    () => QuorumState::Unreachable,
                };
                prop_assert_eq!(tally.state(), expected);
                let have: u16 = centres().map(|(centre, needed)| of(&answered, centre).min(*needed)).sum();
                prop_assert_eq!((tally.have(), tally.needed()), (have, needed.iter().sum()));
                for (centre, needed) in centres() {
                    prop_assert_eq!(tally.would_count(NodeId(centre)), of(&answered, centre) < *needed);
                }
            }
            let counting: u16 = centres().filter(|entry| *entry.1 > 0).map(|(centre, _)| of(&asked, centre)).sum();
            prop_assert_eq!(tally.asked(), counting);
        }

        /// The naive model is every pair of sets that give the answers.
        #[test]
        fn the_overlap_is_the_least_of_all_pairs_of_sets(
            (replicas, one, other) in prop::collection::vec((1..4_u16, 0..4_u16, 0..4_u16), 2..3)
                .prop_map(|sizes| {
                    let column = |of: fn(&(u16, u16, u16)) -> u16| sizes.iter().map(of).collect::<Vec<u16>>();
                    (column(|sizes| sizes.0), column(|sizes| sizes.0.min(sizes.1)), column(|sizes| sizes.0.min(sizes.2)))
                }),
            any: bool,
        ) {
            prop_assume!(one.iter().sum::<u16>() > 0 && other.iter().sum::<u16>() > 0);
            let one = Needed::of_centres(one);
            let other = Needed::of_centres(other);
            let one = if any { Needed::Any(one.total()) } else { one };
            let placed = (0..).zip(&replicas).flat_map(|(centre, &count)| (0..count).map(move |index| 2 * index + centre));
            let nodes: Vec<NodeId> = placed.map(NodeId).collect();
            let sets = |needed: &Needed| -> Vec<u32> {
                let chosen = |set: u32| -> Vec<NodeId> {
                    (0..).zip(&nodes).filter(|(bit, _)| set >> bit & 1 == 1).map(|(_, node)| *node).collect()
                };
                (0..1 << nodes.len()).filter(|set| needed.is_met_by(&chosen(*set))).collect()
            };
            let ones = sets(&one);
            let others = sets(&other);
            let shared = ones.iter().flat_map(|one| others.iter().map(move |other| (one & other).count_ones()));
            prop_assert_eq!(Some(one.overlap(&other, &replicas).max(0) as u32), shared.min());
        }

        /// No quorum is met with fewer distinct replicas than it needs, and none is given up while
        /// it can still be met.
        #[test]
        fn a_tally_counts_distinct_replicas(
            asked in prop::collection::vec(0..6_u16, 0..8),
            answers in prop::collection::vec(0..8_u16, 0..30),
            needed in 1..7_u16,
        ) {
            let asked: Vec<NodeId> = asked.into_iter().map(NodeId).collect();
            let mut tally = Tally::new(Needed::Any(needed));
            tally.ask(&asked);
            let all: BTreeSet<NodeId> = asked.iter().copied().collect();
            let mut counted = BTreeSet::new();
            for from in answers.into_iter().map(NodeId) {
                let counts = all.contains(&from) && counted.insert(from);
                prop_assert_eq!(tally.answer(from), counts);
                let expected = if counted.len() >= usize::from(needed) {
                    QuorumState::Met
                } else if all.len() < usize::from(needed) {
                    QuorumState::Unreachable
                } else {
                    QuorumState::Pending
                };
                prop_assert_eq!(tally.state(), expected);
                prop_assert_eq!(usize::from(tally.have()), counted.len());
                prop_assert_eq!(tally.is_complete(), counted.len() == all.len());
            }
        }
    }
}
