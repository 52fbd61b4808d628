use serde_json::{Value, json};

use super::*;
use crate::latencies::{LatencyData, Setting};

fn series(latencies: Result<Latencies, LatencyFileError>) -> Vec<Series> {
    match latencies.expect("histograms").content {
        LatencyData::Measured(series) => series,
        LatencyData::Legs(_) => panic!("they were measured"),
    }
}

const SCYLLA: &str = r#"
# HELP scylla_storage_proxy_coordinator_read_latency The general read latency histogram
# TYPE scylla_storage_proxy_coordinator_read_latency histogram
scylla_storage_proxy_coordinator_read_latency_sum{shard="0"} 123
scylla_storage_proxy_coordinator_read_latency_bucket{shard="0",le="640.000000"} 100
scylla_storage_proxy_coordinator_read_latency_bucket{shard="0",le="768.000000"} 900
scylla_storage_proxy_coordinator_read_latency_bucket{shard="0",le="+Inf"} 1000
scylla_storage_proxy_coordinator_read_latency_bucket{shard="1",le="640.000000"} 980
scylla_storage_proxy_coordinator_read_latency_bucket{shard="1",le="768.000000"} 1000
scylla_storage_proxy_coordinator_read_latency_bucket{shard="1",le="+Inf"} 1000
scylla_storage_proxy_coordinator_write_latency_bucket{shard="0",le="640"} 5 1700000000000
scylla_storage_proxy_coordinator_write_latency_bucket{shard="0",le="+Inf"} 5 # {trace="a"} 0.2
scylla_storage_proxy_coordinator_cas_read_latency_bucket{shard="0",le="+Inf"} 0
"#;

#[test]
fn the_shards_of_a_node_add_up() {
    let latencies = read_exposition("x", SCYLLA, &Options::default());
    let found = latencies
        .as_ref()
        .expect("histograms")
        .summary
        .replace("scylla_storage_proxy_coordinator_", "");
    assert_eq!(
        found,
        "Prometheus metrics, 4 histograms, microseconds (the default for this tool); reads: \
         read_latency; writes: write_latency; summed over all values of shard; left out: \
         cas_read_latency"
    );
    let series = series(latencies);
    assert_eq!([series[0].kind, series[1].kind], [SeriesKind::Read, SeriesKind::Write]);
    let reads = &series[0].distribution;
    assert_eq!(reads.quantile_bounds_ms(0.54), Some((0.0, 0.64)));
    assert_eq!(reads.quantile_bounds_ms(0.95), Some((0.64, 0.768)));
    assert_eq!(reads.quantile_bounds_ms(0.96), None, "it is above the last bound");

    let options = Options { tag: Some("1".to_owned()), ..Options::default() };
    let of_one = read_exposition("x", SCYLLA, &options).expect("histograms");
    assert!(
        of_one.summary.starts_with("Prometheus metrics, 1 histogram,")
            && !of_one.summary.contains("summed")
    );
}

#[test]
fn an_answer_of_the_api_has_classic_or_native_buckets() {
    let result = |le: &str, count: &str| {
        let metric = json!({"__name__": "get_seconds_bucket", "dc": "a", "le": le});
        json!({"metric": metric, "value": [1, count]})
    };
    let native = json!({
        "metric": {"__name__": "put_seconds"},
        "histogram": [1, {"count": "1000", "sum": "9", "buckets": [
            [3, "-0.001", "0.001", "400"], [0, "0.001", "0.002", "600"],
        ]}],
    });
    let results = json!([result("0.01", "600"), result("+Inf", "1000"), native]);
    let answer = json!({"status": "success", "data": {"resultType": "vector", "result": results}});
    assert!(is_response(&answer) && is_response(&results));
    let series = series(read_api("x", &answer, &Options::default()));
    assert_eq!([series[0].kind, series[1].kind], [SeriesKind::Read, SeriesKind::Write]);
    assert_eq!(series[0].distribution.quantile_bounds_ms(0.6), Some((0.0, 10.0)));
    assert_eq!(series[1].distribution.quantile_bounds_ms(0.4), Some((0.0, 1.0)));
    assert_eq!(series[1].distribution.quantile_bounds_ms(0.999), Some((1.0, 2.0)));
}

#[test]
fn rates_have_no_number_of_operations() {
    let result =
        |le: &str, rate: &str| json!({"metric": {"le": le}, "values": [[1, "9"], [2, rate]]});
    let results = json!([result("0.01", "0.25"), result("+Inf", "0.25")]);
    let error = read_api("x", &results, &Options::default()).expect_err("it has no unit");
    assert_eq!(error.setting, Some(Setting::Unit), "{error}");
    let options = Options { unit: Some(Unit::Seconds), ..Options::default() };
    let series = series(read_api("read.json", &results, &options));
    assert_eq!((series[0].kind, series[0].distribution.count()), (SeriesKind::Read, None));
    assert_eq!(series[0].distribution.quantile_bounds_ms(0.999), Some((0.0, 10.0)));
}

