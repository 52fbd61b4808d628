//! The reasons why a request has failed, has no known outcome, or has reached its quorum in an unusual way.

use ringside_language::{count, text};
use ringside_sim::{Endpoint, Entry, EntryKind, Loss, MessageKind, Outcome};
use ringside_store::{Event, NodeId, Response, UnavailableReason};

use super::record::RecordedRequest;
use crate::analysis::votes::{self, MissingVote};
use crate::format::{capitalised, client_name, list};
use crate::scenario::DetailedRequest;
use crate::sentences::{missing_votes, sloppy_quorum};

/// Explains how a request ended. An ordinary success needs no sentence.
pub(super) fn of_outcome(request: &RecordedRequest) -> Vec<String> {
    let record = &request.record;
    let frame = request.frame();
    let mut sentences = Vec::new();
    match record.outcome() {
        Some(outcome) if outcome.is_ok() => {
            return sloppy_quorum(&frame.voting_fallbacks(), list).into_iter().collect();
        }
        Some(Outcome::Answered(Response::Unavailable {
            cause: UnavailableReason::Timeout,
            answered,
            needed,
            ..
        })) => {
            sentences.push(count!(
                *needed,
                "It needed # vote, and got {answered}.",
                "It needed # votes, and got {answered}."
            ));
            let entries: Vec<&Entry> = request.entries.iter().collect();
            let missing = votes::missing_votes(votes::until_decided(&entries));
            sentences.extend(missing_votes(&missing, false, list));
        }
        Some(Outcome::Silence) if has_reached_no_replica(request) => {
            sentences.push(text!(
                "The update reached no replica, but {who} cannot know that.",
                who = client_name(record.client())
            ));
        }
        Some(Outcome::Silence) if has_lost_reply(request) => {
            sentences.push(text!(
                "The reply was lost, so {who} cannot know what happened.",
                who = client_name(record.client())
            ));
        }
        Some(Outcome::Refused) => {
            sentences.push(text!("Every node that the client tried was down or full.").to_owned());
        }
        Some(_) => sentences.extend(
            frame.outcome.as_ref().map(|outcome| format!("{}.", capitalised(&outcome.description))),
        ),
        None => sentences.push(text!("It is still waiting for its quorum.").to_owned()),
    }
    let stored = record.replicas_stored_before(record.end_entry_number());
    if !stored.is_empty() {
        sentences.push(count!(
            stored.len() as u64,
            "{nodes} has stored it anyway.",
            "{nodes} have stored it anyway.",
            nodes = list(&stored)
        ));
    }
    sentences
}

/// Explains a successful read that a replica of its clause `from` did not answer.
pub(super) fn of_silent_replicas(
    request: &RecordedRequest,
    asked: &DetailedRequest,
) -> Vec<String> {
    let entries: Vec<&Entry> = request.entries.iter().collect();
    let mut missing = votes::missing_votes(&entries);
    missing.retain(|(node, cause)| {
        asked.from.contains(node) && matches!(cause, MissingVote::LostRequest(_))
    });
    let is_asked = |node: &&NodeId| {
        entries.iter().any(|entry| {
            matches!(&entry.kind, EntryKind::Node { event: Event::Coordinating { asked, .. }, .. } if asked.contains(node))
        })
    };
    let skipped = asked.from.iter().filter(|node| !is_asked(node));
    missing.extend(skipped.map(|node| (*node, MissingVote::Suspected)));
    if missing.is_empty() {
        return Vec::new();
    }
    let silent: Vec<NodeId> = missing.iter().map(|(node, _)| *node).collect();
    let nodes = list(&silent);
    let mut sentences = vec![count!(
        silent.len() as u64,
        "{nodes} did not answer the read.",
        "{nodes} did not answer the read."
    )];
    sentences.extend(missing_votes(&missing, false, list));
    sentences.push(text!("The answer came from {nodes}.", nodes = list(&request.frame().voters())));
    let is_cut_off = missing.iter().all(|(_, cause)| *cause == MissingVote::LostRequest(Loss::Cut));
    if is_cut_off && asked.through.is_none() {
        sentences.push(text!(
            "To reach {nodes}, name {who} on that side of the partition, as in “partition A B | C Ben”.",
            who = asked.person.node()
        ));
    }
    sentences
}

/// Whether the coordinator's reply was lost, or an answer to a person who coordinates.
fn has_lost_reply(request: &RecordedRequest) -> bool {
    request.entries.iter().any(|entry| match entry.kind {
        EntryKind::Lost { message, why: Loss::Dropped } => {
            message.kind == MessageKind::Reply || matches!(message.to.shown(), Endpoint::Client(_))
        }
        _ => false,
    })
}

/// Whether an update of a counter or a set was lost on its way to the replica that should have applied it.
fn has_reached_no_replica(request: &RecordedRequest) -> bool {
    let is_lost_request = |entry: &Entry| match entry.kind {
        EntryKind::Lost { message, .. } => message.kind == MessageKind::Request,
        _ => false,
    };
    request.record.operation.is_update()
        && request.record.dot.is_none()
        && request.entries.iter().any(is_lost_request)
}
