//! The small ring that shows which range the trees cover.

use ringside_language::text;

use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Scene, Text};
use crate::format::whole_percent;
use crate::views::ring::picture::Circle;

/// The least length of the range's arc, in turns. With virtual nodes, a range would be too short to see.
const LEAST_ARC: f64 = 0.03;

/// Draws the ring in the top right corner, with the turn `top` at its top. `start` and `end` are turns, and are equal
/// if the range is the whole ring.
pub(super) fn draw_range(scene: &mut Scene, [start, end]: [f64; 2], top: f64) {
    let radius = if scene.size.is_narrow() { 18.0 } else { 26.0 };
    let centre = Point::new(scene.size.width - radius - 8.0, radius + 8.0);
    let ring = Circle { centre, radius, top };
    let length = 1.0 - (start - end).rem_euclid(1.0);
    scene.path(Paint::Line, ring.arc(0.0, 1.0));
    scene.path(Paint::Walk, ring.arc(end - length.max(LEAST_ARC), end));
    scene.reserve(ring.bounds());
    let beside = ring.centre.moved(-radius - 10.0, 0.0);
    scene.try_text(Text::note(beside, text!("range")).aligned(Align::End));
    scene.describe(&text!(
        "The range reaches from {start} to {end} of the way around the ring.",
        start = whole_percent(start),
        end = whole_percent(end)
    ));
}
