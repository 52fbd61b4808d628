//! How far the news of a join has spread.

use ringside_store::{Duration, Instant, NodeId};

use crate::lab::Lab;

/// The news that a node joins.
#[derive(Clone, Debug, PartialEq)]
pub struct JoinNews {
    /// The new node.
    pub node: NodeId,
    /// The time at which it was told to join.
    pub began_at: Instant,
    /// The other running members that know of it.
    pub informed: Vec<NodeId>,
    /// The other running members that do not.
    pub uninformed: Vec<NodeId>,
    /// The time that the news took to reach the informed nodes.
    pub took: Duration,
}

/// Returns the news of the latest join, or `None` if the cluster has been changed since.
pub fn join_news(lab: &Lab) -> Option<JoinNews> {
    let join = lab.observers.latest_join.as_ref()?;
    let cluster = lab.cluster();
    let is_running = |node: &NodeId| cluster.node(*node).is_some_and(|view| view.up);
    if lab.interventions().next_back()?.at > join.began_at
        || !cluster.settings().gossip.on
        || !is_running(&join.node)
    {
        return None;
    }
    let others = lab.members().into_iter().filter(|node| *node != join.node).filter(is_running);
    let (informed, uninformed) = others.partition(|node| join.informed.contains(node));
    let took = join.last_informed_at.since(join.began_at);
    Some(JoinNews { node: join.node, began_at: join.began_at, informed, uninformed, took })
}
