//! Finds the first answer that makes a key's history non-linearizable.

use ringside_store::{Instant, RequestId};
use serde::Serialize;

use super::register::{self, RegisterVerdict};
use crate::observers::verdict::{HistoryEvent, KeyHistory, KeyOperation};
use crate::observers::{Mark, MarkKind};

/// The answer with which a key's history stopped being linearizable. Nothing later can change that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ViolatingAnswer {
    /// The operation that ended with it.
    pub request: RequestId,
    /// The time of the answer.
    pub at: Instant,
    /// The number of its journal entry.
    pub entry: u64,
}

impl ViolatingAnswer {
    /// Returns the answer of an operation, or `None` if it has none yet.
    pub(super) fn of(operation: &KeyOperation) -> Option<Self> {
        let KeyOperation { request, entry_number, returned, .. } = *operation;
        Some(Self { request, at: returned?, entry: entry_number })
    }
}

impl From<ViolatingAnswer> for Mark {
    fn from(ViolatingAnswer { request, at, entry }: ViolatingAnswer) -> Self {
        let kind = MarkKind::NotLinearizable;
        Self { at, entry_number: entry, kind, request: Some(request) }
    }
}

/// Checks whether a key is a linearizable register.
///
/// A violation is reported for the shortest prefix of the history that shows it, together with the answer that ends
/// that prefix. So the verdict stays the same while the history grows.
pub(super) fn check(history: &KeyHistory) -> (RegisterVerdict, Option<ViolatingAnswer>) {
    let mut sound = 0;
    let mut broken = history.events.len();
    let mut verdict = register::check(history, broken);
    if verdict.linearizable != Some(false) {
        return (verdict, None);
    }
    let mut halve = false;
    while sound + 1 < broken {
        // Usually the witness ends with the offending answer. Then two checks suffice: one with that answer, and one
        // without it.
        let end = witness_end(history, &verdict, broken);
        let probe = match (end < broken, halve) {
            (true, _) => end.max(sound + 1),
            (false, false) => broken - 1,
            (false, true) => usize::midpoint(sound, broken),
        };
        halve = !halve;
        let earlier = register::check(history, probe);
        if earlier.linearizable == Some(false) {
            (broken, verdict) = (probe, earlier);
        } else {
            sound = probe;
        }
    }
    (verdict, last_answer(history, broken))
}

/// Returns the number of events up to the last answer of a witness, at most `until`.
fn witness_end(history: &KeyHistory, verdict: &RegisterVerdict, until: usize) -> usize {
    let operations = verdict.witness.iter().flat_map(|witness| &witness.operations);
    let requests: Vec<RequestId> = operations.map(|operation| operation.request).collect();
    let is_answer = |event: &HistoryEvent| match event {
        HistoryEvent::Returned(number) => requests.contains(&history.operations[*number].request),
        HistoryEvent::Invoked(_) => false,
    };
    history.events[..until].iter().rposition(is_answer).map_or(until, |index| index + 1)
}

/// Returns the last answer in the first `until` events.
fn last_answer(history: &KeyHistory, until: usize) -> Option<ViolatingAnswer> {
    history.events[..until].iter().rev().find_map(|event| match event {
        HistoryEvent::Returned(number) => ViolatingAnswer::of(&history.operations[*number]),
        HistoryEvent::Invoked(_) => None,
    })
}
