//! The evaluation of an SLO over a sliding window.
//!
//! Each target of the SLO limits one *indicator*, such as the share of stale reads. A target has two alert rules: rule
//! 0 warns, and rule 1 pages the operator. A rule is *broken* while its condition for an alert holds. The input
//! consists of *findings*, which an observer of the run reports for each read and write. The reads or writes that count
//! towards a target are its *events*. An acknowledged write is *pending* until all its replicas have it.
//!
//! A target's *meter* ([`TargetMeter`]) turns findings into counts. A *span* ([`SpanMeasurements`]) holds a target's
//! measurements over some period: either one part of the window, or the whole window.

use std::collections::VecDeque;
use std::sync::Arc;

use super::alerts::{Alerts, RuleReading};
use super::meter::{PendingWrites, RULE_COUNT, SpanMeasurements, TargetCounts, TargetMeter};
use super::{
    AlertEnd, Lasting, RequestEnd, Severity, Slo, SloStatus, SloTarget, TargetStatus, WindowParts,
};
use crate::finding::Finding;
use crate::sli::Bins;

/// Evaluates an SLO over a sliding window. The window is divided into up to 60 *parts*, and advances by one part at a
/// time. The *open* part collects new counts, and joins the window when it is *closed*.
///
/// ```text
///      |<------------- the window: 60 parts ------------->|
///   ...| 1 s | 1 s | 1 s |    ...     | 1 s | 1 s | 1 s   | open: 1 s |
///                                                         ^ evaluated when a part ends
/// ```
#[derive(Clone, Debug)]
pub(crate) struct SloWatch {
    /// The number of parts, the length of each, and the factor by which the SLO's durations are shortened.
    part_layout: WindowParts,
    /// The time at which the open part ends, in seconds.
    open_part_end_s: u64,
    open_part: PartMeasurements,
    /// The closed parts. They never change, so clones of the watch share them.
    closed_parts: VecDeque<Arc<PartMeasurements>>,
    /// The sum of the closed parts.
    window_totals: PartMeasurements,
    trackers: Vec<TargetTracker>,
    alerts: Alerts,
}

/// The measurements of one part of the window, or the sum of several parts.
#[derive(Clone, Debug, Default)]
struct PartMeasurements {
    /// The counts for each target of the SLO.
    counts: Vec<TargetCounts>,
    /// A histogram of the reads' staleness ages.
    /// A watch of requests keeps the latencies of reads here.
    ages: Bins,
    /// A histogram of the times that writes took to reach all their replicas.
    convergence: Bins,
}

impl PartMeasurements {
    fn new(target_count: usize) -> Self {
        Self { counts: vec![TargetCounts::default(); target_count], ..Self::default() }
    }

    fn add(&mut self, counts: &[TargetCounts], ages: &Bins, convergence: &Bins) {
        self.counts.iter_mut().zip(counts).for_each(|(sum, other_counts)| sum.add(other_counts));
        self.ages.add(ages);
        self.convergence.add(convergence);
    }

    /// Returns these measurements for a single SLO target, the one at `target_index`.
    fn span<'a>(
        &'a self,
        target_index: usize,
        meter: &'a TargetMeter,
        pending: PendingWrites<'a>,
    ) -> SpanMeasurements<'a> {
        SpanMeasurements::new(
            meter,
            self.counts[target_index],
            [&self.ages, &self.convergence],
            pending,
        )
    }

    fn subtract(&mut self, other: &Self) {
        self.counts
            .iter_mut()
            .zip(&other.counts)
            .for_each(|(sum, other_counts)| sum.subtract(other_counts));
        self.ages.subtract(&other.ages);
        self.convergence.subtract(&other.convergence);
    }
}

