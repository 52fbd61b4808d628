//! Files that are easily misread: each is read correctly, or refused with the reason. The files are in `cases/`.

use serde_json::Value;

use super::{Scratch, json, refused, ringside};

fn case(name: &str) -> String {
    format!("tests/misread/cases/{name}")
}

/// Returns what a command that succeeds prints, and its notes.
fn said(arguments: &[&str]) -> (String, String) {
    let output = ringside(arguments);
    let notes = String::from_utf8(output.stderr).expect("text");
    assert!(output.status.success(), "{arguments:?}: {notes}");
    (String::from_utf8(output.stdout).expect("text"), notes)
}

/// Returns the medians of reads and writes with one replica, which are those of the file, and the notes.
fn medians(file: &str, options: &[&str]) -> ([f64; 2], String) {
    let (text, notes) = said(
        &[&["predict", "--latency", file, "--n", "1", "--trials", "4000", "--json"], options]
            .concat(),
    );
    let all: Value = serde_json::from_str(&text).expect("JSON");
    let first = all.get("splittings").map_or(&all, |splittings| &splittings[0]);
    let median = |kind: &str| {
        let row =
            first[kind].as_array().expect("quantiles").iter().find(|row| row["quantile"] == 0.5);
        row.and_then(|row| row["value_ms"].as_f64()).unwrap_or_else(|| panic!("{text}{notes}"))
    };
    (["read_ms", "write_ms"].map(median), notes)
}

