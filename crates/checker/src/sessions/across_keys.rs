//! Checks two session guarantees across keys: *monotonic writes* and *writes follow reads*.
//!
//! A session is one client process. Each guarantee orders a write W after certain earlier writes, on any key, which are
//! called W's *predecessors*. Under *monotonic writes*, the predecessors are the earlier writes of W's session. Under
//! *writes follow reads*, they are the writes that W's session had read. A session that sees W must see W's
//! predecessors too. In this example, process 1 breaks that rule:
//!
//! ```text
//! 0  |-write x=1-| |-write y=2-|
//! 1                               |-read y=2-| |-read x: nothing-|
//! ```
//!
//! Process 1 has seen `y=2`, and `x=1` is a predecessor of that write. So process 1 must read `x=1` or a newer value. A
//! value counts as older than `x=1` only if the write of that value ended before the write of `x=1` began.
//!
//! This argument assumes that the reads of process 1 are monotonic. So a violation shows only that either the checked
//! guarantee or *monotonic reads* is broken.
//!
//! Times are positions in the history, the list of all invocations and returns. An operation of unknown outcome returns
//! at `u32::MAX`. A `SessionOp`'s fields `read` and `written` are the versions that the operation read and wrote.

use ringside_sorted::{sort_by, sort_by_key};
use std::collections::BTreeMap;
use std::fmt::Display;

use super::versions::{KeyOps, SessionOp, VersionId};
use super::{Guarantee, SessionWitness};
use crate::{Completion, History, OperationId};

/// A predecessor of a session's later writes: an earlier write whose version the session has written or read.
#[derive(Clone, Copy)]
struct Predecessor {
    /// The position at which `operation` returned. `write` is a predecessor of the writes that begin later.
    returned: u32,
    /// The position at which `write` began.
    write_invoked: u32,
    /// The operation that wrote or read the version.
    operation: OperationId,
    /// The write of the version. For monotonic writes, this is the same as `operation`.
    write: OperationId,
}

/// A write of another session that a session has seen, together with the read that returned the write.
#[derive(Clone, Copy)]
struct SeenWrite {
    key_index: usize,
    write: SessionOp,
    read: OperationId,
}

/// The checker of one guarantee across keys.
pub(super) struct AcrossKeysChecker<'keys, K> {
    /// Each key with its operations. Elsewhere in this file, a key is identified by its index in this slice.
    keys: &'keys [(&'keys K, KeyOps)],
    guarantee: Guarantee,
    /// The write of each version of each key.
    writes_by_version: Vec<BTreeMap<VersionId, SessionOp>>,
    /// For each session and key index, the predecessors, sorted by `returned`. Each entry holds the write that
    /// began last among those whose versions the session had written or read by that position.
    predecessors: BTreeMap<(u64, usize), Vec<Predecessor>>,
}

