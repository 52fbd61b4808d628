use std::time::Duration;

use hdrhistogram::Histogram;
use hdrhistogram::serialization::V2DeflateSerializer;
use hdrhistogram::serialization::interval_log::{IntervalLogWriterBuilder, Tag};

use super::*;
use crate::latencies::hdr_histogram::BucketCounts;
use crate::latencies::hdr_log::batch::Batch;
use crate::latencies::{Bucket, LatencyData, Setting};

/// Reads a log as its file.
fn read(name: &str, text: &str, options: &Options) -> Result<Latencies, LatencyFileError> {
    crate::latencies::read(name, text.as_bytes(), options)
}

/// The start of the logs, in seconds since 1970.
const START_S: u64 = 1_700_000_000;

/// Returns the latencies of an interval, in nanoseconds.
fn interval(number: u64, slowness: u64) -> Histogram<u64> {
    let mut histogram = Histogram::new(3).expect("three digits");
    for at in 0..100 {
        let value = slowness * (1_000_000 + (number * 7_919 + at * 104_729) % 5_000_000);
        histogram.record(value).expect("it grows");
    }
    histogram
}

/// Writes a log of 20 intervals of a second, for each of some tags with its slowness.
fn log(builder: &mut IntervalLogWriterBuilder, from_s: u64, tags: &[(&str, u64)]) -> String {
    let mut bytes = Vec::new();
    let mut serializer = V2DeflateSerializer::new();
    let mut writer = builder.begin_log_with(&mut bytes, &mut serializer).expect("it is written");
    for number in 0..20 {
        for (tag, slowness) in tags {
            let histogram = interval(number, *slowness);
            let start = Duration::from_secs(from_s + number);
            let written =
                writer.write_histogram(&histogram, start, Duration::from_secs(1), Tag::new(tag));
            written.expect("it is written");
        }
    }
    String::from_utf8(bytes).expect("text")
}

fn stress() -> String {
    let comment = "Logging op latencies for Cassandra Stress";
    let tags = [("READ-st", 1), ("READ-rt", 3), ("WRITE-st", 2)];
    log(IntervalLogWriterBuilder::new().add_comment(comment), START_S, &tags)
}

fn series(text: &str, options: &Options) -> (String, Vec<Series>) {
    let latencies = read("x.hlog", text, options).expect("a log");
    let LatencyData::Measured(series) = latencies.content else { panic!("they were measured") };
    (latencies.summary, series)
}

fn error(text: &str, options: &Options) -> String {
    read("x.hlog", text, options).expect_err("an odd log").to_string()
}

#[test]
fn the_intervals_of_a_tag_have_the_quantiles_that_were_recorded() {
    let (found, series) = series(&stress(), &Options::default());
    assert_eq!(
        found,
        "HdrHistogram log, 3 tags, 20 intervals, nanoseconds (the default for this tool); \
         reads: READ-st; writes: WRITE-st; left out: READ-rt (it includes the time before a \
         request was sent)"
    );
    let names: Vec<(&str, SeriesKind)> =
        series.iter().map(|series| (series.name.as_str(), series.kind)).collect();
    assert_eq!(names, [("READ-st", SeriesKind::Read), ("WRITE-st", SeriesKind::Write)]);
    for (series, slowness) in series.iter().zip([1, 2]) {
        let mut all = interval(0, slowness);
        (1..20).for_each(|number| all.add(interval(number, slowness)).expect("it grows"));
        for quantile in [0.001, 0.5, 0.9, 0.99, 0.999] {
            let value_ms = all.value_at_quantile(quantile) as f64 / 1e6;
            let (low_ms, high_ms) =
                series.distribution.quantile_bounds_ms(quantile).expect("2,000 times");
            assert!(low_ms <= value_ms && value_ms <= high_ms, "{quantile}: {value_ms}");
            assert!(high_ms - low_ms < value_ms * 0.002, "three digits");
        }
    }
}

