//! The painter of a live chart. The canvas lies behind the HTML with the names, figures and axes, which also lays out the strips.

use plotters::prelude::{
    ChartBuilder, Circle, Color, DashedLineSeries, LineSeries, PathElement, Polygon,
};
use ringside_lab::axis::Unit;
use ringside_viewer::pictures::strips::{Series, Strip, Strips};
use web_sys::HtmlCanvasElement;

use super::labels::Anchor;
use super::surface::{PaintResult, PlottersChart, Surface};

/// The radius of the dot at the end of a line, in CSS pixels.
const TIP: f64 = 4.0;

/// Paints each strip at the height of its element of the class `live-plot`.
pub(crate) fn paint_strips(canvas: &HtmlCanvasElement, strips: &Strips) {
    let top = canvas.get_bounding_client_rect().top();
    let edges = |number: usize| {
        let plot = canvas
            .parent_element()?
            .query_selector(&format!(".live-strip:nth-child({number}) .live-plot"))
            .ok()??;
        let area = plot.get_bounding_client_rect();
        Some([area.top() - top, area.bottom() - top])
    };
    let edges: Vec<[f64; 2]> = (1..=strips.strips.len()).filter_map(edges).collect();
    if let Some(surface) = Surface::of(canvas) {
        let _ = StripsPainter { surface: &surface, strips }.paint(&edges);
    }
}

struct StripsPainter<'a> {
    surface: &'a Surface,
    strips: &'a Strips,
}

impl StripsPainter<'_> {
    fn paint(&self, edges: &[[f64; 2]]) -> PaintResult {
        let Surface { area, palette, .. } = self.surface;
        // Both axes run from 0 to 1 in all charts.
        let mut whole = ChartBuilder::on(area)
            .margin_right(self.pixels(TIP))
            .build_cartesian_2d(0.0..1.0, 0.0..1.0)?;
        for span in &self.strips.partitions {
            let [from, to] =
                [span.from_ms, span.to_ms].map(|at_ms| self.strips.time.position(at_ms));
            let corners = vec![(from, 0.0), (from, 1.0), (to, 1.0), (to, 0.0)];
            whole.draw_series([Polygon::new(corners, palette.bad.mix(0.09).filled())])?;
        }
        for mark in &self.strips.marks {
            let x = self.strips.time.position(mark.at_ms);
            if x > 0.0 {
                self.dashed(&mut whole, [(x, 0.0), (x, 1.0)])?;
            }
        }
        let height = area.dim_in_pixel().1;
        for (strip, [top, bottom]) in self.strips.strips.iter().zip(edges) {
            // A low chart hides the plots of the SLOs that are met.
            if bottom <= top {
                continue;
            }
            let mut chart = ChartBuilder::on(area)
                .margin_top(self.pixels(*top))
                .margin_bottom(height.saturating_sub(self.pixels(*bottom)))
                .margin_right(self.pixels(TIP))
                .build_cartesian_2d(0.0..1.0, 0.0..1.0)?;
            self.strip(&mut chart, strip)?;
        }
        Ok(())
    }

    fn strip(&self, chart: &mut PlottersChart<'_>, strip: &Strip) -> PaintResult {
        let grid = self.surface.palette.grid_colour.stroke_width(self.pixels(1.0));
        let heights = strip.axis.ticks.iter().map(|tick| strip.axis.position(tick.value));
        chart.draw_series(heights.map(|y| PathElement::new(vec![(0.0, y), (1.0, y)], grid)))?;
        if let Some(slo) = &strip.slo {
            let y = strip.axis.position(slo.threshold.value);
            self.dashed(chart, [(0.0, y), (1.0, y)])?;
        }
        for (index, line) in strip.lines.iter().enumerate().rev() {
            self.line(chart, strip, line, index > 0)?;
        }
        self.label_phases(chart, strip);
        Ok(())
    }

    fn line(
        &self,
        chart: &mut PlottersChart<'_>,
        strip: &Strip,
        line: &Series,
        is_dashed: bool,
    ) -> PaintResult {
        let palette = &self.surface.palette;
        let colour = if line.is_harm { palette.bad } else { palette.data_colour };
        let stroke = colour.stroke_width(self.pixels(if line.is_harm { 3.0 } else { 2.0 }));
        let radius =
            self.pixels(if self.strips.time.unit == Unit::Count { 3.0 * TIP } else { TIP });
        for piece in line.values.split(|(_, value)| value.is_none()) {
            let piece: Vec<(f64, f64)> = piece
                .iter()
                .filter_map(|(at_ms, value)| {
                    Some((self.strips.time.position(*at_ms), strip.axis.position((*value)?)))
                })
                .collect();
            let Some(&last) = piece.last() else { continue };
            if is_dashed {
                let dash = self.pixels(5.0).cast_signed();
                chart.draw_series(DashedLineSeries::new(piece, dash, dash, stroke))?;
            } else {
                chart.draw_series(LineSeries::new(piece, stroke))?;
            }
            chart.draw_series([Circle::new(last, radius, colour.filled())])?;
        }
        Ok(())
    }

    /// Writes the figure of each phase above its line, unless the phase is too short for it.
    fn label_phases(&self, chart: &PlottersChart<'_>, strip: &Strip) {
        let Surface { text_writer, palette, .. } = self.surface;
        let height = text_writer.height();
        let mut written: Vec<(i32, f64)> = Vec::new();
        for line in &strip.lines {
            let writer =
                text_writer.in_colour(if line.is_harm { palette.bad } else { palette.data_colour });
            for label in &line.labels {
                let [(left, y), (right, _)] = [label.span.from_ms, label.span.to_ms].map(|at_ms| {
                    chart.backend_coord(&(
                        self.strips.time.position(at_ms),
                        strip.axis.position(label.value),
                    ))
                });
                let mut y = f64::from(y) - 0.7 * height;
                if let Some((_, taken)) = written
                    .iter()
                    .find(|(other, taken)| *other == left && (y - taken).abs() < height)
                {
                    y = if *taken > 1.5 * height { taken - height } else { taken + height };
                }
                if writer.width(&label.text) < f64::from(right - left) {
                    writer.write(&label.text, f64::from(left + right) / 2.0, y, Anchor::Middle);
                    written.push((left, y));
                }
            }
        }
    }

    fn dashed(&self, chart: &mut PlottersChart<'_>, ends: [(f64, f64); 2]) -> PaintResult {
        let style = self.surface.palette.muted_colour.stroke_width(self.pixels(1.0));
        let dash = self.pixels(6.0).cast_signed();
        chart.draw_series(DashedLineSeries::new(ends, dash, dash, style))?;
        Ok(())
    }

    /// Converts CSS pixels to device pixels.
    fn pixels(&self, css: f64) -> u32 {
        (css * self.surface.density).round() as u32
    }
}
