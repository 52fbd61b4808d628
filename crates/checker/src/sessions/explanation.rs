//! Explains in English how a few operations on one key break a session guarantee, such as read-your-writes.
//!
//! The operations put constraints on the order of the key's versions. A guarantee is broken if these constraints form a
//! cycle, so the explanation describes each constraint of a shortest cycle.

use std::collections::BTreeMap;
use std::fmt::Display;

use super::Guarantee;
use super::versions::{INITIAL, KeyOps, SessionOp, VersionId};
use super::without_version_order::{OrderingRule, placeholder_write, rules};
use crate::{History, OperationId};

/// A constraint on the order of versions: `older` must come before `newer`, or be the same version.
struct Constraint {
    older: VersionId,
    newer: VersionId,
    reason: Reason,
}

/// The reason for a [`Constraint`].
#[derive(Clone, Copy)]
enum Reason {
    /// The older version is the one that the register began with.
    InitialValue,
    /// A compare-and-set found the older version and wrote the newer version.
    Cas(OperationId),
    /// The first operation ended before the second began, so the rule orders their versions.
    OrderingRule(OrderingRule, ConstrainedOp, ConstrainedOp),
}

/// An operation that a constraint refers to.
#[derive(Clone, Copy)]
struct ConstrainedOp {
    id: OperationId,
    /// If set, the constraint is not about the read `id` itself, but about the write whose value the read returned.
    /// That write cannot be named by its own ID, because several writes wrote the same value.
    is_source_write: bool,
}

/// Describes a cycle of constraints, with one clause for each constraint. `ops` must be short, because all pairs of
/// operations are compared.
pub(super) fn describe_cycle<K, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    key_ops: &KeyOps,
    ops: &[SessionOp],
    guarantee: Guarantee,
) -> String {
    let mut values = BTreeMap::from([(INITIAL, initial)]);
    for op in ops {
        let call = &history.operations()[op.id.0 as usize].call;
        values.extend(op.read.zip(call.observed()));
        values.extend(op.written.zip(call.written()));
    }
    let value_text =
        |version: VersionId| values.get(&version).map_or_else(String::new, ToString::to_string);
    let describe_operation = |id: OperationId| history.describe(id);
    let describe_constraint = |constraint: &Constraint| {
        let older = value_text(constraint.older);
        let newer = value_text(constraint.newer);
        match constraint.reason {
            // Two version IDs may stand for the same write, so say "newer" only if they certainly differ.
            Reason::InitialValue
                if key_ops.certainly_differ(constraint.older, constraint.newer) =>
            {
                format!("the register began with {older}, so {newer} is newer")
            }
            Reason::InitialValue => format!("the register began with {older}"),
            Reason::Cas(id) => {
                format!("{} makes {newer} newer than {older}", describe_operation(id))
            }
            Reason::OrderingRule(rule, earlier, later) => {
                let timing_text = format!(
                    "{} before {}",
                    if earlier.is_source_write {
                        format!("what {} found was written", describe_operation(earlier.id))
                    } else {
                        format!("{} ended", describe_operation(earlier.id))
                    },
                    if later.is_source_write {
                        format!("what {} found was written", describe_operation(later.id))
                    } else {
                        format!("{} began", describe_operation(later.id))
                    }
                );
                match rule {
                    OrderingRule::WritesInRealTime => {
                        format!("{timing_text}, so {newer} is newer than {older}")
                    }
                    OrderingRule::Session(session_guarantee) => {
                        let guarantee_name = session_guarantee.name();
                        format!(
                            "{timing_text}, so by {guarantee_name} {newer} is not older than {older}"
                        )
                    }
                }
            }
        }
    };
    let constraints = list_constraints(ops, guarantee);
    shortest_cycle(key_ops, &constraints, guarantee)
        .iter()
        .map(|constraint| describe_constraint(constraint))
        .collect::<Vec<_>>()
        .join("; ")
}

/// Lists all constraints that `ops` put on the order of versions.
fn list_constraints(ops: &[SessionOp], guarantee: Guarantee) -> Vec<Constraint> {
    let mut constraints = Vec::new();
    for op in ops {
        for version in [op.read, op.written].into_iter().flatten() {
            constraints.push(Constraint {
                older: INITIAL,
                newer: version,
                reason: Reason::InitialValue,
            });
        }
        if let (Some(older), Some(newer)) = (op.read, op.written) {
            constraints.push(Constraint { older, newer, reason: Reason::Cas(op.id) });
        }
    }
    // A cycle combines constraints from two rules: the guarantee itself, and a second rule that is assumed to hold.
    // The second rule is either monotonic reads or the real-time order of writes.
    for rule in rules(guarantee) {
        let real_ops = ops.iter().map(|op| (*op, false));
        // If a read's value could come from several writes, `placeholder_write` makes up a single source write whose
        // time span covers all of them. The boolean in each pair is `is_source_write`.
        let source_writes = ops.iter().filter_map(placeholder_write).map(|op| (op, true));
        let candidates: Vec<(SessionOp, bool)> = if rule == OrderingRule::WritesInRealTime {
            real_ops.chain(source_writes).collect()
        } else {
            real_ops.collect()
        };
        for (earlier, is_source_write) in &candidates {
            let earlier_op = ConstrainedOp { id: earlier.id, is_source_write: *is_source_write };
            for (later, is_source_write) in &candidates {
                let later_op = ConstrainedOp { id: later.id, is_source_write: *is_source_write };
                if let Some((older, newer)) = rule.ordered_versions(earlier, later) {
                    constraints.push(Constraint {
                        older,
                        newer,
                        reason: Reason::OrderingRule(rule, earlier_op, later_op),
                    });
                }
            }
        }
    }
    constraints.retain(|constraint| constraint.older != constraint.newer);
    constraints
}

/// Returns the shortest cycle whose first constraint comes from `guarantee`. A cycle without such a constraint would
/// not show that this guarantee is broken.
fn shortest_cycle<'a>(
    key_ops: &KeyOps,
    constraints: &'a [Constraint],
    guarantee: Guarantee,
) -> Vec<&'a Constraint> {
    let is_from_guarantee = |constraint: &&Constraint| {
        let rule = OrderingRule::Session(guarantee);
        matches!(constraint.reason, Reason::OrderingRule(other_rule, ..) if other_rule == rule)
            && key_ops.certainly_differ(constraint.older, constraint.newer)
    };
    let cycles = constraints.iter().filter(is_from_guarantee).filter_map(|first_constraint| {
        // Search breadth-first for a path from `first_constraint.newer` back to `first_constraint.older`. `reached_by`
        // holds the constraint by which the search first reached each version.
        let mut reached_by: BTreeMap<VersionId, &Constraint> = BTreeMap::new();
        let mut frontier = vec![first_constraint.newer];
        while !frontier.is_empty() && !reached_by.contains_key(&first_constraint.older) {
            let mut next_frontier = Vec::new();
            for constraint in
                constraints.iter().filter(|constraint| frontier.contains(&constraint.older))
            {
                if constraint.newer != first_constraint.newer
                    && !reached_by.contains_key(&constraint.newer)
                {
                    reached_by.insert(constraint.newer, constraint);
                    next_frontier.push(constraint.newer);
                }
            }
            frontier = next_frontier;
        }
        let mut cycle = Vec::new();
        let mut version = first_constraint.older;
        while version != first_constraint.newer {
            let constraint = reached_by.get(&version)?;
            cycle.push(*constraint);
            version = constraint.older;
        }
        cycle.push(first_constraint);
        cycle.reverse();
        Some(cycle)
    });
    cycles.min_by_key(Vec::len).unwrap_or_default()
}
