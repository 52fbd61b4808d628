//! Paints plots on a canvas.
//!
//! The `plotters` crate positions and draws everything between the axes. Text does not go through `plotters`, but is
//! written directly on the canvas. This is because `plotters` measures each label by inserting it into the document,
//! which would make the browser repeat its layout twenty times per chart.
//!
//! *Chart coordinates* are data values with the scale of their axis (linear or logarithmic) applied. `plotters` maps
//! chart coordinates linearly to device pixels.

use plotters::coord::Shift;
use plotters::prelude::{
    ChartBuilder, Circle, Color, DashedLineSeries, DrawingArea, LineSeries, PathElement, Polygon,
    ShapeStyle,
};
use plotters_canvas::CanvasBackend;
use ringside_lab::sorted::sort_by;
use web_sys::HtmlCanvasElement;

use super::labels::{Anchor, TextWriter};
use super::palette::Palette;
use super::surface::{PaintResult, PlottersChart, Surface};
use ringside_lab::plot::{Line, Plot, Point, Stroke};

/// Paints a plot on a canvas.
pub(crate) fn paint(canvas: &HtmlCanvasElement, plot: &Plot) {
    if let Some(Surface { area, palette, text_writer, density }) = Surface::of(canvas) {
        let painter = PlotPainter { plot, palette: &palette, text_writer: &text_writer, density };
        // A drawing error is ignored, because it only leaves the chart incomplete.
        let _ = painter.paint(&area);
    }
}

struct PlotPainter<'a> {
    plot: &'a Plot,
    palette: &'a Palette,
    text_writer: &'a TextWriter,
    /// The number of device pixels per CSS pixel.
    density: f64,
}

