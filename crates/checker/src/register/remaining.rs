//! The operations that a search has not taken yet, by the values that they write and find.

use super::problem::{RegisterOp, ValueId, count_values};
use ringside_sorted::sort_by_key;

/// Operations in a fixed order, of which a search takes some and puts them back.
#[derive(Clone, Debug, Default)]
struct Queue {
    ops: Vec<usize>,
    /// All operations before this index are taken.
    first: usize,
}

/// The operations that concern one value.
#[derive(Clone, Debug, Default)]
struct ValueOps {
    /// The updates that write it, in the order of their invocations.
    writers: Queue,
    /// The operations that find it and certainly took effect, in the order of their returns.
    readers: Queue,
    /// The number of remaining operations that find it, those of unknown outcome included.
    readers_left: u32,
}

/// The remaining operations of a search.
pub(super) struct Remaining<'ops> {
    ops: &'ops [RegisterOp],
    values: Vec<ValueOps>,
    is_taken: Vec<bool>,
    /// The index of each operation among the writers and among the readers of its values.
    ranks: Vec<(usize, usize)>,
}

impl<'ops> Remaining<'ops> {
    /// Creates it with all operations, which must be in the order of their invocations.
    pub(super) fn new(ops: &'ops [RegisterOp]) -> Self {
        let mut values = vec![ValueOps::default(); count_values(ops)];
        let mut ranks = vec![(0, 0); ops.len()];
        let mut by_return: Vec<usize> = (0..ops.len()).collect();
        sort_by_key(&mut by_return, |&op| ops[op].returned);
        for op in by_return {
            let Some(value) = ops[op].effect.observed() else { continue };
            let value = &mut values[value as usize];
            value.readers_left += 1;
            if ops[op].is_certain() {
                ranks[op].1 = value.readers.ops.len();
                value.readers.ops.push(op);
            }
        }
        for (op, operation) in ops.iter().enumerate() {
            if let Some(value) = operation.effect.written() {
                let writers = &mut values[value as usize].writers.ops;
                ranks[op].0 = writers.len();
                writers.push(op);
            }
        }
        Self { ops, values, is_taken: vec![false; ops.len()], ranks }
    }

    pub(super) fn is_taken(&self, op: usize) -> bool {
        self.is_taken[op]
    }

    /// Takes an operation.
    pub(super) fn take(&mut self, op: usize) {
        self.is_taken[op] = true;
        let is_taken = &self.is_taken;
        let advance = |queue: &mut Queue| {
            while queue.ops.get(queue.first).is_some_and(|&op| is_taken[op]) {
                queue.first += 1;
            }
        };
        if let Some(value) = self.ops[op].effect.written() {
            advance(&mut self.values[value as usize].writers);
        }
        if let Some(value) = self.ops[op].effect.observed() {
            let value = &mut self.values[value as usize];
            value.readers_left -= 1;
            advance(&mut value.readers);
        }
    }

    /// Puts an operation back.
    pub(super) fn put_back(&mut self, op: usize) {
        self.is_taken[op] = false;
        let (written, read) = self.ranks[op];
        if let Some(value) = self.ops[op].effect.written() {
            let writers = &mut self.values[value as usize].writers;
            writers.first = writers.first.min(written);
        }
        if let Some(value) = self.ops[op].effect.observed() {
            let value = &mut self.values[value as usize];
            value.readers_left += 1;
            if self.ops[op].is_certain() {
                value.readers.first = value.readers.first.min(read);
            }
        }
    }

    /// Whether a remaining operation finds a value, or may find it.
    pub(super) fn is_observed(&self, value: ValueId) -> bool {
        self.values[value as usize].readers_left > 0
    }

    /// Whether an operation may overwrite a value: no other remaining operation finds it, or an update that begins
    /// before the first of them returns may write it again.
    pub(super) fn may_overwrite(&self, value: ValueId, by: usize) -> bool {
        let value = &self.values[value as usize];
        let first = |queue: &Queue| {
            let mut rest = queue.ops[queue.first..].iter().copied();
            rest.find(|&op| op != by && !self.is_taken[op])
        };
        let Some(reader) = first(&value.readers) else { return true };
        first(&value.writers).is_some_and(|op| self.ops[op].invoked < self.ops[reader].returned)
    }
}
