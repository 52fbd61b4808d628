//! The chart "Over time": stale reads and failed requests under traffic.

use ringside_lab::Lab;
use ringside_lab::axis::Unit;
use ringside_lab::frame::Frame;
use ringside_lab::story::Percentile;
use ringside_lab::timeline::CaseKind;
use ringside_lab::views::staleness::{
    Limits, OperationKind, RepairTally, Window, are_conflicts_from_failed_writes, repair_tally,
};
use ringside_language::text;

use super::experiment::{describe_convergence, list_repairs};
use super::live::{empty_chart, fault_bands, points};
use super::phase_caption::{FEW_STALE_COPIES, LEAST_FACTOR, Trends, phase_finding};
use super::quantity::Quantity;
use super::{ChartChoice, Finding};
use crate::state::layout::ChartSpan;
use crate::views::staleness::strips::{Figure, NamedPhase, Series, Strip, Strips};

/// A second whose latency is this many times the usual one is a peak, and no noise.
const PEAK_FACTOR: f64 = 4.0;

/// Builds the chart and its caption.
pub(super) fn chart(
    lab: &Lab,
    frame: &Frame,
    choice: ChartChoice,
    is_paused: bool,
    trends: &mut Trends,
) -> (Strips, Finding) {
    let (mut chart, seconds) = with_compared_phases(lab, choice.span, is_paused);
    let (mut finding, subjects) = phase_finding(lab, frame, &chart, choice.percentile, trends);
    let [present, _] = chart.compared_phases();
    if finding.caption.detail.is_empty() && present.is_some_and(|phase| !phase.is_measured()) {
        text!("Each point is one second of requests.").clone_into(&mut finding.caption.detail);
    }
    chart.strips = strips(lab, &chart, &seconds, &subjects, choice.percentile);
    chart.cases = subjects.into_iter().filter_map(Quantity::case).collect();
    (chart, finding)
}

/// Returns the caption for a picture without the chart, and the kinds of case that it is about.
pub(crate) fn caption_of_over_time(
    lab: &Lab,
    frame: &Frame,
    is_paused: bool,
    trends: &mut Trends,
) -> (Finding, Vec<CaseKind>) {
    let (chart, _) = with_compared_phases(lab, ChartSpan::LastMinute, is_paused);
    let (finding, subjects) = phase_finding(lab, frame, &chart, None, trends);
    (finding, subjects.into_iter().filter_map(Quantity::case).collect())
}

/// Returns a chart without strips, in which the two phases of the caption are marked, and the seconds that it shows.
fn with_compared_phases(lab: &Lab, span: ChartSpan, is_paused: bool) -> (Strips, Vec<Window>) {
    let (mut chart, mut seconds) = empty_chart(lab, span);
    let traffic_end_ms = chart
        .phases
        .last()
        .map(|phase| phase.span.to_ms)
        .filter(|end_ms| *end_ms > chart.time.from);
    if !lab.workload().on {
        seconds.retain(|_| traffic_end_ms.is_some());
    }
    // Under traffic the backlog changes too fast to be read, so that of the last second is shown until time stops.
    if let (Some(last), Some(present)) = (seconds.last_mut(), chart.phases.last_mut()) {
        if is_paused || !lab.workload().on {
            last.debt = lab.backlog();
        } else if span == ChartSpan::LastMinute {
            present.backlog = last.debt;
        }
    }
    if let Some((present, earlier)) = chart.phases.split_last_mut().filter(|_| lab.workload().on) {
        present.is_compared = true;
        if let Some(before) = earlier.iter_mut().rfind(|phase| phase.is_comparable()) {
            before.is_compared = true;
            if before.span.from_ms < chart.time.from {
                chart.faults = fault_bands(lab, before.counts.from);
            }
        }
    }
    (chart, seconds)
}

/// Builds the strip of the latency, with a `line` for reads and one for writes.
fn latency_strip(
    subjects: &[Quantity],
    chosen: Option<Percentile>,
    line: &dyn Fn(Quantity, &str) -> Series,
) -> Strip {
    let quoted = subjects.iter().find_map(|subject| subject.percentile());
    let percentile = chosen.or(quoted).unwrap_or(Percentile::Median);
    let waits = vec![
        line(Quantity::Wait(OperationKind::Read, percentile), text!("reads" in "a line")),
        line(Quantity::Wait(OperationKind::Write, percentile), text!("writes" in "a line")),
    ];
    Strip {
        name: Quantity::READ_P99.row_name().to_owned(),
        is_subject: quoted.is_some(),
        is_idle: chosen.or(quoted).is_none() && waits.iter().all(is_steady),
        percentile: Some(percentile),
        note: Some(
            if percentile == Percentile::Median { text!("median") } else { percentile.name() }
                .to_owned(),
        ),
        ..Strip::new(text!("Latency"), Unit::Ms, 10.0, waits)
    }
}

