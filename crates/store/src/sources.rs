//! The nodes from which a new replica must fetch a range.
//!
//! A write must end up on as many new replicas as old ones. So a new replica fetches from the node that it replaces, as
//! Cassandra's consistent range movement does. If that node cannot be reached, or no node is replaced, it fetches from
//! all the other replicas, as a repair would.

use crate::ownership_change::OwnershipChange;
use crate::{NodeId, PreferenceList};

/// The replicas of a range, as the node that fetches it sees them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Sources {
    /// The replicas that lose the range.
    replaced: PreferenceList,
    /// The other replicas, without the fetching node.
    staying: PreferenceList,
    are_peers: bool,
}

impl Sources {
    pub(crate) fn new(change: &OwnershipChange, fetcher: NodeId) -> Self {
        // After a removal or a rise of N, a node is a replica before it has the range. It replaces no node then.
        let is_replica = change.before.contains(&fetcher);
        let others = change.before.iter().copied().filter(|node| *node != fetcher);
        let (staying, replaced) =
            others.partition(|node| is_replica || change.after.contains(node));
        Self { replaced, staying, are_peers: is_replica }
    }

    /// Whether the fetching node is a replica of the range already. Its requests never have to wait for a source.
    pub(crate) const fn are_peers(&self) -> bool {
        self.are_peers
    }

    /// Lists the sources, the best one first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = NodeId> {
        self.replaced.iter().chain(&self.staying).copied()
    }

    /// Whether it is enough to have fetched from these nodes, if a write needs `w` acknowledgements.
    pub(crate) fn are_covered_by(&self, fetched: &[NodeId], w: u16) -> bool {
        let count_missing =
            |nodes: &[NodeId]| nodes.iter().filter(|node| !fetched.contains(node)).count();
        let missing_replaced = count_missing(&self.replaced);
        let takes_their_place = !self.replaced.is_empty() && missing_replaced == 0;
        let meets_every_quorum = !self.staying.is_empty()
            && count_missing(&self.staying) == 0
            && missing_replaced < usize::from(w);
        takes_their_place || meets_every_quorum
    }
}
