//! The observed facts that close hazards.

use ringside_sim::{ClientId, Cluster};
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Needed, NodeId, PreferenceList, Ring};

use super::rings::{are_ranges_moving, rings_in_use};
use super::{Cause, Hazard, Hazards, OpenHazard, Setup};
use crate::observers::metrics::{MetricsObserver, RingsideStore};

type Status<'a> = KeyStatus<'a, RingsideStore>;

/// The state of a run, and the setup under which it is examined.
pub(crate) struct Facts<'a> {
    cluster: &'a Cluster,
    metrics: &'a MetricsObserver,
    pub(super) setup: &'a Setup,
    rings: Vec<&'a Ring>,
}

impl<'a> Facts<'a> {
    pub(crate) fn new(cluster: &'a Cluster, keys: &'a MetricsObserver, setup: &'a Setup) -> Self {
        Self { cluster, metrics: keys, setup, rings: rings_in_use(cluster) }
    }

    pub(super) fn are_keys_moving(&self) -> bool {
        let mut members = self.rings[0].nodes().iter().filter_map(|id| self.cluster.node(*id));
        members.any(|view| view.disk.status().is_gone())
            || self.setup.quorum.n() > self.cluster.quorum().n()
            || self.rings.len() > 1
            || are_ranges_moving(self.cluster)
    }

    /// Returns the index of the first key that keeps a hazard open, or `None` if the hazard is over.
    pub(super) fn first_unsafe_key(&self, record: &Hazards, open: &OpenHazard) -> Option<usize> {
        // A move that begins only now has not touched the keys of an earlier hazard.
        let is_with_move = record.are_rings_changing || open.caused.entry >= record.reviewed.entry;
        let is_unfinished = (is_with_move && self.are_keys_moving())
            || record.requests.values().any(|began| *began <= open.caused.entry);
        let has_older_message = || {
            let mut older = self.cluster.in_flight().filter(|flight| flight.sent < open.caused.at);
            older.any(|flight| !ClientId::of(flight.request).is_background())
                || self.cluster.nodes().any(|view| view.paused)
        };
        let must_wait = match open.hazard {
            Hazard::FewReplicas(Cause::SmallerR) => false,
            Hazard::FewReplicas(_) | Hazard::BelowW | Hazard::Fallbacks => is_unfinished,
            _ => is_unfinished || has_older_message(),
        };
        if must_wait {
            return Some(0);
        }
        let mut keys = self.metrics.key_statuses().skip(open.safe_keys);
        keys.position(|key| !self.is_safe(&key, open.hazard)).map(|index| open.safe_keys + index)
    }

    fn is_safe(&self, key: &Status<'_>, hazard: Hazard) -> bool {
        let Setup { quorum, replicas, read_needs, wrong_clocks, .. } = self.setup;
        let held = || self.cluster.nodes().filter_map(|view| view.disk.get(key.key()));
        match hazard {
            Hazard::FewReplicas(_) => !self.can_miss(key, read_needs),
            Hazard::DisksLost(..) => key.is_settled() && !key.is_lost(),
            Hazard::BelowW | Hazard::Fallbacks => {
                !self.can_miss(key, &[Needed::Any(replicas.saturating_sub(quorum.w()) + 1)])
            }
            Hazard::UnstableReads(_) => key.is_settled(),
            Hazard::OtherOrder | Hazard::PartialContexts => {
                key.is_settled() && held().all(|versions| versions.len() <= 1)
            }
            Hazard::TombstoneDropped => key.is_settled() && !key.has_outlived_tombstone(),
            Hazard::Expiry => {
                let mut times = held().flat_map(|held| held.iter().filter_map(|one| one.expires));
                times.all(|at| {
                    wrong_clocks.is_empty() && at <= self.cluster.now() + self.cluster.time_of_day()
                })
            }
            // No fact undoes the others.
            _ => false,
        }
    }

    /// Counts the keys for which a read can miss an acknowledged write.
    pub(crate) fn under_replicated_keys(&self) -> u64 {
        let keys = self.metrics.key_statuses();
        keys.filter(|key| self.can_miss(key, &self.setup.read_needs)).count() as u64
    }

    /// Whether the replicas that lack an acknowledged write are enough for one of `reads`, on any ring in use.
    fn can_miss(&self, key: &Status<'_>, reads: &[Needed]) -> bool {
        let n = self.setup.quorum.n();
        let suffice = |nodes: &[NodeId]| reads.iter().any(|needed| needed.is_met_by(nodes));
        // After writes on both sides of a partition every replica lacks something, but not all lack the same write.
        let can_miss_on = |ring: &&Ring| {
            let replicas = ring.preference_list(key.key().position(), n);
            let mut writes = key.lacking_by_write(&replicas, self.cluster.now().as_us());
            writes.any(|lacking| suffice(&lacking.collect::<PreferenceList>()))
        };
        // The oracle has already examined the replicas on the first ring.
        let is_complete = n == self.cluster.quorum().n() && key.debtors().next().is_none();
        key.is_lost() || self.rings[usize::from(is_complete)..].iter().any(can_miss_on)
    }
}
