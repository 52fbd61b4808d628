//! The history of the clients' operations on one key, rebuilt from the records that [`Histories`] has logged.

use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_sim::ClientId;
use ringside_store::version::{Dot, Version};
use ringside_store::{Instant, Key, Operation, RequestId, Value};

use super::record::{HistoryRecord, RecordKind};
use super::{Histories, SessionViolations};

/// The operations of clients on one key, and their outcomes.
#[derive(Debug)]
pub(crate) struct KeyHistory<'log> {
    /// The operations, in the order of their requests.
    pub(crate) operations: Vec<KeyOperation<'log>>,
    /// The starts and ends of the operations, in the order in which they happened.
    pub(crate) events: Vec<HistoryEvent>,
    /// The number of later operations on the key that were not recorded, because a size limit was reached.
    pub(crate) unrecorded_count: u64,
    /// The first read that violated monotonic reads, and the first read that violated read-your-writes.
    pub(crate) violations: SessionViolations,
}

/// The start or the end of an operation. Each variant holds the operation's index in [`KeyHistory::operations`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HistoryEvent {
    /// The client requested the operation.
    Invoked(usize),
    /// The client received the answer, or gave up.
    Returned(usize),
}

/// An operation as its client saw it, with the dot that the store assigned to a write.
#[derive(Debug)]
pub(crate) struct KeyOperation<'log> {
    pub(crate) request: RequestId,
    pub(crate) operation: Operation,
    /// The value that a put writes.
    pub(crate) value: Option<&'log Value>,
    /// The dot of a write, or `None` if it is not known.
    pub(crate) dot: Option<Dot>,
    /// Whether the written value has a time to live.
    pub(crate) has_ttl: bool,
    /// Whether, at the time of the request, the store kept only the latest version of a key instead of siblings.
    pub(crate) is_last_write_wins: bool,
    pub(crate) invoked: Instant,
    pub(crate) returned: Option<Instant>,
    /// The number of the entry in the run's journal (its list of events) that ended the operation. While the operation
    /// is in progress, this is the number of the entry that began it.
    pub(crate) entry_number: u64,
    pub(crate) result: OperationResult<'log>,
}

/// The outcome of an operation.
#[derive(Clone, Copy, Debug)]
pub(crate) enum OperationResult<'log> {
    /// The operation has not ended.
    InProgress,
    /// A read returned these versions.
    Found(Versions<'log>),
    /// A write was acknowledged with this version.
    Stored(&'log Version),
    /// The operation is a write that certainly had no effect, or a read that got no result.
    Failed,
    /// The operation is a write whose outcome the client does not know. It may take effect at any time, or never.
    Unknown,
}

/// The versions that a read returned.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Versions<'log> {
    /// One version.
    One(&'log Version),
    /// No version, or several.
    NoneOrSeveral(&'log [Arc<Version>]),
}

impl<'log> Versions<'log> {
    /// Lists the versions, tombstones included.
    pub(crate) fn iter(self) -> impl Iterator<Item = &'log Version> {
        let (one, many): (_, &[_]) = match self {
            Self::One(version) => (Some(version), &[]),
            Self::NoneOrSeveral(versions) => (None, versions),
        };
        one.into_iter().chain(many.iter().map(Arc::as_ref))
    }

    /// Lists the versions that have a value.
    pub(crate) fn live(self) -> impl Iterator<Item = &'log Version> {
        self.iter().filter(|version| !version.is_tombstone())
    }
}

impl KeyOperation<'_> {
    /// Returns the client of the operation.
    pub(crate) const fn client(&self) -> ClientId {
        ClientId::of(self.request)
    }
}

impl Histories {
    /// Decodes the history of `key` and passes it to `callback`. Returns the callback's result, or `None` if the key
    /// has no history.
    pub(crate) fn with_history<T>(
        &self,
        key: &Key,
        callback: impl FnOnce(&KeyHistory) -> T,
    ) -> Option<T> {
        let key_index = *self.key_indices.get(key)?;
        let records = self.log.of(key_index);
        let mut history = KeyHistory {
            operations: Vec::new(),
            events: Vec::new(),
            unrecorded_count: self.key_states[key_index as usize].unrecorded_count,
            violations: self.key_states[key_index as usize].violations,
        };
        let mut operation_indices = BTreeMap::new();
        let mut entry_number = 0_u64;
        for record in &records {
            // A record stores only the low 32 bits of its journal entry's number. The numbers ascend, so adding the
            // wrapped difference restores the full number.
            entry_number += u64::from(record.entry.wrapping_sub(entry_number as u32));
            history.add_record(record, entry_number, &mut operation_indices);
        }
        // The dot of a write in progress is not in the log yet, so take it from `open_operations`.
        for key_operation in &mut history.operations {
            if matches!(key_operation.result, OperationResult::InProgress) {
                key_operation.dot =
                    self.open_operations.get(&key_operation.request).and_then(|open| open.dot);
            }
        }
        Some(callback(&history))
    }
}

impl<'log> KeyHistory<'log> {
    /// Adds a record to the history. A `Requested` record starts a new operation, and any other record updates an
    /// existing operation. `operation_indices` maps each request ID to the operation's index in `self.operations`.
    fn add_record(
        &mut self,
        record: &'log HistoryRecord,
        entry_number: u64,
        operation_indices: &mut BTreeMap<RequestId, usize>,
    ) {
        let HistoryRecord { at, request, .. } = *record;
        if let RecordKind::Requested { operation, value, has_ttl, is_last_write_wins } =
            &record.kind
        {
            let index = self.operations.len();
            operation_indices.insert(request, index);
            self.events.push(HistoryEvent::Invoked(index));
            self.operations.push(KeyOperation {
                request,
                operation: *operation,
                value: value.as_ref(),
                dot: None,
                has_ttl: *has_ttl,
                is_last_write_wins: *is_last_write_wins,
                invoked: at,
                returned: None,
                entry_number,
                result: OperationResult::InProgress,
            });
            return;
        }
        let Some(&index) = operation_indices.get(&request) else { return };
        let key_operation = &mut self.operations[index];
        let result = match &record.kind {
            RecordKind::Requested { .. } => return,
            RecordKind::TtlAdded => return key_operation.has_ttl = true,
            RecordKind::DotAssigned(dot) => return key_operation.dot = Some(*dot),
            RecordKind::Found(version) => OperationResult::Found(Versions::One(version)),
            RecordKind::FoundMany(siblings) => {
                OperationResult::Found(Versions::NoneOrSeveral(siblings))
            }
            RecordKind::Stored(version) => {
                key_operation.dot = Some(version.dot);
                key_operation.has_ttl |= version.expires.is_some();
                OperationResult::Stored(version)
            }
            RecordKind::Failed => OperationResult::Failed,
            RecordKind::Unknown => OperationResult::Unknown,
        };
        (key_operation.result, key_operation.returned) = (result, Some(at));
        key_operation.entry_number = entry_number;
        self.events.push(HistoryEvent::Returned(index));
    }
}
