//! Counts the bad events of one SLO over any set of requests, without a window or alerts.

use super::meter::{TargetCounts, TargetMeter};
use super::{Indicator, RequestEnd};
use crate::Finding;

/// The events that count towards one SLO, and how many of them were bad.
#[derive(Clone, Copy, Debug)]
pub struct SloCounter {
    meter: TargetMeter,
    counts: TargetCounts,
}

impl SloCounter {
    /// Begins to count for an indicator with its limit: a share of bad cases, or milliseconds.
    pub fn new(indicator: Indicator, limit: f64) -> Self {
        let meter = TargetMeter::with_limits(indicator, [limit; _]);
        Self { meter, counts: TargetCounts::default() }
    }

    /// Counts a finding, if it concerns the indicator.
    pub fn count_finding(&mut self, finding: &Finding) {
        self.meter.count_finding(finding, &mut self.counts);
    }

    /// Counts a request, if it concerns the indicator.
    pub fn count_request(&mut self, request: RequestEnd) {
        self.meter.count_request(request, &mut self.counts);
    }

    /// Returns the number of events.
    pub fn events(&self) -> u64 {
        // A lost write may have been acknowledged before the counting began.
        self.counts.events.max(self.bad())
    }

    /// Returns the number of events that were stale, lost, failed or above the limit.
    pub const fn bad(&self) -> u64 {
        self.counts.over_limit[0]
    }

    /// Returns the share of the events that may be bad.
    pub fn error_budget(&self) -> f64 {
        self.meter.error_budget()
    }
}
