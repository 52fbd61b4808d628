//! Exported SLOs: the alerts are tested with promtool, and the other formats are parsed as their tools parse them.

use std::env;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

use serde_json::Value;

use super::{json, refused, ringside};

/// A folder for one test, removed when dropped.
struct Folder(PathBuf);

impl Folder {
    fn new() -> Self {
        // Tests run at the same time.
        static FOLDERS: AtomicU32 = AtomicU32::new(0);
        let number = FOLDERS.fetch_add(1, Ordering::Relaxed);
        let name = format!("ringside-{}-export-{number}", std::process::id());
        let path = env::temp_dir().join(name);
        fs::create_dir_all(&path).expect("the folder can be made");
        Self(path)
    }

    fn file(&self, name: &str) -> String {
        self.0.join(name).to_str().expect("a path of plain text").to_owned()
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}

/// Returns promtool, or prints why a test is skipped.
fn promtool() -> Option<String> {
    let program = env::var("RINGSIDE_PROMTOOL").unwrap_or_else(|_| "promtool".to_owned());
    let version = Command::new(&program).arg("--version").stderr(Stdio::null()).output();
    if version.is_ok_and(|version| version.status.success()) {
        return Some(program);
    }
    println!(
        "Skipped: promtool was not found. Install Debian's package prometheus, or set RINGSIDE_PROMTOOL to its path."
    );
    None
}

fn run(program: &str, arguments: &[&str]) -> Output {
    Command::new(program).args(arguments).output().expect("the program starts")
}

fn expect_success(name: &str, output: &Output) {
    let [text, errors] =
        [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "{name}\n{text}\n{errors}");
}

/// Exports rules with their test, and returns the text of the test.
fn export(run: &[&str], rules: &str, test: &str) -> String {
    let arguments = ["export", "prometheus"].iter().chain(run);
    let files = ["--out", rules, "--test", test];
    let arguments: Vec<&str> = arguments.copied().chain(files).collect();
    expect_success(&arguments.join(" "), &ringside(&arguments));
    fs::read_to_string(test).expect("the test was written")
}

#[test]
fn the_exported_alerts_are_raised_at_the_seconds_at_which_ours_were() {
    let Some(promtool) = promtool() else { return };
    let folder = Folder::new();
    let [rules, test_file] = ["rules.yml", "test.yml"].map(|name| folder.file(name));
    // Alerts of every kind begin and end in this run, which is longer than its window of a minute.
    let cut_off = [
        "healthy",
        "--until=150s",
        "--set=cluster.r=1",
        "--set=cluster.w=1",
        "--set=load.rate=60",
        "--set=store.read_repair=off",
        r#"--set=events=[{"at":"10s","do":{"isolate":"C"}},{"at":"50s","do":"heal"}]"#,
    ];
    let runs: [&[&str]; 5] = [
        &["partition"],
        &["resurrection"],
        &["two-views"],
        &["sloppy-quorum", "--store=riak"],
        &cut_off,
    ];
    for run_arguments in runs {
        for timescale in [&[][..], &["--compressed"]] {
            let text = export(&[run_arguments, timescale].concat(), &rules, &test_file);
            // That run has a stale read, but too few reads for a rate.
            let has_alert = run_arguments != ["two-views"];
            assert_eq!(text.contains("exp_labels"), has_alert, "{run_arguments:?}");
            expect_success("check", &run(&promtool, &["check", "rules", &rules]));
            expect_success(&text, &run(&promtool, &["test", "rules", &test_file]));
        }
    }
    let text = fs::read_to_string(&test_file).expect("the last test");
    for alert in ["StalenessAgeP95Warning", "StalenessAgeP95Page", "StaleReadRatePage"] {
        let expected = text.split("- eval_time").filter(|case| case.contains(alert));
        assert!(expected.clone().any(|case| case.contains("exp_labels")), "{alert} is raised");
    }
}

/// The limit that the rules state: a sample that is older than the evaluation delays an alert by one evaluation.
#[test]
fn metrics_that_are_one_scrape_old_delay_the_alerts_by_one_evaluation_and_no_more() {
    let Some(promtool) = promtool() else { return };
    let folder = Folder::new();
    let [rules, test_file] = ["rules.yml", "test.yml"].map(|name| folder.file(name));
    let text = export(&["partition", "--compressed"], &rules, &test_file);
    let late = text.replace("values: \"0", "values: \"0 0");
    assert_ne!(late, text);
    fs::write(&test_file, &late).expect("the test can be written");
    assert!(!run(&promtool, &["test", "rules", &test_file]).status.success(), "alerts come later");
    let lines = late.lines().map(|line| {
        let Some((before, seconds)) = line.split_once("eval_time: ") else {
            return line.to_owned();
        };
        let seconds: u32 = seconds.trim_end_matches('s').parse().expect("less than a minute");
        format!("{before}eval_time: {}s", seconds + 1)
    });
    fs::write(&test_file, lines.collect::<Vec<_>>().join("\n")).expect("the test can be written");
    expect_success("one second later", &run(&promtool, &["test", "rules", &test_file]));
}

/// Reads the documents of a YAML file, or returns `None` and prints why a test is skipped.
fn yaml(arguments: &[&str]) -> Option<Vec<Value>> {
    const READ: &str =
        "import json, sys, yaml; print(json.dumps(list(yaml.safe_load_all(open(sys.argv[1])))))";
    let folder = Folder::new();
    let file = folder.file("objectives.yml");
    expect_success("export", &ringside(&[arguments, &["--out", &file]].concat()));
    if !Command::new("python3")
        .args(["-c", "import yaml"])
        .output()
        .is_ok_and(|output| output.status.success())
    {
        println!("Skipped: there is no python3 with its module yaml.");
        return None;
    }
    let output = run("python3", &["-c", READ, &file]);
    expect_success(&fs::read_to_string(&file).expect("the file was written"), &output);
    Some(serde_json::from_slice(&output.stdout).expect("a list of documents"))
}

#[test]
fn every_reference_in_openslo_leads_to_an_object() {
    let title = "--set=title=A \"quoted\": title #1\\ ";
    let Some(objects) = yaml(&["export", "openslo", "partition", title]) else { return };
    let named = |kind: &str, name: &Value| {
        objects
            .iter()
            .filter(|object| object["kind"] == kind && object["metadata"]["name"] == *name)
            .count()
    };
    assert_eq!(objects[0]["metadata"]["displayName"], "A \"quoted\": title #1\\");
    for object in &objects {
        assert_eq!(object["apiVersion"], "openslo/v1");
        let kind = object["kind"].as_str().expect("a kind");
        let name = &object["metadata"]["name"];
        assert_eq!(named(kind, name), 1, "{name} is the name of one {kind}");
        assert!(name.as_str().is_some_and(|name| name.len() <= 63), "{name}");
        if kind == "SLO" {
            assert_eq!(named("SLI", &object["spec"]["indicatorRef"]), 1);
            assert_eq!(named("Service", &object["spec"]["service"]), 1);
            let policies = object["spec"]["alertPolicies"].as_array().expect("a list");
            for policy in policies {
                assert_eq!(named("AlertPolicy", &policy["alertPolicyRef"]), 1);
            }
        }
    }
    let policies = objects.iter().filter(|object| object["kind"] == "AlertPolicy");
    for policy in policies {
        assert_eq!(policy["spec"]["conditions"].as_array().map(Vec::len), Some(1));
        let target = &policy["spec"]["notificationTargets"][0]["targetRef"];
        assert_eq!(named("AlertNotificationTarget", target), 1);
    }
    // Three SLOs have two forms, and lost writes have one. The convergence warning adds another SLO, because it has its
    // own limit.
    assert_eq!(objects.iter().filter(|object| object["kind"] == "SLO").count(), 8);
}

/// Adds the texts of some fields, wherever they are.
fn collect(value: &Value, fields: &[&str], texts: &mut Vec<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect(item, fields, texts)),
        Value::Object(entries) => {
            for (key, value) in entries {
                match value.as_str() {
                    Some(text) if fields.contains(&key.as_str()) => texts.push(text.to_owned()),
                    _ => collect(value, fields, texts),
                }
            }
        }
        _ => {}
    }
}

