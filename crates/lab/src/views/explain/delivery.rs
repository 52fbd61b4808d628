//! Explains what happened to the message that should have delivered a write or an answer.

use ringside_language::text;
use ringside_sim::{Endpoint, Entry, EntryKind, Envelope, Intervention, Loss, MessageKind};
use ringside_store::version::Version;
use ringside_store::{Event, NodeId, RequestId};

use super::evidence::OperationEvidence;
use super::{is_write, version_name};
use crate::format::moment;
use crate::views::frame::OperationFrame;

/// A sentence of an explanation, and the journal entries that support it.
pub(super) type Cause<'lab> = (String, Vec<&'lab Entry>);

/// The messages that bring a write to a replica.
const WRITE_KINDS: [MessageKind; 1] = [MessageKind::Write];
/// The messages that ask a replica for its versions.
const READ_KINDS: [MessageKind; 2] = [MessageKind::Read, MessageKind::Digest];

/// Returns the number of the journal entry in which the coordinator received a replica's answer, or `u64::MAX` if there
/// is no such entry.
pub(super) fn answer_entry_number(evidence: &OperationEvidence<'_>, node: NodeId) -> u64 {
    evidence
        .find_event(evidence.request_of(evidence.invoked_entry()), |_, event| {
            is_answer_of(event, node)
        })
        .map_or(u64::MAX, |entry| entry.number)
}

/// Explains why two siblings exist: why the writer of `later` had not read `earlier`.
///
/// `node` coordinated the write of `later`, and `later_began` is the journal entry in which `node` began that write.
pub(super) fn why_unseen<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    earlier: &Version,
    earlier_request: RequestId,
    later: &Version,
    later_began: &'lab Entry,
) -> Cause<'lab> {
    let Some(stored) = stored_entry(evidence, node, earlier_request)
        .filter(|entry| entry.number < later_began.number)
    else {
        return why_missing(evidence, node, earlier, earlier_request, later_began.number);
    };
    let text = text!(
        "{node} had held {earlier} since {since}, but the writer of {later} had not read it there.",
        earlier = version_name(earlier),
        since = moment(stored.at),
        later = version_name(later)
    );
    (text, vec![stored, later_began])
}

/// Returns the journal entry in which `node` stored the version that `write_request` wrote, or `None` if there is no
/// such entry.
pub(super) fn stored_entry<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    write_request: RequestId,
) -> Option<&'lab Entry> {
    evidence.find_event(write_request, |event_node, event| {
        event_node == node && matches!(event, Event::Stored { changed: true, .. })
    })
}

/// Explains why `node` did not have `version` just before the journal entry with the number `before_entry`. Pass
/// `u64::MAX` to ask about the present. `write_request` is the request that wrote `version`.
pub(super) fn why_missing<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    version: &Version,
    write_request: RequestId,
    before_entry: u64,
) -> Cause<'lab> {
    let write_name = version_name(version);
    // Find the last entry that says that the write's message was delivered or lost. If there is no such entry, use the
    // message's first entry.
    let mut message_entry: Option<&Entry> = None;
    for entry in evidence.messages_to(write_request, &WRITE_KINDS, node) {
        let is_delivered_or_lost =
            matches!(entry.kind, EntryKind::Delivered { .. } | EntryKind::Lost { .. });
        if is_delivered_or_lost || message_entry.is_none() {
            message_entry = Some(entry);
        }
    }
    if let Some(entry) =
        stored_entry(evidence, node, write_request).filter(|entry| entry.number < before_entry)
    {
        return why_missing_after_storing(evidence, node, &write_name, entry);
    }
    match message_entry {
        Some(entry) => why_undelivered(evidence, node, &write_name, entry),
        None => why_unsent(evidence, node, &write_name, write_request),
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
fn why_missing_after_storing<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    write_name: &str,
    stored: &'lab Entry,
) -> Cause<'lab> {
    // An intervention is the journal's record of a command or a random fault. `u64::MAX` searches the whole journal.
    let wipe_entry = evidence.find_intervention(
        u64::MAX,
        |intervention| matches!(intervention, Intervention::Wipe(wiped_node) if *wiped_node == node),
    );
    let at = moment(stored.at);
    match wipe_entry.filter(|entry| entry.number > stored.number) {
        Some(wipe) => (
            text!(
                "{node} had stored {what} at {at}, and lost its disk at {lost}.",
                lost = moment(wipe.at),
                what = write_name
            ),
            vec![stored, wipe],
        ),
        None => (
            text!(
                "{node} had stored {what} at {at}, but it answered before then, or another version had replaced it.",
                what = write_name
            ),
            vec![stored],
        ),
    }
}

