//! The four session guarantees (Terry, Demers, Petersen, Spreitzer, Theimer and Welch, "Session
//! Guarantees for Weakly Consistent Replicated Data", 1994), for registers.
//!
//! A session is a process. Within a session, an operation *precedes* another operation on the same key if it took
//! effect and ended before the other began. A version is a written value or the register's initial value. Writing
//! `x <= y` for "y is x or comes after it", the guarantees are:
//!
//! | guarantee | when in one session | there must be |
//! |---|---|---|
//! | read your writes | a write of x precedes a read of y | x <= y |
//! | monotonic reads | a read of x precedes a read of y | x <= y |
//! | monotonic writes | a write of x precedes a write of y | x <= y |
//! | writes follow reads | a read of x precedes a write of y | x <= y |
//!
//! A cas from a to b is a read of a and a write of b at once. An update of unknown outcome counts if an
//! operation found its value, and precedes nothing.
//!
//! The meaning of `x <= y` depends on what is known about the versions:
//!
//! - [`check_with_version_order`] takes the order of the versions (their vectors or timestamps) from its caller. Each
//!   guarantee is then checked exactly, by its row in the table.
//! - [`check`] has the history alone. The versions of a register are in some order that the clients do not see;
//!   a guarantee is broken if no order is possible:
//!   - The first version is the oldest, and a cas writes a version right after the one that it found.
//!   - *Read your writes* and *monotonic reads* are checked against the order in which versions were
//!     written: of two writes that did not overlap, the later one wrote the newer version.
//!   - *Monotonic writes* and *writes follow reads* define what that order must be, so they cannot be
//!     checked against it. They are checked against the order in which the sessions' reads found versions,
//!     which is evidence only if reads are monotonic. So the verdict is weaker,
//!     [`GuaranteeVerdict::Contested`]: this guarantee and monotonic reads do not both hold.
//!
//!   A guarantee is broken if one of its rows is part of a cycle of such constraints between two versions
//!   or more. A history without a cycle does not prove that the store keeps the guarantee: it proves that
//!   the clients could not notice.
//!
//! The table is applied key by key. That is enough for read your writes and monotonic reads, because a read shows one
//! key. Monotonic writes and writes follow reads also order writes on different keys, which [`check`] checks as well: a
//! session that has seen a write must see the earlier writes on the other keys.
//!
//! # Values that were written more than once
//!
//! A delete writes "no value", and there may be many deletes. If a read's value could come from several writes,
//! [`check`] reports a broken guarantee only if it is broken for all of them. Otherwise the guarantee holds if it holds
//! for the last of these writes before the read, or if the key is linearizable. If neither is true, the result is
//! [`GuaranteeVerdict::Undecided`].
//!
//! A read that returned siblings counts as a read of a version that was written with one of them. A history does not
//! record which writes a sibling includes, so for such a key a guarantee that nothing contradicts is undecided.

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

use across_keys::AcrossKeys;
use versions::{Doubt, KeyOps, SessionOp, SourceAssumption};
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

    /// The guarantee relates an earlier and a later operation. Returns whether each of the two is a write.
    const fn is_about_writes(self) -> (bool, bool) {
        match self {
            Self::ReadYourWrites => (true, false),
            Self::MonotonicReads => (false, false),
            Self::MonotonicWrites => (true, true),
            Self::WritesFollowReads => (false, true),
        }
    }

    /// Whether the guarantee constrains the order of writes. The other two guarantees constrain what reads return.
    const fn constrains_writes(self) -> bool {
        self.is_about_writes().1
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
        /// The operation that prevents a decision.
        read: OperationId,
        /// The reason as a sentence, without its full stop.
        why: String,
    },
}

/// The former name of [`GuaranteeVerdict`].
#[deprecated(note = "renamed to `GuaranteeVerdict`")]
pub type Judgement<K> = GuaranteeVerdict<K>;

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
    pub judgements: [(Guarantee, GuaranteeVerdict<K>); 4],
}

