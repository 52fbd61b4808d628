//! The two charts of the last minute, "Over time" and "SLOs", and their captions.
//!
//! A chart is a stack of *strips*, each of which plots one quantity with a point for each second. A `Window` holds the
//! measurements of one second. A *mark* is a label on the time axis for a change to the cluster.
//!
//! An *SLO* (service level objective, `objective` in field names) consists of an *indicator*, which is a measured
//! quantity, and a *target*, which is the limit for that quantity. A `TargetStatus` is the status of one SLO.

use ringside_lab::axis::{Scale, Unit};
use ringside_lab::format::{indicator_name, indicator_value};
use ringside_lab::ring::Caption;
use ringside_lab::slo::{
    AlertRule, Indicator, Lasting, Severity, SloStatus, Standing, TargetStatus,
};
use ringside_lab::staleness::changes_since;
use ringside_lab::staleness::partitions_since;
use ringside_lab::staleness::{ClusterChange, Window};
use ringside_lab::{Instant, Lab, Levels, Quorum};
use ringside_language::text;

use crate::drawing::strips::{
    Mark, Strip, Strips, TimeSpan, first_shown_instant, ms, share_axis, time_axis, value_axis,
};
use crate::format;
use crate::state::mechanism::Mechanism;

/// The caption summarises up to this many of the latest seconds. A shorter period would make the caption flicker when
/// stale reads are rare.
const CAPTION_SECONDS: usize = 5;

/// The caption ignores each one-second `Window` that begins within this many milliseconds after a change to the
/// cluster, because requests from before the change may still be ending.
const SETTLING_MS: f64 = 250.0;

/// Two changes of N, R or W share one mark if they are less than this many milliseconds apart.
const SHARED_MARK_MS: f64 = 4_000.0;

/// The maximum number of SLOs that get a strip in the chart.
const MAX_SLO_STRIPS: usize = 4;

/// The counts of the latest seconds since the last change to the cluster. The caption of "Over time" and the figures
/// for stale reads and failed requests all come from these counts, so they cannot disagree.
#[derive(Clone, Copy, Default)]
struct RecentRequests {
    period_ms: f64,
    reads: u64,
    stale_reads: u64,
    /// All requests that have ended, including the failed requests.
    requests: u64,
    failed: u64,
}

impl RecentRequests {
    fn new(lab: &Lab, chart: &Strips, seconds: &[Window]) -> Self {
        let is_partitioned = !lab.cluster().cuts().is_empty();
        let last_mark_ms = chart.marks.last().map(|mark| mark.at_ms);
        let partition_edge_ms = (chart.partitions.last())
            .map(|span| if is_partitioned { span.from_ms } else { span.to_ms });
        let last_change_ms = last_mark_ms.into_iter().chain(partition_edge_ms).fold(0.0, f64::max);
        let latest = seconds.iter().rev().take(CAPTION_SECONDS);
        let mut recent = Self::default();
        for second in latest.filter(|second| second.from_ms >= last_change_ms + SETTLING_MS) {
            recent.period_ms += second.to_ms - second.from_ms;
            recent.reads += second.reads;
            recent.stale_reads += second.stale;
            recent.requests += second.reads + second.writes + second.failed;
            recent.failed += second.failed;
        }
        recent
    }
}

