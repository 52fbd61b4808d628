//! Configuration of a cluster at the start of a run.

use std::sync::Arc;

use ringside_sorted::SortedMap;

use ringside_random::Latency;
use ringside_store::{Duration, Key, Levels, NodeId, Partitioning, Placement, Quorum, Settings};
use serde::{Deserialize, Serialize};

use crate::{Channels, Workload};

/// The most nodes that a cluster can have.
pub const MAX_NODES: u16 = 100;

/// The settings of a cluster and its clients at the start of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// The seed from which everything random is drawn.
    pub seed: u64,
    /// The number of nodes.
    pub nodes: u16,
    /// The number of people who coordinate their requests themselves, each on a node without tokens.
    pub people: usize,
    /// The keys that have a type, or a position that is chosen by hand.
    pub declared_keys: Vec<Key>,
    /// The partitioning of the ring among the nodes.
    pub partitioning: Partitioning,
    /// N, R and W.
    pub quorum: Quorum,
    /// The consistency levels, which take the place of R and W.
    pub levels: Levels,
    /// The data centres and racks of the nodes, or `None` if there are none. A data centre is one of the
    /// [`Regions`](crate::Regions) of the channels, if there are as many.
    pub placement: Option<Arc<Placement>>,
    /// The timeout of a coordinator's requests to replicas.
    pub request_timeout: Duration,
    /// The switches and dials of the store.
    pub settings: Settings,
    /// The service time of nodes and the capacity of their mailboxes.
    pub service: Service,
    /// The nodes with wrong wall clocks, and how wrong they are.
    pub clocks: SortedMap<NodeId, ClockSkew>,
    /// The behaviour of the channels.
    pub channels: Channels,
    /// The choice of the node that a client asks.
    pub coordinator: CoordinatorChoice,
    /// The timeout of a client's operations.
    pub client_timeout: Duration,
    /// The generated load, or `None` for no load.
    pub load: Option<Workload>,
}

/// Three nodes with the store's defaults, on the default [`Channels`], without a workload.
impl Default for Config {
    fn default() -> Self {
        let store = ringside_store::Config::default();
        Self {
            seed: store.seed,
            nodes: store.quorum.n(),
            people: 0,
            declared_keys: Vec::new(),
            partitioning: store.partitioning,
            quorum: store.quorum,
            levels: store.levels,
            placement: store.placement,
            request_timeout: store.request_timeout,
            settings: Settings::default(),
            service: Service::default(),
            clocks: SortedMap::new(),
            channels: Channels::default(),
            coordinator: CoordinatorChoice::default(),
            client_timeout: Duration::from_secs(1),
            load: None,
        }
    }
}

/// The service time of nodes and the capacity of their mailboxes.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Service {
    /// The service time of one message, or `None` if handling a message takes no time.
    pub time: Option<Latency>,
    /// The number of messages that may wait at a node that has a service time. Further ones are
    /// refused.
    pub mailbox: u32,
}

impl Default for Service {
    fn default() -> Self {
        Self { time: None, mailbox: 64 }
    }
}

/// The skew of a node's wall clock: offset and drift.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClockSkew {
    /// Its lead, in microseconds; a lag if negative.
    pub skew_us: i64,
    /// Its additional speed, in parts per million; it runs slower if negative.
    pub drift_ppm: i32,
}

/// Where the clients are. By default they ask nodes in any data centre.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ClientPlacement {
    /// The index of the data centre of all clients. They ask another one only while all nodes of theirs are down.
    pub centre: Option<u16>,
    /// Deals [fixed](CoordinatorChoice::Fixed) clients over their nodes in turn, from this one on, instead of at random.
    pub first_node: Option<NodeId>,
}

impl ClientPlacement {
    /// Whether nothing is said about the clients.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// The choice of the node that a client asks, which coordinates. If it refuses, the next is asked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CoordinatorChoice {
    /// A random one of the key's N replicas, then the others in ring order: a client that knows the
    /// ring (Dynamo, section 6.4).
    #[default]
    Replica,
    /// A random node: a load balancer that knows nothing of keys.
    Any,
    /// The same node for all operations of one client.
    Fixed,
    /// The replica that answered this client's last read of the key first; before any read, as
    /// [`CoordinatorChoice::Replica`].
    Fastest,
    /// A random node that is not one of the key's N replicas, as PBS assumes (Bailis et al., VLDB 2012, section 4.2):
    /// a proxy without data. If every node is a replica, as [`CoordinatorChoice::Replica`].
    Apart,
}
