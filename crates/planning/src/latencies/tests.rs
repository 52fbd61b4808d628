use proptest::prelude::*;

use super::*;
use ringside_lab::BuiltIn;

fn read_text(text: &str) -> Result<Latencies, String> {
    read("x", text.as_bytes(), &Options::default()).map_err(|error| error.to_string())
}

const DELAYS: &str = "table of one-way delays, milliseconds (assumed); W from column 1; A, R, S from column 2; nothing is left out";
const METRICS: &str = "read_ms_bucket{le=\"1\"} 5000\r\nread_ms_bucket{le=\"+Inf\"} 5000\r\n";

#[test]
fn a_format_is_known_by_its_content_in_any_encoding() {
    let scenario = BuiltIn::find("healthy").expect("built in").json();
    let legs = r#"{"w":{"constant":"1ms"},"a":{"constant":"1ms"},"r":{"constant":"1ms"},"s":{"constant":"1ms"}}"#;
    for (text, found) in [
        (
            METRICS,
            "Prometheus metrics, 1 histogram, milliseconds (from the metric); reads: read_ms; nothing is left out",
        ),
        ("w,ars\r\n1,2\r\n", DELAYS),
        (scenario, "a scenario’s network"),
        (legs, "one-way delays as JSON"),
        (
            "READ,1700000000000,5\r\n",
            "raw YCSB data, 1 measurement, microseconds (the default for this tool); reads: READ; nothing is left out",
        ),
    ] {
        let with_mark = format!("\u{feff}{text}");
        let utf_16: Vec<u8> = with_mark.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.as_bytes(), with_mark.as_bytes(), &utf_16] {
            let latencies = read("x", bytes, &Options::default());
            assert_eq!(latencies.map(|latencies| latencies.summary), Ok(found.to_owned()));
        }
    }
}

