//! The nodes as the main picture shows them.

use ringside_lab::NodeId;
use ringside_lab::frame::{Frame, NodeFrame};
use ringside_language::text;
use ringside_viewer::{Snapshot, View};

use crate::components::ranges::{node_name, node_state, suspected_by};

/// The look of a node, apart from its copy. It changes seldom, so that the drawing does too.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NodeLook {
    pub(super) id: NodeId,
    /// Whether it is down or paused.
    pub(super) is_silent: bool,
    /// Whether it is selected, or the sentence is about it.
    pub(super) is_marked: bool,
    /// The one thing that is unusual about it, if any.
    pub(super) word: Option<String>,
}

pub(super) fn look(view: &View, node: &NodeFrame) -> NodeLook {
    let frame = &view.snapshot.frame;
    let behind = view.snapshot.overdue_keys[node.id.index()];
    let word = match (node_state(node), node.hints.first()) {
        ((Some(_), word), _) => Some(word),
        (_, Some((target, held))) => Some(text!("keeps {held} for {target}")),
        _ if behind > 0 => Some(text!("{keys} behind", keys = behind)),
        _ if frame.cuts.is_empty() && !suspected_by(frame, node.id).is_empty() => {
            Some(text!("down?").to_owned())
        }
        _ => frame.placement.as_ref().map(|_| text!("centre {number}", number = node.centre + 1)),
    };
    let is_marked =
        view.selection.nodes.contains(&node.id) || view.selection.highlighted.contains(&node.id);
    NodeLook { id: node.id, is_silent: !node.up || node.paused, is_marked, word }
}

/// Describes all that is known of a node.
pub(super) fn name(snapshot: &Snapshot, node: &NodeFrame) -> String {
    node_name(&snapshot.frame, node, snapshot.overdue_keys[node.id.index()], None)
}

/// Returns the nodes that stand together: the sides of a cut, or else the data centres.
pub(super) fn groups(frame: &Frame, members: &[NodeId], sides: &[Vec<NodeId>]) -> Vec<Vec<NodeId>> {
    if !sides.is_empty() {
        return sides.to_vec();
    }
    let centre = |node: &NodeId| frame.placement.as_ref().map_or(0, |it| it.centre(*node));
    let last = members.iter().map(centre).max().unwrap_or_default();
    let group =
        |number| members.iter().copied().filter(|it| centre(it) == number).collect::<Vec<_>>();
    (0..=last).map(group).filter(|it| !it.is_empty()).collect()
}
