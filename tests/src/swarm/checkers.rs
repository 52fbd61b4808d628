//! Checks the consistency checkers against each other and against the run.
//!
//! Three things must hold. The checkers of one guarantee never contradict each other. A run breaks an invariant only if
//! the invariant was not guaranteed at the time, for example because R + W ≤ N. The app and the command line report the
//! same anomalies.

use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Context, Result, bail, ensure};
use ringside_lab::checker::sessions::{self, Guarantee, GuaranteeVerdict};
use ringside_lab::checker::{Datum, read, updates};
use ringside_lab::export::Transcript;
use ringside_lab::frame::Focus;
use ringside_lab::guarantees::{
    Coverage, Finding, Invariant, InvariantStatus, Violation, audit, invariants_of_all_keys,
};
use ringside_lab::timeline::MarkKind;
use ringside_lab::{Interest, Lab};
use ringside_sim::{Entry, EntryKind};
use ringside_store::RequestId;

/// Only this many of the latest operations are compared between the app and the command line. Comparing all would be
/// slow, because the app reads the whole journal to show one operation.
const OPERATIONS_COMPARED: usize = 16;

/// Cross-checks a run's checkers. It exports the run's history (the log of client operations), so that the independent
/// `checker` crate can read it.
#[derive(Debug)]
pub struct Checkers {
    /// Converts journal entries to lines of `history`.
    transcript: Transcript,
    /// The exported history so far, in the format that `ringside check` reads.
    history: Vec<u8>,
    /// The request IDs of the operations that have returned, in the order in which they returned.
    returned_requests: Vec<RequestId>,
}

impl Checkers {
    /// Creates the checkers for a run that was just opened.
    pub fn new(lab: &Lab) -> Self {
        Self {
            transcript: Transcript::new(lab),
            history: Vec::new(),
            returned_requests: Vec::new(),
        }
    }

    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        self.transcript
            .write_entry(entry, &mut self.history)
            .expect("writing to a Vec cannot fail");
        if let EntryKind::Returned { request, .. } = entry.kind {
            self.returned_requests.push(request);
        }
    }

    /// Makes all three checks of this module on the run so far.
    ///
    /// # Errors
    ///
    /// Returns a description of the first violation, which names the guarantee and the checkers that disagree.
    pub fn check(&self, lab: &mut Lab) -> Result<()> {
        let invariants = invariants_of_all_keys(lab);
        self.check_agreement(lab, &invariants)?;
        self.check_front_ends(lab)?;
        check_guarantees(lab, &invariants)
    }

    /// Replays the run from its link as the command line does, without the app's observers. The replay must list as
    /// many anomalies as the app counts, and each operation must have the anomalies that the app shows.
    fn check_front_ends(&self, app: &mut Lab) -> Result<()> {
        let (cli_replay, end) =
            Lab::open_link(&app.link()).context("cannot open the run's link")?;
        // Turn off the observers that only the app's views need.
        let mut cli_replay = cli_replay.for_interest(Interest::Operations);
        cli_replay.advance_to(end);
        // A mark is a notable event on the run's timeline, such as an anomaly or a failed operation.
        let marks = cli_replay.take_marks();
        let measured = app.measured();
        for (kind, counted) in [
            (MarkKind::StaleRead, measured.staleness.stale),
            (MarkKind::BackwardRead, measured.sessions.monotonic_reads),
            (MarkKind::MissedOwnWrite, measured.sessions.read_your_writes),
            (MarkKind::LostWrite, measured.convergence_ms.lost),
        ] {
            let listed = marks.iter().filter(|mark| mark.kind == kind).count() as u64;
            ensure!(listed == counted, "{}: {counted} are counted, {listed} listed", kind.name());
        }
        for request in self.returned_requests.iter().rev().take(OPERATIONS_COMPARED) {
            let focus = Focus { key: None, operation: Some(*request) };
            let Some(operation) = app.frame(&focus).operation else { continue };
            let failure =
                operation.outcome.filter(|outcome| !outcome.ok).map(|_| MarkKind::FailedOperation);
            let app_anomalies: Vec<_> = operation
                .anomalies
                .iter()
                .map(|anomaly| anomaly.mark_kind())
                .chain(failure)
                .collect();
            let cli_anomalies = marks.iter().filter(|mark| mark.request == Some(*request));
            let cli_anomalies: Vec<_> = cli_anomalies.map(|mark| mark.kind).collect();
            ensure!(
                app_anomalies == cli_anomalies,
                "{request:?}: the app has {app_anomalies:?}, the CLI {cli_anomalies:?}"
            );
        }
        Ok(())
    }

    /// Checks that three sources agree on each session guarantee: the run's metrics, its invariants, and a check of the
    /// exported history. If the run counts lost updates, the check of the history must also find read-modify-writes that
    /// conflict or may conflict.
    fn check_agreement(&self, lab: &mut Lab, invariants: &[InvariantStatus]) -> Result<()> {
        // A history without any successful operation cannot be parsed, and there is nothing to check in it.
        let Ok(parsed) = read(str::from_utf8(&self.history)?) else { return Ok(()) };
        let update_report = updates::check(&parsed.history, &Datum::Nil, Datum::as_list);
        let lost_update_count = lab.updates().lost;
        ensure!(
            lost_update_count == 0 || update_report.conflicting + update_report.undecided > 0,
            "the run counts {lost_update_count} lost updates, and the check of its history none"
        );
        let history_verdicts =
            sessions::check_with_siblings(&parsed.history, &Datum::Nil, Datum::as_list);
        let session_metrics = lab.measured().sessions;
        // Each entry has a guarantee, the matching invariant, and the number of violations in the run's metrics. That
        // number is `None` if the metrics do not count such violations.
        let guarantees = [
            (
                Guarantee::ReadYourWrites,
                Invariant::ReadYourWrites,
                Some(session_metrics.read_your_writes),
            ),
            (
                Guarantee::MonotonicReads,
                Invariant::MonotonicReads,
                Some(session_metrics.monotonic_reads),
            ),
            (Guarantee::MonotonicWrites, Invariant::MonotonicWrites, None),
            (Guarantee::WritesFollowReads, Invariant::WritesFollowReads, None),
        ];
        for (guarantee, invariant, violations) in guarantees {
            let status = invariants.iter().find(|status| status.invariant == invariant);
            let verdicts = [
                ("the counters", violations.map(|count| count == 0)),
                ("the invariants", status.and_then(|status| invariant_holds(&status.finding))),
                ("the check of the history", history_verdicts.is_kept(guarantee)),
            ];
            let checker_saying = |holds: bool| {
                verdicts.iter().find(|verdict| verdict.1 == Some(holds)).map(|verdict| verdict.0)
            };
            if let (Some(says_holds), Some(says_broken)) =
                (checker_saying(true), checker_saying(false))
            {
                let why =
                    match (history_verdicts.of(guarantee), status.map(|status| &status.finding)) {
                        (GuaranteeVerdict::Broken(witness), _) => format!(": {}", witness.why),
                        (_, Some(Finding::Broken(evidence))) => {
                            format!(" at {}: {}", evidence.at, evidence.why)
                        }
                        _ => String::new(),
                    };
                let name = guarantee.name();
                bail!(
                    "{name}: {says_holds} say that it holds, {says_broken} that it does not{why} #{}",
                    lab.link()
                );
            }
        }
        Ok(())
    }
}

