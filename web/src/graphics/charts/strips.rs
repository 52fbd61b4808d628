//! The painter of a live chart. Names, present values and all labels are HTML around the canvas.

use plotters::prelude::{
    ChartBuilder, Circle, Color, DashedLineSeries, LineSeries, PathElement, Polygon, RGBAColor,
};
use ringside_viewer::pictures::strips::{Strip, Strips, TimeSpan};
use web_sys::HtmlCanvasElement;

use super::surface::{PaintResult, PlottersChart, Surface};

/// The room above and below each strip, as shares of its height. The styles of `.live-axis` have the same numbers.
const ROOM_ABOVE: f64 = 0.3;
const ROOM_BELOW: f64 = 0.04;

/// The height in a strip at which the bars of alerts begin.
const ALERTS_FROM: f64 = 0.94;

/// The radius of the dot at the end of a line, in CSS pixels.
const TIP: f64 = 4.0;

/// Paints the strips on a canvas, one below the other and all equally high.
pub(crate) fn paint_strips(canvas: &HtmlCanvasElement, strips: &Strips) {
    if let Some(surface) = Surface::of(canvas) {
        let _ = StripsPainter { surface: &surface, strips }.paint();
    }
}

struct StripsPainter<'a> {
    surface: &'a Surface,
    strips: &'a Strips,
}

impl StripsPainter<'_> {
    fn paint(&self) -> PaintResult {
        let Surface { area, palette, .. } = self.surface;
        // Both axes run from 0 to 1 in all charts.
        let mut whole = ChartBuilder::on(area)
            .margin_right(self.pixels(TIP))
            .build_cartesian_2d(0.0..1.0, 0.0..1.0)?;
        self.bands(&mut whole, &self.strips.partitions, 0.0, palette.bad.mix(0.09))?;
        for mark in &self.strips.marks {
            let x = self.strips.time.position(mark.at_ms);
            if x > 0.0 {
                self.dashed(&mut whole, [(x, 0.0), (x, 1.0)])?;
            }
        }
        let height = area.dim_in_pixel().1;
        let count = self.strips.strips.len() as u32;
        let room = |share: f64| (share * f64::from(height / count)) as u32;
        for (index, strip) in (0..).zip(&self.strips.strips) {
            let mut chart = ChartBuilder::on(area)
                .margin_top(height * index / count + room(ROOM_ABOVE))
                .margin_bottom(height - height * (index + 1) / count + room(ROOM_BELOW))
                .margin_right(self.pixels(TIP))
                .build_cartesian_2d(0.0..1.0, 0.0..1.0)?;
            self.strip(&mut chart, strip)?;
        }
        Ok(())
    }

    fn strip(&self, chart: &mut PlottersChart<'_>, strip: &Strip) -> PaintResult {
        let palette = &self.surface.palette;
        self.bands(chart, &strip.alerts, ALERTS_FROM, palette.bad.mix(0.6))?;
        let base = palette.grid_colour.stroke_width(self.pixels(1.0));
        let heights =
            strip.axis.ticks.iter().map(|tick| strip.axis.position(tick.value)).chain([0.0]);
        chart.draw_series(heights.map(|y| PathElement::new(vec![(0.0, y), (1.0, y)], base)))?;
        let colour = if strip.is_harm { palette.bad } else { palette.data_colour };
        let positions: Vec<Option<(f64, f64)>> = strip
            .values
            .iter()
            .map(|(at_ms, value)| {
                Some((self.strips.time.position(*at_ms), strip.axis.position((*value)?)))
            })
            .collect();
        for piece in positions.split(Option::is_none) {
            let piece: Vec<(f64, f64)> = piece.iter().filter_map(|position| *position).collect();
            let (Some(&first), Some(&last)) = (piece.first(), piece.last()) else { continue };
            let mut corners = piece.clone();
            corners.extend([(last.0, 0.0), (first.0, 0.0)]);
            chart.draw_series([Polygon::new(corners, colour.mix(0.14).filled())])?;
            chart.draw_series(LineSeries::new(piece, colour.stroke_width(self.pixels(2.0))))?;
            chart.draw_series([Circle::new(last, self.pixels(TIP), colour.filled())])?;
        }
        if let Some(threshold) = strip.threshold {
            let y = strip.axis.position(threshold);
            self.dashed(chart, [(0.0, y), (1.0, y)])?;
        }
        Ok(())
    }

    /// Fills spans of time from a height up to the top.
    fn bands(
        &self,
        chart: &mut PlottersChart<'_>,
        bands: &[TimeSpan],
        bottom: f64,
        colour: RGBAColor,
    ) -> PaintResult {
        for band in bands {
            let from = self.strips.time.position(band.from_ms);
            let to = self.strips.time.position(band.to_ms);
            let corners = vec![(from, bottom), (from, 1.0), (to, 1.0), (to, bottom)];
            chart.draw_series([Polygon::new(corners, colour.filled())])?;
        }
        Ok(())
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
