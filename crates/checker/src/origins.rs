//! Decides which write a read returned, if several writes wrote the same value.

use std::collections::BTreeMap;

use crate::{Call, Completion, History, Operation, OperationId};

/// The number of a write among the writes of the same value, starting at 1. Zero means that no write wrote the value.
pub(crate) type WriteNumber = u64;

/// The writes of one key, by their values. The initial value counts as a write before all others.
pub(crate) struct Origins<'history, V>(BTreeMap<&'history V, Writes>);

/// The writes of one value.
#[derive(Default)]
struct Writes {
    /// The position of each write's invocation, in ascending order.
    invoked: Vec<u32>,
    /// The position at which each write was certainly overwritten, in ascending order, with the running sum of the
    /// writes' numbers.
    overwritten: Vec<(u32, WriteNumber)>,
}

impl<'history, V: Ord> Origins<'history, V> {
    /// Collects the writes among the operations of a key, which are in the order of their invocations.
    pub(crate) fn new<K>(
        history: &'history History<K, V>,
        ids: &[OperationId],
        initial: &'history V,
    ) -> Self {
        let operations = ids.iter().filter_map(|&id| history.get(id));
        let writes: Vec<(&Operation<K, V>, &V)> = operations
            .filter(|operation| operation.may_count())
            .filter_map(|operation| match &operation.call {
                Call::Write(value) | Call::Cas { to: value, .. } => Some((operation, value)),
                Call::Read(_) => None,
            })
            .collect();
        // For each write, the position of the first acknowledgement of that write or of a write invoked later.
        let mut first_end = vec![u32::MAX; writes.len() + 1];
        for (index, (write, _)) in writes.iter().enumerate().rev() {
            let end = if let Completion::Ok(position) = write.end { position } else { u32::MAX };
            first_end[index] = end.min(first_end[index + 1]);
        }
        let mut origins: BTreeMap<&V, Writes> = BTreeMap::new();
        origins.entry(initial).or_default().push(0, first_end[0]);
        for (write, value) in &writes {
            let later = writes.partition_point(|(other, _)| other.invoked < write.returned());
            origins.entry(value).or_default().push(write.invoked, first_end[later]);
        }
        for writes in origins.values_mut() {
            writes.overwritten.sort_unstable();
            let mut sum = 0;
            for (_, origin) in &mut writes.overwritten {
                sum += *origin;
                *origin = sum;
            }
        }
        Self(origins)
    }

    /// Returns the write that a read's value came from: the only write of that value so far, or else the only such
    /// write that was not yet overwritten when the read began. Returns `None` if several writes are possible.
    pub(crate) fn find<K>(&self, value: &V, read: &Operation<K, V>) -> Option<WriteNumber> {
        let Some(writes) = self.0.get(value) else { return Some(0) };
        let begun_count =
            writes.invoked.partition_point(|position| *position < read.returned()) as u64;
        if begun_count <= 1 {
            return Some(begun_count);
        }
        let overwritten_count =
            writes.overwritten.partition_point(|(position, _)| *position < read.invoked);
        let overwritten_sum =
            overwritten_count.checked_sub(1).map_or(0, |last| writes.overwritten[last].1);
        // If exactly one write is not overwritten, its number is the difference between the two sums.
        (begun_count == overwritten_count as u64 + 1)
            .then(|| begun_count * (begun_count + 1) / 2 - overwritten_sum)
    }
}

impl Writes {
    fn push(&mut self, invoked: u32, overwritten: u32) {
        self.invoked.push(invoked);
        self.overwritten.push((overwritten, self.invoked.len() as WriteNumber));
    }
}
