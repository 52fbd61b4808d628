//! The general linearizability checker for a register: a search for an order of the operations that explains every
//! result (Wing and Gong, "Testing and Verifying Concurrent Objects", 1993). The search remembers visited states (Lowe,
//! "Testing for Linearizability", 2017, section 4).
//!
//! An *update* is a write or a compare-and-set. A read or a compare-and-set *observes* the value that it finds. An
//! operation is *certain* if it is known to have taken effect. To *take* an operation is to append it to the order.
//!
//! The invocations and returns of the remaining operations form a doubly linked list, in order of time. An operation
//! may come next if its invocation is before the first return in the list. Taking an operation removes it from the
//! list, and backtracking puts it back. Four rules prune the search without losing any linearization:
//!
//! - A read of the current value is taken as soon as it may come next, because it changes nothing.
//! - An update of unknown outcome is taken only if the next operation observes its value. Otherwise the update might as
//!   well never take effect.
//! - If several updates with the same effect may come next, only the update that returns first is tried, because such
//!   updates can be swapped. For example, if ten overlapping operations all write the value 1, it matters only how many
//!   of them are taken, and not which.
//! - Two paths that reach the same set of taken operations and the same value are equivalent, so only the first path is
//!   followed.
//!
//! Three more rules look ahead, at the remaining operations that observe or write each value:
//!
//! - The current value is not overwritten if a remaining operation observes it, and no update could restore the value
//!   before that operation returns. If every value is written once, this rule leaves almost no choice. If there are few
//!   values, it reveals a stale read before the search has tried every order of the overlapping operations.
//! - If no remaining operation observes the current value, a write of another unobserved value is taken at once.
//! - Two states count as equal if they differ only in the current value, and no remaining operation observes either
//!   value.

use std::collections::{BTreeMap, BTreeSet};

use ringside_sorted::{SortedSet, sort_by};

use super::limits::{Exhausted, SearchBudget};
use super::problem::{Effect, INITIAL, RegisterOp, ValueId};
use super::remaining::Remaining;

#[derive(Debug)]
pub(super) enum SearchOutcome {
    /// There is an order that explains all results.
    Explained,
    /// No order explains all results.
    DeadEnd(DeadEnd),
    /// The search reached a limit.
    Exhausted(Exhausted),
}

/// The furthest point that a failed search reached.
#[derive(Debug, Default)]
pub(super) struct DeadEnd {
    /// The position, among all events of the history, of the return that no order could get past.
    pub(super) position: u32,
    /// The order that got furthest. It is recorded only for histories short enough for a person to read.
    pub(super) order: Vec<RegisterOp>,
}

/// The maximum number of operations for which the furthest order is recorded.
const MAX_RECORDED_OPS: usize = 64;

/// Searches for an order that explains all results.
pub(super) fn search(ops: &[RegisterOp], budget: &mut SearchBudget) -> SearchOutcome {
    search_with(ops, true, budget)
}

/// Searches without looking ahead, to find the order that gets furthest before an operation fails. With lookahead, the
/// search would abandon that order early. Searching without lookahead is slow, so use this only for short histories.
pub(super) fn search_furthest(ops: &[RegisterOp], budget: &mut SearchBudget) -> SearchOutcome {
    search_with(ops, false, budget)
}

fn search_with(ops: &[RegisterOp], looks_ahead: bool, budget: &mut SearchBudget) -> SearchOutcome {
    let observed_values =
        SortedSet::from_unsorted(ops.iter().filter_map(|op| op.effect.observed()));
    // Any previous search has ended, so this search can use the whole memory limit.
    budget.release_memory();
    let is_read_or_observed =
        |op: &RegisterOp| op.effect.written().is_none_or(|value| observed_values.contains(&value));
    // Leave out the updates of unknown outcome whose values nobody observes.
    let ops: Vec<RegisterOp> =
        ops.iter().filter(|op| op.is_certain() || is_read_or_observed(op)).copied().collect();
    Search::new(&ops, looks_ahead).run(budget)
}

/// The sentinel entry that marks both ends of the linked list. The invocation of operation `i` is entry `2 * i + 1`,
/// and its return is entry `2 * i + 2`. So an odd entry is an invocation, and belongs to operation `entry / 2`.
const HEAD: usize = 0;

const fn invocation_entry(op_index: usize) -> usize {
    2 * op_index + 1
}

const fn return_entry(op_index: usize) -> usize {
    2 * op_index + 2
}

