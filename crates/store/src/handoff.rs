//! Handoff: a node sends data that it should not keep to the node that should have it.
//!
//! There are two kinds. A *hint* is delivered to the replica that it was kept for. If that replica has left, the hint
//! goes to all of the key's *owners*, which are its replicas on the current ring. A *misplaced key* is a key that the
//! node stores but does not replicate, for example after the ring has changed. It is sent to each of the key's owners
//! in turn, and dropped once all of them have it. One owner would not be enough, because it may have had the key already.

use ringside_sorted::{SortedMap, SortedSet};

use crate::event::HintRefusal;
use crate::node::Node;
use crate::range_set::RangeSet;
use crate::settings::Settings;
use crate::throttle::Throttle;
use crate::version::Siblings;
use crate::{Duration, Event, Instant, Key, Message, NodeId, PreferenceList, RequestId};

/// The number of hints that may be overdue at one target before the node slows down.
const TOLERATED_OVERDUE_HINTS: usize = 16;
/// The time after its deadline in which the acknowledgement of a hint still counts.
const LATE_ACK_WINDOW: Duration = Duration::from_secs(30);

/// A key that was sent to another node and is not acknowledged yet.
#[derive(Clone, Debug)]
struct PendingHandoff {
    target: NodeId,
    key: Key,
    siblings: Siblings,
    kind: HandoffKind,
    sent: Instant,
    /// The time at which the message counts as lost, and the key may be sent again.
    deadline: Instant,
}

/// The kind of data that a handoff carries.
#[derive(Clone, Debug)]
enum HandoffKind {
    Hint,
    /// A misplaced key, with the owners that have acknowledged these versions so far.
    MisplacedKey(PreferenceList),
}

impl PendingHandoff {
    /// Returns the handoff's entry in `Handoffs::in_flight`.
    fn subject(&self) -> (Option<NodeId>, Key) {
        (matches!(self.kind, HandoffKind::Hint).then_some(self.target), self.key.clone())
    }
}

/// A node's handoff state, which is lost in a crash: the handoffs in flight and their rate limits.
#[derive(Clone, Debug)]
pub(crate) struct Handoffs {
    pending: SortedMap<RequestId, PendingHandoff>,
    /// The keys of the pending handoffs, to avoid sending a key twice. The key of a hint comes with its target.
    in_flight: SortedSet<(Option<NodeId>, Key)>,
    /// The hints that have timed out. A busy target may still acknowledge them.
    overdue: SortedMap<RequestId, PendingHandoff>,
    /// The number of hints that one check may send to a target that has fallen behind. As in TCP, a timeout halves it, and
    /// each acknowledgement adjusts it.
    hint_limits: SortedMap<NodeId, usize>,
    /// Enforces the rate limit for hints.
    hint_throttle: Throttle,
    /// Enforces the rate limit for misplaced keys.
    key_throttle: Throttle,
    next_check: Option<Instant>,
}

impl Handoffs {
    pub(crate) fn new(settings: &Settings, now: Instant) -> Self {
        Self {
            pending: SortedMap::new(),
            in_flight: SortedSet::new(),
            overdue: SortedMap::new(),
            hint_limits: SortedMap::new(),
            hint_throttle: Throttle::new(settings.hints.keys_per_second, now),
            key_throttle: Throttle::new(settings.streaming.keys_per_second, now),
            next_check: None,
        }
    }

    pub(crate) fn set_rates(&mut self, settings: &Settings, now: Instant) {
        self.hint_throttle.set_rate(settings.hints.keys_per_second, now);
        self.key_throttle.set_rate(settings.streaming.keys_per_second, now);
    }

    /// Returns the time of the next check for hints and keys to hand over.
    pub(crate) const fn next_check(&self) -> Option<Instant> {
        self.next_check
    }

