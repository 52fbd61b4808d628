//! New replicas after a join or a larger N: the keys that they need, and how many of them have arrived. A smaller
//! N leaves former replicas.

use ringside_language::{count, text};
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Key, NodeId, Status};

use super::caption::{Caption, list_nodes};
use super::ranges::fetches;
use crate::analysis::fault_history::former_quorums;
use crate::frame::Frame;
use crate::lab::Lab;

/// The progress of a join.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Join {
    /// The new node.
    pub node: NodeId,
    /// The number of keys in the cluster.
    pub keys: u64,
    /// The number of keys of which the new node becomes a replica.
    pub keys_to_fetch: u64,
    /// The number of these that it holds.
    pub arrived: u64,
    /// Whether the node owns its ranges.
    pub is_complete: bool,
}

/// Returns the number of keys that their replicas hold, deleted keys included.
pub fn key_count(lab: &Lab) -> u64 {
    held_keys(lab).count() as u64
}

fn held_keys(lab: &Lab) -> impl Iterator<Item = &Key> {
    let statuses = lab.checker.metrics.key_statuses();
    statuses.filter(KeyStatus::is_held).map(|status| status.key())
}

/// Returns the progress of a node that has begun to join, or `None` if it is down or is leaving again.
pub fn join_progress(lab: &Lab, node: NodeId) -> Option<Join> {
    let view = lab.cluster().nodes().nth(node.index())?;
    let status = view.disk.status();
    if !matches!(status, Status::Joining | Status::Normal) {
        return None;
    }
    let ring = view.node?.ring_after_transition();
    let n = lab.cluster().quorum().n();
    let mut join =
        Join { node, keys: 0, keys_to_fetch: 0, arrived: 0, is_complete: status == Status::Normal };
    for key in held_keys(lab) {
        join.keys += 1;
        if ring.preference_list(key.position(), n).contains(&node) {
            join.keys_to_fetch += 1;
            join.arrived += u64::from(view.disk.get(key).is_some());
        }
    }
    Some(join)
}

impl Join {
    pub(super) fn caption(self, frame: &Frame) -> Caption {
        let Self { node, keys, keys_to_fetch, arrived, is_complete } = self;
        let headline = count!(
            keys,
            "{node} joins, and becomes a replica of {taken} of # key.",
            "{node} joins, and becomes a replica of {taken} of # keys.",
            taken = keys_to_fetch
        );
        let silent = &frame.nodes[node.index()].suspects;
        let detail = if !frame.settings.streaming.on {
            text!("Streaming is off, so {node} fetches none of them.")
        } else if is_complete {
            text!("Streaming is complete. All other keys stay where they were.").to_owned()
        } else if !silent.is_empty() {
            text!(
                "The join is not complete, and {node} hears nothing from {nodes}.",
                nodes = list_nodes(silent)
            )
        } else {
            text!(
                "Streaming from their old replicas: {arrived} of {taken} have arrived.",
                taken = keys_to_fetch
            )
        };
        Caption::new(headline, detail)
    }
}

/// Returns N as it was before the latest changes that all went in one direction, as the clicks on a stepper do.
pub(super) fn n_before_clicks(lab: &Lab) -> u16 {
    let mut n = lab.cluster().quorum().n();
    let mut direction = None;
    for (_, former) in former_quorums(lab).iter().rev() {
        let order = former.n().cmp(&n);
        if order.is_eq() || order != *direction.get_or_insert(order) {
            break;
        }
        n = former.n();
    }
    n
}

/// Returns the caption for the last change of N, R and W, if that has given `key` more replicas.
pub(super) fn larger_n_caption(lab: &Lab, key: &Key) -> Option<Caption> {
    let cluster = lab.cluster();
    let old_n = usize::from(n_before_clicks(lab));
    let new_replicas = |key| cluster.preference_list(key).into_iter().skip(old_n);
    let nodes: Vec<NodeId> = new_replicas(key).collect();
    if nodes.is_empty() {
        return None;
    }
    let mut needed = 0_u64;
    let mut arrived = 0;
    for key in held_keys(lab) {
        for view in new_replicas(key).filter_map(|node| cluster.node(node)) {
            needed += 1;
            arrived += u64::from(view.disk.get(key).is_some());
        }
    }
    let headline = count!(
        nodes.len() as u64,
        "With N = {n}, {nodes} becomes a replica too.",
        "With N = {n}, {nodes} become replicas too.",
        n = cluster.quorum().n(),
        nodes = list_nodes(&nodes)
    );
    // The traffic goes on adding keys, which are not streamed.
    let is_over = lab.workload().on && fetches(lab).is_empty();
    let detail = match cluster.settings().streaming.on {
        true if is_over => text!("Streaming is complete.").to_owned(),
        true => {
            text!("Each key is streamed to its new replicas: {arrived} of {needed} have arrived.")
        }
        false => text!("Streaming is off, so the new replicas fetch nothing.").to_owned(),
    };
    Some(Caption { headline, detail })
}

/// Returns the caption for the last change of N, R and W, if that has left `key` with fewer replicas.
pub(super) fn smaller_n_caption(lab: &Lab, key: &Key) -> Option<Caption> {
    let cluster = lab.cluster();
    let n = cluster.quorum().n();
    let former = cluster.ring().preference_list(key.position(), n_before_clicks(lab));
    let nodes = former.get(usize::from(n)..).filter(|nodes| !nodes.is_empty())?;
    let headline = count!(
        nodes.len() as u64,
        "With N = {n}, {nodes} is no longer a replica.",
        "With N = {n}, {nodes} are no longer replicas.",
        nodes = list_nodes(nodes)
    );
    let mut views = nodes.iter().filter_map(|node| cluster.node(*node));
    let detail = if !views.any(|view| view.disk.get(key).is_some()) {
        text!("No spare copy is left there.")
    } else if cluster.settings().streaming.on {
        text!("A spare copy is handed to the replicas, and then dropped.")
    } else {
        text!("A spare copy is still on the disk, but reads do not ask for it.")
    };
    Some(Caption::new(headline, detail))
}
