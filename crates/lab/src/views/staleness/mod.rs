//! The measurements of a run, the parameters of its prediction, and the figures for the runbook.

mod changes;
mod groups;
mod harm;
pub(crate) mod key_history;
mod load;
mod model;
mod nodes;
pub mod one_write;
pub mod runbook;
mod state;
pub mod windows;

pub use crate::observers::metrics::{
    AlertMetrics, Buckets, COMPRESSION, MessageReport, NodeTotals, OperationReport, Quantiles,
    RareCounts, RepairCounts, RepairTally, RingReport, SECOND_US, Sample, Summary, SummaryReport,
    Updates,
};
pub use crate::observers::{LastCase, Outcomes, Phase};
pub use changes::{ClusterChange, Subject, TrafficAspect, changes, lasting_state, resulting_state};
pub use harm::{Limits, calm_seconds, indicator_in, last_harm};
pub use load::{ClusterLoad, NodeLoad, Rate, is_rate_raised_without_limit};
pub use model::{
    ModelError, ModelParameters, assumes_coordinator, model_coordinator, model_parameters,
    model_parameters_with, model_with_quorum,
};
pub use nodes::{
    NodeFigures, RECENT_SECONDS, has_fault_ended, lagging_nodes, node_figures,
    present_node_figures, repair_tally,
};
pub use ringside_staleness::{
    Ages, Backlog, ClientSessions, Conflicts, Convergence, CurvePoint, HintQueue, Lags, Latencies,
    Measured, OperationKind, Quorums, Repairs, ReplicaLag, Sessions, Staleness, Tallies, Window,
};
pub use state::State;

use ringside_sim::{EntryKind, Intervention};
use ringside_staleness::slo::{SloStatus, Timescale};
use ringside_store::{Instant, NodeId};

use crate::lab::Lab;
use crate::observers::Mechanisms;

impl Lab {
    /// Returns all measurements of the run so far.
    pub fn measured(&self) -> Measured {
        self.checker.metrics.monitor.measured(self.now().as_us())
    }

    /// Returns the numbers of read-modify-writes so far, and of those that were lost.
    pub const fn updates(&self) -> Updates {
        self.checker.metrics.update_meter.counts()
    }

    /// Returns the counts and histograms behind [`Lab::measured`]. They can be summed over several runs.
    pub fn tallies(&self) -> Tallies {
        self.checker.metrics.monitor.tallies()
    }

    /// Lists the windows of the time series, oldest first, over the whole run: 600 at most, of equal
    /// length but for the last one, which is not over.
    pub fn series(&self) -> Vec<Window> {
        self.checker.metrics.monitor.series(self.now().as_us())
    }

    /// Lists the seconds of the last minute that are over, oldest first.
    pub fn recent_seconds(&self) -> Vec<Window> {
        self.checker.metrics.monitor.recent_seconds()
    }

    /// Counts the pairs of a key and a replica that lacks an acknowledged write of that key.
    pub fn backlog(&self) -> u64 {
        self.checker.metrics.monitor.gauges().debt
    }

    /// Lists the nodes that have ever been stale, each with its share of [`Self::backlog`].
    pub fn backlog_by_node(&self) -> &[(NodeId, u64)] {
        self.checker.metrics.monitor.oracle().backlog_by_node()
    }

    /// Lists the latest phases, oldest first. The last one is not over.
    pub fn phases(&self) -> &[Phase] {
        &self.observers.phases.list
    }

    /// Returns the present phase of traffic, or the last one if nothing has followed it. The chart and its tile both
    /// give the figures of this phase.
    pub fn traffic_phase(&self) -> Option<Phase> {
        match *self.phases() {
            [.., present] if self.workload().on => Some(present),
            [.., last, present] if last.has_traffic && last.reads > 0 && present.requests == 0 => {
                Some(last)
            }
            _ => None,
        }
    }

    /// Returns the status of all SLOs: those for staleness, and then those for requests.
    pub fn slos(&self, timescale: Timescale) -> SloStatus {
        let mut status = self.checker.metrics.monitor.slo_status(timescale);
        status.append(self.request_slos(timescale));
        status
    }

    /// Like [`Self::slos`], over the full window if the run is that long, and otherwise over the compressed one.
    pub fn slos_for_run(&self) -> SloStatus {
        let full = self.slos(Timescale::Full);
        if self.now().as_ms() < full.window_ms { self.slos(Timescale::Compressed) } else { full }
    }

    /// Returns the status of the SLOs for failures and latency.
    pub fn request_slos(&self, timescale: Timescale) -> SloStatus {
        self.checker.metrics.request_watch.status(timescale)
    }

    /// Counts the reads that were answered later than their SLO allows.
    pub const fn slow_reads(&self) -> u64 {
        self.checker.metrics.slow_reads
    }

    /// Counts the acknowledged writes that were lost.
    pub const fn lost_writes(&self) -> u64 {
        self.checker.metrics.rare_events.total.lost_writes
    }

    /// Counts the acknowledged writes that were lost because their last disk was wiped.
    pub const fn wiped_writes(&self) -> u64 {
        self.checker.metrics.wiped_writes
    }

    /// Returns the status of the SLOs for staleness.
    pub fn slo_status(&self, timescale: Timescale) -> SloStatus {
        self.checker.metrics.monitor.slo_status(timescale)
    }

    /// Lists the points of the measured staleness curve that have reads, by time since the commit. The curve
    /// restarts whenever a setting changes on which predictions depend, and leaves out the reads during a fault that
    /// [defeats predictions](crate::faults::Fault::defeats_predictions).
    pub fn curve(&self) -> Vec<CurvePoint> {
        self.checker.metrics.monitor.curve()
    }

