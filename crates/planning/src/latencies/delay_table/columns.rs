//! The columns of a table of delays, and the header that names them.

use crate::latencies::Unit;
use crate::latencies::problem::LatencyProblem;
use crate::latencies::series::{has_word, split_words};
use crate::latencies::sheet::SheetRow;

/// The names of the four legs, in the order of a table without a header.
pub(super) const LEGS: [char; 4] = ['w', 'a', 'r', 's'];
/// Names of columns that summarise delays instead of listing them.
const SUMMARIES: [&str; 6] = ["count", "percentile", "quantile", "p50", "mean", "median"];
/// More words that suggest a summary. Such a column is ignored if every leg has its own column.
const LIKELY_SUMMARIES: [&str; 12] = [
    "p95",
    "p99",
    "avg",
    "average",
    "max",
    "frequency",
    "freq",
    "occurrences",
    "samples",
    "requests",
    "bucket",
    "counts",
];

/// One column: its legs, the unit in its name, and its delays.
pub(super) struct Column {
    /// Empty if the column is left out, or if it has no name. An unnamed column must have no values.
    pub(super) legs: &'static [char],
    /// The column's name, if the column is left out because it is not for a leg.
    pub(super) name_if_ignored: Option<String>,
    pub(super) unit: Option<Unit>,
    pub(super) values_ms: Vec<f64>,
}

impl Column {
    const fn new(legs: &'static [char], unit: Option<Unit>) -> Self {
        Self { legs, name_if_ignored: None, unit, values_ms: Vec::new() }
    }
}

/// Returns the columns that a header names. Columns with other names are left out if every leg has its own.
pub(super) fn columns_from_header(row: &[String]) -> Result<Vec<Column>, LatencyProblem> {
    let mut columns: Vec<Column> = Vec::new();
    for cell in row {
        let column = match parse_column_name(cell) {
            Some(column) => column,
            None if SUMMARIES.contains(&&*cell.to_lowercase()) => {
                return Err(LatencyProblem::SummaryColumn { name: cell.clone() });
            }
            None => Column { name_if_ignored: Some(cell.clone()), ..Column::new(&[], None) },
        };
        let duplicate_leg =
            column.legs.iter().find(|leg| columns.iter().any(|other| other.legs.contains(leg)));
        if let Some(&leg) = duplicate_leg {
            return Err(LatencyProblem::LegWithTwoColumns { leg });
        }
        columns.push(column);
    }
    let missing_leg =
        LEGS.iter().find(|leg| !columns.iter().any(|column| column.legs.contains(leg)));
    match (missing_leg, columns.iter().find_map(|column| column.name_if_ignored.as_ref())) {
        (None, _) => Ok(columns),
        (Some(&leg), None) => Err(LatencyProblem::LegWithoutColumn { leg }),
        (Some(_), Some(name)) => Err(match row.iter().find(|cell| is_summary(cell)) {
            Some(cell) => LatencyProblem::SummaryColumn { name: cell.clone() },
            None => LatencyProblem::UnknownHeader { name: name.clone() },
        }),
    }
}

/// Whether a column's name says that it has summary statistics.
pub(in crate::latencies) fn is_summary(name: &str) -> bool {
    has_word(name, &SUMMARIES) || has_word(name, &LIKELY_SUMMARIES)
}

/// Whether a column's name says that it has one-way delays.
pub(in crate::latencies) fn is_one_way(name: &str) -> bool {
    has_word(name, &["oneway", "owd"]) || (has_word(name, &["one"]) && has_word(name, &["way"]))
}

/// Whether a column's name says "one way", or names specific legs. A bare unit does not count.
pub(in crate::latencies) fn is_leg(name: &str) -> bool {
    is_one_way(name)
        || parse_column_name(name)
            .is_some_and(|column| (1..LEGS.len()).contains(&column.legs.len()))
}

/// Reads the name of a column, such as `w`, `ars_ms`, `R (s)`, `us` or `one_way_ms`.
fn parse_column_name(cell: &str) -> Option<Column> {
    let name = cell.trim().to_lowercase();
    if is_one_way(&name) {
        return Some(Column::new(&LEGS, Unit::in_name(&name)));
    }
    let mut words = split_words(&name);
    let Some(first) = words.next() else { return name.is_empty().then(|| Column::new(&[], None)) };
    let legs: &[char] = match first {
        "w" => &['w'],
        "a" => &['a'],
        "r" => &['r'],
        "s" => &['s'],
        "ars" => &['a', 'r', 's'],
        unit => {
            let column = Column::new(&LEGS, Some(Unit::find(unit)?));
            return words.next().is_none().then_some(column);
        }
    };
    let unit = words.next().map_or(Some(None), |unit| Unit::find(unit).map(Some))?;
    words.next().is_none().then(|| Column::new(legs, unit))
}

/// Infers the columns of a table without a header from its first row.
pub(super) fn columns_without_header(row: &SheetRow) -> Result<Vec<Column>, LatencyProblem> {
    let filled_width = row.non_empty_cells().last().map_or(0, |(last, _)| last + 1);
    match (row.width(), filled_width) {
        (1, _) | (_, 1) => Ok(vec![Column::new(&LEGS, None)]),
        (4, _) | (_, 4) => {
            Ok([&['w'], &['a'], &['r'], &['s']].map(|legs| Column::new(legs, None)).into())
        }
        (_, column_count) => Err(LatencyProblem::NoHeader { column_count }),
    }
}
