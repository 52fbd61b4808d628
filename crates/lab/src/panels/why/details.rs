//! The details of an explanation: the events behind an outcome, with their times and the dots of their versions.
//!
//! A *vote* is a replica's acknowledgement of a write, or its answer to a read. The *voters* are the nodes whose votes
//! counted towards the quorum. An [`WriteFate`] says whether a write reached a node, and if it did not, why not.

use ringside_language::text;
use ringside_sim::{Endpoint, Loss, MessageKind};
use ringside_store::NodeId;
use ringside_store::version::{Siblings, Version};

use super::Explainer;
use crate::analysis::delivery::{
    Delivery, DeliveryState, LossCause, WriteFate, arrival_before_sibling, vote_delivery,
};
use crate::analysis::{AcknowledgedWrite, Unconfirmed};
use crate::format::{
    capitalised, client_name, client_text, describe_context, joined, measured_duration, moment,
    operation_name, read_result, stamp,
};
use crate::frame::Vote;
use crate::observers::describe_anomalies;

impl Explainer<'_> {
    /// Lists the details, the earliest cause first.
    pub(super) fn details(&self) -> Vec<String> {
        let operation = &self.analysis.operation;
        let mut details = vec![self.introduction()];
        if let Some(result) = operation.read_result() {
            details.extend(self.read_details(result));
            details.extend(self.sibling_details(result));
        } else if let Some(version) = operation.acknowledged_version() {
            details.extend(self.write_details(version));
        } else {
            if let Some(outcome) = &self.frame.outcome {
                let words = &outcome.description;
                details.push(text!("At {at}: {words}.", at = moment(outcome.at)));
            }
            let uncounted = self.frame.nodes_with_vote(&|vote| !matches!(vote, Vote::Counted(_)));
            details.extend(uncounted.into_iter().map(|node| self.why_not_counted(node)));
        }
        let anomalies = self.analysis.anomalies;
        if !anomalies.is_empty() {
            details.push(format!("{}.", capitalised(&describe_anomalies(anomalies))));
        }
        details
    }

    /// Names the request, its coordinator and the replicas that were asked.
    fn introduction(&self) -> String {
        let frame = &self.frame;
        let request = text!(
            "{who} began the {operation} of {key} at {at}.",
            who = capitalised(&client_name(frame.client)),
            operation = operation_name(frame.operation),
            key = client_text(&frame.key),
            at = moment(frame.invoked)
        );
        let Some(coordinator) = frame.coordinator else { return request };
        let answers = match frame.needed {
            1 => text!("one answer").to_owned(),
            needed => text!("{needed} answers"),
        };
        let coordination = text!(
            "{coordinator} coordinated it: it asked {replicas}, and needed {answers}.",
            replicas = joined(&frame.nodes_with_vote(&|_| true))
        );
        format!("{request} {coordination}")
    }

    fn read_details(&self, result: &Siblings) -> Vec<String> {
        let analysis = &self.analysis;
        let mut details = Vec::new();
        details.extend(self.frame.decided_at.map(|at| {
            text!(
                "The answer from {nodes} completed the quorum at {at}: {result}.",
                nodes = joined(&analysis.voters),
                at = moment(at),
                result = read_result(result)
            )
        }));
        if let Some((write, why)) = analysis.unconfirmed_write()
            && why != Unconfirmed::InProgress
            && let Some((failure, _)) = &write.returned
            && let Some(version) = result.iter().find(|version| Some(version.dot) == write.dot)
        {
            let name = version_name(version);
            details.push(text!(
                "{name} is from a write that failed at {at}.",
                at = moment(failure.at)
            ));
        }
        if let Some(missed) = analysis.missed_write() {
            details.push(text!("It missed {write}.", write = self.describe_earlier_write(missed)));
            let name = version_name(missed.version);
            let arrivals = analysis.arrivals_at_voters(self.lab, missed.record);
            details
                .extend(arrivals.iter().map(|&(node, arrival)| why_missing(node, &name, arrival)));
        } else if let Some(last) = analysis.last_write() {
            let write = self.describe_earlier_write(last);
            details.push(text!("The latest acknowledged write was {write}."));
        }
        if let Some(seen_earlier) = analysis.missed_previously_read_write()
            && let Some((end, _)) = &seen_earlier.read.returned
        {
            details.push(text!(
                "{who} had read {name} by {at}, before this read began. The answer contains neither that version nor a newer one.",
                who = capitalised(&client_name(seen_earlier.read.client())),
                name = version_name(seen_earlier.version),
                at = moment(end.at)
            ));
        }
        details
    }

    fn describe_earlier_write(&self, write: AcknowledgedWrite<'_>) -> String {
        let Some((end, _)) = &write.record.returned else {
            unreachable!("an acknowledged write has ended");
        };
        text!(
            "{name}, acknowledged to {client} at {at}, {ago} before this read began",
            name = version_name(write.version),
            client = client_name(write.record.client()),
            at = moment(end.at),
            ago = measured_duration(self.frame.invoked.since(end.at))
        )
    }

    /// Says who wrote each sibling, with which clock, and where the previous sibling was at that time.
    fn sibling_details(&self, result: &Siblings) -> Vec<String> {
        let mut details = Vec::new();
        if result.len() < 2 {
            return details;
        }
        let writes: Vec<_> = self.analysis.returned_writes().collect();
        let mut previous = None;
        for write in writes.into_iter().rev() {
            let Some(version) = result.iter().find(|version| Some(version.dot) == write.dot) else {
                unreachable!("the read returned the version of this write");
            };
            let name = version_name(version);
            details.push(text!(
                "{who} began the write of {name} at {at}, and its clock is {clock}.",
                who = capitalised(&client_name(write.client())),
                at = moment(write.invoked.at),
                clock = stamp(version, self.lab.cluster().settings(), &|_| true)
            ));
            if let Some((earlier, earlier_name)) = previous.replace((write, name))
                && let Some((node, arrival)) = arrival_before_sibling(self.lab, earlier, write)
            {
                details.push(match arrival {
                    WriteFate::Stored(at) => {
                        text!(
                            "{node} had held {earlier} since {since}.",
                            earlier = earlier_name,
                            since = moment(at)
                        )
                    }
                    _ => why_missing(node, &earlier_name, arrival),
                });
            }
        }
        details
    }

    /// Says which replicas formed the quorum of a write, and what happened at the other replicas.
    fn write_details(&self, version: &Version) -> Vec<String> {
        let mut details = Vec::from_iter(self.context().map(|context| {
            let seen = describe_context(context, &|_| true);
            text!("Its context was “{seen}”. A read returns the context, and the next write sends it back.")
        }));
        let acknowledgement_count = self.analysis.voters.len();
        details.extend(self.frame.outcome.as_ref().map(|outcome| {
            text!(
                "When the client got its reply at {at}, {nodes} had acknowledged it: {lit} of {asked} replicas.",
                nodes = joined(&self.analysis.voters),
                at = moment(outcome.at),
                lit = acknowledgement_count,
                asked = self.frame.replicas.len()
            )
        }));
        let name = version_name(version);
        for (node, arrival) in self.arrivals_at_other_replicas() {
            details.push(match arrival {
                WriteFate::Stored(_) => self.why_not_counted(node),
                _ => why_missing(node, &name, arrival),
            });
        }
        details
    }

    /// Says why a replica that was asked did not count towards the quorum.
    fn why_not_counted(&self, node: NodeId) -> String {
        let replica = self.frame.replicas.iter().find(|replica| replica.node == node);
        if let Some(Vote::NotNeeded(at)) = replica.map(|replica| replica.vote) {
            let at = moment(at);
            return text!(
                "{node} answered at {at}, but its data centre had already given enough answers."
            );
        }
        let Some(delivery) = vote_delivery(self.lab, &self.entries, node) else {
            return text!("The journal contains no message to {node}.");
        };
        let is_from_replica = matches!(
            delivery.message.kind,
            MessageKind::WriteAck | MessageKind::ReadAnswer | MessageKind::DigestAnswer
        );
        let message_name =
            if is_from_replica { text!("{node}'s answer") } else { text!("The request to {node}") };
        let at = moment(delivery.at);
        match delivery.state {
            DeliveryState::Lost(loss, fault) => {
                text!(
                    "{whose} was lost at {at}, {why}.",
                    whose = message_name,
                    why = why_lost(&delivery, loss, fault)
                )
            }
            DeliveryState::Delivered if is_from_replica => {
                text!(
                    "{whose} arrived at {at}, after the operation had ended.",
                    whose = message_name
                )
            }
            DeliveryState::Delivered => {
                text!("{whose} arrived at {at}, and no answer was sent.", whose = message_name)
            }
            DeliveryState::Queued { .. } => {
                text!("{whose} has waited in a mailbox since {at}.", whose = message_name)
            }
            DeliveryState::InFlight { due } => {
                text!(
                    "{whose} is on its way, due at {due}.",
                    whose = message_name,
                    due = moment(due)
                )
            }
        }
    }
}

