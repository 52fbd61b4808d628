//! Ring transitions: nodes join and leave the ring, one after the other.
//!
//! A transition adds or removes one node. A node that gains a range of keys fetches (streams) the range from the
//! replica that hands it over. The old replica may have been part of a write quorum, so the new replica needs exactly
//! that replica's data to take its place. In this example X joins, and the letters are the replicas of one range:
//!
//! ```text
//!   X joins          before  A B C        X fetches the range from C; meanwhile writes go to
//!                    after   X A B        A, B, C and X, and need W + 1 acknowledgements
//! ```
//!
//! Two concurrent transitions could make two nodes fetch from the same replica. So transitions run one at a time, which
//! is also what Cassandra asks of its operators. If the joining or leaving node crashes, the next transition waits
//! until that node has restarted or has been removed.
//!
//! Fetching starts only when all running nodes have heard of the transition. Until then, some coordinators would not
//! send their writes to the node that gains the range.
//!
//! A range, also called an arc, is an interval of ring positions. A `RangeSet` is any set of such positions.

use crate::membership::Status;
use crate::node::Node;
use crate::ownership_change::OwnershipChange;
use crate::range_set::RangeSet;
use crate::sources::Sources;
use crate::streaming::{FetchJob, part_timeout};
use crate::{Instant, Message, NodeId, Range};

impl Node {
    /// Whether this node still writes to the replicas of an earlier ring, because a peer may not know the current ring.
    pub const fn has_past_rings(&self) -> bool {
        !self.cluster_view.past_rings.is_empty()
    }

    /// Plans to fetch and hand over keys if N has changed.
    pub(crate) fn follow_n(&mut self, now: Instant) {
        let n = self.config.quorum.n();
        let has_gossip = self.config.settings.gossip.on;
        let old_n = *self.replica.disk.planned_n.get_or_insert(n);
        if old_n != n && (has_gossip || self.config.settings.streaming.on) {
            self.replica.disk.planned_n = Some(n);
            self.change_rings(now, old_n);
        }
        // Every node is told of N, so without gossip a node waits only for the requests that are under way.
        let has_stable_members = self.cluster_view.other_rings().next().is_none();
        if !has_gossip && has_stable_members && self.replica.disk.held_positions.is_some() {
            self.cluster_view.settles_at.get_or_insert(now + self.config.request_timeout);
        }
    }

    /// Returns the ring positions that this node replicates now or will replicate after a pending transition. Returns
    /// `None` if the ring has never changed.
    pub(crate) const fn own_positions(&self) -> Option<&RangeSet> {
        self.streams.own_positions.as_ref()
    }

    /// Records on disk that this node has the data of all its ranges on the current ring. Call this before the ring
    /// changes. It does nothing if the disk already has such a record.
    pub(crate) fn record_initial_ranges(&mut self, n: u16) {
        if self.replica.disk.held_positions.is_none() {
            let arcs = self.cluster_view.ring().arcs_replicated_by(self.replica.id, n);
            self.replica.disk.held_positions = Some(RangeSet::of(arcs));
        }
    }

    /// Resumes any unfinished fetches after a restart. There are none if the ring has never changed, in which case
    /// `disk.held_positions` is `None`.
    pub(crate) fn resume_streams(&mut self, now: Instant) {
        // A new disk can know of a transition from its seed.
        if !self.cluster_view.transitions().is_empty() {
            self.record_initial_ranges(self.config.quorum.n());
        }
        if self.replica.disk.held_positions.is_some() {
            self.plan_streams(now, false);
        }
    }

    /// Lists the ranges that the current transition affects, each with its replicas before and after the transition.
    fn current_changes(&self) -> Vec<OwnershipChange> {
        // `transitions()` is the queue of joining and leaving nodes, each with the ring after its transition.
        let ring = self.cluster_view.ring();
        let next_ring =
            self.cluster_view.transitions().first().map_or(ring, |(_, ring_after)| ring_after);
        OwnershipChange::between(ring, next_ring, self.config.quorum.n())
    }

    /// Plans which ranges to fetch. Call this when the transitions or the ring have changed.
    pub(crate) fn plan_streams(&mut self, now: Instant, ring_changed: bool) {
        let id = self.replica.id;
        let n = self.config.quorum.n();
        let current_positions = RangeSet::of(self.cluster_view.ring().arcs_replicated_by(id, n));
        let transitions = self.cluster_view.transitions().iter();
        let own_positions =
            transitions.fold(current_positions.clone(), |own_positions, (_, ring_after)| {
                own_positions.union(&RangeSet::of(ring_after.arcs_replicated_by(id, n)))
            });
        // Data that was fetched for a transition stays valid only if that transition completes. If another transition
        // completes first, the data may have to be fetched again from another node. So after a change of the ring, only
        // positions that this node replicates on the new ring still count as held.
        let retained_positions = if ring_changed { &current_positions } else { &own_positions };
        let mut held = self
            .replica
            .disk
            .held_positions
            .take()
            .unwrap_or_default()
            .intersection(retained_positions);
        let mut old_jobs = std::mem::take(&mut self.streams.jobs);
        for change in self.current_changes() {
            if !change.before.contains(&id) && !change.after.contains(&id) {
                continue;
            }
            let range = change.range;
            let sources = Sources::new(&change, id);
            if sources.iter().next().is_none() {
                // No other node holds the range, so there is nothing to fetch. Treat the range as held.
                held.insert(range);
                continue;
            }
            // Fetch the subranges that are not held yet. Keep an existing job if its sources are unchanged.
            for missing_range in held.missing(range) {
                let old_job = old_jobs.remove(&missing_range).filter(|job| job.sources == sources);
                let job = old_job.unwrap_or_else(|| FetchJob::new(sources.clone()));
                self.streams.jobs.insert(missing_range, job);
            }
        }
        // Forget the stored progress of the fetches that are no longer planned.
        self.replica.disk.progress.retain(|(range, _), _| self.streams.jobs.contains_key(range));
        self.replica.disk.held_positions = Some(held);
        self.streams.own_positions = Some(own_positions);
        self.streams.fetched_by_node.clear();
        self.streams.next_notice = now;
        let check_at = now + self.config.settings.gossip.period;
        self.streams.next_check = self.has_transition_or_fetches().then_some(check_at);
    }

