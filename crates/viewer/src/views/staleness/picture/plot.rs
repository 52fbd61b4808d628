//! The layout of a single plot.

use ringside_lab::plot::{self, Line, Plot, Stroke};

use super::{Chart, Field, Form, GAP, Ink, LINE, Trace, margin_for, wrap};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Size, Text, TextStyle};

/// Returns the left and the right edge that leave room for a plot's ticks, and for the names at the ends of its lines.
pub(super) fn plot_edges(plot: &Plot, size: Size) -> [f64; 2] {
    let lines = plot.lines.iter().filter(|_| plot.band.is_empty()).map(|line| &line.name);
    let points = plot.point_series.iter().flat_map(|series| &series.points);
    let names = lines.chain(points.filter_map(|point| point.label.as_ref()));
    [
        margin_for(plot.y_axis.ticks.iter().map(|tick| &tick.text)),
        size.width - margin_for(names).max(2.0 * LINE),
    ]
}

impl Chart {
    /// Lays out a plot. The `legend` stands in its upper right corner.
    pub fn of_plot(plot: &Plot, legend: &[String], description: &str, size: Size) -> Self {
        Self::new(size).with_plot(plot, legend, description, 0.0, plot_edges(plot, size))
    }

    /// Adds a plot that reaches from the height `top` to the bottom, between its left and its right edge.
    pub(super) fn with_plot(
        self,
        plot: &Plot,
        legend: &[String],
        description: &str,
        top: f64,
        [left, right]: [f64; 2],
    ) -> Self {
        let size = self.scene.size;
        let mut chart = self;
        chart.scene.describe(description);
        let points = || plot.point_series.iter().flat_map(|series| &series.points);
        // Forecasts meet at their ends, so their names stand where they begin.
        let has_forecast = !plot.band.is_empty();
        let legend: Vec<String> =
            legend.iter().flat_map(|line| wrap(line, 0.75 * (right - left))).collect();
        // Below another plot, the legend stands above the grid.
        let is_stacked = top > 0.0;
        let head_rows = if is_stacked { legend.len() as f64 + 0.3 } else { 0.0 };
        let field = Field {
            stretch: None,
            across: &plot.x_axis,
            up: &plot.y_axis,
            left,
            right,
            top: top + head_rows.max(1.7) * LINE,
            bottom: size.height - 2.5 * LINE,
        };
        chart.scene.try_text(
            Text::note(Point::new(1.0, top + LINE / 2.0), &plot.y_axis.name).aligned(Align::Start),
        );
        chart.scene.try_text(
            Text::note(Point::new(field.right, size.height - LINE / 2.0), &plot.x_axis.name)
                .aligned(Align::End),
        );
        chart.grid(&field);
        chart.ticks_below(&field);
        let end_aligned =
            |y: f64| Text::note(Point::new(field.right - GAP, y), "").aligned(Align::End);
        let has_legend = is_stacked && chart.try_lines(&end_aligned(top + LINE / 2.0), &legend);
        for line in plot.lines.iter().filter(|_| has_forecast) {
            chart.name_forecast(&field, line);
        }
        if !has_legend {
            (1..6).any(|row| {
                chart.try_lines(&end_aligned(field.top + f64::from(row) * LINE), &legend)
            });
        }
        chart.confidence_band(&field, plot);
        for threshold in &plot.thresholds {
            chart.trace(Ink::Muted, Form::Dashed(1.0), field.level(threshold.value));
            chart.label_beside(
                Point::new(field.left, field.y(threshold.value)),
                &threshold.name,
                1,
            );
        }
        if let Some(mark) = &plot.marked_x {
            chart.mark_time(&field, mark);
        }
        for line in &plot.lines {
            chart.line(&field, &line.values, Ink::Data, line.stroke, 2.0);
            if !has_forecast && let Some((at, value)) = line.measured_points().next_back() {
                chart.label_beside(field.point(at, value), &line.name, 3);
            }
        }
        for point in points() {
            chart.measured_point(&field, point);
        }
        chart
    }

    /// Writes the name of a line above its beginning, or else below it. The present forecast is bold.
    fn name_forecast(&mut self, field: &Field<'_>, line: &Line) {
        let Some((at, value)) = line.measured_points().next() else { return };
        let style = if line.stroke == Stroke::Solid { TextStyle::Bold } else { TextStyle::Note };
        // Where the name of the axis is in the way, the place beside it is still above the line.
        let beside = TextStyle::Note.width(&field.up.name);
        [(GAP, -0.8), (beside, -0.8), (GAP, 0.8), (GAP, -2.0), (GAP, 2.0)].into_iter().any(
            |(right, rows)| {
                let place = field.point(at, value).moved(right, rows * LINE);
                self.scene.try_text(Text::new(style, place, &line.name).aligned(Align::Start))
            },
        );
    }

    /// Draws a vertical line, with its name on the side that has room.
    fn mark_time(&mut self, field: &Field<'_>, mark: &plot::Threshold) {
        let foot = field.point(mark.value, 0.0);
        let head = Point::new(foot.x, field.top);
        self.trace(Ink::Muted, Form::Dashed(1.0), vec![foot, head]);
        self.scene.describe(&format!("{}.", mark.name));
        let beside = |offset: f64, align| {
            Text::note(head.moved(offset, LINE / 2.0), &mark.name).strong().aligned(align)
        };
        _ = self.scene.try_text(beside(GAP, Align::Start))
            || self.scene.try_text(beside(-GAP, Align::End));
    }

    fn confidence_band(&mut self, field: &Field<'_>, plot: &Plot) {
        let Some(line) = plot.lines.first().filter(|_| !plot.band.is_empty()) else { return };
        let intervals = line.values.iter().zip(&plot.band);
        let low = intervals.clone().map(|((at, _), (low, _))| field.point(*at, *low));
        let high = intervals.rev().map(|((at, _), (_, high))| field.point(*at, *high));
        self.traces.push(Trace {
            ink: Ink::Data,
            opacity: 0.15,
            form: Form::Area,
            points: low.chain(high).collect(),
        });
    }

    fn measured_point(&mut self, field: &Field<'_>, point: &plot::Point) {
        let centre = field.point(point.at, point.value);
        if point.is_faint {
            self.trace(Ink::Muted, Form::Rings(3.5), vec![centre]);
        } else {
            self.trace(
                Ink::Muted,
                Form::Line(1.0),
                vec![field.point(point.at, point.low), field.point(point.at, point.high)],
            );
            self.trace(Ink::Data, Form::Dots(4.5), vec![centre]);
        }
        if let Some(label) = &point.label {
            // In the margin, the label makes way for the names of the lines.
            self.label_beside(centre, label, if centre.x < field.right { 1 } else { 4 });
        }
    }

    /// Writes a text to the upper right of a point, in the first free one of some rows.
    fn label_beside(&mut self, point: Point, text: &str, rows: u32) {
        let mut places = (0..rows).map(|row| point.moved(GAP, -LINE * (f64::from(row) + 0.5)));
        places.any(|at| self.scene.try_text(Text::note(at, text).aligned(Align::Start)));
    }
}
