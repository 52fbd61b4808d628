//! Anti-entropy: replicas compare their Merkle trees and exchange the versions that differ (Dynamo,
//! section 4.7).
//!
//! A node keeps one tree for each range of the ring that it replicates. Each leaf covers a part of that range, called a
//! *bucket*. Once per period, the node begins a *round*, in which it begins an *exchange* with peers that share a
//! range. A plain "node" is a node of the cluster, and a node of a Merkle tree is always called a *tree node*.
//!
//! The initiator of an exchange sends the roots of all trees that both nodes hold. The two sides then take turns. They
//! send the children of the tree nodes whose hashes differ, then the keys of the buckets that differ, and finally the
//! versions of the keys that differ:
//!
//! ```text
//!   A   roots ───────────▶  B        only subtrees whose hashes differ are visited
//!   A   ◀─── their children  B
//!   A   keys of buckets ─▶  B
//!   A   ◀─ versions, wanted  B        B sends its versions of differing keys and asks for A's
//!   A   versions ────────▶  B
//! ```
//!
//! The responder, which is the other side, keeps no state of the exchange.

use ringside_sorted::SortedMap;
use std::collections::VecDeque;

use crate::event::HashPair;
use crate::merkle::{NextStep, Tree};
use crate::merkle_forest::{self, MerkleForest};
use crate::node::Node;
use crate::settings::Settings;
use crate::storage::Change;
use crate::throttle::Throttle;
use crate::version::Siblings;
use crate::{Duration, Event, Instant, Key, Message, NodeId, Range, RequestId};

/// An exchange is abandoned after this many request timeouts without progress.
const TIMEOUT_FACTOR: u64 = 4;
/// The number of different times within a period at which a round can begin, so that the nodes do not all begin at
/// once.
const STAGGER_SLOTS: u64 = 8;
/// The least time between two batches of the keys that the rate limit has held back.
const BATCH_INTERVAL: Duration = Duration::from_ms(100);

/// The time after which a round tries again the peers that it has missed, unless the next round comes first.
const RETRY_INTERVAL: Duration = Duration::from_secs(30);

/// The keys that an exchange has yet to send, because of the rate limit.
#[derive(Clone, Debug)]
struct Backlog {
    peer: NodeId,
    exchange: RequestId,
    /// The number of the exchange's last message from this node.
    step: u32,
    keys: Vec<Key>,
}

/// For each range, some of its tree nodes as pairs of index and hash. The root has index 1.
type TreeHashesByRange = Vec<(Range, Vec<(u32, u64)>)>;
/// Buckets, each with its keys and the digest of each key's versions.
type Buckets = Vec<(Range, Vec<(Key, u64)>)>;

/// An exchange that this node initiated.
#[derive(Clone, Copy, Debug)]
struct Exchange {
    peer: NodeId,
    deadline: Instant,
}

/// A node's anti-entropy state.
#[derive(Clone, Debug)]
pub(crate) struct Exchanges {
    active: SortedMap<RequestId, Exchange>,
    /// Peers that remain to be compared with in this round.
    queued_peers: VecDeque<NodeId>,
    /// Peers that were suspected in this round, or whose exchange was abandoned.
    missed_peers: Vec<NodeId>,
    next_retry: Option<Instant>,
    /// The ranges that the node shares with each peer, or `None` if they must be computed again.
    shared_ranges: Option<SortedMap<NodeId, Vec<Range>>>,
    throttle: Throttle,
    /// At most one backlog for each peer. They take turns.
    backlogs: Vec<Backlog>,
    next_batch: Option<Instant>,
    /// The start of the next round, or `None` if anti-entropy is off.
    next_round: Option<Instant>,
}

impl Exchanges {
    pub(crate) fn new(settings: &Settings, now: Instant) -> Self {
        Self {
            active: SortedMap::new(),
            queued_peers: VecDeque::new(),
            missed_peers: Vec::new(),
            next_retry: None,
            shared_ranges: None,
            throttle: Throttle::new(settings.anti_entropy.keys_per_second, now),
            next_round: None,
            backlogs: Vec::new(),
            next_batch: None,
        }
    }

    pub(crate) fn set_rate(&mut self, settings: &Settings, now: Instant) {
        self.throttle.set_rate(settings.anti_entropy.keys_per_second, now);
    }

    /// Lists the ranges that the node shares with a peer.
    pub(crate) fn shared_with(&self, peer: NodeId) -> &[Range] {
        let shared = self.shared_ranges.as_ref().and_then(|shared| shared.get(&peer));
        shared.map_or(&[], Vec::as_slice)
    }

