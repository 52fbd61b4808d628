//! A chart as plain data: axes, lines, thresholds and points.
//!
//! The app paints a plot on a canvas, and a report writes it as SVG. The plot's table and summary are built from the
//! same values, so all forms agree.

use ringside_language::text;

use crate::axis::Axis;

/// The stroke of a line, which distinguishes lines without colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stroke {
    /// A solid line.
    Solid,
    /// A dashed line.
    Dashed,
    /// A dotted line.
    Dotted,
    /// A thin solid line.
    Thin,
    /// A grey line, for outdated values.
    Grey,
    /// No line: the values are only in the table.
    TableOnly,
}

/// A line of a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// The line's name. It labels the line in the chart and its column in the table.
    pub name: String,
    /// The stroke of the line.
    pub stroke: Stroke,
    /// The (x, y) pairs, in ascending order of x. The y value is `None` where nothing was measured.
    pub values: Vec<(f64, Option<f64>)>,
}

impl Line {
    /// Creates a line from (x, y) pairs.
    pub fn new(
        name: &str,
        stroke: Stroke,
        values: impl IntoIterator<Item = (f64, Option<f64>)>,
    ) -> Self {
        Self { name: name.to_owned(), stroke, values: values.into_iter().collect() }
    }

    /// Lists the (x, y) pairs that have a measured value.
    pub fn measured_points(&self) -> impl DoubleEndedIterator<Item = (f64, f64)> {
        self.values.iter().filter_map(|(at, value)| Some((*at, (*value)?)))
    }
}

/// A threshold, drawn as a horizontal line.
#[derive(Clone, Debug, PartialEq)]
pub struct Threshold {
    /// The text that labels the threshold in the chart, such as `page above 5 s` for an alert that pages an operator.
    pub name: String,
    /// The value at which the threshold lies.
    pub value: f64,
}

/// A measured value with its interval of uncertainty, such as a confidence interval.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Point {
    /// The position on the horizontal axis.
    pub at: f64,
    /// The position on the vertical axis.
    pub value: f64,
    /// The lower end of the interval.
    pub low: f64,
    /// The upper end of the interval.
    pub high: f64,
    /// Whether the point is drawn faintly because it is less reliable, for example because it is based on few reads.
    pub is_faint: bool,
    /// The text beside the point, if any. Where two labels would overlap, only the earlier point's label is drawn.
    pub label: Option<String>,
}

/// A named series of points.
#[derive(Clone, Debug, PartialEq)]
pub struct PointSeries {
    /// The name of the series in the legend.
    pub name: String,
    /// The stroke of the line that these points belong to, for example the line that predicts these measurements.
    pub stroke: Stroke,
    /// The points.
    pub points: Vec<Point>,
}

/// A chart: its axes and everything that is drawn between them.
#[derive(Clone, Debug, PartialEq)]
pub struct Plot {
    /// The horizontal axis.
    pub x_axis: Axis,
    /// The vertical axis.
    pub y_axis: Axis,
    /// The lines.
    pub lines: Vec<Line>,
    /// The lower and upper bound of a band around the first line, for each of its x values. Empty if there is no band.
    pub band: Vec<(f64, f64)>,
    /// The thresholds.
    pub thresholds: Vec<Threshold>,
    /// The series of points.
    pub point_series: Vec<PointSeries>,
}

/// The values of a chart as a table, newest row first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Table {
    /// The column headers. The first column holds the x values, and each further column holds the values of one line.
    pub headers: Vec<String>,
    /// The cells of each row.
    pub rows: Vec<Vec<String>>,
    /// The number of older rows that were left out because of the limit on rows.
    pub omitted_row_count: usize,
}

/// The table cell for a missing value.
const MISSING_VALUE: &str = "\u{2013}";

impl Plot {
    /// Builds a plot of lines only.
    pub fn of_lines(x_axis: Axis, y_axis: Axis, lines: Vec<Line>) -> Self {
        let band = Vec::new();
        let thresholds = Vec::new();
        let point_series = Vec::new();
        Self { x_axis, y_axis, lines, band, thresholds, point_series }
    }

