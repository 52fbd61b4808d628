//! Parses loosely formatted tables from programs, spreadsheets and people. This module splits the text into rows, finds
//! the header, and reads the times in the cells.

mod number;
mod remark;
mod separator;

use std::borrow::Cow;

use csv::{ReaderBuilder, StringRecord};
use ringside_lab::format::shortened;

use super::problem::LatencyProblem;
use super::series::is_plain_name;
use super::{LatencyFileError, Unit};
pub(super) use number::DecimalMark;
use number::{delay_ms, split_unit};

/// The number of rows at the top of a table that are searched for its header.
const HEADER_SEARCH_ROWS: usize = 30;
/// Spreadsheet error values. They begin with `#`, but are not comments.
const SHEET_ERRORS: [&str; 7] =
    ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!"];
/// What programs and people write in place of a missing number, in lower case.
const PLACEHOLDERS: [&str; 12] = [
    "nan",
    "na",
    "n/a",
    "null",
    "nil",
    "none",
    "inf",
    "infinity",
    "undefined",
    "timeout",
    "?",
    "-",
];

/// A table without its empty lines, its comments and the remarks below it.
pub(super) struct Sheet {
    /// The table's lines, cleaned up for the CSV reader.
    table: String,
    /// For each line of `table`, its line number in the file.
    line_numbers: Vec<u32>,
    /// The byte between the cells in `table`. If the file separates its cells with spaces, `table` uses tabs instead.
    pub(super) separator: u8,
    /// The number of the file's last line.
    pub(super) last_line: u32,
    /// The numbers of the lines below the table that hold sentences.
    pub(super) remark_lines: Vec<u32>,
}

/// A row that is not empty.
pub(super) struct SheetRow {
    /// The row's line number in the file.
    pub(super) line: u32,
    cells: StringRecord,
}

/// The names of a table's columns. If the units are in a separate row, each unit is appended to its column's name.
pub(super) struct SheetHeader {
    pub(super) line: u32,
    pub(super) names: Vec<String>,
    /// The number of rows above the first data row.
    pub(super) rows_before_data: usize,
}

/// Returns the first `max_lines` lines of a text with `|` and `-` in place of box-drawing characters, if it begins with any.
fn with_ascii_borders(text: &str, max_lines: usize) -> Cow<'_, str> {
    let is_box_drawing = |character| ('─'..='╿').contains(&character);
    if !text.lines().take(HEADER_SEARCH_ROWS).any(|line| line.contains(is_box_drawing)) {
        return text.into();
    }
    let characters = text.split_inclusive('\n').take(max_lines).flat_map(str::chars);
    let to_ascii = |character| match character {
        '│' | '┃' | '║' | '┆' | '┇' | '┊' | '┋' | '╎' | '╏' => '|',
        _ if is_box_drawing(character) => '-',
        _ => character,
    };
    characters.map(to_ascii).collect()
}

impl Sheet {
    /// Makes a sheet from the first `max_lines` lines of a text. Cells may be separated by commas, semicolons, tabs,
    /// `|` or spaces.
    pub(super) fn new(text: &str, max_lines: usize) -> Self {
        let text = with_ascii_borders(text, max_lines);
        let mut content_lines = (1..)
            .zip(text.lines())
            .take(max_lines)
            .filter_map(|(line_number, line)| {
                let line = line.trim_matches([' ', '\u{a0}']);
                let is_horizontal_rule =
                    line.len() > 2 && line.chars().all(|character| "-=+|: ".contains(character));
                (!line.is_empty() && !is_horizontal_rule && !is_comment(line))
                    .then_some((line_number, line))
            })
            .peekable();
        // Excel may declare the separator in a line such as `sep=;` above the table.
        let separator_line =
            content_lines.next_if(|(_, line)| line.len() == 5 && line.starts_with("sep="));
        let (mut line_numbers, lines): (Vec<u32>, Vec<&str>) = content_lines.unzip();
        let first_lines = &lines[..remark::table_length(&lines, None).min(HEADER_SEARCH_ROWS)];
        let separator = separator_line
            .map_or_else(|| separator::find(first_lines), |(_, line)| line.as_bytes()[4]);
        let mut table = String::new();
        let remark_lines = line_numbers.split_off(remark::table_length(&lines, Some(separator)));
        for line in &lines[..line_numbers.len()] {
            match separator {
                b' ' => table += &separator::cells(line).join("\t"),
                b'|' => table += line.trim_matches('|'),
                _ => table += line,
            }
            table.push('\n');
        }
        let separator = if separator == b' ' { b'\t' } else { separator };
        Self {
            table,
            line_numbers,
            separator,
            last_line: text.lines().take(max_lines).count().max(1) as u32,
            remark_lines,
        }
    }

