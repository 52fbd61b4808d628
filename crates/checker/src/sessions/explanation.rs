//! Explains in English how a few operations on one key break a session guarantee, such as read your writes.
//!
//! The operations put constraints on the order of the key's versions. A guarantee is broken if these constraints form a
//! cycle, so the explanation describes each constraint of a shortest cycle.

use std::collections::BTreeMap;
use std::fmt::Display;

use super::Guarantee;
use super::versions::{INITIAL, KeyOps, SessionOp, VersionId};
use super::without_version_order::{OrderingRule, placeholder_write, rules};
use crate::{History, OperationId};

/// An edge in the graph of versions: `older` must come before `newer`, or be the same version.
struct Constraint {
    older: VersionId,
    newer: VersionId,
    why: Reason,
}

/// The reason for a [`Constraint`].
#[derive(Clone, Copy)]
enum Reason {
    /// The older version is the one that the register began with.
    Beginning,
    /// A compare-and-set found the older version and wrote the newer version.
    Cas(OperationId),
    /// The first operation ended before the second began, so the rule orders their versions.
    OrderingRule(OrderingRule, Subject, Subject),
}

/// An operation that a constraint refers to.
#[derive(Clone, Copy)]
struct Subject {
    id: OperationId,
    /// If set, the constraint is not about the read `id` itself, but about the write of the value that it returned.
    /// That write has no ID here, because several writes wrote the value.
    is_origin: bool,
}

/// Describes a cycle of constraints, with one clause for each constraint. `ops` must be short, because all pairs of
/// operations are compared.
pub(super) fn describe_cycle<K, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    key: &KeyOps,
    ops: &[SessionOp],
    guarantee: Guarantee,
) -> String {
    let mut names = BTreeMap::from([(INITIAL, initial)]);
    for op in ops {
        let call = &history.operations()[op.id.0 as usize].call;
        names.extend(op.read.zip(call.observed()));
        names.extend(op.written.zip(call.written()));
    }
    let name =
        |version: VersionId| names.get(&version).map_or_else(String::new, ToString::to_string);
    let describe = |id: OperationId| history.describe(id);
    let sentence = |edge: &Constraint| {
        let older = name(edge.older);
        let newer = name(edge.newer);
        match edge.why {
            // Two version IDs may stand for the same write, so say "newer" only if they certainly differ.
            Reason::Beginning if key.differ(edge.older, edge.newer) => {
                format!("the register began with {older}, so {newer} is newer")
            }
            Reason::Beginning => format!("the register began with {older}"),
            Reason::Cas(id) => format!("{} makes {newer} newer than {older}", describe(id)),
            Reason::OrderingRule(rule, earlier, later) => {
                let pair = format!(
                    "{} before {}",
                    if earlier.is_origin {
                        format!("what {} found was written", describe(earlier.id))
                    } else {
                        format!("{} ended", describe(earlier.id))
                    },
                    if later.is_origin {
                        format!("what {} found was written", describe(later.id))
                    } else {
                        format!("{} began", describe(later.id))
                    }
                );
                match rule {
                    OrderingRule::Time => format!("{pair}, so {newer} is newer than {older}"),
                    OrderingRule::Session(rule) => {
                        let rule = rule.name();
                        format!("{pair}, so by {rule} {newer} is not older than {older}")
                    }
                }
            }
        }
    };
    let edges = edges(ops, guarantee);
    shortest_cycle(key, &edges, guarantee)
        .iter()
        .map(|edge| sentence(edge))
        .collect::<Vec<_>>()
        .join("; ")
}

/// Lists all constraints that `ops` put on the order of versions.
fn edges(ops: &[SessionOp], guarantee: Guarantee) -> Vec<Constraint> {
    let mut edges = Vec::new();
    for op in ops {
        for version in [op.read, op.written].into_iter().flatten() {
            edges.push(Constraint { older: INITIAL, newer: version, why: Reason::Beginning });
        }
        if let (Some(older), Some(newer)) = (op.read, op.written) {
            edges.push(Constraint { older, newer, why: Reason::Cas(op.id) });
        }
    }
    // `rules` returns the guarantee itself, and the rule that it is checked against: either monotonic reads, or the
    // real-time order of writes (`Time`).
    for rule in rules(guarantee) {
        let own = ops.iter().map(|op| (*op, false));
        // If a read's value has several possible writes, `placeholder_write` makes up one write that spans them all.
        // The boolean in each pair becomes `Subject::is_source_write`.
        let origins = ops.iter().filter_map(placeholder_write).map(|op| (op, true));
        let all: Vec<(SessionOp, bool)> =
            if rule == OrderingRule::Time { own.chain(origins).collect() } else { own.collect() };
        for (earlier, is_origin) in &all {
            let one = Subject { id: earlier.id, is_origin: *is_origin };
            for (later, is_origin) in &all {
                let other = Subject { id: later.id, is_origin: *is_origin };
                if let Some((older, newer)) = rule.ordered_versions(earlier, later) {
                    edges.push(Constraint {
                        older,
                        newer,
                        why: Reason::OrderingRule(rule, one, other),
                    });
                }
            }
        }
    }
    edges.retain(|edge| edge.older != edge.newer);
    edges
}

/// Returns the shortest cycle whose first constraint comes from `guarantee`. A cycle without such a constraint would
/// not show that this guarantee is broken.
fn shortest_cycle<'edges>(
    key: &KeyOps,
    edges: &'edges [Constraint],
    guarantee: Guarantee,
) -> Vec<&'edges Constraint> {
    let is_own = |edge: &&Constraint| {
        let rule = OrderingRule::Session(guarantee);
        matches!(edge.why, Reason::OrderingRule(edge_rule, ..) if edge_rule == rule)
            && key.differ(edge.older, edge.newer)
    };
    let cycles = edges.iter().filter(is_own).filter_map(|own| {
        // Search breadth-first for a path from `first_edge.newer` back to `first_edge.older`. `reached` holds the edge
        // by which the search first reached each version.
        let mut reached: BTreeMap<VersionId, &Constraint> = BTreeMap::new();
        let mut open = vec![own.newer];
        while !open.is_empty() && !reached.contains_key(&own.older) {
            let mut next = Vec::new();
            for edge in edges.iter().filter(|edge| open.contains(&edge.older)) {
                if edge.newer != own.newer && !reached.contains_key(&edge.newer) {
                    reached.insert(edge.newer, edge);
                    next.push(edge.newer);
                }
            }
            open = next;
        }
        let mut back = Vec::new();
        let mut at = own.older;
        while at != own.newer {
            let edge = reached.get(&at)?;
            back.push(*edge);
            at = edge.older;
        }
        back.push(own);
        back.reverse();
        Some(back)
    });
    cycles.min_by_key(Vec::len).unwrap_or_default()
}
