//! The chart "SLOs" and its caption.
//!
//! An *SLO* (service level objective, `objective` in field names) consists of an *indicator*, which is a measured quantity,
//! and a *target*, which is the limit for that quantity. A `TargetStatus` is the status of one SLO.

use ringside_lab::Lab;
use ringside_lab::axis::{Tick, Unit};
use ringside_lab::format::{indicator_name, indicator_value, standing_name};
use ringside_lab::ring::Caption;
use ringside_lab::slo::{Indicator, Lasting, Severity, Sli, SloStatusOf, Standing, TargetStatusOf};
use ringside_lab::staleness::{Window, read_latency_ms};
use ringside_language::{count, text};

use super::live::{empty_chart, points, share};
use crate::drawing::strips::{Series, SloRow, Strip, Strips, TimeSpan};
use crate::format::{configured_duration_ms, percent};

/// The maximum number of SLOs that get a strip in the chart.
const MAX_STRIPS: usize = 6;
/// The time without a bad second after which the caption expects the alerts to end, in milliseconds.
const CALM_MS: f64 = 10_000.0;

/// Builds one strip for each SLO. The line is measured second by second, and the figure over the SLO's whole window.
/// A story or a lesson about staleness leaves out the strips for requests while these are fine.
pub(super) fn chart(lab: &Lab, slos: &SloStatusOf<Sli>, shows_requests: bool) -> (Strips, Caption) {
    let (chart, seconds) = empty_chart(lab);
    let (of_staleness, of_requests): (Vec<usize>, Vec<usize>) = (0..slos.objectives.len())
        .partition(|index| {
            matches!(slos.objectives[*index].objective.indicator, Sli::Staleness(_))
        });
    let is_shown = |index: &usize| {
        let status = &slos.objectives[*index];
        shows_requests || status.state != Severity::Fine || is_met(status) == Some(false)
    };
    let shown = of_requests.into_iter().filter(is_shown).chain(of_staleness);
    let strips = shown.filter_map(|index| strip(lab, slos, index, &seconds));
    let chart = Strips { strips: strips.take(MAX_STRIPS).collect(), ..chart };
    (chart, caption(lab, slos, &seconds))
}

/// Whether an SLO is met, or `None` if too little was measured. An alert can fire before a target is missed.
fn is_met(status: &TargetStatusOf<Sli>) -> Option<bool> {
    status.value.filter(|_| !status.has_few_events()).map(|value| value <= status.objective.target)
}

/// Returns the strip of an SLO, or `None` if its indicator has no value for each second.
fn strip(lab: &Lab, slos: &SloStatusOf<Sli>, index: usize, seconds: &[Window]) -> Option<Strip> {
    let status = &slos.objectives[index];
    let indicator = status.objective.indicator;
    let target = status.objective.target;
    let limit = indicator_value(indicator, target);
    let (statement, line_name) = match indicator {
        Sli::Staleness(Indicator::StaleReadRate) => {
            (text!("At most {limit} of reads are stale"), "")
        }
        Sli::Staleness(Indicator::StalenessAge { quantile }) => (
            text!("{share} of reads are at most {limit} out of date", share = percent(quantile)),
            "",
        ),
        Sli::Staleness(Indicator::Convergence { quantile }) => (
            text!("{share} of writes reach all replicas within {limit}", share = percent(quantile)),
            text!("oldest unconverged write"),
        ),
        Sli::Staleness(Indicator::LostWrites) => return None,
        Sli::FailedRequests => (text!("At most {limit} of requests fail"), ""),
        Sli::ReadLatency { quantile } => {
            (text!("{share} of reads take at most {limit}", share = percent(quantile)), "")
        }
    };
    let line = Series {
        values: points(seconds, &|second| line_value(lab, indicator, second)),
        figure: status.value.map(|value| indicator_value(indicator, value)),
        name: text!("last {period}", period = configured_duration_ms(slos.window_ms)),
        is_alarming: is_met(status) == Some(false),
        ..Series::default()
    };
    let slo = SloRow {
        statement,
        threshold: Tick { value: target, text: text!("limit {limit}") },
        verdict: match is_met(status) {
            Some(true) => text!("met" in "SLO"),
            Some(false) => text!("missed" in "SLO"),
            None if status.events + status.unjudged == 0 => standing_name(Standing::NoData),
            None => standing_name(Standing::Measuring),
        },
        alerts: alert_spans(slos, index, lab.now().as_ms()),
        clearing: (status.state != Severity::Fine).then(|| describe_clearing(slos, status)),
    };
    let unit = if indicator.quantile().is_none() { Unit::Share } else { Unit::Ms };
    Some(Strip {
        slo: Some(slo),
        ..Strip::new(line_name, unit, 2.0 * target.max(1e-4), vec![line])
    })
}

