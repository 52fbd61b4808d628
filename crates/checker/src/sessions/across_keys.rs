//! Monotonic writes and writes follow reads over several keys.
//!
//! Both guarantees order a write after everything that its session had written or read before, on any key. A session
//! that sees the write must see those earlier writes too:
//!
//! ```text
//! 0  |-write x=1-| |-write y=2-|
//! 1                               |-read y=2-| |-read x: nothing-|
//! ```
//!
//! Process 1 has seen `y=2`, and by monotonic writes that came after `x=1`. So its read of `x` must return 1 or a newer
//! value, if its reads are monotonic. A value is certainly older if its write ended before the other write began. As
//! with every contradiction here, it shows that two guarantees cannot both hold.

use ringside_sorted::{sort_by, sort_by_key};
use std::collections::BTreeMap;
use std::fmt::Display;

use super::versions::{KeyOps, SessionOp, VersionId};
use super::{Guarantee, SessionWitness};
use crate::{Completion, History, OperationId};

/// An operation that a session did on a key before a write, with the version that it had of that key.
#[derive(Clone, Copy)]
struct EarlierOp {
    returned: u32,
    /// The position at which the write of the version began.
    began: u32,
    id: OperationId,
    /// The write of the version.
    write: OperationId,
}

/// A write that a session has seen, and the read that found it.
#[derive(Clone, Copy)]
struct SeenWrite {
    key: usize,
    write: SessionOp,
    read: OperationId,
}

/// A guarantee over several keys.
pub(super) struct AcrossKeys<'keys, K> {
    keys: &'keys [(&'keys K, KeyOps)],
    guarantee: Guarantee,
    /// The write of each version of each key.
    writers: Vec<BTreeMap<VersionId, SessionOp>>,
    /// The operations of each session on each key, by their ends. Each entry has the newest version so far.
    earlier: BTreeMap<(u64, usize), Vec<EarlierOp>>,
}

impl<'keys, K: Display + Clone> AcrossKeys<'keys, K> {
    /// Collects what the guarantee, which must be one of the two, orders before later writes.
    pub(super) fn new(keys: &'keys [(&'keys K, KeyOps)], guarantee: Guarantee) -> Self {
        let writers: Vec<BTreeMap<VersionId, SessionOp>> = keys
            .iter()
            .map(|(_, key)| key.ops.iter().filter_map(|op| Some((op.written?, *op))).collect())
            .collect();
        let mut earlier: BTreeMap<(u64, usize), Vec<EarlierOp>> = BTreeMap::new();
        for (index, (_, key)) in keys.iter().enumerate() {
            for op in key.ops.iter().filter(|op| op.returned != u32::MAX) {
                let version = op.version(guarantee == Guarantee::MonotonicWrites);
                let Some(write) = version.and_then(|version| writers[index].get(&version)) else {
                    continue;
                };
                let began = write.invoked;
                let returned = op.returned;
                let earlier_op = EarlierOp { returned, began, id: op.id, write: write.id };
                earlier.entry((op.process, index)).or_default().push(earlier_op);
            }
        }
        for list in earlier.values_mut() {
            sort_by_key(list, |earlier_op| earlier_op.returned);
            for index in 1..list.len() {
                if list[index].began < list[index - 1].began {
                    let returned = list[index].returned;
                    list[index] = EarlierOp { returned, ..list[index - 1] };
                }
            }
        }
        Self { keys, guarantee, writers, earlier }
    }

    /// Returns the first read that is older than what its session had seen on another key.
    pub(super) fn find_violation<V: Display>(
        &self,
        history: &History<K, V>,
    ) -> Option<SessionWitness<K>> {
        let mut boundaries: Vec<(u32, usize, &SessionOp)> = Vec::new();
        for (index, (_, key)) in self.keys.iter().enumerate() {
            for op in key.ops.iter().filter(|op| op.read.is_some() && op.returned != u32::MAX) {
                boundaries.extend([(op.invoked, index, op), (op.returned, index, op)]);
            }
        }
        sort_by_key(&mut boundaries, |(position, ..)| *position);
        // The last writes of each other session that a session has seen, on two different keys: one of them is on
        // another key than the next read.
        let mut seen: BTreeMap<u64, BTreeMap<u64, Vec<SeenWrite>>> = BTreeMap::new();
        for (position, index, op) in boundaries {
            let seen = seen.entry(op.process).or_default();
            if position == op.invoked {
                let witness = seen.values().flatten().filter(|seen_write| seen_write.key != index);
                let mut witness =
                    witness.filter_map(|seen_write| self.older(index, op, seen_write));
                if let Some((earlier, seen_write)) = witness.next() {
                    return Some(self.witness(history, index, op, earlier, seen_write));
                }
                continue;
            }
            let write = op.read.and_then(|version| self.writers[index].get(&version));
            if let Some(&write) = write.filter(|write| write.process != op.process) {
                let seen = seen.entry(write.process).or_default();
                seen.push(SeenWrite { key: index, write, read: op.id });
                sort_by_key(seen, |seen_write| std::cmp::Reverse(seen_write.write.invoked));
                let newest = seen[0].key;
                let other = seen.iter().position(|seen_write| seen_write.key != newest);
                if let Some(other) = other {
                    seen.swap(1, other);
                }
                seen.truncate(if other.is_some() { 2 } else { 1 });
            }
        }
        None
    }

    /// Returns what came before a write that a session has seen, if what it reads now is older.
    fn older(
        &self,
        index: usize,
        op: &SessionOp,
        seen: &SeenWrite,
    ) -> Option<(EarlierOp, SeenWrite)> {
        let earlier = self.earlier.get(&(seen.write.process, index))?;
        let before = earlier.partition_point(|earlier_op| earlier_op.returned < seen.write.invoked);
        let earlier = earlier[..before].last()?;
        let written = op.source_span.or(self.keys[index].1.write_spans[op.read? as usize])?;
        (written.end < earlier.began).then_some((*earlier, *seen))
    }

    fn witness<V: Display>(
        &self,
        history: &History<K, V>,
        index: usize,
        op: &SessionOp,
        earlier: EarlierOp,
        seen: SeenWrite,
    ) -> SessionWitness<K> {
        let key = self.keys[index].0;
        let other = self.keys[seen.key].0;
        let name = |id: OperationId| history.describe(id);
        let value = |id: OperationId| {
            let call = &history.operations()[id.0 as usize].call;
            call.written().map_or_else(String::new, ToString::to_string)
        };
        let writer = op.read.and_then(|version| self.writers[index].get(&version));
        let mut operations = vec![earlier.write, earlier.id, seen.write.id, seen.read, op.id];
        operations.extend(writer.map(|write| write.id));
        sort_by(&mut operations, Ord::cmp);
        operations.dedup();
        let why = format!(
            "{} ended before {} on key {other} began, so by {} a session that has seen {} sees {} or a newer value on key {key}; \
             {} ended before {} began, which found an older value",
            name(earlier.id),
            name(seen.write.id),
            self.guarantee.name(),
            value(seen.write.id),
            value(earlier.write),
            name(seen.read),
            name(op.id),
        );
        debug_assert!(
            operations.iter().all(|id| {
                !matches!(history.operations()[id.0 as usize].end, Completion::Fail(_))
            }),
            "a failed operation is no evidence"
        );
        SessionWitness { key: key.clone(), operations, why }
    }
}
