//! Comparison of the operations of two runs: their answers and their latencies.

use ringside_sorted::{SortedMap, SortedSet, sort_few};

use ringside_language::{in_english, text};
use ringside_sim::{ClientId, Entry, EntryKind, Outcome};
use ringside_store::{Instant, Key, Operation, RequestId, Response, Value};
use serde::Serialize;

use crate::format::{capitalised, client_name, operation_name, read_result};
use crate::scenario::{Command, Scenario};

/// The maximum number of operations per run that wait for their counterpart in the other run to end. A limit is needed
/// because an operation that exists in only one run would wait forever.
const MAX_UNPAIRED: usize = 10_000;

/// Pairs up the operations of two runs, and compares them. Each array has one element per run.
///
/// Each journal must be read in order from its beginning. Entries of the two journals may be interleaved in any way.
#[derive(Clone, Debug)]
pub(super) struct Comparison {
    /// The times and keys of the writes that only fill the cluster. No client sends them, so they are not compared.
    preloads: SortedSet<(Instant, String)>,
    /// The requests of the operations in progress.
    open_requests: [SortedMap<RequestId, ClientRequest>; 2],
    /// For each run, the operations that have ended in that run but not yet in the other run.
    unpaired_operations: [SortedMap<RequestId, EndedOperation>; 2],
    /// Of the operations whose answers or latencies differ, the one that was requested first.
    first_difference: Option<FirstDifference>,
    /// Of the operations whose answers differ, the one that was requested first.
    first_answer_difference: Option<FirstDifference>,
    /// The number of operations that have ended in both runs.
    compared_count: u64,
    /// The number of those operations that got different answers.
    different_count: u64,
}

/// The first operation that differs between the runs, with its outcome in each run.
#[derive(Clone, Debug)]
struct FirstDifference {
    operations: [EndedOperation; 2],
    difference: DifferingOperation,
}

/// The content of a request. Two branches of a run may use the same request ID for different requests, so two
/// operations are paired only if their contents match too.
#[derive(Clone, Debug)]
struct ClientRequest {
    at: Instant,
    operation: Operation,
    key: Key,
    value: Option<Value>,
}

impl ClientRequest {
    /// Whether both are the same request. A put of the workload is, even if it has moved to a free key in one run.
    fn matches(&self, other: &Self, client: ClientId) -> bool {
        let can_move = self.operation == Operation::Put && !client.is_user();
        (self.at, self.operation, &self.value) == (other.at, other.operation, &other.value)
            && (can_move || self.key == other.key)
    }
}

/// An operation that has ended in one run.
#[derive(Clone, Debug)]
struct EndedOperation {
    client_request: ClientRequest,
    /// The parts of `outcome` that are compared between the runs.
    answer: ClientAnswer,
    outcome: Outcome,
    latency_us: u64,
}

/// A summary of how two runs differ in the operations that have ended in both.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ComparisonSummary {
    /// The number of operations that have ended in both runs.
    pub compared: u64,
    /// The number of operations that got different answers.
    pub different: u64,
    /// Of the operations whose answers or latencies differ, the one that was requested first. Its texts are in English.
    pub first_difference: Option<DifferingOperation>,
    /// Of the operations whose answers differ, the one that was requested first. Its texts are in English.
    pub first_answer_difference: Option<DifferingOperation>,
}

/// The operations that have ended in one run but not in the other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct UnpairedCounts {
    /// The number of these operations that are still in progress in the other run.
    pub in_progress: u64,
    /// The number of these operations that were never requested in the other run.
    pub never_requested: u64,
}

/// The outcome of an operation, reduced to the parts that are compared between the runs.
#[derive(Clone, Debug, PartialEq, Eq)]
enum ClientAnswer {
    Found(Vec<Value>),
    Stored,
    /// The coordinator answered that the operation failed, for example because it had no quorum.
    Unavailable,
    /// No answer came before the client's timeout.
    TimedOut,
    /// No node accepted the request.
    Refused,
}

/// An operation whose answer or latency differs between the two runs.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct DifferingOperation {
    /// The request ID of the operation.
    pub request: RequestId,
    /// The time of the request.
    pub invoked: Instant,
    /// A description of the operation, such as `Client 2: get k7`.
    pub description: String,
    /// The answer in each run. It is serialised as `told`, to keep the JSON format stable.
    #[serde(rename = "told")]
    pub answers: [String; 2],
    /// The time that the client waited in each run, in milliseconds.
    pub latencies_ms: [f64; 2],
    /// The time of the later of the two answers.
    pub both_answered_at: Instant,
}