    /// Reads the rows one by one.
    pub(super) fn rows(&self) -> impl Iterator<Item = SheetRow> {
        let mut reader = ReaderBuilder::new();
        reader.has_headers(false).flexible(true).delimiter(self.separator);
        // `flatten` would drop errors, but there are none: the text is in memory, and rows may differ in length.
        let records = reader.from_reader(self.table.as_bytes()).into_records().flatten();
        let to_row = |cells: StringRecord| {
            let index = cells.position().map_or(0, |position| position.line() - 1);
            SheetRow { line: self.line_numbers.get(index as usize).copied().unwrap_or(1), cells }
        };
        records.map(to_row).filter(|row| row.non_empty_cells().next().is_some())
    }

    /// Returns the first possible header for which `is_known` accepts the column names. A header is normally a row
    /// without numbers directly above a row with numbers. There may be titles above the header, and a row of units
    /// below it.
    pub(super) fn header(&self, is_known: impl Fn(&[String]) -> bool) -> Option<SheetHeader> {
        let first_rows: Vec<SheetRow> = self.rows().take(HEADER_SEARCH_ROWS).collect();
        let rows_before_numeric_row =
            first_rows.iter().take_while(|row| !row.has_only_numbers()).count();
        let has_number = |index: usize| first_rows.get(index).is_some_and(SheetRow::has_number);
        let candidate_rows = (0..rows_before_numeric_row)
            .filter(|index| !has_number(*index) && has_number(index + 1));
        // Each candidate row gives up to three possible headers, which are tried in this order: `header_with_units`,
        // `earlier_header`, and the row itself.
        let headers = candidate_rows.flat_map(|index| {
            let is_unit = |cell: &str| {
                ["%", "-"].contains(&cell)
                    || Unit::find(&cell.trim_matches(['(', ')', '[', ']']).to_lowercase()).is_some()
            };
            // If the candidate row holds only units, the column names are in the row above it.
            let names_index = index
                .checked_sub(1)
                .filter(|_| first_rows[index].non_empty_cells().all(|(_, cell)| is_unit(cell)));
            let header_with_units = names_index.map(|names_index| {
                let name_with_unit = |(column, name): (usize, &str)| {
                    format!("{name} {}", first_rows[index].cell(column))
                };
                let names = first_rows[names_index]
                    .cells
                    .iter()
                    .map(trim_cell)
                    .enumerate()
                    .map(name_with_unit);
                SheetHeader {
                    line: first_rows[names_index].line,
                    names: names.collect(),
                    rows_before_data: index + 1,
                }
            });
            // The candidate row may be a data row whose times are missing or invalid, such as `read,,` or `read,NaN`.
            // Then try the nearest earlier row that has a name in every column.
            let rows_below = &first_rows[index + 1..];
            let width = rows_below[0].width();
            let earlier_rows = (0..index).rev().take_while(|earlier| !has_number(*earlier));
            let has_name_in_every_column = |earlier: &usize| {
                let row = &first_rows[*earlier];
                row.width() == width
                    && row.non_empty_cells().count() == width
                    && !row.is_bad_data_row(rows_below)
            };
            let is_bad_data_row = first_rows[index].is_bad_data_row(rows_below);
            let has_missing_cells = first_rows[index].non_empty_cells().count()
                < rows_below[0].non_empty_cells().count();
            let earlier_header = earlier_rows
                .filter(|_| has_missing_cells || is_bad_data_row)
                .find(has_name_in_every_column)
                .map(|earlier| first_rows[earlier].to_header(earlier + 1));
            let is_inside_table = earlier_header.is_some() || (0..index).any(has_number);
            let own_header = (!is_bad_data_row || !is_inside_table)
                .then(|| first_rows[index].to_header(index + 1));
            header_with_units.into_iter().chain(earlier_header).chain(own_header)
        });
        // Fall back to the first row, because a table may have no data rows, or an invalid first data row.
        let could_be_header = |row: &&SheetRow| {
            !has_number(0)
                && first_rows.get(1).is_none_or(|next_row| next_row.width() == row.width())
        };
        let first_row_header =
            first_rows.first().filter(could_be_header).map(|row| row.to_header(1));
        headers.chain(first_row_header).find(|header| is_known(&header.names))
    }

