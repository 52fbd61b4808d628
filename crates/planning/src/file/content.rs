//! Detects what kind of content a file has.

use ringside_lab::scenario::{is_json_object, read_json};

/// Substrings that identify a workload of YCSB or cassandra-stress.
const WORKLOAD_MARKERS: [&str; 6] =
    ["proportion", "recordcount", "CoreWorkload", "cassandra-stress", "queries:", "columnspec:"];
/// Substrings that identify the output of those tools, which may begin with the workload's settings.
const MEASUREMENT_MARKERS: [&str; 6] =
    [",HIST", "_bucket{", "latency raw data", "[OVERALL]", "Percentile", "th percentile"];
/// JSON fields that identify latencies: the legs of a model, a Prometheus response, or Riak's statistics.
const LATENCY_FIELDS: [&str; 6] = ["w", "legs", "status", "data", "result", "node_gets"];

/// The kind of a file's content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    /// A scenario, or JSON that matches no other kind.
    Scenario,
    /// A lesson.
    Lesson,
    /// A workload of YCSB or cassandra-stress.
    Workload,
    /// Latencies in any format, or text that matches no other kind.
    Latencies,
}

impl FileKind {
    /// Recognises the content of a decoded text.
    pub fn detect(text: &str) -> Self {
        let text = text.trim_start();
        if text.is_empty() {
            return Self::Scenario;
        }
        if !is_json_object(text) {
            let has = |markers: &[&str]| markers.iter().any(|marker| text.contains(marker));
            let is_workload = has(&WORKLOAD_MARKERS) && !has(&MEASUREMENT_MARKERS);
            return if is_workload { Self::Workload } else { Self::Latencies };
        }
        let Ok(value) = read_json(text) else { return Self::Scenario };
        let has = |names: &[&str]| names.iter().any(|name| value.get(name).is_some());
        match () {
            () if has(&["runs", "challenge"]) => Self::Lesson,
            () if has(&LATENCY_FIELDS) => Self::Latencies,
            () => Self::Scenario,
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::BUILT_IN;

    use super::*;

    #[test]
    fn the_content_of_a_file_decides_what_it_is() {
        for (text, content) in [
            (BUILT_IN[0].json(), FileKind::Scenario),
            ("{\"format\": 2,\n oops", FileKind::Scenario),
            ("", FileKind::Scenario),
            ("{\"runs\": []}", FileKind::Lesson),
            ("{\"challenge\": {}}", FileKind::Lesson),
            ("{\"status\": \"success\"}", FileKind::Latencies),
            ("{\"legs\": {\"w\": {}}}", FileKind::Latencies),
            ("{\"node_gets\": 5}", FileKind::Latencies),
            ("$ cassandra-stress write\nLatency 99th percentile : 1 ms", FileKind::Latencies),
            ("[{\"metric\": {}}]", FileKind::Latencies),
            ("#[StartTime: 1.0 (seconds since epoch)]", FileKind::Latencies),
            ("w,ars\n1,2", FileKind::Latencies),
            (
                "-p readproportion=1\nREAD latency raw data: op, timestamp(ms), latency(us)",
                FileKind::Latencies,
            ),
            ("# YCSB\nrecordcount=1000\nreadproportion=0.5\n", FileKind::Workload),
            (
                "# cassandra-stress user profile=a.yaml 'ops(insert=1)'\nkeyspace: a\n",
                FileKind::Workload,
            ),
        ] {
            assert_eq!(FileKind::detect(text), content, "{text}");
        }
    }
}