impl PlotPainter<'_> {
    fn paint(&self, area: &DrawingArea<CanvasBackend, Shift>) -> PaintResult {
        let plot = self.plot;
        let (left, right) = self.margins();
        let line_height = self.text_writer.height();
        let mut chart = ChartBuilder::on(area)
            .margin_left(left)
            .margin_right(right)
            .margin_top((line_height * 1.5) as i32)
            .margin_bottom((line_height * 2.7) as i32)
            .build_cartesian_2d(
                range(plot.x_axis.transformed_ends()),
                range(plot.y_axis.transformed_ends()),
            )?;
        self.draw_grid(&mut chart)?;
        self.draw_band(&mut chart)?;
        self.draw_thresholds(&mut chart)?;
        for line in &plot.lines {
            self.draw_line(&mut chart, line)?;
        }
        for point in self.points() {
            self.draw_point(&mut chart, point)?;
        }
        self.write_axis_labels(&chart);
        self.write_threshold_and_line_names(&chart);
        self.write_point_labels(&chart);
        Ok(())
    }

    /// Returns the left and right margins in device pixels. The left margin holds the labels of the y axis, and the
    /// right margin holds the names of lines and points.
    fn margins(&self) -> (i32, i32) {
        let widest = |texts: &mut dyn Iterator<Item = &str>| {
            texts.map(|text| self.text_writer.width(text)).fold(0.0, f64::max)
        };
        let ticks_width = widest(&mut self.plot.y_axis.ticks.iter().map(|tick| tick.text.as_str()));
        let names_width = widest(&mut self.visible_lines().map(|line| line.name.as_str()));
        let names_width =
            names_width.max(widest(&mut self.points().filter_map(|point| point.label.as_deref())));
        let gap = 8.0 * self.density;
        let last_tick_width =
            self.plot.x_axis.ticks.last().map_or(0.0, |tick| self.text_writer.width(&tick.text));
        ((ticks_width + gap) as i32, (names_width + gap).max(last_tick_width / 2.0) as i32)
    }

    /// Returns the lines to draw, leaving out lines that have no values or appear only in the table.
    fn visible_lines(&self) -> impl Iterator<Item = &Line> {
        let is_visible = |line: &&Line| {
            line.stroke != Stroke::TableOnly && line.measured_points().next().is_some()
        };
        self.plot.lines.iter().filter(is_visible)
    }

    fn points(&self) -> impl Iterator<Item = &Point> {
        self.plot.point_series.iter().flat_map(|series| &series.points)
    }

    /// Converts the data point with x = `at` and y = `value` to chart coordinates. The y is clamped to the vertical
    /// axis.
    fn chart_position(&self, at: f64, value: f64) -> (f64, f64) {
        let (bottom, top) = self.plot.y_axis.transformed_ends();
        (
            self.plot.x_axis.scale.transform(at),
            self.plot.y_axis.scale.transform(value).clamp(bottom, top),
        )
    }

    /// Converts CSS pixels to device pixels. The result is at least 1.
    fn device_pixels(&self, pixels: f64) -> u32 {
        (pixels * self.density).round().max(1.0) as u32
    }

    fn signed_device_pixels(&self, pixels: f64) -> i32 {
        self.device_pixels(pixels).cast_signed()
    }

    fn draw_grid(&self, chart: &mut PlottersChart<'_>) -> PaintResult {
        let (x_min, x_max) = self.plot.x_axis.transformed_ends();
        let style = self.palette.grid_colour.stroke_width(self.device_pixels(1.0));
        let grid_lines = self.plot.y_axis.ticks.iter().map(|tick| {
            let y = self.plot.y_axis.scale.transform(tick.value);
            PathElement::new(vec![(x_min, y), (x_max, y)], style)
        });
        chart.draw_series(grid_lines)?;
        Ok(())
    }

    /// Draws the confidence band around the first line.
    fn draw_band(&self, chart: &mut PlottersChart<'_>) -> PaintResult {
        let (plot, Some(line)) = (self.plot, self.plot.lines.first()) else { return Ok(()) };
        if plot.band.is_empty() {
            return Ok(());
        }
        let intervals = line.values.iter().map(|(at, _)| at).zip(&plot.band);
        let low = intervals.clone().map(|(at, (low, _))| self.chart_position(*at, *low));
        let high = intervals.rev().map(|(at, (_, high))| self.chart_position(*at, *high));
        let corners: Vec<(f64, f64)> = low.chain(high).collect();
        let style = self.palette.data_colour.mix(0.15).filled();
        chart.draw_series([Polygon::new(corners, style)])?;
        Ok(())
    }

    /// Draws each threshold as a dashed horizontal line, unless the threshold lies above the top of the y axis.
    fn draw_thresholds(&self, chart: &mut PlottersChart<'_>) -> PaintResult {
        let (x_min, x_max) = self.plot.x_axis.transformed_ends();
        let style = self.palette.muted_colour.stroke_width(self.device_pixels(1.25));
        let dash = self.signed_device_pixels(2.0);
        let gap = self.signed_device_pixels(4.0);
        for threshold in &self.plot.thresholds {
            if threshold.value <= self.plot.y_axis.to {
                let y = self.chart_position(0.0, threshold.value).1;
                let line = [(x_min, y), (x_max, y)];
                chart.draw_series(DashedLineSeries::new(line, dash, gap, style))?;
            }
        }
        Ok(())
    }

    /// Draws a line in segments, with gaps where values are missing.
    fn draw_line(&self, chart: &mut PlottersChart<'_>, line: &Line) -> PaintResult {
        let width = if line.stroke == Stroke::Thin { 1.0 } else { 2.0 };
        let opacity = if line.stroke == Stroke::Grey { 0.35 } else { 1.0 };
        let style = self.palette.data_colour.mix(opacity).stroke_width(self.device_pixels(width));
        let positions: Vec<Option<(f64, f64)>> = line
            .values
            .iter()
            .map(|(at, value)| Some(self.chart_position(*at, (*value)?)))
            .collect();
        for segment in positions.split(Option::is_none) {
            self.draw_segment(
                chart,
                segment.iter().filter_map(|position| *position),
                line.stroke,
                style,
            )?;
        }
        Ok(())
    }

    /// Draws a part of a line that has no gaps. A part with only one point is drawn as a dot.
    fn draw_segment(
        &self,
        chart: &mut PlottersChart<'_>,
        positions: impl Iterator<Item = (f64, f64)>,
        stroke: Stroke,
        style: ShapeStyle,
    ) -> PaintResult {
        let positions: Vec<(f64, f64)> = positions.collect();
        let (dash, gap) = match stroke {
            Stroke::TableOnly => return Ok(()),
            Stroke::Solid | Stroke::Thin | Stroke::Grey => (0, 0),
            Stroke::Dashed => (self.signed_device_pixels(7.0), self.signed_device_pixels(4.0)),
            Stroke::Dotted => (self.signed_device_pixels(2.0), self.signed_device_pixels(3.0)),
        };
        if let [position] = positions[..] {
            chart.draw_series([Circle::new(position, self.device_pixels(2.0), style.filled())])?;
        } else if dash > 0 {
            chart.draw_series(DashedLineSeries::new(positions, dash, gap, style))?;
        } else {
            chart.draw_series(LineSeries::new(positions, style))?;
        }
        Ok(())
    }

    /// Draws a point with its confidence interval. A faint point, which has too little data to be reliable, is small
    /// and hollow, and has no interval. If a point lies below the axis, only its interval is drawn.
    fn draw_point(&self, chart: &mut PlottersChart<'_>, point: &Point) -> PaintResult {
        let muted_style = self.palette.muted_colour.stroke_width(self.device_pixels(1.0));
        if !point.is_faint {
            let ends = vec![
                self.chart_position(point.at, point.low),
                self.chart_position(point.at, point.high),
            ];
            chart.draw_series([PathElement::new(ends, muted_style)])?;
        }
        if point.value >= self.plot.y_axis.from {
            let (radius, style) = if point.is_faint {
                (3.0, muted_style)
            } else {
                (4.0, self.palette.data_colour.filled())
            };
            let position = self.chart_position(point.at, point.value);
            chart.draw_series([Circle::new(position, self.device_pixels(radius), style)])?;
        }
        Ok(())
    }

    /// Writes the labels of the points, skipping any label that would overlap an earlier label.
    fn write_point_labels(&self, chart: &PlottersChart<'_>) {
        let gap = 5.0 * self.density;
        let height = self.text_writer.height();
        // The left edge, the right edge and the y of each label that has been written.
        let mut occupied: Vec<[f64; 3]> = Vec::new();
        for point in self.points() {
            let Some(label) = &point.label else { continue };
            let (x, y) = canvas_position(chart, self.chart_position(point.at, point.value));
            let right_edge = x + gap + self.text_writer.width(label);
            if occupied.iter().all(|[from, to, label_y]| {
                right_edge < *from || x > *to || (y - label_y).abs() > height
            }) {
                self.text_writer.write(label, x + gap, y - height / 2.0, Anchor::Left);
                occupied.push([x, right_edge, y]);
            }
        }
    }

    /// Writes the tick labels and the names of the axes.
    fn write_axis_labels(&self, chart: &PlottersChart<'_>) {
        let plot = self.plot;
        let text_writer = self.text_writer;
        let x_min = plot.x_axis.transformed_ends().0;
        let y_min = plot.y_axis.transformed_ends().0;
        let gap = 5.0 * self.density;
        for tick in &plot.y_axis.ticks {
            let (x, y) = canvas_position(chart, (x_min, plot.y_axis.scale.transform(tick.value)));
            text_writer.write(&tick.text, x - gap, y, Anchor::Right);
        }
        let mut previous_right_edge = f64::NEG_INFINITY;
        for tick in &plot.x_axis.ticks {
            let (x, y) = canvas_position(chart, (plot.x_axis.scale.transform(tick.value), y_min));
            let half_width = text_writer.width(&tick.text) / 2.0;
            // Skip a label that would overlap the previous one.
            if x - half_width > previous_right_edge + gap {
                text_writer.write(&tick.text, x, y + text_writer.height() * 0.8, Anchor::Middle);
                previous_right_edge = x + half_width;
            }
        }
        let (right, bottom) = canvas_position(chart, (plot.x_axis.transformed_ends().1, y_min));
        text_writer.write(
            &plot.x_axis.name,
            right,
            bottom + text_writer.height() * 2.0,
            Anchor::Right,
        );
        text_writer.write(&plot.y_axis.name, gap, text_writer.height() * 0.6, Anchor::Left);
    }

    /// Writes each threshold's name above its dashed line, and each line's name at the end of the line. If a threshold
    /// lies above the top of the y axis, its name is written at the top of the chart with an arrow.
    fn write_threshold_and_line_names(&self, chart: &PlottersChart<'_>) {
        let plot = self.plot;
        let gap = 5.0 * self.density;
        let x_min = plot.x_axis.transformed_ends().0;
        let y_max = plot.y_axis.transformed_ends().1;
        let mut x = 0.0;
        let mut previous_y = f64::NEG_INFINITY;
        for threshold in &plot.thresholds {
            let is_in_range = threshold.value <= plot.y_axis.to;
            let chart_y =
                if is_in_range { self.chart_position(0.0, threshold.value).1 } else { y_max };
            let (left, y) = canvas_position(chart, (x_min, chart_y));
            let (text, y) = if is_in_range {
                (threshold.name.clone(), y - self.text_writer.height() * 0.5)
            } else {
                (format!("\u{2191} {}", threshold.name), y + self.text_writer.height() * 0.6)
            };
            // If two thresholds are close together, their names go side by side.
            x = if (y - previous_y).abs() < self.text_writer.height() {
                x + gap * 3.0
            } else {
                left + gap
            };
            self.text_writer.write(&text, x, y, Anchor::Left);
            x += self.text_writer.width(&text);
            previous_y = y;
        }
        let mut line_ends: Vec<(f64, f64, &Line)> = self
            .visible_lines()
            .filter_map(|line| {
                let (at, value) = line.measured_points().next_back()?;
                let (x, y) = canvas_position(chart, self.chart_position(at, value));
                Some((x, y, line))
            })
            .collect();
        sort_by(&mut line_ends, |(_, one, _), (_, other, _)| one.total_cmp(other));
        let bottom = canvas_position(chart, (x_min, plot.y_axis.transformed_ends().0)).1;
        let label_ys =
            spread_apart(line_ends.iter().map(|(_, y, _)| *y), self.text_writer.height(), bottom);
        for ((x, _, line), y) in line_ends.iter().zip(label_ys) {
            self.text_writer.write(&line.name, x + gap, y, Anchor::Left);
        }
    }
}

