//! Invariants: what a configuration guarantees, and what has held in the run so far.
//!
//! The current settings and the open hazards decide whether an invariant is guaranteed. The whole run
//! so far decides whether it has held. So a guaranteed invariant may have been broken under earlier settings, and an
//! invariant can hold without being guaranteed. No invariant orders the operations on different keys.

mod audit;
mod findings;
mod requirements;
mod table;

use ringside_language::{count, text};
use ringside_store::{Instant, RequestId};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

pub use audit::{Coverage, audit, first_request_without};
pub(super) use table::{KeyKind, tolerates};

use super::exceptions::hazards_of_invariants;
use crate::format::{client_text, moment};
use crate::lab::Lab;
use crate::verdict::Verdict;
use findings::finding;
use table::why_not_guaranteed;

/// A property of a run that a configuration can guarantee.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Invariant {
    /// No acknowledged write is lost.
    Durable,
    /// Every read quorum overlaps every write quorum, so no read is stale.
    Overlap,
    /// All replicas of a key hold the same versions, once writes have stopped.
    Agreement,
    /// Each client's reads return its own earlier writes, or newer versions.
    ReadYourWrites,
    /// No client reads a version older than a version that it has already read.
    MonotonicReads,
    /// Each client's writes take effect in the order in which it made them.
    MonotonicWrites,
    /// Each client's writes are ordered after the versions that it has read.
    WritesFollowReads,
    /// Siblings are concurrent: of any two siblings, neither was written by a client that had seen the other.
    Siblings,
    /// The key behaves as if it were stored on a single server.
    Linearizable,
}

impl Invariant {
    /// All invariants in display order: first the invariants over all keys, then the per-key invariants.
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

    /// Whether the invariant is checked for one key at a time, on the record of that key's operations. The other
    /// invariants are tracked for all keys together.
    pub const fn is_per_key(self) -> bool {
        matches!(
            self,
            Self::MonotonicWrites | Self::WritesFollowReads | Self::Siblings | Self::Linearizable
        )
    }

    /// Whether the invariant is about the order of operations. Such an invariant holds for each key separately: a client
    /// can see a write to one key, and miss an earlier write to another key.
    pub const fn is_about_order(self) -> bool {
        matches!(
            self,
            Self::MonotonicReads
                | Self::MonotonicWrites
                | Self::WritesFollowReads
                | Self::Linearizable
        )
    }

    /// Returns the invariant's identifier in JSON.
    pub fn id(self) -> &'static str {
        self.into()
    }

    /// Returns a short name for the invariant.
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

    /// Describes the invariant in a sentence.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Durable => {
                text!("An acknowledged write can be read until it is replaced.")
            }
            Self::Overlap => text!("Every read asks at least one replica that has the last write."),
            Self::Agreement => text!("Once writes stop, all replicas of a key converge."),
            Self::ReadYourWrites => text!("A client’s reads show its own earlier writes."),
            Self::MonotonicReads => {
                text!("A client never reads an older version of a key than it has read before.")
            }
            Self::MonotonicWrites => {
                text!(
                    "A client’s writes to one key take effect in the order in which it made them."
                )
            }
            Self::WritesFollowReads => {
                text!(
                    "A client’s write to a key replaces the versions of that key that it had read."
                )
            }
            Self::Siblings => {
                text!("Of two siblings, neither writer had seen the other’s version.")
            }
            Self::Linearizable => text!("The key behaves as if it were on a single server."),
        }
    }
}

/// The status of an invariant at one moment of a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct InvariantStatus {
    /// The invariant.
    pub invariant: Invariant,
    /// A sentence that explains why the invariant is not guaranteed now, or `None` if it is guaranteed. It is
    /// serialised as `exception`, to keep the JSON format stable.
    #[serde(rename = "exception")]
    pub why_not_guaranteed: Option<String>,
    /// Whether the invariant has held so far.
    pub finding: Finding,
    /// Whether a broken invariant was guaranteed when it broke, or `None` if it has not broken.
    #[serde(skip)]
    pub coverage: Option<Coverage>,
}

/// The result of checking whether an invariant has held in a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Finding {
    /// Nothing in the run so far contradicts the invariant.
    Holds,
    /// The invariant was broken. The [`Violation`] describes the first event that broke it.
    Broken(Violation),
    /// The replicas of some keys differ now, which may be temporary.
    Differs {
        /// The number of keys whose replicas differ.
        #[serde(rename = "keys")]
        key_count: u64,
        /// One of those keys: the selected key if it is among them.
        key: String,
    },
    /// It is unknown whether the invariant has held. The string gives the reason.
    Unknown(String),
}

/// The first event that broke an invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Violation {
    /// The time of the event.
    pub at: Instant,
    /// The number of the event's journal entry.
    pub entry: u64,
    /// The client operation that broke the invariant, or `None` if it is not known.
    pub request: Option<RequestId>,
    /// The key, if the violation was found by the check of a single key.
    pub key: Option<String>,
    /// A sentence that describes the event.
    pub why: String,
}

/// A summary of an [`InvariantStatus`], for the list of invariants in the app.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The invariant is guaranteed, and has held.
    Kept,
    /// The invariant was broken, whether or not it is guaranteed.
    Broken,
    /// The invariant is not guaranteed, but has held anyway.
    HeldWithoutGuarantee,
    /// The result is undecided: the replicas differ for now, or it is unknown whether the invariant has held.
    Undecided,
}

