//! `ringside report`, `ringside completions` and `ringside man`.

use ringside_lab::Duration;
use ringside_lab::format::{measured_duration, percent, thousands};
use serde_json::Value;

use crate::{Scratch, json, refused, ringside};

/// The settings of the reported run: one with stale reads, alerts and coordinators that are replicas.
const RUN: [&str; 7] =
    ["healthy", "--set", "cluster.r=1", "--set", "cluster.w=1", "--set", "load.rate=200"];

fn text(arguments: &[&str]) -> String {
    let output = ringside(arguments);
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("text")
}

/// Returns the cells of the first row of this name, without the name.
fn row<'a>(report: &'a str, name: &str) -> Vec<&'a str> {
    let start = format!("| {name} | ");
    let row = report.lines().find_map(|line| line.strip_prefix(&start));
    row.unwrap_or_else(|| panic!("{name} in {report}"))
        .trim_end_matches(" |")
        .split(" | ")
        .collect()
}

fn number(value: &Value, pointer: &str) -> f64 {
    value.pointer(pointer).and_then(Value::as_f64).unwrap_or_else(|| panic!("{pointer} in {value}"))
}

fn count(value: &Value, pointer: &str) -> String {
    thousands(number(value, pointer) as u64)
}

fn ms(value: &Value, pointer: &str) -> String {
    measured_duration(Duration::from_us((number(value, pointer) * 1e3).round() as u64))
}

#[test]
fn a_report_has_the_numbers_of_the_other_commands() {
    let report = text(&[&["report"], &RUN[..]].concat());
    let run = json(&[&["run", "--json"], &RUN[..]].concat());
    assert!(report.contains(run["digest"].as_str().expect("a digest")));
    for (name, pointer) in [
        ("staleness age, p95", "/staleness/age_ms/p95"),
        ("staleness age, max", "/staleness/age_ms/max"),
        ("converged writes took, p99.9", "/convergence_ms/p99.9"),
    ] {
        assert_eq!(row(&report, name), [ms(&run, pointer)], "{name}");
    }
    for (name, pointer) in [
        ("reads that went back in time", "/sessions/monotonic_reads"),
        ("stale replicas, max", "/debt/most"),
    ] {
        assert_eq!(row(&report, name), [count(&run, pointer)], "{name}");
    }
    let stale = count(&run, "/staleness/stale");
    let rate = percent(number(&run, "/staleness/stale_rate"));
    assert!(row(&report, "stale reads")[0].starts_with(&format!("{stale}: {rate} (")));
    assert_ne!(stale, "0", "a run without stale reads would show little");
    assert_eq!(row(&report, "reads")[0], format!("{}, and 0 failed", count(&run, "/reads/ok")));
    let slo_target = &run["slo"]["full"]["objectives"][1];
    assert_eq!(slo_target["objective"]["indicator"], "stale_read_rate");
    assert_eq!(row(&report, "stale-read rate")[3], slo_target["state"], "{slo_target}");
    for invariant in json(&[&["invariants", "--json"], &RUN[..]].concat()).as_array().expect("rows")
    {
        // Bars are escaped in a table.
        let verdict =
            row(&report, invariant["name"].as_str().expect("a name"))[0].replace('\\', "");
        let why = invariant["why"].as_str().unwrap_or_default();
        assert!(verdict.contains(why), "{why} in {verdict}");
        assert_eq!(verdict.contains("Guaranteed"), invariant["promised"] == true, "{verdict}");
    }
}

#[test]
fn a_report_has_the_prediction_of_predict() {
    let report = text(&[&["report", "--until", "5s"], &RUN[..]].concat());
    let predict = ["predict", "--latency", "healthy", "--coordinator", "replica", "--t", "0"];
    let prediction = json(&[&predict[..], &["--trials", "200000", "--json"]].concat());
    let at_once = ["value", "low", "high"]
        .map(|part| percent(number(&prediction, &format!("/p_consistent/0/{part}"))));
    let [value, low, high] = at_once;
    assert_eq!(row(&report, "fresh right after a write")[0], format!("{value} ({low} to {high})"));
    for (name, pointer) in [
        ("99.9% are fresh after", "/t_visibility_ms/1"),
        ("99% of the reads take at most", "/read_ms/1"),
        ("half of the writes take at most", "/write_ms/0"),
    ] {
        let [value, low, high] = ["value_ms", "low_ms", "high_ms"]
            .map(|part| ms(&prediction, &format!("{pointer}/{part}")));
        assert_eq!(row(&report, name)[0], format!("{value} ({low} to {high})"), "{name}");
    }
}

#[test]
fn two_runs_are_compared_and_their_links_repeat_them() {
    let twins = ["report", "latency-alone", "--twin", "cluster.r=2", "--until", "5s"];
    let report = text(&twins);
    assert_eq!(row(&report, "cluster.r"), ["1", "2"]);
    assert!(
        report.contains("The runs have the same seed.") && report.contains("different answers")
    );
    let links: Vec<&str> =
        report.lines().filter_map(|line| line.strip_prefix("ringside run \"")).collect();
    assert_eq!(links.len(), 2);
    let links = links.iter().map(|link| link.trim_end_matches('"'));
    for link in links.clone() {
        let run = json(&["run", link, "--json"]);
        assert!(report.contains(run["digest"].as_str().expect("a digest")));
    }
    // Links name the same two runs.
    let named: Vec<&str> = std::iter::once("report").chain(links).collect();
    assert_eq!(text(&named), report);
    let seeds = text(&["report", "healthy", "crash", "--until", "1s"]);
    assert!(
        seeds.starts_with("# A healthy cluster, compared with A crash and return\n"),
        "{seeds}"
    );
}

