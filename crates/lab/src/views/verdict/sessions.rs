//! Checks the four session guarantees on a key's history: the requests that clients made, and the answers they got.
//!
//! A version *includes* itself and every version that it replaces. A *witness* is the pair of operations that proves a
//! violation, and a [`Breach`] identifies the answer that revealed it. Operations are identified by their index in
//! `KeyHistory::operations`. `seen_versions` holds every version that any client has seen, and compares versions.

use std::fmt;

use ringside_checker::sessions::{Guarantee, GuaranteeVerdict, check_with_version_order};
use ringside_checker::{Call, History as Sessions, OperationId};
use ringside_language::{label, text};
use ringside_store::version::Version;
use ringside_store::{Operation, RequestId};

use super::versions::{SeenVersions, Standing};
use super::{Breach, SessionVerdict, descriptions};
use crate::observers::verdict::{HistoryEvent, KeyHistory, OperationResult, Versions};

/// The versions that an operation returned or wrote. The session checker treats them as the operation's value.
#[derive(Clone, Copy, Debug)]
struct OperationVersions<'log> {
    versions: Option<Versions<'log>>,
    /// The rank of the latest of these versions, in the total order that last write wins uses.
    latest_rank: Option<Standing>,
    /// Whether last write wins was in use for the operation.
    latest_wins: bool,
}

impl fmt::Display for OperationVersions<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.versions.map_or_else(|| "nothing".to_owned(), descriptions::found))
    }
}

impl<'log> OperationVersions<'log> {
    fn new(versions: Option<Versions<'log>>, latest_wins: bool, seen: &SeenVersions) -> Self {
        let all = versions.into_iter().flat_map(Versions::iter);
        let latest_rank = all.map(|version| seen.standing(version)).max();
        Self { versions, latest_rank, latest_wins }
    }

    fn iter(self) -> impl Iterator<Item = &'log Version> {
        self.versions.into_iter().flat_map(Versions::iter)
    }

    /// Whether each version of `other` is included in one of the versions of `self`.
    fn includes(self, other: Self, seen: &SeenVersions) -> bool {
        if self.latest_wins || other.latest_wins {
            return self.latest_rank >= other.latest_rank;
        }
        // `false` selects the comparison by vector clocks instead of by timestamps.
        other.iter().all(|older| self.iter().any(|newer| seen.includes(newer, older, false)))
    }
}

/// Checks the four session guarantees. Violations of the two guarantees for reads were already recorded during the run,
/// in `history.violations`. The two guarantees for writes are checked here, by comparing versions.
///
/// A linearizable history keeps all four guarantees, even if the store's clocks leave two writes unordered. So a
/// guarantee for writes counts as broken only from `register_breach` on, which is the answer that first made the
/// history non-linearizable.
pub(super) fn check(
    history: &KeyHistory,
    linearizable: Option<bool>,
    register_breach: Option<Breach>,
) -> Vec<SessionVerdict> {
    let seen = SeenVersions::new(history);
    let sessions = translate(history, &seen);
    let report = check_with_version_order(&sessions, |newer, older| newer.includes(*older, &seen));
    let to_session_verdict = |(guarantee, checked)| {
        // The outer `Option` is `Some` for the two guarantees for reads. The inner `Option` is the first read that
        // broke the guarantee, if any.
        let first_violation = match guarantee {
            Guarantee::ReadYourWrites => Some(history.violations.missed_own),
            Guarantee::MonotonicReads => Some(history.violations.went_back),
            Guarantee::MonotonicWrites | Guarantee::WritesFollowReads => None,
        };
        if let Some(read) = first_violation {
            return read_guarantee_verdict(history, &seen, guarantee, read);
        }
        let witness = match checked {
            GuaranteeVerdict::Broken(witness) if linearizable != Some(true) => witness,
            _ => {
                let guarantee = guarantee_name(guarantee);
                return SessionVerdict { guarantee, holds: true, witness: None, broken_by: None };
            }
        };
        let numbers: Vec<usize> = witness.operations.iter().map(|id| id.0 as usize).collect();
        let why = explain_violation(history, guarantee, &numbers);
        // The violation shows once a client has seen the result of the witness's last operation, but it counts no
        // earlier than `register_breach`.
        let proof = numbers.last().and_then(|later| first_answer_showing(history, *later, &seen));
        let broken_by = proof.into_iter().chain(register_breach).max_by_key(|breach| breach.entry);
        let witness = Some(super::witness_frame(history, &numbers, &why));
        SessionVerdict { guarantee: guarantee_name(guarantee), holds: false, witness, broken_by }
    };
    report.judgements.into_iter().map(to_session_verdict).collect()
}

/// Returns the verdict on a guarantee for reads. `violating_read` is the first read that broke it, or `None` if it has
/// held.
fn read_guarantee_verdict(
    history: &KeyHistory,
    seen: &SeenVersions,
    guarantee: Guarantee,
    read: Option<RequestId>,
) -> SessionVerdict {
    let later = history.operations.iter().position(|operation| Some(operation.request) == read);
    let witness = later.map(|later| {
        let earlier = missed_operation(history, seen, guarantee, later);
        let numbers: Vec<usize> = earlier.into_iter().chain([later]).collect();
        super::witness_frame(history, &numbers, &explain_violation(history, guarantee, &numbers))
    });
    let broken_by = later.and_then(|later| Breach::of(&history.operations[later]));
    SessionVerdict {
        guarantee: guarantee_name(guarantee),
        holds: later.is_none(),
        witness,
        broken_by,
    }
}

