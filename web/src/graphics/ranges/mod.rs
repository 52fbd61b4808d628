//! The paths of the Ranges view: tokens, keys and the walk of a key. All functions are pure.

mod arcs;
mod marks;
mod walk;

pub(crate) use arcs::{LetterSize, OwnerArcs, band};
pub(crate) use marks::{fetch_paths, fetch_place, push_key};
pub(crate) use walk::{Stop, walk};

use ringside_lab::Token;
use ringside_viewer::pictures::ranges::{Point, SVG};

/// The radius of the line that shows a key's walk.
pub(crate) const WALK: f64 = 0.925;

/// Returns a token's place as a part of the full turn.
pub(crate) fn turn(token: &Token) -> f64 {
    token.position as f64 / 2_f64.powi(64)
}

/// Returns an SVG path that follows a circle clockwise from one turn to a later one.
pub(crate) fn arc_path(from: f64, to: f64, radius: f64) -> String {
    // An arc command cannot draw a whole circle, so the path goes through the arc's middle.
    let middle = f64::midpoint(from, to);
    let [start, middle, end] = [from, middle, to].map(|turn| Point::polar(turn, radius).svg());
    let radius = radius * SVG;
    format!("M{start}A{radius} {radius} 0 0 1 {middle}A{radius} {radius} 0 0 1 {end}")
}
