//! The shapes of a scene.

use super::{Size, Text};
use crate::pictures::Point;
use crate::pictures::values::ValueMark;

/// One element of a scene.
#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    /// An SVG path.
    Path(Paint, String),
    /// An SVG path in other units, with its origin and the length of its unit.
    ScaledPath(Paint, String, Point, f64),
    /// A rectangle with the radius of its corners. A circle is a rounded square.
    Box(Paint, Rect, f64),
    /// A line of text.
    Text(Text),
    /// The mark of a value, or `None` for a delete.
    Value(Option<ValueMark>, Rect),
}

/// The stroke and the fill of a shape. The stylesheet has their colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Paint {
    /// A pale line that only guides the eye.
    Rule,
    /// A thin line.
    Line,
    /// A line in ink.
    Strong,
    /// A thin dashed line.
    Dashed,
    /// A red line.
    Bad,
    /// A dashed red line: a partition, or the lane of a node that is down.
    Broken,
    /// The mark beside a replica that has the write.
    Written,
    /// The mark beside a replica that has answered the read.
    Read,
    /// The wide pale band of the hash ring.
    Band,
    /// A range of that band in ink.
    MarkedBand,
    /// Dots at the points of a path.
    Dots,
    /// A gap in the band.
    Gap,
    /// Paper with an outline in ink.
    Card,
    /// Paper with a thin outline in ink.
    Sign,
    /// Paper with a pale outline.
    Plain,
    /// A dashed outline of something that is absent.
    Absent,
    /// Paper with a red outline.
    Warning,
    /// A pale fill.
    Shade,
    /// A fill in ink.
    Ink,
}

impl Paint {
    /// The name that the stylesheet uses.
    pub const fn class(self) -> &'static str {
        match self {
            Self::Rule => "as-rule",
            Self::Line => "as-line",
            Self::Strong => "as-strong",
            Self::Dashed => "as-dashed",
            Self::Bad => "as-bad",
            Self::Broken => "as-broken",
            Self::Written => "as-written",
            Self::Read => "as-read",
            Self::Band => "as-band",
            Self::MarkedBand => "as-marked-band",
            Self::Dots => "as-dots",
            Self::Gap => "as-gap",
            Self::Card => "as-card",
            Self::Sign => "as-sign",
            Self::Plain => "as-plain",
            Self::Absent => "as-absent",
            Self::Warning => "as-warning",
            Self::Shade => "as-shade",
            Self::Ink => "as-ink",
        }
    }
}

/// An upright rectangle.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rect {
    /// Its centre.
    pub centre: Point,
    /// Its width.
    pub width: f64,
    /// Its height.
    pub height: f64,
}

impl Rect {
    pub(crate) const fn new(centre: Point, width: f64, height: f64) -> Self {
        Self { centre, width, height }
    }

    pub(crate) const fn square(centre: Point, side: f64) -> Self {
        Self::new(centre, side, side)
    }

    /// Returns the rectangle that begins at the middle of its left edge.
    pub(crate) fn from_left(left: Point, width: f64, height: f64) -> Self {
        Self::new(left.moved(width / 2.0, 0.0), width, height)
    }

    pub(crate) fn moved(self, by: Point) -> Self {
        Self { centre: self.centre.moved(by.x, by.y), ..self }
    }

    /// Returns the top left corner.
    pub fn corner(self) -> Point {
        self.centre.moved(-self.width / 2.0, -self.height / 2.0)
    }

    /// Whether it shares an area with another rectangle.
    pub fn overlaps(self, other: Self) -> bool {
        2.0 * (self.centre.x - other.centre.x).abs() < self.width + other.width
            && 2.0 * (self.centre.y - other.centre.y).abs() < self.height + other.height
    }

    /// Whether it lies within a scene of this size.
    pub fn is_within(self, size: Size) -> bool {
        let Point { x, y } = self.corner();
        x >= 0.0 && y >= 0.0 && x + self.width <= size.width && y + self.height <= size.height
    }
}