/// The state of one SLO target over the course of the run.
#[derive(Clone, Debug)]
struct TargetTracker {
    slo_target: SloTarget,
    meter: TargetMeter,
    /// For each part of the window, whether the indicator exceeded each rule's limit.
    above_by_part: VecDeque<[bool; RULE_COUNT]>,
    /// For each rule, the number of parts in the window in which the indicator exceeded the limit.
    total_parts_above: [u64; RULE_COUNT],
    /// For each rule, the number of consecutive parts, up to the latest, in which the indicator exceeded the limit.
    consecutive_parts_above: [u64; RULE_COUNT],
    /// The indicator over the whole window, as of the last evaluation.
    value: Option<f64>,
    /// The counts over the whole window as of the last evaluation, including pending writes if the indicator counts
    /// them.
    counts: TargetCounts,
    severity: Severity,
    /// The time at which `severity` last changed.
    since_ms: f64,
}

impl SloWatch {
    /// Creates a watch that begins at time zero. The SLO's window and the durations of its rules are divided by
    /// `compression`, so that a short run can exercise an SLO that is meant for hours.
    pub(crate) fn new(slo: &Slo, compression: f64) -> Self {
        Self::of_targets(&slo.objectives, slo.parts(compression))
    }

    pub(super) fn of_targets(targets: &[SloTarget], part_layout: WindowParts) -> Self {
        let target_count = targets.len();
        Self {
            part_layout,
            open_part_end_s: part_layout.part_s,
            open_part: PartMeasurements::new(target_count),
            closed_parts: VecDeque::new(),
            window_totals: PartMeasurements::new(target_count),
            trackers: targets.iter().map(TargetTracker::new).collect(),
            alerts: Alerts::default(),
        }
    }

    /// Adds a finding to `counts`, which has an entry for each target of the SLO. The watch itself does not change
    /// until the caller passes these counts to [`add`](Self::add).
    pub(crate) fn count_finding(&self, finding: &Finding, counts: &mut [TargetCounts]) {
        let trackers = self.trackers.iter().zip(counts);
        trackers.for_each(|(tracker, counts)| tracker.meter.count_finding(finding, counts));
    }

    /// Like [`Self::count_finding`], for the targets for requests.
    pub(super) fn count_request(&self, request: RequestEnd, counts: &mut [TargetCounts]) {
        let trackers = self.trackers.iter().zip(counts);
        trackers.for_each(|(tracker, counts)| tracker.meter.count_request(request, counts));
    }

    /// Adds the counts of one second of virtual time to the open part.
    pub(crate) fn add(&mut self, counts: &[TargetCounts], ages: &Bins, convergence: &Bins) {
        self.open_part.add(counts, ages, convergence);
    }

    /// Closes every part that has ended by `now_s`. There have been no findings since the last [`add`](Self::add), so
    /// all but the first of these parts are empty.
    pub(crate) fn advance_to(&mut self, now_s: u64, pending: PendingWrites<'_>) {
        while self.open_part_end_s <= now_s {
            self.close_part(pending);
            if self.open_part_end_s <= now_s && self.is_steady(pending.total()) {
                self.skip((now_s - self.open_part_end_s) / self.part_layout.part_s);
            }
        }
    }

    /// Closes the open part, slides the window, and evaluates each target's rules.
    fn close_part(&mut self, pending: PendingWrites<'_>) {
        let pending = pending.measured_at(self.open_part_end_s);
        let mut part =
            std::mem::replace(&mut self.open_part, PartMeasurements::new(self.trackers.len()));
        part.ages.shrink_to_fit();
        part.convergence.shrink_to_fit();
        self.window_totals.add(&part.counts, &part.ages, &part.convergence);
        self.closed_parts.push_back(Arc::new(part));
        if self.closed_parts.len() as u64 > self.part_layout.count
            && let Some(expired) = self.closed_parts.pop_front()
        {
            self.window_totals.subtract(&expired);
            // Subtracting from a histogram cannot update its maximum, so recompute the maximum from the remaining
            // parts if the expired one held it.
            let max_delay_us = |bins: fn(&PartMeasurements) -> &Bins| {
                self.closed_parts.iter().map(|part| bins(part).max_us()).max().unwrap_or(0)
            };
            if expired.ages.max_us() >= self.window_totals.ages.max_us().max(1) {
                self.window_totals.ages.set_max(max_delay_us(|part| &part.ages));
            }
            if expired.convergence.max_us() >= self.window_totals.convergence.max_us().max(1) {
                self.window_totals.convergence.set_max(max_delay_us(|part| &part.convergence));
            }
        }
        let Some(latest_part) = self.closed_parts.back() else { return };
        let at_ms = self.open_part_end_s as f64 * 1_000.0;
        for (target_index, tracker) in self.trackers.iter_mut().enumerate() {
            let meter = tracker.meter;
            let latest_span = latest_part.span(target_index, &meter, pending);
            let window_span = self.window_totals.span(target_index, &meter, pending);
            tracker.evaluate(
                target_index,
                at_ms,
                self.part_layout,
                latest_span,
                window_span,
                &mut self.alerts,
            );
        }
        self.open_part_end_s += self.part_layout.part_s;
    }

