//! The phases of a run: the requests between one change of the cluster or the workload and the next.

use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Intervention};
use ringside_staleness::{Latencies, LatencySeries};
use ringside_store::{HashTable, Instant, Operation, RequestId};

use super::marks::mark_for_entry;
use super::metrics::request_end;
use super::{Anomalies, Anomaly, Observer};

/// The number of the latest phases that are kept. Chaos at its highest rate begins 120 in a minute.
const MAX_PHASES: usize = 200;

/// The requests that began and ended between two changes. A request that straddles a change shows neither side of it.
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
    /// The number of reads that were answered.
    pub reads: u64,
    /// The number of these that were stale.
    pub stale: u64,
    /// Every stale read has missed a write that was acknowledged by this time.
    pub stale_since: Instant,
}

/// The latest phases, oldest first. There is always at least one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Phases {
    pub(crate) list: Vec<Phase>,
    /// The latencies of each phase but the last. Checkpoints share them.
    pub(crate) past_latencies: Vec<Arc<Latencies>>,
    pub(crate) latencies: Latencies,
    /// The latencies of all requests, including those that straddle a change.
    pub(crate) series: LatencySeries,
    /// The number of the journal entry that began the last phase.
    first_entry: u64,
    open: HashTable<RequestId, OpenRequest>,
}

#[derive(Clone, Copy, Debug)]
struct OpenRequest {
    began: Instant,
    entry_number: u64,
    operation: Operation,
}

/// Whether an entry changes the cluster or the workload.
pub(crate) fn begins_phase(entry: &Entry) -> bool {
    let EntryKind::Intervention(change) = &entry.kind else { return false };
    matches!(change, Intervention::Load(_)) || mark_for_entry(entry).is_some()
}

impl Observer for Phases {
    fn begin(_: &Cluster) -> Self {
        Self { list: vec![Phase::default()], ..Self::default() }
    }

    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies) {
        let Some(phase) = self.list.last_mut() else { unreachable!("a run begins with a phase") };
        match &entry.kind {
            EntryKind::Invoked { request, operation, .. } => {
                phase.has_traffic |= !ClientId::of(*request).is_user();
                self.open.insert(
                    *request,
                    OpenRequest {
                        began: entry.at,
                        entry_number: entry.number,
                        operation: *operation,
                    },
                );
            }
            EntryKind::Returned { request, outcome }
                if let Some(OpenRequest { began, entry_number, operation }) =
                    self.open.swap_remove(request) =>
            {
                let end = request_end(operation, entry.at.since(began), outcome);
                self.series.record(entry.at.as_us(), end);
                if entry_number < self.first_entry {
                    return;
                }
                self.latencies.record(end);
                phase.requests += 1;
                phase.failed += u64::from(!outcome.is_ok());
                phase.reads += u64::from(outcome.is_ok() && operation == Operation::Get);
                for anomaly in anomalies.for_request(*request) {
                    if let Anomaly::Stale { age, .. } = anomaly {
                        phase.stale += 1;
                        phase.stale_since = phase
                            .stale_since
                            .max(Instant::from_us(began.as_us().saturating_sub(age.as_us())));
                    }
                }
            }
            _ if entry.at > phase.from && begins_phase(entry) => {
                if self.list.len() == MAX_PHASES {
                    self.list.remove(0);
                    self.past_latencies.remove(0);
                }
                self.list.push(Phase { from: entry.at, ..Phase::default() });
                self.past_latencies.push(Arc::new(std::mem::take(&mut self.latencies)));
                self.first_entry = entry.number;
            }
            _ => {}
        }
    }
}
