//! Curved lines of a picture.

use super::{Point, svg_point};

/// A quadratic Bézier curve, given by its start, its control point and its end.
#[derive(Clone, Copy, Debug)]
pub struct Curve(pub(crate) [Point; 3]);

impl Curve {
    /// Returns the point at a fraction of the curve, from 0 to 1.
    pub fn at(self, fraction: f64) -> Point {
        let [start, control_point, end] = self.0;
        start
            .towards(control_point, fraction)
            .towards(control_point.towards(end, fraction), fraction)
    }

    /// Formats the curve as an SVG path.
    pub fn path(self) -> String {
        let [start, control_point, end] = self.0.map(svg_point);
        format!("M{start}Q{control_point} {end}")
    }
}
