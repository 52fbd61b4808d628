//! Invariants: what a configuration guarantees, and what has held in the run so far.
//!
//! The current settings and the current state of the cluster decide whether an invariant is guaranteed. The whole run
//! so far decides whether it has held. So a guaranteed invariant may have been broken under earlier settings, and an
//! invariant can hold without being guaranteed.

mod findings;
mod reasons;

use ringside_language::{count, text};
use ringside_store::{Instant, RequestId};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::lab::Lab;
use crate::lenses::verdict::Verdict;
use crate::words::{client_text, moment};

/// A property of a run that a configuration can promise.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Invariant {
    /// No acknowledged write is lost.
    Durable,
    /// Each read set meets each write set, so no read is stale.
    Overlap,
    /// All replicas of a key hold the same versions, once writes have stopped.
    Agreement,
    /// Each client's reads show its own earlier writes, or newer ones.
    ReadYourWrites,
    /// No client's reads go back.
    MonotonicReads,
    /// Each client's writes take effect in its own order.
    MonotonicWrites,
    /// Each client's writes come after what it has read.
    WritesFollowReads,
    /// The writers of two siblings had not seen each other's version.
    Siblings,
    /// The key looks as if there were a single copy of it.
    Linearizable,
}

impl Invariant {
    /// All invariants, in the order of lists: first those of all keys, then those of one key.
    pub const ALL: [Self; 9] = [
        Self::Durable,
        Self::Overlap,
        Self::Agreement,
        Self::ReadYourWrites,
        Self::MonotonicReads,
        Self::MonotonicWrites,
        Self::WritesFollowReads,
        Self::Siblings,
        Self::Linearizable,
    ];

    /// Whether it is judged by the history of a single key. The others are measured on all keys.
    pub const fn is_of_key(self) -> bool {
        matches!(
            self,
            Self::MonotonicWrites | Self::WritesFollowReads | Self::Siblings | Self::Linearizable
        )
    }

    /// Returns its identifier, as in JSON.
    pub fn id(self) -> &'static str {
        self.into()
    }

    /// Names it in a few words.
    pub fn name(self) -> &'static str {
        match self {
            Self::Durable => text!("No acknowledged write is lost"),
            Self::Overlap => text!("Read and write quorums overlap"),
            Self::Agreement => text!("Replicas agree"),
            Self::ReadYourWrites => text!("Read your writes"),
            Self::MonotonicReads => text!("Monotonic reads"),
            Self::MonotonicWrites => text!("Monotonic writes"),
            Self::WritesFollowReads => text!("Writes follow reads"),
            Self::Siblings => text!("Siblings are concurrent"),
            Self::Linearizable => text!("Linearizable"),
        }
    }

    /// Describes it in a sentence.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Durable => {
                text!("An acknowledged write can be read until it is replaced.")
            }
            Self::Overlap => text!("Every read asks at least one replica that has the last write."),
            Self::Agreement => text!("Once writes stop, all replicas of a key converge."),
            Self::ReadYourWrites => text!("A client\u{2019}s reads show its own earlier writes."),
            Self::MonotonicReads => {
                text!("A client never reads something older than it has read before.")
            }
            Self::MonotonicWrites => {
                text!("A client\u{2019}s writes take effect in the order in which it made them.")
            }
            Self::WritesFollowReads => {
                text!("A client\u{2019}s writes replace the versions that it had read.")
            }
            Self::Siblings => {
                text!("Of two siblings, neither writer had seen the other\u{2019}s version.")
            }
            Self::Linearizable => text!("The key behaves as if it were on a single server."),
        }
    }
}

/// An invariant at one moment of a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct InvariantStatus {
    /// The invariant.
    pub invariant: Invariant,
    /// The reason why it is not promised now, in a sentence, or `None` if it is promised.
    pub exception: Option<String>,
    /// The finding so far.
    pub finding: Finding,
}

/// The finding on an invariant: whether a run has kept it.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Finding {
    /// Nothing in the run so far contradicts it.
    Holds,
    /// The run broke it, first with this event.
    Broken(Evidence),
    /// Copies of this many keys differ now, which may pass. One of the keys is named.
    Differs {
        /// The number of keys.
        keys: u64,
        /// One of them: the selected one if it differs.
        key: String,
    },
    /// It is not known, for this reason.
    Unknown(String),
}

/// The event that broke an invariant first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Evidence {
    /// The time.
    pub at: Instant,
    /// The number of the journal entry.
    pub entry: u64,
    /// The operation, or `None` if it is not known.
    pub request: Option<RequestId>,
    /// The key, if its history was judged.
    pub key: Option<String>,
    /// The event, in a sentence.
    pub why: String,
}

