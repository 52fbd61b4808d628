//! The faults that hold at one moment.

use ringside_sim::Cluster;
use ringside_sorted::SortedSet;
use ringside_store::{Duration, NodeId, Status};

use super::{Fault, Impact, Transition, clean_sides};

/// The faults of a cluster's members. The faults of a node that is gone count again only if that node joins again.
#[derive(Clone, Debug, Default)]
pub struct ActiveFaults {
    /// All faults but the cuts, also those of nodes that are gone.
    faults: Vec<Fault>,
    cuts: SortedSet<(NodeId, NodeId)>,
    /// The nodes of the ring, in the cluster's view.
    ring: Vec<NodeId>,
    /// The nodes that were last told to join. They are members before the ring has them.
    joined: SortedSet<NodeId>,
    /// The joining nodes of which no other node has heard. A wipe erases such a join.
    unheard: SortedSet<NodeId>,
    removed: SortedSet<NodeId>,
}

impl ActiveFaults {
    /// Reads the faults off a cluster. A run begins with these, and then follows its journal.
    pub fn of_cluster(cluster: &Cluster) -> Self {
        let mut active = Self {
            cuts: cluster.cuts().clone(),
            ring: cluster.ring().nodes().to_vec(),
            ..Self::default()
        };
        for view in cluster.nodes_and_people() {
            let node = view.id;
            let has_wrong_clock = view.clock.skew_us != 0 || view.clock.drift_ppm != 0;
            active.set(Fault::Down(node), !view.up);
            active.set(Fault::Paused(node), view.paused);
            active.set(Fault::Slow(node), cluster.send_delay(node) > Duration::ZERO);
            active.set(Fault::Overloaded(node), view.slow_by > Duration::ZERO);
            active.set(Fault::WrongClock(node), has_wrong_clock);
            if cluster.status(node) == Status::Joining {
                active.joined.insert(node);
            }
        }
        for &(from, to) in cluster.clogs() {
            active.set(Fault::Clog(from, to), true);
        }
        for (&(from, to), impairment) in cluster.impairments() {
            active.set(Fault::SlowLink(from, to), impairment.slower > Duration::ZERO);
            active.set(Fault::LossyLink(from, to), impairment.loss > Some(0.0));
        }
        let channels = cluster.channels();
        active.set(Fault::Loss, channels.loss > 0.0);
        active
            .set(Fault::UnreliableLinks, channels.links.values().any(|link| link.loss > Some(0.0)));
        active
    }

    /// Lists the nodes of the ring, in the cluster's view.
    pub(crate) fn ring(&self) -> &[NodeId] {
        &self.ring
    }

    pub(crate) fn apply(&mut self, transition: Transition<'_>) {
        match transition {
            Transition::Begin(Fault::Down(node)) => self.stop(node),
            Transition::Begin(fault) => self.set(fault, true),
            Transition::End(Fault::Cuts) => self.cuts.clear(),
            Transition::End(fault) => self.set(fault, false),
            Transition::Wipe(node) => {
                self.stop(node);
                if self.unheard.remove(&node) {
                    self.joined.remove(&node);
                }
            }
            Transition::Cut(links) => self.cuts.extend(links),
            Transition::HealLinks(links) => {
                for link in links {
                    self.cuts.remove(link);
                }
            }
            Transition::Join(node) => {
                self.set(Fault::Down(node), false);
                self.removed.remove(&node);
                self.joined.insert(node);
                self.unheard.insert(node);
            }
            Transition::JoinHeard(node) => _ = self.unheard.remove(&node),
            Transition::Leave(node) => _ = self.joined.remove(&node),
            Transition::Remove(node) => {
                self.joined.remove(&node);
                self.removed.insert(node);
            }
            Transition::Ring(nodes) => self.ring = nodes.to_vec(),
            Transition::Change(_) => {}
        }
    }

    fn set(&mut self, fault: Fault, holds: bool) {
        self.faults.retain(|other| *other != fault);
        if holds {
            self.faults.push(fault);
        }
    }

