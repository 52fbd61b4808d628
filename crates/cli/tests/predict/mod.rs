//! `ringside predict`.

mod couchdb;

use ringside_test_size::size;
use serde_json::Value;

use crate::{Scratch, json, refused, ringside};

/// Predicts with few trials, so that a debug build is fast enough.
fn predict(arguments: &[&str]) -> Value {
    json(&[&["predict", "--json", "--trials", "40000"], arguments].concat())
}

/// Returns the number at a JSON pointer, such as `/read_ms/0/value_ms`.
fn number(value: &Value, pointer: &str) -> f64 {
    value.pointer(pointer).and_then(Value::as_f64).unwrap_or_else(|| panic!("{pointer} in {value}"))
}

#[test]
fn a_preset_predicts_the_papers_numbers() {
    let summary = predict(&["--latency", "lnkd-disk", "--t", "10,0"]);
    assert_eq!(summary["latency"], "LNKD-DISK");
    assert_eq!(summary["trials"], 40_000);
    assert_eq!(summary["confidence"], 0.95);
    assert_eq!(summary["reads_to"], "all");
    assert_eq!(number(&summary, "/p_consistent/0/t_ms").to_bits(), 0);
    for (index, paper) in [(0, 0.439), (1, 0.92)] {
        let share = number(&summary, &format!("/p_consistent/{index}/value"));
        assert!((share - paper).abs() < 0.02, "{share} is not the paper's {paper}");
        assert!(number(&summary, &format!("/p_consistent/{index}/low")) < share);
        assert!(number(&summary, &format!("/p_consistent/{index}/high")) > share);
    }
    for (key, quantiles) in [
        ("t_visibility_ms", [0.99, 0.999].as_slice()),
        ("read_ms", &[0.5, 0.99, 0.999]),
        ("write_ms", &[0.5, 0.99, 0.999]),
    ] {
        let rows = summary[key].as_array().expect("an array");
        let printed: Vec<_> = rows.iter().filter_map(|row| row["quantile"].as_f64()).collect();
        assert_eq!(printed, quantiles, "{key}");
        for row in rows {
            let value = number(row, "/value_ms");
            assert!(number(row, "/low_ms") <= value && value <= number(row, "/high_ms"), "{row}");
        }
    }
    assert!((number(&summary, "/k_staleness/0/within") - 1.0 / 3.0).abs() < 1e-12);
}

#[test]
fn quorums_that_overlap_are_never_stale() {
    let summary = predict(&["--latency", "YMMR", "--r", "2", "--w", "2", "--t", "0"]);
    assert_eq!(summary["p_consistent"][0]["value"], 1.0);
    assert_eq!(summary["t_visibility_ms"][1]["value_ms"], 0.0);
}

#[test]
fn a_prediction_depends_on_its_seed_and_on_the_replicas_asked() {
    let one = |more: &[&str]| predict(&[&["--latency", "LNKD-DISK", "--t", "1"], more].concat());
    let plain = one(&[]);
    assert_eq!(one(&["--seed", "1"]), plain);
    let share = |summary: &Value| summary["p_consistent"][0]["value"].clone();
    assert_ne!(share(&one(&["--seed", "2"])), share(&plain));
    let quorum = one(&["--reads-to", "quorum"]);
    assert_eq!(quorum["reads_to"], "quorum");
    assert!(number(&quorum, "/read_ms/0/value_ms") > number(&plain, "/read_ms/0/value_ms"));
    assert_eq!(plain["coordinator"], "apart");
}

#[test]
fn a_replica_that_coordinates_reads_itself_without_delay() {
    let disk = ["--latency", "LNKD-DISK", "--t", "0", "--coordinator", "replica"];
    let summary = predict(&disk);
    assert_eq!(summary["coordinator"], "replica");
    let latency =
        number(&summary, "/read_ms/2/value_ms") + number(&summary, "/write_ms/2/value_ms");
    assert_eq!(latency.to_bits(), 0, "R = W = 1 waits for no other node");
    let share = number(&summary, "/p_consistent/0/value");
    assert!((share - 1.0 / 3.0).abs() < 0.01, "{share}: fresh only if one node coordinates both");
}

