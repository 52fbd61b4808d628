//! Storage of one node's keys: the versions of each key, and indices of the expiring values and the tombstones.
//!
//! A dot identifies a write of a key. It consists of an actor, which is the node that coordinated the write, and a
//! *dot counter*, which numbers that actor's writes to the key. (A *counter* alone is a data type.)
//!
//! A key is *live* if it has a value to read, and *dead* if it has only tombstones. A parameter called `wall` is a time
//! on this node's wall clock.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::settings::Order;
use crate::version::{Actor, Dot, Siblings, Version};
use crate::{HashTable, Instant, Key, Position, Range};

/// The record of one key.
#[derive(Clone, Debug, Default, Hash)]
struct Record {
    siblings: Siblings,
    /// The last dot counter that this node assigned to a write of this key. It cannot be derived from the
    /// siblings, because a node may coordinate a write that it does not store, and it must never reuse a dot.
    last_dot_counter: u64,
    /// If the key is a counter or a set: its state after the last update that this node made. The state has one entry
    /// for each updating node. This field is kept even if `siblings` is dropped, because this node may hand the key
    /// over and later get it back. The node must then continue from its own old entry in the state, or other
    /// replicas would ignore its next updates.
    last_update: Option<Arc<Version>>,
    /// The last known write time of each actor. Vector clock truncation uses it to drop the actors that wrote least
    /// recently. The list is empty if truncation is off.
    write_times: Vec<(Actor, Instant)>,
    /// Whether the key is listed in `Storage::expiring` or `Storage::tombstones`. Most keys are in neither index, and
    /// this flag lets a change of such a key skip the removal of old index entries.
    is_indexed: bool,
}

impl Record {
    /// Returns the dot of a new write. The caller must have incremented `last_dot_counter` for that write.
    #[inline]
    fn newest_dot(&self, actor: Actor, key: &Key) -> Dot {
        let dot = Dot { actor, counter: self.last_dot_counter };
        debug_assert!(
            actor.may_reuse_dots()
                || self.siblings.iter().all(|stored| stored.dot.actor != actor || stored.dot < dot),
            "a dot must never be reused, but the new dot {dot} of {key} is not above the stored clock {}",
            self.siblings.clock()
        );
        dot
    }
}

/// The outcome of a change to a key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Change {
    /// Whether the versions changed.
    pub(crate) changed: bool,
    /// The number of versions that the key has after the change.
    pub(crate) sibling_count: u16,
}

/// The keys of one node.
#[derive(Clone, Debug, Default)]
pub(crate) struct Storage {
    records: HashTable<Key, Record>,
    /// The keys of `records`, in ring order.
    keys: BTreeSet<Key>,
    /// The number of keys that have a value to read.
    live_count: u32,
    /// The number of keys that have only tombstones left.
    dead_count: u32,
    /// An index of the keys that have an expiring value, sorted by expiry time.
    expiring: BTreeSet<(Instant, Key)>,
    /// An index of the keys that have a tombstone, sorted by the time of the delete or the expiry that created it.
    tombstones: BTreeSet<(Instant, Key)>,
}

impl Storage {
    /// Feeds the whole record of a key to a hasher.
    pub(crate) fn fingerprint(&self, key: &Key, hasher: &mut impl Hasher) {
        self.records.get(key).hash(hasher);
    }

    /// Returns the record of a key, and creates it if it is missing.
    fn record_or_insert(&mut self, key: &Key) -> &mut Record {
        self.records.entry(key.clone()).or_insert_with(|| {
            self.keys.insert(key.clone());
            Record::default()
        })
    }

    /// Assigns a dot to a new write of the key. A dot is never reused.
    pub(crate) fn next_dot(&mut self, actor: Actor, key: &Key) -> Dot {
        let record = self.record_or_insert(key);
        record.last_dot_counter += 1;
        record.newest_dot(actor, key)
    }

    /// Like [`Storage::next_dot`], but the new dot's counter is also greater than `clock_counter`. Callers pass the
    /// actor's entry in the key's vector clock, which may be ahead of `last_dot_counter`.
    pub(crate) fn next_dot_above(&mut self, actor: Actor, key: &Key, clock_counter: u64) -> Dot {
        let record = self.record_or_insert(key);
        record.last_dot_counter = record.last_dot_counter.max(clock_counter) + 1;
        record.newest_dot(actor, key)
    }

    /// Returns the state to which this node applies its next update of a counter or a set. That state is the merge of
    /// the stored state and the result of this node's previous update.
    pub(crate) fn state_to_update(&self, key: &Key) -> Siblings {
        let Some(record) = self.records.get(key) else { return Siblings::new() };
        let mut state = record.last_update.clone().map_or_default(Siblings::of);
        state.merge(&record.siblings, Order::Dotted);
        state
    }