    /// Whether closing further empty parts would leave every alert as it is, so that these parts can be skipped. This
    /// requires a full window of empty parts. In addition, each target must be *quiet*, with no events and no part
    /// above a limit, or *stuck*, with pending writes that keep all its rules broken.
    fn is_steady(&self, pending_count: u64) -> bool {
        let part_count = self.part_layout.count;
        let is_full = self.closed_parts.len() as u64 == part_count;
        is_full
            && self.trackers.iter().zip(&self.window_totals.counts).all(|(tracker, totals)| {
                let is_quiet =
                    tracker.total_parts_above == [0; RULE_COUNT] && tracker.counts.events == 0;
                // All pending writes exceed every limit, and have done so for long enough to break any rule.
                // `over_limit` has one count for the target value, followed by one for each rule's limit.
                let is_stuck = tracker.counts.over_limit == [pending_count; 1 + RULE_COUNT]
                    && tracker.consecutive_parts_above.iter().all(|streak| *streak > part_count);
                *totals == TargetCounts::default()
                    && (is_quiet || (tracker.meter.includes_pending_writes() && is_stuck))
            })
    }

    /// Skips `part_count` empty parts without evaluating them. Call this only if `is_steady` is true.
    fn skip(&mut self, part_count: u64) {
        self.open_part_end_s += part_count * self.part_layout.part_s;
        for tracker in &mut self.trackers {
            let streaks = tracker.consecutive_parts_above.iter_mut().filter(|streak| **streak > 0);
            streaks.for_each(|streak| *streak += part_count);
        }
    }

    /// Returns the number of times that an alert has begun or ended.
    pub(crate) const fn alert_change_count(&self) -> u64 {
        self.alerts.changes()
    }

    /// Returns the status of the run as of the latest closed part. `current_second` has the counts that the caller has
    /// not passed to `add` yet.
    pub(crate) fn slo_status(&self, current_second: &[TargetCounts]) -> SloStatus {
        let open_events_by_target = self
            .open_part
            .counts
            .iter()
            .zip(current_second)
            .map(|(open_counts, current_counts)| open_counts.events + current_counts.events);
        SloStatus {
            window_ms: self.part_layout.ms(self.part_layout.count),
            compression: self.part_layout.compression,
            objectives: self
                .trackers
                .iter()
                .zip(open_events_by_target)
                .map(|(tracker, open_event_count)| tracker.status(open_event_count))
                .collect(),
            alerts: self.alerts.list(),
        }
    }
}

impl TargetTracker {
    fn new(slo_target: &SloTarget) -> Self {
        Self {
            slo_target: slo_target.clone(),
            meter: TargetMeter::new(slo_target),
            above_by_part: VecDeque::new(),
            total_parts_above: [0; RULE_COUNT],
            consecutive_parts_above: [0; RULE_COUNT],
            value: None,
            counts: TargetCounts::default(),
            severity: Severity::Fine,
            since_ms: 0.0,
        }
    }

