//! Checks one key for linearizability and for the session guarantees, such as monotonic reads. The input is the key's
//! *history*: the requests that clients made for the key, and the answers that they got.
//!
//! For the checkers, the history is translated into operations on a register. As in Jepsen, each operation ends as
//! *ok*, as *fail* (it certainly had no effect), or as *info* (its effect is unknown). The value *nothing* stands for
//! an absent key.
//!
//! | result for the client | operation for the checkers |
//! |---|---|
//! | a put that succeeded | a write of its value, ok |
//! | a delete | a write of nothing |
//! | a write without an answer in time, or without its quorum | info: the write is not undone, so it may take effect at any time |
//! | a write that no node coordinated, or whose coordinator sent nothing | fail |
//! | a get that found nothing, or only tombstones | a read of nothing, which is the initial value |
//! | a get that found siblings | a violation: no register can return them |
//! | a get that failed | fail |
//! | a put whose value has a time to live | a write of its value, and then a write of nothing that may take effect at any later time, or never |
//!
//! A violation is reported in two parts. Its *witness* is a few operations that together prove it. Its [`ViolatingAnswer`] is
//! the first answer after which the history shows it.
//!
//! Two puts of the same text count as different values, because a value is identified by its dot, the unique ID that
//! the store assigned to its write.
//!
//! The two session guarantees for reads (monotonic reads and read-your-writes) are checked during the run by the oracle
//! (`ringside_staleness::oracle`), an observer that knows every write. The two guarantees for writes (monotonic writes
//! and writes-follow-reads) are checked by comparing the clocks of the versions (`versions.rs`). That comparison has
//! two limits:
//!
//! - It trusts the clocks, although a plain (not dotted) version vector can cover writes that its writer had not seen.
//! - It ignores expiry: a version whose value has expired is still the same version.

mod descriptions;
mod register;
mod sessions;
mod siblings;
mod versions;
mod violation;

pub use violation::ViolatingAnswer;

use ringside_language::text;
use ringside_sim::ClientId;
use ringside_store::{Instant, RequestId};
use serde::Serialize;

use crate::format::client_text;
use crate::lab::Lab;
use crate::observers::verdict::{KeyHistory, KeyOperation};

/// The checkers' verdict on one key so far.
///
/// Some fields in this file are serialised under older names, so that the published JSON stays the same.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Verdict {
    /// The key.
    pub key: String,
    /// The number of operations that were checked.
    pub operations: u64,
    /// The number of later operations that are unchecked, because the history had no room to record them.
    #[serde(rename = "left_out")]
    pub unchecked_operations: u64,
    /// Whether the key was a linearizable register, or `None` if this is unknown.
    pub linearizable: Option<bool>,
    /// The reason why linearizability is unknown, or `None` if it is known.
    #[serde(rename = "unknown")]
    pub unknown_reason: Option<String>,
    /// The operations that prove that the key is not linearizable, or `None` if no violation was found.
    pub witness: Option<WitnessFrame>,
    /// The first answer that showed a violation of linearizability, or `None` if no violation was found.
    pub broken_by: Option<ViolatingAnswer>,
    /// The verdicts on the session guarantees. Empty if the key's history was not recorded.
    pub sessions: Vec<SessionVerdict>,
    /// A note that tells the user that their requests count as several clients, because the requests went through
    /// several nodes. It is `None` if they count as one client.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "clients")]
    pub clients_note: Option<&'static str>,
    /// The first read that returned siblings which were not concurrent, or `None` if there was no such read.
    #[serde(rename = "related")]
    pub false_siblings: Option<FalseSiblings>,
}

/// A read that returned two siblings, although the writer of one sibling had seen the other.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FalseSiblings {
    /// The request, the time and the journal entry of the read's answer.
    pub read: ViolatingAnswer,
    /// A sentence that describes the two versions.
    pub why: String,
}

/// The verdict on a session guarantee.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SessionVerdict {
    /// The name of the guarantee, such as `monotonic reads`.
    pub guarantee: &'static str,
    /// Whether the guarantee held for every client.
    pub holds: bool,
    /// The operations that violate the guarantee, or `None` if it held.
    pub witness: Option<WitnessFrame>,
    /// The first answer that showed a violation of the guarantee, or `None` if the guarantee held.
    pub broken_by: Option<ViolatingAnswer>,
}

/// A few operations that together prove a violation. Like every `*Frame` type, this is data for the app to draw.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct WitnessFrame {
    /// The contradiction, in a sentence.
    pub why: String,
    /// The operations, in the order of their requests.
    pub operations: Vec<WitnessOperation>,
}

