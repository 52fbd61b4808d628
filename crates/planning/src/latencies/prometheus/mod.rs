//! Reads latencies from Prometheus metrics. The submodules parse API responses and scraped text into [`Histograms`],
//! and this module chooses among the histograms and adds them up.
//!
//! Three types of metric are supported: classic histograms, which have one `le` sample per bucket, native histograms,
//! and summaries, which have only quantiles. [`Histogram`] holds any of the three.

mod api;
mod exposition;

pub(super) use api::{is_response, read as read_api};
pub(super) use exposition::{is_exposition_line, read as read_exposition};

use std::collections::BTreeMap;

use ringside_language::count;

use super::distribution::{Bucket, Distribution};
use super::parse_report::{ParseReport, UnitSource};
use super::percentiles::{self, CASSANDRA_BUCKET_RATIO, Percentiles};
use super::problem::{BucketError, LatencyProblem};
use super::selection::{self, Selection};
use super::series::{self, Series, SeriesKind, has_word, split_words};
use super::{Format, Latencies, LatencyFileError, Options, Unit, columns};

/// The labels whose values name operations.
const OPERATION_LABELS: [&str; 16] = [
    "scope",
    "clientrequest",
    "operation",
    "op",
    "request_type",
    "type",
    "method",
    "name",
    "command",
    "request",
    "verb",
    "api",
    "api_endpoint",
    "action",
    "cmd",
    "grpc_method",
];
/// A metric whose name contains one of these words does not measure the latency of operations.
const NON_LATENCY_WORDS: [&str; 7] = ["gc", "bytes", "size", "rows", "count", "cells", "batch"];

/// The label by which `ScyllaDB` distinguishes client requests from its own background work.
const SCYLLA_SCHEDULING_LABEL: &str = "scheduling_group_name";
/// For client requests, the value of `SCYLLA_SCHEDULING_LABEL` begins with one of these prefixes.
const SCYLLA_CLIENT_PREFIXES: [&str; 3] = ["statement", "sl:", "service_level"];

/// The tolerance for rounding errors in a sum of rates.
const EPSILON: f64 = 1e-9;

/// The labels of a metric, each with its value.
type Labels = Vec<(String, String)>;
/// The histograms of a file. The key is the metric's name and its labels, without `le` and `quantile`.
type Histograms = BTreeMap<(String, Labels), Histogram>;

/// One histogram: a metric with one set of labels.
#[derive(Debug, Default)]
struct Histogram {
    /// The upper bound and the cumulative count of each classic bucket.
    classic: Vec<(f64, f64)>,
    /// The buckets of a native histogram. Despite their names, `from_ms` and `to_ms` are still in the file's unit.
    native: Vec<Bucket>,
    /// The quantiles of a summary.
    quantiles: Percentiles,
    /// The unit from the metric's `# UNIT` comment.
    unit: Option<Unit>,
}

impl Histogram {
    /// Returns the buckets with non-cumulative counts. Despite their names, `from_ms` and `to_ms` are still in the
    /// file's unit. [`combined_distribution`] converts them to milliseconds.
    fn buckets(&self) -> Result<Vec<Bucket>, BucketError> {
        let mut classic = self.classic.clone();
        ringside_sorted::sort_by(&mut classic, |one, other| one.0.total_cmp(&other.0));
        let lacks_infinite_bucket = classic.last().is_some_and(|(bound, _)| bound.is_finite());
        if lacks_infinite_bucket {
            return Err(BucketError::NoInfiniteBucket);
        }
        let mut buckets = self.native.clone();
        let mut lower_bound = 0.0;
        let mut previous_count = 0.0;
        for (index, &(bound, cumulative_count)) in classic.iter().enumerate() {
            if index > 0 && classic[index - 1].0.total_cmp(&bound).is_eq() {
                return Err(BucketError::Duplicate { bound });
            }
            if cumulative_count < previous_count * (1.0 - EPSILON) {
                return Err(BucketError::NotCumulative { bound });
            }
            let upper_bound = f64::max(bound, 0.0);
            // Treat a difference that is only a rounding error as an empty bucket.
            let cumulative_count = if cumulative_count > previous_count * (1.0 + EPSILON) {
                cumulative_count
            } else {
                previous_count
            };
            buckets.push(Bucket {
                from_ms: lower_bound,
                to_ms: upper_bound,
                weight: cumulative_count - previous_count,
            });
            (lower_bound, previous_count) = (upper_bound, cumulative_count);
        }
        Ok(buckets)
    }
}

