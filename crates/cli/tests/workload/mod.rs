//! `--workload`, and the lost updates of YCSB F in the summary and in the history.

use serde_json::Value;

use crate::{Scratch, json, refused, ringside};

fn text(arguments: &[&str]) -> [String; 2] {
    let output = ringside(arguments);
    assert!(output.status.success(), "{arguments:?}");
    [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("text"))
}

#[test]
fn ycsb_f_under_r_1_and_w_1_loses_updates_that_the_checker_finds() {
    let history = Scratch::new("ycsb-f-history.jsonl", "");
    let settings = [
        ["--set", "cluster.r=1"],
        ["--set", "cluster.w=1"],
        ["--set", "load.keys=5"],
        ["--set", "store.versions.order=last_write_wins"],
    ];
    let run = ["run", "healthy", "--workload", "ycsb-f", "--json", "--history", history.name()];
    let summary = json(&[&run[..], &settings.concat()].concat());
    let [ok, lost] =
        ["ok", "lost"].map(|outcome| summary["updates"][outcome].as_u64().expect("a number"));
    assert!(lost > 5 && ok > 5 * lost, "{lost} of {ok}");
    let output = ringside(&["check", history.name(), "--json"]);
    assert_eq!(output.status.code(), Some(1));
    let found: Value = serde_json::from_slice(&output.stdout).expect("one JSON value");
    assert_eq!(
        (&found["updates"]["ok"], &found["updates"]["conflicting"]),
        (&ok.into(), &lost.into())
    );
    // The two writes are named with their lines.
    let lines = std::fs::read_to_string(history.name()).expect("the history was written");
    let lines: Vec<&str> = lines.lines().collect();
    let operations = found["updates"]["witness"]["operations"].as_array().expect("an array");
    let writes = operations.iter().filter(|operation| operation["f"] == "write");
    let writes =
        writes.map(|operation| lines[operation["line"].as_u64().expect("a line") as usize - 1]);
    assert_eq!(writes.filter(|line| line.contains("\"modifies\":")).count(), 2, "{found}");
    let output = ringside(&["check", history.name()]);
    let stdout = String::from_utf8(output.stdout).expect("text");
    let expected = format!("lost updates: {lost} of {ok} read-modify-writes were lost");
    assert!(stdout.contains(&expected) && stdout.contains("both replaced"), "{stdout}");
}

#[test]
fn the_notes_of_a_workload_are_on_the_error_stream_and_its_updates_in_the_summary() {
    let properties =
        "readproportion=0\nupdateproportion=0\nreadmodifywriteproportion=1\nfieldcount=7\n";
    let file = Scratch::new("workload.properties", properties);
    let [summary, notes] = text(&["run", "last-write-wins", "--workload", file.name()]);
    assert!(notes.contains("Ignored here: fieldcount."), "{notes}");
    let updates = summary.lines().find(|line| line.starts_with("updates")).expect("a line");
    assert!(updates.ends_with(" lost"), "{updates}");
    let [plain, notes] = text(&["run", "last-write-wins"]);
    assert!(notes.is_empty() && !plain.lines().any(|line| line.starts_with("updates")));
}

#[test]
fn a_workload_that_cannot_run_is_refused_with_the_reason() {
    let file = Scratch::new("bad.properties", "recordcount=10\nrequestdistribution=odd\n");
    for (workload, expected) in [
        ("ycsb-e", "--workload ycsb-e: scans are not supported"),
        ("ycsb-z", "--workload ycsb-z: there is no such file; the built-in workloads are ycsb-a"),
        (file.name(), "line 2: the distribution odd is not supported"),
    ] {
        let message = refused(&["run", "healthy", "--workload", workload]);
        assert!(message.contains(expected), "{message}");
    }
    let [link, _] = text(&["run", "healthy", "--link"]);
    let message = refused(&["run", link.trim(), "--workload", "ycsb-a"]);
    assert!(
        message
            .contains("--workload cannot change a link, because a link describes a complete run"),
        "{message}"
    );
}
