//! Settings of every mechanism of the store, as plain data.
//!
//! The settings can change while a node runs. By default, the background mechanisms (hinted handoff, anti-entropy and
//! gossip) are off, so nodes send messages only to serve requests.
//!
//! Scenario files store the names of these fields and variants, so some keep older words: `most` means "maximum", and
//! `StandIn` means "fallback node".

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
    /// How versions are compared, and how their vector clocks are truncated.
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
    /// How long tombstones and values are kept.
    pub deletes: Deletes,
}

impl Settings {
    /// Returns the order of versions, which is always total if keys are registers.
    pub const fn order(&self) -> Order {
        if self.quorum.register { Order::LastWriteWins } else { self.versions.order }
    }

    /// Whether fallbacks can answer for replicas. Without gossip no node is suspected, so a sloppy quorum acts as a
    /// strict quorum.
    pub const fn uses_fallbacks(&self) -> bool {
        self.quorum.sloppy && self.gossip.on
    }
}

/// How versions are compared, and how their vector clocks are truncated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Versions {
    /// The rule that decides which of two versions replaces the other.
    pub order: Order,
    /// The rule for truncating vector clocks, or `None` to never truncate them.
    pub truncation: Option<Truncation>,
}

/// The rule that decides which of two versions replaces the other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Order {
    /// Dotted version vectors (Preguiça et al., 2012): a version replaces exactly the versions that its writer had
    /// seen.
    #[default]
    Dotted,
    /// Plain version vectors with an entry per coordinator, as in early Riak. All siblings of a key share one vector.
    /// This is cheap, but the vector cannot tell which of the siblings a writer had seen. A write can therefore become
    /// a sibling of a version that it should have replaced.
    Plain,
    /// The version with the latest timestamp wins, as in Cassandra. The timestamp comes from the wall clock of the
    /// write's coordinator. A key never has siblings, because all other versions are discarded.
    LastWriteWins,
}

/// The rule by which a version's vector clock is truncated (Dynamo, section 4.4). The clock has one entry for each
/// actor. An actor is a node that has coordinated a write of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Truncation {
    /// The maximum number of entries in a clock. If a clock has more, the actors that wrote least recently are dropped.
    pub entries: u16,
    /// The minimum time since an actor's last write before the actor may be dropped.
    pub age: Duration,
}

/// Quorum rules: whose answers count, and how replicas are asked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct QuorumRules {
    /// Whether a fallback node takes the place of each replica that is believed to be down (Dynamo, section 4.6). If
    /// not, the quorum is strict: only the key's own N replicas count.
    pub sloppy: bool,
    /// The replicas that a read asks at its start. With `speculation`, it may ask another replica later.
    pub ask: Ask,
    /// Whether only one replica sends its versions, while the other replicas send a digest.
    pub digests: bool,
    /// The threshold for speculative reads, as a quantile of the coordinator's read latencies. With 0.99, a read that
    /// takes longer than the 99th percentile asks one more replica. `None` turns speculation off. Speculation applies
    /// only with [`Ask::Quorum`].
    pub speculation: Option<f64>,
    /// Whether keys are linearizable registers (Attiya, Bar-Noy and Dolev, 1995): a read writes its
    /// result back to a quorum before it replies, and a writer reads a quorum first.
    pub register: bool,
    /// The maximum number of operations that a coordinator may have in progress, or `None` for no limit.
    pub most_in_progress: Option<u32>,
}

/// The replicas that a read asks at its start.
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
    /// The coordinator replies first, and then sends each stale replica the versions that it lacks. Answers that arrive
    /// after the reply are taken into account too (Dynamo, section 5).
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
    /// Whether hints count towards W: if true, the acknowledgement of a hint counts like that of a replica.
    pub count: bool,
    /// The lifetime of a hint, from its last write. For a replica that has been down for longer than this, only hints
    /// that count towards W are kept.
    pub window: Duration,
    /// The maximum number of hints that a node keeps for one target, which is the replica that a hint is meant for.
    pub most_per_target: u32,
    /// How often a node checks whether it can deliver its hints.
    pub period: Duration,
    /// The maximum number of hints that a node delivers per second.
    pub keys_per_second: u32,
}

/// The node that keeps a hint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Holder {
    /// A fallback node: the next node on the ring that is up, as in Dynamo.
    #[default]
    StandIn,
    /// The write's coordinator, as in Cassandra.
    Coordinator,
}

/// Merkle anti-entropy (Dynamo, section 4.7).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AntiEntropy {
    /// Whether replicas compare their Merkle trees.
    pub on: bool,
    /// The time between two rounds. In each round, a node compares its trees with each peer.
    pub period: Duration,
    /// The maximum number of peers with which a node compares its trees at the same time.
    pub concurrency: u16,
    /// The maximum number of keys that a node sends per second for anti-entropy.
    pub keys_per_second: u32,
    /// The depth of the Merkle trees, from 0 to 12. Each range of the ring has its own tree with 2^depth leaves.
    pub depth: u8,
}

/// Gossip (Dynamo, section 4.8), and the failure detector that uses its heartbeats.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Gossip {
    /// Whether nodes gossip. Without gossip no node learns of joins and leaves, and every node is
    /// believed to be up.
    pub on: bool,
    /// The time between two gossip rounds. In each round, a node sends its view of the cluster to one random peer.
    pub period: Duration,
    /// The rule by which a node suspects that a peer is down.
    pub detection: Detection,
}

/// How long tombstones and values are kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Deletes {
    /// The time for which tombstones are kept (Cassandra's `gc_grace`), or `None` to keep them forever.
    pub grace: Option<Duration>,
    /// The time to live for a put that does not set its own, or `None` if the value of such a put never expires.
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
            // Cassandra gossips once a second. Gossiping five times as often lets students see sooner that a node has
            // failed.
            period: Duration::from_ms(200),
            detection: Detection::PhiAccrual { threshold: 8.0 },
        }
    }
}
