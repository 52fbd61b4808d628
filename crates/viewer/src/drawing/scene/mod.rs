//! Scenes: the pictures of the views, as positioned shapes and texts.
//!
//! A scene is laid out for the size of the area that displays it. Lengths are in *scene units*, which are chosen so
//! that the smallest font is 15 units high. Text therefore stays readable on any screen. A small area is fewer
//! units wide, and so gets a simpler picture. The origin is at the top left.
//!
//! Texts and circles reserve the area that they cover. The `try_*` methods add an optional item only if its area is
//! free.

mod highlight;
mod moves;
mod notes;
mod shape;
mod text;

use std::ops::Range;
use std::rc::Rc;

use ringside_lab::views::ring::all_keys::Reach;
use ringside_lab::{Contents, MessageId, NodeId};

use highlight::NamedShapes;
pub use highlight::{Highlight, Pick};
pub use moves::Pose;
pub(crate) use moves::{Beat, GroupRole, Move};
pub(crate) use notes::NoteRoom;
pub use notes::with_notes;
pub use shape::{Paint, Rect, Shape};
pub use text::{Align, Text, TextColour, TextStyle};

use super::values::ValueMarks;
use super::{Point, svg_point};
use crate::views::cases::CaseMessage;
use crate::views::merkle::picture::HashPlaces;
use crate::views::ring::picture::all_keys::Band;
use crate::views::ring::picture::{PlacedMessage, RingLayout};

/// The size of a scene.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Size {
    /// The width, in scene units.
    pub width: f64,
    /// The height, in scene units.
    pub height: f64,
}

impl Size {
    /// Whether the scene is so narrow that its contents have to be stacked, as on a phone.
    pub(crate) fn is_narrow(self) -> bool {
        self.width < 700.0
    }

    pub(crate) fn centre(self) -> Point {
        Point::new(self.width / 2.0, self.height / 2.0)
    }
}

/// Shapes that move and fade together.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ShapeGroup {
    /// The group's identity across successive scenes. A group with a key from the previous scene moves to its new origin.
    pub key: String,
    /// The point that the positions of the shapes are relative to.
    pub origin: Point,
    /// Whether the group is drawn pale, because it belongs to the past.
    pub is_faded: bool,
    /// Whether the group is seen only during a motion, and is no part of the still picture.
    pub is_passing: bool,
    pub(crate) role: Option<GroupRole>,
    pub(crate) moves: Vec<(Move, Beat)>,
    named: Vec<NamedShapes>,
    /// The indices of the shapes that do not fade, while something is highlighted.
    bright_shapes: Option<Vec<Range<usize>>>,
    /// The shapes, from back to front.
    pub shapes: Vec<Shape>,
}

/// What moves on top of a scene. It is built in every animation frame, and the scene only for each snapshot.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MovingLayer {
    /// The shapes, from back to front.
    pub shapes: Vec<Shape>,
    /// The messages that can be clicked.
    pub messages: Vec<PlacedMessage>,
    /// The background traffic, if there is any.
    pub dots: Option<Dots>,
}

/// Dots and bars with round ends, which move in nearly every frame.
#[derive(Clone, Debug, PartialEq)]
pub struct Dots {
    /// Their colour and thickness.
    pub paint: Paint,
    /// Their SVG path.
    pub path: String,
    /// The area in which they move.
    pub area: Rect,
}

/// An invisible button over an event of a diagram, which selects the event.
#[derive(Clone, Debug, PartialEq)]
pub struct EventButton {
    /// The index of the event.
    pub event: usize,
    /// The area that reacts to a click.
    pub area: Rect,
    /// The name for a screen reader.
    pub label: String,
    /// Whether the event is selected.
    pub is_selected: bool,
}

/// An invisible button over the end of an arrow, which opens the card of its message.
#[derive(Clone, Debug, PartialEq)]
pub struct ArrowButton {
    /// The message.
    pub message: MessageId,
    /// The area that reacts to a click.
    pub area: Rect,
    /// The SVG path of the arrow, which reacts to a click too.
    pub path: String,
    /// The name for a screen reader.
    pub label: String,
}

