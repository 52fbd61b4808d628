//! Placement of replicas by data centre and rack.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::NodeId;

/// The placement of replicas: the number of them in each data centre, and the racks of the nodes
/// (`NetworkTopologyStrategy` of Cassandra).
///
/// ```text
///   node         A  B  C  D  E  F
///   data centre  0  1  0  1  0  1    by the node's number modulo the number of data centres
///   rack         0  0  0  0  1  1    A and C share a rack, and so do B and D
/// ```
///
/// The replicas of a key are the first nodes on the walk around the ring whose data centre still
/// needs one. A node is skipped if its rack has a replica already, unless the data centre has fewer
/// racks than replicas.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Placement {
    /// The number of replicas in each data centre. Their sum is N.
    pub replicas: Vec<u16>,
    /// The rack of each node within its data centre, by node number. A node without one is alone in
    /// its rack.
    #[serde(default)]
    pub racks: Vec<u16>,
}

/// The replicas that a data centre still needs on a walk around the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Vacancy {
    /// The number of replicas, no more than the data centre has nodes.
    pub(crate) replicas: u16,
    /// The number of them that may share a rack with another one.
    shared_racks: u16,
}

/// The vacancies of all data centres.
pub(crate) type Vacancies = SmallVec<Vacancy, 2>;

impl Placement {
    /// Returns N, the number of replicas of a key.
    pub fn n(&self) -> u16 {
        self.replicas.iter().copied().fold(0, u16::saturating_add)
    }

    /// Returns the number of a node's data centre, from zero.
    pub const fn centre(&self, node: NodeId) -> u16 {
        let centres = self.replicas.len();
        if centres == 0 { 0 } else { (node.index() % centres) as u16 }
    }

    /// Returns the rack of a node within its data centre, or `None` if it is alone in its rack.
    pub fn rack(&self, node: NodeId) -> Option<u16> {
        self.racks.get(node.index()).copied()
    }

    fn share_rack(&self, one: NodeId, other: NodeId) -> bool {
        let rack = self.rack(one);
        rack.is_some() && rack == self.rack(other) && self.centre(one) == self.centre(other)
    }

    /// Returns the vacancies at the beginning of a walk over these nodes.
    pub(crate) fn vacancies(&self, nodes: &[NodeId]) -> Vacancies {
        let vacancy = |(centre, &wanted): (u16, &u16)| {
            let mut own = SmallVec::<NodeId, 16>::new();
            let mut racks = 0;
            for &node in nodes.iter().filter(|node| self.centre(**node) == centre) {
                racks += u16::from(!own.iter().any(|&other| self.share_rack(node, other)));
                own.push(node);
            }
            let replicas = wanted.min(own.len() as u16);
            Vacancy { replicas, shared_racks: replicas.saturating_sub(racks) }
        };
        (0..).zip(&self.replicas).map(vacancy).collect()
    }

    /// Whether the next node of a walk is a replica beside those that the walk has `taken`. If it
    /// is, it fills a vacancy.
    pub(crate) fn try_fill_vacancy(
        &self,
        node: NodeId,
        taken: &[NodeId],
        vacancies: &mut Vacancies,
    ) -> bool {
        let Some(vacancy) = vacancies.get_mut(usize::from(self.centre(node))) else { return false };
        let shares_rack = taken.iter().any(|&other| self.share_rack(node, other));
        if vacancy.replicas == 0 || (shares_rack && vacancy.shared_racks == 0) {
            return false;
        }
        vacancy.replicas -= 1;
        vacancy.shared_racks -= u16::from(shares_rack);
        true
    }
}
