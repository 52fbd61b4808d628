//! The journal: everything that happened in a run, in order. Its digest is a hash that identifies the run.
//!
//! Some fields and variants are serialised under other names, to keep the output format stable.

mod binary;
mod intervention;

use std::collections::VecDeque;
use std::fmt;
use std::ops::Range;

use ringside_store::{
    Duration, Event, Instant, Key, NodeId, Operation, RequestId, Response, Value,
};
use serde::Serialize;
use twox_hash::XxHash3_128;

pub use intervention::Intervention;

use crate::{ClientId, Endpoint, MessageId, MessageKind};

/// A journal entry: one event of the run.
#[derive(Debug, Serialize)]
pub struct Entry {
    /// Its number in the run, from zero.
    pub number: u64,
    /// Its virtual time, in microseconds.
    pub at: Instant,
    /// Its kind and data.
    #[serde(rename = "what")]
    pub kind: EntryKind,
}

impl Clone for Entry {
    // This is what `derive` would generate, but the derived `clone` would be inlined at every call, adding twelve
    // kilobytes of code each time.
    #[inline(never)]
    fn clone(&self) -> Self {
        Self { number: self.number, at: self.at, kind: self.kind.clone() }
    }
}

/// The kind of a journal entry, with its data.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EntryKind {
    /// A client began an operation.
    Invoked {
        /// The ID of the operation's request.
        request: RequestId,
        /// Its kind.
        operation: Operation,
        /// Its key.
        key: Key,
        /// The value of a put.
        value: Option<Value>,
        /// The time to live of a put's value, or `None` if the put has none.
        #[serde(skip_serializing_if = "Option::is_none")]
        ttl: Option<Duration>,
    },
    /// A client's operation ended.
    Returned {
        /// The ID of the operation's request.
        request: RequestId,
        /// The outcome.
        outcome: Outcome,
    },
    /// A message was sent.
    Sent {
        /// The message.
        message: Envelope,
        /// The time at which it is due to arrive.
        arrives: Instant,
    },
    /// A message reached its receiver and was handled.
    Delivered {
        /// The message.
        message: Envelope,
    },
    /// A message was lost and will never be handled.
    Lost {
        /// The message.
        message: Envelope,
        /// The reason.
        why: Loss,
    },
    /// A node emitted an event.
    Node {
        /// The node.
        node: NodeId,
        /// The event.
        event: Event,
    },
    /// The cluster was changed from outside.
    #[serde(rename = "act")]
    Intervention(Intervention),
    /// A message reached its receiver and waits in its mailbox. A `Delivered` entry follows when the receiver handles
    /// it.
    Queued {
        /// The message.
        message: Envelope,
        /// The number of messages waiting there, this one included.
        waiting: u32,
    },
}

/// A message without its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Envelope {
    /// The ID of the message.
    pub id: MessageId,
    /// Its kind.
    pub kind: MessageKind,
    /// The request that caused it.
    pub request: RequestId,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
}

/// The outcome of an operation, for its client.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// A coordinator answered, either with a result or with the reason why the operation failed.
    Answered(Response),
    /// No answer came in time. A write may or may not have taken effect.
    Silence,
    /// No node accepted the request.
    Refused,
}

impl Outcome {
    /// Whether the operation reached its quorum.
    pub const fn is_ok(&self) -> bool {
        matches!(self, Self::Answered(response) if response.is_ok())
    }
}

/// The reason why a message was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Loss {
    /// The link is cut.
    Cut,
    /// The network lost the message at random.
    Chance,
    /// The receiver is stopped.
    Down,
    /// The message was dropped on purpose: by [`Cluster::drop_message`](crate::Cluster::drop_message), or because the
    /// special settings of its request ([`Handling`](crate::Handling)) say that the message is lost.
    #[serde(rename = "hand")]
    Dropped,
    /// The receiver's mailbox is full.
    Full,
}

impl EntryKind {
    /// Whether the entry is about a client's operation or a change of the cluster, and not about the way of a message
    /// or a single answer to a coordinator. The summary and the metrics need only these entries.
    pub const fn is_about_operations(&self) -> bool {
        match self {
            Self::Sent { .. } | Self::Delivered { .. } => false,
            Self::Node { event, .. } => answered_request(event).is_none(),
            _ => true,
        }
    }

