//! The four session guarantees (Terry, Demers, Petersen, Spreitzer, Theimer and Welch, "Session
//! Guarantees for Weakly Consistent Replicated Data", 1994), for registers.
//!
//! The input is a history, the log of the clients' operations. A session is one client, which a history calls a
//! process. Within a session, an operation *precedes* another operation on the same key if it took effect and ended
//! before the other began. A version is a written value or the register's initial value. Writing `x <= y` for "y is x
//! or comes after it", the guarantees are:
//!
//! | guarantee | if, in one session, | then it requires |
//! |---|---|---|
//! | read your writes | a write of x precedes a read of y | x <= y |
//! | monotonic reads | a read of x precedes a read of y | x <= y |
//! | monotonic writes | a write of x precedes a write of y | x <= y |
//! | writes follow reads | a read of x precedes a write of y | x <= y |
//!
//! A cas (compare-and-set) from `a` to `b` is a read of `a` and a write of `b` at once. A write of unknown outcome is
//! treated as having taken effect only if some operation read its value. Such a write never precedes another operation,
//! because the write has no known end.
//!
//! The meaning of `x <= y` depends on what is known about the versions:
//!
//! - [`check_with_version_order`] takes the order of the versions (their vectors or timestamps) from its caller. Each
//!   guarantee is then checked exactly, by its row in the table.
//! - [`check`] has only the history, which does not show the order of the versions. It collects constraints on that
//!   order, and reports a guarantee as broken if no order satisfies them:
//!   - The initial version is the oldest, and a cas writes a version right after the version that it found.
//!   - *Read your writes* and *monotonic reads* are checked against the order in which versions were written: of two
//!     writes that did not overlap, the later write has the newer version.
//!   - *Monotonic writes* and *writes follow reads* are claims about the order of writes, so their check cannot assume
//!     that order. They are checked against the order in which each session read the versions, but that order is
//!     reliable only if reads are monotonic. So a violation gives the weaker verdict [`GuaranteeVerdict::Contested`]:
//!     either the guarantee being checked or monotonic reads is broken.
//!
//! A guarantee is broken if the constraints form a cycle through at least two versions, and one constraint in the cycle
//! comes from the guarantee's row in the table. If there is no cycle, the store may still break the guarantee, but the
//! clients could not have noticed.
//!
//! The table is applied key by key. That is enough for read your writes and monotonic reads, because a read returns
//! only one key. Monotonic writes and writes follow reads also order writes on different keys. So [`check`] also checks
//! this rule: if write A is ordered before write B on another key, a session that has seen B must also see A.
//!
//! # Values that were written more than once
//!
//! A delete writes "no value", and there may be many deletes. If a read's value could come from several writes,
//! [`check`] decides as follows:
//!
//! - The guarantee is broken if it is broken no matter which of these writes the read saw.
//! - The guarantee holds if the key is linearizable, or if there is no violation when each such read is assumed to have
//!   seen the latest of its possible writes.
//! - Otherwise the result is [`GuaranteeVerdict::Undecided`].
//!
//! A read that returned siblings is treated like a read with several possible writes: the writes of its siblings. A
//! history does not record which earlier writes a sibling replaces. So if no violation is found on such a key, the
//! result is undecided.
//!
//! # Unordered operations
//!
//! A history can mark an operation as *unordered*. This means that the store may treat the operation's version as
//! concurrent with, or older than, a version that the same process had already seen. The values alone may not reveal
//! this, so the mark can also make the result undecided.

mod across_keys;
mod explanation;
mod versions;
mod with_version_order;
mod without_version_order;

use std::cell::OnceCell;
use std::fmt::Display;
use std::ops::Range;

use crate::register::{self, SearchLimits, Verdict};
use crate::{Call, Completion, History, OperationId};

use across_keys::AcrossKeysChecker;
use versions::{Ambiguity, KeyOps, SessionOp, SourceAssumption};
pub use with_version_order::check_with_version_order;

/// One of the four guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Guarantee {
    /// A session's reads return its own earlier writes, or newer versions.
    ReadYourWrites,
    /// A session never reads a version older than a version that it has already read.
    MonotonicReads,
    /// A session's writes take effect in the order in which it made them.
    MonotonicWrites,
    /// A session's writes are ordered after the versions that it has read.
    WritesFollowReads,
}

