//! Operations in progress.

use ringside_sorted::HashTable;

use super::StoreModel;
use super::session::SessionState;
use super::write_history::NewestWrite;
use crate::OperationKind;

/// An operation in progress, with the state that a read's answer will be checked against.
#[derive(Clone, Debug)]
pub(super) struct OpenOperation<S: StoreModel> {
    pub(super) key_index: u32,
    pub(super) client: S::Client,
    /// The slot of the session of `client` and `key` when the operation began.
    pub(super) session_slot: u32,
    pub(super) kind: OperationKind,
    /// The instant at which its client invoked it.
    pub(super) start: u64,
    /// The sequence number of its invocation. Sequence numbers order events that happen at the same instant.
    pub(super) sequence: u64,
    /// The instant at which a coordinator accepted it.
    pub(super) coordinated_at: Option<u64>,
    /// The instant at which it met its quorum, and the number of replicas that lagged then.
    pub(super) committed: Option<(u64, u16)>,
    /// The newest write that had been acknowledged when it began.
    pub(super) newest_write: Option<NewestWrite<S::Write>>,
    /// The state of its client's session when it began.
    pub(super) session_at_start: SessionState<S>,
    /// Whether it is a write that leaves no value in the end: a delete, or a value that expires.
    pub(super) vanishes: bool,
}

/// The operations in progress.
#[derive(Clone, Debug)]
pub(super) struct OpenOperations<S: StoreModel> {
    by_request: HashTable<u64, OpenOperation<S>>,
    /// The last sequence number that was handed out.
    last_sequence: u64,
}

impl<S: StoreModel> OpenOperations<S> {
    pub(super) fn new() -> Self {
        Self { by_request: HashTable::default(), last_sequence: 0 }
    }

    /// Returns the sequence number for an event that happens now.
    pub(super) const fn next_sequence(&mut self) -> u64 {
        self.last_sequence += 1;
        self.last_sequence
    }

    /// Adds an operation, replacing any earlier operation with the same request.
    pub(super) fn insert(&mut self, request: S::Request, operation: OpenOperation<S>) {
        self.by_request.insert(request.into(), operation);
    }

    /// Returns the operation of a request, or `None` if it is not in progress.
    pub(super) fn get_mut(&mut self, request: S::Request) -> Option<&mut OpenOperation<S>> {
        self.by_request.get_mut(&request.into())
    }

    /// Removes and returns the operation of a request, or `None` if it is not in progress.
    pub(super) fn remove(&mut self, request: S::Request) -> Option<OpenOperation<S>> {
        self.by_request.swap_remove(&request.into())
    }
}
