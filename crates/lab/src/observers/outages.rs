//! The nodes and links that are out of service, as the interventions tell.

use ringside_sim::Intervention;
use ringside_sorted::SortedSet;
use ringside_store::NodeId;

/// What is out of service at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outages {
    stopped_nodes: SortedSet<NodeId>,
    cut_links: SortedSet<(NodeId, NodeId)>,
}

impl Outages {
    pub(crate) fn apply(&mut self, intervention: &Intervention) {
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

    pub(crate) fn has_partition(&self) -> bool {
        !self.cut_links.is_empty()
    }

    pub(crate) fn has_stopped_node(&self) -> bool {
        !self.stopped_nodes.is_empty()
    }
}
