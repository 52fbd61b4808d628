//! Measurements of the operations that both runs have answered.

use std::sync::Arc;

use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_staleness::oracle::{Oracle, OracleLimits};
use ringside_staleness::slo::Slo;
use ringside_staleness::{Finding, Gauges, Histogram, Meters, Sessions, Staleness, Tallies};
use ringside_store::Ring;

use crate::observers::metrics::{OracleRules, Replicas, RingsideStore};
use crate::scenario::Scenario;

/// The measurements of one run, over the operations that both runs have answered.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerMeasurements {
    /// The gets.
    pub reads: AnsweredOperations,
    /// The puts and deletes.
    pub writes: AnsweredOperations,
    /// The staleness of the reads.
    pub staleness: Staleness,
    /// The number of reads that returned siblings.
    pub reads_with_siblings: u64,
    /// The number of reads that lack what their client had read before.
    pub backward_reads: u64,
    /// The number of reads that lack what their client had written before.
    pub reads_missing_own_write: u64,
}

/// The outcomes and latencies of operations of one sort.
#[derive(Clone, Debug, PartialEq)]
pub struct AnsweredOperations {
    /// The number of operations that met their quorum.
    pub ok: u64,
    /// The number of those that did not, were refused, or were not answered in time.
    pub failed: u64,
    /// The median latency of those that met it in milliseconds, or `None` if there are none.
    pub p50_ms: Option<f64>,
    /// The 99th percentile of their latency in milliseconds, or `None` if there are none.
    pub p99_ms: Option<f64>,
}

/// Checks the answers of one run. It sees only the clients' operations, not the state of the replicas.
#[derive(Clone, Debug)]
pub(super) struct AnswerChecker {
    oracle: Oracle<RingsideStore>,
    rules: OracleRules,
}

impl AnswerChecker {
    /// Creates the checker for a run of this scenario.
    pub(super) fn new(scenario: &Scenario) -> Self {
        // Without replicas, each write has converged at once.
        let ring = Arc::new(Ring::new([], 1));
        let oracle = Oracle::new(Replicas { ring, n: 1 }, OracleLimits::default());
        Self {
            oracle,
            rules: OracleRules::new(
                &scenario.store,
                scenario.cluster.time_of_day.unwrap_or_default(),
            ),
        }
    }

    /// Processes an entry of the journal. Returns the measurements of the operation that ended with it, or
    /// `None` if none did.
    pub(super) fn check_entry(&mut self, entry: &Entry) -> Option<Finding> {
        if let EntryKind::Intervention(Intervention::Settings(settings)) = &entry.kind {
            self.rules.change_settings(settings);
        }
        self.rules.pass_operation(&mut self.oracle, entry);
        let is_end = |finding: &Finding| {
            matches!(finding, Finding::Read(_) | Finding::Write(_) | Finding::Failed(_))
        };
        // The other findings are about replicas. They are drained too, and ignored.
        self.oracle.drain().filter(is_end).last()
    }
}

/// A meter of the operations that both runs have answered, for one of them.
#[derive(Clone, Debug)]
pub(super) struct Meter {
    meters: Meters,
    went_back: u64,
    missed_own: u64,
}

impl Default for Meter {
    fn default() -> Self {
        Self { meters: Meters::new(Slo::default(), 1.0), went_back: 0, missed_own: 0 }
    }
}

impl Meter {
    /// Counts an operation. Its time does not matter: only totals are read.
    pub(super) fn record(&mut self, finding: &Finding) {
        self.meters.record(0, finding);
        if let Finding::Read(read) = finding {
            self.went_back += u64::from(read.went_back);
            self.missed_own += u64::from(read.missed_own);
        }
    }

    /// Returns the measurements so far.
    pub(super) fn read(&self) -> AnswerMeasurements {
        let gauges = Gauges::default();
        let sessions = Sessions::default();
        let Tallies { reads, writes, conflicts, .. } = self.meters.tallies(gauges, &sessions, 0);
        let operations = |ok, failed, latency_us: &Histogram| {
            let quantile = |share| latency_us.quantile(share).map(|us| us as f64 / 1e3);
            AnsweredOperations { ok, failed, p50_ms: quantile(0.5), p99_ms: quantile(0.99) }
        };
        AnswerMeasurements {
            reads: operations(reads.ok, reads.failed, &reads.latency_us),
            writes: operations(writes.ok, writes.failed, &writes.latency_us),
            staleness: self.meters.measured(0, gauges, sessions, 0).staleness,
            reads_with_siblings: conflicts,
            backward_reads: self.went_back,
            reads_missing_own_write: self.missed_own,
        }
    }
}
