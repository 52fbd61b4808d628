//! Raw measurements of YCSB (`-p measurementtype=raw`): one line for each operation.
//!
//! ```text
//! READ latency raw data: op, timestamp(ms), latency(us)
//! READ,1700000000123,345
//! ```

use std::collections::BTreeMap;

use ringside_language::count;

use super::distribution::{Bucket, Distribution};
use super::parse_report::{ParseReport, UnitSource};
use super::problem::LatencyProblem;
use super::selection::Selection;
use super::series::{Series, SeriesKind};
use super::sheet::DecimalMark;
use super::{Format, Latencies, LatencyFileError, Options, Unit};

/// The part of the header line that stays the same if a spreadsheet saves the file.
const HEADER: &str = " latency raw data: op";
const SEPARATORS: [char; 3] = [',', ';', '\t'];

/// Whether the first lines of a file are raw YCSB data. If a header names a unit other than microseconds, the file is
/// an ordinary table instead.
pub(super) fn is_raw_ycsb(lines: &[&str]) -> bool {
    // A timestamp in milliseconds since 1970 has 13 digits until the year 2286.
    let is_row =
        |line: &&str| parse_operation(line).is_some_and(|(_, time_ms, _)| time_ms.ilog10() == 12);
    let has_microseconds = |first_row: usize| {
        let header = lines[..first_row].iter().rfind(|line| !line.is_empty());
        let unit = header.and_then(|header| Unit::in_name(header.rsplit(SEPARATORS).next()?));
        unit.is_none_or(|unit| unit == Unit::Microseconds)
    };
    lines.iter().any(|line| line.contains(HEADER))
        || lines.iter().position(is_row).is_some_and(has_microseconds)
}

/// Reads the latencies of each kind of operation.
pub(super) fn read(
    name: &str,
    text: &str,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let names = text.lines().filter_map(parse_operation).map(|(name, ..)| name);
    let selection = Selection::new(options.tag.as_deref(), names)?;
    let mut counts: BTreeMap<&str, BTreeMap<u64, f64>> = BTreeMap::new();
    let mut start_ms = None;
    let mut has_data_begun = false;
    for (line_number, line) in (1..).zip(text.lines()) {
        let Some((name, time_ms, latency_us)) = parse_operation(line) else {
            // YCSB's standard output has other lines before the first header, and summary lines that begin with `[`.
            let is_header = line.contains(HEADER);
            has_data_begun |= is_header;
            let is_damaged =
                cells(line).count() == 3 && cells(line).any(|cell| parse_integer(cell).is_some());
            let is_other_output = !(has_data_begun || is_damaged)
                || is_header
                || line.trim_start_matches('"').starts_with('[');
            if is_other_output || !line.contains(char::is_alphanumeric) {
                continue;
            }
            return Err(LatencyProblem::NotAMeasurement.at_line(line_number));
        };
        has_data_begun = true;
        let offset_s = (time_ms as f64 - *start_ms.get_or_insert(time_ms) as f64) / 1e3;
        if options.includes_time(offset_s) && selection.contains(name) {
            *counts.entry(name).or_default().entry(latency_us).or_default() += 1.0;
        }
    }
    let mut parse_report = ParseReport::default();
    let unit = parse_report.record_unit(
        options.resolve_unit(Some(Unit::Microseconds), None)?,
        UnitSource::ToolDefault,
        options,
    );
    let series = counts.iter().filter_map(|(name, counts)| {
        // YCSB truncates latencies to whole microseconds.
        let buckets = counts.iter().map(|(&us, &weight)| {
            let [from_ms, to_ms] = [us, us + 1].map(|us| us as f64 * unit.ms());
            Bucket { from_ms, to_ms, weight }
        });
        let distribution = Distribution::new(buckets.collect(), true)?;
        Some(Series { name: (*name).to_owned(), kind: SeriesKind::from_name(name), distribution })
    });
    let series: Vec<Series> = series.collect();
    let measurement_count: f64 =
        series.iter().filter_map(|series| series.distribution.count()).sum();
    let count = count!(measurement_count as u64, "# measurement", "# measurements");
    parse_report.into_latencies(&format!("{}, {count}", Format::Ycsb.name()), name, series, options)
}

