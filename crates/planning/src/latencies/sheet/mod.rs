//! Tables as programs, spreadsheets and people write them: their rows, their header, and the times in their cells.

mod number;
mod separator;

use csv::{ReaderBuilder, StringRecord};
use ringside_lab::format::shortened;
use ringside_language::text;

use super::{Unit, Unread};
pub(super) use number::DecimalMark;
use number::{delay_ms, own_unit};

/// The number of rows at the top of a table that are searched for its header.
const HEAD: usize = 30;
/// Spreadsheet error values. They begin with `#`, but are not comments.
const SHEET_ERRORS: [&str; 7] =
    ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!"];

/// A table without its empty lines and comments.
pub(super) struct Sheet {
    table: String,
    /// For each line of `table`, its line number in the file.
    lines: Vec<u32>,
    pub(super) separator: u8,
    /// The number of the file's last line.
    pub(super) last: u32,
}

/// A row that is not empty.
pub(super) struct SheetRow {
    /// The number of its line in the file.
    pub(super) line: u32,
    cells: StringRecord,
}

/// The names of a table's columns. If the units are in a separate row, each unit is appended to its column's name.
pub(super) struct SheetHeader {
    pub(super) line: u32,
    pub(super) names: Vec<String>,
    /// The number of rows above the first data row.
    pub(super) rows: usize,
}

impl Sheet {
    /// Prepares up to `max_lines` lines of a text. Cells may be separated by commas, semicolons, tabs, bars or spaces.
    pub(super) fn new(text: &str, max_lines: usize) -> Self {
        let mut filled = (1..)
            .zip(text.lines())
            .take(max_lines)
            .filter_map(|(number, line)| {
                let line = line.trim_matches([' ', '\u{a0}']);
                let is_rule =
                    line.len() > 2 && line.chars().all(|character| "-=+|: ".contains(character));
                (!line.is_empty() && !is_rule && !is_comment(line)).then_some((number, line))
            })
            .peekable();
        // Excel may declare the separator in a line such as `sep=;` above the table.
        let named = filled.next_if(|(_, line)| line.len() == 5 && line.starts_with("sep="));
        let head: Vec<&str> = filled.clone().take(HEAD).map(|(_, line)| line).collect();
        let separator =
            named.map_or_else(|| separator::find(&head), |(_, line)| line.as_bytes()[4]);
        let (mut table, mut lines) = (String::new(), Vec::new());
        for (number, line) in filled {
            match separator {
                b' ' => table += &separator::cells(line).join("\t"),
                b'|' => table += line.trim_matches('|'),
                _ => table += line,
            }
            table.push('\n');
            lines.push(number);
        }
        let separator = if separator == b' ' { b'\t' } else { separator };
        Self { table, lines, separator, last: text.lines().take(max_lines).count().max(1) as u32 }
    }

    /// Reads the rows one by one.
    pub(super) fn rows(&self) -> impl Iterator<Item = SheetRow> {
        let mut reader = ReaderBuilder::new();
        reader.has_headers(false).flexible(true).delimiter(self.separator);
        // Reading cannot fail, because the text is in memory and rows may differ in length.
        let records = reader.from_reader(self.table.as_bytes()).into_records().flatten();
        let row = |cells: StringRecord| {
            let index = cells.position().map_or(0, |position| position.line() - 1);
            SheetRow { line: self.lines.get(index as usize).copied().unwrap_or(1), cells }
        };
        records.map(row).filter(|row| row.filled().next().is_some())
    }

    /// Finds a header that `is_known` accepts. A header is a row of words above a row with numbers. It may have titles
    /// above it, and a row of units below it.
    pub(super) fn header(&self, is_known: impl Fn(&[String]) -> bool) -> Option<SheetHeader> {
        let head: Vec<SheetRow> = self.rows().take(HEAD).collect();
        let above = head.iter().take_while(|row| !row.is_numbers()).count();
        let has_number =
            |at: usize| head.get(at).is_some_and(|row| row.filled().any(|cell| is_number(cell.1)));
        let lasts = (0..above).filter(|at| !has_number(*at) && has_number(at + 1));
        let headers = lasts.flat_map(|at| {
            let is_unit = |cell: &str| {
                ["%", "-"].contains(&cell)
                    || Unit::find(&cell.trim_matches(['(', ')', '[', ']']).to_lowercase()).is_some()
            };
            let names = at.checked_sub(1).filter(|_| head[at].filled().all(|cell| is_unit(cell.1)));
            let with_units = names.map(|names| {
                let name =
                    |(column, name): (usize, &str)| format!("{name} {}", head[at].cell(column));
                let all = head[names].cells.iter().map(bare).enumerate().map(name);
                SheetHeader { line: head[names].line, names: all.collect(), rows: at + 1 }
            });
            // The first data rows may have empty times and so look like text. The real header is then further up.
            let width = head[at + 1].width();
            let run = (0..at).rev().take_while(|above| !has_number(*above));
            let is_header = |above: &usize| {
                head[*above].width() == width && head[*above].filled().count() == width
            };
            let has_gap = head[at].filled().count() < head[at + 1].filled().count();
            let above = run
                .filter(|_| has_gap)
                .find(is_header)
                .map(|above| head[above].to_header(above + 1));
            with_units.into_iter().chain(above).chain([head[at].to_header(at + 1)])
        });
        // Fall back to the first row, because a table may have no data rows, or an invalid first data row.
        let is_first = |row: &&SheetRow| {
            !has_number(0) && head.get(1).is_none_or(|next_row| next_row.width() == row.width())
        };
        let first = head.first().filter(is_first).map(|row| row.to_header(1));
        headers.chain(first).find(|header| is_known(&header.names))
    }

