//! The name of a node's button, for screen readers. The node's panel has the rest of its state.

use ringside_lab::frame::{Frame, NodeFrame, VersionFrame};
use ringside_language::{count, text};
use ringside_viewer::format;

/// The number of siblings that are named one by one.
const NAMED: usize = 5;

pub(super) fn describe_node(frame: &Frame, node: &NodeFrame, shows_replicas: bool) -> String {
    let mut parts = vec![
        text!("Node {node}", node = node.id),
        format::node_state(node).unwrap_or(text!("up")).to_owned(),
        count!(node.key_count, "# key", "# keys"),
    ];
    parts.extend(node.groups.iter().map(|group| group.name()));
    for (target, held) in &node.hints {
        parts.push(count!(*held, "keeps # hint for {target}", "keeps # hints for {target}"));
    }
    let mut replicas = frame.key.iter().flat_map(|key| &key.replicas).zip(1..);
    if let Some((replica, rank)) =
        replicas.find(|(replica, _)| shows_replicas && replica.node == node.id)
    {
        parts.push(text!("{rank} replica of the selected key", rank = format::ordinal(rank)));
        parts.push(text!("holds {versions}", versions = describe_versions(&replica.versions)));
    }
    parts.join(", ")
}

/// Describes what a replica holds: `blue`, `blue and red`, or `nothing`.
fn describe_versions(versions: &[VersionFrame]) -> String {
    let value = |version: &VersionFrame| match &version.value {
        Some(value) => format::client_text(value),
        None => text!("a tombstone").to_owned(),
    };
    if versions.is_empty() {
        return text!("nothing").to_owned();
    }
    format::first_few(&versions.iter().map(value).collect::<Vec<_>>(), NAMED)
}
