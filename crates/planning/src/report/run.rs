//! One run in a report, with the data that several sections share.

use ringside_staleness::Measured;
use ringside_staleness::pbs::{Quantile, Share};

use super::document::ReportTable;
use super::forecast::{Forecast, ForecastError};
use ringside_lab::Lab;
use ringside_lab::format::{duration, measured_duration, percent, thousands};
use ringside_lab::verdict::Verdict;
use ringside_lab::views::staleness::SummaryReport;
use ringside_staleness::CurvePoint;

/// The text of a cell without a value.
pub(super) const EMPTY_CELL: &str = "–";

/// A run of a report.
#[derive(Debug)]
pub(super) struct ReportedRun<'a> {
    /// The name of the run in tables.
    pub(super) name: &'static str,
    pub(super) lab: &'a Lab,
    pub(super) summary: SummaryReport,
    pub(super) measured: Measured,
    /// The measured staleness curve.
    pub(super) curve: Vec<CurvePoint>,
    /// The prediction, or the reason why there is none.
    pub(super) forecast: Result<Forecast, ForecastError>,
    /// The verdicts on all keys.
    pub(super) verdicts: Vec<Verdict>,
}

impl<'a> ReportedRun<'a> {
    pub(super) fn new(name: &'static str, lab: &'a Lab) -> Self {
        let curve = lab.curve();
        Self {
            name,
            lab,
            summary: lab.summary().report(),
            measured: lab.measured(),
            forecast: Forecast::new(lab, &curve),
            curve,
            verdicts: lab.verdicts(),
        }
    }
}

/// Makes a table with one column per run.
pub(super) fn table_by_run<N: Into<String>>(
    runs: &[ReportedRun<'_>],
    rows: impl IntoIterator<Item = (N, Vec<String>)>,
) -> ReportTable {
    let headers = std::iter::once("").chain(runs.iter().map(|run| run.name));
    let row = |(name, cells): (N, Vec<String>)| [vec![name.into()], cells].concat();
    ReportTable {
        headers: headers.map(str::to_owned).collect(),
        rows: rows.into_iter().map(row).collect(),
    }
}

/// Makes a table of items that each belong to one run, such as alerts, with at most `max_rows` rows per run. If there are
/// several runs, the first column names the run. Returns the table and a sentence about any rows that were left out, or
/// `None` if there are no rows.
pub(super) fn table_of_items(
    runs: &[ReportedRun<'_>],
    headers: &[&str],
    max_rows: usize,
    rows: impl Fn(&ReportedRun<'_>) -> Vec<Vec<String>>,
) -> Option<(ReportTable, Option<String>)> {
    let has_run_column = runs.len() > 1;
    let mut table = ReportTable { headers: Vec::new(), rows: Vec::new() };
    table.headers.extend(has_run_column.then(|| "run".to_owned()));
    table.headers.extend(headers.iter().map(|&header| header.to_owned()));
    let mut left_out = 0;
    for run in runs {
        let rows = rows(run);
        left_out += rows.len().saturating_sub(max_rows);
        for row in rows.into_iter().take(max_rows) {
            let name = has_run_column.then(|| run.name.to_owned());
            table.rows.push(name.into_iter().chain(row).collect());
        }
    }
    let note = (left_out > 0).then(|| format!("{} more are left out.", thousands(left_out as u64)));
    (!table.rows.is_empty()).then_some((table, note))
}

/// Writes a measured duration in milliseconds, or a dash if nothing was measured.
pub(super) fn format_time(ms: Option<f64>) -> String {
    ms.map_or(EMPTY_CELL.to_owned(), |ms| measured_duration(duration(ms)))
}

/// Writes a share with its interval: `12.5% (12.1% to 12.9%)`.
pub(super) fn format_share(share: Share) -> String {
    let [value, low, high] = [share.value, share.low, share.high].map(percent);
    format!("{value} ({low} to {high})")
}

/// Writes a predicted quantile with its interval: `12.3 ms (12.0 ms to 12.6 ms)`.
pub(super) fn format_quantile(quantile: &Quantile) -> String {
    let [value, low] =
        [quantile.value_ms, quantile.low_ms].map(|ms| measured_duration(duration(ms)));
    match quantile.high_ms {
        Some(high) => format!("{value} ({low} to {})", measured_duration(duration(high))),
        None => format!("{value} ({low} or more)"),
    }
}
