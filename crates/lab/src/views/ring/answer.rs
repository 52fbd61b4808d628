//! An operation as its client sees it: the votes, and then the answer.

use ringside_language::text;
use ringside_sim::{Endpoint, Outcome};
use ringside_sorted::sort_by_key;
use ringside_store::{Duration, Level, NodeId, Operation, RequestId};

use super::requests::OperationContext;
use super::wait::Wait;
use crate::format::Person;
use crate::frame::{OperationFrame, ReplicaProgress, ReplicaRequest, VersionFrame, Vote};
use crate::lab::Lab;
use crate::observers::OperationRecord;

/// An operation as its client sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerFrame {
    /// The operation.
    pub request: RequestId,
    /// The coordinator, once a node has accepted the request. It is `None` if the person is their own coordinator.
    pub coordinator: Option<NodeId>,
    /// A node on the client's side of any partition, if one is known.
    pub near: Option<NodeId>,
    /// The person who made the request, or `None` for another client.
    pub person: Option<Person>,
    /// The coordinator's votes, or `None` until a node has accepted the request.
    pub votes: Option<Votes>,
    /// Whether the client still waits for the answer.
    pub is_waiting: bool,
    /// How long the client has waited, or `None` if the times are hidden.
    pub wait: Option<Wait>,
    /// What the client does or has done, such as `reads`, `wrote` or `got an error`.
    pub verb: &'static str,
    /// The values that are written or were read. It is `None` for a delete, a failure, and a read that still waits.
    pub values: Option<Vec<String>>,
    /// The values of the acknowledged writes that a read has missed; `None` stands for a delete.
    pub missed: Vec<Option<String>>,
    /// The newer value that the read before has returned, if this read goes back behind it without being stale.
    pub read_earlier: Option<String>,
    /// The value that all siblings of a read have replaced, if the journal still has it.
    pub parent: Option<String>,
    /// Whether the figures count it as failed or stale.
    pub is_warning: bool,
    /// Whether it is a read that the figures count as stale.
    pub is_stale: bool,
}

impl AnswerFrame {
    /// Whether the client got an error, or no answer.
    pub const fn has_failed(&self) -> bool {
        self.is_warning && !self.is_stale
    }
}

/// The votes that a coordinator has received.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Votes {
    /// The votes that count towards the quorum, oldest first.
    pub counted: Vec<CastVote>,
    /// The votes that came late or were not needed, oldest first.
    pub surplus: Vec<CastVote>,
    /// The size of the quorum.
    pub needed: usize,
    /// The size of the quorum as the user has set it, such as `W = 2`, or else only its number.
    pub quorum_text: String,
    /// The number of nodes that were asked.
    pub asked: usize,
    /// Whether the votes are acknowledgements of a write, and not answers to a read.
    pub are_of_write: bool,
}

/// The vote of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CastVote {
    /// The voter.
    pub node: NodeId,
    /// What the voter sent. It stays as it was, even if the node's versions change later.
    pub content: VoteContent,
    /// The time from the client's request until the vote arrived.
    pub after: Duration,
}

/// What a vote says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VoteContent {
    /// The node has stored the write.
    Acknowledgement,
    /// The node has sent only a hash of its versions.
    Digest,
    /// The node has answered with these values. `None` is a tombstone.
    Values(Vec<Option<String>>),
    /// The answer came after the read was over, so the coordinator has not looked at it.
    Ignored,
}

impl VoteContent {
    pub(super) fn of(replica: &ReplicaProgress) -> Self {
        match replica.request_kind {
            ReplicaRequest::Write | ReplicaRequest::Hint => Self::Acknowledgement,
            _ if replica.is_answer_known => Self::Values(values_of(&replica.versions)),
            ReplicaRequest::Digest | ReplicaRequest::DigestThenVersions => Self::Digest,
            ReplicaRequest::Versions => Self::Ignored,
        }
    }
}

pub(super) fn values_of(versions: &[VersionFrame]) -> Vec<Option<String>> {
    versions.iter().map(|version| version.value.clone()).collect()
}

impl CastVote {
    fn of(replica: &ReplicaProgress, after: Duration) -> Self {
        Self { node: replica.node, content: VoteContent::of(replica), after }
    }
}

