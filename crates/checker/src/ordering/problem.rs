//! A history reduced to numbers: the operations that may count, and the order of each process.

use std::collections::BTreeMap;
use std::ops::Range;

use ringside_sorted::SortedSet;

use crate::{History, OperationId};

/// An operation that took effect, or a write that may have.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) id: OperationId,
    pub(super) process: u64,
    pub(super) key: usize,
    /// The value that the step reads, and below it the value that the step writes. Each pair of a key and a value has
    /// its own number, and a key's initial value has the number of the key.
    pub(super) reads: Option<usize>,
    pub(super) writes: Option<usize>,
    pub(super) invoked: u32,
    /// The position of the step's end, or `u32::MAX` if its outcome is unknown.
    pub(super) returned: u32,
}

impl Step {
    /// Whether the step is known to have taken effect.
    pub(super) const fn is_certain(&self) -> bool {
        self.returned != u32::MAX
    }
}

/// The source of the value that a read returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    Initial,
    /// The step with this index.
    Write(usize),
}

/// The steps of a history, in the order of their invocations.
#[derive(Debug)]
pub(super) struct Problem {
    pub(super) steps: Vec<Step>,
    /// For each step, the steps of the same process that directly precede it.
    pub(super) predecessors: Vec<Vec<usize>>,
    /// The steps that write each value.
    writers: BTreeMap<usize, Vec<usize>>,
}

impl Problem {
    pub(super) fn from_history<K: Ord, V: Ord>(history: &History<K, V>, initial: &V) -> Self {
        let keys =
            SortedSet::from_unsorted(history.operations().iter().map(|operation| &operation.key));
        let keys: Vec<&K> = keys.into_iter().collect();
        let mut values = BTreeMap::new();
        values.extend((0..keys.len()).map(|key| ((key, initial), key)));
        let mut steps = Vec::new();
        for (operation, id) in history.operations().iter().zip(0..) {
            let key = keys.partition_point(|key| **key < operation.key);
            let mut number = |value| {
                let next = values.len();
                *values.entry((key, value)).or_insert(next)
            };
            let step = Step {
                id: OperationId(id),
                process: operation.process,
                key,
                reads: operation.call.observed().map(&mut number),
                writes: operation.call.written().map(&mut number),
                invoked: operation.invoked,
                returned: operation.returned(),
            };
            if operation.may_count() && (step.is_certain() || step.writes.is_some()) {
                steps.push(step);
            }
        }
        // A write that may not have happened matters only if somebody finds its value.
        let found = SortedSet::from_unsorted(steps.iter().filter_map(|step| step.reads));
        steps.retain(|step| {
            step.is_certain() || step.writes.is_some_and(|value| found.contains(&value))
        });
        Self::new(steps)
    }

    pub(super) fn new(steps: Vec<Step>) -> Self {
        let mut writers: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut predecessors: Vec<Vec<usize>> = Vec::new();
        // The steps of each process that no step has followed and then ended.
        let mut latest: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
        for (index, step) in steps.iter().enumerate() {
            let own = latest.entry(step.process).or_default();
            let has_ended = |other: &usize| steps[*other].returned < step.invoked;
            let implied: Vec<usize> = own
                .iter()
                .copied()
                .filter(has_ended)
                .flat_map(|other| predecessors[other].clone())
                .collect();
            own.retain(|other| !implied.contains(other));
            predecessors.push(own.iter().copied().filter(has_ended).collect());
            if step.is_certain() {
                own.push(index);
            }
            if let Some(value) = step.writes {
                writers.entry(value).or_default().push(index);
            }
        }
        Self { steps, predecessors, writers }
    }

    /// Lists the possible sources of the value that a step read. The list is empty for a plain write.
    pub(super) fn possible_sources(&self, index: usize) -> impl Iterator<Item = Source> {
        let step = self.steps[index];
        let writers = step.reads.and_then(|value| self.writers.get(&value)).into_iter().flatten();
        let initial = (step.reads == Some(step.key)).then_some(Source::Initial);
        writers
            .filter(move |writer| **writer != index)
            .map(|writer| Source::Write(*writer))
            .chain(initial)
    }

    /// Finds a read whose value has no source.
    pub(super) fn unwritten_read(&self) -> Option<OperationId> {
        let mut steps = self.steps.iter().enumerate();
        let (_, read) = steps.find(|(index, step)| {
            step.is_certain()
                && step.reads.is_some()
                && self.possible_sources(*index).next().is_none()
        })?;
        Some(read.id)
    }

    /// For each step, returns its source if it is a successful read with only one possible source.
    pub(super) fn certain_sources(&self) -> Vec<Option<Source>> {
        let only = |index: usize| {
            let mut sources = self.possible_sources(index);
            let first = sources.next()?;
            (self.steps[index].is_certain() && sources.next().is_none()).then_some(first)
        };
        (0..self.steps.len()).map(only).collect()
    }
}

/// Removes a range of steps, and all steps that read a value written by a removed step. If the remaining steps
/// contradict each other, so does the whole history.
pub(super) fn remove_with_readers(steps: &[Step], range: Range<usize>) -> Vec<Step> {
    let mut remaining = steps.to_vec();
    let mut removed_values =
        SortedSet::from_unsorted(remaining.drain(range).filter_map(|step| step.writes));
    while !removed_values.is_empty() {
        let readers = remaining
            .extract_if(.., |step| step.reads.is_some_and(|value| removed_values.contains(&value)));
        removed_values = SortedSet::from_unsorted(readers.filter_map(|step| step.writes));
    }
    remaining
}
