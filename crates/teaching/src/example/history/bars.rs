//! Parses operations that are drawn as bars, such as `|--W(x)1--|`. The columns of a bar give its time.

use ringside_language::text;

use super::error;
use super::operation::{Operation, skip_gap};
use crate::example::error::ExampleError;

pub(super) const SAMPLE: &str = "C1: |--W(x)1--|  |--R(x)1--|";

/// The time of an operation, in columns of the text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bar {
    /// The time at which the operation begins.
    pub start: f64,
    /// The time at which the operation ends.
    pub end: f64,
}

/// The part of a column by which a bar reaches beyond its two `|`, so that bars which only touch do overlap.
const OVERHANG: f64 = 0.25;

/// Whether the operations of a process begin with a bar.
pub(super) fn begins_with_bar(operations: &str) -> bool {
    skip_gap(operations).starts_with('|')
}

/// Whether a line begins with a bar around an operation, and not with the name of a process.
pub(super) fn is_unnamed(line: &str) -> bool {
    let inside = line.trim_start().strip_prefix('|').and_then(|rest| rest.split('|').next());
    inside.is_some_and(|inside| Operation::parse(skip_gap(inside)).is_some())
}

/// Parses the bars of one line. `operations` is the part of `line` after the name of the process.
pub(super) fn parse_line<'line>(
    line_number: u32,
    line: &'line str,
    operations: &'line str,
) -> Result<Vec<(Operation<'line>, Bar)>, ExampleError> {
    let Some((first_gap, mut rest)) = operations.split_once('|') else {
        return outside_of_bars(line_number, operations).map(|()| Vec::new());
    };
    outside_of_bars(line_number, first_gap)?;
    // No `|` comes before the first bar, because the name of a process has none.
    let mut column = line.chars().take_while(|character| *character != '|').count();
    let mut bars: Vec<(Operation<'line>, Bar)> = Vec::new();
    let mut follows_bar = false;
    let mut is_open = true;
    while let Some((inside, after)) = rest.split_once('|') {
        let end_column = column + inside.chars().count() + 1;
        let is_gap = skip_gap(inside).is_empty();
        if is_gap && is_open {
            return Err(error(line_number, rest, text!("This bar has no operation."), SAMPLE));
        }
        // Between two bars that share a `|` there is no gap, and the next bar begins with its line or its operation.
        if !is_gap && follows_bar && inside.starts_with(char::is_whitespace) {
            outside_of_bars(line_number, inside)?;
        }
        if !is_gap {
            let mut bar =
                Bar { start: column as f64 - OVERHANG, end: end_column as f64 + OVERHANG };
            if follows_bar && let Some((_, previous)) = bars.last_mut() {
                previous.end = column as f64 - OVERHANG / 2.0;
                bar.start = column as f64 + OVERHANG / 2.0;
            }
            bars.push((only_operation(line_number, inside)?, bar));
        }
        follows_bar = !is_gap;
        is_open = is_gap;
        column = end_column;
        rest = after;
    }
    if is_open
        || (rest.starts_with(|next: char| !next.is_whitespace()) && !skip_gap(rest).is_empty())
    {
        return Err(error(line_number, rest, text!("This bar needs a | at its end."), SAMPLE));
    }
    outside_of_bars(line_number, rest)?;
    check_columns(line_number, line, column)?;
    Ok(bars)
}

fn only_operation(line_number: u32, inside: &str) -> Result<Operation<'_>, ExampleError> {
    let inside = skip_gap(inside);
    Operation::parse(inside).filter(|operation| skip_gap(operation.rest).is_empty()).ok_or_else(
        || {
            let reason =
                text!("A bar has one operation: a write W(x)1 or Wx1, or a read R(x)1 or Rx1.");
            error(line_number, inside, reason, SAMPLE)
        },
    )
}

fn outside_of_bars(line_number: u32, gap: &str) -> Result<(), ExampleError> {
    let reason = text!("If one operation has a bar, all operations need one.");
    match skip_gap(gap) {
        "" => Ok(()),
        rest => Err(error(line_number, rest, reason, SAMPLE)),
    }
}

/// Checks that each character before the last `|` takes one column.
fn check_columns(line_number: u32, line: &str, last_column: usize) -> Result<(), ExampleError> {
    let reason = line.chars().take(last_column).find_map(|character| match character {
        '\t' => Some(text!("A tab hides the columns, which give the time. Use spaces.")),
        // Combining accents, Korean letters, and the scripts and symbols from Chinese onwards.
        '\u{300}'..='\u{36f}' | '\u{1100}'..='\u{11ff}' | '\u{2e80}'.. => Some(text!(
            "This line has a character that may not be one column wide, and the columns give the time."
        )),
        _ => None,
    });
    reason.map_or(Ok(()), |reason| Err(error(line_number, "", reason, SAMPLE)))
}
