//! Hints that a node keeps for other replicas, separately from its own keys (Dynamo, section 4.6).

use std::collections::{BTreeMap, BTreeSet};

use ringside_sorted::SortedMap;

use crate::settings::Order;
use crate::version::Siblings;
use crate::{Duration, Instant, Key, NodeId};

/// After each change, a debug build checks `HintStore::bytes` by adding up the sizes of all hints. That is slow, so it
/// does so only if there are at most this many hints.
const MAX_RECOUNTED_HINTS: usize = 16;

/// A write that is kept for an unavailable replica.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Hint {
    /// The versions for the replica.
    pub(crate) siblings: Siblings,
    /// The time at which the hint was first kept.
    pub(crate) first_kept_at: Instant,
    /// The time of the latest write in the hint, from which its window counts.
    last_kept_at: Instant,
}

/// The hints that a node keeps, by their *target*: the replica that they are for. There is at most one hint for each
/// target and key. Hints survive a crash, but are lost when the node's disk is wiped.
#[derive(Clone, Debug, Default)]
pub struct HintStore {
    by_target: SortedMap<NodeId, BTreeMap<Key, Hint>>,
    /// An index of the hints by age, to find the oldest hint.
    by_age: BTreeSet<(Instant, NodeId, Key)>,
    /// The total size of the current hints.
    bytes: u64,
    /// The number of changes so far.
    revision: u64,
    /// The number of hints that were ever added, including those that have since been removed.
    total_kept: u64,
    /// The number of hints that were *adopted*: merged into the node's own storage or into its other hints.
    total_adopted: u64,
    /// The keys whose hints have changed since an observer last emptied this list, or `None` if changes are not
    /// recorded.
    pub(crate) recorded_changes: Option<Vec<Key>>,
}

impl HintStore {
    /// Keeps versions as a hint for a replica. If there is already a hint for this target and key, the versions are
    /// merged into it. Returns `false` if a new hint is needed and `max_hints` hints are already kept for `target`.
    pub(crate) fn keep(
        &mut self,
        target: NodeId,
        key: &Key,
        siblings: &Siblings,
        now: Instant,
        max_hints: u32,
        order: Order,
    ) -> bool {
        let has_room = self.by_target.get(&target).map_or(0, BTreeMap::len) < max_hints as usize;
        if !has_room && !self.has(target, key) {
            return false;
        }
        self.insert(
            target,
            key,
            &Hint { siblings: siblings.clone(), first_kept_at: now, last_kept_at: now },
            order,
        );
        true
    }

    /// Whether there is a hint for this target and key.
    fn has(&self, target: NodeId, key: &Key) -> bool {
        self.by_target.get(&target).is_some_and(|hints| hints.contains_key(key))
    }

    /// Merges versions into the hint for a target and key. If there is no such hint, `new` becomes it.
    fn insert(&mut self, target: NodeId, key: &Key, new: &Hint, order: Order) {
        let hints = self.by_target.entry(target).or_default();
        if let Some(hint) = hints.get_mut(key) {
            let old_bytes = size_bytes(key, &hint.siblings);
            hint.siblings.merge(&new.siblings, order);
            hint.last_kept_at = hint.last_kept_at.max(new.last_kept_at);
            self.bytes = self.bytes + size_bytes(key, &hint.siblings) - old_bytes;
        } else {
            self.bytes += size_bytes(key, &new.siblings);
            self.total_kept += 1;
            self.by_age.insert((new.first_kept_at, target, key.clone()));
            hints.insert(key.clone(), new.clone());
        }
        self.note_change(key);
    }

    /// Replaces the hint for `target` with a hint of the same age for each of `new_targets`, and returns the old hint.
    /// The limit of hints per target does not apply, because the write may exist nowhere else.
    ///
    /// In the totals, the first new hint continues the old hint. If no new hint is needed, the old hint counts as
    /// adopted.
    pub(crate) fn redirect(
        &mut self,
        target: NodeId,
        key: &Key,
        new_targets: &[NodeId],
        order: Order,
    ) -> Option<Hint> {
        let hint = self.take(target, key)?;
        if new_targets.iter().all(|new_target| self.has(*new_target, key)) {
            self.total_adopted += 1;
        } else {
            self.total_kept -= 1;
        }
        for new_target in new_targets {
            self.insert(*new_target, key, &hint, order);
        }
        Some(hint)
    }

    /// Drops a delivered hint, unless newer versions were merged into it after `delivered` was sent. Returns whether
    /// the hint was dropped.
    pub(crate) fn drop_delivered(
        &mut self,
        target: NodeId,
        key: &Key,
        delivered: &Siblings,
        order: Order,
    ) -> bool {
        let hint = self.by_target.get(&target).and_then(|hints| hints.get(key));
        let is_delivered = hint.is_some_and(|hint| delivered.covers(&hint.siblings, order));
        is_delivered && self.take(target, key).is_some()
    }