#[test]
fn delays_may_be_a_table_or_legs() {
    let table = Scratch::new("delays.csv", "# measured\nw, ars\n4, 1\n4, 1\n");
    let legs = r#"{"w": {"constant": {"ms": 4}}, "a": {"constant": {"ms": 1}},
        "r": {"constant": {"ms": 1}}, "s": {"table": [1, 1]}}"#;
    let legs = Scratch::new("legs.json", legs);
    for file in [&table, &legs] {
        let summary = predict(&["--latency", file.name(), "--n", "5"]);
        assert_eq!(summary["latency"], file.name());
        assert_eq!(summary["n"], 5);
        assert!((number(&summary, "/write_ms/0/value_ms") - 5.0).abs() < 0.01, "{summary}");
        assert!((number(&summary, "/read_ms/0/value_ms") - 2.0).abs() < 0.01, "{summary}");
    }
}

#[test]
fn delays_may_be_those_of_a_scenario() {
    let legs = r#"{"w": {"constant": "4ms"}, "a": {"constant": "1ms"}, "r": {"constant": "1ms"},
        "s": {"uniform": {"min": "1ms", "max": "1ms"}}}"#;
    let legs = Scratch::new("scenario-legs.json", legs);
    let summary = predict(&["--latency", legs.name()]);
    assert!((number(&summary, "/write_ms/0/value_ms") - 5.0).abs() < 0.01, "{summary}");
    // The built-in scenario has the delays of this preset.
    let shares = |options: &[&str]| predict(&[&["--t", "0", "--latency"], options].concat());
    let [own, apart, paper] =
        [&["pbs"][..], &["pbs", "--coordinator", "apart"], &["LNKD-DISK"]].map(shares);
    assert_eq!(apart["p_consistent"], paper["p_consistent"]);
    assert_ne!(own["p_consistent"], paper["p_consistent"]);
    assert_eq!([&own["freshness_model"], &paper["freshness_model"]], ["any", "apart"]);
    let bad = "{\n\"w\": {\"constant\": 4},\n\"a\": {}, \"r\": {}, \"s\": {}}";
    let bad = Scratch::new("unitless.json", bad);
    let message = refused(&["predict", "--latency", bad.name()]);
    assert!(message.contains("line 2: w.constant: expected a duration with a unit"), "{message}");
}

/// What `nodetool proxyhistograms` prints.
const PROXY: &str = "proxy histograms
Percentile       Read Latency      Write Latency      Range Latency
                     (micros)           (micros)           (micros)
50%                    545.79             943.13               0.00
75%                    943.13            1358.10               0.00
95%                   1955.67            3379.39               0.00
98%                   2816.16            5839.59               0.00
99%                   4055.27            8409.01               0.00
Min                    126.94             263.21               0.00
Max                  43388.63           89970.66               0.00
";

#[test]
fn measured_round_trips_are_predicted_under_each_assumption() {
    let file = Scratch::new("proxy.txt", PROXY);
    let summary = predict(&["--latency", file.name(), "--t", "0,1", "--coordinator", "apart"]);
    let splittings = summary["splittings"].as_array().expect("an array");
    assert_eq!(splittings[1]["splitting"], "A, R and S take equally long, and W the rest");
    let fresh = |at: usize| number(&splittings[at], "/p_consistent/0/value");
    assert!(splittings.len() == 2 && fresh(0) > fresh(1) + 0.01, "slow ways of writes are staler");
    for splitting in splittings {
        let quantiles = splitting["read_ms"].as_array().expect("an array").iter();
        let quantiles: Vec<f64> = quantiles.filter_map(|row| row["quantile"].as_f64()).collect();
        assert_eq!(quantiles, [0.5, 0.99], "the file does not know 99.9%");
    }
    let output =
        ringside(&["predict", "--latency", file.name(), "--trials", "1000", "--rtt", "200us"]);
    let notes = String::from_utf8(output.stderr).expect("text");
    assert!(
        notes.contains(": nodetool percentiles, 1 table, microseconds (from the header); "),
        "{notes}"
    );
    assert!(notes.contains(": it has no percentile above 99%\n"), "{notes}");
    let table = String::from_utf8(output.stdout).expect("text");
    for expected in [
        "  (a) a network round trip takes 200us, and the replica takes the rest: w ",
        "  (c) A, R and S take equally long, and W the rest: w ",
        "\na read is fresh after                (a)       (b)       (c)                   range\n",
        "\n  reads take, p99 ",
    ] {
        assert!(table.contains(expected), "{expected} in {table}");
    }
    let mut rare = table.lines().filter(|line| line.contains("p99.9"));
    assert!(
        rare.clone().count() == 3 && rare.all(|line| line.ends_with("not measured")),
        "{table}"
    );
}

