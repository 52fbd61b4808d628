//! The interface by which the oracle sees a store.

use std::fmt::Debug;

use smallvec::SmallVec;

use super::UpdateId;

/// The operations that the oracle needs from a store.
///
/// The store has an order of versions that decides which version replaces another: causality, or last write wins. A
/// version is *after* a write if it replaces that write by this order. The oracle does not take this as evidence that
/// the version's writer had seen the write: it tracks what the clients have read.
///
/// The oracle relies on only two properties. *Being after is transitive*: a version set that has a write also has every write
/// that this write came after. *Equal version sets have the same writes*. A store that prunes its clocks, or changes
/// its order while it runs, breaks the first property; the oracle then miscounts some writes, and nothing worse happens.
pub trait StoreModel: Clone + Debug {
    /// The name of a value.
    type Key: Ord + Clone + Debug;
    /// The identifier of a node.
    type Node: Ord + Copy + Debug;
    /// A client; its number is for reports.
    type Client: Ord + Copy + Debug + Into<u64>;
    /// The identifier of an operation; its number is for findings.
    type Request: Ord + Copy + Debug + Into<u64>;
    /// The name of a write, unique within its key.
    type Write: Ord + Copy + Debug;
    /// The name under which a coordinator announces a write, before anybody has its version.
    type Announced: Ord + Copy + Debug;
    /// A version set: the versions that a node holds of a key, or the answer to a read. The default is the empty set.
    type Copy: Clone + Debug + Default;
    /// The assignment of intended replicas to keys.
    type Ring: Clone + Debug;

    /// Returns a hash of a key, which two keys seldom share. It need not be spread evenly.
    fn hash(key: &Self::Key) -> u64;
    /// Returns the name under which a write was announced.
    fn announced(write: Self::Write) -> Self::Announced;
    /// Whether a version set has the write or a version after it, by the store's order.
    fn has(versions: &Self::Copy, write: Self::Write) -> bool;
    /// Returns the rule by which the store may replace a write.
    fn order(write: Self::Write) -> WriteOrder;
    /// Whether a client that reads a version set gets a value: the set is neither empty nor all tombstones.
    fn has_value(versions: &Self::Copy) -> bool {
        Self::values(versions).next().is_some()
    }
    /// Returns the number of versions in a version set.
    fn branches(versions: &Self::Copy) -> u16;
    /// Lists the writes whose versions are in a version set.
    fn writes(versions: &Self::Copy) -> impl Iterator<Item = Self::Write>;
    /// Lists the writes in a version set that have a value, which excludes deletes.
    fn values(versions: &Self::Copy) -> impl Iterator<Item = Self::Write>;
    /// Whether two version sets are equal.
    fn same_versions(a: &Self::Copy, b: &Self::Copy) -> bool;
    /// Whether a key is a counter or a set, whose states merge.
    fn merges(_key: &Self::Key) -> bool {
        false
    }
    /// Returns the name of a write to a key whose states merge.
    fn update(_write: Self::Write) -> Option<UpdateId> {
        None
    }
    /// Lists the latest update of each origin that a state has. It has all earlier ones of these origins too.
    fn updates(_versions: &Self::Copy) -> Vec<UpdateId> {
        Vec::new()
    }
    /// Lists the N intended replicas of a key, each once.
    fn replicas(ring: &Self::Ring, key: &Self::Key) -> SmallVec<Self::Node, 4>;
}

/// The rule by which a store may replace an acknowledged write without losing it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WriteOrder {
    /// Only a writer who had seen the write may replace it. Concurrent writes stay as siblings.
    Causal,
    /// Once the write has converged, any write may replace it. Before that, only a writer who had seen it may, or an
    /// [ordinary overwrite](super#convergence-and-lost-writes).
    LastWriteWins,
    /// Any write may replace it, except one that a client already knew when it began: the key is a register.
    Linearized,
    /// No write replaces it: it updates a counter or a set, whose states merge.
    Merged,
}

/// Whether a version set contains the write's own version.
pub(super) fn contains<S: StoreModel>(versions: &S::Copy, write: S::Write) -> bool {
    S::writes(versions).any(|version| S::announced(version) == S::announced(write))
}

/// Whether a version set is empty.
pub(super) fn is_empty<S: StoreModel>(versions: &S::Copy) -> bool {
    S::branches(versions) == 0
}
