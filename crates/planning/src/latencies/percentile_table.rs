//! Reads tables of percentiles, exported from dashboards or typed by hand. A *long* table (left) has a row for each
//! percentile, and a *wide* table (right) has a column for each. A *series* is all percentiles of one measurement, so
//! both examples have two series: reads and writes.
//!
//! ```text
//! percentile;read ms;write ms        operation,p50 (ms),p99 (ms)
//! 50;1,3;0,8                         read,1.3,9.2
//! 99;9,2;5,1                         write,0.8,5.1
//! ```

use std::collections::BTreeMap;

use ringside_sorted::SortedSet;

use super::parse_report::ParseReport;
use super::percentiles::{self, Percentiles};
use super::problem::LatencyProblem;
use super::selection::Selection;
use super::series::{self, IGNORED_WORDS, Series, SeriesKind, has_word};
use super::sheet::{self, Sheet, SheetRow};
use super::{Format, Latencies, LatencyFileError, Options, Unit, columns};

/// Words in the header of the column that lists the percentiles.
const PERCENTILE_HEADERS: [&str; 6] =
    ["percentile", "percentiles", "quantile", "quantiles", "percent", "pct"];
/// Words in the name of a column or row that does not contain latency percentiles.
const NON_LATENCY_WORDS: [&str; 20] = [
    "bytes",
    "throughput",
    "count",
    "totalcount",
    "samples",
    "std",
    "sd",
    "dev",
    "deviation",
    "var",
    "variance",
    "stderr",
    "sem",
    "sigma",
    "stddev",
    "stdev",
    "sum",
    "total",
    "size",
    "sstables",
];
/// A mean is no percentile, but `p99_mean` is the p99 of repeated runs.
const MEAN_WORDS: [&str; 3] = ["mean", "avg", "average"];

/// The unit of the parsed times, which are already in milliseconds.
const UNIT_MS: f64 = 1.0;
/// The ratio between a histogram's bucket bounds. It is 1 because a table's times were not rounded to buckets.
const BUCKET_RATIO: f64 = 1.0;

/// A cell that contains a latency.
struct LatencyCell<'a> {
    row: &'a SheetRow,
    column: usize,
    /// The cell's percentile as a number from 0 to 1, such as 0.99 for p99.
    quantile: f64,
    /// The text that the column contributes to the name of the cell's series. In a long table, this is the column's
    /// whole header. In a wide table, it is the header without the percentile and the unit: `read` for `read_p99_ms`.
    name_part: String,
}

/// The cells of one series.
struct CellGroup<'a> {
    name: String,
    kind: SeriesKind,
    cells: Vec<&'a LatencyCell<'a>>,
}

/// Whether a table is certainly a table of percentiles: either its header says so, or several rows begin with a label
/// such as `p99`.
pub(super) fn is_percentile_table(sheet: &Sheet) -> bool {
    let labelled_rows =
        sheet.rows().take(20).filter(|row| percentiles::parse_quantile(row.cell(0)).is_some());
    sheet.header(is_header).is_some() || labelled_rows.count() > 1
}

/// Whether a table without a header may be a table of percentiles. Its first column must ascend, and must contain at
/// least two common percentiles, such as 50 and 99, or 0.5 and 0.99.
pub(super) fn may_be_percentile_table(sheet: &Sheet) -> bool {
    let first_number = |row: SheetRow| {
        percentiles::number(row.cell(0)).filter(|_| row.non_empty_cells().count() > 1)
    };
    let numbers: Vec<f64> =
        sheet.rows().map(first_number).collect::<Option<_>>().unwrap_or_default();
    let contains = |wanted: f64| numbers.iter().any(|number| (number - wanted).abs() < 1e-9);
    let are_percentiles_on_scale = |scale: f64| {
        numbers.last() <= Some(&scale)
            && [0.5, 0.75, 0.9, 0.95, 0.99]
                .iter()
                .filter(|quantile| contains(*quantile * scale))
                .count()
                > 1
    };
    numbers.is_sorted_by(|one, other| one < other)
        && (are_percentiles_on_scale(1.0) || are_percentiles_on_scale(100.0))
}

fn is_header(headers: &[String]) -> bool {
    is_wide(headers) || find_percentile_column(headers).is_some()
}

/// Finds the column that lists a long table's percentiles. Its header has a word such as `percentile`, but does not
/// name one particular percentile, as `99th percentile` does.
fn find_percentile_column(headers: &[String]) -> Option<usize> {
    let is_percentile_header =
        |name: &String| has_word(name, &PERCENTILE_HEADERS) && percentile_in_name(name).is_none();
    headers.iter().position(is_percentile_header).filter(|_| headers.len() > 1)
}

