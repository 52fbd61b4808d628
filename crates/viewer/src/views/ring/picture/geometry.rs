//! Circles, and how things are spread along them.

use std::f64::consts::TAU;

use crate::drawing::scene::Rect;
use crate::drawing::{Point, svg_point};

/// A circle in a scene.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Circle {
    /// Its centre.
    pub centre: Point,
    /// Its radius.
    pub radius: f64,
    /// The turn that is drawn at the top.
    pub(crate) top: f64,
}

impl Circle {
    pub(super) const fn new(centre: Point, radius: f64) -> Self {
        Self { centre, radius, top: 0.0 }
    }

    /// Returns the point of the circle at a turn.
    pub fn at(self, turn: f64) -> Point {
        let offset = Point::polar(turn - self.top, self.radius);
        self.centre.moved(offset.x, offset.y)
    }

    /// Whether the circle shares an area with a rectangle.
    pub fn overlaps(self, area: Rect) -> bool {
        let x = ((self.centre.x - area.centre.x).abs() - area.width / 2.0).max(0.0);
        let y = ((self.centre.y - area.centre.y).abs() - area.height / 2.0).max(0.0);
        x * x + y * y < self.radius * self.radius
    }

    /// Returns the square around the circle.
    pub const fn bounds(self) -> Rect {
        Rect::square(self.centre, 2.0 * self.radius)
    }

    pub(super) fn contains(self, area: Rect) -> bool {
        let x = (self.centre.x - area.centre.x).abs() + area.width / 2.0;
        let y = (self.centre.y - area.centre.y).abs() + area.height / 2.0;
        x * x + y * y <= self.radius * self.radius
    }

    pub(super) fn grown(self, by: f64) -> Self {
        Self { radius: self.radius + by, ..self }
    }

    /// Converts a length along the circle to turns.
    pub(super) fn turns(self, length: f64) -> f64 {
        length / (TAU * self.radius)
    }

    /// Returns the SVG path of the arc from one turn to another. It has two halves, because one SVG arc cannot form a
    /// full circle.
    pub(crate) fn arc(self, start: f64, end: f64) -> String {
        let [from, middle, to] =
            [start, f64::midpoint(start, end), end].map(|turn| svg_point(self.at(turn)));
        let radii = svg_point(Point::new(self.radius, self.radius));
        let sweep = u8::from(start <= end);
        format!("M{from}A{radii} 0 0 {sweep} {middle}A{radii} 0 0 {sweep} {to}")
    }

    /// Returns the SVG path of the area between this circle and a larger one, from one turn to another.
    pub(super) fn sector(self, width: f64, start: f64, end: f64) -> String {
        let outer = self.grown(width).arc(start, end);
        format!("{outer}L{}Z", &self.arc(end, start)[1..])
    }

    /// Returns the SVG path of a line across the circle, which reaches so far inwards and outwards.
    pub(super) fn tick(self, turn: f64, inwards: f64, outwards: f64) -> String {
        let [inner, outer] = [-inwards, outwards].map(|by| svg_point(self.grown(by).at(turn)));
        format!("M{inner}L{outer}")
    }
}

/// Something that takes a stretch of a line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub(super) middle: f64,
    pub(super) length: f64,
}

/// Moves spans apart as little as possible, so that they keep their order, do not overlap, and lie between `start` and
/// `end`. Returns their new middles. If the spans are too long together, they reach beyond `end`.
pub(super) fn spread(spans: &[Span], start: f64, end: f64) -> Vec<f64> {
    /// Adjacent spans that touch, and so move together.
    struct Block {
        count: usize,
        /// The mean free length that its spans want before them.
        slack: f64,
    }
    // This is isotonic regression by pooling adjacent violators: the free length before a span must never decrease.
    let mut blocks: Vec<Block> = Vec::new();
    let mut packed_middles = Vec::new();
    let mut packed_end = start;
    for span in spans {
        let packed_middle = packed_end + span.length / 2.0;
        packed_middles.push(packed_middle);
        packed_end += span.length;
        let mut block = Block { count: 1, slack: span.middle - packed_middle };
        while let Some(earlier) = blocks.pop_if(|earlier| earlier.slack > block.slack) {
            let count = earlier.count + block.count;
            let sum = earlier.slack * earlier.count as f64 + block.slack * block.count as f64;
            block = Block { count, slack: sum / count as f64 };
        }
        blocks.push(block);
    }
    let slacks = blocks.iter().flat_map(|block| std::iter::repeat_n(block.slack, block.count));
    for (middle, slack) in packed_middles.iter_mut().zip(slacks) {
        *middle += slack.min(end - packed_end).max(0.0);
    }
    packed_middles
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_spans_that_overlap_or_stick_out_are_moved() {
        let spans = [0.0, 10.0, 10.0, 20.0, 30.0].map(|middle| Span { middle, length: 4.0 });
        assert_eq!(spread(&spans, 0.0, 30.0), [2.0, 8.0, 12.0, 20.0, 28.0]);
    }
}