/// An invisible button over a figure, which opens one of its cases.
#[derive(Clone, Debug, PartialEq)]
pub struct CaseButton {
    pub area: Rect,
    /// The name for a screen reader.
    pub label: String,
    /// The explanation of a surprising figure.
    pub reason: Option<&'static str>,
    pub message: CaseMessage,
}

/// An invisible button over a node's bar, which acts as the node does.
#[derive(Clone, Debug, PartialEq)]
pub struct BarButton {
    pub node: NodeId,
    pub area: Rect,
    /// The name for a screen reader.
    pub label: String,
}

/// A picture, as shapes that are ready to draw.
#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    /// The size that the scene is laid out for. If that is less than its room, the scene is enlarged to fill the room.
    pub size: Size,
    /// The groups, from back to front.
    pub groups: Vec<ShapeGroup>,
    /// A description of the picture, in sentences for a screen reader.
    pub description: String,
    /// The buttons over the events of a diagram.
    pub event_buttons: Vec<EventButton>,
    /// The buttons over the arrows of Messages.
    pub arrow_buttons: Vec<ArrowButton>,
    /// The hashes of the left Merkle tree, each with its number, for a question that is answered by a tap.
    pub hashes: Vec<(u32, Rect)>,
    /// The areas in which a click opens a request or a key of the traffic.
    pub cases: Vec<(Rect, CaseMessage)>,
    pub case_buttons: Vec<CaseButton>,
    pub bar_buttons: Vec<BarButton>,
    /// The things that can be highlighted, while the user chooses them. A thing can have several areas.
    pub picks: Vec<Pick>,
    /// The things whose label and area do not follow from their shapes.
    labelled: Vec<Pick>,
    /// The things that are large enough to hold their notes.
    note_rooms: Vec<NoteRoom>,
    /// The band of "All keys", with its ranges.
    pub band: Option<(Band, Rc<Reach>)>,
    /// The nodes of two Merkle trees, between which the messages of an exchange cross.
    pub(crate) hash_places: Vec<HashPlaces>,
    /// The ring on which the app animates messages, if the scene has one.
    pub ring: Option<Rc<RingLayout>>,
    /// The bars that fill while a node's suspicion grows, each as that node and the bar's left end.
    pub(crate) suspicion_bars: Vec<(NodeId, Point)>,
    /// Whether the picture changes continuously with time, so that it has to be rebuilt in every animation frame.
    pub is_animated: bool,
    /// The areas that optional items must not overlap.
    reserved_areas: Vec<Rect>,
}

impl Scene {
    /// Returns the message of the case nearest to a click, among those whose areas overlap `reach`.
    pub fn case_near(&self, point: Point, reach: Rect) -> Option<&CaseMessage> {
        let distance = |area: &Rect| area.centre.distance(point);
        let near = self.cases.iter().filter(|(area, _)| area.overlaps(reach));
        let nearest = near.min_by(|(one, _), (other, _)| distance(one).total_cmp(&distance(other)));
        nearest.map(|(_, message)| message)
    }

    /// Returns the message of the case that a click hits.
    pub fn case_at(&self, point: Point) -> Option<&CaseMessage> {
        self.case_near(point, Rect::square(point, 2.0))
    }

    pub(crate) fn new(size: Size) -> Self {
        Self {
            size,
            groups: vec![ShapeGroup::default()],
            description: String::new(),
            event_buttons: Vec::new(),
            cases: Vec::new(),
            case_buttons: Vec::new(),
            bar_buttons: Vec::new(),
            picks: Vec::new(),
            labelled: Vec::new(),
            note_rooms: Vec::new(),
            band: None,
            arrow_buttons: Vec::new(),
            hashes: Vec::new(),
            hash_places: Vec::new(),
            ring: None,
            suspicion_bars: Vec::new(),
            is_animated: false,
            reserved_areas: Vec::new(),
        }
    }

    /// Whether messages can move over this scene, in a [`MovingLayer`].
    pub fn has_moving_layer(&self) -> bool {
        self.ring.is_some() || !self.hash_places.is_empty()
    }