/// Finds the operation that the read at `read_index` missed: the latest earlier operation of the read's client whose
/// versions the read does not include. If the versions show no such operation, returns that client's latest earlier
/// write (for read your writes) or read (for monotonic reads).
fn missed_operation(
    history: &KeyHistory,
    seen: &SeenVersions,
    guarantee: Guarantee,
    later: usize,
) -> Option<usize> {
    let read = &history.operations[later];
    let OperationResult::Found(found) = read.answer else { return None };
    let lacks =
        |older: &Version| !found.iter().any(|newer| seen.includes(newer, older, read.latest_wins));
    let is_earlier = |number: &usize| {
        let operation = &history.operations[*number];
        operation.client() == read.client()
            && operation.returned.is_some_and(|at| at <= read.invoked)
    };
    let is_relevant = |number: &usize| match history.operations[*number].answer {
        OperationResult::Found(_) => guarantee == Guarantee::MonotonicReads,
        OperationResult::Stored(_) => guarantee == Guarantee::ReadYourWrites,
        OperationResult::Open | OperationResult::Failed | OperationResult::Unsure => false,
    };
    let is_missed = |number: &usize| match history.operations[*number].answer {
        OperationResult::Found(versions) => versions.iter().any(lacks),
        OperationResult::Stored(version) => lacks(version),
        OperationResult::Open | OperationResult::Failed | OperationResult::Unsure => false,
    };
    let candidates = || (0..later).rev().filter(is_earlier).filter(is_relevant);
    candidates().find(is_missed).or_else(|| candidates().next())
}

/// Returns the English name of a guarantee, and marks the name for translation.
const fn guarantee_name(guarantee: Guarantee) -> &'static str {
    let name = match guarantee {
        Guarantee::ReadYourWrites => label!("read your writes"),
        Guarantee::MonotonicReads => label!("monotonic reads"),
        Guarantee::MonotonicWrites => label!("monotonic writes"),
        Guarantee::WritesFollowReads => label!("writes follow reads"),
    };
    name.english()
}

/// Returns the first answer that reveals the result of the operation at `operation_index`. That is either the
/// operation's own answer, or the answer of a read that includes the version which the operation wrote.
fn first_answer_showing<'log>(
    history: &KeyHistory<'log>,
    later: usize,
    seen: &SeenVersions<'log>,
) -> Option<Breach> {
    let written = seen.written(&history.operations[later]);
    let shows_result = |number: usize| match history.operations[number].answer {
        OperationResult::Found(_) | OperationResult::Stored(_) if number == later => true,
        OperationResult::Found(versions) => written.is_some_and(|written| {
            let latest_wins = history.operations[number].latest_wins;
            versions.iter().any(|version| seen.includes(version, written, latest_wins))
        }),
        _ => false,
    };
    history.events.iter().find_map(|event| match event {
        HistoryEvent::Over(number) if shows_result(*number) => {
            Breach::of(&history.operations[*number])
        }
        _ => None,
    })
}

/// Explains how the first and the last operation in `operation_indices` violate a guarantee.
fn explain_violation(history: &KeyHistory, guarantee: Guarantee, numbers: &[usize]) -> String {
    let name = |number: Option<&usize>| {
        number.map_or_else(String::new, |number| descriptions::name(&history.operations[*number]))
    };
    let fault = match guarantee {
        Guarantee::ReadYourWrites => {
            text!("which returned neither that write nor a newer one")
        }
        Guarantee::MonotonicReads => text!("which missed a version that was read before"),
        Guarantee::MonotonicWrites => {
            text!("which the store does not consider newer than that write")
        }
        Guarantee::WritesFollowReads => {
            text!("which the store does not consider newer than everything that was read")
        }
    };
    text!(
        "{earlier} ended before {later} began, {fault}",
        earlier = name(numbers.first()),
        later = name(numbers.last())
    )
}

/// Translates a history for the session checker. The `OperationId` of each operation equals its index in the history.
fn translate<'log>(
    history: &KeyHistory<'log>,
    seen: &SeenVersions<'log>,
) -> Sessions<(), OperationVersions<'log>> {
    let mut sessions = Sessions::new();
    for event in &history.events {
        match *event {
            HistoryEvent::Asked(number) => {
                let key_operation = &history.operations[number];
                let call = if key_operation.operation == Operation::Get {
                    Call::Read(None)
                } else {
                    let versions = seen.written(key_operation).map(Versions::One);
                    Call::Write(OperationVersions::new(versions, key_operation.latest_wins, seen))
                };
                let id = sessions.invoke(u64::from(key_operation.client().0), (), call);
                debug_assert_eq!(
                    id.0 as usize, number,
                    "operations are numbered in the order of their requests"
                );
                if key_operation.operation != Operation::Get
                    && seen.written(key_operation).is_none()
                {
                    // No client has seen the version of this write, so it cannot show a violation. Marking the write as
                    // failed makes the checker ignore it.
                    sessions.fail(id);
                }
            }
            HistoryEvent::Over(number) => {
                let key_operation = &history.operations[number];
                let id = OperationId(number as u32);
                match key_operation.answer {
                    OperationResult::Found(versions) => {
                        let returned =
                            OperationVersions::new(Some(versions), key_operation.latest_wins, seen);
                        sessions.ok_read(id, returned);
                    }
                    OperationResult::Stored(_) => sessions.ok(id),
                    OperationResult::Failed => sessions.fail(id),
                    // `info` records that the operation may take effect at any time, or never.
                    OperationResult::Open | OperationResult::Unsure => sessions.info(id),
                }
            }
        }
    }
    sessions
}
