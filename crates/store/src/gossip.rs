//! Gossip: nodes spread their views of the membership, and suspect peers that stay silent (Dynamo, section 4.8).
//!
//! Once per round, a node sends its whole view of the membership to one random peer, and the peer answers with any
//! newer entries. A newer heartbeat of a third node counts as a sign of life, whichever peer reports it.
//!
//! Each node decides by itself which peers it suspects to be down, and tells only the suspected peer. That peer refutes
//! the suspicion by beginning a new *incarnation*: it raises a counter in its own entry, which makes its heartbeats
//! newer than all earlier ones.

use twox_hash::XxHash3_64;

use crate::failure_detector::Heartbeats;
use crate::membership::{Member, Status};
use crate::node::Node;
use crate::{Duration, Event, Instant, Message, NodeId, RequestId};

/// The initial estimate of the interval between a peer's heartbeats, in rounds. It is more than one, because a peer
/// gossips to only one node per round, so most of its heartbeats arrive indirectly and irregularly.
const EXPECTED_HEARTBEAT_INTERVAL_ROUNDS: u64 = 2;

impl Node {
    /// Prepares the node's own membership entry. A restarted node begins a new incarnation, so that peers can tell
    /// its heartbeats from those before the crash.
    pub(crate) fn init_membership(&mut self) {
        let id = self.replica.id;
        // The node has run before if its disk records a background task (`tasks` counts them), or the key ranges that
        // the node holds.
        let has_run_before =
            self.replica.disk.tasks > 0 || self.replica.disk.held_positions.is_some();
        if has_run_before && let Some(own) = self.replica.disk.membership.get_mut(id) {
            own.begin_incarnation();
        }
    }

    /// Starts or stops gossip, as the settings say.
    pub(crate) fn start_or_stop_gossip(&mut self, now: Instant) {
        if !self.config.settings.uses_fallbacks() {
            self.cluster_view.probes.clear();
        }
        if !self.config.settings.gossip.on {
            self.cluster_view.next_round_at = None;
            self.cluster_view.suspects.clear();
            self.cluster_view.peers.clear();
        } else if self.cluster_view.next_round_at.is_none() {
            // Wait for a random fraction of a period, so that the nodes do not all gossip at once. Each round passes
            // its own number to `random_bits`, so passing `u64::MAX` gives bits that no round uses. The shift scales
            // the bits to `0..period`.
            let random_bits = self.random_bits(u64::MAX);
            let period = self.config.settings.gossip.period;
            let wait_us = (u128::from(period.as_us()) * u128::from(random_bits)) >> 64;
            self.cluster_view.next_round_at = Some(now + Duration::from_us(wait_us as u64 + 1));
            self.track_peers(now);
        }
    }

    /// Starts to track the heartbeats of new members, and stops tracking members that are gone.
    fn track_peers(&mut self, now: Instant) {
        let expected_interval_us = self
            .config
            .settings
            .gossip
            .period
            .as_us()
            .saturating_mul(EXPECTED_HEARTBEAT_INTERVAL_ROUNDS);
        for member in self.replica.disk.membership.iter() {
            if member.node != self.replica.id && !member.status.is_gone() {
                let new_heartbeats =
                    || Heartbeats::new(now, Duration::from_us(expected_interval_us));
                self.cluster_view.peers.entry(member.node).or_insert_with(new_heartbeats);
            }
        }
        let gone = &self.cluster_view.gone;
        self.cluster_view.peers.retain(|peer, _| !gone.contains(peer));
        self.cluster_view.suspects.retain(|peer| !gone.contains(peer));
    }

