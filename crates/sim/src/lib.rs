//! Discrete-event simulator of a cluster of `ringside-store` nodes.
//!
//! It owns virtual time, the channels between nodes, the disks that survive a crash, the clients and their workload,
//! and the faults. It does not check results. Observers decide whether a read was stale or a history linearizable, and
//! they read only the [`Journal`] and what [`Cluster::watch`] reports.
//!
//! All randomness is counter-based (see `ringside-random`) and all order is total, so that the same
//! configuration and calls give a byte-identical journal natively and in WebAssembly.
//!
//! This is `examples/stale_read.rs`:
//!
//! ```
#![doc = include_str!("../examples/stale_read.rs")]
//! ```

mod chaos;
mod clients;
mod cluster;
mod config;
mod error;
mod journal;
mod message;
mod network;
mod queue;
mod shuffle;
mod swizzle;
mod workload;

pub use cluster::{
    Cluster, DifferingKey, ExchangeBegun, ExchangeSent, Handling, NodeGauges, NodeView, NodeWork,
    Observation, ObservationKind, WorkCount, WorkTotals,
};
pub use config::{ClientPlacement, ClockSkew, Config, CoordinatorChoice, MAX_NODES, Service};
pub use error::ClusterError;
pub use journal::{
    Digest, Entry, EntryKind, Envelope, Intervention, Journal, Loss, MessageCounts, Outcome,
};
pub use message::{ClientId, Contents, Endpoint, InFlight, MessageId, Payload};
pub use network::{Channels, Legs, LinkImpairment, LinkModel, Regions};
pub use ringside_store::MessageKind;
pub use workload::{PopularKeys, Workload};
