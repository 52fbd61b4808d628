//! Anomalies: results of operations that a single server would never give.
//!
//! Other observers detect the anomalies. This module stores them by operation, and describes them.

use std::collections::VecDeque;
use std::mem::discriminant;

use ringside_language::{count, text};
use ringside_sim::ClientId;
use ringside_staleness::Read;
use ringside_store::{Duration, HashTable, Instant, RequestId};
use serde::Serialize;

use crate::format::{measured_duration, moment};
use crate::observers::{Mark, MarkKind};

/// An anomaly of one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Anomaly {
    /// The read missed writes that had been acknowledged before it began.
    Stale {
        /// The version lag: the number of missed writes.
        writes: u64,
        /// The staleness age: the time from the acknowledgement of the oldest missed write to the start of the read.
        age: Duration,
    },
    /// The read missed a version that its client had read before, which violates monotonic reads.
    /// It is serialised as `went_back`, to keep the format stable.
    #[serde(rename = "went_back")]
    BackwardRead,
    /// The read missed a version that its client had written before, which violates read-your-writes.
    MissedOwnWrite,
    /// The read returned siblings.
    Conflict {
        /// The number of versions.
        versions: u16,
    },
    /// A lost write: the write was acknowledged and then dropped, although no later write replaced it.
    Lost {
        /// The time at which the replicas converged without the write.
        at: Instant,
    },
    /// A lost update: the write was part of a read-modify-write, and a concurrent one replaced the same version.
    Overwritten {
        /// The put of the concurrent read-modify-write.
        by: RequestId,
    },
    /// The operations on the key were linearizable until this operation ended, and are not linearizable with it.
    NotLinearizable,
}

impl Anomaly {
    /// Lists the anomalies of a read, given the measurements that the `staleness` crate took of it.
    pub(crate) fn of_read(read: &Read) -> impl Iterator<Item = Self> {
        let stale = Self::Stale { writes: read.lag, age: Duration::from_us(read.age_us) };
        let sibling_count = read.branches;
        let conflict = Self::Conflict { versions: sibling_count };
        let sessions = Self::of_sessions(read.went_back, read.missed_own);
        let stale = read.is_stale().then_some(stale);
        stale.into_iter().chain(sessions).chain((sibling_count > 1).then_some(conflict))
    }

    /// Lists the violations of the two session guarantees for reads.
    pub(crate) fn of_sessions(went_back: bool, missed_own: bool) -> impl Iterator<Item = Self> {
        let backward = went_back.then_some(Self::BackwardRead);
        backward.into_iter().chain(missed_own.then_some(Self::MissedOwnWrite))
    }

    /// Whether this is a stale read.
    pub(crate) const fn is_stale(&self) -> bool {
        matches!(self, Self::Stale { .. })
    }

    /// Returns the age of a stale read.
    pub const fn age(&self) -> Option<Duration> {
        if let Self::Stale { age, .. } = self { Some(*age) } else { None }
    }

    /// Returns the kind of mark that shows this anomaly on the timeline.
    pub const fn mark_kind(self) -> MarkKind {
        match self {
            Self::Stale { .. } => MarkKind::StaleRead,
            Self::BackwardRead => MarkKind::BackwardRead,
            Self::MissedOwnWrite => MarkKind::MissedOwnWrite,
            Self::Conflict { .. } => MarkKind::Conflict,
            Self::Lost { .. } => MarkKind::LostWrite,
            Self::Overwritten { .. } => MarkKind::LostUpdate,
            Self::NotLinearizable => MarkKind::NotLinearizable,
        }
    }

    /// Describes the anomaly in a few words: `stale by 1 write, 340 ms`.
    pub fn describe(self) -> String {
        match self {
            // A read can begin at the very instant at which the missed write was acknowledged. Leave out the age then,
            // instead of showing "0 µs".
            Self::Stale { writes, age: Duration::ZERO } => {
                count!(writes, "stale by # write", "stale by # writes")
            }
            Self::Stale { writes, age } => {
                let age = measured_duration(age);
                count!(writes, "stale by # write, {age}", "stale by # writes, {age}")
            }
            Self::BackwardRead => text!("older than its client’s earlier read").to_owned(),
            Self::MissedOwnWrite => text!("missed its client’s own write").to_owned(),
            Self::Conflict { versions } => text!("conflict of {versions} versions"),
            Self::Lost { at } => {
                text!("lost: acknowledged, and dropped at {at}", at = moment(at))
            }
            Self::Overwritten { by } => {
                let ClientId(number) = ClientId::of(by);
                text!("lost: client {number} replaced the same version")
            }
            Self::NotLinearizable => text!("not linearizable").to_owned(),
        }
    }
}

/// Describes several anomalies in one line: `stale by 1 write, 340 ms; missed its client’s own write`.
pub(crate) fn describe_anomalies(anomalies: &[Anomaly]) -> String {
    anomalies.iter().map(|anomaly| anomaly.describe()).collect::<Vec<_>>().join("; ")
}

/// The maximum number of workload operations whose anomalies are kept. The journal holds fewer operations than this, so
/// every operation in the journal still has its anomalies.
const MAX_WORKLOAD_OPERATIONS: usize = 2_500;

/// The same limit for a checkpoint, which is a saved state of the run for rewinding. The limit is lower because a
/// checkpoint keeps fewer journal entries.
const MAX_WORKLOAD_OPERATIONS_AT_CHECKPOINT: usize = 150;

/// The first anomaly of a kind in a run, with the time and the journal entry at which it was found.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FirstAnomaly {
    pub(crate) at: Instant,
    /// The number of the journal entry.
    pub(crate) entry_number: u64,
    pub(crate) request: Option<RequestId>,
    pub(crate) anomaly: Anomaly,
}

