//! Records the heartbeats that one node receives from another, while the Gossip view needs them.

use std::collections::VecDeque;

use ringside_sim::{Cluster, Entry, Observation, ObservationKind};
use ringside_store::{HeartbeatStats, Instant, NodeId};

use super::{Anomalies, Observer};

/// The maximum number of changes that are kept. A node learns of a peer's heartbeats a few times a second.
const MAX_HEARTBEAT_CHANGES: usize = 4_000;

/// Records the heartbeat statistics from which one node computes its suspicion of a peer.
#[derive(Clone, Debug)]
pub(crate) struct PhiRecorder {
    pair: (NodeId, NodeId),
    /// The beginning of the record and then each change, oldest first.
    beats: VecDeque<(Instant, Option<HeartbeatStats>)>,
}

impl PhiRecorder {
    /// Starts recording the suspicion that the first node of the pair has of the second.
    pub(crate) fn new(pair: (NodeId, NodeId), at: Instant, known: Option<HeartbeatStats>) -> Self {
        Self { pair, beats: [(at, known)].into_iter().collect() }
    }

    fn record(&mut self, observation: &Observation) {
        if let ObservationKind::Detector(statistics) = observation.kind {
            if self.beats.len() == MAX_HEARTBEAT_CHANGES {
                self.beats.pop_front();
            }
            self.beats.push_back((observation.at, statistics));
        }
    }

    /// The observing node and the peer that it observes.
    pub(crate) const fn pair(&self) -> (NodeId, NodeId) {
        self.pair
    }

    /// The changes, oldest first: the first is the beginning of the record.
    pub(crate) fn beats(&self) -> Vec<(Instant, Option<HeartbeatStats>)> {
        self.beats.iter().copied().collect()
    }

    /// The beginning of the record.
    pub(crate) fn since(&self) -> Option<Instant> {
        self.beats.front().map(|(at, _)| *at)
    }
}

impl Observer for Option<PhiRecorder> {
    fn begin(_: &Cluster) -> Self {
        None
    }

    fn on_entry(&mut self, _: &Entry, _: &Anomalies) {}

    fn on_observation(&mut self, observation: &Observation) {
        self.iter_mut().for_each(|recorder| recorder.record(observation));
    }
}
