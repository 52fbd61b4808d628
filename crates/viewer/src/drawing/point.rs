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

    /// Returns the place after a distance on the way from this place to another.
    #[must_use]
    pub fn stepped(self, other: Self, distance: f64) -> Self {
        let direction = self.direction_to(other);
        self.moved(direction.x * distance, direction.y * distance)
    }

    /// Returns the vector of length one that points to another place, or the zero vector if both are the same.
    #[must_use]
    pub fn direction_to(self, other: Self) -> Self {
        let length = self.distance(other).max(f64::MIN_POSITIVE);
        Self::new((other.x - self.x) / length, (other.y - self.y) / length)
    }

    /// Returns the place at a distance to the right of this place, for somebody who faces along `way`.
    #[must_use]
    pub(crate) fn beside(self, way: [Self; 2], distance: f64) -> Self {
        let along = way[0].direction_to(way[1]);
        self.moved(-along.y * distance, along.x * distance)
    }

    /// Returns the distance to another place.
    pub fn distance(self, other: Self) -> f64 {
        libm::hypot(self.x - other.x, self.y - other.y)
    }
}

/// Formats a point as an SVG coordinate pair.
pub fn svg_point(point: Point) -> String {
    format!("{} {}", svg_number(point.x), svg_number(point.y))
}

/// Formats a length with one decimal. Formatting integers is much faster than formatting a float.
pub fn svg_number(length: f64) -> String {
    debug_assert!(length.is_finite(), "a picture has no length {length}");
    let tenths = (length.abs() * 10.0 + 0.5) as u32;
    format!("{}{}.{}", if length < 0.0 { "-" } else { "" }, tenths / 10, tenths % 10)
}
