//! Passes journal entries and observations to the oracle and the meters.

use ringside_sim::{Entry, EntryKind, Intervention, Observation, ObservationKind};
use ringside_store::{Event, Instant, RequestId};

use super::recovery::Recovery;
use super::store_adapter::Replicas;
use super::{FoundAnomaly, MetricsObserver, RareCounts, Sample};
use crate::faults::{Fault, Transition};
use crate::observers::Anomaly;

impl MetricsObserver {
    /// Processes an observation.
    pub(crate) fn record(&mut self, observation: Observation) {
        let at = observation.at;
        match observation.kind {
            ObservationKind::Copy { node, key, siblings } => {
                let version_set =
                    self.oracle_rules.stored_version_set(self.monitor.oracle(), &key, siblings);
                let was_stale = self.node_meter.recovery.as_ref().is_some_and(|recovery| {
                    recovery.stale_replicas(self.monitor.oracle(), &key).contains(&node)
                });
                self.feed_oracle(at, |oracle, at| oracle.holds(at, node, &key, &version_set));
                if let Some(recovery) = &mut self.node_meter.recovery {
                    let oracle = self.monitor.oracle();
                    recovery.on_change(oracle, observation.before, node, &key, was_stale);
                }
            }
            ObservationKind::Hinted { node, key, siblings } => {
                let version_set =
                    self.oracle_rules.stored_version_set(self.monitor.oracle(), &key, siblings);
                self.feed_oracle(at, |oracle, at| oracle.hinted(at, node, &key, &version_set));
            }
            ObservationKind::Named { request, key, dot } => {
                self.feed_oracle(at, |oracle, _| oracle.named(request, &key, dot));
                if self.oracle_rules.default_ttl.is_some() {
                    self.feed_oracle(at, |oracle, _| oracle.expires(request, &key));
                }
                if let Some(recovery) = &mut self.node_meter.recovery {
                    recovery.on_new_write(self.monitor.oracle(), &key);
                }
            }
            ObservationKind::Basis { request, siblings } => {
                let versions = self.oracle_rules.version_set(siblings);
                self.feed_oracle(at, |oracle, _| oracle.based_on(request, &versions));
            }
            ObservationKind::Told { client, key, writes } => {
                let client = client.0.into();
                self.feed_oracle(at, |oracle, _| {
                    oracle.told(client, &key, &|dot| writes.contains(dot));
                });
            }
            ObservationKind::Updating { request, key, update } => {
                self.true_values.attempt(request, key, update);
            }
            ObservationKind::Wiped(node) => {
                self.before_change = Some((at, self.before_change(at)));
                let lost_before = self.rare_events.total.lost_writes;
                self.feed_oracle(at, |oracle, at| oracle.wiped(at, node));
                self.wiped_writes += self.rare_events.total.lost_writes - lost_before;
            }
            ObservationKind::Hints { node, held, bytes, oldest, .. } => {
                let oldest = oldest.map(Instant::as_us);
                self.feed_oracle(at, |oracle, at| oracle.hints(at, node, held, bytes, oldest));
            }
            ObservationKind::Ring { ring, n } => {
                self.before_change = Some((at, self.before_change(at)));
                self.n = n;
                self.node_meter.has_ring_changed |= at > Instant::ZERO;
                self.follow(at, Transition::Ring(ring.nodes()));
                self.feed_oracle(at, |oracle, at| oracle.assigned(at, Replicas { ring, n }));
            }
            ObservationKind::ExchangeBegun(_)
            | ObservationKind::ExchangeSent(_)
            | ObservationKind::KeyDiffers(_)
            | ObservationKind::Detector(_) => {}
        }
    }

    /// Processes an entry of the journal.
    pub(crate) fn observe(&mut self, entry: &Entry) {
        let at = entry.at;
        if let Some(request) = self.node_meter.observe(entry) {
            self.request_watch.record(request);
            if let Some(samples) = &mut self.samples {
                samples.push((at, Sample::Request(request)));
            }
            self.slow_reads += u64::from(
                request.has_read_latency()
                    && !request.has_failed
                    && request.latency_us > self.read_time_us,
            );
        }
        match &entry.kind {
            EntryKind::Invoked { .. } | EntryKind::Returned { .. } => {
                let rules = self.oracle_rules;
                let mut late = Vec::new();
                self.feed_oracle(at, |oracle, _| {
                    rules.pass_operation(oracle, entry);
                    late.extend(oracle.drain_late_violations());
                });
                for violation in late {
                    let request = Some(RequestId(violation.request));
                    let anomalies = Anomaly::of_sessions(violation.went_back, violation.missed_own);
                    self.anomalies.extend(anomalies.map(|anomaly| FoundAnomaly {
                        at,
                        request,
                        anomaly,
                    }));
                }
                self.observe_updates(entry);
                self.true_values.observe(&entry.kind);
            }
            EntryKind::Node { event, .. } => self.observe_event(at, event),
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.oracle_rules.change_settings(settings);
                let keeps_siblings = !self.oracle_rules.has_one_version();
                self.feed_oracle(at, |oracle, _| oracle.reconfigured(keeps_siblings));
            }
            EntryKind::Intervention(_)
            | EntryKind::Sent { .. }
            | EntryKind::Delivered { .. }
            | EntryKind::Lost { .. }
            | EntryKind::Queued { .. } => {}
        }
        if let Some(transition) = Transition::of(entry) {
            self.follow(at, transition);
        }
    }

    fn observe_event(&mut self, at: Instant, event: &Event) {
        match event {
            Event::Coordinating { request, dot, .. } => {
                self.feed_oracle(at, |oracle, at| oracle.coordinated(at, *request, *dot));
            }
            Event::QuorumMet { request, have, .. } => {
                let n = self.n;
                self.feed_oracle(at, |oracle, at| oracle.committed(at, *request, *have, n));
            }
            Event::HintRefused { .. } => {
                self.rare_events
                    .record(at, RareCounts { refused_hints: 1, ..RareCounts::default() });
            }
            Event::Repaired { changed: true, .. } => {
                self.feed_oracle(at, |oracle, _| oracle.read_repaired());
            }
            Event::KeysCompared { differing, .. } => {
                self.feed_oracle(at, |oracle, _| oracle.differing(differing.len() as u32));
            }
            Event::Exchanged { changed: true, .. } => {
                self.feed_oracle(at, |oracle, _| oracle.fixed());
            }
            _ => {}
        }
    }

    /// Updates the faults, and pauses or restarts the measurements that depend on them.
    fn follow(&mut self, at: Instant, transition: Transition<'_>) {
        let has_held = transition.fault().is_some_and(|fault| self.faults.holds(fault));
        if has_held && transition.begun_fault().is_none() {
            self.node_meter.recovery = Some(Recovery::begin(at, self.monitor.oracle()));
        }
        self.faults.apply(transition);
        let abandoned = self.faults.abandoned_nodes();
        self.feed_oracle(at, |oracle, at| oracle.abandoned(at, abandoned));
        let down = self.faults.down_nodes();
        self.feed_oracle(at, |oracle, at| oracle.down(at, down));
        self.monitor.pause_curve(self.faults.list().into_iter().any(Fault::defeats_predictions));
        if transition.restarts_curve() {
            self.monitor.restart_curve();
        }
    }
}
