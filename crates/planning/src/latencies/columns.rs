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
    // `is_success` and `error_message` mean the same as `success` and `error`.
    let header = header.trim_start_matches("is").trim_start_matches("has");
    let stem = ["message", "msg", "text", "type", "class", "code", "reason"]
        .iter()
        .find_map(|ending| header.strip_suffix(ending));
    let says_no = FALSE_VALUES.iter().any(|no| no.eq_ignore_ascii_case(cell));
    if OUTCOME_HEADERS.contains(&header) {
        // A read that finds nothing has succeeded.
        let is_http_error =
            cell.parse().is_ok_and(|code: u16| (400..600).contains(&code) && code != 404);
        is_http_error
            || has_failure_word(cell)
            || ["false", "5xx"].iter().any(|word| word.eq_ignore_ascii_case(cell))
    } else if SUCCESS_HEADERS.contains(&header) {
        says_no
    } else {
        FAILURE_HEADERS.contains(&stem.unwrap_or(header))
            && !["", "ok"].contains(&&*cell.to_lowercase())
            && !says_no
    }
}

/// Like [`is_failure`] for the label of a metric, whose name may have a prefix, as in `http_status`.
pub(super) fn is_failure_label(label: &str, value: &str) -> bool {
    let label = label.to_lowercase();
    if label.contains("grpc") && (label.ends_with("code") || label.ends_with("status")) {
        // gRPC has its own codes. A read that finds nothing has succeeded.
        let successes = ["0", "ok", "5", "not_found", "notfound"];
        return !successes.iter().any(|code| code.eq_ignore_ascii_case(value));
    }
    let mut names = ["success", "status", "result", "outcome", "status_code"].into_iter();
    is_failure(names.find(|name| label.ends_with(name)).unwrap_or(&label), value)
}

/// Whether a column with this header can mark an operation as failed.
pub(super) fn has_outcomes(header: &str) -> bool {
    is_failure(header, "error") || is_failure(header, "false")
}

/// Whether a status such as `timed out` or `WriteTimeout` names a failure. `NoError` does not.
fn has_failure_word(status: &str) -> bool {
    let mut words = String::new();
    for letter in status.chars() {
        if letter.is_uppercase() && words.ends_with(char::is_lowercase) {
            words.push(' ');
        }
        words.push(letter);
    }
    let is_denied = words.replace([' ', '_'], "").eq_ignore_ascii_case("noerror");
    !is_denied
        && (has_word(&words, &FAILURE_WORDS)
            || ["exception", "timeout", "error"]
                .iter()
                .any(|word| status.to_lowercase().ends_with(word)))
}

#[cfg(test)]
mod tests {
    use super::{is_failure, is_failure_label};

    #[test]
    fn failures_are_found_inside_a_status_and_in_columns_of_errors() {
        for (header, good, bad) in [
            ("status", "NoError", "WriteTimeout"),
            ("status", "Transferred", "OperationTimedOut"),
            ("error_message", "", "request timed out"),
            ("is_success", "true", "false"),
        ] {
            assert!(!is_failure(header, good) && is_failure(header, bad), "{header} {bad}");
        }
    }

    #[test]
    fn a_label_with_a_prefix_marks_failures_like_one_without() {
        for (label, good, bad) in [
            ("cassandra_success", "true", "false"),
            ("query_status", "ok", "timeout"),
            ("http_status", "200", "503"),
            ("db_result", "success", "failure"),
            ("rpc_outcome", "ok", "error"),
            ("http_response_status_code", "404", "503"),
            ("httpStatus", "2xx", "5xx"),
            ("rpc_grpc_status_code", "0", "14"),
            ("grpc_code", "NotFound", "DeadlineExceeded"),
        ] {
            assert!(!is_failure_label(label, good) && is_failure_label(label, bad), "{label}");
        }
        assert!(!is_failure_label("status_page", "error"));
    }
}
