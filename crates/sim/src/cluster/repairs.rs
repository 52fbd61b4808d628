//! Repairs on demand: the delivery of hints, and single Merkle exchanges.

use ringside_store::{Node, NodeId};

use super::Cluster;
use crate::{ClusterError, Intervention};

impl Cluster {
    /// Makes all hints wait for [`Cluster::deliver_hints`] from now on.
    pub fn hold_hints(&mut self) {
        self.config.holds_hints = true;
        self.record_intervention(Intervention::HoldHints);
        self.reconfigure_all();
    }

    /// Ends [`Cluster::hold_hints`]: the nodes deliver their hints now, and by themselves from now on.
    pub fn release_hints(&mut self) {
        self.config.holds_hints = false;
        self.reconfigure_all();
        self.deliver_hints();
    }

    /// Whether hints wait for [`Cluster::deliver_hints`].
    pub const fn holds_hints(&self) -> bool {
        self.config.holds_hints
    }

    /// Lets every running node deliver its hints to the replicas that it believes to be up.
    pub fn deliver_hints(&mut self) {
        self.record_intervention(Intervention::DeliverHints);
        for id in self.hosts.ids() {
            if self.hosts[id].is_responsive() {
                self.call_node(id, Node::deliver_hints);
            }
        }
    }

    /// Lets a node begin one Merkle exchange with a peer, even if anti-entropy is off.
    ///
    /// # Errors
    ///
    /// Refuses a first node that is stopped or paused, and nodes that share no range; nothing has changed then.
    pub fn sync(&mut self, id: NodeId, peer: NodeId) -> Result<(), ClusterError> {
        self.check_live(id)?;
        self.check_link((id, peer))?;
        let arcs = self.ring().arcs(self.quorum().n());
        if !arcs.iter().any(|(_, replicas)| replicas.contains(&id) && replicas.contains(&peer)) {
            return Err(ClusterError::NoSharedRange(id, peer));
        }
        self.record_intervention(Intervention::Sync(id, peer));
        self.call_node(id, |node, now| node.exchange_with(now, peer));
        Ok(())
    }
}
