//! The straight line between the two sides of a partition.

use super::{Circle, PlacedNode};
use crate::drawing::Point;
use crate::drawing::scene::Rect;

/// The least distance between the line and a text or a person.
const CLEARANCE: f64 = 3.0;
/// The distance that the line keeps from a node if it can, which leaves room for the node's half rings.
const NODE_CLEARANCE: f64 = 12.0;

/// A line that has the nodes of one side on each of its sides.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Boundary {
    /// The point of the line that is nearest to the ring's centre.
    middle: Point,
    /// The direction from the line to the second side, of length one.
    normal: Point,
}

impl Boundary {
    /// Returns a line that is parallel to the line through `points` and touches no node, or `None` if no such line separates
    /// the sides. The line passes as near to `near` as the nodes allow.
    pub(super) fn parallel_to(
        [from, to]: [Point; 2],
        near: Point,
        centre: Point,
        nodes: &[PlacedNode],
    ) -> Option<Self> {
        [from.direction_to(to), to.direction_to(from)].into_iter().find_map(|along| {
            let normal = Point::new(-along.y, along.x);
            let through_centre = Self { middle: centre, normal };
            let mut least = f64::MIN;
            let mut most = f64::MAX;
            for node in nodes {
                let depth = through_centre.depth(node.disc.centre);
                if node.side == 0 {
                    least = least.max(depth + node.disc.radius);
                } else {
                    most = most.min(depth - node.disc.radius);
                }
            }
            let margin = NODE_CLEARANCE.min((most - least) / 2.0);
            let offset = through_centre.depth(near).max(least + margin).min(most - margin);
            let middle = centre.moved(normal.x * offset, normal.y * offset);
            (least < most).then_some(Self { middle, normal })
        })
    }

    /// Returns how far a point lies on the second side. The depth is negative on the first side.
    pub fn depth(self, point: Point) -> f64 {
        self.normal.x * (point.x - self.middle.x) + self.normal.y * (point.y - self.middle.y)
    }

    /// Returns the index of the side on which an area lies, or `None` if the line touches it.
    pub fn side_of(self, area: Rect) -> Option<usize> {
        let reach =
            f64::midpoint(self.normal.x.abs() * area.width, self.normal.y.abs() * area.height);
        let depth = self.depth(area.centre);
        (depth.abs() > reach + CLEARANCE).then_some(usize::from(depth > 0.0))
    }

    /// Returns the point halfway between the line and the far edge of `circle`, on the side with this index.
    pub(super) fn middle_of_side(self, side: usize, circle: Circle) -> Point {
        let radius = if side == 0 { -circle.radius } else { circle.radius };
        self.middle
            .towards(circle.centre.moved(self.normal.x * radius, self.normal.y * radius), 0.45)
    }

    /// Returns the two points at which the line leaves the area that `contains` describes.
    pub(super) fn ends(self, contains: &dyn Fn(Rect) -> bool) -> [Point; 2] {
        const STEP: f64 = 6.0;
        [-STEP, STEP].map(|step| {
            let mut end = self.middle;
            while contains(Rect::square(end, 3.0 * STEP)) {
                end = end.moved(-self.normal.y * step, self.normal.x * step);
            }
            end
        })
    }
}
