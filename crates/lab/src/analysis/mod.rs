//! The analysis of one operation: why it got its answer, as data without any text.
//!
//! The Ring view's caption, the "Why?" explanation, the module `answers` and the Messages view all use this analysis,
//! so they always name the same writes. The run's checker decides whether a read is stale, and this module finds the
//! operations behind that finding.
//!
//! The caption asks for an analysis in every frame. The methods in this file therefore read only the short records of
//! the key's latest operations. [`delivery`] follows single messages through the journal, for "Why?".

pub(crate) mod delivery;
pub mod fault_history;
mod surprises;
pub(crate) mod votes;

use ringside_sim::{Entry, MessageKind, Outcome};
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};
use ringside_store::{Instant, NodeId, RequestId, Value};

use crate::lab::Lab;
use crate::observers::metrics::Write;
use crate::observers::{Anomalies, Anomaly, OperationRecord, VersionRule};
pub(crate) use surprises::{Disagreement, DroppedWrite, SeenWrite, Tiebreak};

/// The number of other operations on the key that an analysis examines. It is exceeded only to reach an earlier write.
const MAX_EXAMINED_OPERATIONS: usize = 200;

/// An operation, with the other operations on its key that can explain its answer.
pub(crate) struct OperationAnalysis<'run> {
    pub(crate) operation: OperationRecord,
    /// The nodes whose answers counted towards the quorum, in the order of their answers.
    pub(crate) voters: Vec<NodeId>,
    pub(crate) anomalies: &'run [Anomaly],
    /// The anomalies of all operations.
    run_anomalies: &'run Anomalies,
    /// The latest other operations on the key that began before this operation ended, the latest first.
    pub(crate) others: Vec<&'run OperationRecord>,
    /// The time on a correct wall clock when the operation began.
    wall_time: Instant,
}

/// A write whose client has learned of its success.
#[derive(Clone, Copy)]
pub(crate) struct AcknowledgedWrite<'run> {
    pub(crate) record: &'run OperationRecord,
    pub(crate) version: &'run Version,
}

/// The reason why a write had no acknowledgement when a read returned its version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unconfirmed {
    InProgress,
    Failed,
    /// The writer gave up without any reply.
    NoReply,
}

impl<'run> OperationAnalysis<'run> {
    /// Analyses an operation from the run's operation log, or else from its journal entries. Returns `None` if the
    /// operation's beginning is no longer kept.
    pub(crate) fn of(lab: &'run Lab, request: RequestId, voters: Vec<NodeId>) -> Option<Self> {
        let log = &lab.observers.operation_log;
        let operation = log.get(request).cloned().or_else(|| rebuild_record(lab, request))?;
        Some(Self::among(lab, operation, voters, &mut log.records().iter().rev()))
    }

    /// Analyses an operation, given the records of the run's operations, the latest first.
    pub(crate) fn among(
        lab: &'run Lab,
        operation: OperationRecord,
        voters: Vec<NodeId>,
        records: &mut dyn Iterator<Item = &'run OperationRecord>,
    ) -> Self {
        let end_entry_number = operation.end_entry_number();
        let mut others = Vec::new();
        let mut has_earlier_write = false;
        for other in records {
            if other.key != operation.key
                || other.request == operation.request
                || other.invoked.number > end_entry_number
            {
                continue;
            }
            let is_earlier_write =
                other.acknowledged_version().is_some() && other.precedes(&operation);
            // Continue past the limit until an earlier write is found, so that many reads cannot hide it.
            if others.len() < MAX_EXAMINED_OPERATIONS || is_earlier_write {
                others.push(other);
            }
            has_earlier_write |= is_earlier_write;
            if others.len() >= MAX_EXAMINED_OPERATIONS && has_earlier_write {
                break;
            }
        }
        let run_anomalies = &lab.checker.anomalies;
        let anomalies = run_anomalies.for_request(operation.request);
        let wall_time = operation.invoked.at + lab.cluster().time_of_day();
        Self { operation, voters, anomalies, run_anomalies, others, wall_time }
    }

    /// Whether the analysis has reached its limit, so that it may have left out older operations on the key.
    pub(crate) const fn is_cut_short(&self) -> bool {
        self.others.len() >= MAX_EXAMINED_OPERATIONS
    }

    /// Whether the operation is a read that the checker found to be stale.
    pub(crate) fn is_stale(&self) -> bool {
        self.anomalies.iter().any(Anomaly::is_stale)
    }

