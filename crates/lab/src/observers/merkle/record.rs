//! The record of one anti-entropy exchange, in which two nodes compare their Merkle trees and repair the differences.

use ringside_sim::{DifferingKey, ExchangeBegun, ExchangeSent, Loss, MessageId, MessageKind};
use ringside_store::version::Siblings;
use ringside_store::{HashPair, Instant, Key, NodeId, PayloadSize, RequestId};

/// The maximum number of compared hash pairs that are kept for one exchange.
const MAX_PAIRS: usize = 4_096;
/// The maximum number of differing keys that are kept for one exchange, each with the versions of both nodes.
const MAX_DIFFERING_KEYS: usize = 128;
/// The maximum number of messages that are kept for one exchange. Even with the deepest trees, an exchange has only
/// about twenty messages.
const MAX_MESSAGES: usize = 64;

/// What has happened so far in one exchange. The lists are limited in length, but the counters count everything.
#[derive(Clone, Debug)]
pub(crate) struct ExchangeRecord {
    /// The exchange's ID, its two nodes, and the ranges that they compare.
    pub(crate) header: ExchangeBegun,
    /// The time at which the exchange began.
    pub(crate) began_at: Instant,
    /// When and how the exchange ended, or `None` while it is running.
    pub(crate) ended: Option<(Instant, ExchangeEnding)>,
    pub(crate) messages: Vec<SentMessage>,
    /// The total payload size of all messages, including any that did not fit into `messages`.
    pub(crate) bytes: u64,
    pub(crate) hash_comparisons: Vec<HashComparison>,
    pub(crate) bucket_comparisons: Vec<BucketComparison>,
    pub(crate) differing_keys: Vec<KeyDifference>,
    /// The number of keys that were found to differ, including any that did not fit into `differing_keys`.
    pub(crate) differing_key_count: u32,
    /// The number of keys that were deferred to a later batch, because a node had reached its rate limit.
    pub(crate) deferred_key_count: u32,
    /// The total number of hash pairs that are kept in `hash_comparisons`.
    kept_pair_count: usize,
}

/// The way in which an exchange ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExchangeEnding {
    /// The exchange completed.
    Complete,
    /// The node that began the exchange gave up, because its peer did not answer.
    TimedOut,
    /// The node that began the exchange crashed, or anti-entropy was switched off.
    Interrupted,
}

/// A message of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SentMessage {
    pub(crate) id: MessageId,
    pub(crate) kind: MessageKind,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) sent_at: Instant,
    pub(crate) fate: MessageFate,
    pub(crate) payload_size: PayloadSize,
}

/// What has happened to a message so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageFate {
    /// The message is in transit, or waits at its receiver.
    InTransit,
    /// The message was handled at this time.
    Arrived(Instant),
    /// The message was lost at this time, with the cause.
    Lost(Instant, Loss),
}

/// One step of an exchange, in which a node compared its peer's hashes with its own.
#[derive(Clone, Debug)]
pub(crate) struct HashComparison {
    pub(crate) at: Instant,
    /// The node that compared the hashes.
    pub(crate) by: NodeId,
    pub(crate) pairs: Vec<HashPair>,
    /// The number of compared hash pairs, including any that did not fit into `pairs`.
    pub(crate) pair_count: u32,
    /// The number of compared pairs whose two hashes differed.
    pub(crate) differing_pair_count: u32,
}

/// A comparison of the keys in one bucket. A bucket is the part of the ring that one leaf of a Merkle tree covers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BucketComparison {
    pub(crate) at: Instant,
    /// The node that compared the keys.
    pub(crate) by: NodeId,
    /// The number of keys whose versions were the same on both nodes.
    pub(crate) same_key_count: u32,
    /// The number of keys whose versions differed.
    pub(crate) differing_key_count: u32,
}

/// A key whose versions differed between the two nodes.
#[derive(Clone, Debug)]
pub(crate) struct KeyDifference {
    pub(crate) at: Instant,
    /// The node that found the difference.
    pub(crate) by: NodeId,
    pub(crate) key: Key,
    /// The key's versions at the node that found the difference, and then at its peer.
    pub(crate) versions: [Siblings; 2],
    /// The transfers of this key's versions. Each has the receiving node, the time, and whether that node's versions
    /// changed.
    pub(crate) transfers: Vec<(NodeId, Instant, bool)>,
}

impl ExchangeRecord {
    pub(crate) const fn new(began_at: Instant, header: ExchangeBegun) -> Self {
        Self {
            header,
            began_at,
            ended: None,
            messages: Vec::new(),
            bytes: 0,
            hash_comparisons: Vec::new(),
            bucket_comparisons: Vec::new(),
            differing_keys: Vec::new(),
            differing_key_count: 0,
            deferred_key_count: 0,
            kept_pair_count: 0,
        }
    }

    pub(crate) const fn id(&self) -> RequestId {
        self.header.exchange
    }

    pub(crate) fn add_message(
        &mut self,
        at: Instant,
        from: NodeId,
        to: NodeId,
        sent: &ExchangeSent,
    ) {
        let ExchangeSent { message, size: payload_size } = *sent;
        self.bytes += payload_size.bytes;
        if self.messages.len() < MAX_MESSAGES {
            let id = message.id;
            let kind = message.kind;
            let fate = MessageFate::InTransit;
            self.messages.push(SentMessage { id, kind, from, to, sent_at: at, fate, payload_size });
        }
    }

    pub(crate) fn set_fate(&mut self, id: MessageId, fate: MessageFate) {
        if let Some(message) = self.messages.iter_mut().rfind(|message| message.id == id) {
            message.fate = fate;
        }
    }

    pub(crate) fn add_hash_comparison(
        &mut self,
        at: Instant,
        by: NodeId,
        compared_pairs: &[HashPair],
    ) {
        let kept_count = compared_pairs.len().min(MAX_PAIRS - self.kept_pair_count);
        self.kept_pair_count += kept_count;
        let differing_pair_count =
            compared_pairs.iter().filter(|pair| pair.mine != pair.theirs).count() as u32;
        let pairs = compared_pairs[..kept_count].to_vec();
        let pair_count = compared_pairs.len() as u32;
        self.hash_comparisons.push(HashComparison {
            at,
            by,
            pairs,
            pair_count,
            differing_pair_count,
        });
    }

    pub(crate) fn add_differing_key(&mut self, at: Instant, differing_key: DifferingKey) {
        self.differing_key_count += 1;
        if self.differing_keys.len() < MAX_DIFFERING_KEYS {
            let DifferingKey { ends: [finder, _peer], key, held: versions, .. } = differing_key;
            self.differing_keys.push(KeyDifference {
                at,
                by: finder,
                key,
                versions,
                transfers: Vec::new(),
            });
        }
    }

    pub(crate) fn add_key_transfer(&mut self, at: Instant, to: NodeId, key: &Key, changed: bool) {
        if let Some(difference) =
            self.differing_keys.iter_mut().find(|difference| difference.key == *key)
        {
            difference.transfers.push((to, at, changed));
        }
    }
}
