//! The record of one exchange.

use ringside_sim::{DifferingKey, ExchangeBegun, ExchangeSent, Loss, MessageId, MessageKind};
use ringside_store::version::Siblings;
use ringside_store::{HashPair, Instant, Key, NodeId, PayloadSize, RequestId};

/// The most compared hashes of one exchange that are kept.
const MAX_PAIRS: usize = 4_096;
/// The most differing keys of one exchange that are kept, with the versions of both sides.
const MAX_KEYS: usize = 128;
/// The most messages of one exchange that are kept. An exchange on trees of the greatest depth has about
/// twenty.
const MAX_MESSAGES: usize = 64;

/// The record of an exchange.
#[derive(Clone, Debug)]
pub(crate) struct ExchangeRecord {
    pub(crate) begun: ExchangeBegun,
    pub(crate) at: Instant,
    pub(crate) ended: Option<(Instant, ExchangeEnding)>,
    pub(crate) messages: Vec<SentMessage>,
    /// The bytes of all messages, kept or not.
    pub(crate) bytes: u64,
    pub(crate) comparisons: Vec<HashComparison>,
    pub(crate) buckets: Vec<Bucket>,
    pub(crate) keys: Vec<Differing>,
    /// The number of keys that were found to differ, kept or not.
    pub(crate) differing: u32,
    /// The number of keys that the throttle left for a later exchange.
    pub(crate) left: u32,
    pairs: usize,
}

/// The ending of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExchangeEnding {
    /// The exchange completed.
    Complete,
    /// The peer did not answer, and the initiator gave up.
    GivenUp,
    /// The initiator stopped, or anti-entropy was switched off.
    BrokenOff,
}

/// A message of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SentMessage {
    pub(crate) id: MessageId,
    pub(crate) kind: MessageKind,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) sent: Instant,
    pub(crate) fate: Fate,
    pub(crate) payload: PayloadSize,
}

/// The fate of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// The message is in transit, or waits at its receiver.
    UnderWay,
    /// The message was handled at this time.
    Arrived(Instant),
    /// The message was lost at this time, with the cause.
    Lost(Instant, Loss),
}

/// One node's comparison of the hashes that it received with its own.
#[derive(Clone, Debug)]
pub(crate) struct HashComparison {
    pub(crate) at: Instant,
    pub(crate) by: NodeId,
    pub(crate) pairs: Vec<HashPair>,
    /// The number of compared hashes, kept or not.
    pub(crate) all: u32,
    /// The number of compared hashes that differed, kept or not.
    pub(crate) different: u32,
}

/// A comparison of the keys of one bucket.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bucket {
    pub(crate) at: Instant,
    pub(crate) by: NodeId,
    pub(crate) same: u32,
    pub(crate) different: u32,
}

/// A key that differed.
#[derive(Clone, Debug)]
pub(crate) struct Differing {
    pub(crate) at: Instant,
    /// The node that found the difference.
    pub(crate) by: NodeId,
    pub(crate) key: Key,
    /// The versions that the finder held, and those that its peer held.
    pub(crate) held: [Siblings; 2],
    /// The nodes to which the exchange brought versions, with the time and whether they changed anything.
    pub(crate) brought: Vec<(NodeId, Instant, bool)>,
}

impl ExchangeRecord {
    pub(crate) const fn new(at: Instant, begun: ExchangeBegun) -> Self {
        Self {
            begun,
            at,
            ended: None,
            messages: Vec::new(),
            bytes: 0,
            comparisons: Vec::new(),
            buckets: Vec::new(),
            keys: Vec::new(),
            differing: 0,
            left: 0,
            pairs: 0,
        }
    }

    pub(crate) const fn id(&self) -> RequestId {
        self.begun.exchange
    }

    pub(crate) fn add_message(
        &mut self,
        at: Instant,
        from: NodeId,
        to: NodeId,
        message: &ExchangeSent,
    ) {
        let ExchangeSent { message, size: payload } = *message;
        self.bytes += payload.bytes;
        if self.messages.len() < MAX_MESSAGES {
            let id = message.id;
            let kind = message.kind;
            let fate = Fate::UnderWay;
            self.messages.push(SentMessage { id, kind, from, to, sent: at, fate, payload });
        }
    }

    pub(crate) fn set_fate(&mut self, id: MessageId, fate: Fate) {
        if let Some(message) = self.messages.iter_mut().rfind(|message| message.id == id) {
            message.fate = fate;
        }
    }

    pub(crate) fn add_hash_comparison(&mut self, at: Instant, by: NodeId, hashes: &[HashPair]) {
        let kept = hashes.len().min(MAX_PAIRS - self.pairs);
        self.pairs += kept;
        let different = hashes.iter().filter(|pair| pair.mine != pair.theirs).count() as u32;
        let pairs = hashes[..kept].to_vec();
        let all = hashes.len() as u32;
        self.comparisons.push(HashComparison { at, by, pairs, all, different });
    }

    pub(crate) fn add_differing_key(&mut self, at: Instant, found: DifferingKey) {
        self.differing += 1;
        if self.keys.len() < MAX_KEYS {
            let DifferingKey { ends: [by, _], key, held, .. } = found;
            self.keys.push(Differing { at, by, key, held, brought: Vec::new() });
        }
    }

    pub(crate) fn add_key_transfer(&mut self, at: Instant, to: NodeId, key: &Key, changed: bool) {
        if let Some(differing) = self.keys.iter_mut().find(|differing| differing.key == *key) {
            differing.brought.push((to, at, changed));
        }
    }
}
