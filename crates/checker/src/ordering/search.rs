//! A backtracking search for an order of operations that satisfies the [`Constraints`], and in which every read returns
//! the latest write.
//!
//! The operations are called steps, and are identified by their index. To place a step is to append it to the order.
//! Keys and values are numbers, and no two keys share a value number.
//!
//! A step is *required* if a valid order must contain it. A write of unknown outcome may be optional. A read is
//! *checked* if it belongs to one of the processes whose reads the order must explain.

use std::collections::BTreeSet;

use super::constraints::Constraints;
use crate::register::Exhausted;
use crate::register::limits::SearchBudget;

/// The beginning of a total order of the steps, and the search state that follows from it.
struct Prefix<'search> {
    constraints: &'search Constraints<'search>,
    /// The steps placed so far. Each entry holds the step's index, and the value that its key had before the step.
    order: Vec<(usize, usize)>,
    /// A bit set of the placed steps, followed by the current value of each key. Both are in one vector, so that the
    /// search can easily remember the states that led nowhere.
    state: Vec<u64>,
    /// The index in `state` at which the values of the keys begin.
    values_offset: usize,
    /// For each step, the number of its predecessors that are not placed yet.
    unplaced_predecessors: Vec<u32>,
    /// The unplaced steps whose predecessors are all placed. Each entry holds the time at which the step returned, and
    /// the step's index. The set is thus sorted by that time, and the search prefers the steps that returned earliest.
    ready: BTreeSet<(u32, usize)>,
    /// For each value, the number of unplaced steps that read it. Only required steps with checked reads count.
    unplaced_reads: Vec<u32>,
    /// For each value, the number of unplaced steps that write this value.
    unplaced_writes: Vec<u32>,
    /// The number of unplaced steps that are required.
    unplaced_required: usize,
}

/// A point to which the search can backtrack, to try another write next.
struct ChoicePoint {
    /// The number of steps that were placed at this point.
    prefix_length: usize,
    /// The writes that remain to be tried, as a stack.
    untried_writes: Vec<usize>,
}

/// Returns a valid order as a list of step indices, or `None` if no valid order exists.
pub(super) fn find_order(
    constraints: &Constraints<'_>,
    budget: &mut SearchBudget,
) -> Result<Option<Vec<usize>>, Exhausted> {
    let mut prefix = Prefix::new(constraints);
    let mut dead_ends: BTreeSet<Vec<u64>> = BTreeSet::new();
    let mut choice_points: Vec<ChoicePoint> = Vec::new();
    loop {
        // A read of the current value changes nothing, so it can always be placed at once.
        while let Some(read) = prefix.next_read() {
            budget.spend(prefix.ready.len())?;
            prefix.push(read);
        }
        if prefix.unplaced_required == 0 {
            return Ok(Some(prefix.order.into_iter().map(|(index, _)| index).collect()));
        }
        budget.spend(1 + prefix.ready.len() + prefix.state.len() / 16)?;
        if !dead_ends.contains(&prefix.state) {
            choice_points.push(ChoicePoint {
                prefix_length: prefix.order.len(),
                untried_writes: prefix.next_steps(true).rev().collect(),
            });
        }
        // Place the next untried write. If the latest choice point has none left, backtrack to the one before it.
        loop {
            let Some(choice_point) = choice_points.last_mut() else { return Ok(None) };
            while prefix.order.len() > choice_point.prefix_length {
                prefix.pop();
            }
            if let Some(write) = choice_point.untried_writes.pop() {
                prefix.push(write);
                break;
            }
            budget.spend_memory(prefix.state.len())?;
            dead_ends.insert(prefix.state.clone());
            choice_points.pop();
        }
    }
}

