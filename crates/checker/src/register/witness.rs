//! Witnesses: a small set of operations that proves that a history is not linearizable, with an explanation in English.

use std::fmt::Display;

use super::limits::{SearchBudget, SearchLimits};
use super::problem::{RegisterOp, UpdateIndex};
use super::search::{self, SearchOutcome};
use super::zones::{self, ZoneConflict, ZonePair};
use crate::{Call, History, Operation, OperationId};

/// A few operations on one key that cannot be linearized, whatever the other operations of the history are.
///
/// Leaving out a write could make a correct read look wrong. So for each read in the witness, the witness also includes
/// the writes that could have supplied the read's value. A write of that value is a candidate if it began before the
/// read ended. The witness includes:
///
/// - the last candidate, and
/// - every other candidate, unless it was certainly overwritten before the read began.
///
/// If the witness is minimal, removing any one operation leaves a linearizable set. A write is removed together with
/// the operations that read its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisterWitness {
    /// The operations, in the order of their invocations.
    pub operations: Vec<OperationId>,
    /// The way in which the operations contradict each other.
    pub contradiction: Contradiction,
    /// The contradiction as a sentence, without its full stop.
    pub why: String,
    /// Whether the witness is known to be minimal. This is `false` if a search limit was reached while shrinking it.
    pub is_minimal: bool,
}

/// The contradiction in a witness.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contradiction {
    /// A read returned a value that was never written.
    NeverWritten {
        /// The read.
        read: OperationId,
        /// A failed write of that value, if there is one. A failed write must never be visible.
        failed: Option<OperationId>,
    },
    /// A read ended before the only write of its value began.
    BeforeItsWrite {
        /// The read.
        read: OperationId,
        /// The write.
        write: OperationId,
    },
    /// Two values, A and B, must each have come before the other. The fields form two pairs of operations:
    ///
    /// - `first` (on A) ended before `then` (on B) began, so A came before B.
    /// - `second` (on B) ended before `again` (on A) began, so B came before A.
    ///
    /// No other write of A or B explains this.
    TwoOrders {
        /// The earlier operation of the pair "A before B". It is on value A, or is `None` if A is the initial value.
        first: Option<OperationId>,
        /// The later operation of the pair "A before B". It is on value B.
        then: OperationId,
        /// The earlier operation of the pair "B before A". It is on value B.
        second: OperationId,
        /// The later operation of the pair "B before A". It is on value A.
        again: OperationId,
    },
    /// No order explains all results, and the contradiction cannot be reduced to two values.
    NoOrder {
        /// The longest valid order of operations that the search found before it got stuck.
        order: Vec<OperationId>,
        /// The operation that must come next but cannot, or `None` if the search reached a limit.
        stuck: Option<OperationId>,
    },
}

impl RegisterWitness {
    /// Builds the witness for `ops`, which are not linearizable. `all_updates` holds all writes and compare-and-sets
    /// of the key, including those outside `ops`.
    pub(super) fn new<K: PartialEq, V: Ord + Display>(
        history: &History<K, V>,
        initial: &V,
        all_updates: &UpdateIndex,
        ops: &[RegisterOp],
        is_minimal: bool,
        limits: SearchLimits,
    ) -> Self {
        let explainer = WitnessExplainer { history, initial, all_updates };
        // The zone check compares the time spans (zones) in which each value was written and read. It gives the most
        // specific explanations, but applies only if no value in `ops` is written twice and there is no
        // compare-and-set.
        let conflict = if zones::applies(ops) { zones::classify_conflict(ops) } else { None };
        let (contradiction, why) = match conflict {
            Some(ZoneConflict::NeverWritten { read }) => explainer.explain_never_written(read),
            Some(ZoneConflict::BeforeItsWrite { read, write }) => {
                explainer.explain_read_before_write(read, write)
            }
            Some(ZoneConflict::TwoOrders(pair)) => explainer.explain_two_orders(pair),
            None => explainer.explain_no_order(ops, limits),
        };
        let operations = ops.iter().map(|op| op.id).collect();
        Self { operations, contradiction, why, is_minimal }
    }
}

/// The data needed to explain a witness in English.
struct WitnessExplainer<'history, K, V> {
    history: &'history History<K, V>,
    initial: &'history V,
    all_updates: &'history UpdateIndex,
}