    /// Returns the earliest time at which a round begins or an exchange times out.
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        if self.active.is_empty() && self.next_batch.is_none() && self.next_retry.is_none() {
            return self.next_round;
        }
        let deadline = self.active.values().map(|exchange| exchange.deadline).min();
        [deadline, self.next_round, self.next_batch, self.next_retry].into_iter().flatten().min()
    }

    fn retry_later(&mut self, now: Instant, peer: NodeId) {
        let retry_at = now + RETRY_INTERVAL;
        if self.next_round.is_some_and(|next_round| retry_at < next_round) {
            self.missed_peers.push(peer);
            self.next_retry.get_or_insert(retry_at);
        }
    }
}

impl Node {
    /// Starts or stops anti-entropy, as the settings say, and builds its trees.
    pub(crate) fn start_anti_entropy(&mut self, now: Instant) {
        let settings = self.config.settings.anti_entropy;
        self.replica.merkle_forest = None;
        self.exchanges.shared_ranges = None;
        if !settings.on {
            self.exchanges.next_round = None;
            self.exchanges.queued_peers.clear();
            self.exchanges.missed_peers.clear();
            self.replica.disk.owed_round = None;
            self.exchanges.active.clear();
            self.exchanges.backlogs.clear();
            return;
        }
        self.rebuild_trees();
        // The first round begins after 1/8 to 8/8 of a period, depending on the node's id. A round that is already
        // scheduled keeps its time, but is brought forward if the period has become shorter.
        let stagger_slot = 1 + u64::from(self.replica.id.0) % STAGGER_SLOTS;
        let mut first_round = now
            + Duration::from_us((settings.period.as_us() / STAGGER_SLOTS).max(1) * stagger_slot);
        if self.exchanges.next_round.is_none() && now > Instant::ZERO {
            let owed_round = &mut self.replica.disk.owed_round;
            first_round = owed_round.map_or(first_round, |owed| owed.clamp(now, first_round));
            *owed_round = Some(first_round);
        }
        let one_period_ahead = now + settings.period;
        self.exchanges.next_round =
            Some(self.exchanges.next_round.map_or(first_round, |next| next.min(one_period_ahead)));
    }

    /// Builds trees for the ranges that the node holds now.
    pub(crate) fn rebuild_trees(&mut self) {
        let settings = self.config.settings.anti_entropy;
        self.exchanges.shared_ranges = None;
        if !settings.on {
            return;
        }
        let ranges: Vec<Range> = self.update_shared_ranges();
        let storage = &self.replica.disk.storage;
        let order = self.replica.order;
        match &mut self.replica.merkle_forest {
            Some(forest) if forest.depth() == settings.depth => {
                forest.change_ranges(&ranges, storage, order);
            }
            forest => *forest = Some(MerkleForest::build(&ranges, settings.depth, storage, order)),
        }
    }

    /// Recomputes `shared_ranges`, and returns all ranges that this node replicates.
    fn update_shared_ranges(&mut self) -> Vec<Range> {
        let mut own_ranges = Vec::new();
        let mut shared: SortedMap<NodeId, Vec<Range>> = SortedMap::new();
        for (range, replicas) in self.cluster_view.ring().arcs(self.config.quorum.n()) {
            if replicas.contains(&self.replica.id) {
                own_ranges.push(range);
                for peer in replicas.into_iter().filter(|peer| *peer != self.replica.id) {
                    shared.entry(peer).or_default().push(range);
                }
            }
        }
        self.exchanges.shared_ranges = Some(shared);
        own_ranges
    }

    /// Abandons exchanges that make no progress, and begins new ones when they are due.
    pub(crate) fn run_exchanges(&mut self, now: Instant) {
        self.send_next_batch(now);
        let timed_out =
            self.exchanges.active.iter().filter(|(_, exchange)| exchange.deadline <= now);
        let timed_out: Vec<RequestId> = timed_out.map(|(id, _)| *id).collect();
        for exchange in timed_out {
            self.end_exchange(now, exchange, false);
        }
        if self.exchanges.next_retry.take_if(|due| *due <= now).is_some() {
            self.exchanges.queued_peers.extend(self.exchanges.missed_peers.drain(..));
            self.begin_exchanges(now);
        }
        if self.exchanges.next_round.is_none_or(|next| now < next) {
            return;
        }
        self.exchanges.next_round = Some(now + self.config.settings.anti_entropy.period);
        let own_id = self.replica.id;
        let peers = self.exchanges.shared_ranges.iter().flat_map(SortedMap::keys).copied();
        // Only one node of each pair initiates: the node with the lower id if one id is odd and the other is even, and
        // otherwise the node with the higher id. This spreads the work evenly over the nodes.
        for peer in peers.filter(|peer| (own_id < *peer) == ((own_id.0 ^ peer.0) & 1 == 1)) {
            // A peer that still waits from the last round keeps its place, so that every peer gets its turn.
            if !self.exchanges.queued_peers.contains(&peer) {
                self.exchanges.queued_peers.push_back(peer);
            }
        }
        self.begin_exchanges(now);
    }

