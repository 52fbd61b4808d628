//! Works out which version each operation on a key wrote or read, for checking session guarantees.
//!
//! Each write creates a new version, even if it repeats a value. A history, the log of all invocations and returns,
//! records only the value that a read returned. If that value does not identify one write, the read gets a
//! *placeholder* version, whose write is unknown. Times are positions in the history.

use std::collections::BTreeMap;

use crate::{History, OperationId};

pub(super) type VersionId = u32;

/// The register's initial version.
pub(super) const INITIAL: VersionId = 0;

/// The range of positions in the history within which a version was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) begin: u32,
    /// [`u32::MAX`] if it is unknown whether the write ever ended.
    pub(super) end: u32,
}

/// An operation that took effect, or a write or compare-and-set that may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SessionOp {
    pub(super) id: OperationId,
    pub(super) process: u64,
    /// The version that the operation read, if any.
    pub(super) read: Option<VersionId>,
    /// The version that the operation wrote, if any.
    pub(super) written: Option<VersionId>,
    pub(super) invoked: u32,
    /// The position of the return, or [`u32::MAX`] if the outcome is unknown.
    pub(super) returned: u32,
    /// If the value that the operation read could come from several writes, the span that covers all those writes.
    pub(super) source_span: Option<Span>,
}

impl SessionOp {
    /// Returns the version that the operation wrote if `is_write` is set, or else the version that it read.
    pub(super) const fn version(&self, is_write: bool) -> Option<VersionId> {
        if is_write { self.written } else { self.read }
    }
}

/// The reason why the version that a read returned cannot be identified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ambiguity {
    /// The read returned a value that could come from several writes.
    RepeatedValue(OperationId),
    /// The read returned siblings.
    Siblings(OperationId),
    /// The read returned a value that was never written.
    NeverWritten(OperationId),
    /// The read found a tombstone as a sibling of its value.
    TombstoneSibling(OperationId),
}

/// The rule for choosing the write that a read saw, when the read's value could come from several writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SourceAssumption {
    /// No assumption. The read gets a placeholder version, written at some time within the span of those writes.
    Placeholder,
    /// The last write that began before the read returned.
    LastBegun,
    /// The last write that ended before the read began, or else the first write.
    LastEnded,
}

/// The operations on one key, with their versions.
#[derive(Debug)]
pub(super) struct KeyOps {
    pub(super) ops: Vec<SessionOp>,
    /// The reason why some read's version cannot be identified, or `None` if the versions of all reads are known.
    pub(super) ambiguity: Option<Ambiguity>,
    /// For each version, the IDs of its values, which `add_writes` assigns. A version has one value, except that the
    /// placeholder for a read of siblings has the values of all the siblings.
    value_ids: Vec<Vec<u32>>,
    /// For each version, the span of its write, or `None` if the write is not known.
    pub(super) write_spans: Vec<Option<Span>>,
}

/// A write of a value.
#[derive(Clone, Copy)]
struct Write {
    version: VersionId,
    span: Span,
}

