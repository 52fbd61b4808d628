//! The input of both linearizability checkers, `zones` and `search`: the operations on one key, with each value
//! replaced by a number. This file also helps to shrink a violation to a small subset of the operations.
//!
//! An update is a write or a cas (compare-and-set). An operation *observes* the value that it finds in the register.
//! Times are positions in the history, the list of all invocations and returns.

use ringside_sorted::SortedSet;
use ringside_sorted::sort_by;
use std::collections::BTreeMap;
use std::ops::Range;

use crate::{Call, History, OperationId};

/// The number that stands for a value of the register.
pub(super) type ValueId = u32;

/// The number of the register's initial value.
pub(super) const INITIAL: ValueId = 0;

/// What an operation does to the register, if the operation takes effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    Read(ValueId),
    Write(ValueId),
    /// The expected value and the new value.
    Cas(ValueId, ValueId),
}

impl Effect {
    /// Returns the value that the operation writes, or `None` for a read.
    pub(super) const fn written(self) -> Option<ValueId> {
        match self {
            Self::Read(_) => None,
            Self::Write(value) | Self::Cas(_, value) => Some(value),
        }
    }

    /// Returns the value that the operation must find in the register, or `None` for a plain write.
    pub(super) const fn observed(self) -> Option<ValueId> {
        match self {
            Self::Read(value) | Self::Cas(value, _) => Some(value),
            Self::Write(_) => None,
        }
    }
}

/// An operation that certainly or possibly took effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RegisterOp {
    pub(super) id: OperationId,
    pub(super) effect: Effect,
    /// The position of the invocation in the history, starting at one.
    pub(super) invoked: u32,
    /// The position of the return, or [`u32::MAX`] if the outcome is unknown.
    pub(super) returned: u32,
}

impl RegisterOp {
    /// Whether the operation certainly took effect.
    pub(super) const fn is_certain(&self) -> bool {
        self.returned != u32::MAX
    }
}

/// Lists the operations on one key in the order of their invocations, with each value replaced by a number. Failed
/// operations and reads that never returned are left out.
pub(super) fn register_ops<K, V: Ord>(
    history: &History<K, V>,
    ids: &[OperationId],
    initial: &V,
) -> Vec<RegisterOp> {
    // `may_count` is `false` if the operation certainly had no effect.
    let relevant_ids = ids.iter().filter(|id| history.operations()[id.0 as usize].may_count());
    let mut values: Vec<&V> = Vec::with_capacity(ids.len());
    for &id in relevant_ids.clone() {
        let call = &history.operations()[id.0 as usize].call;
        values.extend(call.observed().into_iter().chain(call.written()));
    }
    sort_by(&mut values, Ord::cmp);
    values.dedup();
    // The initial value gets the number zero. The other values are numbered from one, in sorted order.
    let initial_index = values.binary_search(&initial);
    let value_id = |value: &V| match (values.binary_search(&value), initial_index) {
        (Ok(index), Ok(initial_index)) if index == initial_index => INITIAL,
        (Ok(index), Ok(initial_index)) if index > initial_index => index as ValueId,
        (Ok(index) | Err(index), _) => index as ValueId + 1,
    };
    let mut ops = Vec::with_capacity(ids.len());
    for &id in relevant_ids {
        let operation = &history.operations()[id.0 as usize];
        let effect = match &operation.call {
            Call::Read(None) => continue,
            Call::Read(Some(value)) => Effect::Read(value_id(value)),
            Call::Write(value) => Effect::Write(value_id(value)),
            Call::Cas { from, to } => Effect::Cas(value_id(from), value_id(to)),
        };
        let invoked = operation.invoked;
        let returned = operation.returned();
        ops.push(RegisterOp { id, effect, invoked, returned });
    }
    ops
}

/// An index of all updates (writes and cas operations) of a key. It decides whether a subset of the operations is sound
/// evidence against the whole history.
///
/// A subset is *sound* if it meets this condition: whenever an operation in the subset observes a value, every update
/// that may have supplied the value is in the subset too. A sound subset of a linearizable history is linearizable too:
/// remove the other operations from a valid order, and all reads still find the same values. So if a sound subset is
/// not linearizable, neither is the whole history.
///
/// An update cannot have supplied the value of a read in two cases:
///
/// - The update began after the read had returned.
/// - The update was certainly overwritten: another update in the subset began after it had returned, and returned
///   before the read began.
pub(super) struct UpdateIndex {
    /// The updates that wrote each value, in the order of their invocations.
    updates: BTreeMap<ValueId, Vec<RegisterOp>>,
}

impl UpdateIndex {
    /// Indexes the updates of a history.
    pub(super) fn new(ops: &[RegisterOp]) -> Self {
        let mut updates: BTreeMap<ValueId, Vec<RegisterOp>> = BTreeMap::new();
        for op in ops {
            if let Some(value) = op.effect.written() {
                updates.entry(value).or_default().push(*op);
            }
        }
        Self { updates }
    }

    /// Returns how many times a value was written. The initial value counts as written once.
    pub(super) fn times_written(&self, value: ValueId) -> usize {
        usize::from(value == INITIAL) + self.updates.get(&value).map_or(0, Vec::len)
    }