/// Whether at least two headers name a percentile other than the minimum and the maximum.
fn is_wide(headers: &[String]) -> bool {
    headers
        .iter()
        .filter_map(|name| percentile_in_name(name))
        .filter(|(quantile, _)| *quantile > 0.0 && *quantile < 1.0)
        .count()
        > 1
}

/// Parses a column name such as `read_p99_ms` into `(0.99, "read")`. The returned text is the name without its
/// percentile, its unit and filler words such as `latency`. Returns `None` if the name has no percentile.
fn percentile_in_name(name: &str) -> Option<(f64, String)> {
    let mut words: Vec<String> = Vec::new();
    for word in name.split([' ', '_', '-', '(', ')', '[', ']']).filter(|word| !word.is_empty()) {
        // Some tools allow no decimal point in a name, and write `p99_5` or `99_9th` instead. Join such words into
        // `p99.5` or `99.9th`.
        let is_whole_percentile =
            |last: &&mut String| last.trim_start_matches(['p', 'P']).parse::<u8>().is_ok();
        match words.last_mut().filter(is_whole_percentile) {
            Some(last) if word.starts_with(|first: char| first.is_ascii_digit()) => {
                *last = format!("{last}.{word}");
            }
            _ => words.push(word.to_owned()),
        }
    }
    let quantile = words.iter().find_map(|word| percentiles::parse_quantile(word))?;
    words.retain(|word| {
        let is_filler = Unit::in_name(word).is_some()
            || has_word(word, &PERCENTILE_HEADERS)
            || has_word(word, &IGNORED_WORDS);
        percentiles::parse_quantile(word).is_none() && !is_filler
    });
    Some((quantile, words.join(" ")))
}

/// Reads the percentiles of each series.
pub(super) fn read(
    file_name: &str,
    sheet: &Sheet,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let header_row = sheet.known_or_any_header(is_header);
    let (headers, rows_before_data) =
        header_row.map_or((Vec::new(), 0), |header| (header.names, header.rows_before_data));
    let rows: Vec<SheetRow> = sheet.rows().skip(rows_before_data).collect();
    // `None` means a wide table. A long table has its percentiles in the first column, unless a header says otherwise.
    let percentile_column =
        (!is_wide(&headers)).then(|| find_percentile_column(&headers).unwrap_or(0));
    let mut cells = match percentile_column {
        Some(percentile_column) => long_cells(&headers, &rows, percentile_column)?,
        None => wide_cells(&headers, &rows),
    };
    drop_spare_means(&mut cells);
    let numeric_columns =
        SortedSet::from_unsorted(cells.iter().map(|cell| cell.column).chain(percentile_column));
    if let Some(column_option) = &options.column {
        let width = numeric_columns.last().map_or(0, |last| last + 1).max(headers.len());
        let chosen = columns::chosen(&headers, width, column_option)?;
        cells.retain(|cell| chosen.contains(&cell.column));
    }
    let latency_columns = SortedSet::from_unsorted(cells.iter().map(|cell| cell.column));
    let name_columns = NameColumns::new(&headers, &rows, &numeric_columns, &cells);
    // A long table with a column of operation names should have only one latency column. If it has several, the user
    // must choose one, or give a *tag*: a text that selects series by name.
    if name_columns.operation.is_some()
        && percentile_column.is_some()
        && latency_columns.len() > 1
        && options.tag.is_none()
    {
        let candidates: Vec<usize> = latency_columns.into_iter().collect();
        return Err(columns::ambiguity(&headers, &candidates).into());
    }
    let decimal_mark = sheet::detect_decimal_mark(sheet.rows().skip(rows_before_data), |column| {
        latency_columns.contains(&column)
    })?;
    let groups = name_columns.group_by_series(
        &cells,
        percentile_column.is_none(),
        latency_columns.len() == 1,
    );
    let selection =
        Selection::new(options.tag.as_deref(), groups.iter().map(|group| &*group.name))?;
    let mut parse_report = ParseReport::for_sheet(sheet);
    let mut series = Vec::new();
    for CellGroup { name, kind, cells } in
        groups.iter().filter(|group| selection.contains(&group.name))
    {
        let mut percentiles = Percentiles::default();
        for LatencyCell { row, column, quantile, .. } in cells {
            let stated_unit =
                Unit::in_name(&columns::name(&headers, *column)).or_else(|| name_columns.unit(row));
            let time_ms =
                parse_report.parse_time_ms(row, *column, decimal_mark, stated_unit, options)?;
            percentiles.0.push((*quantile, time_ms));
        }
        let distribution = percentiles.distribution(name, UNIT_MS, BUCKET_RATIO)?;
        if let Some(distribution) = distribution {
            series.push(Series { name: name.clone(), kind: *kind, distribution });
        }
    }
    parse_report.columns =
        latency_columns.iter().map(|column| columns::name(&headers, *column)).collect();
    for (column, name) in headers.iter().enumerate() {
        if !latency_columns.contains(&column)
            && percentile_column != Some(column)
            && !name_columns.includes_column(column)
            && !name.is_empty()
        {
            parse_report.leave_out_column(name);
        }
    }
    // Ask the user for a tag if the names do not make clear which series to use.
    series::check_names_are_clear(&series)?;
    parse_report.into_latencies(Format::Percentiles.name(), file_name, series, options)
}