    /// Finds a header that `is_known` accepts, or else any header.
    pub(super) fn known_or_any_header(
        &self,
        is_known: impl Fn(&[String]) -> bool,
    ) -> Option<SheetHeader> {
        self.header(is_known).or_else(|| self.header(|_| true))
    }
}

impl SheetRow {
    /// Returns a cell, or an empty string if the row has no such column.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", trim_cell)
    }

    /// Returns the number of cells, including empty cells.
    pub(super) fn width(&self) -> usize {
        self.cells.len()
    }

    /// Returns the non-empty cells, each with its column index.
    pub(super) fn non_empty_cells(&self) -> impl Iterator<Item = (usize, &str)> {
        self.cells.iter().map(trim_cell).enumerate().filter(|(_, cell)| !cell.is_empty())
    }

    /// Whether every non-empty cell is a number, with or without a time unit.
    pub(super) fn has_only_numbers(&self) -> bool {
        self.non_empty_cells().all(|(_, cell)| is_number(cell))
    }

    fn has_number(&self) -> bool {
        self.non_empty_cells().any(|(_, cell)| is_number(cell))
    }

    /// Whether this row, which has no numbers, is a data row with an invalid time, such as `write,NaN,north`.
    /// `rows_below` begins with the first row that has a number.
    fn is_bad_data_row(&self, rows_below: &[Self]) -> bool {
        let fits_column = |(column, cell): (usize, &str)| {
            rows_below.iter().filter(|row| row.has_number()).any(|row| {
                let cell_below = row.cell(column);
                cell_below == cell
                    || (is_number(cell_below) && is_bad_number(cell))
                    || (is_plain_name(cell_below) && is_plain_name(cell))
            })
        };
        self.non_empty_cells().any(fits_column)
    }

    /// Makes a header whose column names are this row's cells.
    pub(super) fn to_header(&self, rows_before_data: usize) -> SheetHeader {
        SheetHeader {
            line: self.line,
            names: self.cells.iter().map(|cell| trim_cell(cell).to_owned()).collect(),
            rows_before_data,
        }
    }

    /// Parses a cell as a time in milliseconds. A cell without its own unit is in `unit`. If `unit` is `None` too, the
    /// number is returned unscaled.
    pub(super) fn time_ms(
        &self,
        cell: &str,
        decimal_mark: DecimalMark,
        unit: Option<Unit>,
    ) -> Result<f64, LatencyFileError> {
        let ms = delay_ms(cell, decimal_mark, unit.map_or(1.0, Unit::ms));
        ms.map_err(|error| error.in_cell(cell).at_line(self.line))
    }
}

pub(super) fn is_comment(line: &str) -> bool {
    let line = line.trim_start_matches('"');
    line.starts_with('#') && !SHEET_ERRORS.iter().any(|error| line.starts_with(error))
}

