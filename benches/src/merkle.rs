//! Benchmarks of Ringside's Merkle tree against two other crates: building a tree from all entries, and updating it
//! after one key has changed.

use std::hint::black_box;

use merkle_search_tree::digest::{Digest, Hasher as SearchHasher};
use merkle_search_tree::{MerkleSearchTree, builder::Builder};
use ringside_store::Range;
use ringside_store::merkle::Tree;
use rs_merkle::algorithms::Sha256;
use rs_merkle::{Hasher as LeafHasher, MerkleTree};
use twox_hash::XxHash3_64;

use crate::comparison::Comparison;
use crate::rng::Rng;

/// The name of these benchmarks in the table of results.
pub(crate) const GROUP: &str = "merkle";

/// How many times each implementation is timed.
const ROUNDS: u32 = 12;
/// The number of keys that one timed call changes.
const UPDATES_PER_CALL: u64 = 16;
/// The whole ring. A range whose start equals its end wraps all the way around.
const WHOLE_RING: Range = Range { start: 0, end: 0 };

/// A key's position on the ring, and the hash of the key's contents. Every tree gets these precomputed hashes, so that
/// the benchmarks measure only the trees.
type Entry = (u64, u64);

/// Creates the comparisons, on trees of 2^10 and 2^16 leaves. In each comparison, the first closure runs Ringside's
/// tree, and `against` adds another crate. Each closure returns the number of operations that it performed.
pub(crate) fn comparisons() -> Vec<Comparison> {
    [10, 16].into_iter().flat_map(|depth| [build(depth), update(depth)]).collect()
}

/// Returns 2^`depth` random entries, which is as many as the tree has leaves.
fn entries(depth: u8) -> Vec<Entry> {
    let mut rng = Rng(u64::from(depth));
    (0..1 << depth).map(|_| (rng.bits(), rng.bits())).collect()
}

/// Returns the content hash of each random entry as bytes, which is the form of a leaf in `rs_merkle`.
fn leaves(depth: u8) -> Vec<[u8; 8]> {
    entries(depth).into_iter().map(|(_, entry)| entry.to_le_bytes()).collect()
}

/// Compares the time that it takes to build the tree from all entries. The reported time is per leaf.
fn build(depth: u8) -> Comparison {
    let what = format!("a leaf of 2^{depth}, the tree built whole");
    let count = 1 << depth;
    // `what` is the comparison's label in the table of results, and `count` is the number of leaves.
    Comparison::new(GROUP, what, ROUNDS, {
        let entries = entries(depth);
        move || {
            black_box(Tree::build(WHOLE_RING, depth, black_box(&entries).iter().copied()).root());
            count
        }
    })
    .against("rs_merkle 1.5.0, xxh3", {
        let leaves = leaves(depth);
        move || {
            black_box(MerkleTree::<Xxh3>::from_leaves(black_box(&leaves)).root());
            count
        }
    })
    .against("rs_merkle 1.5.0, SHA-256", {
        let leaves: Vec<_> = leaves(depth).iter().map(|leaf| Sha256::hash(leaf)).collect();
        move || {
            black_box(MerkleTree::<Sha256>::from_leaves(black_box(&leaves)).root());
            count
        }
    })
    .against("merkle-search-tree 0.8.0", {
        let entries = entries(depth);
        move || {
            let mut tree = search_tree(black_box(&entries));
            black_box(tree.root_hash());
            count
        }
    })
}

/// Compares the time that it takes to replace one entry and to compute the new root hash.
fn update(depth: u8) -> Comparison {
    let what = format!("one key changed in a tree of 2^{depth}");
    let count = 1 << depth;
    Comparison::new(GROUP, what, ROUNDS, {
        let mut entries = entries(depth);
        let mut rng = Rng(1);
        let mut tree = Tree::build(WHOLE_RING, depth, entries.iter().copied());
        move || {
            for _ in 0..UPDATES_PER_CALL {
                let (position, old) = &mut entries[(rng.bits() % count) as usize];
                let new = rng.bits();
                // A leaf is the XOR of its entries' hashes, so this removes the old hash and adds the new hash.
                tree.toggle(*position, *old ^ new);
                *old = new;
                black_box(tree.root());
            }
            UPDATES_PER_CALL
        }
    })
    .against("rs_merkle 1.5.0, xxh3", {
        let mut leaves = leaves(depth);
        let mut rng = Rng(1);
        move || {
            // `rs_merkle` cannot replace a leaf, so the tree is rebuilt. That is slow, so a call changes only one key.
            leaves[(rng.bits() % count) as usize] = rng.bits().to_le_bytes();
            black_box(MerkleTree::<Xxh3>::from_leaves(&leaves).root());
            1
        }
    })
    .against("merkle-search-tree 0.8.0", {
        let entries = entries(depth);
        let mut rng = Rng(1);
        let mut tree = search_tree(&entries);
        // The tree computes its hashes lazily. Compute them now, so that this work is not timed.
        tree.root_hash();
        move || {
            for _ in 0..UPDATES_PER_CALL {
                let (position, _) = entries[(rng.bits() % count) as usize];
                tree.upsert(position.to_be_bytes(), &rng.bits());
                black_box(tree.root_hash());
            }
            UPDATES_PER_CALL
        }
    })
}

/// XXH3 as the hash function of `rs_merkle`, to make that crate as fast as possible. For the same reason, a hash has
/// only 64 bits, and two child hashes are combined without allocating.
#[derive(Clone)]
struct Xxh3;

impl LeafHasher for Xxh3 {
    type Hash = [u8; 8];

    fn hash(data: &[u8]) -> [u8; 8] {
        XxHash3_64::oneshot(data).to_le_bytes()
    }

    fn concat_and_hash(left: &[u8; 8], right: Option<&[u8; 8]>) -> [u8; 8] {
        let Some(right) = right else { return *left };
        let mut both = [0; 16];
        both[..8].copy_from_slice(left);
        both[8..].copy_from_slice(right);
        Self::hash(&both)
    }
}

/// The identity as a hash function, because keys and values are hashes already.
#[derive(Clone, Copy, Debug)]
struct IdentityHasher;

impl SearchHasher<8, [u8; 8]> for IdentityHasher {
    fn hash(&self, key: &[u8; 8]) -> Digest<8> {
        Digest::new(*key)
    }
}

impl SearchHasher<8, u64> for IdentityHasher {
    fn hash(&self, value: &u64) -> Digest<8> {
        Digest::new(value.to_be_bytes())
    }
}

/// The tree of the `merkle_search_tree` crate, with positions as keys and 8-byte digests.
type SearchTree = MerkleSearchTree<[u8; 8], u64, IdentityHasher, 8>;

/// Builds a `SearchTree` that maps each entry's position to its content hash.
fn search_tree(entries: &[Entry]) -> SearchTree {
    let mut tree = Builder::default().with_hasher(IdentityHasher).build();
    for (position, entry) in entries {
        tree.upsert(position.to_be_bytes(), entry);
    }
    tree
}
