//! Faults as a class sees them: the sides of a partition, and whether the nodes have noticed a fault.

use std::cell::LazyCell;
use std::cmp::Reverse;

use ringside_language::count;
use ringside_sorted::sort_by_key;
use ringside_store::{Node, NodeId};

use super::ring::list_nodes;
use crate::lab::Lab;

/// The number of waiting messages from which a running node counts as overloaded.
const OVERLOAD_MESSAGES: u32 = 10;

impl Lab {
    /// Says which nodes are overloaded, if any are.
    pub fn describe_overload(&self) -> Option<String> {
        let overloaded =
            self.cluster().nodes().filter(|view| !view.paused && view.waiting >= OVERLOAD_MESSAGES);
        let nodes: Vec<NodeId> = overloaded.map(|view| view.id).collect();
        (!nodes.is_empty()).then(|| {
            count!(
                nodes.len() as u64,
                "{nodes} is overloaded: messages queue up in its mailbox.",
                "{nodes} are overloaded: messages queue up in their mailboxes.",
                nodes = list_nodes(&nodes)
            )
        })
    }

    /// Returns the nodes on the ring, by number. A node that joins is among them before it owns any token.
    pub fn members(&self) -> Vec<NodeId> {
        let cluster = self.cluster();
        let members = cluster.nodes().filter(|view| {
            let has_left = view.disk.status().is_gone() || cluster.is_gone(view.id);
            !has_left || cluster.ring().nodes().contains(&view.id)
        });
        members.map(|view| view.id).collect()
    }

    /// Lists the members that are down.
    pub fn members_down(&self) -> Vec<NodeId> {
        let mut members = self.members();
        members.retain(|node| self.cluster().node(*node).is_some_and(|view| !view.up));
        members
    }

    /// Returns the sides of a clean partition, or an empty list if there is none.
    ///
    /// Ann is on the first side, which is the largest, and Ben on the second. Of two sides of one size, the side with
    /// the lowest-numbered node comes first.
    pub fn sides(&self) -> Vec<Vec<NodeId>> {
        let cuts = self.cluster().cuts();
        if cuts.is_empty() {
            return Vec::new();
        }
        let members = self.members();
        let mut sides =
            clean_sides(&members, |from, to| cuts.contains(&(members[from], members[to])));
        sort_by_key(&mut sides, |side| (Reverse(side.len()), side[0]));
        sides
    }

    /// Whether gossip is on, and every running member watches all others. A paused node watches none, and a node that
    /// has joined during a partition is unknown on the other side.
    pub(crate) fn does_every_node_watch_all_others(&self) -> bool {
        let cluster = self.cluster();
        let members = self.members();
        let mut views = cluster.nodes().filter(|view| members.contains(&view.id));
        cluster.settings().gossip.on
            && views.all(|view| {
                let knows_all =
                    |node: &Node| members.iter().all(|member| node.ring().nodes().contains(member));
                !view.paused && view.node.is_none_or(knows_all)
            })
    }

    /// Whether gossip is on, and a running node does not yet suspect a member that is down or cut off from it.
    pub fn is_fault_unnoticed(&self) -> bool {
        let cluster = self.cluster();
        let has_fault = !cluster.cuts().is_empty() || cluster.nodes().any(|view| !view.up);
        if !has_fault || !cluster.settings().gossip.on {
            return false;
        }
        let running = cluster.nodes().filter(|view| !view.paused && !view.disk.status().is_gone());
        running.filter_map(|view| view.node).any(|node| {
            let heard = LazyCell::new(|| self.heard_by(node.id()));
            cluster
                .nodes()
                .filter(|peer| node.believes_up(peer.id) && node.ring().nodes().contains(&peer.id))
                .any(|peer| {
                    let is_cut = |from, to| cluster.cuts().contains(&(from, to));
                    !peer.up
                        || (is_cut(peer.id, node.id()) && !heard.contains(&peer.id))
                        || (node.is_probing(peer.id)
                            && (is_cut(peer.id, node.id()) || is_cut(node.id(), peer.id)))
                })
        })
    }

    /// Lists the nodes whose heartbeats reach a node, directly or through others.
    fn heard_by(&self, node: NodeId) -> Vec<NodeId> {
        let cluster = self.cluster();
        let mut unheard: Vec<NodeId> = cluster
            .nodes()
            .filter(|view| view.up && !view.paused && !view.disk.status().is_gone())
            .map(|view| view.id)
            .collect();
        let mut heard = vec![node];
        let mut index = 0;
        while let Some(&relay) = heard.get(index) {
            heard.extend(unheard.extract_if(.., |peer| !cluster.cuts().contains(&(*peer, relay))));
            index += 1;
        }
        heard
    }
}

/// Finds the sides of a clean partition, in which every link between sides is cut in both directions and none
/// within a side. Returns an empty list if there is no such partition. `blocked` takes indices into `members`.
pub fn clean_sides(members: &[NodeId], blocked: impl Fn(usize, usize) -> bool) -> Vec<Vec<NodeId>> {
    let count = members.len();
    let mut side_of = vec![usize::MAX; count];
    let mut found = Vec::new();
    for first in 0..count {
        if side_of[first] != usize::MAX {
            continue;
        }
        // In a clean partition, a node's side is the set of nodes that the node reaches.
        let side: Vec<usize> =
            (first..count).filter(|&node| node == first || !blocked(first, node)).collect();
        for &node in &side {
            side_of[node] = found.len();
        }
        found.push(side);
    }
    let clean = (0..count).all(|from| {
        (0..count).all(|to| from == to || blocked(from, to) == (side_of[from] != side_of[to]))
    });
    if !clean || found.len() < 2 {
        return Vec::new();
    }
    let named = |side: Vec<usize>| side.into_iter().map(|index| members[index]).collect();
    found.into_iter().map(named).collect()
}
