//! What became of an operation's messages: why a replica lacked a write, and why a vote did not come.
//!
//! A replica's *vote* is its answer to a read, or its acknowledgement of a write. An *entry* is an event in the run's
//! journal, and an *intervention* is a change to the cluster from outside, such as a crash.

use ringside_sim::{Endpoint, Entry, EntryKind, Envelope, Intervention, Loss, MessageKind};
use ringside_store::{Event, Instant, NodeId};

use super::{OperationAnalysis, entries_of};
use crate::faults::{Fault, Transition};
use crate::lab::Lab;
use crate::observers::OperationRecord;

/// The messages that ask a replica for its vote.
pub(super) const REQUESTS: [MessageKind; 4] =
    [MessageKind::Write, MessageKind::Hint, MessageKind::Read, MessageKind::Digest];
/// The messages that carry a replica's vote.
pub(super) const VOTES: [MessageKind; 3] =
    [MessageKind::WriteAck, MessageKind::ReadAnswer, MessageKind::DigestAnswer];

/// The latest state of a message, with the time at which the message reached that state.
#[derive(Clone, Copy)]
pub(crate) struct Delivery {
    pub(crate) message: Envelope,
    pub(crate) at: Instant,
    pub(crate) state: DeliveryState,
}

/// The state of a message.
#[derive(Clone, Copy)]
pub(crate) enum DeliveryState {
    InFlight {
        due: Instant,
    },
    /// The message waits in its receiver's mailbox, behind `others` messages.
    Queued {
        others: u32,
    },
    Delivered,
    Lost(Loss, Option<LossCause>),
}

/// The fault that caused the loss of a message: a cut link, a stopped node or a lossy link.
#[derive(Clone, Copy)]
pub(crate) struct LossCause {
    pub(crate) since: Instant,
    /// The share of messages that a lossy link loses, from 0 to 1.
    pub(crate) loss_share: Option<f64>,
}

/// What had become of a write at one node, at some moment.
#[derive(Clone, Copy)]
pub(crate) enum WriteFate {
    /// The node had stored the write at this time. A later version may have replaced the write since.
    Stored(Instant),
    /// The node had stored the write, and then lost its disk.
    Wiped { stored: Instant, wiped: Instant },
    /// The write's message was lost, or had not been handled yet.
    Undelivered(Delivery),
    /// The coordinator suspected the node, and asked `holder` to keep a hint instead.
    Hinted { coordinator: NodeId, holder: NodeId, at: Instant },
    /// The node was not among the replicas to which the write was sent.
    NotAsked,
    /// The journal no longer has the cause.
    Unknown,
}

/// Finds what had become of `write` at each of `nodes`. Each node comes with the number of a journal entry, and is
/// examined as it was just before that entry.
pub(crate) fn arrivals(
    lab: &Lab,
    write: &OperationRecord,
    nodes: impl Iterator<Item = (NodeId, u64)>,
) -> Vec<(NodeId, WriteFate)> {
    let entries = entries_of(lab, write.request);
    let arrival = |node, before_entry| {
        arrival_if_stored(lab, write, node, before_entry)
            .unwrap_or_else(|| arrival_if_not_stored(lab, &entries, node))
    };
    nodes.map(|(node, before_entry)| (node, arrival(node, before_entry))).collect()
}

impl OperationAnalysis<'_> {
    /// Finds why each voter of a read lacked `write` when it answered.
    pub(crate) fn arrivals_at_voters(
        &self,
        lab: &Lab,
        write: &OperationRecord,
    ) -> Vec<(NodeId, WriteFate)> {
        let entries = entries_of(lab, self.operation.request);
        let answer_entry_number = |node| {
            let answer = entries.iter().find(|entry| is_answer_of(entry, node));
            answer.map_or(self.operation.end_entry_number(), |entry| entry.number)
        };
        arrivals(lab, write, self.voters.iter().map(|&node| (node, answer_entry_number(node))))
    }
}

/// Finds the first replica that stored the write `later`, and what had become of the write `earlier` there by then.
/// This shows whether the later writer could have seen the earlier write at that replica.
pub(crate) fn arrival_before_sibling(
    lab: &Lab,
    earlier: &OperationRecord,
    later: &OperationRecord,
) -> Option<(NodeId, WriteFate)> {
    let first = later.stored.iter().find(|stored| !stored.is_hint)?;
    arrivals(lab, earlier, [(first.node, first.time.number)].into_iter()).pop()
}

/// Returns the delivery of a replica's vote or, if it sent none, of the request to that replica. `entries` are the
/// operation's journal entries.
pub(crate) fn vote_delivery(lab: &Lab, entries: &[&Entry], node: NodeId) -> Option<Delivery> {
    let node = Endpoint::Node(node);
    let is_vote = |message: &Envelope| VOTES.contains(&message.kind) && message.from == node;
    let is_request = |message: &Envelope| REQUESTS.contains(&message.kind) && message.to == node;
    latest_delivery(lab, entries, &is_vote).or_else(|| latest_delivery(lab, entries, &is_request))
}

