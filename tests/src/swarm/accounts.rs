//! The laws of the counters: the totals balance, and every counted violation appears in the history of its key.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use ringside_lab::sorted::SortedMap;
use ringside_lab::staleness::{Measured, SummaryReport};
use ringside_lab::timeline::MarkKind;
use ringside_lab::{Entry, Instant, Lab, Operation, RequestId};
use ringside_sim::EntryKind;

/// The facts of the journal that the laws need.
#[derive(Debug, Default)]
pub struct Accounts {
    /// The key of each operation.
    keys: BTreeMap<RequestId, String>,
    reads: u64,
    writes: u64,
    /// The keys with a violation so far, each with its first one.
    violated: BTreeMap<String, (Instant, MarkKind)>,
}

impl Accounts {
    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        let EntryKind::Invoked { request, operation, key, .. } = &entry.kind else { return };
        self.keys.insert(*request, key.name().to_owned());
        *(if *operation == Operation::Get { &mut self.reads } else { &mut self.writes }) += 1;
    }

    /// Checks the laws that hold at every moment.
    ///
    /// # Errors
    ///
    /// If one is broken; the text names it and its numbers.
    pub fn check(&mut self, lab: &mut Lab) -> Result<()> {
        let report = lab.summary().report();
        let measured = lab.measured();
        balance(&self.books(lab, &report, &measured))?;
        self.check_violations(lab)
    }

    /// Lists what was counted in, and what became of it.
    fn books(&self, lab: &Lab, report: &SummaryReport, measured: &Measured) -> [Book; 8] {
        let hints = &report.mechanisms.hints;
        let queue = &measured.hint_queue;
        let backlog = &measured.debt;
        let written = &measured.convergence_ms;
        let reads = &report.reads;
        let writes = &report.writes;
        let quorums = &measured.quorums;
        let messages = &report.messages;
        let sum = |counts: &SortedMap<&str, u64>| counts.values().sum::<u64>();
        let in_flight = lab.in_flight().count() as u64;
        let at_nodes =
            lab.cluster().nodes().map(|node| u64::from(node.waiting) + u64::from(node.serving));
        [
            (
                "operations",
                self.reads + self.writes,
                vec![
                    ("ok", reads.ok + writes.ok),
                    ("failed", reads.failed + writes.failed),
                    ("in progress", report.in_progress),
                ],
            ),
            (
                "messages",
                sum(&messages.sent),
                vec![
                    ("delivered", sum(&messages.delivered)),
                    ("dropped", sum(&messages.dropped)),
                    ("in flight", in_flight),
                    ("in mailboxes", at_nodes.sum()),
                ],
            ),
            (
                "hints kept",
                hints.kept,
                vec![
                    ("delivered", hints.delivered),
                    ("expired", hints.expired),
                    ("dropped", hints.dropped),
                    ("held", queue.held),
                ],
            ),
            (
                "pairs that entered the repair backlog",
                backlog.accrued,
                vec![
                    ("repaired", backlog.paid),
                    ("written off", backlog.written_off),
                    ("open", backlog.pairs),
                ],
            ),
            (
                "acknowledged writes",
                writes.ok,
                vec![
                    ("converged", written.writes),
                    ("pending", written.pending),
                    ("lost", written.lost - written.lost_later),
                    ("given up", written.given_up),
                ],
            ),
            ("reads that met their quorum", reads.ok, vec![("measured", measured.staleness.reads)]),
            ("quorums met", quorums.met, vec![("reads", reads.ok), ("writes", writes.ok)]),
            (
                "quorums not met",
                quorums.failed_reads + quorums.failed_writes,
                vec![("reads", reads.failed), ("writes", writes.failed)],
            ),
        ]
    }

    /// Checks that a key was not linearizable if a read of it was stale, went back, or lacked its client's own
    /// write.
    fn check_violations(&mut self, lab: &mut Lab) -> Result<()> {
        for mark in lab.take_marks() {
            let is_violation = matches!(
                mark.kind,
                MarkKind::StaleRead | MarkKind::BackwardRead | MarkKind::MissedWrite
            );
            let key = mark.request.and_then(|request| self.keys.get(&request));
            if let (true, Some(key)) = (is_violation, key) {
                self.violated.entry(key.clone()).or_insert((mark.at, mark.kind));
            }
        }
        for (key, (at, kind)) in &self.violated {
            let verdict = lab.verdict(key).with_context(|| format!("{key} has no verdict"))?;
            let is_linearizable = verdict.linearizable == Some(true) && verdict.left_out == 0;
            ensure!(
                !is_linearizable,
                "{key} is linearizable, but it had a {} at {at}",
                kind.name()
            );
        }
        Ok(())
    }
}

/// Checks that the repair backlog is empty and nothing waits, as it must be once all replicas agree for good.
///
/// # Errors
///
/// Returns an error that says what is left.
pub fn check_quiescent(lab: &Lab) -> Result<()> {
    let measured = lab.measured();
    let open = [
        ("pairs of key and replica in the repair backlog", measured.debt.pairs),
        ("writes that have not converged", measured.convergence_ms.pending),
        ("hints", measured.hint_queue.held),
    ];
    for (what, count) in open {
        ensure!(count == 0, "the replicas agree, but there are {count} {what}");
    }
    Ok(())
}

/// A quantity that was counted in, its count, and the counts of its outcomes.
type Book = (&'static str, u64, Vec<(&'static str, u64)>);

fn balance(books: &[Book]) -> Result<()> {
    for (what, count, parts) in books {
        let sum: u64 = parts.iter().map(|(_, part)| part).sum();
        ensure!(*count == sum, "{count} {what} are not the sum of {parts:?}");
    }
    Ok(())
}
