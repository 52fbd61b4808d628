//! The canvas of the space-time diagram.

use std::f64::consts::TAU;

use js_sys::Array;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

use super::css_number;
use ringside_viewer::pictures::diagram::Palette;
use ringside_viewer::pictures::diagram::Room;
use ringside_viewer::pictures::diagram::{Align, Item, Paint, Picture, Stroke, Words};
use ringside_viewer::pictures::values::{Hue, Outline};

/// The diagram's canvas with its context, colours and size.
#[derive(Debug)]
pub(crate) struct DiagramCanvas {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    palette: Palette,
    room: Room,
    /// The number of device pixels per CSS pixel.
    density: f64,
}

impl DiagramCanvas {
    /// Prepares a canvas, or returns `None` if the browser offers no 2D context.
    pub(crate) fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        let palette = read_palette(&canvas);
        let room = Room::default();
        let density = 1.0;
        let mut screen = Self { canvas, context, palette, room, density };
        screen.fit(0.0);
        Some(screen)
    }

    /// Fits the canvas to its displayed size and to the device's pixels, with the lanes scrolled down by
    /// `scrolled` CSS pixels.
    pub(crate) fn fit(&mut self, scrolled: f64) {
        let width = self.canvas.client_width();
        let height = self.canvas.client_height();
        self.room = Room { width: f64::from(width), height: f64::from(height), scrolled };
        self.density = gloo::utils::window().device_pixel_ratio().max(1.0);
        let pixels = |side: i32| (f64::from(side) * self.density).round() as u32;
        // Setting the size clears the canvas, even if the size stays the same.
        if (self.canvas.width(), self.canvas.height()) != (pixels(width), pixels(height)) {
            self.canvas.set_width(pixels(width));
            self.canvas.set_height(pixels(height));
        }
    }

    /// Reads the colours again, after the theme has changed.
    pub(crate) fn read_colours(&mut self) {
        self.palette = read_palette(&self.canvas);
    }

    /// Returns the room for the picture.
    pub(crate) const fn room(&self) -> Room {
        self.room
    }

    /// Returns the colours and the font.
    pub(crate) const fn palette(&self) -> &Palette {
        &self.palette
    }

    /// Paints a picture on the canvas.
    pub(crate) fn paint(&self, picture: &Picture) {
        let context = &self.context;
        let _ = context.set_transform(self.density, 0.0, 0.0, self.density, 0.0, 0.0);
        context.set_line_cap("butt");
        context.set_text_baseline("middle");
        for item in &picture.items {
            self.item(item);
        }
        context.set_global_alpha(1.0);
    }

    fn item(&self, item: &Item) {
        let context = &self.context;
        match item {
            Item::Lines(stroke, lines) => {
                self.take(*stroke);
                context.begin_path();
                for [x, y, to_x, to_y] in lines {
                    context.move_to(*x, *y);
                    context.line_to(*to_x, *to_y);
                }
                context.stroke();
            }
            Item::Fill(paint, alpha, areas) => {
                context.set_global_alpha(*alpha);
                context.set_fill_style_str(self.palette.colour(*paint));
                for [left, top, width, height] in areas {
                    context.fill_rect(*left, *top, *width, *height);
                }
            }
            Item::Marks(style, alpha, half, places) => {
                let colour = self.palette.colour(Paint::Soft);
                let ground = self.palette.colour(Paint::Ground);
                self.take(Stroke { alpha: *alpha, ..Stroke::solid(Paint::Soft, 1.5) });
                context.set_fill_style_str(if style.filled { colour } else { ground });
                for [x, y] in places {
                    context.begin_path();
                    if let Some(radius) = style.shape.radius() {
                        // `arc` fails only for a negative radius.
                        let _ = context.arc(*x, *y, half * radius, 0.0, TAU);
                    }
                    for (right, down) in style.shape.corners() {
                        context.line_to(x + right * half, y + down * half);
                    }
                    context.close_path();
                    context.fill();
                    context.stroke();
                }
            }
            Item::Rings(stroke, radius, places) => {
                self.take(*stroke);
                for [x, y] in places {
                    context.begin_path();
                    let _ = context.arc(*x, *y, *radius, 0.0, TAU);
                    context.stroke();
                }
            }
            Item::Value(hue, outline, size, middle) => self.value(*hue, *outline, *size, *middle),
            Item::Words(words) => self.words(words),
        }
    }

    fn value(&self, hue: Hue, outline: Outline, size: f64, [x, y]: [f64; 2]) {
        let context = &self.context;
        let Ok(path) = Path2d::new_with_path_string(outline.path()) else { return };
        context.save();
        self.take(Stroke::solid(Paint::Ink, 1.1));
        context.set_fill_style_str(self.palette.colour(Paint::Value(hue)));
        let scale = size / 16.0;
        // A finite matrix is always accepted.
        let _ = context.transform(scale, 0.0, 0.0, scale, x - size / 2.0, y - size / 2.0);
        context.fill_with_path_2d(&path);
        context.stroke_with_path(&path);
        context.restore();
    }

    fn take(&self, stroke: Stroke) {
        let context = &self.context;
        context.set_global_alpha(stroke.alpha);
        context.set_stroke_style_str(self.palette.colour(stroke.paint));
        // The thinnest lines are one device pixel wide.
        let thinnest = stroke.width <= 1.0;
        context.set_line_width(if thinnest { 1.0 / self.density } else { stroke.width });
        let dash: Array = stroke.dash.iter().copied().map(JsValue::from_f64).collect();
        // Dashes of positive length are always accepted.
        let _ = context.set_line_dash(&dash);
    }

    fn words(&self, words: &Words) {
        let context = &self.context;
        context.set_global_alpha(1.0);
        context.set_fill_style_str(self.palette.colour(words.paint));
        let weight = if words.bold { 650 } else { 400 };
        context.set_font(&format!("{weight} {:.2}px {}", words.size, self.palette.face));
        context.set_text_align(match words.align {
            Align::Start => "start",
            Align::Middle => "center",
            Align::End => "end",
        });
        let _ = context.fill_text(&words.text, words.x, words.y);
    }
}

/// Reads the diagram's colours and font from the styles of its canvas.
fn read_palette(canvas: &HtmlCanvasElement) -> Palette {
    let style = gloo::utils::window().get_computed_style(canvas).ok().flatten();
    let read = |name: &str| {
        let value = style.as_ref().and_then(|style| style.get_property_value(name).ok());
        value.map(|text| text.trim().to_owned()).unwrap_or_default()
    };
    let mut palette = Palette::reading(read);
    palette.size_px = css_number(&read("font-size")).unwrap_or(palette.size_px);
    palette
}
