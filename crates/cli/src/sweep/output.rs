//! Formats the results of a sweep as CSV, as a text table or as JSON.
//!
//! A sweep runs a scenario with many combinations of settings, and runs each combination with several seeds.

use std::collections::BTreeSet;

use anyhow::Result;
use ringside_lab::escape::spreadsheet_text;
use ringside_planning::sweep::{Field, FinishedRuns, ImpossibleCombination, Sweep, SweepTable};
use serde::Serialize;

use crate::terminal::{print, print_wrapped, warn};

/// The JSON object of a sweep. Some fields are serialised under other names, to keep the JSON format stable.
#[derive(Serialize)]
pub(super) struct SweepSummary<'a> {
    pub(super) title: &'a str,
    /// The path of the output file, or `None` if no file was written.
    pub(super) out: Option<String>,
    pub(super) first_seed: u64,
    /// The number of seeds for each combination of settings.
    pub(super) seeds: u32,
    pub(super) runs: RunCounts,
    /// The versions of Ringside that produced the runs. There can be several if the sweep was resumed or merged.
    #[serde(rename = "programs")]
    pub(super) program_versions: BTreeSet<String>,
    /// The combinations of settings that were not run because they are invalid, such as R greater than N.
    pub(super) skipped: &'a [ImpossibleCombination],
    /// The table of results, or `None` if the output is a shard file. A shard file holds only some of the runs, and
    /// `ringside merge` combines the shards.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) rows: Option<&'a SweepTable>,
}

/// The progress of a sweep, as numbers of runs.
#[derive(Clone, Copy, Serialize)]
pub(super) struct RunCounts {
    /// The number of runs in the whole sweep.
    pub(super) all: u64,
    /// The number of finished runs, including those that earlier invocations of `ringside` finished.
    pub(super) finished: u64,
    /// The number of runs that this invocation finished.
    #[serde(rename = "ran")]
    pub(super) newly_finished: u64,
}

impl<'a> SweepSummary<'a> {
    /// Creates a summary without an output file or a table.
    pub(super) fn new(sweep: &'a Sweep, finished_runs: &FinishedRuns, newly_finished: u64) -> Self {
        Self {
            title: sweep
                .possible_combinations()
                .first()
                .map_or("", |combination| combination.title.as_str()),
            out: None,
            first_seed: sweep.first_seed(),
            seeds: sweep.seed_count(),
            runs: RunCounts {
                all: sweep.run_count(),
                finished: finished_runs.count(),
                newly_finished,
            },
            program_versions: finished_runs.program_versions(),
            skipped: sweep.skipped(),
            rows: None,
        }
    }

    pub(super) fn json(&self) -> Result<String> {
        Ok(serde_json::to_string_pretty(self)?)
    }
}

/// Prints a warning if the runs of a sweep come from more than one version of Ringside.
pub(super) fn warn_of_mixed_versions(versions: &BTreeSet<String>) {
    if versions.len() > 1 {
        let versions: Vec<&str> = versions.iter().map(String::as_str).collect();
        warn(&format!(
            "the runs come from several versions of Ringside ({}), whose results may differ",
            versions.join(" and ")
        ));
    }
}

/// Formats the table as CSV. The format follows RFC 4180, except that lines end in `\n` instead of `\r\n`.
pub(super) fn csv(table: &SweepTable) -> Result<Vec<u8>> {
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer.write_record(&table.columns)?;
    for row in &table.rows {
        // `spreadsheet_text` escapes text that a spreadsheet would evaluate as a formula.
        let fields = row.iter().map(|field| spreadsheet_text(&field.to_string()));
        writer.write_record(fields)?;
    }
    Ok(writer.into_inner()?)
}

/// How the numbers in a column of the text table are formatted.
#[derive(Clone, Copy)]
enum ColumnFormat {
    Plain,
    /// One digit after the decimal point.
    OneDecimal,
    Percent,
}

/// The result columns that the text table shows. Each entry has a two-line heading, the column's name in
/// [`SweepTable`], and the format.
const MAIN_COLUMNS: [(&str, &str, ColumnFormat); 12] = [
    ("\nreads", "reads_ok", ColumnFormat::Plain),
    ("\nstale", "stale_rate", ColumnFormat::Percent),
    ("95%\nfrom", "stale_rate_low", ColumnFormat::Percent),
    ("95%\nto", "stale_rate_high", ColumnFormat::Percent),
    ("age\np99", "age_p99_ms", ColumnFormat::OneDecimal),
    ("conv.\np99.9", "convergence_p99.9_ms", ColumnFormat::OneDecimal),
    ("read\np99", "read_p99_ms", ColumnFormat::OneDecimal),
    ("write\np99", "write_p99_ms", ColumnFormat::OneDecimal),
    ("reads\nok", "read_availability", ColumnFormat::Percent),
    ("writes\nok", "write_availability", ColumnFormat::Percent),
    ("PBS\nfresh", "predicted_fresh_at_0_ms", ColumnFormat::Percent),
    ("PBS\nt-vis.", "predicted_t_visibility_p99.9_ms", ColumnFormat::OneDecimal),
];

