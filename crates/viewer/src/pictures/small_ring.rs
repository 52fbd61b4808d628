//! The ring as a part of another picture, with the places and the partitions of the main picture.

use std::rc::Rc;

use ringside_lab::{Endpoint, NodeId};

use super::Point;
use super::ring::{Arrangement, ArrangementInput};
use super::scene::{InnerRing, Paint, Scene};

/// The distance from the centre of a ring to the outer edge of a replica in a partition, in the ring's units.
const REACH: f64 = 245.0;

impl InnerRing {
    /// Lays out a ring that reaches so far from its centre.
    pub(super) fn new(plan: ArrangementInput<'_>, centre: Point, reach: f64) -> Self {
        Self { arrangement: Rc::new(Arrangement::new(plan)), centre, scale: reach / REACH }
    }

    /// Converts a point of the ring to one of the scene.
    pub(super) fn to_scene(&self, point: Point) -> Point {
        self.centre.moved(point.x * self.scale, point.y * self.scale)
    }

    /// Returns the centre of a node, or `None` if it is not on the ring.
    pub(super) fn node(&self, node: NodeId) -> Option<Point> {
        Some(self.to_scene(self.arrangement.spot(node)?.centre))
    }

    /// Returns the point after a part of the straight way between two nodes, or `None` if one is not on the ring.
    pub(super) fn between(&self, from: Endpoint, to: Endpoint, part: f64) -> Option<Point> {
        let (Endpoint::Node(from), Endpoint::Node(to)) = (from, to) else { return None };
        Some(self.node(from)?.towards(self.node(to)?, 0.15 + 0.7 * part))
    }

    /// Draws the ring itself, and the lines of a partition.
    pub(super) fn draw_track(&self, scene: &mut Scene, is_partitioned: bool) {
        scene.scaled_path(Paint::Rule, self.arrangement.track.clone(), self.centre, self.scale);
        if is_partitioned {
            scene.scaled_path(Paint::Bad, self.arrangement.gaps.clone(), self.centre, self.scale);
        }
    }
}
