//! Files in the forms in which people post them in issues and manuals. Their names and numbers are made up.

use crate::{json, refused};

fn arguments<'a>(path: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    [&["predict", "--latency", path, "--n", "1", "--trials", "20000"], more].concat()
}

fn path(name: &str) -> String {
    format!("{}/tests/files/{name}", env!("CARGO_MANIFEST_DIR"))
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn one_replica_is_as_fast_as_its_file_says() {
    for (name, more, p99_ms) in [
        ("indented-table.txt", &["--rtt", "1ms"][..], 3.0),
        ("two-stores.md", &["--tag", "1"], 4.0),
        ("manual.rst", &["--rtt", "1ms"], 2.0),
        ("jmx-names.prom", &["--unit", "us"], 3.0),
        ("table-summary.prom", &["--rtt", "1ms"], 3.0),
        ("alternator.prom", &[], 2.0),
        ("couchdb.prom", &["--tag", "request_time"], 30.0),
        ("get_latencies.csv", &["--unit", "us", "--tag", "line 3"], 5.0),
        ("read.hgrm", &["--unit", "ms"], 6.0),
    ] {
        let summary = json(&arguments(&path(name), &[more, &["--json"]].concat()));
        let results = summary.pointer("/splittings/0").unwrap_or(&summary);
        let high_ms = results["read_ms"][1]["high_ms"].as_f64().expect(name);
        assert!((high_ms / p99_ms - 1.0).abs() < 0.01, "{name}: {high_ms}");
    }
}

#[test]
fn the_error_for_an_unusable_file_says_what_to_do() {
    for (name, expected) in [
        ("idle-node.txt", "run nodetool under load"),
        ("two-stores.md", "it has proxy 1 and proxy 2: choose one of them as the tag: add --tag"),
        ("scylla-bench.txt", "-hdr-latency-file"),
        ("go-ycsb.txt", "YCSB's status or summary"),
        ("stress-2.txt", "-log hdrfile"),
        ("couchdb.prom", "couchdb_dbinfo_seconds and couchdb_request_time_seconds"),
        ("jmx-names.prom", "add --unit"),
        ("read.hgrm", "their median is 1.2: add --unit"),
    ] {
        let error = refused(&arguments(&path(name), &[]));
        assert!(error.contains(expected), "{name}: {error}");
    }
}