    /// Begins exchanges with queued peers, up to the concurrency limit.
    fn begin_exchanges(&mut self, now: Instant) {
        let max_active = usize::from(self.config.settings.anti_entropy.concurrency);
        while self.exchanges.active.len() < max_active {
            let Some(peer) = self.exchanges.queued_peers.pop_front() else { break };
            if self.cluster_view.believes_up(peer) {
                self.begin_exchange(now, peer);
            } else {
                self.exchanges.retry_later(now, peer);
            }
        }
        if self.exchanges.active.is_empty() && self.exchanges.missed_peers.is_empty() {
            self.replica.disk.owed_round.take_if(|owed| *owed <= now);
        }
    }

    /// Begins one exchange with a peer now, even if anti-entropy is off. Does nothing if the two nodes share no range.
    pub fn exchange_with(&mut self, now: Instant, peer: NodeId) {
        if self.exchanges.shared_ranges.is_none() {
            self.update_shared_ranges();
        }
        self.begin_exchange(now, peer);
    }

    fn begin_exchange(&mut self, now: Instant, peer: NodeId) {
        let with_root = |&range: &Range| {
            let root = match self.tree(range) {
                Some(tree) => tree.root(),
                None => self.build_temporary_tree(range).root(),
            };
            (range, vec![(1, root)])
        };
        let trees: TreeHashesByRange = self.shared_ranges(peer).iter().map(with_root).collect();
        if trees.is_empty() {
            return;
        }
        debug_assert_eq!(
            self.find_stale_tree(&trees),
            None,
            "a Merkle root must match its keys, but {} sends {peer} a stale root for this range",
            self.replica.id
        );
        let range_count = trees.len() as u32;
        // An exchange is a background task. The task's id identifies the exchange in all its messages.
        let exchange = self.replica.allocate_task_id();
        let deadline = now + progress_timeout(self.config.request_timeout);
        self.exchanges.active.insert(exchange, Exchange { peer, deadline });
        self.replica.emit(Event::ExchangeBegan { exchange, peer, ranges: range_count });
        self.replica.send(peer, Message::TreeHashes { exchange, step: 0, trees });
    }

    /// A check for debug builds: rebuilds the tree of one range in `trees` from its keys, and returns the range if the
    /// stored tree differs. Checking every tree would be slow, so only one range is checked. The range is chosen by the
    /// node's count of background tasks, so that the choice varies from exchange to exchange.
    fn find_stale_tree(&self, trees: &TreeHashesByRange) -> Option<Range> {
        let replica = &self.replica;
        let forest = replica.merkle_forest.as_ref()?;
        let (range, _) = trees[replica.disk.tasks as usize % trees.len()];
        let tree = forest.tree(range)?;
        let is_current =
            merkle_forest::matches_keys(tree, forest.depth(), &replica.disk.storage, replica.order);
        (!is_current).then_some(range)
    }

    /// Ends an exchange that the node began, if it is still in progress.
    fn end_exchange(&mut self, now: Instant, exchange: RequestId, is_complete: bool) {
        if let Some(Exchange { peer, .. }) = self.exchanges.active.remove(&exchange) {
            self.replica.emit(Event::ExchangeEnded { exchange, peer, complete: is_complete });
            if !is_complete {
                self.exchanges.retry_later(now, peer);
            }
            self.begin_exchanges(now);
        }
    }

    /// Extends the deadline of an exchange. Returns `false` if this node did not initiate the exchange, or if the
    /// exchange has already ended.
    fn extend_deadline(&mut self, now: Instant, exchange: RequestId) -> bool {
        let deadline = now + progress_timeout(self.config.request_timeout);
        let active = self.exchanges.active.get_mut(&exchange);
        active.map(|active| active.deadline = deadline).is_some()
    }

