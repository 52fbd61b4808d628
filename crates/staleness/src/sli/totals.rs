//! The measurements over the whole run.
//!
//! The input comes from the oracle, which observes the run: *findings* are events such as a stale read, and *gauges*
//! are current values such as the number of hints. A write has *converged* when all its replicas have it.
//!
//! The *backlog* is the number of pairs of key and replica that need a repair. The gauges, findings and reports call it
//! `debt`: a pair is *accrued* when it enters the backlog, *paid* when it is repaired, and *written off* when it leaves
//! without a repair.
//!
//! A field named `lag` is the version lag of a read, and not the replica lag of a write.

use std::collections::VecDeque;

use super::bins::rank;
use super::tally::Tally;
use crate::finding::{Finding, Gauges, OperationKind};
use crate::histogram::Histogram;
use crate::report::{
    Ages, Backlog, Conflicts, Convergence, HintQueue, Lags, Measured, Quorums, Repairs, ReplicaLag,
    Sessions, Staleness,
};
use crate::tallies::Tallies;
use crate::units::ms;

/// The number of seconds over which the backlog's growth and repair rates are averaged.
const RATE_WINDOW_S: u64 = 60;
/// The number of buckets for replica lag. A write's replica lag is the number of replicas that had not acknowledged it
/// when it met its quorum. The last bucket also counts all greater lags.
const REPLICA_LAG_BUCKETS: usize = 8;

/// Counts and histograms of the whole run.
#[derive(Clone, Debug, Default)]
pub(super) struct Totals {
    /// The counts that can be summed over runs. The method `tallies()` completes them: it adds the gauges, and the
    /// zeros that the histograms of age, version lag and convergence exclude here. The next three fields count those
    /// zeros.
    tallies: Tallies,
    age_zeros_and_max: ZerosAndMax,
    version_lag_zeros_and_max: ZerosAndMax,
    convergence_zeros_and_max: ZerosAndMax,
    /// The sum of the reads' version lags: how many acknowledged writes each answer was behind.
    version_lag_sum: u128,
    writes_by_replica_lag: [u64; REPLICA_LAG_BUCKETS],
    replica_lag_sum: u64,
    /// The number of pairs that have entered the backlog.
    backlog_entered: u64,
    /// The number of pairs that have left the backlog because they were repaired.
    backlog_repaired: u64,
    /// The number of pairs that have left the backlog without a repair.
    backlog_written_off: u64,
    peak_backlog: u64,
    peak_hints: u64,
    repairs: Repairs,
    /// For each recent second, the number of pairs that entered the backlog and the number that were repaired.
    recent_backlog_changes: VecDeque<(u64, u64)>,
    /// The number of writes that were lost after they had converged.
    lost_later: u64,
}

/// The number of zeros and the exact maximum, which accompany a histogram of the nonzero values. Most values are zero,
/// and a plain counter is faster for them than the histogram. The maximum is kept here because the histogram rounds to
/// three significant digits.
#[derive(Clone, Copy, Debug, Default)]
struct ZerosAndMax {
    zeros: u64,
    max: u64,
}

impl ZerosAndMax {
    fn record(&mut self, histogram: &mut Histogram, value: u64) {
        if value == 0 {
            self.zeros += 1;
        } else {
            self.max = self.max.max(value);
            histogram.record(value);
        }
    }

    fn count(self, histogram: &Histogram) -> u64 {
        self.zeros + histogram.count()
    }

    fn max(self, histogram: &Histogram) -> Option<u64> {
        (self.count(histogram) > 0).then_some(self.max)
    }

    fn quantile(self, histogram: &Histogram, quantile: f64) -> Option<u64> {
        let count = self.count(histogram);
        if count == 0 {
            return None;
        }
        // Find the rank among the nonzero values. If it is below 1, the quantile falls among the zeros.
        let Some(rank @ 1..) = rank(quantile, count).checked_sub(self.zeros) else {
            return Some(0);
        };
        // Subtract half a rank, so that a rounding error cannot select the next rank.
        let nonzero_quantile = (rank as f64 - 0.5) / histogram.count() as f64;
        histogram.quantile(nonzero_quantile).map(|value| value.min(self.max))
    }

