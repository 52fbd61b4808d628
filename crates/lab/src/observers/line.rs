//! The operations on the timeline: a whole run in a bounded number of columns.
//!
//! It counts operations and not seconds, because a write and the read that misses it are milliseconds apart.

use std::ops::Range;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Intervention, Outcome};
use ringside_store::{Instant, Quorum, RequestId, Response, Value};

use super::{Anomalies, Anomaly, Observer, marks};
use crate::faults::{Fault, Impact, Transition};

/// The maximum number of columns.
const MAX_COLUMNS: usize = 72;
/// The number of the latest columns that are never merged.
const UNMERGED_COLUMNS: usize = 8;
/// The maximum number of columns in a band of traffic.
const BAND_COLUMNS: usize = 3;
/// The weight of a step of the user, which is more than any number of events.
const STEP_WEIGHT: u64 = u64::MAX / 2;

/// One operation or change of the cluster, or several in a row.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Column {
    /// The time of the event that stands for the column: its last stale read, or else its last event.
    pub at: Instant,
    /// The number of that event's journal entry.
    pub entry: u64,
    /// The operation of that event, if it is one.
    pub request: Option<RequestId>,
    /// The number of operations and changes.
    pub events: u64,
    /// The number of reads that were answered.
    pub reads: u64,
    /// The number of these that were stale.
    pub stale: u64,
    /// The number of operations that failed.
    pub failed: u64,
    /// The number of acknowledged writes.
    pub writes: u64,
    /// The value of the last of them, or `None` for a delete.
    pub value: Option<Value>,
    /// The N, R and W that were set last, if any.
    pub quorum: Option<Quorum>,
    /// The last change to the cluster, if any.
    pub change: Option<ChangeKind>,
    /// Whether the column is part of a band: it has only requests of a workload, in a run in which people make requests.
    pub is_traffic: bool,
}

/// The kinds of changes that the timeline tells apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeKind {
    /// Links were cut or clogged.
    Cut,
    /// A node crashed, was wiped or was paused.
    NodeDown,
    /// A node or the network works again.
    Recovery,
    /// A node began to join.
    Join,
    /// A node began to leave, or was removed.
    Leave,
    /// Anything else, such as a setting.
    Other,
}

impl ChangeKind {
    pub(crate) fn of(transition: Transition<'_>) -> Self {
        let begins = transition.begun_fault().is_some();
        match (transition, transition.fault().map(Fault::impact)) {
            (Transition::Join(_), _) => Self::Join,
            (Transition::Leave(_) | Transition::Remove(_), _) => Self::Leave,
            (_, Some(Impact::Blocks)) if begins => Self::Cut,
            (_, Some(Impact::Stops(_))) if begins => Self::NodeDown,
            (_, Some(Impact::Blocks | Impact::Stops(_))) => Self::Recovery,
            (_, Some(Impact::Slows(_) | Impact::Impairs | Impact::Misdates) | None) => Self::Other,
        }
    }
}

impl Column {
    fn append(&mut self, later: Self) {
        if later.stale > 0 || self.stale == 0 {
            (self.at, self.entry, self.request) = (later.at, later.entry, later.request);
        }
        if later.writes > 0 {
            self.value = later.value;
        }
        self.events += later.events;
        self.is_traffic &= later.is_traffic;
        self.reads += later.reads;
        self.stale += later.stale;
        self.failed += later.failed;
        self.writes += later.writes;
        self.quorum = later.quorum.or(self.quorum);
        self.change = later.change.or(self.change);
    }
}

/// The columns of a run, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct TimelineColumns {
    pub(crate) columns: Vec<Column>,
    has_user_requests: bool,
}

impl TimelineColumns {
    /// Merges the lightest column in a range with the column before it. Bands shrink before any step of the user is lost.
    fn merge_lightest(&mut self, range: Range<usize>) {
        // This runs for every request of a replay, so each column is read only once.
        let mut earlier = &self.columns[range.start - 1];
        let mut lightest = range.start;
        let mut least_weight = u64::MAX;
        for (index, column) in (range.start..).zip(&self.columns[range]) {
            let step_weight = if earlier.is_traffic && column.is_traffic { 0 } else { STEP_WEIGHT };
            let weight = step_weight + earlier.events + column.events;
            if weight < least_weight {
                least_weight = weight;
                lightest = index;
            }
            earlier = column;
        }
        let later = self.columns.remove(lightest);
        self.columns[lightest - 1].append(later);
    }
}

impl Observer for TimelineColumns {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies) {
        let mut column =
            Column { at: entry.at, entry: entry.number, events: 1, ..Column::default() };
        match &entry.kind {
            // A write that is complete at time zero only gives a key its starting value.
            EntryKind::Returned { outcome: Outcome::Answered(Response::Stored { .. }), .. }
                if entry.at == Instant::ZERO =>
            {
                return;
            }
            EntryKind::Returned { request, outcome } => {
                column.request = Some(*request);
                let is_user = ClientId::of(*request).is_user();
                if is_user && !self.has_user_requests {
                    self.has_user_requests = true;
                    for earlier in &mut self.columns {
                        earlier.is_traffic = earlier.change.is_none();
                    }
                }
                column.is_traffic = self.has_user_requests && !is_user;
                match outcome {
                    Outcome::Answered(Response::Found { .. }) => {
                        column.reads = 1;
                        column.stale =
                            anomalies.for_request(*request).iter().any(Anomaly::is_stale).into();
                    }
                    Outcome::Answered(Response::Stored { version }) => {
                        column.writes = 1;
                        column.value.clone_from(&version.value);
                    }
                    _ => column.failed = 1,
                }
            }
            EntryKind::Intervention(
                Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
            ) => {
                column.quorum = Some(*quorum);
                column.change = Some(ChangeKind::Other);
            }
            EntryKind::Intervention(_) if marks::mark_for_entry(entry).is_some() => {
                column.change = Transition::of(entry).map(ChangeKind::of);
            }
            _ => return,
        }
        let count = self.columns.len();
        let band = self.columns.iter().rev().take_while(|column| column.is_traffic).count();
        if column.is_traffic && band >= BAND_COLUMNS {
            self.merge_lightest(count - band + 1..count);
        } else if count == MAX_COLUMNS {
            self.merge_lightest(1..MAX_COLUMNS - UNMERGED_COLUMNS);
        }
        self.columns.push(column);
    }
}
