//! Checks the four session guarantees on a key's history: the requests that clients made, and the answers they got.
//! In this file, an *answer* is always the result that a client receives, not a replica's reply to a coordinator.
//!
//! A version *includes* itself and every version that it replaces. A *witness* is the pair of operations that proves a
//! violation, and a [`ViolatingAnswer`] identifies the answer that revealed it. Operations are identified by their index in
//! `KeyHistory::operations`. `seen_versions` holds every version that any client has seen, and compares versions.

use std::fmt;

use ringside_checker::sessions::{Guarantee, GuaranteeVerdict, check_with_version_order};
use ringside_checker::{Call, History as SessionHistory, OperationId};
use ringside_language::{label, text};
use ringside_store::version::Version;
use ringside_store::{Operation, RequestId};

use super::versions::{SeenVersions, VersionRank};
use super::{SessionVerdict, ViolatingAnswer, descriptions};
use crate::observers::verdict::{HistoryEvent, KeyHistory, OperationResult, Versions};

/// The versions that an operation returned or wrote. The session checker treats them as the operation's value.
#[derive(Clone, Copy, Debug)]
struct OperationVersions<'log> {
    versions: Option<Versions<'log>>,
    /// The rank of the latest of these versions, in the total order that last write wins uses.
    latest_rank: Option<VersionRank>,
    /// Whether last write wins was in use for the operation.
    is_last_write_wins: bool,
}

impl fmt::Display for OperationVersions<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            &self.versions.map_or_else(|| "nothing".to_owned(), descriptions::describe_found),
        )
    }
}

impl<'log> OperationVersions<'log> {
    fn new(
        versions: Option<Versions<'log>>,
        is_last_write_wins: bool,
        seen_versions: &SeenVersions,
    ) -> Self {
        let all_versions = versions.into_iter().flat_map(Versions::iter);
        let latest_rank = all_versions.map(|version| seen_versions.rank(version)).max();
        Self { versions, latest_rank, is_last_write_wins }
    }

    fn iter(self) -> impl Iterator<Item = &'log Version> {
        self.versions.into_iter().flat_map(Versions::iter)
    }

    /// Whether each version of `other` is included in one of the versions of `self`.
    fn includes(self, other: Self, seen_versions: &SeenVersions) -> bool {
        if self.is_last_write_wins || other.is_last_write_wins {
            return self.latest_rank >= other.latest_rank;
        }
        // `false` selects the comparison by vector clocks instead of by timestamps.
        other
            .iter()
            .all(|older| self.iter().any(|newer| seen_versions.includes(newer, older, false)))
    }
}

/// Checks the four session guarantees. Violations of the two guarantees for reads were already recorded during the run,
/// in `history.violations`. The two guarantees for writes are checked here, by comparing versions.
///
/// A linearizable history keeps all four guarantees, even if the store's clocks leave two writes unordered. So a
/// guarantee for writes can count as violated only once the history is no longer linearizable. `first_not_linearizable`
/// is the answer that first made the history non-linearizable. `linearizable` is `None` if linearizability is unknown.
pub(super) fn check(
    history: &KeyHistory,
    linearizable: Option<bool>,
    first_not_linearizable: Option<ViolatingAnswer>,
) -> Vec<SessionVerdict> {
    let seen_versions = SeenVersions::new(history);
    let session_history = to_session_history(history, &seen_versions);
    let report = check_with_version_order(&session_history, |newer, older| {
        newer.includes(*older, &seen_versions)
    });
    let to_session_verdict = |(guarantee, checker_verdict)| {
        // The outer `Option` is `Some` for the two guarantees for reads. The inner `Option` is the first read that
        // violated the guarantee, if any.
        let recorded_violation = match guarantee {
            Guarantee::ReadYourWrites => Some(history.violations.read_your_writes),
            Guarantee::MonotonicReads => Some(history.violations.monotonic_reads),
            Guarantee::MonotonicWrites | Guarantee::WritesFollowReads => None,
        };
        if let Some(violating_read) = recorded_violation {
            return read_guarantee_verdict(history, &seen_versions, guarantee, violating_read);
        }
        let witness = match checker_verdict {
            GuaranteeVerdict::Broken(witness) if linearizable != Some(true) => witness,
            _ => {
                let guarantee = guarantee_name(guarantee);
                return SessionVerdict { guarantee, holds: true, witness: None, broken_by: None };
            }
        };
        let operation_indices: Vec<usize> =
            witness.operations.iter().map(|id| id.0 as usize).collect();
        let explanation = explain_violation(history, guarantee, &operation_indices);
        // The violation is revealed when a client sees the result of the witness's last operation. If
        // `first_not_linearizable` has a later journal entry, the violation is attributed to that answer instead.
        let revealing_answer = operation_indices
            .last()
            .and_then(|last_index| first_answer_revealing(history, *last_index, &seen_versions));
        let broken_by = revealing_answer
            .into_iter()
            .chain(first_not_linearizable)
            .max_by_key(|violation| violation.entry);
        let witness = Some(super::build_witness(history, &operation_indices, &explanation));
        SessionVerdict { guarantee: guarantee_name(guarantee), holds: false, witness, broken_by }
    };
    report.verdicts.into_iter().map(to_session_verdict).collect()
}

