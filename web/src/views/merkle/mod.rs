//! The buttons and the details of the Merkle trees view.

mod details;

use ringside_lab::views::merkle::SMALL_TREE_DEPTH;
use ringside_language::{count, text};
use ringside_viewer::ViewModel;
use ringside_viewer::views::merkle::{MerkleFrame, MerkleMessage};

use super::picture::{Tool, setting_tool};
pub(super) use details::{details, pair_select};

pub(super) fn tools(model: &ViewModel, frame: &MerkleFrame) -> Vec<Tool> {
    let in_force = model.snapshot.frame.settings.anti_entropy.depth;
    let large = if in_force == SMALL_TREE_DEPTH {
        model.scenario.store.anti_entropy.depth.max(SMALL_TREE_DEPTH + 1)
    } else {
        in_force
    };
    let depth_tool = |depth: u8| {
        // Without the chosen depth beside it, a bare number would look like the label of the trees.
        let label = if frame.exchange().is_some() {
            count!(1_u64 << depth, "Try # leaf", "Try # leaves")
        } else {
            count!(1_u64 << depth, "# leaf", "# leaves")
        };
        setting_tool(model, &label, depth == in_force, &|settings| {
            settings.anti_entropy.depth = depth;
        })
    };
    let depths = [SMALL_TREE_DEPTH, large].into_iter();
    let Some(line) = frame.exchange() else { return depths.filter_map(depth_tool).collect() };
    let is_over = line.ended.is_some() && (line.has_repaired || line.differing_key_count == 0);
    let previous = Tool::action(
        text!("Previous"),
        frame.is_compared().then(|| MerkleMessage::StepBack(line.id).into()),
    );
    if !is_over {
        let forward = MerkleMessage::StepForward(line.id);
        return vec![previous, Tool::action(text!("Next comparison"), Some(forward.into()))];
    }
    // After an exchange, other trees can be tried. The row has no room for a third button.
    let other_trees = depths.filter(|depth| *depth != in_force).find_map(depth_tool);
    let again = MerkleMessage::WatchAgain(line.id, line.began_at);
    vec![other_trees.unwrap_or(previous), Tool::action(text!("Watch again"), Some(again.into()))]
}
