//! The SLOs for requests, in the form of scenario files.

use ringside_staleness::slo;
use ringside_store::Duration;
use serde::{Deserialize, Serialize};

use super::Scenario;
use super::bounds::{CheckResult, check_positive, check_range};
use crate::format::duration;

/// How many requests must succeed, and how quick reads must be.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct RequestSlo {
    /// The share of requests that must succeed.
    pub success: f64,
    /// The share of reads that must take at most `read_time`.
    pub quick_reads: f64,
    /// The longest time of a quick read, or `None` for half the request timeout.
    pub read_time: Option<Duration>,
}

impl Default for RequestSlo {
    fn default() -> Self {
        Self { success: 0.999, quick_reads: 0.99, read_time: None }
    }
}

impl RequestSlo {
    pub(super) fn is_default(&self) -> bool {
        *self == Self::default()
    }

    pub(super) fn check(&self) -> CheckResult {
        // A share of 1 would leave no error budget.
        check_range("success", self.success, 0.01..=0.999_999)?;
        check_range("quick_reads", self.quick_reads, 0.01..=0.999_999)?;
        self.read_time.map_or(Ok(()), |time| check_positive("read_time", time))
    }

    pub(crate) fn targets(&self, request_timeout: Duration) -> slo::RequestSlo {
        slo::RequestSlo {
            success: self.success,
            quick_reads: self.quick_reads,
            read_time_ms: self.read_time.map_or(request_timeout.as_ms() / 2.0, Duration::as_ms),
        }
    }
}

impl Scenario {
    /// Lists each SLO with its limit, in the order of [`Lab::slos`](crate::Lab::slos).
    pub fn slo_limits(&self) -> Vec<(slo::Indicator, f64)> {
        let requests = self.request_slo.targets(self.cluster.request_timeout);
        let of_staleness = self.slo.objectives.iter().map(|slo| (slo.indicator, slo.target));
        of_staleness
            .chain([
                (slo::Indicator::FailedRequests, 1.0 - requests.success),
                (
                    slo::Indicator::ReadLatency { quantile: requests.quick_reads },
                    requests.read_time_ms,
                ),
            ])
            .collect()
    }

    /// Sets the limit of the SLO that has this index in [`Lab::slos`](crate::Lab::slos): a share of bad cases, or
    /// milliseconds. The limits of its alerts move in proportion.
    pub fn set_slo_limit(&mut self, index: usize, limit: f64) {
        if let Some(slo) = self.slo.objectives.get_mut(index) {
            for rule in [&mut slo.warning, &mut slo.page] {
                rule.above = rule.above / slo.target * limit;
            }
            slo.target = limit;
        } else if index == self.slo.objectives.len() {
            self.request_slo.success = 1.0 - limit;
        } else {
            self.request_slo.read_time = Some(duration(limit));
        }
    }
}
