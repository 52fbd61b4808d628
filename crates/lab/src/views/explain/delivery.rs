//! Explains what happened to the message that should have delivered a write or an answer.

use ringside_language::text;
use ringside_sim::{Endpoint, Entry, EntryKind, Envelope, Intervention, Loss, MessageKind};
use ringside_store::version::Version;
use ringside_store::{Event, NodeId, RequestId};

use super::evidence::OperationEvidence;
use super::{name, writes};
use crate::format::moment;
use crate::views::frame::OperationFrame;

/// A sentence of an explanation, and the journal entries that support it.
pub(super) type Cause<'lab> = (String, Vec<&'lab Entry>);

/// The messages that bring a write to a replica.
const WRITES: [MessageKind; 1] = [MessageKind::Write];
/// The messages that ask a replica for its versions.
const READS: [MessageKind; 2] = [MessageKind::Read, MessageKind::Digest];

/// Returns the number of the journal entry in which the coordinator received a replica's answer, or `u64::MAX` if there
/// is no such entry.
pub(super) fn answer_of(evidence: &OperationEvidence<'_>, node: NodeId) -> u64 {
    evidence
        .event(evidence.request_of(evidence.invoked()), |_, event| is_answer_of(event, node))
        .map_or(u64::MAX, |entry| entry.number)
}

/// Explains why the writer of the `later` sibling, whose coordinator was `node`, had not read the `earlier` sibling.
pub(super) fn why_unseen<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    earlier: &Version,
    write: RequestId,
    later: &Version,
    begun: &'lab Entry,
) -> Cause<'lab> {
    let Some(stored) = stored(evidence, node, write).filter(|entry| entry.number < begun.number)
    else {
        return why_without(evidence, node, earlier, write, begun.number);
    };
    let text = text!(
        "{node} had held {earlier} since {since}, but the writer of {later} had not read it there.",
        earlier = name(earlier),
        since = moment(stored.at),
        later = name(later)
    );
    (text, vec![stored, begun])
}

/// Returns the journal entry in which a node stored a write.
pub(super) fn stored<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    write: RequestId,
) -> Option<&'lab Entry> {
    evidence.event(write, |at, event| {
        at == node && matches!(event, Event::Stored { changed: true, .. })
    })
}

/// Explains why a node did not have a write before the journal entry with the number `before`.
pub(super) fn why_without<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    version: &Version,
    write: RequestId,
    before: u64,
) -> Cause<'lab> {
    let what = name(version);
    let mut last: Option<&Entry> = None;
    for entry in evidence.messages(write, &WRITES, node) {
        let is_end = matches!(entry.kind, EntryKind::Delivered { .. } | EntryKind::Lost { .. });
        if is_end || last.is_none() {
            last = Some(entry);
        }
    }
    if let Some(entry) = stored(evidence, node, write).filter(|entry| entry.number < before) {
        return stored_before(evidence, node, &what, entry);
    }
    match last {
        Some(entry) => undelivered(evidence, node, &what, entry),
        None => unsent(evidence, node, &what, write),
    }
}

fn is_answer_of(event: &Event, node: NodeId) -> bool {
    match event {
        Event::Answered { from, .. }
        | Event::DigestAnswered { from, .. }
        | Event::Acknowledged { from, .. } => *from == node,
        _ => false,
    }
}

/// Explains why a replica's answer lacked a write that the replica had stored.
fn stored_before<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    what: &str,
    stored: &'lab Entry,
) -> Cause<'lab> {
    let wiped = evidence.intervention(
        u64::MAX,
        |intervention| matches!(intervention, Intervention::Wipe(wiped_node) if *wiped_node == node),
    );
    let at = moment(stored.at);
    match wiped.filter(|entry| entry.number > stored.number) {
        Some(wipe) => (
            text!(
                "{node} had stored {what} at {at}, and lost its disk at {lost}.",
                lost = moment(wipe.at)
            ),
            vec![stored, wipe],
        ),
        None => (
            text!(
                "{node} had stored {what} at {at}, but it answered before then, or another version had replaced it."
            ),
            vec![stored],
        ),
    }
}

/// Explains why a replica lacked a write that was sent to it: the message was lost, or arrived too late.
fn undelivered<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    what: &str,
    entry: &'lab Entry,
) -> Cause<'lab> {
    let at = moment(entry.at);
    let text = match &entry.kind {
        EntryKind::Lost { message, why } => {
            let (why, mut entries) = lost(evidence, message, *why, entry);
            entries.insert(0, entry);
            let text = text!("{node} did not have {what}: the message with it was lost, {why}.");
            return (text, entries);
        }
        EntryKind::Delivered { .. } => {
            text!("{node} did not have {what} yet: it reached {node} only at {at}.")
        }
        EntryKind::Queued { waiting, .. } => text!(
            "{node} did not have {what} yet: it reached {node} at {at}, and waited there behind \
             {others} other messages.",
            others = waiting.saturating_sub(1)
        ),
        EntryKind::Sent { arrives, .. } => text!(
            "{node} did not have {what} yet: it was sent at {at}, and due to arrive at {due}.",
            due = moment(*arrives)
        ),
        _ => text!("{node} did not have {what}."),
    };
    (text, vec![entry])
}

