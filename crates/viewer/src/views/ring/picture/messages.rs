//! The messages in flight on the ring, which are the only layer that changes in every frame.
//!
//! A message is as far along its route as the run has it. If it would cover a text or another message there, it steps
//! aside. If there is no room for that either, it goes without its word.

use ringside_lab::views::ring::ShownMessage;
use ringside_lab::{Contents, Endpoint, InFlight, MessageKind, Person};
use ringside_language::{count, text};

use super::space::areas_around;
use super::{PlacedNode, PlacedPerson, RingLayout};
use crate::drawing::scene::{Dots, MovingLayer, Paint, Rect, Shape, TextStyle, arrow_head};
use crate::drawing::{Curve, Point, svg_point};
use crate::format;

const HEIGHT: f64 = 24.0;
/// The width of a value's mark in a message.
const MARK_WIDTH: f64 = 17.0;
/// The maximum number of moving messages that say what they are.
const MAX_WORDS: usize = 8;
/// The distance by which a moving message may step aside.
const MAX_SIDESTEP: f64 = 48.0;
/// The distances by which a route may bend to get around people and nodes, in the order in which they are tried.
const BENDS: [f64; 9] = [0.0, 40.0, -70.0, 80.0, -110.0, 130.0, -160.0, 180.0, -210.0];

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
            let InFlight { from, to, .. } = message.flight;
            let Some(contents) = &message.contents else {
                dots.extend(self.dot(from, to, message.part));
                continue;
            };
            let Some(route) = self.route(from, to) else { continue };
            routes += &route.path();
            heads += &arrow_head(route.at(0.9), route.at(1.0));
            placed.push(self.place_message(message, contents, route, &placed));
        }
        let paths = [(Paint::Dotted, routes), (Paint::Line, heads)];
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

    fn place_message(
        &self,
        message: &ShownMessage,
        contents: &Contents,
        route: Curve,
        others: &[PlacedMessage],
    ) -> PlacedMessage {
        let flight = message.flight;
        let values = match contents {
            Contents::Value(value) => vec![value.as_str().to_owned()],
            Contents::Siblings(one, other) => {
                vec![one.as_str().to_owned(), other.as_str().to_owned()]
            }
            _ => Vec::new(),
        };
        let word = if message.is_surplus { String::new() } else { word(flight.kind, contents) };
        let (look, mark_count) = match contents {
            Contents::Acknowledgement => (MessageLook::Acknowledgement, 1),
            _ => (MessageLook::Plain, values.len()),
        };
        let bare_width = MARK_WIDTH * mark_count as f64 + 12.0;
        let width = (bare_width + TextStyle::Note.width(&word)).max(HEIGHT);
        // The message begins and ends beside a node, not on top of it.
        let direction = route.0[0].direction_to(route.0[2]);
        let reach = f64::midpoint(direction.x.abs() * width, direction.y.abs() * HEIGHT);
        let margin = (reach / route.0[0].distance(route.0[2]).max(1.0)).min(0.4);
        let at = route.at(margin + (1.0 - 2.0 * margin) * message.part);
        let side =
            self.boundary().and_then(|boundary| boundary.side_of(Rect::square(route.0[0], 0.0)));
        let is_free = |area: &Rect| {
            self.space.covers_nothing(*area)
                && !self.nodes.iter().any(|node| node.disc.overlaps(*area))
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
        PlacedMessage { flight, word, values, area, look }
    }

    /// Returns the route of a message, or `None` if it does not lead from one thing in the picture to another.
    pub fn route(&self, from: Endpoint, to: Endpoint) -> Option<Curve> {
        let node_at = |endpoint| match endpoint {
            Endpoint::Node(node) => self.node(node),
            Endpoint::Client(_) => None,
        };
        let (node, other) = match (node_at(from), node_at(to)) {
            (Some(sender), Some(receiver)) => {
                let [start, end] = [sender.disc.centre, receiver.disc.centre];
                // A route bends inwards, and to its right, so that a request and its reply do not overlap.
                let along = start.direction_to(end);
                let inwards = start.towards(end, 0.5).towards(self.ring.centre, 0.3);
                let bend = self
                    .clear_curve(Curve([
                        start,
                        inwards.moved(-along.y * 14.0, along.x * 14.0),
                        end,
                    ]))
                    .0[1];
                let [start, end] = [sender, receiver]
                    .map(|node| node.disc.centre.stepped(bend, node.outline().radius));
                return Some(Curve([start, bend, end]));
            }
            (Some(node), None) => (node, to),
            (None, node) => (node?, from),
        };
        if matches!(other, Endpoint::Node(other) if other.person().is_none()) {
            return None;
        }
        let own = match other {
            Endpoint::Node(node) => Person::of_node(node),
            Endpoint::Client(client) => Person::of(client),
        };
        let person = self
            .people
            .iter()
            .filter(|placed| placed.side == node.side)
            .min_by_key(|placed| placed.person != own)?;
        let mut route = self.route_from_person(person, node);
        if other == to {
            route.0.reverse();
        }
        Some(route)
    }

    /// Returns the way from a person to a node. It bends around other people, who would otherwise seem to relay her request.
    pub(super) fn route_from_person(&self, person: &PlacedPerson, node: &PlacedNode) -> Curve {
        let [from, to] = [person.figure().centre, node.disc.centre];
        let [start, end] = [person.edge_towards(to), to.stepped(from, node.outline().radius)];
        let straight = Curve([start, start.towards(end, 0.5), end]);
        let count_spots = |curve: &Curve, is_bad: &dyn Fn(Rect) -> bool| {
            (0..20)
                .filter(|step| is_bad(Rect::square(curve.at(f64::from(*step) / 20.0), 10.0)))
                .count()
        };
        let others = self.people.iter().filter(|other| other.area != person.area);
        let meets_person = |spot| others.clone().any(|other| other.outline.overlaps(spot));
        if count_spots(&straight, &meets_person) == 0 {
            return straight;
        }
        let is_astray = |spot: Rect| {
            !self.space.room().contains(spot)
                || self
                    .nodes
                    .iter()
                    .any(|other| other.node != node.node && other.disc.overlaps(spot))
                || self
                    .boundary()
                    .is_some_and(|line| line.depth(spot.centre) * line.depth(from) < 0.0)
        };
        let along = from.direction_to(to);
        let distances = (2..=9).flat_map(|step| [30 * step, -30 * step]).map(f64::from);
        let curves = distances.map(|distance| {
            let bend = from.towards(to, 0.6).moved(-along.y * distance, along.x * distance);
            Curve([person.edge_towards(bend), bend, to.stepped(bend, node.outline().radius)])
        });
        curves
            .min_by_key(|curve| (count_spots(curve, &meets_person), count_spots(curve, &is_astray)))
            .unwrap_or(straight)
    }

    /// Bends a curve around the people and the other nodes, as far as that is possible on its own side of a partition.
    pub(super) fn clear_curve(&self, curve: Curve) -> Curve {
        let [start, bend, end] = curve.0;
        let along = start.direction_to(end);
        let is_blocked = |point: &Point| {
            let spot = Rect::square(*point, HEIGHT);
            let covers = |person: &PlacedPerson| person.outline.overlaps(spot);
            let mut others = self
                .nodes
                .iter()
                .filter(|node| node.has_disc() && ![start, end].contains(&node.disc.centre));
            self.people.iter().any(covers) || others.any(|node| node.disc.overlaps(spot))
        };
        let is_astray = |point: &Point| {
            !self.ring.contains(Rect::square(*point, 0.0))
                || self
                    .boundary()
                    .is_some_and(|boundary| boundary.depth(*point) * boundary.depth(start) < 0.0)
        };
        let mut best = curve;
        let mut least_cost = usize::MAX;
        for distance in BENDS {
            let candidate =
                Curve([start, bend.moved(-along.y * distance, along.x * distance), end]);
            let points = [0.2, 0.35, 0.5, 0.65, 0.8].map(|part| candidate.at(part));
            let cost = points.into_iter().filter(is_blocked).count()
                + 10 * points.into_iter().filter(is_astray).count();
            if cost < least_cost {
                best = candidate;
                least_cost = cost;
            }
            if cost == 0 {
                break;
            }
        }
        best
    }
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
