//! Checks whether a history, the log of the clients' operations, is linearizable. Each key is a register with read,
//! write and cas (compare-and-set). Writes and cas operations are both called updates.
//!
//! A history is linearizable if each operation can be given one instant between its invocation and its return, such
//! that each read returns the value last written (Herlihy and Wing, "Linearizability: A Correctness Condition for
//! Concurrent Objects", 1990). Failed operations are ignored. An update of unknown outcome may take effect at any time
//! after its invocation, or never. A read of unknown outcome is ignored.
//!
//! Keys are checked one by one, which is valid because a history is linearizable if each of its keys is (section 3.1 of
//! that paper). There are two algorithms:
//!
//! - The *zone check* compares the time intervals in which the register must have held each value. It takes O(n log n)
//!   time, but can decide only if all written values differ and there is no cas.
//! - The *search* tries orders of the operations. It decides any history, unless it reaches its [`SearchLimits`] first.
//!
//! If the zone check cannot decide a key, it still looks for a violation among the values that were written only once.
//! The search runs only if the zone check finds none.

mod initial;
pub(crate) mod limits;
mod problem;
mod remaining;
mod search;
mod witness;
mod zones;

use std::fmt::Display;

use crate::{History, OperationId};

pub use initial::presumed_initial;
use limits::SearchBudget;
pub use limits::{Exhausted, SearchLimits};
use problem::{RegisterOp, UpdateIndex, register_ops, with_possible_sources};
use search::SearchOutcome;
pub use witness::{Contradiction, RegisterWitness};

/// The algorithm that decided the verdict on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    /// The zone check. It always reaches a verdict if all written values differ and there is no cas. Otherwise it can
    /// only find a violation among the values that were written once.
    Zones,
    /// The general search for a valid order.
    Search,
}

/// The result of checking one key for linearizability.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Some order of the operations explains every result.
    Linearizable,
    /// No order explains the results. The witness is a small set of operations that shows this.
    Violated(RegisterWitness),
    /// The search reached a limit before it could decide.
    Unknown(Exhausted),
}

/// The result of checking one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyReport<K> {
    /// The key.
    pub key: K,
    /// The number of operations on the key, including failed operations.
    pub operations: u32,
    /// The algorithm that decided the verdict.
    pub method: Method,
    /// Whether the key was linearizable.
    pub verdict: Verdict,
}

/// The verdicts on all keys of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisterReport<K> {
    /// One report for each key, sorted by key.
    pub keys: Vec<KeyReport<K>>,
}

impl<K> RegisterReport<K> {
    /// Whether the whole history is linearizable. Returns `None` if no key is violated but some key is undecided.
    pub fn is_linearizable(&self) -> Option<bool> {
        match (self.witness(), self.exhausted()) {
            (Some(_), _) => Some(false),
            (None, Some(_)) => None,
            (None, None) => Some(true),
        }
    }

    /// Returns the smallest witness of a violation on any key, with that key.
    pub fn witness(&self) -> Option<(&K, &RegisterWitness)> {
        let witnesses = self.keys.iter().filter_map(|report| match &report.verdict {
            Verdict::Violated(witness) => Some((&report.key, witness)),
            _ => None,
        });
        witnesses.min_by_key(|(_, witness)| witness.operations.len())
    }

    /// Returns the first key whose search reached a limit, with the limit.
    pub fn exhausted(&self) -> Option<(&K, Exhausted)> {
        self.keys.iter().find_map(|report| match report.verdict {
            Verdict::Unknown(exhausted) => Some((&report.key, exhausted)),
            _ => None,
        })
    }
}

/// Checks every key of a history for linearizability. `initial` is the initial value of every register.
pub fn check<K: Ord + Clone, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    limits: SearchLimits,
) -> RegisterReport<K> {
    let keys = history.by_key().into_iter();
    let reports =
        keys.map(|(key, ids)| check_key(history, key, &ids, initial, limits, Method::Zones));
    RegisterReport { keys: reports.collect() }
}

/// Like [`check`], but always uses the search, even where the zone check applies. Use it to compare the two algorithms.
pub fn check_by_search<K: Ord + Clone, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    limits: SearchLimits,
) -> RegisterReport<K> {
    let keys = history.by_key().into_iter();
    let reports =
        keys.map(|(key, ids)| check_key(history, key, &ids, initial, limits, Method::Search));
    RegisterReport { keys: reports.collect() }
}