/// The anomalies of a run, by operation. They are kept forever for the user's operations, but only for the latest
/// operations of the background workload.
#[derive(Clone, Debug, Default)]
pub(crate) struct Anomalies {
    by_request: HashTable<RequestId, Vec<Anomaly>>,
    /// The latest request whose end has revealed anomalies of other operations, and these operations.
    revealed: Option<(RequestId, Vec<RequestId>)>,
    /// The first anomaly of each kind.
    first_of_each_kind: Vec<FirstAnomaly>,
    /// The workload operations that have anomalies, in the order in which the anomalies were found.
    workload_requests: VecDeque<RequestId>,
}

impl Anomalies {
    /// Adds an anomaly of an operation.
    pub(crate) fn add(&mut self, request: RequestId, anomaly: Anomaly) {
        let anomalies = self.by_request.entry(request).or_default();
        let is_new_request = anomalies.is_empty();
        anomalies.push(anomaly);
        if is_new_request && !ClientId::of(request).is_user() {
            self.workload_requests.push_back(request);
            self.keep_latest(MAX_WORKLOAD_OPERATIONS);
        }
    }

    /// Records an anomaly if it is the first of its kind. `mark` is the anomaly's mark on the timeline, which
    /// supplies the time, the journal entry and the operation.
    pub(crate) fn record_if_first(&mut self, mark: &Mark, anomaly: Anomaly) {
        if self.find_first(|other| discriminant(&other) == discriminant(&anomaly)).is_none() {
            let Mark { at, entry_number, request, .. } = *mark;
            self.first_of_each_kind.push(FirstAnomaly { at, entry_number, request, anomaly });
        }
    }

    /// Returns the earliest anomaly whose kind matches a predicate.
    pub(crate) fn find_first(&self, predicate: impl Fn(Anomaly) -> bool) -> Option<&FirstAnomaly> {
        self.first_of_each_kind.iter().find(|first| predicate(first.anomaly))
    }

    /// Records that the end of the request `by` has revealed an anomaly of another operation on its key.
    pub(crate) fn reveal(&mut self, request: RequestId, by: RequestId) {
        self.revealed.take_if(|(earlier, _)| *earlier != by);
        self.revealed.get_or_insert_with(|| (by, Vec::new())).1.push(request);
    }

    /// Lists the other operations whose anomalies the request that has just ended has revealed.
    pub(crate) fn revealed_by(&self, request: RequestId) -> &[RequestId] {
        self.revealed.as_ref().filter(|(by, _)| *by == request).map_or(&[], |(_, others)| others)
    }

    /// The anomalies of an operation.
    pub(crate) fn for_request(&self, request: RequestId) -> &[Anomaly] {
        self.by_request.get(&request).map_or(&[], Vec::as_slice)
    }

    /// Whether the oracle has counted a write as lost. Nothing else may call a write lost.
    pub(crate) fn is_lost(&self, write: RequestId) -> bool {
        self.for_request(write).iter().any(|anomaly| matches!(anomaly, Anomaly::Lost { .. }))
    }

    /// Drops the anomalies that are too old to appear in a checkpoint's journal.
    pub(crate) fn trim_for_checkpoint(&mut self) {
        self.keep_latest(MAX_WORKLOAD_OPERATIONS_AT_CHECKPOINT);
    }

    /// Drops the anomalies of all but the latest `max_operations` workload operations.
    fn keep_latest(&mut self, max_operations: usize) {
        let surplus = self.workload_requests.len().saturating_sub(max_operations);
        for request in self.workload_requests.drain(..surplus) {
            self.by_request.swap_remove(&request);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_has_an_anomaly_for_each_finding() {
        let of = |read: &Read| Anomaly::of_read(read).collect::<Vec<_>>();
        assert_eq!(of(&Read { branches: 1, ..Read::default() }), []);
        let read = Read {
            lag: 1,
            age_us: 340_000,
            branches: 2,
            went_back: true,
            missed_own: true,
            ..Read::default()
        };
        let found = of(&read);
        assert_eq!(
            describe_anomalies(&found),
            "stale by 1 write, 340 ms; older than its client’s earlier read; missed its \
             client’s own write; conflict of 2 versions"
        );
        let kinds: Vec<MarkKind> = found.iter().map(|anomaly| anomaly.mark_kind()).collect();
        let sessions = [MarkKind::BackwardRead, MarkKind::MissedOwnWrite];
        assert_eq!(kinds[1..3], sessions);
        assert_eq!((kinds[0], kinds[3]), (MarkKind::StaleRead, MarkKind::Conflict));
    }

    #[test]
    fn all_user_operations_and_the_latest_workload_operations_are_kept() {
        let mut anomalies = Anomalies::default();
        let own = ClientId::USER.request(0);
        anomalies.add(own, Anomaly::BackwardRead);
        let workload_request = |ordinal: usize| ClientId(1).request(ordinal as u64);
        for ordinal in 0..=MAX_WORKLOAD_OPERATIONS {
            anomalies.add(workload_request(ordinal), Anomaly::BackwardRead);
            anomalies.add(workload_request(ordinal), Anomaly::MissedOwnWrite);
        }
        assert_eq!(
            [
                anomalies.for_request(workload_request(0)).len(),
                anomalies.for_request(workload_request(1)).len()
            ],
            [0, 2]
        );
        anomalies.trim_for_checkpoint();
        assert_eq!(anomalies.for_request(own), [Anomaly::BackwardRead]);
        assert_eq!(anomalies.by_request.len(), 1 + MAX_WORKLOAD_OPERATIONS_AT_CHECKPOINT);
        assert_eq!(anomalies.for_request(workload_request(MAX_WORKLOAD_OPERATIONS)).len(), 2);
    }
}
