//! Finds a *case*: one request or key that stands behind a figure, such as one of the 12% of requests that fail.

use ringside_sim::{ClientId, EntryKind};
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Event, Instant, Key, NodeId, Operation, RequestId};

use super::{Mark, MarkKind, Timeline};
use crate::analysis::fault_history::faults_at;
use crate::frame::FULL_TURN;
use crate::observers::Anomaly;
use crate::observers::OperationRecord;
use crate::views::staleness::key_history::status_of;
use crate::views::versions::lineage;

/// The number of read conflicts, and of unread ones, among which a simple one is sought.
const CONFLICT_CANDIDATES: usize = 20;
/// The number of keys that each snapshot may search for a conflict.
const QUICKLY_SEARCHED_KEYS: usize = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CaseKind {
    FailedRequest,
    /// A key that has siblings now.
    Conflict,
    StaleRead,
}

impl CaseKind {
    pub const ALL: [Self; 3] = [Self::FailedRequest, Self::Conflict, Self::StaleRead];

    const fn mark_kind(self) -> MarkKind {
        match self {
            Self::FailedRequest => MarkKind::FailedOperation,
            Self::Conflict => MarkKind::Conflict,
            Self::StaleRead => MarkKind::StaleRead,
        }
    }
}

/// The requests that a figure counts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Among {
    All,
    /// Those that ended between two times, in milliseconds.
    Period([f64; 2]),
    /// Those of the present phase that meet all given conditions.
    Phase {
        /// The stretch of the ring in which the key lies.
        turns: Option<[f64; 2]>,
        /// The first and the last side on which the coordinator may stand.
        sides: Option<[usize; 2]>,
        is_read: Option<bool>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    pub key: String,
    /// The request. A conflict has none, because it is a state of the replicas.
    pub request: Option<RequestId>,
}

impl Case {
    fn of(record: &OperationRecord) -> Self {
        Self { key: record.key.name().to_owned(), request: Some(record.request) }
    }
}

impl Timeline {
    /// Lists the marks of the stale reads up to the present, the latest first.
    pub fn stale_reads(&self) -> impl Iterator<Item = &Mark> {
        self.marks().rev().filter(|mark| {
            mark.kind == MarkKind::StaleRead && mark.entry_number < self.lab.entries_written()
        })
    }

    /// Whether [`Self::find_case`] finds one among all requests. In a large store, it may miss a conflict that nobody reads.
    pub fn has_case(&self, kind: CaseKind) -> bool {
        match kind {
            CaseKind::StaleRead => {
                self.lab.traffic_phase().is_some_and(|phase| phase.stale > 0)
                    && self.stale_reads().next().is_some()
            }
            _ if self.recent_cases(kind, Among::All).next().is_some() => true,
            CaseKind::FailedRequest => false,
            CaseKind::Conflict => {
                let mut statuses =
                    self.lab.checker.metrics.key_statuses().take(QUICKLY_SEARCHED_KEYS);
                statuses.any(|status| status.has_siblings())
            }
        }
    }

    /// Returns a recent case. Only a stale read can be older than the journal, because "One write" replays it.
    pub fn find_case(&self, kind: CaseKind, among: Among) -> Option<Case> {
        match (kind, among) {
            (CaseKind::StaleRead, Among::All) => {
                self.case_of_stale_read(self.recent_stale_read()?.request?)
            }
            (CaseKind::StaleRead, Among::Period([from_ms, to_ms])) => {
                let reads =
                    self.stale_reads().filter(|mark| (from_ms..to_ms).contains(&mark.at.as_ms()));
                let read = reads.min_by_key(|mark| self.missed_writes(mark.request))?;
                self.case_of_stale_read(read.request?)
            }
            (CaseKind::StaleRead, _) => {
                let reads = self.recent_cases(kind, among);
                reads.min_by_key(|record| self.missed_writes(Some(record.request))).map(Case::of)
            }
            (CaseKind::Conflict, _) => self.find_conflict(among),
            _ => {
                // A request that no node has accepted has no votes to show.
                let mut cases = self.recent_cases(kind, among);
                let with_votes = cases.find(|record| self.coordinator_of(record).is_some());
                with_votes.or_else(|| self.recent_cases(kind, among).next()).map(Case::of)
            }
        }
    }

    /// Returns the traffic's latest request that has ended. It prefers one of a stored key, which every view can show.
    pub fn latest_request(&self) -> Option<Case> {
        let records = self.lab.observers.operation_log.records().iter().rev();
        let since = self.journal_start();
        let mut ended = records.filter(|record| {
            record.returned.is_some()
                && !ClientId::of(record.request).is_user()
                && Some(record.invoked.at) > since
        });
        let is_stored = |key: &Key| status_of(&self.lab, key).is_some_and(|key| key.is_held());
        ended.clone().find(|record| is_stored(&record.key)).or_else(|| ended.next()).map(Case::of)
    }

    /// Whether a request of a key has begun in the present phase, as far as the log reaches back.
    pub fn has_recent_request(&self, key: &str) -> bool {
        let records = self.lab.observers.operation_log.records().iter().rev();
        let mut recent = records.take_while(|record| self.is_of_present_phase(record));
        recent.any(|record| record.key.name() == key)
    }

    /// Returns the case of a stale read, even if the logs have dropped that read.
    pub fn case_of_stale_read(&self, request: RequestId) -> Option<Case> {
        Some(Case { key: self.key_of_stale_read(request)?, request: Some(request) })
    }

