//! Observations of the true state: every change to a key on any node, as it happens.
//!
//! The journal has only the events that nodes emit about themselves. The observers that check the store must not trust
//! those events, so observations report the stored data itself. Observing does not affect the run, because no node
//! reads the observations.

use std::sync::Arc;

use ringside_store::crdt::Update;
use ringside_store::version::{Context, Dot, Siblings};
use ringside_store::{Event, HeartbeatStats, Instant, Key, NodeId, Output, RequestId, Ring};

use super::exchange_observations::{DifferingKey, ExchangeBegun, ExchangeSent, WatchedDetector};
use super::host::State;
use super::{Cluster, Intervention};
use crate::ClientId;

/// An observation, with its position in the journal.
#[derive(Clone, Debug)]
pub struct Observation {
    /// The number of the next journal entry: the observation was made just before that entry.
    pub before: u64,
    /// The virtual time of the observation.
    pub at: Instant,
    /// What was observed.
    pub kind: ObservationKind,
}

/// The kind of an observation, with its data.
#[derive(Clone, Debug)]
pub enum ObservationKind {
    /// A node's copy of a key changed: the node now stores different versions of the key.
    Copy {
        /// The node.
        node: NodeId,
        /// The key.
        key: Key,
        /// The versions that it holds now; empty if it has forgotten the key.
        siblings: Siblings,
    },
    /// The versions in a node's hints for one key changed. For the totals over all keys, see [`Self::Hints`].
    Hinted {
        /// The node.
        node: NodeId,
        /// The key.
        key: Key,
        /// The versions in all hints that the node holds for the key; empty if there are no such hints.
        siblings: Siblings,
    },
    /// A coordinator assigned a dot to a write. The dot is the write's unique name. This observation comes before any
    /// replica stores the write.
    Named {
        /// The write's request.
        request: RequestId,
        /// The key.
        key: Key,
        /// The write's dot.
        dot: Dot,
    },
    /// The write that was just invoked has an explicit *basis*: the versions that it replaces. Normally a write
    /// replaces all versions that its client has seen. But a read-modify-write replaces only the versions that its read
    /// returned, and a blind write replaces none.
    Basis {
        /// The write.
        request: RequestId,
        /// The versions that the write replaces.
        siblings: Siblings,
    },
    /// A client is about to send an update of a counter or a set.
    Updating {
        /// The request.
        request: RequestId,
        /// The key.
        key: Key,
        /// The update.
        update: Box<Update>,
    },
    /// A client was told about writes by other clients.
    Told {
        /// The client.
        client: ClientId,
        /// The key.
        key: Key,
        /// The writes.
        writes: Box<Context>,
    },
    /// A node lost its disk, with all its keys and hints.
    Wiped(NodeId),
    /// The number or the total size of the hints that a node holds changed.
    Hints {
        /// The node.
        node: NodeId,
        /// The number of hints that the node holds now.
        held: u32,
        /// Their size in bytes.
        bytes: u64,
        /// The time at which the oldest hint was created.
        oldest: Option<Instant>,
        /// The number of hints that the node has ever kept, including hints that it no longer holds.
        kept: u64,
        /// The number of hints that the node has merged into its own data or into its other hints, usually because the
        /// replica that they were meant for left the cluster.
        adopted: u64,
    },
    /// The ring (as [`Cluster::ring`] returns it) or N changed, so keys may have other replicas now.
    Ring {
        /// The ring.
        ring: Arc<Ring>,
        /// N: how many replicas a key has.
        n: u16,
    },
    /// A node began an anti-entropy exchange.
    ExchangeBegun(Box<ExchangeBegun>),
    /// A message of an exchange was sent.
    ExchangeSent(ExchangeSent),
    /// A replica found that its peer holds other versions of a key.
    KeyDiffers(Box<DifferingKey>),
    /// The heartbeat statistics of the watched failure detector changed. The watched detector is one node's detector
    /// for one peer. The statistics are `None` if that node is stopped or no longer tracks the peer.
    Detector(Option<HeartbeatStats>),
}

/// The observations that the caller has not taken yet, and the state that is needed to make further observations.
#[derive(Clone, Debug)]
pub(super) struct Observations {
    pending: Vec<Observation>,
    pub(super) reads_without_write: Vec<RequestId>,
    /// The failure detector that is watched.
    pub(super) detector: Option<WatchedDetector>,
    /// The number of keys visited so far to measure the buckets of Merkle trees. A measurement is skipped if it would
    /// exceed the budget of key visits (see `INITIAL_VISIT_BUDGET`).
    pub(super) keys_visited: u64,
    /// The ring last observed.
    ring: Arc<Ring>,
    /// The N last observed.
    n: u16,
}

impl Cluster {
    /// Starts to record observations. The first observation reports the ring and N. Data that nodes already hold is not
    /// reported, so call this before the run starts in order to observe everything.
    pub fn watch(&mut self) {
        let ring = Arc::clone(self.ring());
        let n = self.config.quorum.n();
        let mut observations = Observations {
            pending: Vec::new(),
            reads_without_write: Vec::new(),
            detector: None,
            keys_visited: 0,
            ring: Arc::clone(&ring),
            n,
        };
        observations.push(self.journal.written(), self.now, ObservationKind::Ring { ring, n });
        self.observations = Some(observations);
        // `people` are the hidden nodes that coordinate the requests of named clients, such as Ann.
        for host in self.hosts.members.iter_mut().chain(&mut self.hosts.people) {
            if let State::Up(node) = &mut host.state {
                node.record_changes();
            }
        }
    }

