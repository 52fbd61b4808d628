//! Explanations: the causes of an operation's outcome, in sentences with their evidence in the journal.
//!
//! The sentences never describe what usually happens. Each sentence follows from entries in this run's journal, and
//! cites those entries. A *vote* is a replica's answer to the coordinator, and the *voters* are the replicas whose
//! votes counted towards the quorum.

mod anomalies;
mod delivery;
mod evidence;

use ringside_language::{Label, label, text};
use ringside_sim::{ClientId, Entry, Outcome};
use ringside_store::version::{Siblings, Version};
use ringside_store::{Instant, NodeId, Operation, RequestId, Response};
use serde::Serialize;

use crate::format::{
    capitalised, client_name, joined, measured_duration, moment, operation_name, read_result,
};
use crate::lab::Lab;
use crate::observers::Anomaly;
use crate::views::frame::{OperationFrame, ReplicaProgress, Vote, operation_frame};
use delivery::Cause;
use evidence::OperationEvidence;
use ringside_sorted::sort_by_key;

/// The explanation of an operation's outcome.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Explanation {
    /// The operation that is explained.
    pub request: RequestId,
    /// The heading above the reasons.
    pub heading: String,
    /// The causes, the earliest first.
    pub reasons: Vec<ExplanationSentence>,
    /// The checker's proof.
    pub details: Vec<ExplanationSentence>,
}

/// One cause of an outcome, with its evidence.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ExplanationSentence {
    /// The cause, as a sentence.
    pub text: String,
    /// The numbers of the journal entries that support the sentence.
    pub entries: Vec<u64>,
    /// The times of these entries.
    pub times: Vec<Instant>,
    /// The nodes that the sentence is about.
    pub nodes: Vec<NodeId>,
}

/// Explains the outcome of an operation, or why it has no outcome yet. Returns `None` if the journal no longer has
/// the operation's invocation.
pub fn explain(lab: &Lab, request: RequestId) -> Option<Explanation> {
    let evidence = OperationEvidence::new(lab, request)?;
    // The frame summarises the operation: its coordinator, the replicas that were asked, and their answers.
    let frame = operation_frame(evidence.own_entries())?;
    let mut explanation =
        Explanation { request, heading: String::new(), reasons: Vec::new(), details: Vec::new() };
    explanation.add_introduction(&evidence, &frame);
    match evidence.returned_entry().map(|(entry, outcome)| (entry, outcome.clone())) {
        Some((entry, Outcome::Answered(Response::Found { siblings, .. }))) => {
            let anomalies = lab.checker.anomalies.for_request(request);
            explanation.explain_read(&evidence, &frame, entry, &siblings, anomalies);
            // This call adds sentences only if the read missed versions that its client had already seen.
            explanation.explain_backward_read(&evidence, anomalies, &siblings);
        }
        Some((entry, Outcome::Answered(Response::Stored { version }))) => {
            explanation.explain_write(&evidence, &frame, entry, &version);
            // The next two calls add sentences only if a concurrent write later overwrote this write, or if this
            // write was lost.
            explanation.explain_overwritten(lab.checker.anomalies.for_request(request), &version);
            explanation.explain_lost(lab, lab.checker.anomalies.for_request(request), &version);
        }
        Some((entry, outcome)) => {
            explanation.explain_failure(&evidence, &frame, entry, &outcome);
        }
        None => explanation.explain_in_progress(&evidence, &frame),
    }
    Some(explanation)
}

impl Explanation {
    /// Appends a sentence, with the journal entries that support it and the nodes that it is about.
    fn add_sentence(&mut self, text: String, entries: &[&Entry], nodes: &[NodeId]) {
        let times = entries.iter().map(|entry| entry.at).collect();
        let entries = entries.iter().map(|entry| entry.number).collect();
        self.reasons.push(ExplanationSentence { text, entries, times, nodes: nodes.to_vec() });
    }

    /// Adds the first sentence, which names the request, its coordinator and the replicas that were asked.
    fn add_introduction(&mut self, evidence: &OperationEvidence<'_>, frame: &OperationFrame) {
        let who = capitalised(&client_name(frame.client));
        let operation = operation_name(frame.operation);
        let key = &frame.key;
        let at = moment(frame.invoked);
        let request_sentence = text!("{who} began the {operation} of {key} at {at}.");
        let Some((entry, coordinator)) = evidence.coordinating_entry().zip(frame.coordinator)
        else {
            self.add_sentence(request_sentence, &[evidence.invoked_entry()], &[]);
            return;
        };
        let replicas: Vec<NodeId> = frame.replicas.iter().map(|replica| replica.node).collect();
        let coordinator_sentence = text!(
            "{coordinator} coordinated it: it asked {replicas}, and needed {answers}.",
            replicas = joined(&replicas),
            answers = describe_answer_count(frame.needed)
        );
        self.add_sentence(
            format!("{request_sentence} {coordinator_sentence}"),
            &[evidence.invoked_entry(), entry],
            &replicas,
        );
    }

