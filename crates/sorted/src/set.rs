//! A sorted set in a vector.

use std::borrow::Borrow;
use std::ops::RangeBounds;
use std::{fmt, slice, vec};

use serde::{Serialize, Serializer};

use crate::index_range;

/// A set that stores its items in a sorted vector.
///
/// Its methods behave like the methods of `BTreeSet`. A lookup is a binary search, and an insertion or removal moves
/// all later items, so the set suits small collections.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SortedSet<T> {
    items: Vec<T>,
}

impl<T> SortedSet<T> {
    /// Creates an empty set.
    pub const fn new() -> Self {
        Self { items: Vec::new() }
    }

    /// Returns the number of items.
    pub const fn len(&self) -> usize {
        self.items.len()
    }

    /// Whether the set is empty.
    pub const fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Removes all items.
    pub fn clear(&mut self) {
        self.items.clear();
    }

    /// Iterates over the items in order.
    pub fn iter(&self) -> slice::Iter<'_, T> {
        self.items.iter()
    }

    /// Returns the smallest item.
    pub fn first(&self) -> Option<&T> {
        self.items.first()
    }

    /// Returns the largest item.
    pub fn last(&self) -> Option<&T> {
        self.items.last()
    }

    /// Removes and returns the smallest item.
    pub fn pop_first(&mut self) -> Option<T> {
        (!self.is_empty()).then(|| self.items.remove(0))
    }

    /// Keeps only the items that meet a condition.
    pub fn retain(&mut self, keep: impl FnMut(&T) -> bool) {
        self.items.retain(keep);
    }
}

impl<T: Ord> SortedSet<T> {
    /// Creates a set by sorting the items once. For many items this is faster than `collect`, which inserts them one by
    /// one.
    pub fn from_unsorted(items: impl IntoIterator<Item = T>) -> Self {
        let mut items: Vec<T> = items.into_iter().collect();
        crate::sort_by(&mut items, Ord::cmp);
        items.dedup();
        Self { items }
    }

    /// Whether the set contains this item.
    pub fn contains<Q: Ord + ?Sized>(&self, item: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.items.binary_search_by(|other| other.borrow().cmp(item)).is_ok()
    }

    /// Adds an item, and returns whether it is new.
    pub fn insert(&mut self, item: T) -> bool {
        let search_result = self.items.binary_search(&item);
        if let Err(index) = search_result {
            self.items.insert(index, item);
        }
        search_result.is_err()
    }

    /// Removes an item, and returns whether the set had it.
    pub fn remove<Q: Ord + ?Sized>(&mut self, item: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        let search_result = self.items.binary_search_by(|other| other.borrow().cmp(item));
        search_result.is_ok_and(|index| {
            self.items.remove(index);
            true
        })
    }

    /// Iterates over the items within bounds.
    pub fn range<Q: Ord + ?Sized>(&self, bounds: impl RangeBounds<Q>) -> slice::Iter<'_, T>
    where
        T: Borrow<Q>,
    {
        // `index_range` turns the bounds into indices. It calls `partition_point` to find each index by binary search.
        let partition_point = |predicate: &dyn Fn(&Q) -> bool| {
            self.items.partition_point(|item| predicate(item.borrow()))
        };
        self.items[index_range(&bounds, self.len(), partition_point)].iter()
    }

    /// Whether `other` contains every item of this set.
    pub fn is_subset(&self, other: &Self) -> bool {
        self.iter().all(|item| other.contains(item))
    }
}

impl<T> Default for SortedSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: fmt::Debug> fmt::Debug for SortedSet<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

impl<T: Serialize> Serialize for SortedSet<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.items.serialize(serializer)
    }
}

impl<T: Ord> Extend<T> for SortedSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.insert(item);
        }
    }
}

impl<'a, T: Ord + Copy + 'a> Extend<&'a T> for SortedSet<T> {
    fn extend<I: IntoIterator<Item = &'a T>>(&mut self, items: I) {
        self.extend(items.into_iter().copied());
    }
}

impl<T: Ord> FromIterator<T> for SortedSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut set = Self::new();
        set.extend(items);
        set
    }
}

impl<T: Ord, const N: usize> From<[T; N]> for SortedSet<T> {
    fn from(items: [T; N]) -> Self {
        items.into_iter().collect()
    }
}

impl<T> IntoIterator for SortedSet<T> {
    type Item = T;
    type IntoIter = vec::IntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        self.items.into_iter()
    }
}

impl<'a, T> IntoIterator for &'a SortedSet<T> {
    type Item = &'a T;
    type IntoIter = slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_does_what_a_tree_does(steps in prop::collection::vec((0_u8..3, 0_u8..12), 0..60)) {
            let mut set = SortedSet::new();
            let mut tree = BTreeSet::new();
            for (step, item) in steps {
                match step {
                    0 | 1 => prop_assert_eq!(set.insert(item), tree.insert(item)),
                    _ => prop_assert_eq!(set.remove(&item), tree.remove(&item)),
                }
                prop_assert!(set.iter().eq(tree.iter()));
                prop_assert!(set.range(item..).eq(tree.range(item..)));
                prop_assert_eq!(set.contains(&item), tree.contains(&item));
            }
        }
    }
}
