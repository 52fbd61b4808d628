//! Tables as programs, spreadsheets and people write them: their rows, their header, and the times in their cells.

mod number;
mod separator;

use csv::{ReaderBuilder, StringRecord};
use ringside_lab::words::shortened;
use ringside_language::text;

use super::{Unit, Unread};
pub(super) use number::DecimalMark;
use number::{delay_ms, own_unit};

/// The number of rows among which the header is.
const HEAD: usize = 30;
/// The beginnings of errors in the cells of spreadsheets, which are no comments.
const SHEET_ERRORS: [&str; 7] =
    ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!"];

/// A table without its empty lines and comments.
pub(super) struct Sheet {
    table: String,
    /// The number of each line in the file.
    lines: Vec<u32>,
    pub(super) separator: u8,
    /// The number of the file's last line.
    pub(super) last: u32,
}

/// A row that is not empty.
pub(super) struct Row {
    /// The number of its line in the file.
    pub(super) line: u32,
    cells: StringRecord,
}

/// The names of a table's columns, each with its unit if that stands in a row of its own.
pub(super) struct Header {
    pub(super) line: u32,
    pub(super) names: Vec<String>,
    /// The number of rows above the first one with numbers.
    pub(super) rows: usize,
}

impl Sheet {
    /// Prepares the first lines of a text. Cells are separated by commas, semicolons, tabs, bars or spaces.
    pub(super) fn new(text: &str, most_lines: usize) -> Self {
        let mut filled = (1..)
            .zip(text.lines())
            .take(most_lines)
            .filter_map(|(number, line)| {
                let line = line.trim_matches([' ', '\u{a0}']);
                let is_rule = line.len() > 2 && line.chars().all(|it| "-=+|: ".contains(it));
                (!line.is_empty() && !is_rule && !is_comment(line)).then_some((number, line))
            })
            .peekable();
        // Excel writes the separator above the table.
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
        Self { table, lines, separator, last: text.lines().take(most_lines).count().max(1) as u32 }
    }

    /// Reads the rows one by one.
    pub(super) fn rows(&self) -> impl Iterator<Item = Row> {
        let mut reader = ReaderBuilder::new();
        reader.has_headers(false).flexible(true).delimiter(self.separator);
        // A text in memory has no errors if rows may differ in length.
        let records = reader.from_reader(self.table.as_bytes()).into_records().flatten();
        let row = |cells: StringRecord| {
            let index = cells.position().map_or(0, |position| position.line() - 1);
            Row { line: self.lines.get(index as usize).copied().unwrap_or(1), cells }
        };
        records.map(row).filter(|row| row.filled().next().is_some())
    }

    /// Finds a header that a format knows: a row of words above one with numbers. Titles may stand above it, and units
    /// below it.
    pub(super) fn header(&self, is_known: impl Fn(&[String]) -> bool) -> Option<Header> {
        let head: Vec<Row> = self.rows().take(HEAD).collect();
        let above = head.iter().take_while(|row| !row.is_numbers()).count();
        let has_number =
            |at: usize| head.get(at).is_some_and(|row| row.filled().any(|it| is_number(it.1)));
        let lasts = (0..above).filter(|at| !has_number(*at) && has_number(at + 1));
        let headers = lasts.flat_map(|at| {
            let is_unit = |cell: &str| {
                ["%", "-"].contains(&cell)
                    || Unit::find(&cell.trim_matches(['(', ')', '[', ']']).to_lowercase()).is_some()
            };
            let names = at.checked_sub(1).filter(|_| head[at].filled().all(|it| is_unit(it.1)));
            let with_units = names.map(|names| {
                let name =
                    |(column, name): (usize, &str)| format!("{name} {}", head[at].cell(column));
                let all = head[names].cells.iter().map(bare).enumerate().map(name);
                Header { line: head[names].line, names: all.collect(), rows: at + 1 }
            });
            // The first rows of the table may have no number, because their times are empty.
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
        // A table may have no rows, or a fault in its first one.
        let is_first =
            |row: &&Row| !has_number(0) && head.get(1).is_none_or(|it| it.width() == row.width());
        let first = head.first().filter(is_first).map(|row| row.to_header(1));
        headers.chain(first).find(|header| is_known(&header.names))
    }

    /// Finds a header that a format knows, or else any.
    pub(super) fn best_header(&self, is_known: impl Fn(&[String]) -> bool) -> Option<Header> {
        self.header(is_known).or_else(|| self.header(|_| true))
    }
}

impl Row {
    /// Returns a cell, which is empty behind the end of the row.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", bare)
    }

    /// The number of cells, the empty ones too.
    pub(super) fn width(&self) -> usize {
        self.cells.len()
    }

    /// The cells that are not empty, each with its column.
    pub(super) fn filled(&self) -> impl Iterator<Item = (usize, &str)> {
        self.cells.iter().map(bare).enumerate().filter(|(_, cell)| !cell.is_empty())
    }

    /// Whether it has nothing but times.
    pub(super) fn is_numbers(&self) -> bool {
        self.filled().all(|(_, cell)| is_number(cell))
    }

    pub(super) fn to_header(&self, rows: usize) -> Header {
        Header {
            line: self.line,
            names: self.cells.iter().map(|it| bare(it).to_owned()).collect(),
            rows,
        }
    }

    /// Reads a time in milliseconds. One without a unit of its own is in `unit`, or is returned as it stands there.
    pub(super) fn time_ms(
        &self,
        cell: &str,
        mark: DecimalMark,
        unit: Option<Unit>,
    ) -> Result<f64, Unread> {
        let ms = delay_ms(cell, mark, unit.map_or(1.0, Unit::ms));
        ms.map_err(|no| Unread::at(self.line, &no.words(&quoted(cell))))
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

/// Returns the unit that a cell has behind its number.
pub(super) fn unit_of(cell: &str) -> Option<Unit> {
    own_unit(cell).map(|(_, unit)| unit)
}

/// Returns the decimal mark of a table: the one with which every cell is a time in the columns that have times.
pub(super) fn decimal_mark(
    rows: impl Iterator<Item = Row>,
    has_times: impl Fn(usize) -> bool,
) -> Result<DecimalMark, Unread> {
    // The first cells that have no meaning with a point, with a comma, and that have another one with each.
    let [mut no_point, mut no_comma, mut either] = [const { None }; 3];
    for row in rows {
        for (_, cell) in row.filled().filter(|(column, _)| has_times(*column)) {
            // Another cell with points alone would tell nothing new, and most tables have only such.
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
                // A cell without any meaning is refused with its line later.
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

/// Returns a cell without spaces, and without quotes that a space kept from being read as such.
fn bare(cell: &str) -> &str {
    let cell = cell.trim();
    let quoted = cell.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    quoted.unwrap_or(cell).trim()
}

/// Returns the refusal of a cell whose column has no name.
pub(super) fn unnamed(cell: &str) -> String {
    text!("{cell} is in a column without a name: name or remove the column", cell = quoted(cell))
}

/// Quotes a cell for a message, and shortens it: a file may have cells of any length.
pub(super) fn quoted(cell: &str) -> String {
    format!("`{}`", shortened(cell.trim(), 40))
}
