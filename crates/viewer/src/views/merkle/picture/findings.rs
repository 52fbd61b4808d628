//! What an exchange has found and repaired. It stays in the picture after the trees have become equal.

use ringside_language::text;

use super::layout::BOX_WIDTH;
use super::{Picture, TOP_MARGIN, repair_path};
use crate::drawing::scene::{Align, Paint, Scene, Text, TextColour};
use crate::drawing::{Curve, Point};
use crate::format;

/// The most hashes of one tree that say "differed".
const MAX_DIFFERED: usize = 3;
/// The most leaves that say what they held before.
const MAX_FORMER_VALUES: usize = 2;

impl Picture<'_> {
    /// Draws an arrow for each key that the exchange has repaired.
    pub(super) fn draw_repairs(&self, scene: &mut Scene) {
        for (leaf, key) in self.differing_leaves() {
            for (receiver, ..) in key.deliveries.iter().filter(|(.., changed)| *changed) {
                let path @ Curve([_, bend, to]) =
                    repair_path(self.places(leaf).values, 1 - self.side_of(*receiver));
                scene.path(Paint::Line, path.path());
                scene.arrow_head(Paint::Strong, bend, to);
            }
        }
    }

    /// Says which hashes differed although they are equal now, and what the repaired leaves held.
    pub(super) fn draw_findings(&self, scene: &mut Scene) {
        self.draw_former_values(scene);
        if self.frame.is_rippling() {
            return;
        }
        let repaired = self.nodes.iter().filter(|placed| {
            let node = placed.node;
            node.differed == Some(true) && !node.differs() && node.level() < self.trees.depth
        });
        for placed in repaired.take(MAX_DIFFERED) {
            for side in [0, 1] {
                let centre = self.position(side, placed);
                let beside = |direction: f64, align| Text {
                    tone: TextColour::Warning,
                    ..Text::note(
                        centre.moved(direction * (BOX_WIDTH / 2.0 + 6.0), -3.0),
                        text!("differed"),
                    )
                    .strong()
                    .aligned(align)
                };
                // The word stands on the side that faces away from the parent.
                let is_left_child = placed.node.number.is_multiple_of(2);
                let text = if is_left_child {
                    beside(-1.0, Align::End)
                } else {
                    beside(1.0, Align::Start)
                };
                let covers_hash = self
                    .nodes
                    .iter()
                    .any(|other| self.hash_area(side, other).overlaps(text.area()));
                if !covers_hash {
                    scene.try_text(text);
                }
            }
        }
        let root = self.trees.root();
        if root.differed == Some(true) && !root.differs() {
            scene.try_text(Text::note(
                Point::new(scene.size.width / 2.0, TOP_MARGIN + 27.0),
                text!("equal now"),
            ));
        }
    }

    fn draw_former_values(&self, scene: &mut Scene) {
        for (leaf, key) in self.differing_leaves().take(MAX_FORMER_VALUES) {
            for (receiver, ..) in key.deliveries.iter().filter(|(.., changed)| *changed) {
                let held = &key.held_when_compared[usize::from(*receiver == self.exchange.ends[1])];
                let values: Vec<String> = held
                    .iter()
                    .map(|version| {
                        version
                            .value
                            .as_deref()
                            .map_or_else(|| text!("deleted").to_owned(), format::short_key)
                    })
                    .collect();
                let words = match &values[..] {
                    [] => text!("had nothing").to_owned(),
                    values => format!("{} {}", text!("was"), format::first_few(values, 2)),
                };
                scene.describe(&format!("{receiver}: {} {words}.", format::short_key(&key.key)));
                let at = self.value_position(self.side_of(*receiver), leaf).moved(0.0, 26.0);
                let mut text = Text { tone: TextColour::Warning, ..Text::note(at, words).strong() };
                let reach = text.area().width / 2.0 + 2.0;
                text.at.x = at.x.min(scene.size.width - reach).max(reach);
                scene.try_text_over_lines(text);
            }
        }
    }
}
