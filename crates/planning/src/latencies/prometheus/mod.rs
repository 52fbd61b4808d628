//! Reads Prometheus metrics: classic histograms, in which each bucket is a series, native histograms, and summaries.

mod api;
mod exposition;

pub(super) use api::{is_answer, read as read_api};
pub(super) use exposition::{is_line, read as read_exposition};

use std::collections::BTreeMap;

use ringside_language::{count, text};

use super::distribution::{Bucket, Distribution};
use super::percentiles::{self, CASSANDRA_WIDTH, Percentiles};
use super::reading::{Reading, UnitSource};
use super::selection::{self, Selection};
use super::series::{Series, What, has_word, words};
use super::{Format, Latencies, Options, Unit, Unread, columns};

/// The labels whose values name operations.
const OPERATIONS: [&str; 11] = [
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
];
/// Words in the name of a metric that does not measure the latency of operations.
const NO_TIMES: [&str; 7] = ["gc", "bytes", "size", "rows", "count", "cells", "batch"];

/// The label by which `ScyllaDB` distinguishes client requests from its own background work.
const GROUP: &str = "scheduling_group_name";
/// The prefixes of that label's values for client requests.
const CLIENT_GROUPS: [&str; 3] = ["statement", "sl:", "service_level"];

/// The tolerance for rounding errors in a sum of rates.
const ROUNDING: f64 = 1e-9;

/// The labels of a metric, each with its value.
type Labels = Vec<(String, String)>;
/// The histograms of a file, by the name of their metric and their other labels.
type Histograms = BTreeMap<(String, Labels), Histogram>;

/// One histogram: a metric with one set of labels.
#[derive(Debug, Default)]
struct Histogram {
    /// The upper bound and the cumulative count of each classic bucket.
    classic: Vec<(f64, f64)>,
    /// Native buckets, whose bounds are in the unit of the file.
    native: Vec<Bucket>,
    /// The quantiles of a summary.
    quantiles: Percentiles,
    /// The unit from the metric's `# UNIT` comment.
    unit: Option<Unit>,
}

impl Histogram {
    /// Returns the buckets, with bounds in the unit of the file.
    fn buckets(&self) -> Result<Vec<Bucket>, String> {
        let mut classic = self.classic.clone();
        ringside_sorted::sort_by(&mut classic, |one, other| one.0.total_cmp(&other.0));
        let is_cut = classic.last().is_some_and(|(bound, _)| bound.is_finite());
        if is_cut {
            return Err(text!("the bucket le=\"+Inf\" is missing").to_owned());
        }
        let mut buckets = self.native.clone();
        let (mut from_ms, mut before) = (0.0, 0.0);
        for (at, &(bound, up_to)) in classic.iter().enumerate() {
            if at > 0 && classic[at - 1].0.total_cmp(&bound).is_eq() {
                return Err(text!("the bucket le=\"{bound}\" appears twice"));
            }
            if up_to < before * (1.0 - ROUNDING) {
                return Err(text!(
                    "the bucket le=\"{bound}\" has a lower count than the bucket below it, but \
                     buckets are cumulative"
                ));
            }
            let to_ms = f64::max(bound, 0.0);
            let up_to = if up_to > before * (1.0 + ROUNDING) { up_to } else { before };
            buckets.push(Bucket { from_ms, to_ms, weight: up_to - before });
            (from_ms, before) = (to_ms, up_to);
        }
        Ok(buckets)
    }
}

/// Extracts a sample's quantile from its `quantile` label, or from the end of its name or `name` label, where JMX
/// exporters write `99thpercentile`. Removes that label, and returns the summary's name and the quantile from 0 to 1.
fn take_quantile(metric: &str, labels: &mut Labels) -> Option<(String, f64)> {
    if let Some(at) = labels.iter().position(|(label, _)| label == "quantile") {
        let share = labels.remove(at).1.parse().ok().filter(|share| (0.0..=1.0).contains(share))?;
        return Some((metric.to_owned(), share));
    }
    let split = |name: &str| {
        let (summary, last) = name.rsplit_once(['_', ':'])?;
        Some((summary.to_owned(), percentiles::share(last)?))
    };
    let named = labels.iter().position(|(label, value)| label == "name" && split(value).is_some());
    named.map_or_else(|| split(metric), |at| split(&labels.remove(at).1))
}