    /// Lets the handoffs that have timed out be sent again, and slows down for their targets.
    fn time_out(&mut self, now: Instant) {
        self.overdue.retain(|_, handoff| now < handoff.deadline + LATE_ACK_WINDOW);
        let mut counts: SortedMap<NodeId, usize> = SortedMap::new();
        for (id, handoff) in &self.pending {
            if handoff.deadline <= now && matches!(handoff.kind, HandoffKind::Hint) {
                *counts.entry(handoff.target).or_default() += 1;
                self.overdue.insert(*id, handoff.clone());
            }
        }
        for (target, count) in counts.iter().filter(|(_, count)| **count > TOLERATED_OVERDUE_HINTS)
        {
            self.hint_limits.insert(*target, (count / 2).max(TOLERATED_OVERDUE_HINTS));
        }
        self.abandon(&|handoff| handoff.deadline <= now);
    }

    /// Returns the number of hints that one check may send to a target. While many are overdue, they may be waiting in its
    /// mailbox, so only one hint goes, whose acknowledgement shows that the mailbox has been worked off.
    fn hint_limit(&self, target: NodeId) -> usize {
        if self.overdue.values().filter(|hint| hint.target == target).count()
            > TOLERATED_OVERDUE_HINTS
        {
            return 1;
        }
        self.hint_limits.get(&target).copied().unwrap_or(usize::MAX)
    }

    /// Removes and returns the handoff that an acknowledgement is for.
    fn acknowledge(
        &mut self,
        id: RequestId,
        now: Instant,
        request_timeout: Duration,
    ) -> Option<PendingHandoff> {
        let answered = self.pending.get(&id).or(self.overdue.get(&id))?;
        let PendingHandoff { target, sent, .. } = *answered;
        // A target handles its messages in order, so the hints of earlier checks are not waiting there any more.
        self.overdue.retain(|_, hint| hint.target != target || hint.sent >= sent);
        let Some(pending) = self.pending.remove(&id) else {
            self.hint_limits.insert(target, 1);
            return self.overdue.remove(&id);
        };
        self.in_flight.remove(&pending.subject());
        self.debug_assert_consistent();
        if let Some(limit) = self.hint_limits.get_mut(&target) {
            *limit = adjusted_limit(*limit, now.since(sent), request_timeout);
        }
        Some(pending)
    }

    /// Forgets some pending handoffs, so that their acknowledgements are ignored and their keys are sent again.
    fn abandon(&mut self, is_abandoned: &dyn Fn(&PendingHandoff) -> bool) {
        self.pending.retain(|_, handoff| {
            let is_kept = !is_abandoned(handoff);
            if !is_kept {
                self.in_flight.remove(&handoff.subject());
            }
            is_kept
        });
        self.debug_assert_consistent();
    }

    /// Asserts, in debug builds, that `pending` and `in_flight` have the same size. A key that stayed in `in_flight`
    /// without an entry in `pending` would never time out, and so would never be sent again.
    #[inline]
    fn debug_assert_consistent(&self) {
        debug_assert_eq!(
            self.pending.len(),
            self.in_flight.len(),
            "handoffs must be accounted for, but the numbers of pending handoffs and keys in flight differ"
        );
    }
}

/// Returns a target's limit of hints after an acknowledgement that took `round_trip`. The target's queue must stay shorter
/// than the request timeout, or else every write to it times out and becomes another hint.
fn adjusted_limit(limit: usize, round_trip: Duration, request_timeout: Duration) -> usize {
    let allowed_us = request_timeout.as_us() / if limit > TOLERATED_OVERDUE_HINTS { 2 } else { 1 };
    if round_trip.as_us() > allowed_us { (limit - 1).max(1) } else { limit.saturating_add(1) }
}

impl Node {
    /// Starts or stops the periodic checks, as the settings say.
    pub(crate) fn start_handoffs(&mut self, now: Instant) {
        let is_enabled = self.needs_handoff_checks(now);
        let period = self.config.settings.hints.period;
        let next = self.handoffs.next_check.map_or(now + period, |next| next.min(now + period));
        self.handoffs.next_check = is_enabled.then_some(next);
    }

    /// Whether this node delivers its hints: hinted handoff is on, or was on when the node kept one of them.
    pub fn delivers_hints(&self) -> bool {
        self.config.settings.hints.on || self.replica.disk.owes_hints
    }

