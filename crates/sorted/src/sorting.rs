//! Sorting with little code.
//!
//! The standard library's sort is compiled for each item type, which adds a few kilobytes to the app each time. Here
//! only the comparison is compiled for each type, and one sort of indices serves all of them. It is meant for lists
//! that are displayed.

use std::cmp::Ordering;

/// Sorts items by a key. Items of equal keys keep their order.
///
/// ```
/// let mut words = ["three", "one", "two"];
/// ringside_sorted::sort_by_key(&mut words, |word| word.len());
/// assert_eq!(words, ["one", "two", "three"]);
/// ```
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |one, other| key(one).cmp(&key(other)));
}

/// Sorts items by a comparison. Equal items keep their order.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let mut order = sorted_indices(items.len(), &|one, other| compare(&items[one], &items[other]));
    for index in 0..items.len() {
        // If an earlier swap moved the item away, follow the chain of swaps to its current index.
        let mut from = order[index];
        while from < index {
            from = order[from];
        }
        items.swap(index, from);
        order[index] = from;
    }
}

/// Sorts a handful of items, such as the replicas of a key. It allocates nothing, and its time grows with the square of
/// their number.
pub fn sort_few<T: Ord>(items: &mut [T]) {
    insertion_sort(items, |one, other| one < other);
}

/// Sorts a handful of items by a key. Items of equal keys keep their order.
pub fn sort_few_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    insertion_sort(items, |one, other| key(one) < key(other));
}

fn insertion_sort<T>(items: &mut [T], is_less: impl Fn(&T, &T) -> bool) {
    for end in 1..items.len() {
        let mut index = end;
        while index > 0 && is_less(&items[index], &items[index - 1]) {
            items.swap(index, index - 1);
            index -= 1;
        }
    }
}

/// Returns the indices of `length` items in the order of a comparison.
fn sorted_indices(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order: Vec<usize> = (0..length).collect();
    // The unstable sort is less code, and the indices keep equal items in their order.
    order.sort_unstable_by(|one, other| compare(*one, *other).then(one.cmp(other)));
    order
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_sorts_as_the_standard_library_does(keys in prop::collection::vec(0_u8..20, 0..60)) {
            let mut items: Vec<(u8, usize)> = keys.into_iter().zip(0..).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|(key, _)| *key);
            let mut few = items.clone();
            sort_by_key(&mut items, |(key, _)| *key);
            prop_assert_eq!(items, expected.clone());
            sort_few_by_key(&mut few, |(key, _)| *key);
            prop_assert_eq!(few, expected);
        }
    }
}