impl Guarantee {
    /// All four guarantees, in the order of the paper.
    pub const ALL: [Self; 4] = [
        Self::ReadYourWrites,
        Self::MonotonicReads,
        Self::WritesFollowReads,
        Self::MonotonicWrites,
    ];

    /// Returns the English name of the guarantee, such as "read your writes".
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReadYourWrites => "read your writes",
            Self::MonotonicReads => "monotonic reads",
            Self::MonotonicWrites => "monotonic writes",
            Self::WritesFollowReads => "writes follow reads",
        }
    }

    /// Each guarantee relates an earlier operation to a later operation. Returns `(earlier_is_write, later_is_write)`.
    const fn which_are_writes(self) -> (bool, bool) {
        match self {
            Self::ReadYourWrites => (true, false),
            Self::MonotonicReads => (false, false),
            Self::MonotonicWrites => (true, true),
            Self::WritesFollowReads => (false, true),
        }
    }

    /// Whether the guarantee constrains the order of writes. The other two guarantees constrain what reads return.
    const fn constrains_writes(self) -> bool {
        self.which_are_writes().1
    }
}

/// The result of checking one session guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GuaranteeVerdict<K> {
    /// Nothing in the history contradicts the guarantee.
    Holds,
    /// The guarantee is broken.
    Broken(SessionWitness<K>),
    /// Either this guarantee or monotonic reads is broken, but the history does not show which.
    Contested(SessionWitness<K>),
    /// The history does not show whether the guarantee holds.
    Undecided {
        /// The key on which the guarantee is undecided.
        key: K,
        /// The operation that prevents a decision. Despite the field's name, this is not always a read: it can also be
        /// a write that the history marks as unordered.
        read: OperationId,
        /// The reason as a sentence, without its full stop.
        why: String,
    },
}

/// A minimal set of operations that breaks a guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionWitness<K> {
    /// The key of the operations.
    pub key: K,
    /// The operations, in the order of their invocations. None of them can be removed.
    pub operations: Vec<OperationId>,
    /// The explanation as a sentence, without its full stop.
    pub why: String,
}

/// The verdicts on the four guarantees.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionReport<K> {
    /// One verdict per guarantee, in the order of [`Guarantee::ALL`].
    pub verdicts: [(Guarantee, GuaranteeVerdict<K>); 4],
}

impl<K> SessionReport<K> {
    /// Returns the verdict on a guarantee.
    pub fn of(&self, guarantee: Guarantee) -> &GuaranteeVerdict<K> {
        let [first, others @ ..] = &self.verdicts;
        others
            .iter()
            .find(|(candidate, _)| *candidate == guarantee)
            .map_or(&first.1, |(_, verdict)| verdict)
    }

    /// Whether a guarantee holds and no other verdict casts doubt on it, or `None` if that is unknown.
    ///
    /// For *read your writes* and *monotonic reads*, `Some(true)` also requires that *monotonic writes* and *writes
    /// follow reads* hold, because a contested verdict on those two may really be caused by a stale read.
    pub fn is_kept(&self, guarantee: Guarantee) -> Option<bool> {
        let write_guarantees_hold = || {
            let write_verdicts =
                self.verdicts.iter().filter(|(guarantee, _)| guarantee.constrains_writes());
            write_verdicts
                .into_iter()
                .all(|(_, verdict)| matches!(verdict, GuaranteeVerdict::Holds))
        };
        match self.of(guarantee) {
            GuaranteeVerdict::Broken(_) => Some(false),
            GuaranteeVerdict::Holds if guarantee.constrains_writes() || write_guarantees_hold() => {
                Some(true)
            }
            _ => None,
        }
    }

