//! Chaos: random faults that begin and end by themselves.
//!
//! The cluster is also changed by *interventions*, which come from the simulator's caller: a crash that the user asks
//! for, for example. An intervention can change or undo a fault before chaos ends it.

use ringside_sorted::SortedMap;

use ringside_random::Seed;
use ringside_store::{Duration, NodeId};

use super::links::Link;
use super::{Cluster, QueuedEvent, purpose};
use crate::ClusterError;
use crate::chaos::{Fault, gap, mean_gap, plan_fault};
use crate::journal::Intervention;

/// The action that ends a fault. It reverts only the fault's own change.
#[derive(Clone, Debug, PartialEq)]
enum Undo {
    /// Restart the node that the fault crashed.
    Restart(NodeId),
    /// Resume the node that the fault paused.
    Resume(NodeId),
    /// Heal the links that the fault cut.
    Heal(Vec<Link>),
    /// The fault set the node's extra delay to `delay`. Restore `previous`, unless an intervention has changed the
    /// delay since.
    RestoreDelay { node: NodeId, previous: Duration, delay: Duration },
    /// Let messages flow again on the clogged link. The fields are the link's sender and receiver.
    Unclog(NodeId, NodeId),
    /// The fault set the loss rate to `burst_rate`. Restore `previous`, unless an intervention has changed the rate.
    RestoreLoss { previous: f64, burst_rate: f64 },
    /// Like `RestoreLoss`, for the duplication rate.
    RestoreDuplication { previous: f64, burst_rate: f64 },
    /// End the swizzle with this ID. A swizzle isolates nodes one after another, and reconnects them in another order.
    EndSwizzle(u64),
}

impl Undo {
    /// Whether this action ends a fault that slows the node `slowed`.
    fn ends_slowdown_of(&self, slowed: NodeId) -> bool {
        matches!(self, Self::RestoreDelay { node, .. } if *node == slowed)
    }
}

/// The intensity of chaos, and the active faults.
#[derive(Clone, Debug, Default)]
pub(super) struct Chaos {
    intensity: f64,
    /// The number of times that the intensity was set. Each scheduled fault carries this count, and is skipped if the
    /// count has changed since.
    epoch: u64,
    /// The ordinal of the next fault. Faults are numbered in the order in which they start.
    next_ordinal: u64,
    /// How to end each active fault, by the fault's ordinal.
    active_faults: SortedMap<u64, Undo>,
}

impl Cluster {
    /// Sets the intensity of chaos, from 0 to 1. A higher intensity causes more random faults, each of limited
    /// duration. Zero ends the active faults and starts no more. Chaos never wipes a disk, and never crashes or pauses
    /// the last working node.
    pub fn set_chaos(&mut self, intensity: f64) {
        self.chaos.intensity = intensity;
        self.chaos.epoch += 1;
        self.record_intervention(Intervention::Chaos(intensity));
        if intensity > 0.0 {
            self.schedule_fault();
        } else {
            while let Some((_, undo)) = self.chaos.active_faults.pop_first() {
                self.undo(undo);
            }
        }
    }

    /// The intensity of chaos, from 0 to 1.
    pub const fn chaos(&self) -> f64 {
        self.chaos.intensity
    }

    /// Returns the mean time between two random faults, or `None` if the intensity of chaos is zero.
    pub fn chaos_gap(&self) -> Option<Duration> {
        mean_gap(self.chaos.intensity)
    }

    /// The number of active random faults.
    pub fn chaos_faults(&self) -> usize {
        self.chaos.active_faults.len()
    }

    /// Starts the next fault, unless the intensity was set again after the fault was scheduled.
    pub(super) fn start_fault(&mut self, epoch: u64) {
        if epoch != self.chaos.epoch {
            return;
        }
        let ordinal = self.chaos.next_ordinal;
        self.chaos.next_ordinal += 1;
        self.schedule_fault();
        let nodes = self.ring().nodes().to_vec();
        let Some(planned) = plan_fault(self.chaos_seed(), ordinal, &nodes) else { return };
        // A fault that fails or has no effect, for example because its node is already down, needs no `Undo`.
        if let Ok(Some(undo)) = self.apply_fault(ordinal, planned.fault) {
            self.chaos.active_faults.insert(ordinal, undo);
            self.queue.push(self.now + planned.duration, QueuedEvent::FaultEnd(ordinal));
        }
    }

    /// Ends a fault, unless it has ended already.
    pub(super) fn end_fault(&mut self, ordinal: u64) {
        if let Some(undo) = self.chaos.active_faults.remove(&ordinal) {
            self.undo(undo);
        }
    }

    fn chaos_seed(&self) -> Seed {
        self.seed.child(purpose::CHAOS)
    }