/// If a sample belongs to a summary, returns the summary's name and the sample's quantile, from 0 to 1.
///
/// The quantile is normally in the label `quantile`. JMX exporters instead append a suffix such as `_99thpercentile` to
/// the label `name` or to the metric's name. A label that held the quantile is removed from `labels`.
fn take_quantile(metric: &str, labels: &mut Labels) -> Option<(String, f64)> {
    if let Some(index) = labels.iter().position(|(label, _)| label == "quantile") {
        let quantile = labels
            .remove(index)
            .1
            .parse()
            .ok()
            .filter(|quantile| (0.0..=1.0).contains(quantile))?;
        return Some((metric.to_owned(), quantile));
    }
    let split_off_quantile = |name: &str| {
        let (summary_name, suffix) = name.rsplit_once(['_', ':'])?;
        Some((summary_name.to_owned(), percentiles::parse_quantile(suffix)?))
    };
    let name_label = labels
        .iter()
        .position(|(label, value)| label == "name" && split_off_quantile(value).is_some());
    name_label.map_or_else(
        || split_off_quantile(metric),
        |index| split_off_quantile(&labels.remove(index).1),
    )
}

/// A histogram that may be used, with the kind of operation that it measures.
struct Candidate<'a> {
    metric: &'a str,
    labels: &'a Labels,
    histogram: &'a Histogram,
    kind: SeriesKind,
    /// Whether the histogram covers only one consistency level, such as `Read-QUORUM`.
    is_per_level: bool,
}

impl<'a> Candidate<'a> {
    fn new(((metric, labels), histogram): (&'a (String, Labels), &'a Histogram)) -> Self {
        let operation_labels =
            labels.iter().filter(|(label, _)| OPERATION_LABELS.contains(&label.as_str()));
        let names: Vec<&str> = [metric.as_str()]
            .into_iter()
            .chain(operation_labels.map(|(_, value)| value.as_str()))
            .collect();
        let joined_names = names.join(" ").to_lowercase();
        let is_per_level = joined_names.contains("read-") || joined_names.contains("write-");
        Self {
            metric,
            labels,
            histogram,
            kind: SeriesKind::from_metric(&joined_names),
            is_per_level,
        }
    }

    /// Whether a label says that the histogram measures POST requests, and nothing else names its operations.
    fn measures_posts(&self) -> bool {
        let is_post = |(label, value): &(String, String)| {
            OPERATION_LABELS.contains(&label.as_str()) && series::is_post(value)
        };
        self.kind == SeriesKind::Unknown && self.labels.iter().any(is_post)
    }

    const fn is_summary(&self) -> bool {
        self.histogram.classic.is_empty() && self.histogram.native.is_empty()
    }

    fn measures_client_requests(&self) -> bool {
        let scheduling_label =
            self.labels.iter().find(|(label, _)| label == SCYLLA_SCHEDULING_LABEL);
        scheduling_label.is_none_or(|(_, scheduling_group)| {
            SCYLLA_CLIENT_PREFIXES.iter().any(|prefix| scheduling_group.starts_with(prefix))
        })
    }

    fn measures_failures(&self) -> bool {
        self.labels.iter().any(|(label, value)| columns::is_failure_label(label, value))
    }

    fn measures_latency(&self) -> bool {
        // The JMX exporter may put a metric's name in a label.
        let names_in_labels =
            self.labels.iter().filter(|(label, _)| label == "name").map(|(_, value)| &**value);
        let mut names = names_in_labels.chain([self.metric]).map(str::to_lowercase);
        let has_latency_name = names
            .any(|name| ["latency", "duration", "time"].iter().any(|word| name.contains(word)))
            || self.metric.is_empty()
            || Unit::in_name(self.metric).is_some();
        let has_quantiles = self
            .histogram
            .quantiles
            .0
            .iter()
            .any(|&(quantile, _)| quantile > 0.0 && quantile < 1.0);
        !has_word(self.metric, &NON_LATENCY_WORDS)
            && (!self.is_summary() || (has_quantiles && has_latency_name))
    }
}

