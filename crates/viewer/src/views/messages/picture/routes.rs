//! The routes of arrows. An arrow bends if it would pass through the mark of another message, because the reader would
//! take it for two messages.

use super::columns::{Column, Columns, Mark};
use super::lanes::Lanes;
use crate::drawing::{Point, svg_point};

/// The distances by which the middle of an arrow may leave the straight line, best first, in radii of a mark.
const BENDS: [f64; 7] = [0.0, 0.8, -0.8, 1.5, -1.5, 2.2, -2.2];
/// The least distance between an arrow and a mark that it passes.
const CLEARANCE: f64 = 3.0;

/// A quadratic Bézier curve from the edge of one mark to the edge of another.
#[derive(Clone, Copy)]
pub(super) struct Route {
    pub(super) tail: Point,
    pub(super) control: Point,
    pub(super) tip: Point,
}

impl Route {
    /// Returns the route of the arrow that ends in a column, if there is one.
    pub(super) fn to(column: &Column<'_>, columns: &Columns<'_>, lanes: &Lanes) -> Option<Self> {
        let arrow = column.step.arrow().filter(|_| column.mark != Mark::Start)?;
        let origin = column.origin.map(|index| &columns.all[index]);
        let left_edge = Point::new(lanes.left, lanes.y(arrow.from)?);
        let from = origin.map_or(left_edge, |origin| origin.centre);
        let to = column.centre;
        let length = from.distance(to).max(1.0);
        let normal = Point::new((to.y - from.y) / length, (from.x - to.x) / length);

        let passed = columns.all.iter().filter(|other| {
            from.x < other.centre.x && other.centre.x < to.x && other.reach(columns.radius) > 0.0
        });
        let hit_count = |bend: &f64| {
            let hits = passed.clone().filter(|other| {
                let offset = other.centre.moved(-from.x, -from.y);
                let along = (offset.y * normal.x - offset.x * normal.y) / length;
                let across = offset.x * normal.x + offset.y * normal.y;
                let curve_across = 4.0 * along * (1.0 - along) * bend * columns.radius;
                (0.0..1.0).contains(&along)
                    && (across - curve_across).abs() < other.reach(columns.radius) + CLEARANCE
            });
            hits.count()
        };
        let bend = BENDS.into_iter().min_by_key(hit_count).unwrap_or_default() * columns.radius;
        let control = from.towards(to, 0.5).moved(2.0 * bend * normal.x, 2.0 * bend * normal.y);

        let edge = |centre: Point, reach: f64| {
            centre.towards(control, reach / centre.distance(control).max(reach).max(1.0))
        };
        Some(Self {
            tail: edge(from, origin.map_or(0.0, |origin| origin.reach(columns.radius))),
            control,
            tip: edge(to, column.reach(columns.radius) + 2.0),
        })
    }

    /// Returns the beginning of the route, up to a part from 0 to 1.
    pub(super) fn up_to(self, part: f64) -> Self {
        let control = self.tail.towards(self.control, part);
        let tip = control.towards(self.control.towards(self.tip, part), part);
        Self { control, tip, ..self }
    }

    /// Returns two straight lines that are close to the route.
    pub(super) fn halves(self) -> [[Point; 2]; 2] {
        let middle = self.up_to(0.5).tip;
        [[self.tail, middle], [middle, self.tip]]
    }

    /// Returns the route as an SVG path.
    pub(super) fn path(self) -> String {
        format!("M{}Q{} {}", svg_point(self.tail), svg_point(self.control), svg_point(self.tip))
    }
}
