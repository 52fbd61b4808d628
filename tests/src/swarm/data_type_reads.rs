//! Finds the invariants that the reads of counters and sets break. The rules share no code with the lab's checkers.
//!
//! A node applies its updates of a key one after the other, so a version vector describes any set of updates that a
//! state can include. A read *has* an update if the clock of its answer contains the update's dot.

use std::collections::BTreeMap;

use ringside_lab::guarantees::{Invariant, Violation};
use ringside_sim::{ClientId, Entry, EntryKind, Outcome};
use ringside_store::version::{Dot, Siblings, VersionVector};
use ringside_store::{Event, Key, RequestId, Response, UnavailableReason};

/// The updates of one key that were acknowledged, and those that reads have returned.
#[derive(Clone, Debug, Default)]
struct KnownUpdates {
    acknowledged: VersionVector,
    read: VersionVector,
}

/// An operation, with the updates that were known when it began.
#[derive(Debug)]
struct StartedOperation {
    key: Key,
    known_to_client: KnownUpdates,
    known_to_anyone: KnownUpdates,
    /// The dot of an update that a node has applied.
    dot: Option<Dot>,
}

/// Checks each read of a counter or a set against the operations before it.
#[derive(Debug, Default)]
pub(super) struct ReadRules {
    operations: BTreeMap<RequestId, StartedOperation>,
    /// The updates of each key that one client knows, or with `None`, that any client knows.
    known: BTreeMap<(Key, Option<ClientId>), KnownUpdates>,
    violations: Vec<(Invariant, Violation)>,
}

impl ReadRules {
    /// Takes note of a journal entry.
    pub(super) fn observe(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Invoked { request, key, .. } => {
                let known_to =
                    |client| self.known.get(&(key.clone(), client)).cloned().unwrap_or_default();
                let operation = StartedOperation {
                    key: key.clone(),
                    known_to_client: known_to(Some(ClientId::of(*request))),
                    known_to_anyone: known_to(None),
                    dot: None,
                };
                self.operations.insert(*request, operation);
            }
            EntryKind::Node { event: Event::Coordinating { request, dot, .. }, .. } => {
                self.set_dot(*request, *dot);
            }
            // The coordinator refused the update without applying it, so its next update gets the same dot.
            EntryKind::Node {
                event: Event::QuorumFailed { request, cause: UnavailableReason::TooFewNodes, .. },
                ..
            } => self.set_dot(*request, None),
            EntryKind::Returned { request, outcome: Outcome::Answered(response) } => {
                self.finish(entry, *request, response);
            }
            _ => {}
        }
    }

    /// Removes and returns the violations that were found so far.
    pub(super) fn take_violations(&mut self) -> Vec<(Invariant, Violation)> {
        std::mem::take(&mut self.violations)
    }

    fn set_dot(&mut self, request: RequestId, dot: Option<Dot>) {
        self.operations.get_mut(&request).expect("a client has invoked the request").dot = dot;
    }

    fn finish(&mut self, entry: &Entry, request: RequestId, response: &Response) {
        let operation = &self.operations[&request];
        let key = operation.key.clone();
        if let Response::Found { siblings, .. } = response {
            for invariant in self.broken_by_read(operation, siblings) {
                let why = format!("the read {request:?} of {key} has {:?}", siblings.clock());
                let violation = Violation {
                    at: entry.at,
                    entry: entry.number,
                    request: Some(request),
                    key: Some(key.name().to_owned()),
                    why,
                };
                self.violations.push((invariant, violation));
            }
        }
        for client in [Some(ClientId::of(request)), None] {
            let known = self.known.entry((key.clone(), client)).or_default();
            match (response, operation.dot) {
                (Response::Found { siblings, .. }, _) => known.read.merge(&siblings.clock()),
                (Response::Stored { .. }, Some(dot)) => {
                    known.acknowledged.raise(dot.actor, dot.counter);
                }
                _ => {}
            }
        }
    }

    /// Lists the invariants that the answer to a read breaks.
    fn broken_by_read(&self, read: &StartedOperation, answer: &Siblings) -> Vec<Invariant> {
        let clock = answer.clock();
        let lacks = |updates: &VersionVector| !clock.descends(updates);
        let included: Vec<&StartedOperation> = self
            .operations
            .values()
            .filter(|update| {
                update.dot.is_some_and(|dot| clock.contains(dot)) && update.key == read.key
            })
            .collect();
        // On a single server, an operation comes after every operation that ended before it began.
        let lacks_predecessor = |operation: &StartedOperation| {
            lacks(&operation.known_to_anyone.acknowledged) || lacks(&operation.known_to_anyone.read)
        };
        let rules = [
            (Invariant::Overlap, lacks(&read.known_to_anyone.acknowledged)),
            (Invariant::ReadYourWrites, lacks(&read.known_to_client.acknowledged)),
            (Invariant::MonotonicReads, lacks(&read.known_to_client.read)),
            (
                Invariant::MonotonicWrites,
                included.iter().any(|update| lacks(&update.known_to_client.acknowledged)),
            ),
            (
                Invariant::WritesFollowReads,
                included.iter().any(|update| lacks(&update.known_to_client.read)),
            ),
            (Invariant::Siblings, answer.len() > 1),
            (
                Invariant::Linearizable,
                included.iter().copied().chain([read]).any(lacks_predecessor),
            ),
        ];
        rules.into_iter().filter(|(_, is_broken)| *is_broken).map(|(broken, _)| broken).collect()
    }
}
