//! The section with the measurements of the whole runs.

use ringside_staleness::pbs::Share;

use super::document::Block;
use super::run::{EMPTY_CELL, ReportedRun, format_share, format_time, table_by_run};
use ringside_lab::format::{rounded, thousands};
use ringside_lab::views::staleness::OperationReport;

/// A row of the table: its name, and its value for a run.
type MeasurementRow = (&'static str, fn(&ReportedRun<'_>) -> String);

const ROWS: [MeasurementRow; 23] = [
    ("reads", |run| operations(&run.summary.reads)),
    ("writes", |run| operations(&run.summary.writes)),
    ("stale reads", stale),
    ("staleness age, p50", |run| format_time(run.measured.staleness.age_ms.p50)),
    ("staleness age, p95", |run| format_time(run.measured.staleness.age_ms.p95)),
    ("staleness age, p99", |run| format_time(run.measured.staleness.age_ms.p99)),
    ("staleness age, max", |run| format_time(run.measured.staleness.age_ms.max)),
    ("version lag, mean", |run| {
        run.measured.staleness.version_lag.mean.map_or(EMPTY_CELL.to_owned(), |lag| rounded(lag, 3))
    }),
    ("version lag, max", |run| {
        run.measured.staleness.version_lag.max.map_or(EMPTY_CELL.to_owned(), thousands)
    }),
    ("converged writes took, p50", |run| format_time(run.measured.convergence_ms.p50)),
    ("converged writes took, p99", |run| format_time(run.measured.convergence_ms.p99)),
    ("converged writes took, p99.9", |run| format_time(run.measured.convergence_ms.p99_9)),
    ("writes that some replica lacks", |run| thousands(run.measured.convergence_ms.pending)),
    ("acknowledged writes that were lost", |run| thousands(run.measured.convergence_ms.lost)),
    ("reads that returned siblings", |run| thousands(run.measured.conflicts.reads)),
    ("reads that went back in time", |run| thousands(run.measured.sessions.monotonic_reads)),
    ("reads that missed their client’s own write", |run| {
        thousands(run.measured.sessions.read_your_writes)
    }),
    ("stale replicas, now", |run| thousands(run.measured.debt.pairs)),
    ("stale replicas, max", |run| thousands(run.measured.debt.most)),
    ("hints, now", |run| thousands(run.measured.hint_queue.held)),
    ("hints, max", |run| thousands(run.measured.hint_queue.most)),
    ("messages sent", |run| thousands(run.summary.messages.sent.values().sum())),
    ("messages lost", |run| thousands(run.summary.messages.lost.values().sum())),
];

/// Returns the section with the measurements.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let row = |(name, value): MeasurementRow| (name, runs.iter().map(value).collect());
    vec![
        Block::Heading("Measurements"),
        Block::Text("These figures cover the whole run, with all its phases together.".to_owned()),
        Block::Table(table_by_run(runs, ROWS.map(row))),
    ]
}

fn operations(operations: &OperationReport) -> String {
    let [ok, failed] = [operations.ok, operations.failed].map(thousands);
    format!("{ok}, and {failed} failed")
}

fn stale(run: &ReportedRun<'_>) -> String {
    let staleness = &run.measured.staleness;
    match staleness.reads {
        0 => EMPTY_CELL.to_owned(),
        reads => {
            format!(
                "{}: {}",
                thousands(staleness.stale),
                format_share(Share::of(staleness.stale, reads))
            )
        }
    }
}