/// Whether a cell is a non-negative number, with a decimal point or a decimal comma, and with or without a unit.
pub(super) fn is_number(cell: &str) -> bool {
    // `delay_ms` rejects very long times. So assume the smallest unit, nanoseconds (1e-6 ms), to accept large numbers.
    [DecimalMark::Point, DecimalMark::Comma]
        .into_iter()
        .any(|mark| delay_ms(cell, mark, 1e-6).is_ok())
}

/// Whether a cell stands in the place of a time, but is not a valid one: `NaN`, `#N/A` or `-3`.
fn is_bad_number(cell: &str) -> bool {
    PLACEHOLDERS.iter().any(|placeholder| placeholder.eq_ignore_ascii_case(cell))
        || SHEET_ERRORS.contains(&cell)
        || cell.strip_prefix('-').is_some_and(is_number)
}

/// Returns the unit that follows the number in a cell.
pub(super) fn unit_of(cell: &str) -> Option<Unit> {
    split_unit(cell).map(|(_, unit)| unit)
}

/// Detects whether a table uses a decimal point or a decimal comma. Only the columns that `is_time_column` accepts are
/// examined. Fails if the cells mix both marks, or if a cell such as `1,200` is ambiguous and no other cell decides.
pub(super) fn detect_decimal_mark(
    rows: impl Iterator<Item = SheetRow>,
    is_time_column: impl Fn(usize) -> bool,
) -> Result<DecimalMark, LatencyFileError> {
    // The line and text of the first cell of each sort: a cell that parses only with a decimal comma, a cell that
    // parses only with a decimal point, and a cell such as `1,200` that has a different value with each mark.
    let [mut needs_comma, mut needs_point, mut ambiguous] = [const { None }; 3];
    for row in rows {
        for (_, cell) in row.non_empty_cells().filter(|(column, _)| is_time_column(*column)) {
            // To save time, skip the cells that cannot change the result, which in most tables is nearly every cell. A
            // cell without any mark is always skipped. A cell such as `1.5` is skipped once `needs_point` is set.
            if !cell.contains(',')
                && (needs_point.is_some() && cell.matches('.').count() < 2 || !cell.contains('.'))
            {
                continue;
            }
            // As in `is_number`, assume nanoseconds (1e-6 ms), so that large numbers are accepted.
            let first_example = match [DecimalMark::Point, DecimalMark::Comma]
                .map(|mark| delay_ms(cell, mark, 1e-6))
            {
                [Err(_), Ok(_)] => &mut needs_comma,
                [Ok(_), Err(_)] => &mut needs_point,
                [Ok(with_point), Ok(with_comma)]
                    if with_point.total_cmp(&with_comma).is_ne() && cell.contains(',') =>
                {
                    &mut ambiguous
                }
                // A cell that parses with neither mark is reported later, with its line.
                _ => continue,
            };
            first_example.get_or_insert_with(|| (row.line, cell.to_owned()));
        }
    }
    match (needs_comma, needs_point, ambiguous) {
        (Some((comma_line, comma_cell)), Some((point_line, point_cell)), _) => {
            let problem = LatencyProblem::MixedDecimalMarks { comma_cell, point_cell, point_line };
            Err(problem.at_line(comma_line))
        }
        (None, None, Some((line, cell))) => {
            Err(LatencyProblem::AmbiguousComma { cell }.at_line(line))
        }
        (Some(_), None, _) => Ok(DecimalMark::Comma),
        (None, _, _) => Ok(DecimalMark::Point),
    }
}

/// Trims spaces and surrounding quotes from a cell. The CSV reader keeps the quotes if a space precedes them.
fn trim_cell(cell: &str) -> &str {
    let cell = cell.trim();
    let inside_quotes = cell.strip_circumfix('"', '"');
    inside_quotes.unwrap_or(cell).trim()
}

/// Quotes a cell for a message. A long cell is shortened, so that the message stays readable.
pub(super) fn quoted(cell: &str) -> String {
    format!("`{}`", shortened(cell.trim(), 40))
}
