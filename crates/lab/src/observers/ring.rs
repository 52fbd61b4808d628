//! The shares of the ring that nodes own.

use std::sync::Arc;

use ringside_store::{NodeId, Ring};

/// The fractions of a ring of which each node is a replica, and the first one. Calculated once per ring, because
/// the calculation visits every arc.
#[derive(Clone, Debug)]
pub(crate) struct Shares {
    ring: Arc<Ring>,
    n: u16,
    replicas: Arc<[(NodeId, f64)]>,
    primaries: Arc<[(NodeId, f64)]>,
    /// The mean share divided by the greatest.
    pub(crate) balance: f64,
}

impl Shares {
    /// Calculates the shares of a ring with `n` replicas of each key.
    pub(crate) fn of(ring: &Arc<Ring>, n: u16) -> Self {
        let replicas = ring.shares(n).into();
        let primaries = ring.shares(1).into();
        let balance = ring.load_balance_efficiency(n);
        Self { ring: Arc::clone(ring), n, replicas, primaries, balance }
    }

    /// Calculates the shares again if the ring or N is another one.
    pub(crate) fn recompute_if_changed(&mut self, ring: &Arc<Ring>, n: u16) {
        if !Arc::ptr_eq(&self.ring, ring) || self.n != n {
            *self = Self::of(ring, n);
        }
    }

    /// Returns the fractions of which a node is the first replica, and a replica.
    pub(crate) fn of_node(&self, node: NodeId) -> [f64; 2] {
        [&self.primaries, &self.replicas].map(|shares| {
            let found = shares.binary_search_by_key(&node, |(id, _)| *id);
            found.map_or(0.0, |index| shares[index].1)
        })
    }
}
