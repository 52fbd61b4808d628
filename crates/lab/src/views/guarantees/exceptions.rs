//! The reasons why a read can miss the last write although R + W > N.

use ringside_sim::{ClockSkew, EntryKind, Intervention, NodeView};
use ringside_store::settings::Order;
use ringside_store::version::Siblings;
use ringside_store::{Instant, Needed, NodeId, PreferenceList, Quorum, Ring};

use super::Exception;
use super::invariants::why_all_disks_can_be_lost;
use super::rings::{missed_change, rings_in_use};
use crate::lab::Lab;
use crate::observers::Anomaly;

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
    let rings = rings_in_use(lab);
    found.extend(missed_change(lab, &rings).map(Exception::RingsDiffer));
    // Timestamps and expiry do not apply to counters and sets.
    let off = if has_ordinary_keys(lab) { nodes_with_wrong_clocks(lab) } else { Vec::new() };
    if !off.is_empty() && values_expire(lab) {
        found.push(Exception::WrongClocksWithExpiry(off.clone()));
    }
    if !off.is_empty() && settings.versions.order == Order::LastWriteWins {
        found.push(Exception::WrongClocksWithTimestamps(off));
    } else if has_ordinary_keys(lab) && can_wrong_timestamps_remain(lab) {
        found.push(Exception::ClocksWereWrong);
    }
    let has_deleted = || {
        has_dropped_tombstone(lab) || lab.run.cluster.nodes().any(|view| view.disk.tombstones() > 0)
    };
    // A delete that has failed is on fewer replicas, however high W is.
    if let Some(grace) = settings.deletes.grace
        && (quorum.w() < quorum.n() || lab.checker.summary.totals(0).writes.failed > 0)
        && has_deleted()
    {
        found.push(Exception::TombstonesDropped(grace));
    } else if has_value_outlived_tombstone(lab) {
        found.push(Exception::ValueOutlivedTombstone);
    }
    if settings.quorum.register
        && has_ordinary_keys(lab)
        && (has_dropped_tombstone(lab) || why_all_disks_can_be_lost(lab).is_some())
    {
        found.push(Exception::RanksLost);
    }
    if has_lost_update(lab) {
        found.push(Exception::UpdateLost);
    }
    let keys = under_replicated_keys(lab, quorum, reads, &rings[1..]);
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
/// `other_rings` are the rings that some nodes read by instead of the observers' ring.
fn under_replicated_keys(
    lab: &Lab,
    quorum: Quorum,
    reads: &[Needed],
    other_rings: &[&Ring],
) -> u64 {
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
        let can_be_missed_on = |replicas: PreferenceList| {
            let mut writes = status.lacking_by_write(&replicas, lab.now().as_us());
            writes.any(|lacking| can_be_missed(lacking.collect()))
        };
        let position = status.key().position();
        let is_incomplete = newcomers > 0 || status.debtors().next().is_some();
        (is_incomplete && can_be_missed_on(status.replicas().collect()))
            || other_rings.iter().any(|ring| can_be_missed_on(ring.preference_list(position, n)))
    });
    can_miss.count() as u64
}

fn has_dropped_tombstone(lab: &Lab) -> bool {
    lab.checker.summary.mechanisms().tombstones.collected > 0
}

pub(super) fn has_value_outlived_tombstone(lab: &Lab) -> bool {
    has_dropped_tombstone(lab)
        && lab.checker.metrics.key_statuses().any(|status| status.has_outlived_tombstone())
}

/// Whether timestamps have ever ordered the versions, and a clock has been wrong while time ran.
pub(super) fn can_wrong_timestamps_remain(lab: &Lab) -> bool {
    let later_settings = lab.interventions().filter_map(|entry| match &entry.kind {
        EntryKind::Intervention(Intervention::Settings(settings)) => Some(&**settings),
        _ => None,
    });
    let mut all_settings = later_settings.chain([&lab.scenario().store]);
    if all_settings.all(|settings| settings.versions.order != Order::LastWriteWins) {
        return false;
    }
    let is_loss = |anomaly| matches!(anomaly, Anomaly::Lost { .. });
    if lab.cluster().settings().versions.order != Order::LastWriteWins
        && lab.checker.anomalies.find_first(is_loss).is_none()
    {
        // The timestamps have done no harm, and no longer count.
        return false;
    }
    let initial_clocks = lab.scenario().cluster.clocks.iter();
    let mut wrong: Vec<NodeId> = initial_clocks
        .filter(|clock| clock.skew.0 != 0 || clock.drift_ppm != 0)
        .map(|clock| clock.node)
        .collect();
    for entry in lab.interventions() {
        if let EntryKind::Intervention(Intervention::Clock { node, skew }) = entry.kind {
            if skew != ClockSkew::default() {
                wrong.push(node);
            } else if entry.at == Instant::ZERO {
                wrong.retain(|other| *other != node);
            }
        }
    }
    !wrong.is_empty()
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
