//! The chart "SLOs" and its caption.
//!
//! An *SLO* (service level objective, `objective` in field names) consists of an *indicator*, which is a measured quantity,
//! and a *target*, which is the limit for that quantity. A `TargetStatus` is the status of one SLO.

use ringside_lab::axis::{Tick, Unit};
use ringside_lab::format::{
    capitalised, indicator_name, indicator_value, severity_name, share_beside_limit, standing_name,
};
use ringside_lab::guarantees::{Strength, read_guarantee};
use ringside_lab::settings::Order;
use ringside_lab::slo::{Indicator, Severity, SloStatus, SloTarget, Standing, TargetStatus};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::{Window, calm_seconds, indicator_in, lagging_nodes};
use ringside_lab::{EntryKind, Intervention, Lab, Levels, NodeId};
use ringside_language::{count, text};

use super::Finding;
use super::alert_cause::{Blame, blame_faults, blame_lag};
use super::live::{empty_chart, points};
use super::quantity::Quantity;
use crate::format::{configured_duration_ms, percent};
use crate::state::layout::ChartSpan;
use crate::state::offer::Offer;
use crate::views::staleness::strips::{Figure, Series, SloRow, Strip, Strips, TimeSpan};

/// The maximum number of SLOs that get a strip in the chart.
const MAX_STRIPS: usize = 6;
/// The time without a bad second after which the caption expects the alerts to end, in milliseconds.
const CALM_MS: f64 = 5_000.0;

/// The limits that the user can choose for a share, and for a time in milliseconds.
const SHARE_LIMITS: [f64; 8] = [0.000_1, 0.001, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25];
const TIME_LIMITS_MS: [f64; 12] =
    [10.0, 25.0, 50.0, 100.0, 250.0, 500.0, 1e3, 2e3, 5e3, 1e4, 3e4, 6e4];

/// Builds one strip for each SLO. The line is measured second by second, and the figure over the SLO's whole window.
/// A story or a lesson about staleness leaves out the strips for requests while these are fine.
pub(super) fn chart(
    lab: &Lab,
    slos: &SloStatus,
    shows_requests: bool,
    span: ChartSpan,
) -> (Strips, Finding) {
    let (chart, seconds) = empty_chart(lab, span);
    let (of_staleness, of_requests): (Vec<usize>, Vec<usize>) = (0..slos.objectives.len())
        .partition(|index| !slos.objectives[*index].objective.indicator.is_about_requests());
    let is_shown = |index: &usize| {
        let status = &slos.objectives[*index];
        shows_requests || status.state != Severity::Fine || is_met(status) == Some(false)
    };
    let shown = of_requests.into_iter().filter(is_shown).chain(of_staleness);
    let strips = shown.filter_map(|index| strip(lab, slos, index, &seconds));
    let chart = Strips { strips: strips.take(MAX_STRIPS).collect(), ..chart };
    let finding = finding(lab, slos, &chart, &seconds);
    (chart, finding)
}

/// Whether an SLO is met, or `None` if too little was measured. An alert can fire before a target is missed.
fn is_met(status: &TargetStatus) -> Option<bool> {
    status.value.filter(|_| !status.has_few_events()).map(|value| value <= status.objective.target)
}

