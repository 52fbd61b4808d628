//! Recognises the sentences that people write below a table.

use super::{is_bad_number, is_number, separator};

/// The bytes that can separate cells.
const SEPARATORS: [u8; 5] = *b",;\t| ";

/// Returns the number of lines that remain without the remarks at the end. If `separator` is not known yet, a line
/// counts as a remark only if it is one with every separator.
pub(super) fn table_length(lines: &[&str], separator: Option<u8>) -> usize {
    let separators = separator.as_ref().map_or(&SEPARATORS[..], std::slice::from_ref);
    let ends_in_remark =
        |pair: &&[&str]| separators.iter().all(|separator| is_remark(pair[1], pair[0], *separator));
    let length = lines.len() - lines.windows(2).rev().take_while(ends_in_remark).count();
    let has_digits = |line: &&str| line.contains(|character: char| character.is_ascii_digit());
    // A text without numbers is not a table, so it has no remarks either.
    if lines[..length].iter().any(has_digits) { length } else { lines.len() }
}

/// Whether a line is a sentence, and does not look like another row below `previous_line`.
fn is_remark(line: &str, previous_line: &str, separator: u8) -> bool {
    if is_count_of_things(line) {
        return true;
    }
    let starts_with_letter =
        line.trim_start_matches(['"', '(', '*', '_', ' ']).starts_with(char::is_alphabetic);
    let has_full_stop = line.ends_with('.');
    let has_enough_words = match line.split_whitespace().count() {
        0 | 1 => false,
        2 => has_full_stop || line.contains(": "),
        _ => true,
    };
    if !starts_with_letter || !has_enough_words {
        return false;
    }
    let cells = split(line, separator);
    let has_same_width = cells.len() == split(previous_line, separator).len();
    let value_count = cells.iter().filter(|cell| is_number(cell) || is_bad_number(cell)).count();
    let is_row = if separator == b' ' {
        2 * value_count >= cells.len() || (has_same_width && !has_full_stop)
    } else {
        // The comma in `March 3, 2026` does not separate cells.
        let has_values = value_count > 0 && (has_same_width || !line.contains(", "));
        has_values || !cells[0].contains(' ')
    };
    !is_row
}

/// Whether a line begins like `5000 requests in 30 s`.
fn is_count_of_things(line: &str) -> bool {
    const THINGS: [&str; 9] = [
        "requests",
        "operations",
        "ops",
        "reads",
        "writes",
        "queries",
        "samples",
        "runs",
        "measurements",
    ];
    let words: Vec<&str> = line.trim_start_matches(['"', '(']).split(' ').take(3).collect();
    let is_thing = |word: &str| THINGS.contains(&word.trim_end_matches([',', '.', ')', '"']));
    let is_word = |word: &&str| word.starts_with(char::is_alphabetic);
    matches!(&words[..], [number, thing, next @ ..]
        if number.starts_with(char::is_numeric) && is_thing(thing) && next.iter().all(is_word))
}

fn split(line: &str, separator: u8) -> Vec<String> {
    if separator == b' ' {
        return separator::cells(line);
    }
    line.split(char::from(separator)).map(|cell| super::trim_cell(cell).to_owned()).collect()
}
