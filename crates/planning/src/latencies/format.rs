//! The formats of latency files, and how a file's format is detected.

use ringside_lab::ScenarioError;
use ringside_lab::scenario::{duplicate_field_warnings, read_json};
use ringside_language::text;

use super::delays::read_delays;
use super::problem::LatencyProblem;
use super::sheet::{Sheet, SheetHeader};
use super::{
    Latencies, LatencyFileError, Options, delay_table, hdr_log, nodetool, operation_table,
    percentile_table, prometheus, summaries, ycsb,
};

/// The number of lines at the start of a file that are used to detect its format.
const DETECTION_LINES: usize = 1_000;

/// A format of files with latencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `HdrHistogram` interval logs, as YCSB and cassandra-stress also write them.
    Hdr,
    /// The latency percentiles that Cassandra's `nodetool` prints.
    Nodetool,
    /// Histograms and quantiles in the text format of Prometheus.
    Prometheus,
    /// The raw output of the YCSB benchmark, with one line for each operation.
    Ycsb,
    /// A JSON file: a response of the Prometheus API, a scenario, or the one-way delays of the four legs (a write, its
    /// acknowledgement, a read and its answer).
    Json,
    /// A table of one-way delays.
    Delays,
    /// A table of percentiles.
    Percentiles,
    /// A table with one row for each operation, which gives that operation's latency.
    Operations,
}

impl Format {
    /// All formats.
    pub const ALL: [Self; 8] = [
        Self::Hdr,
        Self::Nodetool,
        Self::Prometheus,
        Self::Ycsb,
        Self::Json,
        Self::Delays,
        Self::Percentiles,
        Self::Operations,
    ];

    /// Finds a format by its [`Self::id`].
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|format| format.id().eq_ignore_ascii_case(id))
    }

    /// Returns the name that selects this format on the command line.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Hdr => "hdr",
            Self::Nodetool => "nodetool",
            Self::Prometheus => "prometheus",
            Self::Ycsb => "ycsb",
            Self::Json => "json",
            Self::Delays => "delays",
            Self::Percentiles => "percentiles",
            Self::Operations => "operations",
        }
    }

    /// Returns the name to display, translated into the user's language.
    pub fn name(self) -> &'static str {
        match self {
            Self::Hdr => text!("HdrHistogram log"),
            Self::Nodetool => text!("nodetool percentiles"),
            Self::Prometheus => text!("Prometheus metrics"),
            Self::Ycsb => text!("raw YCSB data"),
            Self::Json => "JSON",
            Self::Delays => text!("table of one-way delays"),
            Self::Percentiles => text!("table of percentiles"),
            Self::Operations => text!("table of operations"),
        }
    }

    /// Recognises the format of a text.
    ///
    /// # Errors
    ///
    /// Fails if several formats match, and lists these formats. Also fails if the text is only a benchmark tool's
    /// summary report, which has too little detail for a prediction. The error then says which file to use instead.
    pub(super) fn detect(text: &str, options: &Options) -> Result<Self, LatencyProblem> {
        let lines: Vec<&str> = text.lines().take(DETECTION_LINES).map(str::trim).collect();
        let any_line = |matches: fn(&str) -> bool| lines.iter().any(|line| matches(line));
        if is_json(text) {
            // `summaries::detect` recognises a benchmark tool's summary report by its typical words, and then returns a
            // problem. A valid scenario may have the same words in its description, so report the problem only if no
            // latencies can be read from the JSON.
            let is_readable = || read_json_latencies("", text, &Options::default()).is_ok();
            return summaries::detect(&lines)
                .filter(|_| !is_readable())
                .map_or(Ok(Self::Json), Err);
        }
        let tool_formats = [
            (Self::Hdr, any_line(hdr_log::is_log_line)),
            (Self::Nodetool, any_line(nodetool::is_header)),
            (Self::Prometheus, any_line(prometheus::is_exposition_line)),
            (Self::Ycsb, ycsb::is_raw_ycsb(&lines)),
        ];
        let mut matching_formats: Vec<Self> = tool_formats
            .iter()
            .filter(|(_, is_match)| *is_match)
            .map(|(format, _)| *format)
            .collect();
        if matching_formats.is_empty() {
            if let Some(problem) = summaries::detect(&lines) {
                return Err(problem);
            }
            matching_formats = Self::detect_table(&Sheet::new(text, DETECTION_LINES));
            // Only tables of percentiles and tables of operations let the user select a column. So if the user has
            // selected one, and this cannot be a table of percentiles, it must be a table of operations.
            if options.column.is_some() && !matching_formats.contains(&Self::Percentiles) {
                matching_formats = vec![Self::Operations];
            }
        }
        if let [only] = matching_formats[..] {
            return Ok(only);
        }
        Err(LatencyProblem::SeveralFormats(matching_formats))
    }

    /// Returns the formats that a table could have. If no format matches, this returns [`Self::Delays`], so that the
    /// parser for tables of delays reports the first invalid line.
    fn detect_table(sheet: &Sheet) -> Vec<Self> {
        let delay_header = sheet.header(delay_table::is_header);
        let operation_header = sheet.header(operation_table::is_header);
        // A row that holds only `ms` is a valid header for a table of delays. Directly below the header of a table of
        // operations, however, it is that header's row of units. The data then begins at the same row for both headers.
        let is_unit_row = |header: &SheetHeader| {
            operation_header.as_ref().is_some_and(|above| {
                above.line < header.line && above.rows_before_data == header.rows_before_data
            })
        };
        // Whether most rows have a cell that says "read" or "write".
        let has_operation_names = operation_table::rows_name_operations(sheet);
        if delay_header.is_some_and(|header| !is_unit_row(&header)) && !has_operation_names {
            vec![Self::Delays]
        } else if percentile_table::is_percentile_table(sheet) {
            vec![Self::Percentiles]
        } else if operation_header.is_some() || has_operation_names {
            vec![Self::Operations]
        } else if percentile_table::may_be_percentile_table(sheet) {
            // There is no header, and the first column has numbers such as 50, 95 and 99. These numbers could be
            // percentiles or delays.
            vec![Self::Percentiles, Self::Delays]
        } else {
            vec![Self::Delays]
        }
    }

    /// Parses `text` in this format.
    pub(super) fn read(
        self,
        file_name: &str,
        text: &str,
        options: &Options,
    ) -> Result<Latencies, LatencyFileError> {
        let sheet = || Sheet::new(text, usize::MAX);
        match self {
            Self::Hdr => hdr_log::read(file_name, text, options),
            Self::Nodetool => nodetool::read(file_name, text, options),
            Self::Prometheus => prometheus::read_exposition(file_name, text, options),
            Self::Ycsb => ycsb::read(file_name, text, options),
            Self::Json => read_json_latencies(file_name, text, options),
            Self::Delays => delay_table::read(&sheet(), options),
            Self::Percentiles => percentile_table::read(file_name, &sheet(), options),
            Self::Operations => operation_table::read(file_name, &sheet(), options),
        }
    }

    /// Whether the format has timestamps, so that the user can select a time range.
    pub(super) const fn has_timestamps(self) -> bool {
        matches!(self, Self::Hdr | Self::Ycsb)
    }
}

