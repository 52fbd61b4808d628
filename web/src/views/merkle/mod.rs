//! The buttons and the details of the Merkle trees view.

mod details;

use ringside_lab::views::merkle::SMALL_TREE_DEPTH;
use ringside_language::{count, text};
use ringside_viewer::ViewModel;
use ringside_viewer::views::merkle::{MerkleFrame, MerkleMessage};

use super::picture::{Tool, setting_tool};
pub(super) use details::{details, pair_select};

pub(super) fn tools(model: &ViewModel, frame: &MerkleFrame) -> Vec<Tool> {
    let Some(line) = frame.exchange() else {
        let in_force = model.snapshot.frame.settings.anti_entropy.depth;
        let other = if in_force == SMALL_TREE_DEPTH {
            model.scenario.store.anti_entropy.depth.max(SMALL_TREE_DEPTH + 1)
        } else {
            in_force
        };
        let tool = |depth: u8| {
            let label = count!(1_u64 << depth, "# leaf", "# leaves");
            setting_tool(model, &label, depth == in_force, &|settings| {
                settings.anti_entropy.depth = depth;
            })
        };
        return [SMALL_TREE_DEPTH, other].into_iter().filter_map(tool).collect();
    };
    let is_over = line.ended.is_some() && (line.has_repaired || line.differing_key_count == 0);
    vec![
        Tool::action(
            text!("Previous"),
            frame.is_compared().then(|| MerkleMessage::StepBack(line.id).into()),
        ),
        if is_over {
            Tool::action(
                text!("Watch again"),
                Some(MerkleMessage::WatchAgain(line.id, line.began_at).into()),
            )
        } else {
            Tool::action(text!("Next comparison"), Some(MerkleMessage::StepForward(line.id).into()))
        },
    ]
}
