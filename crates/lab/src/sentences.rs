//! The sentences that "Why?" shares with the caption, and with the reasons of typed examples.

use ringside_language::{count, text};
use ringside_sim::{Loss, Outcome};
use ringside_store::NodeId;
use ringside_store::version::Siblings;

use crate::analysis::votes::{CoordinatorFault, MissingVote, has_pending_replicas};
use crate::analysis::{Disagreement, DroppedWrite, OperationAnalysis, Tiebreak, Unconfirmed};
use crate::format::{capitalised, client_name, short_value};
use crate::lab::Lab;
use crate::observers::OperationRecord;

/// Names what a write brings to the replicas: its value, `the delete` or `the update`.
pub(crate) fn payload_name(write: &OperationRecord) -> String {
    match &write.value {
        _ if write.operation.is_update() => text!("the update").to_owned(),
        Some(value) => short_value(value.as_str()),
        None => text!("the delete").to_owned(),
    }
}

/// Says that a read returned the version of a write without an acknowledgement. `write_name` names that write.
pub(crate) fn unconfirmed_write(write_name: &str, why: Unconfirmed) -> String {
    let name = capitalised(write_name);
    match why {
        Unconfirmed::InProgress => {
            text!("{name} has not ended yet, but a read can already see it.")
        }
        Unconfirmed::Failed => text!("{name} failed, but a failed write is not undone."),
        Unconfirmed::NoReply => text!("{name} got no reply, but it was stored."),
    }
}

/// Says how the siblings of a read have arisen, if a write was not confirmed or if several people have written them.
pub(crate) fn cause_of_siblings(analysis: &OperationAnalysis<'_>) -> Option<String> {
    if let Some((write, Unconfirmed::Failed | Unconfirmed::NoReply)) = analysis.unconfirmed_write()
    {
        let what = payload_name(write);
        return Some(if matches!(write.outcome(), Some(Outcome::Silence)) {
            text!("The write of {what} got no reply, but it stayed on a replica.")
        } else {
            text!("The write of {what} failed, but it stayed on a replica.")
        });
    }
    let writers: Vec<String> =
        analysis.returned_writes().map(|write| client_name(write.client())).collect();
    writers.iter().any(|writer| *writer != writers[0]).then(|| match analysis.parent_value() {
        Some(parent) => text!(
            "Each writer replaced {parent} without seeing the other write.",
            parent = short_value(parent.as_str())
        ),
        None => text!("Neither writer had seen the other write.").to_owned(),
    })
}

/// Says why last write wins dropped a write. `name_of` names a write.
pub(crate) fn dropped_write(
    dropped: &DroppedWrite<'_>,
    name_of: &dyn Fn(&OperationRecord) -> String,
) -> String {
    let lost = name_of(dropped.loser);
    let won = name_of(dropped.winner);
    match dropped.tiebreak {
        Tiebreak::SameTimestamp if !dropped.is_lost => text!(
            "Last write wins: {won} and {lost} have the same timestamp, and a tie-break decides that {lost} is replaced."
        ),
        Tiebreak::SkewedClock if !dropped.is_lost => text!(
            "Last write wins: {lost} came after {won}, but it got an earlier timestamp, so it is replaced."
        ),
        Tiebreak::LaterTimestamp if !dropped.is_lost => {
            text!("Last write wins: {won} has the later timestamp, so {lost} is replaced.")
        }
        Tiebreak::SameTimestamp => text!(
            "Last write wins: {won} and {lost} have the same timestamp, and a tie-break decides that {lost} is lost."
        ),
        Tiebreak::SkewedClock => text!(
            "Last write wins: {lost} came after {won}, but it got an earlier timestamp, so it is lost."
        ),
        Tiebreak::LaterTimestamp => {
            text!("Last write wins: {won} has the later timestamp, so {lost} is lost.")
        }
    }
}

/// Says that one voter had a newer version than another. `old` names the older answer, and `result` is the read's.
pub(crate) fn disagreement(voters: &Disagreement<'_>, old: &str, result: &Siblings) -> String {
    let Disagreement { behind, ahead, .. } = voters;
    if result.is_live() {
        text!("{behind} answered {old}, but {ahead} has a newer version.")
    } else {
        text!("{behind} answered {old}, but {ahead} has a newer tombstone.")
    }
}

