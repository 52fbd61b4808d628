//! Checks a session guarantee, such as read your writes, on one key whose order of versions is unknown. Instead of
//! trying every order, it collects constraints of the form "version x is not newer than version y", and looks for a
//! cycle. A session is one client process.
//!
//! The constraints are the edges of a graph of versions. An [`OrderingRule`] can add a constraint for every pair of
//! operations in which one ended before the other began. One edge per pair would be too many, so the graph has a chain
//! of extra vertices, called moments. When an operation ends, an edge leads from its version into the chain. When an
//! operation begins, an edge leads from the chain to its version:
//!
//! ```text
//!    write of 1 ends      write of 2 ends
//!          |                    |
//!          v                    v
//!        moment  ----------> moment  ---> ...
//!          |                    |
//!          v                    v
//!    read of 2 begins     read of 3 begins
//! ```
//!
//! Versions on a common cycle are in the same strongly connected component, so cycles are found with Tarjan's algorithm
//! ("Depth-First Search and Linear Graph Algorithms", 1972).
//!
//! If a read's value could come from several writes, the read gets a placeholder version. The placeholder counts as
//! written between the start of the first of these writes and the end of the last. So every constraint on the
//! placeholder is true, whichever write the read really saw.

use ringside_sorted::{sort_by, sort_by_key};
use std::collections::{BTreeMap, BTreeSet};

use super::Guarantee;
use super::versions::{INITIAL, KeyOps, SessionOp, VersionId, effective_ops};

/// A rule that orders the versions of pairs of operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OrderingRule {
    /// A session guarantee, applied within each session.
    Session(Guarantee),
    /// Of two writes that did not overlap, the later write has the newer version.
    WritesInRealTime,
}

/// Returns the two rules that add constraints when a guarantee is checked. The first rule is the guarantee itself. The
/// second rule is assumed to hold. It orders the versions independently, so that a contradiction between the two rules
/// shows a violation of the guarantee.
pub(super) const fn rules(guarantee: Guarantee) -> [OrderingRule; 2] {
    let assumed_rule = if guarantee.constrains_writes() {
        OrderingRule::Session(Guarantee::MonotonicReads)
    } else {
        OrderingRule::WritesInRealTime
    };
    [OrderingRule::Session(guarantee), assumed_rule]
}

impl OrderingRule {
    /// If the rule orders two operations, returns their versions, the older first. The two versions may be equal.
    pub(super) fn ordered_versions(
        self,
        earlier: &SessionOp,
        later: &SessionOp,
    ) -> Option<(VersionId, VersionId)> {
        if earlier.returned >= later.invoked || self.scope(earlier) != self.scope(later) {
            return None;
        }
        let (earlier_is_write, later_is_write) = self.which_are_writes();
        Some((earlier.version(earlier_is_write)?, later.version(later_is_write)?))
    }

    /// Returns an operation's *scope*: its session, or `None` if the rule applies across sessions. The rule relates
    /// only operations with the same scope.
    const fn scope(self, op: &SessionOp) -> Option<u64> {
        match self {
            Self::Session(_) => Some(op.process),
            Self::WritesInRealTime => None,
        }
    }

    /// Each rule relates an earlier operation to a later operation. Returns `(earlier_is_write, later_is_write)`.
    const fn which_are_writes(self) -> (bool, bool) {
        match self {
            Self::Session(guarantee) => guarantee.which_are_writes(),
            Self::WritesInRealTime => (true, true),
        }
    }
}

/// The beginning or the end of an operation.
#[derive(Clone, Copy)]
struct Boundary {
    op: SessionOp,
    is_end: bool,
}

