//! The keys and the ranges of the ring: replica agreement, the repair backlog, and range transfers.
//!
//! A node's *repair backlog* consists of the keys for which the node is a replica but lacks an acknowledged write.

use std::cmp::Reverse;

use ringside_sim::NodeView;
use ringside_sorted::SortedMap;
pub use ringside_staleness::oracle::Agreement;
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Fetch, Instant, Node, NodeId, Status};

use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::observers::metrics::RingsideStore;
use crate::views::ring::key_count;
use ringside_sorted::sort_by_key;

/// The data that "Ranges" needs in addition to a [`Frame`](crate::frame::Frame), the general snapshot of a
/// run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HashRingData {
    /// The keys to draw, clockwise from the top. If there are too many, keys whose replicas disagree are preferred, and
    /// then the most requested keys.
    pub keys: Vec<KeyPoint>,
    /// The number of keys that at least one replica holds.
    pub key_count: u64,
    /// Each node's share of the ring and its repair backlog, in the order of the node IDs.
    pub nodes: Vec<HashRingNode>,
    /// The ranges that nodes still have to fetch before they own them.
    pub fetches: Vec<FetchFrame>,
}

/// A key on the ring.
#[derive(Clone, Debug, PartialEq)]
pub struct KeyPoint {
    /// The key.
    pub key: String,
    /// The key's position, as a fraction of a full turn clockwise from the top: 0 to 1.
    pub position: f64,
    /// The key's replicas, in ring order.
    pub replicas: Vec<NodeId>,
    /// Whether the key's replicas agree.
    pub agreement: Agreement,
    /// Whether the ring marks the key, because its replicas disagree for more than a moment of traffic.
    pub stands_out: bool,
    /// The replicas that lack a version that another replica has, in ring order.
    pub lacking: Vec<NodeId>,
    /// The number of requests for the key.
    pub request_count: u32,
}

/// One node's share of the ring, and its repair backlog.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HashRingNode {
    /// The node.
    pub id: NodeId,
    /// The fraction of the ring for which the node is the first replica, from 0 to 1. The fractions of all nodes add up
    /// to 1.
    pub primary_share: f64,
    /// The fraction of the ring for which the node is a replica, from 0 to 1. The fractions of all nodes add up to N,
    /// the number of replicas per key.
    pub replica_share: f64,
    /// The node's repair backlog: the number of keys for which the node lacks an acknowledged write.
    pub backlog: u32,
    /// The number of keys that have been in the backlog for longer than the request timeout. After so long, the missing
    /// write is unlikely to be still in transit.
    pub overdue: u32,
}

/// A range that a node still has to fetch before it owns the range.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FetchFrame {
    /// The fetching node.
    pub to: NodeId,
    /// The sending node, or `None` if the transfer of this range has not started yet.
    pub from: Option<NodeId>,
    /// The beginning of the range, as a fraction of a full turn.
    pub start: f64,
    /// The end of the range, as a fraction of a full turn. It is always above `start`, so it may exceed 1.
    pub end: f64,
    /// The fraction of the range that has been fetched, from 0 to 1.
    pub fetched_fraction: f64,
}

/// Counts the stale copies of each node that lags. A node whose stale copies are all younger than the request timeout
/// gets zero, because those writes may still be on their way.
pub fn lagging_copy_counts(lab: &Lab) -> Vec<u32> {
    let mut overdue = vec![0; lab.cluster().nodes().count()];
    for status in lab.checker.metrics.key_statuses() {
        // `debtors` lists each replica that has this key in its backlog, with the time since which the replica has
        // lacked an acknowledged write.
        for (node, since_us) in status.debtors() {
            overdue[node.index()] += u32::from(is_overdue(lab, since_us));
        }
    }
    for (node, stale_copies) in lab.checker.metrics.monitor.oracle().backlog_by_node() {
        if overdue[node.index()] > 0 {
            overdue[node.index()] = *stale_copies as u32;
        }
    }
    overdue
}

/// Whether more than the request timeout has passed since the time `since_us`.
pub(crate) fn is_overdue(lab: &Lab, since_us: u64) -> bool {
    lab.now().since(Instant::from_us(since_us)) > lab.run.scenario.cluster.request_timeout
}