#[test]
fn a_part_of_a_log_is_chosen_by_its_offset_whatever_its_times_count_from() {
    let log_from = |comments: &[(&str, u64)], from_s: u64| {
        let mut builder = IntervalLogWriterBuilder::new();
        for (name, time_s) in comments {
            builder.add_comment(&format!("[{name}: {time_s}.000 (seconds since epoch)]"));
        }
        log(&mut builder, from_s, &[("READ", 1)])
    };
    let options = Options {
        unit: Some(Unit::Nanoseconds),
        from_s: Some(5.0),
        to_s: Some(8.0),
        ..Options::default()
    };
    let expected: Vec<f64> = {
        let mut part = interval(5, 1);
        (6..8).for_each(|number| part.add(interval(number, 1)).expect("it grows"));
        [0.5, 0.99].map(|quantile| part.value_at_quantile(quantile) as f64 / 1e6).into()
    };
    let start = ("StartTime", START_S);
    for text in [
        log_from(&[], START_S),
        log_from(&[start], START_S),
        log_from(&[start], 0),
        log_from(&[start, ("BaseTime", START_S)], 0),
        log_from(&[start, ("BaseTime", START_S - 60)], 60),
    ] {
        let (found, series) = series(&text, &options);
        assert_eq!(
            found,
            "HdrHistogram log, 1 tag, 3 intervals, nanoseconds (as given); reads: READ; nothing is left out",
            "{}",
            &text[..200]
        );
        for (quantile, value_ms) in [0.5, 0.99].into_iter().zip(&expected) {
            let (low_ms, high_ms) =
                series[0].distribution.quantile_bounds_ms(quantile).expect("300 times");
            assert!(low_ms <= *value_ms && *value_ms <= high_ms, "{value_ms}");
        }
    }
    let late = Options { from_s: Some(30.0), to_s: None, ..options };
    assert_eq!(
        error(&log_from(&[], START_S), &late),
        "no interval begins in this part of the log, which is 20 seconds long"
    );
}

#[test]
fn a_log_of_ycsb_names_its_operation_and_other_logs_have_that_of_their_file() {
    let write = |comment: &str| {
        let mut builder = IntervalLogWriterBuilder::new();
        let text = log(builder.add_comment(comment), START_S, &[("", 1)]);
        // YCSB writes no tags.
        text.replace("Tag=,", "")
    };
    let (found, ycsb) = series(&write("[Logging for: UPDATE]"), &Options::default());
    assert_eq!(
        found,
        "HdrHistogram log, 20 intervals, microseconds (the default for this tool); writes: UPDATE; nothing is left out"
    );
    assert_eq!((ycsb[0].name.as_str(), ycsb[0].kind), ("UPDATE", SeriesKind::Write));
    let options = Options { unit: Some(Unit::Microseconds), ..Options::default() };
    let other = read("READ.hdr", &write("a log"), &options).expect("a log");
    let LatencyData::Measured(series) = other.content else { panic!("they were measured") };
    assert_eq!(series[0].kind, SeriesKind::Read);
}

#[test]
fn tags_are_chosen_by_name_or_by_a_part_of_it() {
    let tag = |tag: &str| Options { tag: Some(tag.to_owned()), ..Options::default() };
    let (found, of_part) = series(&stress(), &tag("rt"));
    assert_eq!(
        found,
        "HdrHistogram log, 1 tag, 20 intervals, nanoseconds (the default for this tool); reads: READ-rt; nothing is left out"
    );
    assert_eq!((of_part[0].name.as_str(), of_part[0].kind), ("READ-rt", SeriesKind::Read));
    assert_eq!(
        error(&stress(), &tag("scan")),
        "there is no tag scan; the file has READ-st, READ-rt, WRITE-st"
    );
}