    /// Without gossip and hints, the checks run only until the keys have followed a change of N.
    fn needs_handoff_checks(&self, now: Instant) -> bool {
        let disk = &self.replica.disk;
        let has_misplaced_keys = |own: &RangeSet| {
            own.gaps().into_iter().any(|gap| disk.storage.within(gap).next().is_some())
        };
        let has_keys_to_move =
            |settles_at| now < settles_at || self.own_positions().is_some_and(has_misplaced_keys);
        self.delivers_hints()
            || self.config.settings.gossip.on
            || (self.config.settings.streaming.on
                && self.cluster_view.settles_at.is_some_and(has_keys_to_move))
    }

    /// Stores versions as a hint for a replica. Returns `false` if there is no room for the hint.
    pub(crate) fn keep_hint(
        &mut self,
        now: Instant,
        request: RequestId,
        key: &Key,
        target: NodeId,
        siblings: &Siblings,
    ) -> bool {
        self.replica.disk.owes_hints |= self.config.settings.hints.on;
        let max_hints = self.config.settings.hints.most_per_target;
        let hints = &mut self.replica.disk.hints;
        let is_kept = hints.keep(target, key, siblings, now, max_hints, self.replica.order);
        let hint_count = hints.len();
        let bytes = hints.bytes();
        let key = key.clone();
        self.replica.emit(if is_kept {
            Event::HintKept { request, key, target, held: hint_count, bytes }
        } else {
            Event::HintRefused { request, key, target, why: HintRefusal::Full }
        });
        is_kept
    }

    /// Hands over hints and misplaced keys, if the periodic check is due.
    pub(crate) fn run_handoffs(&mut self, now: Instant) {
        if self.handoffs.next_check.is_none_or(|next| now < next) {
            return;
        }
        self.handoffs.next_check = None;
        self.start_handoffs(now);
        self.handoffs.time_out(now);
        self.replica.disk.owes_hints &= !self.replica.disk.hints.is_empty();
        // With `holds_hints`, delivery is manual: the code that drives the node calls `deliver_hints`.
        if self.delivers_hints() && !self.config.holds_hints {
            self.deliver_hints(now);
        }
        // Keep misplaced keys until all peers have heard of the last change of membership, because a peer with an old
        // ring may still read those keys from this node. A node that is not a member hears of no changes, so it does
        // not wait.
        let is_member = self.replica.disk.membership.get(self.replica.id).is_some();
        let is_settled = !is_member || self.cluster_view.is_settled(now);
        if self.config.settings.streaming.on && is_settled {
            self.hand_over_misplaced_keys(now);
        }
    }

    /// Delivers hints to the replicas that are believed to be up, as many as the rate limit permits. The node calls
    /// this periodically by itself, unless `Config::holds_hints` is set.
    pub fn deliver_hints(&mut self, now: Instant) {
        // Redirect first, so that the redirected hints are sent in this call too.
        for target in self.hint_targets() {
            if self.is_gone(target) {
                self.expire_hints(now, target);
                self.redirect_hints(now, target);
            }
        }
        for target in self.hint_targets() {
            self.expire_hints(now, target);
            self.deliver_hints_to(now, target);
        }
    }

    fn hint_targets(&self) -> Vec<NodeId> {
        self.replica.disk.hints.targets().map(|(target, _)| target).collect()
    }

    /// Drops the hints for `target` that are older than the hint window.
    fn expire_hints(&mut self, now: Instant, target: NodeId) {
        let hint_lifetime = self.config.settings.hints.window;
        let dropped = self.replica.disk.hints.drop_expired(target, hint_lifetime, now);
        if dropped > 0 {
            let hint_count = self.replica.disk.hints.len();
            self.replica.emit(Event::HintsExpired { target, dropped, held: hint_count });
        }
    }

