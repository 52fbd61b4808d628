//! Tables of percentiles, exported from dashboards or typed by hand. A *long* table (left) has a row for each
//! percentile, and a *wide* table (right) has a column for each.
//!
//! ```text
//! percentile;read ms;write ms        operation,p50 (ms),p99 (ms)
//! 50;1,3;0,8                         read,1.3,9.2
//! 99;9,2;5,1                         write,0.8,5.1
//! ```

use std::collections::BTreeMap;

use ringside_language::text;
use ringside_sorted::SortedSet;

use super::percentiles::{self, Percentiles};
use super::reading::Reading;
use super::selection::Selection;
use super::series::{self, FILLERS, Series, What, has_word};
use super::sheet::{self, Sheet, SheetRow};
use super::{Format, Latencies, Options, Unit, Unread, columns};

/// Words in the header of the column that lists the percentiles.
const LABELS: [&str; 6] = ["percentile", "percentiles", "quantile", "quantiles", "percent", "pct"];
/// Words in the name of a column or row that does not contain latency percentiles.
const OTHERS: [&str; 14] = [
    "bytes",
    "throughput",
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

/// A cell that contains a latency.
struct LatencyCell<'a> {
    row: &'a SheetRow,
    column: usize,
    /// The cell's percentile, from 0 to 1.
    share: f64,
    /// The part of the column's header that distinguishes its series from other columns.
    heading: String,
}

/// Whether a table is certainly a table of percentiles.
pub(super) fn fits(sheet: &Sheet) -> bool {
    let labelled = sheet.rows().take(20).filter(|row| percentiles::share(row.cell(0)).is_some());
    sheet.header(is_header).is_some() || labelled.count() > 1
}

