//! Marks: notable events in a run, which the timeline shows.

use ringside_language::text;
use ringside_sim::{Entry, EntryKind};
use ringside_store::{Instant, RequestId};
use serde::Serialize;

use super::metrics::{FoundAnomaly, MetricsObserver};
use super::{Anomalies, Anomaly};
use crate::faults::{Aspect, Transition};

/// The number of recent marks that [`MarkLog`] always keeps. When the log grows beyond twice this number, it drops the
/// older marks.
const KEPT_MARKS: usize = 10_000;

/// A notable event in a run. Most marks belong to a journal entry. An SLO alert has no entry, because SLOs are
/// evaluated outside the cluster, each time a full second of virtual time has passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Mark {
    /// The virtual time of the event.
    pub at: Instant,
    /// The number of the journal entry. For an alert, this is the last entry before the alert.
    #[serde(rename = "number")]
    pub entry_number: u64,
    /// The kind of the mark.
    pub kind: MarkKind,
    /// The operation that the mark is about, if any.
    pub request: Option<RequestId>,
}

/// The kind of a mark. Some variants are serialized under other names, to keep the output format stable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum MarkKind {
    /// The cluster was changed from outside, by a command or by chaos, the random fault injector.
    Fault,
    /// A read that missed the newest write that had been acknowledged before it began.
    StaleRead,
    /// A read that missed a version that its client had read before.
    BackwardRead,
    /// A read that missed a version that its client had written before.
    #[serde(rename = "missed_write")]
    MissedOwnWrite,
    /// A read that returned siblings.
    Conflict,
    /// A lost write: a write that was acknowledged and then dropped. Despite its serialized name, it is not the same as
    /// [`Self::LostUpdate`].
    #[serde(rename = "lost_update")]
    LostWrite,
    /// An operation that got no quorum or no answer.
    #[serde(rename = "failure")]
    FailedOperation,
    /// An SLO alert began or ended.
    Alert,
    /// The operation whose result made a key's history non-linearizable. Only some keys are checked for linearizability,
    /// and only those keys get this mark.
    NotLinearizable,
    /// A lost update: two read-modify-writes replaced the same version, and the marked operation's write was
    /// overwritten.
    #[serde(rename = "overwritten")]
    LostUpdate,
}

impl MarkKind {
    /// All kinds, in the order in which lists show them.
    pub const ALL: [Self; 10] = [
        Self::Fault,
        Self::StaleRead,
        Self::BackwardRead,
        Self::MissedOwnWrite,
        Self::Conflict,
        Self::LostWrite,
        Self::LostUpdate,
        Self::FailedOperation,
        Self::Alert,
        Self::NotLinearizable,
    ];

    /// Returns the name of the kind.
    pub fn name(self) -> &'static str {
        match self {
            Self::Fault => text!("fault"),
            Self::StaleRead => text!("stale read"),
            Self::BackwardRead => text!("backward read"),
            Self::MissedOwnWrite => text!("missed own write"),
            Self::Conflict => text!("conflict"),
            Self::LostWrite => text!("lost write"),
            Self::LostUpdate => text!("lost update"),
            Self::FailedOperation => text!("failed operation"),
            Self::Alert => text!("alert"),
            Self::NotLinearizable => text!("non-linearizable answer"),
        }
    }
}

impl Mark {
    /// Whether the mark has no journal entry of its own. To jump to such a mark, use its time and not its entry number.
    pub fn is_between_entries(&self) -> bool {
        self.kind == MarkKind::Alert
    }

    /// Whether the mark is still in the future for a run that is at `now` and has written `entries_written` entries.
    pub(crate) fn is_ahead_of(&self, now: Instant, entries_written: u64) -> bool {
        self.at > now || (self.entry_number >= entries_written && !self.is_between_entries())
    }
}

/// The marks that were found since the last call of [`MarkLog::take`], oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct MarkLog(Vec<Mark>);

impl MarkLog {
    /// Removes and returns the marks.
    pub(crate) fn take(&mut self) -> Vec<Mark> {
        std::mem::take(&mut self.0)
    }

    /// Adds a mark if the entry is a fault or a failed operation.
    pub(crate) fn observe(&mut self, entry: &Entry) {
        if let Some(mark) = mark_for_entry(entry) {
            self.push(mark);
        }
    }

    /// Takes the new alerts and anomalies from `metrics`, and adds a mark for each. Also stores each anomaly in
    /// `anomalies`.
    ///
    /// `entry_number` is the number of the latest journal entry. `ended_request` is the operation that ended with that
    /// entry, if any. An anomaly that names no operation belongs to `ended_request`.
    pub(crate) fn collect_alerts_and_anomalies(
        &mut self,
        metrics: &mut MetricsObserver,
        anomalies: &mut Anomalies,
        entry_number: u64,
        ended_request: Option<RequestId>,
    ) {
        let alert_mark = |at| Mark { at, entry_number, kind: MarkKind::Alert, request: None };
        metrics.take_alert_times().into_iter().map(alert_mark).for_each(|mark| self.push(mark));
        for FoundAnomaly { at, request, anomaly } in metrics.take_anomalies() {
            if let Some((request, by)) = request.zip(ended_request)
                && matches!(anomaly, Anomaly::BackwardRead | Anomaly::MissedOwnWrite)
            {
                anomalies.reveal(request, by);
            }
            let request = request.or(ended_request);
            if let Some(request) = request {
                anomalies.add(request, anomaly);
            }
            let mark = Mark { at, entry_number, kind: anomaly.mark_kind(), request };
            anomalies.record_if_first(&mark, anomaly);
            self.push(mark);
        }
    }

    fn push(&mut self, mark: Mark) {
        self.0.push(mark);
        // Bound the memory, in case the caller never takes the marks.
        if self.0.len() > 2 * KEPT_MARKS {
            self.0.drain(..self.0.len() - KEPT_MARKS);
        }
    }
}

/// Returns the mark for a fault or a failed operation, or `None` for any other entry.
pub(super) fn mark_for_entry(entry: &Entry) -> Option<Mark> {
    let (kind, request) = match &entry.kind {
        EntryKind::Intervention(_)
            if Transition::of(entry)? != Transition::Change(Aspect::Workload) =>
        {
            (MarkKind::Fault, None)
        }
        EntryKind::Returned { request, outcome } if !outcome.is_ok() => {
            (MarkKind::FailedOperation, Some(*request))
        }
        _ => return None,
    };
    Some(Mark { at: entry.at, entry_number: entry.number, kind, request })
}

#[cfg(test)]
mod tests {
    use ringside_sim::{ClientId, Outcome};

    use super::*;

    #[test]
    fn marks_that_nobody_takes_are_bounded() {
        let mut log = MarkLog::default();
        for number in 0..5 * KEPT_MARKS as u64 {
            let request = ClientId(1).request(number);
            let outcome = Outcome::Silence;
            let at = Instant::from_us(number);
            let kind = EntryKind::Returned { request, outcome };
            log.observe(&Entry { number, at, kind });
            assert!(log.0.len() <= 2 * KEPT_MARKS);
        }
        assert_eq!(
            log.take().last().map(|mark| mark.entry_number),
            Some(5 * KEPT_MARKS as u64 - 1)
        );
    }
}