#[test]
fn every_query_of_the_other_formats_is_one_that_prometheus_reads() {
    let Some(promtool) = promtool() else { return };
    let folder = Folder::new();
    let file = folder.file("queries.yml");
    for store in ["cassandra", "scylla", "riak"] {
        let mut queries = Vec::new();
        let dashboard = json(&["export", "grafana", "partition", "--store", store]);
        collect(&dashboard["panels"], &["expr"], &mut queries);
        for format in ["openslo", "sloth"] {
            let Some(documents) = yaml(&["export", format, "partition", "--store", store]) else {
                return;
            };
            documents.iter().for_each(|document| {
                collect(document, &["query", "error_query", "total_query"], &mut queries);
            });
        }
        assert!(queries.len() > 30, "{queries:?}");
        let rules = queries.iter().enumerate().map(|(number, query)| {
            let query = query.replace("{{.window}}", "5m").replace("$__rate_interval", "5m");
            serde_json::json!({ "record": format!("query:{number}"), "expr": query })
        });
        let group = serde_json::json!({ "name": store, "rules": rules.collect::<Vec<_>>() });
        // JSON is YAML.
        let text = serde_json::json!({ "groups": [group] }).to_string();
        fs::write(&file, text).expect("the file can be written");
        expect_success(store, &run(&promtool, &["check", "rules", &file]));
    }
}