/// Marks the histograms of POST requests as writes if there are no other writes. Returns whether it marked any.
fn use_posts_as_writes(candidates: &mut [Candidate<'_>]) -> bool {
    let has_writes = candidates.iter().any(|candidate| candidate.kind == SeriesKind::Write);
    let uses_posts = !has_writes && candidates.iter().any(Candidate::measures_posts);
    if uses_posts {
        for candidate in candidates.iter_mut().filter(|candidate| candidate.measures_posts()) {
            candidate.kind = SeriesKind::Write;
        }
    }
    uses_posts
}

/// Keeps only the most suitable histograms, because several may cover the same operations, and returns the others.
///
/// Goes through a list of drawbacks in order. The candidates with a drawback are removed, unless no candidate would
/// remain.
fn remove_less_suitable<'a>(candidates: &mut Vec<Candidate<'a>>) -> Vec<Candidate<'a>> {
    let drawbacks: [fn(&Candidate<'_>) -> bool; 5] = [
        |candidate| candidate.kind == SeriesKind::Unknown,
        |candidate| candidate.is_summary(),
        |candidate| candidate.is_per_level,
        |candidate| candidate.measures_failures(),
        |candidate| !candidate.measures_client_requests(),
    ];
    let mut left_out = Vec::new();
    for has_drawback in drawbacks {
        if !candidates.iter().all(has_drawback) {
            left_out.extend(candidates.extract_if(.., |candidate| has_drawback(candidate)));
        }
    }
    left_out
}

/// Chooses the histograms that best measure reads and writes, and adds them up into one distribution for each kind of
/// operation. `has_counts` is true if the buckets hold numbers of operations, and false if they hold rates.
fn latencies_from_histograms(
    file_name: &str,
    histograms: &Histograms,
    has_counts: bool,
    mut parse_report: ParseReport,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let names: Vec<String> =
        histograms.keys().map(|(metric, labels)| promql_name(metric, labels)).collect();
    // `options.tag` is a filter that the user may give. It selects histograms by their metric or their labels.
    let selection = Selection::new(options.tag.as_deref(), names.iter().map(String::as_str))?;
    let selected = histograms.iter().zip(&names).filter(|(_, name)| selection.contains(name));
    let mut candidates: Vec<Candidate<'_>> = selected
        .map(|(entry, _)| Candidate::new(entry))
        .filter(Candidate::measures_latency)
        .collect();
    let count_text = count!(candidates.len() as u64, "# histogram", "# histograms");
    let uses_posts = use_posts_as_writes(&mut candidates);
    let left_out = remove_less_suitable(&mut candidates);
    // List first the histograms that were dropped last, because they came closest to being used.
    parse_report
        .left_out
        .extend(left_out.iter().rev().map(|candidate| describe_left_out(candidate, &candidates)));
    let is_cassandra = candidates
        .iter()
        .any(|candidate| has_word(candidate.metric, &["cassandra", "scylla", "mcac"]));
    let mut groups: BTreeMap<SeriesKind, Vec<Candidate<'_>>> = BTreeMap::new();
    for candidate in candidates {
        groups.entry(candidate.kind).or_default().push(candidate);
    }
    let mut series = Vec::new();
    for (kind, group) in groups {
        // Two metrics of the same kind may count the same operations at different points, so they cannot be summed.
        if group.iter().any(|candidate| candidate.metric != group[0].metric) {
            let metrics = group.iter().map(|candidate| candidate.metric);
            return Err(selection::ambiguity(metrics).into());
        }
        // A group without measurements gives `None`. `unscaled` is needed only if the unit turns out to be missing,
        // because that error message quotes the median.
        let Some(unscaled) = combined_distribution(&group, 1.0, has_counts)? else { continue };
        let Candidate { metric, histogram, .. } = group[0];
        let stated_unit = histogram.unit.or_else(|| Unit::in_name(metric));
        let unit = match stated_unit {
            // `resolve_unit_or` returns the user's unit if there is one, and otherwise the default that is passed.
            None if metric.starts_with("scylla_") => {
                options.resolve_unit_or(Unit::Microseconds, None)?
            }
            // A metric's name may end in a unit's symbol by accident: `latency_us` could mean the United States. So
            // that unit is only a default, which the user's unit overrides.
            Some(unit) if split_words(metric).last() == Some(unit.symbol()) => {
                options.resolve_unit_or(unit, None)?
            }
            // This fails if the metric and the user give different units, or if neither gives one.
            stated_unit => options.resolve_unit(stated_unit, Some(&unscaled))?,
        };
        parse_report.record_unit(
            unit,
            if stated_unit.is_some() { UnitSource::Metric } else { UnitSource::ToolDefault },
            options,
        );
        if !group[0].is_summary() {
            parse_report.summed_labels.extend(differing_labels(&group));
        }
        let name = if metric.is_empty() { file_name } else { metric };
        let distribution = combined_distribution(&group, unit.ms(), has_counts)?;
        series.extend(distribution.map(|distribution| Series {
            name: name.to_owned(),
            kind,
            distribution,
        }));
    }
    parse_report.summed_labels =
        selection::distinct(parse_report.summed_labels.iter().map(String::as_str));
    let format = format!("{}, {count_text}", Format::Prometheus.name());
    let mut latencies = parse_report.into_latencies(&format, file_name, series, options)?;
    latencies.notes.extend(uses_posts.then(series::post_note));
    Ok(Latencies { is_cassandra, ..latencies })
}