/// The text columns that give each row's series its name and unit.
struct NameColumns {
    /// The column that names each row's operation.
    operation: Option<usize>,
    /// The columns that tell the rows of one operation apart, such as a data centre.
    qualifiers: Vec<usize>,
    /// The column whose header is `unit`.
    unit: Option<usize>,
}

impl NameColumns {
    fn new(
        headers: &[String],
        rows: &[SheetRow],
        numeric_columns: &SortedSet<usize>,
        cells: &[LatencyCell<'_>],
    ) -> Self {
        let unit_column =
            headers.iter().position(|name| ["unit", "units"].contains(&&*name.to_lowercase()));
        let is_text = |column: usize| {
            let is_word = |row: &SheetRow| {
                row.cell(column).trim_start_matches('/').starts_with(char::is_alphabetic)
            };
            !numeric_columns.contains(&column)
                && unit_column != Some(column)
                && 2 * rows.iter().filter(|row| is_word(row)).count() >= rows.len()
        };
        let mut text_columns = (0..headers.len()).filter(|column| is_text(*column));
        let operation_column =
            columns::find_operation_column(headers, rows, is_text).or_else(|| text_columns.next());
        // If an operation has the same percentile twice in one column, the operation's name alone does not identify a
        // series. The other text columns then become qualifiers.
        let mut seen_keys = SortedSet::new();
        let key = |cell: &LatencyCell<'_>| {
            (
                operation_column.map(|column| cell.row.cell(column).to_owned()),
                cell.column,
                cell.quantile.to_bits(),
            )
        };
        let has_duplicates = !cells.iter().all(|cell| seen_keys.insert(key(cell)));
        let qualifiers = text_columns
            .filter(|column| has_duplicates && Some(*column) != operation_column)
            .collect();
        Self { operation: operation_column, qualifiers, unit: unit_column }
    }

    fn includes_column(&self, column: usize) -> bool {
        [self.operation, self.unit].contains(&Some(column)) || self.qualifiers.contains(&column)
    }

    /// Groups cells by their series, in the order in which the series first appear. `has_one_latency_column` says
    /// whether all the cells are in the same column.
    fn group_by_series<'a>(
        &self,
        cells: &'a [LatencyCell<'a>],
        is_wide: bool,
        has_one_latency_column: bool,
    ) -> Vec<CellGroup<'a>> {
        let mut groups: Vec<CellGroup<'a>> = Vec::new();
        let mut group_indices: BTreeMap<String, usize> = BTreeMap::new();
        for cell in cells {
            let (name, kind) = self.series_name_and_kind(cell, is_wide, has_one_latency_column);
            let index = *group_indices.entry(name.clone()).or_insert(groups.len());
            if index == groups.len() {
                groups.push(CellGroup { name, kind, cells: Vec::new() });
            }
            groups[index].cells.push(cell);
        }
        groups
    }

    /// Returns the name and the operation kind of the series that a cell belongs to.
    fn series_name_and_kind(
        &self,
        cell: &LatencyCell<'_>,
        is_wide: bool,
        has_one_latency_column: bool,
    ) -> (String, SeriesKind) {
        let operation = self.operation.map_or("", |column| cell.row.cell(column));
        // Leave the column's `name_part` out of the name if it adds nothing: the row names the operation, and the only
        // latency column has a neutral header such as `latency`.
        let needs_name_part = operation.is_empty()
            || !has_one_latency_column
            || SeriesKind::from_name(&cell.name_part) != SeriesKind::Unknown;
        let name_part = if needs_name_part { &*cell.name_part } else { "" };
        let qualifiers = self.qualifiers.iter().map(|column| cell.row.cell(*column));
        let parts: Vec<&str> =
            qualifiers.chain([operation, name_part]).filter(|part| !part.is_empty()).collect();
        let name = if parts.is_empty() && is_wide {
            format!("line {}", cell.row.line)
        } else {
            parts.join(" ")
        };
        let kind =
            Some(SeriesKind::from_name(name_part)).filter(|kind| *kind != SeriesKind::Unknown);
        (name, kind.unwrap_or_else(|| SeriesKind::from_name(operation)))
    }

    /// Returns the unit of a row's times. It comes from the unit column, or else from an operation's name such as
    /// `read (ms)`.
    fn unit(&self, row: &SheetRow) -> Option<Unit> {
        let stated = self.unit.and_then(|column| Unit::find(&row.cell(column).to_lowercase()));
        let operation = self.operation.map(|column| row.cell(column));
        stated.or_else(|| Unit::in_name(operation.filter(|name| series::is_plain_name(name))?))
    }
}