    /// Returns a clone of the histogram with the zeros added.
    fn with_zeros(self, histogram: &Histogram) -> Histogram {
        let mut with_zeros = histogram.clone();
        if self.zeros > 0 {
            with_zeros.record_n(0, self.zeros);
        }
        with_zeros
    }
}

impl Totals {
    /// Counts a finding.
    pub(super) fn record(&mut self, finding: &Finding) {
        let tallies = &mut self.tallies;
        match finding {
            Finding::Read(read) => {
                tallies.reads.ok += 1;
                tallies.reads.latency_us.record(read.latency_us);
                tallies.stale += u64::from(read.is_stale());
                self.age_zeros_and_max.record(&mut tallies.age_us, read.age_us);
                self.version_lag_zeros_and_max.record(&mut tallies.lag, read.lag);
                self.version_lag_sum += u128::from(read.lag);
                // `branches` is the number of siblings that the read returned.
                if read.branches >= 2 {
                    tallies.conflicts += 1;
                    tallies.conflict_versions += u64::from(read.branches);
                }
            }
            Finding::Write(write) => {
                tallies.writes.ok += 1;
                tallies.writes.latency_us.record(write.latency_us);
                self.writes_by_replica_lag
                    [usize::from(write.replica_lag).min(REPLICA_LAG_BUCKETS - 1)] += 1;
                self.replica_lag_sum += u64::from(write.replica_lag);
            }
            Finding::Failed(OperationKind::Read) => tallies.reads.failed += 1,
            Finding::Failed(OperationKind::Write) => tallies.writes.failed += 1,
            Finding::Converged { took_us } => {
                self.convergence_zeros_and_max.record(&mut tallies.convergence_us, *took_us);
            }
            Finding::Lost { had_converged, .. } => {
                tallies.lost += 1;
                self.lost_later += u64::from(*had_converged);
            }
            // A merge at a replica has increased its number of siblings to `branches`.
            Finding::Merged { branches } => {
                tallies.conflict_merges += 1;
                tallies.conflict_versions += u64::from(*branches);
            }
            Finding::Accrued { pairs } => self.backlog_entered += u64::from(*pairs),
            Finding::Paid { pairs } => self.backlog_repaired += u64::from(*pairs),
            Finding::WrittenOff { pairs } => self.backlog_written_off += u64::from(*pairs),
            Finding::ReadRepaired => self.repairs.read_repairs += 1,
            // A Merkle exchange has found keys that differ, or has repaired one of those keys.
            Finding::Differing { keys } => self.repairs.merkle_found += u64::from(*keys),
            Finding::Fixed => self.repairs.merkle_fixed += 1,
        }
    }

    /// Updates the peak backlog and the peak number of hints after an event.
    pub(super) fn update_peaks(&mut self, backlog: u64, hints: u64) {
        self.peak_backlog = self.peak_backlog.max(backlog);
        self.peak_hints = self.peak_hints.max(hints);
    }

    /// Records the backlog changes of one finished second of virtual time. `idle_s` is the number of seconds without
    /// findings that followed.
    pub(super) fn close_second(&mut self, second: &Tally, idle_s: u64, gauges: Gauges) {
        self.update_peaks(gauges.debt, gauges.hints);
        self.recent_backlog_changes.push_back((second.accrued, second.paid));
        self.recent_backlog_changes.extend((0..idle_s.min(RATE_WINDOW_S)).map(|_| (0, 0)));
        let excess = self.recent_backlog_changes.len().saturating_sub(RATE_WINDOW_S as usize);
        self.recent_backlog_changes.drain(..excess);
    }

    /// Returns the counts so far, in a form that can be summed over several runs. `given_up` is the number of writes
    /// that the oracle stopped tracking before they converged.
    pub(super) fn tallies(&self, gauges: Gauges, sessions: &Sessions, given_up: u64) -> Tallies {
        Tallies {
            pending: gauges.pending,
            given_up,
            debt: gauges.debt,
            hints: gauges.hints,
            monotonic_reads: sessions.monotonic_reads,
            read_your_writes: sessions.read_your_writes,
            age_us: self.age_zeros_and_max.with_zeros(&self.tallies.age_us),
            lag: self.version_lag_zeros_and_max.with_zeros(&self.tallies.lag),
            convergence_us: self.convergence_zeros_and_max.with_zeros(&self.tallies.convergence_us),
            ..self.tallies.clone()
        }
    }