/// The outcome of an invariant, as a list shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It is promised, and has held.
    Kept,
    /// It was broken, whether it is promised or not.
    Broken,
    /// It is not promised, and has held all the same.
    Unpromised,
    /// It does not hold now, or nothing is known.
    Open,
}

impl InvariantStatus {
    /// Returns the outcome.
    pub const fn outcome(&self) -> Outcome {
        match (&self.finding, &self.exception) {
            (Finding::Holds, None) => Outcome::Kept,
            (Finding::Holds, Some(_)) => Outcome::Unpromised,
            (Finding::Broken(_), _) => Outcome::Broken,
            (Finding::Differs { .. } | Finding::Unknown(_), _) => Outcome::Open,
        }
    }

    /// Describes what the run has shown, in a sentence.
    pub fn finding_words(&self) -> String {
        match &self.finding {
            Finding::Holds if self.invariant == Invariant::Agreement => {
                text!("All agree now.").to_owned()
            }
            Finding::Holds => text!("It has held so far.").to_owned(),
            Finding::Broken(evidence) => {
                text!("First broken at {at}. {why}", at = moment(evidence.at), why = evidence.why)
            }
            Finding::Differs { keys, key } => {
                let key = client_text(key);
                match keys {
                    1 => text!("The replicas of {key} differ now."),
                    keys => count!(
                        keys - 1,
                        "The replicas of {key} and # other key differ now.",
                        "The replicas of {key} and # other keys differ now."
                    ),
                }
            }
            Finding::Unknown(why) => text!("Unknown: {why}."),
        }
    }

    /// Describes whether it is promised now, in a sentence or two.
    pub fn promise_words(&self) -> String {
        let words = match (&self.exception, &self.finding) {
            (Some(reason), _) => return text!("Not guaranteed here. {reason}"),
            // A guarantee cannot break, so it did not apply at that time.
            (None, Finding::Broken(_)) => text!("Guaranteed now, but not when it was broken."),
            (None, _) if self.invariant == Invariant::Agreement => {
                text!("Guaranteed once writes stop.")
            }
            (None, _) => text!("Guaranteed."),
        };
        words.to_owned()
    }
}

impl Lab {
    /// Lists the invariants at the present moment, in the order of [`Invariant::ALL`]. Those of one key are judged by
    /// a verdict on it, and left out if there is none.
    ///
    /// The call visits every key once: a few tenths of a millisecond for a few thousand keys.
    pub fn invariants(&self, verdict: Option<&Verdict>) -> Vec<InvariantStatus> {
        let promise = self.promise();
        let known = Invariant::ALL.into_iter().filter(|it| verdict.is_some() || !it.is_of_key());
        let status = |invariant| InvariantStatus {
            invariant,
            exception: self.exception(invariant, &promise),
            finding: self.finding(invariant, verdict),
        };
        known.map(status).collect()
    }

    /// Counts the invariants that the run has broken so far, as [`Lab::invariants`] lists them. The call visits no key.
    pub fn broken_invariants(&self, verdict: Option<&Verdict>) -> usize {
        let known = Invariant::ALL.into_iter().filter(|it| verdict.is_some() || !it.is_of_key());
        let lasting = known.filter(|it| *it != Invariant::Agreement);
        lasting.filter(|it| matches!(self.finding(*it, verdict), Finding::Broken(_))).count()
    }

    /// Lists the invariants as [`Lab::invariants`] does, but judges the history of every key: one that a single key has
    /// broken is broken.
    ///
    /// The time grows with the number of all operations.
    pub fn invariants_of_all_keys(&self) -> Vec<InvariantStatus> {
        self.invariants_by(&self.verdicts())
    }

    /// Lists the invariants as [`Lab::invariants_of_all_keys`] does, given the verdicts on all keys.
    pub fn invariants_by(&self, verdicts: &[Verdict]) -> Vec<InvariantStatus> {
        let Some((first, others)) = verdicts.split_first() else { return self.invariants(None) };
        let mut list = self.invariants(Some(first));
        for status in &mut list {
            for verdict in others.iter().filter(|_| status.invariant != Invariant::Agreement) {
                let finding = std::mem::replace(&mut status.finding, Finding::Holds);
                status.finding = finding.and(self.finding(status.invariant, Some(verdict)));
            }
        }
        list
    }
}

impl Finding {
    /// Returns what two keys have shown together: the first event that broke the invariant, if any did.
    fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Broken(one), Self::Broken(other)) => {
                let is_first = (one.at, one.entry) <= (other.at, other.entry);
                Self::Broken(if is_first { one } else { other })
            }
            (broken @ Self::Broken(_), _) | (_, broken @ Self::Broken(_)) => broken,
            (Self::Holds, other) => other,
            (open, _) => open,
        }
    }
}
