//! The node: a deterministic state machine that does no I/O and reads no clock.

use std::sync::Arc;

use ringside_sorted::SortedMap;

use crate::anti_entropy::Exchanges;
use crate::cluster_view::ClusterView;
use crate::coordinator::{Coordination, ReadAnswer, UnconfirmedHints, Write, WriteRequest};
use crate::deadlines::Deadlines;
use crate::disk::Disk;
use crate::failure_detector::{HeartbeatStats, Heartbeats};
use crate::handoff::Handoffs;
use crate::latency_window::LatencyWindow;
use crate::membership::Member;
use crate::merkle::Tree;
use crate::replica::Replica;
use crate::settings::Order;
use crate::streaming::PartRequest;
use crate::streaming::Streams;
use crate::version::Siblings;
use crate::{
    Clock, Config, Event, HashTable, Instant, Key, Message, NodeId, Output, Range, Request,
    RequestId, RequestOptions, Ring, UnavailableReason,
};

/// One node of the store: a replica for its keys, and a coordinator for any request.
///
/// The code that owns a node drives it through methods of three kinds:
///
/// - **Inputs** tell the node what happened. [`handle_request`](Self::handle_request) takes a client's request,
///   [`handle_message`](Self::handle_message) takes a message from another node, and
///   [`handle_timeout`](Self::handle_timeout) reports that time has passed. An administrator's commands are inputs too:
///   [`join`](Self::join), [`leave`](Self::leave), [`remove`](Self::remove), [`reconfigure`](Self::reconfigure) and
///   [`set_clock`](Self::set_clock).
/// - **Outputs** are polled from the node. [`poll_output`](Self::poll_output) returns the next message, reply or event,
///   and [`poll_timeout`](Self::poll_timeout) returns when to call `handle_timeout` next.
/// - **Inspection** methods read the node's state without affecting its behaviour: [`disk`](Self::disk),
///   [`ring`](Self::ring), [`members`](Self::members), [`phi`](Self::phi), [`tree`](Self::tree) and others.
///
/// After [`Node::new`], and after each input that has a `now` parameter:
///
/// 1. Call `poll_output` until it returns `None`, and carry out the outputs in that order.
/// 2. Call `poll_timeout`, and replace the previous timer with the result.
///
/// Inputs may interleave in any order: messages may be late, lost, repeated or reordered, and a timeout may come late.
/// Several inputs may be passed before the outputs are polled. The outputs then wait in a queue, in the order in which
/// they were produced. [`into_disk`](Self::into_disk) drops any outputs that have not been polled.
///
/// Each mechanism, such as gossip or handoff, has its own file with its state and an `impl Node` block. See
/// docs/code-map.md.
#[derive(Clone, Debug)]
pub struct Node {
    pub(crate) config: Config,
    /// The part of the node that acts as a replica. It holds the disk, the wall clock and the queue of outputs.
    pub(crate) replica: Replica,
    /// The operations that this node is coordinating.
    pub(crate) coordinations: HashTable<RequestId, Box<Coordination>>,
    pub(crate) unconfirmed_hints: SortedMap<RequestId, Box<UnconfirmedHints>>,
    /// The times at which the operations in `coordinations` time out.
    pub(crate) timeout_deadlines: Deadlines,
    /// The times at which slow reads ask one more replica.
    pub(crate) speculation_deadlines: Deadlines,
    /// The latencies of replicas' answers to this node's reads.
    pub(crate) latencies: LatencyWindow,
    pub(crate) cluster_view: ClusterView,
    pub(crate) handoffs: Handoffs,
    /// The state of anti-entropy: the comparisons of Merkle trees with peers.
    pub(crate) exchanges: Exchanges,
    /// The transfers of key ranges to and from this node, after a change of membership.
    pub(crate) streams: Streams,
}

/// Start and stop.
impl Node {
    /// Starts a node from a disk, which may be empty or hold the data from before a crash.
    pub fn new(config: Config, disk: Disk, now: Instant) -> Self {
        let settings = Arc::clone(&config.settings);
        let replica = Replica::new(disk, config.order(), Arc::clone(&settings));
        let mut node = Self {
            cluster_view: ClusterView::new(&config, &replica.disk),
            handoffs: Handoffs::new(&settings, now),
            exchanges: Exchanges::new(&settings, now),
            streams: Streams::new(&settings, now),
            config,
            replica,
            coordinations: HashTable::default(),
            unconfirmed_hints: SortedMap::new(),
            timeout_deadlines: Deadlines::default(),
            speculation_deadlines: Deadlines::default(),
            latencies: LatencyWindow::new(),
        };
        node.init_membership();
        node.start_mechanisms(now);
        node.resume_streams(now);
        node
    }

