//! Measurements of a run: the oracle, the SLO monitors, and the staleness curve.
//!
//! The oracle and the meters depend neither on the store nor on the simulator. This module feeds them from the journal
//! of a run, and from observations of every replica.

mod feed;
mod metrics;
mod operations;
mod quorums;
mod store_adapter;
mod summary;
mod truth;
mod updates;

pub use metrics::{Buckets, Metrics};
pub(crate) use operations::Rules;
pub use quorums::QuorumFigures;
pub(crate) use store_adapter::{Replicas, RingsideStore, Write};
pub use summary::{Messages, Operations, Outcomes, Quantiles, Report, RingReport, Summary, Totals};
pub use truth::TrueValue;
pub use updates::Updates;

use ringside_sorted::SortedSet;

use ringside_sim::{Entry, Load};
use ringside_staleness::oracle::{KeyStatus, Oracle, OracleLimits};
use ringside_staleness::slo::{Slo, Timescale};
use ringside_staleness::{Finding, Monitor};
use ringside_store::{Instant, Quorum, RequestId, Settings};

use super::Anomaly;
use quorums::QuorumMeter;
use truth::Truth;
use updates::{LostUpdate, UpdateMeter};

/// The factor by which the compressed board divides the durations of an SLO: an hour becomes a minute.
pub const COMPRESSION: f64 = 60.0;

/// A second of virtual time, after which the objectives are judged, in microseconds.
pub const SECOND_US: u64 = 1_000_000;

/// The instruments of a run.
#[derive(Clone, Debug)]
pub(crate) struct Instruments {
    pub(crate) monitor: Monitor<RingsideStore>,
    pub(crate) quorums: QuorumMeter,
    pub(crate) updates: UpdateMeter,
    pub(crate) truth: Truth,
    /// The latest load, also after it was switched off.
    load: Option<Load>,
    /// The present N: the number of replicas of a key.
    n: u16,
    rules: Rules,
    /// The anomalies since they were last taken.
    anomalies: Vec<FoundAnomaly>,
    /// The number of alert changes of the compressed board at the previous reading.
    alerts: u64,
    /// The time of the last of them.
    alerted: Instant,
    /// The end of the second of virtual time that is not closed yet, in microseconds.
    second_end_us: u64,
    /// The metrics of a run whose alert rules are tested.
    metrics: Option<Metrics>,
}

/// An anomaly that the oracle has found.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FoundAnomaly {
    /// The time at which it was found.
    pub(crate) at: Instant,
    /// The operation, or `None` for the one that has just ended.
    pub(crate) request: Option<RequestId>,
    pub(crate) anomaly: Anomaly,
}

impl Instruments {
    /// Makes the instruments of a run, at time zero.
    pub(crate) fn new(
        slo: Slo,
        replicas: Replicas,
        quorum: Quorum,
        load: Option<Load>,
        settings: &Settings,
    ) -> Self {
        let n = replicas.n;
        Self {
            monitor: Monitor::new(replicas, OracleLimits::default(), slo, COMPRESSION),
            quorums: QuorumMeter::new(quorum),
            updates: UpdateMeter::default(),
            truth: Truth::default(),
            load,
            n,
            rules: Rules::new(settings),
            anomalies: Vec::new(),
            alerts: 0,
            alerted: Instant::ZERO,
            second_end_us: SECOND_US,
            metrics: None,
        }
    }

    /// Passes an event to the oracle, and counts its findings.
    fn feed(&mut self, at: Instant, call: impl FnOnce(&mut Oracle<RingsideStore>, u64)) {
        let Self { monitor, quorums, anomalies, metrics, .. } = self;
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
                        let (request, anomaly) = (Some(RequestId(*request)), Anomaly::Lost { at });
                        anomalies.push(FoundAnomaly { at, request, anomaly });
                    }
                    _ => {}
                }
                quorums.record(at, finding);
                metrics.iter_mut().for_each(|metrics| metrics.record(finding));
            },
        );
    }

    /// Counts the read-modify-writes, and marks those that are lost.
    fn observe_updates(&mut self, entry: &Entry) {
        let lost = self.updates.observe(&entry.kind, self.rules.has_one_version());
        if let Some(LostUpdate { lost, by }) = lost {
            let (request, anomaly) = (Some(lost), Anomaly::Overwritten { by });
            self.anomalies.push(FoundAnomaly { at: entry.at, request, anomaly });
        }
    }

    /// Advances time without an event.
    pub(crate) fn pass(&mut self, now: Instant) {
        self.feed(now, |_, _| {});
    }

    /// Closes the seconds that ended by the time of a journal entry, and returns whether there were any. Not every
    /// entry is an event for the oracle, and an alert must not wait for one that is.
    pub(crate) fn close_seconds(&mut self, at: Instant) -> bool {
        let is_due = at.as_us() >= self.second_end_us;
        if is_due {
            self.pass(at);
            self.second_end_us = (at.as_us() / SECOND_US + 1) * SECOND_US;
        }
        is_due
    }

    /// Whether there are alerts or anomalies that were not taken yet.
    pub(crate) const fn has_findings(&self) -> bool {
        !self.anomalies.is_empty()
            || self.monitor.alert_changes(Timescale::Compressed) != self.alerts
    }

    /// Returns the times at which alerts of the compressed board have begun or ended since the previous call, in
    /// ascending order.
    pub(crate) fn take_alerts(&mut self) -> Vec<Instant> {
        let changes = self.monitor.alert_changes(Timescale::Compressed);
        if std::mem::replace(&mut self.alerts, changes) == changes {
            return Vec::new();
        }
        let alerts = self.monitor.board(Timescale::Compressed).alerts;
        let times = alerts.iter().flat_map(|alert| [Some(alert.since_ms), alert.until_ms]);
        let times = times.flatten().map(|ms| Instant::from_us((ms * 1e3).round() as u64));
        let new: SortedSet<Instant> = times.filter(|at| *at > self.alerted).collect();
        self.alerted = new.last().copied().unwrap_or(self.alerted);
        new.into_iter().collect()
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
