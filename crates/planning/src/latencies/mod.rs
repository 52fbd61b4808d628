//! Reads the latencies of production clusters from the files that operators have.
//!
//! [`read`] detects the [`Format`] of a file from its content. Most files hold one or more *series*: named sets of
//! measured times, such as `READ` and `UPDATE`. The user selects series with a *tag*, which is a series name or a part
//! of that name.
//!
//! A PBS prediction needs the four one-way delays, or *legs*, of the WARS model: write (W), acknowledgement (A), read
//! (R) and answer (S). A measured round trip can be divided into legs in several ways, so [`Latencies::models`] returns
//! one model for each way. [`predict`] gives the range of the results over these models.
//!
//! ```
//! use ringside_planning::latencies::{self, Options, Setup};
//!
//! let raw: String = (1..=2_000).map(|us| format!("READ,1700000000000,{us}\n")).collect();
//! let latencies = latencies::read("raw.csv", raw.as_bytes(), &Options::default()).unwrap();
//! assert!(latencies.summary.ends_with("microseconds (the default for this tool); reads: READ; nothing is left out"));
//! let models = latencies.models(&Setup::default()).unwrap();
//! assert_eq!(models.all[0].assumption, "W takes as long as A, and R as long as S");
//! ```

mod columns;
mod coordinators;
mod deconvolution;
mod delay_table;
mod delays;
mod distribution;
mod format;
mod hdr_histogram;
mod hdr_log;
mod inflater;
mod level;
mod model;
pub mod network;
mod nodetool;
mod operation_table;
mod parse_report;
mod percentile_table;
mod percentiles;
mod prediction;
mod problem;
mod prometheus;
mod ranges;
mod remarks;
mod selection;
mod series;
mod sheet;
mod splitting;
mod summaries;
mod unit;
mod ycsb;

pub use coordinators::{Coordinators, ModelNames};
pub use distribution::{Bucket, Distribution};
pub use format::Format;
pub use level::{MeasuredLevel, MeasuredLevelError};
pub use model::{MeasurementPoint, Model, Models, Setup};
pub(crate) use percentiles::parse_quantile;
pub use prediction::{ModelPrediction, Unmeasured, predict};
pub(crate) use ranges::{RangePlan, ShareRange, TimeKind, TimeRange, TrialResults};
pub use remarks::{LatencyFileError, Note, Setting};
pub use series::{Series, SeriesKind};
pub use unit::Unit;

use ringside_language::text;
use ringside_staleness::pbs;

use crate::file::text_of;
use problem::LatencyProblem;

/// The latencies in a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Latencies {
    /// A one-line summary of the file: the format, the unit and how it was determined, the columns and series that were
    /// used, and anything that was left out.
    pub summary: String,
    /// The one-way delays or the measured times that the file holds.
    pub content: LatencyData,
    /// Notes on assumptions, and warnings that the file may have been misread.
    pub notes: Vec<Note>,
    /// Whether the file comes from Cassandra or `ScyllaDB`. In these stores, a read asks only as many replicas as the
    /// consistency level needs, so the models assume the same by default.
    is_cassandra: bool,
    /// The coordinators, which only a scenario or the name of a preset determines.
    coordinators: Coordinators,
}

/// The two forms in which a file can give latencies.
#[derive(Clone, Debug, PartialEq)]
pub enum LatencyData {
    /// The delays of the four legs of WARS.
    Legs(pbs::Legs),
    /// Measured times of whole operations, or of a replica's local work without the network.
    Measured(Vec<Series>),
}

/// The user's options for reading a file: its format, the unit of its times, and the part to read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Options {
    /// The format, or `None` to detect it.
    pub format: Option<Format>,
    /// The unit of the times. If the file names a unit too, the two must agree.
    pub unit: Option<Unit>,
    /// The name of the series to read, or a substring that selects several series.
    pub tag: Option<String>,
    /// The table columns to read the times from, as names or numbers separated by commas.
    pub column: Option<String>,
    /// The beginning of the part to read, in seconds after the beginning of the file.
    pub from_s: Option<f64>,
    /// The end of the part to read, in seconds after the beginning of the file.
    pub to_s: Option<f64>,
}