/// A choice of the next update, with the state to restore when it is undone.
struct Choice {
    op_index: usize,
    /// The register's value before the update.
    previous_value: ValueId,
    /// The value of `Search::needs_observer` before the update.
    previous_needs_observer: bool,
    /// The number of operations that were taken before the update.
    taken_count: usize,
}

/// The update that returns first, among the updates that may come next and have one particular effect.
#[derive(Clone, Copy, Default)]
struct EarliestUpdate {
    /// The value of `Search::round` when this record was set. A record from an earlier round is out of date.
    round: u64,
    op_index: usize,
}

struct Search<'ops> {
    ops: &'ops [RegisterOp],
    looks_ahead: bool,
    /// The operations that are not taken yet.
    remaining: Remaining<'ops>,
    /// For each entry of the linked list, the next entry.
    next: Vec<usize>,
    previous: Vec<usize>,
    /// For each operation, a number that identifies its effect, such as "write 1".
    effect_ids: Vec<usize>,
    /// For each effect ID, the update that returns first among the updates that may come next.
    earliest_by_effect: Vec<EarliestUpdate>,
    /// How many times `begin_choice` has been called. Increasing it invalidates all of `earliest_by_effect`.
    round: u64,
    /// For each operation, its index in `taken_certain` or in `taken_uncertain`.
    bit_index: Vec<usize>,
    /// A bit set of the taken operations that certainly took effect.
    taken_certain: Vec<u64>,
    /// The number of leading words of `taken_certain` in which every bit is set.
    full_word_count: usize,
    /// A bit set of the taken operations whose outcome is unknown.
    taken_uncertain: Vec<u64>,
    /// The taken operations, in order.
    taken: Vec<usize>,
    /// The number of operations that certainly took effect.
    certain_count: usize,
    /// The number of certain operations that are not taken yet.
    remaining_certain_count: usize,
    /// The register's current value.
    value: ValueId,
    /// Whether an update of unknown outcome wrote the current value, and no operation has observed the value yet.
    needs_observer: bool,
    visited_states: BTreeSet<Box<[u64]>>,
    furthest: DeadEnd,
}

impl<'ops> Search<'ops> {
    fn new(ops: &'ops [RegisterOp], looks_ahead: bool) -> Self {
        let mut events: Vec<(u32, usize)> = Vec::with_capacity(2 * ops.len());
        let mut certain_count: usize = 0;
        let mut uncertain_count: usize = 0;
        let mut bit_index = Vec::with_capacity(ops.len());
        let mut id_by_effect = BTreeMap::new();
        let mut effect_ids = Vec::with_capacity(ops.len());
        for (index, op) in ops.iter().enumerate() {
            events.push((op.invoked, invocation_entry(index)));
            if op.is_certain() {
                events.push((op.returned, return_entry(index)));
            }
            let next_id = id_by_effect.len();
            effect_ids.push(*id_by_effect.entry(op.effect).or_insert(next_id));
            let count = if op.is_certain() { &mut certain_count } else { &mut uncertain_count };
            bit_index.push(*count);
            *count += 1;
        }
        sort_by(&mut events, Ord::cmp);
        let mut next = vec![HEAD; 2 * ops.len() + 1];
        let mut previous = vec![HEAD; 2 * ops.len() + 1];
        let mut last = HEAD;
        for (_, entry) in events {
            next[last] = entry;
            previous[entry] = last;
            last = entry;
        }
        Self {
            ops,
            looks_ahead,
            remaining: Remaining::new(ops),
            next,
            previous,
            effect_ids,
            earliest_by_effect: vec![EarliestUpdate::default(); id_by_effect.len()],
            round: 0,
            bit_index,
            taken_certain: vec![0; certain_count.div_ceil(64)],
            full_word_count: 0,
            taken_uncertain: vec![0; uncertain_count.div_ceil(64)],
            taken: Vec::new(),
            certain_count,
            remaining_certain_count: certain_count,
            value: INITIAL,
            needs_observer: false,
            visited_states: BTreeSet::new(),
            furthest: DeadEnd::default(),
        }
    }

