//! One node of a Dynamo-style replicated key-value store, as a deterministic state machine.
//!
//! The store follows Dynamo (DeCandia et al., SOSP 2007): consistent hashing with virtual nodes, N
//! replicas of each key, coordinators that ask all N and respond at R or W answers, dotted version
//! vectors with siblings, and read repair.
//!
//! A [`Node`] does no I/O, reads no clock, draws all randomness from its seed and never sleeps. Time, messages and
//! requests are passed in, and outputs are polled from it. So the same node runs in a test, in a simulator and in a
//! browser tab. It does not depend on channels, client timeouts or observers.
//!
//! `examples/three_nodes.rs` has the loop that drives nodes:
//!
//! ```
#![doc = include_str!("../examples/three_nodes.rs")]
//! ```

mod anti_entropy;
mod cluster_view;
mod config;
mod coordinator;
pub mod crdt;
mod deadlines;
mod disk;
mod event;
mod expiry;
mod failure_detector;
mod fingerprint;
mod gossip;
mod handoff;
mod hints;
mod id;
mod key;
mod latency_window;
mod level;
mod membership;
pub mod merkle;
mod merkle_forest;
mod message;
mod message_kind;
mod names;
mod node;
mod output;
mod ownership_change;
mod partitioning;
mod placement;
mod probes;
mod quorum;
mod range;
mod range_set;
mod read_repair;
mod replica;
mod request;
mod ring;
mod ring_transitions;
pub mod settings;
mod sources;
mod storage;
mod streaming;
mod throttle;
mod time;
pub mod version;
mod wire_size;

pub use config::{Config, Rings};
pub use disk::Disk;
pub use event::{Event, HashPair, HintCause, HintRefusal};
pub use failure_detector::{Detection, HeartbeatStats};
pub use hints::HintStore;
pub use id::{NodeId, ParseNodeIdError, RequestId};
pub use key::{Key, Position, Value};
pub use level::{Level, Levels};
pub use membership::{Member, Status};
pub use message::Message;
pub use message_kind::MessageKind;
pub use names::Names;
pub use node::Node;
pub use output::Output;
pub use partitioning::Partitioning;
pub use placement::Placement;
pub use quorum::{Needed, Quorum, QuorumError, QuorumState, Tally};
pub use range::Range;
pub use request::{Operation, Request, RequestOptions, Response, UnavailableReason};
pub use ring::{PreferenceList, Ring, Token};
pub use ringside_sorted::{HashTable, NumberHasher};
pub use settings::{Settings, SettingsBound, SettingsError};
pub use streaming::Fetch;
pub use time::{Clock, Duration, DurationFault, Instant, ParseDurationError};
pub use wire_size::{BucketSize, PayloadSize};
