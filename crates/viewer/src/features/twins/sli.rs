//! The indicators that the chart of the Twins lens can show.

use ringside_language::text;

/// A service level indicator that the chart shows for two runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sli {
    /// The share of reads that were stale.
    #[default]
    StaleReads,
    /// The staleness age of reads, 95th percentile.
    Age,
    /// The time until writes reached all replicas, 99th percentile.
    Convergence,
    /// The latency of reads, 99th percentile.
    ReadWait,
    /// The latency of writes, 99th percentile.
    WriteWait,
    /// The number of operations without a quorum.
    Failed,
    /// The number of copies that are behind.
    Debt,
    /// The number of reads that returned siblings.
    Conflicts,
    /// The number of hints held.
    Hints,
}

impl Sli {
    /// All indicators, in the order in which the app lists them.
    pub const ALL: [Self; 9] = [
        Self::StaleReads,
        Self::Age,
        Self::Convergence,
        Self::ReadWait,
        Self::WriteWait,
        Self::Failed,
        Self::Debt,
        Self::Conflicts,
        Self::Hints,
    ];

    /// Returns the indicator's name in the app.
    pub fn name(self) -> &'static str {
        match self {
            Self::StaleReads => text!("Stale reads"),
            Self::Age => text!("Staleness age, p95"),
            Self::Convergence => text!("Convergence, p99"),
            Self::ReadWait => text!("Read latency, p99"),
            Self::WriteWait => text!("Write latency, p99"),
            Self::Failed => text!("Failed operations"),
            Self::Debt => text!("Repair debt"),
            Self::Conflicts => text!("Conflicting reads"),
            Self::Hints => text!("Hints held"),
        }
    }

    /// Returns the indicator of this name, or `None` if there is none.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|sli| sli.name() == name)
    }
}
