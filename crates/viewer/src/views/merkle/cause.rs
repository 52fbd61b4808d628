//! Why the trees are what they are, if neither an exchange nor a write says so.

use ringside_lab::views::merkle::ShownTrees;
use ringside_lab::views::ring::Topic;
use ringside_lab::views::ring::ranges::{ReplicaChange, replica_change};
use ringside_lab::{Lab, NodeId};
use ringside_language::{count, text};

use crate::format::{first_few, short_value};
use crate::model::Snapshot;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The selected read has repaired one of the two nodes. It has the value if that was all that the node lacked.
    ReadRepair(NodeId, Option<String>),
    /// A join, a leave, a removal or another N has given the range other replicas.
    Replicas(ReplicaChange),
}

impl Cause {
    pub(super) fn of(lab: &Lab, snapshot: &Snapshot, trees: &ShownTrees) -> Option<Self> {
        trees.selected_leaf?;
        if snapshot.ring.topic == Topic::Operation {
            let mut repairs = snapshot.frame.operation.as_ref()?.repairs.iter();
            let repair =
                repairs.find(|repair| repair.changed && trees.ends.contains(&repair.replica))?;
            let value = match &repair.versions[..] {
                [only] => only.value.clone(),
                _ => None,
            };
            return Some(Self::ReadRepair(repair.replica, value));
        }
        replica_change(lab, &snapshot.frame.key.as_ref()?.key).map(Self::Replicas)
    }

    pub(super) fn describe(&self) -> String {
        let list = |nodes: &[NodeId]| first_few(nodes, 3);
        match self {
            Self::ReadRepair(node, Some(value)) => text!(
                "Read repair gave {node} {value}, so its hashes changed.",
                value = short_value(value)
            ),
            Self::ReadRepair(node, None) => {
                text!("Read repair has updated {node}, so its hashes changed.")
            }
            Self::Replicas(ReplicaChange { former, new }) if new.is_empty() => {
                text!("This range is no longer on {nodes}.", nodes = list(former))
            }
            Self::Replicas(ReplicaChange { former, new }) if former.is_empty() => {
                text!("This range is now on {nodes} too.", nodes = list(new))
            }
            Self::Replicas(ReplicaChange { former, new }) => count!(
                new.len() as u64,
                "{new} replaces {former} for this range.",
                "{new} replace {former} for this range.",
                new = list(new),
                former = list(former)
            ),
        }
    }
}