    /// Sends the node's view to one random peer, when that is due.
    pub(crate) fn gossip_round(&mut self, now: Instant) {
        if self.cluster_view.next_round_at.is_none_or(|next| now < next) {
            return;
        }
        let gossip = self.config.settings.gossip;
        self.cluster_view.next_round_at = Some(now + gossip.period);
        match self.replica.disk.membership.get_mut(self.replica.id) {
            Some(own) => own.heartbeat += 1,
            // A hidden node that only coordinates the requests of one person (a named client) is not a member, so it
            // has no heartbeat. It still gossips, to learn the members' heartbeats from the answers.
            None if self.replica.id.person().is_some() => {}
            // Any other node that was never a member has nothing to gossip.
            None => return,
        }
        self.cluster_view.round_count += 1;
        self.suspect_silent_peers(now);
        self.settle_if_changes_have_spread(now);
        let peers = self.cluster_view.gossip_targets();
        let random_bits = u128::from(self.random_bits(self.cluster_view.round_count));
        // Scale the 64 random bits to an index in `0..peers.len()`.
        let Some(&to) = peers.get(((random_bits * peers.len() as u128) >> 64) as usize) else {
            return;
        };
        self.send_gossip(to);
        self.probe_peers(now);
    }

    pub(crate) fn send_gossip(&mut self, to: NodeId) {
        // The message carries this ID in its field `cause`, and the peer repeats the ID in its answer.
        let exchange_id = self.replica.allocate_task_id();
        let members = self.replica.disk.membership.iter().copied().collect();
        let suspected = self.cluster_view.suspects.contains(&to);
        self.cluster_view.first_current_gossip.get_or_insert(exchange_id);
        self.replica.send(to, Message::Gossip { cause: exchange_id, members, suspected });
    }

    /// Begins to suspect peers that have been silent for too long.
    fn suspect_silent_peers(&mut self, now: Instant) {
        let detection = self.config.settings.gossip.detection;
        for (&peer, heartbeats) in &self.cluster_view.peers {
            if heartbeats.suspects(detection, now) && self.cluster_view.suspects.insert(peer) {
                let silence = now.since(heartbeats.last_heard());
                let phi = heartbeats.phi(now);
                self.replica.emit(Event::Suspected { peer, silent: silence, phi });
            }
        }
    }

    /// Merges a peer's view, and answers with the entries of which this node has newer versions. If the peer suspects
    /// this node (`is_suspected`), this node refutes the suspicion.
    pub(crate) fn handle_gossip(
        &mut self,
        now: Instant,
        from: NodeId,
        exchange_id: RequestId,
        members: &[Member],
        is_suspected: bool,
    ) {
        if !self.config.settings.gossip.on {
            return;
        }
        if is_suspected && let Some(own) = self.replica.disk.membership.get_mut(self.replica.id) {
            let entry_about_us = members.iter().find(|member| member.node == own.node);
            // Begin a new incarnation only if the peer suspects the current one. If the peer knows only an older
            // incarnation, our answer already ends its suspicion.
            if entry_about_us.is_none_or(|entry| entry.incarnation >= own.incarnation) {
                own.begin_incarnation();
                let incarnation = own.incarnation;
                self.replica.emit(Event::Refuting { peer: from, incarnation });
            }
        }
        let newer_entries = self.replica.disk.membership.newer_than(members);
        self.merge_members(now, members);
        if self.replica.disk.membership.agrees_with(members) {
            self.record_informed_peer(now, from);
        }
        self.replica
            .send(from, Message::GossipAnswer { cause: exchange_id, members: newer_entries });
    }

    /// Merges the newer entries in a peer's answer. The answer also shows that the peer has received our gossip.
    pub(crate) fn handle_gossip_answer(
        &mut self,
        now: Instant,
        from: NodeId,
        exchange_id: RequestId,
        members: &[Member],
    ) {
        // The peer counts as informed only if no status has changed since the gossip that it answers.
        let answers_current_gossip =
            self.cluster_view.first_current_gossip.is_some_and(|first| first <= exchange_id);
        self.merge_members(now, members);
        if answers_current_gossip {
            self.record_informed_peer(now, from);
        }
        self.cluster_view.probes.remove(&from);
    }

