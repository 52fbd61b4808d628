//! A node's view of the cluster, derived from its list of members: its rings, the peers that it suspects to be down,
//! and the peers that have heard of the latest changes of membership.
//!
//! A *transition* is a join or a leave that is in progress. Reads keep using the current ring until the transition is
//! complete, while writes also go to the replicas of the future ring.

use ringside_sorted::{SortedMap, SortedSet};
use std::sync::Arc;

use crate::disk::Disk;
use crate::failure_detector::Heartbeats;
use crate::membership::{Membership, Status};
use crate::probes::Probes;
use crate::{Config, Duration, Instant, NodeId, Position, PreferenceList, RequestId, Ring};

/// A node's view of the cluster: its rings, the peers that it believes to be up, and how far
/// changes of membership have spread.
#[derive(Clone, Debug)]
pub(crate) struct ClusterView {
    pub(crate) own_id: NodeId,
    /// The current ring, which the node's reads use.
    pub(crate) ring: Arc<Ring>,
    /// The nodes that are joining or leaving, with the joining nodes first. Each comes with the ring that would result
    /// from its transition alone.
    pub(crate) transitions: Vec<(NodeId, Arc<Ring>)>,
    /// Previous rings. Peers that have not heard of the latest changes may still read from the replicas on these rings.
    pub(crate) past_rings: Vec<Arc<Ring>>,
    /// The failure detector's record of each peer's heartbeats.
    pub(crate) peers: SortedMap<NodeId, Heartbeats>,
    /// The peers that this node suspects to be down.
    pub(crate) suspects: SortedSet<NodeId>,
    /// The peers that have not answered a request of this node, nor anything since.
    pub(crate) probes: SortedMap<NodeId, Probes>,
    /// The nodes that have left the cluster, or that an administrator has removed.
    pub(crate) gone: SortedSet<NodeId>,
    /// The nodes in `gone` that an administrator has removed.
    pub(crate) removed: SortedSet<NodeId>,
    /// The peers that are known to have heard of all changes of membership or of N that this node knows of.
    pub(crate) informed_peers: SortedSet<NodeId>,
    /// The id of the first gossip message that carried all these changes. Later messages have higher ids.
    pub(crate) first_current_gossip: Option<RequestId>,
    /// The time from which key ranges may move between nodes, or `None` while a change is still spreading. By this
    /// time, all peers that are up have heard of all changes, and have finished the operations that they began before
    /// hearing of the changes.
    pub(crate) settles_at: Option<Instant>,
    /// The number of gossip rounds that this node has begun.
    pub(crate) round_count: u64,
    pub(crate) next_round_at: Option<Instant>,
}

impl ClusterView {
    pub(crate) fn new(config: &Config, disk: &Disk) -> Self {
        let mut cluster_view = Self {
            own_id: disk.node(),
            ring: config.ring(&[]),
            transitions: Vec::new(),
            past_rings: Vec::new(),
            peers: SortedMap::new(),
            suspects: SortedSet::new(),
            probes: SortedMap::new(),
            gone: SortedSet::new(),
            removed: SortedSet::new(),
            informed_peers: SortedSet::new(),
            first_current_gossip: None,
            settles_at: None,
            round_count: 0,
            next_round_at: None,
        };
        cluster_view.update(config, &disk.membership);
        cluster_view.past_rings = disk.past_rings.iter().map(|nodes| config.ring(nodes)).collect();
        cluster_view
    }

    /// The ring that the node's reads use.
    pub(crate) const fn ring(&self) -> &Arc<Ring> {
        &self.ring
    }

    /// The nodes that are joining or leaving, each with the ring that would result from its transition alone.
    pub(crate) fn transitions(&self) -> &[(NodeId, Arc<Ring>)] {
        &self.transitions
    }

    /// Lists the rings that writes go to besides the current one: those after the transitions, and the past ones.
    pub(crate) fn other_rings(&self) -> impl Iterator<Item = &Arc<Ring>> {
        self.transitions.iter().map(|(_, ring)| ring).chain(&self.past_rings)
    }

    /// Returns the nodes that a write must reach in addition to `primaries`, the key's replicas on the current ring.
    /// The extra nodes are the key's replicas after each transition, and its replicas on the past rings. `position` is
    /// the key's position on the ring.
    pub(crate) fn extra_write_recipients(
        &self,
        position: Position,
        primaries: &[NodeId],
        n: u16,
    ) -> PreferenceList {
        let mut recipients = PreferenceList::new();
        for node in self.other_rings().flat_map(|ring| ring.preference_list(position, n)) {
            let is_eligible = !primaries.contains(&node) && !self.removed.contains(&node);
            if is_eligible && !recipients.contains(&node) {
                recipients.push(node);
            }
        }
        recipients
    }