/// Returns the latency cells of a long table. `percentile_column` is the column that lists the percentiles.
fn long_cells<'a>(
    headers: &[String],
    rows: &'a [SheetRow],
    percentile_column: usize,
) -> Result<Vec<LatencyCell<'a>>, LatencyFileError> {
    // If any label is above 1, bare numbers are percentages such as 99. Otherwise they are quantiles such as 0.99.
    let are_percentages = rows.iter().any(|row| {
        percentiles::number(row.cell(percentile_column)).is_some_and(|number| number > 1.0)
    });
    let mut cells = Vec::new();
    for row in rows {
        let label = row.cell(percentile_column);
        if has_word(label, &NON_LATENCY_WORDS) || has_word(label, &MEAN_WORDS) {
            continue;
        }
        let bare_number = || {
            percentiles::number(label)
                .map(|number| if are_percentages { number / 100.0 } else { number })
        };
        let Some(quantile) = percentiles::parse_quantile(label)
            .or_else(bare_number)
            .filter(|quantile| *quantile <= 1.0)
        else {
            return Err(LatencyProblem::NotAPercentile { cell: label.to_owned() }.at_line(row.line));
        };
        for (column, cell) in
            row.non_empty_cells().filter(|(column, _)| *column != percentile_column)
        {
            if !headers.is_empty() && column >= headers.len() {
                return Err(
                    LatencyProblem::UnnamedColumn { cell: cell.to_owned() }.at_line(row.line)
                );
            }
            cells.push(LatencyCell {
                row,
                column,
                quantile,
                name_part: columns::name(headers, column),
            });
        }
    }
    let numeric_cells = cells.iter().filter(|cell| sheet::is_number(cell.row.cell(cell.column)));
    let latency_columns = SortedSet::from_unsorted(numeric_cells.map(|cell| cell.column));
    cells.retain(|cell| latency_columns.contains(&cell.column) && is_latency_name(&cell.name_part));
    Ok(cells)
}

/// Returns the latency cells of a wide table.
fn wide_cells<'a>(headers: &[String], rows: &'a [SheetRow]) -> Vec<LatencyCell<'a>> {
    let parsed_headers: Vec<Option<(f64, String)>> =
        headers.iter().map(|name| percentile_in_name(name)).collect();
    let latency_cell = |row: &'a SheetRow, column: usize| {
        let (quantile, name_part) = parsed_headers
            .get(column)?
            .clone()
            .filter(|(_, name_part)| is_latency_name(name_part))?;
        Some(LatencyCell { row, column, quantile, name_part })
    };
    rows.iter()
        .flat_map(|row| {
            row.non_empty_cells().filter_map(move |(column, _)| latency_cell(row, column))
        })
        .collect()
}

/// Keeps the columns of means only if there are no others.
fn drop_spare_means(cells: &mut Vec<LatencyCell<'_>>) {
    let is_mean = |cell: &LatencyCell<'_>| has_word(&cell.name_part, &MEAN_WORDS);
    if !cells.iter().all(is_mean) {
        cells.retain(|cell| !is_mean(cell));
    }
}

fn is_latency_name(name: &str) -> bool {
    !has_word(name, &NON_LATENCY_WORDS)
        && !has_word(name, &PERCENTILE_HEADERS)
        && !Unit::is_rate(name)
}
