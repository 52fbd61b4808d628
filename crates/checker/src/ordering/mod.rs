//! Checks a history, the log of the clients' operations, for sequential or causal consistency. Both models keep the
//! order of operations within each client process, and ignore real time.
//!
//! - A history is *sequentially consistent* if one order of all operations keeps the order of each process and lets
//!   every read return the latest write (Lamport, "How to Make a Multiprocessor Computer That Correctly Executes
//!   Multiprocess Programs", 1979).
//! - It is *causally consistent* if each process has such an order of its own, which covers that process's reads and
//!   all writes. The order must also put every write after the writes that its writer had read (Ahamad et al., "Causal
//!   Memory", 1995).
//!
//! Both checks are NP-complete in general, so the search has limits. An order may include or omit a write whose outcome
//! is unknown. An order in which each read returns the latest write is said to *explain* the reads.
//!
//! ```
//! use ringside_checker::ordering::{Model, OrderingVerdict, check};
//! use ringside_checker::register::SearchLimits;
//! use ringside_checker::{Call, History};
//!
//! // Each process writes one key, and then misses the other's write.
//! let mut history = History::new();
//! for (process, own, other) in [(1, "x", "y"), (2, "y", "x")] {
//!     let write = history.invoke(process, own, Call::Write(1));
//!     history.ok(write);
//!     let read = history.invoke(process, other, Call::Read(None));
//!     history.ok_read(read, 0);
//! }
//! let verdict = |model| check(&history, &0, model, SearchLimits::default());
//! assert!(matches!(verdict(Model::Sequential), OrderingVerdict::Contradicted(_)));
//! assert!(matches!(verdict(Model::Causal), OrderingVerdict::Explained(_)));
//! ```

mod causal;
mod constraints;
mod problem;
mod search;

use crate::register::limits::SearchBudget;
use crate::register::{Exhausted, SearchLimits};
use crate::shrink::shrink;
use crate::{Call, History, OperationId};
use constraints::Constraints;
use problem::{Problem, Source};

/// A consistency model that ignores real time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Model {
    /// Sequential consistency.
    Sequential,
    /// Causal consistency, which Ahamad et al. call causal memory.
    Causal,
}

/// The result of checking a history against a [`Model`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OrderingVerdict {
    /// These orders explain all reads. Sequential consistency has one order; causal consistency has one order for each
    /// process that reads.
    Explained(Vec<Explanation>),
    /// No order explains the reads.
    Contradicted(OrderingContradiction),
    /// The search reached a limit before it could decide.
    Unknown(Exhausted),
    /// This operation is a compare-and-set, but causal consistency is defined only for reads and writes.
    Unsupported(OperationId),
}

/// An order in which each read returns the latest write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The process whose reads the order explains, or `None` for all processes.
    pub process: Option<u64>,
    /// The operations, in an order that explains the reads.
    pub order: Vec<OperationId>,
}

/// Operations that no order explains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderingContradiction {
    /// The IDs of the operations.
    pub operations: Vec<OperationId>,
    /// Whether removing any one operation resolves the contradiction. Removing a write also removes the reads of its
    /// value. The flag is `false` if a search limit was reached while the checker looked for operations to remove.
    pub is_minimal: bool,
    /// The reason why no order exists.
    pub cause: Cause,
}

/// The reason for a contradiction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// This read returns a value that nobody wrote.
    Unwritten(OperationId),
    /// Each of these operations must come before the next, and the last before the first.
    Cycle(Vec<Precedence>),
    /// No order exists, but no short cycle shows why.
    NoOrder,
}

/// The fact that one operation must come before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Precedence {
    /// The operation that comes first.
    pub earlier: OperationId,
    /// The operation that comes later.
    pub later: OperationId,
    /// The reason why `earlier` must come before `later`.
    pub why: Why,
}

/// The reason for a [`Precedence`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Why {
    /// The same process performed both operations, in this order.
    ProgramOrder,
    /// The later operation returns the value that the earlier operation wrote.
    ReadsFrom,
    /// Both operations are writes, and the value of `later` is still read after `earlier`: the read with this ID comes
    /// after `earlier`, but returns the value of `later`. So `later` must have overwritten `earlier`.
    StillRead(OperationId),
    /// `earlier` is a read, and `later` is a write that replaces the value that `earlier` returned. The value was not
    /// yet replaced when it was read, so the read must come first.
    NotYetReplaced,
}