impl Comparison {
    /// Creates the comparison of two runs, given the scenario of the first.
    pub(super) fn new(scenario: &Scenario) -> Self {
        let preloads = scenario.events.iter().filter_map(|event| match &event.command {
            Command::Preload { key, .. } => Some((Instant::ZERO + event.at, key.clone())),
            _ => None,
        });
        Self {
            preloads: preloads.collect(),
            open_requests: Default::default(),
            unpaired_operations: Default::default(),
            first_difference: None,
            first_answer_difference: None,
            compared_count: 0,
            different_count: 0,
        }
    }

    /// Processes a journal entry of one run. `run_index` is 0 or 1.
    pub(super) fn observe(&mut self, run_index: usize, entry: &Entry) {
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, .. } => {
                let at = entry.at;
                let operation = *operation;
                let client_request =
                    ClientRequest { at, operation, key: key.clone(), value: value.clone() };
                self.open_requests[run_index].insert(*request, client_request);
            }
            EntryKind::Returned { request, outcome } => {
                let Some(client_request) = self.open_requests[run_index].remove(request) else {
                    return;
                };
                let latency_us = entry.at.since(client_request.at).as_us();
                if latency_us == 0
                    && self.preloads.contains(&(entry.at, client_request.key.name().to_owned()))
                {
                    return;
                }
                let answer = answer_of(outcome);
                let outcome = outcome.clone();
                self.pair_with_other_run(
                    run_index,
                    *request,
                    EndedOperation { client_request, answer, outcome, latency_us },
                );
            }
            _ => {}
        }
    }

    /// Among the operations whose answers or latencies differ, returns the one that was requested first. Returns `None`
    /// if no such operation has been found.
    pub(super) const fn first_difference(&self) -> Option<&DifferingOperation> {
        difference_of(self.first_difference.as_ref())
    }

    /// Like [`Comparison::first_difference`], but ignores operations that differ only in latency.
    pub(super) const fn first_answer_difference(&self) -> Option<&DifferingOperation> {
        difference_of(self.first_answer_difference.as_ref())
    }

    /// Returns the number of operations that have ended in both runs, and how many of them got different answers.
    pub(super) const fn comparison_counts(&self) -> (u64, u64) {
        (self.compared_count, self.different_count)
    }

    /// Returns the comparison for export to a file. Its texts are in English, whatever the reader's language.
    pub(super) fn in_english(&self) -> ComparisonSummary {
        let to_english = |first: &Option<FirstDifference>| {
            first.as_ref().map(|first| {
                in_english(|| build_difference(first.difference.request, &first.operations))
            })
        };
        ComparisonSummary {
            compared: self.compared_count,
            different: self.different_count,
            first_difference: to_english(&self.first_difference),
            first_answer_difference: to_english(&self.first_answer_difference),
        }
    }

    /// Counts, for each run, the operations that have ended only in that run.
    pub(super) fn unpaired_counts(&self) -> [UnpairedCounts; 2] {
        [0, 1].map(|run_index| {
            let ended = self.unpaired_operations[run_index].keys();
            let open_in_other_run = &self.open_requests[1 - run_index];
            let in_progress =
                ended.filter(|request| open_in_other_run.contains_key(request)).count() as u64;
            UnpairedCounts {
                in_progress,
                never_requested: self.unpaired_operations[run_index].len() as u64 - in_progress,
            }
        })
    }

    /// Compares an operation that has just ended in one run with its counterpart in the other run. If the counterpart
    /// has not ended yet, remembers the operation for later.
    fn pair_with_other_run(
        &mut self,
        run_index: usize,
        request_id: RequestId,
        ended: EndedOperation,
    ) {
        let Some(counterpart) = self.unpaired_operations[1 - run_index].remove(&request_id) else {
            if self.unpaired_operations[run_index].len() < MAX_UNPAIRED {
                self.unpaired_operations[run_index].insert(request_id, ended);
            }
            return;
        };
        let operations = if run_index == 0 { [ended, counterpart] } else { [counterpart, ended] };
        let [a, b] = &operations;
        if !a.client_request.matches(&b.client_request, ClientId::of(request_id)) {
            return;
        }
        self.compared_count += 1;
        let answers_differ = a.answer != b.answer;
        self.different_count += u64::from(answers_differ);
        if !answers_differ && a.latency_us == b.latency_us {
            return;
        }
        if answers_differ {
            keep_if_earlier(&mut self.first_answer_difference, request_id, &operations);
        }
        keep_if_earlier(&mut self.first_difference, request_id, &operations);
    }
}

