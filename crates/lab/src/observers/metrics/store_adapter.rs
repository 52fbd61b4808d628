//! The oracle's view of the store: what each node holds, and which nodes are a key's replicas.

use std::sync::Arc;

use ringside_staleness::oracle::{StoreModel, UpdateId, WriteOrder};
use ringside_store::version::{Actor, Dot, LastWriteRank, Siblings, Version};
use ringside_store::{Instant, Key, NodeId, RequestId, Ring};
use smallvec::SmallVec;

/// The replicas of keys.
#[derive(Clone, Debug)]
pub(crate) struct Replicas {
    pub(crate) ring: Arc<Ring>,
    /// The number of replicas of a key.
    pub(crate) n: u16,
}

/// The store's types and relations, for the oracle.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RingsideStore;

/// The versions that a node holds or a read returned.
#[derive(Clone, Debug, Default)]
pub(crate) struct VersionSet {
    versions: Siblings,
    /// Whether the versions replace others by their rank, because the last write won at that time.
    latest_wins: bool,
}

impl VersionSet {
    pub(crate) const fn new(versions: Siblings, latest_wins: bool) -> Self {
        Self { versions, latest_wins }
    }

    /// Whether the set has one of these versions, and was stored while keys kept siblings.
    pub(super) fn has_sibling_among(&self, versions: &Siblings) -> bool {
        !self.latest_wins && versions.iter().any(|version| self.versions.contains(version.dot))
    }
}

/// A write, identified by its dot, with its place in the order of last writes. The oracle keeps one for each write and
/// each session, so the fields of [`Dot`] and [`LastWriteRank`] are spread out, which halves its size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Write {
    actor: Actor,
    counter: u64,
    register_rank: u64,
    written: Instant,
    is_delete: bool,
    /// Whether the last write won when the write was made or read. It is then compared by its rank for good:
    /// a store that has dropped it keeps no trace of it, whatever rule comes later.
    latest_wins: bool,
    /// Whether it updates a counter or a set.
    is_update: bool,
}

impl Write {
    pub(crate) const fn new(version: &Version, latest_wins: bool) -> Self {
        let is_update = version.state.is_some();
        let latest_wins = latest_wins && !is_update;
        let (register_rank, written, is_delete, Dot { actor, counter }) = version.last_write_rank();
        Self { actor, counter, register_rank, written, is_delete, latest_wins, is_update }
    }

    const fn dot(self) -> Dot {
        Dot { actor: self.actor, counter: self.counter }
    }

    const fn rank(self) -> LastWriteRank {
        (self.register_rank, self.written, self.is_delete, self.dot())
    }

    /// Whether a version is this write or replaces it by the store's order.
    pub(crate) fn is_replaced_by(self, version: &Version) -> bool {
        if self.latest_wins {
            return version.last_write_rank() >= self.rank();
        }
        // The writes of a register have a total order.
        let in_order = || version.last_write_rank() > self.rank();
        version.dot == self.dot()
            || version.past.contains(self.dot())
            || (self.register_rank > 0 && version.rank > 0 && in_order())
    }
}

impl StoreModel for RingsideStore {
    type Key = Key;
    type Node = NodeId;
    type Client = u64;
    type Request = RequestId;
    type Write = Write;
    type Announced = Dot;
    type Copy = VersionSet;
    type Ring = Replicas;

    fn hash(key: &Key) -> u64 {
        key.position()
    }

    fn announced(write: Write) -> Dot {
        write.dot()
    }

    fn has(version_set: &VersionSet, write: Write) -> bool {
        // Among many siblings, the search for the write itself is much quicker.
        (version_set.versions.len() > 1 && version_set.versions.contains(write.dot()))
            || version_set.versions.iter().any(|version| {
                // After a switch to last write wins, a new version also replaces earlier writes by its rank.
                let is_outranked = || !write.is_update && version.last_write_rank() > write.rank();
                // After the opposite switch, it replaces what its writer had seen, whatever its rank.
                write.is_replaced_by(version)
                    || if version_set.latest_wins {
                        is_outranked()
                    } else {
                        write.latest_wins && version.past.contains(write.dot())
                    }
            })
    }

    fn order(write: Write) -> WriteOrder {
        if write.is_update {
            WriteOrder::Merged
        } else if write.register_rank > 0 {
            WriteOrder::Linearized
        } else if write.latest_wins {
            WriteOrder::LastWriteWins
        } else {
            WriteOrder::Causal
        }
    }

    fn values(version_set: &VersionSet) -> impl Iterator<Item = Write> {
        let live = version_set.versions.iter().filter(|version| !version.is_tombstone());
        live.map(|version| Write::new(version, version_set.latest_wins))
    }

    fn branches(version_set: &VersionSet) -> u16 {
        version_set.versions.len() as u16
    }

    fn writes(version_set: &VersionSet) -> impl Iterator<Item = Write> {
        version_set.versions.iter().map(|version| Write::new(version, version_set.latest_wins))
    }

    fn same_versions(a: &VersionSet, b: &VersionSet) -> bool {
        a.versions == b.versions
    }

    fn merges(key: &Key) -> bool {
        key.data_type().is_some()
    }

    fn update(write: Write) -> Option<UpdateId> {
        write.is_update.then(|| update_id((write.actor, write.counter)))
    }

    fn updates(version_set: &VersionSet) -> Vec<UpdateId> {
        version_set.versions.clock().iter().map(update_id).collect()
    }

    fn replicas(ring: &Replicas, key: &Key) -> SmallVec<NodeId, 4> {
        ring.ring.preference_list(key.position(), ring.n).iter().copied().collect()
    }
}

const fn update_id((actor, number): (Actor, u64)) -> UpdateId {
    UpdateId { origin: actor.identity(), number }
}
