//! The search for an order that keeps all precedences and lets every read return the latest write.

use std::collections::BTreeSet;

use super::constraints::Constraints;
use crate::register::Exhausted;
use crate::register::limits::SearchBudget;

/// A partial order under construction, and the search state that follows from it.
struct Prefix<'search> {
    constraints: &'search Constraints<'search>,
    /// The steps placed so far, each with the previous value of its key.
    order: Vec<(usize, usize)>,
    /// A bit set of the placed steps, followed by the current value of each key.
    state: Vec<u64>,
    /// The index in `state` at which the values of the keys begin.
    first_value: usize,
    /// For each step, the number of its predecessors that are not placed yet.
    waiting: Vec<u32>,
    /// The unplaced steps whose predecessors are all placed, sorted by the position at which they returned.
    ready: BTreeSet<(u32, usize)>,
    /// For each value, the number of required reads of it that are not placed yet.
    readers: Vec<u32>,
    /// For each value, the number of writes of it that are not placed yet.
    writers: Vec<u32>,
    /// The number of required steps that are not placed yet.
    needed: usize,
}

/// A point to which the search can backtrack, to try another write next.
struct Fork {
    /// The number of steps that were placed at this point.
    length: usize,
    /// The writes that remain to be tried, as a stack.
    untried: Vec<usize>,
}

/// Returns a valid order as a list of step indices, or `None` if no valid order exists.
pub(super) fn find_order(
    constraints: &Constraints<'_>,
    budget: &mut SearchBudget,
) -> Result<Option<Vec<usize>>, Exhausted> {
    let mut prefix = Prefix::new(constraints);
    let mut dead_ends: BTreeSet<Vec<u64>> = BTreeSet::new();
    let mut forks: Vec<Fork> = Vec::new();
    loop {
        // A read of the current value changes nothing, so it can always be placed at once.
        while let Some(read) = prefix.next_read() {
            budget.spend(prefix.ready.len())?;
            prefix.push(read);
        }
        if prefix.needed == 0 {
            return Ok(Some(prefix.order.into_iter().map(|(index, _)| index).collect()));
        }
        budget.spend(1 + prefix.ready.len() + prefix.state.len() / 16)?;
        if !dead_ends.contains(&prefix.state) {
            forks.push(Fork {
                length: prefix.order.len(),
                untried: prefix.next_steps(true).rev().collect(),
            });
        }
        loop {
            let Some(fork) = forks.last_mut() else { return Ok(None) };
            while prefix.order.len() > fork.length {
                prefix.pop();
            }
            if let Some(write) = fork.untried.pop() {
                prefix.push(write);
                break;
            }
            budget.remember(prefix.state.len())?;
            dead_ends.insert(prefix.state.clone());
            forks.pop();
        }
    }
}

impl<'search> Prefix<'search> {
    fn new(constraints: &'search Constraints<'search>) -> Self {
        let steps = &constraints.problem.steps;
        let keys = steps.iter().map(|step| step.key + 1).max().unwrap_or_default();
        let values = steps
            .iter()
            .filter_map(|step| step.reads.max(step.writes))
            .fold(keys, |count, value| count.max(value + 1));
        let first_value = steps.len().div_ceil(64);
        let mut prefix = Self {
            constraints,
            order: Vec::new(),
            state: std::iter::repeat_n(0, first_value).chain(0..keys as u64).collect(),
            first_value,
            waiting: constraints.count_earlier(),
            ready: BTreeSet::new(),
            readers: vec![0; values],
            writers: vec![0; values],
            needed: 0,
        };
        for index in 0..steps.len() {
            prefix.count(index, 1);
            if prefix.waiting[index] == 0 {
                prefix.ready.insert(prefix.rank(index));
            }
        }
        prefix
    }

    fn rank(&self, index: usize) -> (u32, usize) {
        (self.constraints.problem.steps[index].returned, index)
    }

    fn next_read(&self) -> Option<usize> {
        self.next_steps(false).next()
    }

    /// Lists the steps that can be placed next: either the writes, or the steps that only read.
    fn next_steps(&self, are_writes: bool) -> impl DoubleEndedIterator<Item = usize> {
        self.ready.iter().map(|(_, index)| *index).filter(move |&index| {
            let step = &self.constraints.problem.steps[index];
            let value = self.state[self.first_value + step.key] as usize;
            let is_checked = self.constraints.is_checked(index);
            if step.writes.is_some() != are_writes || (is_checked && step.reads != Some(value)) {
                return false;
            }
            // A write must not overwrite a value that a read still needs, unless another write can restore the value.
            let own = u32::from(is_checked && self.constraints.is_needed[index]);
            !are_writes || self.readers[value] == own || self.writers[value] > 0
        })
    }

    /// Updates the counts of unplaced steps. `change` is -1 when the step is placed, and 1 when it becomes unplaced.
    fn count(&mut self, index: usize, change: i32) {
        let step = &self.constraints.problem.steps[index];
        if let Some(value) = step.writes {
            self.writers[value] = self.writers[value].wrapping_add_signed(change);
        }
        if self.constraints.is_needed[index] {
            self.needed = self.needed.wrapping_add_signed(change as isize);
            if let Some(value) = step.reads
                && self.constraints.is_checked(index)
            {
                self.readers[value] = self.readers[value].wrapping_add_signed(change);
            }
        }
    }

    fn push(&mut self, index: usize) {
        let step = &self.constraints.problem.steps[index];
        let value = &mut self.state[self.first_value + step.key];
        self.order.push((index, *value as usize));
        *value = step.writes.map_or(*value, |written| written as u64);
        self.state[index / 64] ^= 1 << (index % 64);
        self.count(index, -1);
        self.ready.remove(&self.rank(index));
        for &(later, _) in &self.constraints.later[index] {
            self.waiting[later] -= 1;
            if self.waiting[later] == 0 {
                self.ready.insert(self.rank(later));
            }
        }
    }

    fn pop(&mut self) {
        let Some((index, value)) = self.order.pop() else {
            unreachable!("only a step in the order is taken back")
        };
        self.state[self.first_value + self.constraints.problem.steps[index].key] = value as u64;
        self.state[index / 64] ^= 1 << (index % 64);
        self.count(index, 1);
        self.ready.insert(self.rank(index));
        for &(later, _) in &self.constraints.later[index] {
            self.ready.remove(&self.rank(later));
            self.waiting[later] += 1;
        }
    }
}