    fn run(mut self, budget: &mut SearchBudget) -> SearchOutcome {
        let mut choices: Vec<Choice> = Vec::new();
        if let Err(exhausted) = self.take_forced_ops(budget) {
            return SearchOutcome::Exhausted(exhausted);
        }
        let mut entry = self.begin_choice();
        while self.remaining_certain_count > 0 {
            if let Err(exhausted) = budget.step() {
                return SearchOutcome::Exhausted(exhausted);
            }
            // At an invocation, try to take its operation next.
            if entry != HEAD && entry % 2 == 1 {
                let op_index = entry / 2;
                if !self.is_worth_trying(op_index) {
                    entry = self.next[entry];
                    continue;
                }
                match self.choose(op_index, budget) {
                    Ok((choice, true)) => {
                        choices.push(choice);
                        entry = self.begin_choice();
                    }
                    Ok((choice, false)) => {
                        self.undo(&choice);
                        entry = self.next[entry];
                    }
                    Err(exhausted) => return SearchOutcome::Exhausted(exhausted),
                }
                continue;
            }
            // The scan has reached a return, so no other operation may come next. Undo the last choice, and continue
            // the scan after the invocation of the undone operation.
            self.record_dead_end(entry);
            let Some(choice) = choices.pop() else { return SearchOutcome::DeadEnd(self.furthest) };
            self.undo(&choice);
            self.begin_choice();
            entry = self.next[invocation_entry(choice.op_index)];
        }
        SearchOutcome::Explained
    }

    /// Prepares to choose the next update, by filling `earliest_by_effect`. Returns the first entry of the list, where
    /// the scan for candidates starts.
    fn begin_choice(&mut self) -> usize {
        self.round += 1;
        let mut entry = self.next[HEAD];
        while entry != HEAD && entry % 2 == 1 {
            let op_index = entry / 2;
            let earliest = &mut self.earliest_by_effect[self.effect_ids[op_index]];
            // All updates of unknown outcome have the same `returned`. On such a tie, the update that was invoked first
            // stays, because the scan meets it first and the comparison is strict.
            if earliest.round < self.round
                || self.ops[op_index].returned < self.ops[earliest.op_index].returned
            {
                *earliest = EarliestUpdate { round: self.round, op_index };
            }
            entry = self.next[entry];
        }
        self.next[HEAD]
    }

    /// Whether the pruning rules allow this operation as the next choice. A read is never a choice, because
    /// `take_forced_ops` takes the reads.
    fn is_worth_trying(&self, op_index: usize) -> bool {
        let fits_current_value = match self.ops[op_index].effect {
            Effect::Read(_) => false,
            Effect::Write(_) => !self.needs_observer,
            Effect::Cas(from, _) => from == self.value,
        };
        fits_current_value
            && self.earliest_by_effect[self.effect_ids[op_index]].op_index == op_index
            && (!self.looks_ahead || self.passes_lookahead(op_index))
    }

    /// Whether the lookahead allows this update. The update must not overwrite a value that a remaining operation still
    /// needs. If the update's outcome is unknown, a remaining operation must also observe the written value.
    fn passes_lookahead(&self, op_index: usize) -> bool {
        let Some(written) = self.ops[op_index].effect.written() else { return true };
        (written == self.value || self.remaining.may_overwrite(self.value, op_index))
            && (self.ops[op_index].is_certain() || self.remaining.is_observed(written))
    }

    /// Whether an operation is a certain write that replaces one unobserved value with another unobserved value.
    fn is_unobserved_write(&self, op: RegisterOp) -> bool {
        let is_unobserved = |value: ValueId| !self.remaining.is_observed(value);
        match op.effect {
            Effect::Write(value) => {
                op.is_certain() && is_unobserved(value) && is_unobserved(self.value)
            }
            Effect::Read(_) | Effect::Cas(..) => false,
        }
    }

    /// Takes an update, and then all operations that need no choice. Also returns whether the resulting state is new.
    fn choose(
        &mut self,
        op_index: usize,
        budget: &mut SearchBudget,
    ) -> Result<(Choice, bool), Exhausted> {
        let choice = Choice {
            op_index,
            previous_value: self.value,
            previous_needs_observer: self.needs_observer,
            taken_count: self.taken.len(),
        };
        self.take(op_index);
        self.value = self.ops[op_index].effect.written().unwrap_or(self.value);
        self.needs_observer = !self.ops[op_index].is_certain();
        self.take_forced_ops(budget)?;
        let state = self.packed_state();
        let word_count = state.len();
        let is_new = self.visited_states.insert(state);
        if is_new {
            budget.spend_memory(word_count)?;
        }
        Ok((choice, is_new))
    }

    /// Takes the operations that need no choice: reads of the current value, and writes that no operation observes.
    fn take_forced_ops(&mut self, budget: &mut SearchBudget) -> Result<(), Exhausted> {
        loop {
            let taken_before = self.taken.len();
            self.take_forced_ops_once(budget)?;
            // Repeat, because a read that was just taken may have been the last observer of the current value.
            if !self.looks_ahead || self.taken.len() == taken_before {
                return Ok(());
            }
        }
    }