fn line_value(lab: &Lab, indicator: Sli, second: &Window) -> Option<f64> {
    match indicator {
        Sli::Staleness(Indicator::StaleReadRate) => share(second.stale, second.reads),
        Sli::Staleness(Indicator::StalenessAge { quantile }) => staleness_age(second, quantile),
        // A percentile of the writes that have converged would hide those that wait behind a partition.
        Sli::Staleness(Indicator::Convergence { .. }) => {
            Some(second.oldest_pending_ms.unwrap_or(0.0))
        }
        Sli::Staleness(Indicator::LostWrites) => None,
        Sli::FailedRequests => share(second.failed, second.reads + second.writes + second.failed),
        Sli::ReadLatency { quantile } => {
            read_latency_ms(lab, (second.from_ms / 1e3) as u64, quantile)
        }
    }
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

/// Lists the times in which any alert of an SLO was firing. A warning and an urgent alert that overlap share one span.
fn alert_spans(slos: &SloStatusOf<Sli>, index: usize, now_ms: f64) -> Vec<TimeSpan> {
    let mut spans: Vec<TimeSpan> = Vec::new();
    // The alerts are sorted by their ends, the latest first.
    for alert in slos.alerts.iter().filter(|alert| alert.objective == index) {
        let to_ms = alert.until_ms.unwrap_or(now_ms);
        match spans.last_mut() {
            Some(later) if to_ms >= later.from_ms => {
                later.from_ms = later.from_ms.min(alert.since_ms);
            }
            _ => spans.push(TimeSpan { from_ms: alert.since_ms, to_ms }),
        }
    }
    spans
}

/// Says what will end the warning, which outlasts an urgent alert.
fn describe_clearing(slos: &SloStatusOf<Sli>, status: &TargetStatusOf<Sli>) -> String {
    let rule = status.objective.warning;
    let limit = indicator_value(status.objective.indicator, rule.above);
    let window = configured_duration_ms(slos.window_ms);
    match rule.lasting {
        Lasting::AtOnce => text!("Alert, until the figure is below {limit}"),
        Lasting::Within { ms } => text!(
            "Alert, until the line is within {limit} for over {time} of {window}",
            time = configured_duration_ms(slos.window_ms - ms / slos.compression)
        ),
        Lasting::Running { .. } => text!("Alert, until the line is within {limit}"),
    }
}

fn caption(lab: &Lab, slos: &SloStatusOf<Sli>, seconds: &[Window]) -> Caption {
    let firing: Vec<&TargetStatusOf<Sli>> =
        slos.objectives.iter().filter(|status| status.state != Severity::Fine).collect();
    let missed =
        slos.objectives.iter().filter(|status| is_met(status) == Some(false)).count() as u64;
    let headline = match firing[..] {
        [] if slos.objectives.iter().all(|status| is_met(status) == Some(true)) => {
            text!("All SLOs are met, and no alert is firing.").to_owned()
        }
        [] if missed > 0 => count!(
            missed,
            "# SLO is missed, but no alert is firing.",
            "# SLOs are missed, but no alert is firing."
        ),
        [] => text!("No alert is firing.").to_owned(),
        [status] => {
            text!("An alert is firing: {name}.", name = indicator_name(status.objective.indicator))
        }
        _ => text!("Alerts are firing for {number} SLOs.", number = firing.len()),
    };
    let window = configured_duration_ms(slos.window_ms);
    let is_bad = |second: &&Window| {
        firing.iter().any(|status| {
            line_value(lab, status.objective.indicator, second)
                > Some(status.objective.warning.above)
        })
    };
    let are_all = |indicator| firing.iter().all(|status| status.objective.indicator == indicator);
    let detail = match seconds.iter().rfind(is_bad) {
        _ if firing.is_empty() => {
            text!("An SLO is measured over the last {window}. Each line shows single seconds.")
        }
        _ if firing
            .iter()
            .any(|status| status.objective.indicator == Sli::Staleness(Indicator::LostWrites)) =>
        {
            text!("Acknowledged writes were lost in the last {window}.")
        }
        None if are_all(Sli::Staleness(Indicator::StaleReadRate)) => {
            text!("It counts stale reads from before this chart. Enough fresh reads will clear it.")
                .to_owned()
        }
        Some(last) if lab.now().as_ms() - last.to_ms >= CALM_MS => text!(
            "The lines are low again. If they stay so, no alert is left by about {time} s.",
            time = ((last.to_ms + slos.window_ms) / 1e3).round() + 1.0
        ),
        Some(last) if lab.cluster().cuts().is_empty() && seconds.last() != Some(last) => {
            text!("An alert looks back over {window}, so it outlasts its cause.")
        }
        _ if missed == 0 => {
            text!("An alert can fire before its target is missed over the last {window}.")
        }
        _ if !lab.cluster().cuts().is_empty() => {
            text!("Writes cannot reach the replicas beyond the partition.").to_owned()
        }
        _ => text!("An SLO is measured over the last {window}. Each line shows single seconds."),
    };
    Caption::new(headline, detail)
}