fn answer_of(outcome: &Outcome) -> ClientAnswer {
    match outcome {
        Outcome::Answered(Response::Found { siblings, .. }) => {
            // Compare only the values. Equal values may have different dots, which do not matter to a client.
            let mut values: Vec<Value> = siblings.values().cloned().collect();
            sort_few(&mut values);
            ClientAnswer::Found(values)
        }
        Outcome::Answered(Response::Stored { .. }) => ClientAnswer::Stored,
        Outcome::Answered(Response::Unavailable { .. }) => ClientAnswer::Unavailable,
        Outcome::Silence => ClientAnswer::TimedOut,
        Outcome::Refused => ClientAnswer::Refused,
    }
}

fn describe_outcome(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Answered(Response::Found { siblings, .. }) => read_result(siblings),
        Outcome::Answered(Response::Stored { version }) => {
            text!("stored as {dot}", dot = version.dot)
        }
        Outcome::Answered(Response::Unavailable { .. }) => text!("no quorum").to_owned(),
        Outcome::Silence => text!("no answer in time").to_owned(),
        Outcome::Refused => text!("no node accepted the request").to_owned(),
    }
}

fn build_difference(request_id: RequestId, operations: &[EndedOperation; 2]) -> DifferingOperation {
    let [a, b] = operations;
    let ClientRequest { at, operation, key, .. } = &a.client_request;
    let client = capitalised(&client_name(ClientId::of(request_id)));
    let other_key = &b.client_request.key;
    let key = if key == other_key { key.to_string() } else { format!("{key} / {other_key}") };
    DifferingOperation {
        request: request_id,
        invoked: *at,
        description: format!("{client}: {} {key}", operation_name(*operation)),
        answers: [describe_outcome(&a.outcome), describe_outcome(&b.outcome)],
        latencies_ms: [a.latency_us as f64 / 1e3, b.latency_us as f64 / 1e3],
        both_answered_at: Instant::from_us(at.as_us() + a.latency_us.max(b.latency_us)),
    }
}

/// Stores a differing operation in `first_difference`, unless the operation that is already there was requested
/// earlier.
fn keep_if_earlier(
    first_difference: &mut Option<FirstDifference>,
    request_id: RequestId,
    operations: &[EndedOperation; 2],
) {
    let request_order = (operations[0].client_request.at, request_id);
    let is_earlier = |current: &FirstDifference| {
        request_order < (current.difference.invoked, current.difference.request)
    };
    if first_difference.as_ref().is_none_or(is_earlier) {
        *first_difference = Some(FirstDifference {
            operations: operations.clone(),
            difference: build_difference(request_id, operations),
        });
    }
}

const fn difference_of(first: Option<&FirstDifference>) -> Option<&DifferingOperation> {
    match first {
        Some(first) => Some(&first.difference),
        None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An operation that is requested and gets no answer within its timeout.
    fn silent(key: &str, us: u64) -> [Entry; 2] {
        let request = ClientId::USER.request(0);
        let operation = Operation::Get;
        let key = Key::new(key);
        let asked = EntryKind::Invoked { request, operation, key, value: None, ttl: None };
        let ended = EntryKind::Returned { request, outcome: Outcome::Silence };
        let entry =
            |number: u64, us: u64, what| Entry { number, at: Instant::from_us(us), kind: what };
        [entry(0, 0, asked), entry(1, us, ended)]
    }

    fn compare(runs: &[[Entry; 2]; 2]) -> Comparison {
        let mut comparison = Comparison::new(&Scenario::default());
        for (run, entries) in runs.iter().enumerate() {
            entries.iter().for_each(|entry| comparison.observe(run, entry));
        }
        comparison
    }

    #[test]
    fn different_requests_with_one_id_are_not_compared() {
        let same = compare(&[silent("cart", 5), silent("cart", 7)]);
        assert_eq!((same.comparison_counts(), same.first_answer_difference()), ((1, 0), None));
        assert_eq!(
            same.first_difference().map(|difference| difference.latencies_ms),
            Some([0.005, 0.007])
        );
        let apart = compare(&[silent("cart", 5), silent("purse", 7)]);
        assert_eq!((apart.comparison_counts(), apart.first_difference()), ((0, 0), None));
    }
}
