//! Why the votes of an operation are missing: what became of each request and reply, and of the coordinator.

use ringside_sim::{Endpoint, Entry, EntryKind, Loss};
use ringside_store::{Event, HintCause, NodeId};

use super::delivery::{REQUESTS, VOTES, last_intervention};
use super::fault_history::faults_before;
use super::{OperationAnalysis, entries_of};
use crate::faults::{Aspect, Fault, Transition};
use crate::lab::Lab;
use crate::observers::OperationRecord;

/// The reason why a coordinator has not counted a node's vote.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MissingVote {
    /// The coordinator suspected the replica, and did not ask it.
    Suspected,
    /// The replica has not handled the request yet.
    LateRequest,
    /// The request was lost. With [`Loss::Down`], the replica was down.
    LostRequest(Loss),
    /// The hint for a fallback is still on its way, or was lost.
    UndeliveredHint,
    /// The coordinator has not handled the reply yet.
    LateReply,
    /// The reply was lost. With [`Loss::Down`], the coordinator had stopped.
    LostReply(Loss),
}

/// A fault that kept a coordinator from deciding an operation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CoordinatorFault {
    Crashed(NodeId),
    Paused(NodeId),
}

/// Returns the entries of an operation before its coordinator decided it, or its client gave up.
pub(crate) fn until_decided<'list, 'run>(entries: &'list [&'run Entry]) -> &'list [&'run Entry] {
    let is_decision = |entry: &&Entry| match &entry.kind {
        EntryKind::Node { event, .. } => {
            matches!(event, Event::QuorumMet { .. } | Event::QuorumFailed { .. })
        }
        kind => matches!(kind, EntryKind::Returned { .. }),
    };
    &entries[..entries.iter().position(is_decision).unwrap_or(entries.len())]
}

/// Lists the nodes whose votes are missing after these entries of an operation, each with the reason.
pub(crate) fn missing_votes(entries: &[&Entry]) -> Vec<(NodeId, MissingVote)> {
    let mut missing = Vec::new();
    for entry in entries {
        match &entry.kind {
            EntryKind::Node { node, event } => observe_event(&mut missing, *node, event),
            kind => missing
                .iter_mut()
                .for_each(|(node, reason)| *reason = after_message(*reason, *node, kind)),
        }
    }
    let has_entry =
        |is_wanted: &dyn Fn(&EntryKind) -> bool| entries.iter().any(|entry| is_wanted(&entry.kind));
    missing.retain(|&(node, reason)| match reason {
        // In a strict quorum, a fallback takes its hint without a reply. It has no vote that could be missing.
        MissingVote::UndeliveredHint => !has_entry(&|kind| matches!(kind, EntryKind::Delivered { message } if message.to == Endpoint::Node(node))),
        // A coordinator that has too few replicas asks none of them.
        MissingVote::LateRequest => has_entry(&|kind| matches!(kind, EntryKind::Sent { message, .. } if message.to == Endpoint::Node(node))),
        _ => true,
    });
    missing
}

fn observe_event(missing: &mut Vec<(NodeId, MissingVote)>, emitter: NodeId, event: &Event) {
    let mut add = |node: NodeId, reason| {
        // A coordinator sends no message to itself.
        if node != emitter && missing.iter().all(|(other, _)| *other != node) {
            missing.push((node, reason));
        }
    };
    match event {
        // An operation on a register has two rounds, each with its own votes.
        Event::Coordinating { asked, .. } => {
            let others = asked.iter().filter(|node| **node != emitter);
            *missing = others.map(|node| (*node, MissingVote::LateRequest)).collect();
        }
        Event::DigestMismatch { asked, .. } => {
            asked.iter().for_each(|node| add(*node, MissingVote::LateRequest));
        }
        Event::Speculating { replica, .. } => add(*replica, MissingVote::LateRequest),
        Event::Hinting { target, holder, why: HintCause::Suspected, .. } => {
            add(*target, MissingVote::Suspected);
            add(*holder, MissingVote::UndeliveredHint);
        }
        Event::Acknowledged { from, .. }
        | Event::Answered { from, .. }
        | Event::DigestAnswered { from, .. } => {
            missing.retain(|(node, _)| node != from);
        }
        _ => {}
    }
}

