//! The space in and around a ring that is still free.

use super::{Boundary, Circle};
use crate::drawing::scene::Rect;
use crate::drawing::{Curve, Point};

/// The distance between the places that a search tries.
const SEARCH_STEP: f64 = 3.5;
/// The turn from one of these places to the next. The golden angle spreads them evenly.
const GOLDEN_TURN: f64 = 0.381_966;

/// The greatest distance between two of the points that stand for a line.
const LINE_STEP: f64 = 12.0;

/// What the parts of a ring have taken of its room.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Space {
    room: Rect,
    /// The areas of texts and people.
    areas: Vec<Rect>,
    discs: Vec<Circle>,
    /// The circular lines that labels keep clear of, each with half its width.
    tracks: Vec<(Circle, f64)>,
    /// Points along the arrows and the outlines of the quorums.
    lines: Vec<Point>,
    pub(super) boundary: Option<Boundary>,
}

impl Space {
    pub(super) const fn new(room: Rect) -> Self {
        Self {
            room,
            areas: Vec::new(),
            discs: Vec::new(),
            tracks: Vec::new(),
            lines: Vec::new(),
            boundary: None,
        }
    }

    pub(super) const fn room(&self) -> Rect {
        self.room
    }

    pub(super) fn take(&mut self, area: Rect) {
        self.areas.push(area);
    }

    pub(super) fn take_disc(&mut self, disc: Circle) {
        self.discs.push(disc);
    }

    pub(super) fn take_track(&mut self, track: Circle, half_width: f64) {
        self.tracks.push((track, half_width));
    }

    pub(super) fn take_curve(&mut self, curve: Curve) {
        self.lines.extend(curve.points((curve.length() / LINE_STEP) as u32 + 1));
    }

    /// Takes the straight pieces between some points.
    pub(super) fn take_line(&mut self, points: &[Point]) {
        for &[from, to] in points.array_windows() {
            let count = ((from.x - to.x).abs().max((from.y - to.y).abs()) / LINE_STEP) as u32 + 1;
            self.lines.extend(
                (0..count).map(|step| from.towards(to, f64::from(step) / f64::from(count))),
            );
        }
    }

    /// Whether an area covers an arrow or the outline of a quorum.
    pub(super) fn crosses_line(&self, area: Rect) -> bool {
        let [reach_x, reach_y] = [area.width, area.height].map(|length| length / 2.0 + 2.0);
        let Point { x, y } = area.centre;
        self.lines
            .iter()
            .any(|point| (point.x - x).abs() < reach_x && (point.y - y).abs() < reach_y)
    }

    /// Whether an area covers a text or a person.
    pub(super) fn covers_text(&self, area: Rect) -> bool {
        self.areas.iter().any(|taken| taken.overlaps(area))
    }

    /// Whether an area is in the room, and covers no text, person or node. It may cover lines.
    pub(super) fn covers_nothing(&self, area: Rect) -> bool {
        self.room.contains(area)
            && !self.covers_text(area)
            && !self.discs.iter().any(|disc| disc.overlaps(area))
    }

    /// Whether an area covers nothing, not even a line.
    pub(super) fn is_free(&self, area: Rect) -> bool {
        self.is_clear_of_ring(area) && self.covers_nothing(area) && !self.crosses_line(area)
    }

    /// Whether an area covers neither the ring nor the line of a partition.
    pub(super) fn is_clear_of_ring(&self, area: Rect) -> bool {
        let misses = |&(track, half_width): &(Circle, f64)| {
            track.grown(-half_width).contains(area) || !track.grown(half_width).overlaps(area)
        };
        self.tracks.iter().all(misses)
            && self.boundary.is_none_or(|boundary| boundary.side_of(area).is_some())
    }

    /// Returns the nearest free area within `reach` of `ideal` that `is_wanted` accepts.
    pub(super) fn nearest(
        &self,
        ideal: Rect,
        reach: f64,
        is_wanted: &dyn Fn(Rect) -> bool,
    ) -> Option<Rect> {
        areas_around(ideal, reach).find(|area| is_wanted(*area) && self.is_free(*area))
    }
}

/// Lists the areas on a spiral around `ideal`, nearest first.
pub(super) fn areas_around(ideal: Rect, reach: f64) -> impl Iterator<Item = Rect> {
    let rotation = Point::polar(GOLDEN_TURN + 0.25, 1.0);
    let mut direction = Point::new(0.0, 1.0);
    let distances = (0_u32..).map(|index| SEARCH_STEP * f64::from(index).sqrt());
    distances.take_while(move |distance| *distance <= reach).map(move |distance| {
        let Point { x, y } = direction;
        direction = Point::new(x * rotation.x - y * rotation.y, x * rotation.y + y * rotation.x);
        ideal.moved(Point::new(x * distance, y * distance))
    })
}
