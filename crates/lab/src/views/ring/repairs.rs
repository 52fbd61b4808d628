//! Repairs of a key by read repair, hinted handoff and anti-entropy, both in progress and completed.
//!
//! A *task* is the client request or the background work that a repair belongs to. Both kinds have a `RequestId`.

use ringside_language::text;
use ringside_sim::{Contents, Endpoint, Entry, EntryKind, InFlight, MessageKind};
use ringside_sorted::sort_by_key;
use ringside_store::settings::ReadRepair;
use ringside_store::{Event, Instant, Key, NodeId, RequestId};

use super::caption::{Caption, list_nodes, list_sibling_values};
use super::holdings::ReplicaVersions;
use super::holdings::replica_versions;
use crate::analysis::entries_of;
use crate::frame::{OperationFrame, operation_frame};
use crate::lab::Lab;

/// One step in delivering a key to a replica that lacks it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Repair {
    /// The repair mechanism and its step.
    pub kind: RepairKind,
    /// The task that the step belongs to.
    pub task: RequestId,
    /// The sender of the step's message, unless the [`RepairKind`] says otherwise.
    pub from: NodeId,
    /// The receiver of the step's message, unless the [`RepairKind`] says otherwise.
    pub to: NodeId,
}

/// A repair mechanism and one of its steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RepairKind {
    /// Read repair: a newer version is on its way.
    ReadRepairSent,
    /// Read repair: the receiver has stored a newer version. The sender is unknown, so `from` is set to the receiver.
    ReadRepaired,
    /// Hinted handoff: a write is on its way to the node that will keep it as a hint.
    HintSent,
    /// Hinted handoff: `from` keeps a hint for the replica `to`.
    HintKept,
    /// Hinted handoff: a hint is on its way to its replica.
    HandoffSent,
    /// Hinted handoff: the replica has received the hint.
    HandedOff,
    /// Hinted handoff: the replica has received a hint for a write that it already had.
    NeedlessHandoff,
    /// Anti-entropy: two replicas that disagree about the key compare their Merkle trees.
    TreesCompared,
    /// Anti-entropy: the versions of the key are on their way.
    VersionsSent,
    /// Anti-entropy: the receiver has stored a newer version.
    Reconciled,
}

impl RepairKind {
    /// Whether this is a step of anti-entropy.
    pub const fn is_anti_entropy(self) -> bool {
        matches!(self, Self::TreesCompared | Self::VersionsSent | Self::Reconciled)
    }
}

/// If a repair of `key` has a message in flight, returns the task of that repair.
pub fn repair_task(lab: &Lab, key: &str) -> Option<RequestId> {
    let repairs = repairs_under_way(lab, &replica_versions(lab, &lab.key(key)), None);
    Some(repairs.first()?.task)
}

/// Whether a stale replica of `key` will be repaired in the background, by a hint or by anti-entropy.
pub fn is_repair_expected(lab: &Lab, key: &str) -> bool {
    let cluster = lab.cluster();
    let replica_versions = replica_versions(lab, &lab.key(key));
    let can_deliver_hint = || {
        // In a typed example (a script with lines such as `Ann reads x`), each person has a hidden node that
        // coordinates their requests and can keep hints too. `nodes_and_people` includes those hidden nodes.
        cluster.nodes_and_people().any(|node| {
            let mut hints = node.disk.hints().of_key(&replica_versions.key);
            node.node.is_some_and(ringside_store::Node::delivers_hints)
                && hints.any(|(target, ..)| can_arrive(lab, node.id, target))
        })
    };
    let can_anti_entropy_repair = || {
        replica_versions.lagging().into_iter().any(|stale| {
            replica_versions.replicas.iter().any(|(other, _)| {
                replica_versions.lacks(stale, *other)
                    && can_arrive(lab, *other, stale)
                    && can_arrive(lab, stale, *other)
            })
        })
    };
    let settings = cluster.settings();
    let delivers_hints_only_on_request = cluster.holds_hints();
    (!delivers_hints_only_on_request && can_deliver_hint())
        || (settings.anti_entropy.on && can_anti_entropy_repair())
}

