//! `ringside advise`.

use serde_json::Value;

use crate::{Scratch, json, refused, ringside};

const FEW: [&str; 5] = ["advise", "--trials", "4000", "--n", "2..3"];

fn text(arguments: &[&str]) -> (Option<i32>, String) {
    let output = ringside(&[&FEW[..], arguments].concat());
    (output.status.code(), String::from_utf8(output.stdout).expect("text"))
}

#[test]
fn the_choices_are_printed_best_first() {
    let slo = ["--latency", "lnkd-ssd", "--slo", "stale <= 0.1%, read p99 <= 2ms"];
    let summary = json(&[&FEW[..], &slo, &["--json"]].concat());
    let rows = summary["rows"].as_array().expect("rows");
    assert_eq!((rows.len(), &summary["latency"]), (13, &Value::from(vec!["LNKD-SSD"])));
    let first = &rows[0];
    let last = &rows[12];
    assert_eq!((&first["meets"], &last["meets"]), (&Value::from(true), &Value::from(false)));
    assert_eq!(first["n"], 2);
    let (status, table) = text(&slo);
    assert_eq!(status, Some(0));
    let recommendation = format!("Recommended: N = 2, R = {}, W = {}\n", first["r"], first["w"]);
    assert!(table.starts_with(&recommendation), "{table}");
    assert!(table.lines().all(|line| !line.starts_with(' ') || line.len() <= 80), "{table}");
    for expected in [
        "can lose an acknowledged write",
        "Not modelled: extra load",
        "\n2 1 2  writes fail with 1 node down",
    ] {
        assert!(table.contains(expected), "{table}");
    }
    let (_, csv) = text(&[&slo[..], &["--csv"]].concat());
    assert_eq!(csv.lines().count(), 14);
    let (_, link) = text(&[&slo[..], &["--link"]].concat());
    let run = json(&["run", "--json", "--until", "1s", link.trim()]);
    assert_eq!(run["title"], format!("N = 2, R = {}, W = {}", first["r"], first["w"]));
}

#[test]
fn it_fails_if_no_choice_meets_the_slo() {
    let impossible = ["--latency", "WAN", "--slo", "99% fresh after 0s, write p50 <= 10ms"];
    let (status, table) = text(&impossible);
    assert_eq!(status, Some(1));
    assert!(table.contains("It misses the SLO: "), "{table}");
    assert!(table.starts_with("No choice meets the SLO. Closest: N = "), "{table}");
    assert!(table.contains("read p99 ") && table.contains("write p50 "), "{table}");
    let error = refused(&[&FEW[..], &impossible, &["--link"]].concat());
    assert!(error.contains("no choice meets the SLO"), "{error}");
}

#[test]
fn the_slo_can_come_from_a_scenario() {
    let summary = json(&[&FEW[..], &["--latency", "pbs", "--slo", "pbs", "--json"]].concat());
    assert_eq!(summary["objective"], "95% fresh after 500ms, stale <= 0.1%, replicas >= 2");
}

#[test]
fn impossible_options_are_named() {
    let table = Scratch::new("advise.csv", "w,a,r,s\n1,2,3,x\n");
    for (arguments, expected) in [
        (&["--latency", "YMMR", "--slo", "fast"][..], "--slo: \"fast\": each part must look like"),
        (&["--latency", "YMMR", "--nodes", "2"], "--n: n is 3, but there are only 2 nodes"),
        (&["--latency", "YMMR", "--write-every", "0s"], "--write-every: 0s is out of bounds"),
        (&["--latency", "YMMR", "--write-every", "-1s"], "is negative"),
        (&["--latency", table.name()], "--latency"),
    ] {
        let error = refused(&[&FEW[..], arguments].concat());
        assert!(error.contains(expected), "{error:?} does not say {expected:?}");
    }
}
