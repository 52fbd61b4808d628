//! Named horizontal lanes, on which time runs from left to right. Messages, histories and diagrams of events use them.

use super::Point;
use super::scene::{Align, Paint, Scene, Size, Text, TextStyle};

/// The room above the first lane and below the last, for two rows of labels.
const MARGIN: f64 = 62.0;
/// The same in a picture that is lower than [`LOW_HEIGHT`], for one row.
const LOW_MARGIN: f64 = 38.0;
const LOW_HEIGHT: f64 = 340.0;
/// The most distance between two lanes.
const MAX_SPACING: f64 = 130.0;
const MAX_NAME_WIDTH: f64 = 86.0;

/// The positions and the names of some lanes.
pub(crate) struct NamedLanes {
    names: Vec<String>,
    top: f64,
    pub(crate) spacing: f64,
    /// The x coordinate at which the lanes begin.
    pub(crate) left: f64,
}

/// Returns the height over which the lanes are spread. It always has room for three.
fn room(size: Size, min_spacing: f64) -> f64 {
    let margin = if size.height < LOW_HEIGHT { LOW_MARGIN } else { MARGIN };
    (size.height - 2.0 * margin).max(2.0 * min_spacing)
}

impl NamedLanes {
    /// Returns the number of lanes that fit, which is at least three.
    pub(crate) fn max_count(size: Size, min_spacing: f64) -> usize {
        (room(size, min_spacing) / min_spacing) as usize + 1
    }

    /// Lays out a lane for each name, or for as many as fit.
    pub(crate) fn new(names: &[String], size: Size, min_spacing: f64) -> Self {
        let names = names[..names.len().min(Self::max_count(size, min_spacing))].to_vec();
        let gap_count = names.len().saturating_sub(1) as f64;
        let spacing = (room(size, min_spacing) / gap_count.max(1.0)).min(MAX_SPACING);
        let width =
            |name: &String| TextStyle::Bold.width(&TextStyle::Bold.fit(name, MAX_NAME_WIDTH));
        let left = names.iter().map(width).fold(30.0, f64::max) + 8.0;
        Self { names, top: (size.height - spacing * gap_count) / 2.0, spacing, left }
    }

    /// Returns the y coordinate of a lane, or `None` if there was no room for the lane.
    pub(crate) fn y(&self, lane: usize) -> Option<f64> {
        (lane < self.names.len()).then_some(self.top + self.spacing * lane as f64)
    }

    fn named_heights(&self) -> impl Iterator<Item = (&String, f64)> {
        self.names.iter().zip((0..).map_while(|lane| self.y(lane)))
    }

    pub(crate) fn draw_names(&self, scene: &mut Scene) {
        for (name, y) in self.named_heights() {
            let start = scene.next_shape();
            let fitted = TextStyle::Bold.fit(name, MAX_NAME_WIDTH);
            scene.text(Text::word(Point::new(2.0, y), fitted).aligned(Align::Start));
            scene.name_since(start, name.clone());
        }
    }

    /// Draws each lane as a pale line across the scene, with its name.
    pub(crate) fn draw(&self, scene: &mut Scene) {
        for (_, y) in self.named_heights() {
            scene.line(
                Paint::Rule,
                Point::new(self.left, y),
                Point::new(scene.size.width - 4.0, y),
            );
        }
        self.draw_names(scene);
    }
}
