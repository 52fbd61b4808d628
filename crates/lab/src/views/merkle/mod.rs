//! Data for the Merkle view: anti-entropy exchanges, and the current Merkle trees of two nodes.
//!
//! In an *exchange*, two nodes compare their Merkle trees, and then send each other the versions of the keys that
//! differ. There is one tree for each range of the ring that both nodes replicate. The two nodes are the exchange's
//! *ends*. A *bucket* is the set of keys under one leaf of a tree. A `*Frame` type is a snapshot that the view draws.

mod crossing;
mod difference;
mod present;
mod shown;
mod trees;

pub use crate::observers::merkle::{ExchangeEnding, MessageFate};
pub use crossing::{Cargo, Crossing, crossing};
pub use difference::RangeDifference;
pub(crate) use difference::{keys_that_differ, replicas_that_differ};
pub use present::current_merkle_trees;
pub use shown::{LeafKey, ShownNode, ShownTrees, WriteProgress, write_progress};
pub use trees::{SMALL_TREE_DEPTH, TreeNode, TreesFrame};

use ringside_sim::{MessageKind, NodeView};
use ringside_store::merkle::Tree;
use ringside_store::version::Siblings;
use ringside_store::{BucketSize, Instant, NodeId, PayloadSize, Range, RequestId};

use crate::frame::{FULL_TURN, VersionFrame, version_frames};
use crate::lab::Lab;
use crate::observers::merkle::{ExchangeRecord, SentMessage};
use present::held_at;

/// A summary of an exchange, for a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExchangeSummary {
    /// The request ID of the exchange.
    pub id: RequestId,
    /// The two nodes: the initiator and its peer.
    pub ends: [NodeId; 2],
    /// The time at which the exchange began.
    pub began_at: Instant,
    /// When and how the exchange ended, or `None` while it runs.
    pub ended: Option<(Instant, ExchangeEnding)>,
    /// The number of ranges that the exchange compares.
    pub range_count: u32,
    /// The number of keys that were found to differ.
    pub differing_key_count: u32,
    /// Whether the exchange has delivered a version that a node lacked.
    pub has_repaired: bool,
    /// The number of bytes that the exchange's messages have carried so far.
    pub bytes: u64,
}

/// The details of an exchange, or a comparison of the current trees of two nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct ExchangeFrame {
    /// The exchange, or `None` if this frame compares the current trees of two nodes.
    pub summary: Option<ExchangeSummary>,
    /// The two nodes. In an exchange, the first node is the initiator.
    pub ends: [NodeId; 2],
    /// The depth of the trees.
    pub depth: u8,
    /// The ranges that both nodes hold.
    pub ranges: Vec<RangeSummary>,
    /// The trees of the selected range, or `None` if there are no ranges.
    pub trees: Option<TreesFrame>,
    /// The messages, in the order in which they were sent.
    pub messages: Vec<ExchangeMessage>,
    /// The first 128 keys that differ, in the order in which they were found.
    pub differing_keys: Vec<DifferingKeyFrame>,
    /// The bytes that the exchange sent, and the bytes that a comparison without Merkle trees would send.
    pub bytes: BytesFrame,
    /// The number of keys that were deferred to a later batch because of anti-entropy's rate limit.
    pub deferred_key_count: u32,
}

impl ExchangeFrame {
    /// Returns the number of hashes that the exchange has compared so far, in all its ranges.
    pub fn compared_hash_count(&self) -> u32 {
        let with_hashes =
            self.messages.iter().filter(|message| message.kind == MessageKind::TreeHashes);
        with_hashes.filter_map(|message| message.match_counts).flatten().sum()
    }

    /// Returns the message whose loss has stopped the exchange.
    pub fn lost_message(&self) -> Option<&ExchangeMessage> {
        self.messages.iter().find(|message| matches!(message.fate, MessageFate::Lost(..)))
    }
}