    /// Whether the entry records a change of N, R, W or the consistency levels.
    pub const fn changes_quorums(&self) -> bool {
        matches!(self, Self::Intervention(Intervention::Quorum(_) | Intervention::Levels { .. }))
    }

    /// Returns the client's request that the entry belongs to, or `None` for background work and
    /// interventions.
    #[inline]
    pub fn request(&self) -> Option<RequestId> {
        self.task().filter(|task| !ClientId::of(*task).is_background())
    }

    /// Returns the ID of the client's request or of the background task that the entry belongs to, or `None` if it
    /// belongs to neither. A background task, such as an anti-entropy exchange, also has a `RequestId`.
    #[inline]
    pub fn task(&self) -> Option<RequestId> {
        match self {
            Self::Invoked { request, .. } | Self::Returned { request, .. } => Some(*request),
            Self::Sent { message, .. }
            | Self::Delivered { message }
            | Self::Queued { message, .. }
            | Self::Lost { message, .. } => Some(message.request),
            Self::Node { event, .. } => event.request(),
            Self::Intervention(_) => None,
        }
    }
}

/// Returns the request of an event that reports a single answer to a coordinator, or `None` for any other event.
const fn answered_request(event: &Event) -> Option<RequestId> {
    match event {
        Event::Acknowledged { request, .. }
        | Event::Answered { request, .. }
        | Event::Ignored { request, .. } => Some(*request),
        _ => None,
    }
}

/// The digest of a journal: 128 bits that identify a run.
///
/// It is the xxh3 hash of the entries in their binary encoding. The bytes are hashed in blocks, and each block's hash
/// is seeded with the hash of the previous block. The digest detects accidental differences, but is not cryptographic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Digest(u128);

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

/// The numbers of messages by kind, in the order of [`MessageKind::ALL`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageCounts {
    /// The messages that were sent.
    pub sent: [u64; MessageKind::ALL.len()],
    /// The messages that were handled by their receiver.
    pub delivered: [u64; MessageKind::ALL.len()],
    /// The messages that were lost.
    pub lost: [u64; MessageKind::ALL.len()],
}

/// The number of bytes that are hashed at once: enough for the hash to run at full speed.
const BLOCK_BYTES: usize = 4_096;

/// The journal of a run. It stores the latest entries, so that observers can read them.
///
/// The journal grows until the caller drops old entries with [`Journal::forget_before`].
/// [`Journal::store_only_operations`] limits which entries are stored at all. The digest covers all entries, stored or
/// not.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    entries: VecDeque<Entry>,
    /// Whether [`Journal::store_only_operations`] was called.
    stores_only_operations: bool,
    /// The filter that [`Journal::keep_only`] has set.
    filter: Option<fn(&EntryKind) -> bool>,
    /// The number of entries ever written.
    written: u64,
    message_counts: MessageCounts,
    /// The binary form of the entries that are not hashed into `chain_hash` yet.
    unhashed_bytes: binary::Buffer,
    /// The hash of all complete blocks so far.
    chain_hash: u128,
}

impl Journal {
    /// Appends an entry. The most common kinds of entry have methods of their own, which build the entry only if it is
    /// stored.
    pub(crate) fn write(&mut self, at: Instant, kind: EntryKind) {
        debug_assert!(kind.is_about_operations(), "{kind:?} needs the method for its kind");
        if let EntryKind::Lost { message, .. } = &kind {
            self.message_counts.lost[message.kind as usize] += 1;
        }
        binary::write_entry(self.written, at, &kind, &mut self.unhashed_bytes);
        let number = self.end_entry(at);
        self.store(Entry { number, at, kind });
    }

    /// Appends an [`EntryKind::Sent`].
    pub(crate) fn write_sent(&mut self, at: Instant, message: Envelope, arrives: Instant) {
        self.message_counts.sent[message.kind as usize] += 1;
        binary::write_sent(self.written, at, &message, arrives, &mut self.unhashed_bytes);
        let number = self.end_entry(at);
        if self.stores_details_of(message.request) {
            let kind = EntryKind::Sent { message, arrives };
            self.store(Entry { number, at, kind });
        }
    }

