//! A chart as plain data: axes, lines, thresholds and points.
//!
//! The app paints a plot on a canvas, and a report writes it as SVG.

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
    /// A value of x that gets a vertical line and a name.
    pub marked_x: Option<Threshold>,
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

impl Plot {
    /// Builds a plot of lines only.
    pub fn of_lines(x_axis: Axis, y_axis: Axis, lines: Vec<Line>) -> Self {
        let band = Vec::new();
        let thresholds = Vec::new();
        let point_series = Vec::new();
        Self { x_axis, y_axis, lines, band, thresholds, marked_x: None, point_series }
    }

    /// Whether there is nothing to draw.
    pub fn is_empty(&self) -> bool {
        self.point_series.iter().all(|series| series.points.is_empty())
            && self.lines.iter().all(|line| line.measured_points().next().is_none())
    }
}
