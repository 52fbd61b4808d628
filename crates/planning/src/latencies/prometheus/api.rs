//! Answers of Prometheus's HTTP API to a query for histograms.
//!
//! ```text
//! {"status": "success", "data": {"resultType": "vector", "result": [
//!   {"metric": {"__name__": "latency_seconds_bucket", "le": "0.01"}, "value": [1700000000, "12"]},
//!   {"metric": {"__name__": "latency_seconds"}, "histogram": [1700000000, {"buckets": [[0, "0.01", "0.02", "12"]]}]}
//! ]}}
//! ```

use ringside_language::text;
use serde_json::Value;

use super::{Histogram, Histograms, Latencies, Options, Unread, latencies, take_quantile};
use crate::latencies::Bucket;

/// Whether a JSON value is such an answer, its data, or the list of its results.
pub(in crate::latencies) fn is_answer(json: &Value) -> bool {
    json.get("status").is_some() || results(json).is_some_and(|it| !it.is_empty())
}

fn results(json: &Value) -> Option<&Vec<Value>> {
    let data = json.get("data").unwrap_or(json);
    let results = data.get("result").unwrap_or(data).as_array()?;
    results.iter().all(|it| it.get("metric").is_some()).then_some(results)
}

/// Reads all histograms of an answer. Of a range of times, the last one counts.
pub(in crate::latencies) fn read(
    file: &str,
    json: &Value,
    options: &Options,
) -> Result<Latencies, Unread> {
    if let Some(error) = json["error"].as_str() {
        return Err(Unread::new(text!("Prometheus answered with an error: {error}")));
    }
    let Some(results) = results(json).filter(|results| !results.is_empty()) else {
        let error =
            text!("Prometheus found nothing: query for buckets, such as latency_seconds_bucket");
        return Err(Unread::new(error.to_owned()));
    };
    let (mut histograms, mut is_counted) = (Histograms::new(), true);
    for (number, result) in results.iter().enumerate() {
        let mut labels = labels(&result["metric"]);
        let mut label = |name: &str| {
            let at = labels.iter().position(|(label, _)| label == name)?;
            Some(labels.remove(at).1)
        };
        // The result of a function has no name. It is a rate, or a sum of rates.
        let metric = label("__name__");
        is_counted &= metric.is_some();
        let bound = label("le");
        let metric = metric.unwrap_or_default();
        if bound.is_none()
            && let Some((summary, share)) = take_quantile(&metric, &mut labels)
        {
            let time = latest(result, "value", "values").as_ref().and_then(self::number);
            histograms
                .entry((summary, labels))
                .or_default()
                .quantiles
                .0
                .extend(time.map(|it| (share, it)));
            continue;
        }
        let metric = metric.strip_suffix("_bucket").unwrap_or(&metric).to_owned();
        let histogram = histograms.entry((metric, labels)).or_default();
        add(histogram, bound.as_deref(), result).ok_or_else(|| {
            Unread::new(text!(
                "data.result[{number}] is neither a bucket, with a label le and a value, nor a native histogram: query for the buckets themselves, without histogram_quantile"
            ))
        })?;
    }
    latencies(file, &histograms, is_counted, options)
}

fn labels(metric: &Value) -> Vec<(String, String)> {
    let labels = metric.as_object().into_iter().flatten();
    labels
        .map(|(label, value)| (label.clone(), value.as_str().unwrap_or_default().to_owned()))
        .collect()
}

/// Adds a result to its histogram, or returns `None` if it is no part of one.
fn add(histogram: &mut Histogram, bound: Option<&str>, result: &Value) -> Option<()> {
    if let Some(native) = latest(result, "histogram", "histograms") {
        for bucket in native.get("buckets")?.as_array()? {
            let [from_ms, to_ms, weight] = [1, 2, 3].map(|at| number(&bucket[at]));
            // The bucket of zero reaches below it.
            let (from_ms, to_ms) = (from_ms?.max(0.0), to_ms?.max(0.0));
            histogram.native.push(Bucket { from_ms, to_ms, weight: weight? });
        }
        return Some(());
    }
    let count =
        number(&latest(result, "value", "values")?).filter(|it| it.is_finite() && *it >= 0.0)?;
    histogram.classic.push((number(&Value::from(bound?))?, count));
    Some(())
}

/// Returns the value of a result at one time, or its last one.
fn latest(result: &Value, one: &str, all: &str) -> Option<Value> {
    let sample = result.get(one).or_else(|| result.get(all)?.as_array()?.last())?;
    sample.get(1).cloned()
}

/// Reads a number, which the API writes as a text.
fn number(json: &Value) -> Option<f64> {
    json.as_str()?.parse::<f64>().ok().filter(|number| !number.is_nan())
}
