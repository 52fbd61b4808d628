//! The moments at which nodes lose what they had stored: a wipe, or the end of a tombstone's lifetime.

use std::collections::{BTreeMap, BTreeSet};

use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::version::{Dot, Siblings};
use ringside_store::{Event, Instant, Key, NodeId, Operation};

use crate::lab::Lab;
use crate::observers::OperationRecord;
use crate::scenario::{Command, Scenario};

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
    /// The nodes that the scenario will wipe, each with the last moment before that.
    upcoming_wipes: BTreeSet<(Instant, NodeId)>,
    /// The wipes that have erased each version. The journal does not say which versions a repair, a hint or a stream
    /// has brought to a node, so these come from the disks.
    wiped_versions: BTreeMap<(Key, Dot), Vec<(NodeId, u64)>>,
}

impl Erasures {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let wipes = scenario.events.iter().filter_map(|event| match event.command {
            Command::Wipe(node) => Some((Instant::from_us(event.at.as_us().checked_sub(1)?), node)),
            _ => None,
        });
        Self { upcoming_wipes: wipes.collect(), ..Self::default() }
    }

    /// Returns the next time at which [`Self::check`] must be called.
    pub(super) fn next_check(&self) -> Option<Instant> {
        self.upcoming_wipes.first().map(|(at, _)| *at)
    }

    /// Notes the versions of `keys` on the disks that are about to be wiped.
    pub(super) fn check<'key>(
        &mut self,
        lab: &Lab,
        now: Instant,
        keys: &(impl Iterator<Item = &'key Key> + Clone),
    ) {
        for (_, node) in self.upcoming_wipes.extract_if(.., |(at, _)| *at <= now) {
            let Some(view) = lab.cluster().nodes().find(|view| view.id == node) else { continue };
            for key in keys.clone().collect::<BTreeSet<_>>() {
                for version in view.disk.get(key).into_iter().flat_map(Siblings::iter) {
                    let wipes = self.wiped_versions.entry((key.clone(), version.dot)).or_default();
                    wipes.push((node, lab.entries_written()));
                }
            }
        }
    }

    /// Lists the nodes that had a write, from whatever source, and were wiped before the entry `before_entry`.
    pub(super) fn wiped_holders(&self, write: &OperationRecord, before_entry: u64) -> Vec<NodeId> {
        let wipes = write.dot.and_then(|dot| self.wiped_versions.get(&(write.key.clone(), dot)));
        let earlier = wipes.into_iter().flatten().filter(|(_, number)| *number < before_entry);
        earlier.map(|(node, _)| *node).collect()
    }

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
        });
        let Some(stored) = stored else {
            return self
                .wiped_holders(write, before_entry)
                .contains(&node)
                .then_some(Erasure::Wipe);
        };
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
