//! The *trail*: the messages that stay in the picture as arrows, after they have arrived or were lost.
//!
//! A write leaves the messages that carried its value, and a read those that carried its answers. Every lost message of
//! the last round stays too, and so does every repair.

use std::sync::Arc;

use ringside_language::text;
use ringside_sim::{Endpoint, Entry, EntryKind, Envelope, Loss, MessageKind};
use ringside_store::version::{Siblings, Version};
use ringside_store::{Event, Instant, Key, NodeId, Operation};

use super::answer::{VoteContent, values_of};
use super::caption::last_change;
use super::holders::{HolderFrame, Role, add_holder};
use super::repairs::{Repair, RepairKind, recent_repairs};
use crate::analysis::entries_of;
use crate::format::kind_name;
use crate::frame::{OperationFrame, Vote};
use crate::lab::Lab;
use crate::observers::versions::VersionEvent;

/// A message that has arrived, or was lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The kind of the message.
    pub kind: MessageKind,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// What has become of the message.
    pub fate: Fate,
    /// The arrow's label, such as `late`. It may be empty.
    pub words: String,
    /// The values that the label shows, if it shows any. `None` among them is a tombstone.
    pub values: Option<Vec<Option<String>>>,
}

/// What has become of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// The message has mattered: the quorum counted its vote, a client sent or got it, or it repaired a replica.
    Counted,
    /// The message has arrived, but the quorum has not counted it.
    Uncounted,
    /// The message was lost.
    Lost(Loss),
}

/// Returns the trail of an operation, and notes in `holders` what its read repairs have replaced.
pub(super) fn of_operation(
    lab: &Lab,
    operation: &OperationFrame,
    holders: &mut [HolderFrame],
) -> Vec<Arrow> {
    let mut trail: Vec<Arrow> = Vec::new();
    let has_reached_coordinator =
        |arrow: &Arrow| arrow.kind == MessageKind::Request && arrow.fate == Fate::Counted;
    for entry in entries_of(lab, operation.request) {
        let arrow = match &entry.kind {
            EntryKind::Node { event: Event::Coordinating { .. }, .. } => {
                trail.retain(has_reached_coordinator);
                continue;
            }
            EntryKind::Delivered { message } => arrival(operation, message),
            EntryKind::Lost { message, why } => Some(loss(message, *why)),
            _ => None,
        };
        let Some(arrow) = arrow else { continue };
        let is_same_way = |other: &Arrow| [other.from, other.to] == [arrow.from, arrow.to];
        // The loss of a duplicate changes nothing.
        let is_duplicate = matches!(arrow.fate, Fate::Lost(_))
            && trail.iter().any(|other| is_same_way(other) && other.kind == arrow.kind);
        if is_duplicate {
            continue;
        }
        // The answer to a read takes the place of its request.
        let is_answer = arrow.kind == MessageKind::Reply && arrow.fate == Fate::Counted;
        let is_question = |other: &Arrow| [other.to, other.from] == [arrow.from, arrow.to];
        trail.retain(|other| !(is_same_way(other) || (is_answer && is_question(other))));
        trail.push(arrow);
    }
    let key = lab.key(&operation.key);
    for repair in operation.repairs.iter().rev().filter(|repair| repair.changed) {
        note_repair(lab, &key, holders, repair.replica, repair.applied_at.unwrap_or_default());
    }
    trail
}

impl Arrow {
    fn new(message: &Envelope, fate: Fate, words: &str) -> Self {
        let Envelope { kind, from, to, .. } = *message;
        Self { kind, from, to, fate, words: words.to_owned(), values: None }
    }
}

fn loss(message: &Envelope, why: Loss) -> Arrow {
    let is_acknowledgement = matches!(message.kind, MessageKind::WriteAck | MessageKind::RepairAck);
    let words = match message.kind {
        _ if is_acknowledgement => text!("ack"),
        MessageKind::Repair | MessageKind::Hint | MessageKind::Reply => kind_name(message.kind),
        _ => "",
    };
    Arrow::new(message, Fate::Lost(why), words)
}

/// Returns the arrow of a message that has arrived, unless such a message leaves none.
fn arrival(operation: &OperationFrame, message: &Envelope) -> Option<Arrow> {
    let is_read = operation.operation == Operation::Get;
    let labelled = |words, values| Arrow { values, ..Arrow::new(message, Fate::Counted, words) };
    Some(match (message.kind, message.from, message.to) {
        (MessageKind::Request, ..) if is_read => labelled(text!("read" in "card"), None),
        (MessageKind::Request, ..) => {
            let value = (!operation.operation.is_update()).then(|| vec![operation.value.clone()]);
            labelled(text!("write" in "card"), value)
        }
        // A client that has given up ignores the reply.
        (MessageKind::Reply, ..) if is_read => {
            let outcome = operation.outcome.as_ref().filter(|outcome| outcome.ok)?;
            labelled(kind_name(MessageKind::ReadAnswer), Some(values_of(&outcome.versions)))
        }
        (MessageKind::Write | MessageKind::Hint, _, Endpoint::Node(voter)) => {
            vote(operation, message, voter)
        }
        (MessageKind::ReadAnswer | MessageKind::DigestAnswer, Endpoint::Node(voter), _)
            if !operation.is_in_write_round() =>
        {
            vote(operation, message, voter)
        }
        (MessageKind::Repair, _, Endpoint::Node(replica)) => {
            let repair = operation.repairs.iter().rfind(|repair| repair.replica == replica)?;
            let words =
                if repair.before_reply { text!("write-back") } else { kind_name(message.kind) };
            Arrow {
                fate: if repair.changed || repair.before_reply {
                    Fate::Counted
                } else {
                    Fate::Uncounted
                },
                ..labelled(words, Some(values_of(&repair.versions)))
            }
        }
        _ => return None,
    })
}

