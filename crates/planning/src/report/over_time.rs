//! The section with the charts over virtual time.
//!
//! A run has up to 600 windows. They are merged into intervals of equal length, so that the lines are smooth and two
//! runs can be compared. Merging is exact: counts are added, and ages and levels keep their maximum.

use ringside_staleness::Window;

use super::chart::{Chart, STROKES};
use super::document::{Block, ReportTable};
use super::side::{NOTHING, Side, time};
use ringside_lab::axis::{Axis, round_step};
use ringside_lab::format::{configured_duration, duration, percent, thousands};
use ringside_lab::plot::{Line, Plot};

/// The maximum number of points on a line.
const PARTS: f64 = 75.0;
/// The maximum number of rows in the table.
const ROWS: f64 = 12.0;

/// The minimum length of an interval. This is the length of the shortest window, so no interval is empty.
const WINDOW_MS: f64 = 1e3;

/// The end time in milliseconds and the value of each interval of a run.
type Parts = Vec<(f64, Option<f64>)>;

/// A quantity over time.
struct Quantity {
    title: &'static str,
    /// The name in the table.
    name: &'static str,
    /// Returns the value over consecutive windows, or `None` if nothing was measured.
    value: fn(&[Window]) -> Option<f64>,
    /// Creates the vertical axis for a maximum value.
    axis: fn(f64) -> Axis,
    write: fn(f64) -> String,
}

const QUANTITIES: [Quantity; 4] = [
    Quantity {
        title: "Stale reads over time",
        name: "stale reads",
        value: |windows| {
            let sum = |count: fn(&Window) -> u64| windows.iter().map(count).sum::<u64>();
            let (stale, reads) = (sum(|window| window.stale), sum(|window| window.reads));
            (reads > 0).then(|| stale as f64 / reads as f64)
        },
        axis: |max| Axis::shares("share of stale reads", max),
        write: percent,
    },
    Quantity {
        title: "Staleness age over time",
        name: "staleness age",
        value: |windows| highest(windows, |window| window.age_ms.max),
        axis: |max| Axis::ms("age of the stalest read", max),
        write: |ms| time(Some(ms)),
    },
    Quantity {
        title: "Hints over time",
        name: "hints",
        value: |windows| highest(windows, |window| Some(window.hints as f64)),
        axis: |max| Axis::counts("hints that nodes keep for others", max),
        write: |count| thousands(count as u64),
    },
    Quantity {
        title: "Repair backlog over time",
        name: "repair backlog",
        value: |windows| highest(windows, |window| Some(window.debt as f64)),
        axis: |max| Axis::counts("replicas that lack an acknowledged write", max),
        write: |count| thousands(count as u64),
    },
];

fn highest(windows: &[Window], value: fn(&Window) -> Option<f64>) -> Option<f64> {
    windows.iter().filter_map(value).reduce(f64::max)
}

/// Returns the section with a chart for each quantity, and a table of the same data. Quantities that are always zero
/// are named in a sentence instead of a chart.
pub(super) fn blocks(sides: &[Side<'_>]) -> Vec<Block> {
    let runs: Vec<Vec<Window>> = sides.iter().map(|side| side.lab.series()).collect();
    let end_ms = runs.iter().flatten().map(|window| window.to_ms).fold(0.0, f64::max);
    let mut blocks = vec![Block::Heading("Over time")];
    let mut quiet = Vec::new();
    for quantity in QUANTITIES {
        match chart(&quantity, sides, &runs, end_ms) {
            Some(chart) => blocks.push(Block::Chart(chart)),
            None => quiet.push(quantity.name),
        }
    }
    if !quiet.is_empty() {
        blocks.push(Block::Text(format!("Always zero: {}.", quiet.join(", "))));
    }
    if end_ms > 0.0 {
        blocks.push(Block::Table(table(sides, &runs, end_ms)));
    }
    blocks
}

/// Groups a run's windows into intervals of `length_ms`, and computes a quantity's value for each interval.
fn parts(windows: &[Window], length_ms: f64, value: fn(&[Window]) -> Option<f64>) -> Parts {
    let mut parts = Vec::new();
    let mut rest = windows;
    while let Some(last) = rest.last() {
        let end = (parts.len() + 1) as f64 * length_ms;
        // A window belongs to the interval that contains its midpoint.
        let number =
            rest.partition_point(|window| f64::midpoint(window.from_ms, window.to_ms) <= end);
        let (part, later) = rest.split_at(number);
        parts.push((end.min(last.to_ms), value(part)));
        rest = later;
    }
    parts
}

/// Returns the chart of a quantity, or `None` if it is zero all the time.
fn chart(
    quantity: &Quantity,
    sides: &[Side<'_>],
    runs: &[Vec<Window>],
    end_ms: f64,
) -> Option<Chart> {
    let length_ms = round_step(end_ms / PARTS).max(WINDOW_MS);
    let (mut lines, mut description, mut max) = (Vec::new(), Vec::new(), 0.0);
    for ((side, windows), stroke) in sides.iter().zip(runs).zip(STROKES) {
        let values = parts(windows, length_ms, quantity.value);
        let peak = values.iter().filter_map(|(at, value)| Some((*at, (*value)?)));
        let peak = peak.fold((0.0, 0.0), |best, point| if point.1 > best.1 { point } else { best });
        description.push(format!(
            "{}: at most {}, at about {}.",
            side.name,
            (quantity.write)(peak.1),
            configured_duration(duration(peak.0))
        ));
        max = peak.1.max(max);
        lines.push(Line::new(side.name, stroke, values));
    }
    (max > 0.0).then(|| Chart {
        title: quantity.title.to_owned(),
        description: description.join(" "),
        plot: Box::new(Plot::of_lines(
            Axis::virtual_time(0.0, end_ms),
            (quantity.axis)(max),
            lines,
        )),
    })
}

fn table(sides: &[Side<'_>], runs: &[Vec<Window>], end_ms: f64) -> ReportTable {
    let length_ms = round_step(end_ms / ROWS).max(WINDOW_MS);
    let of_side = |side: &Side<'_>| {
        QUANTITIES.map(|quantity| match sides {
            [_] => quantity.name.to_owned(),
            _ => format!("{}, {}", side.name, quantity.name),
        })
    };
    let heads = std::iter::once("until".to_owned()).chain(sides.iter().flat_map(of_side));
    let columns: Vec<_> = runs
        .iter()
        .flat_map(|windows| {
            QUANTITIES.map(|quantity| (quantity.write, parts(windows, length_ms, quantity.value)))
        })
        .collect();
    let number = columns.iter().map(|(_, parts)| parts.len()).max().unwrap_or(0);
    let row = |index: usize| {
        let end = ((index + 1) as f64 * length_ms).min(end_ms);
        let cell = |(write, parts): &(fn(f64) -> String, Parts)| {
            let value = parts.get(index).and_then(|(_, value)| *value);
            value.map_or(NOTHING.to_owned(), write)
        };
        std::iter::once(configured_duration(duration(end)))
            .chain(columns.iter().map(cell))
            .collect()
    };
    ReportTable { heads: heads.collect(), rows: (0..number).map(row).collect() }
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
        let parts = parts(&windows, 1_000.0, reads);
        let ends: Vec<f64> = parts.iter().map(|(end, _)| *end).collect();
        assert_eq!(ends, [1_000.0, 2_000.0, 3_000.0, 4_000.0, 4_700.0]);
        let counts: Vec<f64> = parts.iter().filter_map(|(_, count)| *count).collect();
        assert_eq!(counts, [10.0, 10.0, 10.0, 10.0, 7.0]);
    }
}
