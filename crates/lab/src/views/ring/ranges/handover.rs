//! The ranges that change hands when a node joins or leaves the ring.

use ringside_sim::{EntryKind, Intervention};
use ringside_sorted::{sort_by, sort_few};
use ringside_store::{Instant, NodeId, Position, Ring, Token};

use crate::analysis::fault_history::replay;
use crate::faults::Transition;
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

/// What the last join or leave does to the ring (Dynamo, section 4.2), together with the changes that it overlaps. The owner of
/// a range is the node whose token ends it.
#[derive(Clone, Debug, PartialEq)]
pub struct Handover {
    /// The last join or leave.
    pub change: MemberChange,
    /// The nodes that the ring gains.
    pub joined: Vec<NodeId>,
    /// The nodes that it loses.
    pub left: Vec<NodeId>,
    /// The ranges that get another owner, clockwise.
    pub transfers: Vec<RangeTransfer>,
    /// The tokens once the changes are complete.
    pub tokens_after: Vec<Token>,
    /// The share of the ring of which each node is a replica then.
    pub replica_shares: Vec<(NodeId, f64)>,
    /// What is copied, or `None` if N is 1, so that the owner has the only copy.
    pub copies: Option<Copies>,
    /// For a single change, the share of all hashes that would get another owner if that were the hash modulo the number of nodes.
    pub modulo_share: Option<f64>,
}

/// The replicas that change in a handover.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Copies {
    /// The share of the ring that gets a new replica, from 0 to 1.
    pub share: f64,
    /// The nodes that get copies.
    pub takers: Vec<NodeId>,
    /// The nodes that give copies up.
    pub givers: Vec<NodeId>,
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
    /// Returns the node that joins or leaves, if it is the only one.
    pub fn only_node(&self) -> Option<NodeId> {
        match (&self.joined[..], &self.left[..]) {
            ([node], []) | ([], [node]) => Some(*node),
            _ => None,
        }
    }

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
    let change = ReplicaChange { former: only_in(&before, &after), new: only_in(&after, &before) };
    let is_change = !(change.former.is_empty() && change.new.is_empty());
    (is_change && cluster.preference_list(&key) == after).then_some(change)
}

/// Returns the members of the ring before and after the last join or leave, and the changes that it overlaps.
pub fn members_around_last_change(lab: &Lab) -> [Vec<NodeId>; 2] {
    let mut ring = lab.observers.interventions.first_faults.ring().to_vec();
    let mut before = ring.clone();
    // The nodes that were told to join (`true`) or to leave, and have not done so yet.
    let mut pending: Vec<(NodeId, bool)> = Vec::new();
    let mut last_at = None;
    replay(lab, &mut |step, faults| {
        if let Transition::Join(node) | Transition::Leave(node) | Transition::Remove(node) =
            step.transition
        {
            if last_at.replace(step.at) != Some(step.at) && pending.is_empty() {
                before.clone_from(&ring);
            }
            pending.retain(|(other, _)| *other != node);
            pending.push((node, matches!(step.transition, Transition::Join(_))));
        }
        faults.ring().clone_into(&mut ring);
        pending.retain(|(node, joins)| {
            ring.contains(node) != *joins && !(*joins && faults.is_gone(*node))
        });
    });
    ring.retain(|node| !pending.contains(&(*node, false)));
    ring.extend(pending.iter().filter(|(_, joins)| *joins).map(|(node, _)| *node));
    sort_few(&mut ring);
    [before, ring]
}

/// Compares the rings before and after the last `change`. Returns `None` if every node was told to leave, because the last of
/// them then stays.
pub fn handover(lab: &Lab, change: MemberChange) -> Option<Handover> {
    let [former, future] = members_around_last_change(lab);
    if future.is_empty() {
        return None;
    }
    let [before, after] =
        [&former, &future].map(|nodes| lab.cluster().partitioning().ring(nodes.iter().copied()));
    let n = lab.cluster().quorum().n();
    let joined = only_in(&future, &former);
    let left = only_in(&former, &future);
    // Of n (n + 1) consecutive hashes, only n have the same remainder by n and by n + 1.
    let fewer = former.len().min(future.len()) as f64;
    Some(Handover {
        change,
        modulo_share: (joined.len() + left.len() == 1).then_some(fewer / (fewer + 1.0)),
        joined,
        left,
        transfers: transfers(&before, &after),
        tokens_after: after.tokens().to_vec(),
        replica_shares: after.shares(n),
        copies: (n > 1).then(|| copies(&before, &after, n)),
    })
}

fn copies(before: &Ring, after: &Ring, n: u16) -> Copies {
    let mut copies = Copies::default();
    for (token, [start, end]) in common_ranges(before, after) {
        let [former, future] = [before, after].map(|ring| ring.preference_list(token, n));
        let takers = only_in(&future, &former);
        copies.share += if takers.is_empty() { 0.0 } else { end - start };
        copies.takers.extend(only_in(&takers, &copies.takers));
        copies.givers.extend(only_in(&only_in(&former, &future), &copies.givers));
    }
    sort_few(&mut copies.takers);
    sort_few(&mut copies.givers);
    copies
}

/// Lists the nodes of `one` that `other` lacks.
fn only_in(one: &[NodeId], other: &[NodeId]) -> Vec<NodeId> {
    one.iter().copied().filter(|node| !other.contains(node)).collect()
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
