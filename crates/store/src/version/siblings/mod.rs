//! Sibling sets: the current versions of a key, none of which replaces another.
//!
//! Each version has a dot and a past. The dot identifies the write, by the coordinating node (the actor) and a counter.
//! The past, also called the version's clock, holds the writes that the version's writer had seen. The version
//! *replaces* (or supersedes) those writes.
//!
//! With [`Order::Plain`] ("plain vectors"), versions have no individual past. All siblings of a key share one version
//! vector, which is stored as the past of every sibling.
//!
//! A key can also be a CRDT: a counter or a set. Such a key has a single version, which holds the CRDT's whole state.
//! In the rest of this file, "set" always means a sibling set, and never that CRDT.

use std::cmp::Ordering;
use std::sync::Arc;

use serde::Serialize;
use smallvec::SmallVec;

use super::{Context, Dot, LastWriteRank, Version, VersionVector};
use crate::crdt::State;
use crate::settings::Order;
use crate::{Instant, Value};

/// The largest set that is merged one version at a time. For larger sets, `merge_dotted_in_bulk` is faster.
const SMALL_SET_MAX: usize = 4;

/// The current versions of a key, none of which replaces another.
///
/// Usually there is one version. Several versions are siblings, which were written without knowledge of each other.
/// The versions are sorted by dot, so that the set does not depend on the order of arrival. The [`Order`] decides which
/// version replaces which. A [CRDT](crate::crdt) never has siblings, because its versions are merged into one.
#[derive(Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct Siblings {
    versions: SmallVec<Arc<Version>, 1>,
}

impl Clone for Siblings {
    fn clone(&self) -> Self {
        // Nearly all sets have one version, which can be cloned without a loop.
        match &self.versions[..] {
            [] => Self::new(),
            [version] => Self::of(Arc::clone(version)),
            versions => Self { versions: SmallVec::from(versions) },
        }
    }
}

impl Siblings {
    /// Creates an empty set: a key that was never written.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates the set of one version.
    pub fn of(version: Arc<Version>) -> Self {
        Self { versions: SmallVec::inline([version]) }
    }

    /// Merges `other` into this set. A version of `other` is added unless this set already has it or has a version that
    /// replaces it. Any version that an added version replaces is dropped. Returns whether anything changed.
    ///
    /// The running time grows with the sizes of the two sets and their clocks, not with the number of version pairs.
    pub fn merge(&mut self, other: &Self, order: Order) -> bool {
        // `with_state` returns the single version of a CRDT, which is merged regardless of `order`.
        if let Some(theirs) = other.with_state() {
            return self.merge_state(theirs);
        }
        match order {
            Order::Dotted if self.is_shared_with(other) => false,
            Order::Dotted if other.len() > SMALL_SET_MAX => self.merge_dotted_in_bulk(other),
            Order::Dotted => self.insert_each(other),
            Order::Plain => self.merge_plain(other),
            Order::LastWriteWins => self.merge_last_write_wins(other),
        }
    }

    /// Whether merging the other set would change nothing.
    pub fn covers(&self, other: &Self, order: Order) -> bool {
        if let Some(theirs) = other.with_state() {
            return self.with_state().is_some_and(|ours| ours.includes(theirs));
        }
        match order {
            Order::Dotted | Order::Plain if self.is_shared_with(other) => true,
            Order::Dotted if other.len() > SMALL_SET_MAX => other.lacking(self, order).is_empty(),
            Order::Dotted => other.versions.iter().all(|version| self.covers_version(version)),
            Order::Plain => match self.clock().partial_cmp(&other.clock()) {
                Some(Ordering::Greater) => true,
                Some(Ordering::Equal) => {
                    other.iter().all(|version| self.search_dot(version.dot).is_ok())
                }
                Some(Ordering::Less) | None => other.is_empty(),
            },
            Order::LastWriteWins => {
                let latest_sort_key =
                    |set: &Self| set.latest().map(|version| last_write_sort_key(version));
                // If this set still has siblings from another `Order`, a merge would drop all but the latest.
                latest_sort_key(self) >= latest_sort_key(other)
                    && (self.len() <= 1 || other.is_empty())
            }
        }
    }