    /// Explains a successful read: which replicas answered, and whether the result was fresh or stale. `returned_entry`
    /// is the journal entry in which the client received `returned_versions`.
    fn explain_read(
        &mut self,
        evidence: &OperationEvidence<'_>,
        frame: &OperationFrame,
        returned_entry: &Entry,
        returned_versions: &Siblings,
        anomalies: &[Anomaly],
    ) {
        let is_stale = anomalies.iter().any(Anomaly::is_stale);
        let voters: Vec<NodeId> = frame.counted_votes.iter().map(|vote| vote.node).collect();
        let text = text!(
            "The answer from {nodes} completed the quorum at {at}: {result}.",
            nodes = joined(&voters),
            at = frame.decided_at.map_or_else(|| moment(returned_entry.at), moment),
            result = read_result(returned_versions)
        );
        self.add_sentence(text, &[returned_entry], &voters);
        for version in returned_versions.iter() {
            if let Some(failure) = evidence.failure_of(version.dot) {
                let text = text!(
                    "{name} is from a write that failed at {at}. A failed write is not undone.",
                    name = version_name(version),
                    at = moment(failure.at)
                );
                self.add_sentence(text, &[failure], &[]);
            }
        }
        let Some((ack_entry, latest_write)) = evidence.last_acknowledged_write() else {
            self.explain_no_earlier_write(is_stale);
            return;
        };
        let write_description = text!(
            "{name}, acknowledged to {client} at {at}, {ago} before this read began",
            name = version_name(latest_write),
            client = client_name(ClientId::of(evidence.request_of(ack_entry))),
            at = moment(ack_entry.at),
            ago = measured_duration(evidence.invoked_entry().at.since(ack_entry.at))
        );
        if is_stale {
            STALE_TITLE.text().clone_into(&mut self.heading);
            self.add_sentence(
                text!("It missed {write}.", write = write_description),
                &[ack_entry],
                &[],
            );
            let write_request = evidence.request_of(ack_entry);
            for node in voters {
                let (text, entries) = delivery::why_missing(
                    evidence,
                    node,
                    latest_write,
                    write_request,
                    delivery::answer_entry_number(evidence, node),
                );
                self.add_sentence(text, &entries, &[node]);
            }
        } else {
            text!("this read was fresh").clone_into(&mut self.heading);
            let text = describe_fresh_result(returned_versions, latest_write, &write_description);
            self.add_sentence(text, &[ack_entry], &[]);
        }
        if returned_versions.values().count() > 1 {
            self.explain_siblings(evidence, returned_versions);
        }
    }

    /// Adds the explanation for a read when the journal has no earlier acknowledged write of the key.
    fn explain_no_earlier_write(&mut self, is_stale: bool) {
        let text = if is_stale {
            STALE_TITLE.text().clone_into(&mut self.heading);
            text!("It missed acknowledged writes that are older than the journal.")
        } else {
            text!("there was no write to miss").clone_into(&mut self.heading);
            text!(
                "The journal has no write to this key that was acknowledged before this read began."
            )
        };
        self.add_sentence(text.to_owned(), &[], &[]);
    }

    /// Adds sentences that say who wrote each sibling, and why each writer had not read the previous sibling.
    fn explain_siblings(&mut self, evidence: &OperationEvidence<'_>, returned_versions: &Siblings) {
        let text = text!(
            "The versions are siblings: no writer had read the other versions, so none replaces another."
        );
        self.add_sentence(text.to_owned(), &[], &[]);
        let live_versions = returned_versions.iter().filter(|version| version.value.is_some());
        let mut writes: Vec<_> = live_versions
            .filter_map(|version| Some((&**version, evidence.dot_assignment(version.dot)?)))
            .collect();
        sort_by_key(&mut writes, |(_, (entry, _))| entry.number);
        for (version, (entry, node)) in &writes {
            let who = client_name(ClientId::of(evidence.request_of(entry)));
            let name = version_name(version);
            let at = moment(entry.at);
            let text = text!("{name} was written by {who}, through {node} at {at}.");
            self.add_sentence(text, &[*entry], &[*node]);
        }
        for pair in writes.windows(2) {
            let [(earlier, (earlier_entry, _)), (later, (later_entry, node))] = pair else {
                continue;
            };
            let earlier_request = evidence.request_of(earlier_entry);
            let (text, entries) =
                delivery::why_unseen(evidence, *node, earlier, earlier_request, later, later_entry);
            self.add_sentence(text, &entries, &[*node]);
        }
    }