    /// Finds a header that `is_known` accepts, or else any header.
    pub(super) fn best_header(&self, is_known: impl Fn(&[String]) -> bool) -> Option<SheetHeader> {
        self.header(is_known).or_else(|| self.header(|_| true))
    }
}

impl SheetRow {
    /// Returns a cell, or an empty string if the row has no such column.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", bare)
    }

    /// Returns the number of cells, including empty cells.
    pub(super) fn width(&self) -> usize {
        self.cells.len()
    }

    /// Returns the non-empty cells, each with its column index.
    pub(super) fn filled(&self) -> impl Iterator<Item = (usize, &str)> {
        self.cells.iter().map(bare).enumerate().filter(|(_, cell)| !cell.is_empty())
    }

    /// Whether every non-empty cell is a time.
    pub(super) fn is_numbers(&self) -> bool {
        self.filled().all(|(_, cell)| is_number(cell))
    }

    pub(super) fn to_header(&self, rows: usize) -> SheetHeader {
        SheetHeader {
            line: self.line,
            names: self.cells.iter().map(|cell| bare(cell).to_owned()).collect(),
            rows,
        }
    }

    /// Parses a cell as a time in milliseconds. A cell without its own unit is in `unit`. If `unit` is `None` too, the
    /// number is returned unscaled.
    pub(super) fn time_ms(
        &self,
        cell: &str,
        mark: DecimalMark,
        unit: Option<Unit>,
    ) -> Result<f64, Unread> {
        let ms = delay_ms(cell, mark, unit.map_or(1.0, Unit::ms));
        ms.map_err(|no| Unread::at(self.line, &no.describe(&quoted(cell))))
    }
}

pub(super) fn is_comment(line: &str) -> bool {
    let line = line.trim_start_matches('"');
    line.starts_with('#') && !SHEET_ERRORS.iter().any(|error| line.starts_with(error))
}

/// Whether a cell is a time, with either decimal mark.
pub(super) fn is_number(cell: &str) -> bool {
    [DecimalMark::Point, DecimalMark::Comma]
        .into_iter()
        .any(|mark| delay_ms(cell, mark, 1e-6).is_ok())
}

/// Returns the unit that follows the number in a cell.
pub(super) fn unit_of(cell: &str) -> Option<Unit> {
    own_unit(cell).map(|(_, unit)| unit)
}

/// Detects a table's decimal mark: the mark with which every cell in the latency columns can be parsed.
pub(super) fn decimal_mark(
    rows: impl Iterator<Item = SheetRow>,
    has_times: impl Fn(usize) -> bool,
) -> Result<DecimalMark, Unread> {
    // The first cell that parses only with a comma, only with a point, and differently with each.
    let [mut no_point, mut no_comma, mut either] = [const { None }; 3];
    for row in rows {
        for (_, cell) in row.filled().filter(|(column, _)| has_times(*column)) {
            // Skip cells that cannot change the result. In most tables, that is nearly every cell.
            if !cell.contains(',')
                && (no_comma.is_some() && cell.matches('.').count() < 2 || !cell.contains('.'))
            {
                continue;
            }
            let first = match [DecimalMark::Point, DecimalMark::Comma]
                .map(|mark| delay_ms(cell, mark, 1e-6))
            {
                [Err(_), Ok(_)] => &mut no_point,
                [Ok(_), Err(_)] => &mut no_comma,
                [Ok(one), Ok(other)] if one.total_cmp(&other).is_ne() && cell.contains(',') => {
                    &mut either
                }
                // A cell that parses with neither mark is reported later, with its line.
                _ => continue,
            };
            first.get_or_insert_with(|| (row.line, quoted(cell)));
        }
    }
    match (no_point, no_comma, either) {
        (Some((at, cell)), Some((line, dotted)), _) => Err(Unread::at(
            at,
            &text!(
                "{cell} has a decimal comma, but {dotted} on line {line} has a decimal point: write \
                 all numbers with a point"
            ),
        )),
        (None, None, Some((at, cell))) => Err(Unread::at(
            at,
            &text!(
                "the comma in {cell} may separate decimals or thousands: write it with a decimal \
                 point, or without a comma"
            ),
        )),
        (Some(_), None, _) => Ok(DecimalMark::Comma),
        (None, _, _) => Ok(DecimalMark::Point),
    }
}

/// Trims spaces from a cell, and any quotes that the CSV reader kept because a space came before them.
fn bare(cell: &str) -> &str {
    let cell = cell.trim();
    let quoted = cell.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    quoted.unwrap_or(cell).trim()
}

/// Returns the error message for a cell in a column without a name.
pub(super) fn unnamed(cell: &str) -> String {
    text!("{cell} is in a column without a name: name or remove the column", cell = quoted(cell))
}

/// Quotes a cell for a message, and shortens it: a file may have cells of any length.
pub(super) fn quoted(cell: &str) -> String {
    format!("`{}`", shortened(cell.trim(), 40))
}
