//! The time series of a run as CSV.

use std::fmt::Write as _;

use ringside_staleness::Window;

/// A column: its name with the unit, and its value in a window, or `None` if nothing was measured.
type SeriesColumn = (&'static str, fn(&Window) -> Option<f64>);

const COLUMNS: [SeriesColumn; 27] = [
    ("from_ms", |window| Some(window.from_ms)),
    ("to_ms", |window| Some(window.to_ms)),
    ("reads", |window| Some(window.reads as f64)),
    ("stale_reads", |window| Some(window.stale as f64)),
    ("stale_share", |window| (window.reads > 0).then(|| window.stale as f64 / window.reads as f64)),
    ("staleness_age_p50_ms", |window| window.age_ms.p50),
    ("staleness_age_p95_ms", |window| window.age_ms.p95),
    ("staleness_age_p99_ms", |window| window.age_ms.p99),
    ("staleness_age_max_ms", |window| window.age_ms.max),
    ("writes", |window| Some(window.writes as f64)),
    ("writes_converged", |window| Some(window.converged as f64)),
    ("convergence_p50_ms", |window| window.convergence_ms[0]),
    ("convergence_p99_ms", |window| window.convergence_ms[1]),
    ("convergence_p99.9_ms", |window| window.convergence_ms[2]),
    ("writes_pending", |window| Some(window.pending as f64)),
    ("oldest_pending_ms", |window| window.oldest_pending_ms),
    ("conflicting_reads", |window| Some(window.conflicts as f64)),
    ("conflicting_merges", |window| Some(window.conflict_merges as f64)),
    ("debt_copies", |window| Some(window.debt as f64)),
    ("debt_accrued_copies", |window| Some(window.accrued as f64)),
    ("debt_paid_copies", |window| Some(window.paid as f64)),
    ("hints", |window| Some(window.hints as f64)),
    ("hint_bytes", |window| Some(window.hint_bytes as f64)),
    ("failed_operations", |window| Some(window.failed as f64)),
    ("read_p50_ms", |window| window.read_ms[0]),
    ("read_p99_ms", |window| window.read_ms[1]),
    ("write_p99_ms", |window| window.write_ms[1]),
];

/// Returns the windows of a time series as CSV: a line of column names, each with its unit, and one line per
/// window. A field is empty if nothing was measured.
pub fn csv(windows: &[Window]) -> String {
    let names: Vec<&str> = COLUMNS.iter().map(|(name, _)| *name).collect();
    let mut text = names.join(",");
    text.push('\n');
    for window in windows {
        for (index, (_, value)) in COLUMNS.iter().enumerate() {
            if index > 0 {
                text.push(',');
            }
            if let Some(value) = value(window) {
                // Writing to a string can't fail.
                _ = write!(text, "{value}");
            }
        }
        text.push('\n');
    }
    text
}