    /// Returns the versions of this set that `held` lacks: `held` has neither the version itself nor a version that
    /// replaces it. With plain vectors, last write wins or a CRDT, the result is either empty or the whole set.
    #[must_use]
    pub fn lacking(&self, held: &Self, order: Order) -> Self {
        if order != Order::Dotted || self.with_state().is_some() {
            return if held.covers(self, order) { Self::new() } else { self.clone() };
        }
        if held.is_shared_with(self) {
            return Self::new();
        }
        if self.len() <= SMALL_SET_MAX {
            return self.filtered(|_, version| !held.covers_version(version));
        }
        let is_replaced = self.replaced_flags(&held.without(self));
        self.filtered(|index, version| !is_replaced[index] && !held.has_write(version))
    }

    /// Returns the context of a client that has read this set: the set's writes, and all the writes that they replace.
    /// A put with this context replaces the whole set.
    pub fn context(&self) -> Context {
        let mut context = Context::new();
        for version in &self.versions {
            context.merge(&version.past);
            context.insert(version.dot);
        }
        context
    }

    /// Returns the set's clock as one version vector, which includes the dot and the past of every version.
    pub fn clock(&self) -> VersionVector {
        let mut clock = VersionVector::new();
        for version in &self.versions {
            clock.merge(&version.past.to_vector());
            clock.raise(version.dot.actor, version.dot.counter);
        }
        clock
    }

    /// Adds a write under plain vectors, where all siblings share one clock. If the writer had seen the whole set,
    /// the write replaces the set. Otherwise it becomes one more sibling, even beside versions that the writer had
    /// seen. In both cases the set's clock advances to include the write.
    pub fn put_plain(&mut self, version: &Arc<Version>) {
        let mut clock = version.past.to_vector();
        let held_clock = self.clock();
        if clock.descends(&held_clock) {
            self.versions.clear();
        }
        clock.merge(&held_clock);
        clock.raise(version.dot.actor, version.dot.counter);
        self.insert_sorted(version);
        self.set_shared_clock(&clock);
    }