/// Names a version by its value and its dot, as in `blue (A2)`. A dot is the unique ID of a write.
fn version_name(version: &Version) -> String {
    match &version.value {
        Some(value) => format!("{value} ({})", version.dot),
        None => text!("the delete {dot}", dot = version.dot),
    }
}

/// Says why `node` did not have a version. `what` is the version's name, such as `blue (A2)`.
fn why_missing(node: NodeId, what: &str, arrival: WriteFate) -> String {
    match arrival {
        WriteFate::Stored(at) => {
            text!("{node} had received {what} at {at}, but had not kept it.", at = moment(at))
        }
        WriteFate::Wiped { stored, wiped } => text!(
            "{node} had stored {what} at {at}, and lost its disk at {lost}.",
            at = moment(stored),
            lost = moment(wiped)
        ),
        WriteFate::Undelivered(delivery) => why_undelivered(node, what, &delivery),
        WriteFate::Hinted { coordinator, holder, at } => text!(
            "{node} was not sent {what}: {coordinator} suspected it, and asked {holder} to keep a hint at {at}.",
            at = moment(at)
        ),
        WriteFate::NotAsked => text!("{node} was not among the replicas that {what} was sent to."),
        WriteFate::Unknown => {
            text!("{node} did not have {what}; the cause is older than the journal.")
        }
    }
}