/// Looks for a cycle in which at least one constraint comes from `guarantee`. Returns the operations that read or wrote
/// the versions in that cycle's strongly connected component. If several components have such a cycle, picks the
/// component with the fewest operations.
///
/// `ops` may be a subset of the operations on the key.
pub(super) fn find_cycle(
    key_ops: &KeyOps,
    ops: &[SessionOp],
    guarantee: Guarantee,
) -> Option<Vec<SessionOp>> {
    // Leave out the writes of unknown outcome that nobody read.
    let ops = &effective_ops(ops)[..];
    let mut edges: Vec<Vec<u32>> = vec![Vec::new(); key_ops.version_count() as usize];
    // The key's initial version is older than all other versions.
    edges[INITIAL as usize] = (INITIAL + 1..key_ops.version_count()).collect();
    // A compare-and-set writes a newer version than it read.
    for op in ops {
        if let (Some(read), Some(written)) = (op.read, op.written) {
            edges[read as usize].push(written);
        }
    }
    let op_boundaries = boundaries(ops);
    for rule in rules(guarantee) {
        match rule {
            OrderingRule::Session(_) => add_chains(&mut edges, &op_boundaries, rule),
            OrderingRule::WritesInRealTime => {
                let with_placeholder_writes: Vec<SessionOp> =
                    ops.iter().copied().chain(ops.iter().filter_map(placeholder_write)).collect();
                add_chains(&mut edges, &boundaries(&with_placeholder_writes), rule);
            }
        }
    }
    let component_by_vertex = strongly_connected_components(&edges);

    let violating = violating_components(key_ops, &op_boundaries, &component_by_vertex, guarantee);
    violating
        .iter()
        .map(|component| ops_in_component(ops, &component_by_vertex, *component))
        .min_by_key(Vec::len)
}

/// If an operation read a placeholder version, returns an imaginary write of that version that spans all the possible
/// real writes.
pub(super) fn placeholder_write(op: &SessionOp) -> Option<SessionOp> {
    let span = op.source_span?;
    let invoked = span.begin;
    let returned = span.end;
    Some(SessionOp { read: None, written: op.read, invoked, returned, source_span: None, ..*op })
}

/// Lists the beginnings and ends of operations, in the order of the history.
fn boundaries(ops: &[SessionOp]) -> Vec<Boundary> {
    let mut boundaries: Vec<(u32, Boundary)> = Vec::with_capacity(2 * ops.len());
    for &op in ops {
        boundaries.push((op.invoked, Boundary { op, is_end: false }));
        // An operation of unknown outcome never ends, and has `u32::MAX` as its end.
        if op.returned != u32::MAX {
            boundaries.push((op.returned, Boundary { op, is_end: true }));
        }
    }
    sort_by_key(&mut boundaries, |(position, _)| *position);
    boundaries.into_iter().map(|(_, boundary)| boundary).collect()
}

/// Lists the operations that read or wrote a version in `component`. If a listed operation is a write of unknown
/// outcome, the reads of that write's version are listed too, because those reads prove that the write took effect.
fn ops_in_component(
    ops: &[SessionOp],
    component_by_vertex: &[u32],
    component: u32,
) -> Vec<SessionOp> {
    let is_inside = |version: VersionId| component_by_vertex[version as usize] == component;
    // The versions of the listed writes whose outcome is unknown.
    let mut uncertain_versions: BTreeSet<VersionId> = BTreeSet::new();
    loop {
        let is_involved = |op: &&SessionOp| {
            [op.read, op.written].into_iter().flatten().any(is_inside)
                || op.read.is_some_and(|version| uncertain_versions.contains(&version))
        };
        let involved_ops: Vec<SessionOp> = ops.iter().filter(is_involved).copied().collect();
        let uncertain_ops = involved_ops.iter().filter(|op| op.returned == u32::MAX);
        let previous_count = uncertain_versions.len();
        let new_versions: Vec<VersionId> = uncertain_ops.filter_map(|op| op.written).collect();
        uncertain_versions.extend(new_versions);
        if uncertain_versions.len() == previous_count {
            return involved_ops;
        }
    }
}

/// Adds the constraints of a rule as chains of moments: one chain per session, or one in total for `WritesInRealTime`.
fn add_chains(edges: &mut Vec<Vec<u32>>, boundaries: &[Boundary], rule: OrderingRule) {
    let (earlier_is_write, later_is_write) = rule.which_are_writes();
    // The last moment of each chain, by the scope of the chain.
    let mut last_moments: BTreeMap<Option<u64>, u32> = BTreeMap::new();
    for Boundary { op, is_end } in boundaries {
        let scope = rule.scope(op);
        if *is_end {
            let Some(version) = op.version(earlier_is_write) else { continue };
            let moment = edges.len() as u32;
            edges.push(Vec::new());
            edges[version as usize].push(moment);
            if let Some(previous_moment) = last_moments.insert(scope, moment) {
                edges[previous_moment as usize].push(moment);
            }
        } else if let (Some(version), Some(moment)) =
            (op.version(later_is_write), last_moments.get(&scope))
        {
            edges[*moment as usize].push(version);
        }
    }
}

