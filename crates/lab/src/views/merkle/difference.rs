//! The present difference between the disks of replicas, which the view's caption and its tile both state.

use ringside_store::version::Siblings;
use ringside_store::{Key, NodeId, Range};

use super::present::node_view;
use crate::lab::Lab;

/// Lists the keys of a range for which two nodes have different hashes.
pub(crate) fn keys_that_differ(lab: &Lab, ends: [NodeId; 2], range: Range) -> Vec<&Key> {
    let [one, other] = ends.map(|end| node_view(lab, end).disk);
    let digest = |versions: &Siblings| versions.digest(lab.cluster().settings().order());
    let unequal =
        one.keys_in(range).filter(|key| one.get(key).map(digest) != other.get(key).map(digest));
    unequal.chain(other.keys_in(range).filter(|key| one.get(key).is_none())).collect()
}

/// Lists the replicas of a range that differ from `node` in that range.
pub(crate) fn replicas_that_differ(lab: &Lab, node: NodeId, range: Range) -> Vec<NodeId> {
    let replicas = lab.cluster().ring().preference_list(range.end, lab.cluster().quorum().n());
    replicas
        .into_iter()
        .filter(|other| *other != node && !keys_that_differ(lab, [node, *other], range).is_empty())
        .collect()
}

/// How two nodes differ in one range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RangeDifference {
    /// The number of keys that differ.
    pub key_count: u64,
    /// For each node, whether it lacks a version that the other has.
    pub lacks: [bool; 2],
    /// If the two agree, the other replicas that differ from them.
    pub others: Vec<NodeId>,
}

impl RangeDifference {
    pub(super) fn of(lab: &Lab, ends: [NodeId; 2], range: Range) -> Self {
        let keys = keys_that_differ(lab, ends, range);
        let order = lab.cluster().settings().order();
        let held = |side: usize, key: &Key| {
            node_view(lab, ends[side]).disk.get(key).cloned().unwrap_or_default()
        };
        Self {
            key_count: keys.len() as u64,
            lacks: [0, 1].map(|side| {
                keys.iter().any(|key| !held(side, key).covers(&held(1 - side, key), order))
            }),
            others: if keys.is_empty() {
                replicas_that_differ(lab, ends[0], range)
            } else {
                Vec::new()
            },
        }
    }
}
