//! The positions of the messages on the ring.
//!
//! A moving message is exactly where the run has it. A held message stays in view for a long time, so it steps aside if
//! it would cover a node, a client, the note beside a client, or another held message.

use ringside_lab::ring::ShownMessage;

use super::{Arrangement, MessagePath};
use crate::pictures::Point;

/// The radius that a held message takes on a phone, where messages are largest in relation to the ring.
pub const HELD_RADIUS: f64 = 23.0;
/// Half the width and half the height of the note beside a client, such as "missed yellow".
pub const NOTE_REACH: Point = Point::new(60.0, 24.0);
/// The number of steps in which a path is searched for a free position.
const PATH_STEPS: u16 = 40;
/// The number of points that are tried around a message whose path has no free position.
const SPIRAL_POINTS: u16 = 400;
/// The angle between two points of the spiral. The golden angle spreads the points evenly.
const SPIRAL_ANGLE: f64 = 0.382;
/// The distance of the spiral's first point from its centre.
const SPIRAL_SPACING: f64 = 14.0;

/// A message with its place in the picture.
#[derive(Clone, Copy, Debug)]
pub struct PlacedMessage<'view> {
    /// The message.
    pub message: &'view ShownMessage,
    /// The path from the sender to the receiver.
    pub path: MessagePath,
    /// The centre of the message.
    pub position: Point,
}

impl Arrangement {
    /// Places the messages whose sender and receiver are in the picture. `note` is the centre of the note beside a
    /// client, if a note is shown.
    pub fn place_messages<'view>(
        &self,
        messages: &'view [ShownMessage],
        note: Option<Point>,
    ) -> Vec<PlacedMessage<'view>> {
        let mut placed = Vec::new();
        let mut held_positions = Vec::new();
        for message in messages {
            let Some(path) = self.message_path(message.flight.from, message.flight.to) else {
                continue;
            };
            let mut position = path.at(message.part);
            if message.flight.held.is_some() {
                let is_free = |point: &Point| self.has_room_at(*point, &held_positions, note);
                position = candidates(path, message.part).find(is_free).unwrap_or(position);
                held_positions.push(position);
            }
            placed.push(PlacedMessage { message, path, position });
        }
        placed
    }

    /// Whether a held message at `point` would cover nothing.
    fn has_room_at(&self, point: Point, held_positions: &[Point], note: Option<Point>) -> bool {
        let misses = |centre: Point, radius: f64| centre.distance(point) >= radius + HELD_RADIUS;
        let misses_note = |note: Point| {
            (note.x - point.x).abs() >= NOTE_REACH.x + HELD_RADIUS
                || (note.y - point.y).abs() >= NOTE_REACH.y + HELD_RADIUS
        };
        note.is_none_or(misses_note)
            && held_positions.iter().all(|other| misses(*other, HELD_RADIUS))
            && self.seats.iter().all(|seat| misses(seat.centre, seat.radius))
            && self.spots.iter().all(|spot| misses(spot.centre, spot.radius))
    }
}

/// Lists the positions to try for a message that has travelled the fraction `progress` of its path. The positions on
/// the path come first, nearest first. A spiral around the message follows.
fn candidates(path: MessagePath, progress: f64) -> impl Iterator<Item = Point> {
    let on_path = (0..2 * PATH_STEPS).map(move |index| {
        let direction = if index % 2 == 0 { -1.0 } else { 1.0 };
        let offset = direction * f64::from(index / 2) / f64::from(PATH_STEPS);
        path.at((progress + offset).clamp(0.0, 1.0))
    });
    let centre = path.at(progress);
    let around = (1..SPIRAL_POINTS).map(f64::from).map(move |index| {
        let offset = Point::polar(index * SPIRAL_ANGLE, SPIRAL_SPACING * index.sqrt());
        centre.moved(offset.x, offset.y)
    });
    on_path.chain(around)
}
