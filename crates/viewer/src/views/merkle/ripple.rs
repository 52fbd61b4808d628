//! A change that ripples from a leaf up to the root. A node rehashes the whole path at once, so the view spreads that moment
//! over real time.

use ringside_lab::views::merkle::{ShownTrees, WriteProgress};

use super::MerkleFrame;
use crate::session::Session;
use crate::state::motion::{Motion, Motions};

/// The ripples of the two trees.
#[derive(Debug, Default)]
pub(super) struct Ripples {
    /// The trees and the selected key of the last snapshot.
    last: Option<(ShownTrees, String)>,
    sides: [Ripple; 2],
}

#[derive(Debug, Default)]
struct Ripple {
    /// The number of keys that the shown exchange had repaired in this tree at the last snapshot.
    repair_count: usize,
    /// The nodes that have changed, with their earlier hashes.
    earlier_hashes: Vec<(u32, u64)>,
}

impl Ripples {
    /// Begins a ripple where the user's write or the shown exchange has changed a tree.
    pub(super) fn apply(
        &mut self,
        session: &Session,
        frame: &mut MerkleFrame,
        motions: &mut Motions,
    ) {
        let (Some(trees), Some(exchange)) = (&frame.trees, &frame.exchange_frame) else {
            return;
        };
        let subject = |trees: &ShownTrees| (trees.ends, trees.depth, trees.selected_leaf);
        let last = self.last.replace((trees.clone(), frame.selected_key.clone()));
        let last = last
            .filter(|(last, key)| subject(last) == subject(trees) && *key == frame.selected_key);
        for (side, ripple) in self.sides.iter_mut().enumerate() {
            let deliveries = exchange.differing_keys.iter().flat_map(|key| &key.deliveries);
            let repair_count =
                deliveries.filter(|(to, _, changed)| *changed && *to == trees.ends[side]).count();
            let is_repaired =
                std::mem::replace(&mut ripple.repair_count, repair_count) < repair_count;
            let Some((last, _)) = &last else {
                ripple.earlier_hashes.clear();
                continue;
            };
            let versions = |trees: &ShownTrees| {
                Some(trees.node(trees.selected_leaf?)?.key.as_ref()?.versions[side].clone())
            };
            let is_written = frame
                .write
                .as_ref()
                .is_some_and(|write| write.progress[side] == WriteProgress::Stored)
                && versions(last) != versions(trees);
            let motion = Motion::Ripple(trees.ends[side]);
            if is_written || is_repaired {
                let earlier = last.nodes.iter().map(|node| (node.number, node.hashes[side]));
                ripple.earlier_hashes = earlier
                    .filter(|(number, hash)| {
                        trees.node(*number).is_some_and(|node| node.hashes[side] != *hash)
                    })
                    .collect();
                if session.may_explain() {
                    motions.begin(motion.clone());
                }
            } else if last.root().hashes[side] != trees.root().hashes[side]
                && !(motions.start_of(&motion).is_some() && session.lab().workload().on)
            {
                ripple.earlier_hashes.clear();
            }
            frame.ripples_ms[side] =
                motions.start_of(&motion).filter(|_| !ripple.earlier_hashes.is_empty());
            frame.earlier_hashes[side].clone_from(&ripple.earlier_hashes);
        }
    }
}