    fn deliver_hints_to(&mut self, now: Instant, target: NodeId) {
        // The target is this node itself if this node became a replica of the key while it coordinated the write.
        if target == self.replica.id {
            return self.redirect_hints(now, target);
        }
        if !self.cluster_view.believes_up(target) {
            return;
        }
        let unsent: Vec<(Key, Siblings)> = self
            .replica
            .disk
            .hints
            .for_target(target)
            .filter(|(key, _)| !self.handoffs.in_flight.contains(&(Some(target), (*key).clone())))
            .take(self.handoffs.hint_limit(target))
            .map(|(key, hint)| (key.clone(), hint.siblings.clone()))
            .collect();
        let granted = self.handoffs.hint_throttle.take(unsent.len() as u32, now);
        for (key, siblings) in unsent.into_iter().take(granted as usize) {
            self.send_handoff(now, target, key, siblings, HandoffKind::Hint);
        }
    }

    /// Whether a node has left the cluster or was removed from it.
    fn is_gone(&self, node: NodeId) -> bool {
        self.replica.disk.membership.get(node).is_some_and(|member| member.status.is_gone())
    }

    /// Finds new recipients for the hints for `target`, which has left the cluster or is this node itself.
    ///
    /// If the target has left, this node cannot tell which owner of a key lacks the write. As in Cassandra, the hint
    /// therefore goes to all owners. This node stores the versions itself if it is an owner or there is no other
    /// recipient.
    fn redirect_hints(&mut self, now: Instant, target: NodeId) {
        let own_id = self.replica.id;
        let n = self.config.quorum.n();
        let order = self.replica.order;
        let is_target_gone = self.is_gone(target);
        let keys: Vec<Key> =
            self.replica.disk.hints.for_target(target).map(|(key, _)| key.clone()).collect();
        for key in keys {
            let mut recipients = self.cluster_view.ring().preference_list(key.position(), n);
            let is_owner = recipients.contains(&own_id);
            recipients.retain(|owner| is_target_gone && *owner != own_id && *owner != target);
            if let Some(hint) = self.replica.disk.hints.redirect(target, &key, &recipients, order)
                && (is_owner || recipients.is_empty())
            {
                self.replica.merge(now, &key, &hint.siblings);
            }
        }
        debug_assert_eq!(
            self.replica.disk.hints.for_target(target).count(),
            0,
            "hints must be accounted for, but some for {target} remain after all were redirected"
        );
    }

