//! Why a mechanism is on, and yet cannot help. The caption and "Why?" share these sentences.

use ringside_language::{count, text};
use ringside_store::{Key, NodeId, Operation};

use super::caption::list_nodes;
use super::holders::Divergence;
use super::holdings::{ReplicaVersions, replica_versions};
use super::repairs::can_arrive;
use crate::analysis::fault_history::settings_at;
use crate::frame::{OperationFrame, Vote};
use crate::lab::Lab;

/// Says why no repair reaches a stale replica of a key, if hinted handoff or anti-entropy is on.
pub(crate) fn repair_obstacle(lab: &Lab, key: &Key) -> Option<String> {
    let versions = replica_versions(lab, key);
    let stale = versions.with_divergence(lab, Divergence::Stale);
    stale.into_iter().find_map(|node| versions.obstacle_of(lab, node))
}

impl ReplicaVersions {
    /// Like [`repair_obstacle`], and names the other stale replicas too.
    pub(super) fn repair_obstacle(&self, lab: &Lab) -> Option<String> {
        let mut stale = self.with_divergence(lab, Divergence::Stale);
        let (index, obstacle) = stale
            .iter()
            .enumerate()
            .find_map(|(index, node)| Some((index, self.obstacle_of(lab, *node)?)))?;
        stale.remove(index);
        if stale.is_empty() {
            return Some(obstacle);
        }
        let others = count!(
            stale.len() as u64,
            "{nodes} is stale too.",
            "{nodes} are stale too.",
            nodes = list_nodes(&stale)
        );
        Some(format!("{obstacle} {others}"))
    }

    fn obstacle_of(&self, lab: &Lab, node: NodeId) -> Option<String> {
        let cluster = lab.cluster();
        let settings = cluster.settings();
        let can_talk = |one, other| can_arrive(lab, one, other) && can_arrive(lab, other, one);
        let is_up = |node: &NodeId| cluster.node(*node).is_some_and(|view| view.up);
        if !is_up(&node) {
            return None;
        }
        let mut sources = self.replicas.iter().filter(|(other, _)| self.lacks(node, *other));
        if settings.anti_entropy.on && sources.any(|(other, _)| can_talk(node, *other)) {
            return None;
        }
        let holders = cluster
            .nodes_and_people()
            .filter(|view| view.disk.hints().of_key(&self.key).any(|(target, ..)| target == node));
        let holders: Vec<NodeId> = holders.map(|view| view.id).collect();
        if holders.iter().any(|holder| is_up(holder) && can_arrive(lab, *holder, node)) {
            return None;
        }
        match holders.first() {
            Some(holder) if is_up(holder) => {
                Some(text!("{node} is stale, and its hint on {holder} cannot reach it."))
            }
            Some(holder) => {
                Some(text!("{node} is stale, and its hint is on {holder}, which is down."))
            }
            None if settings.anti_entropy.on => Some(text!(
                "{node} is stale, and anti-entropy reaches no newer replica from there."
            )),
            None if settings.hints.on => self.missing_hint(lab, node),
            None => None,
        }
    }

    /// Says why a stale replica has no hint, unless the key's last write may still get one.
    fn missing_hint(&self, lab: &Lab, node: NodeId) -> Option<String> {
        let write = lab
            .observers
            .operation_log
            .records()
            .iter()
            .rfind(|write| write.key == self.key && write.dot.is_some())?;
        let mut nodes = lab.cluster().nodes_and_people().filter_map(|view| view.node);
        if nodes.any(|other| other.is_working_on(write.request)) {
            return None;
        }
        Some(if settings_at(lab, write.invoked.at).hints.on {
            text!("{node} is stale, and no node has a hint for it.")
        } else {
            text!("{node} is stale: hinted handoff was off during the write.")
        })
    }
}

/// Says that a hint has not saved a write that its coordinator gave up, because the quorum is strict.
pub(super) fn strict_obstacle(lab: &Lab, write: &OperationFrame) -> Option<&'static str> {
    let has_failed = write.decided_at.is_some() && write.counted_votes.len() < write.needed.into();
    (has_failed && !write.hints.is_empty() && !settings_at(lab, write.invoked).quorum.sloppy)
        .then(|| text!("A hint is no vote without a sloppy quorum."))
}

/// Says why a sloppy quorum has not saved a write that its coordinator gave up.
pub(crate) fn sloppy_obstacle(lab: &Lab, write: &OperationFrame) -> Option<String> {
    let has_failed = write.decided_at.is_some() && write.counted_votes.len() < write.needed.into();
    let settings = settings_at(lab, write.invoked);
    if !has_failed || !settings.quorum.sloppy || write.operation == Operation::Get {
        return None;
    }
    let silent = write.replicas.iter().filter(|replica| {
        replica.asked_at.is_some_and(|at| Some(at) < write.decided_at)
            && !matches!(replica.vote, Vote::Counted(_))
    });
    let silent: Vec<NodeId> = silent.map(|replica| replica.node).collect();
    if silent.is_empty() && write.counted_votes.is_empty() {
        // The coordinator was too slow to give even its own vote, which no fallback can make up for.
        return None;
    }
    Some(if !settings.gossip.on {
        text!("Without gossip, nobody is suspected, so no fallback votes.").to_owned()
    } else if silent.is_empty() {
        text!("Too few fallbacks were left that could vote.").to_owned()
    } else {
        text!(
            "No fallback voted for {nodes}, which the coordinator did not suspect yet.",
            nodes = list_nodes(&silent)
        )
    })
}
