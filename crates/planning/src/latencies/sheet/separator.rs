//! Detects the separator between the cells of a table.

use crate::latencies::Unit;

/// Detects the separator from a table's first row with numbers, and the header above that row.
///
/// A comma is the separator only if the header has a comma too. Below a single column name, it is a decimal mark.
pub(super) fn find(lines: &[&str]) -> u8 {
    let starts_with_letter =
        |line: &str| line.trim_start_matches(['"', ' ', '(', '[']).starts_with(char::is_alphabetic);
    let has_digits = |line: &str| line.contains(|character: char| character.is_ascii_digit());
    // A title may begin with a date, and a row with the name of an operation.
    let first_data_row = (1..lines.len()).find(|index| {
        starts_with_letter(lines[index - 1])
            && !starts_with_letter(lines[*index])
            && has_digits(lines[*index])
    });
    let is_headless = lines.iter().take(2).all(|line| !starts_with_letter(line));
    let first =
        if is_headless { 0 } else { first_data_row.unwrap_or(lines.len().saturating_sub(1)) };
    let Some(row) = lines.get(first) else { return b',' };
    let header = lines[first.saturating_sub(1)];
    let nearby_lines = || lines.iter().skip(first.saturating_sub(1)).take(3);
    let explicit_separator = b"\t;|"
        .iter()
        .copied()
        .find(|separator| nearby_lines().any(|line| line.contains(char::from(*separator))));
    let has_columns = || cells(row).len() > if is_headless { 2 } else { 1 } || row.contains("  ");
    let is_spaced = || has_columns() && cells(header).len() > 1;
    explicit_separator.unwrap_or_else(|| match () {
        () if header.contains(',') => b',',
        () if is_spaced() => b' ',
        () => b';',
    })
}

/// Splits a line at spaces. A unit, or the word `latency`, stays with the cell before it.
pub(super) fn cells(line: &str) -> Vec<String> {
    let mut cells: Vec<String> = Vec::new();
    for word in line.split([' ', '\t']).filter(|word| !word.is_empty()) {
        let lower = word.trim_matches(['(', ')', '[', ']']).to_lowercase();
        let is_unit = |word: &str| Unit::find(word.trim_matches(['(', ')', '[', ']'])).is_some();
        // After a single letter, `s` is the name of the last leg, and not the unit.
        let is_leg = |last: &str| {
            lower == "s"
                && last.len() == 1
                && !last.starts_with(|character: char| character.is_ascii_digit())
        };
        let continues_cell =
            |last: &str| (is_unit(&lower) && !is_unit(last) && !is_leg(last)) || lower == "latency";
        match cells.last_mut() {
            Some(last) if continues_cell(last) => *last = format!("{last} {word}"),
            _ => cells.push(word.to_owned()),
        }
    }
    cells
}
