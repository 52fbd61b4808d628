//! The nodes as the main picture shows them.

use ringside_lab::frame::NodeFrame;
use ringside_lab::ring::Topic;
use ringside_lab::{NodeId, Person};
use ringside_language::{count, text};
use ringside_viewer::{Snapshot, ViewModel};

use super::node_name::{node_name, node_state, suspected_by};

/// The appearance of a node, apart from the values that it holds. It rarely changes, so the drawing is rarely rendered
/// again.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NodeAppearance {
    pub(super) id: NodeId,
    /// Whether the node is down or paused.
    pub(super) is_silent: bool,
    /// Whether the node is selected, or the caption is about it.
    pub(super) is_highlighted: bool,
    /// A short note on the most notable fact about the node, if there is any.
    pub(super) note: Option<String>,
}

/// Returns the appearance of a node. `side` is the person on the node's side of a partition, if the picture does not
/// already show that.
pub(super) fn appearance(
    model: &ViewModel,
    node: &NodeFrame,
    side: Option<Person>,
) -> NodeAppearance {
    let frame = &model.snapshot.frame;
    let behind = model.snapshot.overdue_key_counts[node.id.index()];
    let shows_keys = matches!(model.snapshot.ring.topic, Topic::Join(_)) && node.up;
    let status = match (node_state(node), node.hints.first()) {
        _ if shows_keys => Some(count!(u64::from(node.key_count), "# key", "# keys")),
        (Some(status), _) => Some(status.to_owned()),
        (_, Some((target, held))) => {
            Some(count!(u64::from(*held), "# hint for {target}", "# hints for {target}"))
        }
        _ if let Some(person) = side => Some(text!("with {who}", who = person.name())),
        _ if behind > 0 => Some(count!(behind, "# stale key", "# stale keys")),
        _ if frame.cuts.is_empty() && !suspected_by(frame, node.id).is_empty() => {
            Some(text!("suspected").to_owned())
        }
        _ => frame.placement.as_ref().map(|_| text!("centre {number}", number = node.centre + 1)),
    };
    let is_marked =
        model.selection.nodes.contains(&node.id) || model.selection.highlighted.contains(&node.id);
    NodeAppearance {
        id: node.id,
        is_silent: !node.up || node.paused,
        is_highlighted: is_marked,
        note: status,
    }
}

/// Describes the full state of a node.
pub(super) fn describe_node(snapshot: &Snapshot, node: &NodeFrame) -> String {
    node_name(&snapshot.frame, node, snapshot.overdue_key_counts[node.id.index()])
}
