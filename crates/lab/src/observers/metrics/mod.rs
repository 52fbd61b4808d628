//! Measures a run: stale reads, lost writes, convergence and SLOs.
//!
//! The measuring is done by the `staleness` crate. Its oracle knows every write and every replica's state, so it can
//! tell whether a read was stale. The oracle reports each result as a `Finding`, and a `Monitor` evaluates the SLOs
//! over these findings. The `staleness` crate depends neither on the store nor on the simulator, so this module tells
//! the oracle about the events of the run and the changes at every replica.

mod alert_metrics;
mod feed;
mod nodes;
mod operations;
mod rare_events;
mod recovery;
mod store_adapter;
mod summary;
mod truth;
mod updates;
mod windows;

pub use alert_metrics::{AlertMetrics, Buckets};
pub(crate) use nodes::{CoordinatedRequest, KEPT_SECONDS, request_end};
pub use nodes::{NodeTotals, RepairCounts};
pub(crate) use operations::OracleRules;
pub use rare_events::RareCounts;
pub use recovery::RepairTally;
pub(crate) use store_adapter::{Replicas, RingsideStore, VersionSet, Write};
pub use summary::{
    MessageReport, OperationReport, OutcomeCounts, Quantiles, RingReport, Summary, SummaryReport,
    Totals,
};
pub use truth::TrueValue;
pub use updates::Updates;

use ringside_sorted::SortedSet;

use ringside_sim::Entry;
use ringside_staleness::oracle::{KeyStatus, Oracle, OracleLimits};
use ringside_staleness::slo::{RequestEnd, RequestWatch, Timescale};
use ringside_staleness::{Finding, Monitor};
use ringside_store::{Instant, RequestId};

use super::Anomaly;
use crate::faults::ActiveFaults;
use crate::scenario::Scenario;
use truth::TrueValues;
use updates::{LostUpdate, UpdateMeter};

/// The factor by which `Timescale::Compressed` shortens the windows of an SLO, so that an hour becomes a minute. This
/// lets alerts fire within a short run.
pub const COMPRESSION: f64 = 60.0;

/// One second of virtual time, in microseconds. The SLOs are evaluated at the end of each second.
pub const SECOND_US: u64 = 1_000_000;

/// The observer that measures staleness, convergence and SLOs in a run.
#[derive(Clone, Debug)]
pub(crate) struct MetricsObserver {
    /// The oracle, together with the SLO measurements.
    pub(crate) monitor: Monitor<RingsideStore>,
    stale_reads: u64,
    /// The SLOs for failures and latency.
    pub(crate) request_watch: RequestWatch,
    /// The longest time of a quick read, by that SLO.
    read_time_us: u64,
    /// The number of reads that were answered, but took longer.
    pub(crate) slow_reads: u64,
    pub(crate) rare_events: rare_events::RareEvents,
    /// The number of acknowledged writes that were lost at the moment of a wipe.
    pub(crate) wiped_writes: u64,
    /// The figures from before the latest wipe or change of the ring, whose effects precede its entry in the journal.
    before_change: Option<(Instant, PhaseEnd)>,
    pub(crate) node_meter: nodes::NodeMeter,
    pub(crate) windows: windows::RecentWindows,
    /// Counts read-modify-writes, and detects lost updates.
    pub(crate) update_meter: UpdateMeter,
    /// The values that counters and sets should have, given the updates so far.
    pub(crate) true_values: TrueValues,
    pub(crate) faults: ActiveFaults,
    /// The current N: the number of replicas of a key.
    n: u16,
    /// The store's settings that affect the oracle's findings.
    oracle_rules: OracleRules,
    /// The anomalies that were found since the last call of `take_anomalies`.
    anomalies: Vec<FoundAnomaly>,
    /// The monitor's count of alert changes at the last call of `take_alert_times`. An alert change is the beginning or
    /// the end of an alert on the compressed timescale.
    seen_alert_change_count: u64,
    /// The latest time that `take_alert_times` has returned.
    last_alert_time: Instant,
    /// The end of the current second of virtual time, in microseconds.
    second_end_us: u64,
    /// The metrics for testing a monitoring system's alerting rules, or `None` if this run tests no such rules.
    alert_metrics: Option<AlertMetrics>,
    /// The samples that the caller has not taken yet, or `None` if it wants none.
    pub(crate) samples: Option<Vec<(Instant, Sample)>>,
}