#[test]
fn files_without_latencies_are_refused() {
    for (text, expected) in [
        ("", "it contains no delays"),
        (" \n", "it contains no delays"),
        ("[]", "expected an object with the legs w, a, r and s"),
        ("{\"a\"", "line 1, column "),
        ("{\n\"w\": {\"constant\": 4},\n\"a\": {}, \"r\": {}, \"s\": {}}", "line 2: w.constant: "),
        ("{\"w\": {\"constant\": \"1ms\"}}", "leg a is missing"),
        ("hello", "line 1: `hello` is not a time"),
    ] {
        let error = read_text(text).expect_err("no latencies");
        assert!(error.starts_with(expected), "{text:?}: {error:?} is not {expected:?}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn two_files_complete_each_other() {
    let reads = read_text(METRICS).expect("metrics");
    let writes = read_text(&METRICS.replace("read", "write")).expect("metrics");
    let says = |latencies: &Latencies, expected: &str| {
        let models = latencies.models(&Setup::default()).expect("whole operations");
        models.notes.iter().any(|note| note.message.contains(expected))
    };
    assert!(says(&reads, "it has no writes") && says(&writes, "it has no reads"));
    let both = reads.join(writes).expect("both were measured");
    assert!(!says(&both, "it has no") && says(&both, "whole operations"), "{:?}", both.notes);
    assert!(both.join(read_text("ms\n1").expect("a table")).is_err());
}

#[test]
fn options_without_an_effect_are_mentioned() {
    let options = Options { tag: Some("a".to_owned()), ..Options::default() };
    let latencies = read("x", b"ms\n1", &options).expect("a table");
    assert!(
        latencies.notes[1].message.starts_with("the whole file is read"),
        "{:?}",
        latencies.notes
    );
}

/// Returns each series of a text with its operations and the upper end of a quantile, in microseconds.
fn quantiles(text: &str, quantile: f64) -> Vec<(SeriesKind, u32)> {
    let LatencyData::Measured(series) = read_text(text).expect(text).content else {
        panic!("{text}")
    };
    let us = |series: &Series| {
        series
            .distribution
            .quantile_bounds_ms(quantile)
            .map_or(0, |ends| (ends.1 * 100.0).round() as u32 * 10)
    };
    series.iter().map(|series| (series.kind, us(series))).collect()
}

#[test]
fn tables_of_percentiles_have_one_meaning() {
    for text in [
        "percentile;read ms;write ms\n50;1,3;0,8\n99;9,2;5,1\n99,9;23,5;14,8",
        "Latencies of March\n\nQuantile,Reads,Writes\n,(us),(us)\n0.5,1300,800\n0.99,9200,5100\nmean,1,1",
        "|  | get | put |\n|---|---|---|\n| median | 1.3 ms | 800 us |\n| p99 | 9.2 ms | 5.1 ms |",
        "Percentile  Read Latency (ms)  Write Latency (ms)\n50%  1.3  0.8\n99%  9.2  5.1",
        "op,count,p50 (ms),99th percentile (ms)\nread,7,1.3,9.2\nwrite,8,0.8,5.1",
        "op,count,p50th_ms,p99th_ms\nread,7,1.3,9.2\nwrite,8,0.8,5.1",
        "read_p50_ms\tread_p99_ms\twrite_p50_ms\twrite_p99_ms\n1.3\t9.2\t0.8\t5.1",
    ] {
        assert_eq!(
            quantiles(text, 0.99),
            [(SeriesKind::Read, 9_200), (SeriesKind::Write, 5_100)],
            "{text}"
        );
    }
}

#[test]
fn percentiles_without_a_header_keep_their_first_row() {
    for text in ["p50 1.5ms\np95 4ms\np99 9ms", "p50: 1.5 ms\np99: 9 ms", "50%,1500us\n99%,9ms"] {
        assert_eq!(quantiles(text, 0.5), [(SeriesKind::Unknown, 1_500)], "{text}");
    }
}

#[test]
fn tables_of_operations_are_not_doubled() {
    for text in [
        "host,operation,latency_ms\na,GET,1.5\na,PUT,2.5\nb,GET,1.5\nb,PUT,2.5",
        "op,ms\nread,1.5\nwrite,2.5\nread,1.5\nwrite,2.5",
        "n,op,time_ms\n1,read,1.5\n2,write,2.5\n3,read,1.5\n4,write,2.5",
        "Read latency of March\nread;write\nus;us\n1500;2500\n1500;2500",
        "read_latency write_latency\n1.5ms 2.5 ms\n1500us 2.5ms",
    ] {
        assert_eq!(
            quantiles(text, 0.5),
            [(SeriesKind::Read, 1_500), (SeriesKind::Write, 2_500)],
            "{text}"
        );
    }
}

#[test]
fn posts_are_the_writes_unless_there_are_other_writes() {
    let mentions_posts = |text: &str| {
        read_text(text).expect(text).notes.iter().any(|note| note.message.contains("POST"))
    };
    let histogram = |method: &str, from_ms: f64, to_ms: f64| {
        let buckets = [(from_ms.to_string(), 0), (to_ms.to_string(), 9), ("+Inf".to_owned(), 9)];
        buckets
            .map(|(le, count)| {
                format!("http_ms_bucket{{method=\"{method}\",le=\"{le}\"}} {count}\n")
            })
            .concat()
    };
    let metrics = histogram("GET", 1.999, 2.0) + &histogram("POST", 3.999, 4.0);
    let table = "Start,RequestType,latency_ms\n6,GET,2\n7,GET,2\n8,POST,4\n9,POST,4\n";
    for text in [
        table,
        "operation,latency_ms\nGET,2\nPOST,4\nGET,2\nPOST,4",
        "method,p50_ms,p99_ms\nGET,2,2\nPOST,4,4",
        &metrics,
    ] {
        let expected = [(SeriesKind::Read, 2_000), (SeriesKind::Write, 4_000)];
        assert_eq!(quantiles(text, 0.5), expected, "{text}");
        assert!(mentions_posts(text), "{text}");
    }
    for text in [format!("{table}10,PUT,3\n11,PUT,3"), metrics + &histogram("PUT", 2.999, 3.0)] {
        let mut writes = quantiles(&text, 0.5);
        writes.retain(|(kind, _)| *kind == SeriesKind::Write);
        assert_eq!(writes, [(SeriesKind::Write, 3_000)], "{text}");
        assert!(!mentions_posts(&text), "{text}");
    }
}

#[test]
fn reads_are_found_in_a_column_that_mostly_has_other_operations() {
    let text = "RequestType,latency_ms\nGET,2\nGET,2\nSCAN,40\nSCAN,40\nDELETE,9";
    assert!(quantiles(text, 0.5).contains(&(SeriesKind::Read, 2_000)));
}

/// Tables of each kind, with `{}` in place of one time in each row.
const TABLES: [(&str, [&str; 3]); 8] = [
    ("operation,latency_ms,node", ["write,{},north", "read,{},north", "write,{},south"]),
    ("op,ms", ["write,{}", "read,{}", "read,{}"]),
    ("op\tlatency_ms", ["read LOCAL_ONE\t{}", "read LOCAL_ONE\t{}", "write ALL\t{}"]),
    ("op, node, latency_ms", ["read ONE, a, {}", "read ONE, b, {}", "write ALL, a, {}"]),
    ("percentile,read ms", ["p50,{}", "p95,{}", "p99,{}"]),
    (
        "Percentile  Read Latency (ms)  Write Latency (ms)",
        ["50%  {}  1", "95%  {}  2", "99%  {}  3"],
    ),
    ("op;p50 (ms);p99 (ms)", ["read;{};9", "write;{};9", "scan;{};9"]),
    ("w,ars", ["{},1", "{},1", "{},1"]),
];

fn table_with_times((header, rows): (&str, [&str; 3]), times: [&str; 3]) -> String {
    let rows = rows.iter().zip(times).map(|(row, time)| row.replace("{}", time));
    [header.to_owned()].into_iter().chain(rows).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_bad_time_is_blamed_on_its_own_line_in_every_row() {
    for table in TABLES {
        for bad_time in ["NaN", "n/a", "timeout", "-3", "#DIV/0!"] {
            for bad_rows in [0..1, 0..2, 1..2, 2..3] {
                let mut times = ["1.5", "2.5", "3.5"];
                times[bad_rows.clone()].fill(bad_time);
                let text = table_with_times(table, times);
                let error = read_text(&text).expect_err(&text);
                let expected = format!("line {}: `{bad_time}`", bad_rows.start + 2);
                assert!(error.starts_with(&expected), "{text}\n{error}");
            }
        }
    }
}

#[test]
fn a_sentence_below_a_table_changes_no_time_and_is_named() {
    for table in TABLES {
        let text = table_with_times(table, ["1.5", "2.5", "3.5"]);
        let plain = read_text(&text).expect(&text);
        assert!(!plain.summary.contains("the text in line"), "{text}");
        for sentence in [
            "Measured on three nodes.",
            "5000 requests in 30 s",
            "5,000 samples",
            "Reads were measured on 3 nodes, at QUORUM, in March.",
            "The p99 is high; we do not know why",
            "(All times are in ms.)",
            "Taken from the dashboard.\nAsk the team for details.",
        ] {
            let text = format!("{text}\n\n{sentence}\n");
            let latencies = read_text(&text).expect(&text);
            assert_eq!(latencies.content, plain.content, "{text}");
            assert!(latencies.summary.contains("the text in line 6"), "{}", latencies.summary);
        }
    }
}

#[test]
fn a_deviation_is_never_a_latency() {
    let expected = quantiles("op,p50_ms,p99_ms\nread,2,8", 0.99);
    for word in ["std", "sd", "stddev", "std_dev", "deviation", "variance", "stderr"] {
        let wide =
            format!("op,p50_mean_ms,p50_{word}_ms,p99_mean_ms,p99_{word}_ms\nread,2,0.1,8,0.9");
        let long = format!("percentile,read_mean_ms,read_{word}_ms\n50,2,0.1\n99,8,0.9");
        assert_eq!(quantiles(&wide, 0.99), expected, "{wide}");
        assert_eq!(quantiles(&long, 0.99), expected, "{long}");
    }
}

#[test]
fn a_unit_below_a_single_name_is_no_header_of_delays() {
    assert_eq!(quantiles("read latency\nms\n1.5\n1.5", 0.5), [(SeriesKind::Read, 1_500)]);
}

#[test]
fn a_file_that_leaves_something_open_names_the_setting() {
    let both = format!("{METRICS}Percentile Read Latency\n(micros)\n50% 700\n99% 900\n");
    for (text, setting, choices) in [
        (
            "50;1,4;0,6;2,2\n95;5,3;1,9;8,7\n99;11,8;3,6;19,5",
            Setting::Format,
            &["percentiles", "delays"][..],
        ),
        (&both, Setting::Format, &["nodetool", "prometheus"]),
        ("latency\n1.5\n2.5", Setting::Unit, &[]),
        ("percentile,read\n50,1\n99,2", Setting::Unit, &[]),
        (&METRICS.replace("read_ms", "us_east_read"), Setting::Unit, &[]),
        ("latency_ms,n\n1,500\n2,40", Setting::Column, &["latency_ms", "n"]),
        ("elapsed_ms,latency_ms\n2,1", Setting::Column, &["elapsed_ms", "latency_ms"]),
    ] {
        let error = read("x", text.as_bytes(), &Options::default()).expect_err(text);
        assert_eq!(
            (error.setting, &error.choices),
            (Some(setting), &choices.iter().map(ToString::to_string).collect()),
            "{text}"
        );
    }
    let options = Options { format: Some(Format::Nodetool), ..Options::default() };
    assert!(read("x", both.as_bytes(), &options).is_ok());
}

#[test]
fn a_summary_is_refused_with_the_file_to_use_instead() {
    for (text, expected) in [
        (
            "[OVERALL], RunTime(ms), 20\n[READ], AverageLatency(us), 811.4",
            "measurementtype=hdrhistogram",
        ),
        ("Results:\nLatency 99th percentile   :   14.1 ms", "hdrfile"),
        ("{\"node_get_fsm_time_99\": 5630}", "Riak's statistics"),
        ("node_put_fsm_time_mean : 1713", "Riak's statistics"),
        ("Keyspace : shop\n\tRead Latency: 0.4 ms", "nodetool proxyhistograms"),
        ("latency_ms,frequency\n1,500", "`frequency` is a summary column"),
        ("time,read_avg_ms\n1,2", "`read_avg_ms` is a summary column"),
    ] {
        let error = read_text(text).expect_err(text);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_comment_or_a_description_may_have_the_words_of_a_summary() {
    let scenario = BuiltIn::find("healthy").expect("built in").json();
    let scenario = scenario.replace("A healthy cluster", "Read Latency: 5 ms");
    for (text, found) in [
        ("# Read Latency: one way, in ms\nw,ars\n1.5,0.2", DELAYS),
        (&scenario, "a scenario’s network"),
    ] {
        assert!(text.contains("Read Latency:"));
        assert_eq!(read_text(text).map(|latencies| latencies.summary), Ok(found.to_owned()));
    }
}

#[test]
fn times_that_no_store_has_raise_a_doubt() {
    let has_doubt =
        |text: &str| read_text(text).expect(text).notes.iter().any(|note| note.is_warning);
    assert!(
        has_doubt("latency_s\n900\n800")
            && has_doubt("latency_ns\n900\n800")
            && has_doubt("ms\n90000")
    );
    assert!(!has_doubt("latency_us\n900\n800") && !has_doubt("local_read_us\n9\n8"));
}

#[test]
fn the_measurement_point_decides_what_the_network_adds() {
    let latencies = read_text("latency_ms\n8\n8").expect("a table");
    let round_trip_ms = |point, rtt: Option<u64>| {
        let setup = Setup {
            measured_at: Some(point),
            rtt: rtt.map(ringside_store::Duration::from_ms),
            ..Setup::default()
        };
        let legs = latencies.models(&setup).map_err(|error| error.setting)?.all.remove(0).legs;
        Ok((legs.w.mean_ms() + legs.a.mean_ms()).round() as u32)
    };
    let points =
        [MeasurementPoint::Client, MeasurementPoint::Coordinator, MeasurementPoint::Replica];
    assert_eq!(points.map(|point| round_trip_ms(point, Some(2))), [Ok(6), Ok(8), Ok(10)]);
    assert_eq!(
        points.map(|point| round_trip_ms(point, None)),
        [Err(Some(Setting::RoundTrip)), Ok(8), Err(Some(Setting::RoundTrip))]
    );
}

proptest! {
    #[test]
    fn any_text_is_read_or_refused(
        start in prop::sample::select(vec![
            "", "Tag=a,1,1,1,HISTFAAA", "#[StartTime: 1", "proxy histograms\nPercentile Read Latency\n",
            "percentile,ms\n50,1\n", "p50,p99\n", "latency\n", "READ,1700000000000,", "# TYPE a histogram\na_ms_bucket{", "[{\"metric\":{\"le\":\"1\"},",
        ]),
        text in "(?s).{0,60}",
        near in "([0-9]{1,3}|[,.%\n =\"{}\\[\\]:-]|Min|Max|le|value|\\+Inf|AAA){0,30}",
    ) {
        for end in [text, near] {
            let options = Options { unit: Some(Unit::Milliseconds), ..Options::default() };
            if let Ok(latencies) = read("x", format!("{start}{end}").as_bytes(), &options) {
                prop_assert!(!latencies.summary.is_empty());
            }
        }
    }
}

#[test]
fn a_table_with_box_characters_is_read_like_one_with_bars() {
    let rows =
        "| operation | p50 ms | p99 ms |\n+---+---+---+\n| read | 2 | 9 |\n| write | 3 | 12 |\n";
    let plain = read_text(&format!("+---+---+---+\n{rows}")).expect("a table");
    let boxed = rows.replace('|', "│").replace('-', "─").replace('+', "┼");
    let boxed = read_text(&format!("┌───┬───┬───┐\n{boxed}└───┴───┴───┘\n")).expect("a table");
    assert_eq!(format!("{boxed:?}"), format!("{plain:?}"));
}
