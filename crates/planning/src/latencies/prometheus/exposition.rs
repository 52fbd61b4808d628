//! The text format of Prometheus, as a node shows it at `/metrics`.
//!
//! ```text
//! # TYPE request_duration_seconds histogram
//! request_duration_seconds_bucket{op="read",le="0.005"} 24054
//! request_duration_seconds_bucket{op="read",le="+Inf"} 144320
//! request_latency_seconds{op="write",quantile="0.99"} 0.0028
//! ```

use super::{
    Histograms, Labels, Latencies, LatencyFileError, Options, ParseReport, Unit,
    latencies_from_histograms, take_quantile,
};
use crate::latencies::problem::LatencyProblem;

/// The suffix of a bucket's metric name.
const BUCKET_SUFFIX: &str = "_bucket";

/// Whether a line is one of this format.
pub(in crate::latencies) fn is_exposition_line(line: &str) -> bool {
    let is_sample =
        ["_bucket{", "quantile=\"", "thpercentile"].iter().any(|marker| line.contains(marker));
    line.starts_with("# TYPE ") || line.starts_with("# HELP ") || is_sample
}

/// Reads all histograms and quantiles of a text.
pub(in crate::latencies) fn read(
    file: &str,
    text: &str,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let mut histograms = Histograms::new();
    let mut units = std::collections::BTreeMap::new();
    for (number, line) in (1..).zip(text.lines().map(str::trim_start)) {
        if let Some((metric, unit)) =
            line.strip_prefix("# UNIT ").and_then(|rest| rest.split_once(' '))
        {
            units.insert(metric, Unit::find(unit.trim()));
        }
        let name = line.split(['{', ' ', '\t']).next().unwrap_or_default();
        let Some(metric) = name.strip_suffix(BUCKET_SUFFIX) else {
            if let Some((summary, quantile)) = quantile(name, &line[name.len()..]) {
                histograms.entry(summary).or_default().quantiles.0.push(quantile);
            }
            continue;
        };
        let bucket = labels(&line[name.len()..]).and_then(|(mut labels, rest)| {
            let index = labels.iter().position(|(label, _)| label == "le")?;
            let bound =
                labels.remove(index).1.parse::<f64>().ok().filter(|bound| !bound.is_nan())?;
            let count = rest.split_whitespace().next()?.parse::<f64>().ok()?;
            (count >= 0.0 && count.is_finite()).then_some((labels, (bound, count)))
        });
        let Some((labels, bucket)) = bucket else {
            return Err(LatencyProblem::NotABucket.at_line(number));
        };
        histograms.entry((metric.to_owned(), labels)).or_default().classic.push(bucket);
    }
    if histograms.is_empty() {
        return Err(LatencyProblem::NoHistogram.into());
    }
    for ((metric, _), histogram) in &mut histograms {
        histogram.unit = units.get(metric.as_str()).copied().flatten();
    }
    latencies_from_histograms(file, &histograms, true, ParseReport::default(), options)
}

/// Parses the part of a sample's line after the metric name. Returns the summary's name and labels, and the quantile's
/// share and time. Returns `None` if the sample is not a quantile.
fn quantile(metric: &str, rest: &str) -> Option<((String, Labels), (f64, f64))> {
    let (mut labels, rest) = labels(rest).unwrap_or((Vec::new(), rest));
    let (summary, share) = take_quantile(metric, &mut labels)?;
    Some(((summary, labels), (share, rest.split_whitespace().next()?.parse().ok()?)))
}

/// Reads labels in braces, and returns them with the rest of the line.
fn labels(text: &str) -> Option<(Labels, &str)> {
    let mut rest = text.trim_start().strip_prefix('{')?;
    let mut labels = Vec::new();
    loop {
        rest = rest.trim_start_matches([',', ' ']);
        if let Some(rest) = rest.strip_prefix('}') {
            return Some((labels, rest));
        }
        let (label, value) = rest.split_once("=\"")?;
        let mut text = String::new();
        let mut letters = value.chars();
        loop {
            match letters.next()? {
                '"' => break,
                '\\' => text.push(match letters.next()? {
                    'n' => '\n',
                    other => other,
                }),
                letter => text.push(letter),
            }
        }
        labels.push((label.trim().to_owned(), text));
        rest = letters.as_str();
    }
}