/// The figures with which a phase ends.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PhaseEnd {
    pub(crate) backlog: u64,
    pub(crate) rare: RareCounts,
}

/// A single measurement of a run.
#[derive(Clone, Copy, Debug)]
pub enum Sample {
    /// A finding of the oracle.
    Finding(Finding),
    /// The end of a request.
    Request(RequestEnd),
}

/// An anomaly that this observer has found, such as a stale read or a lost write.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FoundAnomaly {
    /// The time at which it was found.
    pub(crate) at: Instant,
    /// The operation that has the anomaly. It is `None` for an anomaly of a read, because the oracle does not report a
    /// read's request. The anomaly then belongs to the read that has just ended.
    pub(crate) request: Option<RequestId>,
    pub(crate) anomaly: Anomaly,
}

impl MetricsObserver {
    /// Creates the observer for a run at time zero.
    pub(crate) fn new(
        scenario: &Scenario,
        replicas: Replicas,
        oracle_rules: OracleRules,
        faults: ActiveFaults,
    ) -> Self {
        let n = replicas.n;
        let targets = scenario.request_slo.targets(scenario.cluster.request_timeout);
        Self {
            monitor: Monitor::new(
                replicas,
                OracleLimits::default(),
                scenario.slo.clone(),
                COMPRESSION,
            ),
            request_watch: RequestWatch::new(targets, &scenario.slo, COMPRESSION),
            read_time_us: (targets.read_time_ms * 1e3) as u64,
            slow_reads: 0,
            rare_events: rare_events::RareEvents::default(),
            wiped_writes: 0,
            before_change: None,
            node_meter: nodes::NodeMeter::default(),
            windows: windows::RecentWindows::default(),
            stale_reads: 0,
            update_meter: UpdateMeter::default(),
            true_values: TrueValues::default(),
            faults,
            n,
            oracle_rules,
            anomalies: Vec::new(),
            seen_alert_change_count: 0,
            last_alert_time: Instant::ZERO,
            second_end_us: SECOND_US,
            alert_metrics: None,
            samples: None,
        }
    }

    /// Advances the monitor to `at`, calls `tell_oracle`, and records the resulting findings. `tell_oracle` receives
    /// the oracle and the time in microseconds.
    fn feed_oracle(
        &mut self,
        at: Instant,
        tell_oracle: impl FnOnce(&mut Oracle<RingsideStore>, u64),
    ) {
        self.begin_second_of(at);
        let Self {
            monitor,
            stale_reads,
            rare_events,
            anomalies,
            alert_metrics,
            samples,
            windows,
            node_meter,
            ..
        } = self;
        let at_us = at.as_us();
        monitor.observe(
            at_us,
            |oracle| tell_oracle(oracle, at_us),
            |found_at_us, finding| {
                let at = Instant::from_us(found_at_us);
                windows.record(at, finding, node_meter.last_ended);
                match finding {
                    Finding::Read(read) => {
                        *stale_reads += u64::from(read.is_stale());
                        if read.missed_own {
                            rare_events
                                .record(at, RareCounts { missed_own: 1, ..RareCounts::default() });
                        }
                        if let Some(last) = node_meter.current.requests.last_mut() {
                            last.is_stale = read.is_stale();
                        }
                        let read_anomalies = Anomaly::of_read(read);
                        anomalies.extend(read_anomalies.map(|anomaly| FoundAnomaly {
                            at,
                            request: None,
                            anomaly,
                        }));
                    }
                    Finding::Lost { request, .. } => {
                        rare_events
                            .record(at, RareCounts { lost_writes: 1, ..RareCounts::default() });
                        let request = Some(RequestId(*request));
                        let anomaly = Anomaly::Lost { at };
                        anomalies.push(FoundAnomaly { at, request, anomaly });
                    }
                    _ => {}
                }
                if let Some(samples) = samples {
                    samples.push((at, Sample::Finding(*finding)));
                }
                alert_metrics.iter_mut().for_each(|alert_metrics| alert_metrics.record(finding));
            },
        );
    }