    /// Queues the start of the next fault, after a random gap that depends on the intensity.
    fn schedule_fault(&mut self) {
        let at = self.now + gap(self.chaos_seed(), self.chaos.next_ordinal, self.chaos.intensity);
        self.queue.push(at, QueuedEvent::FaultStart { epoch: self.chaos.epoch });
    }

    /// Applies a fault by calling the same methods that interventions use. Returns the action that ends the fault, or
    /// `None` if the fault is skipped.
    fn apply_fault(&mut self, ordinal: u64, fault: Fault) -> Result<Option<Undo>, ClusterError> {
        let active_faults = &self.chaos.active_faults;
        let channels = &self.network.channels;
        let loss = channels.loss;
        let duplication = channels.duplication;
        Ok(Some(match fault {
            Fault::Crash(node) | Fault::Pause(node) if self.is_last_working_node(node) => {
                return Ok(None);
            }
            Fault::Crash(node) => {
                self.crash(node)?;
                Undo::Restart(node)
            }
            Fault::Pause(node) => {
                self.pause(node)?;
                Undo::Resume(node)
            }
            Fault::Cut(from, to) => Undo::Heal(self.cut_validated_links(&[(from, to)])),
            Fault::Isolate(node) => {
                let links = self.links_across(&[node])?;
                Undo::Heal(self.cut_validated_links(&links))
            }
            Fault::Partition(side) => {
                let links = self.links_across(&side)?;
                Undo::Heal(self.cut_validated_links(&links))
            }
            // Two slowdowns of one node must not overlap. The later slowdown would save the earlier slowdown's delay as
            // `previous`, and restore that delay when it ends, so the node would stay slow. Bursts of loss and of
            // duplication are skipped below for the same reason.
            Fault::Slow(node, _)
                if active_faults.values().any(|undo| undo.ends_slowdown_of(node)) =>
            {
                return Ok(None);
            }
            Fault::Slow(node, delay) => {
                let previous = self.host_mut(node)?.slow_by;
                self.slow(node, delay)?;
                Undo::RestoreDelay { node, previous, delay }
            }
            Fault::Clog(from, to) => {
                self.clog(from, to)?;
                Undo::Unclog(from, to)
            }
            Fault::Loss(_)
                if active_faults.values().any(|undo| matches!(undo, Undo::RestoreLoss { .. })) =>
            {
                return Ok(None);
            }
            Fault::Loss(burst_rate) => {
                self.set_loss(burst_rate);
                Undo::RestoreLoss { previous: loss, burst_rate }
            }
            Fault::Duplication(_)
                if active_faults
                    .values()
                    .any(|undo| matches!(undo, Undo::RestoreDuplication { .. })) =>
            {
                return Ok(None);
            }
            Fault::Duplication(burst_rate) => {
                self.set_duplication(burst_rate);
                Undo::RestoreDuplication { previous: duplication, burst_rate }
            }
            Fault::Swizzle(nodes, interval) => {
                let seed = self.chaos_seed().child(ordinal).child(purpose::SWIZZLE);
                Undo::EndSwizzle(self.begin_swizzle(&nodes, interval, seed)?)
            }
        }))
    }

    /// Ends a fault. Changes that interventions made in the meantime stay.
    fn undo(&mut self, undo: Undo) {
        // An error means that an intervention has already undone the fault.
        let _ = match undo {
            Undo::Restart(node) => self.restart(node),
            Undo::Resume(node) => self.resume(node),
            Undo::Heal(mut links) => {
                links.retain(|link| self.cuts().contains(link));
                if !links.is_empty() {
                    self.heal_validated_links(&links);
                }
                Ok(())
            }
            Undo::RestoreDelay { node, previous, delay } => match self.host_mut(node) {
                Ok(host) if host.slow_by == delay => self.slow(node, previous),
                _ => Ok(()),
            },
            Undo::Unclog(from, to) => self.unclog(from, to),
            Undo::RestoreLoss { previous, burst_rate } => {
                if self.network.channels.loss.to_bits() == burst_rate.to_bits() {
                    self.set_loss(previous);
                }
                Ok(())
            }
            Undo::RestoreDuplication { previous, burst_rate } => {
                if self.network.channels.duplication.to_bits() == burst_rate.to_bits() {
                    self.set_duplication(previous);
                }
                Ok(())
            }
            Undo::EndSwizzle(id) => {
                self.end_swizzle(id);
                Ok(())
            }
        };
    }

    /// Whether all nodes other than `node` are down or paused.
    fn is_last_working_node(&self, node: NodeId) -> bool {
        self.ids().all(|other| other == node || !self.hosts[other].is_responsive())
    }
}