/// Reads the latencies in a file. If the content does not say whether the times belong to reads or to writes, the
/// file's name decides.
///
/// # Errors
///
/// The error names the invalid line or field and gives the reason, or it names a setting that the user must provide.
pub fn read(path: &str, bytes: &[u8], options: &Options) -> Result<Latencies, LatencyFileError> {
    let text = text_of(bytes).map_err(LatencyProblem::NotText)?;
    let file_name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let format = options.format.map_or_else(|| Format::detect(&text, options), Ok)?;
    let mut latencies = format.read(file_name, &text, options)?;
    // If an option does not apply to this file, tell the user that it was ignored.
    if (options.from_s.is_some() || options.to_s.is_some()) && !format.has_timestamps() {
        latencies
            .notes
            .push(text!("the whole file is read, because it has no intervals").to_owned().into());
    }
    if options.tag.is_some() && matches!(latencies.content, LatencyData::Legs(_)) {
        latencies
            .notes
            .push(text!("the whole file is read, because it has no tags").to_owned().into());
    }
    if options.column.is_some() && !matches!(format, Format::Percentiles | Format::Operations) {
        latencies.notes.push(
            text!("the whole file is read, because it has no columns to choose from")
                .to_owned()
                .into(),
        );
    }
    let warning = unit::implausible_unit_warning(&latencies.content);
    latencies.notes.extend(warning);
    Ok(latencies)
}

impl Latencies {
    const fn from_legs(summary: String, legs: pbs::Legs, notes: Vec<Note>) -> Self {
        let content = LatencyData::Legs(legs);
        Self { summary, content, notes, is_cassandra: false, coordinators: Coordinators::Unknown }
    }

    /// Adds the latencies of another file. For example, YCSB writes one file for reads and another file for writes.
    ///
    /// # Errors
    ///
    /// Fails if either file has one-way delays. Such a file already defines all four legs, so nothing can be added.
    pub fn join(mut self, other: Self) -> Result<Self, LatencyFileError> {
        let (LatencyData::Measured(series), LatencyData::Measured(other_series)) =
            (&mut self.content, other.content)
        else {
            return Err(LatencyProblem::CannotCombineDelays.into());
        };
        // `describe_used_series` returns one description for each kind of operation, such as `reads: READ`. Joining the
        // files can change the number of descriptions. In that case, the files' own summaries no longer say which
        // series are used, so a note is added below.
        let mut separate_descriptions = parse_report::describe_used_series(series);
        separate_descriptions.extend(parse_report::describe_used_series(&other_series));
        series.extend(other_series);
        // If one file has `READ` and the other has `Intended-READ`, use only `READ`.
        series::prefer_plain_names(series);
        self.notes.extend(other.notes);
        let joined_descriptions = parse_report::describe_used_series(series);
        if joined_descriptions.len() != separate_descriptions.len() {
            let uses = joined_descriptions.join("; ");
            self.notes.push(text!("from these files together, only this is used: {uses}").into());
        }
        self.summary = format!("{}; {}", self.summary, other.summary);
        self.is_cassandra |= other.is_cassandra;
        Ok(self)
    }

    /// Lists the tags that can be used to select a series.
    pub fn tags(&self) -> Vec<String> {
        match &self.content {
            LatencyData::Measured(series) => {
                selection::distinct(series.iter().map(|series| &*series.name))
            }
            LatencyData::Legs(_) => Vec::new(),
        }
    }
}

impl Options {
    /// Whether a time, in seconds after the beginning of the file, is in the part that is read.
    fn includes_time(&self, time_s: f64) -> bool {
        self.from_s.is_none_or(|from_s| time_s >= from_s)
            && self.to_s.is_none_or(|to_s| time_s < to_s)
    }
}

#[cfg(test)]
mod tests;
