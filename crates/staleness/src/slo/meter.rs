//! Counts and measures the events for one target of an SLO.
//!
//! A target limits one *indicator*, such as the 95th percentile of staleness age. An *event* is a read or a write that
//! counts towards the indicator. Events come from *findings*, which an observer of the run reports. An acknowledged
//! write is *pending* until all its replicas have it, and has then *converged*.

use std::collections::BTreeMap;

use super::{Indicator, RequestEnd, SloTarget};
use crate::finding::Finding;
use crate::sli::{Bins, rank};
use crate::units::{SECOND_US, ms};

/// The number of alert rules for each target: one warns, and one pages the operator.
pub(super) const RULE_COUNT: usize = 2;

/// The number of events for an SLO target, and how many of them exceed each of its three limits.
///
/// `over_limit[0]` is for the target value, `over_limit[1]` for the warning limit, and `over_limit[2]` for the paging
/// limit. If the indicator is a rate, all three count the same bad events: the stale reads or the lost writes.
///
/// Alerts depend only on these exact counts. The histograms are used only to report the indicator's value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TargetCounts {
    pub(super) events: u64,
    pub(super) over_limit: [u64; 1 + RULE_COUNT],
}

impl TargetCounts {
    fn count_event(&mut self, is_bad: bool) {
        self.add(&Self { events: 1, over_limit: [is_bad.into(); 1 + RULE_COUNT] });
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.events += other.events;
        self.over_limit
            .iter_mut()
            .zip(other.over_limit)
            .for_each(|(count, other_count)| *count += other_count);
    }

    pub(super) fn subtract(&mut self, other: &Self) {
        self.events -= other.events;
        self.over_limit
            .iter_mut()
            .zip(other.over_limit)
            .for_each(|(count, other_count)| *count -= other_count);
    }
}

/// The writes that are acknowledged but have not converged, at the time `now_s`.
///
/// The time of each acknowledgement is known only to the whole second. Each write is given its minimum possible age, so
/// an alert never comes too early, but may come one second late.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingWrites<'a> {
    /// The number of pending writes by the second in which they were acknowledged.
    by_second: &'a BTreeMap<u64, u32>,
    total: u64,
    /// The time at which the ages of the writes are measured, in seconds.
    now_s: u64,
}

impl<'a> PendingWrites<'a> {
    pub(crate) const fn new(by_second: &'a BTreeMap<u64, u32>, total: u64) -> Self {
        Self { by_second, total, now_s: 0 }
    }

    /// Returns the same writes, with their ages measured at `now_s`.
    pub(super) const fn measured_at(self, now_s: u64) -> Self {
        Self { now_s, ..self }
    }

    pub(super) const fn total(&self) -> u64 {
        self.total
    }

    /// Counts the writes that are older than `limit_us`. The younger writes lie in only a few entries of `by_second`,
    /// so it is faster to count those writes and subtract them from the total.
    fn count_older_than(&self, limit_us: u64) -> u64 {
        let first_young_second = self.now_s.saturating_sub(limit_us.div_ceil(SECOND_US));
        let young_count: u64 =
            self.by_second.range(first_young_second..).map(|(_, count)| u64::from(*count)).sum();
        self.total.saturating_sub(young_count)
    }

    /// Lists each age in microseconds, with the number of writes of that age, oldest first.
    fn oldest_first(self) -> impl Iterator<Item = (u64, u64)> + 'a {
        self.by_second.iter().map(move |(second, count)| {
            let age_s = self.now_s.saturating_sub(*second + 1);
            // `age_s` counts from the end of the second in which the write was acknowledged. The acknowledgement came
            // before that end, so add one microsecond.
            (age_s * SECOND_US + 1, u64::from(*count))
        })
    }
}

/// The indicator and the limits of one SLO target.
#[derive(Clone, Copy, Debug)]
pub(super) struct TargetMeter {
    pub(super) indicator: Indicator,
    /// The target value, the warning limit and the paging limit, in the indicator's unit.
    limits: [f64; 1 + RULE_COUNT],
    /// The limits in whole microseconds, for indicators that measure time.
    limits_us: [u64; 1 + RULE_COUNT],
}

impl TargetMeter {
    pub(super) fn new(slo_target: &SloTarget) -> Self {
        let limits = [slo_target.target, slo_target.warning.above, slo_target.page.above];
        Self::with_limits(slo_target.indicator, limits)
    }

    pub(super) fn with_limits(indicator: Indicator, limits: [f64; 1 + RULE_COUNT]) -> Self {
        Self { indicator, limits, limits_us: limits.map(ms_to_whole_us) }
    }

    /// Adds a finding to `counts`, if the finding is relevant to this target's indicator.
    pub(super) fn count_finding(&self, finding: &Finding, counts: &mut TargetCounts) {
        let duration_us = match (self.indicator, finding) {
            (Indicator::StalenessAge { .. }, Finding::Read(read)) => read.age_us,
            (Indicator::Convergence { .. }, Finding::Converged { took_us }) => *took_us,
            (Indicator::StaleReadRate, Finding::Read(read)) => {
                return counts.count_event(read.is_stale());
            }
            (Indicator::LostWrites, Finding::Write(_)) => return counts.events += 1,
            (Indicator::LostWrites, Finding::Lost { .. }) => {
                return counts.over_limit.iter_mut().for_each(|count| *count += 1);
            }
            _ => return,
        };
        self.count_duration(duration_us, counts);
    }

