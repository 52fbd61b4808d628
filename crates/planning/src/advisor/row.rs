//! A choice of N, R and W, with all its predictions.

use serde::{Deserialize, Serialize};

use super::Part;
use ringside_lab::promises::QuorumFacts;

/// A choice of N, R and W.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    /// The choice itself, and what follows from it without any delay: overlap, and the failures that it survives.
    pub facts: QuorumFacts,
    /// The predicted figures.
    pub whole: Figures,
    /// The predicted figures while nodes are down, or `None` if none are to be, or if reads or writes fail then.
    pub degraded: Option<Figures>,
    /// The messages between nodes.
    pub messages: PerOperation,
    /// The bytes of these messages.
    pub bytes: PerOperation,
    /// The reasons why the choice does not meet the objective, the certain ones first. Empty if it does.
    pub failures: Vec<Failure>,
    /// Whether no other choice is better in one of the latencies of reads, the latencies of writes and staleness, and as
    /// good in the others.
    pub is_on_front: bool,
}

/// Predicted figures.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    /// The chance that a read returns the last write: at once after its acknowledgement, and at each time of the objective.
    pub p_fresh: Vec<FreshAfter>,
    /// The share of all reads that are stale.
    pub p_stale: Band,
    /// The time after a write from which on this share of reads returns it.
    pub t_visibility_ms: Percentiles,
    /// The latency of reads.
    pub read_ms: Percentiles,
    /// The latency of writes.
    pub write_ms: Percentiles,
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
pub struct Percentiles {
    /// The median.
    pub p50: Option<Band>,
    /// The 99th percentile.
    pub p99: Option<Band>,
    /// The 99.9th percentile.
    #[serde(rename = "p99.9")]
    pub p99_9: Option<Band>,
}

/// The range of a figure over the deployment's latencies. Both ends are equal if there is only one, and it is exact.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Band {
    /// The least value.
    pub low: f64,
    /// The greatest value.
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

/// A reason why a choice does not meet the objective.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Failure {
    /// A part of the objective is missed, by some of the latencies at least.
    Missed {
        /// The part.
        part: Part,
        /// The predicted value: a share from 0 to 1, a number of copies, or milliseconds, which have no end if they were not
        /// measured that far.
        value: Band,
        /// The number of replicas that are down then.
        down: u16,
    },
    /// A part of the objective depends on times above the last percentile that was measured.
    Unknown {
        /// The part.
        part: Part,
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

impl Percentiles {
    /// Returns the upper end of the greatest percentile that is known, or zero if none is.
    pub(super) fn greatest(self) -> f64 {
        self.p99_9.or(self.p99).or(self.p50).map_or(0.0, |band| band.high)
    }
}

impl Row {
    /// Whether the choice meets the objective with each of the latencies, also while nodes are down.
    pub const fn meets(&self) -> bool {
        self.failures.is_empty()
    }

    /// Whether the choice neither meets nor misses the objective, because what decides was not measured.
    pub fn is_undecided(&self) -> bool {
        !self.meets() && self.failures.iter().all(Failure::is_unknown)
    }

    /// The number of copies that an acknowledged write has for sure.
    pub const fn copies(&self) -> u16 {
        self.facts.w
    }

    /// Whether a client that always asks the same replica never reads an older version than before, even without read
    /// repair: its copy answers alone (R = 1), or all copies do (R = N).
    pub const fn has_monotonic_reads(&self) -> bool {
        self.facts.r == 1 || self.facts.r == self.facts.n
    }
}

impl Failure {
    /// Whether the part may be met after all, because what decides was not measured.
    pub(super) const fn is_unknown(&self) -> bool {
        matches!(self, Self::Unknown { .. })
    }

    /// The part of the objective that is not met, or `None` if operations fail.
    pub const fn part(&self) -> Option<&Part> {
        match self {
            Self::Missed { part, .. } | Self::Unknown { part, .. } => Some(part),
            Self::NoReads { .. } | Self::NoWrites { .. } => None,
        }
    }
}
