//! The motion of a change in a tree: each hash keeps its earlier value until the change has come up to its level.

use ringside_lab::views::merkle::ShownNode;

use super::Picture;
use crate::drawing::Point;
use crate::drawing::scene::{Beat, Move, Scene};

/// The time from the change of a leaf to the change of the root.
const RIPPLE_MS: f64 = 1_200.0;

impl Picture<'_> {
    /// Draws a group that depends on the two hashes of a node, and a passing group for each earlier pair of them.
    pub(super) fn draw_rippling(
        &self,
        scene: &mut Scene,
        name: &str,
        node: &ShownNode,
        draw: &dyn Fn(&mut Scene, &ShownNode),
    ) {
        let delay_ms = RIPPLE_MS * f64::from(self.trees.depth - node.level())
            / f64::from(self.trees.depth.max(1));
        let mut hashes = node.hashes;
        let mut changes = Vec::new();
        for side in [0, 1] {
            let earlier =
                self.frame.earlier_hashes[side].iter().find(|(number, _)| *number == node.number);
            if let (Some(start_ms), Some((_, hash))) = (self.frame.ripples_ms[side], earlier) {
                hashes[side] = *hash;
                changes.push((side, Beat::at(start_ms + delay_ms)));
            }
        }
        if self.frame.ripples_ms[1] < self.frame.ripples_ms[0] {
            changes.reverse();
        }
        let mut appearance = None;
        for (side, beat) in changes {
            let moves =
                appearance.replace((Move::Appear, beat)).into_iter().chain([(Move::Vanish, beat)]);
            scene.begin_passing_group(Point::default(), moves.collect());
            draw(scene, &ShownNode { hashes, key: None, ..*node });
            hashes[side] = node.hashes[side];
        }
        scene.begin_group(name.to_owned(), Point::default(), false);
        draw(scene, node);
        if let Some((change, beat)) = appearance {
            scene.add_move(change, beat);
        }
    }
}