/// Lists up to `max_keys` of the stored keys, clockwise. Keys whose replicas disagree are preferred, and then the most
/// requested keys.
///
/// The call visits every key once, which takes a tenth of a millisecond for a few thousand keys.
pub fn key_sample(lab: &Lab, max_keys: usize) -> Vec<KeyPoint> {
    let mut best = Vec::new();
    for status in lab.checker.metrics.key_statuses().filter(KeyStatus::is_held) {
        // The low bytes of the position break ties, so that the sample is spread around the ring.
        let rank = (
            !stands_out(lab, &status),
            Reverse(status.asked()),
            status.key().position().swap_bytes(),
        );
        if best.len() < max_keys || best.last().is_some_and(|(worst, _)| rank < *worst) {
            best.insert(best.partition_point(|(other, _)| *other < rank), (rank, status));
            best.truncate(max_keys);
        }
    }
    sort_by_key(&mut best, |(_, status)| status.key().position());
    best.iter().map(|(_, status)| key_point(lab, status)).collect()
}

/// Returns the data for "Ranges", with a sample of at most `max_keys` keys.
pub fn hash_ring_data(lab: &Lab, max_keys: usize) -> HashRingData {
    // For each node, the size of its backlog and the number of overdue keys in that backlog.
    let mut backlogs: SortedMap<NodeId, (u32, u32)> = SortedMap::new();
    for status in lab.checker.metrics.key_statuses() {
        // `debtors` lists the replicas that have this key in their backlog.
        for (node, since_us) in status.debtors() {
            let (backlog, overdue) = backlogs.entry(node).or_default();
            *backlog += 1;
            *overdue += u32::from(is_overdue(lab, since_us));
        }
    }
    let hash_ring_node = |id: NodeId| {
        let (backlog, overdue) = backlogs.get(&id).copied().unwrap_or_default();
        let [primary_share, replica_share] = lab.shares.of_node(id);
        HashRingNode { id, primary_share, replica_share, backlog, overdue }
    };
    HashRingData {
        keys: key_sample(lab, max_keys),
        key_count: key_count(lab),
        nodes: lab.run.cluster.nodes().map(|view| hash_ring_node(view.id)).collect(),
        fetches: fetches(lab),
    }
}

/// Lists the ranges that running nodes still have to fetch.
pub fn fetches(lab: &Lab) -> Vec<FetchFrame> {
    // A removed node keeps fetching until it learns of its removal, so its fetches are left out here.
    let ring = lab.run.cluster.ring();
    let is_member_or_joining = |view: &NodeView<'_>| {
        ring.nodes().contains(&view.id) || view.disk.status() == Status::Joining
    };
    let running = lab.run.cluster.nodes().filter(is_member_or_joining).filter_map(|view| view.node);
    running.flat_map(|node| node.fetches().map(|fetch| fetch_frame(node, fetch))).collect()
}

/// Whether a key's replicas disagree. Under traffic, a write on its way does not count, or the dots would blink.
fn stands_out(lab: &Lab, status: &KeyStatus<'_, RingsideStore>) -> bool {
    !status.is_full()
        && (!lab.workload().on || status.debtors().any(|(_, since_us)| is_overdue(lab, since_us)))
}

fn key_point(lab: &Lab, status: &KeyStatus<'_, RingsideStore>) -> KeyPoint {
    let key = status.key();
    let agreement = status.agreement();
    let lacking = match agreement {
        Agreement::Full => Vec::new(),
        // `Behind`: some replicas are stale. `Apart`: the replicas hold conflicting versions.
        Agreement::Behind | Agreement::Apart => status.lacking().collect(),
    };
    KeyPoint {
        key: key.name().to_owned(),
        position: key.position() as f64 / FULL_TURN,
        replicas: status.replicas().collect(),
        agreement,
        lacking,
        request_count: status.asked(),
        stands_out: stands_out(lab, status),
    }
}

fn fetch_frame(node: &Node, fetch: Fetch) -> FetchFrame {
    let Fetch { range, source, reached } = fetch;
    let start = range.start as f64 / FULL_TURN;
    let width = range.width() as f64;
    // `reached` is the ring position of the last key that has arrived, or `None` if no key has arrived yet.
    let fetched_fraction =
        reached.map_or(0.0, |position| position.wrapping_sub(range.start) as f64 / width);
    FetchFrame {
        to: node.id(),
        from: source,
        start,
        end: start + width / FULL_TURN,
        fetched_fraction,
    }
}