    /// Whether all four guarantees hold. A contested guarantee gives `Some(false)`, because either it or monotonic
    /// reads is broken. Returns `None` if some guarantee is undecided and none is broken or contested.
    pub fn all_hold(&self) -> Option<bool> {
        let is_violated = |verdict: &GuaranteeVerdict<K>| {
            matches!(verdict, GuaranteeVerdict::Broken(_) | GuaranteeVerdict::Contested(_))
        };
        if self.verdicts.iter().any(|(_, verdict)| is_violated(verdict)) {
            return Some(false);
        }
        self.verdicts
            .iter()
            .all(|(_, verdict)| matches!(verdict, GuaranteeVerdict::Holds))
            .then_some(true)
    }
}

/// Checks the four guarantees using only the history. `initial` is the initial value of every register. The module's
/// documentation describes the method.
pub fn check<K: Ord + Clone + Display, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
) -> SessionReport<K> {
    check_with_siblings(history, initial, |_| &[])
}

/// Like [`check`], for a history whose reads may have returned siblings. `split_siblings` splits a read's result
/// into its siblings, and returns an empty slice for a single value.
pub fn check_with_siblings<K: Ord + Clone + Display, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    split_siblings: impl Fn(&V) -> &[V],
) -> SessionReport<K> {
    let ids_by_key = history.by_key();
    let build_key_ops = |ids: &[OperationId], assumption| {
        KeyOps::new(history, ids, initial, &split_siblings, assumption)
    };
    // With `Placeholder`, a read that has several possible writes is not assumed to have seen any particular one.
    let ops_by_key: Vec<(&K, KeyOps)> = ids_by_key
        .iter()
        .map(|(key, ids)| (*key, build_key_ops(ids, SourceAssumption::Placeholder)))
        .collect();
    let linearizability_report = OnceCell::new();
    // All four guarantees hold on a linearizable key, which settles some otherwise undecided cases. The linearizability
    // check is expensive, so it runs only on demand, and at most once.
    let is_linearizable = |key_index: usize| {
        let check_linearizability = || register::check(history, initial, SearchLimits::default());
        linearizability_report.get_or_init(check_linearizability).keys[key_index].verdict
            == Verdict::Linearizable
    };
    let verdicts = Guarantee::ALL.map(|guarantee| {
        let witnesses = ops_by_key.iter().filter_map(|(key, key_ops)| {
            let cycle_ops = without_version_order::find_cycle(key_ops, &key_ops.ops, guarantee)?;
            Some(minimal_witness(history, initial, key, key_ops, &cycle_ops, guarantee))
        });
        let smallest_witness = witnesses.min_by_key(|witness| witness.operations.len());
        let find_across_keys =
            || AcrossKeysChecker::new(&ops_by_key, guarantee).find_violation(history);
        let verdict = if guarantee.constrains_writes() {
            smallest_witness.or_else(find_across_keys).map(GuaranteeVerdict::Contested)
        } else {
            smallest_witness.map(|witness| verdict_for_witness(history, witness))
        };
        // If there is no violation, look for a key on which the history shows too little to decide.
        let find_undecided = || {
            let mut indexed_keys = ids_by_key.iter().zip(&ops_by_key).enumerate();
            indexed_keys.find_map(|(key_index, ((key, ids), (_, key_ops)))| {
                let find_unordered = || {
                    let operation =
                        key_ops.first_unordered(history, guarantee.constrains_writes())?;
                    // An unordered operation makes the key undecided, unless the key is linearizable and all operations
                    // on the key have known outcomes. Known outcomes are needed because the history does not record
                    // when a write of unknown outcome took effect.
                    let has_known_outcome = |id: &OperationId| {
                        history
                            .get(*id)
                            .is_some_and(|operation| !matches!(operation.end, Completion::Info(_)))
                    };
                    (!(ids.iter().all(has_known_outcome) && is_linearizable(key_index)))
                        .then(|| unordered_verdict(history, key, operation))
                };
                // `ambiguity` is set if the write that some read saw cannot be identified.
                let Some(ambiguity) = key_ops.ambiguity else { return find_unordered() };
                let holds_assuming = |assumption| {
                    let key_ops = build_key_ops(ids, assumption);
                    without_version_order::find_cycle(&key_ops, &key_ops.ops, guarantee).is_none()
                };
                let is_value_repeated = matches!(ambiguity, Ambiguity::RepeatedValue(_));
                // Assume that each ambiguous read saw the latest of its possible writes: the last write that began
                // before the read returned, or the last write that ended before the read began.
                let holds = is_value_repeated
                    && (holds_assuming(SourceAssumption::LastBegun)
                        || holds_assuming(SourceAssumption::LastEnded))
                    || is_linearizable(key_index);
                if holds {
                    find_unordered()
                } else {
                    Some(ambiguous_verdict(history, key, ambiguity))
                }
            })
        };
        (guarantee, verdict.or_else(find_undecided).unwrap_or(GuaranteeVerdict::Holds))
    });
    SessionReport { verdicts }
}