    /// Lists the texts of the still picture, each with the area that it covers in the scene.
    pub fn texts(&self) -> impl Iterator<Item = (&Text, Rect)> {
        self.groups.iter().filter(|group| !group.is_passing).flat_map(|group| {
            group.shapes.iter().filter_map(|shape| match shape {
                Shape::Text(text) => Some((text, text.area().moved(group.origin))),
                _ => None,
            })
        })
    }

    /// Lists the texts that follow a path.
    pub fn texts_on_paths(&self) -> impl Iterator<Item = &Text> {
        self.groups.iter().flat_map(|group| &group.shapes).filter_map(|shape| match shape {
            Shape::TextOnPath(text, _) => Some(text),
            _ => None,
        })
    }

    /// Begins a group. All later shapes belong to it, and are positioned relative to its origin.
    pub(crate) fn begin_group(&mut self, key: String, origin: Point, is_faded: bool) {
        self.groups.push(ShapeGroup { key, origin, is_faded, ..ShapeGroup::default() });
    }

    fn current_group(&mut self) -> &mut ShapeGroup {
        let Some(group) = self.groups.last_mut() else {
            unreachable!("a scene begins with a group")
        };
        group
    }

    /// Adds a sentence to the description.
    pub(crate) fn describe(&mut self, sentence: &str) {
        if !self.description.is_empty() {
            self.description.push(' ');
        }
        self.description.push_str(sentence);
    }

    pub(crate) fn path(&mut self, paint: Paint, path: String) {
        if !path.is_empty() {
            self.current_group().shapes.push(Shape::Path(paint, path));
        }
    }

    /// Adds an SVG path that has its own coordinate system. `origin` is where the path's point (0, 0) lies in the
    /// scene, and `unit` is the length of one path unit, in scene units.
    pub(crate) fn scaled_path(&mut self, paint: Paint, path: String, origin: Point, unit: f64) {
        self.current_group().shapes.push(Shape::ScaledPath(paint, path, origin, unit));
    }

    pub(crate) fn line(&mut self, paint: Paint, from: Point, to: Point) {
        self.path(paint, format!("M{}L{}", svg_point(from), svg_point(to)));
    }

    /// Adds the head of an arrow that points from `from` to `tip`.
    pub(crate) fn arrow_head(&mut self, paint: Paint, from: Point, tip: Point) {
        self.path(paint, arrow_head(from, tip));
    }

    pub(crate) fn rect(&mut self, paint: Paint, rect: Rect, corner_radius: f64) {
        self.current_group().shapes.push(Shape::Box(paint, rect, corner_radius));
    }

    /// Adds a circle, and reserves its area.
    pub(crate) fn circle(&mut self, paint: Paint, centre: Point, radius: f64) {
        self.rect(paint, Rect::square(centre, 2.0 * radius), radius);
        self.reserve(Rect::square(centre, 1.8 * radius));
    }

    /// Adds a value's *mark*, the coloured shape that stands for the value. A `value` of `None` is a tombstone.
    pub(crate) fn value(
        &mut self,
        marks: &ValueMarks,
        value: Option<&str>,
        centre: Point,
        size: f64,
    ) {
        let mark = value.map(|value| marks.mark_of(value));
        self.current_group().shapes.push(Shape::Value(mark, Rect::square(centre, size)));
    }

    /// Adds the marks of up to three values side by side, or a dash if there are no values.
    pub(crate) fn values(
        &mut self,
        marks: &ValueMarks,
        values: &[Option<&str>],
        centre: Point,
        size: f64,
    ) {
        let shown_values = &values[..values.len().min(3)];
        if shown_values.is_empty() {
            self.line(Paint::Line, centre.moved(-size / 4.0, 0.0), centre.moved(size / 4.0, 0.0));
        }
        // Shrink the marks as their number grows: one has the full size, two have 2/3 of it, and three have half.
        let size = size * 2.0 / (1.0 + shown_values.len() as f64).max(2.0);
        for (index, value) in shown_values.iter().enumerate() {
            let offset = (index as f64 - (shown_values.len() - 1) as f64 / 2.0) * size;
            self.value(marks, *value, centre.moved(offset, 0.0), size);
        }
    }