    pub(super) fn count_request(&self, request: RequestEnd, counts: &mut TargetCounts) {
        match self.indicator {
            Indicator::FailedRequests => counts.count_event(request.has_failed),
            Indicator::ReadLatency { .. } if request.has_read_latency() => {
                self.count_duration(
                    if request.has_timed_out { u64::MAX } else { request.latency_us },
                    counts,
                );
            }
            _ => {}
        }
    }

    fn count_duration(&self, duration_us: u64, counts: &mut TargetCounts) {
        counts.events += 1;
        let counts_and_limits = counts.over_limit.iter_mut().zip(self.limits_us);
        counts_and_limits.for_each(|(count, limit_us)| *count += u64::from(duration_us > limit_us));
    }

    /// Whether the indicator also counts pending writes.
    pub(super) const fn includes_pending_writes(&self) -> bool {
        matches!(self.indicator, Indicator::Convergence { .. })
    }

    /// Returns the error budget: the share of events that may be bad.
    pub(super) fn error_budget(&self) -> f64 {
        self.indicator.quantile().map_or(self.limits[0], |quantile| 1.0 - quantile)
    }
}

/// Converts a limit from milliseconds to microseconds, rounding down.
fn ms_to_whole_us(limit_ms: f64) -> u64 {
    let us = (limit_ms * 1_000.0) as u64;
    // A rounding error may leave the product just below a whole number, so check whether `us + 1` is within the limit.
    if ms(us.saturating_add(1)) <= limit_ms { us.saturating_add(1) } else { us }
}

/// The measurements for one SLO target over a span of time that has just ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct SpanMeasurements<'a> {
    meter: &'a TargetMeter,
    counts: TargetCounts,
    histogram: &'a Bins,
    pending: Option<PendingWrites<'a>>,
}

impl<'a> SpanMeasurements<'a> {
    /// Combines a span's counts with its histograms of staleness ages and convergence times. If the indicator is the
    /// convergence time, each write that is still pending counts as an event, with its age so far.
    pub(super) fn new(
        meter: &'a TargetMeter,
        mut counts: TargetCounts,
        [ages, convergence]: [&'a Bins; 2],
        pending: PendingWrites<'a>,
    ) -> Self {
        let (histogram, pending) = if meter.includes_pending_writes() {
            (convergence, Some(pending))
        } else {
            (ages, None)
        };
        if let Some(pending) = pending {
            let over_limit = meter.limits_us.map(|limit_us| pending.count_older_than(limit_us));
            counts.add(&TargetCounts { events: pending.total, over_limit });
        }
        // A write that is lost during this span may have been acknowledged before the span began, so there can be more
        // losses than events. Raise `events`, so that the rate cannot exceed 1.
        counts.events = counts.events.max(counts.over_limit[0]);
        Self { meter, counts, histogram, pending }
    }

    pub(super) const fn counts(&self) -> TargetCounts {
        self.counts
    }

    /// Whether the indicator exceeds the limit of a rule: 0 for the warning rule, or 1 for the paging rule. Returns
    /// `false` if the span has no events.
    pub(super) fn exceeds_rule_limit(&self, rule_index: usize) -> bool {
        self.exceeds(1 + rule_index)
    }

    /// Whether the measured events, such as reads, exceed one limit of an SLO.
    fn exceeds(&self, limit_index: usize) -> bool {
        let TargetCounts { events, over_limit } = self.counts;
        if events == 0 {
            return false;
        }
        let bad = over_limit[limit_index];
        match self.meter.indicator.quantile() {
            // "95% are within 500 ms" is missed if too few events are good.
            Some(quantile) => events - bad < rank(quantile, events),
            // "At most 0.1% are stale" is missed if too many events are bad.
            None => bad as f64 / events as f64 > self.meter.limits[limit_index],
        }
    }

    /// Returns the indicator's value, or `None` if there are no events. It also returns `None` if all events are
    /// pending writes that are at most one second old, because their convergence time is still unknown.
    ///
    /// A quantile comes from a histogram, which rounds. The result is therefore clamped, so that it lies on the same
    /// side of each limit as `exceeds` reports from the exact counts.
    pub(super) fn value(&self) -> Option<f64> {
        let TargetCounts { events, over_limit } = self.counts;
        let young_pending_count =
            self.pending.map_or(0, |pending| pending.total - pending.count_older_than(SECOND_US));
        if events == young_pending_count {
            return None;
        }
        let Some(quantile) = self.meter.indicator.quantile() else {
            return Some(over_limit[0] as f64 / events as f64);
        };
        let pending = self.pending.into_iter().flat_map(PendingWrites::oldest_first);
        let value = ms(self.histogram.nth_longest_us(events - rank(quantile, events) + 1, pending));
        let limits = self.meter.limits.iter().enumerate();
        Some(limits.fold(value, |value, (limit_index, limit)| {
            if self.exceeds(limit_index) { value.max(*limit) } else { value.min(*limit) }
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_microseconds_stay_whole() {
        for us in (0..3_000).chain(999_000..1_001_000) {
            assert_eq!(ms_to_whole_us(ms(us)), us);
            assert_eq!(ms_to_whole_us(ms(us) + 0.000_5), us);
        }
    }
}