    /// Stops the node and returns its disk. Operations in progress are lost, and their clients get
    /// no response.
    #[must_use]
    pub fn into_disk(self) -> Disk {
        self.replica.disk
    }

    /// Returns this node as it would be after a crash and a restart. If `is_wiped`, it restarts on an empty disk. That
    /// disk gets the next generation number, so that the node's new writes cannot be confused with its earlier writes.
    #[must_use]
    pub fn restarted(&self, now: Instant, is_wiped: bool) -> Self {
        let disk = if is_wiped {
            let generation = self.disk().generation().saturating_add(1);
            Disk::from_seed(self.id(), generation, self.disk())
        } else {
            self.disk().clone()
        };
        let mut node = Self::new(self.config.clone(), disk, now);
        node.set_clock(self.replica.clock);
        node
    }

    /// Starts the mechanisms that the settings switch on, and stops those that they switch off.
    fn start_mechanisms(&mut self, now: Instant) {
        self.follow_n(now);
        self.start_or_stop_gossip(now);
        self.start_handoffs(now);
        self.start_anti_entropy(now);
    }
}

/// Inputs.
impl Node {
    /// Accepts a client's request and begins to coordinate it.
    ///
    /// The response comes as one [`Output::Reply`], at once or later. There may be no response if the node is stopped
    /// first, or if it forwards the request to a replica and gets no answer (see [`Request::Update`]).
    ///
    /// # Panics
    ///
    /// Panics if a request of the same id is in progress here.
    pub fn handle_request(&mut self, now: Instant, request_id: RequestId, request: Request) {
        self.handle_request_with(now, request_id, request, RequestOptions::default());
    }

    /// Like [`Node::handle_request`], but with options that apply only to this request.
    ///
    /// # Panics
    ///
    /// Panics if a request of the same id is in progress here.
    pub fn handle_request_with(
        &mut self,
        now: Instant,
        request_id: RequestId,
        request: Request,
        options: RequestOptions,
    ) {
        let in_progress = self.coordinations.len() as u32;
        let limit = self.config.settings.quorum.most_in_progress;
        if limit.is_some_and(|limit| in_progress >= limit) {
            self.replica.emit(Event::Overloaded { request: request_id, in_progress });
            return self.refuse(request_id, &request, options, UnavailableReason::Overloaded);
        }
        // The kind of request must suit the key's data type. For example, an ordinary key cannot be incremented.
        if !request.is_supported_by_key() {
            return self.refuse(request_id, &request, options, UnavailableReason::WrongType);
        }
        match request {
            Request::Get { key } => self.begin_get(now, request_id, &key, options),
            Request::Put { key, value, context, ttl } => {
                let value = Some(value);
                self.begin_put(now, request_id, WriteRequest { key, value, context, ttl }, options);
            }
            Request::Delete { key, context } => {
                let value = None;
                let ttl = None;
                self.begin_put(now, request_id, WriteRequest { key, value, context, ttl }, options);
            }
            Request::Update { key, update } => {
                self.begin_update(now, request_id, key, update, options);
            }
        }
    }

    /// Accepts a message from another node.
    pub fn handle_message(&mut self, now: Instant, from: NodeId, message: Message) {
        // Several messages have these fields: `request` is the ID of a client's request, `ack` asks for an
        // acknowledgement, `cause` identifies the background task that the message belongs to, and `step` numbers the
        // messages within an exchange or a stream.
        let replica = &mut self.replica;
        match message {
            Message::Write { request, key, dot, siblings } => {
                replica.store(now, &Write { request, key, dot, siblings });
                replica.send(from, Message::WriteAck { request });
            }
            Message::WriteAck { request } => self.handle_write_ack(now, request, from),
            Message::Read { request, key, digest: digest_only } => {
                let siblings = replica.serve_read(now, &key);
                let answer = if digest_only {
                    Message::DigestAnswer { request, digest: siblings.digest(replica.order) }
                } else {
                    Message::ReadAnswer { request, siblings }
                };
                replica.send(from, answer);
            }
            Message::ReadAnswer { request, siblings } => {
                self.handle_read_answer(now, request, from, ReadAnswer::Versions(siblings));
            }
            Message::DigestAnswer { request, digest } => {
                self.handle_read_answer(now, request, from, ReadAnswer::Digest(digest));
            }
            Message::Repair { request, key, siblings, ack } => {
                replica.repair(now, request, key, &siblings);
                if ack {
                    replica.send(from, Message::RepairAck { request });
                }
            }
            Message::RepairAck { request } => self.handle_repair_ack(now, request, from),
            Message::Hint { request, key, target, siblings, ack } => {
                if self.keep_hint(now, request, &key, target, &siblings) {
                    self.replica.confirm_hint(from, request, &key, ack);
                }
            }
            Message::HandOff { cause, key, siblings } => {
                self.accept_handoff(now, from, cause, key, &siblings);
            }
            Message::HandOffAck { cause } => self.complete_handoff(now, from, cause),
            Message::Gossip { cause, members, suspected } => {
                self.handle_gossip(now, from, cause, &members, suspected);
            }
            Message::GossipAnswer { cause, members } => {
                self.handle_gossip_answer(now, from, cause, &members);
            }
            Message::TreeHashes { exchange, step, trees } => {
                self.handle_tree_hashes(now, from, exchange, step, &trees);
            }
            Message::TreeKeys { exchange, step, buckets } => {
                self.handle_tree_keys(now, from, exchange, step, &buckets);
            }
            Message::TreeVersions { exchange, step, items, wanted } => {
                self.handle_tree_versions(now, from, exchange, step, &items, &wanted);
            }
            Message::StreamRequest { stream, step, range, after, done } => {
                let part_request = PartRequest { from, stream, step, range, after };
                self.handle_stream_request(now, part_request, done);
            }
            Message::StreamPart { stream, step, items, last } => {
                self.handle_stream_part(now, from, stream, step, &items, last);
            }
            Message::Forward { request, update, options } => {
                self.handle_forward(now, from, request, *update, options);
            }
            Message::ForwardReply { request, response } => replica.respond(request, None, response),
        }
    }

