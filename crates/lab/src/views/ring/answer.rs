//! An operation as its client sees it: the votes, and then the answer.

use ringside_language::text;
use ringside_store::{NodeId, Operation, RequestId};

use super::requests::OperationContext;
use crate::format::{Person, capitalised, measured_duration};
use crate::lab::Lab;
use crate::observers::{Anomaly, describe_anomalies};

/// An operation as its client sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerFrame {
    /// The operation.
    pub request: RequestId,
    /// The coordinator, once a node has accepted the request. It is `None` if the person coordinates herself.
    pub coordinator: Option<NodeId>,
    /// A node on the client's side of any partition, if one is known.
    pub near: Option<NodeId>,
    /// The person who made the request, or `None` for another client.
    pub person: Option<Person>,
    /// The count of the votes, from the coordinator's acceptance until the client has its answer.
    pub votes: Option<Votes>,
    /// The outcome in a word or two, such as `Ann read`, or `None` while the client waits.
    pub outcome_text: Option<String>,
    /// The values that were read or written; `None` stands for a delete.
    pub values: Option<Vec<Option<String>>>,
    /// The value of an acknowledged write that a read has missed; `None` stands for a delete. It has one entry at most.
    pub missed: Vec<Option<String>>,
    /// The value that all siblings of a read have replaced, if the journal still has it.
    pub parent: Option<String>,
    /// Whether it has failed or has missed a write.
    pub is_warning: bool,
    /// Its anomalies, or else the time that it took.
    pub detail: String,
}

/// The votes that a coordinator has counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Votes {
    /// The number of votes that count.
    pub counted: usize,
    /// The size of the quorum.
    pub needed: usize,
    /// The number of nodes that were asked.
    pub asked: usize,
}

impl OperationContext<'_> {
    pub(super) fn answer(&self, lab: &Lab) -> AnswerFrame {
        let operation = self.operation;
        let is_read = operation.operation == Operation::Get;
        let outcome = operation.outcome.as_ref();
        let person = Person::of(operation.client);
        let votes = Votes {
            counted: operation.counted_votes.len(),
            needed: usize::from(operation.needed),
            asked: operation.replicas.len(),
        };
        let missed = self.missed_write();
        let parent = self.analysis.parent_value();
        AnswerFrame {
            request: operation.request,
            coordinator: operation.coordinator.filter(|node| node.person().is_none()),
            near: match operation.coordinator {
                Some(own) if own.person().is_some() => lab
                    .members()
                    .into_iter()
                    .find(|node| !lab.cluster().cuts().contains(&(own, *node))),
                coordinator => coordinator.or(operation.client.node()),
            },
            person,
            votes: (outcome.is_none() && operation.coordinator.is_some()).then_some(votes),
            outcome_text: outcome.map(|outcome| match (outcome.ok, is_read, person) {
                (false, ..) => text!("failed").to_owned(),
                (_, true, Some(person)) => text!("{who} read", who = person.name()),
                (_, true, None) => text!("it read").to_owned(),
                (_, false, Some(person)) if operation.operation.is_update() => {
                    match (operation.operation, person.name()) {
                        (Operation::Subtract, who) => text!("{who} subtracted"),
                        (Operation::Remove, who) => text!("{who} removed"),
                        (_, who) => text!("{who} added"),
                    }
                }
                (_, false, Some(person)) => text!("{who} wrote", who = person.name()),
                (_, false, None) => text!("written").to_owned(),
            }),
            values: outcome.filter(|outcome| outcome.ok).map(|outcome| {
                let read = outcome.versions.iter().filter_map(|version| version.value.clone());
                if is_read { read.map(Some).collect() } else { vec![operation.value.clone()] }
            }),
            is_warning: self.analysis.is_stale()
                || missed.is_some()
                || outcome.is_some_and(|outcome| !outcome.ok),
            missed: Vec::from_iter(
                missed.map(|write| Some(write.version.value.as_ref()?.as_str().to_owned())),
            ),
            parent: parent.map(|value| value.as_str().to_owned()),
            detail: match (outcome, operation.anomalies.as_slice()) {
                (None, _) => String::new(),
                (Some(outcome), []) => {
                    text!("It took {time}.", time = measured_duration(outcome.latency))
                }
                (_, [Anomaly::Stale { age, .. }]) => {
                    text!(
                        "A newer write was confirmed {time} earlier.",
                        time = measured_duration(*age)
                    )
                }
                (_, anomalies) => format!("{}.", capitalised(&describe_anomalies(anomalies))),
            },
        }
    }
}
