//! Nodes that disagree about the ring.
//!
//! Gossip takes time, so the rings differ for a moment after every join or leave. That is harmless while every node
//! writes to all rings that some node reads by. It does harm once a node has missed the news for so long that the
//! others have gone on without it.

use ringside_language::{count, text};
use ringside_sim::{Cluster, NodeView};
use ringside_store::{Member, Node, NodeId, Ring, Status};

use crate::format::list;

/// The maximum number of nodes that a sentence lists by name.
pub(crate) const MAX_LISTED: usize = 3;

/// A change of the ring that some nodes have not heard of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissedChange {
    /// The nodes that have not heard of it.
    pub uninformed: Vec<NodeId>,
    /// The node that has joined or left.
    pub member: NodeId,
    /// The status of that node now.
    pub status: Status,
}

impl MissedChange {
    pub(crate) fn describe(&self) -> String {
        let node = self.member;
        let change = match self.status {
            Status::Normal | Status::Leaving => text!("{node} has joined" in "after that"),
            // A joining node is on another node's ring only if it has been a member before.
            Status::Left | Status::Joining => text!("{node} has left" in "after that"),
            Status::Removed => text!("{node} was removed" in "after that"),
        };
        let number = self.uninformed.len() as u64;
        let nodes = if self.uninformed.len() > MAX_LISTED {
            count!(number, "# node", "# nodes")
        } else {
            list(&self.uninformed)
        };
        count!(
            number,
            "{nodes} does not know yet that {change}.",
            "{nodes} do not know yet that {change}."
        )
    }
}

/// Lists the running nodes that coordinate requests. A former member does so only if a client still asks it.
fn coordinators(cluster: &Cluster) -> impl Iterator<Item = &Node> {
    cluster.nodes_and_people().filter_map(|view| view.node).filter(|node| {
        !node.disk().status().is_gone() || node.id().person().is_some() || node.coordinating() > 0
    })
}

/// Lists the different rings that nodes read by. The first is the ring that observers see.
pub(super) fn rings_in_use(cluster: &Cluster) -> Vec<&Ring> {
    let mut rings: Vec<&Ring> = vec![cluster.ring()];
    for node in coordinators(cluster) {
        if rings.iter().all(|ring| ring.nodes() != node.ring().nodes()) {
            rings.push(node.ring());
        }
    }
    rings
}

/// Whether two running nodes have different rings.
pub(super) fn do_rings_differ(cluster: &Cluster) -> bool {
    let mut running = cluster.nodes_and_people().filter_map(|view| view.node);
    running.any(|node| node.ring().nodes() != cluster.ring().nodes())
}

/// Finds a change because of which one node reads from replicas that another node does not write to.
pub(crate) fn missed_change(cluster: &Cluster) -> Option<MissedChange> {
    let rings = rings_in_use(cluster);
    let member = coordinators(cluster).find_map(|writer| {
        let read = rings.iter().find(|ring| !writer.writes_to(ring))?.nodes();
        let written = writer.ring().nodes();
        let mut members = read.iter().chain(written).copied();
        members.find(|member| read.contains(member) != written.contains(member))
    })?;
    let running = cluster.nodes_and_people().filter_map(|view| view.node);
    let entries = running.flat_map(Node::members).filter(|entry| entry.node == member);
    let &Member { status, .. } = entries.max_by_key(|entry| (entry.epoch, entry.status))?;
    let uninformed: Vec<NodeId> = coordinators(cluster)
        .filter(|node| node.ring().nodes().contains(&member) != status.is_read())
        .map(Node::id)
        .collect();
    (!uninformed.is_empty()).then_some(MissedChange { uninformed, member, status })
}

/// Whether two running members each know of a removal that the other does not, and share no member that could tell them.
pub(super) fn is_split(cluster: &Cluster, removed_nodes: &[NodeId]) -> bool {
    let status = |node: &Node, other| node.disk().member(other).map(|member| member.status);
    let counts = |node: &Node, other| status(node, other).is_some_and(|status| !status.is_gone());
    let has_removed = |node: &Node, other| status(node, other) == Some(Status::Removed);
    let has_own_removal = |one: &Node, other: &Node| {
        removed_nodes.iter().any(|node| has_removed(one, *node) && !has_removed(other, *node))
    };
    let are_apart = |one: &Node, other: &Node| {
        !one.members().any(|third| counts(one, third.node) && counts(other, third.node))
            && has_own_removal(one, other)
            && has_own_removal(other, one)
    };
    let members =
        || cluster.nodes().filter_map(|view| view.node).filter(|node| counts(node, node.id()));
    removed_nodes.len() > 1 && members().any(|one| members().any(|other| are_apart(one, other)))
}

/// Whether a change of members has gone on, or may go on, without a coordinator. It waits for no suspected node.
pub(super) fn may_miss_change(cluster: &Cluster, coordinator: NodeId) -> bool {
    let suspects = |node: &Node| coordinator.person().is_none() && !node.believes_up(coordinator);
    let is_changing = cluster.nodes().any(|view| view.disk.status().is_moving());
    (is_changing && coordinators(cluster).any(suspects)) || missed_change(cluster).is_some()
}

/// Whether a member is joining or leaving, or has still to fetch a range and does so.
pub(crate) fn are_ranges_moving(cluster: &Cluster) -> bool {
    let streams = cluster.settings().streaming.on;
    cluster.nodes().filter(|view| !view.disk.status().is_gone()).any(|view| {
        let fetches = streams && view.node.is_some_and(|node| node.fetching() > 0);
        view.disk.status().is_moving() || fetches
    })
}

/// Whether gossip is off, although some member has yet to learn how a join, a leave or a removal has ended.
pub(crate) fn is_change_stalled(cluster: &Cluster) -> bool {
    let is_outdated = |member: NodeView<'_>| {
        cluster.nodes().any(|other| {
            let status = member.disk.member(other.id).map(|entry| entry.status);
            status.is_some_and(Status::is_moving)
                || status.is_none_or(Status::is_gone) != cluster.is_gone(other.id)
        })
    };
    !cluster.settings().gossip.on
        && cluster.nodes().filter(|view| !cluster.is_gone(view.id)).any(is_outdated)
}