/// A range that two nodes compare.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RangeSummary {
    /// The range's start (exclusive) and end (inclusive), as fractions of a full turn of the ring.
    pub bounds: [f64; 2],
    /// The number of keys that each of the two nodes has in the range.
    pub key_counts: [u32; 2],
    /// Whether the root hashes of the two trees differ, or `None` if they have not been compared.
    pub roots_differ: Option<bool>,
    /// The number of keys that were found to differ.
    pub differing_key_count: u32,
}

/// A message of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExchangeMessage {
    /// The kind of the message.
    pub kind: MessageKind,
    /// The tree level of the hashes that the message carries, where 0 is the root, or `None` if it carries no hashes.
    pub level: Option<u8>,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The time at which the message was sent.
    pub sent_at: Instant,
    /// Whether the message is in flight, has arrived or was lost.
    pub fate: MessageFate,
    /// The size of the message's payload.
    pub payload: PayloadSize,
    /// What the receiver found, or `None` until the message arrives. For a message with hashes or keys, this is
    /// `[equal, different]`. For a message with versions, it is `[unchanged keys, changed keys]`.
    pub match_counts: Option<[u32; 2]>,
}

/// A key whose versions differ between the two nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct DifferingKeyFrame {
    /// The key.
    pub key: String,
    /// The index of the key's range in [`ExchangeFrame::ranges`].
    pub range_index: usize,
    /// The index of the key's leaf in the trees of that range.
    pub leaf: u32,
    /// The time at which the key was found to differ.
    pub at: Instant,
    /// The versions that each node held at that time.
    pub held_when_compared: [Vec<VersionFrame>; 2],
    /// The node whose versions replace those of the other node, or `None` if each has something that the other lacks.
    pub winner: Option<NodeId>,
    /// The versions that each node holds now.
    pub held_now: [Vec<VersionFrame>; 2],
    /// Each delivery of versions by the exchange: the receiver, the time, and whether the receiver's versions changed.
    pub deliveries: Vec<(NodeId, Instant, bool)>,
}

/// The bytes that an exchange sent, and the bytes that a comparison without Merkle trees would send.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BytesFrame {
    /// The sum of the sizes of the exchange's messages so far.
    pub sent: u64,
    /// The bytes needed to send every key in the ranges with its versions. This is the larger of the two nodes' totals.
    pub all_versions_bytes: u64,
    /// The number of keys in the ranges, on the node that has more.
    pub key_count: u64,
    /// The time at which the sizes were measured: the beginning of the exchange, or now.
    pub measured_at: Instant,
}

/// The sizes of the buckets, indexed by end (0 or 1), then by range, then by leaf.
type BucketSizesByEnd = [Vec<Vec<BucketSize>>; 2];

/// Lists the latest anti-entropy exchanges, newest first: the running exchanges, the last 24 that found a
/// difference, and the last 24 that found none.
pub fn exchanges(lab: &Lab) -> Vec<ExchangeSummary> {
    lab.observers.exchanges.newest_first().into_iter().map(exchange_summary).collect()
}

/// Returns an exchange with the trees of one of its ranges, or `None` if the exchange is no longer kept.
///
/// `requested_range` is the index of the range. If it is `None` or out of bounds, the first range that differs is
/// selected, or else the range with the most keys.
pub fn exchange(
    lab: &Lab,
    exchange: RequestId,
    requested_range: Option<usize>,
) -> Option<ExchangeFrame> {
    let record = lab.observers.exchanges.find(exchange)?;
    // The header has what was known when the exchange began: its ends, ranges and depth.
    let header = &record.header;
    // The bucket sizes are normally recorded when an exchange begins. If that was skipped because it was too
    // expensive, measure them now.
    let (bucket_sizes, measured_at) = match &header.bucket_sizes {
        Some(bucket_sizes) => (bucket_sizes.clone(), record.began_at),
        None => (bucket_sizes(lab, header.ends, &header.ranges, header.depth), lab.now()),
    };
    let keys = differing_keys(lab, record);
    let ranges = header.ranges.iter().enumerate().map(|(index, range)| {
        let hashes_by_tree_node = record.compared(*range);
        // Tree node 1 is the root.
        let roots_differ = hashes_by_tree_node.get(&1).map(|[a, b]| a != b);
        range_summary(*range, index, &bucket_sizes, roots_differ, &keys)
    });
    let ranges: Vec<RangeSummary> = ranges.collect();
    let selected = select_range(&ranges, requested_range);
    let trees = selected.map(|index| {
        let compared_hashes = record.compared(header.ranges[index]);
        let selected_bucket_sizes = [&bucket_sizes[0][index][..], &bucket_sizes[1][index][..]];
        TreesFrame::new(
            index,
            header.depth,
            &compared_hashes,
            selected_bucket_sizes,
            header.ranges[index],
        )
    });
    Some(ExchangeFrame {
        summary: Some(exchange_summary(record)),
        ends: header.ends,
        depth: header.depth,
        trees,
        ranges,
        messages: exchange_messages(record),
        differing_keys: keys,
        bytes: bytes_frame(record.bytes, &bucket_sizes, measured_at),
        deferred_key_count: record.deferred_key_count,
    })
}