    fn take_forced_ops_once(&mut self, budget: &mut SearchBudget) -> Result<(), Exhausted> {
        let mut entry = self.next[HEAD];
        while entry != HEAD && entry % 2 == 1 {
            budget.step()?;
            let op = self.ops[entry / 2];
            if op.effect == Effect::Read(self.value) {
                self.take(entry / 2);
                self.needs_observer = false;
            } else if self.looks_ahead && self.is_unobserved_write(op) {
                self.take(entry / 2);
                self.value = op.effect.written().unwrap_or(self.value);
            }
            // A removed entry still links to its old successor. That successor may be the return of the operation that
            // was just taken, so skip the entries of taken operations.
            entry = self.next[entry];
            while entry != HEAD && self.remaining.is_taken((entry - 1) / 2) {
                entry = self.next[entry];
            }
        }
        Ok(())
    }

    fn take(&mut self, op_index: usize) {
        self.unlink(invocation_entry(op_index));
        self.remaining.take(op_index);
        self.taken.push(op_index);
        let word = self.bit_index[op_index] / 64;
        let mask = 1 << (self.bit_index[op_index] % 64);
        if self.ops[op_index].is_certain() {
            self.unlink(return_entry(op_index));
            self.remaining_certain_count -= 1;
            self.taken_certain[word] |= mask;
            while self.taken_certain.get(self.full_word_count) == Some(&u64::MAX) {
                self.full_word_count += 1;
            }
        } else {
            self.taken_uncertain[word] |= mask;
        }
    }

    /// Undoes a choice. The operations are put back in reverse order, which restores the links of the list.
    fn undo(&mut self, choice: &Choice) {
        while self.taken.len() > choice.taken_count {
            let Some(op_index) = self.taken.pop() else { break };
            let word = self.bit_index[op_index] / 64;
            let mask = 1 << (self.bit_index[op_index] % 64);
            if self.ops[op_index].is_certain() {
                self.relink(return_entry(op_index));
                self.remaining_certain_count += 1;
                self.taken_certain[word] &= !mask;
                self.full_word_count = self.full_word_count.min(word);
            } else {
                self.taken_uncertain[word] &= !mask;
            }
            self.relink(invocation_entry(op_index));
            self.remaining.put_back(op_index);
        }
        (self.value, self.needs_observer) = (choice.previous_value, choice.previous_needs_observer);
    }

    fn unlink(&mut self, entry: usize) {
        let previous = self.previous[entry];
        let next = self.next[entry];
        self.next[previous] = next;
        self.previous[next] = previous;
    }

    fn relink(&mut self, entry: usize) {
        let previous = self.previous[entry];
        let next = self.next[entry];
        self.next[previous] = entry;
        self.previous[next] = entry;
    }

    /// Packs the state that the rest of the search depends on: the taken operations, and the current value if a
    /// remaining operation observes it.
    ///
    /// `taken_certain` begins with words that are all ones, and ends with words that are all zeros. Only the words in
    /// between are stored, so that the state stays small even for a long history.
    fn packed_state(&self) -> Box<[u64]> {
        let taken_certain_count = self.certain_count - self.remaining_certain_count;
        let mut ones_so_far = self.full_word_count * 64;
        let middle_words = self.taken_certain[self.full_word_count..].iter().take_while(|word| {
            let is_needed = ones_so_far < taken_certain_count;
            ones_so_far += word.count_ones() as usize;
            is_needed
        });
        let middle_words: Vec<u64> = middle_words.copied().collect();
        let is_unobserved = self.looks_ahead && !self.remaining.is_observed(self.value);
        // `u64::MAX` stands for any unobserved value. Otherwise the lowest bit holds `needs_observer`.
        let packed_value = if is_unobserved {
            u64::MAX
        } else {
            u64::from(self.value) << 1 | u64::from(self.needs_observer)
        };
        let header = [packed_value, self.full_word_count as u64];
        header.into_iter().chain(self.taken_uncertain.iter().copied()).chain(middle_words).collect()
    }

    /// Records the current order if it got further than any earlier order. `entry` is the return that blocks it.
    fn record_dead_end(&mut self, entry: usize) {
        let Some(op) = entry.checked_sub(1).map(|index| self.ops[index / 2]) else { return };
        if op.returned > self.furthest.position {
            self.furthest.position = op.returned;
            if self.ops.len() <= MAX_RECORDED_OPS {
                self.furthest.order =
                    self.taken.iter().map(|&op_index| self.ops[op_index]).collect();
            }
        }
    }
}
