//! Lines of words with the marks of values among them, such as `Ann read ● blue`, and blocks of such lines.

use ringside_language::text;

use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::format;

pub(super) const LINE_HEIGHT: f64 = 20.0;
const MARK_SIZE: f64 = 16.0;
/// The distance between two pieces of a line.
const SPACING: f64 = 4.0;
/// The room on each side of a tag's words.
const TAG_PADDING: f64 = 8.0;
/// The maximum number of marks in a row.
pub(super) const MAX_MARKS: usize = 3;

#[derive(Clone, Debug, PartialEq)]
enum Piece {
    Words(Text),
    /// The mark of a value. `None` is a tombstone.
    Mark(Option<String>),
    /// Words on ink.
    Tag(Text),
}

impl Piece {
    fn width(&self) -> f64 {
        match self {
            Self::Words(text) => text.area().width,
            Self::Mark(_) => MARK_SIZE,
            Self::Tag(text) => text.area().width + 2.0 * TAG_PADDING,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Line(Vec<Piece>);

impl Line {
    pub(super) fn new(style: TextStyle, words: &str) -> Self {
        Self::default().words(style, words)
    }

    pub(super) fn tag(words: &str) -> Self {
        Self(vec![Piece::Tag(Text::note(Point::default(), words).strong().inverse_if(true))])
    }

    /// Appends some words, unless they are empty.
    pub(super) fn words(mut self, style: TextStyle, words: &str) -> Self {
        let text = (!words.is_empty()).then(|| Text::new(style, Point::default(), words));
        self.0.extend(text.map(Piece::Words));
        self
    }

    /// Appends the marks of the first few values.
    pub(super) fn marks(mut self, values: &[Option<&str>]) -> Self {
        let shown = values.iter().take(MAX_MARKS);
        self.0.extend(shown.map(|value| Piece::Mark(value.map(str::to_owned))));
        self
    }

    pub(super) fn followed_by(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    pub(super) fn bad_if(mut self, is_bad: bool) -> Self {
        for piece in &mut self.0 {
            if let Piece::Words(text) = piece {
                *text = text.clone().bad_if(is_bad);
            }
        }
        self
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn word_count(&self) -> usize {
        let counts = self.0.iter().map(|piece| match piece {
            Piece::Words(text) | Piece::Tag(text) => text.word_count(),
            Piece::Mark(_) => 0,
        });
        counts.sum()
    }

    pub(super) fn width(&self) -> f64 {
        (self.0.iter().map(|piece| piece.width() + SPACING).sum::<f64>() - SPACING).max(0.0)
    }

    pub(super) fn height(&self) -> f64 {
        let heights = self.0.iter().map(|piece| match piece {
            Piece::Words(text) => text.style.size() + 3.0,
            Piece::Mark(_) => MARK_SIZE,
            Piece::Tag(_) => LINE_HEIGHT + 4.0,
        });
        heights.fold(LINE_HEIGHT, f64::max)
    }

    /// Draws the line, so that its start, its middle or its end lies at `at`.
    pub(super) fn draw(&self, scene: &mut Scene, marks: &ValueMarks, at: Point, align: Align) {
        let mut left = at.moved(-self.width() * share_before(align), 0.0);
        for (index, piece) in self.0.iter().enumerate() {
            let area = Rect::from_left(left, piece.width(), LINE_HEIGHT);
            match piece {
                Piece::Words(text) => {
                    // Widths are generous estimates, so words lean on their neighbours.
                    let align = match (index, self.0.len()) {
                        (_, 1) => align,
                        (0, _) if align != Align::Start => Align::End,
                        _ if matches!(self.0.get(index + 1), Some(Piece::Mark(_))) => Align::End,
                        _ => Align::Start,
                    };
                    let at = left.moved(area.width * share_before(align), 0.0);
                    scene.text(Text { at, align, ..text.clone() });
                }
                Piece::Mark(value) => scene.value(marks, value.as_deref(), area.centre, MARK_SIZE),
                Piece::Tag(text) => {
                    scene.rect(Paint::Ink, area, LINE_HEIGHT / 2.0);
                    scene.text(Text { at: area.centre, ..text.clone() });
                }
            }
            left.x += area.width + SPACING;
        }
    }
}

/// Returns the share of a text's width that lies before its position.
const fn share_before(align: Align) -> f64 {
    match align {
        Align::Start => 0.0,
        Align::Middle => 0.5,
        Align::End => 1.0,
    }
}

/// Breaks a sentence into lines of at most this width.
pub(super) fn wrapped(style: TextStyle, sentence: &str, width: f64, is_bad: bool) -> Vec<Line> {
    style.wrap(sentence, width).iter().map(|line| Line::new(style, line).bad_if(is_bad)).collect()
}

/// Returns the size of some lines below each other.
pub(super) fn block_size(lines: &[Line]) -> Size {
    Size {
        width: lines.iter().map(Line::width).fold(0.0, f64::max),
        height: lines.iter().map(Line::height).sum(),
    }
}

/// Draws some lines below each other in an area.
pub(super) fn draw_block(
    scene: &mut Scene,
    marks: &ValueMarks,
    lines: &[Line],
    area: Rect,
    align: Align,
) {
    let mut top = area.corner().moved(area.width * share_before(align), 0.0);
    for line in lines {
        line.draw(scene, marks, top.moved(0.0, line.height() / 2.0), align);
        top.y += line.height();
    }
}

pub(super) fn borrowed(values: &[Option<String>]) -> Vec<Option<&str>> {
    values.iter().map(Option::as_deref).collect()
}

/// Names a value. `None` is a tombstone.
pub(super) fn value_name(value: Option<&str>) -> String {
    value.map_or_else(|| text!("deleted").to_owned(), format::client_text)
}

/// Lists values for a screen reader.
pub(super) fn describe_values(values: &[Option<&str>]) -> String {
    if values.is_empty() {
        return text!("nothing").to_owned();
    }
    let name = |value: Option<&str>| value.map_or_else(|| value_name(None), format::describe_value);
    format::first_few(&values.iter().copied().map(name).collect::<Vec<_>>(), 5)
}

/// Lists the ways to write some words with values, longest first. The shortest has only the marks of the values.
pub(super) fn phrases(style: TextStyle, words: &str, values: &[Option<&str>]) -> Vec<Line> {
    let count = match values.len().saturating_sub(MAX_MARKS) {
        0 => String::new(),
        more => format!("+{more}"),
    };
    let name = |width: f64| match values {
        [value] => TextStyle::Bold.fit(&value_name(*value), width),
        _ => count.clone(),
    };
    let small = if style == TextStyle::Bold { TextStyle::StrongNote } else { style };
    let forms =
        [(style, name(200.0)), (small, name(200.0)), (small, name(100.0)), (small, count.clone())];
    forms.map(|(style, ending)| Line::new(style, words).marks(values).words(style, &ending)).into()
}