/// Returns the arrow of a message that stands for a node's vote.
fn vote(operation: &OperationFrame, message: &Envelope, voter: NodeId) -> Arrow {
    let replica = operation.replica(voter);
    let hint = operation.hints.iter().rfind(|hint| hint.holder == voter);
    let hint = hint.filter(|_| message.kind == MessageKind::Hint);
    // A replica that also keeps a hint for another has voted on its own write.
    let replica = replica.filter(|_| hint.is_none() || operation.is_fallback(voter));
    let is_counted = replica.is_some() && operation.voters().contains(&voter);
    let is_over = operation.decided_at.is_some() || operation.outcome.is_some();
    let remark = match replica.map(|replica| replica.vote) {
        _ if is_counted => None,
        Some(Vote::NotNeeded(_) | Vote::Counted(_)) => Some(text!("not needed")),
        // Beside the area of a write, "late" alone would seem to be about that write.
        Some(Vote::Late(_) | Vote::Waiting)
            if is_over && message.kind == MessageKind::ReadAnswer =>
        {
            Some(text!("late answer"))
        }
        Some(Vote::Late(_) | Vote::Waiting) if is_over => Some(text!("late" in "a vote")),
        _ => None,
    };
    let subject = match hint {
        Some(hint) => Some(text!("hint for {replica}", replica = hint.target)),
        None => (message.kind == MessageKind::DigestAnswer).then(|| "#".to_owned()),
    };
    let words: Vec<&str> = subject.as_deref().into_iter().chain(remark).collect();
    let fate = if is_counted { Fate::Counted } else { Fate::Uncounted };
    let values = match replica.map(VoteContent::of) {
        Some(VoteContent::Values(values)) if message.kind == MessageKind::ReadAnswer => {
            Some(values)
        }
        _ => None,
    };
    Arrow { values, ..Arrow::new(message, fate, &words.join(", ")) }
}

/// Returns the arrows of the hints and the anti-entropy that have reached a replica since the last change, and since the
/// last request for the key. Notes in `holders` what they have replaced, and adds the nodes that have sent them.
pub(super) fn of_repairs(lab: &Lab, key: &Key, holders: &mut Vec<HolderFrame>) -> Vec<Arrow> {
    let since = last_change(lab, Instant::ZERO).map_or(0, |(entry, _)| entry.number);
    let is_recent = |entry: &Entry| {
        entry.number >= since
            && !matches!(&entry.kind, EntryKind::Invoked { key: other, .. } if other == key)
    };
    let mut trail: Vec<Arrow> = Vec::new();
    for (at, Repair { kind, from, to, .. }) in recent_repairs(lab, key, &is_recent) {
        let (kind, fate, words) = match kind {
            RepairKind::HandedOff => (MessageKind::HandOff, Fate::Counted, text!("hint")),
            RepairKind::NeedlessHandoff => {
                (MessageKind::HandOff, Fate::Uncounted, text!("hint, not needed"))
            }
            RepairKind::Reconciled => {
                (MessageKind::TreeVersions, Fate::Counted, text!("anti-entropy" in "subject"))
            }
            _ => continue,
        };
        if kind == MessageKind::HandOff && from.person().is_none() {
            add_holder(lab, key, holders, from, Role::Fallback);
        }
        let values = (fate == Fate::Counted).then(|| note_repair(lab, key, holders, to, at));
        let [from, to] = [from, to].map(Endpoint::Node);
        if trail.iter().all(|later| [later.from, later.to] != [from, to]) {
            trail.push(Arrow {
                kind,
                from,
                to,
                fate,
                words: words.to_owned(),
                values: values.flatten(),
            });
        }
    }
    trail
}

/// Notes what a node held before a repair changed it at a moment. Returns the values that the repair has brought, unless
/// the key's history no longer tells.
fn note_repair(
    lab: &Lab,
    key: &Key,
    holders: &mut [HolderFrame],
    node: NodeId,
    at: Instant,
) -> Option<Vec<Option<String>>> {
    let (complete_since, events) = lab.observers.lineages.history_of(key);
    let nothing = Siblings::new();
    let mut before = complete_since.is_none().then_some(&nothing);
    let mut after = None;
    for event in events.into_iter().take_while(|event| event.at <= at) {
        match &event.kind {
            VersionEvent::Held(other, held) if *other == node && event.at == at => {
                after = Some(held);
            }
            VersionEvent::Held(other, held) if *other == node => before = Some(held),
            VersionEvent::Wiped(other) if *other == node => before = Some(&nothing),
            _ => {}
        }
    }
    let (before, after) = before.zip(after)?;
    let value = |version: &Arc<Version>| Some(version.value.as_ref()?.as_str().to_owned());
    if let Some(holder) = holders.iter_mut().find(|holder| holder.node == node) {
        holder.former_values = Some(before.iter().map(value).collect());
    }
    let gained = after.iter().filter(|version| before.iter().all(|old| old != *version));
    Some(gained.map(value).collect())
}