/// Returns the verdict for a witness against read your writes or monotonic reads, which is normally `Broken`.
///
/// The verdict is undecided if the witness has reads by two processes, and one of those reads is marked as unordered.
/// The witness assumes that all versions have one order, but the two processes may have read concurrent versions.
fn verdict_for_witness<K: Clone, V: Display>(
    history: &History<K, V>,
    witness: SessionWitness<K>,
) -> GuaranteeVerdict<K> {
    let operations = witness.operations.iter().filter_map(|id| Some((*id, history.get(*id)?)));
    let reads = operations.filter(|(_, operation)| matches!(operation.call, Call::Read(_)));
    let mut unordered_reads = reads.clone().filter(|(_, read)| read.is_unordered);
    match unordered_reads
        .find(|(_, read)| reads.clone().any(|(_, other)| other.process != read.process))
    {
        Some((read, _)) => unordered_verdict(history, &witness.key, read),
        None => GuaranteeVerdict::Broken(witness),
    }
}

/// Shrinks the operations of a cycle to a minimal witness, and describes it.
fn minimal_witness<K: Clone, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    key: &K,
    key_ops: &KeyOps,
    cycle_ops: &[SessionOp],
    guarantee: Guarantee,
) -> SessionWitness<K> {
    let without_range = |ops: &[SessionOp], range: Range<usize>| {
        let mut remaining = ops.to_vec();
        remaining.drain(range);
        remaining
    };
    let is_broken = |subset: &[SessionOp]| {
        without_version_order::find_cycle(key_ops, subset, guarantee).is_some()
    };
    let minimal_ops = crate::shrink::shrink(cycle_ops, without_range, is_broken);
    let why = explanation::describe_cycle(history, initial, key_ops, &minimal_ops, guarantee);
    let operations = minimal_ops.iter().map(|op| op.id).collect();
    SessionWitness { key: key.clone(), operations, why }
}

/// Returns an undecided verdict that blames an operation which the history marks as unordered.
fn unordered_verdict<K: Clone, V: Display>(
    history: &History<K, V>,
    key: &K,
    operation: OperationId,
) -> GuaranteeVerdict<K> {
    let description = history.describe(operation);
    // `returned` gives `u32::MAX` for an operation that is not known to have succeeded.
    let has_succeeded =
        history.get(operation).is_some_and(|operation| operation.returned() != u32::MAX);
    let sentence_start = if has_succeeded {
        "the store does not consider"
    } else {
        "it is not known whether the store considers"
    };
    let why =
        format!("{sentence_start} {description} newer than everything that its process had seen");
    GuaranteeVerdict::Undecided { key: key.clone(), read: operation, why }
}

/// Returns an undecided verdict that blames a read whose write cannot be identified.
fn ambiguous_verdict<K: Clone, V: Display>(
    history: &History<K, V>,
    key: &K,
    ambiguity: Ambiguity,
) -> GuaranteeVerdict<K> {
    let (read, problem) = match ambiguity {
        Ambiguity::RepeatedValue(read) => {
            (read, "returned a value that could come from several writes")
        }
        Ambiguity::Siblings(read) => (
            read,
            "returned siblings, and a history does not record which writes each sibling includes",
        ),
        Ambiguity::NeverWritten(read) => (read, "returned a value that was never written"),
        Ambiguity::TombstoneSibling(read) => (
            read,
            "returned a tombstone with the value, and a history does not record which delete \
                 wrote it",
        ),
    };
    let why = format!("{} {problem}", history.describe(read));
    GuaranteeVerdict::Undecided { key: key.clone(), read, why }
}
