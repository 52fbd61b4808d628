//! Reads the interval logs of `HdrHistogram`, which benchmarks and load generators write.
//!
//! Each data line is an interval: a period of the benchmark, with a histogram of its latencies in Base64. The Base64
//! text starts with `HIST`. A line may begin with a tag, which names what was measured, such as `READ`.
//!
//! ```text
//! #[StartTime: 1403476110.183 (seconds since epoch), ...]
//! "StartTimestamp","Interval_Length","Interval_Max","Interval_Compressed_Histogram"
//! Tag=READ,0.127,1.007,2.769,HISTFAAAAEV42pNpmSz...
//! ```

mod batch;

use std::collections::BTreeMap;

use ringside_language::{count, text};

use super::distribution::Distribution;
use super::hdr_histogram::BucketCounts;
use super::parse_report::{ParseReport, UnitSource};
use super::problem::LatencyProblem;
use super::selection::Selection;
use super::series::{self, Series, SeriesKind};
use super::{Format, Latencies, LatencyFileError, Options, Unit};

/// A year in seconds, which is used to guess whether timestamps count from 1970 or from the log's start. If counting
/// from 1970 would put an interval more than a year before the log's start, the timestamps count from the log's start.
/// `HdrHistogram`'s Java reader uses the same rule.
const YEAR_S: f64 = 365.0 * 86_400.0;
/// The start of the comment line in which the YCSB benchmark names the operation of a log. YCSB records microseconds.
const YCSB_COMMENT: &str = "[Logging for: ";
/// The comment line that identifies a log of cassandra-stress, which records nanoseconds. scylla-bench writes the same
/// comment, but may use any unit.
const STRESS_COMMENT: &str = "Logging op latencies for Cassandra Stress";
/// The start of the comment line that identifies a log of jHiccup, a tool that measures JVM pauses in nanoseconds.
const JHICCUP_COMMENT: &str = "[Logged with jHiccup";
/// The name that is given to intervals without a tag, so that the user can select them.
const UNTAGGED: &str = "untagged";
/// The characters that can separate an interval's fields. Semicolons and tabs occur if a spreadsheet has saved the log.
const SEPARATORS: [char; 4] = [',', ' ', ';', '\t'];

/// Whether a line belongs to an `HdrHistogram` log.
pub(super) fn is_log_line(line: &str) -> bool {
    let known_comments = [
        "[StartTime:",
        "[BaseTime:",
        "[Histogram log format",
        YCSB_COMMENT,
        STRESS_COMMENT,
        JHICCUP_COMMENT,
    ];
    let is_known = |comment: &str| known_comments.iter().any(|prefix| comment.starts_with(prefix));
    let is_column_header = line.trim_start_matches('"').starts_with("StartTimestamp");
    let is_interval =
        Interval::parse(line).is_some_and(|interval| interval.histogram.contains("HIST"));
    strip_comment_mark(line).is_some_and(is_known) || is_column_header || is_interval
}

/// Returns the text after the `#` of a comment line, or `None` if the line is not a comment.
fn strip_comment_mark(line: &str) -> Option<&str> {
    line.trim_start_matches([' ', '"']).strip_prefix('#')
}

/// Returns the operation that a YCSB comment names: `READ` for `[Logging for: READ]`.
fn ycsb_operation(comment: &str) -> Option<&str> {
    comment.strip_prefix(YCSB_COMMENT)?.split(']').next()
}

/// One data line of a log.
struct Interval<'text> {
    tag: &'text str,
    /// The timestamp of the interval's beginning, which counts from [`LogReader::base_s`].
    timestamp_s: f64,
    length_s: f64,
    /// The histogram, still encoded in Base64.
    histogram: &'text str,
}

impl<'text> Interval<'text> {
    fn parse(line: &'text str) -> Option<Self> {
        let mut rest = line.trim().trim_end_matches(SEPARATORS);
        // If the line uses semicolons or tabs, its commas are decimal marks, so split only at the semicolons or tabs.
        let before_histogram = rest.find("HIST").map_or(rest, |end| &rest[..end]);
        let separator =
            [';', '\t'].into_iter().find(|separator| before_histogram.contains(*separator));
        let mut next_field = || {
            let (field, remaining) = match separator {
                Some(separator) => rest.split_once(separator),
                None => rest.split_once(',').or_else(|| rest.split_once(' ')),
            }?;
            rest = remaining;
            Some(field.trim().trim_matches('"'))
        };
        let first_field = next_field()?;
        let tag = first_field.strip_prefix("Tag=");
        let parse_number = |field: &str| {
            let number = field.parse().or_else(|_| field.replace(',', ".").parse());
            number.ok().filter(|number: &f64| number.is_finite())
        };
        let timestamp_s = parse_number(if tag.is_some() { next_field()? } else { first_field })?;
        let length_s = parse_number(next_field()?)?;
        let _max = parse_number(next_field()?)?;
        let histogram = rest.trim().trim_matches('"');
        Some(Self { tag: tag.unwrap_or(UNTAGGED), timestamp_s, length_s, histogram })
    }
}