/// Returns the strip of an SLO, or `None` for lost writes while these are no concern.
fn strip(lab: &Lab, slos: &SloStatus, index: usize, seconds: &[Window]) -> Option<Strip> {
    let status = &slos.objectives[index];
    let indicator = status.objective.indicator;
    let target = status.objective.target;
    let has_timestamps = lab.cluster().settings().order() == Order::LastWriteWins;
    if indicator == Indicator::LostWrites
        && status.bad == 0
        && status.state == Severity::Fine
        && !has_timestamps
    {
        return None;
    }
    let tick = |value: f64| Tick { value, text: indicator_value(indicator, value) };
    let (unit, limits) = if indicator.quantile().is_none() {
        (Unit::Share, &SHARE_LIMITS[..])
    } else {
        (Unit::Ms, &TIME_LIMITS_MS[..])
    };
    let line = Series {
        values: points(seconds, &|second| match indicator {
            // A loss is counted in the second in which it is found, which may have fewer writes.
            Indicator::LostWrites => Some(
                (Quantity::LostWrites.in_second(lab, second)? / second.writes.max(1) as f64)
                    .min(1.0),
            ),
            _ => indicator_in(lab, indicator, second),
        }),
        figures: Vec::from_iter(
            status.value.map(|value| Figure::at(0.0, value, figure(status, value))),
        ),
        ..Series::default()
    };
    let title = match indicator {
        Indicator::Convergence { .. } => text!("oldest unconverged write").to_owned(),
        _ => indicator_name(indicator),
    };
    let alerts = slos.alerts.iter().filter(|alert| alert.objective == index).map(|alert| {
        (
            alert.severity,
            TimeSpan {
                from_ms: alert.since_ms,
                to_ms: alert.until_ms.unwrap_or(lab.now().as_ms()),
            },
        )
    });
    let slo = SloRow {
        index,
        words: words_around_limit(indicator),
        limit: tick(target),
        period: describe_period(slos),
        is_missed: is_met(status) == Some(false),
        choices: limits.iter().copied().map(tick).collect(),
        verdict: match is_met(status) {
            _ if status.state != Severity::Fine => severity_name(status.state),
            Some(true) => text!("met" in "SLO"),
            Some(false) => text!("missed" in "SLO"),
            None if status.events + status.unjudged == 0 => standing_name(Standing::NoData),
            None => standing_name(Standing::Measuring),
        },
        severity: status.state,
        alerts: alerts.collect(),
        budget: status
            .budget_left
            .filter(|_| !status.has_few_events())
            .map(|left| left.clamp(0.0, 1.0)),
    };
    Some(Strip {
        name: row_name(indicator).to_owned(),
        is_subject: slo.is_missed || slo.severity != Severity::Fine,
        slo: Some(slo),
        ..Strip::new(&title, unit, 2.0 * target.max(1e-4), vec![line])
    })
}

/// Returns the word by which the row of an SLO is highlighted.
const fn row_name(indicator: Indicator) -> &'static str {
    match indicator {
        Indicator::StaleReadRate => Quantity::Stale.row_name(),
        Indicator::StalenessAge { .. } => "staleness_age",
        Indicator::Convergence { .. } => "convergence",
        Indicator::LostWrites => Quantity::LostWrites.row_name(),
        Indicator::FailedRequests => Quantity::Failed.row_name(),
        Indicator::ReadLatency { .. } => Quantity::READ_P99.row_name(),
    }
}

/// Formats the figure of an SLO. A share is never rounded to its limit.
fn figure(status: &TargetStatus, value: f64) -> String {
    let SloTarget { indicator, target, .. } = status.objective;
    let text = indicator_value(indicator, value);
    let is_near_limit = indicator.quantile().is_none() && (value - target).abs() < 0.05 * target;
    if is_near_limit { share_beside_limit(status.bad, status.events, target) } else { text }
}

fn describe_period(slos: &SloStatus) -> String {
    text!("last {window}", window = configured_duration_ms(slos.window_ms))
}

/// Explains the word "page".
pub(crate) fn explain_page() -> &'static str {
    text!("A page is an alert that wakes the engineer on call.")
}

/// Words an SLO as its row does: "At most 0.1% of reads are stale".
pub fn describe_slo(slo: &SloTarget) -> String {
    words_around_limit(slo.indicator).join(&indicator_value(slo.indicator, slo.target))
}

/// Words an SLO, and leaves a gap for its limit, which is a button.
fn words_around_limit(indicator: Indicator) -> [String; 2] {
    let limit = '\n';
    let share = percent(indicator.quantile().unwrap_or_default());
    let statement = match indicator {
        Indicator::FailedRequests => text!("At most {limit} of requests fail"),
        Indicator::ReadLatency { .. } => text!("{share} of reads take at most {limit}"),
        Indicator::StaleReadRate => text!("At most {limit} of reads are stale"),
        Indicator::StalenessAge { .. } => {
            text!("{share} of reads are at most {limit} out of date")
        }
        Indicator::Convergence { .. } => {
            text!("{share} of writes reach all replicas within {limit}")
        }
        Indicator::LostWrites => text!("At most {limit} of writes are lost"),
    };
    let (before, after) =
        statement.split_once(limit).expect("a translation keeps its placeholders");
    [before.to_owned(), after.to_owned()]
}

