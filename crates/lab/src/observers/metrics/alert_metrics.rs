//! The metrics that a store would export if it measured staleness.

use ringside_staleness::Finding;
use ringside_store::Instant;

use super::{MetricsObserver, SECOND_US};

/// Counters of a run that never fall, as a monitoring system collects them.
#[derive(Clone, Debug)]
pub struct AlertMetrics {
    /// The reads that met their quorum.
    pub reads: u64,
    /// The reads that missed an acknowledged write.
    pub stale_reads: u64,
    /// The writes that were acknowledged.
    pub writes: u64,
    /// Those of them that are lost.
    pub lost_writes: u64,
    /// The staleness age of each read.
    pub ages: Buckets,
    /// The time that each converged write took.
    pub convergence: Buckets,
}

/// A histogram of times with cumulative buckets.
#[derive(Clone, Debug)]
pub struct Buckets {
    limits_ms: Vec<f64>,
    /// The number of times that are not above each limit.
    pub within: Vec<u64>,
    /// The number of all times.
    pub count: u64,
}

impl AlertMetrics {
    /// Creates the metrics of a run at time zero, with the limits of the buckets in milliseconds.
    pub fn new(ages_ms: Vec<f64>, convergence_ms: Vec<f64>) -> Self {
        let ages = Buckets::new(ages_ms);
        let convergence = Buckets::new(convergence_ms);
        Self { reads: 0, stale_reads: 0, writes: 0, lost_writes: 0, ages, convergence }
    }

    /// Counts a finding.
    pub(super) fn record(&mut self, finding: &Finding) {
        match finding {
            Finding::Read(read) => {
                self.reads += 1;
                self.stale_reads += u64::from(read.is_stale());
                self.ages.record(read.age_us);
            }
            Finding::Write(_) => self.writes += 1,
            Finding::Lost { .. } => self.lost_writes += 1,
            Finding::Converged { took_us } => self.convergence.record(*took_us),
            _ => {}
        }
    }
}

impl Buckets {
    fn new(limits_ms: Vec<f64>) -> Self {
        Self { within: vec![0; limits_ms.len()], limits_ms, count: 0 }
    }

    fn record(&mut self, us: u64) {
        self.count += 1;
        let limits = self.within.iter_mut().zip(&self.limits_ms);
        limits.for_each(|(within, limit_ms)| {
            *within += u64::from(us as f64 / 1e3 <= *limit_ms);
        });
    }
}

impl MetricsObserver {
    /// Counts the findings from now on in these metrics too.
    pub(crate) fn export(&mut self, metrics: AlertMetrics) {
        self.alert_metrics = Some(metrics);
    }

    /// Returns the exported metrics, or `None` if the run has none.
    pub(crate) const fn metrics(&self) -> Option<&AlertMetrics> {
        self.alert_metrics.as_ref()
    }

    /// Returns the number of acknowledged writes that have not converged.
    pub(crate) fn pending(&self) -> u64 {
        self.monitor.gauges().pending
    }

    /// Returns the number of pending writes that are at most `limit_ms` old at the end of a second. Only the second of
    /// each acknowledgement is known, so a write counts with its lowest possible age, as it does for the SLOs.
    pub(crate) fn pending_within(&self, limit_ms: f64, end: Instant) -> u64 {
        // A rounding error must not make a whole second a longer one.
        let whole_us = (limit_ms * 1e3 + 1e-3) as u64;
        let first = (end.as_us() / SECOND_US).saturating_sub(whole_us.div_ceil(SECOND_US));
        let pending = self.monitor.oracle().pending_by_second();
        pending.range(first..).map(|(_, writes)| u64::from(*writes)).sum()
    }
}
