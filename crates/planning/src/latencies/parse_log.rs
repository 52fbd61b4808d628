//! Records which parts of a file were used and which were left out, and summarises that in one line.

use ringside_lab::format::{first_few, list};
use ringside_language::{count, text};

use super::problem::LatencyProblem;
use super::selection::distinct;
use super::series::{self, Series, SeriesKind};
use super::sheet::{self, DecimalMark, SheetRow};
use super::{Latencies, LatencyData, LatencyFileError, Options, Unit};

/// The maximum number of names in each list of the summary.
const MAX_LISTED_NAMES: usize = 6;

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
pub(super) struct ParseLog {
    /// The names of the latency columns.
    pub(super) columns: Vec<String>,
    /// The labels over whose values several series were summed.
    pub(super) summed_labels: Vec<String>,
    /// The columns, series and rows that were left out.
    pub(super) left_out: Vec<String>,
    units: Vec<(Unit, UnitSource)>,
    /// Whether any time had no unit, and was read without scaling.
    pub(super) lacks_unit: bool,
}

impl ParseLog {
    /// Records that a unit was used, and returns it. The recorded source is `source`, unless the user gave this unit.
    pub(super) fn record_unit(
        &mut self,
        record_unit: Unit,
        source: UnitSource,
        options: &Options,
    ) -> Unit {
        let source = if options.unit == Some(record_unit) { UnitSource::User } else { source };
        if !self.units.contains(&(record_unit, source)) {
            self.units.push((record_unit, source));
        }
        record_unit
    }

    /// Reads the time in a cell in milliseconds. `header_unit` is the unit that the header names.
    pub(super) fn time_ms(
        &mut self,
        row: &SheetRow,
        column: usize,
        decimal_mark: DecimalMark,
        header_unit: Option<Unit>,
        options: &Options,
    ) -> Result<f64, LatencyFileError> {
        let cell = row.cell(column);
        let unit = match sheet::unit_of(cell) {
            Some(cell_unit) => Some(self.record_unit(cell_unit, UnitSource::Cells, options)),
            None if header_unit.or(options.unit).is_none() => None,
            None => Some(self.record_unit(
                options.resolve_unit(header_unit, None)?,
                UnitSource::Header,
                options,
            )),
        };
        self.lacks_unit |= unit.is_none();
        row.time_ms(cell, decimal_mark, unit)
    }

    /// Records that a column is left out.
    pub(super) fn leave_out_column(&mut self, name: &str) {
        self.left_out.push(text!("column {name}", name = sheet::quoted(name)));
    }

    /// Finishes reading, and returns the latencies with their summary. `format` names the format and the amount of
    /// data. If there is a single series of unknown kind, its kind is inferred from the name of the `file`.
    ///
    /// # Errors
    ///
    /// Fails if the file has no measurements, or if the user must provide a unit.
    pub(super) fn into_latencies(
        mut self,
        format: &str,
        file: &str,
        mut series: Vec<Series>,
        options: &Options,
    ) -> Result<Latencies, LatencyFileError> {
        let mut is_named_by_file = false;
        match &mut series[..] {
            [] => return Err(LatencyProblem::NoMeasurements.into()),
            [only] if only.kind == SeriesKind::Unknown => {
                only.kind = SeriesKind::from_name(file);
                is_named_by_file = only.kind != SeriesKind::Unknown;
            }
            _ => {}
        }
        if self.lacks_unit {
            options.resolve_unit(
                None,
                series::used(&series).next().map(|series| &series.distribution),
            )?;
        }
        series::prefer_plain_names(&mut series);
        self.left_out.splice(0..0, series::unused(&series));
        let mut uses = describe_uses(&series);
        if is_named_by_file {
            uses = vec![text!("{uses}, based on the file name", uses = uses.concat())];
        }
        let summary = self.summary(format, uses);
        Ok(Latencies {
            summary,
            content: LatencyData::Measured(series),
            notes: Vec::new(),
            is_cassandra: false,
        })
    }

    /// Returns the one-line summary. `uses` says which times were used for which operations.
    pub(super) fn summary(&self, format: &str, uses: Vec<String>) -> String {
        let units = self
            .units
            .iter()
            .map(|(unit, source)| format!("{} ({})", unit.name(), source.describe()));
        let head: Vec<String> = std::iter::once(format.to_owned()).chain(units).collect();
        let mut parts = vec![head.join(", ")];
        if !self.columns.is_empty() {
            let names: Vec<String> = self.columns.iter().map(|name| sheet::quoted(name)).collect();
            let columns = names.len() as u64;
            let names = first_few(&names, MAX_LISTED_NAMES);
            parts.push(count!(
                columns,
                "times from # column, {names}",
                "times from # columns, {names}"
            ));
        }
        parts.extend(uses);
        if !self.summed_labels.is_empty() {
            parts.push(text!(
                "summed over all values of {labels}",
                labels = list(&self.summed_labels)
            ));
        }
        let left_out = distinct(self.left_out.iter().map(String::as_str));
        parts.push(if left_out.is_empty() {
            text!("nothing is left out").to_owned()
        } else {
            text!("left out: {names}", names = first_few(&left_out, MAX_LISTED_NAMES))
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
pub(super) fn describe_uses(series: &[Series]) -> Vec<String> {
    let kinds = [
        SeriesKind::Read,
        SeriesKind::Write,
        SeriesKind::LocalRead,
        SeriesKind::LocalWrite,
        SeriesKind::Unknown,
    ];
    let describe = |kind: SeriesKind| {
        let of_kind = || series::used(series).filter(|series| series.kind == kind);
        let names = first_few(&distinct(of_kind().map(|series| &*series.name)), MAX_LISTED_NAMES);
        let names = match of_kind().count() {
            0 => return None,
            2.. if kind != SeriesKind::Unknown => text!("{names}, summed"),
            _ => names,
        };
        Some(match kind {
            SeriesKind::Read => text!("reads: {names}"),
            SeriesKind::Write => text!("writes: {names}"),
            SeriesKind::LocalRead => text!("local reads: {names}"),
            SeriesKind::LocalWrite => text!("local writes: {names}"),
            SeriesKind::Unknown => text!("operations of any kind: {names}"),
        })
    };
    kinds.into_iter().filter_map(describe).collect()
}