/// Explains why a replica lacked a write that was sent to it: the message was lost, or arrived too late.
fn why_undelivered<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    write_name: &str,
    entry: &'lab Entry,
) -> Cause<'lab> {
    let at = moment(entry.at);
    let text = match &entry.kind {
        EntryKind::Lost { message, why } => {
            let (why, mut entries) = why_lost(evidence, message, *why, entry);
            entries.insert(0, entry);
            let text = text!(
                "{node} did not have {what}: the message with it was lost, {why}.",
                what = write_name
            );
            return (text, entries);
        }
        EntryKind::Delivered { .. } => {
            text!(
                "{node} did not have {what} yet: it reached {node} only at {at}.",
                what = write_name
            )
        }
        EntryKind::Queued { waiting, .. } => text!(
            "{node} did not have {what} yet: it reached {node} at {at}, and waited there behind \
             {others} other messages.",
            others = waiting.saturating_sub(1),
            what = write_name
        ),
        EntryKind::Sent { arrives, .. } => text!(
            "{node} did not have {what} yet: it was sent at {at}, and due to arrive at {due}.",
            due = moment(*arrives),
            what = write_name
        ),
        _ => text!("{node} did not have {what}.", what = write_name),
    };
    (text, vec![entry])
}

/// Explains why a write was not sent to a replica.
fn why_unsent<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    write_name: &str,
    write_request: RequestId,
) -> Cause<'lab> {
    let hint_entry = evidence.find_event(
        write_request,
        |_, event| matches!(event, Event::Hinting { target, .. } if *target == node),
    );
    if let Some(entry) = hint_entry
        && let EntryKind::Node { node: coordinator, event: Event::Hinting { holder, .. } } =
            &entry.kind
    {
        let text = text!(
            "{node} was not sent {what}: {coordinator} suspected it, and asked {holder} to keep a hint at {at}.",
            at = moment(entry.at),
            what = write_name
        );
        return (text, vec![entry]);
    }
    let coordinating_entry =
        evidence.find_event(write_request, |_, event| matches!(event, Event::Coordinating { .. }));
    match coordinating_entry {
        Some(entry) if !was_asked(entry, node) => (
            text!("{node} was not among the replicas that {what} was sent to.", what = write_name),
            vec![entry],
        ),
        Some(entry) => (text!("{node} has not stored {what}.", what = write_name), vec![entry]),
        None => (
            text!(
                "{node} did not have {what}; the cause is older than the journal.",
                what = write_name
            ),
            Vec::new(),
        ),
    }
}

/// Whether `node` is among the replicas that the coordinator asked, according to a `Coordinating` entry.
fn was_asked(coordinating: &Entry, node: NodeId) -> bool {
    match &coordinating.kind {
        EntryKind::Node { event: Event::Coordinating { asked, .. }, .. } => asked.contains(&node),
        _ => false,
    }
}