    /// Removes and returns a hint.
    pub(crate) fn take(&mut self, target: NodeId, key: &Key) -> Option<Hint> {
        let hints = self.by_target.get_mut(&target)?;
        let hint = hints.remove(key)?;
        self.by_age.remove(&(hint.first_kept_at, target, key.clone()));
        self.bytes -= size_bytes(key, &hint.siblings);
        if hints.is_empty() {
            self.by_target.remove(&target);
        }
        self.note_change(key);
        Some(hint)
    }

    /// Records that a hint for `key` has changed. In debug builds, also checks that the counts and sizes are
    /// consistent.
    fn note_change(&mut self, key: &Key) {
        self.revision += 1;
        debug_assert_eq!(
            self.by_target.values().map(BTreeMap::len).sum::<usize>(),
            self.by_age.len(),
            "hints must be accounted for, but their counts by target and by age differ after a change to {key}"
        );
        debug_assert!(
            self.by_age.len() > MAX_RECOUNTED_HINTS || self.recount_bytes() == self.bytes,
            "hints must be accounted for, but they have {} bytes and {} are recorded after a change to {key}",
            self.recount_bytes(),
            self.bytes
        );
        debug_assert!(
            u64::from(self.len()) + self.total_adopted <= self.total_kept,
            "hints must be accounted for, but {} are held and {} adopted of only {} ever stored",
            self.len(),
            self.total_adopted,
            self.total_kept
        );
        if let Some(changes) = &mut self.recorded_changes {
            changes.push(key.clone());
        }
    }

    /// Adds up the sizes of all hints, to check the running total.
    fn recount_bytes(&self) -> u64 {
        self.by_target.values().flatten().map(|(key, hint)| size_bytes(key, &hint.siblings)).sum()
    }

    /// Removes the hints for a replica that are older than `max_age`, and returns their number.
    pub(crate) fn drop_expired(&mut self, target: NodeId, max_age: Duration, now: Instant) -> u32 {
        let hints = self.by_target.get(&target);
        let expired =
            hints.into_iter().flatten().filter(|(_, hint)| now.since(hint.last_kept_at) > max_age);
        let expired: Vec<Key> = expired.map(|(key, _)| key.clone()).collect();
        expired.iter().for_each(|key| _ = self.take(target, key));
        expired.len() as u32
    }

    /// Merges the versions of all hints for a key into `merged`.
    pub(crate) fn merge_into(&self, key: &Key, merged: &mut Siblings, order: Order) {
        for hint in self.by_target.values().filter_map(|hints| hints.get(key)) {
            merged.merge(&hint.siblings, order);
        }
    }

    /// Iterates over all hints. Each item has the hint's target, its key and its versions.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &Key, &Siblings)> {
        self.by_target.iter().flat_map(|(target, hints)| {
            hints.iter().map(|(key, hint)| (*target, key, &hint.siblings))
        })
    }

    /// Iterates over the hints for a replica, by key.
    pub(crate) fn for_target(&self, target: NodeId) -> impl Iterator<Item = (&Key, &Hint)> {
        self.by_target.get(&target).into_iter().flatten()
    }

    /// Iterates over the hints for a key. Each item has the hint's target, its versions, and the time at which it was
    /// first kept.
    pub fn of_key(&self, key: &Key) -> impl Iterator<Item = (NodeId, &Siblings, Instant)> {
        self.by_target.iter().filter_map(move |(target, hints)| {
            hints.get(key).map(|hint| (*target, &hint.siblings, hint.first_kept_at))
        })
    }

    /// Iterates over the replicas for which this node keeps hints, each with the number of these hints.
    pub fn targets(&self) -> impl Iterator<Item = (NodeId, u32)> + '_ {
        self.by_target.iter().map(|(target, hints)| (*target, hints.len() as u32))
    }

    /// The number of hints.
    pub fn len(&self) -> u32 {
        self.by_age.len() as u32
    }

    /// Whether there are no hints.
    pub fn is_empty(&self) -> bool {
        self.by_age.is_empty()
    }

    /// The size of the hints in bytes: the sum of the lengths of their keys and values.
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the time at which the oldest hint was first kept.
    pub fn oldest(&self) -> Option<Instant> {
        self.by_age.first().map(|(first_kept_at, ..)| *first_kept_at)
    }

    /// The number of hints that were ever added, including those that have since been removed. Merging a write into an
    /// existing hint does not count.
    pub const fn kept(&self) -> u64 {
        self.total_kept
    }

    /// The number of hints that were merged into the node's own storage or into its other hints instead of being
    /// delivered, usually because their target left the cluster.
    pub const fn adopted(&self) -> u64 {
        self.total_adopted
    }

    /// The number of changes so far. An observer can compare it with an earlier value to tell whether any hint has
    /// changed.
    pub const fn revision(&self) -> u64 {
        self.revision
    }
}