/// Returns the reason for a node's missing vote after an entry about a message.
fn after_message(reason: MissingVote, node: NodeId, kind: &EntryKind) -> MissingVote {
    let (message, loss) = match kind {
        EntryKind::Sent { message, .. } => (message, None),
        EntryKind::Lost { message, why } => (message, Some(*why)),
        _ => return reason,
    };
    let node = Endpoint::Node(node);
    if VOTES.contains(&message.kind) && message.from == node {
        loss.map_or(MissingVote::LateReply, MissingVote::LostReply)
    } else if REQUESTS.contains(&message.kind)
        && message.to == node
        && reason == MissingVote::LateRequest
    {
        loss.map_or(reason, MissingVote::LostRequest)
    } else {
        reason
    }
}

impl OperationAnalysis<'_> {
    /// Whether a node began to coordinate the operation while its client still waited.
    pub(crate) fn was_accepted(&self, lab: &Lab) -> bool {
        acceptance(until_decided(&entries_of(lab, self.operation.request))).is_some()
    }

    /// Returns the fault that has kept the coordinator from deciding while the client waited.
    pub(crate) fn coordinator_fault(&self, lab: &Lab) -> Option<CoordinatorFault> {
        if self.operation.has_succeeded() {
            return None;
        }
        let entries = entries_of(lab, self.operation.request);
        let undecided = until_decided(&entries);
        let has_decided = entries
            .get(undecided.len())
            .is_some_and(|entry| matches!(entry.kind, EntryKind::Node { .. }));
        let (coordinator, accepted) = acceptance(undecided).filter(|_| !has_decided)?;
        let end = self.operation.end_entry_number();
        let crash = last_intervention(lab, end, &|change| {
            change.begun_fault() == Some(Fault::Down(coordinator))
        });
        if crash.is_some_and(|entry| entry.number > accepted) {
            return Some(CoordinatorFault::Crashed(coordinator));
        }
        faults_before(lab, end).stop_of(coordinator).map(|_| CoordinatorFault::Paused(coordinator))
    }

    /// Lists the replicas that have stored the write, and have not lost their disks since.
    pub(crate) fn surviving_holders(&self, lab: &Lab) -> Vec<NodeId> {
        let mut nodes = self.operation.replicas_stored_before(u64::MAX);
        nodes.retain(|node| {
            last_intervention(lab, u64::MAX, &|change| change == Transition::Wipe(*node))
                .is_none_or(|wipe| !self.operation.had_reached(*node, wipe.number))
        });
        nodes
    }
}

/// Returns the node that began to coordinate in these entries, with the number of that entry.
fn acceptance(entries: &[&Entry]) -> Option<(NodeId, u64)> {
    entries.iter().find_map(|entry| match entry.kind {
        EntryKind::Node { node, event: Event::Coordinating { .. } } => Some((node, entry.number)),
        _ => None,
    })
}

/// Whether a write `needed` more than W votes because it also went to nodes that are about to become replicas. This is
/// not known, and so `false`, if W has changed since, or in a typed example, whose requests can have their own W.
pub(crate) fn has_pending_replicas(lab: &Lab, write: &OperationRecord, needed: u16) -> bool {
    let is_new_quorum = |change: Transition<'_>| {
        matches!(change, Transition::Change(Aspect::Quorum | Aspect::Levels))
    };
    let moves_keys = |change: Transition<'_>| {
        matches!(change, Transition::Join(_) | Transition::Leave(_) | Transition::Remove(_))
    };
    write.is_write()
        && needed > lab.cluster().quorum().w()
        && write.dot.is_some()
        && lab.scenario().example.is_none()
        && last_intervention(lab, write.end_entry_number(), &moves_keys).is_some()
        && last_intervention(lab, u64::MAX, &is_new_quorum)
            .is_none_or(|change| change.number < write.invoked.number)
}