/// Explains why a replica that was asked did not count towards the quorum.
pub(super) fn why_no_vote<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    frame: &OperationFrame,
) -> Cause<'lab> {
    let request_id = frame.request;
    let (request_kinds, answer_kinds): (&[MessageKind], &[MessageKind]) =
        if is_write(frame.operation) {
            (&WRITE_KINDS, &[MessageKind::WriteAck])
        } else {
            (&READ_KINDS, &[MessageKind::ReadAnswer, MessageKind::DigestAnswer])
        };
    // Picks the last entry that says what became of a message after it was sent. If there is no such entry, picks the
    // last `Sent` entry.
    let latest_entry = |entries: Vec<&'lab Entry>| {
        let is_past_sending = |entry: &&&Entry| !matches!(entry.kind, EntryKind::Sent { .. });
        entries.iter().rev().find(is_past_sending).or(entries.last()).copied()
    };
    let answer_entry =
        latest_entry(evidence.messages_from(request_id, answer_kinds, node).collect());
    let request_entry =
        latest_entry(evidence.messages_to(request_id, request_kinds, node).collect());
    match (answer_entry, request_entry) {
        (Some(entry), _) => explain_message(evidence, node, entry, "answer"),
        (None, Some(entry)) => explain_message(evidence, node, entry, "request"),
        (None, None) => (text!("The journal contains no message to {node}."), Vec::new()),
    }
}

/// Explains what happened to a request to a replica, or to the replica's answer. `message_role` is `"request"` or
/// `"answer"`, and `entry` is the message's latest journal entry.
fn explain_message<'lab>(
    evidence: &OperationEvidence<'lab>,
    node: NodeId,
    entry: &'lab Entry,
    message_role: &str,
) -> Cause<'lab> {
    let subject = if message_role == "answer" {
        text!("{node}'s answer")
    } else {
        text!("The request to {node}")
    };
    let at = moment(entry.at);
    let text = match &entry.kind {
        EntryKind::Lost { message, why } => {
            let (why, mut entries) = why_lost(evidence, message, *why, entry);
            entries.insert(0, entry);
            return (text!("{whose} was lost at {at}, {why}.", whose = subject), entries);
        }
        EntryKind::Delivered { .. } if message_role == "answer" => {
            text!("{whose} arrived at {at}, after the operation had ended.", whose = subject)
        }
        EntryKind::Delivered { .. } => {
            text!("{whose} arrived at {at}, and no answer was sent.", whose = subject)
        }
        EntryKind::Queued { .. } => {
            text!("{whose} has waited in a mailbox since {at}.", whose = subject)
        }
        EntryKind::Sent { arrives, .. } => {
            text!("{whose} is on its way, due at {due}.", due = moment(*arrives), whose = subject)
        }
        _ => text!("{whose} is not in the journal.", whose = subject),
    };
    (text, vec![entry])
}

/// Explains the loss of a message in a clause that begins with "because". The returned entries contain the command or
/// fault that caused the loss, if there is one.
fn why_lost<'lab>(
    evidence: &OperationEvidence<'lab>,
    message: &Envelope,
    loss: Loss,
    entry: &Entry,
) -> Cause<'lab> {
    let from = message.from;
    let to = message.to;
    let before_entry = entry.number;
    match loss {
        Loss::Cut => {
            let link = match (from, to) {
                (Endpoint::Node(from), Endpoint::Node(to)) => (from, to),
                _ => return (text!("because the link was cut").to_owned(), Vec::new()),
            };
            let cut = evidence.find_intervention(
                before_entry,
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
            let stop_entry = evidence.find_intervention(
                before_entry,
                |intervention| matches!(intervention, Intervention::Crash(stopped_node) | Intervention::Wipe(stopped_node) if *stopped_node == to),
            );
            let text = match stop_entry {
                Some(entry) => {
                    text!("because {to} had been stopped since {since}", since = moment(entry.at))
                }
                None => text!("because {to} was stopped"),
            };
            (text, stop_entry.into_iter().collect())
        }
        Loss::Chance => {
            let lossy_link_entry = evidence.find_intervention(before_entry, |intervention| {
                matches!(intervention, Intervention::LossyLink { from: sender, to: receiver, .. }
                    if (Endpoint::Node(*sender), Endpoint::Node(*receiver)) == (from, to))
            });
            match lossy_link_entry.map(|entry| (entry, &entry.kind)) {
                Some((
                    entry,
                    EntryKind::Intervention(Intervention::LossyLink { share: Some(share), .. }),
                )) => {
                    let share = share * 100.0;
                    let since = moment(entry.at);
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
