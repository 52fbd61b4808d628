//! Settings of every mechanism of the store, as plain data.
//!
//! They can change while a node runs. By default, every mechanism that sends its own messages is off, which leaves only
//! the basic get and put.

mod check;
mod streaming;

use serde::{Deserialize, Serialize};

use crate::Duration;
use crate::failure_detector::Detection;

pub use check::{SettingsBound, SettingsError};
pub use streaming::Streaming;

/// The settings of every mechanism, which are the same for all nodes of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Settings {
    /// Comparison of versions.
    pub versions: Versions,
    /// Quorum rules: whose answers count, and how replicas are asked.
    pub quorum: QuorumRules,
    /// How a read repairs stale replicas.
    pub read_repair: ReadRepair,
    /// Hinted handoff.
    pub hints: Hints,
    /// Merkle anti-entropy.
    pub anti_entropy: AntiEntropy,
    /// Gossip, and the failure detector that uses its heartbeats.
    pub gossip: Gossip,
    /// The movement of ranges when nodes join and leave.
    pub streaming: Streaming,
    /// Deletes and values that expire.
    pub deletes: Deletes,
}

/// Comparison of versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Versions {
    /// Which of two versions replaces the other.
    pub order: Order,
    /// The rule for truncating clocks, or `None` to never truncate them.
    pub truncation: Option<Truncation>,
}

/// The order of versions: which of two replaces the other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Order {
    /// Dotted version vectors (Preguiça et al., 2012): a version replaces those that its writer had
    /// seen, and no others.
    #[default]
    Dotted,
    /// Plain version vectors with an entry per coordinator, as in early Riak. All siblings of a key share one vector.
    /// This is cheap, but cannot distinguish the writes that a client had seen from the writes that its coordinator
    /// knew of.
    Plain,
    /// The version with the latest timestamp from its coordinator's wall clock wins, as in Cassandra. A key always
    /// has one version, and the other versions leave no trace.
    LastWriteWins,
}

/// The rule by which a version's clock is truncated (Dynamo, section 4.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Truncation {
    /// The maximum number of actors in a clock. Beyond it, the actors with the oldest writes are dropped.
    pub entries: u16,
    /// The minimum time since an actor's last write before the actor may be dropped.
    pub age: Duration,
}

/// Quorum rules: whose answers count, and how replicas are asked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct QuorumRules {
    /// Whether fallbacks replace the key's replicas that are believed to be down (Dynamo, section 4.6). If not, the
    /// quorum is strict: only the key's own N replicas count.
    pub sloppy: bool,
    /// The replicas that a read asks first.
    pub ask: Ask,
    /// Whether only one replica sends its versions, while the other replicas send a digest.
    pub digests: bool,
    /// The quantile of a coordinator's read latencies after which it asks one more replica, or
    /// `None` for never. It has an effect only if a read asks R replicas.
    pub speculation: Option<f64>,
    /// Whether keys are linearizable registers (Attiya, Bar-Noy and Dolev, 1995): a read writes its
    /// result back to a quorum before it replies, and a writer reads a quorum first.
    pub register: bool,
    /// The number of operations that a coordinator may have in progress, or `None` for any number.
    pub most_in_progress: Option<u32>,
}

/// The replicas that a read asks first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ask {
    /// All N replicas; the first R answers decide.
    #[default]
    All,
    /// R replicas: the coordinator itself if it is a replica, then the next replicas in ring order.
    Quorum,
}

/// How a read repairs stale replicas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReadRepair {
    /// Stale replicas are not repaired.
    Off,
    /// After the reply, stale replicas are sent their missing versions, including versions from late answers (Dynamo,
    /// section 5).
    #[default]
    Asynchronous,
    /// The read replies only once R replicas hold its result, as in Cassandra. A later read of R replicas then cannot
    /// return an older result.
    Blocking,
}

/// Hinted handoff (Dynamo, section 4.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Hints {
    /// Whether writes for unavailable replicas are kept as hints and delivered later.
    pub on: bool,
    /// The node that keeps a hint.
    pub holder: Holder,
    /// Whether the acknowledgement of a hint counts towards W.
    pub count: bool,
    /// The lifetime of a hint. Also, no new hints are kept for a replica that has been down for longer than this.
    pub window: Duration,
    /// The largest number of hints that a node keeps for one replica.
    pub most_per_target: u32,
    /// The period with which a holder checks whether it can deliver.
    pub period: Duration,
    /// The largest number of hints that a holder delivers per second.
    pub keys_per_second: u32,
}

/// The node that keeps a hint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Holder {
    /// The next node on the ring that is up (Dynamo).
    #[default]
    StandIn,
    /// The coordinator (Cassandra).
    Coordinator,
}

/// Merkle anti-entropy (Dynamo, section 4.7).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AntiEntropy {
    /// Whether replicas compare their trees.
    pub on: bool,
    /// The period with which a node compares with each peer.
    pub period: Duration,
    /// The number of peers that a node compares with at once.
    pub concurrency: u16,
    /// The largest number of keys that a node sends per second for anti-entropy.
    pub keys_per_second: u32,
    /// The depth of the trees: each range has 2^depth buckets, 0 to 12.
    pub depth: u8,
}

/// Gossip (Dynamo, section 4.8), and the failure detector that uses its heartbeats.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Gossip {
    /// Whether nodes gossip. Without gossip no node learns of joins and leaves, and every node is
    /// believed to be up.
    pub on: bool,
    /// The period with which a node sends its view to one random peer.
    pub period: Duration,
    /// The rule by which a node suspects that a peer is down.
    pub detection: Detection,
}

/// Deletes and values that expire.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Deletes {
    /// The time for which tombstones are kept (Cassandra's `gc_grace`), or `None` to keep them forever.
    pub grace: Option<Duration>,
    /// The time to live of values whose put specifies none, or `None` if such values never expire.
    pub default_ttl: Option<Duration>,
}

impl Default for Hints {
    fn default() -> Self {
        Self {
            on: false,
            holder: Holder::StandIn,
            count: true,
            window: Duration::from_secs(3 * 3_600),
            most_per_target: 10_000,
            period: Duration::from_secs(1),
            keys_per_second: 500,
        }
    }
}

impl Default for AntiEntropy {
    fn default() -> Self {
        Self {
            on: false,
            period: Duration::from_secs(5),
            concurrency: 2,
            keys_per_second: 500,
            depth: 4,
        }
    }
}

impl Default for Gossip {
    fn default() -> Self {
        Self {
            on: false,
            // A fifth of Cassandra's period, so that a class does not have to wait half a minute for a suspicion.
            period: Duration::from_ms(200),
            detection: Detection::PhiAccrual { threshold: 8.0 },
        }
    }
}
