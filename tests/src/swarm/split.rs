//! Clusters that administrators have split. Nodes that have removed each other never gossip again, so each side can
//! converge only by itself.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use ringside_sim::{Cluster, Entry, EntryKind, Intervention};
use ringside_store::{Node, NodeId, Status};

/// The members on one side of a split.
pub type Side = BTreeSet<NodeId>;

/// The nodes that a plan has removed.
#[derive(Debug, Default)]
pub struct Removals(Vec<NodeId>);

impl Removals {
    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        if let EntryKind::Intervention(Intervention::Remove { node, .. }) = entry.kind {
            self.0.push(node);
        }
    }

    /// Returns the sides of a split cluster, or `None` unless the members' views fall into separate groups.
    ///
    /// # Errors
    ///
    /// Unless the plan has had each side remove a node that another side has not removed. Any other split is a bug.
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
        // The removed node need not be on a side any more: it may have left, after others had joined it.
        let has_removed = |side: &Side, node: NodeId| {
            let mut entries = side.iter().filter_map(|id| cluster.node(*id)?.disk.member(node));
            entries.any(|entry| entry.status == Status::Removed)
        };
        let is_disputed = |node: NodeId| !sides.iter().all(|side| has_removed(side, node));
        for side in &sides {
            ensure!(
                self.0.iter().any(|node| has_removed(side, *node) && is_disputed(*node)),
                "{side:?} have split off, although the plan had them remove nobody from another side"
            );
        }
        Ok(Some(sides))
    }
}