/// Lists the labels whose values differ within a group of histograms.
fn differing_labels(group: &[Candidate<'_>]) -> Vec<String> {
    let mut counts: BTreeMap<&(String, String), usize> = BTreeMap::new();
    for label in group.iter().flat_map(|candidate| candidate.labels) {
        *counts.entry(label).or_default() += 1;
    }
    let differing = counts.iter().filter(|(_, count)| **count < group.len());
    selection::distinct(differing.map(|((label, _), _)| &**label))
}

/// Returns a short name for a histogram that is left out, normally the name of its metric. If a histogram in `used` has
/// the same metric, returns the labels that tell the two histograms apart, such as `{op="scan"}`.
fn describe_left_out(left_out: &Candidate<'_>, used: &[Candidate<'_>]) -> String {
    let Some(same_metric) = used.iter().find(|candidate| candidate.metric == left_out.metric)
    else {
        return left_out.metric.to_owned();
    };
    let is_significant = |(label, value): &&(String, String)| {
        label == SCYLLA_SCHEDULING_LABEL
            || OPERATION_LABELS.contains(&&**label)
            || columns::is_failure_label(label, value)
    };
    let distinguishing_labels = left_out
        .labels
        .iter()
        .filter(is_significant)
        .filter(|label| !same_metric.labels.contains(label));
    promql_name("", &distinguishing_labels.cloned().collect::<Vec<_>>())
}

/// Sums a group of histograms of one metric, or returns `None` if they have no data. `unit_ms` is the length of the
/// file's unit in milliseconds. Summaries cannot be summed, so this fails if more than one summary has data.
fn combined_distribution(
    group: &[Candidate<'_>],
    unit_ms: f64,
    has_counts: bool,
) -> Result<Option<Distribution>, LatencyProblem> {
    let mut buckets = Vec::new();
    let mut summaries = Vec::new();
    for candidate in group {
        let name = promql_name(candidate.metric, candidate.labels);
        let unscaled_buckets = candidate
            .histogram
            .buckets()
            .map_err(|error| LatencyProblem::Buckets { histogram: name.clone(), error })?;
        buckets.extend(unscaled_buckets.into_iter().map(|bucket| Bucket {
            from_ms: bucket.from_ms * unit_ms,
            to_ms: bucket.to_ms * unit_ms,
            ..bucket
        }));
        // Cassandra and ScyllaDB report a quantile as the upper bound of an internal bucket, so the true time may be
        // lower by a factor of up to `bucket_ratio`. The quantiles of other stores are taken as exact.
        let bucket_ratio = if has_word(candidate.metric, &["cassandra", "scylla"]) {
            CASSANDRA_BUCKET_RATIO
        } else {
            1.0
        };
        if candidate.is_summary() {
            let summary =
                candidate.histogram.quantiles.distribution(&name, unit_ms, bucket_ratio)?;
            summaries.extend(summary.map(|distribution| (candidate.labels, distribution)));
        }
    }
    if summaries.len() > 1 {
        // Quantiles cannot be added, so ask the user to choose. Name each summary by the labels that differ.
        let differing = differing_labels(group);
        let describe_labels = |labels: &Labels| {
            let labels = labels.iter().filter(|label| differing.contains(&label.0));
            labels
                .map(|(label, value)| format!("{label}=\"{value}\""))
                .collect::<Vec<_>>()
                .join(",")
        };
        let names: Vec<String> =
            summaries.iter().map(|&(labels, _)| describe_labels(labels)).collect();
        return Err(selection::ambiguity(names.iter().map(String::as_str)));
    }
    Ok(summaries
        .pop()
        .map(|(_, distribution)| distribution)
        .or_else(|| Distribution::new(buckets, has_counts)))
}

/// Returns the name of a histogram as `PromQL` writes it.
fn promql_name(metric: &str, labels: &[(String, String)]) -> String {
    let labels: Vec<String> =
        labels.iter().map(|(label, value)| format!("{label}=\"{value}\"")).collect();
    if labels.is_empty() { metric.to_owned() } else { format!("{metric}{{{}}}", labels.join(",")) }
}

#[cfg(test)]
mod tests;
