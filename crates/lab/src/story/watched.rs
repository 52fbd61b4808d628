//! The operations of a run that conditions refer to.

use ringside_sim::{ClientId, Entry, EntryKind};
use ringside_sorted::SortedMap;
use ringside_store::{Instant, NodeId, Operation, RequestId};

/// An operation as a condition sees it.
#[derive(Clone, Debug)]
pub struct WatchedOperation {
    /// The kind of operation.
    pub operation: Operation,
    /// The key.
    pub key: String,
    /// The value of a put.
    pub value: Option<String>,
}

impl WatchedOperation {
    /// Returns the operation that begins with an entry, if one does.
    pub fn begun_by(entry: &Entry) -> Option<(RequestId, Self)> {
        let EntryKind::Invoked { request, operation, key, value, .. } = &entry.kind else {
            return None;
        };
        let value = value.as_ref().map(|value| value.as_str().to_owned());
        Some((*request, Self { operation: *operation, key: key.name().to_owned(), value }))
    }

    /// Whether it is a get of a key through a node, each if given.
    pub fn is_get_of(
        &self,
        request: RequestId,
        key: Option<&str>,
        through: Option<NodeId>,
    ) -> bool {
        self.operation == Operation::Get
            && key.is_none_or(|key| key == self.key)
            && through.is_none_or(|node| ClientId::of(request).node() == Some(node))
    }
}

/// The operations of a run, noted from its journal.
#[derive(Debug, Default)]
pub struct WatchedOperations {
    /// The clients' operations.
    seen: SortedMap<RequestId, WatchedOperation>,
    /// The time at which each operation and background task was first seen.
    begun: SortedMap<RequestId, Instant>,
}

impl WatchedOperations {
    /// Returns an operation, or `None` if there is none or it belongs to no client.
    pub fn get(&self, request: Option<RequestId>) -> Option<&WatchedOperation> {
        self.seen.get(&request?)
    }

    /// Returns the time at which an operation or background task was first seen.
    pub fn start_time(&self, request: RequestId) -> Option<Instant> {
        self.begun.get(&request).copied()
    }

    /// Notes the beginning of an operation, and returns the operation or background task of an entry.
    pub fn observe(&mut self, entry: &Entry) -> Option<RequestId> {
        if let Some((request, operation)) = WatchedOperation::begun_by(entry) {
            self.seen.insert(request, operation);
        }
        let request = entry.kind.task();
        self.begun.entry(request?).or_insert(entry.at);
        request
    }
}
