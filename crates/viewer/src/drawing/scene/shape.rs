//! The shapes of a scene.

use super::{Size, Text};
use crate::drawing::Point;
use crate::drawing::values::{Hue, ValueMark};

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
    /// A line of text that follows an SVG path, and has its middle at the middle of that path.
    TextOnPath(Text, String),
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
    /// A thick line in ink.
    Thick,
    /// A grey line: a message that no quorum has counted.
    Uncounted,
    /// A thin red line: a lost message, or a link that carries none.
    Lost,
    /// A grey fill.
    Grey,
    /// The area of a write quorum in the pale tint of its value, or in grey.
    WriteQuorum(Option<Hue>),
    /// The dashed outline of a read quorum.
    ReadQuorum,
    /// The wide pale band of tokens or ranges.
    Band,
    /// A range of that band in the tint of its owner, or in grey.
    OwnedBand(Option<Hue>),
    /// The same, but wider, for a range that changes its owner.
    MovedBand(Option<Hue>),
    /// A still wider band in ink, which outlines that range.
    MarkedBand,
    /// An opaque fill in the tint of a node, or in grey.
    Owner(Option<Hue>),
    /// Dots at the points of a path.
    Dots,
    /// A line in the colour of the ground.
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
    /// The pale line of the ring.
    Track,
    /// The dark arc from a key over its replicas.
    Walk,
    /// The thinner arc from there on to a fallback.
    WalkOn,
    /// The pale arc behind the nodes of a zone or a data centre.
    Group,
    /// The same arc in pale red, if all these nodes are down.
    DownGroup,
    /// A thin dotted line.
    Dotted,
    /// Large dots in ink at the points of a path.
    InkDots,
    /// The colour of the ground, which hides what is behind it.
    Paper,
    /// Paper with a faint outline.
    Sheet,
    /// Paper with a thick outline in ink.
    Selected,
    /// Paper with a dashed outline in ink.
    Fallback,
    /// The dashed red outline of a node that does not answer.
    Down,
    /// A pale red fill with a red outline: such a node on the ring.
    Stopped,
    /// A red fill.
    BadInk,
    /// A pale red fill.
    BadShade,
    /// Paper without an outline.
    Surface,
    /// The faint lines of the band of "All keys".
    BandLine,
    /// The tints of the two sides of a partition.
    FirstSide,
    SecondSide,
    /// Their paler tints, for a range that the other side can use in part.
    PaleFirstSide,
    PaleSecondSide,
    /// Their dark lines.
    FirstSideEdge,
    SecondSideEdge,
    /// A grey fill: a range that some clients cannot use.
    Excluded,
    /// A pale red fill with a thin red outline: what fails.
    Failing,
    /// Tiny dots at the points of a path: the stored keys.
    KeyDots,
    /// An amber line: a stale replica.
    StaleTick,
    /// The same line, which fades away.
    RepairedTick,
    /// A pale amber fill with an amber outline.
    StaleSign,
    /// An amber fill.
    Amber,
    /// A pale blue fill with an outline in ink: a node that knows the news.
    Informed,
    /// A dashed line in ink, along which keys have moved.
    Transfer,
    /// A dashed outline in ink: a replica that is being fetched.
    Fetching,
    /// A pale fill in the colour of a value.
    Tint(Hue),
}

impl Paint {
    /// Returns its colour, if it is not the stylesheet that chooses one.
    pub const fn hue(self) -> Option<Hue> {
        match self {
            Self::Tint(hue) => Some(hue),
            Self::OwnedBand(hue)
            | Self::MovedBand(hue)
            | Self::Owner(hue)
            | Self::WriteQuorum(hue) => hue,
            _ => None,
        }
    }

