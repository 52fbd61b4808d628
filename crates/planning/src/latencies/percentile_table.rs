//! Tables of percentiles, as dashboards export them and people type them: a row for each percentile, or a column.
//!
//! ```text
//! percentile;read ms;write ms        operation,p50 (ms),p99 (ms)
//! 50;1,3;0,8                         read,1.3,9.2
//! 99;9,2;5,1                         write,0.8,5.1
//! ```

use ringside_language::text;

use super::percentiles::{self, Percentiles};
use super::selection::Selection;
use super::series::{Series, What, has_word};
use super::sheet::{self, Header, Row, Sheet};
use super::{Format, Latencies, Options, Unit, Unread};

/// The words that name the column of the percentiles.
const LABELS: [&str; 6] = ["percentile", "percentiles", "quantile", "quantiles", "percent", "pct"];
/// Words in the names of columns and rows that are no percentiles of times.
const OTHERS: [&str; 12] = [
    "count",
    "totalcount",
    "samples",
    "mean",
    "avg",
    "average",
    "stddev",
    "stdev",
    "sum",
    "total",
    "size",
    "sstables",
];

/// The times of one name: for each its share, its row, its column, and the unit that the header names.
type Cells<'a> = Vec<(f64, &'a Row, usize, Option<Unit>)>;

/// Whether a table can only be one of percentiles.
pub(super) fn fits(sheet: &Sheet) -> bool {
    let labelled = sheet.rows().take(20).filter(|row| percentiles::share(row.cell(0)).is_some());
    sheet.header(is_header).is_some() || labelled.count() > 1
}

/// Whether the first column of a table without a header has the numbers of the usual percentiles.
pub(super) fn may_fit(sheet: &Sheet) -> bool {
    let first = |row: Row| percentiles::number(row.cell(0)).filter(|_| row.filled().count() > 1);
    let numbers: Vec<f64> = sheet.rows().map(first).collect::<Option<_>>().unwrap_or_default();
    let has = |wanted: f64| numbers.iter().any(|it| (it - wanted).abs() < 1e-9);
    let are_of = |all: f64| {
        numbers.last() <= Some(&all)
            && [0.5, 0.75, 0.9, 0.95, 0.99].iter().filter(|it| has(*it * all)).count() > 1
    };
    numbers.is_sorted_by(|one, other| one < other) && (are_of(1.0) || are_of(100.0))
}

fn is_header(names: &[String]) -> bool {
    is_wide(names) || label_column(names).is_some()
}

fn label_column(names: &[String]) -> Option<usize> {
    let is_label = |name: &String| has_word(name, &LABELS) && in_name(name).is_none();
    names.iter().position(is_label).filter(|_| names.len() > 1)
}

fn is_wide(names: &[String]) -> bool {
    names.iter().filter_map(|name| in_name(name)).filter(|it| it.0 > 0.0 && it.0 < 1.0).count() > 1
}

/// Returns the share in the name of a column, such as `read_p99_ms`, and the words that remain without it and the unit.
fn in_name(name: &str) -> Option<(f64, String)> {
    let name = name.replace("99_9", "99.9");
    let words = || name.split([' ', '_', '-', '(', ')', '[', ']']).filter(|word| !word.is_empty());
    let share = words().find_map(percentiles::share)?;
    let is_rest = |word: &&str| {
        percentiles::share(word).is_none()
            && Unit::in_name(word).is_none()
            && !has_word(word, &LABELS)
    };
    Some((share, words().filter(is_rest).collect::<Vec<_>>().join(" ")))
}