/// Parses a line into the operation's name, its time in milliseconds since 1970, and its latency in microseconds.
fn parse_operation(line: &str) -> Option<(&str, u64, u64)> {
    let mut cells = cells(line);
    let name = cells.next().filter(|name| name.starts_with(char::is_alphabetic))?;
    let time_ms = parse_integer(cells.next()?).filter(|time_ms| *time_ms > 0)?;
    let latency_us =
        parse_integer(cells.next()?).filter(|latency_us| u32::try_from(*latency_us).is_ok())?;
    cells.all(str::is_empty).then_some((name, time_ms, latency_us))
}

/// Splits a line into cells. The first separator in the line decides which separator is used.
fn cells(line: &str) -> impl Iterator<Item = &str> {
    let separator = line.chars().find(|character| SEPARATORS.contains(character));
    let mut is_quoted = false;
    let cells = line.split(move |character| {
        is_quoted ^= character == '"';
        Some(character) == separator && !is_quoted
    });
    cells.map(|cell| cell.trim().trim_matches('"'))
}

/// Reads a whole number, also as spreadsheets write it: `1500.0`, `1,500`, `1.7E+12`.
fn parse_integer(cell: &str) -> Option<u64> {
    cell.parse().ok().or_else(|| {
        let numbers =
            [DecimalMark::Point, DecimalMark::Comma].into_iter().filter_map(|mark| mark.read(cell));
        // If both marks give an integer, the larger reading is the one with a thousands separator.
        numbers
            .filter(|number| number.fract() == 0.0 && *number >= 0.0)
            .map(|number| number as u64)
            .max()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::latencies::LatencyData;

    fn raw() -> String {
        let row = |at: u64| {
            let name = if at.is_multiple_of(2) { "READ" } else { "UPDATE" };
            format!("{name},{},{}\n", 1_700_000_000_000 + at * 10, at + 1)
        };
        let header = |name: &str| format!("{name}{HEADER}, timestamp(ms), latency(us)\n");
        let rows: String = (0..2_000).map(row).collect();
        format!(
            "Raw data measurement: stdout\n{}{rows}{}[READ], p1, 3\n",
            header("READ"),
            header("X")
        )
    }

    #[test]
    fn each_operation_has_its_quantiles() {
        let latencies = read("x", &raw(), &Options::default()).expect("raw data");
        assert_eq!(
            latencies.summary,
            "raw YCSB data, 2\u{202f}000 measurements, microseconds (the default for this tool); \
             reads: READ; writes: UPDATE; nothing is left out"
        );
        let LatencyData::Measured(series) = latencies.content else { panic!("they were measured") };
        assert_eq!([series[0].kind, series[1].kind], [SeriesKind::Read, SeriesKind::Write]);
        let (low_ms, high_ms) =
            series[1].distribution.quantile_bounds_ms(0.99).expect("it is known");
        assert!((low_ms - 1.98).abs() < 1e-9 && (high_ms - 1.981).abs() < 1e-9, "{low_ms}");
    }

    #[test]
    fn a_spreadsheet_changes_nothing() {
        let of = |text: &str| crate::latencies::read("x", text.as_bytes(), &Options::default());
        let plain = of("READ,1700000000000,500\nREAD,1700000000001,700\n");
        assert!(plain.is_ok());
        for text in [
            "READ,\"1,700,000,000,000\",500.0\nREAD;1.700.000.000.001;700,00\n",
            "READ;1,7E+12;500;\nREAD;1,7E+12;700;\n;;;\n",
            "\"READ\",\"1700000000000\",\"500\"\nREAD\t1700000000001\t700\n",
        ] {
            assert_eq!(of(text), plain, "{text}");
        }
        let table = of("op,time,latency_ms\nREAD,1700000000000,5\n").expect("a table");
        assert!(table.summary.starts_with("table of operations, 1 measurement, milliseconds"));
    }

    #[test]
    fn a_part_of_the_time_can_be_chosen() {
        let options = Options { from_s: Some(5.0), to_s: Some(6.0), ..Options::default() };
        let latencies = read("x", &raw(), &options).expect("raw data");
        assert!(latencies.summary.contains(" 100 measurements"), "{}", latencies.summary);
    }

    #[test]
    fn a_line_at_fault_is_named() {
        let text = raw().replace("READ,1700000000020,3\n", "READ,1700000000020\n");
        let error = read("x", &text, &Options::default()).expect_err("a cut line").to_string();
        assert_eq!(error, "line 5: this is not a measurement, such as READ,1700000000123,345");
        let unit = Options { unit: Some(Unit::Milliseconds), ..Options::default() };
        let error = read("x", &raw(), &unit).expect_err("another unit").to_string();
        assert_eq!(error, "its times are in microseconds, not in milliseconds");
    }
}
