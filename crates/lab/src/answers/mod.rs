//! The answers of a run. An [`Answer`] is the result of a request that the user made or the scenario scheduled, with
//! the reason if the result is surprising. Requests of the background workload get no `Answer`. A `show` command, which
//! lists the values of a key on each node, does get one. In a typed example, `sync`, `join` and `leave` get a [`Report`].
//!
//! ```
//! use ringside_lab::answers::answers_of;
//! use ringside_lab::Scenario;
//!
//! let scenario = Scenario::parse(r#"{"events": [
//!     {"do": {"put": {"key": "x", "value": "v1"}}},
//!     {"do": {"get": {"key": "x"}}}
//! ]}"#).unwrap();
//! let answers = answers_of(scenario).unwrap();
//! assert_eq!([&answers[0].summary, &answers[1].summary], ["ok", "v1"]);
//! ```

mod erasures;
mod hint_fates;
mod holdings;
mod member_changes;
mod read_reasons;
mod reasons;
mod record;
mod recorder;
mod remarks;
mod ring_reports;
mod sync_reports;
mod update_reasons;

pub use holdings::holdings_of;
pub use holdings::{Hint, KeyHoldings, NodeHolding};
pub use recorder::Recorder;
pub use ring_reports::Move;
pub use sync_reports::ComparedHash;

use ringside_language::text;
use ringside_sim::ClientId;
use ringside_store::crdt::State;
use ringside_store::version::Siblings;
use ringside_store::{Instant, Key, Operation, RequestId};
use serde::Serialize;

use crate::format::{capitalised, client_name, client_text, describe_value, list, update_clause};
use crate::scenario::{Scenario, ScenarioError};

/// The result of a request or of a `show` command, with the reason for that result.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The number of the command's line, if the scenario comes from a typed example (a script such as `Ann reads x`).
    pub line: Option<u32>,
    /// The time of the request or the `show` command.
    pub at: Instant,
    /// The time of the answer, or `None` if the request is still in progress.
    pub ended_at: Option<Instant>,
    /// The name of the key.
    pub key: String,
    /// The request or the `show` command, with its result.
    pub subject: AnswerSubject,
    /// The result in a few words, such as `ok` or `v1 and v2`.
    pub summary: String,
    /// The reason for the result, in whole sentences. It is empty if the result is not surprising.
    pub reason: String,
}

/// The command that an [`Answer`] belongs to.
#[derive(Clone, Debug, PartialEq)]
pub enum AnswerSubject {
    /// A read, write or delete.
    Request(RequestResult),
    /// A `show` command, with the values that each node held for the key.
    Show(KeyHoldings),
}

/// What a `sync`, `join` or `leave` line of a typed example has done, or what is surprising about another line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The number of the line.
    pub line: u32,
    /// The result in a few words, such as `x moves`.
    pub summary: String,
    /// The result in whole sentences.
    pub reason: String,
    /// The details that depend on the kind of line.
    pub subject: ReportSubject,
    /// The keys that have moved.
    pub moved_keys: Vec<Move>,
}

/// The kind of line that a [`Report`] belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReportSubject {
    /// A Merkle exchange.
    Sync {
        /// The hashes, in the order in which they were compared.
        hashes: Vec<ComparedHash>,
    },
    /// A join or a leave.
    MemberChange {
        /// The ranges that get a new owner.
        ranges: Vec<Move>,
    },
    /// A delivery that leaves hints out, or the restart of a removed node.
    Remark,
}

/// A request with its result.
#[derive(Clone, Debug, PartialEq)]
pub struct RequestResult {
    /// The ID of the request.
    pub request: RequestId,
    /// The kind of operation.
    pub operation: Operation,
    /// The value of a write. For an update of a counter, this is the amount. For an update of a set, it is the member.
    pub written_value: Option<String>,
    /// Whether the request succeeded, as far as the client knows.
    pub status: Status,
    /// The values that a read returned, without tombstones. A read of a counter returns the count, and a read of a set
    /// returns the members.
    pub returned_values: Vec<String>,
}

/// Whether a request succeeded, as far as its client knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// The request reached its quorum.
    Ok,
    /// The request did not reach its quorum. A failed write may still be stored on some replicas.
    Failed,
    /// The client got no response.
    Unknown,
}

impl Answer {
    /// Returns the request with its result, or `None` for a `show` command.
    pub const fn request_result(&self) -> Option<&RequestResult> {
        match &self.subject {
            AnswerSubject::Request(result) => Some(result),
            AnswerSubject::Show(_) => None,
        }
    }

    /// Describes the request as a clause: `Ann writes x = v1`.
    pub fn describe_request(&self) -> String {
        let key = client_text(&self.key);
        let Some(result) = self.request_result() else { return text!("show {key}") };
        let who = client_name(ClientId::of(result.request));
        match (result.operation, &result.written_value) {
            (Operation::Get, _) => text!("{who} reads {key}"),
            (operation, Some(value)) if operation.is_update() => {
                update_clause(&who, operation, &describe_value(value), &key)
            }
            (_, Some(value)) => {
                text!("{who} writes {key} = {value}", value = describe_value(value))
            }
            (_, None) => text!("{who} deletes {key}"),
        }
    }

    /// Describes the request and its result in a sentence: `Ann reads x: v1.`
    pub fn sentence(&self) -> String {
        match &self.subject {
            AnswerSubject::Request(_) => {
                format!("{}: {}.", capitalised(&self.describe_request()), self.summary)
            }
            AnswerSubject::Show(_) => text!(
                "Values of {key} by node: {held}.",
                key = client_text(&self.key),
                held = self.summary
            ),
        }
    }
}

/// Runs a scenario to its end, and returns its answers.
///
/// # Errors
///
/// Returns an error that names the invalid field of the scenario.
pub fn answers_of(scenario: Scenario) -> Result<Vec<Answer>, ScenarioError> {
    Recorder::of_whole_run(scenario).map(|(recorder, lab)| recorder.answers(&lab))
}

/// Lists values for a sentence, or returns "nothing" if there are none.
fn describe_values(values: &[String]) -> String {
    if values.is_empty() {
        return text!("nothing").to_owned();
    }
    list(&values.iter().map(|value| describe_value(value)).collect::<Vec<_>>())
}

/// Returns the values of the siblings, without tombstones. For a counter it returns the count, and for a set the
/// members.
fn values_of(siblings: &Siblings) -> Vec<String> {
    match siblings.state() {
        Some(state) => state.values(),
        None => siblings.values().map(|value| value.as_str().to_owned()).collect(),
    }
}

/// Like [`values_of`], but returns 0 for a counter that nobody has changed.
fn values_or_initial(key: &Key, siblings: &Siblings) -> Vec<String> {
    match key.data_type() {
        Some(data_type) if siblings.is_empty() => State::new(data_type).values(),
        _ => values_of(siblings),
    }
}
