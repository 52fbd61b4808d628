//! The nodes and links that are out of service or impaired, as the interventions tell.

use ringside_sim::Intervention;
use ringside_sorted::SortedSet;
use ringside_store::{Duration, NodeId};

/// What is out of service at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outages {
    stopped_nodes: SortedSet<NodeId>,
    cut_links: SortedSet<(NodeId, NodeId)>,
    crashed_nodes: SortedSet<NodeId>,
    removed_nodes: SortedSet<NodeId>,
    impairments: Vec<Impairment>,
}

/// A fault that delays or loses messages.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Impairment {
    SlowNode(NodeId),
    Overload(NodeId),
    SlowLink(NodeId, NodeId),
    LossyLink(NodeId, NodeId),
    Clog(NodeId, NodeId),
    Loss,
}

impl Impairment {
    /// Returns the impairment that an intervention sets, and whether it holds from then on.
    fn set_by(intervention: &Intervention) -> Option<(Self, bool)> {
        Some(match *intervention {
            _ if let Some((node, by)) = intervention.slowed_sender() => {
                (Self::SlowNode(node), by > Duration::ZERO)
            }
            Intervention::Slow { node, by } => (Self::Overload(node), by > Duration::ZERO),
            Intervention::SlowLink { from, to, by } => {
                (Self::SlowLink(from, to), by > Duration::ZERO)
            }
            Intervention::LossyLink { from, to, share } => {
                (Self::LossyLink(from, to), share > Some(0.0))
            }
            Intervention::Clog { from, to } => (Self::Clog(from, to), true),
            Intervention::Unclog { from, to, .. } => (Self::Clog(from, to), false),
            Intervention::Loss(share) => (Self::Loss, share > 0.0),
            _ => return None,
        })
    }
}

impl Outages {
    pub(crate) fn apply(&mut self, intervention: &Intervention) {
        if let Some((impairment, holds)) = Impairment::set_by(intervention) {
            self.impairments.retain(|other| *other != impairment);
            self.impairments.extend(holds.then_some(impairment));
        }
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

    /// Whether the network is partitioned, or a node is stopped or slow. PBS predicts none of these.
    pub(crate) fn defeats_predictions(&self) -> bool {
        let is_of_node = |impairment: &Impairment| {
            matches!(impairment, Impairment::SlowNode(_) | Impairment::Overload(_))
        };
        self.has_partition()
            || !self.stopped_nodes.is_empty()
            || self.impairments.iter().any(is_of_node)
    }

    /// Counts the faults that last. A partition is one fault.
    pub(crate) fn fault_count(&self) -> usize {
        usize::from(self.has_partition()) + self.stopped_nodes.len() + self.impairments.len()
    }
}
