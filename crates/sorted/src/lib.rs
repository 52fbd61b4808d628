//! Maps and sets with a reproducible order, and sorting, with little code for each type.
//!
//! The standard library compiles its `BTreeMap` and its sort again for each type, and sixty maps and fifty sorts would
//! be a tenth of the app's download. [`SortedMap`] and [`SortedSet`] are sorted vectors, with the methods of `BTreeMap`
//! and `BTreeSet` that the project uses. An insertion moves all greater entries, so they suit small collections, such
//! as the nodes, the links and the requests in progress. Use a `BTreeMap` for anything that grows with the keys or with
//! the length of a run, and a [`HashTable`] for lookups on every message.
//!
//! ```
//! use ringside_sorted::SortedMap;
//!
//! let mut ages = SortedMap::from([("b", 2), ("a", 1)]);
//! *ages.entry("c").or_default() += 3;
//! assert_eq!(ages.into_iter().collect::<Vec<_>>(), [("a", 1), ("b", 2), ("c", 3)]);
//! ```

mod hash_table;
mod map;
mod set;
mod sorting;

pub use hash_table::{HashTable, NumberHasher};
pub use map::{Entry, Iter, IterMut, SortedMap};
pub use set::SortedSet;
pub use sorting::{sort_by, sort_by_key, sort_few, sort_few_by_key};

use std::ops::{Bound, Range, RangeBounds};

/// Returns the range of indices whose keys lie within `bounds`. `partition_point` returns the index of the first key
/// that does not satisfy a predicate.
fn index_range<Q: Ord + ?Sized>(
    bounds: &impl RangeBounds<Q>,
    length: usize,
    partition_point: impl Fn(&dyn Fn(&Q) -> bool) -> usize,
) -> Range<usize> {
    let start = match bounds.start_bound() {
        Bound::Unbounded => 0,
        Bound::Included(first) => partition_point(&|key| key < first),
        Bound::Excluded(before) => partition_point(&|key| key <= before),
    };
    let end = match bounds.end_bound() {
        Bound::Unbounded => length,
        Bound::Included(last) => partition_point(&|key| key <= last),
        Bound::Excluded(after) => partition_point(&|key| key < after),
    };
    start..end.max(start)
}
