//! The observed facts that close hazards.

use ringside_sim::Cluster;
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Needed, NodeId, PreferenceList, Ring};

use super::rings::{are_ranges_moving, do_rings_differ, is_split, rings_in_use};
use super::{Cause, Hazard, Hazards, OpenHazard, Setup};
use crate::observers::metrics::{MetricsObserver, RingsideStore};

type Status<'a> = KeyStatus<'a, RingsideStore>;

/// The state of a run, and the setup under which it is examined.
pub(crate) struct Facts<'a> {
    cluster: &'a Cluster,
    metrics: &'a MetricsObserver,
    pub(super) setup: &'a Setup,
    rings: Vec<&'a Ring>,
    /// Whether a node knows of a removal that has not reached the first ring.
    is_removal_spreading: bool,
    /// Whether the right time has passed all timestamps.
    are_timestamps_past: bool,
}

impl<'a> Facts<'a> {
    pub(crate) fn new(
        cluster: &'a Cluster,
        keys: &'a MetricsObserver,
        setup: &'a Setup,
        record: &Hazards,
    ) -> Self {
        let is_spreading = |node: &NodeId| {
            let entries = cluster.nodes().filter_map(|view| view.disk.member(*node));
            !cluster.is_gone(*node)
                && entries
                    .max_by_key(|entry| (entry.epoch, entry.status))
                    .is_some_and(|entry| entry.status.is_gone())
        };
        Self {
            cluster,
            metrics: keys,
            setup,
            rings: rings_in_use(cluster),
            is_removal_spreading: record.removed_nodes.iter().any(is_spreading),
            are_timestamps_past: record.times.latest_timestamp
                <= cluster.now() + cluster.time_of_day(),
        }
    }

    pub(super) fn are_keys_moving(&self) -> bool {
        let mut members = self.rings[0].nodes().iter().filter_map(|id| self.cluster.node(*id));
        members.any(|view| view.disk.status().is_gone())
            || self.setup.quorum.n() > self.cluster.quorum().n()
            || self.rings.len() > 1
            || self.is_removal_spreading
            || are_ranges_moving(self.cluster)
    }

    /// Returns the index of the first key that keeps a hazard open, or `None` if the hazard is over.
    pub(super) fn first_unsafe_key(&self, record: &Hazards, open: &OpenHazard) -> Option<usize> {
        if open.hazard == Hazard::Split {
            return is_split(self.cluster, &record.removed_nodes).then_some(0);
        }
        // A move that begins only now has not touched the keys of an earlier hazard.
        let is_with_move = record.are_rings_changing || open.caused.entry >= record.reviewed.entry;
        let is_unfinished = (is_with_move && self.are_keys_moving())
            || record.requests.values().any(|began| *began <= open.caused.entry);
        let has_older_work =
            self.cluster.unfinished_work().any(|work| record.start_of(work) <= open.caused.entry);
        let must_wait = match open.hazard {
            Hazard::FewReplicas(Cause::SmallerR) => false,
            Hazard::FewReplicas(_) | Hazard::BelowW | Hazard::Fallbacks => is_unfinished,
            Hazard::UnstableReads(Cause::Members) if do_rings_differ(self.cluster) => true,
            _ => is_unfinished || has_older_work,
        };
        if must_wait {
            return Some(0);
        }
        let mut keys = self.metrics.key_statuses().skip(open.safe_keys);
        keys.position(|key| !self.is_safe(&key, open.hazard, has_older_work))
            .map(|index| open.safe_keys + index)
    }