/// The maximum number of earlier versions, per session and component, that a new version is compared with.
const MAX_COMPARED_VERSIONS: usize = 8;

/// Lists the components that break the guarantee. In such a component, the guarantee orders two different versions,
/// although each of them can be reached from the other.
fn violating_components(
    key_ops: &KeyOps,
    boundaries: &[Boundary],
    component_by_vertex: &[u32],
    guarantee: Guarantee,
) -> Vec<u32> {
    let (earlier_is_write, later_is_write) = guarantee.which_are_writes();
    // A sample of the versions that each session has read or written so far in each component. The check below needs
    // only one sampled version that certainly differs from the current version. Without placeholders, a sample of two
    // would be enough, because the current version cannot equal both. But a placeholder may be equal to any of several
    // versions, so the sample is larger.
    let mut session_versions: BTreeMap<(u64, u32), Vec<VersionId>> = BTreeMap::new();
    let mut violating = Vec::new();
    for Boundary { op, is_end } in boundaries {
        let Some(version) = op.version(if *is_end { earlier_is_write } else { later_is_write })
        else {
            continue;
        };
        let component = component_by_vertex[version as usize];
        let versions = session_versions.entry((op.process, component)).or_default();
        if *is_end {
            if versions.len() < MAX_COMPARED_VERSIONS && !versions.contains(&version) {
                versions.push(version);
            }
        } else if versions.iter().any(|earlier| key_ops.certainly_differ(*earlier, version)) {
            violating.push(component);
        }
    }
    sort_by(&mut violating, Ord::cmp);
    violating.dedup();
    violating
}

/// Returns the ID of the strongly connected component of each vertex, using Tarjan's algorithm.
fn strongly_connected_components(edges: &[Vec<u32>]) -> Vec<u32> {
    const NONE: u32 = u32::MAX;
    let vertex_count = edges.len();
    let mut visit_index = vec![NONE; vertex_count];
    let mut low_link = vec![0; vertex_count];
    let mut component_by_vertex = vec![NONE; vertex_count];
    let mut next_index = 0;
    let mut next_component = 0;
    // Tarjan's stack: the visited vertices that are not in a component yet.
    let mut unassigned: Vec<usize> = Vec::new();
    for root in 0..vertex_count {
        if visit_index[root] != NONE {
            continue;
        }
        // Recursion would overflow the call stack on a long history, so an explicit stack holds each vertex and the
        // index of its next edge.
        let mut call_stack = vec![(root, 0)];
        while let Some((vertex, edge_index)) = call_stack.pop() {
            if edge_index == 0 {
                (visit_index[vertex], low_link[vertex]) = (next_index, next_index);
                next_index += 1;
                unassigned.push(vertex);
            } else {
                let child = edges[vertex][edge_index - 1] as usize;
                low_link[vertex] = low_link[vertex].min(low_link[child]);
            }
            let mut next_edge_index = edge_index;
            let mut child = None;
            while let Some(&to) = edges[vertex].get(next_edge_index) {
                next_edge_index += 1;
                let to = to as usize;
                if visit_index[to] == NONE {
                    child = Some(to);
                    break;
                }
                if component_by_vertex[to] == NONE {
                    low_link[vertex] = low_link[vertex].min(visit_index[to]);
                }
            }
            if let Some(child) = child {
                call_stack.extend([(vertex, next_edge_index), (child, 0)]);
            } else if low_link[vertex] == visit_index[vertex] {
                while let Some(member) = unassigned.pop() {
                    component_by_vertex[member] = next_component;
                    if member == vertex {
                        break;
                    }
                }
                next_component += 1;
            }
        }
    }
    component_by_vertex
}
