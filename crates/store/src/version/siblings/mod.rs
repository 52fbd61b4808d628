//! Sibling sets: the versions of a key that no other known version replaces.

use std::cmp::Ordering;
use std::sync::Arc;

use serde::Serialize;
use smallvec::SmallVec;

use super::{Context, Dot, LastWriteRank, Version, VersionVector};
use crate::crdt::State;
use crate::settings::Order;
use crate::{Instant, Value};

/// Up to this many versions, comparing each version with the whole other set is faster than a bulk merge.
const SMALL_SET_MAX: usize = 4;

/// The versions of a key that no other known version replaces.
///
/// One version is the common case; several are siblings, written without knowledge of each other.
/// They are sorted by dot, so that the set does not depend on the order of arrival. The [`Order`]
/// decides which version replaces which. The versions of a [counter or set](crate::crdt) merge into one instead.
#[derive(Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct Siblings {
    versions: SmallVec<[Arc<Version>; 1]>,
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
        Self { versions: SmallVec::from_buf([version]) }
    }

    /// Adds the other set's versions, except those that this set already has or replaces. Drops the versions that the
    /// added versions replace. Returns whether anything changed.
    ///
    /// The time grows with the size of the two sets and of their clocks, not with the number of pairs.
    pub fn merge(&mut self, other: &Self, order: Order) -> bool {
        if let Some(theirs) = other.with_state() {
            return self.merge_state(theirs);
        }
        match order {
            Order::Dotted if self.is_shared_with(other) => false,
            Order::Dotted if other.len() > SMALL_SET_MAX => self.merge_dotted(other),
            Order::Dotted => self.insert_each(other),
            Order::Plain => self.merge_plain(other),
            Order::LastWriteWins => self.merge_latest(other),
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
                Some(Ordering::Equal) => other.iter().all(|version| self.find(version.dot).is_ok()),
                Some(Ordering::Less) | None => other.is_empty(),
            },
            Order::LastWriteWins => {
                let rank = |set: &Self| set.latest().map(|version| last_write_rank(version));
                rank(self) >= rank(other) && (self.len() <= 1 || other.is_empty())
            }
        }
    }

    /// Returns the versions of this set that are missing from `held` and not replaced there. The result is empty if
    /// `held` covers this set.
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
        let is_replaced = self.replaced_by(&held.without(self));
        self.filtered(|index, version| !is_replaced[index] && !held.has_write(version))
    }

    /// Returns the context of a client that has read this set: a put with it replaces the whole
    /// set.
    pub fn context(&self) -> Context {
        let mut context = Context::new();
        for version in &self.versions {
            context.merge(&version.past);
            context.insert(version.dot);
        }
        context
    }

    /// Returns the set's clock as a plain vector, which covers the set's versions and all writes that they have seen.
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
        let held = self.clock();
        if clock.descends(&held) {
            self.versions.clear();
        }
        clock.merge(&held);
        clock.raise(version.dot.actor, version.dot.counter);
        self.add(version);
        self.set_shared_clock(&clock);
    }

    /// Iterates over the versions, sorted by dot.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &Arc<Version>> {
        self.versions.iter()
    }

    /// Returns the one version of a counter or a set, or `None` for any other key and for an empty set.
    pub fn with_state(&self) -> Option<&Arc<Version>> {
        self.versions.first().filter(|version| version.state.is_some())
    }

    /// Returns the state of a counter or a set, or `None` for any other key and for an empty set.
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
        self.find(dot).is_ok()
    }

    /// Whether the key was never written, as far as is known here.
    pub fn is_empty(&self) -> bool {
        self.versions.is_empty()
    }

    /// Whether there is a value to read, that is, whether any version is not a tombstone.
    pub fn is_live(&self) -> bool {
        self.versions.iter().any(|version| !version.is_tombstone())
    }

    /// Returns a 64-bit hash that distinguishes this set from other sets of the same key. It covers the dots of the
    /// versions, and also the clock for plain vectors, counters and sets. An empty set has digest zero.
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

    /// Returns a dot that the two sets use for different writes. There is none unless a dot was reused.
    ///
    /// Clocks are not compared, because plain vectors rewrite them. Counters and sets are skipped, because states that
    /// differ can share their latest dot.
    pub(crate) fn find_reused_dot(&self, other: &Self) -> Option<Dot> {
        let is_reused = |theirs: &&Arc<Version>| {
            let Ok(index) = self.find(theirs.dot) else { return false };
            let ours = &self.versions[index];
            let values_agree =
                ours.is_tombstone() || theirs.is_tombstone() || ours.value == theirs.value;
            let is_same_write = values_agree && ours.last_write_rank() == theirs.last_write_rank();
            !is_same_write && ours.state.is_none() && !ours.dot.actor.may_reuse_dots()
        };
        other.iter().find(is_reused).map(|version| version.dot)
    }

    /// Whether any value has expired at this wall-clock time.
    pub(crate) fn expires_by(&self, wall: Instant) -> bool {
        self.versions.iter().any(|version| version.expires_by(wall))
    }

    /// Turns versions whose values have expired into tombstones. Returns whether there were any.
    pub(crate) fn expire(&mut self, wall: Instant) -> bool {
        let mut changed = false;
        for version in &mut self.versions {
            if version.expires_by(wall) {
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
        self.len() == other.len() && pairs.all(|(one, other)| Arc::ptr_eq(one, other))
    }

    /// Merges the state of a counter or a set. Returns whether anything changed.
    fn merge_state(&mut self, theirs: &Arc<Version>) -> bool {
        *self = Self::of(match self.with_state() {
            Some(ours) if ours.includes(theirs) => return false,
            Some(ours) if !theirs.includes(ours) => Arc::new(ours.merged(theirs)),
            _ => Arc::clone(theirs),
        });
        true
    }

    /// Merges a large set under dotted version vectors. The versions within one set are concurrent, so only the
    /// versions that are in just one of the two sets need to be compared.
    fn merge_dotted(&mut self, other: &Self) -> bool {
        let ours = self.without(other);
        let theirs = other.without(self);
        let is_obsolete = theirs.replaced_by(&ours);
        let new = theirs.filtered(|index, _| !is_obsolete[index]);
        let is_replaced = self.replaced_by(&new);
        let replaced = self.filtered(|index, _| is_replaced[index]);
        // Truncated clocks are not transitive: a version that is replaced may itself replace a version of the other set. The
        // result then depends on the order of insertion.
        if theirs.replaced_by(&replaced).contains(&true) {
            return self.insert_each(other);
        }
        let mut changed = !new.is_empty();
        let mut new = new.versions.into_iter().peekable();
        let old_versions = std::mem::take(&mut self.versions).into_iter().zip(is_replaced);
        for (held, _) in old_versions.filter(|(_, is_replaced)| !is_replaced) {
            while let Some(earlier) = new.next_if(|version| version.dot < held.dot) {
                self.versions.push(earlier);
            }
            // Both sets have this write, but it may already have expired in the other set.
            let sent = other.find(held.dot).ok().map(|index| &other.versions[index]);
            let expired = sent.filter(|sent| sent.is_tombstone() && !held.is_tombstone());
            changed |= expired.is_some();
            self.versions.push(expired.cloned().unwrap_or(held));
        }
        self.versions.extend(new);
        debug_assert!(
            self.versions.is_sorted_by(|first, second| first.dot < second.dot),
            "siblings must be sorted by dot, each dot once, but a merge left {self:?}"
        );
        debug_assert_eq!(
            self.find_replaced(&ours, &theirs).or_else(|| self.find_replaced(&theirs, &ours)),
            None,
            "siblings must be pairwise concurrent, but a merge kept a version that a sibling replaces"
        );
        changed
    }

    /// Returns for each version whether a version in `others` replaces it. Each clock in `others` is read only once.
    fn replaced_by(&self, others: &Self) -> Vec<bool> {
        let mut is_replaced = vec![false; self.len()];
        let mut vector = VersionVector::new();
        for other in others.iter().filter(|other| !other.past.contains(other.dot)) {
            vector.merge(other.past.vector());
            for index in other.past.beyond().iter().filter_map(|dot| self.find(*dot).ok()) {
                is_replaced[index] = true;
            }
        }
        for (is_replaced, version) in is_replaced.iter_mut().zip(&self.versions) {
            *is_replaced |= vector.contains(version.dot);
        }
        is_replaced
    }

    /// Returns the dot of a sibling that replaces `version`, or that `version` replaces.
    fn find_ordered_with(&self, version: &Version) -> Option<Dot> {
        let is_ordered =
            |sibling: &&Arc<Version>| sibling.supersedes(version) || version.supersedes(sibling);
        self.iter().find(is_ordered).map(|sibling| sibling.dot)
    }

    /// Among the versions that are in this set, returns the dot of a version from `older` that a version from `newer`
    /// replaces.
    fn find_replaced(&self, older: &Self, newer: &Self) -> Option<Dot> {
        let older = older.filtered(|_, version| self.contains(version.dot));
        let newer = newer.filtered(|_, version| self.contains(version.dot));
        let index = older.replaced_by(&newer).iter().position(|is_replaced| *is_replaced)?;
        Some(older.versions[index].dot)
    }

    /// Returns the versions whose writes are not in the other set.
    fn without(&self, other: &Self) -> Self {
        self.filtered(|_, version| !other.contains(version.dot))
    }

    /// Returns the versions for which `predicate` returns `true`, given the index and the version.
    fn filtered(&self, predicate: impl Fn(usize, &Version) -> bool) -> Self {
        let selected =
            self.versions.iter().enumerate().filter(|(index, version)| predicate(*index, version));
        Self { versions: selected.map(|(_, version)| Arc::clone(version)).collect() }
    }

    fn insert_each(&mut self, other: &Self) -> bool {
        let mut changed = false;
        for version in &other.versions {
            changed |= self.insert_dotted(version);
        }
        changed
    }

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
        if let Ok(index) = self.find(version.dot) {
            // Both sets have this write, but it may already have expired in the other set.
            let expired = version.is_tombstone() && !self.versions[index].is_tombstone();
            if expired {
                self.versions[index] = Arc::clone(version);
            }
            return expired;
        }
        if self.versions.iter().any(|held| held.supersedes(version)) {
            return false;
        }
        self.versions.retain(|held| !version.supersedes(held));
        self.add(version);
        debug_assert_eq!(
            self.find_ordered_with(version),
            None,
            "siblings must be pairwise concurrent, but the new version {} replaces or is replaced by a sibling",
            version.dot
        );
        true
    }

    fn covers_version(&self, version: &Version) -> bool {
        self.has_write(version) || self.versions.iter().any(|held| held.supersedes(version))
    }

    /// Whether the set has this write. If `version` is a tombstone, the set's version must be a tombstone too.
    fn has_write(&self, version: &Version) -> bool {
        let held = self.find(version.dot).ok().map(|index| &self.versions[index]);
        held.is_some_and(|held| held.is_tombstone() || !version.is_tombstone())
    }

    fn merge_plain(&mut self, other: &Self) -> bool {
        if self.covers(other, Order::Plain) {
            return false;
        }
        let mut clock = self.clock();
        let theirs = other.clock();
        if theirs.dominates(&clock) {
            *self = other.clone();
            return true;
        }
        clock.merge(&theirs);
        other.versions.iter().for_each(|version| self.add(version));
        self.set_shared_clock(&clock);
        true
    }

    fn merge_latest(&mut self, other: &Self) -> bool {
        if self.covers(other, Order::LastWriteWins) {
            return false;
        }
        let both = self.latest().into_iter().chain(other.latest());
        let latest = both.max_by_key(|version| last_write_rank(version)).cloned();
        self.versions = latest.into_iter().collect();
        true
    }

    fn latest(&self) -> Option<&Arc<Version>> {
        self.versions.iter().max_by_key(|version| last_write_rank(version))
    }

    /// Inserts a version in the order of dots, unless the set already has its dot.
    fn add(&mut self, version: &Arc<Version>) {
        if let Err(index) = self.find(version.dot) {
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

    fn find(&self, dot: Dot) -> Result<usize, usize> {
        self.versions.binary_search_by(|held| held.dot.cmp(&dot))
    }
}

/// Returns the sort key for last-write-wins. The expired form of a write sorts after its live form.
const fn last_write_rank(version: &Version) -> (LastWriteRank, bool) {
    (version.last_write_rank(), version.is_tombstone())
}

/// Mixes two numbers into a digest. The order of calls matters.
fn mix(digest: u64, first: u64, second: u64) -> u64 {
    const ODD: [u64; 2] = [0x9E37_79B9_7F4A_7C15, 0xD1B5_4A32_D192_ED03];
    let mut mixed =
        digest.rotate_left(23) ^ first.wrapping_mul(ODD[0]) ^ second.wrapping_mul(ODD[1]);
    mixed ^= mixed >> 32;
    mixed = mixed.wrapping_mul(ODD[0]);
    mixed ^ (mixed >> 29)
}

#[cfg(test)]
mod tests;