/// Checks the operations `ids`, which all use `key`. If `preferred` is the zone check and the zone check cannot decide,
/// falls back to the search.
fn check_key<K: Ord + Clone, V: Ord + Display>(
    history: &History<K, V>,
    key: &K,
    ids: &[OperationId],
    initial: &V,
    limits: SearchLimits,
    preferred: Method,
) -> KeyReport<K> {
    let ops = register_ops(history, ids, initial);
    let (method, decision) = match preferred {
        Method::Zones if !zones::applies(&ops) => match zones::check_unique_values(&ops) {
            Some(violating_ops) => (Method::Zones, Decision::Violated(violating_ops)),
            None => (Method::Search, decide(&ops, Method::Search, &mut SearchBudget::new(limits))),
        },
        method => (method, decide(&ops, method, &mut SearchBudget::new(limits))),
    };
    let verdict = match decision {
        Decision::Linearizable => Verdict::Linearizable,
        Decision::Unknown(exhausted) => Verdict::Unknown(exhausted),
        Decision::Violated(violating_ops) => {
            let all_updates = UpdateIndex::new(&ops);
            let (witness_ops, is_minimal) = minimise(&all_updates, &violating_ops, method, limits);
            Verdict::Violated(RegisterWitness::new(
                history,
                initial,
                &all_updates,
                &witness_ops,
                is_minimal,
                limits,
            ))
        }
    };
    KeyReport { key: key.clone(), operations: ids.len() as u32, method, verdict }
}

/// A verdict whose witness is not yet minimised and described.
enum Decision {
    Linearizable,
    /// These operations alone are not linearizable, even without the rest of the history.
    Violated(Vec<RegisterOp>),
    Unknown(Exhausted),
}

fn decide(ops: &[RegisterOp], method: Method, budget: &mut SearchBudget) -> Decision {
    match method {
        Method::Zones => zones::check(ops).map_or(Decision::Linearizable, Decision::Violated),
        Method::Search => match search::search(ops, budget) {
            SearchOutcome::Explained => Decision::Linearizable,
            SearchOutcome::Exhausted(exhausted) => Decision::Unknown(exhausted),
            SearchOutcome::DeadEnd(_) => Decision::Violated(ops.to_vec()),
        },
    }
}

/// Shrinks `violating_ops`, a set of operations that is not linearizable, to a smaller such set. Also returns whether
/// the result is known to be minimal, which it is not if a search reached its limit.
fn minimise(
    all_updates: &UpdateIndex,
    violating_ops: &[RegisterOp],
    method: Method,
    limits: SearchLimits,
) -> (Vec<RegisterOp>, bool) {
    let mut budget = SearchBudget::new(limits);
    let mut is_minimal = true;
    let mut is_violating = |subset: &[RegisterOp]| match decide(subset, method, &mut budget) {
        Decision::Linearizable => false,
        Decision::Violated(_) => true,
        Decision::Unknown(_) => {
            is_minimal = false;
            false
        }
    };
    let violating_prefix = shortest_prefix(violating_ops, &mut is_violating);
    // Removing an update also removes the operations that may have read its value. Otherwise those reads would look
    // like violations of their own.
    let remove_range =
        |subset: &[RegisterOp], range| all_updates.remove_with_dependents(subset, range);
    let witness_ops = crate::shrink::shrink(&violating_prefix, remove_range, is_violating);
    (witness_ops, is_minimal)
}

/// Finds the shortest prefix of `ops` that is not linearizable, by binary search. `ops` itself must not be
/// linearizable.
///
/// Each prefix is extended with all updates that wrote a value which the prefix reads. A violation in such an extended
/// prefix remains in every longer prefix, which is why a binary search works.
fn shortest_prefix(
    ops: &[RegisterOp],
    mut is_violating: impl FnMut(&[RegisterOp]) -> bool,
) -> Vec<RegisterOp> {
    let prefix = |length: usize| {
        let end = ops.get(length).map_or(u32::MAX, |op| op.invoked);
        with_possible_sources(ops, |op| op.invoked < end)
    };
    let mut linearizable_length = 0;
    let mut violating_length = ops.len();
    while linearizable_length + 1 < violating_length {
        let middle = linearizable_length.midpoint(violating_length);
        if is_violating(&prefix(middle)) {
            violating_length = middle;
        } else {
            linearizable_length = middle;
        }
    }
    prefix(violating_length)
}