    /// Compares a peer's hashes with this node's own. Where an inner tree node differs, the reply holds the hashes of
    /// its children. Where a leaf differs, the reply holds the keys of its bucket.
    pub(crate) fn handle_tree_hashes(
        &mut self,
        now: Instant,
        from: NodeId,
        exchange: RequestId,
        step: u32,
        their_trees: &TreeHashesByRange,
    ) {
        let is_active_initiator = self.extend_deadline(now, exchange);
        // An empty list is the peer's reply that no hashes differed.
        if their_trees.is_empty() {
            return self.end_exchange(now, exchange, true);
        }
        // `exchange.background_node()` returns the node that began the exchange. If this node began the exchange, but
        // the exchange is no longer active, the message is a late answer. Ignore it.
        if exchange.background_node() == Some(self.replica.id) && !is_active_initiator {
            return;
        }
        let mut compared = Vec::new();
        let mut children = TreeHashesByRange::new();
        let mut buckets = Buckets::new();
        for (range, tree_nodes) in their_trees {
            let temporary_tree;
            let stored_tree =
                self.replica.merkle_forest.as_ref().and_then(|forest| forest.tree(*range));
            let tree = if let Some(tree) = stored_tree {
                tree
            } else {
                temporary_tree = self.build_temporary_tree(*range);
                &temporary_tree
            };
            let mut children_to_compare = Vec::new();
            for &(tree_node, theirs) in tree_nodes {
                let mine = tree.hash(tree_node);
                compared.push(HashPair { range: *range, node: tree_node, mine, theirs });
                match tree.compare(tree_node, theirs) {
                    NextStep::Descend => children_to_compare.extend(tree.children(tree_node)),
                    NextStep::ListKeys(bucket)
                        if !buckets.iter().any(|(listed, _)| *listed == bucket) =>
                    {
                        buckets.push((bucket, self.keys_in(bucket)));
                    }
                    NextStep::ListKeys(_) | NextStep::Skip => {}
                }
            }
            if !children_to_compare.is_empty() {
                children.push((*range, children_to_compare));
            }
        }
        self.replica.emit(Event::HashesCompared { exchange, peer: from, hashes: compared });
        let step = step + 1;
        // If nothing differs, the responder sends an empty list of hashes, and the initiator ends the exchange.
        if children.is_empty() && !buckets.is_empty() {
            self.replica.send(from, Message::TreeKeys { exchange, step, buckets });
        } else if !children.is_empty() || !is_active_initiator {
            self.replica.send(from, Message::TreeHashes { exchange, step, trees: children });
        } else {
            self.end_exchange(now, exchange, true);
        }
    }

    /// Builds a temporary tree for a range that has no stored tree, because the peer's ring differs or anti-entropy
    /// is off.
    fn build_temporary_tree(&self, range: Range) -> Tree {
        let depth = self.config.settings.anti_entropy.depth;
        merkle_forest::build_tree(range, depth, &self.replica.disk.storage, self.replica.order)
    }

    /// Lists the keys in a bucket, each with the digest of its versions.
    fn keys_in(&self, bucket: Range) -> Vec<(Key, u64)> {
        let order = self.replica.order;
        let keys = self.replica.disk.storage.range_after(bucket, None);
        keys.map(|(key, siblings)| (key.clone(), siblings.digest(order))).collect()
    }

    /// Compares a peer's keys with the node's own. For the keys that differ, sends the node's versions and asks for
    /// the peer's versions.
    pub(crate) fn handle_tree_keys(
        &mut self,
        now: Instant,
        from: NodeId,
        exchange: RequestId,
        step: u32,
        buckets: &Buckets,
    ) {
        let is_active_initiator = self.extend_deadline(now, exchange);
        // Ignore a late answer to an exchange that this node began and has abandoned.
        if exchange.background_node() == Some(self.replica.id) && !is_active_initiator {
            return;
        }
        let mut keys_to_send = Vec::new();
        let mut wanted = Vec::new();
        for (bucket, their_keys) in buckets {
            let mine: SortedMap<Key, u64> = self.keys_in(*bucket).into_iter().collect();
            let theirs: SortedMap<&Key, u64> =
                their_keys.iter().map(|(key, digest)| (key, *digest)).collect();
            let differs = |key: &Key| mine.get(key).copied() != theirs.get(key).copied();
            let mut differing: Vec<Key> = mine.keys().filter(|key| differs(key)).cloned().collect();
            keys_to_send.extend(differing.iter().cloned());
            let wanted_in_bucket: Vec<Key> =
                theirs.keys().filter(|key| differs(key)).map(|&key| key.clone()).collect();
            let only_theirs = wanted_in_bucket.iter().filter(|key| !mine.contains_key(key));
            differing.extend(only_theirs.cloned());
            wanted.extend(wanted_in_bucket);
            let same_count = mine.keys().filter(|key| !differs(key)).count() as u32;
            let peer = from;
            let bucket = *bucket;
            self.replica.emit(Event::KeysCompared {
                exchange,
                peer,
                bucket,
                same: same_count,
                differing,
            });
        }
        let versions = self.throttled_versions(
            now,
            Backlog { peer: from, exchange, step: step + 1, keys: keys_to_send },
        );
        let is_done = is_active_initiator && wanted.is_empty();
        if !(is_done && versions.is_empty()) {
            let step = step + 1;
            self.replica
                .send(from, Message::TreeVersions { exchange, step, items: versions, wanted });
        }
        if is_done {
            self.end_exchange(now, exchange, true);
        }
    }

