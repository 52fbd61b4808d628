//! A store too simple to be wrong: a version has the full set of the writes that it follows, and nothing is
//! compressed.

#![allow(dead_code, reason = "each test uses a part of it")]

pub(crate) mod naive;
pub(crate) mod world;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ringside_staleness::oracle::{Oracle, StoreModel, WriteOrder};
use ringside_staleness::{Monitor, OperationKind};
use smallvec::SmallVec;

/// A store whose versions are sets of writes.
#[derive(Clone, Debug)]
pub(crate) struct Toy;

/// A set of versions, each with the set of itself and all writes that it follows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Versions(pub(crate) BTreeMap<u32, Arc<BTreeSet<u32>>>);

/// The nodes in order, and the number of replicas of each key.
#[derive(Clone, Debug)]
pub(crate) struct Ring {
    pub(crate) nodes: Vec<u8>,
    pub(crate) n: usize,
}

/// The number from which on writes are deletes.
pub(crate) const DELETES: u32 = 1 << 16;

/// The size of the groups of numbers whose writes have one order.
const GROUP: u32 = 1 << 12;
const CAUSAL_GROUP: u32 = 14;
const LAST_WRITE_GROUP: u32 = 15;
/// The first number of the writes of a store with siblings.
pub(crate) const CAUSAL: u32 = CAUSAL_GROUP * GROUP;
/// The first number of the writes of a store in which the last write wins.
pub(crate) const LAST_WRITE: u32 = LAST_WRITE_GROUP * GROUP;

pub(crate) const fn is_delete(write: u32) -> bool {
    write >= DELETES
}

impl StoreModel for Toy {
    type Key = u8;
    type Node = u8;
    type Client = u8;
    type Request = u32;
    type Write = u32;
    type Announced = u32;
    type Copy = Versions;
    type Ring = Ring;

    fn hash(_: &u8) -> u64 {
        // Keys with the same hash are distinguished all the same.
        7
    }

    fn announced(write: u32) -> u32 {
        write
    }

    fn has(versions: &Versions, write: u32) -> bool {
        versions.0.values().any(|past| past.contains(&write))
    }

    fn order(write: u32) -> WriteOrder {
        match write / GROUP {
            CAUSAL_GROUP => WriteOrder::Causal,
            LAST_WRITE_GROUP => WriteOrder::LastWriteWins,
            // As in a register, a version of a random run follows what its coordinator has found, not what its client has read.
            _ => WriteOrder::Linearized,
        }
    }

    fn values(versions: &Versions) -> impl Iterator<Item = u32> {
        versions.0.keys().copied().filter(|write| !is_delete(*write))
    }

    fn branches(versions: &Versions) -> u16 {
        versions.0.len() as u16
    }

    fn writes(versions: &Versions) -> impl Iterator<Item = u32> {
        versions.0.keys().copied()
    }

    fn same_versions(a: &Versions, b: &Versions) -> bool {
        a.0.keys().eq(b.0.keys())
    }

    fn replicas(ring: &Ring, key: &u8) -> SmallVec<u8, 4> {
        let from = usize::from(*key) % ring.nodes.len();
        ring.nodes.iter().cycle().skip(from).take(ring.n).copied().collect()
    }
}

impl Versions {
    /// Returns a version set with a single version.
    pub(crate) fn of(write: u32, follows: impl IntoIterator<Item = u32>) -> Self {
        let past = follows.into_iter().chain([write]).collect();
        Self(BTreeMap::from([(write, Arc::new(past))]))
    }

    /// Returns all writes that the versions are or follow.
    pub(crate) fn past(&self) -> BTreeSet<u32> {
        self.0.values().flat_map(|past| past.iter().copied()).collect()
    }

    /// Returns the versions of both sets, except those that another one follows.
    pub(crate) fn merged(&self, other: &Self) -> Self {
        let all: BTreeMap<_, _> =
            self.0.iter().chain(&other.0).map(|(w, past)| (*w, Arc::clone(past))).collect();
        let followed = |write: &u32| all.iter().any(|(w, past)| w != write && past.contains(write));
        Self(
            all.iter()
                .filter(|(w, _)| !followed(w))
                .map(|(w, past)| (*w, Arc::clone(past)))
                .collect(),
        )
    }
}

/// Makes a call of the oracle.
macro_rules! calls {
    ($call:expr, $at:expr, $to:expr) => {
        match $call {
            Call::Assigned(ring) => $to.assigned($at, ring.clone()),
            Call::Holds { node, key, versions } => $to.holds($at, *node, key, versions),
            Call::Wiped(node) => $to.wiped($at, *node),
            Call::Invoked { request, client, key, sort, vanishes } => {
                $to.invoked($at, *request, *client, key, *sort, *vanishes);
            }
            Call::Coordinated { request, write } => $to.coordinated($at, *request, *write),
            Call::Hinted { node, key, versions } => $to.hinted($at, *node, key, versions),
            Call::Committed { request, acknowledgements, n } => {
                $to.committed($at, *request, *acknowledgements, *n);
            }
            Call::Wrote { request, write, versions, vanishes } => {
                $to.wrote($at, *request, *write, versions, *vanishes);
            }
            Call::Read { request, answer } => $to.read($at, *request, answer),
            Call::Ended { request, undone } => $to.ended($at, *request, *undone),
            Call::Hints { node, held, bytes, oldest } => {
                $to.hints($at, *node, *held, *bytes, *oldest);
            }
        }
    };
}

/// A call of the oracle.
#[derive(Clone, Debug)]
pub(crate) enum Call {
    Assigned(Ring),
    Holds { node: u8, key: u8, versions: Versions },
    Wiped(u8),
    Invoked { request: u32, client: u8, key: u8, sort: OperationKind, vanishes: bool },
    Hinted { node: u8, key: u8, versions: Versions },
    Coordinated { request: u32, write: Option<u32> },
    Committed { request: u32, acknowledgements: u16, n: u16 },
    Wrote { request: u32, write: u32, versions: Versions, vanishes: Option<u64> },
    Read { request: u32, answer: Versions },
    Ended { request: u32, undone: bool },
    Hints { node: u8, held: u32, bytes: u64, oldest: Option<u64> },
}

impl Call {
    /// Returns the same call in a run that takes `by` times as long.
    pub(crate) fn stretched(&self, by: u64) -> Self {
        let mut call = self.clone();
        match &mut call {
            Self::Wrote { vanishes: Some(at), .. } | Self::Hints { oldest: Some(at), .. } => {
                *at *= by;
            }
            _ => {}
        }
        call
    }

    /// Makes the call of an oracle.
    pub(crate) fn make(&self, at: u64, oracle: &mut Oracle<Toy>) {
        calls!(self, at, oracle);
    }

    /// Makes the call of a monitor.
    pub(crate) fn observe_by(&self, at: u64, monitor: &mut Monitor<Toy>) {
        monitor.observe(at, |oracle| self.make(at, oracle), |_, _| ());
    }
}