/// Decides whether a history is consistent under a model. `initial` is the initial value of every register.
pub fn check<K: Ord, V: Ord>(
    history: &History<K, V>,
    initial: &V,
    model: Model,
    limits: SearchLimits,
) -> OrderingVerdict {
    // The `steps` of a `Problem` are the operations that may have taken effect.
    let problem = Problem::from_history(history, initial);
    let is_cas = |id: &OperationId| {
        history.get(*id).is_some_and(|operation| matches!(operation.call, Call::Cas { .. }))
    };
    if model == Model::Causal
        && let Some(cas) = problem.steps.iter().map(|step| step.id).find(is_cas)
    {
        return OrderingVerdict::Unsupported(cas);
    }
    let mut cause = match decide(&problem, model, &mut SearchBudget::new(limits)) {
        Ok(Ok(explanations)) => return OrderingVerdict::Explained(explanations),
        Ok(Err(cause)) => cause,
        Err(exhausted) => return OrderingVerdict::Unknown(exhausted),
    };
    // Shrink the contradiction: remove steps for as long as the remaining steps still contradict each other.
    let mut budget = SearchBudget::new(limits);
    let mut is_minimal = true;
    let minimal_steps = shrink(&problem.steps, problem::remove_with_readers, |steps| {
        let search_result = budget
            .spend(steps.len())
            .and_then(|()| decide(&Problem::new(steps.to_vec()), model, &mut budget));
        is_minimal &= search_result.is_ok();
        matches!(search_result, Ok(Err(_)))
    });
    let operations = minimal_steps.iter().map(|step| step.id).collect();
    // Check the remaining steps once more, to get a cause that mentions only those steps.
    match decide(&Problem::new(minimal_steps), model, &mut SearchBudget::new(limits)) {
        Ok(Err(minimal_cause)) => cause = minimal_cause,
        _ => debug_assert!(
            false,
            "these operations were found to contradict each other within the limits: {cause:?}"
        ),
    }
    OrderingVerdict::Contradicted(OrderingContradiction { operations, is_minimal, cause })
}

/// Finds an order of the operations that explains the reads and keeps real time, to illustrate a history that
/// [`register::check`](crate::register::check) calls linearizable. Returns `None` if there is no such order, or if the
/// search reaches a limit.
pub fn linearization<K: Ord, V: Ord>(
    history: &History<K, V>,
    initial: &V,
    limits: SearchLimits,
) -> Option<Vec<OperationId>> {
    // The operations of one process keep their order in real time, so give all operations to one process.
    let mut steps = Problem::from_history(history, initial).steps;
    for step in &mut steps {
        step.process = 0;
    }
    let found = decide(&Problem::new(steps), Model::Sequential, &mut SearchBudget::new(limits));
    Some(found.ok()?.ok()?.pop()?.order)
}

/// The result of a search. The outer error is a limit that was reached; the inner error is a contradiction.
type SearchResult<T> = Result<Result<T, Cause>, Exhausted>;

/// Returns the orders that explain all reads under `model`, or the reason why there are none.
fn decide(
    problem: &Problem,
    model: Model,
    budget: &mut SearchBudget,
) -> SearchResult<Vec<Explanation>> {
    if let Some(read) = problem.unwritten_read() {
        return Ok(Err(Cause::Unwritten(read)));
    }
    // For each read, the write that it must have read from, if only one write is possible.
    let sources = problem.certain_sources();
    match model {
        Model::Sequential => {
            Ok(find_explanation(problem, &sources, None, budget)?
                .map(|explanation| vec![explanation]))
        }
        Model::Causal => causal::decide(problem, sources, budget),
    }
}

/// Finds an order that explains the reads of one process, or of all processes if `process` is `None`. `sources` has one
/// entry for each step: the write that the step read from, if that is known.
fn find_explanation(
    problem: &Problem,
    sources: &[Option<Source>],
    process: Option<u64>,
    budget: &mut SearchBudget,
) -> SearchResult<Explanation> {
    // Any previous search has ended, so this search can use the whole memory limit.
    budget.release_memory();
    let mut constraints = Constraints::new(problem, sources, process);
    if let Some(cycle) = constraints.derive_precedences(budget)? {
        // An empty list means that a cycle exists, but the problem is too large to search for the shortest cycle.
        return Ok(Err(if cycle.is_empty() { Cause::NoOrder } else { Cause::Cycle(cycle) }));
    }
    let Some(order) = search::find_order(&constraints, budget)? else {
        return Ok(Err(Cause::NoOrder));
    };
    let is_relevant = |index: &usize| {
        problem.steps[*index].writes.is_some() || constraints.is_checked_read(*index)
    };
    let order =
        order.into_iter().filter(is_relevant).map(|index| problem.steps[index].id).collect();
    Ok(Ok(Explanation { process, order }))
}
