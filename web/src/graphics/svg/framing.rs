//! The margin and the texts around a saved picture.

use std::fmt::Write as _;

use ringside_lab::escape::escaped;

use super::wrap_lines;

/// The space between the drawing and the texts, in pixels.
const GAP: f64 = 12.0;
/// The font sizes in pixels.
const HEADLINE_SIZE: f64 = 20.0;
const TEXT_SIZE: f64 = 16.0;
/// The height of a line, and a generous average width of a character, as shares of the font size.
const LINE_HEIGHT: f64 = 1.35;
const CHARACTER_WIDTH: f64 = 0.6;

/// The texts that let a saved picture stand alone. Empty texts are left out.
#[derive(Default)]
pub(crate) struct PictureTexts {
    /// The caption's first line, above the drawing.
    pub(crate) headline: String,
    /// The caption's second line.
    pub(crate) detail: String,
    /// N, R and W, below the drawing.
    pub(crate) settings: String,
}

/// SVG markup with its size in pixels, and the CSS values of the theme in which it was drawn.
pub(super) struct Drawing {
    pub(super) markup: String,
    /// The empty space around everything.
    pub(super) margin: f64,
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) background: String,
    pub(super) ink: String,
    pub(super) font_family: String,
}

/// Returns an SVG document with the caption, the drawing and the settings, one below the other.
pub(super) fn framed(drawing: &Drawing, texts: &PictureTexts) -> String {
    let mut column = Column { drawing, markup: String::new(), bottom: drawing.margin };
    column.add_text(&texts.headline, HEADLINE_SIZE, "bold");
    column.add_text(&texts.detail, TEXT_SIZE, "normal");
    column.add_drawing();
    column.bottom += if texts.settings.is_empty() { 0.0 } else { GAP };
    column.add_text(&texts.settings, TEXT_SIZE, "normal");
    let width = (drawing.width + 2.0 * drawing.margin).ceil();
    let height = (column.bottom + drawing.margin).ceil();
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\">\n<rect width=\"100%\" height=\"100%\" fill=\"{}\"/>\n{}</svg>\n",
        escaped(&drawing.background),
        column.markup
    )
}

/// Markup that grows downwards.
struct Column<'a> {
    drawing: &'a Drawing,
    markup: String,
    /// The lower edge of what has been added, in pixels.
    bottom: f64,
}

impl Column<'_> {
    fn add_text(&mut self, text: &str, size: f64, weight: &str) {
        if text.is_empty() {
            return;
        }
        let text_width = text.chars().count() as f64 * size * CHARACTER_WIDTH;
        let line_count = (text_width / self.drawing.width).ceil() as usize;
        for line in wrap_lines(text, line_count) {
            // Writing to a string can't fail.
            _ = writeln!(
                self.markup,
                "<text x=\"{}\" y=\"{:.2}\" font-family=\"{}\" font-size=\"{size}\" font-weight=\"{weight}\" \
                 fill=\"{}\">{}</text>",
                self.drawing.margin,
                self.bottom + size,
                escaped(&self.drawing.font_family),
                escaped(&self.drawing.ink),
                escaped(&line)
            );
            self.bottom += size * LINE_HEIGHT;
        }
    }

    fn add_drawing(&mut self) {
        let top = self.bottom + if self.markup.is_empty() { 0.0 } else { GAP };
        _ = writeln!(
            self.markup,
            "<g transform=\"translate({} {top:.2})\">\n{}</g>",
            self.drawing.margin, self.drawing.markup
        );
        self.bottom = top + self.drawing.height;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_caption_is_wrapped_above_the_drawing_and_stays_text() {
        let drawing = Drawing {
            markup: "<circle/>".to_owned(),
            margin: 24.0,
            width: 240.0,
            height: 100.0,
            background: "white".to_owned(),
            ink: "black".to_owned(),
            font_family: "\"Noto Sans\"".to_owned(),
        };
        let texts = PictureTexts {
            headline: "Ann writes <b> and Ben reads it.".to_owned(),
            detail: String::new(),
            settings: "N = 3, R = 1, W = 1".to_owned(),
        };
        let svg = framed(&drawing, &texts);
        assert!(svg.contains("width=\"288\""), "{svg}");
        assert_eq!(svg.matches("<text").count(), 3, "{svg}");
        let positions = ["&lt;b&gt;", "translate(24 90.00)", "<circle/>", "N = 3, R = 1, W = 1"]
            .map(|part| svg.find(part).expect(part));
        assert!(positions.is_sorted(), "{svg}");
    }
}