    /// Returns a stale read of the present phase. It prefers one whose window has had the time to close, and among
    /// those one that has missed few writes.
    fn recent_stale_read(&self) -> Option<&Mark> {
        let phase = self.lab.traffic_phase().filter(|phase| phase.stale > 0)?;
        let timeout = self.lab.scenario().cluster.request_timeout;
        let of_phase = self.stale_reads().take_while(|mark| mark.at > phase.from + timeout);
        let closed = of_phase.filter(|mark| mark.at + timeout <= self.lab.now());
        let simplest = closed.min_by_key(|mark| self.missed_writes(mark.request));
        simplest.or_else(|| self.stale_reads().next())
    }

    /// Counts the writes that a stale read has missed. A read whose count is no longer kept comes last.
    fn missed_writes(&self, read: Option<RequestId>) -> u64 {
        let anomalies = read.map_or(&[][..], |read| self.lab.checker.anomalies.for_request(read));
        let lag = anomalies.iter().find_map(|anomaly| match anomaly {
            Anomaly::Stale { writes, .. } => Some(*writes),
            _ => None,
        });
        lag.unwrap_or(u64::MAX)
    }

    /// Prefers a key that was written on two sides of a partition, and then one with two siblings, whose clocks are the
    /// easiest to compare.
    fn find_conflict(&self, among: Among) -> Option<Case> {
        let read = self.recent_cases(CaseKind::Conflict, among).map(|record| &record.key);
        let statuses = self.lab.checker.metrics.key_statuses().filter(|_| among == Among::All);
        let unread = statuses.filter(KeyStatus::has_siblings).map(|status| status.key());
        let mut keys: Vec<&Key> = Vec::new();
        for key in read {
            if keys.len() == CONFLICT_CANDIDATES {
                break;
            } else if !keys.contains(&key) {
                keys.push(key);
            }
        }
        let key = keys.into_iter().chain(unread.take(CONFLICT_CANDIDATES)).min_by_key(|key| {
            let lineage = lineage(&self.lab, key.name());
            let writer = |index: &usize| lineage.versions[*index].writer.as_ref();
            let writers: Vec<_> = lineage.current.iter().filter_map(writer).collect();
            let crosses_partition = writers.iter().any(|one| {
                let faults = faults_at(&self.lab, one.at);
                faults.cuts().any(|(from, to)| {
                    from == one.node && writers.iter().any(|other| other.node == to)
                })
            });
            (!crosses_partition, lineage.current.len(), writers.len() < lineage.current.len())
        })?;
        Some(Case { key: key.name().to_owned(), request: None })
    }

    /// Returns the time after which the journal is complete, or `None` if it has dropped nothing.
    fn journal_start(&self) -> Option<Instant> {
        let oldest = self.lab.journal(0..u64::MAX).next();
        oldest.filter(|entry| entry.number > 0).map(|entry| entry.at)
    }

    /// Lists the requests of a kind that the journal still has in full, the latest first.
    fn recent_cases(&self, kind: CaseKind, among: Among) -> impl Iterator<Item = &OperationRecord> {
        let since = self.journal_start();
        let marks = self.marks().rev().take_while(move |mark| Some(mark.at) > since);
        let of_kind = marks.filter(move |mark| {
            mark.kind == kind.mark_kind() && mark.entry_number < self.lab.entries_written()
        });
        let records =
            of_kind.filter_map(|mark| self.lab.observers.operation_log.get(mark.request?));
        records.filter(move |record| {
            let has_siblings =
                || status_of(&self.lab, &record.key).is_some_and(|key| key.has_siblings());
            Some(record.invoked.at) > since
                && (kind != CaseKind::Conflict || has_siblings())
                && self.is_among(record, among)
        })
    }

    fn is_of_present_phase(&self, record: &OperationRecord) -> bool {
        self.lab.phases().last().is_some_and(|phase| record.invoked.at >= phase.from)
    }

    fn is_among(&self, record: &OperationRecord, among: Among) -> bool {
        match among {
            Among::All => true,
            Among::Period([from_ms, to_ms]) => {
                let ended = record.returned.as_ref();
                ended.is_some_and(|(time, _)| (from_ms..to_ms).contains(&time.at.as_ms()))
            }
            Among::Phase { turns, sides, is_read } => {
                let turn = record.key.position() as f64 / FULL_TURN;
                let is_on = |[first, last]: [usize; 2]| {
                    let coordinator = self.coordinator_of(record);
                    let has_it =
                        |side: &Vec<NodeId>| coordinator.is_some_and(|node| side.contains(&node));
                    let side = self.lab.sides().iter().position(has_it);
                    side.is_some_and(|side| (first..=last).contains(&side))
                };
                self.is_of_present_phase(record)
                    && is_read.is_none_or(|is_read| is_read == (record.operation == Operation::Get))
                    && turns
                        .is_none_or(|[start, end]| (turn - start).rem_euclid(1.0) <= end - start)
                    && sides.is_none_or(is_on)
            }
        }
    }

    /// Returns the last node that has coordinated a request which has ended.
    fn coordinator_of(&self, record: &OperationRecord) -> Option<NodeId> {
        let (ended, _) = record.returned.as_ref()?;
        let mut entries = self.lab.journal(record.invoked.number..ended.number).rev();
        entries.find_map(|entry| match entry.kind {
            EntryKind::Node { node, event: Event::Coordinating { request, .. } }
                if request == record.request =>
            {
                Some(node)
            }
            _ => None,
        })
    }
}
