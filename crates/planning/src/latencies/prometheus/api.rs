//! Responses of Prometheus's HTTP API to a query for histograms.
//!
//! ```text
//! {"status": "success", "data": {"resultType": "vector", "result": [
//!   {"metric": {"__name__": "latency_seconds_bucket", "le": "0.01"}, "value": [1700000000, "12"]},
//!   {"metric": {"__name__": "latency_seconds"}, "histogram": [1700000000, {"buckets": [[0, "0.01", "0.02", "12"]]}]}
//! ]}}
//! ```

use ringside_language::text;
use serde_json::Value;

use super::{
    Histogram, Histograms, Latencies, LatencyFileError, Options, ParseReport,
    latencies_from_histograms, take_quantile,
};
use crate::latencies::Bucket;
use crate::latencies::problem::LatencyProblem;

/// Whether a JSON value is an API response, its `data` object, or its list of results.
pub(in crate::latencies) fn is_response(json: &Value) -> bool {
    json.get("status").is_some() || results(json).is_some_and(|results| !results.is_empty())
}

fn results(json: &Value) -> Option<&Vec<Value>> {
    let data = json.get("data").unwrap_or(json);
    let results = data.get("result").unwrap_or(data).as_array()?;
    results.iter().all(|result| result.get("metric").is_some()).then_some(results)
}

/// Reads all histograms in a response. For a range query, rates are summed over all steps, while counters and quantiles
/// are taken from the last step.
pub(in crate::latencies) fn read(
    file: &str,
    json: &Value,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    if let Some(answer) = json["error"].as_str() {
        return Err(LatencyProblem::QueryFailed { error_message: answer.to_owned() }.into());
    }
    let Some(results) = results(json).filter(|results| !results.is_empty()) else {
        return Err(LatencyProblem::EmptyQueryResult.into());
    };
    let mut histograms = Histograms::new();
    let mut has_counts = true;
    let mut has_steps = false;
    let mut uses_only_last_step = false;
    for (index, result) in results.iter().enumerate() {
        let mut labels = labels(&result["metric"]);
        let mut take_label = |name: &str| {
            let index = labels.iter().position(|(label, _)| label == name)?;
            Some(labels.remove(index).1)
        };
        // The result of a function has no name. It is a rate, or a sum of rates.
        let metric = take_label("__name__");
        // The name of a recording rule has a colon, and ends with its operations.
        let is_rate = metric.as_ref().is_none_or(|name| {
            name.rsplit_once(':').is_some_and(|(_, last)| last.contains("rate"))
        });
        has_counts &= !is_rate;
        let all_samples = samples(result);
        let last_sample = &all_samples[all_samples.len().saturating_sub(1)..];
        has_steps |= all_samples.len() > 1;
        let bound = take_label("le");
        let metric = metric.unwrap_or_default();
        if bound.is_none()
            && let Some((summary, share)) = take_quantile(&metric, &mut labels)
        {
            uses_only_last_step = true;
            let time = last_sample.first().copied().and_then(number);
            histograms
                .entry((summary, labels))
                .or_default()
                .quantiles
                .0
                .extend(time.map(|time| (share, time)));
            continue;
        }
        let metric = metric.trim_suffix("_bucket").to_owned();
        let histogram = histograms.entry((metric, labels)).or_default();
        uses_only_last_step |= !is_rate;
        let used_samples = if is_rate { &all_samples } else { last_sample };
        add(histogram, bound.as_deref(), used_samples)
            .ok_or(LatencyProblem::ResultWithoutBuckets { index })?;
    }
    let mut parse_report = ParseReport::default();
    if has_steps && uses_only_last_step {
        parse_report.left_out.push(text!("all but the last step of the range").to_owned());
    } else if has_steps {
        parse_report.summed_labels.push(text!("the range’s time steps").to_owned());
    }
    latencies_from_histograms(file, &histograms, has_counts, parse_report, options)
}

fn labels(metric: &Value) -> Vec<(String, String)> {
    let labels = metric.as_object().into_iter().flatten();
    labels
        .map(|(label, value)| (label.clone(), value.as_str().unwrap_or_default().to_owned()))
        .collect()
}

/// Adds the samples of a result to its histogram. Returns `None` if they are not histogram samples.
fn add(histogram: &mut Histogram, bound: Option<&str>, samples: &[&Value]) -> Option<()> {
    if samples.first()?.is_object() {
        for sample in samples {
            // A step without operations has no buckets.
            for bucket in sample["buckets"].as_array().into_iter().flatten() {
                let [from_ms, to_ms, weight] = [1, 2, 3].map(|at| number(&bucket[at]));
                // The zero bucket extends below zero.
                histogram.native.push(Bucket {
                    from_ms: from_ms?.max(0.0),
                    to_ms: to_ms?.max(0.0),
                    weight: weight?,
                });
            }
        }
        return Some(());
    }
    let count = |sample: &&Value| number(sample).filter(|count| count.is_finite() && *count >= 0.0);
    let sum = samples.iter().map(count).sum::<Option<f64>>()?;
    histogram.classic.push((number(&Value::from(bound?))?, sum));
    Some(())
}

/// Lists the values of a result: one for an instant, and one for each step of a range.
fn samples(result: &Value) -> Vec<&Value> {
    let instant = result.get("histogram").or_else(|| result.get("value"));
    let range = result.get("histograms").or_else(|| result.get("values")).and_then(Value::as_array);
    instant
        .into_iter()
        .chain(range.into_iter().flatten())
        .filter_map(|sample| sample.get(1))
        .collect()
}

/// Parses a number, which the API writes as a string.
fn number(json: &Value) -> Option<f64> {
    json.as_str()?.parse::<f64>().ok().filter(|number| !number.is_nan())
}