impl<K> SessionReport<K> {
    /// Returns the verdict on a guarantee.
    pub fn of(&self, guarantee: Guarantee) -> &GuaranteeVerdict<K> {
        let [first, rest @ ..] = &self.judgements;
        rest.iter()
            .find(|(candidate, _)| *candidate == guarantee)
            .map_or(&first.1, |(_, verdict)| verdict)
    }

    /// Whether a guarantee is kept, or `None` if that is unknown.
    ///
    /// A read guarantee counts as kept only if both write guarantees hold too, because an apparent violation of a write
    /// guarantee may really be a violation of the read guarantee.
    pub fn is_kept(&self, guarantee: Guarantee) -> Option<bool> {
        let is_ordered = || {
            let of_writes =
                self.judgements.iter().filter(|(guarantee, _)| guarantee.constrains_writes());
            of_writes.into_iter().all(|(_, verdict)| matches!(verdict, GuaranteeVerdict::Holds))
        };
        match self.of(guarantee) {
            GuaranteeVerdict::Broken(_) => Some(false),
            GuaranteeVerdict::Holds if guarantee.constrains_writes() || is_ordered() => Some(true),
            _ => None,
        }
    }

    /// Whether all four guarantees hold. A contested guarantee gives `Some(false)`, because either it or monotonic
    /// reads is broken. Returns `None` if some guarantee is undecided and none is broken or contested.
    pub fn all_hold(&self) -> Option<bool> {
        let is_bad = |verdict: &GuaranteeVerdict<K>| {
            matches!(verdict, GuaranteeVerdict::Broken(_) | GuaranteeVerdict::Contested(_))
        };
        if self.judgements.iter().any(|(_, verdict)| is_bad(verdict)) {
            return Some(false);
        }
        self.judgements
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

/// Like [`check`], for a history whose reads may have returned siblings. `siblings` splits a read's result into its
/// siblings, and returns an empty slice for a single value.
pub fn check_with_siblings<K: Ord + Clone + Display, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    siblings: impl Fn(&V) -> &[V],
) -> SessionReport<K> {
    let by_key = history.by_key();
    let versions =
        |ids: &[OperationId], origin| KeyOps::new(history, ids, initial, &siblings, origin);
    let keys: Vec<(&K, KeyOps)> =
        by_key.iter().map(|(key, ids)| (*key, versions(ids, SourceAssumption::Open))).collect();
    let register = OnceCell::new();
    // A linearizable key keeps all four guarantees.
    let is_linearizable = |index: usize| {
        let check_registers = || register::check(history, initial, SearchLimits::default());
        register.get_or_init(check_registers).keys[index].verdict == Verdict::Linearizable
    };
    let verdicts = Guarantee::ALL.map(|guarantee| {
        let witnesses = keys.iter().filter_map(|(key, ops)| {
            let suspects = without_version_order::cycle(ops, &ops.ops, guarantee)?;
            Some(smallest(history, initial, key, ops, &suspects, guarantee))
        });
        let smallest = witnesses.min_by_key(|witness| witness.operations.len());
        let across = || AcrossKeys::new(&keys, guarantee).broken(history);
        let verdict = if guarantee.constrains_writes() {
            smallest.or_else(across).map(GuaranteeVerdict::Contested)
        } else {
            smallest.map(|witness| broken_unless_between_processes(history, witness))
        };
        let undecided = || {
            let mut keys = by_key.iter().zip(&keys).enumerate();
            keys.find_map(|(index, ((key, ids), (_, ops)))| {
                let unordered = || {
                    let operation = ops.unordered(history, guarantee.constrains_writes())?;
                    // Only the store knows when a write of unknown outcome took effect. The history does not record it.
                    let is_known = |id: &OperationId| {
                        history
                            .get(*id)
                            .is_some_and(|operation| !matches!(operation.end, Completion::Info(_)))
                    };
                    (!(ids.iter().all(is_known) && is_linearizable(index)))
                        .then(|| unordered(history, key, operation))
                };
                let Some(doubt) = ops.doubt else { return unordered() };
                let explains = |origin| {
                    let ops = versions(ids, origin);
                    without_version_order::cycle(&ops, &ops.ops, guarantee).is_none()
                };
                let is_repeated = matches!(doubt, Doubt::Repeated(_));
                let holds = is_repeated
                    && (explains(SourceAssumption::Newest) || explains(SourceAssumption::Settled))
                    || is_linearizable(index);
                if holds { unordered() } else { Some(undecided(history, key, doubt)) }
            })
        };
        (guarantee, verdict.or_else(undecided).unwrap_or(GuaranteeVerdict::Holds))
    });
    SessionReport { judgements: verdicts }
}

/// Returns the verdict for a witness against a read guarantee, which is normally that the guarantee is broken.
///
/// The verdict is undecided if the witness has reads by two processes, and one of those reads is marked as unordered.
/// Then no single session shows a violation. The run that wrote the history checks each session separately, with more
/// information.
fn broken_unless_between_processes<K: Clone, V: Display>(
    history: &History<K, V>,
    witness: SessionWitness<K>,
) -> GuaranteeVerdict<K> {
    let operations = witness.operations.iter().filter_map(|id| Some((*id, history.get(*id)?)));
    let reads = operations.filter(|(_, operation)| matches!(operation.call, Call::Read(_)));
    let mut marked = reads.clone().filter(|(_, read)| read.is_unordered);
    match marked.find(|(_, read)| reads.clone().any(|(_, other)| other.process != read.process)) {
        Some((read, _)) => unordered(history, &witness.key, read),
        None => GuaranteeVerdict::Broken(witness),
    }
}

/// Shrinks a contradiction to a minimal witness, and describes it.
fn smallest<K: Clone, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    key: &K,
    ops: &KeyOps,
    suspects: &[SessionOp],
    guarantee: Guarantee,
) -> SessionWitness<K> {
    let without = |ops: &[SessionOp], range: Range<usize>| {
        let mut rest = ops.to_vec();
        rest.drain(range);
        rest
    };
    let is_broken =
        |part: &[SessionOp]| without_version_order::cycle(ops, part, guarantee).is_some();
    let few = crate::shrink::shrink(suspects, without, is_broken);
    let why = explanation::cycle(history, initial, ops, &few, guarantee);
    let operations = few.iter().map(|op| op.id).collect();
    SessionWitness { key: key.clone(), operations, why }
}