/// Builds a strip for each quantity. The `subjects` get the tall strips, and give the percentile of the latency unless
/// one is `chosen`.
pub(super) fn strips(
    lab: &Lab,
    chart: &Strips,
    seconds: &[Window],
    subjects: &[Quantity],
    chosen: Option<Percentile>,
) -> Vec<Strip> {
    let phases = || {
        chart.phases.iter().filter(|phase| phase.is_compared || phase.span.to_ms >= chart.time.from)
    };
    let line = |quantity: Quantity, name: &str| Series {
        values: points(seconds, &|second| quantity.in_second(lab, second)),
        name: name.to_owned(),
        is_harm: matches!(quantity, Quantity::Stale | Quantity::Failed | Quantity::LostWrites),
        limit: quantity.limit(Limits::of(lab)).unwrap_or(0.0),
        figures: phases()
            .map(|phase| quantity.in_phase(phase).unwrap_or_else(|| Figure::unmeasured(phase.span)))
            .collect(),
    };
    let strip = |title, quantity, unit, least_top| {
        let line = line(quantity, "");
        let usual =
            if quantity == Quantity::Backlog && lab.workload().on { FEW_STALE_COPIES } else { 0.0 };
        Strip {
            name: Quantity::row_name(quantity).to_owned(),
            is_subject: subjects.contains(&quantity),
            is_idle: highest(&line) <= usual,
            case: Quantity::case(quantity),
            ..Strip::new(title, unit, least_top, vec![line])
        }
    };
    let mut stale = strip(text!("Stale reads"), Quantity::Stale, Unit::Share, 0.05);
    let failed = strip(text!("Failed requests"), Quantity::Failed, Unit::Share, stale.axis.to);
    stale.axis = failed.axis.clone();
    stale.note = stale.lines[0].figures.last_mut().and_then(|figure| figure.note.take());

    let waiting = latency_strip(subjects, chosen, &line);
    let mut backlog = strip(text!("Stale replicas"), Quantity::Backlog, Unit::Count, 20.0);
    if let Some(first) = phases().find(|phase| phase.span.to_ms >= chart.time.from) {
        add_repairs(&mut backlog, repair_tally(lab, &first.counts));
    }
    if !lab.workload().on {
        let at_ms = chart.marks.last().map_or(chart.time.from, |mark| mark.at_ms);
        backlog.lines[0].figures.push(Figure::at(
            at_ms,
            lab.backlog() as f64,
            lab.backlog().to_string(),
        ));
    }

    let mut conflicts = strip(text!("Conflicts"), Quantity::Conflicts, Unit::Share, 0.05);
    let note = if are_conflicts_from_failed_writes(lab) {
        text!("in reads, from failed writes")
    } else {
        text!("reads with siblings")
    };
    conflicts.note = Some(note.to_owned());
    let lost = strip(text!("Lost writes"), Quantity::LostWrites, Unit::Count, 5.0);
    let refused = strip(text!("Refused hints"), Quantity::RefusedHints, Unit::Count, 5.0);
    let missed_own = strip(text!("Own write missed"), Quantity::MissedOwn, Unit::Share, 0.05);
    let mut strips = vec![stale, failed, waiting, backlog];
    for (strip, quantity) in [(conflicts, Quantity::Conflicts), (lost, Quantity::LostWrites)] {
        if strip.is_subject || !strip.is_idle || has_left_zero(quantity, &chart.phases) {
            strips.push(strip);
        }
    }
    strips.extend([refused, missed_own].into_iter().filter(|strip| strip.is_subject));
    strips
}

/// Notes beside the stale replicas what has repaired them.
fn add_repairs(strip: &mut Strip, repairs: RepairTally) {
    let RepairTally { hints, reads, anti_entropy, streaming, new_writes, late_writes } = repairs;
    let total = hints + reads + anti_entropy + streaming + new_writes + late_writes;
    strip.note = list_repairs(repairs, &|_| false).map(|counts| text!("repaired: {counts}"));
    strip.short_note = Some(text!("{total} repaired"));
}

/// Says how soon the present phase has cleared the backlog with which it began, once it has.
pub(crate) fn describe_present_convergence(lab: &Lab) -> Option<String> {
    let (chart, _) = empty_chart(lab, ChartSpan::LastMinute);
    let present = chart.phases.last().filter(|_| lab.workload().on)?;
    Some(describe_convergence(
        lab.cluster().settings(),
        repair_tally(lab, &present.counts),
        present.convergence_ms?,
    ))
}

fn highest(line: &Series) -> f64 {
    line.values.iter().filter_map(|(_, value)| *value).fold(0.0, f64::max)
}

/// Whether a latency is about the same in all phases, and has no peak.
fn is_steady(line: &Series) -> bool {
    let figures = line.figures.iter().map(|figure| figure.value).filter(|value| *value > 0.0);
    let least = figures.clone().fold(f64::INFINITY, f64::min);
    figures.fold(0.0, f64::max) < LEAST_FACTOR * least && highest(line) < PEAK_FACTOR * least
}

fn has_left_zero(quantity: Quantity, phases: &[NamedPhase]) -> bool {
    phases.iter().any(|phase| {
        let part = quantity.counts(&phase.counts).map(|[part, _]| part);
        part.or(quantity.events(phase.rare)) > Some(0)
    })
}
