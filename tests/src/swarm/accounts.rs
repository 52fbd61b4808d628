//! Checks the bookkeeping of a run's metrics. Each total must equal the sum of its parts: for example, every message
//! that was sent is delivered, lost or still on its way. Also, a key that had an anomalous read must not be reported
//! as linearizable.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use ringside_lab::Lab;
use ringside_lab::sorted::SortedMap;
use ringside_lab::timeline::MarkKind;
use ringside_lab::views::staleness::{Measured, SummaryReport};
use ringside_sim::{Entry, EntryKind};
use ringside_store::{Instant, Operation, RequestId};

/// Collects the facts from the journal that are needed to check the metrics.
#[derive(Debug, Default)]
pub struct MetricsAudit {
    /// The key of each operation.
    keys_by_request: BTreeMap<RequestId, String>,
    /// The number of reads that clients have started.
    reads: u64,
    /// The number of other operations that clients have started.
    writes: u64,
    /// The keys that have had an anomalous read, each with the time and the kind of the first such read.
    first_anomalies: BTreeMap<String, (Instant, MarkKind)>,
}

impl MetricsAudit {
    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        let EntryKind::Invoked { request, operation, key, .. } = &entry.kind else { return };
        self.keys_by_request.insert(*request, key.name().to_owned());
        *(if *operation == Operation::Get { &mut self.reads } else { &mut self.writes }) += 1;
    }

    /// Checks the totals and the linearizability verdicts. These checks must pass at any moment of a run.
    ///
    /// # Errors
    ///
    /// Returns an error that names the total that does not add up, or the key whose verdict is wrong.
    pub fn check(&mut self, lab: &mut Lab) -> Result<()> {
        let report = lab.summary().report();
        let measured = lab.measured();
        check_sums(&self.totals(lab, &report, &measured))?;
        self.check_verdicts(lab)
    }

    /// Lists each total together with the parts that must add up to it.
    fn totals(&self, lab: &Lab, report: &SummaryReport, measured: &Measured) -> [Total; 8] {
        let hints = &report.mechanisms.hints;
        let hint_queue = &measured.hint_queue;
        // The repair backlog (`debt`) has a (key, replica) pair for each replica that is out of date for a key. Its
        // fields count these pairs:
        // - `accrued`: all pairs that ever entered the backlog.
        // - `paid`: the pairs that were repaired.
        // - `written_off`: the pairs that no longer need a repair, for example because the write was lost.
        // - `pairs`: the pairs that are still in the backlog.
        let backlog = &measured.debt;
        let convergence = &measured.convergence_ms;
        let reads = &report.reads;
        let writes = &report.writes;
        let quorums = &measured.quorums;
        let messages = &report.messages;
        let sum = |counts: &SortedMap<&str, u64>| counts.values().sum::<u64>();
        let in_flight = lab.in_flight().count() as u64;
        let mailbox_sizes =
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
                    ("dropped", sum(&messages.lost)),
                    ("in flight", in_flight),
                    ("in mailboxes", mailbox_sizes.sum()),
                ],
            ),
            (
                "hints kept",
                hints.kept,
                vec![
                    ("delivered", hints.delivered),
                    ("expired", hints.expired),
                    ("dropped", hints.dropped),
                    ("held", hint_queue.held),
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
                    ("converged", convergence.writes),
                    ("pending", convergence.pending),
                    // `lost_later` counts the writes that converged before they were lost. They are subtracted,
                    // because "converged" already includes them.
                    ("lost", convergence.lost - convergence.lost_later),
                    // These are the writes that the metrics stopped tracking, because too many were pending.
                    ("given up", convergence.given_up),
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

    /// Checks that a key is not reported as linearizable after an anomalous read. A read is anomalous if it was stale,
    /// returned an older value than an earlier read, or missed its client's own write.
    fn check_verdicts(&mut self, lab: &mut Lab) -> Result<()> {
        // A mark is a notable event on the run's timeline, such as a fault or an anomaly.
        for mark in lab.take_marks() {
            let is_anomalous_read = matches!(
                mark.kind,
                MarkKind::StaleRead | MarkKind::BackwardRead | MarkKind::MissedOwnWrite
            );
            let key = mark.request.and_then(|request| self.keys_by_request.get(&request));
            if let (true, Some(key)) = (is_anomalous_read, key) {
                self.first_anomalies.entry(key.clone()).or_insert((mark.at, mark.kind));
            }
        }
        for (key, (at, kind)) in &self.first_anomalies {
            let verdict = lab.verdict(key).with_context(|| format!("{key} has no verdict"))?;
            // If the checker left out some operations, the anomalous read may be among them. A verdict of "linearizable"
            // is then no contradiction.
            let is_certainly_linearizable =
                verdict.linearizable == Some(true) && verdict.unchecked_operations == 0;
            ensure!(
                !is_certainly_linearizable,
                "{key} is linearizable, but it had a {} at {at}",
                kind.name()
            );
        }
        Ok(())
    }
}

/// Checks that the metrics show no pending repairs, writes or hints. This must hold once all replicas have converged.
///
/// # Errors
///
/// Returns an error that says what is left.
pub fn check_quiescent(lab: &Lab) -> Result<()> {
    let measured = lab.measured();
    let leftovers = [
        ("pairs of key and replica in the repair backlog", measured.debt.pairs),
        ("writes that have not converged", measured.convergence_ms.pending),
        ("hints", measured.hint_queue.held),
    ];
    for (what, count) in leftovers {
        ensure!(count == 0, "the replicas agree, but there are {count} {what}");
    }
    Ok(())
}

/// The name of a total, its value, and the named parts that must add up to that value.
type Total = (&'static str, u64, Vec<(&'static str, u64)>);

fn check_sums(totals: &[Total]) -> Result<()> {
    for (what, count, parts) in totals {
        let sum: u64 = parts.iter().map(|(_, part)| part).sum();
        ensure!(*count == sum, "{count} {what} are not the sum of {parts:?}");
    }
    Ok(())
}