/// Whether an invariant holds, or `None` if the finding does not decide that.
const fn invariant_holds(finding: &Finding) -> Option<bool> {
    match finding {
        Finding::Holds => Some(true),
        Finding::Broken(_) => Some(false),
        Finding::Differs { .. } | Finding::Unknown(_) => None,
    }
}

/// Lists the invariants that are not guaranteed now.
pub(super) fn unguaranteed_invariants(lab: &Lab) -> Vec<Invariant> {
    let statuses = invariants_of_all_keys(lab).into_iter();
    let unguaranteed = statuses.filter(|status| status.why_not_guaranteed.is_some());
    unguaranteed.map(|status| status.invariant).collect()
}

/// Checks the first violation of each invariant, and every anomalous read and lost write. The first violation alone is not
/// enough, because an excused one would hide all later ones.
pub(super) fn check_guarantees(lab: &mut Lab, statuses: &[InvariantStatus]) -> Result<()> {
    let first_violations = statuses.iter().filter_map(|status| match &status.finding {
        Finding::Broken(violation) => Some((status.invariant, violation.clone())),
        _ => None,
    });
    let marked_violations = lab.take_marks().into_iter().filter_map(|mark| {
        let invariant = match mark.kind {
            MarkKind::StaleRead => Invariant::Overlap,
            MarkKind::MissedOwnWrite => Invariant::ReadYourWrites,
            MarkKind::BackwardRead => Invariant::MonotonicReads,
            MarkKind::LostWrite => Invariant::Durable,
            _ => return None,
        };
        let violation = Violation {
            at: mark.at,
            entry: mark.entry_number,
            request: mark.request,
            key: None,
            why: format!("{} of {:?}", mark.kind.name(), mark.request),
        };
        Some((invariant, violation))
    });
    check_none_was_guaranteed(lab, first_violations.chain(marked_violations).collect())
}

/// How often, on all threads, the audit has excused a violation only because an earlier read lacked the guarantee. That
/// excuse could hide a bug, so it should stay rare.
pub static EARLIER_READS_BLAMED: AtomicU64 = AtomicU64::new(0);

/// Checks that no invariant broke while it was guaranteed.
pub(super) fn check_none_was_guaranteed(
    lab: &mut Lab,
    violations: Vec<(Invariant, Violation)>,
) -> Result<()> {
    for (invariant, violation) in violations {
        match audit(lab, invariant, &violation) {
            Coverage::Withdrawn { blames_earlier_read, .. } => {
                EARLIER_READS_BLAMED.fetch_add(u64::from(blames_earlier_read), Ordering::Relaxed);
            }
            Coverage::Given => bail!(
                "{}: it was guaranteed until it broke at {}: {} #{}",
                invariant.name(),
                violation.at,
                violation.why,
                lab.link()
            ),
        }
    }
    Ok(())
}
