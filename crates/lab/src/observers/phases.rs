//! The phases of a run: the requests between one change of the cluster or the workload and the next.

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Intervention};
use ringside_store::{HashTable, Instant, Operation, RequestId};

use super::marks::mark_for_entry;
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
#[derive(Clone, Debug)]
pub(crate) struct Phases {
    pub(crate) list: Vec<Phase>,
    /// The unanswered requests of the last phase, with the times at which they began.
    open: HashTable<RequestId, (Instant, Operation)>,
}

impl Observer for Phases {
    fn begin(_: &Cluster) -> Self {
        Self { list: vec![Phase::default()], open: HashTable::default() }
    }

    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies) {
        let Some(phase) = self.list.last_mut() else { unreachable!("a run begins with a phase") };
        match &entry.kind {
            EntryKind::Invoked { request, operation, .. } => {
                phase.has_traffic |= !ClientId::of(*request).is_user();
                self.open.insert(*request, (entry.at, *operation));
            }
            EntryKind::Returned { request, outcome }
                if let Some((began, operation)) = self.open.swap_remove(request) =>
            {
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
            EntryKind::Intervention(change)
                if entry.at > phase.from
                    && (matches!(change, Intervention::Load(_))
                        || mark_for_entry(entry).is_some()) =>
            {
                if self.list.len() == MAX_PHASES {
                    self.list.remove(0);
                }
                self.list.push(Phase { from: entry.at, ..Phase::default() });
                self.open = HashTable::default();
            }
            _ => {}
        }
    }
}