    /// Evaluates the target's rules against the latest part, which ended at `at_ms`, and the whole window. Begins,
    /// continues or ends its alerts accordingly.
    fn evaluate(
        &mut self,
        target_index: usize,
        at_ms: f64,
        part_layout: WindowParts,
        latest_span: SpanMeasurements<'_>,
        window_span: SpanMeasurements<'_>,
        alerts: &mut Alerts,
    ) {
        self.record_part(
            [latest_span.exceeds_rule_limit(0), latest_span.exceeds_rule_limit(1)],
            part_layout.count,
        );
        self.value = window_span.value();
        self.counts = window_span.counts();
        // With very few events, a single bad event would raise an alert. So an `AtOnce` rule on the share of stale
        // reads waits for a minimum number of reads.
        let has_enough_events = self.counts.events >= self.meter.indicator.events_min();
        let mut worst_severity = Severity::Fine;
        let rules =
            [(self.slo_target.warning, Severity::Warning), (self.slo_target.page, Severity::Page)];
        for (rule_index, (rule, severity)) in rules.into_iter().enumerate() {
            // `Within` requires a total time above the limit, and `Running` a continuous time. `are_enough` returns
            // whether the given number of parts covers that time.
            let is_broken = match rule.lasting {
                Lasting::AtOnce => has_enough_events && window_span.exceeds_rule_limit(rule_index),
                Lasting::Within { .. } => {
                    part_layout.are_enough(self.total_parts_above[rule_index], rule.lasting)
                }
                Lasting::Running { .. } => {
                    part_layout.are_enough(self.consecutive_parts_above[rule_index], rule.lasting)
                }
            };
            if is_broken {
                worst_severity = severity;
            } else if !alerts.is_active(target_index, severity) {
                continue;
            }
            let span = if rule.lasting == Lasting::AtOnce { window_span } else { latest_span };
            let reading = RuleReading {
                target_index,
                severity,
                limit: rule.above,
                at_ms,
                value: span.value(),
                is_above: span.exceeds_rule_limit(rule_index),
            };
            if is_broken {
                alerts.begin_or_continue(reading);
            } else {
                let end = AlertEnd {
                    indicator: self.meter.indicator,
                    rule,
                    value: reading.value,
                    has_events: span.counts().events > 0,
                    above_ms: part_layout.ms(self.total_parts_above[rule_index]),
                    compression: part_layout.compression,
                };
                alerts.end(reading, end);
            }
        }
        if worst_severity != self.severity {
            (self.severity, self.since_ms) = (worst_severity, at_ms);
        }
    }

    /// Records whether the latest part was above each rule's limit, and forgets the part that has left the window.
    fn record_part(&mut self, above: [bool; RULE_COUNT], window_part_count: u64) {
        self.above_by_part.push_back(above);
        let expired = if self.above_by_part.len() as u64 > window_part_count {
            self.above_by_part.pop_front()
        } else {
            None
        };
        for (rule_index, is_above) in above.into_iter().enumerate() {
            self.total_parts_above[rule_index] += u64::from(is_above);
            self.total_parts_above[rule_index] -=
                u64::from(expired.is_some_and(|expired| expired[rule_index]));
            self.consecutive_parts_above[rule_index] =
                if is_above { self.consecutive_parts_above[rule_index] + 1 } else { 0 };
        }
    }

    /// Returns the target's status. `open_event_count` is the number of events that are not in a closed part yet.
    fn status(&self, open_event_count: u64) -> TargetStatus {
        // An event is bad if it exceeds the target value, whose count comes first in `over_limit`.
        let TargetCounts { events, over_limit: [bad, ..] } = self.counts;
        let allowed_bad = self.meter.error_budget() * events as f64;
        TargetStatus {
            objective: self.slo_target.clone(),
            value: self.value,
            state: self.severity,
            since_ms: self.since_ms,
            budget_left: (events > 0).then(|| 1.0 - bad as f64 / allowed_bad),
            events,
            bad,
            unjudged: open_event_count,
        }
    }
}