/// Builds the chart "Over time", and its caption. Its latency is that of reads, unless it `shows_writes`.
pub(super) fn over_time_chart(
    lab: &Lab,
    slo_status: &SloStatus,
    shows_writes: bool,
) -> (Strips, Caption) {
    let seconds = lab.recent_seconds();
    let chart = build_chart(lab, Vec::new());
    let recent = RecentRequests::new(lab, &chart, &seconds);
    let share_strip = |name: &str, value: fn(&Window) -> Option<f64>, figure: Option<f64>| {
        let axis = share_axis(name);
        // The last argument of `Strip::new` says whether any value above zero is bad, and so is drawn in red.
        let strip = Strip::new(axis, per_second_values(&seconds, value), true);
        strip.with_figure(figure, recent.period_ms)
    };
    let mut stale_reads =
        share_strip(text!("Stale reads"), stale_share, share(recent.stale_reads, recent.reads));
    let slos = slo_status.objectives.iter().map(|status| &status.objective);
    stale_reads.threshold =
        slos.filter(|slo| slo.indicator == Indicator::StaleReadRate).map(|slo| slo.target).next();
    let failed =
        share_strip(text!("Failed requests"), failed_share, share(recent.failed, recent.requests));

    let timeout_ms = lab.scenario().cluster.request_timeout.as_ms();
    // This scale is nearly linear up to the given value, and logarithmic above it.
    let scale = Scale::LinearThenLog(timeout_ms / 50.0);
    let name =
        if shows_writes { text!("Write latency, median") } else { text!("Read latency, p99") };
    // `read_ms` and `write_ms` hold the median, p99 and p99.9.
    let latencies = per_second_values(&seconds, |second| {
        if shows_writes { second.write_ms[0] } else { second.read_ms[1] }
    });
    let latency = Strip::new(value_axis(name, Unit::Ms, scale, timeout_ms), latencies, false);

    // After writes on both sides of a partition, all N replicas of a key can lack a write.
    let max_stale_replicas = f64::from(lab.cluster().quorum().n()) * lab.workload().keys as f64;
    let scale = Scale::LinearThenLog(max_stale_replicas.min(100.0));
    let axis = value_axis(text!("Stale replicas"), Unit::Count, scale, max_stale_replicas);
    // `debt` is the repair backlog: the number of pairs of a key and a replica that is stale for that key.
    let stale_replicas =
        Strip::new(axis, per_second_values(&seconds, |second| Some(second.debt as f64)), false);
    let strips = vec![stale_reads, failed, latency, stale_replicas];
    (Strips { strips, ..chart }, over_time_caption(lab, recent))
}

/// Builds the chart "SLOs", with one strip for each SLO. The line shows the indicator second by second. The large
/// figure beside it is the indicator over the SLO's whole evaluation period.
pub(super) fn slos_chart(lab: &Lab, slo_status: &SloStatus) -> Strips {
    let seconds = lab.recent_seconds();
    let now_ms = ms(lab.now());
    let strips = slo_status.objectives.iter().enumerate().filter_map(|(index, status)| {
        let alerts = slo_status.alerts.iter().filter(|alert| alert.objective == index);
        let alert_spans = alerts.map(|alert| TimeSpan {
            from_ms: alert.since_ms,
            to_ms: alert.until_ms.unwrap_or(now_ms),
        });
        let strip = slo_strip(status, &seconds)?;
        Some(Strip { alerts: alert_spans.collect(), period_ms: slo_status.window_ms, ..strip })
    });
    build_chart(lab, strips.take(MAX_SLO_STRIPS).collect())
}

/// Returns the strip of an SLO, or `None` if its indicator has no per-second value.
fn slo_strip(status: &TargetStatus, seconds: &[Window]) -> Option<Strip> {
    let indicator = status.objective.indicator;
    let target = status.objective.target;
    let (unit, values) = match indicator {
        Indicator::StaleReadRate => (Unit::Share, per_second_values(seconds, stale_share)),
        Indicator::StalenessAge { quantile } => {
            (Unit::Ms, per_second_values(seconds, |second| staleness_age(second, quantile)))
        }
        Indicator::Convergence { quantile } => {
            (Unit::Ms, per_second_values(seconds, |second| convergence_time(second, quantile)))
        }
        Indicator::LostWrites => return None,
    };
    // The scale is logarithmic above a quarter of the target, so that a value far above the target still fits. A
    // logarithm needs a positive number, so a target of zero is raised slightly.
    let positive_target = target.max(1e-4);
    let axis_max = if unit == Unit::Share { 1.0 } else { 100.0 * positive_target };
    let name = format::capitalised(&indicator_name(indicator));
    // The standing says whether the target is met, and whether an alert is firing.
    let standing = status.standing();
    Some(Strip {
        current_value: status.value.map(|value| indicator_value(indicator, value)),
        // An alert can fire while the figure meets its target. Only the alert's badge is red then.
        is_alarming: standing != Standing::Measuring && status.value > Some(target),
        threshold: Some(target),
        standing: Some(standing),
        ..Strip::new(
            value_axis(name, unit, Scale::LinearThenLog(positive_target / 4.0), axis_max),
            values,
            false,
        )
    })
}

