//! The colours of charts, read from the stylesheet.

use plotters::style::RGBColor;
use ringside_viewer::views::staleness::picture::Ink;
use web_sys::Element;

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
    /// Reads the computed style of an element, or returns `None` if the browser has none for it.
    pub(crate) fn of(element: &Element) -> Option<Self> {
        let style = gloo::utils::window().get_computed_style(element).ok().flatten()?;
        let read = |name: &str| style.get_property_value(name).unwrap_or_default();
        let colour = |name: &str| parse(read(name).trim());
        Some(Self {
            data: colour("--ink"),
            muted: colour("--ink-soft"),
            card: colour("--surface"),
            grid: colour("--rule"),
            bad: colour("--bad"),
            warning: colour("--warning"),
            letters_px: css_number(&read("font-size"))?,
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
