//! How long clients have waited over a whole run, also for a timeout.

use super::series::Series;
use super::tally::Tally;
use crate::finding::{Gauges, OperationKind};
use crate::report::Window;
use crate::slo::RequestEnd;
use crate::units::{SECOND_US, ms};

/// The latencies of requests, in the same windows as [`Meters::series`](super::Meters::series). That series has only
/// the requests that succeeded. Of each [`Window`], only the times, `read_ms` and `write_ms` apply here.
#[derive(Clone, Debug)]
pub struct LatencySeries {
    series: Series,
    current_second: u64,
    second: Tally,
}

/// The latencies of any set of requests, with timeouts counted.
#[derive(Clone, Debug, Default)]
pub struct Latencies(Tally);

impl Default for LatencySeries {
    fn default() -> Self {
        Self { series: Series::new(Tally::default()), current_second: 0, second: Tally::default() }
    }
}

impl LatencySeries {
    /// Records a request that has ended at a time. Times never go back.
    pub fn record(&mut self, at_us: u64, request: RequestEnd) {
        self.advance_to(at_us);
        self.second.record_wait(request);
    }

    /// Lists the windows up to now, oldest first. The last one is not over.
    pub fn into_windows(mut self, now_us: u64) -> Vec<Window> {
        self.advance_to(now_us);
        self.series.windows(&self.second, now_us, Gauges::default())
    }

    /// Lists the closed seconds of the last minute, oldest first.
    pub fn into_recent_seconds(mut self, now_us: u64) -> Vec<Window> {
        self.advance_to(now_us);
        self.series.recent_seconds()
    }

    fn advance_to(&mut self, at_us: u64) {
        if at_us / SECOND_US > self.current_second {
            self.current_second = at_us / SECOND_US;
            self.series.close(&self.second, self.current_second, Gauges::default());
            self.second.clear();
        }
    }
}

impl Latencies {
    /// Records a request.
    pub fn record(&mut self, request: RequestEnd) {
        self.0.record_wait(request);
    }

    /// Returns a quantile of the reads or of the writes, or `None` if there were none.
    pub fn quantile_ms(&self, kind: OperationKind, quantile: f64) -> Option<f64> {
        let bins = match kind {
            OperationKind::Read => &self.0.read_latency,
            OperationKind::Write => &self.0.write_latency,
        };
        bins.quantile_us(quantile).map(ms)
    }
}
