//! A canvas that is ready to be painted.

use plotters::coord::Shift;
use plotters::coord::types::RangedCoordf64;
use plotters::prelude::{Cartesian2d, ChartContext, DrawingArea, IntoDrawingArea};
use plotters_canvas::CanvasBackend;
use web_sys::HtmlCanvasElement;

use super::labels::TextWriter;
use super::palette::Palette;

/// The chart context of plotters.
pub(super) type PlottersChart<'a> =
    ChartContext<'a, CanvasBackend, Cartesian2d<RangedCoordf64, RangedCoordf64>>;

/// The result of painting. An error is the browser's, and leaves the chart partly painted.
pub(super) type PaintResult = Result<(), Box<dyn std::error::Error>>;

/// An empty canvas, with its colours and a writer of text.
pub(super) struct Surface {
    pub(super) area: DrawingArea<CanvasBackend, Shift>,
    pub(super) palette: Palette,
    pub(super) text_writer: TextWriter,
    /// The device pixels for each CSS pixel.
    pub(super) density: f64,
}

impl Surface {
    /// Fits a canvas to its place and to the device's pixels, and clears it. Returns `None` if it is not displayed.
    pub(super) fn of(canvas: &HtmlCanvasElement) -> Option<Self> {
        let density = gloo::utils::window().device_pixel_ratio().max(1.0);
        let pixels = |css: i32| (f64::from(css) * density).round() as u32;
        let width = pixels(canvas.client_width());
        let height = pixels(canvas.client_height());
        if width == 0 || height == 0 {
            return None;
        }
        // Setting a size clears the canvas, even to the size that it has.
        if (canvas.width(), canvas.height()) != (width, height) {
            canvas.set_width(width);
            canvas.set_height(height);
        }
        // Pixels are not a part of the document. This change of it sends them to the second window.
        _ = canvas.set_attribute("data-painted", "");
        let palette = Palette::of(canvas)?;
        let area = CanvasBackend::with_canvas_object(canvas.clone())?.into_drawing_area();
        let text_writer = TextWriter::on(canvas, &palette, density)?;
        text_writer.clear(width, height);
        Some(Self { area, palette, text_writer, density })
    }
}