impl<'keys, K: Display + Clone> AcrossKeysChecker<'keys, K> {
    /// Indexes the predecessors. `guarantee` must be monotonic writes or writes follow reads.
    pub(super) fn new(keys: &'keys [(&'keys K, KeyOps)], guarantee: Guarantee) -> Self {
        let writes_by_version: Vec<BTreeMap<VersionId, SessionOp>> = keys
            .iter()
            .map(|(_, key_ops)| {
                key_ops.ops.iter().filter_map(|op| Some((op.written?, *op))).collect()
            })
            .collect();
        let mut predecessors: BTreeMap<(u64, usize), Vec<Predecessor>> = BTreeMap::new();
        for (key_index, (_, key_ops)) in keys.iter().enumerate() {
            for op in key_ops.ops.iter().filter(|op| op.returned != u32::MAX) {
                let wants_written_version = guarantee == Guarantee::MonotonicWrites;
                let version = op.version(wants_written_version);
                let Some(write) =
                    version.and_then(|version| writes_by_version[key_index].get(&version))
                else {
                    continue;
                };
                let write_invoked = write.invoked;
                let returned = op.returned;
                let predecessor =
                    Predecessor { returned, write_invoked, operation: op.id, write: write.id };
                predecessors.entry((op.process, key_index)).or_default().push(predecessor);
            }
        }
        for list in predecessors.values_mut() {
            sort_by_key(list, |predecessor| predecessor.returned);
            // If the previous entry's write began later than this entry's write, carry that write forward.
            for index in 1..list.len() {
                if list[index].write_invoked < list[index - 1].write_invoked {
                    let returned = list[index].returned;
                    list[index] = Predecessor { returned, ..list[index - 1] };
                }
            }
        }
        Self { keys, guarantee, writes_by_version, predecessors }
    }

    /// Finds the first read that violates the guarantee: the read's session has seen a write on another key, but the
    /// read misses a predecessor of that write.
    pub(super) fn find_violation<V: Display>(
        &self,
        history: &History<K, V>,
    ) -> Option<SessionWitness<K>> {
        // Visit each read twice, in order of time: check the read at its invocation, and record its result at its
        // return.
        let mut read_events: Vec<(u32, usize, &SessionOp)> = Vec::new();
        for (key_index, (_, key_ops)) in self.keys.iter().enumerate() {
            for op in key_ops.ops.iter().filter(|op| op.read.is_some() && op.returned != u32::MAX) {
                read_events.extend([(op.invoked, key_index, op), (op.returned, key_index, op)]);
            }
        }
        sort_by_key(&mut read_events, |(position, ..)| *position);
        // For each reading session and each writing session, the seen writes that began last, on up to two different
        // keys. Two are enough: whichever key is read next, one of the two writes is on a different key.
        let mut seen_per_reader: BTreeMap<u64, BTreeMap<u64, Vec<SeenWrite>>> = BTreeMap::new();
        for (position, key_index, op) in read_events {
            let seen_per_writer = seen_per_reader.entry(op.process).or_default();
            if position == op.invoked {
                let writes_on_other_keys = seen_per_writer
                    .values()
                    .flatten()
                    .filter(|seen_write| seen_write.key_index != key_index);
                let mut violations = writes_on_other_keys.filter_map(|seen_write| {
                    self.find_missed_predecessor(key_index, op, seen_write)
                });
                if let Some((predecessor, seen_write)) = violations.next() {
                    return Some(self.build_witness(
                        history,
                        key_index,
                        op,
                        predecessor,
                        seen_write,
                    ));
                }
                continue;
            }
            let write = op.read.and_then(|version| self.writes_by_version[key_index].get(&version));
            if let Some(&write) = write.filter(|write| write.process != op.process) {
                let seen_writes = seen_per_writer.entry(write.process).or_default();
                seen_writes.push(SeenWrite { key_index, write, read: op.id });
                // Keep the write that began last, and the one that began last on any other key.
                sort_by_key(seen_writes, |seen_write| std::cmp::Reverse(seen_write.write.invoked));
                let last_key_index = seen_writes[0].key_index;
                let other_key_entry = seen_writes
                    .iter()
                    .position(|seen_write| seen_write.key_index != last_key_index);
                if let Some(other_key_entry) = other_key_entry {
                    seen_writes.swap(1, other_key_entry);
                }
                seen_writes.truncate(if other_key_entry.is_some() { 2 } else { 1 });
            }
        }
        None
    }

    /// Checks `read` against a write that its session has seen. If `read` returned a version that is older than a
    /// predecessor of that write, returns the predecessor and the seen write.
    fn find_missed_predecessor(
        &self,
        key_index: usize,
        read: &SessionOp,
        seen_write: &SeenWrite,
    ) -> Option<(Predecessor, SeenWrite)> {
        let predecessors = self.predecessors.get(&(seen_write.write.process, key_index))?;
        let ended_count = predecessors
            .partition_point(|predecessor| predecessor.returned < seen_write.write.invoked);
        let predecessor = predecessors[..ended_count].last()?;
        let returned_version = read.read?;
        // `write_span` is the interval in which the returned version was written. If several writes could have produced
        // the version, `source_span` is set and covers all of those writes.
        let write_span =
            read.source_span.or(self.keys[key_index].1.write_spans[returned_version as usize])?;
        (write_span.end < predecessor.write_invoked).then_some((*predecessor, *seen_write))
    }

    /// Builds the evidence for a violation: the operations involved, and a sentence that explains why `read` is wrong.
    fn build_witness<V: Display>(
        &self,
        history: &History<K, V>,
        key_index: usize,
        read: &SessionOp,
        predecessor: Predecessor,
        seen_write: SeenWrite,
    ) -> SessionWitness<K> {
        let key = self.keys[key_index].0;
        let other_key = self.keys[seen_write.key_index].0;
        let describe = |id: OperationId| history.describe(id);
        let written_value = |id: OperationId| {
            let call = &history.operations()[id.0 as usize].call;
            call.written().map_or_else(String::new, ToString::to_string)
        };
        let source_write =
            read.read.and_then(|version| self.writes_by_version[key_index].get(&version));
        let mut operations = vec![
            predecessor.write,
            predecessor.operation,
            seen_write.write.id,
            seen_write.read,
            read.id,
        ];
        operations.extend(source_write.map(|write| write.id));
        sort_by(&mut operations, Ord::cmp);
        operations.dedup();
        let why = format!(
            "{predecessor_op} ended before {seen_write_op} on key {other_key} began, so by {guarantee} a session \
             that has seen {seen_value} sees {predecessor_value} or a newer value on key {key}; \
             {earlier_read} ended before {violating_read} began, which found an older value",
            predecessor_op = describe(predecessor.operation),
            seen_write_op = describe(seen_write.write.id),
            guarantee = self.guarantee.name(),
            seen_value = written_value(seen_write.write.id),
            predecessor_value = written_value(predecessor.write),
            earlier_read = describe(seen_write.read),
            violating_read = describe(read.id),
        );
        debug_assert!(
            operations.iter().all(|id| {
                !matches!(history.operations()[id.0 as usize].end, Completion::Fail(_))
            }),
            "a witness must not contain a failed operation"
        );
        SessionWitness { key: key.clone(), operations, why }
    }
}
