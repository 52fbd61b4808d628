//! Traces of one node's suspicion of another over time: phi, or the silence that a timeout measures.

use ringside_store::{Detection, HeartbeatStats, Instant, NodeId};

use crate::lab::Lab;
use crate::observers::gossip::PhiRecorder;

/// One node's suspicion of another over time.
#[derive(Clone, Debug, PartialEq)]
pub struct PhiTrace {
    /// The node whose failure detector is traced.
    pub observer: NodeId,
    /// The monitored node.
    pub subject: NodeId,
    /// The detector and its threshold.
    pub detection: Detection,
    /// The present time of the run.
    pub now: Instant,
    /// The times at which the observer learned of a new heartbeat, each with the statistics from then on, or with
    /// `None` if the subject is not monitored from then on. Oldest first; the first entry is the start of the trace.
    pub beats: Vec<(Instant, Option<HeartbeatStats>)>,
}

impl PhiTrace {
    /// Returns the detector's value from `from` on, as the corners of a line: phi or, for a timeout, the
    /// silence in milliseconds.
    ///
    /// The value rises linearly and falls to zero with each new heartbeat. It is `None` while the subject is not
    /// monitored.
    pub fn corners(&self, from: Instant) -> Vec<(Instant, Option<f64>)> {
        let mut corners = Vec::new();
        let ends = self.beats.iter().skip(1).map(|(at, _)| *at).chain([self.now]);
        for ((began, statistics), end) in self.beats.iter().zip(ends) {
            if end < from {
                continue;
            }
            let value = |at: Instant| statistics.map(|statistics| self.value(&statistics, at));
            let began = (*began).max(from);
            corners.extend([(began, value(began)), (end, value(end))]);
        }
        corners
    }

    /// Returns the value from which the subject is suspected: phi or, for a timeout, milliseconds.
    pub const fn threshold(&self) -> f64 {
        match self.detection {
            Detection::PhiAccrual { threshold } => threshold,
            Detection::Timeout { after } => after.as_ms(),
        }
    }

    /// Returns the detector's current value, or `None` if the subject is not monitored.
    pub fn latest(&self) -> Option<f64> {
        let (_, statistics) = self.beats.last()?;
        statistics.map(|statistics| self.value(&statistics, self.now))
    }

    fn value(&self, statistics: &HeartbeatStats, at: Instant) -> f64 {
        match self.detection {
            Detection::PhiAccrual { .. } => statistics.phi(at),
            Detection::Timeout { .. } => at.since(statistics.last).as_ms(),
        }
    }
}

impl Lab {
    /// Starts to record one node's suspicion of another, or stops if `pair` is `None`.
    ///
    /// The pair is the observer and the monitored node. If that pair is already being recorded, the recording
    /// continues. The run itself does not change.
    pub fn watch_phi(&mut self, pair: Option<(NodeId, NodeId)>) {
        if self.watched_phi() == pair {
            return;
        }
        let cluster = &mut self.run.cluster;
        cluster.watch_detector(pair);
        self.observers.phi =
            pair.map(|pair| PhiRecorder::new(pair, cluster.now(), cluster.heartbeat_stats(pair)));
    }

    /// Returns the observer and the monitored node that are being recorded, or `None` if nothing is recorded.
    pub fn watched_phi(&self) -> Option<(NodeId, NodeId)> {
        self.observers.phi.as_ref().map(PhiRecorder::pair)
    }

    /// Adopts the record of another copy of this run at the same time, if the copy has recorded the same pair
    /// for longer.
    pub(crate) fn adopt_phi_trace(&mut self, other: Self) {
        let since = self.observers.phi.as_ref().and_then(PhiRecorder::since);
        let is_longer = |recorder: &PhiRecorder| {
            recorder.since() < since && self.watched_phi() == Some(recorder.pair())
        };
        if let Some(longer) = other.observers.phi.filter(is_longer) {
            self.observers.phi = Some(longer);
        }
    }
}

/// Returns the record up to now, or `None` if nothing is recorded.
pub fn phi_trace(lab: &Lab) -> Option<PhiTrace> {
    let recorder = lab.observers.phi.as_ref()?;
    let (observer, subject) = recorder.pair();
    let detection = lab.run.cluster.settings().gossip.detection;
    Some(PhiTrace { observer, subject, detection, now: lab.now(), beats: recorder.beats() })
}