/// Whether `node` sends its answer to a read in `entry`. A coordinator's own answer needs no message.
fn is_answer_of(entry: &Entry, node: NodeId) -> bool {
    match &entry.kind {
        EntryKind::Sent { message, .. } => {
            VOTES.contains(&message.kind) && message.from == Endpoint::Node(node)
        }
        EntryKind::Node {
            event: Event::Answered { from, .. } | Event::DigestAnswered { from, .. },
            ..
        } => *from == node,
        _ => false,
    }
}

/// Returns what had become of a write that `node` stored before `before_entry`, or `None` if it had not stored it.
fn arrival_if_stored(
    lab: &Lab,
    write: &OperationRecord,
    node: NodeId,
    before_entry: u64,
) -> Option<WriteFate> {
    let stored = write.stored.iter().rfind(|stored| {
        stored.node == node && !stored.is_hint && stored.time.number < before_entry
    })?;
    let wipe = last_intervention(lab, before_entry, &|change| change == Transition::Wipe(node));
    Some(match wipe {
        Some(wipe) if wipe.number > stored.time.number => {
            WriteFate::Wiped { stored: stored.time.at, wiped: wipe.at }
        }
        _ => WriteFate::Stored(stored.time.at),
    })
}

/// Finds why `node` had not stored a write. `entries` are the write's journal entries.
fn arrival_if_not_stored(lab: &Lab, entries: &[&Entry], node: NodeId) -> WriteFate {
    let is_write = |message: &Envelope| {
        message.kind == MessageKind::Write && message.to == Endpoint::Node(node)
    };
    if let Some(delivery) = latest_delivery(lab, entries, &is_write) {
        return WriteFate::Undelivered(delivery);
    }
    let mut arrival = WriteFate::Unknown;
    for entry in entries {
        let EntryKind::Node { node: coordinator, event } = &entry.kind else { continue };
        match event {
            Event::Hinting { target, holder, .. } if *target == node => {
                return WriteFate::Hinted {
                    coordinator: *coordinator,
                    holder: *holder,
                    at: entry.at,
                };
            }
            Event::Coordinating { asked, .. } => {
                arrival =
                    if asked.contains(&node) { WriteFate::Unknown } else { WriteFate::NotAsked };
            }
            _ => {}
        }
    }
    arrival
}

/// Finds the last entry about a message that `is_wanted` accepts, and returns that message with its state.
fn latest_delivery(
    lab: &Lab,
    entries: &[&Entry],
    is_wanted: &dyn Fn(&Envelope) -> bool,
) -> Option<Delivery> {
    entries.iter().rev().find_map(|entry| {
        let (message, state) = match entry.kind {
            EntryKind::Sent { message, arrives } => {
                (message, DeliveryState::InFlight { due: arrives })
            }
            EntryKind::Queued { message, waiting } => {
                (message, DeliveryState::Queued { others: waiting.saturating_sub(1) })
            }
            EntryKind::Delivered { message } => (message, DeliveryState::Delivered),
            EntryKind::Lost { message, why } if is_wanted(&message) => {
                (message, DeliveryState::Lost(why, fault_behind(lab, &message, why, entry.number)))
            }
            _ => return None,
        };
        is_wanted(&message).then_some(Delivery { message, at: entry.at, state })
    })
}

/// Returns the fault that caused the loss of a message in the entry `loss_entry_number`, if a fault caused it.
fn fault_behind(
    lab: &Lab,
    message: &Envelope,
    loss: Loss,
    loss_entry_number: u64,
) -> Option<LossCause> {
    let is_link =
        |from, to| message.from == Endpoint::Node(from) && message.to == Endpoint::Node(to);
    let entry = last_intervention(lab, loss_entry_number, &|change| match (loss, change) {
        (Loss::Cut, Transition::Cut(links)) => links.iter().any(|&(from, to)| is_link(from, to)),
        (Loss::Down, _) if let Some(Fault::Down(node)) = change.begun_fault() => {
            message.to == Endpoint::Node(node)
        }
        (Loss::Chance, _) if let Some(Fault::LossyLink(from, to)) = change.fault() => {
            is_link(from, to)
        }
        _ => false,
    })?;
    let loss_share = match entry.kind {
        // A `share` of `None` restored the link's usual loss rate, so no fault caused this loss.
        EntryKind::Intervention(Intervention::LossyLink { share, .. }) => Some(share?),
        _ => None,
    };
    Some(LossCause { since: entry.at, loss_share })
}

/// Returns the entry of the last intervention that `is_wanted` accepts, among the entries before `before_entry`.
pub(super) fn last_intervention<'lab>(
    lab: &'lab Lab,
    before_entry: u64,
    is_wanted: &dyn Fn(Transition<'_>) -> bool,
) -> Option<&'lab Entry> {
    lab.interventions()
        .rev()
        .skip_while(|entry| entry.number >= before_entry)
        .find(|entry| Transition::of(entry).is_some_and(is_wanted))
}
