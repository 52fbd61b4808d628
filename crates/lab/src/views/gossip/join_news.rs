//! How far the news of a join has spread.

use ringside_store::{Duration, Instant, NodeId};

use super::Hearing;
use crate::lab::Lab;

/// The news that a node joins.
#[derive(Clone, Debug, PartialEq)]
pub struct JoinNews {
    /// The new node.
    pub node: NodeId,
    /// The time at which it was told to join.
    pub began_at: Instant,
    /// The other running members that know of it, the earliest first.
    pub informed: Vec<Hearing>,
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
    let mut uninformed = lab.members();
    uninformed.retain(|node| *node != join.node && is_running(node));
    let mut informed = join.hearings.clone();
    informed.retain(|hearing| uninformed.contains(&hearing.node));
    uninformed.retain(|node| informed.iter().all(|hearing| hearing.node != *node));
    let took = informed.last().map_or(Duration::ZERO, |last| last.at.since(join.began_at));
    Some(JoinNews { node: join.node, began_at: join.began_at, informed, uninformed, took })
}
