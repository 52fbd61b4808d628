//! The reasons for the outcome of a write, and of any operation that has not succeeded.
//!
//! A *vote* is a node's acknowledgement of a write, or its answer to a read. The *voters* are the nodes whose votes
//! counted towards the quorum. An [`WriteFate`] says what became of a write at one node, even if it never got there.

use ringside_language::{count, text};
use ringside_sim::{ClientId, Endpoint, EntryKind, Loss, Outcome};
use ringside_store::settings::Order;
use ringside_store::version::Context;
use ringside_store::{NodeId, Operation, Response, UnavailableReason};

use super::names::{operation_title, version_name, write_name};
use super::{Explainer, Explanation};
use crate::analysis::delivery::{Delivery, DeliveryState, WriteFate, arrivals};
use crate::analysis::votes::{
    CoordinatorFault, MissingVote, has_pending_replicas, missing_votes, until_decided,
};
use crate::format::{capitalised, client_name, list};
use crate::frame::OperationFrame;
use crate::lab::Lab;
use crate::observers::{Anomaly, OperationRecord};
use crate::sentences::{self, payload_name};
use crate::views::ring::list_nodes;

/// A journal entry number that lies after every entry so far.
const AFTER_ALL_ENTRIES: u64 = u64::MAX;

impl Explainer<'_> {
    /// Lists the reasons for a successful write, the most important first.
    pub(super) fn write_reasons(&self) -> Vec<String> {
        let write = &self.analysis.operation;
        let mut reasons = vec![describe_write_quorum(self.lab, write, &self.frame)];
        reasons.extend(sentences::raised_quorum(self.lab, write, self.frame.needed));
        reasons.extend(self.lost_write_reasons());
        let (unreached, not_awaited): (Vec<_>, Vec<_>) =
            self.arrivals_at_other_replicas().into_iter().partition(|(_, arrival)| {
                matches!(
                    arrival,
                    WriteFate::Hinted { .. }
                        | WriteFate::Undelivered(Delivery { state: DeliveryState::Lost(..), .. })
                )
            });
        reasons.extend(describe_arrivals(&unreached, write));
        let mut lost_replies = missing_votes(&self.entries);
        lost_replies.retain(|(_, cause)| matches!(cause, MissingVote::LostReply(_)));
        reasons.extend(sentences::missing_votes(&lost_replies, false, list_nodes));
        let mut nodes: Vec<NodeId> = not_awaited.iter().map(|(node, _)| *node).collect();
        nodes.retain(|node| lost_replies.iter().all(|(other, _)| other != node));
        if !nodes.is_empty() {
            let nodes = list_nodes(&nodes);
            reasons.push(text!("The coordinator did not wait for {nodes}."));
        }
        reasons.extend(self.describe_context());
        reasons
    }

    /// Names the versions in the context of a write, unless timestamps or a data type decide what it replaces.
    fn describe_context(&self) -> Option<String> {
        let write = &self.analysis.operation;
        let context = self.context()?;
        if context.is_empty() {
            return Some(
                text!("The write carried an empty context, so it replaces nothing.").to_owned(),
            );
        }
        let lineages = &self.lab.observers.lineages;
        let seen = lineages.newest_versions(&write.key, &|dot| context.contains(dot));
        let names: Vec<String> = seen.into_iter().map(version_name).collect();
        match names.len() {
            0 => None,
            1 | 2 => Some(text!(
                "The write carried the context of {values}, which it replaces.",
                values = list(&names)
            )),
            number => Some(text!(
                "The write carried the context of {number} versions, which it replaces."
            )),
        }
    }

    /// Returns the context of an acknowledged write whose context decides what it replaces.
    pub(super) fn context(&self) -> Option<&Context> {
        let write = &self.analysis.operation;
        let is_used = write.rule.order != Order::LastWriteWins && write.key.data_type().is_none();
        write.acknowledged_version().filter(|_| is_used).map(|version| &version.past)
    }

    /// Finds what has become of a write at the replicas whose votes did not count.
    pub(super) fn arrivals_at_other_replicas(&self) -> Vec<(NodeId, WriteFate)> {
        let mut nodes = self.frame.nodes_with_vote(&|_| true);
        // A replica that the coordinator suspects is not asked at all.
        for hint in &self.frame.hints {
            if !nodes.contains(&hint.target) {
                nodes.push(hint.target);
            }
        }
        // A fallback is sent a hint, and not the write itself.
        nodes.retain(|node| !self.analysis.voters.contains(node) && !self.frame.is_fallback(*node));
        let nodes_as_of_now = nodes.into_iter().map(|node| (node, AFTER_ALL_ENTRIES));
        arrivals(self.lab, &self.analysis.operation, nodes_as_of_now)
    }

    /// Says how an acknowledged write was lost, if it was.
    fn lost_write_reasons(&self) -> Vec<String> {
        let write = &self.analysis.operation;
        let what = payload_name(write);
        let reasons = self.analysis.anomalies.iter().find_map(|anomaly| match anomaly {
            Anomaly::Overwritten { by } => {
                let who = capitalised(&client_name(ClientId::of(*by)));
                Some(vec![
                    text!("{who} had read the same version, and replaced it without having seen {what}."),
                    text!("A key has only one version here, so one of the two updates is lost.")
                        .to_owned(),
                ])
            }
            Anomaly::Lost { .. } if self.analysis.is_lost(self.lab) => {
                let mut reasons =
                    vec![text!("In the end, no replica kept {what}.")];
                if write.rule.order == Order::LastWriteWins {
                    let rule =
                        text!("The write with the latest timestamp wins, whatever its writer had read.");
                    reasons.push(rule.to_owned());
                }
                Some(reasons)
            }
            _ => None,
        });
        reasons.unwrap_or_default()
    }

    /// Lists the reasons why an operation has failed, has got no answer, or is still in progress.
    pub(super) fn failure_reasons(&self) -> Vec<String> {
        let record = &self.analysis.operation;
        let fault = self.analysis.coordinator_fault(self.lab);
        let mut reasons =
            vec![fault.map_or_else(|| self.describe_failure(), sentences::coordinator_fault)];
        reasons.extend(self.describe_lost_request());
        let lacks_votes = match record.outcome() {
            Some(Outcome::Answered(Response::Unavailable { cause, .. })) => {
                *cause == UnavailableReason::Timeout
            }
            _ => self.analysis.voters.len() < usize::from(self.frame.needed),
        };
        if lacks_votes {
            let mut missing = missing_votes(until_decided(&self.entries));
            // Even after a restart, a coordinator has forgotten its operations.
            if matches!(fault, Some(CoordinatorFault::Crashed(_))) {
                for (_, cause) in
                    missing.iter_mut().filter(|(_, cause)| *cause == MissingVote::LateReply)
                {
                    *cause = MissingVote::LostReply(Loss::Down);
                }
            }
            let is_waiting = record.returned.is_none() && self.frame.decided_at.is_none();
            reasons.extend(sentences::missing_votes(&missing, is_waiting, list_nodes));
            reasons.extend(sentences::raised_quorum(self.lab, record, self.frame.needed));
        }
        let storing_nodes = self.analysis.surviving_holders(self.lab);
        if record.returned.is_some() && !storing_nodes.is_empty() {
            reasons.truncate(Explanation::MAX_REASONS - 1);
            reasons.push(text!(
                "{nodes} stored {what} anyway, so a later read may see it.",
                nodes = list_nodes(&storing_nodes),
                what = payload_name(record)
            ));
        }
        reasons
    }

    /// Names the nodes at which the client's request was lost, if no node has accepted it.
    fn describe_lost_request(&self) -> Option<String> {
        let mut nodes = Vec::new();
        for entry in self.entries.iter().filter(|_| self.frame.coordinator.is_none()) {
            if let EntryKind::Lost { message, .. } = entry.kind
                && let Endpoint::Node(node) = message.to
                && !nodes.contains(&node)
            {
                nodes.push(node);
            }
        }
        (!nodes.is_empty()).then(|| {
            text!("The request did not get through to {nodes}.", nodes = list_nodes(&nodes))
        })
    }

    fn describe_failure(&self) -> String {
        let record = &self.analysis.operation;
        let operation = capitalised(&operation_title(record));
        let needed = self.frame.needed;
        let got = self.analysis.voters.len();
        let too_few = |needed: u16, got: usize| {
            count!(
                needed,
                "{operation} needed # vote, and got {got}.",
                "{operation} needed # votes, and got {got}."
            )
        };
        match record.outcome() {
            Some(Outcome::Answered(Response::Unavailable { cause, answered, needed, .. })) => {
                match cause {
                    UnavailableReason::Timeout => too_few(*needed, usize::from(*answered)),
                    UnavailableReason::TooFewNodes => count!(
                        *needed,
                        "{operation} needed # vote, but too few replicas could be asked.",
                        "{operation} needed # votes, but too few replicas could be asked."
                    ),
                    UnavailableReason::Overloaded => {
                        text!("The coordinator had too many operations in progress.").to_owned()
                    }
                    UnavailableReason::WrongType => text!("The key has another type.").to_owned(),
                }
            }
            Some(Outcome::Refused) => {
                text!("Every node that the client tried was down or full.").to_owned()
            }
            Some(_) if !self.analysis.was_accepted(self.lab) => {
                text!("No node began to coordinate it in time.").to_owned()
            }
            Some(_) if got < usize::from(needed) => too_few(needed, got),
            Some(_) => text!(
                "{operation} reached its quorum, but no reply reached {who} in time.",
                who = client_name(record.client())
            ),
            None if !self.analysis.was_accepted(self.lab) => {
                text!("No node has begun to coordinate the request yet.").to_owned()
            }
            None if got < usize::from(needed) => count!(
                needed,
                "{operation} needs # vote, and has {got} so far.",
                "{operation} needs # votes, and has {got} so far."
            ),
            None => text!("{operation} has its quorum, but the reply has not arrived yet."),
        }
    }
}