/// A histogram that may be used, with the kind of operation that it measures.
struct Found<'a> {
    metric: &'a str,
    labels: &'a Labels,
    histogram: &'a Histogram,
    what: What,
    /// Whether the histogram covers only one consistency level, such as `Read-QUORUM`.
    is_of_level: bool,
}

impl<'a> Found<'a> {
    fn new(((metric, labels), histogram): (&'a (String, Labels), &'a Histogram)) -> Self {
        let operations = labels.iter().filter(|(label, _)| OPERATIONS.contains(&label.as_str()));
        let names: Vec<&str> = [metric.as_str()]
            .into_iter()
            .chain(operations.map(|(_, value)| value.as_str()))
            .collect();
        let names = names.join(" ").to_lowercase();
        let is_of_level = names.contains("read-") || names.contains("write-");
        Self { metric, labels, histogram, what: What::of_metric(&names), is_of_level }
    }

    const fn is_summary(&self) -> bool {
        self.histogram.classic.is_empty() && self.histogram.native.is_empty()
    }

    fn is_of_clients(&self) -> bool {
        let group = self.labels.iter().find(|(label, _)| label == GROUP);
        group.is_none_or(|(_, group)| CLIENT_GROUPS.iter().any(|start| group.starts_with(start)))
    }

    fn is_of_failures(&self) -> bool {
        self.labels.iter().any(|(label, value)| columns::is_failure(label, value))
    }

    fn is_of_times(&self) -> bool {
        // The JMX exporter may put a metric's name in a label.
        let in_labels =
            self.labels.iter().filter(|(label, _)| label == "name").map(|(_, value)| &**value);
        let mut names = in_labels.chain([self.metric]).map(str::to_lowercase);
        let is_named = names
            .any(|name| ["latency", "duration", "time"].iter().any(|word| name.contains(word)))
            || self.metric.is_empty()
            || Unit::in_name(self.metric).is_some();
        let has_quantiles =
            self.histogram.quantiles.0.iter().any(|quantile| quantile.0 > 0.0 && quantile.0 < 1.0);
        !has_word(self.metric, &NO_TIMES) && (!self.is_summary() || (has_quantiles && is_named))
    }
}