/// Whether a message would arrive: its link is not cut, and its receiver is running.
pub fn can_arrive(lab: &Lab, from: NodeId, to: NodeId) -> bool {
    let cluster = lab.cluster();
    let receiver = cluster.node(to);
    receiver.is_some_and(|view| view.up && !view.paused) && !cluster.cuts().contains(&(from, to))
}

/// Lists the repairs of a key that have messages in flight, sorted by task.
///
/// If `selected_operation` is a read, its coordinator may itself be a stale replica. In that case, an answer that
/// brings the coordinator a new value also counts as a read repair.
pub(super) fn repairs_under_way(
    lab: &Lab,
    replica_versions: &ReplicaVersions,
    selected_operation: Option<&OperationFrame>,
) -> Vec<Repair> {
    let cluster = lab.cluster();
    let has_read_repair = cluster.settings().read_repair != ReadRepair::Off;
    let mut repairs = Vec::new();
    for (flight, contents, key) in cluster.in_flight_with_contents(Some(&replica_versions.key)) {
        // Skip messages to or from clients, and messages that are held back.
        let InFlight {
            from: Endpoint::Node(from),
            to: Endpoint::Node(to),
            request: task,
            held: None,
            ..
        } = flight
        else {
            continue;
        };
        let is_about_key = key == Some(&replica_versions.key);
        // `lacks(a, b)` means that replica `a` lacks a version that replica `b` has.
        let kind = match flight.kind {
            MessageKind::Repair if is_about_key => RepairKind::ReadRepairSent,
            MessageKind::ReadAnswer
                if has_read_repair
                    && selected_operation.is_some_and(|read| read.request == task)
                    && replica_versions.lacks(to, from)
                    && replica_versions.carries_new_value(to, &contents)
                    && replica_versions.has_answered_from_disk(lab, task, to) =>
            {
                RepairKind::ReadRepairSent
            }
            MessageKind::Hint if is_about_key => RepairKind::HintSent,
            // A `HandOff` message can also move a key to a new owner, which is not a repair. So check that the
            // sender really has a hint.
            MessageKind::HandOff
                if is_about_key && keeps_hint(lab, from, to, &replica_versions.key) =>
            {
                RepairKind::HandoffSent
            }
            MessageKind::TreeVersions if is_about_key && replica_versions.lacks(to, from) => {
                RepairKind::VersionsSent
            }
            MessageKind::TreeHashes | MessageKind::TreeKeys | MessageKind::TreeVersions
                if replica_versions.lacks(to, from) || replica_versions.lacks(from, to) =>
            {
                RepairKind::TreesCompared
            }
            _ => continue,
        };
        if can_arrive(lab, from, to) {
            repairs.push(Repair { kind, task, from, to });
        }
    }
    sort_by_key(&mut repairs, |repair| (repair.task, repair.to, repair.from));
    repairs
}

/// Whether `holder` currently keeps a hint of `key` for the replica `target`.
pub(super) fn keeps_hint(lab: &Lab, holder: NodeId, target: NodeId, key: &Key) -> bool {
    let holder_view = lab.cluster().node(holder);
    holder_view.is_some_and(|view| view.disk.hints().of_key(key).any(|(to, ..)| to == target))
}

/// Returns the node for which `holder` first kept the hint that it now has for `receiver`: that receiver, or a node that is
/// gone. A node redirects a hint without an event, so this is `None` if the journal no longer tells.
fn first_target(lab: &Lab, holder: NodeId, receiver: NodeId, key: &Key) -> Option<NodeId> {
    let mut delivered_to = Vec::new();
    let mut gone_target = None;
    for entry in lab.journal(0..u64::MAX).rev() {
        let EntryKind::Node { node, event } = &entry.kind else { continue };
        match event {
            _ if *node != holder || event.key() != Some(key) => {}
            Event::HandedOff { target, hint: true, .. } => delivered_to.push(*target),
            Event::HintKept { target, .. } if delivered_to.contains(target) => {}
            Event::HintKept { target, .. } if *target == receiver => return Some(receiver),
            Event::HintKept { target, .. } if lab.faults().is_gone(*target) => {
                gone_target = gone_target.or(Some(*target));
            }
            _ => {}
        }
    }
    gone_target
}

