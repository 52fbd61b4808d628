//! The colours of charts, read from the stylesheet.

use plotters::style::RGBColor;
use ringside_viewer::views::staleness::picture::Ink;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

use crate::graphics::css_number;

/// The colour of each [`Ink`], and the size of small letters.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Palette {
    data: RGBColor,
    muted: RGBColor,
    card: RGBColor,
    grid: RGBColor,
    bad: RGBColor,
    warning: RGBColor,
    /// The font size, in CSS pixels.
    pub(crate) letters_px: f64,
}

impl Palette {
    /// Reads the computed style of an element with a canvas, or returns `None` if the browser has none for it.
    pub(crate) fn of(element: &Element) -> Option<Self> {
        let read = |element: &Element, name: &str| {
            gloo::utils::window().get_computed_style(element).ok()??.get_property_value(name).ok()
        };
        let letters_px = css_number(&read(element, "font-size")?)?;
        // A token may be a system colour such as `CanvasText`, which the browser resolves only where it is used.
        let canvas: HtmlElement = element.query_selector("canvas").ok()??.dyn_into().ok()?;
        let colour = |name: &str| {
            canvas.style().set_property("color", &format!("var({name})")).ok()?;
            parse(&read(&canvas, "color")?)
        };
        Some(Self {
            data: colour("--ink")?,
            muted: colour("--ink-soft")?,
            card: colour("--surface")?,
            grid: colour("--rule")?,
            bad: colour("--bad")?,
            warning: colour("--warning")?,
            letters_px,
        })
    }

    pub(super) const fn colour(&self, ink: Ink) -> RGBColor {
        match ink {
            Ink::Data => self.data,
            Ink::Muted => self.muted,
            Ink::Card => self.card,
            Ink::Grid => self.grid,
            Ink::Bad => self.bad,
            Ink::Warning => self.warning,
        }
    }
}

/// Parses a computed colour, such as `rgb(31, 95, 196)`.
fn parse(text: &str) -> Option<RGBColor> {
    let mut parts = text.split(['(', ',', ')']).skip(1).map(|part| part.trim().parse().ok());
    Some(RGBColor(parts.next()??, parts.next()??, parts.next()??))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computed_colours_are_parsed() {
        assert_eq!(parse("rgb(31, 95, 196)"), Some(RGBColor(31, 95, 196)));
        assert_eq!(parse("rgba(0, 0, 255, 0.8)"), Some(RGBColor(0, 0, 255)));
        for odd in ["", "Canvas", "rgb(1, 2)", "#1f5fc4"] {
            assert_eq!(parse(odd), None, "{odd}");
        }
    }
}
