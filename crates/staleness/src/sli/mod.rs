//! Service level indicators: the metrics of a run.
//!
//! The *oracle* observes a run and reports *findings*, such as a stale read or a write that has reached all replicas.
//! It also provides *gauges*: current values, such as the number of hints. This module aggregates findings and gauges
//! into four results:
//!
//! - the totals of the run;
//! - a time series;
//! - the SLO's status, which one `SloWatch` per [`Timescale`] evaluates;
//! - a *curve* of the share of fresh reads against the time since the last write.
//!
//! Virtual time is divided into whole seconds. The findings of the current second are counted in a `Tally`. When the
//! second is over, it is *closed*, which passes its tally on:
//!
//! ```text
//!   finding --+--> totals and curve (updated immediately)
//!             |
//!             +--> Tally of the    --+--> time series (windows of 1, 2, 4... seconds)
//!                  current second    +--> SLO with its durations as specified
//!                                    +--> SLO with its durations divided by the compression factor
//! ```
//!
//! Memory is bounded, whatever the length of the run. The results depend only on the findings and their times. They do
//! not depend on when the caller asks for them, or on the steps in which the caller advances time.

mod bins;
mod curve;
mod latencies;
mod series;
mod tally;
mod totals;

use std::collections::BTreeMap;

pub(crate) use bins::{Bins, rank};
pub use latencies::{Latencies, LatencySeries};

use crate::finding::{Finding, Gauges};
use crate::report::{CurvePoint, Measured, Sessions, Window};
use crate::slo::{PendingWrites, Slo, SloStatus, SloWatch, TargetCounts, Timescale};
use crate::tallies::Tallies;
use crate::units::SECOND_US;
use curve::Curve;
use series::Series;
use tally::Tally;
use totals::Totals;

/// Aggregates the oracle's findings into the metrics of a run.
///
/// Call [`advance_to`](Self::advance_to) for a time before calling [`record`](Self::record) for the findings at that
/// time. The results depend only on the findings and their times.
///
/// ```
/// use std::collections::BTreeMap;
/// use ringside_staleness::slo::Slo;
/// use ringside_staleness::{Finding, Gauges, Meters, Read, Sessions};
///
/// let mut meters = Meters::new(Slo::default(), 60.0);
/// let stale = Read { age_us: 340_000, lag: 2, ..Read::default() };
/// let findings = [(100, Read::default()), (2_500_000, stale)];
/// for (at_us, read) in findings {
///     if meters.is_due(at_us) {
///         meters.advance_to(at_us, Gauges::default(), &BTreeMap::new());
///     }
///     meters.record(at_us, &Finding::Read(read));
/// }
///
/// let measured = meters.measured(2_500_000, Gauges::default(), Sessions::default(), 0);
/// assert_eq!(measured.staleness.stale_rate, Some(0.5));
/// assert_eq!(measured.staleness.age_ms.max, Some(340.0));
/// assert_eq!(meters.series(2_500_000, Gauges::default()).len(), 3);
/// ```
#[derive(Clone, Debug)]
pub struct Meters {
    slo: Slo,
    /// The current second of the run, counted from zero.
    current_second: u64,
    /// The counts of the current second.
    second_tally: Tally,
    /// The counts of the current second for each SLO target, in the order of `slo.objectives` (the list of targets).
    target_counts: Vec<TargetCounts>,
    totals: Totals,
    series: Series,
    /// Evaluates the SLO with the durations that it specifies.
    full_watch: SloWatch,
    /// Evaluates the SLO with shortened durations, so that a run of a minute can show the alerts of an hour.
    compressed_watch: SloWatch,
    curve: Curve,
    /// Whether the curve leaves out the reads that end now.
    pub(crate) is_curve_paused: bool,
}

impl Meters {
    /// Creates the meters for a run that begins at time zero. The SLO is evaluated twice: once as specified, and once
    /// with all its durations divided by `compression`, which is 1 or more.
    ///
    /// The SLO should have passed its [`check`](Slo::check). An invalid SLO does no harm, but its results are
    /// meaningless.
    pub fn new(slo: Slo, compression: f64) -> Self {
        Self {
            current_second: 0,
            second_tally: Tally::default(),
            target_counts: vec![TargetCounts::default(); slo.objectives.len()],
            totals: Totals::default(),
            series: Series::new(Tally::default()),
            full_watch: SloWatch::new(&slo, 1.0),
            compressed_watch: SloWatch::new(&slo, compression),
            curve: Curve::new(),
            is_curve_paused: false,
            slo,
        }
    }

