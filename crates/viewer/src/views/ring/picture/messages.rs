//! The messages in flight on the ring, which are the only layer that changes in every frame.
//!
//! A message is as far along its route as the run has it. If it would cover a text or another message there, it steps
//! aside. If there is no room for that either, it goes without its word. Its arrow grows behind it.

use ringside_lab::views::ring::ShownMessage;
use ringside_lab::{Contents, Endpoint, InFlight, MessageKind};
use ringside_language::{count, text};

use super::RingLayout;
use super::space::areas_around;
use crate::drawing::scene::{Dots, MovingLayer, Paint, Rect, Shape, TextStyle, sized_arrow_head};
use crate::drawing::{Curve, Point, svg_point};
use crate::format;

const HEIGHT: f64 = 24.0;
/// The width of a value's mark in a message.
const MARK_WIDTH: f64 = 17.0;
const HEAD_LENGTH: f64 = 11.0;
/// The maximum number of moving messages that say what they are.
const MAX_WORDS: usize = 8;
/// The distance by which a moving message may step aside.
const MAX_SIDESTEP: f64 = 48.0;

/// A message with its place in the picture.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedMessage {
    /// The message.
    pub flight: InFlight,
    /// What the message is, such as `write` or `ack`. It is empty if there is no room for it.
    pub word: String,
    /// The values that it carries.
    pub values: Vec<String>,
    /// The area that it takes.
    pub area: Rect,
    pub look: MessageLook,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageLook {
    Plain,
    /// In ink and with a tick, like the vote that it becomes.
    Acknowledgement,
    /// Only an outline, around shapes of the moving layer.
    Clear,
}

impl RingLayout {
    /// Places the messages whose sender and receiver are in the picture.
    pub fn place_messages(&self, messages: &[ShownMessage]) -> MovingLayer {
        let mut placed: Vec<PlacedMessage> = Vec::new();
        let mut routes = String::new();
        let mut heads = String::new();
        let mut dots = String::new();
        // Held messages come first, so that moving messages never push them around.
        let held = messages.iter().filter(|message| message.flight.held.is_some());
        for message in held.chain(messages.iter().filter(|message| message.flight.held.is_none())) {
            let InFlight { kind, from, to, .. } = message.flight;
            let Some(contents) = &message.contents else {
                dots.extend(self.dot(from, to, message.part));
                continue;
            };
            let Some(route) = self.route(kind, from, to) else { continue };
            let is_needed = !message.is_surplus;
            let (message, tip) = self.place_message(message, contents, route, &placed);
            let travelled = route.until(tip);
            let has_shaft = leaves_arrow(&message, contents);
            if has_shaft {
                routes += &travelled.path();
            }
            if has_shaft || is_needed {
                heads += &sized_arrow_head(travelled.0[1], travelled.0[2], HEAD_LENGTH);
            }
            placed.push(message);
        }
        let paths = [(Paint::Uncounted, routes), (Paint::Grey, heads)];
        MovingLayer {
            shapes: paths.map(|(paint, path)| Shape::Path(paint, path)).into(),
            messages: placed,
            dots: (!dots.is_empty()).then(|| Dots {
                paint: Paint::Dots,
                path: dots,
                area: self.area_of_dots(),
            }),
        }
    }

    /// Returns the area that holds the ways between all nodes.
    pub(crate) fn area_of_dots(&self) -> Rect {
        self.node_circle.bounds().grown(6.0)
    }

    /// Returns the SVG path of a dot after a part of the straight way between two nodes.
    pub(crate) fn dot(&self, from: Endpoint, to: Endpoint, part: f64) -> Option<String> {
        let (Endpoint::Node(from), Endpoint::Node(to)) = (from, to) else { return None };
        let from = self.node(from)?.disc;
        let to = self.node(to)?.disc;
        let start = from.centre.stepped(to.centre, from.radius);
        let end = to.centre.stepped(from.centre, to.radius);
        Some(format!("M{}h0.1", svg_point(start.towards(end, part))))
    }

