//! The reasons why an invariant is not guaranteed.

use ringside_language::{count, text};
use ringside_sim::{EntryKind, Intervention};
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{Needed, Operation, Quorum};

use super::Invariant;
use crate::lab::Lab;
use crate::views::guarantees::{Exception, ReadGuarantee, Strength};

impl Lab {
    /// Returns the reason why an invariant is not guaranteed now, or `None` if it is guaranteed. The second argument is
    /// the current guarantee for reads.
    pub(super) fn exception(
        &self,
        invariant: Invariant,
        guarantee: &ReadGuarantee,
    ) -> Option<String> {
        match invariant {
            Invariant::Durable => self.loses_writes(guarantee),
            Invariant::Overlap | Invariant::ReadYourWrites => self.misses_writes(guarantee),
            Invariant::Agreement => {
                let off = !self.run.cluster.settings().anti_entropy.on;
                off.then(|| {
                    text!("Anti-entropy is off, so only reads and hints repair a replica.")
                        .to_owned()
                })
            }
            Invariant::MonotonicReads => {
                self.misses_writes(guarantee).or_else(|| self.shows_unfinished_writes())
            }
            Invariant::MonotonicWrites | Invariant::WritesFollowReads => {
                // The writes of a register are ordered by what their coordinators have read.
                let by_reads = self.run.cluster.settings().quorum.register;
                let missed = || self.misses_writes(guarantee).filter(|_| by_reads);
                let forgets = self.forgets_contexts().or_else(|| self.updates_at_once());
                forgets.or_else(|| self.why_clocks_misorder()).or_else(missed)
            }
            Invariant::Siblings => {
                self.keeps_replaced_siblings().or_else(|| self.updates_at_once())
            }
            Invariant::Linearizable => {
                let settings = self.run.cluster.settings();
                let plain = || {
                    text!(
                        "The key is not a register, so clients can see concurrent operations in \
                         different orders."
                    )
                    .to_owned()
                };
                let not_ordered = (!settings.quorum.register).then(plain);
                not_ordered.or_else(|| self.exception(Invariant::MonotonicReads, guarantee))
            }
        }
    }

    /// Returns the reason why an acknowledged write can be lost.
    fn loses_writes(&self, guarantee: &ReadGuarantee) -> Option<String> {
        let (settings, quorum) = (self.run.cluster.settings(), self.run.cluster.quorum());
        if settings.versions.order == Order::LastWriteWins && !settings.quorum.register {
            let dropped = text!(
                "Last write wins drops one of two concurrent writes, although both were \
                 acknowledged."
            );
            return Some(dropped.to_owned());
        }
        if settings.versions.order == Order::Plain && !settings.quorum.register {
            let replaced = text!(
                "Plain vectors have one clock for all siblings, so a write can replace a version \
                 that its writer had not seen."
            );
            return Some(replaced.to_owned());
        }
        if settings.versions.truncation.is_some() {
            return self.forgets_contexts();
        }
        // If two writes to a register read the same version first, the register keeps only one of them.
        if settings.quorum.register
            && let Some(reason) = self.misses_writes(guarantee)
        {
            return Some(reason);
        }
        if settings.quorum.sloppy && settings.gossip.on {
            let with_hints = text!(
                "The quorum is sloppy: a write that only fallback nodes have is lost if their hints \
                 are lost."
            );
            return Some(with_hints.to_owned());
        }
        if let Some(grace) = settings.deletes.grace
            && quorum.w() < quorum.n()
        {
            return Some(Exception::Tombstones(grace).describe());
        }
        let (disks, min_replicas) = (self.lost_disks(), u64::from(self.least_w()));
        (disks >= min_replicas).then(|| {
            let lost = count!(disks, "# disk was lost", "# disks were lost");
            let sure = count!(
                min_replicas,
                "an acknowledged write may be on only # replica",
                "an acknowledged write may be on only # replicas"
            );
            text!("{lost}, and {sure}.")
        })
    }

    /// Counts the disks that have been lost so far, including the disks of removed nodes.
    fn lost_disks(&self) -> u64 {
        let acts = self.observers.interventions.iter().filter(|entry| {
            matches!(
                entry.kind,
                EntryKind::Intervention(Intervention::Wipe(_) | Intervention::Remove { .. })
            )
        });
        acts.count() as u64
    }

    /// Returns the smallest W that any write could have used so far.
    fn least_w(&self) -> u16 {
        let later = self.observers.interventions.iter().filter_map(|entry| match &entry.kind {
            EntryKind::Intervention(
                Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
            ) => Some(quorum.w()),
            _ => None,
        });
        let first = self.run.scenario.cluster.quorum_in_force().map(Quorum::w).ok();
        later
            .chain(first)
            .chain([self.run.cluster.quorum().w(), self.run.least_own_w])
            .min()
            .unwrap_or(1)
    }

