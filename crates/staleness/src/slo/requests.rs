//! The two SLOs for requests: they succeed, and reads are quick.

use std::collections::BTreeMap;

use super::RunbookEntry::{Load, Network, NodesDown, Partitions, RepairThrottle, StuckReplica};
use super::{
    AlertRule, Indicator, Lasting, PendingWrites, Slo, SloStatus, SloTarget, SloWatch,
    TargetCounts, Timescale,
};
use crate::OperationKind;
use crate::sli::Bins;
use crate::units::SECOND_US;

/// The share of the error budget for failures above which a warning is raised.
const FAILURE_WARNING: f64 = 0.5;
/// The share of the limit for reads above which a warning is raised.
const LATENCY_WARNING: f64 = 0.8;

/// The targets for requests.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RequestSlo {
    /// The share of requests that must succeed, between 0 and 1.
    pub success: f64,
    /// The share of reads that must be quick, between 0 and 1.
    pub quick_reads: f64,
    /// The longest time of a quick read, in milliseconds.
    pub read_time_ms: f64,
}

impl RequestSlo {
    /// Returns the share of the requests that may fail.
    pub fn allowed_failures(&self) -> f64 {
        // In floating point, 1 - 0.999 is slightly more than 0.001.
        (1e12 - self.success * 1e12) / 1e12
    }
}

/// The end of a request, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestEnd {
    /// Whether it was a read or a write.
    pub kind: OperationKind,
    /// The time for which the client has waited.
    pub latency_us: u64,
    /// Whether it has failed, for any reason.
    pub has_failed: bool,
    /// Whether its coordinator or its client has given up waiting.
    pub has_timed_out: bool,
}

/// The observer of a [`RequestSlo`], on both timescales.
#[derive(Clone, Debug)]
pub struct RequestWatch {
    current_second: u64,
    /// The counts of the current second.
    counts: [TargetCounts; 2],
    /// The latencies of the reads of the current second.
    latencies: Bins,
    full: SloWatch,
    compressed: SloWatch,
}

impl RequestWatch {
    /// Begins to watch `targets` at time zero, over the window of `slo`.
    pub fn new(targets: RequestSlo, slo: &Slo, compression: f64) -> Self {
        let target = |indicator, limit: f64, warning_share: f64, look_at: [_; 4]| SloTarget {
            indicator,
            target: limit,
            warning: AlertRule { above: warning_share * limit, lasting: Lasting::AtOnce },
            page: AlertRule { above: limit, lasting: Lasting::AtOnce },
            look_at: look_at.into(),
        };
        let latency = Indicator::ReadLatency { quantile: targets.quick_reads };
        let targets = vec![
            target(
                Indicator::FailedRequests,
                targets.allowed_failures(),
                FAILURE_WARNING,
                [NodesDown, Partitions, StuckReplica, Load],
            ),
            target(
                latency,
                targets.read_time_ms,
                LATENCY_WARNING,
                [StuckReplica, Load, Network, RepairThrottle],
            ),
        ];
        Self {
            current_second: 0,
            counts: Default::default(),
            latencies: Bins::default(),
            full: SloWatch::of_targets(&targets, slo.parts(1.0)),
            compressed: SloWatch::of_targets(&targets, slo.parts(compression)),
        }
    }

    /// Records a request that has ended in the current second. Call [`Self::advance_to`] first.
    pub fn record(&mut self, request: RequestEnd) {
        self.full.count_request(request, &mut self.counts);
        if request.has_read_latency() {
            self.latencies.record(request.latency_us);
        }
    }

    /// Evaluates the seconds that have ended by a time.
    pub fn advance_to(&mut self, at_us: u64) {
        let now_s = at_us / SECOND_US;
        if now_s <= self.current_second {
            return;
        }
        let no_writes = BTreeMap::new();
        for watch in [&mut self.full, &mut self.compressed] {
            watch.add(&self.counts, &self.latencies, &Bins::default());
            watch.advance_to(now_s, PendingWrites::new(&no_writes, 0));
        }
        self.counts = Default::default();
        self.latencies.clear();
        self.current_second = now_s;
    }

    /// Returns the status of the two targets.
    pub fn status(&self, timescale: Timescale) -> SloStatus {
        match timescale {
            Timescale::Full => self.full.slo_status(&self.counts),
            Timescale::Compressed => self.compressed.slo_status(&self.counts),
        }
    }
}

impl RequestEnd {
    /// Whether it counts towards [`Indicator::ReadLatency`]. A read that was refused at once says nothing about speed.
    pub fn has_read_latency(self) -> bool {
        self.kind == OperationKind::Read && (!self.has_failed || self.has_timed_out)
    }
}
