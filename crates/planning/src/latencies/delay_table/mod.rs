//! Tables of measured one-way delays, with one column per leg.
//!
//! ```text
//! # One-way delays, in milliseconds.
//! w, ars
//! 1.5, 0.2
//! 2.25,
//! ```
//!
//! A header names the columns: `w`, `a`, `r`, `s`, or `ars` for the three that are equal in the PBS paper's fits, or `ms`
//! for all four; a unit may follow a name, as in `w_us` or `W (s)`. Every leg needs one column. Without a header, a single
//! column is for all legs, and four columns are W, A, R and S. Columns need not be equally long: an empty cell is no delay.

mod columns;

use ringside_lab::format::joined;
use ringside_language::text;
use ringside_staleness::pbs::{Delay, Legs};

use super::parse_log::{ParseLog, UnitSource};
use super::problem::LatencyProblem;
use super::sheet::{self, DecimalMark, Sheet, SheetRow, quoted};
use super::{Format, Latencies, LatencyFileError, Note, Options, Setting, Unit};
use columns::{Column, LEGS, from_header, without_header};
pub(super) use columns::{is_leg, is_one_way, is_summary};

/// The maximum number of delays in a table, over all of its columns.
const DELAYS_MAX: u32 = 4_000_000;

/// Whether these column names are the header of a table of delays.
pub(super) fn is_header(names: &[String]) -> bool {
    from_header(names).is_ok()
}

/// Reads the delays of the four legs.
///
/// # Errors
///
/// Names the first invalid line and its problem, or the last line if something is missing.
pub(super) fn read(sheet: &Sheet, options: &Options) -> Result<Latencies, LatencyFileError> {
    let (mut columns, header_rows) = columns(sheet)?;
    let body = || sheet.rows().skip(header_rows);
    let is_used =
        |column: usize| columns.get(column).is_none_or(|column| column.left_out.is_none());
    let mark = sheet::decimal_mark(body(), is_used)?;
    let mut parse_log = ParseLog::default();
    let mut count = 0;
    for row in body() {
        for (index, cell) in row.non_empty_cells() {
            let Some(column) =
                column(&mut columns, index, cell).map_err(|problem| problem.at_line(row.line))?
            else {
                continue;
            };
            let (unit, source) = match (sheet::unit_of(cell), column.unit.or(options.unit)) {
                (Some(cell_unit), _) => (cell_unit, UnitSource::Cells),
                (None, Some(unit)) => (unit, UnitSource::Header),
                (None, None) => (Unit::Milliseconds, UnitSource::Assumed),
            };
            parse_log.lacks_unit |= source == UnitSource::Assumed;
            column.values_ms.push(row.time_ms(
                cell,
                mark,
                Some(parse_log.record_unit(unit, source, options)),
            )?);
            count += 1;
        }
        if count > DELAYS_MAX {
            return Err(LatencyProblem::TooManyDelays { max: DELAYS_MAX }.at_line(row.line));
        }
    }
    for name in columns.iter().filter_map(|column| column.left_out.as_ref()) {
        parse_log.leave_out_column(name);
    }
    let mut notes: Vec<Note> = Vec::new();
    if parse_log.lacks_unit {
        notes.push(Note::about(
            Setting::Unit,
            text!("it names no unit, so its times are read as milliseconds"),
        ));
    } else if options.unit.is_some()
        && columns.iter().any(|column| column.unit.is_some() && column.unit != options.unit)
    {
        notes.push(text!("its times are read in the units that they give").to_owned().into());
    }
    if header_rows == 0 || columns.iter().any(|column| column.legs == LEGS) {
        let message =
            text!("its times are read as one-way delays, and an operation takes two of them");
        notes.push(Note::about(Setting::Format, message));
    }
    if header_rows == 0 && columns.len() == 4 {
        notes.extend(decimal_comma_warning(sheet, mark));
    }
    let leg_columns = (1..).zip(&columns).filter(|(_, column)| !column.legs.is_empty());
    let uses = leg_columns.map(|(number, column): (usize, _)| {
        text!("{legs} from column {number}", legs = joined(column.legs).to_uppercase())
    });
    let found = parse_log.summary(Format::Delays.name(), uses.collect());
    let legs = legs(columns).map_err(|problem| problem.at_line(sheet.last_line))?;
    Ok(Latencies::from_legs(found, legs, notes))
}

/// Returns a warning if each row has four integers, because two numbers with decimal commas look the same.
fn decimal_comma_warning(sheet: &Sheet, mark: DecimalMark) -> Option<Note> {
    let has_only_integers =
        |row: SheetRow| row.non_empty_cells().all(|(_, cell)| !cell.contains('.'));
    let is_unclear = sheet.separator == b','
        && mark == DecimalMark::Point
        && sheet.rows().all(has_only_integers);
    let first = sheet.rows().next().filter(|_| is_unclear)?;
    let cells: Vec<&str> = first.non_empty_cells().map(|(_, cell)| cell).collect();
    let message = text!(
        "{cells} are read as the delays of w, a, r and s; if they are two numbers with a decimal comma, \
         write them with a point",
        cells = quoted(&cells.join(","))
    );
    let message = text!("line {line}: {error}", line = first.line, error = message);
    Some(Note { message, setting: None, is_warning: true })
}

/// Returns the columns of a table and the number of rows above its delays.
fn columns(sheet: &Sheet) -> Result<(Vec<Column>, usize), LatencyFileError> {
    let Some(first) = sheet.rows().next() else {
        return Err(LatencyProblem::NoDelays.into());
    };
    if first.has_only_numbers() {
        return Ok((without_header(&first).map_err(|problem| problem.at_line(first.line))?, 0));
    }
    let header = sheet.best_header(is_header).unwrap_or_else(|| first.to_header(1));
    Ok((
        from_header(&header.names).map_err(|problem| problem.at_line(header.line))?,
        header.rows_before_data,
    ))
}

/// Returns the column of a cell, or `None` if it is left out.
fn column<'a>(
    columns: &'a mut [Column],
    index: usize,
    cell: &str,
) -> Result<Option<&'a mut Column>, LatencyProblem> {
    let header_width = columns.len();
    match columns.get_mut(index) {
        None => Err(LatencyProblem::BeyondHeader {
            cell: cell.to_owned(),
            column: index + 1,
            header_width,
        }),
        Some(column) if column.left_out.is_some() => Ok(None),
        Some(column) if column.legs.is_empty() => {
            Err(LatencyProblem::UnnamedColumn { cell: cell.to_owned() })
        }
        column => Ok(column),
    }
}

/// Builds the four legs from the delays in the columns.
fn legs(columns: Vec<Column>) -> Result<Legs, LatencyProblem> {
    let mut delays_by_leg = LEGS.map(|_| Vec::new());
    for column in columns {
        for leg in column.legs {
            if let Some(index) = LEGS.iter().position(|name| name == leg) {
                delays_by_leg[index].clone_from(&column.values_ms);
            }
        }
    }
    if let Some(index) = delays_by_leg.iter().position(Vec::is_empty) {
        return Err(LatencyProblem::LegWithoutDelays { leg: LEGS[index] });
    }
    let [w, a, r, s] = delays_by_leg.map(Delay::Table);
    Ok(Legs { w, a, r, s, remote_ms: 0.0, layouts: Vec::new() })
}

#[cfg(test)]
mod tests;