/// Reads a log, and sums the histograms of its intervals for each tag.
pub(super) fn read(
    file_name: &str,
    text: &str,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let tags = text.lines().filter_map(Interval::parse).map(|interval| interval.tag);
    let operations = text.lines().filter_map(strip_comment_mark).filter_map(ycsb_operation);
    // Find the tags and YCSB operations that match the user's `tag` option.
    let selection = Selection::new(options.tag.as_deref(), operations.chain(tags))?;
    let mut reader = LogReader::new(options, selection);
    for (line_number, line) in (1..).zip(text.lines()) {
        reader.read_line(line_number, line).map_err(|problem| problem.at_line(line_number))?;
    }
    // Redundant tags are left out of the result. Use an empty list of histograms for each such tag, to save the work of
    // decoding.
    let histograms = reader.by_tag.iter().map(|tagged| {
        if reader.is_redundant(tagged.tag) { &[][..] } else { &tagged.histograms[..] }
    });
    let decoded = batch::decode(&batch::batches(histograms));
    let sums = batch::sums(reader.by_tag.len(), decoded);
    reader.into_latencies(file_name, &sums.map_err(|(line, problem)| problem.at_line(line))?)
}

/// The state of reading a log: the intervals so far, and what the log's comment lines have said about them.
struct LogReader<'text> {
    options: &'text Options,
    selection: Selection<'text>,
    /// The start of the log, in seconds since 1970.
    start_s: Option<f64>,
    /// The time that the intervals' timestamps count from, in seconds since 1970.
    base_s: Option<f64>,
    /// The end of the latest interval, in seconds after the log's start.
    end_s: f64,
    /// The comment that identifies the program that wrote the log: [`YCSB_COMMENT`], [`STRESS_COMMENT`] or
    /// [`JHICCUP_COMMENT`].
    program_comment: Option<&'static str>,
    /// The operation that the latest YCSB comment named. It serves as the tag of intervals that have no tag. A file
    /// that consists of several logs joined together can name several operations.
    operation: Option<&'text str>,
    by_tag: Vec<TagHistograms<'text>>,
    /// The index of each tag in `by_tag`.
    tag_indices: BTreeMap<&'text str, usize>,
    /// Whether any selected interval had its own `Tag=` field.
    has_tags: bool,
}

/// The histograms of one tag, or of all intervals without a tag.
struct TagHistograms<'text> {
    tag: &'text str,
    /// Each encoded histogram with its line number.
    histograms: Vec<(u32, &'text str)>,
}

impl<'text> LogReader<'text> {
    fn new(options: &'text Options, selection: Selection<'text>) -> Self {
        Self {
            options,
            selection,
            start_s: None,
            base_s: None,
            end_s: 0.0,
            program_comment: None,
            operation: None,
            by_tag: Vec::new(),
            tag_indices: BTreeMap::new(),
            has_tags: false,
        }
    }

    /// Parses one line. If the line is an interval that the user has selected, its histogram is stored, still encoded.
    fn read_line(&mut self, line_number: u32, line: &'text str) -> Result<(), LatencyProblem> {
        if let Some(comment) = strip_comment_mark(line) {
            self.read_comment(comment);
            return Ok(());
        }
        let Some(Interval { tag, timestamp_s, length_s, histogram }) = Interval::parse(line) else {
            // A log may be surrounded by other text, so skip the line, unless it looks like a damaged interval.
            let trimmed = line.trim_start_matches([' ', '"']);
            let looks_like_interval = trimmed.starts_with("Tag=")
                || trimmed.starts_with(|character: char| character.is_ascii_digit());
            if !looks_like_interval && !line.contains("HIST") {
                return Ok(());
            }
            return Err(LatencyProblem::NotAnInterval);
        };
        let effective_tag = self.operation.filter(|_| tag == UNTAGGED).unwrap_or(tag);
        if !self.record_time_and_check_range(timestamp_s, length_s)
            || !(self.selection.contains(tag) || self.selection.contains(effective_tag))
        {
            return Ok(());
        }
        self.has_tags |= tag != UNTAGGED;
        let index = *self.tag_indices.entry(effective_tag).or_insert(self.by_tag.len());
        if index == self.by_tag.len() {
            self.by_tag.push(TagHistograms { tag: effective_tag, histograms: Vec::new() });
        }
        self.by_tag[index].histograms.push((line_number, histogram));
        Ok(())
    }

    fn read_comment(&mut self, comment: &'text str) {
        let number_following = |prefix: &str| {
            comment.strip_prefix(prefix)?.split_whitespace().next()?.parse::<f64>().ok()
        };
        self.start_s = number_following("[StartTime:").or(self.start_s);
        self.base_s = number_following("[BaseTime:").or(self.base_s);
        let program_comment = [YCSB_COMMENT, STRESS_COMMENT, JHICCUP_COMMENT]
            .into_iter()
            .find(|prefix| comment.starts_with(prefix));
        self.program_comment = program_comment.or(self.program_comment);
        if let Some(operation) = ycsb_operation(comment)
            && self.operation.replace(operation).is_some()
        {
            // An operation was already named, so a second log begins here. Forget the times of the previous log.
            self.start_s = None;
            self.base_s = None;
        }
    }