impl InvariantStatus {
    /// Returns the outcome, which combines whether the invariant is guaranteed with whether it has held.
    pub const fn outcome(&self) -> Outcome {
        match (&self.finding, &self.why_not_guaranteed) {
            (Finding::Holds, None) => Outcome::Kept,
            (Finding::Holds, Some(_)) => Outcome::HeldWithoutGuarantee,
            (Finding::Broken(_), _) => Outcome::Broken,
            (Finding::Differs { .. } | Finding::Unknown(_), _) => Outcome::Undecided,
        }
    }

    /// Whether the invariant is known to have broken while it was guaranteed.
    pub fn is_bug(&self) -> bool {
        self.coverage == Some(Coverage::Given)
    }

    /// Describes whether the invariant has held so far.
    pub fn describe_finding(&self) -> String {
        match &self.finding {
            Finding::Holds if self.invariant == Invariant::Agreement => {
                text!("All agree now.").to_owned()
            }
            Finding::Holds => text!("It has held so far.").to_owned(),
            Finding::Broken(violation) => {
                text!("First broken at {at}. {why}", at = moment(violation.at), why = violation.why)
            }
            Finding::Differs { key_count, key } => {
                let key = client_text(key);
                match key_count {
                    1 => text!("The replicas of {key} differ now."),
                    _ => count!(
                        key_count - 1,
                        "The replicas of {key} and # other key differ now.",
                        "The replicas of {key} and # other keys differ now."
                    ),
                }
            }
            Finding::Unknown(why) => text!("Unknown: {why}."),
        }
    }

    /// Describes whether the invariant is guaranteed now, in a sentence or two.
    pub fn describe_guarantee(&self) -> String {
        let text = match &self.why_not_guaranteed {
            _ if self.is_bug() => text!(
                "It broke while it was guaranteed, so Ringside has a bug. Please report it, with the link to this run."
            ),
            Some(reason) => return text!("Not guaranteed here. {reason}"),
            _ if let Some(Coverage::Withdrawn { at, reason, .. }) = &self.coverage => {
                return text!("Guaranteed now, but not at {at}: “{reason}”", at = moment(*at));
            }
            None if self.invariant == Invariant::Agreement => {
                text!("Guaranteed once writes stop and the replicas can reach each other.")
            }
            None if self.invariant.is_about_order() => {
                text!("Guaranteed for each key, but not across keys.")
            }
            None => text!("Guaranteed."),
        };
        text.to_owned()
    }
}

/// Lists the current status of each invariant, in the order of [`Invariant::ALL`]. `verdict` is the result of
/// checking one key's operations. The per-key invariants are taken from `verdict`, and are left out if it is
/// `None`.
pub fn invariants(lab: &Lab, verdict: Option<&Verdict>) -> Vec<InvariantStatus> {
    invariants_from_verdicts(lab, verdict.map_or(&[], std::slice::from_ref))
}

/// Like [`invariants`], but checks all operations of every key, which takes longer. An invariant is broken if any key
/// has broken it, and guaranteed only if it is guaranteed for every key.
pub fn invariants_of_all_keys(lab: &Lab) -> Vec<InvariantStatus> {
    invariants_from_verdicts(lab, &lab.verdicts())
}

/// Like [`invariants_of_all_keys`], for a caller that already has the verdicts on all keys.
pub fn invariants_from_verdicts(lab: &Lab, verdicts: &[Verdict]) -> Vec<InvariantStatus> {
    let setup = lab.hazards.setup();
    let open = hazards_of_invariants(lab, setup);
    let status_of = |invariant: Invariant| {
        let why_not =
            |key| why_not_guaranteed(invariant, KeyKind::of(lab, setup, key), setup, &open);
        let (why_not_guaranteed, finding) = if invariant.is_per_key() {
            let findings = verdicts.iter().map(|verdict| finding(lab, invariant, Some(verdict)));
            let reason = verdicts.iter().find_map(|verdict| why_not(Some(verdict.key.as_str())));
            (reason, findings.reduce(Finding::combine)?)
        } else {
            (why_not(None), finding(lab, invariant, verdicts.first()))
        };
        let coverage = match &finding {
            Finding::Broken(violation) => Some(audit(lab, invariant, violation)),
            _ => None,
        };
        Some(InvariantStatus { invariant, why_not_guaranteed, finding, coverage })
    };
    Invariant::ALL.into_iter().filter_map(status_of).collect()
}

impl Finding {
    /// Combines the findings on two keys. `Broken` takes precedence, and of two violations the earlier is kept.
    /// `Differs` and `Unknown` take precedence over `Holds`.
    fn combine(self, other: Self) -> Self {
        match (self, other) {
            (Self::Broken(one), Self::Broken(other)) => {
                let is_one_earlier = (one.at, one.entry) <= (other.at, other.entry);
                Self::Broken(if is_one_earlier { one } else { other })
            }
            (broken @ Self::Broken(_), _) | (_, broken @ Self::Broken(_)) => broken,
            (Self::Holds, other) => other,
            (undecided, _) => undecided,
        }
    }
}

/// Returns the reason why an invariant is not guaranteed now for a key, or `None` if it is.
pub fn why_key_lacks(lab: &Lab, invariant: Invariant, key: &str) -> Option<String> {
    let setup = lab.hazards.setup();
    let kind = KeyKind::of(lab, setup, Some(key));
    why_not_guaranteed(invariant, kind, setup, &hazards_of_invariants(lab, setup))
}