    /// Whether the operation is an acknowledged write that is lost. The oracle sees only disks, so it also reports a write
    /// that a message in flight brings back.
    pub(crate) fn is_lost(&self, lab: &Lab) -> bool {
        let OperationRecord { request, key, dot, .. } = &self.operation;
        let is_held = |versions: &Siblings| dot.is_some_and(|dot| versions.contains(dot));
        self.run_anomalies.is_lost(*request)
            && !lab.cluster().nodes().any(|view| {
                !lab.cluster().is_gone(view.id) && view.disk.get(key).is_some_and(is_held)
            })
            && !lab
                .in_flight()
                .any(|flight| flight.request == *request && flight.kind == MessageKind::Write)
    }

    /// Returns the write that was acknowledged last before the operation began.
    pub(crate) fn last_write(&self) -> Option<AcknowledgedWrite<'run>> {
        self.last_write_where(&|_| true)
    }

    /// Returns the latest write that a read missed. A write is missed if it was acknowledged before the read began, but
    /// the read's result neither contains nor replaces it.
    ///
    /// A read that is not stale can still miss a write that is concurrent with its result. Such a write counts only if
    /// the read found a value or a tombstone, and the write had not been deleted, replaced or expired.
    pub(crate) fn missed_write(&self) -> Option<AcknowledgedWrite<'run>> {
        let result = self.operation.read_result()?;
        let is_stale = self.is_stale();
        self.last_write_where(&|write| {
            !self.result_includes(write.version, write.record.rule)
                && (is_stale || (!result.is_empty() && self.is_current(write)))
        })
    }

    /// Returns the missed write that explains a read. Siblings that are not stale are explained by their own writes.
    pub(crate) fn explaining_missed_write(&self) -> Option<AcknowledgedWrite<'run>> {
        let result = self.operation.read_result()?;
        let has_siblings = result.len() > 1 && result.is_live();
        self.missed_write().filter(|_| self.is_stale() || !has_siblings)
    }

    /// Returns the write from which a read that missed nothing has its result, or the latest of several.
    pub(crate) fn source_write(&self) -> Option<&'run OperationRecord> {
        let result = self.operation.read_result().filter(|_| !self.is_stale())?;
        // The state of a counter or a set has merged many writes.
        let merged = self.last_write().filter(|_| result.state().is_some());
        let unconfirmed = self.unconfirmed_write().map(|(write, _)| write);
        unconfirmed.or(merged.map(|write| write.record)).or_else(|| self.returned_writes().next())
    }

    /// Lists [`Self::missed_write`] and, before it, the other current values that the read missed.
    pub(crate) fn missed_writes(&self) -> Vec<AcknowledgedWrite<'run>> {
        let Some(latest) = self.missed_write() else { return Vec::new() };
        let mut missed = vec![latest];
        missed.extend(self.earlier_writes().filter(|write| {
            write.version.dot != latest.version.dot
                && !self.result_includes(write.version, write.record.rule)
                && self.is_current(*write)
        }));
        missed.reverse();
        missed
    }

    /// Whether a write that a read missed is a sibling of all the returned versions, and replaces none of them.
    pub(crate) fn is_sibling_of_result(&self, missed: AcknowledgedWrite<'_>) -> bool {
        // Only counters and sets have a `state`, and only registers have a `rank`. Neither kind has siblings.
        self.operation.read_result().is_some_and(|result| {
            !result.is_empty()
                && missed.version.state.is_none()
                && missed.version.rank == 0
                && !self.is_last_write_wins(missed.record.rule)
                && !result.iter().any(|version| missed.version.past.contains(version.dot))
        })
    }

    /// Returns the value of the latest acknowledged version that all the siblings of a read replace. Returns `None` if
    /// that version is a tombstone, or if a sibling has the same value, because the value would then not identify it.
    pub(crate) fn parent_value(&self) -> Option<&'run Value> {
        let siblings = self.operation.read_result().filter(|result| result.len() > 1)?;
        let parent = self.last_write_where(&|write| {
            let dot = write.version.dot;
            !siblings.contains(dot) && siblings.iter().all(|sibling| sibling.past.contains(dot))
        })?;
        let value = parent.version.value.as_ref()?;
        siblings.iter().all(|sibling| sibling.value.as_ref() != Some(value)).then_some(value)
    }

    /// Lists the writes whose versions a read returned, the latest first.
    pub(crate) fn returned_writes(&self) -> impl Iterator<Item = &'run OperationRecord> {
        let result = self.operation.read_result();
        self.others.iter().copied().filter(move |write| {
            result.zip(write.dot).is_some_and(|(result, dot)| result.contains(dot))
        })
    }

    /// Returns a write whose version a read returned, although the writer had no acknowledgement when the read ended.
    pub(crate) fn unconfirmed_write(&self) -> Option<(&'run OperationRecord, Unconfirmed)> {
        self.returned_writes().find_map(|write| match write.outcome() {
            _ if write.end_entry_number() > self.operation.end_entry_number() => {
                Some((write, Unconfirmed::InProgress))
            }
            Some(Outcome::Silence) => Some((write, Unconfirmed::NoReply)),
            _ => (!write.has_succeeded()).then_some((write, Unconfirmed::Failed)),
        })
    }

    /// Returns the result of the client's previous operation on the key, if that operation was a successful read.
    pub(crate) fn previous_read(&self) -> Option<&'run Siblings> {
        let client = self.operation.client();
        let mut earlier = self.others.iter().filter(|other| other.precedes(&self.operation));
        earlier.find(|other| other.client() == client)?.read_result()
    }

    /// Lists the writes that were acknowledged before the operation began.
    fn earlier_writes(&self) -> impl Iterator<Item = AcknowledgedWrite<'run>> {
        self.others.iter().filter_map(|&record| {
            let version = record.acknowledged_version()?;
            record.precedes(&self.operation).then_some(AcknowledgedWrite { record, version })
        })
    }

    /// Returns the write that was acknowledged last, among the earlier writes that `is_wanted` accepts.
    fn last_write_where(
        &self,
        is_wanted: &dyn Fn(AcknowledgedWrite<'run>) -> bool,
    ) -> Option<AcknowledgedWrite<'run>> {
        let mut last: Option<AcknowledgedWrite<'run>> = None;
        for write in self.earlier_writes() {
            let is_later = last.is_none_or(|last| {
                write.record.end_entry_number() > last.record.end_entry_number()
            });
            if is_later && is_wanted(write) {
                last = Some(write);
            }
        }
        last
    }

    /// Whether a write's value had not been deleted, replaced or expired when the operation began.
    fn is_current(&self, write: AcknowledgedWrite<'_>) -> bool {
        let version = write.version;
        let replaces_version = |other: AcknowledgedWrite<'_>| {
            other.version.dot != version.dot
                && self.is_or_replaces(other.version, version, write.record.rule)
        };
        !version.is_tombstone()
            && version.expires.is_none_or(|expiry| expiry > self.wall_time)
            && !self.earlier_writes().any(replaces_version)
    }

    /// Whether the result of a read contains `version`, which was made under `rule`, or a version that replaces it.
    fn result_includes(&self, version: &Version, rule: VersionRule) -> bool {
        let result = self.operation.read_result();
        result.is_some_and(|result| {
            result.iter().any(|candidate| self.is_or_replaces(candidate, version, rule))
        })
    }

    /// Whether `candidate` is or replaces `version`, which was made under `rule`. The checker uses the same relation.
    fn is_or_replaces(&self, candidate: &Version, version: &Version, rule: VersionRule) -> bool {
        Write::new(version, self.is_last_write_wins(rule)).is_replaced_by(candidate)
    }

    /// Whether either `rule` or the rule in force when this operation began is last-write-wins.
    fn is_last_write_wins(&self, rule: VersionRule) -> bool {
        rule.order == Order::LastWriteWins || self.operation.rule.order == Order::LastWriteWins
    }

    /// Returns an unconfirmed write that an earlier read has returned, and in place of which this read returns older versions.
    pub(crate) fn write_read_earlier(&self) -> Option<&'run OperationRecord> {
        let result =
            self.operation.read_result().filter(|result| !result.is_empty() && !self.is_stale())?;
        let earlier = self
            .others
            .iter()
            .filter(|other| other.precedes(&self.operation))
            .filter_map(|other| other.read_result())
            .next_back()?;
        let newer = earlier.iter().find(|version| {
            result.iter().all(|older| older.dot != version.dot && version.past.contains(older.dot))
        })?;
        self.others
            .iter()
            .copied()
            .find(|write| write.dot == Some(newer.dot) && !write.operation.is_update())
    }
}

/// Lists the journal entries of an operation that are still kept, oldest first.
pub(crate) fn entries_of(lab: &Lab, request: RequestId) -> Vec<&Entry> {
    // The entries of the user's own operations are kept even after the journal has dropped them.
    if let Some(entries) = lab.observers.user_operations.get(request) {
        return entries.iter().collect();
    }
    let first = lab.first_entry_of(request);
    lab.journal(first..u64::MAX).filter(|entry| entry.kind.request() == Some(request)).collect()
}

/// Rebuilds the record of an operation that the log has dropped, from the operation's entries.
fn rebuild_record(lab: &Lab, request: RequestId) -> Option<OperationRecord> {
    let entries = entries_of(lab, request);
    let rule = VersionRule::of(lab.cluster().settings());
    let mut record = OperationRecord::begin(entries.first()?, rule)?;
    entries.iter().for_each(|entry| record.observe(entry));
    Some(record)
}
