//! Faults as a class sees them: the sides of a partition, and whether the nodes have noticed a fault.

use std::cell::LazyCell;
use std::cmp::Reverse;

use ringside_language::{count, text};
use ringside_sorted::sort_by_key;
use ringside_store::{Node, NodeId, Status};

use super::ring::list_nodes;
use super::ring::ranges::last_member_change;
use crate::analysis::fault_history::former_quorums;
use crate::faults::{Fault, clean_sides};
use crate::lab::Lab;

/// The number of waiting messages from which a running node counts as overloaded.
const OVERLOAD_MESSAGES: u32 = 10;

impl Lab {
    /// Says which nodes are overloaded, if any are.
    pub fn describe_overload(&self) -> Option<String> {
        let overloaded =
            self.cluster().nodes().filter(|view| !view.paused && view.waiting >= OVERLOAD_MESSAGES);
        let nodes: Vec<NodeId> =
            overloaded.map(|view| view.id).filter(|node| !self.faults().is_gone(*node)).collect();
        (!nodes.is_empty()).then(|| {
            count!(
                nodes.len() as u64,
                "{nodes} is overloaded: messages queue up in its mailbox.",
                "{nodes} are overloaded: messages queue up in their mailboxes.",
                nodes = list_nodes(&nodes)
            )
        })
    }

    /// Names the removed node whose ranges the members are still fetching, unless other ranges may be moving too.
    pub fn describe_removal(&self) -> Option<String> {
        let cluster = self.cluster();
        let change = last_member_change(self)?;
        let has_other_n = former_quorums(self)
            .iter()
            .any(|(at, old)| *at >= change.at && old.n() != cluster.quorum().n());
        // A member that has not heard of the removal may have yet to begin.
        let mut members = cluster
            .nodes()
            .filter_map(|view| view.node)
            .filter(|node| !self.faults().is_gone(node.id()));
        let is_fetching =
            members.any(|node| node.fetching() > 0 || node.ring().nodes().contains(&change.node));
        let is_streaming = cluster.status(change.node) == Status::Removed
            && cluster.settings().streaming.on
            && is_fetching
            && !has_other_n
            && cluster.nodes().all(|view| !cluster.status(view.id).is_moving());
        is_streaming.then(|| {
            text!(
                "The others are still taking over the ranges of the removed {node}.",
                node = change.node
            )
        })
    }

    /// Returns the nodes on the ring, by number. A node that joins is among them before it owns any token.
    pub fn members(&self) -> Vec<NodeId> {
        let cluster = self.cluster();
        let members = cluster.nodes().filter(|view| {
            cluster.ring().nodes().contains(&view.id) || !cluster.status(view.id).is_gone()
        });
        members.map(|view| view.id).collect()
    }

    /// Lists the members that are down.
    pub fn members_down(&self) -> Vec<NodeId> {
        let mut members = self.members();
        members.retain(|node| self.faults().holds(Fault::Down(*node)));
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
        if self.faults().is_empty() || !cluster.settings().gossip.on {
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