    /// Adds the marks of a message's values, or the symbol for its other contents. `size` is the width of one mark.
    pub(crate) fn contents(
        &mut self,
        marks: &ValueMarks,
        contents: &Contents,
        centre: Point,
        size: f64,
    ) {
        let path_from_centre =
            |path_commands: &str| format!("M{}{path_commands}", svg_point(centre));
        match contents {
            Contents::Value(value) => self.value(marks, Some(value.as_str()), centre, size),
            Contents::Siblings(one, other) => {
                self.values(marks, &[Some(one.as_str()), Some(other.as_str())], centre, size);
            }
            Contents::Keys(count @ ..100) => {
                self.text(Text::note(centre, count.to_string()).strong());
            }
            Contents::Question => self.text(Text::note(centre, "?").strong()),
            Contents::Update => self.text(Text::note(centre, "±").strong()),
            Contents::Hashes => self.text(Text::note(centre, "#").strong()),
            Contents::Acknowledgement => {
                self.path(Paint::Strong, path_from_centre("m-5 0l3.5 4l6.5-8"));
            }
            Contents::Failure => self.path(Paint::Bad, path_from_centre("m-4-4l8 8m0-8l-8 8")),
            Contents::NoValue => self.path(Paint::Line, path_from_centre("m-5 0h10")),
            _ => {}
        }
    }

    /// Adds a text, and reserves its area.
    pub(crate) fn text(&mut self, text: Text) {
        self.reserve(text.area());
        self.current_group().shapes.push(Shape::Text(text));
    }

    /// Adds a text that follows an SVG path. The caller keeps other items off that path.
    pub(crate) fn text_on_path(&mut self, text: Text, path: String) {
        self.current_group().shapes.push(Shape::TextOnPath(text, path));
    }

    /// Adds a text if there is room for it. Returns whether the text was added.
    pub(crate) fn try_text(&mut self, text: Text) -> bool {
        let has_room = self.is_free(text.area());
        if has_room {
            self.text(text);
        }
        has_room
    }

    /// Like [`Self::try_text`], but hides the lines that pass behind the text.
    pub(crate) fn try_text_over_lines(&mut self, text: Text) {
        if self.is_free(text.area()) {
            self.rect(Paint::Paper, text.area().grown(1.0), 4.0);
            self.text(text);
        }
    }

    /// Keeps optional items out of an area. A passing group reserves nothing, because it must not change the still picture.
    pub(crate) fn reserve(&mut self, area: Rect) {
        let ShapeGroup { origin, is_passing, .. } = *self.current_group();
        if !is_passing {
            self.reserved_areas.push(area.moved(origin));
        }
    }

    /// Whether an area lies within the scene and overlaps no reserved area. It changes nothing, and takes `&mut self`
    /// only because `current_group` does.
    pub(crate) fn is_free(&mut self, area: Rect) -> bool {
        let area = area.moved(self.current_group().origin);
        area.is_within(self.size)
            && self.reserved_areas.iter().all(|reserved| !reserved.overlaps(area))
    }
}

/// Returns the SVG path of the head of an arrow that points from `from` to `tip`.
pub(crate) fn arrow_head(from: Point, tip: Point) -> String {
    sized_arrow_head(from, tip, 11.0)
}

/// Like [`arrow_head`], for a head of this length. A paint with a fill makes it a triangle.
pub(crate) fn sized_arrow_head(from: Point, tip: Point, length: f64) -> String {
    // `back` lies on the shaft. `across` is perpendicular to the shaft.
    let back = tip.towards(from, length / tip.distance(from).max(1.0));
    let across = Point::new((back.y - tip.y) * 0.55, (tip.x - back.x) * 0.55);
    let [left, right] =
        [1.0, -1.0].map(|side| svg_point(back.moved(side * across.x, side * across.y)));
    format!("M{left}L{}L{right}", svg_point(tip))
}
