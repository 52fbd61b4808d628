//! The quorums of a future write and a future read that share as few replicas as possible.

use ringside_store::version::Dot;

use super::holders::{self, Divergence, HolderFrame, Role};
use super::holdings::ReplicaVersions;
use super::quorums::{OverlapRule, Quorums, Voters};
use crate::frame::Frame;
use crate::guarantees::Strength;
use crate::lab::Lab;

/// Returns the worst case among the running replicas: W replicas have the write, R replicas answer the read, and the
/// two groups overlap as little as possible. A replica that lacks a successful write is never among the W, and a
/// fallback that has the write takes its place.
pub(super) fn quorums(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    holders: &[HolderFrame],
) -> Quorums {
    // Consistency levels count answers per data centre, which R and W alone cannot express.
    if frame.read_guarantee.has_levels && frame.placement.is_some() {
        return Quorums::default();
    }
    let newest = holders::newest_of(lab, holders);
    let mut stale = replica_versions.lagging();
    // After a conflict, every replica may lack some sibling. The write is then the sibling that is easiest to miss.
    let rarest = rarest_sibling(lab, frame, replica_versions, holders);
    let has_rarest =
        |holder: &HolderFrame| rarest.is_some_and(|dot| holder.siblings().contains(dot));
    stale.retain(|node| !holders.iter().any(|holder| holder.node == *node && has_rarest(holder)));
    // Rank the running replicas, with the up-to-date replicas before the stale ones. The first W replicas
    // have the write, and the last R answer the read.
    let (stale_indices, mut ranked_indices): (Vec<usize>, Vec<usize>) =
        (0..replica_versions.replicas.len())
            .partition(|index| stale.contains(&holders[*index].node));
    let is_up = |index: &usize| frame.nodes[holders[*index].node.index()].up;
    ranked_indices.retain(is_up);
    let mut written_count = usize::from(frame.quorum.w());
    if frame.read_guarantee.strength() == Strength::Broken {
        // The quorums are large enough to overlap, but reads can still be stale, for example because W was raised
        // after the last write. So only the up-to-date replicas have the write.
        written_count = written_count.min(ranked_indices.len());
    }
    ranked_indices.extend(stale_indices.into_iter().filter(is_up));
    let key = &replica_versions.key;
    let fallback_indices = (0..holders.len())
        .filter(|index| holders[*index].role == Role::Fallback && frame.read_guarantee.is_sloppy)
        .filter(is_up);
    let mut written: Vec<usize> =
        ranked_indices.iter().copied().take(written_count).chain(fallback_indices).collect();
    written.retain(|index| match &holders[*index] {
        holder if rarest.is_some() => has_rarest(holder),
        holder if holder.role == Role::Fallback => {
            holder.siblings().covers(&newest, frame.settings.order())
        }
        holder => {
            holders::divergence_of(lab, key, holder.node, holder.siblings(), &newest)
                != Some(Divergence::Stale)
        }
    });
    let [r, w] = [frame.quorum.r(), frame.quorum.w()].map(usize::from);
    // A sloppy quorum makes up for the replicas that are down.
    let available = if frame.read_guarantee.is_sloppy { usize::MAX } else { ranked_indices.len() };
    let voters = |indices: &[usize], needed: usize| Voters {
        nodes: indices.iter().take(needed).map(|index| holders[*index].node).collect(),
        needed,
        missing: needed.saturating_sub(available),
    };
    Quorums {
        write: voters(&written, w),
        read: voters(&ranked_indices[ranked_indices.len().saturating_sub(r)..], r),
        rule: Some(OverlapRule::new(&frame.read_guarantee, Some(frame.quorum))),
        ..Quorums::default()
    }
}

/// Returns the sibling that the fewest running replicas hold, apart from failed writes. Returns `None` if a running
/// replica has all siblings, or if none has any.
fn rarest_sibling(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    holders: &[HolderFrame],
) -> Option<Dot> {
    let running = holders
        .iter()
        .filter(|holder| holder.role.is_replica() && frame.nodes[holder.node.index()].up);
    let lagging = replica_versions.lagging();
    if running.clone().any(|holder| !lagging.contains(&holder.node)) {
        return None;
    }
    let count =
        |dot: &Dot| running.clone().filter(|holder| holder.siblings().contains(*dot)).count();
    let has_failed = |dot| lab.observers.operation_log.has_failed(&replica_versions.key, dot);
    let dots = replica_versions.newest.iter().map(|version| version.dot);
    dots.filter(|dot| count(dot) > 0 && !has_failed(*dot)).min_by_key(count)
}
