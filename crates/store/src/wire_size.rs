//! Wire sizes: estimates of the bytes that reads, writes and anti-entropy send, and of the bytes that a node stores.
//!
//! Messages pass between nodes without being encoded, so the sizes assume a simple encoding. Hashes, ring positions,
//! request ids, instants and counters take eight bytes. Tree node numbers and steps take four. Node ids and disk
//! generations take two. Text takes its length. Every message has an envelope of thirteen bytes for its kind, cause
//! and step.

use crate::crdt::State;
use crate::merkle::Tree;
use crate::version::{Siblings, Version};
use crate::{Disk, Key, Message, Range};

/// The kind, cause and step of a message.
const ENVELOPE_BYTES: u64 = 1 + 8 + 4;
/// The start and end of a range.
const RANGE_BYTES: u64 = 16;
/// A tree node with its hash.
const HASH_BYTES: u64 = 4 + 8;
/// The digest of a key's versions.
const DIGEST_BYTES: u64 = 8;
/// A dot: node, disk generation and counter.
const DOT_BYTES: u64 = 2 + 2 + 8;
/// An entry of a counter: node, disk generation and two totals.
const COUNTER_ENTRY_BYTES: u64 = 2 + 2 + 8 + 8;
/// A version's write time and expiry time.
const TIMESTAMPS_BYTES: u64 = 8 + 8;

/// The size of an anti-entropy message's content.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PayloadSize {
    /// The number of tree hashes.
    pub hashes: u32,
    /// The number of keys with the digests of their versions.
    pub keys: u32,
    /// The number of keys with their versions.
    pub items: u32,
    /// The number of keys whose versions are asked for.
    pub wanted: u32,
    /// The size in bytes, the envelope included.
    pub bytes: u64,
}

/// The size of one bucket of a range at a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BucketSize {
    /// The leaf of the bucket in the range's tree.
    pub leaf: u32,
    /// The number of keys in the bucket.
    pub keys: u32,
    /// The size of a list of these keys, each with the digest of its versions.
    pub listed_bytes: u64,
    /// The size of these keys with all their versions.
    pub bytes: u64,
}

impl Message {
    /// Returns the size of an anti-entropy message's content, or `None` for any other message.
    pub fn payload_size(&self) -> Option<PayloadSize> {
        let mut size = PayloadSize { bytes: ENVELOPE_BYTES, ..PayloadSize::default() };
        match self {
            Self::TreeHashes { trees, .. } => {
                size.hashes = trees.iter().map(|(_, nodes)| nodes.len() as u32).sum();
                size.bytes +=
                    RANGE_BYTES * trees.len() as u64 + HASH_BYTES * u64::from(size.hashes);
            }
            Self::TreeKeys { buckets, .. } => {
                let keys = || buckets.iter().flat_map(|(_, keys)| keys);
                size.keys = keys().count() as u32;
                let listed: u64 = keys().map(|(key, _)| listed_size(key)).sum();
                size.bytes += RANGE_BYTES * buckets.len() as u64 + listed;
            }
            Self::TreeVersions { items, wanted, .. } => {
                (size.items, size.wanted) = (items.len() as u32, wanted.len() as u32);
                size.bytes += items.iter().map(|(key, held)| item_size(key, held)).sum::<u64>();
                size.bytes += wanted.iter().map(key_size).sum::<u64>();
            }
            _ => return None,
        }
        Some(size)
    }
}

impl Message {
    /// Returns the size in bytes of a message of a read or a write, or `None` for any other message.
    pub fn operation_bytes(&self) -> Option<u64> {
        let content = match self {
            Self::Write { key, siblings, .. } => DOT_BYTES + item_size(key, siblings),
            // One byte says whether a digest is enough.
            Self::Read { key, .. } => key_size(key) + 1,
            Self::ReadAnswer { siblings, .. } => versions_size(siblings),
            Self::DigestAnswer { .. } => DIGEST_BYTES,
            Self::WriteAck { .. } => 0,
            _ => return None,
        };
        Some(ENVELOPE_BYTES + content)
    }
}

impl Disk {
    /// Returns the size of each bucket of a range that is not empty, in the order of the leaves. It
    /// reads every key of the range.
    pub fn bucket_sizes(&self, range: Range, depth: u8) -> Vec<BucketSize> {
        let tree = Tree::new(range, depth);
        let mut sizes: Vec<BucketSize> = Vec::new();
        for (key, siblings) in self.storage.range_after(range, None) {
            let leaf = tree.leaf_at(key.position());
            if sizes.last().is_none_or(|last| last.leaf != leaf) {
                sizes.push(BucketSize { leaf, ..BucketSize::default() });
            }
            if let Some(size) = sizes.last_mut() {
                size.keys += 1;
                size.listed_bytes += listed_size(key);
                size.bytes += item_size(key, siblings);
            }
        }
        sizes
    }
}

const fn text_size(text: &str) -> u64 {
    text.len() as u64
}

fn key_size(key: &Key) -> u64 {
    text_size(key.name())
}

/// Returns the size of a key with the digest of its versions.
fn listed_size(key: &Key) -> u64 {
    key_size(key) + DIGEST_BYTES
}

/// Returns the size of a key with all its versions.
fn item_size(key: &Key, siblings: &Siblings) -> u64 {
    key_size(key) + versions_size(siblings)
}

fn versions_size(siblings: &Siblings) -> u64 {
    siblings.iter().map(|version| version_size(version)).sum()
}