fn finding(lab: &Lab, slos: &SloStatus, chart: &Strips, seconds: &[Window]) -> Finding {
    let firing: Vec<&TargetStatus> =
        slos.objectives.iter().filter(|status| status.state != Severity::Fine).collect();
    let missed =
        slos.objectives.iter().filter(|status| is_met(status) == Some(false)).count() as u64;
    let lagging: Vec<NodeId> = lagging_nodes(lab).iter().map(|figures| figures.node).collect();
    let worst = firing.iter().map(|status| (status, calm_seconds(lab, status))).max_by_key(
        |(status, calm)| {
            (calm.is_none(), status.state, status.objective.indicator == Indicator::FailedRequests)
        },
    );
    let headline = match worst {
        Some((status, Some(seconds))) => describe_calm(status.objective.indicator, seconds),
        Some((status, None)) => format!(
            "{}: {} ({}).",
            capitalised(severity_name(status.state)),
            describe_symptom(lab, status),
            describe_period(slos)
        ),
        None if slos.objectives.iter().all(|status| is_met(status) == Some(true)) => {
            text!("All SLOs are met, and no alert is firing.").to_owned()
        }
        None if missed > 0 => count!(
            missed,
            "# SLO is missed, but no alert is firing.",
            "# SLOs are missed, but no alert is firing."
        ),
        None => text!("No alert is firing.").to_owned(),
    };
    let quorum = lab.cluster().quorum();
    let is_going_on = worst.is_some_and(|(_, calm)| calm.is_none());
    // Repairs make replicas fresh. They prevent no failure, no wait, and no lost write.
    let can_repair_help = worst.is_some_and(|(status, _)| {
        let indicator = status.objective.indicator;
        !indicator.is_about_requests() && indicator != Indicator::LostWrites
    });
    let lag =
        (is_going_on && can_repair_help && !lagging.is_empty()).then(|| blame_lag(lab, &lagging));
    let (mut detail, offer) = match (worst.and_then(|(status, _)| blame_faults(lab, status)), lag) {
        (Some(Blame::Holds(cause, offer)), _) if is_going_on => (cause, Some(offer)),
        (Some(Blame::Ended(cause)), Some((lag, offer))) => (format!("{cause} {lag}"), offer),
        (Some(Blame::Ended(cause)), None) => {
            (format!("{cause} {}", describe_window(lab, slos, &firing, seconds)), None)
        }
        (_, Some(lag)) => lag,
        _ if lagging.is_empty() && are_quorums_to_blame(lab, slos, chart) => (
            text!("Nothing is broken: with R + W ≤ N, a read can miss the last write.").to_owned(),
            Some(Offer::ChangeR(quorum.r(), quorum.n() - quorum.w() + 1)),
        ),
        _ => (describe_window(lab, slos, &firing, seconds), None),
    };
    let calm = firing.iter().filter_map(|status| calm_seconds(lab, status));
    if let Some(calm_s) = calm.clone().min().filter(|_| offer.is_some()) {
        let left_ms = (slos.window_ms - 1e3 * calm_s as f64).max(0.0) + 1e3;
        let time = configured_duration_ms(left_ms);
        let ending = count!(
            calm.count() as u64,
            "# alert should clear within {time}.",
            "# alerts should clear within {time}."
        );
        detail = format!("{detail} {ending}");
    } else if firing.iter().any(|status| status.state == Severity::Page) {
        detail = format!("{detail} {}", explain_page());
    }
    Finding { caption: Caption::new(headline, detail), offer }
}

/// Says for how long the harm behind an alert has been over.
fn describe_calm(indicator: Indicator, seconds: u64) -> String {
    match indicator {
        Indicator::FailedRequests => text!("No request has failed for {seconds} s."),
        Indicator::ReadLatency { .. } => text!("Reads have been quick enough for {seconds} s."),
        Indicator::StaleReadRate => {
            text!("No read has been stale for {seconds} s.")
        }
        Indicator::StalenessAge { .. } => {
            text!("Reads have been fresh enough for {seconds} s.")
        }
        Indicator::Convergence { .. } | Indicator::LostWrites => {
            text!("Writes have converged in time for {seconds} s.")
        }
    }
}