/// Says that these fallbacks voted for a write. `list_nodes` lists nodes for a sentence.
pub(crate) fn sloppy_quorum(
    fallbacks: &[NodeId],
    list_nodes: fn(&[NodeId]) -> String,
) -> Option<String> {
    // In a typed example, a person who coordinates their own write may also keep its hint.
    if let [who] = fallbacks
        && who.person().is_some()
    {
        return Some(text!("Sloppy quorum: the hint that {who} keeps counts as a vote."));
    }
    let nodes = list_nodes(fallbacks);
    (!fallbacks.is_empty()).then(|| {
        count!(
            fallbacks.len() as u64,
            "Sloppy quorum: the fallback {nodes} counts as a vote.",
            "Sloppy quorum: the fallbacks {nodes} count as votes."
        )
    })
}

/// Says that nodes were wiped after they had stored a write. `what` names the write's value, and `list_nodes` lists
/// nodes for a sentence.
pub(crate) fn lost_disks(
    wiped: &[NodeId],
    what: &str,
    list_nodes: fn(&[NodeId]) -> String,
) -> String {
    let nodes = list_nodes(wiped);
    count!(
        wiped.len() as u64,
        "{nodes} had stored {what}, but then lost its disk.",
        "{nodes} had stored {what}, but then lost their disks."
    )
}

/// Says why votes are missing, with a sentence for each cause. `is_waiting` says whether they can still count, and
/// `list_nodes` lists nodes for a sentence.
pub(crate) fn missing_votes(
    missing: &[(NodeId, MissingVote)],
    is_waiting: bool,
    list_nodes: fn(&[NodeId]) -> String,
) -> Vec<String> {
    let describe = |(cause, group): (MissingVote, Vec<NodeId>)| {
        let number = group.len() as u64;
        let nodes = list_nodes(&group);
        match cause {
            MissingVote::Suspected => {
                text!("The coordinator suspected {nodes}, and sent no request there.")
            }
            MissingVote::LateRequest if is_waiting => text!("No vote has come from {nodes} yet."),
            MissingVote::LateRequest => text!("The request was not handled by {nodes} in time."),
            MissingVote::LostRequest(Loss::Down) => {
                count!(number, "{nodes} was down.", "{nodes} were down.")
            }
            MissingVote::LostRequest(Loss::Cut) => {
                text!("A partition kept it from reaching {nodes}.")
            }
            MissingVote::LostRequest(_) => count!(
                number,
                "The request to {nodes} was lost.",
                "The requests to {nodes} were lost."
            ),
            MissingVote::UndeliveredHint => text!("The hint had not reached {nodes}."),
            MissingVote::LateReply if is_waiting => count!(
                number,
                "{nodes} replied, but the reply is still under way.",
                "{nodes} replied, but the replies are still under way."
            ),
            MissingVote::LateReply => count!(
                number,
                "{nodes} replied, but the reply was late.",
                "{nodes} replied, but the replies were late."
            ),
            MissingVote::LostReply(Loss::Down) => count!(
                number,
                "{nodes} replied, but no coordinator was left to count the vote.",
                "{nodes} replied, but no coordinator was left to count the votes."
            ),
            MissingVote::LostReply(Loss::Cut) => count!(
                number,
                "{nodes} replied, but a partition blocked the reply.",
                "{nodes} replied, but a partition blocked the replies."
            ),
            MissingVote::LostReply(_) => count!(
                number,
                "{nodes} replied, but the reply was lost.",
                "{nodes} replied, but the replies were lost."
            ),
        }
    };
    group_by_cause(missing.iter().copied()).into_iter().map(describe).collect()
}

/// Groups nodes by their causes, in the order in which the causes first occur.
pub(crate) fn group_by_cause<Cause: PartialEq>(
    causes: impl Iterator<Item = (NodeId, Cause)>,
) -> Vec<(Cause, Vec<NodeId>)> {
    let mut groups: Vec<(Cause, Vec<NodeId>)> = Vec::new();
    for (node, cause) in causes {
        match groups.iter_mut().find(|(other, _)| *other == cause) {
            Some((_, nodes)) => nodes.push(node),
            None => groups.push((cause, vec![node])),
        }
    }
    groups
}

pub(crate) fn coordinator_fault(fault: CoordinatorFault) -> String {
    match fault {
        CoordinatorFault::Crashed(node) => {
            text!("The coordinator {node} crashed before it had a quorum.")
        }
        CoordinatorFault::Paused(node) => {
            text!("The coordinator {node} was paused before it had a quorum.")
        }
    }
}

/// Says why a write needed more than W votes, if a join or a leave was the reason.
pub(crate) fn raised_quorum(lab: &Lab, write: &OperationRecord, needed: u16) -> Option<String> {
    let w = lab.cluster().quorum().w();
    has_pending_replicas(lab, write, needed).then(|| {
        text!(
            "While the key moves to a new replica, a write needs {needed} votes instead of W = {w}."
        )
    })
}
