//! The constraints on the order of a history's operations, for checking sequential and causal consistency.
//!
//! The input is a [`Problem`]: a list of steps, each of which is one operation. Steps are identified by their index. An
//! order of the steps is valid if it keeps the order of each process, and each read returns the latest write.
//!
//! At first there are two kinds of constraints: the steps of a process stay in order, and each write comes before the
//! reads of its value. Then two rules are applied until they add nothing new. In the rules, `r` is a read that returned
//! the value of the write `w`, and `v` is another write of the same key.
//!
//! ```text
//!   first rule:    v before r   ⇒   v before w
//!   second rule:   w before v   ⇒   r before v
//! ```
//!
//! If the constraints form a cycle, no valid order exists. The absence of a cycle proves that a valid order exists in
//! one special case: only one process's reads are checked, and no value is written twice (Bouajjani et al., "On
//! Verifying Causal Consistency", POPL 2017).

use std::collections::{BTreeMap, VecDeque};

use super::problem::{Problem, Source, Step};
use super::{Precedence, Why};
use crate::register::Exhausted;
use crate::register::limits::SearchBudget;

/// A graph whose vertices are the steps of a problem, and whose edges say which step must precede which. An edge is
/// reported to the user as a [`Precedence`].
pub(super) struct Constraints<'problem> {
    pub(super) problem: &'problem Problem,
    /// For each step, the write that it read from, if that is known or the caller has guessed it.
    sources: &'problem [Option<Source>],
    /// The process whose reads must return the latest write, or `None` if this applies to all processes.
    checked_process: Option<u64>,
    /// The edges: for each step, the steps that must come after it, each with the reason.
    pub(super) successors: Vec<Vec<(usize, Why)>>,
    /// For each step, whether a valid order must include it. A write of unknown outcome may be left out, unless it is a
    /// read's source.
    pub(super) is_required: Vec<bool>,
}

/// The transitive closure: for each step, a bit set of all steps that must come after it.
struct TransitiveClosure {
    /// The length of each step's bit set, in 64-bit words.
    words_per_step: usize,
    /// The bit sets of all steps, one after the other.
    bits: Vec<u64>,
}

impl TransitiveClosure {
    fn is_before(&self, earlier: usize, later: usize) -> bool {
        self.bits[earlier * self.words_per_step + later / 64] & (1 << (later % 64)) != 0
    }
}

impl<'problem> Constraints<'problem> {
    pub(super) fn new(
        problem: &'problem Problem,
        sources: &'problem [Option<Source>],
        checked_process: Option<u64>,
    ) -> Self {
        let mut successors = vec![Vec::new(); problem.steps.len()];
        let mut is_required: Vec<bool> = problem.steps.iter().map(Step::is_certain).collect();
        for (index, predecessors) in problem.predecessors.iter().enumerate() {
            for earlier in predecessors {
                successors[*earlier].push((index, Why::ProgramOrder));
            }
            if let Some(Source::Write(write)) = sources[index] {
                successors[write].push((index, Why::ReadsFrom));
                is_required[write] = true;
            }
        }
        Self { problem, sources, checked_process, successors, is_required }
    }

    /// Whether this step must read the latest write before it. That is the case if the step is a read or a
    /// compare-and-set, and its process is being checked.
    pub(super) fn is_checked_read(&self, index: usize) -> bool {
        let step = &self.problem.steps[index];
        step.reads.is_some()
            && self.checked_process.is_none_or(|checked_process| checked_process == step.process)
    }

    /// Counts the direct predecessors of each step.
    pub(super) fn count_predecessors(&self) -> Vec<u32> {
        let mut counts = vec![0; self.successors.len()];
        for (later, _) in self.successors.iter().flatten() {
            counts[*later] += 1;
        }
        counts
    }

    /// Applies both rules until they add nothing new. Returns `None` if there is no cycle, and otherwise the result of
    /// `shortest_cycle`. Fails if the budget of time or memory runs out.
    pub(super) fn derive_precedences(
        &mut self,
        budget: &mut SearchBudget,
    ) -> Result<Option<Vec<Precedence>>, Exhausted> {
        let mut writes_by_key: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (index, step) in self.problem.steps.iter().enumerate() {
            if step.writes.is_some() && self.is_required[index] {
                writes_by_key.entry(step.key).or_default().push(index);
            }
        }
        // Charge for the transitive closure, which has one bit for each pair of steps.
        budget.spend_memory(self.successors.len() * self.successors.len().div_ceil(64))?;
        loop {
            let Some(closure) = self.transitive_closure(budget)? else {
                return self.shortest_cycle(budget).map(Some);
            };
            // Prefer the first rule, because its cycles are easier for a person to follow.
            if !self.apply_rule(&closure, &writes_by_key, true, budget)?
                && !self.apply_rule(&closure, &writes_by_key, false, budget)?
            {
                return Ok(None);
            }
        }
    }