/// Measures the current sizes of both ends' buckets in `ranges`.
fn bucket_sizes(lab: &Lab, ends: [NodeId; 2], ranges: &[Range], depth: u8) -> BucketSizesByEnd {
    let views: Vec<NodeView<'_>> = lab.run.cluster.nodes().collect();
    ends.map(|node| {
        let disk = views[node.index()].disk;
        ranges.iter().map(|range| disk.bucket_sizes(*range, depth)).collect()
    })
}

fn exchange_summary(record: &ExchangeRecord) -> ExchangeSummary {
    ExchangeSummary {
        id: record.id(),
        ends: record.header.ends,
        began_at: record.began_at,
        ended: record.ended,
        range_count: record.header.ranges.len() as u32,
        differing_key_count: record.differing_key_count,
        has_repaired: record
            .differing_keys
            .iter()
            .flat_map(|key| &key.transfers)
            .any(|(.., changed)| *changed),
        bytes: record.bytes,
    }
}

/// Selects the requested range, or else the first range that differs, or else the range with the most keys.
fn select_range(ranges: &[RangeSummary], requested: Option<usize>) -> Option<usize> {
    let first_differing = || ranges.iter().position(|range| range.roots_differ == Some(true));
    // If several ranges have the most keys, take the first.
    let fullest =
        || (0..ranges.len()).max_by_key(|&index| (ranges[index].key_counts, ranges.len() - index));
    requested.filter(|index| *index < ranges.len()).or_else(first_differing).or_else(fullest)
}

fn range_summary(
    range: Range,
    index: usize,
    bucket_sizes: &BucketSizesByEnd,
    roots_differ: Option<bool>,
    keys: &[DifferingKeyFrame],
) -> RangeSummary {
    RangeSummary {
        bounds: [range.start, range.end].map(|position| position as f64 / FULL_TURN),
        key_counts: [0, 1]
            .map(|end| bucket_sizes[end][index].iter().map(|bucket| bucket.keys).sum()),
        roots_differ,
        differing_key_count: keys.iter().filter(|key| key.range_index == index).count() as u32,
    }
}

fn bytes_frame(sent: u64, bucket_sizes: &BucketSizesByEnd, measured_at: Instant) -> BytesFrame {
    let buckets = |end: usize| bucket_sizes[end].iter().flatten();
    let sum = |end: usize, measure: fn(&BucketSize) -> u64| buckets(end).map(measure).sum::<u64>();
    let larger_sum = |measure: fn(&BucketSize) -> u64| sum(0, measure).max(sum(1, measure));
    BytesFrame {
        sent,
        all_versions_bytes: larger_sum(|bucket| bucket.bytes),
        key_count: larger_sum(|bucket| u64::from(bucket.keys)),
        measured_at,
    }
}