    /// Handles all timers that are due. An early or repeated call does nothing.
    pub fn handle_timeout(&mut self, now: Instant) {
        self.handle_deadlines(now);
        self.gossip_round(now);
        self.run_handoffs(now);
        self.run_exchanges(now);
        self.advance_streams(now);
        // Expire values and drop old tombstones last, because the steps above may have stored versions that have
        // already expired.
        self.collect_expired(now);
    }

    /// Replaces the settings. Operations in progress keep the quorum that they began with.
    pub fn reconfigure(&mut self, now: Instant, config: Config) {
        self.config = config;
        let settings = Arc::clone(&self.config.settings);
        self.replica.order = self.config.order();
        self.replica.settings = Arc::clone(&settings);
        self.handoffs.set_rates(&settings, now);
        self.exchanges.set_rate(&settings, now);
        self.streams.update_throttle_rate(&settings, now);
        self.start_mechanisms(now);
    }

    /// Sets the node's wall clock, which may be skewed. The node uses it to timestamp writes and to expire values.
    pub const fn set_clock(&mut self, clock: Clock) {
        self.replica.clock = clock;
    }
}

/// Outputs.
impl Node {
    /// Returns the oldest output that has not been polled, or `None` if there is none. Call it
    /// again until it returns `None`.
    #[must_use]
    pub fn poll_output(&mut self) -> Option<Output> {
        self.replica.outputs.pop_front()
    }

    /// Lists the reads, digests and writes that the node has served for clients' requests since the last call, each by the
    /// position of its key. A coordinator's own copy counts, and so does a fallback's vote.
    pub fn take_served(&mut self) -> impl Iterator<Item = crate::Position> {
        self.replica.served.drain(..)
    }

    /// Returns the time at which to call [`Node::handle_timeout`], or `None` if no timer is set. The result is valid
    /// until the next input.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        // This runs after every message, so it computes the minimum by hand, which is faster than an iterator.
        let mut next = self.timeout_deadlines.next();
        let mut keep_earlier = |at: Option<Instant>| {
            if let Some(at) = at {
                next = Some(next.map_or(at, |next| next.min(at)));
            }
        };
        keep_earlier(self.speculation_deadlines.next());
        // Garbage collection expires values and drops old tombstones.
        keep_earlier(self.next_collection());
        keep_earlier(self.cluster_view.next_round_at());
        keep_earlier(self.handoffs.next_check());
        keep_earlier(self.exchanges.next_timeout());
        keep_earlier(self.streams.next_timeout());
        next
    }

    /// Starts to record every change to the node's keys and hints, for an observer that calls [`Node::drain_changes`]
    /// and [`Node::take_hint_changes`]. Recording does not affect the node's behaviour.
    pub fn record_changes(&mut self) {
        self.replica.recorded_changes.get_or_insert_default();
        self.replica.disk.hints.recorded_changes.get_or_insert_default();
    }

    /// Removes and returns the recorded changes in their order: each key with its versions after
    /// the change. Empty if changes are not recorded.
    pub fn drain_changes(&mut self) -> impl Iterator<Item = (Key, Siblings)> {
        self.replica.recorded_changes.iter_mut().flat_map(|changes| changes.drain(..))
    }

    /// Whether [`Node::drain_changes`] would return anything. Asking is much faster than an empty drain.
    pub fn has_changes(&self) -> bool {
        self.replica.recorded_changes.as_ref().is_some_and(|changes| !changes.is_empty())
    }

    /// Removes and returns the keys whose hints have changed, each with the merged versions of its current hints.
    /// Empty if changes are not recorded.
    #[inline]
    pub fn take_hint_changes(&mut self) -> Vec<(Key, Siblings)> {
        let hints = &mut self.replica.disk.hints;
        let Some(keys) = hints.recorded_changes.as_mut().filter(|keys| !keys.is_empty()) else {
            return Vec::new();
        };
        let keys = std::mem::take(keys);
        let with_versions = |key: Key| {
            let mut versions = Siblings::new();
            hints.merge_into(&key, &mut versions, self.replica.order);
            (key, versions)
        };
        keys.into_iter().map(with_versions).collect()
    }
}

