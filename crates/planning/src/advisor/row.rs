//! A choice of N, R and W, with all its predictions.

use serde::{Deserialize, Serialize};

use super::Requirement;
use ringside_lab::guarantees::QuorumFacts;

/// A choice of N, R and W.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdviceRow {
    /// N, R and W, and the facts that do not depend on delays: the overlap, and the failures that the choice survives.
    pub facts: QuorumFacts,
    /// The predicted figures with all replicas up.
    pub all_up: Figures,
    /// The predicted figures with some replicas down. `None` if that was not requested, or if reads or writes would
    /// fail.
    pub degraded: Option<Figures>,
    /// The messages between nodes.
    pub messages: PerOperation,
    /// The bytes of these messages.
    pub bytes: PerOperation,
    /// The reasons why the choice does not meet the SLO, with definite misses first. Empty if it meets the SLO.
    pub failures: Vec<Failure>,
    /// Whether the choice is on the Pareto front of read latency, write latency and staleness: no other choice is
    /// better in one of them and at least as good in the others.
    pub is_on_front: bool,
}

/// Predicted figures.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    /// The chance that a read returns the last write, right after its acknowledgement and at each time in the SLO.
    pub p_fresh: Vec<FreshAfter>,
    /// The share of all reads that are stale.
    pub p_stale: Band,
    /// The time after a write by which each percentage of reads returns it (t-visibility).
    pub t_visibility_ms: PercentileBands,
    /// The latency of reads.
    pub read_ms: PercentileBands,
    /// The latency of writes.
    pub write_ms: PercentileBands,
}

/// The chance that a read returns the last write.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FreshAfter {
    /// The time from the write's acknowledgement to the read's beginning.
    pub t_ms: f64,
    /// The chance, from 0 to 1.
    pub share: Band,
}

/// The percentiles of a time in milliseconds. Each is `None` if the latencies were not measured that far.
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

/// The range of a figure over the deployment's latency models. Both ends are equal for a single exact model.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Band {
    /// The lower end.
    pub low: f64,
    /// The upper end.
    pub high: f64,
}

/// A number for each sort of operation.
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
        /// The predicted value: a share from 0 to 1, a number of replicas, or milliseconds. A time's upper end is
        /// infinite if it lies beyond the measured percentiles.
        value: Band,
        /// The number of replicas that are down then.
        down: u16,
    },
    /// A requirement cannot be decided, because it depends on times above the highest measured percentile.
    Unknown {
        /// The requirement that cannot be decided.
        requirement: Requirement,
        /// The range of the value.
        value: Band,
        /// The number of replicas that are down then.
        down: u16,
    },
    /// Reads find fewer than R replicas.
    NoReads {
        /// The number of replicas that are down then.
        down: u16,
    },
    /// Writes find fewer than W replicas.
    NoWrites {
        /// The number of replicas that are down then.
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
    /// Whether the choice meets the SLO under every latency model, also while replicas are down.
    pub const fn meets(&self) -> bool {
        self.failures.is_empty()
    }

    /// Whether the measurements are not enough to decide if the choice meets the SLO.
    pub fn is_undecided(&self) -> bool {
        !self.meets() && self.failures.iter().all(Failure::is_unknown)
    }

    /// Returns the number of replicas that are guaranteed to have an acknowledged write, which is W.
    pub const fn guaranteed_replicas(&self) -> u16 {
        self.facts.w
    }

    /// Whether a client that always asks the same replica never reads an older version than before, even without read
    /// repair. This holds if that replica answers alone (R = 1), or if all replicas answer (R = N).
    pub const fn has_monotonic_reads(&self) -> bool {
        self.facts.r == 1 || self.facts.r == self.facts.n
    }
}

impl Failure {
    /// Whether the measurements are not enough to decide the requirement.
    pub(super) const fn is_unknown(&self) -> bool {
        matches!(self, Self::Unknown { .. })
    }

    /// Returns the requirement that is not met, or `None` if the failure is that operations fail.
    pub const fn requirement(&self) -> Option<&Requirement> {
        match self {
            Self::Missed { requirement, .. } | Self::Unknown { requirement, .. } => {
                Some(requirement)
            }
            Self::NoReads { .. } | Self::NoWrites { .. } => None,
        }
    }
}
