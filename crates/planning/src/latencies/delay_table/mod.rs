//! Reads tables of measured one-way delays. The columns give the delays of the four message legs: a write (W), its
//! acknowledgement (A), a read (R) and its answer (S).
//!
//! ```text
//! # One-way delays, in milliseconds.
//! w, ars
//! 1.5, 0.2
//! 2.25,
//! ```
//!
//! A header names the leg of each column: `w`, `a`, `r` or `s`. A column named `ars` is used for A, R and S together,
//! because the PBS paper gives these three legs the same delay. A column that is named only by a unit, such as `ms`, is
//! used for all four legs. A unit may also follow a leg's name, as in `w_us` or `W (s)`. Every leg needs exactly one
//! column.
//!
//! A table without a header must have either one column, which is used for all legs, or four columns in the order W, A,
//! R, S. Empty cells are skipped, so the columns may differ in length.

mod columns;

use ringside_lab::format::joined;
use ringside_language::text;
use ringside_staleness::pbs::{Delay, Legs};

use super::parse_report::{ParseReport, UnitSource};
use super::problem::LatencyProblem;
use super::sheet::{self, DecimalMark, Sheet, SheetRow, quoted};
use super::{Format, Latencies, LatencyFileError, Note, Options, Setting, Unit};
use columns::{Column, LEGS, columns_from_header, columns_without_header};
pub(super) use columns::{is_leg, is_one_way, is_summary};

/// The maximum number of delays in a table, over all of its columns.
const MAX_DELAYS: u32 = 4_000_000;

/// Whether these column names are the header of a table of delays.
pub(super) fn is_header(names: &[String]) -> bool {
    columns_from_header(names).is_ok()
}

/// Reads the delays of the four legs.
///
/// # Errors
///
/// Fails at the first invalid line, and gives its number. If something is missing, such as the delays of one leg, the
/// error gives the number of the last line.
pub(super) fn read(sheet: &Sheet, options: &Options) -> Result<Latencies, LatencyFileError> {
    let (mut columns, rows_before_data) = detect_columns(sheet)?;
    let has_header = rows_before_data > 0;
    let data_rows = || sheet.rows().skip(rows_before_data);
    let is_column_used =
        |index: usize| columns.get(index).is_none_or(|column| column.name_if_ignored.is_none());
    let decimal_mark = sheet::detect_decimal_mark(data_rows(), is_column_used)?;
    // `parse_report` records the units and the ignored columns, for the summary that the user sees.
    let mut parse_report = ParseReport::for_sheet(sheet);
    let mut delay_count = 0;
    for row in data_rows() {
        for (index, cell) in row.non_empty_cells() {
            let Some(column) = column_for_cell(&mut columns, index, cell)
                .map_err(|problem| problem.at_line(row.line))?
            else {
                continue;
            };
            // A unit in the cell takes precedence. Next comes a unit in the header, and last the unit that the user
            // chose. For the user's unit, `record_unit` replaces the source `Header` with `User`.
            let (unit, source) = match (sheet::unit_of(cell), column.unit.or(options.unit)) {
                (Some(cell_unit), _) => (cell_unit, UnitSource::Cells),
                (None, Some(unit)) => (unit, UnitSource::Header),
                (None, None) => (Unit::Milliseconds, UnitSource::Assumed),
            };
            parse_report.lacks_unit |= source == UnitSource::Assumed;
            column.values_ms.push(row.time_ms(
                cell,
                decimal_mark,
                Some(parse_report.record_unit(unit, source, options)),
            )?);
            delay_count += 1;
        }
        if delay_count > MAX_DELAYS {
            return Err(LatencyProblem::TooManyDelays { max: MAX_DELAYS }.at_line(row.line));
        }
    }
    for name in columns.iter().filter_map(|column| column.name_if_ignored.as_ref()) {
        parse_report.leave_out_column(name);
    }
    let mut notes: Vec<Note> = Vec::new();
    if parse_report.lacks_unit {
        notes.push(Note::about(
            Setting::Unit,
            text!("it names no unit, so its times are read as milliseconds"),
        ));
    } else if options.unit.is_some()
        && columns.iter().any(|column| column.unit.is_some() && column.unit != options.unit)
    {
        notes.push(text!("its times are read in the units that they give").to_owned().into());
    }
    // If the table does not name individual legs, its times might really be round trips. Tell the user that they are
    // read as one-way delays.
    if !has_header || columns.iter().any(|column| column.legs == LEGS) {
        let message =
            text!("its times are read as one-way delays, and an operation takes two of them");
        notes.push(Note::about(Setting::Format, message));
    }
    if !has_header && columns.len() == 4 {
        notes.extend(decimal_comma_warning(sheet, decimal_mark));
    }
    let leg_columns = (1..).zip(&columns).filter(|(_, column)| !column.legs.is_empty());
    let column_descriptions = leg_columns.map(|(number, column): (usize, _)| {
        text!("{legs} from column {number}", legs = joined(column.legs).to_uppercase())
    });
    let summary = parse_report.summary(Format::Delays.name(), column_descriptions.collect());
    let legs = build_legs(columns).map_err(|problem| problem.at_line(sheet.last_line))?;
    Ok(Latencies::from_legs(summary, legs, notes))
}