impl KeyOps {
    /// Numbers the versions of a key. Failed operations and reads without a result are left out.
    ///
    /// `split_siblings` splits a read's result into its siblings.
    pub(super) fn new<K, V: Ord>(
        history: &History<K, V>,
        ids: &[OperationId],
        initial: &V,
        split_siblings: impl Fn(&V) -> &[V],
        assumption: SourceAssumption,
    ) -> Self {
        let mut key_ops = Self {
            ops: Vec::with_capacity(ids.len()),
            ambiguity: None,
            value_ids: Vec::new(),
            write_spans: Vec::new(),
        };
        let writes_by_value = key_ops.add_writes(history, ids, initial);
        let operations = history.operations();
        let mut never_written_versions: BTreeMap<&V, VersionId> = BTreeMap::new();
        for index in 0..key_ops.ops.len() {
            let op = key_ops.ops[index];
            let found_tombstone = operations[op.id.0 as usize].is_partial;
            let Some(value) = operations[op.id.0 as usize].call.observed() else {
                continue;
            };
            // The history leaves a tombstone out of a read's value. A delete is a write of the initial value, so add
            // the initial value as another sibling.
            let mut sibling_values: Vec<&V> = split_siblings(value).iter().collect();
            if found_tombstone {
                sibling_values.extend(sibling_values.is_empty().then_some(value));
                sibling_values.push(initial);
            }
            let is_written = |value: &&V| writes_by_value.contains_key(value);
            // Whether the read can be matched to a write of its value. A value with a single write is always matched to
            // that write. If a value has several writes, at least one write must have begun before the read
            // returned. Otherwise, the value counts as never written.
            let has_source = |(_, writes): &&(u32, Vec<Write>)| {
                writes.len() == 1 || possible_sources(writes, &op).next().is_some()
            };
            // There are three cases: the read returned one written value, or siblings that were all written, or a value
            // that nobody wrote.
            let (read_version, source_span) = if let Some((value_id, writes)) =
                writes_by_value.get(value).filter(|_| !found_tombstone).filter(has_source)
            {
                key_ops.resolve_read_version(*value_id, writes, &op, assumption)
            } else if !sibling_values.is_empty() && sibling_values.iter().all(is_written) {
                key_ops.record_ambiguity(if found_tombstone {
                    Ambiguity::TombstoneSibling(op.id)
                } else {
                    Ambiguity::Siblings(op.id)
                });
                let sibling_writes =
                    sibling_values.iter().filter_map(|value| writes_by_value.get(value));
                let sibling_writes: Vec<&(u32, Vec<Write>)> = sibling_writes.collect();
                let sources =
                    sibling_writes.iter().flat_map(|(_, writes)| possible_sources(writes, &op));
                let span = covering_span(sources.map(|write| write.span));
                (
                    key_ops.add_version(
                        sibling_writes.iter().map(|(value_id, _)| *value_id).collect(),
                        None,
                    ),
                    span,
                )
            } else {
                key_ops.record_ambiguity(Ambiguity::NeverWritten(op.id));
                let value_id = (writes_by_value.len() + never_written_versions.len()) as u32;
                let version = never_written_versions
                    .entry(value)
                    .or_insert_with(|| key_ops.add_version(vec![value_id], None));
                (*version, None)
            };
            (key_ops.ops[index].read, key_ops.ops[index].source_span) =
                (Some(read_version), source_span);
        }
        key_ops.ops.retain(|op| op.read.is_some() || op.written.is_some());
        key_ops
    }

    /// Fills `ops` with the operations that did not fail, and gives each write a version. Returns, for each written
    /// value, a new ID and the writes of that value.
    fn add_writes<'history, K, V: Ord>(
        &mut self,
        history: &'history History<K, V>,
        ids: &[OperationId],
        initial: &'history V,
    ) -> BTreeMap<&'history V, (u32, Vec<Write>)> {
        let mut writes_by_value: BTreeMap<&V, (u32, Vec<Write>)> = BTreeMap::new();
        let mut add_write = |key_ops: &mut Self, value, span| {
            let next_value_id = writes_by_value.len() as u32;
            let (value_id, writes) =
                writes_by_value.entry(value).or_insert((next_value_id, Vec::new()));
            let version = key_ops.add_version(vec![*value_id], Some(span));
            writes.push(Write { version, span });
            version
        };
        // The initial value counts as written before the history begins.
        add_write(self, initial, Span { begin: 0, end: 0 });
        for &id in ids {
            let operation = &history.operations()[id.0 as usize];
            // `may_count` is `false` if the operation certainly had no effect.
            if !operation.may_count() {
                continue;
            }
            let span = Span { begin: operation.invoked, end: operation.returned() };
            let written = operation.call.written().map(|value| add_write(self, value, span));
            self.ops.push(SessionOp {
                id,
                process: operation.process,
                read: None,
                written,
                invoked: operation.invoked,
                returned: operation.returned(),
                source_span: None,
            });
        }
        writes_by_value
    }

    /// Returns the first operation that may have been seen to take effect, and that the history marks as unordered. The store may treat such
    /// an operation's version as concurrent with, or older than, a version that the same client had already seen.
    ///
    /// Looks at writes if `is_write` is set, and otherwise at reads.
    pub(super) fn first_unordered<K, V>(
        &self,
        history: &History<K, V>,
        is_write: bool,
    ) -> Option<OperationId> {
        let is_unordered = |op: &SessionOp| {
            let is_selected_kind = op.read.is_none() == is_write;
            is_selected_kind && history.get(op.id).is_some_and(|operation| operation.is_unordered)
        };
        let mut unordered_ops = self.ops.iter().filter(|op| is_unordered(op));
        let was_read = |op: &SessionOp| self.ops.iter().any(|other| other.read == op.written);
        // A value that expires has a later write of the initial value, whose outcome is unknown too. A read of the initial
        // value may then have found the expired write.
        let is_initial = |version: Option<VersionId>| {
            version.is_some_and(|version| self.value_ids[version as usize] == self.value_ids[0])
        };
        let expiries =
            self.ops.iter().filter(|op| op.returned == u32::MAX && is_initial(op.written));
        let last_expiry = expiries.map(|op| op.invoked).max();
        let last_empty_read =
            self.ops.iter().filter(|op| is_initial(op.read)).map(|op| op.returned).max();
        let may_have_expired = |op: &SessionOp| Some(op.invoked) < last_expiry.min(last_empty_read);
        unordered_ops
            .find(|op| op.returned != u32::MAX || may_have_expired(op) || was_read(op))
            .map(|op| op.id)
    }

    /// Records the key's first ambiguity, but prefers any other kind to `RepeatedValue`. A [`SourceAssumption`] can
    /// resolve only repeated values, so the caller must learn of the ambiguities that it cannot resolve.
    fn record_ambiguity(&mut self, ambiguity: Ambiguity) {
        let is_replaceable = matches!(self.ambiguity, None | Some(Ambiguity::RepeatedValue(_)));
        if self.ambiguity.is_none()
            || is_replaceable && !matches!(ambiguity, Ambiguity::RepeatedValue(_))
        {
            self.ambiguity = Some(ambiguity);
        }
    }

    fn add_version(&mut self, value_ids: Vec<u32>, write_span: Option<Span>) -> VersionId {
        self.value_ids.push(value_ids);
        self.write_spans.push(write_span);
        self.value_ids.len() as u32 - 1
    }

    /// Returns the version that an operation read. If that is a placeholder for several possible writes, also returns
    /// the span of those writes.
    fn resolve_read_version(
        &mut self,
        value_id: u32,
        writes: &[Write],
        op: &SessionOp,
        assumption: SourceAssumption,
    ) -> (VersionId, Option<Span>) {
        if let [only] = writes {
            return (only.version, None);
        }
        let candidates: Vec<&Write> = possible_sources(writes, op).collect();
        if let [only] = candidates[..] {
            return (only.version, None);
        }
        self.record_ambiguity(Ambiguity::RepeatedValue(op.id));
        let last_ended = candidates.iter().rfind(|write| write.span.end < op.invoked);
        let assumed = match assumption {
            SourceAssumption::Placeholder => None,
            SourceAssumption::LastBegun => candidates.last(),
            SourceAssumption::LastEnded => last_ended.or(candidates.first()),
        };
        if let Some(write) = assumed {
            return (write.version, None);
        }
        (
            self.add_version(vec![value_id], None),
            covering_span(candidates.iter().map(|write| write.span)),
        )
    }

    pub(super) fn version_count(&self) -> u32 {
        self.value_ids.len() as u32
    }

    /// Whether two versions certainly differ. A placeholder may stand for any version with the same value, so it
    /// certainly differs only from versions with other values.
    pub(super) fn certainly_differ(&self, one: VersionId, other: VersionId) -> bool {
        let has_known_write = |version: VersionId| self.write_spans[version as usize].is_some();
        let value_ids = |version: VersionId| &self.value_ids[version as usize];
        one != other
            && (has_known_write(one) && has_known_write(other)
                || value_ids(one).iter().all(|value_id| !value_ids(other).contains(value_id)))
    }
}