/// Whether a text begins like JSON. Ringside allows comments in JSON, so a leading comment counts. A leading `[` counts
/// only if it opens an array of objects, arrays or strings, because log lines such as `[OVERALL]` or `[INFO]` also
/// begin with `[`.
fn is_json(text: &str) -> bool {
    let text = text.trim_start();
    let first_item = text.strip_prefix('[').map(str::trim_start);
    text.starts_with('{')
        || text.starts_with("//")
        || text.starts_with("/*")
        || first_item.is_some_and(|item| item.starts_with(['{', '[', ']', '"']))
}

/// Reads latencies from JSON. The JSON is a response of the Prometheus API, or the one-way delays of the four legs, or
/// a scenario. For a scenario, the delays come from its network settings.
fn read_json_latencies(
    file_name: &str,
    text: &str,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let with_line = |error: ScenarioError| LatencyFileError {
        reason: error.with_line(text),
        setting: None,
        choices: Vec::new(),
    };
    let json = read_json(text).map_err(with_line)?;
    if prometheus::is_response(&json) {
        return prometheus::read_api(file_name, &json, options);
    }
    let description = if json.get("network").is_some() {
        text!("a scenario’s network")
    } else {
        text!("one-way delays as JSON")
    };
    let (legs, coordinators) = read_delays(json).map_err(with_line)?;
    // These delays carry their own units, so tell a user who gave a unit that it is not used.
    let unit_note =
        options.unit.map(|_| text!("its times are read in the units that they give").to_owned());
    let notes = unit_note.into_iter().chain(duplicate_field_warnings(text)).map(Into::into);
    let latencies = Latencies::from_legs(description.to_owned(), legs, notes.collect());
    Ok(Latencies { coordinators, ..latencies })
}
