//! Observations of anti-entropy exchanges and of one node's failure detector.
//!
//! An *observation* is a fact that the views need but the journal lacks: the size of a message, the versions that two
//! nodes held when they compared a key, or the arrival of a heartbeat. Observations are recorded only after
//! [`Cluster::watch`] has been called. Heartbeats are observed only at the *watched* failure detector, which
//! [`Cluster::watch_detector`] chooses.
//!
//! In an *exchange*, two nodes (its *ends*) compare their Merkle trees. A *bucket* is the set of keys under one leaf.

use ringside_store::version::Siblings;
use ringside_store::{
    BucketSize, Event, HeartbeatStats, Key, Message, NodeId, PayloadSize, Range, RequestId,
};

use super::{Cluster, ObservationKind};
use crate::journal::Envelope;

/// Measuring the buckets of an exchange visits every key of both nodes. To keep that cheap, a run has a budget of key
/// visits, which starts at this number and grows by one with each journal entry.
const INITIAL_VISIT_BUDGET: u64 = 20_000;

/// An anti-entropy exchange that a node began.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExchangeBegun {
    /// The ID of the exchange.
    pub exchange: RequestId,
    /// The node that began the exchange, and its peer.
    pub ends: [NodeId; 2],
    /// The depth of the trees.
    pub depth: u8,
    /// The ranges whose trees are compared.
    pub ranges: Vec<Range>,
    /// The sizes of the buckets, indexed by end, then by range, then by leaf. `None` if measuring them would have cost
    /// too much.
    pub bucket_sizes: Option<[Vec<Vec<BucketSize>>; 2]>,
}

/// A message that was sent as part of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExchangeSent {
    /// The message's envelope: everything except its content.
    pub message: Envelope,
    /// The size of the message's content.
    pub size: PayloadSize,
}

/// A key whose versions differ between the two ends of an exchange, at the moment when one end found the difference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DifferingKey {
    /// The ID of the exchange.
    pub exchange: RequestId,
    /// The node that found the difference, and its peer.
    pub ends: [NodeId; 2],
    /// The key.
    pub key: Key,
    /// The versions that each node held, in the order of `ends`.
    pub held: [Siblings; 2],
}

/// The failure detector that is watched: one node's view of one peer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct WatchedDetector {
    /// The node that runs the failure detector, and the peer that it monitors.
    node_and_peer: (NodeId, NodeId),
    /// The heartbeat statistics last observed.
    last_stats: Option<HeartbeatStats>,
}

impl Cluster {
    /// Chooses the failure detector to watch, replacing any earlier choice. The heartbeat statistics that the node
    /// keeps about the peer are then observed. With `None`, no detector is watched. Does nothing before
    /// [`Cluster::watch`] has been called.
    pub fn watch_detector(&mut self, node_and_peer: Option<(NodeId, NodeId)>) {
        let detector = node_and_peer.map(|node_and_peer| WatchedDetector {
            node_and_peer,
            last_stats: self.heartbeat_stats(node_and_peer),
        });
        if let Some(observations) = &mut self.observations {
            observations.detector = detector;
        }
    }

    /// Returns the heartbeat statistics that `node` currently keeps about `peer`, or `None` if `node` is stopped or
    /// does not expect heartbeats from that peer.
    pub fn heartbeat_stats(&self, (node, peer): (NodeId, NodeId)) -> Option<HeartbeatStats> {
        self.hosts.get(node).and_then(|host| host.node()?.heartbeat_stats(peer))
    }

    /// Records an observation of the watched failure detector, if its statistics have changed.
    pub(super) fn observe_detector(&mut self) {
        let Some(detector) =
            self.observations.as_ref().and_then(|observations| observations.detector)
        else {
            return;
        };
        let stats = self.heartbeat_stats(detector.node_and_peer);
        if stats != detector.last_stats {
            self.observe(ObservationKind::Detector(stats));
            if let Some(observations) = &mut self.observations {
                observations.detector = Some(WatchedDetector { last_stats: stats, ..detector });
            }
        }
    }

    /// Whether the failure detector of a node is watched.
    pub(super) fn is_detector_watched(&self, node: NodeId) -> bool {
        let detector = self.observations.as_ref().and_then(|observations| observations.detector);
        detector.is_some_and(|watched| watched.node_and_peer.0 == node)
    }

    /// Records the size of a message that is being sent, if it belongs to an exchange. Only such messages have a
    /// `payload_size`.
    pub(super) fn observe_message(&mut self, envelope: Envelope, content: &Message) {
        if self.observations.is_some()
            && let Some(size) = content.payload_size()
        {
            self.observe(ObservationKind::ExchangeSent(ExchangeSent { message: envelope, size }));
        }
    }

    /// If a node's event begins an exchange or finds keys that differ, records what both ends hold at this moment.
    pub(super) fn observe_event(&mut self, node: NodeId, event: &Event) {
        if self.observations.is_none() {
            return;
        }
        match event {
            Event::ExchangeBegan { exchange, peer, .. } => {
                let begun = self.measure_exchange(*exchange, [node, *peer]);
                self.observe(ObservationKind::ExchangeBegun(Box::new(begun)));
            }
            Event::KeysCompared { exchange, peer, differing, .. } => {
                for key in differing {
                    let exchange = *exchange;
                    let ends = [node, *peer];
                    let key = key.clone();
                    let held = ends.map(|end| self.versions_held(end, &key));
                    self.observe(ObservationKind::KeyDiffers(Box::new(DifferingKey {
                        exchange,
                        ends,
                        key,
                        held,
                    })));
                }
            }
            _ => {}
        }
    }

    /// Returns the versions of `key` that a node holds.
    fn versions_held(&self, node: NodeId, key: &Key) -> Siblings {
        let host = self.hosts.get(node);
        host.and_then(|host| host.disk().get(key)).cloned().unwrap_or_default()
    }

    /// Describes an exchange that has just begun. Also measures its buckets, if the budget of key visits (see
    /// [`INITIAL_VISIT_BUDGET`]) has enough left for all keys of both ends. A measurement uses up one visit per key.
    fn measure_exchange(&mut self, exchange: RequestId, ends: [NodeId; 2]) -> ExchangeBegun {
        let depth = self.config.settings.anti_entropy.depth;
        let initiator = self.hosts[ends[0]].node();
        let ranges = initiator.map_or_default(|node| node.shared_ranges(ends[1]).to_vec());
        let disks = ends.map(|end| self.hosts[end].disk());
        let key_counts =
            disks.map(|disk| u64::from(disk.live_keys()) + u64::from(disk.tombstones()));
        let visit_budget = self.journal.written() + INITIAL_VISIT_BUDGET;
        let visits_after_measuring =
            self.observations.as_ref().map_or(0, |observations| observations.keys_visited)
                + key_counts[0]
                + key_counts[1];
        let bucket_sizes = (visits_after_measuring <= visit_budget).then(|| {
            disks.map(|disk| ranges.iter().map(|&range| disk.bucket_sizes(range, depth)).collect())
        });
        if let (true, Some(observations)) = (bucket_sizes.is_some(), &mut self.observations) {
            observations.keys_visited = visits_after_measuring;
        }
        ExchangeBegun { exchange, ends, depth, ranges, bucket_sizes }
    }

    /// Records an observation, if [`Cluster::watch`] has been called.
    fn observe(&mut self, kind: ObservationKind) {
        // The observation comes before the journal entry with this number.
        let next_entry_number = self.journal.written();
        let at = self.now;
        if let Some(observations) = &mut self.observations {
            observations.push(next_entry_number, at, kind);
        }
    }
}