impl Votes {
    fn of(lab: &Lab, operation: &OperationFrame) -> Self {
        let voters = operation.voters();
        let counted = operation.counted_votes.iter().filter_map(|vote| {
            Some(CastVote::of(operation.replica(vote.node)?, vote.at.since(operation.invoked)))
        });
        let mut surplus = Vec::new();
        for replica in operation.replicas.iter().filter(|replica| !voters.contains(&replica.node)) {
            let (Vote::Counted(at) | Vote::NotNeeded(at) | Vote::Late(at)) = replica.vote else {
                continue;
            };
            surplus.push(CastVote::of(replica, at.since(operation.invoked)));
        }
        sort_by_key(&mut surplus, |vote| vote.after);
        let quorum = lab.cluster().quorum();
        let needed = operation.needed;
        let are_of_write = operation.is_in_write_round();
        let (letter, size) = if are_of_write { ('W', quorum.w()) } else { ('R', quorum.r()) };
        Self {
            counted: counted.collect(),
            surplus,
            needed: needed.into(),
            quorum_text: if matches!(operation.level, Some(Level::LocalOne | Level::LocalQuorum)) {
                text!("{needed} local")
            } else if needed == size {
                format!("{letter} = {needed}")
            } else {
                needed.to_string()
            },
            asked: operation.replicas.len(),
            are_of_write,
        }
    }
}

/// Returns the verb of an operation in the present and in the past tense.
fn verbs(operation: Operation) -> [&'static str; 2] {
    match operation {
        Operation::Get => [text!("reads" in "person"), text!("read" in "person")],
        Operation::Put => [text!("writes" in "person"), text!("wrote" in "person")],
        Operation::Delete => [text!("deletes" in "person"), text!("deleted" in "person")],
        Operation::Add => [text!("adds" in "person"), text!("added" in "person")],
        Operation::Subtract => [text!("subtracts" in "person"), text!("subtracted" in "person")],
        Operation::Remove => [text!("removes" in "person"), text!("removed" in "person")],
    }
}

/// Says what the client of an operation does or has done.
pub(super) fn verb(record: &OperationRecord) -> &'static str {
    let [present, past] = verbs(record.operation);
    match record.outcome() {
        None => present,
        Some(outcome) if outcome.is_ok() => past,
        Some(Outcome::Silence) => text!("got no answer"),
        Some(_) => text!("got an error"),
    }
}

impl OperationContext<'_> {
    pub(super) fn answer(&self, lab: &Lab) -> AnswerFrame {
        let operation = self.operation;
        let is_read = operation.operation == Operation::Get;
        let outcome = operation.outcome.as_ref();
        let person = Person::of(operation.client);

        let parent = self.analysis.parent_value();
        AnswerFrame {
            request: operation.request,
            coordinator: operation.coordinator.filter(|node| node.person().is_none()),
            near: match operation.coordinator {
                Some(own) if own.person().is_some() => lab
                    .members()
                    .into_iter()
                    .find(|node| !lab.cluster().cuts().contains(&(own, *node))),
                coordinator => coordinator
                    .or(operation.client.node())
                    .or_else(|| receiver_of(lab, operation.request)),
            },
            person,
            votes: operation.coordinator.map(|_| Votes::of(lab, operation)),
            is_waiting: outcome.is_none(),
            wait: self.shows_times.then(|| Wait::of(lab, &self.analysis.operation, operation)),
            verb: verb(&self.analysis.operation),
            values: match outcome {
                Some(outcome) if !outcome.ok => None,
                Some(outcome) if is_read => Some(
                    outcome.versions.iter().filter_map(|version| version.value.clone()).collect(),
                ),
                _ => operation.value.clone().map(|value| vec![value]),
            },
            is_warning: self.analysis.is_stale() || outcome.is_some_and(|outcome| !outcome.ok),
            missed: self
                .missed_writes()
                .iter()
                .map(|write| Some(write.version.value.as_ref()?.as_str().to_owned()))
                .collect(),
            parent: parent.map(|value| value.as_str().to_owned()),
            read_earlier: self
                .analysis
                .write_read_earlier()
                .and_then(|write| Some(write.value.as_ref()?.as_str().to_owned())),
            is_stale: self.analysis.is_stale(),
        }
    }
}

/// Returns the node to which a request is on its way.
fn receiver_of(lab: &Lab, request: RequestId) -> Option<NodeId> {
    lab.in_flight().filter(|flight| flight.request == request).find_map(|flight| match flight.to {
        Endpoint::Node(node) => Some(node),
        Endpoint::Client(_) => None,
    })
}