/// Returns the writes that `op` may have read: those that began before `op` returned. A compare-and-set cannot read its
/// own write.
fn possible_sources<'writes>(
    writes: &'writes [Write],
    op: &SessionOp,
) -> impl Iterator<Item = &'writes Write> {
    let returned = op.returned;
    let own_version = op.written;
    writes
        .iter()
        .filter(move |write| write.span.begin < returned && Some(write.version) != own_version)
}

/// Returns the shortest span that covers all the given spans, or `None` if there are no spans.
fn covering_span(spans: impl Iterator<Item = Span>) -> Option<Span> {
    spans.reduce(|one, other| Span {
        begin: one.begin.min(other.begin),
        end: one.end.max(other.end),
    })
}

/// Returns the operations that took effect. All successful operations took effect. A write of unknown outcome took
/// effect if an operation that took effect has read its version.
pub(super) fn effective_ops(ops: &[SessionOp]) -> Vec<SessionOp> {
    let uncertain_ops = ops.iter().enumerate().filter(|(_, op)| op.returned == u32::MAX);
    let uncertain_writers: BTreeMap<VersionId, usize> =
        uncertain_ops.filter_map(|(index, op)| Some((op.written?, index))).collect();
    let mut took_effect: Vec<bool> = ops.iter().map(|op| op.returned != u32::MAX).collect();
    let mut pending: Vec<usize> = (0..ops.len()).filter(|&index| took_effect[index]).collect();
    while let Some(index) = pending.pop() {
        let writer = ops[index].read.and_then(|version| uncertain_writers.get(&version));
        if let Some(&writer) = writer.filter(|&&writer| !took_effect[writer]) {
            took_effect[writer] = true;
            pending.push(writer);
        }
    }
    ops.iter().zip(took_effect).filter_map(|(op, took_effect)| took_effect.then_some(*op)).collect()
}
