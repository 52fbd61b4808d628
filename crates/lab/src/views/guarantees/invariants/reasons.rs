//! The reasons why a [`Condition`] of a guarantee is not met.
//!
//! Each `why_*` function returns a sentence for the user, or `None` if its problem cannot occur in this run.
//!
//! In *register* mode, a write reads a quorum first, and a read writes its result back to a quorum before it replies.

use std::cell::OnceCell;

use ringside_language::{count, text};
use ringside_sim::{EntryKind, Intervention};
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{Instant, Needed, Operation, Quorum};

use super::table::Condition;
use crate::lab::Lab;
use crate::views::guarantees::centres::centres_guarantee;
use crate::views::guarantees::centres::needed_by_centre;
use crate::views::guarantees::exceptions::{
    can_wrong_timestamps_remain, has_value_outlived_tombstone, nodes_with_wrong_clocks,
};
use crate::views::guarantees::{Exception, ReadGuarantee, Strength, read_guarantee};

/// Returns the reason why a condition is not met now, or `None` if it is met. `guarantee` says whether reads are
/// currently guaranteed to see the last write. It is filled when it is first needed, because that visits every key.
pub(super) fn why_unmet(
    lab: &Lab,
    condition: Condition,
    guarantee: &OnceCell<ReadGuarantee>,
) -> Option<String> {
    let settings = lab.run.cluster.settings();
    let quorum = lab.run.cluster.quorum();
    let reason_if = |is_unmet: bool, reason: &str| is_unmet.then(|| reason.to_owned());
    let dropped_tombstones =
        || settings.deletes.grace.map(|grace| Exception::TombstonesDropped(grace).describe());
    match condition {
        Condition::QuorumsOverlap => why_reads_can_be_stale(lab, guarantee),
        Condition::ReadsStayVisible => why_reads_are_not_monotonic(lab),
        Condition::ConcurrentWritesKept => why_concurrent_writes_can_be_dropped(lab),
        Condition::ExactSiblings => why_false_siblings_can_occur(lab),
        Condition::NoTruncation => why_clocks_are_incomplete(lab),
        Condition::WritersReportAllTheySaw => {
            why_writes_are_blind(lab).or_else(|| why_own_writes_can_be_missed(lab))
        }
        Condition::TimestampsAreRight => why_timestamps_can_misorder(lab),
        // A register orders a write after the versions that its coordinator read first. If that read can miss a
        // version that a client has seen, the write can be ordered too early, and is then dropped.
        Condition::RegisterReadsAreFresh if settings.quorum.register => {
            why_reads_can_be_stale(lab, guarantee)
                .or_else(|| why_reads_are_not_monotonic(lab))
                .or_else(|| why_orders_are_mixed(lab))
        }
        Condition::RegisterReadsAreFresh => why_orders_are_mixed(lab),
        Condition::StrictQuorum => reason_if(
            settings.quorum.sloppy && settings.gossip.on,
            text!(
                "The quorum is sloppy: a write that only fallback nodes have is lost if their hints \
                 are lost."
            ),
        ),
        Condition::DeletesReachAllReplicas
            if quorum.w() == quorum.n() || settings.deletes.grace.is_none() =>
        {
            has_value_outlived_tombstone(lab).then(|| Exception::ValueOutlivedTombstone.describe())
        }
        Condition::DeletesReachAllReplicas | Condition::TombstonesKept => dropped_tombstones(),
        Condition::EnoughDisks => why_all_disks_can_be_lost(lab),
        Condition::AntiEntropy => reason_if(
            !settings.anti_entropy.on,
            text!("Anti-entropy is off, so only reads and hints repair a replica."),
        ),
        Condition::DeletesSettle => reason_if(
            settings.versions.truncation.is_some() && settings.deletes.grace.is_some(),
            text!(
                "With truncated clocks and dropped tombstones, replicas can delete a value and bring it back forever."
            ),
        ),
        Condition::Register => reason_if(
            !settings.quorum.register,
            text!(
                "The key is not a register, so clients can see concurrent operations in \
                 different orders."
            ),
        ),
        Condition::OrderedUpdates => Some(
            text!(
                "An update of a counter or a set builds only on one replica, which may lack what \
                 the client has written or read."
            )
            .to_owned(),
        ),
    }
}