impl<K: PartialEq, V: Ord + Display> WitnessExplainer<'_, K, V> {
    fn describe(&self, id: OperationId) -> String {
        self.history.describe(id)
    }

    /// Returns the text of the value that an operation wrote or read.
    fn value_text(&self, id: OperationId) -> String {
        let call = &self.history.operations()[id.0 as usize].call;
        call.written().or(call.observed()).map_or_else(String::new, ToString::to_string)
    }

    /// Whether the value that an operation wrote or read was written only once.
    fn has_unique_value(&self, op: RegisterOp) -> bool {
        let value = op.effect.written().or(op.effect.observed());
        value.is_none_or(|value| self.all_updates.times_written(value) < 2)
    }

    fn explain_never_written(&self, read: RegisterOp) -> (Contradiction, String) {
        let read_operation = &self.history.operations()[read.id.0 as usize];
        let writes_the_value = |call: &Call<V>| {
            call.written().is_some_and(|value| Some(value) == read_operation.call.observed())
        };
        // Look for a failed write of the value. A write that began after the read ended cannot be the source of the
        // read's value, and is ignored.
        let is_failed_source = |write: &Operation<K, V>| {
            let may_have_taken_effect = write.may_count();
            write.key == read_operation.key
                && !may_have_taken_effect
                && write.invoked < read_operation.returned()
                && writes_the_value(&write.call)
        };
        let mut operations = self.history.operations().iter().zip(0..);
        let failed_write = operations.find(|(write, _)| is_failed_source(write));
        let failed_write = failed_write.map(|(_, index)| OperationId(index));
        let name = self.describe(read.id);
        let why = match failed_write {
            None => format!("{name} returned a value that was never written"),
            Some(id) => {
                format!(
                    "{name} returned a value that only {} wrote, and that write failed",
                    self.describe(id)
                )
            }
        };
        (Contradiction::NeverWritten { read: read.id, failed: failed_write }, why)
    }

    fn explain_read_before_write(
        &self,
        read: RegisterOp,
        write: RegisterOp,
    ) -> (Contradiction, String) {
        let why = format!(
            "{} ended before {} began, and {}",
            self.describe(read.id),
            self.describe(write.id),
            if self.has_unique_value(write) {
                "no other operation wrote that value"
            } else {
                "before any other write of that value"
            }
        );
        (Contradiction::BeforeItsWrite { read: read.id, write: write.id }, why)
    }

    /// Explains a [`Contradiction::TwoOrders`]. `pair` holds the four operations that put the values A and
    /// B in both orders.
    fn explain_two_orders(&self, pair: ZonePair) -> (Contradiction, String) {
        let first = pair.first_to_end_in_a.map(|op| op.id);
        let then = pair.last_to_begin_in_b.id;
        let second = pair.first_to_end_in_b.id;
        let again = pair.last_to_begin_in_a.id;
        let value_a = self.value_text(again);
        let value_b = self.value_text(then);
        let opening_clause = first.map_or_else(
            || format!("the register began with {value_a}"),
            |first| format!("{} ended before {} began", self.describe(first), self.describe(then)),
        );
        let uniqueness_clause = if self.has_unique_value(pair.last_to_begin_in_b)
            && self.has_unique_value(pair.last_to_begin_in_a)
        {
            "each was written only once"
        } else {
            "no other write of either explains it"
        };
        let why = format!(
            "{opening_clause}, so {value_a} came before {value_b}; {} ended before {} began, so {value_b} came \
             before {value_a}; and {uniqueness_clause}",
            self.describe(second),
            self.describe(again)
        );
        (Contradiction::TwoOrders { first, then, second, again }, why)
    }

    /// Explains a [`Contradiction::NoOrder`], by searching for the longest valid order.
    fn explain_no_order(
        &self,
        ops: &[RegisterOp],
        limits: SearchLimits,
    ) -> (Contradiction, String) {
        let SearchOutcome::DeadEnd(furthest) =
            search::search_furthest(ops, &mut SearchBudget::new(limits))
        else {
            let why = format!("no order explains these {} operations", ops.len());
            return (Contradiction::NoOrder { order: Vec::new(), stuck: None }, why);
        };
        // The search could not get past one operation's return. `furthest.position` is where that return is in the
        // history.
        let stuck = ops.iter().find(|op| op.returned == furthest.position).map(|op| op.id);
        let order: Vec<OperationId> = furthest.order.iter().map(|op| op.id).collect();
        let last_written = order.iter().rev().find_map(|id| self.history.get(*id)?.call.written());
        let value = last_written.unwrap_or(self.initial);
        let names: Vec<String> = order.iter().map(|id| self.describe(*id)).collect();
        let stuck_name = stuck.map_or_else(String::new, |id| self.describe(id));
        let why = if names.is_empty() {
            format!("the register began with {value}, and {stuck_name} cannot come first")
        } else {
            format!(
                "no order explains these {} operations: the longest valid order is {}, which leaves \
                 {value}, and {stuck_name} cannot come next",
                ops.len(),
                names.join(", ")
            )
        };
        (Contradiction::NoOrder { order, stuck }, why)
    }
}