    /// Counts a finding. Time must already have been [advanced](Self::advance_to) to `at_us`.
    pub fn record(&mut self, at_us: u64, finding: &Finding) {
        debug_assert_eq!(
            at_us / SECOND_US,
            self.current_second,
            "time must be advanced before a finding is recorded"
        );
        self.totals.record(finding);
        self.second_tally.record(finding);
        // `full_watch` and `compressed_watch` have the same targets, so the finding is counted once, and
        // `target_counts` serves both.
        self.full_watch.count_finding(finding, &mut self.target_counts);
        if let Finding::Read(read) = finding
            && let Some(since_commit_us) = read.since_commit_us
            && !self.is_curve_paused
        {
            self.curve.record(since_commit_us, !read.is_stale());
        }
    }

    /// Records the current values of two gauges: the size of the repair backlog (the pairs of key and replica that need
    /// a repair) and the number of hints. Call this after each event, so that the reported maxima include peaks within
    /// a second.
    pub fn update_peaks(&mut self, backlog: u64, hints: u64) {
        self.totals.update_peaks(backlog, hints);
    }

    /// Whether the current second has ended by `at_us`, so that [`advance_to`](Self::advance_to) must be called.
    pub const fn is_due(&self, at_us: u64) -> bool {
        at_us >= (self.current_second + 1) * SECOND_US
    }

    /// Closes every second that has ended by `at_us`.
    ///
    /// `gauges` must be the values from before the event at `at_us`, because they are used for all the seconds that are
    /// closed.
    ///
    /// `pending` counts the acknowledged writes that have not reached all their replicas. It maps each second of the
    /// run to the number of such writes that were acknowledged in that second. `gauges.pending` is the sum of these
    /// numbers.
    pub fn advance_to(&mut self, at_us: u64, gauges: Gauges, pending: &BTreeMap<u64, u32>) {
        if !self.is_due(at_us) {
            return;
        }
        let now_s = at_us / SECOND_US;
        // The number of whole seconds between `current_second` and `now_s`. They had no findings.
        let idle_s = now_s - self.current_second - 1;
        self.totals.close_second(&self.second_tally, idle_s, gauges);
        self.series.close(&self.second_tally, now_s, gauges);
        let pending = PendingWrites::new(pending, gauges.pending);
        for watch in [&mut self.full_watch, &mut self.compressed_watch] {
            watch.add(&self.target_counts, &self.second_tally.ages, &self.second_tally.convergence);
            watch.advance_to(now_s, pending);
        }
        self.second_tally.clear();
        self.target_counts.fill(TargetCounts::default());
        self.current_second = now_s;
    }

    /// Returns everything measured so far. Two values come from the oracle and are copied into the result: `sessions`
    /// has the violations of session guarantees, and `given_up` is the number of writes that the oracle stopped
    /// tracking.
    pub fn measured(
        &self,
        now_us: u64,
        gauges: Gauges,
        sessions: Sessions,
        given_up: u64,
    ) -> Measured {
        self.totals.measured(now_us, gauges, sessions, given_up)
    }

    /// Returns the counts and histograms of the whole run, in a form that can be summed over several runs.
    pub fn tallies(&self, gauges: Gauges, sessions: &Sessions, given_up: u64) -> Tallies {
        self.totals.tallies(gauges, sessions, given_up)
    }

    /// Lists the windows of the time series, oldest first. There are at most 600. They have equal length, except for
    /// the last window, which is still open.
    pub fn series(&self, now_us: u64, gauges: Gauges) -> Vec<Window> {
        self.series.windows(&self.second_tally, now_us, gauges)
    }

    /// Lists the closed seconds of the last minute, oldest first.
    pub fn recent_seconds(&self) -> Vec<Window> {
        self.series.recent_seconds()
    }

    /// Returns the status of the run against its SLO. The SLO is evaluated over a sliding period, and the status is
    /// updated each time that period has moved on by about a sixtieth of its length.
    pub fn slo_status(&self, timescale: Timescale) -> SloStatus {
        match timescale {
            Timescale::Full => self.full_watch.slo_status(&self.target_counts),
            Timescale::Compressed => self.compressed_watch.slo_status(&self.target_counts),
        }
    }

    /// Returns the number of times that an alert has begun or ended on a timescale. Callers can compare this counter
    /// with an earlier value to detect changes.
    pub const fn alert_changes(&self, timescale: Timescale) -> u64 {
        match timescale {
            Timescale::Full => self.full_watch.alert_change_count(),
            Timescale::Compressed => self.compressed_watch.alert_change_count(),
        }
    }

    /// Lists the points of the measured staleness curve. Points without reads are left out.
    pub fn curve(&self) -> Vec<CurvePoint> {
        self.curve.points()
    }

    /// Discards the curve's counts. Call this when a setting that affects staleness, such as R or W, has changed.
    pub fn restart_curve(&mut self) {
        self.curve = Curve::new();
    }

    /// Returns the SLO that is monitored.
    pub const fn slo(&self) -> &Slo {
        &self.slo
    }
}