    /// Returns a message with its place, and the fraction of its route at which its arrow ends.
    fn place_message(
        &self,
        message: &ShownMessage,
        contents: &Contents,
        route: Curve,
        others: &[PlacedMessage],
    ) -> (PlacedMessage, f64) {
        let flight = message.flight;
        let values = match contents {
            Contents::Value(value) => vec![value.as_str().to_owned()],
            Contents::Siblings(one, other) => {
                vec![one.as_str().to_owned(), other.as_str().to_owned()]
            }
            _ => Vec::new(),
        };
        let shown = self.people.iter().find_map(|person| person.request);
        let word = match (flight.kind, contents) {
            (_, Contents::Question) if message.is_surplus => "?".to_owned(),
            _ if message.is_surplus => String::new(),
            (MessageKind::Write, _) if shown.is_some_and(|request| request != flight.request) => {
                text!("on its way").to_owned()
            }
            _ => word(flight.kind, contents),
        };
        let (look, mark_count) = match contents {
            Contents::Acknowledgement => (MessageLook::Acknowledgement, 1),
            _ => (MessageLook::Plain, values.len()),
        };
        let bare_width = MARK_WIDTH * mark_count as f64 + 12.0;
        let width = (bare_width + TextStyle::Note.width(&word)).max(HEIGHT);
        // The message begins and ends beside a node, not on top of it.
        let direction = route.0[0].direction_to(route.0[2]);
        let reach = f64::midpoint(direction.x.abs() * width, direction.y.abs() * HEIGHT);
        let length = route.length().max(1.0);
        let margin = (reach / length).min(0.4);
        let fraction = margin + (1.0 - 2.0 * margin) * message.part;
        let at = route.at(fraction);
        let side =
            self.boundary().and_then(|boundary| boundary.side_of(Rect::square(route.0[0], 0.0)));
        let is_free = |area: &Rect| {
            self.has_room_for(*area)
                && !others.iter().any(|other| other.area.overlaps(area.grown(1.0)))
        };
        let is_on_its_side = |area: &Rect| {
            self.boundary()
                .zip(side)
                .is_none_or(|(boundary, side)| (boundary.depth(area.centre) > 0.0) == (side > 0))
        };
        let ideal = Rect::new(at, width, HEIGHT);
        let free_area = if flight.held.is_some() {
            // A held message is a target for a finger, so it keeps more distance.
            let free_areas = || {
                areas_around(ideal, self.space.room().width)
                    .filter(|area| is_free(&area.grown(4.0)))
            };
            free_areas().find(is_on_its_side).or_else(|| free_areas().next())
        } else if others.len() < MAX_WORDS {
            // Stepping straight to the side keeps the motion along the route even.
            let steps = (0..16).flat_map(|step| [2 * step, -2 * step]).map(f64::from);
            let aside =
                steps.map(|step| ideal.moved(Point::new(-direction.y * step, direction.x * step)));
            aside.chain(areas_around(ideal, MAX_SIDESTEP)).filter(is_on_its_side).find(is_free)
        } else {
            None
        };
        let word = if free_area.is_some() { word } else { String::new() };
        let area = free_area.unwrap_or(Rect::new(at, bare_width.max(HEIGHT), HEIGHT));
        let tip = (fraction + (reach + HEAD_LENGTH + 2.0) / length).min(1.0);
        (PlacedMessage { flight, word, values, area, look }, tip)
    }
}

/// Whether a message stays in the picture once it has arrived. Acknowledgements and the questions of a read do not.
fn leaves_arrow(message: &PlacedMessage, contents: &Contents) -> bool {
    matches!(message.flight.kind, MessageKind::Request | MessageKind::DigestAnswer)
        || !matches!(contents, Contents::Acknowledgement | Contents::Question | Contents::Failure)
}

/// Says what a message is.
fn word(kind: MessageKind, contents: &Contents) -> String {
    let word = match (kind, contents) {
        (_, Contents::Keys(keys)) => return count!(*keys, "# key", "# keys"),
        (_, Contents::Acknowledgement) => text!("ack"),
        (_, Contents::Failure) => text!("failed"),
        (_, Contents::Hashes) if kind == MessageKind::TreeHashes => text!("hashes"),
        (MessageKind::Request | MessageKind::Read | MessageKind::Digest, Contents::Question) => {
            text!("read" in "card")
        }
        (MessageKind::Request | MessageKind::Write, _) => text!("write" in "card"),
        (MessageKind::Reply, _) => format::kind_name(MessageKind::ReadAnswer),
        (MessageKind::HandOff, _) => format::kind_name(MessageKind::Hint),
        (MessageKind::TreeVersions, _) => format::kind_name(MessageKind::Repair),
        _ => format::kind_name(kind),
    };
    word.to_owned()
}
