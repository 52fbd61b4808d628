//! Configuration of a node.

use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

use crate::settings::{Order, Settings};
use crate::{Duration, Levels, Needed, NodeId, Operation, Partitioning, Placement, Quorum, Ring};

/// The configuration of a node, which is the same for all nodes of a cluster.
#[derive(Clone, Debug)]
pub struct Config {
    /// The number of replicas, and the numbers that must answer.
    pub quorum: Quorum,
    /// The consistency levels, which take the place of R and W.
    pub levels: Levels,
    /// The data centres and racks, or `None` if the replicas of a key are the first N nodes.
    pub placement: Option<Arc<Placement>>,
    /// The division of the ring.
    pub partitioning: Partitioning,
    /// The time for which a coordinator waits for answers before it fails the request.
    pub request_timeout: Duration,
    /// The settings of every mechanism.
    pub settings: Arc<Settings>,
    /// The computed rings, shared by all nodes that have clones of this configuration.
    pub rings: Rings,
    /// Whether hints wait until [`Node::deliver_hints`](crate::Node::deliver_hints) is called.
    pub holds_hints: bool,
    /// The root of the node's randomness, which selects the peers it gossips to.
    pub seed: u64,
}

/// N = 3 and R = W = 2, with eight tokens for each node and the default [`Settings`].
impl Default for Config {
    fn default() -> Self {
        Self {
            quorum: Quorum::new(3, 2, 2).expect("R and W are between 1 and N"),
            levels: Levels::default(),
            placement: None,
            partitioning: Partitioning::RandomTokens { tokens: 8 },
            request_timeout: Duration::from_ms(500),
            settings: Arc::default(),
            rings: Rings::default(),
            holds_hints: false,
            seed: 0,
        }
    }
}

impl Config {
    /// Returns the order of versions, which is always total if keys are registers.
    pub fn order(&self) -> Order {
        self.settings.order()
    }

    /// Returns the answers that an operation needs if this node coordinates it.
    pub fn needed(&self, operation: Operation, coordinator: NodeId) -> Needed {
        let placement = self.placement.as_deref();
        let local = placement.map_or(0, |placement| placement.centre(coordinator));
        self.levels.needed(operation, self.quorum, placement, local)
    }

    /// Whether two nodes are in one data centre.
    pub(crate) fn are_in_same_centre(&self, one: NodeId, other: NodeId) -> bool {
        self.placement
            .as_ref()
            .is_none_or(|placement| placement.centre(one) == placement.centre(other))
    }

    /// Returns the ring of these nodes.
    pub(crate) fn ring(&self, nodes: &[NodeId]) -> Arc<Ring> {
        self.rings.of(self, nodes)
    }
}

/// The number of rings that are cached. Views differ for some rounds of gossip only.
const CACHED_RINGS_MAX: usize = 16;

/// A ring and its division.
type CachedRing = (Partitioning, Arc<Ring>);

/// A cache of rings by their nodes. A ring is a function of its nodes; since each node of a cluster
/// has a view of its own, sharing the rings of equal views saves work and changes nothing else.
#[derive(Clone, Default)]
pub struct Rings {
    known: Arc<Mutex<Vec<CachedRing>>>,
}

impl Rings {
    /// Returns the ring of these nodes, and computes it if it is not cached.
    fn of(&self, config: &Config, nodes: &[NodeId]) -> Arc<Ring> {
        let Config { partitioning, placement, .. } = config;
        // Nothing panics while the lock is held, so the data behind a poisoned lock is valid.
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let matches = |(how, ring): &&CachedRing| {
            how == partitioning && ring.nodes() == nodes && ring.placement() == placement.as_deref()
        };
        if let Some((_, ring)) = known.iter().find(matches) {
            return Arc::clone(ring);
        }
        let ring = partitioning.ring(nodes.iter().copied()).with_placement(placement.clone());
        let ring = Arc::new(ring);
        if known.len() == CACHED_RINGS_MAX {
            known.remove(0);
        }
        known.push((partitioning.clone(), Arc::clone(&ring)));
        ring
    }
}

impl fmt::Debug for Rings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Rings").finish_non_exhaustive()
    }
}