    /// Removes a range of operations from a subset. To keep the subset sound, it then removes every operation whose
    /// value may have come from an update that is no longer in the subset.
    pub(super) fn remove_with_dependents(
        &self,
        subset: &[RegisterOp],
        range: Range<usize>,
    ) -> Vec<RegisterOp> {
        let mut subset = subset.to_vec();
        subset.drain(range);
        loop {
            let is_in_subset =
                |op: &RegisterOp| subset.binary_search_by_key(&op.id, |member| member.id).is_ok();
            // Only the values that the subset observes matter, so a small subset takes little time.
            let observed =
                SortedSet::from_unsorted(subset.iter().filter_map(|op| op.effect.observed()));
            let updates = observed.iter().filter_map(|value| self.updates.get(value)).flatten();
            let omitted = OmittedUpdates::new(updates.filter(|op| !is_in_subset(op)), &subset);
            let depends_on_omitted = |op: &RegisterOp| {
                omitted.may_have_supplied(op)
                    || self.source_update(op).is_some_and(|source| !is_in_subset(source))
            };
            let remaining: Vec<RegisterOp> =
                subset.iter().filter(|op| !depends_on_omitted(op)).copied().collect();
            if remaining.len() == subset.len() {
                return subset;
            }
            subset = remaining;
        }
    }

    /// Returns the *source update* of `op`: the update that most likely supplied the value that `op` observes. A subset
    /// that contains `op` must contain its source update too.
    ///
    /// The candidates are the updates that wrote the value. The source is the last candidate that began before `op`
    /// returned. If no candidate began that early, the source is the first candidate.
    fn source_update(&self, op: &RegisterOp) -> Option<&RegisterOp> {
        let updates = self.updates.get(&op.effect.observed()?)?;
        let begun_count = updates.partition_point(|update| update.invoked < op.returned);
        let last_begun = updates[..begun_count].iter().rev().find(|update| update.id != op.id);
        last_begun.or_else(|| updates.iter().find(|update| update.id != op.id))
    }
}

/// For each value, the updates that wrote it but are not in a subset, in the order of their invocations.
///
/// Each entry is `(invoked, overwritten_at)`. `invoked` is the position at which the omitted update began.
/// `overwritten_at` is the position by which updates in the subset had certainly overwritten that update, and also all
/// earlier omitted updates of the same value.
struct OmittedUpdates(BTreeMap<ValueId, Vec<(u32, u32)>>);

impl OmittedUpdates {
    /// Indexes `omitted_updates`. The updates of each value, and also `subset`, must be in the order of invocation.
    fn new<'ops>(
        omitted_updates: impl Iterator<Item = &'ops RegisterOp>,
        subset: &[RegisterOp],
    ) -> Self {
        // For each index in the subset, the earliest return of a successful update at that index or later.
        let mut earliest_returns = vec![u32::MAX; subset.len() + 1];
        for (index, op) in subset.iter().enumerate().rev() {
            let end = if op.effect.written().is_some() { op.returned } else { u32::MAX };
            earliest_returns[index] = end.min(earliest_returns[index + 1]);
        }
        let mut omitted: BTreeMap<ValueId, Vec<(u32, u32)>> = BTreeMap::new();
        for op in omitted_updates {
            let Some(value) = op.effect.written() else { continue };
            // A successful update overwrites the value of `op` if it begins after `op` has returned.
            let first_later_index = subset.partition_point(|later| later.invoked <= op.returned);
            let updates = omitted.entry(value).or_default();
            let overwritten_at = updates.last().map_or(0, |(_, overwritten_at)| *overwritten_at);
            updates.push((op.invoked, overwritten_at.max(earliest_returns[first_later_index])));
        }
        Self(omitted)
    }

    /// Whether an omitted update may have written the value that an operation found.
    fn may_have_supplied(&self, op: &RegisterOp) -> bool {
        let updates = op.effect.observed().and_then(|value| self.0.get(&value));
        updates.is_some_and(|updates| {
            let begun_count = updates.partition_point(|(invoked, _)| *invoked < op.returned);
            // Only updates that began before `op` returned can have supplied the value. It is enough to check the last
            // such update, because its `overwritten_at` covers the earlier updates too.
            begun_count.checked_sub(1).is_some_and(|index| updates[index].1 > op.invoked)
        })
    }
}

/// Returns the number of values, including the initial value.
pub(super) fn count_values(ops: &[RegisterOp]) -> usize {
    let values = ops.iter().flat_map(|op| [op.effect.written(), op.effect.observed()]).flatten();
    values.max().unwrap_or(INITIAL) as usize + 1
}

/// Returns the chosen operations, plus all updates that wrote any value that a chosen operation observes. An added cas
/// observes a value too, so this repeats until nothing more is added.
pub(super) fn with_possible_sources(
    ops: &[RegisterOp],
    is_chosen: impl Fn(&RegisterOp) -> bool,
) -> Vec<RegisterOp> {
    let mut is_included: Vec<bool> = ops.iter().map(is_chosen).collect();
    let mut writers = vec![Vec::new(); count_values(ops)];
    for (index, op) in ops.iter().enumerate() {
        if let Some(value) = op.effect.written() {
            writers[value as usize].push(index);
        }
    }
    let mut pending: Vec<usize> = (0..ops.len()).filter(|&index| is_included[index]).collect();
    while let Some(index) = pending.pop() {
        let Some(value) = ops[index].effect.observed() else { continue };
        for writer in std::mem::take(&mut writers[value as usize]) {
            if !std::mem::replace(&mut is_included[writer], true) {
                pending.push(writer);
            }
        }
    }
    ops.iter().zip(is_included).filter_map(|(op, is_included)| is_included.then_some(*op)).collect()
}