    /// Applies the first or the second rule to all reads. Returns whether any edge was added.
    fn apply_rule(
        &mut self,
        closure: &TransitiveClosure,
        writes_by_key: &BTreeMap<usize, Vec<usize>>,
        is_first_rule: bool,
        budget: &mut SearchBudget,
    ) -> Result<bool, Exhausted> {
        let mut has_added_edge = false;
        for (read, step) in self.problem.steps.iter().enumerate() {
            // If a value was written several times, `sources[read]` is only a guess, so the rules skip that read.
            let has_one_source = || self.problem.possible_sources(read).nth(1).is_none();
            let source = match self.sources[read] {
                Some(source) if self.is_checked_read(read) && has_one_source() => source,
                _ => continue,
            };
            let key_writes = writes_by_key.get(&step.key).map_or(&[][..], Vec::as_slice);
            // The checks below are cheap, so four of them count as one unit of the budget.
            budget.spend(key_writes.len() / 4)?;
            // Visit the writes backwards for the first rule, and forwards for the second. In that order, an edge that
            // was just added often implies the next edge. For example, if `v1` is before `v2`, the edge "`v2` before
            // `w`" makes "`v1` before `w`" unnecessary.
            let mut write_of_last_edge: Option<usize> = None;
            for offset in 0..key_writes.len() {
                let other_write =
                    key_writes[if is_first_rule { key_writes.len() - 1 - offset } else { offset }];
                if other_write == read || source == Source::Write(other_write) {
                    continue;
                }
                let (earlier, later, why) = match source {
                    Source::Write(write)
                        if is_first_rule && closure.is_before(other_write, read) =>
                    {
                        (other_write, write, Why::StillRead(step.id))
                    }
                    Source::Write(write)
                        if !is_first_rule && closure.is_before(write, other_write) =>
                    {
                        (read, other_write, Why::NotYetReplaced)
                    }
                    Source::Initial if !is_first_rule => (read, other_write, Why::NotYetReplaced),
                    _ => continue,
                };
                let is_implied = write_of_last_edge.is_some_and(|write_of_last_edge| {
                    if is_first_rule {
                        closure.is_before(other_write, write_of_last_edge)
                    } else {
                        closure.is_before(write_of_last_edge, other_write)
                    }
                });
                if !is_implied && !closure.is_before(earlier, later) {
                    // Charge for the new edge. The argument is 0 because `spend_memory` adds a fixed overhead to each
                    // charge, and that overhead covers an edge.
                    budget.spend_memory(0)?;
                    self.successors[earlier].push((later, why));
                    write_of_last_edge = Some(other_write);
                    has_added_edge = true;
                }
            }
        }
        Ok(has_added_edge)
    }

    /// Returns the transitive closure, or `None` if there is a cycle.
    fn transitive_closure(
        &self,
        budget: &mut SearchBudget,
    ) -> Result<Option<TransitiveClosure>, Exhausted> {
        // Sort the steps topologically with Kahn's algorithm. Steps on a cycle never enter `order`.
        let mut unvisited_predecessors = self.count_predecessors();
        let mut order: Vec<usize> = (0..unvisited_predecessors.len())
            .filter(|index| unvisited_predecessors[*index] == 0)
            .collect();
        let mut next = 0;
        while let Some(&index) = order.get(next) {
            next += 1;
            for (later, _) in &self.successors[index] {
                unvisited_predecessors[*later] -= 1;
                if unvisited_predecessors[*later] == 0 {
                    order.push(*later);
                }
            }
        }
        if order.len() < unvisited_predecessors.len() {
            return Ok(None);
        }
        let words_per_step = order.len().div_ceil(64);
        let mut bits = vec![0_u64; order.len() * words_per_step];
        // Go backwards, so that the bit set of each successor is complete before it is merged.
        for &index in order.iter().rev() {
            budget.spend(1 + self.successors[index].len() * words_per_step.div_ceil(16))?;
            for &(later, _) in &self.successors[index] {
                bits[index * words_per_step + later / 64] |= 1 << (later % 64);
                for word in 0..words_per_step {
                    bits[index * words_per_step + word] |= bits[later * words_per_step + word];
                }
            }
        }
        Ok(Some(TransitiveClosure { words_per_step, bits }))
    }

    /// Returns a shortest cycle, or an empty list if the problem has more than `MAX_STEPS` steps. Even for such a large
    /// problem, the user gets a cycle in the end: `ordering::check` shrinks the contradiction to a few steps, and then
    /// checks those steps again.
    fn shortest_cycle(&self, budget: &mut SearchBudget) -> Result<Vec<Precedence>, Exhausted> {
        const MAX_STEPS: usize = 200;
        let mut shortest: Vec<Precedence> = Vec::new();
        if self.successors.len() > MAX_STEPS {
            return Ok(shortest);
        }
        for start in 0..self.successors.len() {
            budget.spend(self.successors.len())?;
            let cycle = self.cycle_through(start);
            // An empty `cycle` means that none was found, so it must not count as shorter.
            if shortest.is_empty() || (1..shortest.len()).contains(&cycle.len()) {
                shortest = cycle;
            }
        }
        Ok(shortest)
    }

    /// Finds a shortest cycle through a step by breadth-first search. Returns an empty list if there is no cycle.
    fn cycle_through(&self, start: usize) -> Vec<Precedence> {
        let mut reached_from: Vec<Option<(usize, Why)>> = vec![None; self.successors.len()];
        let mut queue = VecDeque::from([start]);
        while let Some(index) = queue.pop_front() {
            for &(later, why) in &self.successors[index] {
                if reached_from[later].is_none() {
                    reached_from[later] = Some((index, why));
                    queue.push_back(later);
                }
            }
        }
        // Walk backwards from `start`. `take` clears each link, so the walk stops when it is back at `start`.
        let mut cycle = Vec::new();
        let mut later = start;
        while let Some((earlier, why)) = reached_from[later].take() {
            let steps = &self.problem.steps;
            cycle.insert(0, Precedence { earlier: steps[earlier].id, later: steps[later].id, why });
            later = earlier;
        }
        cycle
    }
}
