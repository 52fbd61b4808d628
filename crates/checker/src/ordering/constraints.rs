//! The ordering constraints that every valid order of a history must satisfy.
//!
//! The first constraints are the order of each process, and that each write comes before the reads of its value. Then
//! two rules are applied until they add nothing new. In the rules, `r` is a read of a write `w`, and `v` is another
//! write of the same key:
//!
//! ```text
//!   v before r   ⇒   v before w          w before v   ⇒   r before v
//! ```
//!
//! A cycle is a contradiction. For one process and unique values, the absence of a cycle also proves that a valid order
//! exists (Bouajjani et al., "On Verifying Causal Consistency", POPL 2017).

use std::collections::{BTreeMap, VecDeque};

use super::problem::{Problem, Source, Step};
use super::{Precedence, Why};
use crate::register::Exhausted;
use crate::register::limits::SearchBudget;

/// A graph whose vertices are the steps of a problem, and whose edges say which step must precede which.
pub(super) struct Constraints<'problem> {
    pub(super) problem: &'problem Problem,
    /// For each step, the write that it read from, if that is known.
    sources: &'problem [Option<Source>],
    /// The process whose reads must be explained, or `None` for all processes.
    process: Option<u64>,
    /// For each step, the steps that must directly follow it, each with the reason.
    pub(super) successors: Vec<Vec<(usize, Why)>>,
    /// For each step, whether a valid order must include it.
    pub(super) is_required: Vec<bool>,
}

/// The transitive closure: for each step, a bit set of all steps that must come after it.
struct Closure {
    /// The length of each step's bit set, in 64-bit words.
    row_length: usize,
    bits: Vec<u64>,
}

impl Closure {
    fn is_before(&self, earlier: usize, later: usize) -> bool {
        self.bits[earlier * self.row_length + later / 64] & (1 << (later % 64)) != 0
    }
}

impl<'problem> Constraints<'problem> {
    pub(super) fn new(
        problem: &'problem Problem,
        sources: &'problem [Option<Source>],
        process: Option<u64>,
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
        Self { problem, sources, process, successors, is_required }
    }

    /// Whether a step is a read or a cas whose value the order must explain.
    pub(super) fn must_explain(&self, index: usize) -> bool {
        let step = &self.problem.steps[index];
        step.reads.is_some() && self.process.is_none_or(|process| process == step.process)
    }

    /// Counts the direct predecessors of each step.
    pub(super) fn count_predecessors(&self) -> Vec<u32> {
        let mut counts = vec![0; self.successors.len()];
        for (later, _) in self.successors.iter().flatten() {
            counts[*later] += 1;
        }
        counts
    }

    /// Applies both rules until they add nothing new. Returns a cycle if the constraints contradict each other.
    pub(super) fn derive_precedences(
        &mut self,
        budget: &mut SearchBudget,
    ) -> Result<Option<Vec<Precedence>>, Exhausted> {
        let mut writes: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (index, step) in self.problem.steps.iter().enumerate() {
            if step.writes.is_some() && self.is_required[index] {
                writes.entry(step.key).or_default().push(index);
            }
        }
        budget.spend_memory(self.successors.len() * self.successors.len().div_ceil(64))?;
        loop {
            let Some(closure) = self.closure(budget)? else {
                return self.shortest_cycle(budget).map(Some);
            };
            // Prefer the first rule, because its cycles are easier for a person to follow.
            if !self.apply_rule(&closure, &writes, true, budget)?
                && !self.apply_rule(&closure, &writes, false, budget)?
            {
                return Ok(None);
            }
        }
    }

    /// Applies the first or the second rule to all reads. Returns whether any precedence was added.
    fn apply_rule(
        &mut self,
        closure: &Closure,
        writes: &BTreeMap<usize, Vec<usize>>,
        is_first_rule: bool,
        budget: &mut SearchBudget,
    ) -> Result<bool, Exhausted> {
        let mut has_added = false;
        for (read, step) in self.problem.steps.iter().enumerate() {
            // If a value was written several times, the read may have found it in a write other than the chosen source.
            let has_one_source = || self.problem.possible_sources(read).nth(1).is_none();
            let source = match self.sources[read] {
                Some(source) if self.must_explain(read) && has_one_source() => source,
                _ => continue,
            };
            let key_writes = writes.get(&step.key).map_or(&[][..], Vec::as_slice);
            budget.spend(key_writes.len() / 4)?;
            // If several writes are already ordered, only the nearest write needs a new edge. The others follow from
            // it.
            let mut last_added: Option<usize> = None;
            for offset in 0..key_writes.len() {
                let other =
                    key_writes[if is_first_rule { key_writes.len() - 1 - offset } else { offset }];
                if other == read || source == Source::Write(other) {
                    continue;
                }
                let (earlier, later, why) = match source {
                    Source::Write(write) if is_first_rule && closure.is_before(other, read) => {
                        (other, write, Why::StillRead(step.id))
                    }
                    Source::Write(write) if !is_first_rule && closure.is_before(write, other) => {
                        (read, other, Why::NotYetReplaced)
                    }
                    Source::Initial if !is_first_rule => (read, other, Why::NotYetReplaced),
                    _ => continue,
                };
                let is_implied = last_added.is_some_and(|last_added| {
                    if is_first_rule {
                        closure.is_before(other, last_added)
                    } else {
                        closure.is_before(last_added, other)
                    }
                });
                if !is_implied && !closure.is_before(earlier, later) {
                    budget.spend_memory(0)?;
                    self.successors[earlier].push((later, why));
                    last_added = Some(other);
                    has_added = true;
                }
            }
        }
        Ok(has_added)
    }

    /// Returns the transitive closure, or `None` if there is a cycle.
    fn closure(&self, budget: &mut SearchBudget) -> Result<Option<Closure>, Exhausted> {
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
        let row_length = order.len().div_ceil(64);
        let mut bits = vec![0_u64; order.len() * row_length];
        for &index in order.iter().rev() {
            budget.spend(1 + self.successors[index].len() * row_length.div_ceil(16))?;
            for &(later, _) in &self.successors[index] {
                bits[index * row_length + later / 64] |= 1 << (later % 64);
                for word in 0..row_length {
                    bits[index * row_length + word] |= bits[later * row_length + word];
                }
            }
        }
        Ok(Some(Closure { row_length, bits }))
    }

    /// Returns a shortest cycle, or an empty list if the problem has too many steps. That loses nothing, because the
    /// caller searches again after shrinking the contradiction to a few steps.
    fn shortest_cycle(&self, budget: &mut SearchBudget) -> Result<Vec<Precedence>, Exhausted> {
        const MAX_STEPS: usize = 200;
        let mut shortest: Vec<Precedence> = Vec::new();
        if self.successors.len() > MAX_STEPS {
            return Ok(shortest);
        }
        for start in 0..self.successors.len() {
            budget.spend(self.successors.len())?;
            let cycle = self.cycle_through(start);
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
