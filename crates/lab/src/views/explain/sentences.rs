//! The sentences that "Why?" shares with the reasons of typed examples.

use ringside_language::{count, text};
use ringside_sim::Loss;
use ringside_store::NodeId;
use ringside_store::version::Siblings;

use crate::analysis::{Disagreement, DroppedWrite, Tiebreak, Unconfirmed};
use crate::format::capitalised;
use crate::observers::OperationRecord;
use crate::views::frame::{OperationFrame, Vote};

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

/// Says why last write wins dropped a write. `name_of` names a write.
pub(crate) fn dropped_write(
    dropped: &DroppedWrite<'_>,
    name_of: &dyn Fn(&OperationRecord) -> String,
) -> String {
    let lost = name_of(dropped.loser);
    let won = name_of(dropped.winner);
    match dropped.tiebreak {
        Tiebreak::SameTimestamp => text!(
            "Last write wins: {won} and {lost} have the same timestamp, and a tie-break drops the second."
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
    // In a typed example, a person who coordinates her own write may also keep its hint.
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

/// Says which votes were lost, with a sentence for each cause. `list_nodes` lists nodes for a sentence.
pub(crate) fn lost_votes(
    frame: &OperationFrame,
    list_nodes: fn(&[NodeId]) -> String,
) -> Vec<String> {
    let lost = |causes: &[Loss]| {
        frame.nodes_with_vote(
            &|vote| matches!(vote, Vote::Lost { why, .. } if causes.contains(&why)),
        )
    };
    let mut sentences = Vec::new();
    let down = lost(&[Loss::Down]);
    if !down.is_empty() {
        let nodes = list_nodes(&down);
        sentences.push(count!(down.len() as u64, "{nodes} was down.", "{nodes} were down."));
    }
    let cut = lost(&[Loss::Cut]);
    if !cut.is_empty() {
        let nodes = list_nodes(&cut);
        sentences.push(text!("A partition kept it from reaching {nodes}."));
    }
    let unlucky = lost(&[Loss::Dropped, Loss::Chance, Loss::Full]);
    if !unlucky.is_empty() {
        let nodes = list_nodes(&unlucky);
        sentences.push(text!("Messages to or from {nodes} were lost."));
    }
    sentences
}
