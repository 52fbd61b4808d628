//! Points of a picture.

use std::f64::consts::TAU;

/// A point of a picture.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The distance to the right.
    pub x: f64,
    /// The distance downwards.
    pub y: f64,
}

impl Point {
    /// Creates a point.
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// Returns the point that lies so far to the right and downwards.
    #[must_use]
    pub const fn moved(self, right: f64, down: f64) -> Self {
        Self::new(self.x + right, self.y + down)
    }

    /// Returns the point at a distance from the origin, and at a turn that runs clockwise from the top, from 0 to 1.
    pub fn polar(turn: f64, radius: f64) -> Self {
        let (sine, cosine) = libm::sincos(turn * TAU);
        Self { x: radius * sine, y: -radius * cosine }
    }

    /// Returns the place after a part of the way from this place to another, where 1 is all of it.
    #[must_use]
    pub fn towards(self, other: Self, part: f64) -> Self {
        Self { x: self.x + (other.x - self.x) * part, y: self.y + (other.y - self.y) * part }
    }

    /// Returns the distance to another place.
    pub fn distance(self, other: Self) -> f64 {
        libm::hypot(self.x - other.x, self.y - other.y)
    }
}
