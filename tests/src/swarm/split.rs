//! Clusters that administrators have split. Nodes that have removed each other never gossip again, so each side can
//! converge only by itself.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use ringside_sim::{Cluster, Entry, EntryKind, Intervention};
use ringside_store::{Node, NodeId};

/// The members on one side of a split.
pub type Side = BTreeSet<NodeId>;

/// The removals that a plan has carried out, each as the removed node and the node that removed it.
#[derive(Debug, Default)]
pub struct Removals(Vec<(NodeId, NodeId)>);

impl Removals {
    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        if let EntryKind::Intervention(Intervention::Remove { node, by }) = entry.kind {
            self.0.push((node, by));
        }
    }

    /// Returns the sides of a split cluster, or `None` unless the members' views fall into separate groups.
    ///
    /// # Errors
    ///
    /// If the plan has removed no node of some side from outside that side. The split is then a bug of the store.
    pub fn sides(&self, cluster: &Cluster) -> Result<Option<BTreeSet<Side>>> {
        let side_of = |node: &Node| {
            let members = node.members().filter(|member| !member.status.is_gone());
            let side: Side = members.map(|member| member.node).collect();
            side.contains(&node.id()).then_some(side)
        };
        let sides: BTreeSet<Side> =
            cluster.nodes().filter_map(|view| side_of(view.node?)).collect();
        let mut seen = BTreeSet::new();
        if sides.len() < 2 || !sides.iter().flatten().all(|node| seen.insert(node)) {
            return Ok(None);
        }
        for side in &sides {
            ensure!(
                self.0.iter().any(|(node, by)| side.contains(node) && !side.contains(by)),
                "{side:?} have split off, although no other node was told to remove one of them"
            );
        }
        Ok(Some(sides))
    }
}