/// Explains the headings of [`MAIN_COLUMNS`].
const LEGEND: [&str; 8] = [
    "Times are in ms. p99 is the 99th percentile, and p99.9 the 99.9th.",
    "reads: the successful reads. stale: the share of them that missed an acknowledged write.",
    "95% from, 95% to: the 95% confidence interval of stale.",
    "age: the time since the oldest write that a read missed; 0 for a fresh read.",
    "conv.: the convergence time, until all replicas have a write.",
    "read, write: the latencies. reads ok, writes ok: the shares that succeeded.",
    "PBS: predicted by probabilistically bounded staleness. fresh: the fresh reads right after a write.",
    "t-vis.: t-visibility, the time after a write until 99.9% of reads are fresh.",
];

/// Prints the results as a text table with its legend. Only the legend is wrapped, so that the columns stay aligned.
pub(super) fn print_table(table: &SweepTable) -> Result<()> {
    print(&text_table(table))?;
    let notes: Vec<String> =
        LEGEND.map(str::to_owned).into_iter().chain(caveat_lines(table)).collect();
    print_wrapped(&format!("\n{}", notes.join("\n")))
}

/// Formats the results as a text table, with the settings that the sweep varies, followed by [`MAIN_COLUMNS`].
fn text_table(table: &SweepTable) -> String {
    // The first columns identify a row: one column for each varied setting, and then the seed if each seed has its own
    // row.
    let has_seed_column = table.columns.get(table.varied_count).is_some_and(|name| name == "seed");
    let leading_column_count = table.varied_count + usize::from(has_seed_column);
    // Each heading has two lines. A setting's path is split at its last dot, so `cluster.r` becomes "cluster" above
    // "r".
    let leading_headings = table.columns[..leading_column_count]
        .iter()
        .map(|path| path.rsplit_once('.').unwrap_or(("", path)));
    let result_headings = MAIN_COLUMNS.iter().filter_map(|(heading, ..)| heading.split_once('\n'));
    let (upper, lower) = leading_headings
        .chain(result_headings)
        .map(|(upper, lower)| (upper.to_owned(), lower.to_owned()))
        .unzip();
    let mut grid: Vec<Vec<String>> = vec![upper, lower];
    for (index, row) in table.rows.iter().enumerate() {
        let mut entries: Vec<String> =
            row[..leading_column_count].iter().map(Field::to_string).collect();
        entries.extend(
            MAIN_COLUMNS
                .iter()
                .map(|(_, name, column_format)| column_format.format(table.field(index, name))),
        );
        grid.push(entries);
    }
    let widths: Vec<usize> = (0..grid[0].len())
        .map(|column| grid.iter().map(|entries| entries[column].chars().count()).max().unwrap_or(0))
        .collect();
    let format_line = |entries: &Vec<String>| {
        let padded = entries.iter().zip(&widths).map(|(entry, width)| format!("{entry:>width$}"));
        padded.collect::<Vec<_>>().join(" ")
    };
    grid.iter().map(format_line).collect::<Vec<_>>().join("\n")
}

impl ColumnFormat {
    fn format(self, field: Option<&Field>) -> String {
        match (self, field) {
            (_, None | Some(Field::None)) => "-".to_owned(),
            (Self::OneDecimal, Some(Field::Number(number))) => format!("{number:.1}"),
            (Self::Percent, Some(Field::Number(share))) => format!("{:.2}%", share * 100.0),
            (_, Some(field)) => field.to_string(),
        }
    }
}

/// Returns the notes on why the PBS predictions may not apply. Rows with the same caveats share one line, which says
/// how many rows it covers.
fn caveat_lines(table: &SweepTable) -> Vec<String> {
    let mut row_counts_by_caveats: Vec<(String, usize)> = Vec::new();
    for row in 0..table.rows.len() {
        let Some(Field::Text(caveats)) = table.field(row, "prediction_caveats") else { continue };
        match row_counts_by_caveats.iter_mut().find(|(known, _)| known == caveats) {
            Some((_, count)) => *count += 1,
            None => row_counts_by_caveats.push((caveats.clone(), 1)),
        }
    }
    let describe_row_count = |count: usize| match count {
        all if all == table.rows.len() => "all rows".to_owned(),
        1 => "1 row".to_owned(),
        count => format!("{count} rows"),
    };
    row_counts_by_caveats
        .into_iter()
        .map(|(caveats, count)| format!("PBS, {}: {caveats}", describe_row_count(count)))
        .collect()
}