impl<'search> Prefix<'search> {
    fn new(constraints: &'search Constraints<'search>) -> Self {
        let steps = &constraints.problem.steps;
        let key_count = steps.iter().map(|step| step.key + 1).max().unwrap_or_default();
        let value_count = steps
            .iter()
            .filter_map(|step| step.reads.max(step.writes))
            .fold(key_count, |count, value| count.max(value + 1));
        let values_offset = steps.len().div_ceil(64);
        let mut prefix = Self {
            constraints,
            order: Vec::new(),
            // No step is placed yet, and the initial value of key `k` has the number `k`.
            state: std::iter::repeat_n(0, values_offset).chain(0..key_count as u64).collect(),
            values_offset,
            unplaced_predecessors: constraints.count_predecessors(),
            ready: BTreeSet::new(),
            unplaced_reads: vec![0; value_count],
            unplaced_writes: vec![0; value_count],
            unplaced_required: 0,
        };
        for index in 0..steps.len() {
            prefix.adjust_counts(index, 1);
            if prefix.unplaced_predecessors[index] == 0 {
                prefix.ready.insert(prefix.ready_entry(index));
            }
        }
        prefix
    }

    fn ready_entry(&self, index: usize) -> (u32, usize) {
        (self.constraints.problem.steps[index].returned, index)
    }

    fn next_read(&self) -> Option<usize> {
        self.next_steps(false).next()
    }

    /// Lists the steps that can be placed next: the steps that write if `wants_writes` is set, and otherwise the
    /// steps that only read.
    fn next_steps(&self, wants_writes: bool) -> impl DoubleEndedIterator<Item = usize> {
        self.ready.iter().map(|(_, index)| *index).filter(move |&index| {
            let step = &self.constraints.problem.steps[index];
            let value = self.state[self.values_offset + step.key] as usize;
            let is_checked_read = self.constraints.is_checked_read(index);
            if step.writes.is_some() != wants_writes
                || (is_checked_read && step.reads != Some(value))
            {
                return false;
            }
            // A write must not overwrite a value that an unplaced read still needs, unless another write can restore
            // the value. A compare-and-set's own read of that value does not count.
            let own_read_count = u32::from(is_checked_read && self.constraints.is_required[index]);
            !wants_writes
                || self.unplaced_reads[value] == own_read_count
                || self.unplaced_writes[value] > 0
        })
    }

    /// Updates the counts of unplaced steps. `change` is -1 when the step is placed, and 1 when it becomes unplaced.
    fn adjust_counts(&mut self, index: usize, change: i32) {
        let step = &self.constraints.problem.steps[index];
        if let Some(value) = step.writes {
            self.unplaced_writes[value] = self.unplaced_writes[value].wrapping_add_signed(change);
        }
        if self.constraints.is_required[index] {
            self.unplaced_required = self.unplaced_required.wrapping_add_signed(change as isize);
            if let Some(value) = step.reads
                && self.constraints.is_checked_read(index)
            {
                self.unplaced_reads[value] = self.unplaced_reads[value].wrapping_add_signed(change);
            }
        }
    }

    /// Places a step at the end of the order.
    fn push(&mut self, index: usize) {
        let step = &self.constraints.problem.steps[index];
        let value = &mut self.state[self.values_offset + step.key];
        self.order.push((index, *value as usize));
        *value = step.writes.map_or(*value, |written| written as u64);
        self.state[index / 64] ^= 1 << (index % 64);
        self.adjust_counts(index, -1);
        self.ready.remove(&self.ready_entry(index));
        for &(successor, _) in &self.constraints.successors[index] {
            self.unplaced_predecessors[successor] -= 1;
            if self.unplaced_predecessors[successor] == 0 {
                self.ready.insert(self.ready_entry(successor));
            }
        }
    }

    /// Removes the last step from the order, which undoes `push`.
    fn pop(&mut self) {
        let Some((index, previous_value)) = self.order.pop() else {
            unreachable!("`pop` is called only when the order is not empty")
        };
        self.state[self.values_offset + self.constraints.problem.steps[index].key] =
            previous_value as u64;
        self.state[index / 64] ^= 1 << (index % 64);
        self.adjust_counts(index, 1);
        self.ready.insert(self.ready_entry(index));
        for &(successor, _) in &self.constraints.successors[index] {
            self.ready.remove(&self.ready_entry(successor));
            self.unplaced_predecessors[successor] += 1;
        }
    }
}