    /// Records that a peer has heard of all status changes that this node knows of.
    fn record_informed_peer(&mut self, now: Instant, peer: NodeId) {
        self.cluster_view.informed_peers.insert(peer);
        self.settle_if_changes_have_spread(now);
    }

    /// Checks whether all peers that are up have heard of all status changes. If so, no new read will use a ring from
    /// before the changes, so `past_rings` is cleared. The changes then *settle* one request timeout later
    /// (`settles_at`). Key ranges may start to move at that time, because the operations that are now in progress have
    /// ended by then.
    fn settle_if_changes_have_spread(&mut self, now: Instant) {
        if self.cluster_view.settles_at.is_none() && self.cluster_view.have_changes_spread() {
            self.cluster_view.settles_at = Some(now + self.config.request_timeout);
            self.cluster_view.past_rings.clear();
            self.replica.disk.past_rings.clear();
        }
    }

    /// Merges entries of other nodes' views.
    fn merge_members(&mut self, now: Instant, members: &[Member]) {
        if !self.config.settings.gossip.on {
            return;
        }
        let mut any_status_changed = false;
        for entry in members {
            let mut entry = *entry;
            if entry.node == self.replica.id {
                if let Some(own) = self.replica.disk.membership.get_mut(entry.node) {
                    // `entry` is a peer's entry about this node. Its incarnation and heartbeat can be ahead of those
                    // in `own` only if `entry` dates from before our disk was wiped. Raise our incarnation until `own`
                    // is at least as new. Then copy both counters into `entry`, so that the merge below can change only
                    // our status.
                    own.incarnation = own.incarnation.max(entry.incarnation);
                    if own.incarnation == entry.incarnation && entry.heartbeat > own.heartbeat {
                        own.begin_incarnation();
                    }
                    (entry.incarnation, entry.heartbeat) = (own.incarnation, own.heartbeat);
                } else {
                    entry.begin_incarnation();
                }
            }
            let change = self.replica.disk.membership.merge(&entry);
            if change.has_new_status {
                any_status_changed = true;
                let member = entry.node;
                let status = entry.status;
                self.replica.emit(Event::MemberChanged { member, status });
            }
            if change.has_new_heartbeat && entry.node != self.replica.id {
                if let Some(heartbeats) = self.cluster_view.peers.get_mut(&entry.node) {
                    heartbeats.record_heartbeat(now);
                }
                if self.cluster_view.suspects.remove(&entry.node) {
                    let peer = entry.node;
                    let refuted = change.has_new_incarnation;
                    self.replica.emit(Event::Recovered { peer, refuted });
                }
            }
        }
        if any_status_changed {
            self.change_rings(now, self.config.quorum.n());
        }
    }

    /// Begins to join the cluster, on an administrator's command. At first the node knows only the members that were
    /// passed to `Disk::new`, and it learns of the others by gossip. Does nothing if the node is already in the
    /// cluster.
    pub fn join(&mut self, now: Instant) {
        if self.own_status().is_none_or(Status::is_gone) {
            self.set_status(now, self.replica.id, Status::Joining);
        }
    }

    /// Like [`Node::join`], for a node that may not know that it was removed. `latest` is the newest entry about this
    /// node that the administrator has found at any node.
    pub fn join_after(&mut self, now: Instant, latest: Member) {
        let own = self.replica.disk.member(self.replica.id);
        let is_informed = own.is_some_and(|own| own.status.is_gone() && own.epoch >= latest.epoch);
        if latest.status.is_gone() && !is_informed {
            // The node gives up its ranges first, so that it fetches the writes that it has missed.
            self.merge_members(now, &[latest]);
        }
        self.join(now);
    }

