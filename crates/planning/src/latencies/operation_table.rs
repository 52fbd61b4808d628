//! Tables with the time of one whole operation in each row, as an application or a script logs them.
//!
//! ```text
//! operation,latency_ms        read_us;write_us
//! read,1.142                  812;1204
//! ```

use std::collections::BTreeMap;

use ringside_language::{count, text};
use ringside_sorted::SortedSet;

use super::distribution::{Bucket, Distribution};
use super::reading::Reading;
use super::selection::Selection;
use super::series::{self, Series, What, has_word};
use super::sheet::{self, Sheet, SheetRow};
use super::{Format, Latencies, Options, Unit, Unread, columns, delay_table};

/// Words in the name of a latency column.
const TIMES: [&str; 7] = ["latency", "latencies", "lat", "duration", "elapsed", "took", "rtt"];
/// Headers of a column that counts the operations of its row.
const COUNTS: [&str; 11] = [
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
const SAMPLE: usize = 200;
/// The number of low bits that are dropped from a time's `f64` to get its bucket. A bucket is then at most 0.1% wide.
const CUT_BITS: u32 = 42;

/// Whether these column names are the header of a table of operations.
pub(super) fn is_header(names: &[String]) -> bool {
    names.iter().any(|name| has_times(name))
        && !names.iter().any(|name| delay_table::is_summary(name))
}

/// Whether most rows of a table name a read or a write, and no column has one-way delays or summary statistics.
pub(super) fn names_operations(sheet: &Sheet) -> bool {
    let Some(header) = sheet.header(|_| true) else { return false };
    let is_other = |name: &String| delay_table::is_summary(name) || delay_table::is_leg(name);
    let rows: Vec<SheetRow> = sheet.rows().skip(header.rows).take(SAMPLE).collect();
    let named = rows.iter().filter(|row| row.filled().any(|(_, cell)| series::is_plain(cell)));
    !header.names.iter().any(is_other) && 2 * named.count() > rows.len()
}

fn has_times(name: &str) -> bool {
    let is_bare = series::words(name).count() == 1 || Unit::in_name(name).is_some();
    let is_of_operation =
        What::of(name) != What::Unknown || has_word(name, &["response", "request", "round"]);
    let is_named =
        has_word(name, &TIMES) || (is_of_operation && (is_bare || has_word(name, &["time"])));
    is_named
        && !Unit::is_rate(name)
        && !delay_table::is_one_way(name)
        && !name.eq_ignore_ascii_case("request")
}

/// Finds the latency columns: by their names, or else by their units, or else all numeric columns. Also returns the
/// user's tag, unless it was used here to select columns.
fn time_columns<'a>(
    names: &[String],
    rows: &[SheetRow],
    options: &'a Options,
) -> Result<(Vec<usize>, Option<&'a str>), Unread> {
    let mut tag = options.tag.as_deref();
    let width = rows.iter().map(SheetRow::width).fold(names.len(), usize::max);
    if let Some(wanted) = &options.column {
        return Ok((columns::chosen(names, width, wanted)?, tag));
    }
    let has_numbers = |column: &usize| rows.iter().any(|row| sheet::is_number(row.cell(*column)));
    let numeric: Vec<usize> = (0..width).filter(has_numbers).collect();
    let mut found: Vec<usize> =
        (0..names.len()).filter(|column| has_times(&names[*column])).collect();
    // A column `elapsed` may be the time since the test began, so every column with a unit is a candidate too.
    if found.iter().all(|column| has_word(&names[*column], &["elapsed"])) {
        let has_unit = |column: &usize| Unit::in_name(&columns::name(names, *column)).is_some();
        found = (0..width).filter(|column| found.contains(column) || has_unit(column)).collect();
    }
    if found.is_empty() {
        found.clone_from(&numeric);
    }
    let headers: Vec<String> = found.iter().map(|column| columns::name(names, *column)).collect();
    if let Ok(selection) = Selection::new(tag, headers.iter().map(String::as_str))
        && tag.take().is_some()
    {
        found.retain(|column| selection.has(&columns::name(names, *column)));
    } else if let [only] = found[..] {
        check_rows(names, rows, only, &numeric)?;
    }
    let kinds =
        SortedSet::of_many(found.iter().map(|column| What::of(&columns::name(names, *column))));
    if kinds.len() < found.len() {
        return Err(columns::ask(names, &found));
    }
    Ok((found, tag))
}

