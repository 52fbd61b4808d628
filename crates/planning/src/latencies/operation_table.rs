//! Reads tables in which each row has the time of one whole operation, as an application or a script logs them. Either
//! a column names each row's operation (the left example), or each kind of operation has its own column (the right
//! example).
//!
//! ```text
//! operation,latency_ms        read_us;write_us
//! read,1.142                  812;1204
//! ```

use std::collections::BTreeMap;

use ringside_lab::format::{first_few, shortened};
use ringside_language::count;
use ringside_sorted::SortedSet;

use super::distribution::{Bucket, Distribution};
use super::parse_report::ParseReport;
use super::problem::LatencyProblem;
use super::selection::Selection;
use super::series::{self, Series, SeriesKind, has_word};
use super::sheet::{self, Sheet, SheetRow};
use super::{Format, Latencies, LatencyFileError, Options, Unit, columns, delay_table};

/// Words in the name of a latency column.
const LATENCY_WORDS: [&str; 7] =
    ["latency", "latencies", "lat", "duration", "elapsed", "took", "rtt"];
/// Names of a column that says how many operations each row stands for. Such a column suggests a histogram.
const COUNT_COLUMN_NAMES: [&str; 11] = [
    "operations",
    "ops",
    "hits",
    "calls",
    "events",
    "total",
    "weight",
    "n",
    "num",
    "number",
    "observations",
];
/// The number of rows that are examined to infer the meanings of the columns.
const SAMPLE_ROWS: usize = 200;
/// Latencies are counted in buckets to save memory. To find a latency's bucket, this many low bits are dropped from its
/// `f64` bit pattern. That leaves the exponent and 10 bits of the mantissa, so a bucket's bounds differ by at most
/// 0.1%.
const DROPPED_BITS: u32 = 42;

/// Whether these column names are the header of a table of operations.
pub(super) fn is_header(names: &[String]) -> bool {
    names.iter().any(|name| is_latency_column_name(name))
        && !names.iter().any(|name| delay_table::is_summary(name))
}

/// Whether most rows of a table have a cell that names a read or a write, such as `GET`. Always false if a column has
/// one-way delays or summary statistics, because the table then has another format.
pub(super) fn rows_name_operations(sheet: &Sheet) -> bool {
    // Accept a header with any column names.
    let Some(header) = sheet.header(|_| true) else { return false };
    let is_for_other_format =
        |name: &String| delay_table::is_summary(name) || delay_table::is_leg(name);
    let rows: Vec<SheetRow> =
        sheet.rows().skip(header.rows_before_data).take(SAMPLE_ROWS).collect();
    // `is_plain_name` accepts a cell that means just "read" or "write".
    let operation_rows = rows
        .iter()
        .filter(|row| row.non_empty_cells().any(|(_, cell)| series::is_plain_name(cell)));
    !header.names.iter().any(is_for_other_format) && 2 * operation_rows.count() > rows.len()
}

/// Whether a column's name suggests latencies of whole operations, such as `duration`, `read_us` or `response time`.
fn is_latency_column_name(name: &str) -> bool {
    let is_one_word_or_has_unit =
        series::split_words(name).count() == 1 || Unit::in_name(name).is_some();
    let mentions_operation = SeriesKind::from_name(name) != SeriesKind::Unknown
        || has_word(name, &["response", "request", "round"]);
    let suggests_latency = has_word(name, &LATENCY_WORDS)
        || (mentions_operation && (is_one_word_or_has_unit || has_word(name, &["time"])));
    suggests_latency
        && !Unit::is_rate(name)
        && !delay_table::is_one_way(name)
        && !name.eq_ignore_ascii_case("request")
}