    /// Whether there is nothing to draw.
    pub fn is_empty(&self) -> bool {
        self.point_series.iter().all(|series| series.points.is_empty())
            && self.lines.iter().all(|line| line.measured_points().next().is_none())
    }

    /// Lists the name and the last measured value of each line, for screen readers. Lines without values are left out.
    pub fn summary(&self) -> String {
        let describe_latest = |line: &Line| {
            let (_, value) = line.measured_points().next_back()?;
            Some(format!("{} {}", line.name, self.y_axis.format_value(value)))
        };
        self.lines.iter().filter_map(describe_latest).collect::<Vec<_>>().join(", ")
    }

    /// Builds a table with one row for each x value, but at most `max_rows` rows. The x values are treated as times,
    /// and the newest row comes first. All lines must have the same x values.
    pub fn table(&self, max_rows: usize) -> Table {
        let names = self.lines.iter().map(|line| line.name.clone());
        let first_line_values = self.lines.first().map_or(&[][..], |line| &line.values);
        let row = |index: usize| {
            let values = self.lines.iter().map(move |line| {
                let value = line.values.get(index).and_then(|(_, value)| *value);
                value.map_or(MISSING_VALUE.to_owned(), |value| self.y_axis.format_value(value))
            });
            std::iter::once(self.x_axis.format_value(first_line_values[index].0))
                .chain(values)
                .collect()
        };
        Table {
            // Each x value is the end of a measured period, so the first column is headed "until".
            headers: std::iter::once(text!("until").to_owned()).chain(names).collect(),
            rows: (0..first_line_values.len()).rev().take(max_rows).map(row).collect(),
            omitted_row_count: first_line_values.len().saturating_sub(max_rows),
        }
    }
}

/// Returns the value that a vertical axis must reach: the highest measured value, or 10% above a threshold if that is
/// higher. A threshold of more than three times the highest value is ignored, because the lines would then be squeezed
/// against the bottom of the chart.
pub fn y_axis_max(values: impl Iterator<Item = f64>, thresholds: &[Threshold]) -> f64 {
    let max_measured = values.fold(0.0, f64::max);
    let is_near_values =
        |threshold: &&Threshold| max_measured <= 0.0 || threshold.value <= max_measured * 3.0;
    thresholds
        .iter()
        .filter(is_near_values)
        .fold(max_measured, |axis_max, threshold| axis_max.max(threshold.value * 1.1))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plot() -> Plot {
        let line = |name, values: [Option<f64>; 3]| {
            Line::new(name, Stroke::Solid, [100.0, 200.0, 300.0].into_iter().zip(values))
        };
        let lines = vec![
            line("p50", [Some(1.0), None, Some(3.0)]),
            line("p99", [Some(2.0), Some(4.0), None]),
        ];
        Plot::of_lines(Axis::virtual_time(0.0, 300.0), Axis::linear_ms("age", 4.0), lines)
    }

    #[test]
    fn the_table_contains_the_values_of_the_lines_newest_first() {
        let table = plot().table(2);
        assert_eq!(table.headers, ["until", "p50", "p99"]);
        assert_eq!(table.rows[0], ["0.300 s", "3.0 ms", MISSING_VALUE]);
        assert_eq!(table.rows[1], ["0.200 s", MISSING_VALUE, "4.0 ms"]);
        assert_eq!((table.rows.len(), table.omitted_row_count), (2, 1));
    }

    #[test]
    fn the_summary_is_the_latest_value_of_each_line() {
        assert_eq!(plot().summary(), "p50 3.0 ms, p99 4.0 ms");
        assert!(!plot().is_empty());
    }

    #[test]
    fn a_threshold_far_above_does_not_flatten_the_lines() {
        let thresholds = [Threshold { name: String::new(), value: 100.0 }];
        assert!((y_axis_max([10.0].into_iter(), &thresholds) - 10.0).abs() < 1e-9);
        assert!((y_axis_max([60.0].into_iter(), &thresholds) - 110.0).abs() < 1e-9);
        assert!((y_axis_max([0.0].into_iter(), &thresholds) - 110.0).abs() < 1e-9);
    }
}