    /// Begins to leave the cluster, on an administrator's command. The leave is complete once other nodes have fetched
    /// this node's keys. The last node cannot leave. A node that is still joining leaves at once, because it has no
    /// keys to hand over.
    pub fn leave(&mut self, now: Instant) {
        let id = self.replica.id;
        let normal_nodes = self.replica.disk.membership.nodes(|status| status == Status::Normal);
        match self.own_status() {
            Some(Status::Joining) => self.set_status(now, id, Status::Left),
            Some(Status::Normal) if normal_nodes.iter().any(|&node| node != id) => {
                self.set_status(now, id, Status::Leaving);
            }
            _ => {}
        }
    }

    /// Declares another node gone, on an administrator's command. Gossip then spreads the removal. Data that only the
    /// removed node held is lost. Does nothing unless [`Node::can_remove`] allows it.
    pub fn remove(&mut self, now: Instant, node: NodeId) {
        if self.can_remove(node) {
            self.set_status(now, node, Status::Removed);
        }
    }

    /// Whether a member would remain without `node`. Otherwise this node would have nobody left to gossip with or to
    /// hand its keys to.
    pub fn can_remove(&self, node: NodeId) -> bool {
        let is_other_member = |member: &Member| member.node != node && !member.status.is_gone();
        self.replica.disk.membership.iter().any(is_other_member)
    }

    /// Returns the node's own status, or `None` if it was never in the cluster.
    pub(crate) fn own_status(&self) -> Option<Status> {
        self.replica.disk.membership.get(self.replica.id).map(|own| own.status)
    }

    fn set_status(&mut self, now: Instant, member: NodeId, status: Status) {
        self.replica.disk.membership.set_status(member, status);
        self.replica.emit(Event::MemberChanged { member, status });
        self.change_rings(now, self.config.quorum.n());
    }

    /// Completes this node's join or leave by moving it to a later status, such as from `Joining` to `Normal`. The
    /// epoch of its membership entry stays the same, because the epoch counts only the changes that an administrator
    /// makes.
    pub(crate) fn advance_status(&mut self, now: Instant, status: Status) {
        let member = self.replica.id;
        let Some(own) = self.replica.disk.membership.get_mut(member) else {
            debug_assert!(
                false,
                "only a member completes a join or leave, but {member} is not one"
            );
            return;
        };
        debug_assert!(
            own.status < status,
            "a status must only advance within an epoch, but {member} goes from {:?} to {status:?}",
            own.status
        );
        own.status = status;
        self.replica.emit(Event::MemberChanged { member, status });
        self.change_rings(now, self.config.quorum.n());
    }

    /// Updates the rings, the transfers of key ranges and the Merkle trees after a change of membership or of N.
    /// `old_n` is the value of N before the change.
    pub(crate) fn change_rings(&mut self, now: Instant, old_n: u16) {
        self.record_initial_ranges(old_n);
        self.cluster_view.record_change();
        let (ring_changed, transitions_changed) =
            self.cluster_view.update(&self.config, &self.replica.disk.membership);
        let past_ring_nodes = self.cluster_view.past_rings.iter().map(|ring| ring.nodes().to_vec());
        self.replica.disk.past_rings = past_ring_nodes.collect();
        self.track_peers(now);
        let n_changed = old_n != self.config.quorum.n();
        if transitions_changed || n_changed {
            self.plan_streams(now, ring_changed);
        }
        if ring_changed || n_changed {
            self.rebuild_trees();
        }
    }

    /// Returns 64 pseudorandom bits: a hash of the seed, the node's id, the number of disks that it has had, and
    /// `ordinal`.
    fn random_bits(&self, ordinal: u64) -> u64 {
        let mut hash_input = [0; 16];
        hash_input[..2].copy_from_slice(&self.replica.id.0.to_le_bytes());
        hash_input[2..4].copy_from_slice(&self.replica.disk.generation().to_le_bytes());
        hash_input[8..].copy_from_slice(&ordinal.to_le_bytes());
        XxHash3_64::oneshot_with_seed(self.config.seed, &hash_input)
    }
}
