//! The nodes and links that are out of service, as the interventions tell.

use ringside_sim::Intervention;
use ringside_sorted::SortedSet;
use ringside_store::NodeId;

/// What is out of service at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outages {
    stopped_nodes: SortedSet<NodeId>,
    cut_links: SortedSet<(NodeId, NodeId)>,
    crashed_nodes: SortedSet<NodeId>,
    removed_nodes: SortedSet<NodeId>,
}

impl Outages {
    pub(crate) fn apply(&mut self, intervention: &Intervention) {
        match intervention {
            Intervention::Crash(node) | Intervention::Wipe(node) => {
                _ = self.crashed_nodes.insert(*node);
            }
            Intervention::Restart(node) => _ = self.crashed_nodes.remove(node),
            Intervention::Remove { node, .. } => _ = self.removed_nodes.insert(*node),
            Intervention::Join(node) => {
                self.crashed_nodes.remove(node);
                self.removed_nodes.remove(node);
            }
            _ => {}
        }
        match intervention {
            Intervention::Crash(node) | Intervention::Wipe(node) | Intervention::Pause(node) => {
                self.stopped_nodes.insert(*node);
            }
            Intervention::Restart(node)
            | Intervention::Resume(node)
            | Intervention::Remove { node, .. } => {
                self.stopped_nodes.remove(node);
            }
            Intervention::Cut(links) => {
                for link in links {
                    self.cut_links.insert(*link);
                }
            }
            Intervention::Mend(links) => {
                for link in links {
                    self.cut_links.remove(link);
                }
            }
            Intervention::Heal => self.cut_links = SortedSet::default(),
            _ => {}
        }
    }

    /// Lists the removed nodes that are down. A removed node that runs still hands its keys over.
    pub(crate) fn abandoned_nodes(&self) -> Vec<NodeId> {
        self.removed_nodes
            .iter()
            .filter(|node| self.crashed_nodes.contains(node))
            .copied()
            .collect()
    }

    pub(crate) fn has_partition(&self) -> bool {
        !self.cut_links.is_empty()
    }

    pub(crate) fn has_stopped_node(&self) -> bool {
        !self.stopped_nodes.is_empty()
    }
}
