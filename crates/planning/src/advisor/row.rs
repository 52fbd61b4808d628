//! One row of the advisor's results: a choice of N, R and W, with all its predictions.
//!
//! Some fields and variants are serialised under other names, so that the JSON output stays compatible.

use ringside_staleness::pbs::Coordinator;
use serde::{Deserialize, Serialize};

use super::Requirement;
use ringside_lab::guarantees::QuorumFacts;

/// A choice of N, R and W, with its predictions and the reasons why it misses the SLO, if any.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdviceRow {
    /// N, R and W, and the facts that do not depend on delays: the quorum overlap R + W - N, and how many replicas may
    /// be down.
    pub facts: QuorumFacts,
    /// The nodes that coordinate requests in the predictions.
    pub coordinator: Coordinator,
    /// The predicted figures with all replicas up.
    pub all_up: Figures,
    /// The predicted figures while [`Advice::replicas_down`](super::Advice::replicas_down) replicas are down. `None` if
    /// that number is zero, or if reads or writes would then fail.
    #[serde(rename = "degraded")]
    pub with_nodes_down: Option<Figures>,
    /// The number of messages between nodes for one read and for one write.
    pub messages: PerOperation,
    /// The total size of those messages in bytes.
    pub bytes: PerOperation,
    /// The reasons why the choice does not meet the SLO, or an empty list if it does. Any [`Failure::Undecided`]
    /// comes last.
    pub failures: Vec<Failure>,
    /// Whether the choice is on the Pareto front of read latency, write latency and staleness. This means that no other
    /// choice is better in one of the three and at least as good in the other two.
    #[serde(rename = "is_on_front")]
    pub is_on_pareto_front: bool,
}

/// The staleness and the latencies that are predicted for a choice.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    /// The chance that a read returns the last write. There is one entry for a read right after the write's
    /// acknowledgement, and one for each waiting time that the SLO names, such as 500 ms in `95% fresh after 500ms`.
    pub p_fresh: Vec<FreshAfter>,
    /// The share of all reads that are stale.
    pub p_stale: Band,
    /// The time after a write until reads return that write (t-visibility). For example, `p99` is the time after which
    /// 99% of reads are fresh.
    pub t_visibility_ms: PercentileBands,
    /// The latency of reads.
    pub read_ms: PercentileBands,
    /// The latency of writes.
    pub write_ms: PercentileBands,
}

/// The chance that a read returns the last write, if the read begins `t_ms` after that write.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FreshAfter {
    /// The time from the write's acknowledgement to the read's beginning.
    pub t_ms: f64,
    /// The chance, from 0 to 1.
    pub share: Band,
}

/// The percentiles of a time in milliseconds, each as a [`Band`]. A percentile is `None` if predicting it needs more of
/// the latency tail than was measured.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct PercentileBands {
    /// The median.
    pub p50: Option<Band>,
    /// The 99th percentile.
    pub p99: Option<Band>,
    /// The 99.9th percentile.
    #[serde(rename = "p99.9")]
    pub p99_9: Option<Band>,
}

/// A *band* is the range of a predicted figure. Measured latencies do not determine the one-way delays exactly, so the
/// advisor tries several latency models, and the band covers all of them. If the delays are known exactly, `low` equals
/// `high`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Band {
    /// The lower end.
    pub low: f64,
    /// The upper end.
    pub high: f64,
}

/// A quantity, such as a number of messages, for one read and for one write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PerOperation {
    /// The number for a read.
    pub read: u64,
    /// The number for a write.
    pub write: u64,
}

/// A reason why a choice does not meet the SLO.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Failure {
    /// A requirement is missed under at least one latency model.
    Missed {
        /// The requirement that is missed.
        requirement: Requirement,
        /// The predicted value, in the requirement's unit: a share from 0 to 1, a number of replicas, or milliseconds.
        /// A predicted time has an infinite `value.high` if the prediction needs latencies above the highest measured
        /// percentile.
        value: Band,
        /// The number of replicas that are down when the requirement is missed, which may be zero.
        down: u16,
    },
    /// A requirement cannot be decided, because it depends on latencies above the highest measured percentile.
    #[serde(rename = "Unknown")]
    Undecided {
        /// The requirement that cannot be decided.
        requirement: Requirement,
        /// The predicted value, in the same unit as for `Missed`.
        value: Band,
        /// The number of replicas that are down in the undecided case, which may be zero.
        down: u16,
    },
    /// Reads fail, because fewer than R replicas are up.
    NoReads {
        /// The number of replicas that are down.
        down: u16,
    },
    /// Writes fail, because fewer than W replicas are up.
    NoWrites {
        /// The number of replicas that are down.
        down: u16,
    },
}

impl From<[f64; 2]> for Band {
    fn from([low, high]: [f64; 2]) -> Self {
        Self { low, high }
    }
}

impl PercentileBands {
    /// Returns the upper end of the highest known percentile, or zero if none is known.
    pub(super) fn highest_known_ms(self) -> f64 {
        self.p99_9.or(self.p99).or(self.p50).map_or(0.0, |band| band.high)
    }
}

impl AdviceRow {
    /// Whether the choice meets the SLO under every latency model, both with all replicas up and with the requested
    /// number of replicas down.
    pub const fn meets_slo(&self) -> bool {
        self.failures.is_empty()
    }

    /// Whether the measurements are not enough to tell if the choice meets the SLO. This is so when the choice has
    /// failures, and all of them are [`Failure::Undecided`].
    pub fn is_undecided(&self) -> bool {
        !self.meets_slo() && self.failures.iter().all(Failure::is_undecided)
    }

    /// Returns the number of replicas that are guaranteed to have an acknowledged write, which is W.
    pub const fn guaranteed_replicas(&self) -> u16 {
        self.facts.w
    }

    /// Whether a client's reads never go back to an older version, even without read repair. This holds if R = N,
    /// because every read sees all replicas. It also holds if R = 1, provided that the client always asks the same
    /// replica.
    pub const fn has_monotonic_reads(&self) -> bool {
        self.facts.r == 1 || self.facts.r == self.facts.n
    }
}

impl Failure {
    /// Whether the measurements are not enough to decide the requirement.
    pub(super) const fn is_undecided(&self) -> bool {
        matches!(self, Self::Undecided { .. })
    }

    /// Returns the requirement that is missed or undecided. Returns `None` for `NoReads` and `NoWrites`.
    pub const fn requirement(&self) -> Option<&Requirement> {
        match self {
            Self::Missed { requirement, .. } | Self::Undecided { requirement, .. } => {
                Some(requirement)
            }
            Self::NoReads { .. } | Self::NoWrites { .. } => None,
        }
    }
}