/// Says in a clause what an SLO with an alert has measured over its window.
fn describe_symptom(lab: &Lab, status: &TargetStatus) -> String {
    let indicator = status.objective.indicator;
    // A rule about bad stretches can fire while the figure of the whole window is fine.
    let Some(value) = status.value.filter(|value| *value > status.objective.warning.above) else {
        return text!("{name} was too high for too long", name = indicator_name(indicator));
    };
    let value = figure(status, value);
    match indicator {
        Indicator::FailedRequests => text!("{value} of requests have failed"),
        Indicator::ReadLatency { .. } => text!("some reads have taken {value}"),
        Indicator::StaleReadRate => text!("{value} of reads were stale"),
        Indicator::StalenessAge { .. } => {
            text!("some reads were {value} out of date")
        }
        Indicator::Convergence { .. } => {
            text!("some writes have not reached all replicas for {value}")
        }
        Indicator::LostWrites if can_lose_only_deletes(lab) => {
            count!(status.bad, "# delete was undone", "# deletes were undone")
        }
        Indicator::LostWrites => {
            count!(status.bad, "# write was lost", "# writes were lost")
        }
    }
}

/// Whether the only way in which the run can have lost a write is that a tombstone was dropped too early.
pub(super) fn can_lose_only_deletes(lab: &Lab) -> bool {
    let settings = lab.cluster().settings();
    let has_removal = lab
        .interventions()
        .any(|entry| matches!(entry.kind, EntryKind::Intervention(Intervention::Remove { .. })));
    settings.deletes.grace.is_some()
        && [settings.order(), lab.scenario().store.order()] == [Order::Dotted; 2]
        && lab.wiped_writes() == 0
        && !has_removal
}

/// Whether reads are too stale although the chart has no fault, because their quorum need not overlap that of a write.
fn are_quorums_to_blame(lab: &Lab, slos: &SloStatus, chart: &Strips) -> bool {
    let cluster = lab.cluster();
    let is_too_stale = |status: &TargetStatus| {
        matches!(
            status.objective.indicator,
            Indicator::StaleReadRate | Indicator::StalenessAge { .. }
        ) && (status.state != Severity::Fine || is_met(status) == Some(false))
    };
    cluster.levels() == Levels::default()
        && slos.objectives.iter().any(is_too_stale)
        && chart.faults.is_empty()
        && read_guarantee(lab).strength() == Strength::Absent
}

/// Says how the window of the SLOs explains what the chart shows.
fn describe_window(
    lab: &Lab,
    slos: &SloStatus,
    firing: &[&TargetStatus],
    seconds: &[Window],
) -> String {
    let window = configured_duration_ms(slos.window_ms);
    let is_bad = |second: &&Window| {
        firing.iter().any(|status| {
            indicator_in(lab, status.objective.indicator, second)
                > Some(status.objective.warning.above)
        })
    };
    let are_all = |indicator| firing.iter().all(|status| status.objective.indicator == indicator);
    match seconds.iter().rfind(is_bad) {
        _ if firing.is_empty() => {
            text!("An SLO is measured over the last {window}. Each line shows single seconds.")
        }
        _ if firing.iter().any(|status| status.objective.indicator == Indicator::LostWrites) => {
            text!("Acknowledged writes were lost in the last {window}.")
        }
        None if are_all(Indicator::StaleReadRate) => {
            text!("It counts stale reads from before this chart. Enough fresh reads will clear it.")
                .to_owned()
        }
        Some(last) if lab.now().as_ms() - last.to_ms >= CALM_MS => text!(
            "The lines are low again. If they stay so, no alert is left by about {time} s.",
            time = ((last.to_ms + slos.window_ms) / 1e3).round() + 1.0
        ),
        Some(last) if lab.faults().is_empty() && seconds.last() != Some(last) => {
            text!("An alert looks back over {window}, so it outlasts its cause.")
        }
        _ if firing.iter().all(|status| is_met(status) != Some(false)) => {
            text!("An alert can fire before its target is missed over the last {window}.")
        }
        _ => text!("An SLO is measured over the last {window}. Each line shows single seconds."),
    }
}