/// Returns the verdict on a guarantee for reads. `violating_read` is the first read that violated it, or `None` if it
/// has held.
fn read_guarantee_verdict(
    history: &KeyHistory,
    seen_versions: &SeenVersions,
    guarantee: Guarantee,
    violating_read: Option<RequestId>,
) -> SessionVerdict {
    let read_index =
        history.operations.iter().position(|operation| Some(operation.request) == violating_read);
    let witness = read_index.map(|read_index| {
        let missed_index = missed_operation(history, seen_versions, guarantee, read_index);
        let operation_indices: Vec<usize> = missed_index.into_iter().chain([read_index]).collect();
        super::build_witness(
            history,
            &operation_indices,
            &explain_violation(history, guarantee, &operation_indices),
        )
    });
    let broken_by =
        read_index.and_then(|read_index| ViolatingAnswer::of(&history.operations[read_index]));
    SessionVerdict {
        guarantee: guarantee_name(guarantee),
        holds: read_index.is_none(),
        witness,
        broken_by,
    }
}

/// Finds the operation that the read at `read_index` missed. The candidates are the same client's earlier writes (for
/// read your writes) or earlier reads (for monotonic reads). Returns the latest candidate with a version that the read
/// does not include, or else simply the latest candidate.
fn missed_operation(
    history: &KeyHistory,
    seen_versions: &SeenVersions,
    guarantee: Guarantee,
    read_index: usize,
) -> Option<usize> {
    let read = &history.operations[read_index];
    let OperationResult::Found(found) = read.result else { return None };
    let read_lacks = |older: &Version| {
        !found.iter().any(|newer| seen_versions.includes(newer, older, read.is_last_write_wins))
    };
    let is_earlier = |index: &usize| {
        let operation = &history.operations[*index];
        operation.client() == read.client()
            && operation.returned.is_some_and(|at| at <= read.invoked)
    };
    let is_relevant = |index: &usize| match history.operations[*index].result {
        OperationResult::Found(_) => guarantee == Guarantee::MonotonicReads,
        OperationResult::Stored(_) => guarantee == Guarantee::ReadYourWrites,
        OperationResult::InProgress | OperationResult::Failed | OperationResult::Unknown => false,
    };
    let is_missed = |index: &usize| match history.operations[*index].result {
        OperationResult::Found(versions) => versions.iter().any(read_lacks),
        OperationResult::Stored(version) => read_lacks(version),
        OperationResult::InProgress | OperationResult::Failed | OperationResult::Unknown => false,
    };
    let candidates = || (0..read_index).rev().filter(is_earlier).filter(is_relevant);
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
/// operation's own answer, or the answer of a read that saw the operation's version or a newer one.
fn first_answer_revealing<'log>(
    history: &KeyHistory<'log>,
    operation_index: usize,
    seen_versions: &SeenVersions<'log>,
) -> Option<ViolatingAnswer> {
    let written = seen_versions.written(&history.operations[operation_index]);
    let invoked = history.operations[operation_index].invoked;
    let reveals_result = |index: usize| match history.operations[index].result {
        // An earlier read reveals nothing, even if its version has a higher rank.
        _ if history.operations[index].returned < Some(invoked) => false,
        OperationResult::Found(_) | OperationResult::Stored(_) if index == operation_index => true,
        OperationResult::Found(versions) => written.is_some_and(|written| {
            let is_last_write_wins = history.operations[index].is_last_write_wins;
            versions
                .iter()
                .any(|version| seen_versions.includes(version, written, is_last_write_wins))
        }),
        _ => false,
    };
    history.events.iter().find_map(|event| match event {
        HistoryEvent::Returned(index) if reveals_result(*index) => {
            ViolatingAnswer::of(&history.operations[*index])
        }
        _ => None,
    })
}

/// Explains how the first and the last operation in `operation_indices` violate a guarantee.
fn explain_violation(
    history: &KeyHistory,
    guarantee: Guarantee,
    operation_indices: &[usize],
) -> String {
    let name = |index: Option<&usize>| {
        index.map_or_else(String::new, |index| {
            descriptions::name_operation(&history.operations[*index])
        })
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
        earlier = name(operation_indices.first()),
        later = name(operation_indices.last())
    )
}

/// Converts a history for the session checker. The `OperationId` of each operation equals its index in the history.
fn to_session_history<'log>(
    history: &KeyHistory<'log>,
    seen_versions: &SeenVersions<'log>,
) -> SessionHistory<(), OperationVersions<'log>> {
    let mut session_history = SessionHistory::new();
    for event in &history.events {
        match *event {
            HistoryEvent::Invoked(index) => {
                let key_operation = &history.operations[index];
                let call = if key_operation.operation == Operation::Get {
                    Call::Read(None)
                } else {
                    let versions = seen_versions.written(key_operation).map(Versions::One);
                    Call::Write(OperationVersions::new(
                        versions,
                        key_operation.is_last_write_wins,
                        seen_versions,
                    ))
                };
                let id = session_history.invoke(u64::from(key_operation.client().0), (), call);
                debug_assert_eq!(
                    id.0 as usize, index,
                    "operations are numbered in the order of their requests"
                );
                if key_operation.operation != Operation::Get
                    && seen_versions.written(key_operation).is_none()
                {
                    // No client has seen the version of this write, so it cannot show a violation. Marking the write as
                    // failed makes the checker ignore it.
                    session_history.fail(id);
                }
            }
            HistoryEvent::Returned(index) => {
                let key_operation = &history.operations[index];
                let id = OperationId(index as u32);
                match key_operation.result {
                    OperationResult::Found(versions) => {
                        let returned = OperationVersions::new(
                            Some(versions),
                            key_operation.is_last_write_wins,
                            seen_versions,
                        );
                        session_history.ok_read(id, returned);
                    }
                    OperationResult::Stored(_) => session_history.ok(id),
                    OperationResult::Failed => session_history.fail(id),
                    // `info` records that the operation may take effect at any time, or never.
                    OperationResult::InProgress | OperationResult::Unknown => {
                        session_history.info(id);
                    }
                }
            }
        }
    }
    session_history
}
