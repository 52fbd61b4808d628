//! Why the trees are what they are, if neither an exchange nor a write says so.

use ringside_lab::merkle::ShownTrees;
use ringside_lab::ring::Topic;
use ringside_lab::ring::ranges::{ReplicaChange, last_member_change, replica_change};
use ringside_lab::{Lab, NodeId};
use ringside_language::{count, text};

use crate::format::{first_few, short_value};
use crate::model::Snapshot;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The selected read has repaired one of the two nodes. It has the value if that was all that the node lacked.
    ReadRepair(NodeId, Option<String>),
    /// A join, a leave or a removal has given the range other replicas.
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
        let change = last_member_change(lab)?;
        let is_latest = lab.commands().last().is_none_or(|(at, _)| *at <= change.at);
        let key = &snapshot.frame.key.as_ref().filter(|_| is_latest)?.key;
        replica_change(lab, change, key).map(Self::Replicas)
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