/// Adds up the histograms of each metric and kind of operation. `is_counted` is false for rates.
fn latencies(
    file: &str,
    histograms: &Histograms,
    is_counted: bool,
    mut reading: Reading,
    options: &Options,
) -> Result<Latencies, Unread> {
    let names: Vec<String> =
        histograms.keys().map(|(metric, labels)| full(metric, labels)).collect();
    let selection = Selection::new(options.tag.as_deref(), names.iter().map(String::as_str))?;
    let selected = histograms.iter().zip(&names).filter(|(_, name)| selection.has(name));
    let mut found: Vec<Found<'_>> =
        selected.map(|(entry, _)| Found::new(entry)).filter(Found::is_of_times).collect();
    let count = count!(found.len() as u64, "# histogram", "# histograms");
    // Several histograms may cover the same operations. Drop those with each drawback in turn, unless all have it.
    let worse: [fn(&Found<'_>) -> bool; 5] = [
        |one| one.what == What::Unknown,
        |one| one.is_summary(),
        |one| one.is_of_level,
        |one| one.is_of_failures(),
        |one| !one.is_of_clients(),
    ];
    let mut left_out = Vec::new();
    for is_worse in worse {
        if !found.iter().all(is_worse) {
            left_out.extend(found.extract_if(.., |one| is_worse(one)));
        }
    }
    // List first the histograms that were dropped last, because they came closest to being used.
    reading.left_out.extend(left_out.iter().rev().map(|one| distinguished(one, &found)));
    let is_cassandra =
        found.iter().any(|one| has_word(one.metric, &["cassandra", "scylla", "mcac"]));
    let mut groups: BTreeMap<What, Vec<Found<'_>>> = BTreeMap::new();
    for one in found {
        groups.entry(one.what).or_default().push(one);
    }
    let mut series = Vec::new();
    for (what, group) in groups {
        // Two metrics of the same kind may count the same operations at different points, so they cannot be summed.
        if group.iter().any(|candidate| candidate.metric != group[0].metric) {
            return Err(selection::choose(group.iter().map(|candidate| candidate.metric)));
        }
        let Some(raw) = distribution(&group, 1.0, is_counted)? else { continue };
        let Found { metric, histogram, .. } = group[0];
        let stated = histogram.unit.or_else(|| Unit::in_name(metric));
        let unit = match stated {
            None if metric.starts_with("scylla_") => options.unit_or(Unit::Microseconds, None)?,
            // A suffix such as `us` may be a region, so the user's unit takes precedence.
            Some(unit) if words(metric).last() == Some(unit.symbol()) => {
                options.unit_or(unit, None)?
            }
            stated => options.unit(stated, Some(&raw))?,
        };
        reading.unit(
            unit,
            if stated.is_some() { UnitSource::Metric } else { UnitSource::Format },
            options,
        );
        if !group[0].is_summary() {
            reading.summed.extend(differing_labels(&group));
        }
        let name = if metric.is_empty() { file } else { metric };
        let distribution = distribution(&group, unit.ms(), is_counted)?;
        series.extend(distribution.map(|distribution| Series {
            name: name.to_owned(),
            what,
            distribution,
        }));
    }
    reading.summed = selection::distinct(reading.summed.iter().map(String::as_str));
    let format = format!("{}, {count}", Format::Prometheus.name());
    Ok(Latencies { is_cassandra, ..reading.measured(&format, file, series, options)? })
}

/// Lists the labels whose values differ within a group of histograms.
fn differing_labels(group: &[Found<'_>]) -> Vec<String> {
    let mut counts: BTreeMap<&(String, String), usize> = BTreeMap::new();
    for label in group.iter().flat_map(|one| one.labels) {
        *counts.entry(label).or_default() += 1;
    }
    let differing = counts.iter().filter(|(_, count)| **count < group.len());
    selection::distinct(differing.map(|((label, _), _)| &**label))
}

/// Names a histogram that is left out: by its metric, or by its distinguishing labels if that metric is also used.
fn distinguished(left_out: &Found<'_>, used: &[Found<'_>]) -> String {
    let Some(near) = used.iter().find(|one| one.metric == left_out.metric) else {
        return left_out.metric.to_owned();
    };
    let is_significant = |(label, value): &&(String, String)| {
        label == GROUP || OPERATIONS.contains(&&**label) || columns::is_failure(label, value)
    };
    let own =
        left_out.labels.iter().filter(is_significant).filter(|label| !near.labels.contains(label));
    full("", &own.cloned().collect::<Vec<_>>())
}

/// Sums a group of histograms of one metric. Summaries cannot be summed, so at most one summary may have data.
fn distribution(
    group: &[Found<'_>],
    unit_ms: f64,
    is_counted: bool,
) -> Result<Option<Distribution>, Unread> {
    let (mut buckets, mut summaries) = (Vec::new(), Vec::new());
    for found in group {
        let name = full(found.metric, found.labels);
        let more =
            found.histogram.buckets().map_err(|error| Unread::new(format!("{name}: {error}")))?;
        buckets.extend(more.into_iter().map(|bucket| Bucket {
            from_ms: bucket.from_ms * unit_ms,
            to_ms: bucket.to_ms * unit_ms,
            ..bucket
        }));
        let width =
            if has_word(found.metric, &["cassandra", "scylla"]) { CASSANDRA_WIDTH } else { 1.0 };
        let quantiles = Some(&found.histogram.quantiles).filter(|_| found.is_summary());
        let summary =
            quantiles.map_or(Ok(None), |quantiles| quantiles.distribution(&name, unit_ms, width));
        summaries
            .extend(summary.map_err(Unread::new)?.map(|distribution| (found.labels, distribution)));
    }
    if summaries.len() > 1 {
        // Quantiles cannot be added, so ask the user to choose. Name each summary by the labels that differ.
        let differs = differing_labels(group);
        let name = |labels: &Labels| {
            let labels = labels.iter().filter(|label| differs.contains(&label.0));
            labels
                .map(|(label, value)| format!("{label}=\"{value}\""))
                .collect::<Vec<_>>()
                .join(",")
        };
        let names: Vec<String> = summaries.iter().map(|summary| name(summary.0)).collect();
        return Err(selection::choose(names.iter().map(String::as_str)));
    }
    Ok(summaries.pop().map(|summary| summary.1).or_else(|| Distribution::new(buckets, is_counted)))
}

/// Returns the name of a histogram as `PromQL` writes it.
fn full(metric: &str, labels: &[(String, String)]) -> String {
    let labels: Vec<String> =
        labels.iter().map(|(label, value)| format!("{label}=\"{value}\"")).collect();
    if labels.is_empty() { metric.to_owned() } else { format!("{metric}{{{}}}", labels.join(",")) }
}

#[cfg(test)]
mod tests;