fn assert_read(file: &str, options: &[&str], expected: [f64; 2], expected_text: &str) {
    let (found, notes) = medians(file, options);
    let is_near = |(found, expected): (&f64, f64)| (expected / 1.3..expected * 1.3).contains(found);
    assert!(found.iter().zip(expected).all(is_near), "{file}: {found:?}, {notes}");
    assert!(
        notes.lines().next().is_some_and(|line| line.contains(expected_text)),
        "{file}: {notes}"
    );
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn latencies_are_read_rightly_and_one_line_says_how() {
    let metric = "org_apache_cassandra_metrics_client_request_latency";
    for (file, options, expected, expected_text) in [
        ("rates.csv", &["--unit", "ms"][..], [1.4, 0.7], "left out: column `throughput`"),
        ("aggregate.csv", &["--unit", "ms"], [21.0, 12.0], "left out: TOTAL"),
        ("halves.csv", &[], [1.4, 0.7], "milliseconds (from the header)"),
        ("kv-stats.csv", &["--unit", "ms"], [16.0, 28.0], "reads: GET; writes: PUT"),
        ("levels.csv", &[], [1.1, 6.0], "reads: READ LOCAL_ONE"),
        ("by-level.prom", &["--tag", "LOCAL_QUORUM"], [2.0, 1.0], "seconds (from the metric)"),
        ("both.raw", &[], [1.0, 2.0], "left out: Intended-READ, Intended-UPDATE"),
        ("groups.prom", &[], [0.9, 0.9], "streaming"),
        ("joined.hdr", &[], [1.0, 8.0], "reads: READ; writes: UPDATE"),
        ("outcomes.csv", &[], [3.0, 4.1], "4 failed operations"),
        ("clock.csv", &["--column", "time_ms"], [1.3, 2.4], "left out: column `elapsed_s`"),
        ("long.csv", &[], [1.0, 2.5], "reads: read; writes: write"),
        ("nb.hlog", &["--unit", "ns", "--tag", "shop.result"], [2.0, 2.0], "shop.result"),
        ("range.json", &["--unit", "s"], [45.0, 45.0], "the range’s time steps"),
        ("jmx-labels.prom", &["--unit", "us"], [1.1, 0.55], "microseconds (as given)"),
        ("two-metrics.prom", &["--unit", "us", "--tag", metric], [0.9, 0.9], metric),
        ("gap.csv", &[], [1.5, 2.5], "column `day`"),
        ("get-set.csv", &[], [0.4, 1.9], "writes: SET"),
        ("all-nodes.txt", &[], [0.7, 0.4], "db1 proxy"),
    ] {
        assert_read(&case(file), options, expected, expected_text);
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn other_cells_give_neither_a_unit_nor_a_meaning() {
    for (text, options, expected, expected_text) in [
        (
            "op,note,p50_ms,p99_ms\nread,after a write,1,5\nwrite,local disk in seconds,2,6",
            &[][..],
            [1.0, 2.0],
            "column `note`",
        ),
        ("op,unit,p50,p99\nread,us,1000,5000\nwrite,ms,2,6", &[], [1.0, 2.0], "microseconds"),
        (
            "dc,op,p50_ms,p99_ms\neast,read,1,5\nwest,read,7,9",
            &["--tag", "west"],
            [7.0, 7.0],
            "west read",
        ),
        (
            "node type,action,latency_ms\nread replica,put,2\nwrite leader,get,1\nx,put,2\nx,get,1",
            &[],
            [1.0, 2.0],
            "column `node type`",
        ),
        (
            "op,latency_ms,success\nread,1,true\nread,1,true\nread,90,false\nread,90,false",
            &[],
            [1.0, 1.0],
            "2 failed",
        ),
        (
            "get_ms_bucket{dc=\"a\",le=\"1\"} 0\nget_ms_bucket{dc=\"a\",le=\"1.1\"} 9\nget_ms_bucket{dc=\"a\",le=\"+Inf\"} 9\n\
             get_ms_bucket{dc=\"b\",le=\"+Inf\"} 0",
            &[],
            [1.05, 1.05],
            "summed over all values of dc",
        ),
    ] {
        assert_read(Scratch::new("other-cells.txt", text).name(), options, expected, expected_text);
    }
}

#[test]
fn where_two_readings_fit_the_option_that_decides_is_named() {
    for (file, options, expected_text) in [
        ("rates.csv", &[][..], "add --unit"),
        ("buckets.csv", &[], "add --column"),
        ("clock.csv", &[], "`elapsed_s` and `time_ms`: add --column"),
        ("clock.csv", &["--column", "took"], "there is no column took"),
        ("nb.hlog", &["--unit", "ns"], "add --tag"),
        ("load-test.txt", &[], "wrk or wrk2: keep only the lines"),
    ] {
        let error = refused(&[&["predict", "--latency", &case(file)], options].concat());
        assert!(error.contains(expected_text), "{file}: {error}");
    }
}

#[test]
fn a_scenario_is_read_as_people_type_it() {
    let digest = |name| json(&["run", &case(name), "--json"])["digest"].take();
    assert_eq!(digest("remark.json"), digest("plain.json"));
    for (file, expected_text) in [
        ("slide.json", "line 3, column 12: not JSON: replace the curly"),
        ("two-commands.json", "events[0].do: this takes exactly one field"),
        ("small-letter.json", "partition[1]"),
        ("load-test.txt", "not a scenario"),
    ] {
        let error = refused(&["run", &case(file)]);
        assert!(error.contains(expected_text), "{file}: {error}");
    }
    let (_, notes) = said(&["run", &case("twice.json")]);
    assert!(notes.contains("line 10: the field \"events\" appears twice"), "{notes}");
    let late = ["run", &case("plain.json"), "--set", "events.1.at=4s"];
    assert!(said(&late).1.contains("events[1] (heal at 4s) never happens"));
    assert_eq!(said(&[&late[..], &["--until", "5s"]].concat()).1, "");
}

#[test]
fn a_history_gets_no_verdict_that_contradicts_its_times_and_keys() {
    let status = |arguments: &[&str]| ringside(&[&["check"], arguments].concat()).status.code();
    let joined = case("joined.jsonl");
    assert!(refused(&["check", &joined]).contains("line 4: the lines and the times disagree"));
    assert_eq!(
        ["time", "lines"].map(|order| status(&[&joined, "--order", order])),
        [Some(1), Some(0)]
    );
    assert_eq!(status(&[&case("short-field.jsonl")]), Some(0));
    let text = std::fs::read_to_string(case("short-field.jsonl")).expect("the case");
    let other = Scratch::new("other-field.jsonl", &text.replace("\"k\"", "\"bucket\""));
    assert!(
        String::from_utf8_lossy(&ringside(&["check", other.name()]).stderr)
            .contains("rename it to key: bucket")
    );
    assert!(refused(&["check", &case("printed.txt")]).contains("json.dumps"));
}

#[test]
fn a_yes_says_if_a_field_that_could_be_the_key_was_ignored() {
    let history = r#"{"process": 0, "type": "invoke", "f": "write", "KEY": "x", "value": 1}
        {"process": 0, "type": "ok", "f": "write", "KEY": "x", "value": 1}
        {"process": 1, "type": "invoke", "f": "read", "KEY": "y", "value": null}
        {"process": 1, "type": "ok", "f": "read", "KEY": "y", "value": 1}"#;
    let capitals = Scratch::new("capital-key.jsonl", history);
    assert_eq!(ringside(&["check", capitals.name()]).status.code(), Some(1));
    let other = Scratch::new("row-key.jsonl", &history.replace("KEY", "row"));
    assert!(said(&["check", other.name()]).1.contains("rename it to key: row"));
}

#[test]
fn an_error_in_a_file_is_not_blamed_on_another_setting() {
    for (text, setting, expected) in [
        ("{\n\"cluster\": {\"nodes\": 0}}", "cluster.n=1", "line 2"),
        ("{\n\"cluster\": {\"request_timeout\": \"0s\"}}", "cluster.r=1", "line 2"),
        ("{\n\"cluster\" 3}", "store.hints.on=true", "line 2"),
    ] {
        let file = Scratch::new("other-setting.json", text);
        let error = refused(&["run", file.name(), "--set", setting]);
        assert!(error.contains(expected) && !error.contains("For example"), "{error}");
    }
}

#[test]
fn predictions_and_sweeps_explain_their_abbreviations() {
    let (prediction, _) = said(&["predict", "--latency", "LNKD-SSD", "--trials", "100"]);
    for explanation in ["\nPBS: ", "\nw, a, r, s: ", "\np99: ", "\nk-staleness: "] {
        assert!(prediction.contains(explanation), "{prediction}");
    }
    let (sweep, _) =
        said(&["sweep", "healthy", "--seeds", "1", "--until", "1s", "--trials", "100"]);
    let (table, legend) = sweep.split_once("\n\n").expect("a legend");
    for heading in table.lines().take(2).flat_map(str::split_whitespace) {
        assert!(legend.contains(heading), "{heading} is not explained: {sweep}");
    }
}

#[test]
fn the_texts_of_users_stay_text() {
    let lesson = case("lesson.json");
    let (link, _) = said(&["run", "healthy", "--until", "2s", "--link"]);
    let list = Scratch::new("class.csv", &format!("Name,Link\n=1+1,{link}@Ben,\n"));
    let table = ringside(&["grade", &lesson, list.name(), "--csv"]).stdout;
    assert_eq!(
        String::from_utf8_lossy(&table),
        format!(
            "name,result,reason,score,doubt,id,email,points,link,signed,group\n\
             '=1+1,pass,,,,,,1,{},,\n'@Ben,refused,there is no link,,,,,,,,\n",
            link.trim_end()
        )
    );
    let own = Scratch::new("ann.txt", &link);
    assert!(said(&["grade", &lesson, own.name()]).0.contains("-ann: pass"));
    assert!(refused(&["grade", &lesson, "homework.txt"]).contains("there is no such file"));
    let text = std::fs::read_to_string(lesson).expect("the case");
    let marked = Scratch::new("marked.json", &text.replace("Watch it run.", "Type <key>\\n# now"));
    assert!(said(&["lesson", "guide", marked.name()]).0.contains(r"Type \<key\> \# now"));
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn an_object_store_has_its_reads_and_writes_kept_apart() {
    let operations = [("GetObject", [0, 100, 100, 100, 100]), ("PutObject", [0, 0, 0, 300, 300])];
    for label in ["api_endpoint", "api", "operation"] {
        let mut lines = Vec::new();
        for (operation, counts) in operations {
            for (bound, count) in ["0.001", "0.002", "0.02", "0.03", "+Inf"].iter().zip(counts) {
                let labels = format!("{label}=\"{operation}\",le=\"{bound}\"");
                lines.push(format!("api_s3_request_duration_bucket{{{labels}}} {count}\n"));
            }
        }
        let file = Scratch::new("objects.prom", &lines.concat());
        assert_read(file.name(), &["--unit", "s"], [1.5, 25.0], "; writes: api_s3");
    }
}
