//! The zone check of Gibbons and Korach ("Testing Shared Memories", 1997, section 4.1). It decides in O(n log n) time
//! whether a register is linearizable, if all its written values differ.
//!
//! A write and the reads that returned its value form a *cluster*. In a linearization, the operations of a cluster are
//! consecutive. A cluster's *first end* is the earliest time at which one of its operations ended, and its *last
//! beginning* is the latest time at which one of them began. Times are positions in the list of all events.
//!
//! The value was written no later than the first end, and was not overwritten before the last beginning. The
//! interval between these two times is the cluster's *zone*. If the first end is earlier than the last beginning, the
//! register holds the value throughout the zone (a *forward zone*). Otherwise the register holds the value at some time
//! in the zone (a *backward zone*). There is a conflict if two forward zones overlap, or if a backward zone lies
//! within a forward zone:
//!
//! ```text
//!   |--write 1--|                        |--read 1--|
//!               [=====forward zone of 1==]
//!          |--write 2--|    |------read 2------|
//!                      [====]                          conflict: forward zone of 2 overlaps that of 1
//!                 |-write 3-|
//!                 [---------]                          conflict: backward zone of 3 is within that of 1
//! ```
//!
//! The paper covers only completed operations. Here a write of unknown outcome is treated as a write that never ends.
//! If its value was never read, its zone has no end and so lies within no other zone. If its value was read, the
//! cluster's first end is the end of a read. That is correct, because the write took effect before that read ended.

use ringside_sorted::{sort_by_key, sort_few_by_key};

use super::problem::{Effect, INITIAL, RegisterOp, ValueId, count_values};

/// A *conflict*: a few operations that cannot be linearized.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ZoneConflict {
    /// A read of a value that was never written.
    NeverWritten { read: RegisterOp },
    /// A read that ended before the write of its value began.
    BeforeItsWrite { read: RegisterOp, write: RegisterOp },
    /// Two values, each of which must have been written before the other.
    TwoOrders(ZonePair),
}

/// The operations that put each of two clusters, A and B, before the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ZonePair {
    /// The first operation of A to end, or `None` if A is the cluster of the initial value, which precedes everything.
    pub(super) first_to_end_in_a: Option<RegisterOp>,
    /// An operation of B that began after `first_to_end_in_a` ended. This puts A before B.
    pub(super) last_to_begin_in_b: RegisterOp,
    /// The first operation of B to end.
    pub(super) first_to_end_in_b: RegisterOp,
    /// An operation of A that began after `first_to_end_in_b` ended. This puts B before A.
    pub(super) last_to_begin_in_a: RegisterOp,
}

/// Whether the zone check can decide these operations: there is no cas (compare-and-set), and no value was written
/// twice. The initial value counts as written once.
pub(super) fn applies(ops: &[RegisterOp]) -> bool {
    uniqueness_by_value(ops).into_iter().all(|is_unique| is_unique)
}

/// Returns, for each value, whether it was written at most once and never by a cas. The initial value counts as written
/// once.
fn uniqueness_by_value(ops: &[RegisterOp]) -> Vec<bool> {
    let mut is_unique = vec![true; count_values(ops)];
    let mut is_written = vec![false; is_unique.len()];
    is_written[INITIAL as usize] = true;
    for op in ops {
        match op.effect {
            Effect::Read(_) => {}
            Effect::Write(value) => {
                let was_written = std::mem::replace(&mut is_written[value as usize], true);
                is_unique[value as usize] &= !was_written;
            }
            Effect::Cas(_, value) => is_unique[value as usize] = false,
        }
    }
    is_unique
}

/// A write and the reads of its value.
#[derive(Clone, Copy, Debug, Default)]
struct Cluster {
    write: Option<RegisterOp>,
    first_to_end: Option<RegisterOp>,
    last_to_begin: Option<RegisterOp>,
    /// Whether this is the cluster of the register's initial value, which counts as written at position zero.
    is_initial: bool,
}

impl Cluster {
    fn add(&mut self, op: RegisterOp) {
        if self.first_to_end.is_none_or(|first| op.returned < first.returned) {
            self.first_to_end = Some(op);
        }
        if self.last_to_begin.is_none_or(|last| op.invoked > last.invoked) {
            self.last_to_begin = Some(op);
        }
    }

    /// Returns the position by which the value had certainly been written.
    fn first_end(&self) -> u32 {
        if self.is_initial { 0 } else { self.first_to_end.map_or(u32::MAX, |op| op.returned) }
    }

    /// Returns the position until which the value had certainly not been overwritten.
    fn last_beginning(&self) -> u32 {
        self.last_to_begin.map_or(0, |op| op.invoked)
    }

    fn is_forward(&self) -> bool {
        self.first_end() < self.last_beginning()
    }

    /// Lists the write, and the two operations whose end and beginning bound the zone.
    fn defining_ops(&self) -> impl Iterator<Item = RegisterOp> {
        let first = if self.is_initial { None } else { self.first_to_end };
        [self.write, first, self.last_to_begin].into_iter().flatten()
    }
}