    /// Explains a successful write: which replicas' acknowledgements formed the quorum, and what happened at the other
    /// replicas.
    fn explain_write(
        &mut self,
        evidence: &OperationEvidence<'_>,
        frame: &OperationFrame,
        returned_entry: &Entry,
        version: &Version,
    ) {
        text!("this write was acknowledged").clone_into(&mut self.heading);
        let voters: Vec<NodeId> = frame.counted_votes.iter().map(|vote| vote.node).collect();
        let text = text!(
            "When the client got its reply at {at}, {nodes} had acknowledged it: {lit} of {asked} replicas.",
            nodes = joined(&voters),
            at = moment(returned_entry.at),
            lit = voters.len(),
            asked = frame.replicas.len()
        );
        self.add_sentence(text, &[returned_entry], &voters);
        for replica in &frame.replicas {
            if !voters.contains(&replica.node) {
                let node = replica.node;
                let request = frame.request;
                let (text, entries) = if delivery::stored_entry(evidence, node, request).is_some() {
                    why_not_counted(evidence, frame, replica)
                } else {
                    // The last argument is a journal entry number. `u64::MAX` asks why the replica lacks the write now,
                    // rather than at some earlier entry.
                    delivery::why_missing(evidence, node, version, request, u64::MAX)
                };
                self.add_sentence(text, &entries, &[node]);
            }
        }
    }

    /// Explains an operation that failed: how it ended, and why each missing answer did not count.
    fn explain_failure(
        &mut self,
        evidence: &OperationEvidence<'_>,
        frame: &OperationFrame,
        returned_entry: &Entry,
        outcome: &Outcome,
    ) {
        let heading = match outcome {
            Outcome::Silence => text!("no answer came in time"),
            Outcome::Refused => text!("no node accepted the request"),
            Outcome::Answered(_) => text!("this operation did not reach its quorum"),
        };
        heading.clone_into(&mut self.heading);
        let description = frame.outcome.as_ref().map_or("", |outcome| outcome.description.as_str());
        self.add_sentence(
            text!("At {at}: {words}.", at = moment(returned_entry.at), words = description),
            &[returned_entry],
            &[],
        );
        self.explain_missing_votes(evidence, frame);
    }

    fn explain_in_progress(&mut self, evidence: &OperationEvidence<'_>, frame: &OperationFrame) {
        text!("this operation is still in progress").clone_into(&mut self.heading);
        self.explain_missing_votes(evidence, frame);
    }

    /// Adds a sentence for every replica that was asked but did not count towards the quorum.
    fn explain_missing_votes(&mut self, evidence: &OperationEvidence<'_>, frame: &OperationFrame) {
        for replica in &frame.replicas {
            if !matches!(replica.vote, Vote::Counted(_)) {
                let (text, entries) = why_not_counted(evidence, frame, replica);
                self.add_sentence(text, &entries, &[replica.node]);
            }
        }
    }
}

/// Explains why a replica that was asked did not count towards the quorum.
fn why_not_counted<'lab>(
    evidence: &OperationEvidence<'lab>,
    frame: &OperationFrame,
    replica: &ReplicaProgress,
) -> Cause<'lab> {
    let node = replica.node;
    match replica.vote {
        Vote::NotNeeded(at) => {
            let at = moment(at);
            let text = text!(
                "{node} answered at {at}, but its data centre had already given enough answers."
            );
            (text, Vec::new())
        }
        _ => delivery::why_no_vote(evidence, node, frame),
    }
}

/// The title of the explanation of a stale read.
const STALE_TITLE: Label = label!("this read was stale");

/// Whether the versions that a read returned include `write`, or a version that replaces it.
fn includes_write(returned_versions: &Siblings, write: &Version) -> bool {
    returned_versions
        .iter()
        .any(|version| version.dot == write.dot || version.past.contains(write.dot))
}

/// Names a version by its value and its dot, the unique ID of the write, as in `blue (A2)`.
fn version_name(version: &Version) -> String {
    match &version.value {
        Some(value) => format!("{value} ({})", version.dot),
        None => text!("the delete {dot}", dot = version.dot),
    }
}

fn describe_answer_count(needed: u16) -> String {
    match needed {
        1 => text!("one answer").to_owned(),
        needed => text!("{needed} answers"),
    }
}

/// Whether an operation changes the key.
const fn is_write(operation: Operation) -> bool {
    !matches!(operation, Operation::Get)
}

/// Says how the versions that a fresh read returned relate to the latest acknowledged write.
fn describe_fresh_result(
    returned_versions: &Siblings,
    latest_write: &Version,
    write_description: &str,
) -> String {
    if returned_versions.iter().any(|version| version.dot == latest_write.dot) {
        text!("It returned the latest acknowledged write: {write}.", write = write_description)
    } else if includes_write(returned_versions, latest_write) {
        text!(
            "It returned a version that replaces the latest acknowledged write: {write}.",
            write = write_description
        )
    } else if returned_versions.values().next().is_none() {
        text!(
            "The latest acknowledged write may have been deleted or have expired by then: {write}.",
            write = write_description
        )
    } else {
        text!(
            "The latest acknowledged write was {write}. The returned version is newer than that write, or overlapped it in time.",
            write = write_description
        )
    }
}