/// Returns the size of a version: its dot, causal past, rank, timestamps and value, and the entries of a counter or
/// the dots of a set.
fn version_size(version: &Version) -> u64 {
    let past_entries = version.past.entry_count();
    let value = version.value.as_ref().map_or(0, |value| text_size(value.as_str()));
    let state = match version.state.as_deref() {
        Some(State::Counter(counter)) => COUNTER_ENTRY_BYTES * counter.entries().len() as u64,
        Some(State::Set(set)) => DOT_BYTES * (set.adds().len() + set.deferred()) as u64,
        None => 0,
    };
    DOT_BYTES * (1 + past_entries as u64) + 8 + TIMESTAMPS_BYTES + value + state
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use proptest::prelude::*;

    use super::*;
    use crate::settings::Order;
    use crate::version::{Actor, Context, Dot};
    use crate::{NodeId, RequestId, Value};

    fn set(value: &str, seen: u64) -> Siblings {
        let actor = |node| Actor { node: NodeId(node), generation: 0 };
        let mut past = Context::new();
        (0..seen).for_each(|node| past.insert(Dot { actor: actor(node as u16), counter: 1 }));
        let dot = Dot { actor: actor(77), counter: 5 };
        let value = Some(Value::new(value));
        Siblings::of(Arc::new(Version::for_test(dot, past, value)))
    }

    #[test]
    fn the_size_of_a_message_is_the_sum_of_its_parts() {
        let exchange = RequestId(1);
        let step = 3;
        let range = Range { start: 0, end: 9 };
        let trees = vec![(range, vec![(2, 7), (3, 8)]), (range, vec![(1, 7)])];
        let hashes = Message::TreeHashes { exchange, step, trees }.payload_size();
        let expected =
            PayloadSize { hashes: 3, bytes: 13 + 2 * 16 + 3 * 12, ..PayloadSize::default() };
        assert_eq!(hashes, Some(expected));
        let buckets = vec![(range, vec![(Key::new("colour"), 1), (Key::new("k"), 2)])];
        let keys = Message::TreeKeys { exchange, step, buckets }.payload_size();
        let expected =
            PayloadSize { keys: 2, bytes: 13 + 16 + (6 + 8) + (1 + 8), ..PayloadSize::default() };
        assert_eq!(keys, Some(expected));
        let items = vec![(Key::new("ab"), set("blue", 2))];
        let wanted = vec![Key::new("xyz")];
        let versions = Message::TreeVersions { exchange, step, items, wanted }.payload_size();
        let item = 2 + 3 * 12 + 8 + 16 + 4;
        let expected =
            PayloadSize { items: 1, wanted: 1, bytes: 13 + item + 3, ..PayloadSize::default() };
        assert_eq!(versions, Some(expected));
        assert_eq!(Message::RepairAck { request: exchange }.payload_size(), None);
    }

    #[test]
    fn reads_and_writes_carry_a_key_and_its_versions() {
        let request = RequestId(1);
        let key = Key::new("colour");
        let siblings = set("blue", 1);
        let version = 2 * 12 + 8 + 16 + 4;
        let read = Message::Read { request, key: key.clone(), digest: false };
        assert_eq!(read.operation_bytes(), Some(13 + 6 + 1));
        let answer = Message::ReadAnswer { request, siblings: siblings.clone() };
        assert_eq!(answer.operation_bytes(), Some(13 + version));
        let dot = siblings.iter().next().expect("a version").dot;
        let write = Message::Write { request, key, dot, siblings };
        assert_eq!(write.operation_bytes(), Some(13 + 12 + 6 + version));
        assert_eq!(Message::WriteAck { request }.operation_bytes(), Some(13));
        assert_eq!(Message::RepairAck { request }.operation_bytes(), None);
    }

    proptest! {
            #[test]
            fn bucket_sizes_count_exactly_the_keys_of_each_bucket(
                keys in prop::collection::btree_set(0..400_u32, 0..60),
                start: u64,
                end: u64,
                depth in 0..=6_u8,
            ) {
                let mut disk = Disk::new(NodeId(0), 0, [NodeId(0)]);
                for key in &keys {
                    let value = "v".repeat(*key as usize % 7);
    let key = Key::new(&key.to_string());
                    disk.storage.merge(&key, &set(&value, u64::from(depth)), Order::Dotted);
                }
                let range = Range { start, end };
                let sizes = disk.bucket_sizes(range, depth);
                let tree = Tree::new(range, depth);
                for leaf in 1 << depth..2_u32 << depth {
                    let bucket = tree.leaf_range(leaf);
                    let inside = |key: &&Key| bucket.is_some_and(|bucket| bucket.contains(key.position()));
                    let of_it: Vec<&Key> = disk.iter().map(|(key, _)| key).filter(inside).collect();
                    let found = sizes.iter().filter(|size| size.leaf == leaf);
                    let found = found.copied().collect::<Vec<_>>();
                    if of_it.is_empty() {
                        prop_assert_eq!(found, []);
                        continue;
                    }
                    let bytes = of_it.iter().map(|key| disk.get(key).map_or(0, |siblings| item_size(key, siblings)));
                    let keys = of_it.len() as u32;
                    let bytes = bytes.sum();
                    let listed_bytes = of_it.iter().map(|key| key.name().len() as u64 + 8).sum();
                    prop_assert_eq!(found, [BucketSize { leaf, keys, listed_bytes, bytes }]);
                }
                prop_assert!(sizes.is_sorted_by_key(|size| size.leaf));
            }
        }
}
