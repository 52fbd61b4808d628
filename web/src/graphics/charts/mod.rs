//! The painter of all charts. It draws their traces with plotters, on a canvas that lies under their texts.

mod palette;

use plotters::coord::Shift;
use plotters::prelude::{
    Circle, Color, DashedLineSeries, DrawingArea, IntoDrawingArea, PathElement, Polygon,
};
use plotters_canvas::CanvasBackend;
use ringside_viewer::views::staleness::picture::{Chart, Form, Trace};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

pub(crate) use palette::Palette;

/// The length of a dash and of the gap after it, in scene units.
const DASH: f64 = 6.0;

/// Paints a chart. `unit_px` is the length of a scene unit in CSS pixels. If the browser refuses, the canvas stays as it is.
pub(crate) fn paint(canvas: &HtmlCanvasElement, chart: &Chart, unit_px: f64, palette: &Palette) {
    let scale = unit_px * gloo::utils::window().device_pixel_ratio().max(1.0);
    let size = chart.scene.size;
    let Some(area) =
        cleared(canvas, [size.width, size.height].map(|length| (length * scale).round() as u32))
    else {
        return;
    };
    for trace in &chart.traces {
        draw(&area, trace, scale, palette);
    }
}

fn cleared(
    canvas: &HtmlCanvasElement,
    [width, height]: [u32; 2],
) -> Option<DrawingArea<CanvasBackend, Shift>> {
    if (canvas.width(), canvas.height()) != (width, height) {
        canvas.set_width(width);
        canvas.set_height(height);
    }
    // Pixels are not a part of the document. This change of it sends them to the second window.
    canvas.set_attribute("data-painted", "").ok()?;
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.clear_rect(0.0, 0.0, width.into(), height.into());
    context.set_line_join("round");
    Some(CanvasBackend::with_canvas_object(canvas.clone())?.into_drawing_area())
}

fn draw(area: &DrawingArea<CanvasBackend, Shift>, trace: &Trace, scale: f64, palette: &Palette) {
    let pixels = |length: f64| (length * scale).round() as i32;
    let colour = palette.colour(trace.ink).mix(trace.opacity);
    let stroke = |width: f64| colour.stroke_width(pixels(width).max(1).cast_unsigned());
    let points: Vec<(i32, i32)> =
        trace.points.iter().map(|point| (pixels(point.x), pixels(point.y))).collect();
    let dots = |radius, style| {
        points.iter().try_for_each(|centre| area.draw(&Circle::new(*centre, pixels(radius), style)))
    };
    _ = match trace.form {
        Form::Line(width) => area.draw(&PathElement::new(points, stroke(width))),
        Form::Dashed(width) => {
            DashedLineSeries::new(points, pixels(DASH), pixels(DASH), stroke(width))
                .into_iter()
                .try_for_each(|dashes| area.draw(&dashes))
        }
        Form::Area => area.draw(&Polygon::new(points, colour.filled())),
        Form::Dots(radius) => dots(radius, colour.filled()),
        Form::Rings(radius) => dots(radius, stroke(1.0)),
    };
}
