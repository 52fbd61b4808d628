//! The phases of a run: the requests between one change of the cluster or the workload and the next.

use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Outcome};
use ringside_staleness::slo::RequestEnd;
use ringside_staleness::{Latencies, LatencySeries};
use ringside_store::{Duration, HashTable, Instant, Operation, RequestId, Response};

use super::metrics::{RareCounts, RepairCounts, request_end};
use super::outcomes::{Outcomes, RecentOutcomes};
use super::{Anomalies, Anomaly, Mechanisms, Observer, RunChecker};
use crate::faults::{ActiveFaults, Transition};

/// The number of the latest phases that are kept. Chaos at its highest rate begins 120 in a minute.
const MAX_PHASES: usize = 200;

/// The requests that began and ended between two changes. A success that straddles a change shows neither side of it.
/// Such a failure counts in the phase with the most faults, or else where it began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Phase {
    /// The time of the change that began the phase.
    pub from: Instant,
    /// Whether a workload has made some of the requests.
    pub has_traffic: bool,
    /// The number of requests.
    pub requests: u64,
    /// The number of these that failed.
    pub failed: u64,
    /// The number of reads that both began and failed in the phase.
    pub own_failed_reads: u64,
    /// The same for writes.
    pub own_failed_writes: u64,
    /// The number of reads that were answered.
    pub reads: u64,
    /// The number of these that were stale.
    pub stale: u64,
    /// Every stale read has missed a write that was acknowledged by this time.
    pub stale_since: Instant,
    /// The greatest age of a stale read.
    pub worst_age: Duration,
    /// The number of reads that returned siblings.
    pub conflicts: u64,
    /// The number of reads that missed their client's own write.
    pub missed_own: u64,
    /// The last of these.
    pub last_missed_own: LastCase,
    /// The last failed request.
    pub last_failed: LastCase,
    /// The last stale read.
    pub last_stale: LastCase,
    /// The last read that returned siblings.
    pub last_conflict: LastCase,
    /// The number of faults that last throughout the phase.
    pub faults: usize,
    /// The stale copies just before the phase.
    pub backlog_before: u64,
    /// The lost writes and refused hints of all earlier phases.
    pub rare_before: RareCounts,
    /// The time of the oldest write that had not converged when the phase began.
    pub oldest_pending_before: Option<Instant>,
    /// The repairs of all earlier phases.
    pub repairs_before: RepairCounts,
    /// The number of the journal entry that began the phase.
    first_entry: u64,
}

/// The last request of a phase that counts towards a share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LastCase {
    /// The time at which it ended.
    pub at: Instant,
    /// The number of the phase's requests or reads by then.
    pub whole: u64,
}

/// The latest phases, oldest first. There is always at least one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Phases {
    pub(crate) list: Vec<Phase>,
    /// The latencies of each phase but the last. Checkpoints share them.
    pub(crate) past_latencies: Vec<Arc<Latencies>>,
    pub(crate) latencies: Latencies,
    /// The ages of each phase's stale reads, in place of the latencies of its reads.
    pub(crate) ages: Vec<Arc<Latencies>>,
    /// The latencies of all requests, including those that straddle a change.
    pub(crate) series: LatencySeries,
    pub(crate) recent: RecentOutcomes,
    /// The counters of the mechanisms when the present phase began.
    pub(crate) counters_before: Mechanisms,
    pub(crate) last_failure: Instant,
    pub(crate) last_stale_read: Instant,
    open: HashTable<RequestId, OpenRequest>,
}

#[derive(Clone, Copy, Debug)]
struct OpenRequest {
    began: Instant,
    entry_number: u64,
    operation: Operation,
}

impl Phases {
    /// Begins a phase if an intervention, which the metrics have read, changes the members or the workload.
    pub(crate) fn on_intervention(&mut self, entry: &Entry, checker: &RunChecker) {
        let metrics = &checker.metrics;
        let is_change =
            Transition::of(entry).is_some_and(|change| metrics.faults.concerns_members(change));
        if is_change && self.list.last().is_some_and(|phase| entry.at > phase.from) {
            if self.list.len() == MAX_PHASES {
                self.list.remove(0);
                self.past_latencies.remove(0);
                self.ages.remove(0);
            }
            let end = metrics.before_change(entry.at);
            self.list.push(Phase {
                from: entry.at,
                first_entry: entry.number,
                backlog_before: end.backlog,
                rare_before: end.rare,
                oldest_pending_before: metrics
                    .monitor
                    .gauges()
                    .oldest_pending
                    .map(Instant::from_us),
                repairs_before: RepairCounts::sum(&metrics.node_meter.current.totals),
                ..Phase::default()
            });
            self.recent = RecentOutcomes::new(entry.at);
            self.counters_before.clone_from(checker.summary.mechanisms());
            self.ages.push(Arc::default());
            self.past_latencies.push(Arc::new(std::mem::take(&mut self.latencies)));
        }
        self.count_faults(&metrics.faults);
    }

