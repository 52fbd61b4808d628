//! The report's section "Over time", which charts staleness, hints and the repair backlog against virtual time.
//!
//! A run's measurements are recorded in up to 600 consecutive time *windows*. This module merges the windows into
//! *intervals* whose length is the same for all runs, so that the lines are smooth and two runs can be compared. The
//! share of stale reads is computed over all reads of an interval. The staleness age is the highest of its windows, and
//! the hints and the backlog are those at its end.

use ringside_staleness::Window;

use super::chart::{Chart, RUN_STROKES};
use super::document::{Block, ReportTable};
use super::run::{EMPTY_CELL, ReportedRun, format_time};
use ringside_lab::axis::{Axis, round_step};
use ringside_lab::format::{configured_duration, duration, percent, thousands};
use ringside_lab::plot::{Line, Plot};

/// The maximum number of points on a line.
const MAX_POINTS: f64 = 75.0;
/// The maximum number of rows in the table.
const MAX_ROWS: f64 = 12.0;

/// The minimum length of an interval. A window lasts at least one second, so shorter intervals would often be empty.
const MIN_INTERVAL_MS: f64 = 1e3;

/// For each interval of a run: the end time in milliseconds, and a quantity's value (`None` if nothing was measured).
type IntervalValues = Vec<(f64, Option<f64>)>;

/// A quantity over time.
struct Quantity {
    /// The title of the chart.
    title: &'static str,
    /// The name in the table.
    name: &'static str,
    /// Returns the value for the windows of one interval, or `None` if nothing was measured.
    value_of: fn(&[Window]) -> Option<f64>,
    /// Creates the vertical axis, given the largest value to show.
    make_axis: fn(f64) -> Axis,
    format: fn(f64) -> String,
}

const QUANTITIES: [Quantity; 4] = [
    Quantity {
        title: "Stale reads over time",
        name: "stale reads",
        value_of: |windows| {
            let sum = |count_of: fn(&Window) -> u64| windows.iter().map(count_of).sum::<u64>();
            let stale = sum(|window| window.stale);
            let reads = sum(|window| window.reads);
            (reads > 0).then(|| stale as f64 / reads as f64)
        },
        make_axis: |max| Axis::shares("share of stale reads", max),
        format: percent,
    },
    Quantity {
        title: "Staleness age over time",
        name: "staleness age",
        value_of: |windows| windows.iter().filter_map(|window| window.age_ms.max).reduce(f64::max),
        make_axis: |max| Axis::linear_ms("age of the stalest read", max),
        format: |ms| format_time(Some(ms)),
    },
    Quantity {
        title: "Hints over time",
        name: "hints",
        value_of: |windows| windows.last().map(|window| window.hints as f64),
        make_axis: |max| Axis::counts("hints that nodes keep for others", max),
        format: |count| thousands(count as u64),
    },
    Quantity {
        title: "Repair backlog over time",
        name: "stale replicas",
        // `debt` is the size of the repair backlog.
        value_of: |windows| windows.last().map(|window| window.debt as f64),
        make_axis: |max| Axis::counts("replicas that lack an acknowledged write", max),
        format: |count| thousands(count as u64),
    },
];

/// Returns the section with a chart for each quantity, and a table of the same data. A quantity that is always zero
/// gets no chart, and is only mentioned in a sentence.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let windows_by_run: Vec<Vec<Window>> = runs.iter().map(|run| run.lab.series()).collect();
    let end_ms = windows_by_run.iter().flatten().map(|window| window.to_ms).fold(0.0, f64::max);
    let mut blocks = vec![Block::Heading("Over time")];
    let mut always_zero_names = Vec::new();
    for quantity in QUANTITIES {
        match chart(&quantity, runs, &windows_by_run, end_ms) {
            Some(chart) => blocks.push(Block::Chart(chart)),
            None => always_zero_names.push(quantity.name),
        }
    }
    if !always_zero_names.is_empty() {
        blocks.push(Block::Text(format!(
            "Zero at every point of its chart: {}.",
            always_zero_names.join(", ")
        )));
    }
    if end_ms > 0.0 {
        blocks.push(Block::Table(table(runs, &windows_by_run, end_ms)));
        blocks.push(Block::Text(
            "Each row covers the time since the row above. The staleness age is the highest of that time, and the hints and \
             stale replicas are those at its end."
                .to_owned(),
        ));
    }
    blocks
}