    /// Whether any transition is pending, or this node still has ranges to fetch.
    fn has_transition_or_fetches(&self) -> bool {
        !(self.streams.jobs.is_empty() && self.cluster_view.transitions().is_empty())
    }

    /// Continues to fetch and send ranges, if any such work is due. A range is streamed in several messages, called
    /// parts.
    pub(crate) fn advance_streams(&mut self, now: Instant) {
        self.streams.last_active_at = now;
        self.send_ready_parts(now);
        self.retry_streams(now);
        if self.streams.next_check.is_none_or(|check_at| now < check_at) {
            return;
        }
        let next_check_at = now + self.config.settings.gossip.period;
        self.streams.next_check = self.has_transition_or_fetches().then_some(next_check_at);
        self.start_streams(now);
        self.report_fetched_ranges(now);
        self.finish_transition(now);
    }

    /// If this node has finished all its fetches, tells the joining or leaving node of the ranges that it waits for.
    /// The notice is repeated at intervals, because that node may have been down or the message may have been lost.
    fn report_fetched_ranges(&mut self, now: Instant) {
        let own_id = self.replica.id;
        let Some(&(mover, _)) = self.cluster_view.transitions().first() else { return };
        if mover == own_id || now < self.streams.next_notice || !self.streams.jobs.is_empty() {
            return;
        }
        self.streams.next_notice = now + part_timeout(self.config.request_timeout);
        let changes = self.current_changes().into_iter();
        let fetched_changes =
            changes.filter(|change| awaited_replicas(change, mover).any(|node| node == own_id));
        let fetched_ranges: Vec<Range> =
            RangeSet::of(fetched_changes.map(|change| change.range)).ranges().collect();
        for range in fetched_ranges {
            let stream = self.replica.allocate_task_id();
            let resume_after_key = None;
            // A stream request with `done: true` asks for nothing. It only reports that the range has been fetched.
            let notice = Message::StreamRequest {
                stream,
                step: 0,
                range,
                after: resume_after_key,
                done: true,
            };
            self.replica.send(mover, notice);
        }
    }

    /// Completes this node's own join or leave, if that is the current transition and all affected ranges have been
    /// fetched. If streaming is off, the node does not wait for the fetches. A joining node then owns ranges without
    /// having their keys, and fetches the keys once streaming is turned on.
    pub(crate) fn finish_transition(&mut self, now: Instant) {
        let is_streaming_on = self.config.settings.streaming.on;
        let node_in_transition = self.cluster_view.transitions().first().map(|(node, _)| *node);
        // The cluster view is settled once all running nodes have heard of the transition.
        if node_in_transition != Some(self.replica.id) || !self.cluster_view.is_settled(now) {
            return;
        }
        match self.own_status() {
            Some(Status::Joining)
                if !is_streaming_on
                    || self.streams.jobs.is_empty() && self.have_others_fetched() =>
            {
                self.advance_status(now, Status::Normal);
            }
            Some(Status::Leaving) if !is_streaming_on || self.have_others_fetched() => {
                self.advance_status(now, Status::Left);
            }
            _ => {}
        }
    }

    /// Whether every node that this node's transition waits for has reported its ranges.
    fn have_others_fetched(&self) -> bool {
        self.current_changes().iter().all(|change| {
            let has_fetched = |node: NodeId| {
                let fetched = self.streams.fetched_by_node.get(&node);
                fetched.is_some_and(|ranges| ranges.covers(change.range))
            };
            // This node cannot leave if no other node would hold the range.
            !change.after.is_empty() && awaited_replicas(change, self.replica.id).all(has_fetched)
        })
    }
}

/// Lists the nodes that must have a range before `mover` completes its join or leave.
///
/// These are all nodes that gain the range: on a ring of equal ranges, a transition also moves ranges between other
/// nodes. If `mover` gives up the range, it also waits for the replicas that stay, because they may still be fetching
/// the range after a removal.
fn awaited_replicas(change: &OwnershipChange, mover: NodeId) -> impl Iterator<Item = NodeId> {
    let OwnershipChange { before, after, .. } = change;
    let is_awaited =
        move |node: &NodeId| *node != mover && (before.contains(&mover) || !before.contains(node));
    after.iter().copied().filter(is_awaited)
}