#[test]
fn a_report_goes_to_a_file_in_the_format_of_its_name() {
    let page = Scratch::new("report.html", "");
    let base = "https://a.example/";
    text(&["report", "healthy", "--until", "1s", "--out", page.name(), "--base", base]);
    let html = std::fs::read_to_string(page.name()).expect("the report was written");
    assert!(html.starts_with("<!DOCTYPE html>\n") && html.ends_with("</html>\n"));
    assert!(html.contains("<a href=\"https://a.example/#"));
    for (arguments, expected_texts) in [
        (["--out", "report.pdf"], ["--out report.pdf", ".md or in .html"]),
        (["--base", "javascript:alert(1)"], ["--base", "must begin with https://"]),
        (["--twin", "cluster.r=9"], ["cluster.r", "9"]),
    ] {
        let message = refused(&[&["report", "healthy"], &arguments[..]].concat());
        expected_texts
            .iter()
            .for_each(|expected| assert!(message.contains(expected), "{expected} in {message}"));
    }
}

#[test]
fn there_are_completions_and_a_manual() {
    assert!(text(&["completions", "bash"]).contains("complete -F _ringside"));
    assert!(refused(&["completions", "tcsh"]).contains("bash"));
    let page = text(&["man"]);
    assert!(page.contains(".TH ringside 1") && page.contains("ringside\\-predict(1)"), "{page}");
}

#[test]
fn an_outage_is_told_with_its_alerts_and_its_lagging_replica() {
    let events =
        r#"events=[{"at": "5s", "do": {"crash": "C"}}, {"at": "25s", "do": {"restart": "C"}}]"#;
    let output = |command, duration| {
        text(&[
            command,
            "healthy",
            "--set",
            events,
            "--set",
            "load.rate=20",
            "--set",
            "store.anti_entropy.on=true",
            "--set",
            duration,
        ])
    };
    let names_c = |text: &str| {
        text.lines()
            .any(|line| line.contains("C: ") && line.contains("stale replicas, no hints waiting"))
    };
    for command in ["run", "report"] {
        let during = output(command, "duration=20s");
        assert!(names_c(&during), "{during}");
        let long_after = output(command, "duration=150s");
        assert!(long_after.contains("page") && !names_c(&long_after), "{long_after}");
    }
}

#[test]
fn predict_agrees_with_the_report_on_data_centres_levels_and_the_clients_centre() {
    for (level, home, clients) in [
        ("LOCAL_ONE", "0", "same-centre"),
        ("LOCAL_QUORUM", "1", "same-centre"),
        ("LOCAL_QUORUM", "null", "anywhere"),
        ("ONE", "null", "anywhere"),
    ] {
        let file = Scratch::new(
            "centres.json",
            &format!(
                r#"{{"duration": "1s", "clients": {{"centre": {home}}},
                "cluster": {{"nodes": 6, "n": 6, "placement": {{"replicas": [3, 3]}}, "read_level": "{level}", "write_level": "{level}"}},
                "network": {{"latency": {{"uniform": {{"min": "1ms", "max": "5ms"}}}}, "regions": {{"count": 2, "apart": "40ms"}}}}}}"#
            ),
        );
        let options = format!(
            "--json --trials 200000 --t 0 --centres 3,3 --read-level {level} --write-level {level} --clients {clients}"
        );
        let arguments: Vec<&str> =
            ["predict", "--latency", file.name()].into_iter().chain(options.split(' ')).collect();
        let predicted = json(&arguments);
        let report = text(&["report", file.name()]);
        let (reported, _) =
            row(&report, "fresh right after a write")[0].split_once('%').expect("a share");
        let reported: f64 = reported.parse().expect("a number");
        // The report has the run's own ring, so the same seed gives other draws. Their ranges must overlap.
        let [low, fresh, high] = ["low", "value", "high"]
            .map(|end| 100.0 * number(&predicted, &format!("/p_consistent/0/{end}")));
        assert!(
            (fresh - reported).abs() <= high - low,
            "{level}, {clients}: {fresh} and {reported}"
        );
    }
}

#[test]
fn the_figures_of_a_report_are_those_at_the_end_of_its_run() {
    let events = r#"[{"at": "1s", "do": {"load": {"on": false, "rate": 50}}}, {"at": "2s", "do": {"load": {"on": true, "rate": 200}}},
        {"at": "2s", "do": {"partition": ["C"]}}, {"at": "21s", "do": "heal"}]"#;
    let file = Scratch::new(
        "outage.json",
        &format!(
            r#"{{"duration": "25s", "cluster": {{"r": 1, "w": 1}}, "load": {{"on": false}}, "events": {events}}}"#
        ),
    );
    let report = text(&["report", file.name()]);
    let run = json(&["run", "--json", file.name()]);
    assert_eq!(row(&report, "25 s")[3], count(&run, "/debt/pairs"));
    assert_eq!(row(&report, "stale-read rate")[2], "exceeded");
    assert!(!report.contains("The traffic is off"), "{report}");
}

#[test]
fn the_load_of_the_nodes_covers_the_last_ten_whole_seconds() {
    let load = |until| {
        let run = json(&["run", "healthy", "--json", "--until", until]);
        let nodes = run["by_node"].as_array().expect("a list");
        nodes.iter().map(|node| number(node, "/served_per_s")).sum::<f64>()
    };
    assert_eq!(load("9900ms").to_bits(), load("9s").to_bits());
    for until in ["10s", "11s", "30s"] {
        assert!((load(until) - 60.0).abs() < 10.0, "{until}: {}", load(until));
    }
}