#[test]
fn sloth_gets_queries_over_its_own_windows() {
    let Some(documents) = yaml(&["export", "sloth", "partition"]) else { return };
    let slo_targets = documents[0]["slos"].as_array().expect("a list");
    assert_eq!(slo_targets.len(), 7, "three in two forms, and lost writes in one");
    assert_eq!(slo_targets[0]["objective"], 95.0);
    assert_eq!(slo_targets[2]["objective"], 99.9);
    for slo_target in slo_targets {
        for query in ["error_query", "total_query"] {
            let query = slo_target["sli"]["events"][query].as_str().expect("a query");
            assert!(query.contains("[{{.window}}]"), "{query}");
        }
    }
}

#[test]
fn the_dashboard_has_a_panel_for_each_slo_and_its_budget() {
    let dashboard = json(&["export", "grafana", "partition", "--store", "scylla"]);
    assert_eq!(dashboard["uid"], "ringside-a-partition");
    let panels = dashboard["panels"].as_array().expect("a list");
    let count = |kind: &str| panels.iter().filter(|panel| panel["type"] == kind).count();
    assert_eq!([count("row"), count("timeseries"), count("stat")], [2, 7, 7]);
    let ids: Vec<_> = panels.iter().map(|panel| panel["id"].as_u64()).collect();
    assert_eq!(ids, (1..=16).map(Some).collect::<Vec<_>>());
}

#[test]
fn an_export_that_makes_no_sense_is_refused_with_the_reason() {
    let cases: [(&[&str], &str); 6] = [
        (&["prometheus", "partition", "--test", "t.yml"], "--test needs --out FILE"),
        (&["prometheus", "partition", "--out", "-", "--test", "t.yml"], "--test needs --out FILE"),
        (&["grafana", "partition", "--out", "a", "--test", "b"], "only with `export prometheus"),
        (&["sloth", "partition", "--until", "5s"], "--until needs --test"),
        (&["sloth", "partition", "--set", "slo.objectives=[]"], "slo.objectives is empty"),
        (&["openslo", "nowhere"], "nowhere"),
    ];
    for (arguments, reason) in cases {
        let message = refused(&[&["export"], arguments].concat());
        assert!(message.contains(reason), "{arguments:?}: {message}");
    }
}
