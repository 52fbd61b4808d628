//! The answers of a run: each request by a person or a schedule, with its result, and a reason if the result is
//! surprising.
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
//! assert_eq!([&answers[0].words, &answers[1].words], ["ok", "v1"]);
//! ```

mod holdings;
mod read_reasons;
mod reasons;
mod record;
mod recorder;
mod update_reasons;

pub use holdings::{Held, Hint, Holdings};
pub use recorder::Recorder;

use ringside_language::text;
use ringside_sim::ClientId;
use ringside_store::crdt::State;
use ringside_store::version::Siblings;
use ringside_store::{Instant, Key, Operation, RequestId};
use serde::Serialize;

use crate::lab::Lab;
use crate::observers::Interest;
use crate::scenario::{Scenario, ScenarioError};
use crate::words::{capital, client_name, client_text, list, update_clause};

/// The answer to a request, or to a `show`.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The line of the typed example that asks, if any.
    pub line: Option<u32>,
    /// The moment at which it was asked.
    pub at: Instant,
    /// The moment of the answer, or `None` if the request is still open.
    pub ended: Option<Instant>,
    /// The key.
    pub key: String,
    /// What was asked, with the result.
    pub subject: Subject,
    /// The result in a few words, such as `ok` or `v1 and v2`.
    pub words: String,
    /// The reason in whole sentences, or an empty text if the result needs none.
    pub reason: String,
}

/// What an [`Answer`] is about.
#[derive(Clone, Debug, PartialEq)]
pub enum Subject {
    /// A read, write or delete.
    Request(Requested),
    /// What the nodes held of the key.
    Show(Holdings),
}

/// A request with its result.
#[derive(Clone, Debug, PartialEq)]
pub struct Requested {
    /// The request.
    pub request: RequestId,
    /// The operation.
    pub operation: Operation,
    /// The value of a write, or the amount or member of an update.
    pub value: Option<String>,
    /// What the client knows of its success.
    pub status: Status,
    /// The values that a read has returned, without tombstones: for a counter its number, and for a set its members.
    pub values: Vec<String>,
}

/// What a client knows of the success of its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// It has reached its quorum.
    Ok,
    /// It has not. A write may be stored all the same.
    Failed,
    /// The client has no answer.
    Unknown,
}

impl Answer {
    /// Returns the request, or `None` for a `show`.
    pub const fn request(&self) -> Option<&Requested> {
        match &self.subject {
            Subject::Request(requested) => Some(requested),
            Subject::Show(_) => None,
        }
    }

    /// Says what was asked, as a clause: `Ann writes x = v1`.
    pub fn question(&self) -> String {
        let key = client_text(&self.key);
        let Some(requested) = self.request() else { return text!("show {key}") };
        let who = client_name(ClientId::of(requested.request));
        match (requested.operation, &requested.value) {
            (Operation::Get, _) => text!("{who} reads {key}"),
            (operation, Some(value)) if operation.is_update() => {
                update_clause(&who, operation, &value_words(value), &key)
            }
            (_, Some(value)) => text!("{who} writes {key} = {value}", value = value_words(value)),
            (_, None) => text!("{who} deletes {key}"),
        }
    }

    /// Returns the question with its result as a sentence: `Ann reads x: v1.`
    pub fn sentence(&self) -> String {
        match &self.subject {
            Subject::Request(_) => format!("{}: {}.", capital(&self.question()), self.words),
            Subject::Show(_) => text!(
                "Values of {key} by node: {held}.",
                key = client_text(&self.key),
                held = self.words
            ),
        }
    }
}

/// Runs a scenario to its end, and returns its answers.
///
/// # Errors
///
/// Names the scenario's field that is impossible.
pub fn answers_of(scenario: Scenario) -> Result<Vec<Answer>, ScenarioError> {
    let end = Instant::ZERO + scenario.duration;
    let mut lab = Lab::open(scenario)?.for_interest(Interest::Operations);
    let mut recorder = Recorder::new(&lab);
    while !recorder.advance(&mut lab, end, u64::MAX, &mut |_| {}) {}
    Ok(recorder.answers(&lab))
}

/// Returns a value for a sentence, in quotes if it could be taken for several values or for none.
fn value_words(value: &str) -> String {
    let shown = client_text(value);
    let is_list = value.starts_with(['[', '{', '(']) && value.ends_with([']', '}', ')']);
    let is_ambiguous = value.contains([' ', ',', ';']) || value == text!("nothing");
    if is_ambiguous && !is_list { text!("\u{201c}{shown}\u{201d}") } else { shown }
}

/// Lists values within a sentence, or says that there are none.
fn values_words(values: &[String]) -> String {
    if values.is_empty() {
        return text!("nothing").to_owned();
    }
    list(&values.iter().map(|value| value_words(value)).collect::<Vec<_>>())
}

/// Returns the values of versions without tombstones, the number of a counter, or the members of a set.
fn values_of(siblings: &Siblings) -> Vec<String> {
    match siblings.state() {
        Some(state) => state.values(),
        None => siblings.values().map(|value| value.as_str().to_owned()).collect(),
    }
}

/// As [`values_of`], but a counter that nobody has changed is 0.
fn values_of_key(key: &Key, siblings: &Siblings) -> Vec<String> {
    match key.data_type() {
        Some(data_type) if siblings.is_empty() => State::new(data_type).values(),
        _ => values_of(siblings),
    }
}
