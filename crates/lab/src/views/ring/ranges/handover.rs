//! The ranges that change hands when a node joins or leaves the ring.

use ringside_sim::{EntryKind, Intervention};
use ringside_sorted::sort_by;
use ringside_store::{Instant, NodeId, Position, Ring, Token};

use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::views::ring::join::n_before_clicks;

/// The request that a node join the ring or leave it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberChange {
    /// The node.
    pub node: NodeId,
    /// Whether the node joins. Otherwise it leaves, or is removed.
    pub joins: bool,
    /// The time of the request.
    pub at: Instant,
    /// The number of its entry in the journal.
    pub entry: u64,
}

/// What a join or a leave does to the owners of the ring (Dynamo, section 4.2). The owner of a range is the node whose
/// token ends it.
#[derive(Clone, Debug, PartialEq)]
pub struct Handover {
    /// The join or the leave.
    pub change: MemberChange,
    /// The ranges that get another owner, clockwise.
    pub transfers: Vec<RangeTransfer>,
    /// The tokens once the change is complete.
    pub tokens_after: Vec<Token>,
    /// The share of all hashes that would get another owner if the owner were the hash modulo the number of nodes.
    pub modulo_share: f64,
}

/// A range that gets another owner.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RangeTransfer {
    /// The beginning of the range, as a fraction of the full turn.
    pub start: f64,
    /// The end of the range. It is above `start`, so it may be above 1.
    pub end: f64,
    /// The old owner.
    pub from: NodeId,
    /// The new owner.
    pub to: NodeId,
}

/// A stretch of the ring of which a node becomes a replica. Its ends are those of a [`RangeTransfer`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Gain {
    pub start: f64,
    pub end: f64,
    pub node: NodeId,
}

/// The replicas that a key has lost and gained.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaChange {
    pub former: Vec<NodeId>,
    pub new: Vec<NodeId>,
}

impl Handover {
    /// Returns the share of the ring that gets another owner, from 0 to 1.
    pub fn share(&self) -> f64 {
        self.transfers.iter().map(|transfer| transfer.end - transfer.start).sum()
    }
}

/// Returns the latest join, leave or removal, or `None` if there was none.
pub fn last_member_change(lab: &Lab) -> Option<MemberChange> {
    lab.interventions().rev().find_map(|entry| {
        let (node, joins) = match entry.kind {
            EntryKind::Intervention(Intervention::Join(node)) => (node, true),
            EntryKind::Intervention(
                Intervention::Leave(node) | Intervention::Remove { node, .. },
            ) => (node, false),
            _ => return None,
        };
        Some(MemberChange { node, joins, at: entry.at, entry: entry.number })
    })
}

/// Returns the ring of the present members before a change and after it.
fn rings_around(lab: &Lab, change: MemberChange) -> [Ring; 2] {
    let cluster = lab.cluster();
    let mut others = cluster.ring().nodes().to_vec();
    others.retain(|node| *node != change.node);
    let without = cluster.partitioning().ring(others.iter().copied());
    let with = cluster.partitioning().ring(others.iter().copied().chain([change.node]));
    if change.joins { [without, with] } else { [with, without] }
}

/// Returns what the user's last action has done to the replicas of a key, if that was a join, a leave, a removal or a change
/// of N. Returns `None` if they are the same, or if the change is not complete.
pub fn replica_change(lab: &Lab, key: &str) -> Option<ReplicaChange> {
    let cluster = lab.cluster();
    let key = lab.key(key);
    let n = cluster.quorum().n();
    let last = lab.interventions().next_back()?;
    let (at, [before, after]) =
        if matches!(last.kind, EntryKind::Intervention(Intervention::Quorum(..))) {
            let sizes = [n_before_clicks(lab), n];
            (last.at, sizes.map(|n| cluster.ring().preference_list(key.position(), n)))
        } else {
            let change = last_member_change(lab)?;
            (
                change.at,
                rings_around(lab, change).map(|ring| ring.preference_list(key.position(), n)),
            )
        };
    if lab.commands().last().is_some_and(|(last_action, _)| *last_action > at) {
        return None;
    }
    let only_in = |one: &[NodeId], other: &[NodeId]| {
        one.iter().copied().filter(|node| !other.contains(node)).collect()
    };
    let change = ReplicaChange { former: only_in(&before, &after), new: only_in(&after, &before) };
    let is_change = !(change.former.is_empty() && change.new.is_empty());
    (is_change && cluster.preference_list(&key) == after).then_some(change)
}

/// Compares the ring of the present members with the node of a change and without it.
pub fn handover(lab: &Lab, change: MemberChange) -> Handover {
    let [before, after] = rings_around(lab, change);
    let other_count =
        lab.cluster().ring().nodes().iter().filter(|node| **node != change.node).count();
    // Of n (n + 1) consecutive hashes, only n have the same remainder by n and by n + 1.
    let modulo_share = other_count as f64 / (other_count + 1) as f64;
    Handover {
        change,
        transfers: transfers(&before, &after),
        tokens_after: after.tokens().to_vec(),
        modulo_share,
    }
}

/// Lists the stretches that get a new replica through a change, clockwise. Each is as long as possible.
pub fn gains(lab: &Lab, change: MemberChange) -> Vec<Gain> {
    let [before, after] = rings_around(lab, change);
    let n = lab.cluster().quorum().n();
    let leads_to = |gain: &Gain, next: &Gain| {
        gain.node == next.node && (gain.end - next.start + 1e-12).rem_euclid(1.0) < 2e-12
    };
    let mut gains: Vec<Gain> = Vec::new();
    for (token, [start, end]) in common_ranges(&before, &after) {
        let former = before.preference_list(token, n);
        for node in
            after.preference_list(token, n).into_iter().filter(|node| !former.contains(node))
        {
            let gain = Gain { start, end, node };
            match gains.last_mut().filter(|last| leads_to(last, &gain)) {
                Some(last) => last.end += end - start,
                None => gains.push(gain),
            }
        }
    }
    if let [first, .., last] = &mut gains[..]
        && leads_to(last, first)
    {
        last.end += first.end - first.start;
        gains.remove(0);
    }
    gains
}

/// Lists the ranges whose owner differs between two rings, clockwise.
pub(crate) fn transfers(before: &Ring, after: &Ring) -> Vec<RangeTransfer> {
    let transfer = |(token, [start, end]): (Position, [f64; 2])| {
        let from = *before.preference_list(token, 1).first()?;
        let to = *after.preference_list(token, 1).first()?;
        (from != to).then_some(RangeTransfer { start, end, from, to })
    };
    common_ranges(before, after).into_iter().filter_map(transfer).collect()
}

/// Cuts the ring at the tokens of two rings. Returns the token that ends each range, and the range's ends as turns.
fn common_ranges(one: &Ring, other: &Ring) -> Vec<(Position, [f64; 2])> {
    let mut ends: Vec<Position> =
        one.tokens().iter().chain(other.tokens()).map(|token| token.position).collect();
    sort_by(&mut ends, Ord::cmp);
    ends.dedup();
    let range = |(start, end): (&Position, &Position)| {
        let turn = *start as f64 / FULL_TURN;
        (*end, [turn, turn + end.wrapping_sub(*start) as f64 / FULL_TURN])
    };
    ends.last().into_iter().chain(&ends).zip(&ends).map(range).collect()
}
