//! Which nodes a client asks.

use ringside_store::{Key, NodeId, PreferenceList, RequestId};

use super::{Cluster, purpose};
use crate::{ClientId, ClientPlacement, CoordinatorChoice};

impl Cluster {
    /// Places the clients, before the run begins.
    #[must_use]
    pub const fn with_clients(mut self, placement: ClientPlacement) -> Self {
        self.client_placement = placement;
        self
    }

    /// Returns the data centre of the clients, if they have one.
    pub const fn home_centre(&self) -> Option<u16> {
        self.client_placement.centre
    }

    /// Whether a node is in the clients' data centre. If they have none, every node is.
    pub fn is_at_home(&self, node: NodeId) -> bool {
        self.home_centre()
            .zip(self.placement())
            .is_none_or(|(home, placement)| placement.centre(node) == home)
    }

    /// Whether the clients must ask another data centre, because all of theirs is down.
    pub fn are_clients_away(&self) -> bool {
        let serves = |node: &NodeId| self.is_at_home(*node) && self.hosts[*node].node().is_some();
        self.home_centre().is_some() && !self.ring().nodes().iter().any(serves)
    }

    /// Returns the running node that would coordinate a client's next request under `choice`.
    pub fn next_coordinator(
        &self,
        choice: CoordinatorChoice,
        client: ClientId,
        key: &Key,
    ) -> Option<NodeId> {
        let candidates = self.candidates(choice, self.clients.peek_request_id(client), key);
        candidates.iter().copied().find(|node| self.hosts[*node].node().is_some())
    }

    /// Returns the nodes that may coordinate a request, in the order in which the client tries them.
    pub(super) fn candidates(
        &self,
        choice: CoordinatorChoice,
        id: RequestId,
        key: &Key,
    ) -> PreferenceList {
        let request_seed = self.seed.child(purpose::COORDINATOR).child(id.0);
        let has_home = self.home_centre().is_some();
        let are_away = self.are_clients_away();
        let may_ask = |node| self.is_at_home(node) != are_away;
        let within_reach = |mut nodes: PreferenceList| {
            if has_home {
                nodes.retain(|node| may_ask(*node));
            }
            nodes
        };
        let all_nodes = || within_reach(PreferenceList::from(self.ring().nodes()));
        let (mut candidates, seed) = match choice {
            CoordinatorChoice::Replica | CoordinatorChoice::Fastest => {
                (within_reach(self.preference_list(key)), request_seed)
            }
            CoordinatorChoice::Any => (all_nodes(), request_seed),
            // `Apart` prefers the nodes that are not replicas of the key.
            CoordinatorChoice::Apart => {
                let replicas = within_reach(self.preference_list(key));
                let mut others = all_nodes();
                others.retain(|node| !replicas.contains(node));
                (if others.is_empty() { replicas } else { others }, request_seed)
            }
            CoordinatorChoice::Fixed => {
                let client = u64::from(ClientId::of(id).0);
                (all_nodes(), self.seed.child(purpose::FIXED_COORDINATOR).child(client))
            }
        };
        let first_node =
            self.client_placement.first_node.filter(|_| choice == CoordinatorChoice::Fixed);
        if let Some(first) = first_node.filter(|_| !candidates.is_empty()) {
            // The clients of the traffic count from 1.
            let turn = candidates.partition_point(|node| *node < first)
                + usize::from(ClientId::of(id).0.saturating_sub(1));
            let first_index = turn % candidates.len();
            candidates.rotate_left(first_index);
        } else if !candidates.is_empty() {
            // Start at a random candidate. The method `below` scales the random number instead of taking a remainder,
            // so the chosen index changes only a little when a node is added.
            let first_index = seed.draws().below(candidates.len() as u64) as usize;
            candidates.rotate_left(first_index);
        }
        // The fastest replica of this client's last read becomes the first candidate.
        if choice == CoordinatorChoice::Fastest
            && let Some(fastest) = self.clients.fastest_replica(ClientId::of(id), key)
            && let Some(index) = candidates.iter().position(|&node| node == fastest)
        {
            candidates[..=index].rotate_right(1);
        }
        // Under a sloppy quorum, any node can take the place of the replicas (Dynamo, section 4.6). A client with a
        // data centre tries all nodes there.
        if (self.config.settings.quorum.sloppy || has_home)
            && (candidates.is_empty()
                || candidates.iter().any(|node| self.hosts[*node].node().is_none()))
        {
            let rest = self.ring().walk(
                key.position(),
                |node| may_ask(node) && !candidates.contains(&node),
                self.ring().nodes().len(),
            );
            candidates.extend(rest);
        }
        candidates
    }
}