    /// Returns the number of reads that have been answered or have failed.
    pub fn reads_ended(&self) -> u64 {
        let reads = self.checker.summary.totals(0).reads;
        reads.ok + reads.failed
    }

    /// Starts keeping every single measurement for [`Self::take_samples`].
    pub fn keep_samples(&mut self) {
        self.checker.metrics.samples.get_or_insert_default();
    }

    /// Removes and returns the kept measurements, each with its time, oldest first.
    pub fn take_samples(&mut self) -> Vec<(Instant, Sample)> {
        self.checker.metrics.samples.as_mut().map_or_default(std::mem::take)
    }

    /// Starts counting the metrics that an instrumented store would export.
    pub fn export_metrics(&mut self, metrics: AlertMetrics) {
        self.checker.metrics.export(metrics);
    }

    /// Returns the exported metrics, or `None` if the run has none.
    pub const fn metrics(&self) -> Option<&AlertMetrics> {
        self.checker.metrics.metrics()
    }

    /// Returns the number of acknowledged writes that have not converged.
    pub fn pending(&self) -> u64 {
        self.checker.metrics.pending()
    }

    /// Returns the number of unconverged writes that are at most `limit_ms` old at `end`, which is the end of a second.
    /// Only the second of each acknowledgement is known, so a write counts with its lowest possible age, as for SLOs.
    pub fn pending_within(&self, limit_ms: f64, end: Instant) -> u64 {
        self.checker.metrics.pending_within(limit_ms, end)
    }
}

/// Adds up what clients have got in the last seconds from the coordinators that `is_counted` accepts. A request that
/// has reached no node has no coordinator. Returns `None` in the first second after a change.
pub fn recent_outcomes(lab: &Lab, is_counted: &dyn Fn(Option<NodeId>) -> bool) -> Option<Outcomes> {
    lab.observers.phases.recent.sum(lab.now(), is_counted)
}

/// Returns the number of seconds that [`recent_outcomes`] covers.
pub fn recent_seconds_of_outcomes(lab: &Lab) -> u64 {
    lab.observers.phases.recent.covered_seconds(lab.now())
}

/// Whether each key of the traffic has always had one writer, whose writes replace all the user's earlier ones.
pub fn has_one_writer_for_each_key(lab: &Lab) -> bool {
    let later = lab.interventions().filter_map(|entry| match &entry.kind {
        EntryKind::Intervention(Intervention::Load(workload)) => workload.clone(),
        _ => None,
    });
    let mut workloads: Vec<_> = lab.scenario().workload.to_sim().into_iter().chain(later).collect();
    // Writes of new keys meet no other version.
    workloads.retain(|workload| workload.insert_share < 1.0);
    // A blind write replaces nothing, and a read-modify-write only what its read has returned, which may be stale.
    workloads.iter().all(|workload| {
        !workload.shared_keys
            && workload.blind == 0.0
            && workload.modify_share == 0.0
            && workload.clients == workloads[0].clients
    })
}

/// Whether only failed writes can have made the traffic's conflicts.
pub fn are_conflicts_from_failed_writes(lab: &Lab) -> bool {
    lab.phases().iter().any(|phase| phase.failed > phase.own_failed_reads)
        && has_one_writer_for_each_key(lab)
}

/// Returns the median age of the stale reads of the phase with this index.
pub fn typical_age_ms(lab: &Lab, phase: usize) -> Option<f64> {
    let median = lab.observers.phases.ages[phase].quantile_ms(OperationKind::Read, 0.5)?;
    // The median is the edge of a bin, which may lie above all ages.
    Some(median.min(lab.phases()[phase].worst_age.as_ms()))
}

/// Counts the rare events of the phase with this index.
pub fn rare_counts_of_phase(lab: &Lab, phase: usize) -> RareCounts {
    let next = lab.phases().get(phase + 1);
    next.map_or(lab.checker.metrics.rare_events.total, |next| next.rare_before)
        - lab.phases()[phase].rare_before
}

/// Counts the rare events of one of the [`chart_windows`].
pub fn rare_counts_of_window(lab: &Lab, window: &Window) -> RareCounts {
    let [from_s, to_s] = [window.from_ms, window.to_ms].map(|ms| (ms / 1e3).round() as u64);
    lab.checker.metrics.rare_events.within(from_s..to_s)
}

/// Returns by how much a counter of the mechanisms has grown in the present phase.
pub fn counted_in_phase(lab: &Lab, counter: fn(&Mechanisms) -> u64) -> u64 {
    counter(lab.checker.summary.mechanisms()) - counter(&lab.observers.phases.counters_before)
}

/// Lists the latencies of each of [`Lab::phases`].
pub fn phase_latencies(lab: &Lab) -> impl Iterator<Item = &Latencies> {
    let phases = &lab.observers.phases;
    phases.past_latencies.iter().map(AsRef::as_ref).chain([&phases.latencies])
}

/// Lists the closed windows of the whole run, or the seconds of the last minute. Their latencies count timeouts too.
pub fn chart_windows(lab: &Lab, is_whole_run: bool) -> Vec<Window> {
    let series = lab.observers.phases.series.clone();
    let now_us = lab.now().as_us();
    let (mut windows, latencies) = if is_whole_run {
        (lab.series(), series.into_windows(now_us))
    } else {
        (lab.recent_seconds(), series.into_recent_seconds(now_us))
    };
    for (window, latency) in windows.iter_mut().zip(latencies) {
        window.read_ms = latency.read_ms;
        window.write_ms = latency.write_ms;
    }
    windows.pop_if(|_| is_whole_run);
    windows
}