/// An operation of a witness.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct WitnessOperation {
    /// The request ID of the operation.
    pub request: RequestId,
    /// The operation as text, such as `client 2's read of v17 (A4)`.
    #[serde(rename = "words")]
    pub description: String,
    /// The time of the request.
    pub invoked: Instant,
    /// The time at which the operation ended for its client, or `None` if it has not ended.
    pub returned: Option<Instant>,
}

impl Lab {
    /// Checks the history of a key so far. Returns `None` if no client has sent a request for the key.
    ///
    /// The verdict is unknown for a counter or a set. Histories are recorded for only a limited number of keys. Once
    /// that limit is reached, the verdict is also unknown for every key without a history.
    ///
    /// The cost grows with the number of operations, so the app should call this at most once a second. The verdict
    /// stays the same as long as [`Lab::history_revision`] does.
    pub fn verdict(&self, key: &str) -> Option<Verdict> {
        if self.key(key).data_type().is_some() {
            let why = text!(
                "this checker is for ordinary values, and {key} is a counter or a set",
                key = client_text(key)
            );
            return Some(unknown_verdict(key, why));
        }
        let verdict = self
            .observers
            .histories
            .with_history(&self.key(key), |history| check_history(key, history));
        let why = || text!("there were too many keys to record the history of each").to_owned();
        verdict.or_else(|| {
            self.observers.histories.has_unrecorded_keys().then(|| unknown_verdict(key, why()))
        })
    }

    /// Checks the history of every key so far, in the order of the keys' first use. The cost grows with the total
    /// number of operations.
    pub fn verdicts(&self) -> Vec<Verdict> {
        let keys = self.checker.metrics.key_statuses().map(|status| status.key().name());
        keys.filter_map(|key| self.verdict(key)).collect()
    }

    /// Returns a number that grows whenever a key's history grows, so that a caller can tell when to check the key
    /// again.
    ///
    /// The number is not a count of operations. It is zero for an unknown key.
    pub fn history_revision(&self, key: &str) -> u64 {
        self.observers.histories.revision(&self.key(key))
    }
}

fn check_history(key: &str, history: &KeyHistory) -> Verdict {
    let (register_verdict, broken_by) = violation::check(history);
    Verdict {
        key: key.to_owned(),
        operations: history.operations.len() as u64,
        unchecked_operations: history.unrecorded_count,
        linearizable: register_verdict.linearizable,
        unknown_reason: register_verdict.unknown_reason,
        witness: register_verdict.witness,
        broken_by,
        sessions: sessions::check(history, register_verdict.linearizable, broken_by),
        clients_note: clients_note(history),
        false_siblings: siblings::find_false_siblings(history),
    }
}

/// Returns the `clients_note` of a [`Verdict`], if the user's requests count as more than one client.
fn clients_note(history: &KeyHistory) -> Option<&'static str> {
    let clients = history.operations.iter().map(KeyOperation::client);
    // The user counts as one client at each node, and as one more client for requests that name no node.
    let mut user_clients =
        clients.filter(|client| client.node().is_some() || *client == ClientId::USER);
    let has_several_clients =
        user_clients.next().is_some_and(|first| user_clients.any(|client| client != first));
    has_several_clients
        .then(|| text!("Requests through different nodes count as different clients here."))
}

/// Returns the verdict on a key that cannot be checked, with the reason `why`.
fn unknown_verdict(key: &str, why: String) -> Verdict {
    Verdict {
        key: key.to_owned(),
        operations: 0,
        unchecked_operations: 0,
        linearizable: None,
        unknown_reason: Some(why),
        witness: None,
        broken_by: None,
        sessions: Vec::new(),
        clients_note: None,
        false_siblings: None,
    }
}

/// Builds a witness with the explanation `why`. `operation_indices` are indices into `history.operations`.
fn build_witness(history: &KeyHistory, operation_indices: &[usize], why: &str) -> WitnessFrame {
    let to_witness_operation = |key_operation: &KeyOperation| WitnessOperation {
        request: key_operation.request,
        description: descriptions::name_operation(key_operation),
        invoked: key_operation.invoked,
        returned: key_operation.returned,
    };
    let operations = operation_indices
        .iter()
        .map(|&index| to_witness_operation(&history.operations[index]))
        .collect();
    WitnessFrame { why: descriptions::sentence(why), operations }
}