    /// The name that the stylesheet uses.
    pub const fn class(self) -> &'static str {
        match self {
            Self::Rule => "as-rule",
            Self::Line => "as-line",
            Self::Strong => "as-strong",
            Self::Dashed => "as-dashed",
            Self::Bad => "as-bad",
            Self::Broken => "as-broken",
            Self::Thick => "as-thick",
            Self::Uncounted => "as-uncounted",
            Self::Lost => "as-lost",
            Self::Grey => "as-grey",
            Self::WriteQuorum(_) => "as-write-quorum",
            Self::ReadQuorum => "as-read-quorum",
            Self::Band => "as-band",
            Self::OwnedBand(_) => "as-owned-band",
            Self::MovedBand(_) => "as-moved-band",
            Self::Owner(_) => "as-owner",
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
            Self::Track => "as-track",
            Self::Walk => "as-walk",
            Self::WalkOn => "as-walk-on",
            Self::Group => "as-group",
            Self::DownGroup => "as-down-group",
            Self::Dotted => "as-dotted",
            Self::InkDots => "as-ink-dots",
            Self::Paper => "as-paper",
            Self::Sheet => "as-sheet",
            Self::Selected => "as-selected",
            Self::Fallback => "as-fallback",
            Self::Down => "as-down",
            Self::Stopped => "as-stopped",
            Self::BadInk => "as-bad-ink",
            Self::BadShade => "as-bad-shade",
            Self::Surface => "as-surface",
            Self::BandLine => "as-band-line",
            Self::FirstSide => "as-first-side",
            Self::SecondSide => "as-second-side",
            Self::PaleFirstSide => "as-pale-first-side",
            Self::PaleSecondSide => "as-pale-second-side",
            Self::FirstSideEdge => "as-first-side-edge",
            Self::SecondSideEdge => "as-second-side-edge",
            Self::Excluded => "as-excluded",
            Self::Failing => "as-failing",
            Self::KeyDots => "as-key-dots",
            Self::StaleTick => "as-stale-tick",
            Self::RepairedTick => "as-repaired-tick",
            Self::StaleSign => "as-stale-sign",
            Self::Amber => "as-amber",
            Self::Informed => "as-informed",
            Self::Transfer => "as-transfer",
            Self::Fetching => "as-fetching",
            Self::Tint(_) => "as-tint",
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

    pub(crate) fn between([left, right]: [f64; 2], [top, bottom]: [f64; 2]) -> Self {
        Self::from_left(Point::new(left, f64::midpoint(top, bottom)), right - left, bottom - top)
    }

    pub(crate) fn moved(self, by: Point) -> Self {
        Self { centre: self.centre.moved(by.x, by.y), ..self }
    }

    /// Returns the rectangle with each edge moved outwards.
    pub(crate) fn grown(self, by: f64) -> Self {
        Self::new(self.centre, self.width + 2.0 * by, self.height + 2.0 * by)
    }

    /// Returns the smallest rectangle that contains both.
    pub(crate) fn union(self, other: Self) -> Self {
        let [one, two] = [self, other].map(Self::corner);
        let corner = Point::new(one.x.min(two.x), one.y.min(two.y));
        let width = (one.x + self.width).max(two.x + other.width) - corner.x;
        let height = (one.y + self.height).max(two.y + other.height) - corner.y;
        Self::new(corner.moved(width / 2.0, height / 2.0), width, height)
    }

    pub(crate) fn contains(self, other: Self) -> bool {
        2.0 * (self.centre.x - other.centre.x).abs() + other.width <= self.width
            && 2.0 * (self.centre.y - other.centre.y).abs() + other.height <= self.height
    }

    /// Returns the rectangle moved as little as possible, so that it lies within `room`.
    pub(crate) fn pushed_into(self, room: Self) -> Self {
        let centres = Self::new(room.centre, room.width - self.width, room.height - self.height);
        Self { centre: centres.grown(-0.5).nearest_to(self.centre), ..self }
    }

    /// Returns the point of the rectangle that is nearest to `point`.
    pub(crate) fn nearest_to(self, point: Point) -> Point {
        let Point { x, y } = self.corner();
        Point::new(point.x.max(x).min(x + self.width), point.y.max(y).min(y + self.height))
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