/// Finds the columns that hold latencies. Unless the user chose the columns, these are the columns with a name such as
/// `latency`, or else the columns with a unit in their name, or else all numeric columns.
///
/// The user's tag (`options.tag`) is a name that selects either columns or operations. If the tag has not selected
/// columns, it is returned as the second value, so that the caller can select operations with it.
fn find_latency_columns<'a>(
    names: &[String],
    rows: &[SheetRow],
    options: &'a Options,
) -> Result<(Vec<usize>, Option<&'a str>), LatencyProblem> {
    let mut unused_tag = options.tag.as_deref();
    let width = rows.iter().map(SheetRow::width).fold(names.len(), usize::max);
    if let Some(column_option) = &options.column {
        return Ok((columns::chosen(names, width, column_option)?, unused_tag));
    }
    let has_numbers = |column: &usize| rows.iter().any(|row| sheet::is_number(row.cell(*column)));
    let numeric_columns: Vec<usize> = (0..width).filter(has_numbers).collect();
    let mut candidates: Vec<usize> =
        (0..names.len()).filter(|column| is_latency_column_name(&names[*column])).collect();
    // Also consider every column with a unit if no name matched, or if only `elapsed` did. A column `elapsed` is weak
    // evidence, because it may hold the time since the test began.
    if candidates.iter().all(|column| has_word(&names[*column], &["elapsed"])) {
        let has_unit = |column: &usize| Unit::in_name(&columns::name(names, *column)).is_some();
        candidates =
            (0..width).filter(|column| candidates.contains(column) || has_unit(column)).collect();
    }
    if candidates.is_empty() {
        candidates.clone_from(&numeric_columns);
    }
    let candidate_names: Vec<String> =
        candidates.iter().map(|column| columns::name(names, *column)).collect();
    // If the tag matches some of these names, keep only those columns.
    if let Ok(selection) = Selection::new(unused_tag, candidate_names.iter().map(String::as_str))
        && unused_tag.take().is_some()
    {
        candidates.retain(|column| selection.contains(&columns::name(names, *column)));
    } else if let [only] = candidates[..] {
        check_rows_are_operations(names, rows, only, &numeric_columns)?;
    }
    let kinds = SortedSet::from_unsorted(
        candidates.iter().map(|column| SeriesKind::from_name(&columns::name(names, *column))),
    );
    // Two columns for the same kind of operation are ambiguous, so the user must choose one.
    if kinds.len() < candidates.len() {
        return Err(columns::ambiguity(names, &candidates));
    }
    Ok((candidates, unused_tag))
}

/// Fails if another numeric column suggests that the rows are not single operations, but the buckets of a histogram or
/// the points of a time series.
fn check_rows_are_operations(
    names: &[String],
    rows: &[SheetRow],
    latency_column: usize,
    numeric_columns: &[usize],
) -> Result<(), LatencyProblem> {
    let values = |column: usize| {
        rows.iter().filter_map(move |row| sheet::DecimalMark::Point.read(row.cell(column)))
    };
    let is_increasing = |column: usize| {
        values(column).count() > 3 && values(column).is_sorted_by(|one, next| one < next)
    };
    let holds_row_numbers =
        |column: usize| values(column).is_sorted_by(|one, next| (next - one - 1.0).abs() < 1e-9);
    let holds_counts =
        |column: usize| COUNT_COLUMN_NAMES.contains(&&*columns::name(names, column).to_lowercase());
    // Another column is suspect in two cases:
    // - It holds counts, and not just row numbers.
    // - Its values go up and down, while the latency column only rises. The supposed latencies may then be bucket
    //   bounds or timestamps.
    let is_suspect = |column: usize| {
        (holds_counts(column) && !holds_row_numbers(column))
            || (is_increasing(latency_column) && !values(column).is_sorted())
    };
    let Some(&suspect_column) =
        numeric_columns.iter().find(|column| **column != latency_column && is_suspect(**column))
    else {
        return Ok(());
    };
    Err(LatencyProblem::PossibleHistogram {
        latency_column: columns::name(names, latency_column),
        other_column: columns::name(names, suspect_column),
    })
}

