//! The diagram's colours and font, read from the stylesheet.

use super::picture::Paint;
use crate::pictures::values::Hue;

/// The diagram's colours and font, as CSS writes them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Palette {
    /// The font family of words.
    pub face: String,
    /// The size of words, in CSS pixels.
    pub size_px: f64,
    paints: [String; PAINTS.len()],
    values: [String; Hue::ALL.len()],
}

/// The custom properties of the colours that are not those of values.
const PAINTS: [&str; 8] =
    ["--page", "--ink", "--ink-soft", "--rule", "--hover", "--accent", "--bad", "--bad-soft"];

/// The size of words if the app sets none.
pub const USUAL_SIZE_PX: f64 = 12.0;

impl Palette {
    /// Builds a palette from a function that returns the value of a CSS property, with words of the usual size.
    pub fn reading(read: impl Fn(&str) -> String) -> Self {
        Self {
            face: read("font-family"),
            size_px: USUAL_SIZE_PX,
            paints: PAINTS.map(&read),
            values: Hue::ALL.map(|hue| read(&format!("--{}", hue.class()))),
        }
    }

    /// Returns a colour as CSS writes it.
    pub fn colour(&self, paint: Paint) -> &str {
        let place = match paint {
            Paint::Value(hue) => return &self.values[hue as usize],
            Paint::Ground => 0,
            Paint::Ink => 1,
            Paint::Soft => 2,
            Paint::Rule => 3,
            Paint::Sunken => 4,
            Paint::Accent => 5,
            Paint::Bad => 6,
            Paint::BadSoft => 7,
        };
        &self.paints[place]
    }
}