    /// Records the state of a counter or a set after an update by this node.
    pub(crate) fn note_update(&mut self, key: &Key, version: &Arc<Version>) {
        debug_assert!(
            self.records
                .get(key)
                .and_then(|record| record.last_update.as_ref())
                .is_none_or(|previous| previous.dot < version.dot),
            "a dot must never be reused, but the update {} of {key} is not above this node's previous update",
            version.dot
        );
        self.record_or_insert(key).last_update = Some(Arc::clone(version));
    }

    /// Merges versions into a key.
    pub(crate) fn merge(&mut self, key: &Key, versions: &Siblings, order: Order) -> Change {
        self.change(key, |siblings| siblings.merge(versions, order))
    }

    /// Turns the key's expired values into tombstones.
    pub(crate) fn expire(&mut self, key: &Key, wall: Instant) -> Change {
        self.change(key, |siblings| siblings.expire(wall))
    }

    /// Drops all versions of a key, but keeps its dot counter.
    pub(crate) fn drop_versions(&mut self, key: &Key) -> Change {
        self.change(key, |siblings| !std::mem::take(siblings).is_empty())
    }

    /// Applies the closure `modify` to the versions of a key, and updates the key counts and the indices `expiring` and
    /// `tombstones`. The closure returns whether it changed anything.
    fn change(&mut self, key: &Key, modify: impl FnOnce(&mut Siblings) -> bool) -> Change {
        let record = self.records.entry(key.clone()).or_insert_with(|| {
            self.keys.insert(key.clone());
            Record::default()
        });
        let was_live = record.siblings.is_live();
        let was_stored = !record.siblings.is_empty();
        let old_indexed_versions = record.is_indexed.then(|| record.siblings.clone());
        let changed = modify(&mut record.siblings);
        let is_live = record.siblings.is_live();
        let is_stored = !record.siblings.is_empty();
        self.live_count = self.live_count + u32::from(is_live) - u32::from(was_live);
        self.dead_count =
            self.dead_count + u32::from(is_stored && !is_live) - u32::from(was_stored && !was_live);
        if changed {
            // Remove the old versions from the two indices, and then add the new versions.
            for version in old_indexed_versions.iter().flat_map(Siblings::iter) {
                match index_times(version) {
                    (Some(since), _) => _ = self.tombstones.remove(&(since, key.clone())),
                    (None, Some(at)) => _ = self.expiring.remove(&(at, key.clone())),
                    (None, None) => {}
                }
            }
            record.is_indexed = false;
            for version in record.siblings.iter() {
                record.is_indexed |= match index_times(version) {
                    (Some(since), _) => self.tombstones.insert((since, key.clone())),
                    (None, Some(at)) => self.expiring.insert((at, key.clone())),
                    (None, None) => continue,
                };
            }
        }
        debug_assert!(
            (self.live_count + self.dead_count) as usize <= self.keys.len(),
            "each key must be counted once, but {} are live and {} dead of {} keys",
            self.live_count,
            self.dead_count,
            self.keys.len()
        );
        Change { changed, sibling_count: record.siblings.len() as u16 }
    }

    /// Records, for the actor of each version, the time of its latest write to the key.
    pub(crate) fn note_write_times(&mut self, key: &Key, versions: &Siblings) {
        let write_times = &mut self.record_or_insert(key).write_times;
        for version in versions.iter() {
            let actor = version.dot.actor;
            let written_at = version.written;
            match write_times.iter_mut().find(|(writer, _)| *writer == actor) {
                Some((_, latest)) => *latest = written_at.max(*latest),
                None => write_times.push((actor, written_at)),
            }
        }
    }

    /// Returns the last known time at which an actor wrote to a key, or time zero if none is known.
    pub(crate) fn last_write_time(&self, key: &Key, actor: Actor) -> Instant {
        let record = self.records.get(key);
        let entry = record
            .and_then(|record| record.write_times.iter().find(|(writer, _)| *writer == actor));
        entry.map_or(Instant::ZERO, |(_, written_at)| *written_at)
    }

    /// Removes the earliest entry from the index of expiring values and returns its key, if that value has expired at
    /// `wall`. The key's versions are not changed.
    pub(crate) fn pop_expired(&mut self, wall: Instant) -> Option<Key> {
        let (at, _) = self.expiring.first()?;
        if *at > wall {
            return None;
        }
        self.expiring.pop_first().map(|(_, key)| key)
    }

    /// Whether any key has a tombstone or a value with an expiry time.
    pub(crate) fn has_expiring_or_tombstones(&self) -> bool {
        !(self.expiring.is_empty() && self.tombstones.is_empty())
    }