    /// Notes the faults of the present phase. They also change when a node drops out of the ring.
    pub(crate) fn count_faults(&mut self, faults: &ActiveFaults) {
        let Some(phase) = self.list.last_mut() else { unreachable!("a run begins with a phase") };
        phase.faults = faults.list().len();
    }

    /// Counts the request that ends with an entry, which the metrics have read. `reads_without_write` has the failed
    /// reads whose clients would have written next.
    pub(crate) fn on_return(
        &mut self,
        entry: &Entry,
        checker: &RunChecker,
        reads_without_write: &[RequestId],
    ) {
        let EntryKind::Returned { request, outcome } = &entry.kind else { return };
        let Some(open) = self.open.swap_remove(request) else { return };
        let anomalies = checker.anomalies.for_request(*request);
        self.count(entry.at, open, outcome, anomalies);
        if self.list.last().is_some_and(|phase| phase.first_entry <= open.entry_number) {
            let failed = u64::from(!outcome.is_ok());
            let outcomes = if open.operation == Operation::Get {
                let untried = u64::from(failed > 0 && reads_without_write.contains(request));
                Outcomes {
                    reads: 1,
                    failed_reads: failed,
                    stale_reads: anomalies.iter().any(Anomaly::is_stale).into(),
                    writes: untried,
                    failed_writes: 0,
                    untried_writes: untried,
                }
            } else {
                Outcomes { writes: 1, failed_writes: failed, ..Outcomes::default() }
            };
            let ended = checker.metrics.node_meter.last_ended;
            self.recent.record(entry.at, ended.and_then(|ended| ended.coordinator), outcomes);
        }
    }

    /// Counts a request that has ended.
    fn count(
        &mut self,
        at: Instant,
        request: OpenRequest,
        outcome: &Outcome,
        anomalies: &[Anomaly],
    ) {
        let age = anomalies.iter().find_map(Anomaly::age);
        let end = request_end(request.operation, at.since(request.began), outcome);
        self.series.record(at.as_us(), end);
        if end.has_failed {
            self.last_failure = at;
        } else if age.is_some() {
            self.last_stale_read = at;
        }
        let first = self.list.iter().rposition(|phase| phase.first_entry <= request.entry_number);
        let touched = first.unwrap_or(0)..self.list.len();
        let straddles = touched.len() > 1;
        if straddles && !end.has_failed {
            return;
        }
        let index = touched.rev().max_by_key(|index| self.list[*index].faults).unwrap_or(0);
        self.past_latencies.get_mut(index).map_or(&mut self.latencies, Arc::make_mut).record(end);
        let phase = &mut self.list[index];
        phase.requests += 1;
        if end.has_failed {
            phase.failed += 1;
            phase.last_failed = LastCase { at, whole: phase.requests };
        }
        match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                phase.reads += 1;
                if siblings.len() > 1 {
                    phase.conflicts += 1;
                    phase.last_conflict = LastCase { at, whole: phase.reads };
                }
                if anomalies.contains(&Anomaly::MissedOwnWrite) {
                    phase.missed_own += 1;
                    phase.last_missed_own = LastCase { at, whole: phase.reads };
                }
            }
            _ if straddles || !end.has_failed => {}
            _ if request.operation == Operation::Get => phase.own_failed_reads += 1,
            _ => phase.own_failed_writes += 1,
        }
        if let Some(age) = age {
            let missed_at = Instant::from_us(request.began.as_us().saturating_sub(age.as_us()));
            phase.stale += 1;
            phase.worst_age = phase.worst_age.max(age);
            Arc::make_mut(&mut self.ages[index])
                .record(RequestEnd { latency_us: age.as_us(), ..end });
            phase.last_stale = LastCase { at, whole: phase.reads };
            phase.stale_since = phase.stale_since.max(missed_at);
        }
    }
}

impl Observer for Phases {
    fn begin(_: &Cluster) -> Self {
        Self { list: vec![Phase::default()], ages: vec![Arc::default()], ..Self::default() }
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        let Some(phase) = self.list.last_mut() else { unreachable!("a run begins with a phase") };
        if let EntryKind::Invoked { request, operation, .. } = entry.kind {
            phase.has_traffic |= !ClientId::of(request).is_user();
            let open = OpenRequest { began: entry.at, entry_number: entry.number, operation };
            self.open.insert(request, open);
        }
    }
}
