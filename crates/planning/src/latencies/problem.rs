//! Everything that can be wrong with a latency file, and the wording of each problem.
//!
//! A file holds *series*, which are named sets of times such as `READ`. The user selects series with a *tag*, which is
//! a series name or a part of that name.

use ringside_lab::format::{first_few, list, rounded};
use ringside_language::{Label, count, text};
use ringside_store::Duration;
use thiserror::Error;

use super::sheet::quoted;
use super::{Format, LatencyFileError, Setting, Unit};
use crate::file::NotText;

/// The maximum number of columns or series that a message lists.
const MAX_LISTED_NAMES: usize = 12;

/// The reason why a file cannot be read, or cannot be used for a prediction. Table cells and names in the
/// variants' fields are spelled exactly as in the file.
#[derive(Debug, PartialEq, Error)]
pub(super) enum LatencyProblem {
    // Any format.
    #[error("{0}")]
    NotText(NotText),
    /// The file is a benchmark tool's summary, which lacks the data for a prediction. The `Label` is a translatable
    /// message that says which file to use instead.
    #[error("{}", .0.text())]
    ToolSummary(Label),
    #[error("{}", text!("it matches several formats: {names}", names = list_formats(.0)))]
    SeveralFormats(Vec<Format>),
    #[error("{}", text!("it contains no measurements"))]
    NoMeasurements,
    /// The file states one unit, and the user gave a different unit.
    #[error("{}", text!(
        "its times are in {stated}, not in {given}",
        stated = stated.name(),
        given = given.name()
    ))]
    ConflictingUnits { stated: Unit, given: Unit },
    #[error("{}", text!(
        "the file does not name the unit of its times; their median is {median}",
        median = rounded(*median, 4)
    ))]
    NoUnit { median: f64 },

    // Selecting series by a tag.
    #[error("{}", text!("it contains no tags"))]
    NoTags,
    #[error("{}", text!(
        "there is no tag {tag}; the file has {names}",
        names = first_few(known_tags, MAX_LISTED_NAMES)
    ))]
    UnknownTag { tag: String, known_tags: Vec<String> },
    #[error("{}", text!("it has {name} twice, and the two can't be combined: keep only one"))]
    DuplicateSeries { name: String },
    #[error("{}", text!("it has {names}: choose one of them as the tag", names = list_series(.0)))]
    SeveralSeries(Vec<String>),

    // The cells and columns of any table.
    #[error("{}", text!(
        "{cell} is not a time; leave a cell empty if it has no time",
        cell = quoted(cell)
    ))]
    NotATime { cell: String },
    #[error("{}", text!(
        "{cell} is negative, as if a message arrived before it was sent: correct the clocks \
         that measured it, or remove it",
        cell = quoted(cell)
    ))]
    NegativeTime { cell: String },
    #[error("{}", text!(
        "{cell} is longer than the maximum delay of 1,000 days",
        cell = quoted(cell)
    ))]
    TimeTooLong { cell: String },
    #[error("{}", text!(
        "{cell} has a decimal comma, but {dotted} on line {line} has a decimal point: write \
         all numbers with a point",
        cell = quoted(comma_cell),
        dotted = quoted(point_cell),
        line = point_line
    ))]
    MixedDecimalMarks { comma_cell: String, point_cell: String, point_line: u32 },
    #[error("{}", text!(
        "the comma in {cell} may separate decimals or thousands: write it with a decimal \
         point, or without a comma",
        cell = quoted(cell)
    ))]
    AmbiguousComma { cell: String },
    #[error("{}", text!(
        "{cell} is in a column without a name: name or remove the column",
        cell = quoted(cell)
    ))]
    UnnamedColumn { cell: String },
    #[error("{}", text!(
        "there is no column {wanted}; the file has {names}",
        names = list_columns(known_columns)
    ))]
    UnknownColumn { wanted: String, known_columns: Vec<String> },
    #[error("{}", text!("the latencies could be in {names}", names = list_columns(.0)))]
    SeveralColumns(Vec<String>),
    #[error("{}", text!(
        "this may be a histogram or a time series, with counts or latencies in {other}, but a \
         prediction needs each measured latency or percentiles; if each row is one operation, name \
         its latency column",
        other = quoted(other_column)
    ))]
    PossibleHistogram { latency_column: String, other_column: String },

    // Tables of one-way delays. A leg is one of four kinds of message: a write (`w`), its acknowledgement (`a`), a read
    // (`r`) and its answer (`s`).
    #[error("{}", text!("it contains no delays: write one per line, in milliseconds"))]
    NoDelays,
    #[error("{}", text!("there are more than {DELAYS_MAX} delays", DELAYS_MAX = max))]
    TooManyDelays { max: u32 },
    #[error("{}", text!(
        "{found} columns need a header, such as w,ars; for a single column with decimal commas, \
         add the header ms",
        found = column_count
    ))]
    NoHeader { column_count: usize },
    #[error("{}", text!(
        "{name} is not a time or a known column name: use w, a, r and s (or w and ars) for \
         one-way delays; latency_ms (or read_ms and write_ms) for operations; or add a \
         column named percentile",
        name = quoted(name)
    ))]
    UnknownHeader { name: String },
    #[error("{}", text!(
        "{cell} is a summary column, but a prediction needs each measured delay, one per line",
        cell = quoted(name)
    ))]
    SummaryColumn { name: String },
    /// `column` is counted from 1.
    #[error("{}", count!(
        *header_width as u64,
        "{cell} is in column {column}, but the header has only # column",
        "{cell} is in column {column}, but the header has only # columns",
        cell = quoted(cell)
    ))]
    BeyondHeader { cell: String, column: usize, header_width: usize },
    #[error("{}", text!("leg {leg} has a second column"))]
    LegWithTwoColumns { leg: char },
    #[error("{}", text!("leg {leg} has no column"))]
    LegWithoutColumn { leg: char },
    #[error("{}", text!("leg {leg} has no delays in this table"))]
    LegWithoutDelays { leg: char },

    // Percentiles, in any format. `name` is the name of the series that has the problem.
    #[error("{}", text!("{cell} is not a percentile, such as 99 or p99.9", cell = quoted(cell)))]
    NotAPercentile { cell: String },
    #[error("{}", text!(
        "{name} has p{percentile} twice, with different times: keep only one measurement"
    ))]
    DuplicatePercentile { name: String, percentile: f64 },
    #[error("{}", text!("{name} decreases at p{percentile}, but percentiles must not decrease"))]
    DecreasingPercentile { name: String, percentile: f64 },
    #[error("{}", text!("{name} has a negative or infinite time"))]
    ImpossiblePercentile { name: String },
    #[error("{}", text!("{name} has only one percentile: add others, such as p50, p95 and p99"))]
    SinglePercentile { name: String },

    // Logs of `HdrHistogram`.
    #[error("{}", text!(
        "this is not an interval: expected a start, a length, a maximum and a histogram"
    ))]
    NotAnInterval,
    #[error("{}", text!("the log has no intervals"))]
    NoIntervals,
    #[error("{}", text!(
        "no interval begins in this part of the log, which is {end_s:.0} seconds long"
    ))]
    NoIntervalInRange { end_s: f64 },
    #[error("{}", text!("its histogram is damaged or incomplete"))]
    DamagedHistogram,
    #[error("{}", text!("it has a DoubleHistogram, which is not supported"))]
    DoubleHistogram,

    // The output of nodetool.
    #[error("{}", text!("it has no table whose header begins with Percentile"))]
    NoNodetoolTable,
    #[error("{}", count!(
        *column_count as u64,
        "this is not a table row: expected a percentile and # number",
        "this is not a table row: expected a percentile and # numbers"
    ))]
    NotANodetoolRow { column_count: usize },
    #[error("{}", text!("the table is incomplete"))]
    IncompleteTable,
    #[error("{}", text!(
        "all of its latencies are zero: the node has served no requests recently, so run nodetool under load"
    ))]
    IdleNode,

    // Raw data of YCSB.
    #[error("{}", text!("this is not a measurement, such as READ,1700000000123,345"))]
    NotAMeasurement,

    // Metrics of Prometheus.
    #[error("{}", text!("Prometheus answered with an error: {error}", error = error_message))]
    QueryFailed { error_message: String },
    #[error("{}", text!(
        "Prometheus found nothing: query for buckets, such as latency_seconds_bucket"
    ))]
    EmptyQueryResult,
    #[error("{}", text!(
        "data.result[{number}] is not a bucket (with a label le and a value) or a native histogram: query for the buckets themselves, without histogram_quantile",
        number = index
    ))]
    ResultWithoutBuckets { index: usize },
    #[error("{}", text!(
        "this is not a bucket, such as latency_seconds_bucket with le=\"0.005\" and a count"
    ))]
    NotABucket,
    #[error("{}", text!(
        "it contains no histogram: give metrics whose names end in _bucket, or that have a quantile label"
    ))]
    NoHistogram,
    #[error("{histogram}: {error}")]
    Buckets { histogram: String, error: BucketError },

    // Converting a file's times into the four one-way delays (legs) that a prediction needs.
    #[error("{}", text!("one-way delays cannot be combined with another file"))]
    CannotCombineDelays,
    #[error("{}", text!(
        "client-side latencies include the trip to the coordinator, so the network round trip is needed too"
    ))]
    ClientWithoutRoundTrip,
    #[error("{}", text!(
        "these are local latencies of replicas, so the network round trip is needed too"
    ))]
    ReplicaWithoutRoundTrip,
    #[error("{}", text!(
        "half of the operations take less than {median_ms:.3} ms, so a network round \
         trip can't take {rtt}"
    ))]
    RoundTripTooLong { rtt: Duration, median_ms: f64 },
}