/// Returns the reason why a write can replace a concurrent write.
fn why_concurrent_writes_can_be_dropped(lab: &Lab) -> Option<String> {
    let settings = lab.run.cluster.settings();
    // A register puts concurrent writes in an order, so neither of them counts as lost.
    if settings.quorum.register {
        return None;
    }
    let reason = match settings.versions.order {
        Order::Dotted => return None,
        Order::LastWriteWins => text!(
            "Last write wins drops one of two concurrent writes, although both were \
             acknowledged."
        ),
        Order::Plain => text!(
            "Plain vectors have one clock for all siblings, so a write can replace a version \
             that its writer had not seen."
        ),
    };
    Some(reason.to_owned())
}

/// Returns the reason why a key can have versions with a register's ranks, and versions without.
fn why_orders_are_mixed(lab: &Lab) -> Option<String> {
    let mut is_register = lab.scenario().store.quorum.register;
    let has_switched = lab.interventions().any(|entry| {
        let EntryKind::Intervention(Intervention::Settings(settings)) = &entry.kind else {
            return false;
        };
        let was_register = std::mem::replace(&mut is_register, settings.quorum.register);
        was_register != is_register && entry.at > Instant::ZERO
    });
    has_switched.then(|| {
        text!("Registers were switched on or off, and earlier versions follow another order.")
            .to_owned()
    })
}

/// Returns the reason why all disks that held an acknowledged write may be gone.
pub(in crate::views::guarantees) fn why_all_disks_can_be_lost(lab: &Lab) -> Option<String> {
    let lost_disk_count = count_lost_disks(lab);
    let min_replicas = u64::from(min_w(lab)).min(lab.checker.metrics.fewest_replicas.max(1) as u64);
    (lost_disk_count >= min_replicas).then(|| {
        let lost = count!(lost_disk_count, "# disk was lost", "# disks were lost");
        let replicas_clause = count!(
            min_replicas,
            "an acknowledged write may be on only # replica",
            "an acknowledged write may be on only # replicas"
        );
        text!("{lost}, and {sure}.", sure = replicas_clause)
    })
}

/// Counts the disks that have been lost so far, including the disks of removed nodes.
fn count_lost_disks(lab: &Lab) -> u64 {
    let losses = lab.observers.interventions.iter().filter(|entry| {
        matches!(
            entry.kind,
            EntryKind::Intervention(Intervention::Wipe(_) | Intervention::Remove { .. })
        )
    });
    losses.count() as u64
}

/// Returns the smallest W that any write could have used so far: the initial W, any later W, or a W that a single
/// request chose for itself.
fn min_w(lab: &Lab) -> u16 {
    let later_w_values = lab.observers.interventions.iter().filter_map(|entry| match &entry.kind {
        EntryKind::Intervention(
            Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
        ) => Some(quorum.w()),
        _ => None,
    });
    let initial_w = lab.run.scenario.cluster.quorum_in_force().map(Quorum::w).ok();
    later_w_values
        .chain(initial_w)
        .chain([lab.run.cluster.quorum().w(), lab.run.min_request_w])
        .min()
        .unwrap_or(1)
}

/// Returns the reason why a read can miss the last write.
fn why_reads_can_be_stale(lab: &Lab, guarantee: &OnceCell<ReadGuarantee>) -> Option<String> {
    let guarantee = guarantee.get_or_init(|| read_guarantee(lab));
    match guarantee.strength() {
        // The quorums overlap, and no exception applies.
        Strength::Kept => None,
        // The quorums overlap, but an exception applies, such as a sloppy quorum.
        Strength::Broken => guarantee.reason(),
        // The quorums are too small to always overlap.
        Strength::Absent => {
            // With consistency levels, `centres.reads()` says in a sentence which writes a read finds.
            if let Some(centres) = centres_guarantee(lab).filter(|_| guarantee.has_levels) {
                return Some(centres.reads().to_owned());
            }
            let quorum = lab.run.cluster.quorum();
            let n = quorum.n();
            let sum = quorum.r() + quorum.w();
            Some(text!(
                "R + W is {sum}, which is not above N = {n}, so a read can miss the last write."
            ))
        }
    }
}