    /// Returns all measurements as of now.
    pub(super) fn measured(
        &self,
        now_us: u64,
        gauges: Gauges,
        sessions: Sessions,
        given_up: u64,
    ) -> Measured {
        let age_ms = |at_us| ms(now_us.saturating_sub(at_us));
        let Tallies { reads, writes, .. } = &self.tallies;
        Measured {
            staleness: self.staleness(),
            convergence_ms: self.convergence(now_us, gauges, given_up),
            conflicts: Conflicts {
                reads: self.tallies.conflicts,
                merges: self.tallies.conflict_merges,
                conflict_versions_total: self.tallies.conflict_versions,
            },
            quorums: Quorums {
                met: reads.ok + writes.ok,
                failed_reads: reads.failed,
                failed_writes: writes.failed,
            },
            replica_lag: self.replica_lag(),
            debt: self.backlog(gauges),
            hint_queue: HintQueue {
                held: gauges.hints,
                bytes: gauges.hint_bytes,
                oldest_ms: gauges.oldest_hint.map(age_ms),
                most: self.peak_hints.max(gauges.hints),
            },
            repairs: self.repairs.clone(),
            sessions,
        }
    }

    fn convergence(&self, now_us: u64, gauges: Gauges, given_up: u64) -> Convergence {
        let histogram = &self.tallies.convergence_us;
        let quantile_ms =
            |quantile| self.convergence_zeros_and_max.quantile(histogram, quantile).map(ms);
        let oldest_pending_ms = gauges.oldest_pending.map(|at_us| ms(now_us.saturating_sub(at_us)));
        Convergence {
            writes: self.convergence_zeros_and_max.count(histogram),
            p50: quantile_ms(0.5),
            p99: quantile_ms(0.99),
            p99_9: quantile_ms(0.999),
            max: self.convergence_zeros_and_max.max(histogram).map(ms),
            pending: gauges.pending,
            oldest_pending: oldest_pending_ms,
            lost: self.tallies.lost,
            lost_later: self.lost_later,
            given_up,
        }
    }

    fn staleness(&self) -> Staleness {
        let Tallies { reads, stale, age_us, lag, .. } = &self.tallies;
        let reads = reads.ok;
        let per_read = |sum: f64| (reads > 0).then(|| sum / reads as f64);
        let age = |quantile| self.age_zeros_and_max.quantile(age_us, quantile).map(ms);
        Staleness {
            reads,
            stale: *stale,
            stale_rate: per_read(*stale as f64),
            age_ms: Ages {
                p50: age(0.5),
                p95: age(0.95),
                p99: age(0.99),
                max: self.age_zeros_and_max.max(age_us).map(ms),
            },
            version_lag: Lags {
                mean: per_read(self.version_lag_sum as f64),
                p99: self.version_lag_zeros_and_max.quantile(lag, 0.99),
                max: self.version_lag_zeros_and_max.max(lag),
            },
        }
    }

    fn replica_lag(&self) -> ReplicaLag {
        let writes: u64 = self.writes_by_replica_lag.iter().sum();
        let used_buckets = self
            .writes_by_replica_lag
            .iter()
            .rposition(|count| *count > 0)
            .map_or(0, |last| last + 1);
        ReplicaLag {
            mean: (writes > 0).then(|| self.replica_lag_sum as f64 / writes as f64),
            writes: self.writes_by_replica_lag[..used_buckets].to_vec(),
        }
    }

    fn backlog(&self, gauges: Gauges) -> Backlog {
        let seconds = self.recent_backlog_changes.len().max(1) as f64;
        let (entered, repaired) = self.recent_backlog_changes.iter().fold(
            (0, 0),
            |(entered, repaired), (more_entered, more_repaired)| {
                (entered + more_entered, repaired + more_repaired)
            },
        );
        Backlog {
            pairs: gauges.debt,
            most: self.peak_backlog.max(gauges.debt),
            accrued: self.backlog_entered,
            paid: self.backlog_repaired,
            written_off: self.backlog_written_off,
            accrual_per_s: entered as f64 / seconds,
            payoff_per_s: repaired as f64 / seconds,
        }
    }
}