#[test]
fn the_reads_and_the_writes_of_ycsb_may_be_in_two_files() {
    let raw = |operation: &str, us: u32| {
        let row = |at: u32| format!("{operation},1700000000000,{}\n", us + at);
        Scratch::new(&format!("{operation}.csv"), &(0..2_000).map(row).collect::<String>())
    };
    let reads = raw("READ", 1_000);
    let writes = raw("UPDATE", 5_000);
    let both = ["--latency", reads.name(), "--latency", writes.name()];
    let summary = predict(&[&both[..], &["--rtt", "1ms"]].concat());
    let median = |kind: &str| number(&summary["splittings"][0], &format!("/{kind}/0/value_ms"));
    // The fastest of three round trips is early among them.
    assert!((1.0..2.0).contains(&median("read_ms")), "{summary}");
    assert!((5.0..6.0).contains(&median("write_ms")), "{summary}");
}

#[test]
fn what_a_file_does_not_say_is_asked_for_by_its_option() {
    let local = PROXY.replace("   Range Latency", "        SSTables");
    let local = Scratch::new("local.txt", &local);
    let metrics = "read_latency_bucket{le=\"1\"} 5\nread_latency_bucket{le=\"+Inf\"} 5\n";
    let metrics = Scratch::new("metrics.txt", metrics);
    let cases: [(&[&str], &[&str]); 5] = [
        (&["--latency", local.name()], &["local latencies", "add --rtt"]),
        (&["--latency", metrics.name()], &["their median is 1", "add --unit"]),
        (&["--latency", metrics.name(), "--unit", "min"], &["--unit", "ns, us, ms and s"]),
        (&["--latency", metrics.name(), "--tag", "dc1"], &["no tag dc1", "read_latency"]),
        (
            &["--latency", metrics.name(), "--latency", "WAN", "--unit", "ms"],
            &["WAN", "cannot be combined with a file"],
        ),
    ];
    for (arguments, expected_texts) in cases {
        let message = refused(&[&["predict"], arguments].concat());
        expected_texts
            .iter()
            .for_each(|expected| assert!(message.contains(expected), "{expected} in {message}"));
    }
    let summary = predict(&["--latency", local.name(), "--rtt", "1ms"]);
    assert!(
        summary["splitting"].as_str().expect("one").starts_with("a network round trip takes 1ms")
    );
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn what_was_measured_can_be_said() {
    let file = Scratch::new("level.txt", PROXY);
    let quorums = ["--latency", file.name(), "--r", "2", "--w", "2"];
    let unmeasured = |more: &[&str]| {
        let summary = predict(&[&quorums[..], more].concat());
        (summary["reads_to"].clone(), summary["splittings"][0]["not_measured"]["read"].clone())
    };
    let [p99, p99_9] = [serde_json::json!([0.99, 0.999]), serde_json::json!([0.999])];
    assert_eq!(unmeasured(&[]), ("quorum".into(), p99));
    assert_eq!(unmeasured(&["--reads-to", "all"]), ("all".into(), p99_9.clone()));
    assert_eq!(unmeasured(&["--measured-level", "QUORUM"]), ("quorum".into(), p99_9));
    let message = refused(&["quorum", "--latency", file.name(), "--measured-at", "client"]);
    assert!(message.contains("add --rtt"), "{message}");
}

#[test]
fn times_of_hours_raise_a_doubt_and_keep_their_columns() {
    let file = Scratch::new("hours.csv", "latency\n90000\n95000\n99000\n");
    let output =
        ringside(&["predict", "--latency", file.name(), "--unit", "s", "--trials", "1000"]);
    let [table, notes] =
        [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("text"));
    assert!(notes.contains("is the unit right? (--unit)"), "{notes}");
    let median = table.lines().find(|line| line.contains("reads take, p50")).expect("a row");
    assert_eq!(
        median.split_whitespace().filter(|word| word.parse::<f64>().is_ok()).count(),
        4,
        "{median}"
    );
}

#[test]
fn no_error_repeats_a_long_line() {
    for line in ["a".repeat(size(10_000, 200_000)), "a ".repeat(size(5_000, 100_000))] {
        let file = Scratch::new("long.txt", &line);
        for task in [
            &["check"][..],
            &["run"],
            &["run", "healthy", "--workload"],
            &["predict", "--latency"],
            &["merge"],
        ] {
            let message = refused(&[task, &[file.name()]].concat());
            assert!(
                message.len() < 1_100 && message.contains("long.txt"),
                "{task:?}: {}",
                message.len()
            );
        }
    }
}

#[test]
fn without_json_a_prediction_is_a_table() {
    let output = ringside(&["predict", "--latency", "WAN", "--trials", "1000", "--t", "0,12.5"]);
    assert!(output.status.success());
    let table = String::from_utf8(output.stdout).expect("text");
    for word in [
        "WAN: N = 3, R = 1, W = 1; reads ask all replicas; coordinators are not replicas",
        "1000 trials, seed 1",
        "95% confidence",
        "\n  12.5 ms ",
        "\n  reads are fresh after, p99.9 ",
        "\n  reads take, p50 ",
        "\n  writes take, p99.9 ",
        "to ?",
        "\n  within the last 1 version ",
        " 33.333%",
    ] {
        assert!(table.contains(word), "{word} in {table}");
    }
}

/// Writes at `LOCAL_QUORUM` need 30 ms to the other data centre, where half of the reads begin.
#[test]
fn levels_are_predicted_for_several_data_centres() {
    let levels = |read, write, more: &[&str]| {
        let centres = ["--latency", "LNKD-SSD", "--t", "0,40", "--centres", "3,3"];
        let levels = ["--apart", "30ms", "--read-level", read, "--write-level", write];
        predict(&[&centres[..], &levels, more].concat())
    };
    let each = levels("LOCAL_QUORUM", "EACH_QUORUM", &[]);
    assert_eq!(each["p_consistent"][0]["value"], 1.0);
    assert_eq!((&each["n"], &each["centres"]), (&6.into(), &serde_json::json!([3, 3])));
    assert_eq!((&each["read_level"], &each["r"]), (&"LOCAL_QUORUM".into(), &Value::Null));
    assert!(
        number(&each, "/write_ms/0/value_ms") > 60.0 && number(&each, "/read_ms/0/value_ms") < 2.0
    );
    let local = levels("local_quorum", "local_quorum", &[]);
    assert!((number(&local, "/p_consistent/0/value") - 0.5).abs() < 0.02, "{local}");
    assert!(number(&local, "/p_consistent/1/value") > 0.999, "{local}");
    let same = levels("LOCAL_QUORUM", "LOCAL_QUORUM", &["--clients", "same-centre"]);
    assert_eq!(same["p_consistent"][0]["value"], 1.0);
    let each = ["--latency", "LNKD-SSD", "--centres", "3,3", "--write-level", "EACH_QUORUM"];
    let one_level = predict(&[&each[..], &["--r", "5"]].concat());
    assert_eq!((&one_level["r"], &one_level["w"]), (&5.into(), &Value::Null));
    // Without levels, R and W count the replicas of all data centres.
    let plain = predict(&["--latency", "WAN", "--centres", "2,1", "--r", "2", "--w", "2"]);
    assert_eq!(
        (&plain["n"], &plain["r"], &plain["read_level"]),
        (&3.into(), &2.into(), &Value::Null)
    );
    let output = ringside(&[
        "predict",
        "--latency",
        "WAN",
        "--trials",
        "9",
        "--centres",
        "3,2",
        "--read-level",
        "ONE",
        "--write-level",
        "EACH_QUORUM",
    ]);
    let table = String::from_utf8(output.stdout).expect("text");
    let expected =
        "WAN: N = 3 + 2, reads at ONE, writes at EACH_QUORUM; reads ask all replicas that count;";
    assert!(table.contains(expected) && !table.contains("k-staleness"), "{table}");
}

#[test]
fn bad_input_exits_with_2_and_names_the_flag_the_file_and_the_line() {
    let table = Scratch::new("bad.csv", "w,ars\n1,2\n3,soon\n");
    let legs = Scratch::new("bad.json", "{\n\"w\": {\"constant\": {\"ms\": 1}},\n\"x\": 1}");
    let negative = r#"{"w": {"constant": {"ms": -1}}, "a": {"constant": {"ms": 1}},
        "r": {"constant": {"ms": 1}}, "s": {"constant": {"ms": 1}}}"#;
    let negative = Scratch::new("negative.json", negative);
    let ssd = ["--latency", "LNKD-SSD"];
    let cases: [(&[&str], &[&str]); 21] = [
        (&[], &["--latency"]),
        (&["--latency", "SSD"], &["--latency SSD", "LNKD-SSD, LNKD-DISK"]),
        (&["--latency", "/"], &["--latency /"]),
        (&["--latency", table.name()], &["--latency", table.name(), "line 3", "soon"]),
        (&["--latency", legs.name()], &["--latency", legs.name(), "line 3"]),
        (&["--latency", negative.name()], &["--latency", negative.name(), "w: "]),
        (&[&ssd[..], &["--n", "65"]].concat(), &["--n is 65"]),
        (&[&ssd[..], &["--r", "4"]].concat(), &["--r is 4"]),
        (&[&ssd[..], &["--w", "-1"]].concat(), &["--w"]),
        (&[&ssd[..], &["--t", "1,-2"]].concat(), &["--t", "-2"]),
        (&[&ssd[..], &["--t", "soon"]].concat(), &["--t", "soon"]),
        (&[&ssd[..], &["--trials", "0"]].concat(), &["--trials"]),
        (&[&ssd[..], &["--reads-to", "some"]].concat(), &["--reads-to"]),
        (&[&ssd[..], &["--coordinator", "some"]].concat(), &["--coordinator"]),
        (&[&ssd[..], &["--centres", "3,0"]].concat(), &["--centres", "the minimum is 1"]),
        (&[&ssd[..], &["--centres", "40,40"]].concat(), &["--centres: n is 80"]),
        (&[&ssd[..], &["--centres", "3", "--n", "3"]].concat(), &["--centres", "--n"]),
        (&[&ssd[..], &["--apart", "3ms"]].concat(), &["--centres"]),
        (&[&ssd[..], &["--centres", "3", "--apart", "3"]].concat(), &["--apart", "unit"]),
        (&[&ssd[..], &["--read-level", "ONE", "--r", "2"]].concat(), &["--read-level", "--r"]),
        (
            &[&ssd[..], &["--read-level", "TWO", "--write-level", "ONE"]].concat(),
            &["--read-level", "TWO", "LOCAL_QUORUM"],
        ),
    ];
    for (arguments, expected_texts) in cases {
        let message = refused(&[&["predict"], arguments].concat());
        expected_texts.iter().for_each(|expected| {
            assert!(message.contains(expected), "{arguments:?}: {expected} in {message}");
        });
    }
}

#[test]
fn each_data_centre_of_a_file_has_results_of_its_own() {
    let buckets = |centre: &str, operation: &str, le: f64| {
        let name = format!("{operation}_latency_seconds");
        format!(
            "{name}_bucket{{dc=\"{centre}\",le=\"{le}\"}} 1000\n\
             {name}_bucket{{dc=\"{centre}\",le=\"+Inf\"}} 1000\n"
        )
    };
    let text: String = [("east", 0.002), ("west", 0.2)]
        .into_iter()
        .flat_map(|(centre, le)| ["read", "write"].map(|operation| buckets(centre, operation, le)))
        .collect();
    let file = Scratch::new("latency.prom", &text);
    let summary = predict(&["--latency", file.name(), "--tag", "east", "--tag", "west"]);
    let splittings = summary["splittings"].as_array().expect("several");
    let slowest = |centre: &str| {
        let of = splittings.iter().filter(|result| {
            result["splitting"].as_str().is_some_and(|splitting| splitting.starts_with(centre))
        });
        of.map(|result| number(result, "/read_ms/0/value_ms")).fold(0.0, f64::max)
    };
    assert!(slowest("east") > 0.0 && slowest("west") > 10.0 * slowest("east"), "{summary}");
}