/// Says which votes made a write succeed.
pub(super) fn describe_write_quorum(
    lab: &Lab,
    record: &OperationRecord,
    frame: &OperationFrame,
) -> String {
    let fallbacks = frame.voting_fallbacks();
    if !fallbacks.is_empty() {
        let write = capitalised(&write_name(record));
        let nodes = list_nodes(&fallbacks);
        return count!(
            fallbacks.len() as u64,
            "{write} succeeded with a sloppy quorum: the fallback {nodes} voted.",
            "{write} succeeded with a sloppy quorum: the fallbacks {nodes} voted."
        );
    }
    let nodes = list_nodes(&frame.voters());
    let what = payload_name(record);
    let write = operation_title(record);
    match frame.level {
        _ if has_pending_replicas(lab, record, frame.needed) => {
            text!("{nodes} stored {what}, so {write} succeeded.")
        }
        // A delete or an update has no value to name.
        _ if record.operation != Operation::Put => text!(
            "{write} needed W = {needed}, and {nodes} stored it.",
            write = capitalised(&write),
            needed = frame.needed
        ),
        Some(level) => text!("{nodes} stored {what}, so {write} succeeded at {level}."),
        None => {
            text!(
                "{nodes} stored {what}, so {write} succeeded with W = {needed}.",
                needed = frame.needed
            )
        }
    }
}

