//! Measurements of a run: the oracle, the SLO monitors, and the staleness curve.
//!
//! The oracle and the meters depend neither on the store nor on the simulator. This module feeds them from the journal
//! of a run, and from observations of every replica.

mod alert_metrics;
mod feed;
mod operations;
mod quorums;
mod store_adapter;
mod summary;
mod truth;
mod updates;

pub use alert_metrics::{AlertMetrics, Buckets};
pub(crate) use operations::OracleRules;
pub use quorums::QuorumFigures;
pub(crate) use store_adapter::{Replicas, RingsideStore, Write};
pub use summary::{
    MessageReport, OperationReport, OutcomeCounts, Quantiles, RingReport, Summary, SummaryReport,
    Totals,
};
pub use truth::TrueValue;
pub use updates::Updates;

use ringside_sorted::SortedSet;

use ringside_sim::{Entry, Workload};
use ringside_staleness::oracle::{KeyStatus, Oracle, OracleLimits};
use ringside_staleness::slo::{Slo, Timescale};
use ringside_staleness::{Finding, Monitor};
use ringside_store::{Instant, Quorum, RequestId, Settings};

use super::Anomaly;
use quorums::QuorumMeter;
use truth::TrueValues;
use updates::{LostUpdate, UpdateMeter};

/// The factor by which the compressed timescale shortens the durations of an SLO, so that an hour becomes a minute.
pub const COMPRESSION: f64 = 60.0;

/// One second of virtual time, in microseconds. The SLOs are evaluated at the end of each second.
pub const SECOND_US: u64 = 1_000_000;

/// The observer that measures staleness, convergence and SLOs in a run.
#[derive(Clone, Debug)]
pub(crate) struct MetricsObserver {
    pub(crate) monitor: Monitor<RingsideStore>,
    pub(crate) quorums: QuorumMeter,
    pub(crate) updates: UpdateMeter,
    pub(crate) true_values: TrueValues,
    /// The latest workload. It is remembered after the workload is switched off.
    workload: Option<Workload>,
    /// The present N: the number of replicas of a key.
    n: u16,
    rules: OracleRules,
    /// The anomalies that were found since the last call of `take_anomalies`.
    anomalies: Vec<FoundAnomaly>,
    /// The number of times that alerts on the compressed timescale had begun or ended at the last call of
    /// `take_alerts`.
    alert_changes_taken: u64,
    /// The time of the latest alert change that was taken.
    last_alert_change: Instant,
    /// The end of the current second of virtual time, in microseconds.
    second_end_us: u64,
    /// The metrics for testing alert rules, or `None` if this run tests no rules.
    alert_metrics: Option<AlertMetrics>,
}

/// An anomaly that the oracle has found.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FoundAnomaly {
    /// The time at which it was found.
    pub(crate) at: Instant,
    /// The operation that has the anomaly, or `None` for the operation that has just ended.
    pub(crate) request: Option<RequestId>,
    pub(crate) anomaly: Anomaly,
}

impl MetricsObserver {
    /// Creates the observer for a run at time zero.
    pub(crate) fn new(
        slo: Slo,
        replicas: Replicas,
        quorum: Quorum,
        workload: Option<Workload>,
        settings: &Settings,
    ) -> Self {
        let n = replicas.n;
        Self {
            monitor: Monitor::new(replicas, OracleLimits::default(), slo, COMPRESSION),
            quorums: QuorumMeter::new(quorum),
            updates: UpdateMeter::default(),
            true_values: TrueValues::default(),
            workload,
            n,
            rules: OracleRules::new(settings),
            anomalies: Vec::new(),
            alert_changes_taken: 0,
            last_alert_change: Instant::ZERO,
            second_end_us: SECOND_US,
            alert_metrics: None,
        }
    }

    /// Passes an event to the oracle, and counts its findings.
    fn feed(&mut self, at: Instant, call: impl FnOnce(&mut Oracle<RingsideStore>, u64)) {
        let Self { monitor, quorums, anomalies, alert_metrics, .. } = self;
        let at_us = at.as_us();
        monitor.observe(
            at_us,
            |oracle| call(oracle, at_us),
            |at, finding| {
                let at = Instant::from_us(at);
                match finding {
                    Finding::Read(read) => {
                        let found = Anomaly::of_read(read);
                        anomalies.extend(found.map(|anomaly| FoundAnomaly {
                            at,
                            request: None,
                            anomaly,
                        }));
                    }
                    Finding::Lost { request, .. } => {
                        let request = Some(RequestId(*request));
                        let anomaly = Anomaly::Lost { at };
                        anomalies.push(FoundAnomaly { at, request, anomaly });
                    }
                    _ => {}
                }
                quorums.record(at, finding);
                alert_metrics.iter_mut().for_each(|alert_metrics| alert_metrics.record(finding));
            },
        );
    }

    /// Counts the read-modify-writes, and records an anomaly for each lost update.
    fn observe_updates(&mut self, entry: &Entry) {
        let lost = self.updates.observe(&entry.kind, self.rules.has_one_version());
        if let Some(LostUpdate { lost, by }) = lost {
            let request = Some(lost);
            let anomaly = Anomaly::Overwritten { by };
            self.anomalies.push(FoundAnomaly { at: entry.at, request, anomaly });
        }
    }

    /// Advances time without an event.
    pub(crate) fn advance_to(&mut self, now: Instant) {
        self.feed(now, |_, _| {});
    }

    /// Evaluates the seconds that have ended by the time of a journal entry, and returns whether there were any. Many
    /// entries are not events for the oracle, and an alert must not be delayed until the oracle's next event.
    pub(crate) fn close_seconds(&mut self, at: Instant) -> bool {
        let is_due = at.as_us() >= self.second_end_us;
        if is_due {
            self.advance_to(at);
            self.second_end_us = (at.as_us() / SECOND_US + 1) * SECOND_US;
        }
        is_due
    }

    /// Whether there are alerts or anomalies that were not taken yet.
    pub(crate) const fn has_findings(&self) -> bool {
        !self.anomalies.is_empty()
            || self.monitor.alert_changes(Timescale::Compressed) != self.alert_changes_taken
    }

    /// Returns the times at which alerts on the compressed timescale have begun or ended since the previous call, in
    /// ascending order.
    pub(crate) fn take_alerts(&mut self) -> Vec<Instant> {
        let changes = self.monitor.alert_changes(Timescale::Compressed);
        if std::mem::replace(&mut self.alert_changes_taken, changes) == changes {
            return Vec::new();
        }
        let alerts = self.monitor.slo_status(Timescale::Compressed).alerts;
        let times = alerts.iter().flat_map(|alert| [Some(alert.since_ms), alert.until_ms]);
        let times = times.flatten().map(|ms| Instant::from_us((ms * 1e3).round() as u64));
        let new_times: SortedSet<Instant> =
            times.filter(|at| *at > self.last_alert_change).collect();
        self.last_alert_change = new_times.last().copied().unwrap_or(self.last_alert_change);
        new_times.into_iter().collect()
    }

    /// Lists the status of every key ever used, in the order of first use.
    pub(crate) fn key_statuses(&self) -> impl Iterator<Item = KeyStatus<'_, RingsideStore>> {
        self.monitor.oracle().key_statuses()
    }

    /// Returns the number of stale reads so far.
    pub(crate) fn stale_reads(&self) -> u64 {
        self.quorums.stale()
    }

    /// Returns the anomalies that were found since the previous call.
    pub(crate) fn take_anomalies(&mut self) -> Vec<FoundAnomaly> {
        std::mem::take(&mut self.anomalies)
    }
}