/// Whether the first column of a table without a header looks like common percentiles, such as 50, 95 and 99.
pub(super) fn may_fit(sheet: &Sheet) -> bool {
    let first =
        |row: SheetRow| percentiles::number(row.cell(0)).filter(|_| row.filled().count() > 1);
    let numbers: Vec<f64> = sheet.rows().map(first).collect::<Option<_>>().unwrap_or_default();
    let has = |wanted: f64| numbers.iter().any(|number| (number - wanted).abs() < 1e-9);
    let are_of = |all: f64| {
        numbers.last() <= Some(&all)
            && [0.5, 0.75, 0.9, 0.95, 0.99].iter().filter(|share| has(*share * all)).count() > 1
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
    names
        .iter()
        .filter_map(|name| in_name(name))
        .filter(|percentile| percentile.0 > 0.0 && percentile.0 < 1.0)
        .count()
        > 1
}

/// Parses a column name such as `read_p99_ms`. Returns its percentile as a share, and the words that remain after
/// removing the percentile, the unit and fillers such as `latency`.
fn in_name(name: &str) -> Option<(f64, String)> {
    let mut words: Vec<String> = Vec::new();
    for word in name.split([' ', '_', '-', '(', ')', '[', ']']).filter(|word| !word.is_empty()) {
        // Names that cannot contain a decimal point use forms such as `p99_5` or `99_9th`.
        let is_whole =
            |last: &&mut String| last.trim_start_matches(['p', 'P']).parse::<u8>().is_ok();
        match words.last_mut().filter(is_whole) {
            Some(last) if word.starts_with(|first: char| first.is_ascii_digit()) => {
                *last = format!("{last}.{word}");
            }
            _ => words.push(word.to_owned()),
        }
    }
    let share = words.iter().find_map(|word| percentiles::share(word))?;
    words.retain(|word| {
        let is_filler =
            Unit::in_name(word).is_some() || has_word(word, &LABELS) || has_word(word, &FILLERS);
        percentiles::share(word).is_none() && !is_filler
    });
    Some((share, words.join(" ")))
}

/// Reads the percentiles of each series.
pub(super) fn read(file: &str, sheet: &Sheet, options: &Options) -> Result<Latencies, Unread> {
    let header = sheet.best_header(is_header);
    let (names, above) = header.map_or((Vec::new(), 0), |header| (header.names, header.rows));
    let rows: Vec<SheetRow> = sheet.rows().skip(above).collect();
    let labels = (!is_wide(&names)).then(|| label_column(&names).unwrap_or(0));
    let mut cells = match labels {
        Some(labels) => long_cells(&names, &rows, labels)?,
        None => wide_cells(&names, &rows),
    };
    let numeric = SortedSet::of_many(cells.iter().map(|cell| cell.column).chain(labels));
    if let Some(wanted) = &options.column {
        let width = numeric.last().map_or(0, |last| last + 1).max(names.len());
        let chosen = columns::chosen(&names, width, wanted)?;
        cells.retain(|cell| chosen.contains(&cell.column));
    }
    let times = SortedSet::of_many(cells.iter().map(|cell| cell.column));
    let naming = Naming::new(&names, &rows, &numeric, &cells);
    if naming.operations.is_some() && labels.is_some() && times.len() > 1 && options.tag.is_none() {
        return Err(columns::ask(&names, &times.into_iter().collect::<Vec<_>>()));
    }
    let mark = sheet::decimal_mark(sheet.rows().skip(above), |column| times.contains(&column))?;
    let mut all: Vec<(String, What, Vec<&LatencyCell<'_>>)> = Vec::new();
    let mut group_indices: BTreeMap<String, usize> = BTreeMap::new();
    for cell in &cells {
        let (name, what) = naming.series(cell, labels.is_none(), times.len() == 1);
        let index = *group_indices.entry(name.clone()).or_insert(all.len());
        if index == all.len() {
            all.push((name, what, Vec::new()));
        }
        all[index].2.push(cell);
    }
    let selection = Selection::new(options.tag.as_deref(), all.iter().map(|(name, ..)| &**name))?;
    let mut reading = Reading::default();
    let mut series = Vec::new();
    for (name, what, cells) in all.iter().filter(|(name, ..)| selection.has(name)) {
        let mut percentiles = Percentiles::default();
        for LatencyCell { row, column, share, .. } in cells {
            let stated =
                Unit::in_name(&columns::name(&names, *column)).or_else(|| naming.unit(row));
            percentiles.0.push((*share, reading.time_ms(row, *column, mark, stated, options)?));
        }
        let distribution = percentiles.distribution(name, 1.0, 1.0).map_err(Unread::new)?;
        series.extend(distribution.map(|distribution| Series {
            name: name.clone(),
            what: *what,
            distribution,
        }));
    }
    reading.columns = times.iter().map(|column| columns::name(&names, *column)).collect();
    for (column, name) in names.iter().enumerate() {
        if !times.contains(&column)
            && labels != Some(column)
            && !naming.uses(column)
            && !name.is_empty()
        {
            reading.leave_column(name);
        }
    }
    series::check_names(&series)?;
    reading.measured(Format::Percentiles.name(), file, series, options)
}

/// The text columns that give each row's series its name and unit.
struct Naming {
    /// The column that names each row's operation.
    operations: Option<usize>,
    /// The columns that tell the rows of one operation apart, such as a data centre.
    others: Vec<usize>,
    /// The column whose header is `unit`.
    units: Option<usize>,
}

impl Naming {
    fn new(
        names: &[String],
        rows: &[SheetRow],
        numeric: &SortedSet<usize>,
        cells: &[LatencyCell<'_>],
    ) -> Self {
        let units =
            names.iter().position(|name| ["unit", "units"].contains(&&*name.to_lowercase()));
        let is_text = |column: usize| {
            let is_word = |row: &SheetRow| {
                row.cell(column).trim_start_matches('/').starts_with(char::is_alphabetic)
            };
            !numeric.contains(&column)
                && units != Some(column)
                && 2 * rows.iter().filter(|row| is_word(row)).count() >= rows.len()
        };
        let mut texts = (0..names.len()).filter(|column| is_text(*column));
        let operations = columns::of_operations(names, rows, is_text).or_else(|| texts.next());
        let mut seen = SortedSet::new();
        let key = |cell: &LatencyCell<'_>| {
            (
                operations.map(|column| cell.row.cell(column).to_owned()),
                cell.column,
                cell.share.to_bits(),
            )
        };
        let is_repeated = !cells.iter().all(|cell| seen.insert(key(cell)));
        let others = texts.filter(|column| is_repeated && Some(*column) != operations).collect();
        Self { operations, others, units }
    }

    fn uses(&self, column: usize) -> bool {
        [self.operations, self.units].contains(&Some(column)) || self.others.contains(&column)
    }

    /// Returns the name and the operation kind of the series that a cell belongs to.
    fn series(
        &self,
        cell: &LatencyCell<'_>,
        is_wide: bool,
        is_only_column: bool,
    ) -> (String, What) {
        let operation = self.operations.map_or("", |column| cell.row.cell(column));
        let is_needed =
            operation.is_empty() || !is_only_column || What::of(&cell.heading) != What::Unknown;
        let heading = if is_needed { &*cell.heading } else { "" };
        let others = self.others.iter().map(|column| cell.row.cell(*column));
        let parts: Vec<&str> =
            others.chain([operation, heading]).filter(|part| !part.is_empty()).collect();
        let name = if parts.is_empty() && is_wide {
            format!("line {}", cell.row.line)
        } else {
            parts.join(" ")
        };
        let what = Some(What::of(heading)).filter(|what| *what != What::Unknown);
        (name, what.unwrap_or_else(|| What::of(operation)))
    }

    /// Returns a row's unit, from the unit column or else from the end of the operation's name.
    fn unit(&self, row: &SheetRow) -> Option<Unit> {
        let stated = self.units.and_then(|column| Unit::find(&row.cell(column).to_lowercase()));
        let operation = self.operations.map(|column| row.cell(column));
        stated.or_else(|| Unit::in_name(operation.filter(|name| series::is_plain(name))?))
    }
}

/// Returns the latency cells of a long table. `labels` is the column that lists the percentiles.
fn long_cells<'a>(
    names: &[String],
    rows: &'a [SheetRow],
    labels: usize,
) -> Result<Vec<LatencyCell<'a>>, Unread> {
    let is_percent = rows
        .iter()
        .any(|row| percentiles::number(row.cell(labels)).is_some_and(|number| number > 1.0));
    let mut cells = Vec::new();
    for row in rows.iter().filter(|row| !has_word(row.cell(labels), &OTHERS)) {
        let label = row.cell(labels);
        let plain = || {
            percentiles::number(label)
                .map(|number| if is_percent { number / 100.0 } else { number })
        };
        let Some(share) = percentiles::share(label).or_else(plain).filter(|share| *share <= 1.0)
        else {
            let error = text!(
                "{cell} is not a percentile, such as 99 or p99.9",
                cell = sheet::quoted(label)
            );
            return Err(Unread::at(row.line, &error));
        };
        for (column, cell) in row.filled().filter(|(column, _)| *column != labels) {
            if !names.is_empty() && column >= names.len() {
                return Err(Unread::at(row.line, &sheet::unnamed(cell)));
            }
            cells.push(LatencyCell { row, column, share, heading: columns::name(names, column) });
        }
    }
    let with_times = cells.iter().filter(|cell| sheet::is_number(cell.row.cell(cell.column)));
    let times = SortedSet::of_many(with_times.map(|cell| cell.column));
    cells.retain(|cell| times.contains(&cell.column) && is_of_times(&cell.heading));
    Ok(cells)
}

/// Returns the latency cells of a wide table.
fn wide_cells<'a>(names: &[String], rows: &'a [SheetRow]) -> Vec<LatencyCell<'a>> {
    let headings: Vec<Option<(f64, String)>> = names.iter().map(|name| in_name(name)).collect();
    let cell = |row: &'a SheetRow, column: usize| {
        let (share, heading) =
            headings.get(column)?.clone().filter(|(_, heading)| is_of_times(heading))?;
        Some(LatencyCell { row, column, share, heading })
    };
    rows.iter()
        .flat_map(|row| row.filled().filter_map(move |(column, _)| cell(row, column)))
        .collect()
}

fn is_of_times(heading: &str) -> bool {
    !has_word(heading, &OTHERS) && !has_word(heading, &LABELS) && !Unit::is_rate(heading)
}