    fn stop(&mut self, node: NodeId) {
        self.set(Fault::Paused(node), false);
        self.set(Fault::Down(node), true);
    }

    /// Whether a node was declared gone for good, and has not joined again.
    pub(crate) fn is_removed(&self, node: NodeId) -> bool {
        self.removed.contains(&node)
    }

    /// Whether a node has left or was removed, and is no longer in the cluster's ring.
    pub fn is_gone(&self, node: NodeId) -> bool {
        node.person().is_none() && !self.ring.contains(&node) && !self.joined.contains(&node)
    }

    /// Whether a fault would count, because none of its nodes is gone.
    fn counts(&self, fault: Fault) -> bool {
        !fault.nodes().into_iter().any(|node| self.is_gone(node))
    }

    /// Whether a transition, which has been applied, is more than the fault of a node that is gone.
    pub(crate) fn concerns_members(&self, transition: Transition<'_>) -> bool {
        transition.fault().is_none_or(|fault| self.counts(fault))
    }

    /// Lists the faults that hold.
    pub fn list(&self) -> Vec<Fault> {
        let mut faults = self.faults.clone();
        faults.retain(|fault| self.counts(*fault));
        if self.cuts().next().is_some() {
            faults.push(Fault::Cuts);
        }
        faults
    }

    /// Whether a fault holds.
    pub fn holds(&self, fault: Fault) -> bool {
        self.list().contains(&fault)
    }

    /// Whether no fault holds.
    pub fn is_empty(&self) -> bool {
        self.list().is_empty()
    }

    /// Lists the members on which a fault has an impact, such as [`Impact::Stops`], by number.
    pub fn nodes_with(&self, impact: fn(NodeId) -> Impact) -> Vec<NodeId> {
        let faults = self.list();
        let mut nodes = self.members();
        nodes.retain(|node| faults.iter().any(|fault| fault.impact() == impact(*node)));
        nodes
    }

    /// Lists the cut links between members.
    pub fn cuts(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.cuts.iter().copied().filter(|(from, to)| !self.is_gone(*from) && !self.is_gone(*to))
    }

    /// Whether some of the cut links only put a node on one side of a partition that the other nodes already had.
    pub(crate) fn only_place(&self, links: &[(NodeId, NodeId)], node: NodeId) -> bool {
        let is_its_link = |(from, to): &(NodeId, NodeId)| *from == node || *to == node;
        links.iter().all(is_its_link) && !self.cuts.iter().all(is_its_link)
    }

    /// Whether any link is cut, if only that of a node that is gone.
    pub(crate) const fn has_any_cut(&self) -> bool {
        !self.cuts.is_empty()
    }

    /// Returns the sides of a clean partition, or an empty list if there is none.
    pub(crate) fn sides(&self) -> Vec<Vec<NodeId>> {
        let members = self.members();
        clean_sides(&members, |from, to| self.cuts.contains(&(members[from], members[to])))
    }

    fn members(&self) -> Vec<NodeId> {
        let mut members = self.joined.clone();
        members.extend(&self.ring);
        members.into_iter().collect()
    }

    /// Returns the fault that stops a node, even if that node is gone.
    pub(crate) fn stop_of(&self, node: NodeId) -> Option<Fault> {
        self.faults.iter().copied().find(|fault| fault.impact() == Impact::Stops(node))
    }

    /// Lists the nodes that are down.
    pub(crate) fn down_nodes(&self) -> Vec<NodeId> {
        let down = self.faults.iter().filter_map(|fault| match fault {
            Fault::Down(node) => Some(*node),
            _ => None,
        });
        down.collect()
    }

    /// Lists the removed nodes that are down. A removed node that runs still hands its keys over.
    pub(crate) fn abandoned_nodes(&self) -> Vec<NodeId> {
        let removed = self.removed.iter().copied();
        removed.filter(|node| self.faults.contains(&Fault::Down(*node))).collect()
    }
}