    /// Whether a hazard is over for a key. If it `has_older_work`, a message from before its cause may still arrive.
    fn is_safe(&self, key: &Status<'_>, hazard: Hazard, has_older_work: bool) -> bool {
        let Setup { quorum, read_needs, wrong_clocks, .. } = self.setup;
        // The ring, or one data centre, may have fewer nodes than replicas.
        let replicas = || {
            let list = self.rings[0].preference_list(key.key().position(), quorum.n());
            self.setup.replicas.min(list.len() as u16)
        };
        let held = || self.cluster.nodes().filter_map(|view| view.disk.get(key.key()));
        let is_in_order = || key.is_settled() && !key.has_hidden_write();
        match hazard {
            // Every read meets a replica with each acknowledged write.
            Hazard::FewReplicas(_) => !self.can_miss(key, read_needs, has_older_work),
            // What has survived is on all replicas, and a later write has replaced what has not.
            Hazard::DisksLost(..) => key.is_settled() && !key.is_lost(),
            // At most N − W replicas lack a write, as if it had just been acknowledged. With levels, it also matters
            // in which data centres these are.
            Hazard::BelowW | Hazard::Fallbacks => {
                let too_many = Needed::Any(replicas().saturating_sub(quorum.w()) + 1);
                let has_level_overlap = self.setup.centres.is_some() && self.setup.overlap() > 0;
                !(self.can_miss(key, &[too_many], has_older_work)
                    || (has_level_overlap && self.can_miss(key, read_needs, has_older_work)))
            }
            // All reads return the same, whichever replicas answer.
            Hazard::UnstableReads(_) => key.is_settled(),
            // A single version needs no order, and the next write builds on it.
            Hazard::OtherOrder | Hazard::PartialContexts => {
                is_in_order() && held().all(|versions| versions.len() <= 1)
            }
            // The right write has won, the next write finds its rank, and no former member can hand over a higher rank.
            Hazard::StaleRanks(_) => is_in_order() && !self.is_on_running_former_member(key),
            // The right write has won, and the next write gets a later timestamp.
            Hazard::WrongTimestamps => {
                is_in_order() && wrong_clocks.is_empty() && self.are_timestamps_past
            }
            // The values have expired by every clock.
            Hazard::Expiry => {
                let mut times = held().flat_map(|held| held.iter().filter_map(|one| one.expires));
                times.all(|at| {
                    wrong_clocks.is_empty() && at <= self.cluster.now() + self.cluster.time_of_day()
                })
            }
            // A replica has each write, so anti-entropy can spread it.
            Hazard::Stranded => {
                key.debtors_by_write().all(|debtors| debtors.count() < key.replicas().count())
            }
            // These do not depend on the keys.
            Hazard::Split | Hazard::StalledChange => true,
            // No repair restores what the cluster has forgotten, or takes the rank from a version.
            Hazard::SeenVersionLost
            | Hazard::TombstoneDropped
            | Hazard::InexactVectors
            | Hazard::WrongRanks(_)
            | Hazard::RanksLost
            | Hazard::RanksEnded => false,
        }
    }

    fn is_on_running_former_member(&self, key: &Status<'_>) -> bool {
        self.cluster.nodes().any(|view| {
            view.node.is_some()
                && self.cluster.is_gone(view.id)
                && view.disk.get(key.key()).is_some()
        })
    }

    /// Whether some key would keep a hazard open.
    pub(crate) fn is_any_key_exposed(&self, hazard: Hazard) -> bool {
        self.metrics.key_statuses().any(|key| !self.is_safe(&key, hazard, false))
    }

    /// Counts the keys for which a read can miss an acknowledged write.
    pub(crate) fn under_replicated_keys(&self) -> u64 {
        let keys = self.metrics.key_statuses();
        keys.filter(|key| self.can_miss(key, &self.setup.read_needs, false)).count() as u64
    }

    /// Whether the replicas that lack an acknowledged write are enough for one of `reads`, on any ring in use.
    fn can_miss(&self, key: &Status<'_>, reads: &[Needed], has_older_work: bool) -> bool {
        // An empty replica is as good as a tombstone only once no older value can arrive.
        let deleted_by_us = if has_older_work { 0 } else { self.cluster.now().as_us() };
        let n = self.setup.quorum.n();
        let suffice = |nodes: &[NodeId]| reads.iter().any(|needed| needed.is_met_by(nodes));
        // After writes on both sides of a partition every replica lacks something, but not all lack the same write.
        let can_miss_on = |ring: &&Ring| {
            let replicas = ring.preference_list(key.key().position(), n);
            let mut writes = key.lacking_by_write(&replicas, deleted_by_us);
            writes.any(|lacking| suffice(&lacking.collect::<PreferenceList>()))
        };
        // The oracle has already examined the replicas on the first ring.
        let is_complete = n == self.cluster.quorum().n()
            && key.debtors().next().is_none()
            && key.is_full()
            && key.is_held();
        key.is_lost() || self.rings[usize::from(is_complete)..].iter().any(can_miss_on)
    }
}