fn range((from, to): (f64, f64)) -> std::ops::Range<f64> {
    from..to
}

/// Converts chart coordinates to device pixels on the canvas.
fn canvas_position(chart: &PlottersChart<'_>, position: (f64, f64)) -> (f64, f64) {
    let (x, y) = chart.backend_coord(&position);
    (f64::from(x), f64::from(y))
}

/// Spreads ascending y coordinates apart, so that labels of height `line_height` do not overlap and no label lies below
/// `bottom`.
fn spread_apart(ys: impl Iterator<Item = f64>, line_height: f64, bottom: f64) -> Vec<f64> {
    let mut spread: Vec<f64> = Vec::new();
    for y in ys {
        let min_y = spread.last().map_or(f64::NEG_INFINITY, |last| last + line_height);
        spread.push(y.max(min_y));
    }
    let mut max_y = bottom;
    for y in spread.iter_mut().rev() {
        *y = y.min(max_y);
        max_y = *y - line_height;
    }
    spread
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_do_not_overlap() {
        let heights = spread_apart([10.0, 11.0, 40.0, 95.0, 96.0].into_iter(), 10.0, 100.0);
        assert_eq!(heights, [10.0, 20.0, 40.0, 90.0, 100.0]);
        assert!(spread_apart([].into_iter(), 10.0, 100.0).is_empty());
    }
}