/// Inspection.
impl Node {
    /// The node's id.
    pub const fn id(&self) -> NodeId {
        self.replica.id
    }

    /// Iterates over the outputs that [`Node::poll_output`] has not returned yet.
    pub fn outputs(&self) -> impl Iterator<Item = &Output> {
        self.replica.outputs.iter()
    }

    /// The node's disk.
    pub const fn disk(&self) -> &Disk {
        &self.replica.disk
    }

    /// The number of operations that the node is coordinating.
    pub fn coordinating(&self) -> usize {
        self.coordinations.len()
    }

    /// Lists the requests that the node is coordinating.
    pub fn coordinated_requests(&self) -> impl Iterator<Item = RequestId> {
        self.coordinations.keys().copied()
    }

    /// Whether the node is coordinating a request. It may still be collecting answers after it has replied.
    pub fn is_coordinating(&self, request: RequestId) -> bool {
        self.coordinations.contains_key(&request)
    }

    /// Whether the timestamps of versions affect the node's behaviour. They do with last write wins, and when vector
    /// clocks are truncated by age.
    pub fn compares_times(&self) -> bool {
        self.replica.order == Order::LastWriteWins
            || self.config.settings.versions.truncation.is_some()
    }

    /// Returns the time at which a request times out here, or `None` if the node is not coordinating the request or
    /// has already replied.
    pub fn deadline(&self, request: RequestId) -> Option<Instant> {
        let coordination = self.coordinations.get(&request)?;
        if coordination.has_replied() { None } else { self.timeout_deadlines.of(request) }
    }

    /// The ring that the node's reads use, according to its view of the cluster.
    pub const fn ring(&self) -> &Arc<Ring> {
        self.cluster_view.ring()
    }

    /// The ring as it will be once this node has finished joining or leaving, according to its view of the cluster. If
    /// the node is doing neither, this is the current ring.
    pub fn ring_after_transition(&self) -> &Arc<Ring> {
        let own_transition =
            self.cluster_view.transitions().iter().find(|(node, _)| *node == self.id());
        own_transition.map_or(self.ring(), |(_, ring)| ring)
    }

    /// Whether each write that this node coordinates needs a quorum of its replicas on `ring`. If not, a node that reads
    /// by that ring can miss the write.
    pub fn writes_to(&self, ring: &Ring) -> bool {
        let view = &self.cluster_view;
        view.other_rings().chain([view.ring()]).any(|known| known.nodes() == ring.nodes())
            && !ring.nodes().iter().any(|node| view.removed.contains(node))
    }

    /// Iterates over the members in the node's view, including the node itself.
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.replica.disk.membership.iter()
    }

    /// Whether the node believes that a peer is up.
    pub fn believes_up(&self, peer: NodeId) -> bool {
        self.cluster_view.believes_up(peer)
    }

    /// Returns the suspicion level phi of a peer: the chance of suspecting it wrongly is one in
    /// 10^phi. Zero if the node does not track the peer's heartbeats.
    pub fn phi(&self, peer: NodeId, now: Instant) -> f64 {
        self.cluster_view.phi(peer, now)
    }

    /// Returns the failure detector's statistics about a peer, or `None` if the node does not track the peer's
    /// heartbeats.
    pub fn heartbeat_stats(&self, peer: NodeId) -> Option<HeartbeatStats> {
        self.cluster_view.peers.get(&peer).map(Heartbeats::stats)
    }

    /// Returns the Merkle tree of exactly this range, or `None` if the node keeps none.
    pub fn tree(&self, range: Range) -> Option<&Tree> {
        self.replica.merkle_forest.as_ref().and_then(|forest| forest.tree(range))
    }

    /// Returns the ranges that both this node and a peer replicate. Anti-entropy compares these ranges.
    pub fn shared_ranges(&self, peer: NodeId) -> &[Range] {
        self.exchanges.shared_with(peer)
    }

    /// The number of ranges that the node still has to fetch before it owns them.
    pub fn fetching(&self) -> usize {
        self.streams.remaining()
    }
}
