//! The straight line between the two sides of a partition.

use super::{PlacedNode, PlacedPerson};
use crate::drawing::Point;
use crate::drawing::scene::Rect;

/// The least distance between the line and a text or a person.
const CLEARANCE: f64 = 3.0;
/// The distance that the line keeps from a node if it can, which leaves room for the areas of the quorums.
const NODE_CLEARANCE: f64 = 13.0;

/// A line that has the nodes of one side on each of its sides.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Boundary {
    /// The point of the line that is nearest to the ring's centre.
    middle: Point,
    /// The direction from the line to the second side, of length one.
    normal: Point,
}

impl Boundary {
    /// Returns a line that is parallel to the line through `points` and touches no node and no person, or `None` if no such
    /// line separates the sides. The line passes as near to `near` as they allow. Also returns the room that it has.
    pub(super) fn parallel_to(
        [from, to]: [Point; 2],
        near: Point,
        centre: Point,
        nodes: &[PlacedNode],
        people: &[PlacedPerson],
    ) -> Option<(Self, f64)> {
        [from.direction_to(to), to.direction_to(from)].into_iter().find_map(|along| {
            let normal = Point::new(-along.y, along.x);
            let through_centre = Self { middle: centre, normal };
            let discs = nodes.iter().map(|node| (node.side, node.disc.centre, node.disc.radius));
            let rooms = people.iter().map(|person| {
                (person.side, person.room().centre, through_centre.reach_of(person.room()))
            });
            let mut least = f64::MIN;
            let mut most = f64::MAX;
            for (side, middle, reach) in discs.chain(rooms) {
                let depth = through_centre.depth(middle);
                if side == 0 {
                    least = least.max(depth + reach);
                } else {
                    most = most.min(depth - reach);
                }
            }
            let margin = NODE_CLEARANCE.min((most - least) / 2.0);
            let offset = through_centre.depth(near).max(least + margin).min(most - margin);
            let middle = centre.moved(normal.x * offset, normal.y * offset);
            (least < most).then_some((Self { middle, normal }, margin))
        })
    }

    /// Returns the line that has the nodes and the people on their sides, and is turned as little as possible from this one.
    pub(super) fn turned_between(
        self,
        centre: Point,
        nodes: &[PlacedNode],
        people: &[PlacedPerson],
    ) -> Option<Self> {
        let turns = (0..16).flat_map(|step| [step, -step]).map(|step| f64::from(step) / 72.0);
        let lines = turns.filter_map(|turn| {
            let Point { x: sine, y: cosine } = Point::polar(0.5 - turn, 1.0);
            let Point { x, y } = self.normal;
            let along = Point::new(y * cosine + x * sine, y * sine - x * cosine);
            Self::parallel_to([Point::default(), along], centre, centre, nodes, people)
        });
        lines.min_by_key(|(_, margin)| (NODE_CLEARANCE - margin) as u32).map(|(line, _)| line)
    }

    /// Returns how far an area reaches from its centre towards the line, with the distance that it keeps.
    fn reach_of(self, area: Rect) -> f64 {
        f64::midpoint(self.normal.x.abs() * area.width, self.normal.y.abs() * area.height)
            + CLEARANCE
    }

    /// Returns how far a point lies on the second side. The depth is negative on the first side.
    pub fn depth(self, point: Point) -> f64 {
        self.normal.x * (point.x - self.middle.x) + self.normal.y * (point.y - self.middle.y)
    }

    /// Returns the index of the side on which an area lies, or `None` if the line touches it.
    pub fn side_of(self, area: Rect) -> Option<usize> {
        let depth = self.depth(area.centre);
        (depth.abs() > self.reach_of(area)).then_some(usize::from(depth > 0.0))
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