    /// Merges the versions that a peer sent, and sends the versions that the peer asks for.
    pub(crate) fn handle_tree_versions(
        &mut self,
        now: Instant,
        from: NodeId,
        exchange: RequestId,
        step: u32,
        versions: &[(Key, Siblings)],
        wanted: &[Key],
    ) {
        self.extend_deadline(now, exchange);
        for (key, siblings) in versions {
            let Change { changed, sibling_count } = self.replica.merge(now, key, siblings);
            let key = key.clone();
            let peer = from;
            self.replica.emit(Event::Exchanged {
                exchange,
                peer,
                key,
                changed,
                siblings: sibling_count,
            });
        }
        if !wanted.is_empty() {
            let versions = self.throttled_versions(
                now,
                Backlog { peer: from, exchange, step: step + 1, keys: wanted.to_vec() },
            );
            let step = step + 1;
            let wanted = Vec::new();
            self.replica
                .send(from, Message::TreeVersions { exchange, step, items: versions, wanted });
        }
        self.end_exchange(now, exchange, true);
    }

    /// Returns the versions of as many keys as the rate limit permits now. The other keys follow in batches.
    fn throttled_versions(&mut self, now: Instant, backlog: Backlog) -> Vec<(Key, Siblings)> {
        // A new comparison has found all that is left of an earlier one.
        self.exchanges.backlogs.retain(|earlier| earlier.peer != backlog.peer);
        let exchange = backlog.exchange;
        let versions = self.take_batch(now, backlog);
        if let Some(rest) = self.exchanges.backlogs.last().filter(|rest| rest.exchange == exchange)
        {
            self.replica.emit(Event::ExchangeThrottled { exchange, left: rest.keys.len() as u32 });
        }
        versions
    }

    /// Takes the next versions of a backlog, and puts its rest at the end of the queue.
    fn take_batch(&mut self, now: Instant, mut backlog: Backlog) -> Vec<(Key, Siblings)> {
        let granted = self.exchanges.throttle.take(backlog.keys.len() as u32, now);
        let with_versions =
            |key: Key| self.replica.disk.get(&key).cloned().map(|siblings| (key, siblings));
        let versions = backlog.keys.drain(..granted as usize).filter_map(with_versions).collect();
        if !backlog.keys.is_empty() {
            self.exchanges.backlogs.push(backlog);
        }
        if !self.exchanges.backlogs.is_empty() {
            let due = self.exchanges.throttle.next_token_at(now).max(now + BATCH_INTERVAL);
            self.exchanges.next_batch.get_or_insert(due);
        }
        versions
    }

    fn send_next_batch(&mut self, now: Instant) {
        if self.exchanges.next_batch.take_if(|due| *due <= now).is_some()
            && !self.exchanges.backlogs.is_empty()
        {
            let mut backlog = self.exchanges.backlogs.remove(0);
            // The two nodes of an exchange number their messages in turn.
            backlog.step += 2;
            let Backlog { peer, exchange, step, .. } = backlog;
            let items = self.take_batch(now, backlog);
            self.replica
                .send(peer, Message::TreeVersions { exchange, step, items, wanted: Vec::new() });
        }
    }
}

/// Returns how long an exchange may go without progress.
fn progress_timeout(request_timeout: Duration) -> Duration {
    Duration::from_us(request_timeout.as_us().saturating_mul(TIMEOUT_FACTOR).max(1_000))
}