    /// Hands over keys that other nodes own now, as fast as the rate limit permits. A key waits while one of its owners
    /// is believed to be down, because it could not be dropped anyway.
    fn hand_over_misplaced_keys(&mut self, now: Instant) {
        let n = self.config.quorum.n();
        let own_id = self.replica.id;
        // `own_positions` holds the parts of the ring that this node replicates, or soon will.
        if self.streams.own_positions.is_none() {
            // `own_positions` is normally computed when the ring changes, so it is missing if the ring has never
            // changed. Misplaced keys can exist even then, because a read repair with a sloppy quorum can leave keys on
            // a fallback. So compute the positions now.
            let arcs = self.cluster_view.ring().arcs_replicated_by(own_id, n);
            self.streams.own_positions = Some(RangeSet::of(arcs));
        }
        let Some(own_positions) = self.own_positions() else {
            debug_assert!(false, "the positions of {own_id} were just computed, but are missing");
            return;
        };
        let mut misplaced: Vec<(NodeId, Key, Siblings)> = Vec::new();
        // Collect no more keys than the rate limit can grant at once. The other keys wait for the next check.
        let max_keys = self.config.settings.streaming.keys_per_second as usize;
        // The gaps are the parts of the ring that this node does not own.
        'gaps: for gap in own_positions.gaps() {
            for (key, siblings) in self.replica.disk.storage.within(gap) {
                if misplaced.len() >= max_keys {
                    break 'gaps;
                }
                let owners = self.cluster_view.ring().preference_list(key.position(), n);
                if let Some(&owner) = owners.first()
                    && owners.iter().all(|owner| self.cluster_view.believes_up(*owner))
                    && !owners.contains(&own_id)
                    && !self.handoffs.in_flight.contains(&(None, key.clone()))
                {
                    misplaced.push((owner, key.clone(), siblings.clone()));
                }
            }
        }
        let granted = self.handoffs.key_throttle.take(misplaced.len() as u32, now);
        for (owner, key, siblings) in misplaced.into_iter().take(granted as usize) {
            self.send_handoff(
                now,
                owner,
                key,
                siblings,
                HandoffKind::MisplacedKey(PreferenceList::new()),
            );
        }
    }

    fn send_handoff(
        &mut self,
        now: Instant,
        target: NodeId,
        key: Key,
        siblings: Siblings,
        kind: HandoffKind,
    ) {
        // The message carries this ID in its field `cause`, and the target repeats the ID in its acknowledgement.
        let handoff_id = self.replica.allocate_task_id();
        let timeout_us = self.config.request_timeout.as_us().saturating_mul(2);
        let deadline = now + Duration::from_us(timeout_us);
        self.replica.emit(Event::HandingOff {
            cause: handoff_id,
            key: key.clone(),
            target,
            hint: matches!(kind, HandoffKind::Hint),
        });
        let pending = PendingHandoff {
            target,
            key: key.clone(),
            siblings: siblings.clone(),
            kind,
            sent: now,
            deadline,
        };
        self.handoffs.in_flight.insert(pending.subject());
        self.handoffs.pending.insert(handoff_id, pending);
        self.handoffs.debug_assert_consistent();
        self.replica.send(target, Message::HandOff { cause: handoff_id, key, siblings });
    }

    /// Merges the versions that another node hands over, and acknowledges them.
    pub(crate) fn accept_handoff(
        &mut self,
        now: Instant,
        from: NodeId,
        handoff_id: RequestId,
        key: Key,
        siblings: &Siblings,
    ) {
        // Two nodes with different rings can hand a key to each other. Both would drop it if their handoffs went on.
        let subject = (None, key.clone());
        if self.handoffs.in_flight.contains(&subject) {
            self.handoffs.abandon(&|handoff| handoff.subject() == subject);
        }
        let changed = self.replica.merge(now, &key, siblings).changed;
        self.replica.emit(Event::AcceptedHandoff { cause: handoff_id, key, from, changed });
        self.replica.send(from, Message::HandOffAck { cause: handoff_id });
    }

    /// Handles the acknowledgement of a handoff: drops the hint, or sends the misplaced key to its next owner, or drops
    /// the key if no owner is left. The hint or key is kept if newer versions have arrived since the handoff was sent.
    /// A misplaced key is also kept if this node owns it again.
    pub(crate) fn complete_handoff(&mut self, now: Instant, from: NodeId, handoff_id: RequestId) {
        // The ID of a client's request means that `from` has kept a hint of that write.
        if handoff_id.background_node().is_none() {
            return self.confirm_hint(handoff_id, from);
        }
        let Some(pending) = self.handoffs.acknowledge(handoff_id, now, self.config.request_timeout)
        else {
            return;
        };
        let PendingHandoff { target, key, siblings, kind, .. } = pending;
        assert_eq!(from, target, "only the target acknowledges a handoff");
        let order = self.replica.order;
        let is_hint = matches!(kind, HandoffKind::Hint);
        if let HandoffKind::MisplacedKey(mut reached) = kind {
            let owners = self.ring().preference_list(key.position(), self.config.quorum.n());
            let is_own = owners.contains(&self.replica.id)
                || self.own_positions().is_some_and(|positions| positions.contains(key.position()));
            if is_own {
                return;
            }
            reached.push(target);
            if let Some(next) = owners.into_iter().find(|owner| !reached.contains(owner)) {
                return self.send_handoff(
                    now,
                    next,
                    key,
                    siblings,
                    HandoffKind::MisplacedKey(reached),
                );
            }
            if self.replica.disk.get(&key).is_none_or(|stored| !siblings.covers(stored, order)) {
                return;
            }
            // `change_key` also updates the Merkle trees.
            self.replica.change_key(&key, |disk| disk.storage.drop_versions(&key));
        } else if !self.replica.disk.hints.drop_delivered(target, &key, &siblings, order) {
            return;
        }
        let hint_count = self.replica.disk.hints.len();
        self.replica.emit(Event::HandedOff {
            cause: handoff_id,
            key,
            target,
            hint: is_hint,
            held: hint_count,
        });
    }
}
