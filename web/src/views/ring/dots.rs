//! The canvas of the background traffic. Unlike a change of SVG, a change of a canvas needs no layout of the document.

use ringside_viewer::drawing::scene::{Dots, Rect};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

use crate::graphics::css_number;
use crate::views::picture::DrawnScene;

/// A canvas that covers the area of the dots, and draws in scene units.
pub(super) struct DotCanvas {
    context: CanvasRenderingContext2d,
    area: Rect,
    unit_px: f64,
    shown_path: String,
}

impl DotCanvas {
    /// Puts a canvas on the area of the dots, and takes their colour and thickness from the stylesheet.
    pub(super) fn new(canvas: &HtmlCanvasElement, drawn: &DrawnScene, dots: &Dots) -> Option<Self> {
        let window = gloo::utils::window();
        let area = dots.area;
        let scale = drawn.unit_px * window.device_pixel_ratio();
        canvas.set_class_name(&format!("moving over {}", dots.paint.class()));
        canvas.set_attribute("style", &drawn.style_over(area)).ok()?;
        canvas.set_width((area.width * scale) as u32);
        canvas.set_height((area.height * scale) as u32);
        let style = window.get_computed_style(canvas).ok()??;
        let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.unchecked_into();
        context.set_stroke_style_str(&style.get_property_value("stroke").ok()?);
        context.set_line_width(css_number(&style.get_property_value("stroke-width").ok()?)?);
        context.set_line_cap("round");
        context.scale(scale, scale).ok()?;
        context.translate(-area.corner().x, -area.corner().y).ok()?;
        Some(Self { context, area, unit_px: drawn.unit_px, shown_path: String::new() })
    }

    pub(super) fn covers(&self, drawn: &DrawnScene, dots: &Dots) -> bool {
        (self.area, self.unit_px) == (dots.area, drawn.unit_px)
    }

    pub(super) fn show(&mut self, path: String) {
        if path == self.shown_path {
            return;
        }
        let corner = self.area.corner();
        self.context.clear_rect(corner.x, corner.y, self.area.width, self.area.height);
        if let Ok(path) = Path2d::new_with_path_string(&path) {
            self.context.stroke_with_path(&path);
        }
        self.shown_path = path;
    }
}
