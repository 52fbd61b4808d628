//! Checks a run while it advances, and keeps its measurements, anomalies and marks.

use std::sync::Arc;

use ringside_sim::{Cluster, Entry, Journal, Observation};
use ringside_store::Instant;

use super::marks::MarkLog;
use super::metrics::{MetricsObserver, OracleRules, Replicas, Summary};
use super::{Anomalies, Mark};
use crate::faults::ActiveFaults;
use crate::scenario::Scenario;

/// The measurements of a run, with the anomalies and the marks that follow from them.
#[derive(Clone, Debug)]
pub(crate) struct RunChecker {
    pub(crate) summary: Summary,
    /// The metrics are boxed, because they are a large part of a run.
    pub(crate) metrics: Box<MetricsObserver>,
    pub(crate) anomalies: Anomalies,
    marks: MarkLog,
}

impl RunChecker {
    /// Creates the checker for a run at time zero, which is measured against the SLOs of `scenario`.
    pub(crate) fn begin(cluster: &Cluster, scenario: &Scenario) -> Self {
        let ring = Arc::clone(cluster.ring());
        let quorum = cluster.quorum();
        let replicas = Replicas { ring, n: quorum.n() };
        let rules = OracleRules::new(cluster.settings(), cluster.time_of_day());
        let faults = ActiveFaults::of_cluster(cluster);
        Self {
            summary: Summary::default(),
            metrics: Box::new(MetricsObserver::new(scenario, replicas, rules, faults)),
            anomalies: Anomalies::default(),
            marks: MarkLog::default(),
        }
    }

    /// Reads an entry of the journal.
    pub(crate) fn on_entry(&mut self, entry: &Entry) {
        if self.metrics.evaluate_ended_seconds(entry.at) {
            self.collect_findings(entry.number.saturating_sub(1), None);
        }
        if entry.kind.is_about_operations() {
            self.summary.observe(entry);
            self.metrics.observe(entry);
            self.collect_findings(entry.number, Some(entry));
            self.marks.observe(entry);
        }
    }

    /// Processes an omniscient observation.
    pub(crate) fn on_observation(&mut self, observation: Observation) {
        self.summary.record_observation(&observation);
        let previous_entry = observation.before.saturating_sub(1);
        self.metrics.record(observation);
        self.collect_findings(previous_entry, None);
    }

    /// Advances to a moment, after all entries of the journal up to it.
    pub(crate) fn advance_to(&mut self, now: Instant, journal: &Journal) {
        self.metrics.advance_to(now);
        self.collect_findings(journal.written().saturating_sub(1), None);
        self.summary.copy_counts(journal);
    }

    /// Removes and returns the marks since the last call, oldest first: the latest 10,000.
    pub(crate) fn take_marks(&mut self) -> Vec<Mark> {
        self.marks.take()
    }

    /// Returns a copy for a checkpoint.
    pub(crate) fn clone_for_checkpoint(&self) -> Self {
        let mut copy = self.clone();
        copy.anomalies.trim_for_checkpoint();
        copy
    }

    /// Adds marks for the findings of the metrics since the previous call. `number` is the number of the latest journal
    /// entry. `ended` is that entry, if the findings are about it.
    fn collect_findings(&mut self, number: u64, ended: Option<&Entry>) {
        if self.metrics.has_new_alerts_or_anomalies() {
            let ended = ended.and_then(|entry| entry.kind.request());
            self.marks.collect_alerts_and_anomalies(
                &mut self.metrics,
                &mut self.anomalies,
                number,
                ended,
            );
        }
    }
}
