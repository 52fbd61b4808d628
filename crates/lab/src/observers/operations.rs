//! The journal entries of the user's operations.

use ringside_sorted::SortedMap;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind};
use ringside_store::RequestId;

use super::{Anomalies, Observer};

/// The number of operations that are kept, and of entries of each. An operation on a hundred replicas has
/// about six hundred.
pub(super) const MAX_OPERATIONS: usize = 64;
const MAX_ENTRIES: usize = 2_000;

/// The journal entries of the user's latest operations. The journal itself keeps a fixed number of entries,
/// and a fast load would replace within a second those that a class is still discussing.
#[derive(Clone, Debug, Default)]
pub(crate) struct UserOperations {
    entries: SortedMap<RequestId, Vec<Entry>>,
    /// The operations in the order of their beginnings.
    order: Vec<RequestId>,
}

impl Observer for UserOperations {
    const READS_MESSAGES: bool = true;

    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        let begins = matches!(entry.kind, EntryKind::Invoked { .. });
        if !begins && self.order.is_empty() {
            return;
        }
        let Some(request) = entry.kind.request() else { return };
        if !ClientId::of(request).is_user() {
            return;
        }
        if begins {
            if self.order.len() == MAX_OPERATIONS {
                self.entries.remove(&self.order.remove(0));
            }
            self.order.push(request);
            self.entries.insert(request, Vec::new());
        }
        if let Some(entries) = self.entries.get_mut(&request)
            && entries.len() < MAX_ENTRIES
        {
            entries.push(entry.clone());
        }
    }
}

impl UserOperations {
    /// Returns the entries of an operation, or `None` if they are not kept.
    pub(crate) fn get(&self, request: RequestId) -> Option<&[Entry]> {
        self.entries.get(&request).map(Vec::as_slice)
    }

    /// Returns the previous and the next operation of the user.
    pub(crate) fn neighbours(&self, request: RequestId) -> [Option<RequestId>; 2] {
        let Some(position) = self.order.iter().position(|other| *other == request) else {
            return [None; 2];
        };
        let before = position.checked_sub(1).and_then(|before| self.order.get(before));
        [before.copied(), self.order.get(position + 1).copied()]
    }

    /// Returns the last operation of the user.
    pub(crate) fn last(&self) -> Option<RequestId> {
        self.order.last().copied()
    }
}