/// Reads the times of each kind of operation.
pub(super) fn read(
    file_name: &str,
    sheet: &Sheet,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let header = sheet.known_or_any_header(is_header);
    let (names, header_row_count) =
        header.map_or((Vec::new(), 0), |header| (header.names, header.rows_before_data));
    let data_rows = || sheet.rows().skip(header_row_count);
    let sample: Vec<SheetRow> = data_rows().take(SAMPLE_ROWS).collect();
    let (latency_columns, unused_tag) = find_latency_columns(&names, &sample, options)?;
    let is_not_latency = |column: usize| !latency_columns.contains(&column);
    // If there are several latency columns, their names say which operation each holds, so `operation_column` is
    // `None`.
    let operation_column = columns::find_operation_column(&names, &sample, |column| {
        latency_columns.len() == 1 && is_not_latency(column)
    });
    // Columns such as `status` or `error`, which say whether an operation failed.
    let outcome_columns: Vec<usize> = (0..names.len())
        .filter(|column| is_not_latency(*column) && columns::has_outcomes(&names[*column]))
        .collect();
    let decimal_mark =
        sheet::detect_decimal_mark(data_rows(), |column| latency_columns.contains(&column))?;
    let latency_column_names: Vec<String> =
        latency_columns.iter().map(|column| columns::name(&names, *column)).collect();
    let units: Vec<Option<Unit>> =
        latency_column_names.iter().map(|name| Unit::in_name(name)).collect();
    let mut parse_report = ParseReport::for_sheet(sheet);
    // Maps each operation's name to a histogram: the number of latencies in each bucket (see `DROPPED_BITS`).
    let mut histograms: BTreeMap<String, BTreeMap<u64, f64>> = BTreeMap::new();
    // The number of rows with each status, for the successful rows and for the failed ones.
    let mut statuses = [BTreeMap::<String, u64>::new(), BTreeMap::new()];
    for row in data_rows() {
        check_cells_are_in_named_columns(&row, &names)?;
        let failure = outcome_columns
            .iter()
            .find(|column| columns::is_failure(&names[**column], row.cell(**column)));
        if let Some(column) = failure.or(outcome_columns.first()) {
            *statuses[usize::from(failure.is_some())]
                .entry(row.cell(*column).to_owned())
                .or_default() += 1;
        }
        if failure.is_some() {
            continue;
        }
        for (index, column) in
            latency_columns.iter().enumerate().filter(|(_, column)| !row.cell(**column).is_empty())
        {
            let operation_name =
                operation_column.map_or(&*latency_column_names[index], |column| row.cell(column));
            let time_ms =
                parse_report.parse_time_ms(&row, *column, decimal_mark, units[index], options)?;
            let bucket = time_ms.abs().to_bits() >> DROPPED_BITS;
            *histograms.entry(operation_name.to_owned()).or_default().entry(bucket).or_default() +=
                1.0;
        }
    }
    if let failed_count @ 1.. = statuses[1].values().sum::<u64>() {
        let failed = count!(failed_count, "# failed operation", "# failed operations");
        parse_report.left_out.push(failed + &describe_statuses(&statuses[1]));
    }
    let used = [&latency_columns, operation_column.as_slice(), &outcome_columns].concat();
    for (column, name) in names.iter().enumerate() {
        if !used.contains(&column) && !name.is_empty() {
            parse_report.leave_out_column(name);
        }
    }
    parse_report.columns = latency_column_names;
    let series = series_from_histograms(&histograms, unused_tag)?;
    // Ask the user for a tag if the names do not make clear which series to use.
    series::check_names_are_clear(&series)?;
    let measurement_count: f64 =
        series.iter().filter_map(|series| series.distribution.count()).sum();
    let count_text = count!(measurement_count as u64, "# measurement", "# measurements");
    parse_report.into_latencies(
        &format!("{}, {count_text}{}", Format::Operations.name(), describe_statuses(&statuses[0])),
        file_name,
        series,
        options,
    )
}

/// Lists the statuses with their numbers of rows, in brackets after a space. Without any, the text is empty.
fn describe_statuses(counts: &BTreeMap<String, u64>) -> String {
    let named = counts.iter().filter(|(status, _)| !status.is_empty());
    let parts: Vec<String> =
        named.map(|(status, rows)| format!("{}: {rows}", shortened(status, 30))).collect();
    if parts.is_empty() { String::new() } else { format!(" ({})", first_few(&parts, 8)) }
}

/// Fails if the row has a cell to the right of the last named column. Always succeeds if there are no column `names`.
fn check_cells_are_in_named_columns(
    row: &SheetRow,
    names: &[String],
) -> Result<(), LatencyFileError> {
    if !names.is_empty()
        && let Some((_, cell)) = row.non_empty_cells().find(|(column, _)| *column >= names.len())
    {
        return Err(LatencyProblem::UnnamedColumn { cell: cell.to_owned() }.at_line(row.line));
    }
    Ok(())
}

/// Builds one series (a named distribution of latencies) for each operation that `tag` selects. `histograms` maps an
/// operation's name to the number of latencies in each bucket.
fn series_from_histograms(
    histograms: &BTreeMap<String, BTreeMap<u64, f64>>,
    tag: Option<&str>,
) -> Result<Vec<Series>, LatencyProblem> {
    let selection = Selection::new(tag, histograms.keys().map(String::as_str))?;
    let series = histograms.iter().filter(|(name, _)| selection.contains(name)).filter_map(
        |(name, bucket_counts)| {
            let buckets = bucket_counts.iter().map(|(&bucket, &weight)| {
                let [from_ms, to_ms] =
                    [bucket, bucket + 1].map(|bits| f64::from_bits(bits << DROPPED_BITS));
                Bucket { from_ms, to_ms, weight }
            });
            // The argument `true` says that the weights are counts of operations.
            let distribution = Distribution::new(buckets.collect(), true)?;
            Some(Series { name: name.clone(), kind: SeriesKind::from_name(name), distribution })
        },
    );
    Ok(series.collect())
}