/// Lists the completed steps in repairs of `key` with their times, the latest first. The search goes backwards through the
/// journal, and stops at the first entry that `is_recent` rejects.
pub(super) fn recent_repairs(
    lab: &Lab,
    key: &Key,
    is_recent: &dyn Fn(&Entry) -> bool,
) -> impl Iterator<Item = (Instant, Repair)> {
    let mut delivered_hints = Vec::new();
    lab.journal(0..u64::MAX).rev().take_while(|entry| is_recent(entry)).filter_map(move |entry| {
        let EntryKind::Node { node, event } = &entry.kind else { return None };
        let (kind, from, to) = match event {
            Event::Repaired { key: event_key, changed: true, .. } if event_key == key => {
                (RepairKind::ReadRepaired, *node, *node)
            }
            Event::HintKept { key: event_key, target, .. }
                if event_key == key && keeps_hint(lab, *node, *target, key) =>
            {
                (RepairKind::HintKept, *node, *target)
            }
            // The same event occurs when a key moves to a new owner, so check that it was a hint. The sender keeps
            // a hint until the acknowledgement arrives.
            Event::AcceptedHandoff { key: event_key, from, cause, changed }
                if event_key == key
                    && (keeps_hint(lab, *from, *node, key) || delivered_hints.contains(cause)) =>
            {
                (
                    if *changed { RepairKind::HandedOff } else { RepairKind::NeedlessHandoff },
                    *from,
                    *node,
                )
            }
            Event::HandedOff { key: event_key, cause, hint: true, .. } if event_key == key => {
                delivered_hints.push(*cause);
                return None;
            }
            Event::Exchanged { key: event_key, peer, changed: true, .. } if event_key == key => {
                (RepairKind::Reconciled, *peer, *node)
            }
            _ => return None,
        };
        Some((entry.at, Repair { kind, task: event.request()?, from, to }))
    })
}

impl ReplicaVersions {
    /// Whether a message carries a value that the replica `node` does not hold.
    fn carries_new_value(&self, node: NodeId, contents: &Contents) -> bool {
        let holds = |value| {
            self.at(node).is_some_and(|held| held.values().any(|held_value| held_value == value))
        };
        match contents {
            Contents::Value(value) => !holds(value),
            Contents::Siblings(one, other) => !holds(one) || !holds(other),
            _ => false,
        }
    }

    /// Whether a node has answered a read with what it holds now. One that has only just become a replica has not, so
    /// the read will not repair it.
    fn has_answered_from_disk(&self, lab: &Lab, read: RequestId, node: NodeId) -> bool {
        let held = self.at(node).cloned().unwrap_or_default();
        entries_of(lab, read).iter().any(|entry| match &entry.kind {
            EntryKind::Node { event: Event::Answered { from, siblings, .. }, .. } => {
                *from == node && siblings.values().eq(held.values())
            }
            _ => false,
        })
    }
}

impl Repair {
    /// Lists all replicas for which the step is taken. One read can repair several, and one write can leave several hints.
    fn receivers(self, lab: &Lab, key: &Key) -> Vec<NodeId> {
        let read = operation_frame(entries_of(lab, self.task));
        let is_receiver = |node: &NodeId| {
            let mut repairs =
                read.iter().flat_map(|read| &read.repairs).filter(|repair| repair.replica == *node);
            match self.kind {
                RepairKind::ReadRepairSent => {
                    read.as_ref().is_some_and(|read| read.coordinator == Some(self.from))
                        && repairs.any(|repair| {
                            repair.applied_at.is_none() && repair.loss_reason.is_none()
                        })
                }
                RepairKind::ReadRepaired => repairs.any(|repair| repair.changed),
                RepairKind::HintKept => {
                    lab.cluster().nodes().any(|holder| keeps_hint(lab, holder.id, *node, key))
                }
                _ => false,
            }
        };
        lab.members().into_iter().filter(is_receiver).collect()
    }