/// Returns an undecided verdict for an operation that the store does not order after everything its process had seen.
fn unordered<K: Clone, V: Display>(
    history: &History<K, V>,
    key: &K,
    operation: OperationId,
) -> GuaranteeVerdict<K> {
    let name = history.describe(operation);
    let is_known = history.get(operation).is_some_and(|operation| operation.returned() != u32::MAX);
    let takes = if is_known {
        "the store does not consider"
    } else {
        "it is not known whether the store considers"
    };
    let why = format!("{takes} {name} newer than everything that its process had seen");
    GuaranteeVerdict::Undecided { key: key.clone(), read: operation, why }
}

fn undecided<K: Clone, V: Display>(
    history: &History<K, V>,
    key: &K,
    doubt: Doubt,
) -> GuaranteeVerdict<K> {
    let (read, problem) = match doubt {
        Doubt::Repeated(read) => (read, "returned a value that could come from several writes"),
        Doubt::Siblings(read) => (
            read,
            "returned siblings, and a history does not record which writes each sibling includes",
        ),
        Doubt::NeverWritten(read) => (read, "returned a value that was never written"),
        Doubt::BesideDelete(read) => (
            read,
            "returned a tombstone with the value, and a history does not record which delete \
                 wrote it",
        ),
    };
    let why = format!("{} {problem}", history.describe(read));
    GuaranteeVerdict::Undecided { key: key.clone(), read, why }
}