fn why_undelivered(node: NodeId, what: &str, delivery: &Delivery) -> String {
    let at = moment(delivery.at);
    match delivery.state {
        DeliveryState::Lost(loss, fault) => text!(
            "{node} did not have {what}: the message with it was lost, {why}.",
            why = why_lost(delivery, loss, fault)
        ),
        DeliveryState::Delivered => {
            text!("{node} did not have {what} yet: it reached {node} only at {at}.")
        }
        DeliveryState::Queued { others } => text!(
            "{node} did not have {what} yet: it reached {node} at {at}, and waited there behind \
             {others} other messages."
        ),
        DeliveryState::InFlight { due } => text!(
            "{node} did not have {what} yet: it was sent at {at}, and due to arrive at {due}.",
            due = moment(due)
        ),
    }
}

/// Explains the loss of a message in a clause that begins with "because".
fn why_lost(delivery: &Delivery, loss: Loss, fault: Option<LossCause>) -> String {
    let since = fault.map(|fault| moment(fault.since));
    let loss_share = fault.and_then(|fault| fault.loss_share);
    match (loss, delivery.message.from, delivery.message.to, since) {
        (Loss::Cut, Endpoint::Node(from), Endpoint::Node(to), Some(at)) => {
            text!("because the link from {from} to {to} was cut at {at}")
        }
        (Loss::Cut, ..) => text!("because the link was cut").to_owned(),
        (Loss::Down, _, Endpoint::Node(to), Some(since)) => {
            text!("because {to} had been stopped since {since}")
        }
        (Loss::Down, ..) => text!("because its receiver had stopped").to_owned(),
        (Loss::Chance, _, _, Some(since)) if let Some(share) = loss_share => {
            let share = share * 100.0;
            text!("because its link has been losing {share:.1}% of messages since {since}")
        }
        (Loss::Chance, ..) => text!("because the network lost it at random").to_owned(),
        (Loss::Dropped, ..) => text!("because it was dropped by hand").to_owned(),
        (Loss::Full, ..) => text!("because the receiver's mailbox was full").to_owned(),
    }
}