    /// Returns the wall-clock time at which the next value expires.
    pub(crate) fn next_expiry(&self) -> Option<Instant> {
        self.expiring.first().map(|(at, _)| *at)
    }

    /// Removes the oldest entry from the index of tombstones and returns its key, if that tombstone dates from `cutoff`
    /// or earlier. The key's versions are not changed.
    pub(crate) fn pop_tombstone(&mut self, cutoff: Instant) -> Option<Key> {
        let (since, _) = self.tombstones.first()?;
        if *since > cutoff {
            return None;
        }
        self.tombstones.pop_first().map(|(_, key)| key)
    }

    /// Returns the wall-clock time of the oldest tombstone.
    pub(crate) fn oldest_tombstone_time(&self) -> Option<Instant> {
        self.tombstones.first().map(|(since, _)| *since)
    }

    /// Returns the versions of a key, or `None` if this node stores no version of it.
    pub(crate) fn get(&self, key: &Key) -> Option<&Siblings> {
        self.records.get(key).map(|record| &record.siblings).filter(|found| !found.is_empty())
    }

    /// Iterates over the keys with their versions in ring order, tombstones included.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Key, &Siblings)> {
        self.keys.iter().filter_map(|key| Some((key, self.get(key)?)))
    }

    /// Iterates over the keys in `range` with their versions, in ring order. If `after` is given, the iteration starts
    /// with the key that follows `after`.
    pub(crate) fn range_after(
        &self,
        range: Range,
        after: Option<&Key>,
    ) -> impl Iterator<Item = (&Key, &Siblings)> {
        let first_position = after.map_or(range.start.wrapping_add(1), Key::position);
        // A `Range` excludes its `start`. Subtract one, so that the remaining range includes `first_position`.
        let remaining = Range { start: first_position.wrapping_sub(1), end: range.end };
        let intervals = remaining.intervals().into_iter();
        let keys = intervals.flat_map(|interval| self.within(interval));
        // Several keys can share the position of `after`. Skip `after` itself and the keys that sort before it.
        keys.filter(move |(key, _)| {
            after.is_none_or(|after| key.position() != after.position() || *key > after)
        })
    }

    /// Iterates over the keys at these positions with their versions, in ring order.
    pub(crate) fn within(
        &self,
        positions: RangeInclusive<Position>,
    ) -> impl Iterator<Item = (&Key, &Siblings)> {
        // `Key::at` is the smallest possible key at a position.
        let low = Key::at(*positions.start());
        let high = *positions.end();
        let keys = self.keys.range(low..).take_while(move |key| key.position() <= high);
        keys.filter_map(|key| Some((key, self.get(key)?)))
    }

    /// The number of keys that have a value to read.
    pub(crate) const fn live_key_count(&self) -> u32 {
        self.live_count
    }

    /// The number of keys that have only tombstones left.
    pub(crate) const fn dead_key_count(&self) -> u32 {
        self.dead_count
    }
}