fn share(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

fn stale_share(second: &Window) -> Option<f64> {
    share(second.stale, second.reads)
}

fn failed_share(second: &Window) -> Option<f64> {
    share(second.failed, second.reads + second.writes + second.failed)
}

/// Returns a quantile of how stale the reads of one second were, in milliseconds. Only some quantiles are recorded, so
/// `quantile` is rounded up: 0.9 gives p95, for example.
fn staleness_age(second: &Window, quantile: f64) -> Option<f64> {
    match quantile {
        ..=0.5 => second.age_ms.p50,
        ..=0.95 => second.age_ms.p95,
        ..=0.99 => second.age_ms.p99,
        _ => second.age_ms.max,
    }
}

/// Returns a quantile of the time that the writes of one second took to reach all replicas, in milliseconds. `quantile`
/// is rounded up to p50, p99 or p99.9. The result is at least the age of the oldest write that has not yet reached all
/// replicas.
fn convergence_time(second: &Window, quantile: f64) -> Option<f64> {
    let [median, p99, p99_9] = second.convergence_ms;
    let converged = match quantile {
        ..=0.5 => median,
        ..=0.99 => p99,
        _ => p99_9,
    };
    converged.into_iter().chain(second.oldest_pending_ms).reduce(f64::max)
}

/// Returns the points of a strip: the end of each second in milliseconds, with the `value` of that second.
fn per_second_values(
    seconds: &[Window],
    value: impl Fn(&Window) -> Option<f64>,
) -> Vec<(f64, Option<f64>)> {
    seconds.iter().map(|second| (second.to_ms, value(second))).collect()
}

fn build_chart(lab: &Lab, strips: Vec<Strip>) -> Strips {
    let now = lab.now();
    let chart_start = first_shown_instant(now);
    let partitions = partitions_since(lab, chart_start).into_iter().map(|span| TimeSpan {
        from_ms: ms(span.from.max(chart_start)),
        to_ms: ms(span.until.unwrap_or(now)),
    });
    Strips {
        time: time_axis(now),
        strips,
        partitions: partitions.collect(),
        marks: marks(lab, chart_start),
    }
}

/// Lists a mark for each change to the cluster since `chart_start`. Unless consistency levels are set, the list
/// begins with a mark for the initial R and W.
fn marks(lab: &Lab, chart_start: Instant) -> Vec<Mark> {
    let changes = changes_since(lab, chart_start);
    let initial_quorum = changes.iter().find_map(|(_, change)| match change {
        ClusterChange::Quorum(old_quorum, _) => Some(*old_quorum),
        _ => None,
    });
    let initial_quorum = initial_quorum.unwrap_or(lab.cluster().quorum());
    let mut marks = Vec::new();
    if lab.cluster().levels() == Levels::default() {
        marks.push(Mark {
            at_ms: ms(chart_start),
            label: format::quorum_label(initial_quorum, initial_quorum),
        });
    }
    // If the latest mark is a change of N, R and W, this holds the values from before that change.
    let mut quorum_before_last_mark: Option<Quorum> = None;
    for (at, change) in changes {
        let mergeable_quorum = quorum_before_last_mark.take();
        let label = match change {
            ClusterChange::Quorum(before, after) => {
                // A user who changes R and then W means that as one change, so replace the previous mark.
                let is_close =
                    marks.last().is_some_and(|last| ms(at) - last.at_ms < SHARED_MARK_MS);
                let before = match mergeable_quorum {
                    Some(original_quorum) if is_close => {
                        marks.pop();
                        original_quorum
                    }
                    _ => before,
                };
                quorum_before_last_mark = Some(before);
                format::quorum_label(before, after)
            }
            ClusterChange::Settings(before, after) => {
                // If several mechanisms were switched at once, the label names only the first one that `find` reaches.
                let mut mechanisms = Mechanism::MAIN.into_iter().rev().chain([Mechanism::Gossip]);
                match mechanisms.find(|mechanism| mechanism.is_on(before) != mechanism.is_on(after))
                {
                    Some(mechanism) if mechanism.is_on(after) => {
                        text!("{name} on", name = mechanism.title())
                    }
                    Some(mechanism) => text!("{name} off", name = mechanism.title()),
                    None => text!("new settings").to_owned(),
                }
            }
            ClusterChange::Down(node) => text!("{node} down"),
            ClusterChange::Back(node) => text!("{node} back"),
            ClusterChange::Join(node) => text!("{node} joins"),
        };
        marks.push(Mark { at_ms: ms(at), label });
    }
    marks
}

/// Returns the caption of the chart "Over time". It gives no shares, because they would change every second.
fn over_time_caption(lab: &Lab, recent: RecentRequests) -> Caption {
    if recent.requests == 0 {
        return if lab.workload().on {
            Caption::new(
                text!("Measuring \u{2026}"),
                text!("Each point is one second of requests."),
            )
        } else {
            Caption::new(
                text!("There is no traffic."),
                text!("Start it to see stale reads and failed requests over time."),
            )
        };
    }
    let has_stale_reads = recent.stale_reads > 0;
    let has_failures = recent.failed > 0;
    let period = format::configured_duration_ms(recent.period_ms);
    let headline = match (has_stale_reads, has_failures) {
        (true, true) => {
            text!("In the last {period}, some reads were stale, and some requests failed.")
        }
        (true, false) => {
            text!("In the last {period}, some reads were stale, and no request failed.")
        }
        (false, true) => {
            text!("In the last {period}, no read was stale, but some requests failed.")
        }
        (false, false) => text!("In the last {period}, no read was stale, and no request failed."),
    };
    let is_partitioned = !lab.cluster().cuts().is_empty();
    let detail = match (is_partitioned, has_stale_reads, has_failures) {
        (true, true, true) => text!("This partition costs both consistency and availability."),
        (true, true, false) => {
            text!("In this partition the store stays available, and gives up consistency.")
        }
        (true, false, true) => {
            text!("In this partition the store stays consistent, and gives up availability.")
        }
        (true, false, false) => text!("Every request reaches its quorum despite the partition."),
        (false, ..)
            if let Some(down) = lab
                .members()
                .into_iter()
                .find(|node| lab.cluster().node(*node).is_some_and(|view| !view.up)) =>
        {
            &text!("{node} is down.", node = down)
        }
        (false, ..) => text!("The network is not partitioned."),
    };
    Caption::new(headline, lab.describe_overload().unwrap_or_else(|| detail.to_owned()))
}

/// Returns the caption of the chart "SLOs", which says which alerts are firing.
pub(super) fn slos_caption(slo_status: &SloStatus) -> Caption {
    let alerting_slos: Vec<&TargetStatus> =
        slo_status.objectives.iter().filter(|status| status.state != Severity::Fine).collect();
    let headline = match alerting_slos[..] {
        [status] => {
            text!("An alert is firing: {name}.", name = indicator_name(status.objective.indicator))
        }
        [] => text!("No alert is firing.").to_owned(),
        _ => text!("Alerts are firing for {number} SLOs.", number = alerting_slos.len()),
    };
    let window = format::configured_duration_ms(slo_status.window_ms);
    let within_target =
        alerting_slos.iter().find(|status| status.value <= Some(status.objective.target));
    let detail = match within_target.map(|status| firing_rule(status).lasting) {
        None => text!("Dashed lines are the targets. The large figures cover the last {window}."),
        Some(Lasting::AtOnce) => {
            text!("An alert can fire before its target is missed over the last {window}.")
        }
        Some(Lasting::Within { .. } | Lasting::Running { .. }) => text!(
            "An alert can count short periods above its limit, while the large figure covers the last {window}."
        ),
    };
    Caption::new(headline, detail)
}

/// Returns the rule of the most severe alert that is firing for an SLO.
fn firing_rule(status: &TargetStatus) -> AlertRule {
    if status.state == Severity::Page { status.objective.page } else { status.objective.warning }
}
