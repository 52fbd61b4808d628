//! What a node stores.

use ringside_store::NodeId;

use super::KeyContents;
use crate::lab::Lab;

/// The maximum number of keys that are listed, and of hints.
const MAX_LISTED: usize = 100;

/// The contents of a node's disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeContents {
    /// The first keys, beginning with the selected key if the node has it.
    pub keys: Vec<KeyContents>,
    /// The first hints, each with the replica that it is for.
    pub hints: Vec<(NodeId, KeyContents)>,
    /// The number of keys and hints that are not listed.
    pub unlisted_count: u64,
}

/// Reads a node's disk, even if the node is down. Returns `None` if the run has no such node.
pub fn node_contents(lab: &Lab, node: NodeId, selected_key: &str) -> Option<NodeContents> {
    let disk = lab.cluster().node(node)?.disk;
    let settings = lab.cluster().settings();
    let selected = lab.key(selected_key);
    let others = disk.iter().filter(|(key, _)| **key != selected);
    let stored =
        disk.get(&selected).map(|versions| (&selected, versions)).into_iter().chain(others);
    let keys: Vec<KeyContents> = stored
        .filter(|(_, versions)| !versions.is_empty())
        .take(MAX_LISTED)
        .map(|(key, versions)| KeyContents::new(key.name(), versions, settings))
        .collect();
    let hints: Vec<_> = disk
        .hints()
        .iter()
        .take(MAX_LISTED)
        .map(|(target, key, versions)| (target, KeyContents::new(key.name(), versions, settings)))
        .collect();
    let count = disk.live_keys() + disk.tombstones() + disk.hints().len();
    let unlisted_count = u64::from(count).saturating_sub((keys.len() + hints.len()) as u64);
    Some(NodeContents { keys, hints, unlisted_count })
}