/// Returns the size of a hint in bytes: the sum of the lengths of its key and its values.
fn size_bytes(key: &Key, siblings: &Siblings) -> u64 {
    let value_bytes: usize = siblings.values().map(|value| value.as_str().len()).sum();
    (key.name().len() + value_bytes) as u64
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use proptest::prelude::*;

    use super::*;
    use crate::Value;
    use crate::version::{Actor, Context, Dot, Version};

    fn set(counter: u64) -> Siblings {
        let dot = Dot { actor: Actor { node: NodeId(9), generation: 0 }, counter };
        let value = Some(Value::new("four"));
        let past = Context::new();
        Siblings::of(Arc::new(Version::for_test(dot, past, value)))
    }

    #[test]
    fn a_refused_hint_leaves_no_target_behind() {
        let mut store = HintStore::default();
        assert!(!store.keep(NodeId(1), &Key::new("k"), &set(1), Instant::ZERO, 0, Order::Dotted));
        assert_eq!(store.targets().count(), 0);
    }

    #[test]
    fn a_redirected_hint_keeps_its_age_and_is_counted_once_for_each_target() {
        let key = Key::new("k");
        let kept_at = Instant::from_us(5);
        let mut store = HintStore::default();
        store.keep(NodeId(0), &key, &set(1), kept_at, 1, Order::Dotted);
        store.redirect(NodeId(0), &key, &[NodeId(1), NodeId(2)], Order::Dotted);
        let hints: Vec<_> = store.of_key(&key).map(|(target, _, at)| (target, at)).collect();
        assert_eq!(hints, [(NodeId(1), kept_at), (NodeId(2), kept_at)]);
        assert_eq!((store.kept(), store.adopted()), (2, 0));
        store.redirect(NodeId(1), &key, &[NodeId(2)], Order::Dotted);
        assert_eq!((store.kept(), store.adopted(), store.len()), (2, 1, 1));
    }

    #[derive(Clone, Debug)]
    enum Step {
        Keep { target: u16, key: u8, counter: u64 },
        Deliver { target: u16, key: u8, counter: u64 },
        Age { target: u16 },
    }

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let step = prop_oneof![
            3 => (0..3_u16, 0..6_u8, 1..4_u64)
                .prop_map(|(target, key, counter)| Step::Keep { target, key, counter }),
            1 => (0..3_u16, 0..6_u8, 1..4_u64)
                .prop_map(|(target, key, counter)| Step::Deliver { target, key, counter }),
            1 => (0..3_u16).prop_map(|target| Step::Age { target }),
        ];
        prop::collection::vec(step, 0..60)
    }

    proptest! {
        /// The naive model is a list of (target, key, write, since), without separate counts.
        #[test]
        fn the_store_agrees_with_a_list(steps in steps()) {
            const MAX_HINTS: u32 = 4;
            let window = Duration::from_us(10);
            let mut store = HintStore::default();
            let mut list: Vec<(u16, u8, Vec<u64>, u64)> = Vec::new();
            let mut last_kept = BTreeMap::new();
            for (time, step) in (0_u64..).zip(steps) {
                let now = Instant::from_us(time);
                match step {
                    Step::Keep { target, key, counter } => {
                        let name = Key::new(&key.to_string());
                        let room = list.iter().filter(|hint| hint.0 == target).count() < MAX_HINTS as usize;
                        let found = list.iter_mut().find(|hint| (hint.0, hint.1) == (target, key));
                        let kept = found.is_some() || room;
                        last_kept.insert((target, key), time);
                        match found {
                            Some(hint) if !hint.2.contains(&counter) => hint.2.push(counter),
                            None if room => list.push((target, key, vec![counter], time)),
                            Some(_) | None => {}
                        }
                        let found = store.keep(
                            NodeId(target), &name, &set(counter), now, MAX_HINTS, Order::Dotted,
                        );
                        prop_assert_eq!(found, kept);
                    }
                    Step::Deliver { target, key, counter } => {
                        let name = Key::new(&key.to_string());
                        let before = list.len();
                        list.retain(|hint| (hint.0, hint.1) != (target, key) || hint.2 != [counter]);
                        let dropped = store.drop_delivered(NodeId(target), &name, &set(counter), Order::Dotted);
                        prop_assert_eq!(dropped, list.len() < before);
                    }
                    Step::Age { target } => {
                        let before = list.len();
                        list.retain(|hint| hint.0 != target || time - last_kept[&(target, hint.1)] <= 10);
                        let expired = store.drop_expired(NodeId(target), window, now);
                        prop_assert_eq!(expired as usize, before - list.len());
                    }
                }
                let bytes: usize = list.iter().map(|hint| 1 + 4 * hint.2.len()).sum();
                prop_assert_eq!((store.len() as usize, store.bytes()), (list.len(), bytes as u64));
                let oldest = list.iter().map(|hint| Instant::from_us(hint.3)).min();
                prop_assert_eq!(store.oldest(), oldest);
            }
        }
    }
}