/// Fails if the rows may be the buckets of a histogram, or if the latency column may contain timestamps.
fn check_rows(
    names: &[String],
    rows: &[SheetRow],
    times: usize,
    numeric: &[usize],
) -> Result<(), Unread> {
    let values = |column: usize| {
        rows.iter().filter_map(move |row| sheet::DecimalMark::Point.read(row.cell(column)))
    };
    let rises = |column: usize| {
        values(column).count() > 3 && values(column).is_sorted_by(|one, next| one < next)
    };
    let is_index =
        |column: usize| values(column).is_sorted_by(|one, next| (next - one - 1.0).abs() < 1e-9);
    let is_count = |column: usize| COUNTS.contains(&&*columns::name(names, column).to_lowercase());
    let is_suspect = |column: usize| {
        (is_count(column) && !is_index(column)) || (rises(times) && !values(column).is_sorted())
    };
    let Some(&other) = numeric.iter().find(|column| **column != times && is_suspect(**column))
    else {
        return Ok(());
    };
    let reason = text!(
        "this may be a histogram or a time series, with counts or latencies in {other}, but a \
         prediction needs each measured latency or percentiles; if each row is one operation, name \
         its latency column",
        other = sheet::quoted(&columns::name(names, other))
    );
    Err(columns::confirm(names, &[times, other], reason))
}

/// Reads the times of each kind of operation.
pub(super) fn read(file: &str, sheet: &Sheet, options: &Options) -> Result<Latencies, Unread> {
    let header = sheet.best_header(is_header);
    let (names, above) = header.map_or((Vec::new(), 0), |header| (header.names, header.rows));
    let body = || sheet.rows().skip(above);
    let sample: Vec<SheetRow> = body().take(SAMPLE).collect();
    let (times, tag) = time_columns(&names, &sample, options)?;
    let is_free = |column: usize| !times.contains(&column);
    let operations =
        columns::of_operations(&names, &sample, |column| times.len() == 1 && is_free(column));
    let outcomes: Vec<usize> = (0..names.len())
        .filter(|column| is_free(*column) && columns::has_outcomes(&names[*column]))
        .collect();
    let mark = sheet::decimal_mark(body(), |column| times.contains(&column))?;
    let headers: Vec<String> = times.iter().map(|column| columns::name(&names, *column)).collect();
    let units: Vec<Option<Unit>> = headers.iter().map(|name| Unit::in_name(name)).collect();
    let mut reading = Reading::default();
    let mut counts: BTreeMap<String, BTreeMap<u64, f64>> = BTreeMap::new();
    let mut failed = 0_u64;
    for row in body() {
        if let Some((_, cell)) =
            row.filled().find(|(column, _)| !names.is_empty() && *column >= names.len())
        {
            return Err(Unread::at(row.line, &sheet::unnamed(cell)));
        }
        if outcomes.iter().any(|column| columns::is_failure(&names[*column], row.cell(*column))) {
            failed += 1;
            continue;
        }
        for (index, column) in
            times.iter().enumerate().filter(|(_, column)| !row.cell(**column).is_empty())
        {
            let name = operations.map_or(&*headers[index], |column| row.cell(column));
            let time_ms = reading.time_ms(&row, *column, mark, units[index], options)?;
            let bucket = time_ms.abs().to_bits() >> CUT_BITS;
            *counts.entry(name.to_owned()).or_default().entry(bucket).or_default() += 1.0;
        }
    }
    if failed > 0 {
        reading.left_out.push(count!(failed, "# failed operation", "# failed operations"));
    }
    let is_used = |column: usize| {
        !is_free(column) || operations == Some(column) || outcomes.contains(&column)
    };
    for (_, name) in
        names.iter().enumerate().filter(|(column, name)| !is_used(*column) && !name.is_empty())
    {
        reading.leave_column(name);
    }
    reading.columns = headers;
    let series = series_of(&counts, tag)?;
    series::check_names(&series)?;
    let measured: f64 = series.iter().filter_map(|one| one.distribution.count()).sum();
    let count = count!(measured as u64, "# measurement", "# measurements");
    reading.measured(&format!("{}, {count}", Format::Operations.name()), file, series, options)
}

/// Returns the series that a tag selects, given the number of times in each bucket.
fn series_of(
    counts: &BTreeMap<String, BTreeMap<u64, f64>>,
    tag: Option<&str>,
) -> Result<Vec<Series>, Unread> {
    let selection = Selection::new(tag, counts.keys().map(String::as_str))?;
    let series =
        counts.iter().filter(|(name, _)| selection.has(name)).filter_map(|(name, counts)| {
            let buckets = counts.iter().map(|(&bucket, &weight)| {
                let [from_ms, to_ms] =
                    [bucket, bucket + 1].map(|bits| f64::from_bits(bits << CUT_BITS));
                Bucket { from_ms, to_ms, weight }
            });
            let distribution = Distribution::new(buckets.collect(), true)?;
            Some(Series { name: name.clone(), what: What::of(name), distribution })
        });
    Ok(series.collect())
}