/// Runs the zone check on `ops`, for which [`applies`] must be true. Returns the operations of the smallest
/// conflict found, or `None` if `ops` is linearizable.
pub(super) fn check(ops: &[RegisterOp]) -> Option<Vec<RegisterOp>> {
    let clusters = match group_into_clusters(ops) {
        Ok(clusters) => clusters,
        Err(conflict) => return Some(conflict),
    };
    let mut forward: Vec<&Cluster> =
        clusters.iter().filter(|cluster| cluster.is_forward()).collect();
    sort_by_key(&mut forward, |cluster| cluster.first_end());
    // The zones are sorted by their starts, so if any two overlap, two neighbours overlap.
    let overlapping =
        forward.windows(2).filter(|pair| pair[1].first_end() < pair[0].last_beginning());
    let mut conflicts: Vec<Vec<RegisterOp>> =
        overlapping.map(|pair| conflict_ops(pair[0], pair[1])).collect();
    if conflicts.is_empty() {
        // The forward zones are disjoint, so a backward zone can lie only within the last forward zone that begins
        // before it.
        for inner in clusters.iter().filter(|cluster| !cluster.is_forward()) {
            let earlier_zone_count =
                forward.partition_point(|outer| outer.first_end() < inner.last_beginning());
            let outer = earlier_zone_count.checked_sub(1).map(|index| forward[index]);
            if let Some(outer) = outer.filter(|outer| inner.first_end() < outer.last_beginning()) {
                conflicts.push(conflict_ops(outer, inner));
            }
        }
    }
    conflicts.into_iter().min_by_key(Vec::len)
}

/// Groups operations into clusters, by value. If a read has no write, or ended before its write began, returns the
/// operations of that conflict as the error.
fn group_into_clusters(ops: &[RegisterOp]) -> Result<Vec<Cluster>, Vec<RegisterOp>> {
    let mut clusters = vec![Cluster::default(); count_values(ops)];
    clusters[INITIAL as usize].is_initial = true;
    for op in ops {
        if let Effect::Write(value) = op.effect {
            clusters[value as usize].write = Some(*op);
            clusters[value as usize].add(*op);
        }
    }
    for op in ops {
        if let Effect::Read(value) = op.effect {
            let cluster = &mut clusters[value as usize];
            match cluster.write {
                None if !cluster.is_initial => return Err(vec![*op]),
                Some(write) if op.returned < write.invoked => return Err(vec![write, *op]),
                _ => cluster.add(*op),
            }
        }
    }
    Ok(clusters)
}

/// Lists the operations that show a conflict between two clusters, in the order of invocation and without duplicates.
fn conflict_ops(a: &Cluster, b: &Cluster) -> Vec<RegisterOp> {
    let mut ops: Vec<RegisterOp> = a.defining_ops().chain(b.defining_ops()).collect();
    sort_few_by_key(&mut ops, |op| op.id);
    ops.dedup();
    ops
}

/// Runs the zone check on only those values that were written at most once and never by a cas. This works even if the
/// zone check does not apply to the operations as a whole.
///
/// If the whole history is linearizable, so are the operations on those values alone: after all other operations are
/// removed from a valid order, each read still follows its write. A conflict among these operations is therefore a
/// conflict in the whole history. Finding no conflict proves nothing.
pub(super) fn check_unique_values(ops: &[RegisterOp]) -> Option<Vec<RegisterOp>> {
    let is_unique = uniqueness_by_value(ops);
    let has_unique_value = |op: &&RegisterOp| {
        let value = op.effect.written().or(op.effect.observed());
        value.is_none_or(|value| is_unique[value as usize])
    };
    check(&ops.iter().filter(has_unique_value).copied().collect::<Vec<_>>())
}

/// Classifies the conflict in the few operations that [`check`] returned. In a [`ZonePair`], A is the cluster with
/// the earlier first end.
pub(super) fn classify_conflict(ops: &[RegisterOp]) -> Option<ZoneConflict> {
    let clusters = match group_into_clusters(ops) {
        Ok(clusters) => clusters,
        Err(conflict) => {
            return match conflict[..] {
                [read] => Some(ZoneConflict::NeverWritten { read }),
                [write, read] => Some(ZoneConflict::BeforeItsWrite { read, write }),
                _ => None,
            };
        }
    };
    let mut values_by_first_end: Vec<ValueId> = (0..clusters.len() as ValueId).collect();
    sort_by_key(&mut values_by_first_end, |&value| clusters[value as usize].first_end());
    for &a in &values_by_first_end {
        for &b in &values_by_first_end {
            let cluster_a = &clusters[a as usize];
            let cluster_b = &clusters[b as usize];
            // A pair conflicts only if each cluster has an operation that ended before an operation of the other began.
            if a == b
                || cluster_a.first_end() >= cluster_b.last_beginning()
                || cluster_b.first_end() >= cluster_a.last_beginning()
            {
                continue;
            }
            let first_to_end_in_a =
                if cluster_a.is_initial { None } else { cluster_a.first_to_end };
            let other_ops =
                (cluster_b.last_to_begin, cluster_b.first_to_end, cluster_a.last_to_begin);
            if let (Some(last_to_begin_in_b), Some(first_to_end_in_b), Some(last_to_begin_in_a)) =
                other_ops
            {
                return Some(ZoneConflict::TwoOrders(ZonePair {
                    first_to_end_in_a,
                    last_to_begin_in_b,
                    first_to_end_in_b,
                    last_to_begin_in_a,
                }));
            }
        }
    }
    None
}
