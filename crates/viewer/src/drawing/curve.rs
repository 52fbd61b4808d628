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

    /// Returns the part of the curve from its start to a fraction.
    #[must_use]
    pub(crate) fn until(self, fraction: f64) -> Self {
        let [start, control_point, _] = self.0;
        Self([start, start.towards(control_point, fraction), self.at(fraction)])
    }

    /// Returns the same curve from its end to its start.
    #[must_use]
    pub(crate) const fn reversed(self) -> Self {
        let [start, control_point, end] = self.0;
        Self([end, control_point, start])
    }

    /// Estimates the curve's length.
    pub(crate) fn length(self) -> f64 {
        let middle = self.at(0.5);
        self.0[0].distance(middle) + middle.distance(self.0[2])
    }

    /// Lists the ends of this many pieces of the curve, from its start to its end.
    pub(crate) fn points(self, piece_count: u32) -> impl Iterator<Item = Point> {
        (0..=piece_count).map(move |index| self.at(f64::from(index) / f64::from(piece_count)))
    }

    /// Formats the curve as an SVG path.
    pub fn path(self) -> String {
        let [start, control_point, end] = self.0.map(svg_point);
        format!("M{start}Q{control_point} {end}")
    }
}
