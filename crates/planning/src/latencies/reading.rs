//! Records which parts of a file were used and which were left out, and summarises that in one line.

use ringside_lab::format::{first_few, list};
use ringside_language::{count, text};

use super::selection::distinct;
use super::series::{self, Series, What};
use super::sheet::{self, DecimalMark, SheetRow};
use super::{Latencies, LatencyData, Options, Unit, Unread};

/// The maximum number of names in each list of the summary.
const LISTED: usize = 6;

/// The source from which a unit was determined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum UnitSource {
    Cells,
    Header,
    Metric,
    Format,
    User,
    Assumed,
}

/// A record of the decisions made while reading a file.
#[derive(Debug, Default)]
pub(super) struct Reading {
    /// The names of the latency columns.
    pub(super) columns: Vec<String>,
    /// The labels over whose values several series were summed.
    pub(super) summed: Vec<String>,
    /// The columns, series and rows that were left out.
    pub(super) left_out: Vec<String>,
    units: Vec<(Unit, UnitSource)>,
    /// Whether any time had no unit, and was read without scaling.
    pub(super) lacks_unit: bool,
}

impl Reading {
    /// Records that a unit was used, and returns it. The recorded source is `source`, unless the user gave this unit.
    pub(super) fn unit(&mut self, unit: Unit, source: UnitSource, options: &Options) -> Unit {
        let source = if options.unit == Some(unit) { UnitSource::User } else { source };
        if !self.units.contains(&(unit, source)) {
            self.units.push((unit, source));
        }
        unit
    }

    /// Reads the time in a cell in milliseconds. `stated` is the unit that the header names.
    pub(super) fn time_ms(
        &mut self,
        row: &SheetRow,
        column: usize,
        mark: DecimalMark,
        stated: Option<Unit>,
        options: &Options,
    ) -> Result<f64, Unread> {
        let cell = row.cell(column);
        let unit = match sheet::unit_of(cell) {
            Some(own) => Some(self.unit(own, UnitSource::Cells, options)),
            None if stated.or(options.unit).is_none() => None,
            None => Some(self.unit(options.unit(stated, None)?, UnitSource::Header, options)),
        };
        self.lacks_unit |= unit.is_none();
        row.time_ms(cell, mark, unit)
    }

    /// Records that a column is left out.
    pub(super) fn leave_column(&mut self, name: &str) {
        self.left_out.push(text!("column {name}", name = sheet::quoted(name)));
    }

    /// Finishes reading, and returns the latencies with their summary. `format` names the format and the amount of
    /// data. If there is a single series of unknown kind, its kind is inferred from the name of the `file`.
    ///
    /// # Errors
    ///
    /// Fails if the file has no measurements, or if the user must provide a unit.
    pub(super) fn measured(
        mut self,
        format: &str,
        file: &str,
        mut series: Vec<Series>,
        options: &Options,
    ) -> Result<Latencies, Unread> {
        let mut is_named_by_file = false;
        match &mut series[..] {
            [] => return Err(Unread::new(text!("it contains no measurements"))),
            [one] if one.what == What::Unknown => {
                one.what = What::of(file);
                is_named_by_file = one.what != What::Unknown;
            }
            _ => {}
        }
        if self.lacks_unit {
            options.unit(None, series::used(&series).next().map(|one| &one.distribution))?;
        }
        series::prefer_plain_names(&mut series);
        self.left_out.splice(0..0, series::unused(&series));
        let mut uses = uses(&series);
        if is_named_by_file {
            uses = vec![text!("{uses}, based on the file name", uses = uses.concat())];
        }
        let found = self.line(format, uses);
        Ok(Latencies {
            found,
            content: LatencyData::Measured(series),
            notes: Vec::new(),
            is_cassandra: false,
        })
    }

    /// Returns the one-line summary. `uses` says which times were used for which operations.
    pub(super) fn line(&self, format: &str, uses: Vec<String>) -> String {
        let units = self
            .units
            .iter()
            .map(|(unit, source)| format!("{} ({})", unit.name(), source.describe()));
        let head: Vec<String> = std::iter::once(format.to_owned()).chain(units).collect();
        let mut parts = vec![head.join(", ")];
        if !self.columns.is_empty() {
            let names: Vec<String> = self.columns.iter().map(|name| sheet::quoted(name)).collect();
            let columns = names.len() as u64;
            let names = first_few(&names, LISTED);
            parts.push(count!(
                columns,
                "times from # column, {names}",
                "times from # columns, {names}"
            ));
        }
        parts.extend(uses);
        if !self.summed.is_empty() {
            parts.push(text!("summed over all values of {labels}", labels = list(&self.summed)));
        }
        let left_out = distinct(self.left_out.iter().map(String::as_str));
        parts.push(if left_out.is_empty() {
            text!("nothing is left out").to_owned()
        } else {
            text!("left out: {names}", names = first_few(&left_out, LISTED))
        });
        parts.join("; ")
    }
}

impl UnitSource {
    fn describe(self) -> &'static str {
        match self {
            Self::Cells => text!("from the cells"),
            Self::Header => text!("from the header"),
            Self::Metric => text!("from the metric"),
            Self::Format => text!("the default for this tool"),
            Self::User => text!("as given"),
            Self::Assumed => text!("assumed"),
        }
    }
}

/// Describes which series are used for each kind of operation.
pub(super) fn uses(series: &[Series]) -> Vec<String> {
    let kinds = [What::Read, What::Write, What::LocalRead, What::LocalWrite, What::Unknown];
    let describe = |what: What| {
        let of_kind = || series::used(series).filter(|one| one.what == what);
        let names = first_few(&distinct(of_kind().map(|one| &*one.name)), LISTED);
        let names = match of_kind().count() {
            0 => return None,
            2.. if what != What::Unknown => text!("{names}, summed"),
            _ => names,
        };
        Some(match what {
            What::Read => text!("reads: {names}"),
            What::Write => text!("writes: {names}"),
            What::LocalRead => text!("local reads: {names}"),
            What::LocalWrite => text!("local writes: {names}"),
            What::Unknown => text!("operations of any kind: {names}"),
        })
    };
    kinds.into_iter().filter_map(describe).collect()
}