    /// Ends the current second for the nodes and the requests, if `at` lies beyond it.
    fn begin_second_of(&mut self, at: Instant) {
        let second = at.as_us() / SECOND_US;
        if second > self.node_meter.current.number {
            self.node_meter.begin_second(second, self.monitor.oracle().backlog_by_node());
            self.request_watch.advance_to(at.as_us());
        }
    }

    /// Counts the read-modify-writes, and records an anomaly for each lost update.
    fn observe_updates(&mut self, entry: &Entry) {
        // `has_one_version` means that the store keeps no siblings, so one of two concurrent writes is lost.
        let lost_update =
            self.update_meter.observe(&entry.kind, self.oracle_rules.has_one_version());
        if let Some(LostUpdate { lost, by }) = lost_update {
            let request = Some(lost);
            let anomaly = Anomaly::Overwritten { by };
            self.anomalies.push(FoundAnomaly { at: entry.at, request, anomaly });
        }
    }

    /// Returns the figures from just before a change that is made now.
    pub(crate) fn before_change(&self, now: Instant) -> PhaseEnd {
        match self.before_change {
            Some((at, end)) if at == now => end,
            _ => PhaseEnd { backlog: self.monitor.gauges().debt, rare: self.rare_events.total },
        }
    }

    /// Advances time without an event.
    pub(crate) fn advance_to(&mut self, now: Instant) {
        self.feed_oracle(now, |_, _| {});
    }

    /// Evaluates the SLOs for each whole second that has ended by `at`. Returns whether any second has ended since the
    /// previous call.
    ///
    /// Without this call, the monitor's time would advance only when the oracle is told of an event. Many journal
    /// entries are of no interest to the oracle, so an alert could be delayed.
    pub(crate) fn evaluate_ended_seconds(&mut self, at: Instant) -> bool {
        let is_due = at.as_us() >= self.second_end_us;
        if is_due {
            self.advance_to(at);
            self.second_end_us = (at.as_us() / SECOND_US + 1) * SECOND_US;
        }
        is_due
    }

    /// Whether `take_alert_times` or `take_anomalies` has something new to return.
    pub(crate) const fn has_new_alerts_or_anomalies(&self) -> bool {
        !self.anomalies.is_empty()
            || self.monitor.alert_changes(Timescale::Compressed) != self.seen_alert_change_count
    }

    /// Returns the times at which alerts on the compressed timescale have begun or ended since the previous call, in
    /// ascending order.
    pub(crate) fn take_alert_times(&mut self) -> Vec<Instant> {
        let change_count = self.monitor.alert_changes(Timescale::Compressed);
        if std::mem::replace(&mut self.seen_alert_change_count, change_count) == change_count {
            return Vec::new();
        }
        let alerts = self.monitor.slo_status(Timescale::Compressed).alerts;
        let times = alerts.iter().flat_map(|alert| [Some(alert.since_ms), alert.until_ms]);
        let times = times.flatten().map(|ms| Instant::from_us((ms * 1e3).round() as u64));
        let new_times: SortedSet<Instant> = times.filter(|at| *at > self.last_alert_time).collect();
        self.last_alert_time = new_times.last().copied().unwrap_or(self.last_alert_time);
        new_times.into_iter().collect()
    }

    /// Lists the status of every key ever used, in the order of first use.
    pub(crate) fn key_statuses(&self) -> impl Iterator<Item = KeyStatus<'_, RingsideStore>> {
        self.monitor.oracle().key_statuses()
    }

    /// Returns the number of stale reads so far.
    pub(crate) fn stale_read_count(&self) -> u64 {
        self.stale_reads
    }

    /// Returns the anomalies that were found since the previous call.
    pub(crate) fn take_anomalies(&mut self) -> Vec<FoundAnomaly> {
        std::mem::take(&mut self.anomalies)
    }
}