    /// Whether the node believes that a peer is up. It always believes that of itself.
    pub(crate) fn believes_up(&self, peer: NodeId) -> bool {
        peer == self.own_id || !(self.is_suspected(peer) || self.gone.contains(&peer))
    }

    /// Whether a peer's heartbeats have stopped, or the peer keeps failing to answer this node.
    pub(crate) fn is_suspected(&self, peer: NodeId) -> bool {
        self.suspects.contains(&peer)
            || self.probes.get(&peer).is_some_and(|probes| probes.have_failed())
    }

    /// Whether key ranges may move between nodes, because `settles_at` has passed.
    pub(crate) fn is_settled(&self, now: Instant) -> bool {
        self.settles_at.is_some_and(|at| at <= now)
    }

    /// Returns the time since the last new heartbeat of a peer, or zero if its heartbeats are not tracked.
    pub(crate) fn silence(&self, peer: NodeId, now: Instant) -> Duration {
        self.peers
            .get(&peer)
            .map_or(Duration::ZERO, |heartbeats| now.since(heartbeats.last_heard()))
    }

    /// Returns the suspicion level (phi) of a peer, or zero if its heartbeats are not tracked.
    pub(crate) fn phi(&self, peer: NodeId, now: Instant) -> f64 {
        self.peers.get(&peer).map_or(0.0, |heartbeats| heartbeats.phi(now))
    }

    /// Returns the time at which the next round of gossip is due.
    pub(crate) const fn next_round_at(&self) -> Option<Instant> {
        self.next_round_at
    }

    /// Updates the rings from the membership. Returns `(ring_changed, transitions_changed)`.
    pub(crate) fn update(&mut self, config: &Config, membership: &Membership) -> (bool, bool) {
        self.gone = membership.nodes(Status::is_gone).into_iter().collect();
        self.removed = membership.nodes(|status| status == Status::Removed).into_iter().collect();
        // The current ring consists of the nodes that serve reads: the normal nodes and the leaving nodes.
        let nodes = membership.nodes(Status::is_read);
        let ring = config.ring(&nodes);
        let with_ring_after = |node_in_transition: NodeId| {
            let mut nodes_after = nodes.clone();
            // A node that is on the ring is leaving, and any other node is joining.
            match nodes_after.binary_search(&node_in_transition) {
                Ok(index) => _ = nodes_after.remove(index),
                Err(index) => nodes_after.insert(index, node_in_transition),
            }
            (node_in_transition, config.ring(&nodes_after))
        };
        let transitions: Vec<(NodeId, Arc<Ring>)> =
            membership.joining_or_leaving().into_iter().map(with_ring_after).collect();
        let ring_changed = self.ring.nodes() != ring.nodes();
        let nodes_in_transition = |transitions: &[(NodeId, Arc<Ring>)]| -> Vec<NodeId> {
            transitions.iter().map(|(node, _)| *node).collect()
        };
        let transitions_changed = ring_changed
            || nodes_in_transition(&self.transitions) != nodes_in_transition(&transitions);
        if ring_changed {
            self.past_rings.push(std::mem::replace(&mut self.ring, ring));
        }
        self.transitions = transitions;
        (ring_changed, transitions_changed)
    }

    /// Records a new change, of which no peer is known to have heard yet. The view is no longer settled.
    pub(crate) fn record_change(&mut self) {
        self.first_current_gossip = None;
        self.informed_peers.clear();
        self.settles_at = None;
    }

    /// Whether all peers that are up are known to have heard of all changes.
    pub(crate) fn have_changes_spread(&self) -> bool {
        let is_informed_or_suspected =
            |peer| self.informed_peers.contains(peer) || self.suspects.contains(peer);
        self.peers.keys().all(is_informed_or_suspected)
    }

    /// Returns the peers from which a round of gossip chooses its receiver. Usually these are all peers. While a change
    /// is spreading, every other round chooses only from the peers that are up and may not have heard of the change.
    pub(crate) fn gossip_targets(&self) -> Vec<NodeId> {
        let is_uninformed =
            |peer: &NodeId| !(self.informed_peers.contains(peer) || self.suspects.contains(peer));
        let prefers_uninformed = self.settles_at.is_none() && self.round_count % 2 == 1;
        let uninformed: Vec<NodeId> = self.peers.keys().copied().filter(is_uninformed).collect();
        if prefers_uninformed && !uninformed.is_empty() {
            uninformed
        } else {
            self.peers.keys().copied().collect()
        }
    }
}