/// Reads the percentiles of each series.
pub(super) fn read(file: &str, sheet: &Sheet, options: &Options) -> Result<Latencies, Unread> {
    let header = sheet.best_header(is_header);
    let above = header.as_ref().map_or(0, |it| it.rows);
    let rows: Vec<Row> = sheet.rows().skip(above).collect();
    let all = match &header {
        Some(header) if is_wide(&header.names) => by_rows(header, &rows),
        header => by_columns(header.as_ref().map_or(&[], |it| &it.names), &rows)?,
    };
    let columns: ringside_sorted::SortedSet<usize> =
        all.iter().flat_map(|it| &it.1).map(|it| it.2).collect();
    let mark = sheet::decimal_mark(sheet.rows().skip(above), |column| columns.contains(&column))?;
    let selection = Selection::new(options.tag.as_deref(), all.iter().map(|it| &*it.0))?;
    let (mut series, mut found) = (Vec::new(), Unit::Milliseconds);
    for (name, cells) in all.iter().filter(|it| selection.has(&it.0)) {
        let (mut times, mut lacks_unit) = (Percentiles::default(), false);
        for &(share, row, column, stated) in cells {
            let cell = row.cell(column);
            let unit = match sheet::unit_of(cell) {
                None if stated.is_some() => Some(options.unit(stated, None)?),
                own => own.or(options.unit),
            };
            (lacks_unit, found) = (lacks_unit || unit.is_none(), unit.unwrap_or(found));
            times.0.push((share, row.time_ms(cell, mark, unit)?));
        }
        let distribution = times.distribution(name, 1.0, 1.0).map_err(Unread::new)?;
        if lacks_unit {
            options.unit(None, distribution.as_ref())?;
        }
        series.extend(distribution.map(|distribution| Series {
            name: name.clone(),
            what: What::of(name),
            distribution,
        }));
    }
    Latencies::measured(
        file,
        format!("{}, {}", Format::Percentiles.name(), found.name()),
        series,
        Vec::new(),
    )
}

/// Returns the series of a table with a row for each percentile.
fn by_columns<'a>(names: &[String], rows: &'a [Row]) -> Result<Vec<(String, Cells<'a>)>, Unread> {
    let labels = label_column(names).unwrap_or(0);
    let is_percent =
        rows.iter().any(|row| percentiles::number(row.cell(labels)).is_some_and(|it| it > 1.0));
    let mut all: Vec<(String, Cells<'a>)> = Vec::new();
    for row in rows.iter().filter(|row| !has_word(row.cell(labels), &OTHERS)) {
        let label = row.cell(labels);
        let plain =
            || percentiles::number(label).map(|it| if is_percent { it / 100.0 } else { it });
        let Some(share) = percentiles::share(label).or_else(plain).filter(|it| *it <= 1.0) else {
            let error =
                text!("{cell} is no percentile, such as 99 or p99.9", cell = sheet::quoted(label));
            return Err(Unread::at(row.line, &error));
        };
        for (column, cell) in row.filled().filter(|(column, _)| *column != labels) {
            if !names.is_empty() && column >= names.len() {
                return Err(Unread::at(row.line, &sheet::unnamed(cell)));
            }
            while all.len() <= column {
                let name = names.get(all.len()).filter(|name| !name.is_empty()).cloned();
                all.push((name.unwrap_or_else(|| format!("column {}", all.len() + 1)), Vec::new()));
            }
            let (name, cells) = &mut all[column];
            cells.push((share, row, column, Unit::in_name(name)));
        }
    }
    let has_times = |cells: &Cells<'_>| {
        cells.iter().any(|(_, row, column, _)| sheet::is_number(row.cell(*column)))
    };
    all.retain(|(name, cells)| {
        has_times(cells) && !has_word(name, &OTHERS) && !has_word(name, &LABELS)
    });
    Ok(all)
}

/// Returns the series of a table with a column for each percentile.
fn by_rows<'a>(header: &Header, rows: &'a [Row]) -> Vec<(String, Cells<'a>)> {
    let columns: Vec<Option<(f64, String)>> =
        header.names.iter().map(|name| in_name(name)).collect();
    let of = |column: usize| columns.get(column).and_then(Option::as_ref);
    let mut all: Vec<(String, Cells<'a>)> = Vec::new();
    for row in rows {
        let first = all.len();
        let words =
            row.filled().filter(|(column, cell)| of(*column).is_none() && !sheet::is_number(cell));
        let words = words.map(|(_, cell)| cell).collect::<Vec<_>>().join(" ");
        for (column, _) in row.filled() {
            let Some((share, rest)) = of(column) else { continue };
            let name = format!("{words} {rest}").trim().to_owned();
            let name = if name.is_empty() { format!("line {}", row.line) } else { name };
            let cell = (
                *share,
                row,
                column,
                Unit::in_name(&header.names[column]).or_else(|| Unit::in_name(&words)),
            );
            match all[first..].iter_mut().find(|it| it.0 == name) {
                Some((_, cells)) => cells.push(cell),
                None => all.push((name, vec![cell])),
            }
        }
    }
    all
}