#[test]
fn rounding_errors_of_rates_are_no_fault() {
    let result = |(le, rate): (&str, &str)| json!({"metric": {"le": le}, "value": [1, rate]});
    let results = json!(
        [("1", "0.30000000000000004"), ("2", "0.3"), ("+Inf", "0.30000000000000004")].map(result)
    );
    let options = Options { unit: Some(Unit::Milliseconds), ..Options::default() };
    assert_eq!(
        series(read_api("x", &results, &options))[0].distribution.quantile_bounds_ms(0.999),
        Some((0.0, 1.0))
    );
}

#[test]
fn quantiles_are_read_as_exporters_write_them() {
    let options = Options { unit: Some(Unit::Milliseconds), ..Options::default() };
    for form in [
        "kv_latency{op=\"read\",quantile=\"0.Q\"} T",
        "  kv_read_latency_Qthpercentile T 1700000000000",
        "stats{dc=\"a\",name=\"kv:read:latency:Qthpercentile\",} T\nstats{name=\"kv:read-one:latency:Qthpercentile\"} 7",
    ] {
        let lines = [("50", "1.5"), ("99", "9")]
            .map(|(share, time)| form.replace('Q', share).replace('T', time));
        let series = series(read_exposition("x", &lines.join("\n"), &options));
        let reads = &series[0].distribution;
        assert_eq!((series.len(), series[0].kind), (1, SeriesKind::Read), "{form}");
        assert_eq!(
            [reads.quantile_bounds_ms(0.99), reads.quantile_bounds_ms(0.999)],
            [Some((9.0, 9.0)), None],
            "{form}"
        );
    }
}

#[test]
fn the_quantiles_of_one_of_several_nodes_can_be_chosen() {
    let lines = [("a", 0.5, 1), ("a", 0.9, 2), ("b", 0.5, 3), ("b", 0.9, 4)];
    let text = lines
        .map(|(node, share, ms)| {
            format!("get_ms{{node=\"{node}\",job=\"kv\",quantile=\"{share}\"}} {ms}\n")
        })
        .concat();
    let error = read_exposition("x", &text, &Options::default()).expect_err("two nodes");
    assert_eq!(error.choices, ["node=\"a\"", "node=\"b\""]);
    let options = Options { tag: error.choices.last().cloned(), ..Options::default() };
    assert_eq!(
        series(read_exposition("x", &text, &options))[0].distribution.quantile_bounds_ms(0.9),
        Some((4.0, 4.0))
    );
}

#[test]
fn malformed_input_is_refused_with_its_location() {
    let read = |text: &str| {
        let error = read_exposition("x", text, &Options::default()).expect_err("an odd form");
        error.to_string()
    };
    for (text, expected) in [
        ("# TYPE a gauge\na 1\n", "it contains no histogram"),
        ("a_ms_bucket{le=\"1\"} 1\n", "a_ms: the bucket le=\"+Inf\" is missing"),
        ("a_ms_bucket{le=\"1\"} 1\na_ms_bucket{le=\"+In", "line 2: this is not a bucket"),
        ("a_ms_bucket{le=\"1\"} 3\na_ms_bucket{le=\"+Inf\"} 2", "le=\"inf\" has a lower count"),
        ("a_ms_bucket{le=\"+Inf\"} 2\na_ms_bucket{le=\"+Inf\"} 3", "le=\"inf\" appears twice"),
        ("get_ms_bucket{le=\"+Inf\"} 2\nread_s_bucket{le=\"+Inf\"} 3", "get_ms and read_s: choose"),
        ("a_ms_bucket{le=\"+Inf\"} 0\n", "it contains no measurements"),
    ] {
        let error = read(text);
        assert!(error.contains(expected), "{error:?} does not say {expected:?}");
    }
    let answer =
        |json: Value| read_api("x", &json, &Options::default()).expect_err("odd").to_string();
    let error = answer(json!({"status": "error", "error": "parse error"}));
    assert_eq!(error, "Prometheus answered with an error: parse error");
    let error = answer(json!({"status": "success", "data": {"result": []}}));
    assert!(error.starts_with("Prometheus found nothing"), "{error}");
    let error = answer(json!([{"metric": {"__name__": "up"}, "value": [1, "1"]}]));
    assert!(error.starts_with("data.result[0] is not a bucket"), "{error}");
}
