//! The reasons why a request has failed, has no known outcome, or has reached its quorum in an unusual way.

use ringside_language::{count, text};
use ringside_sim::{Endpoint, EntryKind, Loss, MessageKind, Outcome};
use ringside_store::{NodeId, Operation, Response, UnavailableReason};

use super::record::RequestRecord;
use crate::format::{capitalised, list};
use crate::views::frame::{OperationFrame, ReplicaRequest, Vote};

/// Explains how a request ended. An ordinary success needs no sentence.
pub(super) fn of_outcome(record: &RequestRecord) -> Vec<String> {
    let frame = record.frame();
    let mut sentences = Vec::new();
    match record.returned.as_ref().map(|(_, outcome)| outcome) {
        Some(outcome) if outcome.is_ok() => return fallbacks(&frame).into_iter().collect(),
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
            sentences.extend(missing_votes(&frame));
        }
        Some(Outcome::Silence) if has_lost_reply(record) => {
            sentences.push(text!(
                "The reply was lost, so {who} cannot know what happened.",
                who = record.client_name()
            ));
        }
        Some(Outcome::Refused) => {
            sentences.push(text!("No node accepted it, so no replica was asked.").to_owned());
        }
        Some(_) => sentences.extend(
            frame.outcome.as_ref().map(|outcome| format!("{}.", capitalised(&outcome.description))),
        ),
        None => sentences.push(text!("It is still waiting for its quorum.").to_owned()),
    }
    let stored = record.stored_on();
    if record.operation != Operation::Get && !stored.is_empty() {
        sentences.push(count!(
            stored.len() as u64,
            "{nodes} has stored it anyway.",
            "{nodes} have stored it anyway.",
            nodes = list(&stored)
        ));
    }
    sentences
}

/// Whether the coordinator's reply was lost, or an answer to a person who coordinates.
fn has_lost_reply(record: &RequestRecord) -> bool {
    record.entries.iter().any(|entry| match entry.kind {
        EntryKind::Lost { message, why: Loss::Dropped } => {
            message.kind == MessageKind::Reply || matches!(message.to.shown(), Endpoint::Client(_))
        }
        _ => false,
    })
}

/// Lists the fallbacks whose votes have counted for a write.
pub(super) fn counted_fallbacks(frame: &OperationFrame) -> Vec<NodeId> {
    let hinted = frame.replicas.iter().filter(|asked| {
        asked.request_kind == ReplicaRequest::Hint && matches!(asked.vote, Vote::Counted(_))
    });
    hinted.map(|asked| asked.node).collect()
}

fn fallbacks(frame: &OperationFrame) -> Option<String> {
    let fallbacks = counted_fallbacks(frame);
    let nodes = list(&fallbacks);
    (!fallbacks.is_empty()).then(|| {
        count!(
            fallbacks.len() as u64,
            "Sloppy quorum: the fallback {nodes} counts as a vote.",
            "Sloppy quorum: the fallbacks {nodes} count as votes."
        )
    })
}

/// Says what became of the messages to the replicas that did not vote.
fn missing_votes(frame: &OperationFrame) -> Vec<String> {
    let lost = |causes: &[Loss]| -> Vec<NodeId> {
        let replicas = frame.replicas.iter();
        let lost = replicas
            .filter(|asked| matches!(asked.vote, Vote::Lost { why, .. } if causes.contains(&why)));
        lost.map(|asked| asked.node).collect()
    };
    let mut sentences = Vec::new();
    let down = lost(&[Loss::Down]);
    if !down.is_empty() {
        sentences.push(count!(
            down.len() as u64,
            "{nodes} was down.",
            "{nodes} were down.",
            nodes = list(&down)
        ));
    }
    let cut = lost(&[Loss::Cut]);
    if !cut.is_empty() {
        sentences.push(text!("A partition kept it from reaching {nodes}.", nodes = list(&cut)));
    }
    let unlucky = lost(&[Loss::Dropped, Loss::Chance, Loss::Full]);
    if !unlucky.is_empty() {
        sentences.push(text!("Messages to or from {nodes} were lost.", nodes = list(&unlucky)));
    }
    sentences
}
