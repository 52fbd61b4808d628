//! The texts in a picture: their styles, and estimates of their widths for the layout.

use ringside_lab::format::{client_text, shortened};

use super::Rect;
use crate::drawing::Point;

/// One line of text.
#[derive(Clone, Debug, PartialEq)]
pub struct Text {
    /// The position of the text. It is centred vertically on this point, and `align` places it horizontally.
    pub at: Point,
    /// The text.
    pub content: String,
    /// Its size and weight.
    pub style: TextStyle,
    /// Its colour.
    pub tone: TextColour,
    /// Whether the text's start, middle or end lies at `at`.
    pub align: Align,
}

/// The size and the weight of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextStyle {
    /// Small and pale, for a remark.
    Note,
    /// Small and bold.
    StrongNote,
    /// Small, with characters of equal width, as for a hash.
    Monospace,
    /// Bold, in the normal size, as for a value or the name of a node.
    Bold,
    /// Bold, and larger than normal.
    Large,
    /// Bold, and large enough to be read from the back of a classroom.
    Huge,
}

/// The colour of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextColour {
    /// The normal colour of text.
    Plain,
    /// The colour of the page's background, for a text on a filled shape.
    Inverse,
    /// Grey.
    Muted,
    /// Red.
    Bad,
    /// Amber.
    Warning,
}

/// The horizontal alignment of a text with its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Align {
    /// The text begins at the position.
    Start,
    /// The text is centred on the position.
    Middle,
    /// The text ends at the position.
    End,
}

impl TextStyle {
    /// Returns the font size, in the picture's units.
    pub const fn size(self) -> f64 {
        match self {
            Self::Note | Self::StrongNote | Self::Monospace => 15.0,
            Self::Bold => 17.0,
            Self::Large => 23.0,
            Self::Huge => 35.0,
        }
    }

    /// Estimates the width of a text. The estimate is generous, because the font depends on the user's system.
    pub(crate) fn width(self, content: &str) -> f64 {
        let ems = content.chars().map(|letter| match letter {
            _ if self == Self::Monospace => 0.61,
            ' ' | ',' | '.' | ':' | 'i' | 'l' | 'j' => 0.3,
            'f' | 'r' | 't' | '[' | ']' => 0.4,
            'm' | 'w' | 'M' | 'W' | '%' | '…' | '\u{2500}'.. => 1.0,
            'A'..='Z' => 0.74,
            _ => 0.6,
        });
        ems.sum::<f64>() * self.size()
    }

    /// Shortens a user's text until it fits into a width.
    pub(crate) fn fit(self, users_text: &str, width: f64) -> String {
        let whole = shortened(&client_text(users_text), 40);
        let lengths = (2..=whole.chars().count()).rev();
        let mut candidates = lengths.map(|length| shortened(&whole, length));
        candidates
            .find(|candidate| self.width(candidate) <= width)
            .unwrap_or_else(|| shortened(&whole, 2))
    }

    /// Splits a value after the last word that fits into a width. If none fits, the first part is the whole value.
    pub(crate) fn split_to_fit(self, value: &str, width: f64) -> (&str, &str) {
        let ends = value.match_indices([' ', '+', ',']).map(|(index, _)| index + 1);
        let end =
            ends.chain([value.len()]).take_while(|end| self.width(&value[..*end]) <= width).last();
        let (start, rest) = value.split_at(end.unwrap_or(value.len()));
        (start, rest.trim_start())
    }

    /// Breaks a sentence into lines of at most this width.
    pub(crate) fn wrap(self, mut sentence: &str, width: f64) -> Vec<String> {
        let mut lines = Vec::new();
        while !sentence.is_empty() {
            let (line, rest) = self.split_to_fit(sentence, width);
            let line = line.trim_end();
            lines.push(if self.width(line) <= width {
                line.to_owned()
            } else {
                self.fit(line, width)
            });
            sentence = rest;
        }
        lines
    }
}

impl Text {
    pub(crate) fn new(style: TextStyle, at: Point, content: impl Into<String>) -> Self {
        Self { at, content: content.into(), style, tone: TextColour::Plain, align: Align::Middle }
    }

    pub(crate) fn note(at: Point, content: impl Into<String>) -> Self {
        Self::new(TextStyle::Note, at, content)
    }

    pub(crate) fn word(at: Point, content: impl Into<String>) -> Self {
        Self::new(TextStyle::Bold, at, content)
    }

    pub(crate) fn big(at: Point, content: impl Into<String>) -> Self {
        Self::new(TextStyle::Large, at, content)
    }

    /// Makes a note bold.
    pub(crate) fn strong(self) -> Self {
        Self { style: TextStyle::StrongNote, ..self }
    }

    pub(crate) fn aligned(self, align: Align) -> Self {
        Self { align, ..self }
    }

    pub(crate) fn inverse_if(self, is_on_ink: bool) -> Self {
        Self { tone: if is_on_ink { TextColour::Inverse } else { self.tone }, ..self }
    }

    pub(crate) fn bad_if(self, is_bad: bool) -> Self {
        Self { tone: if is_bad { TextColour::Bad } else { self.tone }, ..self }
    }

    /// Counts the words of at least two letters.
    pub(crate) fn word_count(&self) -> usize {
        let is_word =
            |word: &&str| word.chars().filter(|letter| letter.is_alphabetic()).count() > 1;
        self.content.split(' ').filter(is_word).count()
    }

    /// Returns the area that the text takes.
    pub(crate) fn area(&self) -> Rect {
        let width = self.style.width(&self.content);
        let to_centre = match self.align {
            Align::Start => width / 2.0,
            Align::Middle => 0.0,
            Align::End => -width / 2.0,
        };
        Rect::new(self.at.moved(to_centre, 0.0), width, self.style.size())
    }
}