/// Returns the reason why one read can return a write and a later read can miss that write.
fn why_reads_are_not_monotonic(lab: &Lab) -> Option<String> {
    let settings = lab.run.cluster.settings();
    let quorum = lab.run.cluster.quorum();
    // Some request has overridden the cluster's R with a smaller value.
    if lab.run.min_request_r < quorum.r() {
        return Some(Exception::PerRequestQuorums.describe());
    }
    let reads_all_replicas = |quorum: Quorum| quorum.r() == quorum.n();
    // With blocking read repair, a read replies only after updating the replicas that it asked. The next read is
    // sure to ask one of those replicas only if every two read quorums overlap.
    let has_blocking_repair =
        settings.read_repair == ReadRepair::Blocking && read_quorums_overlap(lab, quorum);
    let reason = if !settings.quorum.register && !has_blocking_repair && !reads_all_replicas(quorum)
    {
        text!("One read can see a write that is still in progress, and the next read can miss it.")
    } else if has_moved_keys(lab) {
        text!(
            "Keys have moved to other nodes. A new replica can miss a write that was in \
                 progress during the move, even after a read has seen it."
        )
    } else if count_lost_disks(lab) > 0 {
        text!(
            "A disk was lost. A read can miss an unconfirmed write that was on that disk, even \
             after an earlier read has seen it."
        )
    } else {
        return None;
    };
    Some(reason.to_owned())
}

/// Whether nodes have joined or left so far, or N has changed.
fn has_moved_keys(lab: &Lab) -> bool {
    let initial_n = lab.run.scenario.cluster.n;
    lab.observers.interventions.iter().any(|entry| match &entry.kind {
        EntryKind::Intervention(
            Intervention::Join(_) | Intervention::Leave(_) | Intervention::Remove { .. },
        ) => true,
        EntryKind::Intervention(Intervention::Quorum(quorum)) => quorum.n() != initial_n,
        _ => false,
    })
}

/// Whether every two read quorums share a replica.
fn read_quorums_overlap(lab: &Lab, quorum: Quorum) -> bool {
    // A placement assigns replicas to data centres. Without a placement, a read quorum is any R replicas.
    let Some(placement) = lab.run.cluster.placement() else {
        return 2 * quorum.r() > quorum.n();
    };
    // The answers that a read needs depend on its coordinator's data centre, so compare every pair of data centres.
    let needed_per_centre = needed_by_centre(lab, placement, Operation::Get);
    let overlaps_all = |needed: &Needed| {
        needed_per_centre.iter().all(|other| needed.overlap(other, &placement.replicas) > 0)
    };
    needed_per_centre.iter().all(overlaps_all)
}

/// Returns the reason why a client can write without having seen its own previous write.
fn why_own_writes_can_be_missed(lab: &Lab) -> Option<String> {
    let has_read_modify_writes = lab.run.workload.on && lab.run.workload.modify_share > 0.0;
    has_read_modify_writes.then(|| {
            text!(
                "A workload client runs several read-modify-writes at once, so it can overwrite its own \
                 write with an older value."
            )
            .to_owned()
        })
}

/// Returns the reason why a version's vector clock can lack versions that its writer had seen.
fn why_clocks_are_incomplete(lab: &Lab) -> Option<String> {
    let truncation = lab.run.cluster.settings().versions.truncation?;
    Some(count!(
        truncation.entries,
        "Clocks are truncated to # entry, so the store forgets what a writer had seen.",
        "Clocks are truncated to # entries, so the store forgets what a writer had seen."
    ))
}

/// Returns the reason why a write can lack its context, which records the versions that the writer had seen.
fn why_writes_are_blind(lab: &Lab) -> Option<String> {
    let has_blind_writes = lab.run.workload.on && lab.run.workload.blind > 0.0;
    has_blind_writes.then(|| {
        text!("Some of the workload\u{2019}s writes do not say what their writer had seen.")
            .to_owned()
    })
}

/// Returns the reason why timestamps can put writes in the wrong order.
fn why_timestamps_can_misorder(lab: &Lab) -> Option<String> {
    let skewed_nodes = nodes_with_wrong_clocks(lab);
    let is_last_write_wins = lab.run.cluster.settings().versions.order == Order::LastWriteWins;
    (is_last_write_wins && !skewed_nodes.is_empty())
        .then(|| Exception::WrongClocksWithTimestamps(skewed_nodes).describe())
        .or_else(|| can_wrong_timestamps_remain(lab).then(|| Exception::ClocksWereWrong.describe()))
}

/// Returns the reason why a version can become a sibling of a version that its writer had seen.
fn why_false_siblings_can_occur(lab: &Lab) -> Option<String> {
    (lab.run.cluster.settings().versions.order == Order::Plain).then(|| {
        text!(
            "Plain vectors have one clock for all siblings, so a write can become a sibling of \
             a version that its writer had seen."
        )
        .to_owned()
    })
}