/// Returns a warning if a table of four comma-separated columns has only integers. A row such as `1,5,2,25` is read as
/// four delays, but it could also mean the two numbers 1.5 and 2.25, written with decimal commas.
fn decimal_comma_warning(sheet: &Sheet, decimal_mark: DecimalMark) -> Option<Note> {
    let has_only_integers =
        |row: SheetRow| row.non_empty_cells().all(|(_, cell)| !cell.contains('.'));
    let is_ambiguous = sheet.separator == b','
        && decimal_mark == DecimalMark::Point
        && sheet.rows().all(has_only_integers);
    let first_row = sheet.rows().next().filter(|_| is_ambiguous)?;
    let cells: Vec<&str> = first_row.non_empty_cells().map(|(_, cell)| cell).collect();
    let message = text!(
        "{cells} are read as the delays of w, a, r and s; if they are two numbers with a decimal comma, \
         write them with a point",
        cells = quoted(&cells.join(","))
    );
    let message = text!("line {line}: {error}", line = first_row.line, error = message);
    Some(Note { message, setting: None, is_warning: true })
}

/// Determines the columns from the table's header, or from its first row if there is no header. Also returns the number
/// of rows that come before the first row of delays.
fn detect_columns(sheet: &Sheet) -> Result<(Vec<Column>, usize), LatencyFileError> {
    let Some(first_row) = sheet.rows().next() else {
        return Err(LatencyProblem::NoDelays.into());
    };
    if first_row.has_only_numbers() {
        return Ok((
            columns_without_header(&first_row)
                .map_err(|problem| problem.at_line(first_row.line))?,
            0,
        ));
    }
    // If no row looks like a header, use the first row as one, so that an error can name its invalid cell.
    let header = sheet.known_or_any_header(is_header).unwrap_or_else(|| first_row.to_header(1));
    Ok((
        columns_from_header(&header.names).map_err(|problem| problem.at_line(header.line))?,
        header.rows_before_data,
    ))
}

/// Returns the column at `index`, to which the non-empty `cell` belongs, or `None` if that column is ignored. Fails if
/// there is no such column, or if the column has no name.
fn column_for_cell<'a>(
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
        Some(column) if column.name_if_ignored.is_some() => Ok(None),
        Some(column) if column.legs.is_empty() => {
            Err(LatencyProblem::UnnamedColumn { cell: cell.to_owned() })
        }
        column => Ok(column),
    }
}

/// Builds the four legs from the delays in the columns.
fn build_legs(columns: Vec<Column>) -> Result<Legs, LatencyProblem> {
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