    /// Returns the reason why a read can miss the last write.
    fn misses_writes(&self, guarantee: &ReadGuarantee) -> Option<String> {
        match guarantee.strength() {
            Strength::Kept => None,
            Strength::Broken => guarantee.reason(),
            Strength::Absent => {
                if let Some(centres) = self.centres_guarantee().filter(|_| guarantee.has_levels) {
                    return Some(centres.reads().to_owned());
                }
                let quorum = self.run.cluster.quorum();
                let (n, sum) = (quorum.n(), quorum.r() + quorum.w());
                Some(text!(
                    "R + W is {sum}, which is not above N = {n}, so a read can miss the last write."
                ))
            }
        }
    }

    /// Returns the reason why a read can return a write that a later read misses.
    fn shows_unfinished_writes(&self) -> Option<String> {
        let (settings, quorum) = (self.run.cluster.settings(), self.run.cluster.quorum());
        if self.run.least_own_r < quorum.r() {
            return Some(Exception::OwnQuorums.describe());
        }
        let all = |quorum: Quorum| quorum.r() == quorum.n();
        // A blocking repair updates only the replicas that the read asked, so it helps only if any two reads overlap.
        let waits = settings.read_repair == ReadRepair::Blocking && self.reads_meet(quorum);
        let reason = if !settings.quorum.register && !waits && !all(quorum) {
            text!(
                "One read can see a write that is still in progress, and the next read can miss it."
            )
        } else if self.has_moved_keys() {
            text!(
                "Keys have moved to other nodes. A new replica can miss a write that was in \
                 progress during the move, even after a read has seen it."
            )
        } else {
            // A read can also see a failed delete, no matter how high W is.
            return settings.deletes.grace.map(|grace| Exception::Tombstones(grace).describe());
        };
        Some(reason.to_owned())
    }

    /// Whether nodes have joined or left so far.
    fn has_moved_keys(&self) -> bool {
        self.observers.interventions.iter().any(|entry| {
            matches!(
                entry.kind,
                EntryKind::Intervention(
                    Intervention::Join(_) | Intervention::Leave(_) | Intervention::Remove { .. }
                )
            )
        })
    }

    /// Whether any two reads share a replica.
    fn reads_meet(&self, quorum: Quorum) -> bool {
        let Some(placement) = self.run.cluster.placement() else {
            return 2 * quorum.r() > quorum.n();
        };
        let reads = self.needed_by_centre(placement, Operation::Get);
        let meets =
            |one: &Needed| reads.iter().all(|other| one.overlap(other, &placement.replicas) > 0);
        reads.iter().all(meets)
    }

    /// Returns the reason why a client can replace a version without having seen its own last write.
    fn updates_at_once(&self) -> Option<String> {
        let modifies = self.run.workload.on && self.run.workload.modify_share > 0.0;
        modifies.then(|| {
            text!(
                "A workload client runs several read-modify-writes at once, so it can overwrite its own \
                 write with an older value."
            )
            .to_owned()
        })
    }

    /// Returns the reason why the store may not know everything that the writer of a version had seen.
    fn forgets_contexts(&self) -> Option<String> {
        if let Some(rule) = self.run.cluster.settings().versions.truncation {
            return Some(count!(
                rule.entries,
                "Clocks are truncated to # entry, so the store forgets what a writer had seen.",
                "Clocks are truncated to # entries, so the store forgets what a writer had seen."
            ));
        }
        let blind = self.run.workload.on && self.run.workload.blind > 0.0;
        blind.then(|| {
            text!("Some of the workload\u{2019}s writes do not say what their writer had seen.")
                .to_owned()
        })
    }

    /// Returns the reason why timestamps can put writes in the wrong order.
    fn why_clocks_misorder(&self) -> Option<String> {
        let off = self.clocks_off();
        let by_clocks = self.run.cluster.settings().versions.order == Order::LastWriteWins;
        (by_clocks && !off.is_empty()).then(|| Exception::Clocks(off).describe())
    }

    /// Returns the reason why a version can become a sibling of a version that its writer had seen.
    fn keeps_replaced_siblings(&self) -> Option<String> {
        if self.run.cluster.settings().versions.order == Order::Plain {
            let stays = text!(
                "Plain vectors have one clock for all siblings, so a write can become a sibling of \
                 a version that its writer had seen."
            );
            return Some(stays.to_owned());
        }
        self.forgets_contexts()
    }
}
