//! The reasons why a read can miss the last write although R + W > N.

use ringside_sim::NodeView;
use ringside_sorted::SortedSet;
use ringside_store::settings::Order;
use ringside_store::version::Siblings;
use ringside_store::{Needed, Node, NodeId, PreferenceList, Quorum, Status};

use super::Exception;
use crate::lab::Lab;

/// Lists what contradicts the overlap of read and write sets now. What changes most often comes last.
/// `reads` are the answers that a read can need.
pub(super) fn exceptions(lab: &Lab, quorum: Quorum, reads: &[Needed]) -> Vec<Exception> {
    let settings = lab.run.cluster.settings();
    let mut found = Vec::new();
    if settings.quorum.sloppy && settings.gossip.on {
        found.push(Exception::Fallbacks(suspected(lab)));
    }
    let least = quorum.r().min(lab.run.min_request_r) + quorum.w().min(lab.run.min_request_w);
    if least < quorum.r() + quorum.w() && least <= quorum.n() {
        found.push(Exception::PerRequestQuorums);
    }
    if removals_differ(lab) || rings_differ_during_fetch(lab) {
        found.push(Exception::RingsDiffer);
    }
    // Timestamps and expiry do not apply to counters and sets.
    let off = if has_ordinary_keys(lab) { nodes_with_wrong_clocks(lab) } else { Vec::new() };
    if !off.is_empty() && values_expire(lab) {
        found.push(Exception::WrongClocksWithExpiry(off.clone()));
    }
    if !off.is_empty() && settings.versions.order == Order::LastWriteWins {
        found.push(Exception::WrongClocksWithTimestamps(off));
    }
    let has_deleted = || {
        let dropped = lab.checker.summary.mechanisms().tombstones.collected > 0;
        dropped || lab.run.cluster.nodes().any(|view| view.disk.tombstones() > 0)
    };
    if let Some(grace) = settings.deletes.grace
            // A delete that has failed is on fewer replicas, however high W is.
&& (quorum.w() < quorum.n() || lab.checker.summary.totals(0).writes.failed > 0)
            && has_deleted()
    {
        found.push(Exception::TombstonesDropped(grace));
    }
    if has_lost_update(lab) {
        found.push(Exception::UpdateLost);
    }
    let keys = under_replicated_keys(lab, quorum, reads);
    if keys > 0 {
        found.push(Exception::UnderReplicated(keys));
    }
    found
}

/// Whether the run has ordinary keys. A run that declares counters or sets has none until a client uses one.
pub(super) fn has_ordinary_keys(lab: &Lab) -> bool {
    !lab.scenario().has_data_types()
        || lab.checker.metrics.key_statuses().any(|status| status.key().data_type().is_none())
}

/// Whether a counter or a set has lost an acknowledged update.
fn has_lost_update(lab: &Lab) -> bool {
    let mut statuses = lab.checker.metrics.key_statuses();
    lab.scenario().has_data_types()
        && statuses.any(|status| status.is_lost() && status.key().data_type().is_some())
}

/// Whether a member is joining or leaving, or has still to fetch a range and does so.
pub(super) fn are_ranges_moving(lab: &Lab) -> bool {
    let streams = lab.run.cluster.settings().streaming.on;
    member_views(lab).any(|view| {
        let fetches = streams && view.node.is_some_and(|node| node.fetching() > 0);
        view.disk.status().is_moving() || fetches
    })
}

fn member_views(lab: &Lab) -> impl Iterator<Item = NodeView<'_>> {
    lab.run.cluster.nodes().filter(|view| !view.disk.status().is_gone())
}

/// Lists the members that another one believes to be down.
fn suspected(lab: &Lab) -> Vec<NodeId> {
    let running = || member_views(lab).filter_map(|view| view.node);
    let is_suspected = |of: NodeId| {
        running().any(|node| node.ring().nodes().contains(&of) && !node.believes_up(of))
    };
    member_views(lab).map(|view| view.id).filter(|id| is_suspected(*id)).collect()
}

/// Counts the keys for which so many replicas lack an acknowledged write that a read can miss the write.
fn under_replicated_keys(lab: &Lab, quorum: Quorum, reads: &[Needed]) -> u64 {
    let ring = lab.run.cluster.ring();
    let n = lab.run.cluster.quorum().n();
    // Replicas that N newly includes have no copy yet.
    let newcomers = quorum.n().min(ring.nodes().len() as u16).saturating_sub(n);
    let suffice = |replicas: &[NodeId]| {
        reads.iter().any(|needed| match needed {
            Needed::Any(needed) => replicas.len() >= usize::from(needed.saturating_sub(newcomers)),
            Needed::OfCentres(_) => needed.is_met_by(replicas),
        })
    };
    let can_miss = lab.checker.metrics.key_statuses().filter(|status| {
        if status.is_lost() && status.key().data_type().is_none() {
            return true;
        }
        let can_be_missed = |mut lacking: PreferenceList| {
            if !suffice(&lacking) || (lacking.is_empty() && !status.is_held()) {
                return false;
            }
            if quorum.n() >= n {
                return true;
            }
            let left = ring.preference_list(status.key().position(), quorum.n());
            lacking.retain(|node| left.contains(node));
            suffice(&lacking)
        };
        // After writes on both sides of a partition every replica lacks something, but not all lack the same write.
        status.debtors_by_write().any(|debtors| can_be_missed(debtors.collect()))
    });
    can_miss.count() as u64
}

/// Whether some node does not know of a removal that another one knows of.
fn removals_differ(lab: &Lab) -> bool {
    let removed = |node: &Node| -> SortedSet<NodeId> {
        let members = node.members().filter(|member| member.status == Status::Removed);
        members.map(|member| member.node).collect()
    };
    let mut views = member_views(lab).filter_map(|view| view.node).map(removed);
    let Some(first) = views.next() else { return false };
    views.any(|other| other != first)
}

/// Whether the nodes use different rings while some node has not fetched all its ranges. On a ring of equal ranges, a
/// join also moves ranges between old members, and it can end before they have fetched those ranges. A coordinator
/// with the new ring then asks a replica that lacks acknowledged writes.
fn rings_differ_during_fetch(lab: &Lab) -> bool {
    let running = || member_views(lab).filter_map(|view| view.node);
    let ring = lab.run.cluster.ring();
    running().any(|node| node.fetching() > 0)
        && running().any(|node| node.ring().nodes() != ring.nodes())
}

/// Whether some replica holds a value that will expire.
fn values_expire(lab: &Lab) -> bool {
    let expires = |versions: &Siblings| versions.iter().any(|version| version.expires.is_some());
    member_views(lab).any(|view| view.disk.iter().any(|(_, versions)| expires(versions)))
}

/// Lists the members and people whose wall clocks are off.
pub(super) fn nodes_with_wrong_clocks(lab: &Lab) -> Vec<NodeId> {
    let is_off = |view: &NodeView<'_>| view.clock.skew_us != 0 || view.clock.drift_ppm != 0;
    let people = lab.run.cluster.nodes_and_people().filter(|view| view.id.person().is_some());
    member_views(lab).chain(people).filter(is_off).map(|view| view.id).collect()
}