    /// Describes the step in one line, which names the repair mechanism.
    pub(super) fn describe(self, lab: &Lab, key: &Key) -> String {
        let Self { from, to, .. } = self;
        let receivers = self.receivers(lab, key);
        let nodes = list_nodes(&receivers);
        let receiver = lab.cluster().node(to);
        let value = list_sibling_values(
            &receiver.and_then(|view| view.disk.get(key).cloned()).unwrap_or_default(),
        );
        match self.kind {
            RepairKind::ReadRepairSent if receivers.len() > 1 => {
                text!("Read repair: {from} sends {nodes} the versions that they lack.")
            }
            RepairKind::ReadRepaired if receivers.len() > 1 => {
                text!("Read repair has updated {nodes}.")
            }
            RepairKind::HintKept if receivers.len() > 1 => {
                text!("Hinted handoff: hints are kept for {nodes}.")
            }
            RepairKind::ReadRepairSent => {
                text!("Read repair: {from} sends {to} the version that it lacks.")
            }
            RepairKind::ReadRepaired => {
                text!("Read repair has updated {to}, which now has {value}.")
            }
            RepairKind::HintSent => {
                text!("Hinted handoff: {from} asks {to} to keep the write as a hint.")
            }
            RepairKind::HintKept => text!("Hinted handoff: {from} keeps a hint for {to}."),
            RepairKind::HandoffSent => text!("Hinted handoff: {from} delivers its hint to {to}."),
            RepairKind::HandedOff => {
                text!("Hinted handoff has updated {to}, which now has {value}.")
            }
            RepairKind::NeedlessHandoff => {
                text!("Hinted handoff: {to} has received a hint that it did not need.")
            }
            RepairKind::TreesCompared => text!(
                "Anti-entropy: {one} and {other} compare their Merkle trees.",
                one = from.min(to),
                other = from.max(to)
            ),
            RepairKind::VersionsSent => {
                text!("Anti-entropy: {from} sends {to} the version that it lacks.")
            }
            RepairKind::Reconciled => {
                text!("Anti-entropy has updated {to}, which now has {value}.")
            }
        }
    }

    /// Returns the caption for the step: what happens, and why.
    pub(super) fn caption(self, lab: &Lab, replica_versions: &ReplicaVersions) -> Caption {
        let Self { from, to, .. } = self;
        let detail = match self.kind {
            RepairKind::ReadRepairSent | RepairKind::ReadRepaired => {
                text!("A read has reached replicas that differed.").to_owned()
            }
            RepairKind::HintKept if from == to => {
                text!("{to} has become a replica of the key, so it will store the write itself.")
            }
            RepairKind::HintKept if lab.faults().is_gone(to) => {
                text!("{to} is gone, so the hint will go to the key’s present replicas.")
            }
            RepairKind::HintSent | RepairKind::HintKept if lab.cluster().holds_hints() => {
                text!("In this run, hints are delivered only on request.").to_owned()
            }
            RepairKind::HintSent | RepairKind::HintKept => {
                text!("The hint is delivered once its replica can be reached.").to_owned()
            }
            RepairKind::HandedOff | RepairKind::NeedlessHandoff => {
                replica_versions.describe_agreement(lab)
            }
            RepairKind::HandoffSent => match first_target(lab, from, to, &replica_versions.key) {
                Some(target) if target == to => {
                    text!("{from} has kept a write that {to} had not confirmed.")
                }
                Some(target) => text!(
                    "{target} is gone, so {from} passes its hint to the key’s present replicas."
                ),
                None => text!("{from} has kept this write as a hint."),
            },
            RepairKind::TreesCompared => {
                text!("They exchange only hashes, until they find the keys that differ.").to_owned()
            }
            RepairKind::VersionsSent | RepairKind::Reconciled => {
                text!("The trees of {from} and {to} showed that this key differed.")
            }
        };
        Caption::new(self.describe(lab, &replica_versions.key), detail)
    }
}
