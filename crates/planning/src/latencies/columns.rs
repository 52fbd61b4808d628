//! The meanings of a table's columns, which come from their headers or from the user.

use ringside_sorted::SortedSet;

use super::problem::LatencyProblem;
use super::series::{self, has_word};
use super::sheet::SheetRow;

/// Words in the header of the column that names the operations.
const OPERATION_HEADERS: [&str; 9] =
    ["op", "operation", "type", "kind", "method", "label", "command", "verb", "test"];
/// A column with more different cells than this holds keys or free text, even if one of its cells is `read`.
const MAX_OPERATION_NAMES: usize = 12;
/// Headers of a column that tells whether an operation has succeeded.
const OUTCOME_HEADERS: [&str; 6] =
    ["status", "outcome", "result", "code", "statuscode", "responsecode"];
/// Headers of a column that is true after a success.
const SUCCESS_HEADERS: [&str; 4] = ["ok", "success", "successful", "succeeded"];
/// Headers of a column that is empty or false after a success.
const FAILURE_HEADERS: [&str; 6] = ["error", "errors", "err", "exception", "failed", "failure"];
/// Words that mark an outcome as a failure.
const FAILURE_WORDS: [&str; 12] = [
    "error",
    "err",
    "fail",
    "failed",
    "failure",
    "timeout",
    "timed",
    "unavailable",
    "refused",
    "exception",
    "overloaded",
    "ko",
];
/// Cell values that mean false or empty.
const FALSE_VALUES: [&str; 7] = ["0", "false", "no", "n", "none", "null", "-"];

/// Returns the header of a column, or its number if it has none.
pub(super) fn name(names: &[String], column: usize) -> String {
    let name = names.get(column).filter(|name| !name.is_empty());
    name.cloned().unwrap_or_else(|| format!("column {}", column + 1))
}

/// Returns the columns that the user has named, by their headers or their numbers.
pub(super) fn chosen(
    names: &[String],
    width: usize,
    wanted: &str,
) -> Result<Vec<usize>, LatencyProblem> {
    let find = |wanted: &str| {
        let by_header = (0..width).find(|column| name(names, *column).eq_ignore_ascii_case(wanted));
        by_header.or_else(|| {
            wanted.parse::<usize>().ok()?.checked_sub(1).filter(|column| *column < width)
        })
    };
    let find_each = || wanted.split(',').map(|part| find(part.trim())).collect();
    find(wanted).map(|column| vec![column]).or_else(find_each).ok_or_else(|| {
        LatencyProblem::UnknownColumn {
            wanted: wanted.to_owned(),
            known_columns: (0..width).map(|column| name(names, column)).collect(),
        }
    })
}

/// Returns the problem that the latencies could be in any of `columns`.
pub(super) fn ambiguity(names: &[String], columns: &[usize]) -> LatencyProblem {
    LatencyProblem::SeveralColumns(columns.iter().map(|column| name(names, *column)).collect())
}

/// Finds the column that names the operations, among the columns that `is_free` accepts. `rows` are the table's first
/// rows.
///
/// A column that contains names of reads and writes is preferred, whatever its header. Otherwise, the header decides.
pub(super) fn find_operation_column(
    names: &[String],
    rows: &[SheetRow],
    is_free: impl Fn(usize) -> bool,
) -> Option<usize> {
    let width = rows.iter().map(SheetRow::width).max().unwrap_or(0);
    let free = || (0..width).filter(|column| is_free(*column));
    let has_header =
        |column: &usize| names.get(*column).is_some_and(|name| has_word(name, &OPERATION_HEADERS));
    let plain_name_count =
        |column: usize| rows.iter().filter(|row| series::is_plain_name(row.cell(column))).count();
    let by_header = free().filter(has_header).find(|column| plain_name_count(*column) > 0);
    let mostly_plain = || free().find(|column| 2 * plain_name_count(*column) > rows.len());
    let has_letters =
        |column: &usize| rows.iter().any(|row| row.cell(*column).contains(char::is_alphabetic));
    // Most rows may have other operations, such as `DELETE` or `SCAN`.
    let has_some_plain_names = |column: &usize| {
        let cells = SortedSet::from_unsorted(rows.iter().map(|row| row.cell(*column)));
        plain_name_count(*column) > 0 && cells.len() <= MAX_OPERATION_NAMES
    };
    by_header
        .or_else(mostly_plain)
        .or_else(|| free().filter(has_header).find(has_letters))
        .or_else(|| free().find(has_some_plain_names))
}

/// Whether a header and a cell below it, or a label and its value, say that an operation has failed.
pub(super) fn is_failure(header: &str, cell: &str) -> bool {
    let header: String = series::split_words(header).collect::<String>().to_lowercase();
    let says_no = FALSE_VALUES.iter().any(|no| no.eq_ignore_ascii_case(cell));
    if OUTCOME_HEADERS.contains(&&*header) {
        // A read that finds nothing has succeeded.
        let is_http_error =
            cell.parse().is_ok_and(|code: u16| (400..600).contains(&code) && code != 404);
        is_http_error
            || has_word(cell, &FAILURE_WORDS)
            || cell.ends_with("Exception")
            || cell.eq_ignore_ascii_case("false")
    } else if SUCCESS_HEADERS.contains(&&*header) {
        says_no
    } else {
        FAILURE_HEADERS.contains(&&*header) && !cell.is_empty() && !says_no
    }
}

/// Whether a column with this header can mark an operation as failed.
pub(super) fn has_outcomes(header: &str) -> bool {
    is_failure(header, "error") || is_failure(header, "false")
}