#[test]
fn the_parts_of_a_long_log_may_be_decoded_in_any_order() {
    let long = stress();
    let histograms: Vec<(u32, &str)> = (1..)
        .zip(long.lines())
        .filter_map(|(number, line)| Some((number, &line[line.find("HIST")?..])))
        .collect();
    let histograms = histograms.repeat(60);
    let parts = batch::batches([&histograms[..]].into_iter());
    assert!(parts.len() > 2, "there are several");
    let sums = |decoded| batch::sums(1, decoded).expect("they are whole");
    let backwards = parts.iter().rev().map(Batch::decode).collect();
    let shown = |sums: Vec<Vec<BucketCounts>>| -> Vec<Bucket> {
        sums.iter().flatten().flat_map(|counts| counts.buckets(1.0)).collect()
    };
    assert_eq!(shown(sums(backwards)), shown(sums(batch::decode(&parts))));
}

#[test]
fn logs_of_odd_forms_are_refused_with_the_line() {
    let good = stress();
    let plain = Options::default();
    let replaced = |from: &str, to: &str| good.replacen(from, to, 1);
    let cut = good.trim_end();
    let cases = [
        (good.lines().next().expect("a comment").to_owned(), "the log has no intervals"),
        (replaced("HISTFAAA", "HIST*AAA"), "line 2: its histogram is damaged or incomplete"),
        (cut[..cut.len() - 9].to_owned(), "line 61: its histogram is damaged or incomplete"),
        (format!("{good}Tag=READ-st,1700"), "line 62: this is not an interval"),
        (format!("{good}1700.000,1.000"), "line 62: this is not an interval"),
    ];
    for (text, expected) in cases {
        let error = error(&text, &plain);
        assert!(error.starts_with(expected), "{error:?} is not {expected:?}");
    }
    let unnamed = good.replace("Cassandra Stress", "tests");
    let error = read("x", &unnamed, &plain).expect_err("no unit");
    assert_eq!(error.setting, Some(Setting::Unit), "{error}");
}

#[test]
fn a_given_unit_is_before_the_usual_one_and_impossible_times_ask_for_it() {
    let microseconds = Options { unit: Some(Unit::Microseconds), ..Options::default() };
    assert!(series(&stress(), &microseconds).0.contains("microseconds (as given)"));
    let mut bytes = Vec::new();
    let mut serializer = V2DeflateSerializer::new();
    let mut builder = IntervalLogWriterBuilder::new();
    let mut writer = builder
        .add_comment(STRESS_COMMENT)
        .begin_log_with(&mut bytes, &mut serializer)
        .expect("it is written");
    let mut histogram = Histogram::<u64>::new(3).expect("three digits");
    histogram.record_n(900, 50).expect("it grows");
    for tag in ["raw-read", "co-fixed-read"] {
        let written = writer.write_histogram(
            &histogram,
            Duration::ZERO,
            Duration::from_secs(1),
            Tag::new(tag),
        );
        written.expect("it is written");
    }
    let bench = String::from_utf8(bytes).expect("text");
    assert!(error(&bench, &Options::default()).contains("their median is 901"));
    assert_eq!(series(&bench, &microseconds).1.len(), 1, "the same reads are not counted twice");
}

#[test]
fn the_intervals_without_a_tag_can_be_chosen() {
    let mut builder = IntervalLogWriterBuilder::new();
    let text = log(builder.add_comment("[Logged with jHiccup 2]"), START_S, &[("", 1), ("A", 5)])
        .replace("Tag=,", "");
    let latencies = read("x", &text, &Options::default()).expect("a log");
    assert_eq!(latencies.tags(), ["untagged", "A"]);
    let untagged = Options { tag: Some("untagged".to_owned()), ..Options::default() };
    assert_eq!(series(&text, &untagged).1, series(&text, &Options::default()).1[..1]);
}

#[test]
fn a_log_is_the_same_after_a_spreadsheet_and_inside_other_text() {
    let plain = series(&stress(), &Options::default());
    let quoted: Vec<String> =
        stress().lines().map(|line| format!("\"{}\",,", line.replace(',', "\",\""))).collect();
    for text in [
        stress().replace(',', ";").replace('.', ","),
        quoted.join("\r\n"),
        format!("Our log:\n{}Regards\n", stress()),
    ] {
        assert_eq!(series(&text, &Options::default()), plain, "{}", &text[..200]);
    }
}