/// Says why nodes lacked a write, with one sentence for all the nodes that have the same cause.
pub(super) fn describe_arrivals(
    arrivals: &[(NodeId, WriteFate)],
    write: &OperationRecord,
) -> Vec<String> {
    let what = payload_name(write);
    let groups = sentences::group_by_cause(
        arrivals.iter().map(|&(node, arrival)| (node, Cause::of(arrival))),
    );
    groups.iter().map(|(cause, nodes)| cause.describe(nodes, &what)).collect()
}

/// The reason why a node lacked a write. Unlike an [`WriteFate`], it has no times, so nodes can be grouped by it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Cause {
    /// The write reached a voter of a read only after the voter had answered, if at all.
    Late,
    Lost(Loss),
    Wiped,
    Discarded,
    Suspected,
    NotAsked,
    Unknown,
}

impl Cause {
    const fn of(arrival: WriteFate) -> Self {
        match arrival {
            WriteFate::Undelivered(Delivery { state: DeliveryState::Lost(loss, _), .. }) => {
                Self::Lost(loss)
            }
            WriteFate::Undelivered(_) => Self::Late,
            WriteFate::Wiped { .. } => Self::Wiped,
            WriteFate::Stored(_) => Self::Discarded,
            WriteFate::Hinted { .. } => Self::Suspected,
            WriteFate::NotAsked => Self::NotAsked,
            WriteFate::Unknown => Self::Unknown,
        }
    }

    fn describe(self, node_ids: &[NodeId], what: &str) -> String {
        let node_count = node_ids.len() as u64;
        let nodes = list_nodes(node_ids);
        match self {
            Self::Late => text!("When {nodes} answered, {what} was still on its way there."),
            Self::Lost(Loss::Cut) => text!("A partition kept {what} from reaching {nodes}."),
            Self::Lost(Loss::Down) => count!(
                node_count,
                "{nodes} was down when {what} arrived.",
                "{nodes} were down when {what} arrived."
            ),
            Self::Lost(Loss::Chance) => text!("The network lost {what} on its way to {nodes}."),
            Self::Lost(Loss::Dropped) => {
                text!("On its way to {nodes}, {what} was dropped on purpose.")
            }
            Self::Lost(Loss::Full) => count!(
                node_count,
                "{nodes} had a full mailbox when {what} arrived.",
                "{nodes} had full mailboxes when {what} arrived."
            ),
            Self::Wiped => sentences::lost_disks(node_ids, what, list_nodes),
            Self::Discarded => text!("{nodes} had received {what}, but had not kept it."),
            Self::Suspected => text!("{nodes} seemed to be down, so {what} was not sent there."),
            Self::NotAsked => count!(
                node_count,
                "{nodes} was not among the replicas that {what} was sent to.",
                "{nodes} were not among the replicas that {what} was sent to."
            ),
            Self::Unknown => text!("{nodes} did not have {what}."),
        }
    }
}