    /// Takes the observations made since the last call, in the order in which they were made.
    pub fn take_observations(&mut self) -> Vec<Observation> {
        let Some(Observations { pending, reads_without_write, .. }) = &mut self.observations else {
            return Vec::new();
        };
        reads_without_write.clear();
        // The next batch is likely to be about as large, and growing a vector step by step is slow.
        let next_batch = Vec::with_capacity(2 * pending.len());
        std::mem::replace(pending, next_batch)
    }

    /// Lists the reads of read-modify-writes that have failed since the last [`Self::take_observations`]. Their writes
    /// were never sent, so the journal does not have them.
    pub fn reads_without_write(&self) -> &[RequestId] {
        self.observations.as_ref().map_or(&[], |observations| &observations.reads_without_write)
    }

    /// Records what has changed in a node. Call this after the node has handled an input, and before its outputs are
    /// taken.
    pub(super) fn observe_node(&mut self, id: NodeId) {
        let Some(observations) = &mut self.observations else { return };
        let next_entry_number = self.journal.written();
        let at = self.now;
        let host = &mut self.hosts[id];
        let State::Up(node) = &mut host.state else { return };
        // A node that has just started does not record its changes yet, so switch that on. It has not changed any key
        // so far, so nothing is missed.
        node.record_changes();
        for output in node.outputs() {
            if let Output::Event(Event::Coordinating { request, key, dot: Some(dot), .. }) = output
            {
                observations.push(
                    next_entry_number,
                    at,
                    ObservationKind::Named { request: *request, key: key.clone(), dot: *dot },
                );
            }
        }
        if node.has_changes() {
            node.drain_changes().for_each(|(key, siblings)| {
                let kind = ObservationKind::Copy { node: id, key, siblings };
                observations.push(next_entry_number, at, kind);
            });
        }
        for (key, siblings) in node.take_hint_changes() {
            observations.push(
                next_entry_number,
                at,
                ObservationKind::Hinted { node: id, key, siblings },
            );
        }
        let hints = node.disk().hints();
        if hints.revision() != host.last_observed.hints_revision {
            host.last_observed.hints_revision = hints.revision();
            let held = hints.len();
            let bytes = hints.bytes();
            let oldest = hints.oldest();
            let node = id;
            let kept = hints.kept();
            let adopted = hints.adopted();
            let kind = ObservationKind::Hints { node, held, bytes, oldest, kept, adopted };
            observations.push(next_entry_number, at, kind);
        }
        let ring = node.ring();
        if host
            .last_observed
            .ring
            .as_ref()
            .is_none_or(|observed_ring| !Arc::ptr_eq(observed_ring, ring))
        {
            host.last_observed.ring = Some(Arc::clone(ring));
            self.observe_ring();
        }
        if self.is_detector_watched(id) {
            self.observe_detector();
        }
    }

    /// Records an observation about a client.
    pub(super) fn observe_client(&mut self, kind: ObservationKind) {
        if let Some(observations) = &mut self.observations {
            observations.push(self.journal.written(), self.now, kind);
        }
    }

    /// Records the consequences of an intervention, which is a change from outside such as a crash.
    pub(super) fn observe_intervention(&mut self, intervention: &Intervention) {
        self.observe_detector();
        let next_entry_number = self.journal.written();
        let at = self.now;
        let Some(observations) = &mut self.observations else { return };
        match intervention {
            Intervention::Wipe(node) => {
                // The new, empty disk counts the revisions of its hints from zero again.
                self.hosts[*node].last_observed.hints_revision = 0;
                observations.push(next_entry_number, at, ObservationKind::Wiped(*node));
            }
            // `Cluster::ring` returns one node's ring, and after a join it may return the joining node's ring. Forget
            // the ring that was last observed at that node, so that `observe_node` calls `observe_ring` even if the
            // node's own ring is unchanged.
            Intervention::Join(node) => {
                self.hosts[*node].last_observed.ring = None;
                return;
            }
            // These interventions can change N, or change which node's ring `Cluster::ring` returns.
            Intervention::Crash(_) | Intervention::Restart(_) | Intervention::Quorum(_) => {}
            _ => return,
        }
        self.observe_ring();
    }

    /// Observes the ring and N, if they changed.
    fn observe_ring(&mut self) {
        let ring = Arc::clone(self.ring());
        let n = self.config.quorum.n();
        let next_entry_number = self.journal.written();
        let at = self.now;
        let Some(observations) = &mut self.observations else { return };
        if observations.n != n || observations.ring.nodes() != ring.nodes() {
            (observations.ring, observations.n) = (Arc::clone(&ring), n);
            observations.push(next_entry_number, at, ObservationKind::Ring { ring, n });
        }
    }
}

impl Observations {
    /// Adds an observation.
    pub(super) fn push(&mut self, next_entry_number: u64, at: Instant, kind: ObservationKind) {
        self.pending.push(Observation { before: next_entry_number, at, kind });
    }
}
