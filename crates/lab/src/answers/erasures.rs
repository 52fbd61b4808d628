//! The moments at which nodes lose what they had stored: a wipe, or the end of a tombstone's lifetime.

use std::collections::BTreeMap;

use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::{Event, Key, NodeId, Operation};

use crate::observers::OperationRecord;

/// The way in which a node has lost a write that it had stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Erasure {
    Wipe,
    DroppedTombstone,
}

/// The erasures of a run, each as a node and the number of a journal entry, oldest first.
#[derive(Debug, Default)]
pub(super) struct Erasures {
    wipes: Vec<(NodeId, u64)>,
    /// The dropped tombstones of each key that the user has deleted.
    dropped_tombstones: BTreeMap<Key, Vec<(NodeId, u64)>>,
}

impl Erasures {
    pub(super) fn observe(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Intervention(Intervention::Wipe(node)) => {
                self.wipes.push((*node, entry.number));
            }
            EntryKind::Invoked { request, operation: Operation::Delete, key, .. }
                if ClientId::of(*request).is_user() =>
            {
                self.dropped_tombstones.entry(key.clone()).or_default();
            }
            EntryKind::Node { node, event: Event::TombstoneCollected { key, .. } } => {
                if let Some(dropped) = self.dropped_tombstones.get_mut(key) {
                    dropped.push((*node, entry.number));
                }
            }
            _ => {}
        }
    }

    /// Returns how `node` lost `write` before the entry `before_entry`, or `None` if the node never stored the write or
    /// has kept it.
    pub(super) fn of(
        &self,
        write: &OperationRecord,
        node: NodeId,
        before_entry: u64,
    ) -> Option<Erasure> {
        let stored = write.stored.iter().rfind(|stored| {
            stored.node == node && !stored.is_hint && stored.time.number < before_entry
        })?;
        let has_erased = |erasures: &[(NodeId, u64)]| {
            let meanwhile = stored.time.number..before_entry;
            erasures.iter().any(|(other, number)| *other == node && meanwhile.contains(number))
        };
        if has_erased(&self.wipes) {
            return Some(Erasure::Wipe);
        }
        let dropped = self.dropped_tombstones.get(&write.key)?;
        (write.operation == Operation::Delete && has_erased(dropped))
            .then_some(Erasure::DroppedTombstone)
    }
}
