//! The colours and fonts of charts, read from the stylesheet.

use plotters::style::RGBColor;
use web_sys::Element;

use crate::graphics::css_number;

/// The colours and fonts of a chart.
#[derive(Clone, Debug)]
pub(super) struct Palette {
    /// The background colour, in CSS notation.
    pub(super) ground: String,
    /// The colour of text, in CSS notation.
    pub(super) text_colour: String,
    /// The colour of thresholds and intervals.
    pub(super) muted_colour: RGBColor,
    /// The colour of the grid lines at the ticks.
    pub(super) grid_colour: RGBColor,
    /// The colour of lines and points.
    pub(super) data_colour: RGBColor,
    /// The colour of stale reads, failures and partitions.
    pub(super) bad: RGBColor,
    /// The font size, in CSS pixels.
    pub(super) size_px: f64,
    /// The font family.
    pub(super) face: String,
}

impl Palette {
    /// Reads the palette from the computed style of a canvas, or returns `None` if the browser has no style
    /// for it.
    pub(super) fn of(canvas: &Element) -> Option<Self> {
        let style = gloo::utils::window().get_computed_style(canvas).ok().flatten()?;
        let read = |name: &str| {
            style.get_property_value(name).map(|text| text.trim().to_owned()).unwrap_or_default()
        };
        let colour = |name: &str| parse(&read(name));
        let size = read("font-size");
        Some(Self {
            ground: read("--page"),
            text_colour: read("--ink-soft"),
            muted_colour: colour("--ink-soft"),
            grid_colour: colour("--rule"),
            data_colour: colour("--ink"),
            bad: colour("--bad"),
            size_px: css_number(&size).unwrap_or(12.0),
            face: read("font-family"),
        })
    }
}

/// Parses a colour in the notation of the stylesheet's tokens, `#1f5fc4`. Returns grey for other notations.
fn parse(text: &str) -> RGBColor {
    let digits = text.strip_prefix('#').unwrap_or_default();
    let part = |from: usize| {
        let pair = digits.get(from..from + 2)?;
        u8::from_str_radix(pair, 16).ok()
    };
    match (part(0), part(2), part(4)) {
        (Some(red), Some(green), Some(blue)) => RGBColor(red, green, blue),
        _ => RGBColor(128, 128, 128),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_are_parsed_in_the_notation_of_the_tokens() {
        assert_eq!(parse("#1f5fc4"), RGBColor(0x1f, 0x5f, 0xc4));
        assert_eq!(parse("#1c212722"), RGBColor(0x1c, 0x21, 0x27));
        for odd in ["", "#12", "red", "#gggggg", "#é12345"] {
            assert_eq!(parse(odd), RGBColor(128, 128, 128), "{odd}");
        }
    }
}