/// Returns the times under which a version is indexed: the time at which it became a tombstone, and its expiry time.
/// Either may be `None`.
fn index_times(version: &Version) -> (Option<Instant>, Option<Instant>) {
    (version.dead_since(), version.expires)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use proptest::prelude::*;

    use super::*;
    use crate::version::Context;
    use crate::{NodeId, Value};

    /// One write: its key, its name, whether it is a tombstone, when it was made and when it
    /// expires.
    #[derive(Clone, Debug)]
    struct Write {
        key: u8,
        dot: (u16, u64),
        replaces: Option<(u16, u64)>,
        dead: bool,
        written: u64,
        expires: Option<u64>,
    }

    fn writes() -> impl Strategy<Value = Vec<Write>> {
        let dot = || (0..3_u16, 1..4_u64);
        let write = (
            0..6_u8,
            dot(),
            prop::option::of(dot()),
            any::<bool>(),
            0..20_u64,
            prop::option::of(0..20_u64),
        );
        let write = write.prop_map(|(key, dot, replaces, dead, written, expires)| Write {
            key,
            dot,
            replaces,
            dead,
            written,
            expires: expires.filter(|_| !dead),
        });
        prop::collection::vec(write, 0..40)
    }

    fn dot((node, counter): (u16, u64)) -> Dot {
        Dot { actor: Actor { node: NodeId(node), generation: 0 }, counter }
    }

    fn set(write: &Write) -> Siblings {
        let mut past = Context::new();
        write.replaces.into_iter().for_each(|replaced| past.insert(dot(replaced)));
        Siblings::of(Arc::new(Version {
            state: None,
            dot: dot(write.dot),
            past,
            rank: 0,
            written: Instant::from_us(write.written),
            expires: write.expires.map(Instant::from_us),
            value: (!write.dead).then(|| Value::new("v")),
        }))
    }

    fn name(key: u8) -> Key {
        Key::new(&key.to_string())
    }

    /// Compares the counts and indices with a scan of all versions.
    fn assert_indexed(storage: &Storage) -> Result<(), TestCaseError> {
        let keys = || storage.iter().map(|(_, siblings)| siblings);
        let versions = || keys().flat_map(Siblings::iter);
        let live = keys().filter(|siblings| siblings.is_live()).count();
        let dead = keys().filter(|siblings| !siblings.is_live()).count();
        prop_assert_eq!(
            (storage.live_key_count() as usize, storage.dead_key_count() as usize),
            (live, dead)
        );
        let expiry = versions()
            .filter(|version| !version.is_tombstone())
            .filter_map(|version| version.expires)
            .min();
        prop_assert_eq!(storage.next_expiry(), expiry);
        prop_assert_eq!(
            storage.oldest_tombstone_time(),
            versions().filter_map(|version| version.dead_since()).min()
        );
        Ok(())
    }

    proptest! {
        #[test]
        fn counts_and_indices_agree_with_a_scan(writes in writes(), forgotten: u8) {
            let mut storage = Storage::default();
            for write in &writes {
                let key = name(write.key);
                let before = storage.get(&key).cloned().unwrap_or_default();
                let change = storage.merge(&key, &set(write), Order::Dotted);
                let held = storage.get(&key).cloned().unwrap_or_default();
                prop_assert_eq!(change.changed, held != before);
                prop_assert_eq!(usize::from(change.sibling_count), held.len());
                assert_indexed(&storage)?;
            }
            storage.drop_versions(&name(forgotten % 6));
            prop_assert!(storage.get(&name(forgotten % 6)).is_none());
            assert_indexed(&storage)?;
            // Time passes: values become tombstones in the order of their expiry.
            for wall in (0..20).map(Instant::from_us) {
                while let Some(key) = storage.pop_expired(wall) {
                    storage.expire(&key, wall);
                }
                prop_assert!(storage.next_expiry().is_none_or(|at| at > wall));
                assert_indexed(&storage)?;
            }
            let mut last = Instant::ZERO;
            let mut popped = BTreeSet::new();
            while let Some(since) = storage.oldest_tombstone_time() {
                prop_assert!(since >= last);
                prop_assert_eq!(storage.pop_tombstone(Instant::ZERO).is_some(), since == Instant::ZERO);
                last = since;
                popped.extend(storage.pop_tombstone(since).map(|key| key.name().to_owned()));
            }
            let dead = storage.iter().filter(|(_, held)| !held.is_live());
            prop_assert!(popped.len() <= 6 && dead.count() <= 6);
        }

        #[test]
        fn a_range_of_keys_agrees_with_filtering_all(
            keys in prop::collection::btree_set(0..60_u8, 0..40),
            (start, end) in any::<(u64, u64)>(),
            narrow: bool,
            after in prop::option::of(0..60_u8),
        ) {
            let mut storage = Storage::default();
            for &key in &keys {
                let write =
                    Write { key, dot: (0, 1), replaces: None, dead: false, written: 0, expires: None };
                storage.merge(&name(key), &set(&write), Order::Dotted);
            }
            let range = if narrow { Range { start, end: start } } else { Range { start, end } };
            let after = after.map(name).filter(|after| range.contains(after.position()));
            let offset = |key: &Key| key.position().wrapping_sub(range.start).wrapping_sub(1);
            let mut expected: Vec<Key> = keys.iter().map(|&key| name(key)).collect();
            expected.retain(|key| range.contains(key.position()));
            expected.retain(|key| after.as_ref().is_none_or(|after| offset(key) > offset(after)));
            expected.sort_by_key(offset);
            let found: Vec<Key> =
                storage.range_after(range, after.as_ref()).map(|(key, _)| key.clone()).collect();
            prop_assert_eq!(found, expected);
        }

        #[test]
        fn no_name_is_given_twice(known in prop::collection::vec(prop::option::of(0..20_u64), 1..20)) {
            let mut storage = Storage::default();
            let actor = Actor { node: NodeId(0), generation: 0 };
            let key = name(0);
            let mut last = 0;
            for known in known {
                let dot = match known {
                    Some(known) => storage.next_dot_above(actor, &key, known),
                    None => storage.next_dot(actor, &key),
                };
                prop_assert!(dot.counter > last.max(known.unwrap_or(0)));
                last = dot.counter;
                storage.drop_versions(&key);
            }
        }
    }
}
