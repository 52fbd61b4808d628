//! Records which parts of a file were used and which were left out, and summarises that in one line.

use ringside_lab::format::{first_few, list};
use ringside_language::{count, text};

use super::problem::LatencyProblem;
use super::selection::distinct;
use super::series::{self, Series, SeriesKind};
use super::sheet::{self, DecimalMark, Sheet, SheetRow};
use super::{Coordinators, Latencies, LatencyData, LatencyFileError, Options, Unit};

/// The maximum number of names in each list of the summary.
const MAX_LISTED_NAMES: usize = 6;

/// How the unit of a file's times was determined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum UnitSource {
    /// The cells have their own units, as in `3ms`.
    Cells,
    Header,
    /// A Prometheus metric states the unit.
    Metric,
    /// The unit is the default of the tool that wrote the file.
    ToolDefault,
    User,
    /// Nothing states the unit, so it is a guess.
    Assumed,
}

/// A record of the decisions made while reading a file.
#[derive(Debug, Default)]
pub(super) struct ParseReport {
    /// The names of the latency columns.
    pub(super) columns: Vec<String>,
    /// The Prometheus labels that were summed over, such as `instance` if the histograms of all nodes were added up.
    pub(super) summed_labels: Vec<String>,
    /// The columns, series and rows that were left out.
    pub(super) left_out: Vec<String>,
    units: Vec<(Unit, UnitSource)>,
    /// Whether some time had no unit, neither from the file nor from the user. Such a time is provisionally read as
    /// milliseconds, and `into_latencies` then returns an error that asks for the unit.
    pub(super) lacks_unit: bool,
}

impl ParseReport {
    /// Begins the report on a table, and records that the remarks below the table are left out.
    pub(super) fn for_sheet(sheet: &Sheet) -> Self {
        let describe = |line: &u32| text!("the text in line {line}");
        Self { left_out: sheet.remark_lines.iter().map(describe).collect(), ..Self::default() }
    }

    /// Records that `unit` was used, and returns it. If the user gave the same unit, `source` is ignored and
    /// `UnitSource::User` is recorded.
    pub(super) fn record_unit(
        &mut self,
        unit: Unit,
        source: UnitSource,
        options: &Options,
    ) -> Unit {
        let source = if options.unit == Some(unit) { UnitSource::User } else { source };
        if !self.units.contains(&(unit, source)) {
            self.units.push((unit, source));
        }
        unit
    }

    /// Parses a cell as a time, converts it to milliseconds, and records which unit was used. A unit in the cell itself
    /// takes precedence over the user's unit, and over `stated_unit`, which the cell's column or row states.
    pub(super) fn parse_time_ms(
        &mut self,
        row: &SheetRow,
        column: usize,
        decimal_mark: DecimalMark,
        stated_unit: Option<Unit>,
        options: &Options,
    ) -> Result<f64, LatencyFileError> {
        let cell = row.cell(column);
        let unit = match sheet::unit_of(cell) {
            Some(cell_unit) => Some(self.record_unit(cell_unit, UnitSource::Cells, options)),
            None if stated_unit.or(options.unit).is_none() => None,
            None => Some(self.record_unit(
                options.resolve_unit(stated_unit, None)?,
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

    /// Finishes reading, and returns the latencies with their summary. A series is a named set of times, such as
    /// `READ`.
    ///
    /// `format_description` begins the summary, and names the file's format and the amount of data. If there is only one
    /// series, and its name does not say whether it measures reads or writes, the kind is inferred from `file_name`.
    ///
    /// # Errors
    ///
    /// Fails if the file has no measurements, or if the user must provide a unit.
    pub(super) fn into_latencies(
        mut self,
        format_description: &str,
        file_name: &str,
        mut series: Vec<Series>,
        options: &Options,
    ) -> Result<Latencies, LatencyFileError> {
        let mut is_kind_from_file_name = false;
        match &mut series[..] {
            [] => return Err(LatencyProblem::NoMeasurements.into()),
            [only] if only.kind == SeriesKind::Unknown => {
                only.kind = SeriesKind::from_name(file_name);
                is_kind_from_file_name = only.kind != SeriesKind::Unknown;
            }
            _ => {}
        }
        if self.lacks_unit {
            // Some times have no unit, so this call returns the error that asks the user for one. The error shows the
            // median time, to help the user choose the unit.
            options.resolve_unit(
                None,
                series::used_for_predictions(&series).next().map(|series| &series.distribution),
            )?;
        }
        // If a file has both a plain series such as `READ` and a variant such as `Intended-READ`, use only the plain
        // one.
        series::prefer_plain_names(&mut series);
        // List the unused series before everything else that was left out.
        self.left_out.splice(0..0, series::unused_names(&series));
        let mut series_descriptions = describe_used_series(&series);
        if is_kind_from_file_name {
            series_descriptions =
                vec![text!("{uses}, based on the file name", uses = series_descriptions.concat())];
        }
        let summary = self.summary(format_description, series_descriptions);
        let uses_posts = series
            .iter()
            .any(|series| series.kind == SeriesKind::Write && series::is_post(&series.name));
        Ok(Latencies {
            summary,
            content: LatencyData::Measured(series),
            notes: uses_posts.then(series::post_note).into_iter().collect(),
            is_cassandra: false,
            coordinators: Coordinators::Unknown,
        })
    }

    /// Returns the one-line summary. `series_descriptions` are texts such as `reads: READ`; see
    /// [`describe_used_series`].
    pub(super) fn summary(
        &self,
        format_description: &str,
        series_descriptions: Vec<String>,
    ) -> String {
        let units = self
            .units
            .iter()
            .map(|(unit, source)| format!("{} ({})", unit.name(), source.describe()));
        let format_and_units: Vec<String> =
            std::iter::once(format_description.to_owned()).chain(units).collect();
        let mut parts = vec![format_and_units.join(", ")];
        if !self.columns.is_empty() {
            let names: Vec<String> = self.columns.iter().map(|name| sheet::quoted(name)).collect();
            let column_count = names.len() as u64;
            let names = first_few(&names, MAX_LISTED_NAMES);
            parts.push(count!(
                column_count,
                "times from # column, {names}",
                "times from # columns, {names}"
            ));
        }
        parts.extend(series_descriptions);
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
            Self::ToolDefault => text!("the default for this tool"),
            Self::User => text!("as given"),
            Self::Assumed => text!("assumed"),
        }
    }
}

/// Returns one text for each kind of operation that has data. The text names the series that are used for that kind,
/// such as `writes: INSERT, UPDATE, summed`.
pub(super) fn describe_used_series(series: &[Series]) -> Vec<String> {
    let kinds = [
        SeriesKind::Read,
        SeriesKind::Write,
        SeriesKind::LocalRead,
        SeriesKind::LocalWrite,
        SeriesKind::Unknown,
    ];
    let describe = |kind: SeriesKind| {
        let of_kind = || series::used_for_predictions(series).filter(|series| series.kind == kind);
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