/// Explains why a write was not sent to a replica.
fn unsent<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    what: &str,
    write: RequestId,
) -> Cause<'lab> {
    let hinted = evidence
        .event(write, |_, event| matches!(event, Event::Hinting { target, .. } if *target == node));
    if let Some(entry) = hinted
        && let EntryKind::Node { node: coordinator, event: Event::Hinting { holder, .. } } =
            &entry.kind
    {
        let text = text!(
            "{node} was not sent {what}: {coordinator} suspected it, and asked {holder} to keep a hint at {at}.",
            at = moment(entry.at)
        );
        return (text, vec![entry]);
    }
    let coordinated = evidence.event(write, |_, event| matches!(event, Event::Coordinating { .. }));
    match coordinated {
        Some(entry) if !is_asked(entry, node) => {
            (text!("{node} was not among the replicas that {what} was sent to."), vec![entry])
        }
        Some(entry) => (text!("{node} has not stored {what}."), vec![entry]),
        None => {
            (text!("{node} did not have {what}; the cause is older than the journal."), Vec::new())
        }
    }
}

fn is_asked(coordinating: &Entry, node: NodeId) -> bool {
    match &coordinating.kind {
        EntryKind::Node { event: Event::Coordinating { asked, .. }, .. } => asked.contains(&node),
        _ => false,
    }
}

/// Explains why a replica that was asked did not count towards the quorum.
pub(super) fn why_silent<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    frame: &OperationFrame,
) -> Cause<'lab> {
    let request = frame.request;
    let (asks, replies): (&[MessageKind], &[MessageKind]) = if writes(frame.operation) {
        (&WRITES, &[MessageKind::WriteAck])
    } else {
        (&READS, &[MessageKind::ReadAnswer, MessageKind::DigestAnswer])
    };
    let last = |entries: Vec<&'lab Entry>| {
        let ends = |entry: &&&Entry| !matches!(entry.kind, EntryKind::Sent { .. });
        entries.iter().rev().find(ends).or(entries.last()).copied()
    };
    let reply = last(evidence.answers(request, replies, node).collect());
    let ask = last(evidence.messages(request, asks, node).collect());
    match (reply, ask) {
        (Some(entry), _) => of_message(evidence, node, entry, "answer"),
        (None, Some(entry)) => of_message(evidence, node, entry, "request"),
        (None, None) => (text!("The journal contains no message to {node}."), Vec::new()),
    }
}

/// Explains what happened to a request to a replica or to the replica's answer.
fn of_message<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    entry: &'lab Entry,
    what: &str,
) -> Cause<'lab> {
    let whose =
        if what == "answer" { text!("{node}'s answer") } else { text!("The request to {node}") };
    let at = moment(entry.at);
    let text = match &entry.kind {
        EntryKind::Lost { message, why } => {
            let (why, mut entries) = lost(evidence, message, *why, entry);
            entries.insert(0, entry);
            return (text!("{whose} was lost at {at}, {why}."), entries);
        }
        EntryKind::Delivered { .. } if what == "answer" => {
            text!("{whose} arrived at {at}, after the operation had ended.")
        }
        EntryKind::Delivered { .. } => text!("{whose} arrived at {at}, and no answer was sent."),
        EntryKind::Queued { .. } => text!("{whose} has waited in a mailbox since {at}."),
        EntryKind::Sent { arrives, .. } => {
            text!("{whose} is on its way, due at {due}.", due = moment(*arrives))
        }
        _ => text!("{whose} is not in the journal."),
    };
    (text, vec![entry])
}

/// Explains the loss of a message in a clause that begins with "because". The evidence is the intervention that caused
/// the loss, if there is one.
fn lost<'lab>(
    evidence: &OperationEvidence<'lab>,
    message: &Envelope,
    why: Loss,
    entry: &Entry,
) -> Cause<'lab> {
    let (from, to) = (message.from, message.to);
    let before = entry.number;
    match why {
        Loss::Cut => {
            let link = match (from, to) {
                (Endpoint::Node(from), Endpoint::Node(to)) => (from, to),
                _ => return (text!("because the link was cut").to_owned(), Vec::new()),
            };
            let cut = evidence.intervention(
                before,
                |intervention| matches!(intervention, Intervention::Cut(links) if links.contains(&link)),
            );
            let (from, to) = link;
            let text = match cut {
                Some(cut) => text!(
                    "because the link from {from} to {to} was cut at {at}",
                    at = moment(cut.at)
                ),
                None => text!("because the link from {from} to {to} was cut"),
            };
            (text, cut.into_iter().collect())
        }
        Loss::Down => {
            let Endpoint::Node(to) = to else {
                return (text!("because its receiver had stopped").to_owned(), Vec::new());
            };
            let stopped = evidence.intervention(
                before,
                |intervention| matches!(intervention, Intervention::Crash(stopped_node) | Intervention::Wipe(stopped_node) if *stopped_node == to),
            );
            let text = match stopped {
                Some(intervention) => {
                    text!(
                        "because {to} had been stopped since {since}",
                        since = moment(intervention.at)
                    )
                }
                None => text!("because {to} was stopped"),
            };
            (text, stopped.into_iter().collect())
        }
        Loss::Chance => {
            let lossy = evidence.intervention(before, |intervention| {
                matches!(intervention, Intervention::LossyLink { from: near, to: far, .. }
                    if (Endpoint::Node(*near), Endpoint::Node(*far)) == (from, to))
            });
            match lossy.map(|entry| (entry, &entry.kind)) {
                Some((
                    entry,
                    EntryKind::Intervention(Intervention::LossyLink { share: Some(share), .. }),
                )) => {
                    let (share, since) = (share * 100.0, moment(entry.at));
                    let text = text!(
                        "because its link has been losing {share:.1}% of messages since {since}"
                    );
                    (text, vec![entry])
                }
                _ => (text!("because the network lost it at random").to_owned(), Vec::new()),
            }
        }
        Loss::Dropped => (text!("because it was dropped by hand").to_owned(), Vec::new()),
        Loss::Full => (text!("because the receiver's mailbox was full").to_owned(), Vec::new()),
    }
}