/// An inconsistency in the buckets of a classic Prometheus histogram. Such a histogram has one sample per bucket, whose
/// `le` label gives the bucket's upper bound.
#[derive(Debug, PartialEq, Error)]
pub(super) enum BucketError {
    #[error("{}", text!("the bucket le=\"+Inf\" is missing"))]
    NoInfiniteBucket,
    #[error("{}", text!("the bucket le=\"{bound}\" appears twice"))]
    Duplicate { bound: f64 },
    #[error("{}", text!(
        "the bucket le=\"{bound}\" has a lower count than the bucket below it, but \
         buckets are cumulative"
    ))]
    NotCumulative { bound: f64 },
}

impl LatencyProblem {
    /// Converts the problem into an error whose message begins with the line number. Lines are counted from 1.
    pub(super) fn at_line(self, line: u32) -> LatencyFileError {
        let error = LatencyFileError::from(self);
        LatencyFileError { reason: text!("line {line}: {error}"), ..error }
    }

    /// Returns the setting that the user can provide to resolve the problem, or `None` if no setting would help.
    const fn setting(&self) -> Option<Setting> {
        match self {
            Self::SeveralFormats(_) => Some(Setting::Format),
            Self::NoUnit { .. } => Some(Setting::Unit),
            Self::SeveralSeries(_) => Some(Setting::Tag),
            Self::SeveralColumns(_) | Self::PossibleHistogram { .. } => Some(Setting::Column),
            Self::ClientWithoutRoundTrip | Self::ReplicaWithoutRoundTrip => {
                Some(Setting::RoundTrip)
            }
            _ => None,
        }
    }

