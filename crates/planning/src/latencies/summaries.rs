//! Recognises summaries that have too little detail for a prediction, and says what to use instead.

use ringside_language::{Label, label};

use super::problem::LatencyProblem;
use super::sheet;

/// The words of the line with which the results of wrk and wrk2 begin.
const WRK_HEADER: &[&str] = &["Thread Stats", "Stdev"];

/// The line patterns and the error message for each kind of summary. A line matches a pattern if it contains all of the
/// pattern's substrings.
const KNOWN_SUMMARIES: [(&[&[&str]], Label); 11] = [
    (
        &[
            &["[OVERALL]", "RunTime"],
            &["[", "]", "AverageLatency("],
            &["Takes(s):", "Avg(us):"],
            &[" operations;", "current ops/sec"],
        ],
        label!(
            "this is YCSB's status or summary, which has too few percentiles: run it with -p \
             measurementtype=hdrhistogram -p hdrhistogram.fileoutput=true, and use READ.hdr and \
             UPDATE.hdr"
        ),
    ),
    (
        &[&["atency 99th percentile"], &["total ops", "op/s", ".99"]],
        label!(
            "these are cassandra-stress results, rounded to tenths of a millisecond: run it with \
             -log hdrfile=stress.hdr, and use that file"
        ),
    ),
    (
        &[&["ops/s", "rows/s", "99.9th"], &["c-o fixed latency"], &["raw latency :"]],
        label!(
            "these are scylla-bench results: run it with -hdr-latency-file bench.hdr, and use that file"
        ),
    ),
    (
        &[WRK_HEADER],
        label!(
            "this is wrk or wrk2 output: run it with --latency, and keep only the lines of its latency distribution"
        ),
    ),
    (
        &[&["Latencies", "[", "mean, 50"]],
        label!(
            "this is a vegeta report: copy its percentiles into a table with the header percentile,read ms,write ms"
        ),
    ),
    (
        &[&["metric_name,timestamp,metric_value"], &["http_req_duration", "avg="]],
        label!(
            "this is k6 output: copy the http_req_duration rows from its CSV into a table with the \
             header operation,latency_ms"
        ),
    ),
    (
        &[&["SUMMARY STATS"], &["CYCLE LATENCY"], &["RESPONSE TIMES", "ms"]],
        label!(
            "this is a latte report: copy its percentiles into a table with the header percentile,read ms,write ms"
        ),
    ),
    (
        &[&["type=TIMER", "name="]],
        label!(
            "these are NoSQLBench timers: run it with --log-histograms nb.hlog, and use that file"
        ),
    ),
    (
        &[&["node_get_fsm_time_"], &["node_put_fsm_time_"]],
        label!(
            "these are Riak's statistics for the last minute: use a benchmark log, or copy \
             node_get_fsm_time and node_put_fsm_time (50, 95, 99, 100) into a table with the header \
             percentile,read us,write us"
        ),
    ),
    (
        &[&["Local read latency:"], &["Read Latency:", "ms"]],
        label!(
            "this is from nodetool tablestats, which has only means: use the output of nodetool proxyhistograms"
        ),
    ),
    (
        &[&["Offset", "Read Latency"], &["Read Latency (microseconds)"]],
        label!(
            "this is from a nodetool before Cassandra 2.1: copy its percentiles into a table with \
             the header percentile,read us,write us"
        ),
    ),
];

/// If the lines are a known summary, returns a problem that says which file to use instead.
pub(super) fn detect(lines: &[&str]) -> Option<LatencyProblem> {
    // A valid table's header or comments may contain the same words.
    let is_header_or_comment =
        |line: &str| sheet::is_comment(line) || line.to_lowercase().starts_with("percentile");
    let matches_pattern = |line: &str, parts: &[&str]| {
        parts.iter().all(|part| line.contains(part)) && !is_header_or_comment(line)
    };
    let has = |parts: &&[&str]| lines.iter().any(|line| matches_pattern(line, parts));
    if has(&WRK_HEADER) && has(&["Latency Distribution"].as_slice()) {
        return Some(LatencyProblem::ToolSummary(label!(
            "this is the whole output of wrk or wrk2: keep only the lines of its latency distribution"
        )));
    }
    let (_, message) = KNOWN_SUMMARIES.iter().find(|(patterns, _)| patterns.iter().any(has))?;
    Some(LatencyProblem::ToolSummary(*message))
}
