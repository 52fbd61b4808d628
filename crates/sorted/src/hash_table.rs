//! Hash tables with a reproducible order.

use std::hash::{BuildHasherDefault, Hasher};

use indexmap::IndexMap;

/// A hash table for lookups on every message. Its order depends on the earlier insertions and removals alone, whereas that of
/// the standard library's hash maps differs between runs.
pub type HashTable<K, V> = IndexMap<K, V, BuildHasherDefault<NumberHasher>>;

/// A hasher of keys that are numbers, or have a number that few others share.
#[derive(Clone, Copy, Debug, Default)]
pub struct NumberHasher(u64);

impl Hasher for NumberHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_u16(&mut self, number: u16) {
        self.write_u64(u64::from(number));
    }

    fn write_u32(&mut self, number: u32) {
        self.write_u64(u64::from(number));
    }

    fn write_u64(&mut self, number: u64) {
        // The table takes its slots from the lowest bits, and tells entries apart by the highest.
        let product = (self.0.rotate_left(5) ^ number).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        self.0 = product ^ (product >> 32);
    }
}