    /// Lists the values that the user can choose from for [`Self::setting`], such as the file's column names. The list
    /// is empty if the file suggests no values.
    fn into_choices(self) -> Vec<String> {
        match self {
            Self::SeveralFormats(formats) => {
                formats.iter().map(|format| format.id().to_owned()).collect()
            }
            Self::SeveralSeries(names) | Self::SeveralColumns(names) => names,
            Self::PossibleHistogram { latency_column, other_column } => {
                vec![latency_column, other_column]
            }
            _ => Vec::new(),
        }
    }
}

impl From<LatencyProblem> for LatencyFileError {
    fn from(problem: LatencyProblem) -> Self {
        Self {
            reason: problem.to_string(),
            setting: problem.setting(),
            choices: problem.into_choices(),
        }
    }
}

fn list_formats(formats: &[Format]) -> String {
    let names: Vec<&str> = formats.iter().map(|format| format.name()).collect();
    list(&names)
}

fn list_series(names: &[String]) -> String {
    if names.len() > MAX_LISTED_NAMES { first_few(names, MAX_LISTED_NAMES) } else { list(names) }
}

fn list_columns(names: &[String]) -> String {
    let names: Vec<String> = names.iter().take(MAX_LISTED_NAMES).map(|name| quoted(name)).collect();
    list(&names)
}