    /// Appends an [`EntryKind::Delivered`].
    pub(crate) fn write_delivered(&mut self, at: Instant, message: Envelope) {
        self.message_counts.delivered[message.kind as usize] += 1;
        binary::write_delivered(self.written, at, &message, &mut self.unhashed_bytes);
        let number = self.end_entry(at);
        if self.stores_details_of(message.request) {
            self.store(Entry { number, at, kind: EntryKind::Delivered { message } });
        }
    }

    /// Appends an [`EntryKind::Node`].
    pub(crate) fn write_node_event(&mut self, at: Instant, node: NodeId, event: Event) {
        binary::write_node_event(self.written, at, node, &event, &mut self.unhashed_bytes);
        let number = self.end_entry(at);
        if answered_request(&event).is_none_or(|request| self.stores_details_of(request)) {
            self.store(Entry { number, at, kind: EntryKind::Node { node, event } });
        }
    }

    /// Counts the entry whose binary form was just written, and returns its number. Hashes the block if it is full.
    fn end_entry(&mut self, at: Instant) -> u64 {
        debug_assert!(
            self.entries.back().is_none_or(|last| last.at <= at),
            "time must never go back, but an entry at {at} follows {:?}",
            self.entries.back()
        );
        if self.unhashed_bytes.bytes().len() >= BLOCK_BYTES {
            self.chain_hash = hash_block(self.chain_hash, self.unhashed_bytes.bytes());
            self.unhashed_bytes.clear();
        }
        self.written += 1;
        self.written - 1
    }

    fn store(&mut self, entry: Entry) {
        if self.filter.is_none_or(|is_kept| is_kept(&entry.kind)) {
            self.entries.push_back(entry);
        }
    }

    /// Whether the messages of a request, and the single answers to its coordinator, are stored.
    const fn stores_details_of(&self, request: RequestId) -> bool {
        !self.stores_only_operations || ClientId::of(request).is_user()
    }

    /// From now on, stores only the entries that are [about operations](EntryKind::is_about_operations) or belong to a
    /// request of the user. Entries that are already stored stay.
    pub const fn store_only_operations(&mut self) {
        self.stores_only_operations = true;
    }

    /// From now on, stores only the new entries that `is_kept` accepts. This is more general than
    /// [`Self::store_only_operations`], but slower, because each entry has to be built first.
    pub const fn keep_only(&mut self, is_kept: fn(&EntryKind) -> bool) {
        self.filter = Some(is_kept);
    }

    /// The message counts of the whole run, including the messages whose entries are no longer stored.
    pub const fn messages(&self) -> &MessageCounts {
        &self.message_counts
    }

    /// The number of entries ever written, which is the number of the next one.
    pub const fn written(&self) -> u64 {
        self.written
    }

    /// Returns the digest of everything written.
    pub fn digest(&self) -> Digest {
        Digest(hash_block(self.chain_hash, self.unhashed_bytes.bytes()))
    }

    /// Returns the stored entries whose number is at least `number`, oldest first.
    pub fn since(&self, number: u64) -> impl DoubleEndedIterator<Item = &Entry> {
        self.range(number..self.written)
    }

    /// Returns the stored entries whose numbers are in `numbers`, oldest first.
    pub fn range(&self, numbers: Range<u64>) -> impl DoubleEndedIterator<Item = &Entry> {
        let start = self.position_of(numbers.start);
        let end = self.position_of(numbers.end);
        self.entries.range(start..end.max(start))
    }

    /// Returns the position in `entries` of the first entry whose number is at least `number`.
    fn position_of(&self, number: u64) -> usize {
        self.entries.partition_point(|entry| entry.number < number)
    }

    /// Drops the stored entries whose number is below `number`.
    pub fn forget_before(&mut self, number: u64) {
        self.entries.drain(..self.position_of(number));
    }

    /// Returns a copy of the journal without the entries whose number is below `number`.
    #[must_use]
    pub fn copy_since(&self, number: u64) -> Self {
        Self {
            entries: self.since(number).cloned().collect(),
            unhashed_bytes: self.unhashed_bytes.clone(),
            ..*self
        }
    }
}

/// Returns the hash of a block, seeded with the hash of the previous blocks.
fn hash_block(previous: u128, block: &[u8]) -> u128 {
    // The seed has only 64 bits, so fold both halves of the previous 128-bit hash into it.
    let seed = (previous >> 64) as u64 ^ (previous as u64).rotate_left(32);
    XxHash3_128::oneshot_with_seed(seed, block)
}