    /// Updates `start_s`, `base_s` and `end_s` with an interval's timestamp and length. Returns whether the interval
    /// begins in the time range that the user selected.
    fn record_time_and_check_range(&mut self, timestamp_s: f64, length_s: f64) -> bool {
        let start_s = *self.start_s.get_or_insert(timestamp_s);
        let counts_from_start = timestamp_s < start_s - YEAR_S;
        let base_s = *self.base_s.get_or_insert(if counts_from_start { start_s } else { 0.0 });
        // Round to the log's resolution of milliseconds, because adding such large numbers loses precision.
        let offset_s = ((timestamp_s + base_s - start_s) * 1e3).round() / 1e3;
        self.end_s = self.end_s.max(offset_s + length_s);
        self.options.includes_time(offset_s)
    }

    /// Builds the result, with one series of latencies for each tag. `sums[i]` has the summed histograms of
    /// `by_tag[i]`.
    fn into_latencies(
        self,
        file_name: &str,
        sums: &[Vec<BucketCounts>],
    ) -> Result<Latencies, LatencyFileError> {
        let Some(interval_count) =
            self.by_tag.iter().map(|tagged| tagged.histograms.len() as u64).max()
        else {
            let end_s = self.end_s;
            let problem = if end_s > 0.0 {
                LatencyProblem::NoIntervalInRange { end_s }
            } else {
                LatencyProblem::NoIntervals
            };
            return Err(problem.into());
        };
        // A log does not state its unit, so the unit comes from the user or from the program that wrote the log.
        // `raw_distribution` has the numbers as they were logged, and serves two purposes:
        // - `resolve_unit_or` rejects a default unit that would make these numbers implausibly short latencies.
        // - If there is no unit at all, the error message shows the median of these numbers.
        // The `true` tells `Distribution::new` that the weights of the buckets are counts of operations.
        let raw_buckets = sums.iter().flatten().flat_map(|sum| sum.buckets(1.0));
        let raw_distribution = Distribution::new(raw_buckets.collect(), true);
        let unit = match self.program_comment {
            Some(YCSB_COMMENT) => self.options.resolve_unit(Some(Unit::Microseconds), None),
            Some(STRESS_COMMENT) => {
                self.options.resolve_unit_or(Unit::Nanoseconds, raw_distribution.as_ref())
            }
            // The only other program is jHiccup.
            Some(_) => self.options.resolve_unit_or(Unit::Nanoseconds, None),
            None => self.options.resolve_unit(None, raw_distribution.as_ref()),
        }?;
        // `parse_report` records the unit and the tags that are left out, for the summary that the user sees.
        let mut parse_report = ParseReport::default();
        parse_report.record_unit(unit, UnitSource::ToolDefault, self.options);
        let tag_count =
            self.by_tag.iter().filter(|tagged| self.has_tags && tagged.tag != UNTAGGED).count()
                as u64;
        let mut series = Vec::new();
        for (&TagHistograms { tag: name, .. }, tag_sums) in self.by_tag.iter().zip(sums) {
            if self.is_redundant(name) {
                parse_report
                    .left_out
                    .push(text!("{name} (it includes the time before a request was sent)"));
                continue;
            }
            let buckets = tag_sums.iter().flat_map(|sum| sum.buckets(unit.ms())).collect();
            series.extend(Distribution::new(buckets, true).map(|distribution| Series {
                name: name.to_owned(),
                kind: SeriesKind::from_name(name),
                distribution,
            }));
        }
        let summary_parts = [
            Some(Format::Hdr.name().to_owned()),
            (tag_count > 0).then(|| count!(tag_count, "# tag", "# tags")),
            Some(count!(interval_count, "# interval", "# intervals")),
        ];
        let summary = summary_parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        series::check_names_are_clear(&series)?;
        let is_cassandra = self.program_comment == Some(STRESS_COMMENT);
        Ok(Latencies {
            is_cassandra,
            ..parse_report.into_latencies(&summary, file_name, series, self.options)?
        })
    }

    /// Whether `tag` should be left out because the log has a better tag for the same operation.
    ///
    /// cassandra-stress logs three tags for an operation: the service time (`-st`), the time that a request waited
    /// before it was sent (`-wt`), and their sum, the response time (`-rt`). Only the service time measures the store,
    /// so the other two are redundant if the `-st` tag is present. In scylla-bench, `raw` is the service time and
    /// `co-fixed` is the response time.
    fn is_redundant(&self, tag: &str) -> bool {
        let stem = tag.strip_suffix("-rt").or_else(|| tag.strip_suffix("-wt"));
        let service_tag = stem.map(|stem| format!("{stem}-st"));
        let service_tag =
            service_tag.or_else(|| Some(format!("raw{}", tag.strip_prefix("co-fixed")?)));
        service_tag.is_some_and(|service_tag| self.tag_indices.contains_key(&*service_tag))
    }
}

#[cfg(test)]
mod tests;