fn differing_keys(lab: &Lab, record: &ExchangeRecord) -> Vec<DifferingKeyFrame> {
    let header = &record.header;
    let keys = record.differing_keys.iter().filter_map(|differing_key| {
        let position = differing_key.key.position();
        let range_index = header.ranges.iter().position(|range| range.contains(position))?;
        let mut held = differing_key.versions.each_ref();
        // The record begins with the node that found the difference, and the frame with the initiator.
        if differing_key.by != header.ends[0] {
            held.swap(0, 1);
        }
        Some(DifferingKeyFrame {
            key: differing_key.key.name().to_owned(),
            range_index,
            leaf: Tree::new(header.ranges[range_index], header.depth).leaf_at(position),
            at: differing_key.at,
            held_when_compared: held.map(version_frames),
            winner: winner(lab, header.ends, held),
            held_now: held_at(lab, header.ends, &differing_key.key),
            deliveries: differing_key.transfers.clone(),
        })
    });
    keys.collect()
}

/// Returns the node whose versions a merge leaves unchanged.
fn winner(lab: &Lab, ends: [NodeId; 2], held: [&Siblings; 2]) -> Option<NodeId> {
    let order = lab.cluster().settings().order();
    (0..2).find(|side| !held[*side].clone().merge(held[1 - side], order)).map(|side| ends[side])
}

/// Describes the messages of an exchange, in the order in which they were sent.
fn exchange_messages(record: &ExchangeRecord) -> Vec<ExchangeMessage> {
    // Each message with hashes descends one level of the trees, so counting those messages gives the level.
    let mut level = 0;
    let messages = record.messages.iter().map(|message| {
        let SentMessage { kind, from, to, sent_at, fate, payload_size: payload, .. } = *message;
        let has_hashes = kind == MessageKind::TreeHashes && payload.hashes > 0;
        let message_level = has_hashes.then_some(level);
        level += u8::from(has_hashes);
        let counts = match fate {
            MessageFate::Arrived(at) => Some(match_counts(record, message, at)),
            MessageFate::InTransit | MessageFate::Lost(..) => None,
        };
        ExchangeMessage {
            kind,
            level: message_level,
            from,
            to,
            sent_at,
            fate,
            payload,
            match_counts: counts,
        }
    });
    messages.collect()
}

/// Returns [`ExchangeMessage::match_counts`] for a message that arrived at `arrived_at`.
///
/// The record does not say which message caused a comparison or a delivery. So this function counts the comparisons or
/// deliveries that happened at the message's receiver at `arrived_at`.
fn match_counts(record: &ExchangeRecord, message: &SentMessage, arrived_at: Instant) -> [u32; 2] {
    match message.kind {
        MessageKind::TreeHashes => {
            let comparisons = record
                .hash_comparisons
                .iter()
                .filter(|comparison| (comparison.at, comparison.by) == (arrived_at, message.to));
            comparisons.fold([0, 0], |[same, different], comparison| {
                [
                    same + comparison.pair_count - comparison.differing_pair_count,
                    different + comparison.differing_pair_count,
                ]
            })
        }
        MessageKind::TreeKeys => {
            let comparisons = record
                .bucket_comparisons
                .iter()
                .filter(|comparison| (comparison.at, comparison.by) == (arrived_at, message.to));
            comparisons.fold([0, 0], |[same, different], comparison| {
                [same + comparison.same_key_count, different + comparison.differing_key_count]
            })
        }
        _ => {
            let deliveries = record.differing_keys.iter().flat_map(|key| &key.transfers);
            let by_this_message =
                deliveries.filter(|(to, when, _)| (*to, *when) == (message.to, arrived_at));
            by_this_message.fold([0, 0], |[unchanged, changed], (_, _, has_changed)| {
                if *has_changed { [unchanged, changed + 1] } else { [unchanged + 1, changed] }
            })
        }
    }
}

impl RangeSummary {
    /// Whether the range has a position, which is a fraction of a full turn.
    pub fn contains(&self, position: f64) -> bool {
        let [start, end] = self.bounds;
        // Counted back from the end, because a range includes its end and may be the whole ring.
        (end - position).rem_euclid(1.0) < 1.0 - (start - end).rem_euclid(1.0)
    }
}
