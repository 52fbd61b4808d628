//! Captions for a whole zone or data centre that fails or returns.

use ringside_language::{count, text};
use ringside_sim::{EntryKind, Intervention};
use ringside_store::{Instant, NodeId, Status};

use super::caption::Caption;
use super::changes::quorum_warning;
use super::holdings::ReplicaVersions;
use crate::format::capitalised;
use crate::frame::{Frame, NodeGroup};
use crate::lab::Lab;

/// Returns the caption for a crash or a restart at the time `at`, if it completes the crash or the restart of a group.
pub(super) fn group_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    at: Instant,
    change: &Intervention,
) -> Option<Caption> {
    let (Intervention::Crash(node) | Intervention::Restart(node)) = change else { return None };
    let node = frame.nodes.get(node.index()).filter(|node| !node.status.is_gone())?;
    for &group in &node.groups {
        let name = capitalised(&group.name());
        if frame.is_group_down(group) {
            let detail = quorum_warning(lab, frame, replica_versions).unwrap_or_else(|| {
                replica_versions.name_key(lab, describe_survivors(frame, replica_versions, group))
            });
            return Some(Caption::new(text!("{group} is down.", group = name), detail));
        }
        if frame.members_of(group).all(|member| member.up && has_restarted(lab, member.id, at)) {
            let detail = replica_versions.describe_key(lab);
            return Some(Caption::new(text!("{group} is back.", group = name), detail));
        }
    }
    None
}

fn has_restarted(lab: &Lab, node: NodeId, since: Instant) -> bool {
    lab.interventions().rev().take_while(|entry| entry.at >= since).any(
        |entry| matches!(entry.kind, EntryKind::Intervention(Intervention::Restart(id)) if id == node),
    )
}

/// Says how many replicas are left without the group that is `down`: of every key if that is certain, or else of this key.
fn describe_survivors(
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    down: NodeGroup,
) -> String {
    let replicas = &replica_versions.replicas;
    let up_count = replicas.iter().filter(|(node, _)| frame.nodes[node.index()].up).count() as u64;
    let n = replicas.len();
    let w = frame.quorum.w();
    let mut members = frame.nodes.iter().filter(|node| !node.status.is_gone());
    let is_only_fault = frame.cuts.is_empty()
        && members.all(|node| {
            let is_running = node.up && !node.paused;
            node.status == Status::Normal
                && matches!(node.groups[..], [zone] if is_running || zone == down)
        });
    if is_only_fault && down.centre.is_none() && frame.groups().len() == n && up_count >= w.into() {
        count!(
            up_count,
            "Each key has one replica in each zone, so # is left for W = {w}.",
            "Each key has one replica in each zone, so # are left for W = {w}."
        )
    } else {
        count!(
            up_count,
            "For this key, # of {n} replicas is up.",
            "For this key, # of {n} replicas are up."
        )
    }
}