/// Groups a run's windows into intervals of `interval_ms`, and computes a quantity's value for each interval.
fn interval_values(
    windows: &[Window],
    interval_ms: f64,
    value_of: fn(&[Window]) -> Option<f64>,
) -> IntervalValues {
    let mut intervals = Vec::new();
    let mut remaining = windows;
    while let Some(last_window) = remaining.last() {
        let interval_end_ms = (intervals.len() + 1) as f64 * interval_ms;
        // A window belongs to the interval that contains its midpoint.
        let window_count = remaining.partition_point(|window| {
            f64::midpoint(window.from_ms, window.to_ms) <= interval_end_ms
        });
        let (interval_windows, later_windows) = remaining.split_at(window_count);
        intervals.push((interval_end_ms.min(last_window.to_ms), value_of(interval_windows)));
        remaining = later_windows;
    }
    intervals
}

/// Returns the chart of a quantity, or `None` if the quantity is always zero.
fn chart(
    quantity: &Quantity,
    runs: &[ReportedRun<'_>],
    windows_by_run: &[Vec<Window>],
    end_ms: f64,
) -> Option<Chart> {
    // `round_step` rounds up to 1, 2 or 5 times a power of ten.
    let interval_ms = round_step(end_ms / MAX_POINTS).max(MIN_INTERVAL_MS);
    let mut lines = Vec::new();
    let mut run_descriptions = Vec::new();
    let mut max = 0.0;
    for ((run, windows), stroke) in runs.iter().zip(windows_by_run).zip(RUN_STROKES) {
        let values = interval_values(windows, interval_ms, quantity.value_of);
        let points = values
            .iter()
            .filter_map(|(interval_end_ms, value)| Some((*interval_end_ms, (*value)?)));
        let (peak_time_ms, peak_value) =
            points.fold((0.0, 0.0), |best, point| if point.1 > best.1 { point } else { best });
        run_descriptions.push(format!(
            "{}: at most {}, at about {}.",
            run.name,
            (quantity.format)(peak_value),
            configured_duration(duration(peak_time_ms))
        ));
        max = peak_value.max(max);
        lines.push(Line::new(run.name, stroke, values));
    }
    (max > 0.0).then(|| Chart {
        title: quantity.title.to_owned(),
        description: run_descriptions.join(" "),
        plot: Box::new(Plot::of_lines(
            Axis::virtual_time(0.0, end_ms),
            (quantity.make_axis)(max),
            lines,
        )),
    })
}

fn table(runs: &[ReportedRun<'_>], windows_by_run: &[Vec<Window>], end_ms: f64) -> ReportTable {
    let interval_ms = round_step(end_ms / MAX_ROWS).max(MIN_INTERVAL_MS);
    let headers_of = |run: &ReportedRun<'_>| {
        QUANTITIES.map(|quantity| match runs {
            [_] => quantity.name.to_owned(),
            _ => format!("{}, {}", run.name, quantity.name),
        })
    };
    let headers = std::iter::once("until".to_owned()).chain(runs.iter().flat_map(headers_of));
    let columns: Vec<_> = windows_by_run
        .iter()
        .flat_map(|windows| {
            QUANTITIES.map(|quantity| {
                (quantity.format, interval_values(windows, interval_ms, quantity.value_of))
            })
        })
        .collect();
    let row_count = columns.iter().map(|(_, intervals)| intervals.len()).max().unwrap_or(0);
    let row = |index: usize| {
        let row_end_ms = ((index + 1) as f64 * interval_ms).min(end_ms);
        let cell = |(format, intervals): &(fn(f64) -> String, IntervalValues)| {
            let value = intervals.get(index).and_then(|(_, value)| *value);
            value.map_or(EMPTY_CELL.to_owned(), format)
        };
        std::iter::once(configured_duration(duration(row_end_ms)))
            .chain(columns.iter().map(cell))
            .collect()
    };
    ReportTable { headers: headers.collect(), rows: (0..row_count).map(row).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_contain_every_window_once() {
        let window = |number: u32| Window {
            from_ms: f64::from(number) * 100.0,
            to_ms: f64::from(number + 1) * 100.0,
            reads: 1,
            ..Window::default()
        };
        let windows: Vec<Window> = (0..47).map(window).collect();
        let reads = |windows: &[Window]| Some(windows.len() as f64);
        let parts = interval_values(&windows, 1_000.0, reads);
        let ends: Vec<f64> = parts.iter().map(|(end, _)| *end).collect();
        assert_eq!(ends, [1_000.0, 2_000.0, 3_000.0, 4_000.0, 4_700.0]);
        let counts: Vec<f64> = parts.iter().filter_map(|(_, count)| *count).collect();
        assert_eq!(counts, [10.0, 10.0, 10.0, 10.0, 7.0]);
    }
}
