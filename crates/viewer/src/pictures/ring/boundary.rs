//! The straight line between two pieces of the ring.

use crate::pictures::Point;
use ringside_lab::NodeId;

use super::{HEIGHT, HOLDER_RADIUS, PIECE_SHIFT, RING_RADIUS, WIDTH, arc, svg_point};

/// The distance that the line keeps from the edge of the picture.
const MARGIN: f64 = 24.0;

/// A line through the ring.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Boundary {
    /// The direction from the line to the second group, of length one.
    normal: Point,
    /// The distance of the line from the middle of the picture, in that direction.
    offset: f64,
}

impl Boundary {
    /// Returns the line between the two pieces that begin at the indices `starts`. It is the drawn line if that separates
    /// them, and otherwise a line through both gaps that passes as near to the middle as the nodes allow.
    pub(super) fn between(
        grouped_nodes: &[(NodeId, usize)],
        starts: [usize; 2],
        drawn: Option<[Point; 2]>,
    ) -> Self {
        let step = 1.0 / grouped_nodes.len() as f64;
        let first_group = grouped_nodes[starts[0]].1.min(grouped_nodes[starts[1]].1);
        let separates = |line: &Self| {
            let mut indexed_nodes = grouped_nodes.iter().enumerate();
            indexed_nodes.all(|(index, (_, group))| {
                (line.depth(Point::polar(index as f64 * step, RING_RADIUS)) > 0.0)
                    == (*group != first_group)
            })
        };
        let gaps = starts.map(|start| Point::polar((start as f64 - 0.5) * step, RING_RADIUS));
        let facing = |[one, other]: [Point; 2]| {
            [Self::through(one, other), Self::through(other, one)].into_iter().find(separates)
        };
        if let Some(line) = drawn.and_then(facing) {
            return line;
        }
        let mut line = facing(gaps).unwrap_or_else(|| Self::through(gaps[0], gaps[1]));
        let depths = (0..grouped_nodes.len())
            .map(|index| line.depth(Point::polar(index as f64 * step, RING_RADIUS)));
        let room = depths.map(f64::abs).fold(RING_RADIUS, f64::min) - HOLDER_RADIUS;
        // The person on the smaller side gets more room.
        line.offset -= line.offset.abs().min(room.max(0.0)).copysign(line.offset);
        line
    }

    fn through(from: Point, to: Point) -> Self {
        let length = from.distance(to);
        let normal = Point { x: (from.y - to.y) / length, y: (to.x - from.x) / length };
        Self { normal, offset: normal.x * from.x + normal.y * from.y }
    }

    /// Returns how far a point lies on the side of the second group. It is negative on the side of the first.
    pub(super) fn depth(self, point: Point) -> f64 {
        self.normal.x * point.x + self.normal.y * point.y - self.offset
    }

    /// Returns the point at a depth, and at a distance along the line from the point that is nearest to the middle.
    pub(super) fn point(self, depth: f64, along: f64) -> Point {
        let Point { x, y } = self.normal;
        let across = self.offset + depth;
        Point { x: x * across - y * along, y: y * across + x * along }
    }

    /// Returns the way by which the piece with a point moves away from the line.
    pub(super) fn shift(self, point: Point) -> Point {
        let distance = PIECE_SHIFT.copysign(self.depth(point));
        Point { x: self.normal.x * distance, y: self.normal.y * distance }
    }

    /// Returns the two pieces of the ring as an SVG path.
    pub(super) fn track(self) -> String {
        let half_chord = (RING_RADIUS * RING_RADIUS - self.offset * self.offset).max(0.0).sqrt();
        let piece = |side: f64| {
            let depth = side * PIECE_SHIFT;
            let pole = self.point(side * RING_RADIUS - self.offset + depth, 0.0);
            arc([self.point(depth, -side * half_chord), pole, self.point(depth, side * half_chord)])
        };
        piece(1.0) + &piece(-1.0)
    }

    /// Returns the line from edge to edge as an SVG path.
    pub(super) fn path(self) -> String {
        let end = |direction: f64| {
            let mut along = 0.0;
            let is_inside = |point: Point| {
                point.x.abs() < WIDTH / 2.0 - MARGIN && point.y.abs() < HEIGHT / 2.0 - MARGIN
            };
            while is_inside(self.point(0.0, along)) {
                along += 10.0 * direction;
            }
            svg_point(self.point(0.0, along))
        };
        format!("M{}L{}", end(-1.0), end(1.0))
    }
}
