//! Tables with the time of one whole operation in each row, as an application or a script logs them.
//!
//! ```text
//! operation,latency_ms        read_us;write_us
//! read,1.142                  812;1204
//! ```

use std::collections::BTreeMap;

use ringside_language::count;

use super::distribution::{Bucket, Distribution};
use super::selection::{self, Selection};
use super::series::{self, Series, What, has_word};
use super::sheet::{self, Row, Sheet};
use super::{Format, Latencies, Options, Unit, Unread, delay_table};

/// Words in the names of columns with times, and of the column that names the operations.
const TIMES: [&str; 7] = ["latency", "latencies", "lat", "duration", "elapsed", "took", "rtt"];
const OPERATIONS: [&str; 8] =
    ["op", "operation", "type", "kind", "method", "label", "command", "verb"];
/// The last bits of a time, which are cut off: what is left tells times apart that differ by a thousandth.
const CUT_BITS: u32 = 42;

/// Whether a header is that of such a table.
pub(super) fn is_header(names: &[String]) -> bool {
    names.iter().any(|name| has_times(name))
        && !names.iter().any(|name| delay_table::is_summary(name))
}

fn has_times(name: &str) -> bool {
    let is_bare = series::words(name).count() == 1 || Unit::in_name(name).is_some();
    let is_of_operation =
        What::of(name) != What::Unknown || has_word(name, &["response", "request", "round"]);
    let is_named =
        has_word(name, &TIMES) || (is_of_operation && (is_bare || has_word(name, &["time"])));
    is_named && !delay_table::is_one_way(name) && !name.eq_ignore_ascii_case("request")
}

/// A column of times, with its name.
type Column = (usize, String);

/// Returns the columns of times, and the tag unless it chooses among them. If no column is named as one of times, those
/// with numbers in the first row are.
fn columns<'a>(
    names: &[String],
    first: Option<&Row>,
    tag: Option<&'a str>,
) -> Result<(Vec<Column>, Option<&'a str>), Unread> {
    let name = |column: usize| {
        names.get(column).cloned().unwrap_or_else(|| format!("column {}", column + 1))
    };
    let mut columns: Vec<usize> = (0..names.len()).filter(|it| has_times(&names[*it])).collect();
    if let Some(first) = first.filter(|_| columns.is_empty()) {
        columns.extend(first.filled().filter(|it| sheet::is_number(it.1)).map(|it| it.0));
    }
    let mut columns: Vec<Column> = columns.into_iter().map(|it| (it, name(it))).collect();
    let by_column = Selection::new(tag, columns.iter().map(|it| &*it.1));
    let kept =
        by_column.map(|it| columns.iter().filter(|(_, name)| it.has(name)).cloned().collect());
    let of_operations = tag.filter(|_| kept.is_err());
    columns = kept.unwrap_or(columns);
    let is_twice = |(at, it): (usize, &(usize, String))| {
        columns[..at].iter().any(|other| What::of(&other.1) == What::of(&it.1))
    };
    if columns.iter().enumerate().any(is_twice) {
        return Err(selection::choose(columns.iter().map(|it| &*it.1)));
    }
    Ok((columns, of_operations))
}

/// Reads the times of each kind of operation.
pub(super) fn read(file: &str, sheet: &Sheet, options: &Options) -> Result<Latencies, Unread> {
    let header = sheet.best_header(is_header);
    let (names, above) = header.map_or((Vec::new(), 0), |it| (it.names, it.rows));
    let body = || sheet.rows().skip(above);
    let (columns, of_operations) = columns(&names, body().next().as_ref(), options.tag.as_deref())?;
    let operations = names.iter().position(|name| has_word(name, &OPERATIONS) && !has_times(name));
    let operations = operations.filter(|_| columns.len() == 1);
    let mark = sheet::decimal_mark(body(), |column| columns.iter().any(|it| it.0 == column))?;
    let unit = |name: &str| {
        Unit::in_name(name).map_or(Ok(options.unit), |it| options.unit(Some(it), None).map(Some))
    };
    let units: Vec<Option<Unit>> =
        columns.iter().map(|it| unit(&it.1)).collect::<Result<_, _>>()?;
    let mut counts: BTreeMap<String, BTreeMap<u64, f64>> = BTreeMap::new();
    let (mut lacks_unit, mut found) = (false, Unit::Milliseconds);
    for row in body() {
        for ((column, name), unit) in
            columns.iter().zip(&units).filter(|(it, _)| !row.cell(it.0).is_empty())
        {
            let cell = row.cell(*column);
            if let Some((_, cell)) =
                row.filled().find(|it| !names.is_empty() && it.0 >= names.len())
            {
                return Err(Unread::at(row.line, &sheet::unnamed(cell)));
            }
            let unit = sheet::unit_of(cell).or(*unit);
            (lacks_unit, found) = (lacks_unit || unit.is_none(), unit.unwrap_or(found));
            let name = operations.map_or(&**name, |it| row.cell(it));
            let bucket = row.time_ms(cell, mark, unit)?.abs().to_bits() >> CUT_BITS;
            *counts.entry(name.to_owned()).or_default().entry(bucket).or_default() += 1.0;
        }
    }
    let selection = Selection::new(of_operations, counts.keys().map(String::as_str))?;
    let series = counts.iter().filter(|it| selection.has(it.0)).filter_map(|(name, counts)| {
        let buckets = counts.iter().map(|(&bucket, &weight)| {
            let [from_ms, to_ms] = [bucket, bucket + 1].map(|it| f64::from_bits(it << CUT_BITS));
            Bucket { from_ms, to_ms, weight }
        });
        let distribution = Distribution::new(buckets.collect(), true)?;
        Some(Series { name: name.clone(), what: What::of(name), distribution })
    });
    let series: Vec<Series> = series.collect();
    if lacks_unit {
        options.unit(None, series.first().map(|it| &it.distribution))?;
    }
    let measured: f64 = series.iter().filter_map(|it| it.distribution.count()).sum();
    let count = count!(measured as u64, "# measurement", "# measurements");
    Latencies::measured(
        file,
        format!("{}, {count}, {}", Format::Operations.name(), found.name()),
        series,
        Vec::new(),
    )
}