    /// Iterates over the versions, sorted by dot.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &Arc<Version>> {
        self.versions.iter()
    }

    /// Returns the single version of a CRDT, which holds its state, or `None` for any other key or an empty set.
    pub fn with_state(&self) -> Option<&Arc<Version>> {
        self.versions.first().filter(|version| version.state.is_some())
    }

    /// Returns the state of a CRDT, or `None` for any other key or an empty set.
    pub fn state(&self) -> Option<&State> {
        self.versions.first()?.state.as_deref()
    }

    /// Iterates over the values. Tombstones have none.
    pub fn values(&self) -> impl Iterator<Item = &Value> {
        self.versions.iter().filter_map(|version| version.value.as_ref())
    }

    /// The number of versions, tombstones included.
    pub fn len(&self) -> usize {
        self.versions.len()
    }

    /// Whether the set has the version with this dot.
    pub fn contains(&self, dot: Dot) -> bool {
        self.search_dot(dot).is_ok()
    }

    /// Whether the set has no versions, not even a tombstone.
    pub fn is_empty(&self) -> bool {
        self.versions.is_empty()
    }

    /// Whether there is a value to read, that is, whether any version is not a tombstone.
    pub fn is_live(&self) -> bool {
        self.versions.iter().any(|version| !version.is_tombstone())
    }

    /// Returns a 64-bit hash that distinguishes this set from other sets of the same key. The dots of the versions are
    /// hashed. With plain vectors or a CRDT, the set's clock is hashed too. An empty set has digest zero.
    pub fn digest(&self, order: Order) -> u64 {
        let mut digest = 0;
        for version in &self.versions {
            digest = mix(digest, version.dot.actor.identity(), version.dot.counter);
        }
        if order == Order::Plain || self.with_state().is_some() {
            for (actor, counter) in self.clock().iter() {
                digest = mix(digest, actor.identity(), counter);
            }
        }
        digest
    }

    /// Returns a dot that names one write in this set and a different write in `other`. Such a dot indicates a bug.
    ///
    /// The versions' pasts are not compared, because the past of a write can change under plain vectors. CRDTs are
    /// skipped, because two different states of a CRDT can have the same dot.
    pub(crate) fn find_reused_dot(&self, other: &Self) -> Option<Dot> {
        let is_reused = |theirs: &&Arc<Version>| {
            let Ok(index) = self.search_dot(theirs.dot) else { return false };
            let ours = &self.versions[index];
            let values_agree =
                ours.is_tombstone() || theirs.is_tombstone() || ours.value == theirs.value;
            let is_same_write = values_agree && ours.last_write_rank() == theirs.last_write_rank();
            !is_same_write && ours.state.is_none() && !ours.dot.actor.may_reuse_dots()
        };
        other.iter().find(is_reused).map(|version| version.dot)
    }

    /// Whether any value has expired by this wall-clock time.
    pub(crate) fn expires_by(&self, wall_time: Instant) -> bool {
        self.versions.iter().any(|version| version.expires_by(wall_time))
    }

    /// Turns versions whose values have expired into tombstones. Returns whether there were any.
    pub(crate) fn expire(&mut self, wall_time: Instant) -> bool {
        let mut changed = false;
        for version in &mut self.versions {
            if version.expires_by(wall_time) {
                Arc::make_mut(version).value = None;
                changed = true;
            }
        }
        changed
    }

    /// Whether both sets point to the same versions in memory. This is the common case, because replicas that agree
    /// share one `Arc` for each version.
    fn is_shared_with(&self, other: &Self) -> bool {
        let mut pairs = self.versions.iter().zip(&other.versions);
        self.len() == other.len() && pairs.all(|(ours, theirs)| Arc::ptr_eq(ours, theirs))
    }

    /// Merges the state of a CRDT. Returns whether anything changed.
    fn merge_state(&mut self, theirs: &Arc<Version>) -> bool {
        *self = Self::of(match self.with_state() {
            Some(ours) if ours.includes(theirs) => return false,
            Some(ours) if !theirs.includes(ours) => Arc::new(ours.merged(theirs)),
            _ => Arc::clone(theirs),
        });
        true
    }

    /// Merges a large set under dotted version vectors, and returns whether anything changed.
    ///
    /// A version that is in both sets always stays, because no version replaces a member of its own set. So only the
    /// versions that are in just one of the sets need to be compared.
    fn merge_dotted_in_bulk(&mut self, other: &Self) -> bool {
        let only_ours = self.without(other);
        let only_theirs = other.without(self);
        let is_theirs_replaced = only_theirs.replaced_flags(&only_ours);
        let added = only_theirs.filtered(|index, _| !is_theirs_replaced[index]);
        let is_replaced = self.replaced_flags(&added);
        let replaced = self.filtered(|index, _| is_replaced[index]);
        // The settings may truncate clocks by dropping old entries, and then "replaces" is not transitive. One of our
        // versions that is about to be dropped may itself replace one of theirs. The result then depends on the order
        // of insertion, so insert the versions one by one.
        if only_theirs.replaced_flags(&replaced).contains(&true) {
            return self.insert_each(other);
        }
        let mut changed = !added.is_empty();
        // Interleave the surviving versions with the new versions. Both lists are sorted by dot.
        let mut added = added.versions.into_iter().peekable();
        let old_versions = std::mem::take(&mut self.versions).into_iter().zip(is_replaced);
        for (held, _) in old_versions.filter(|(_, is_replaced)| !is_replaced) {
            while let Some(earlier) = added.next_if(|version| version.dot < held.dot) {
                self.versions.push(earlier);
            }
            // If `other` has the same write and its value has already expired there, take that tombstone.
            let their_version = other.search_dot(held.dot).ok().map(|index| &other.versions[index]);
            let their_tombstone = their_version
                .filter(|their_version| their_version.is_tombstone() && !held.is_tombstone());
            changed |= their_tombstone.is_some();
            self.versions.push(their_tombstone.cloned().unwrap_or(held));
        }
        self.versions.extend(added);
        debug_assert!(
            self.versions.is_sorted_by(|first, second| first.dot < second.dot),
            "siblings must be sorted by dot, each dot once, but a merge left {self:?}"
        );
        debug_assert_eq!(
            self.find_replaced(&only_ours, &only_theirs)
                .or_else(|| self.find_replaced(&only_theirs, &only_ours)),
            None,
            "siblings must be pairwise concurrent, but a merge kept a version that a sibling replaces"
        );
        changed
    }

    /// Returns a flag for each version of this set, which says whether a version in `others` replaces it.
    fn replaced_flags(&self, others: &Self) -> Vec<bool> {
        let mut is_replaced = vec![false; self.len()];
        // A past consists of a version vector and of single dots beyond that vector. Merge all the vectors into one,
        // and look up the single dots directly, so that each past is read only once.
        //
        // Skip a version whose past contains the version's own dot. Such a version was written under plain vectors, so
        // its past is the shared clock, which also contains siblings that the version does not replace.
        let mut merged_vector = VersionVector::new();
        for other in others.iter().filter(|other| !other.past.contains(other.dot)) {
            merged_vector.merge(other.past.vector());
            for run in other.past.runs_beyond() {
                let first = Dot { actor: run.actor, counter: run.first };
                let last = Dot { counter: run.last, ..first };
                let begin = self.versions.partition_point(|version| version.dot < first);
                let end = self.versions.partition_point(|version| version.dot <= last);
                is_replaced[begin..end].fill(true);
            }
        }
        for (is_replaced, version) in is_replaced.iter_mut().zip(&self.versions) {
            *is_replaced |= merged_vector.contains(version.dot);
        }
        is_replaced
    }

    /// Returns the dot of a sibling that replaces `version`, or that `version` replaces.
    fn find_ordered_with(&self, version: &Version) -> Option<Dot> {
        let is_ordered =
            |sibling: &&Arc<Version>| sibling.supersedes(version) || version.supersedes(sibling);
        self.iter().find(is_ordered).map(|sibling| sibling.dot)
    }

    /// Returns the dot of a version in `older` that a version in `newer` replaces. Only versions that are also in
    /// `self` are considered.
    fn find_replaced(&self, older: &Self, newer: &Self) -> Option<Dot> {
        let older = older.filtered(|_, version| self.contains(version.dot));
        let newer = newer.filtered(|_, version| self.contains(version.dot));
        let index = older.replaced_flags(&newer).iter().position(|is_replaced| *is_replaced)?;
        Some(older.versions[index].dot)
    }

    /// Returns the versions of this set whose dots are not in `other`.
    fn without(&self, other: &Self) -> Self {
        self.filtered(|_, version| !other.contains(version.dot))
    }

    /// Returns the versions for which `predicate` returns `true`, given the index and the version.
    fn filtered(&self, predicate: impl Fn(usize, &Version) -> bool) -> Self {
        let selected =
            self.versions.iter().enumerate().filter(|(index, version)| predicate(*index, version));
        Self { versions: selected.map(|(_, version)| Arc::clone(version)).collect() }
    }

    /// Merges `other` one version at a time under dotted version vectors. Returns whether anything changed.
    fn insert_each(&mut self, other: &Self) -> bool {
        let mut changed = false;
        for version in &other.versions {
            changed |= self.insert_dotted(version);
        }
        changed
    }

    /// Adds a version that is new to this set, and returns whether it was kept.
    /// A version supersedes another if its writer had seen the other.
    fn add_unless_superseded(&mut self, version: &Arc<Version>) -> bool {
        if self.versions.iter().any(|held| held.supersedes(version)) {
            return false;
        }
        // The versions that the writer had not seen stay, as siblings.
        self.versions.retain(|held| !version.supersedes(held));
        self.insert_sorted(version);
        true
    }

    /// Merges one version under dotted version vectors. Returns whether anything changed.
    fn insert_dotted(&mut self, version: &Arc<Version>) -> bool {
        // Nearly all writes replace the one version that is held.
        if let [held] = &mut self.versions[..]
            && version.supersedes(held)
            && held.dot != version.dot
            && !held.supersedes(version)
        {
            *held = Arc::clone(version);
            return true;
        }
        if let Ok(index) = self.search_dot(version.dot) {
            // The set already has this write. Take the incoming version only if it has expired into a tombstone, while
            // the stored version still has its value.
            let has_expired = version.is_tombstone() && !self.versions[index].is_tombstone();
            if has_expired {
                self.versions[index] = Arc::clone(version);
            }
            return has_expired;
        }
        if !self.add_unless_superseded(version) {
            return false;
        }
        debug_assert_eq!(
            self.find_ordered_with(version),
            None,
            "siblings must be pairwise concurrent, but the new version {} replaces or is replaced by a sibling",
            version.dot
        );
        true
    }

    /// Whether inserting `version` would change nothing, because the set has it or has a version that replaces it.
    fn covers_version(&self, version: &Version) -> bool {
        self.has_write(version) || self.versions.iter().any(|held| held.supersedes(version))
    }

    /// Whether the set has the write with the dot of `version`. If `version` has expired into a tombstone, the result
    /// is `true` only if the stored version is a tombstone too.
    fn has_write(&self, version: &Version) -> bool {
        let held = self.search_dot(version.dot).ok().map(|index| &self.versions[index]);
        held.is_some_and(|held| held.is_tombstone() || !version.is_tombstone())
    }

    /// Merges `other` under plain vectors. Returns whether anything changed.
    fn merge_plain(&mut self, other: &Self) -> bool {
        if self.covers(other, Order::Plain) {
            return false;
        }
        let mut clock = self.clock();
        let their_clock = other.clock();
        if their_clock.dominates(&clock) {
            *self = other.clone();
            return true;
        }
        clock.merge(&their_clock);
        other.versions.iter().for_each(|version| self.insert_sorted(version));
        self.set_shared_clock(&clock);
        true
    }

    /// Merges `other` under last write wins. Returns whether anything changed.
    fn merge_last_write_wins(&mut self, other: &Self) -> bool {
        if self.covers(other, Order::LastWriteWins) {
            return false;
        }
        let both = self.latest().into_iter().chain(other.latest());
        let latest = both.max_by_key(|version| last_write_sort_key(version)).cloned();
        self.versions = latest.into_iter().collect();
        true
    }

    fn latest(&self) -> Option<&Arc<Version>> {
        self.versions.iter().max_by_key(|version| last_write_sort_key(version))
    }

    /// Inserts a version in the order of dots, unless the set already has its dot.
    fn insert_sorted(&mut self, version: &Arc<Version>) {
        if let Err(index) = self.search_dot(version.dot) {
            self.versions.insert(index, Arc::clone(version));
        }
    }

    /// Stores the set's shared clock in every version.
    fn set_shared_clock(&mut self, clock: &VersionVector) {
        let past = Context::from_vector(clock.clone());
        for version in &mut self.versions {
            if version.past != past {
                Arc::make_mut(version).past = past.clone();
            }
        }
    }

    /// Searches for a dot. Returns its index, or else the index at which to insert it, as `binary_search` does.
    fn search_dot(&self, dot: Dot) -> Result<usize, usize> {
        self.versions.binary_search_by(|held| held.dot.cmp(&dot))
    }
}

/// Returns the sort key for last write wins. If two versions are the same write, but one has expired into a tombstone,
/// the tombstone wins.
const fn last_write_sort_key(version: &Version) -> (LastWriteRank, bool) {
    (version.last_write_rank(), version.is_tombstone())
}

/// Mixes two numbers into a digest. The order of calls matters.
fn mix(digest: u64, first: u64, second: u64) -> u64 {
    const ODD_MULTIPLIERS: [u64; 2] = [0x9E37_79B9_7F4A_7C15, 0xD1B5_4A32_D192_ED03];
    let mut mixed = digest.rotate_left(23)
        ^ first.wrapping_mul(ODD_MULTIPLIERS[0])
        ^ second.wrapping_mul(ODD_MULTIPLIERS[1]);
    mixed ^= mixed >> 32;
    mixed = mixed.wrapping_mul(ODD_MULTIPLIERS[0]);
    mixed ^ (mixed >> 29)
}

#[cfg(test)]
mod tests;
