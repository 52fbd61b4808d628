//! Measurements under each (N, R, W) of a run.

use ringside_sorted::SortedMap;

use ringside_staleness::{Finding, Histogram, OperationKind};
use ringside_store::{Instant, Quorum};
use serde::Serialize;

/// The measurements while one (N, R, W) was in force: a row of the playbook. They begin again when anything else
/// changes on which they depend, so that all rows can be compared with each other and with predictions.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct QuorumFigures {
    /// N, R and W.
    pub quorum: Quorum,
    /// The total time for which it has been in force since the counts began, in milliseconds of virtual time.
    pub in_force_ms: f64,
    /// The number of reads that met their quorum.
    pub reads: u64,
    /// The number of these reads that were stale.
    pub stale: u64,
    /// The number of writes that met their quorum.
    pub writes: u64,
    /// The number of operations that did not succeed.
    pub failed: u64,
    /// The 99th percentile of the latency of reads in milliseconds, or `None` if there were none.
    pub read_p99_ms: Option<f64>,
    /// The 99th percentile of the latency of writes in milliseconds, or `None` if there were none.
    pub write_p99_ms: Option<f64>,
}

/// The counts under each (N, R, W).
#[derive(Clone, Debug)]
pub(crate) struct QuorumMeter {
    counted: SortedMap<(u16, u16, u16), Counted>,
    now: Quorum,
    /// The time from which the present (N, R, W) is in force, or at which the counts began again.
    since: Instant,
    /// The time at which the counts began.
    began: Instant,
    /// The number of stale reads of the whole run.
    stale: u64,
}

#[derive(Clone, Debug, Default)]
struct Counted {
    in_force_us: u64,
    stale: u64,
    failed: u64,
    reads_us: Histogram,
    writes_us: Histogram,
}

const fn quorum_key(quorum: Quorum) -> (u16, u16, u16) {
    (quorum.n(), quorum.r(), quorum.w())
}

impl QuorumMeter {
    /// Makes a meter with the (N, R, W) in force at time zero.
    pub(crate) fn new(quorum: Quorum) -> Self {
        let counted = SortedMap::from([(quorum_key(quorum), Counted::default())]);
        Self { counted, now: quorum, since: Instant::ZERO, began: Instant::ZERO, stale: 0 }
    }

    /// Begins all counts again, because something else has changed on which they depend.
    pub(crate) fn restart(&mut self, at: Instant) {
        self.counted = SortedMap::from([(quorum_key(self.now), Counted::default())]);
        (self.since, self.began) = (at, at);
    }

    /// Returns the time at which the counts began.
    pub(crate) const fn began(&self) -> Instant {
        self.began
    }

    /// Switches to another (N, R, W).
    pub(crate) fn change(&mut self, at: Instant, quorum: Quorum) {
        let counted = self.counted.entry(quorum_key(self.now)).or_default();
        counted.in_force_us += at.since(self.since).as_us();
        (self.now, self.since) = (quorum, at);
        self.counted.entry(quorum_key(quorum)).or_default();
    }

    /// Counts a finding under the (N, R, W) in force, if it is an operation that began under it. A read also needs a last
    /// write that was committed under it: what straddles a change shows neither choice.
    pub(crate) fn record(&mut self, at: Instant, finding: &Finding) {
        let since = self.since.as_us();
        let began = |latency_us: u64| at.as_us().saturating_sub(latency_us);
        let is_within = match finding {
            Finding::Read(read) => {
                self.stale += u64::from(read.is_stale());
                let last_write = read.since_commit_us.unwrap_or(0);
                began(read.latency_us).saturating_sub(last_write) >= since
            }
            Finding::Write(write) => began(write.latency_us) >= since,
            Finding::Failed(_) => true,
            _ => false,
        };
        if !is_within {
            return;
        }
        let counted = self.counted.entry(quorum_key(self.now)).or_default();
        match finding {
            Finding::Read(read) => {
                counted.stale += u64::from(read.is_stale());
                counted.reads_us.record(read.latency_us);
            }
            Finding::Write(write) => counted.writes_us.record(write.latency_us),
            Finding::Failed(OperationKind::Read | OperationKind::Write) => counted.failed += 1,
            _ => {}
        }
    }

    /// Returns the number of stale reads of the whole run.
    pub(crate) const fn stale(&self) -> u64 {
        self.stale
    }

    /// Lists the measurements since the counts began, in the order of N, R and W.
    pub(crate) fn figures(&self, now: Instant) -> Vec<QuorumFigures> {
        let p99 = |histogram: &Histogram| histogram.quantile(0.99).map(|us| us as f64 / 1e3);
        let row = |(sizes, counted): (&(u16, u16, u16), &Counted)| {
            let &(n, r, w) = sizes;
            let quorum = Quorum::new(n, r, w).ok()?;
            let running = if quorum == self.now { now.since(self.since).as_us() } else { 0 };
            Some(QuorumFigures {
                quorum,
                in_force_ms: (counted.in_force_us + running) as f64 / 1e3,
                reads: counted.reads_us.count(),
                stale: counted.stale,
                writes: counted.writes_us.count(),
                failed: counted.failed,
                read_p99_ms: p99(&counted.reads_us),
                write_p99_ms: p99(&counted.writes_us),
            })
        };
        self.counted.iter().filter_map(row).collect()
    }
}
