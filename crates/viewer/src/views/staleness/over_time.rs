//! The chart "Over time": stale reads and failed requests under traffic, or else the user's own reads.

use ringside_lab::axis::{Axis, Tick, Unit};
use ringside_lab::fault_history::{FaultSpan, faults_since};
use ringside_lab::frame::Frame;
use ringside_lab::ring::Caption;
use ringside_lab::staleness::{OperationKind, Window, changes, repairs_since, user_reads};
use ringside_lab::story::Percentile;
use ringside_lab::{Instant, Lab};
use ringside_language::{count, text};

use super::experiment::list_repairs;
use super::live::{empty_chart, fault_bands, marks, points};
use super::phase_caption::{Trends, phase_finding};
use super::quantity::Quantity;
use super::{ChartChoice, Finding};
use crate::state::layout::ChartSpan;
use crate::views::staleness::strips::{Figure, Mark, Series, Strip, Strips, TimeSpan};

/// The most reads of the user that the chart shows.
const MAX_USER_READS: usize = 12;

/// Builds the chart and its caption.
pub(super) fn chart(
    lab: &Lab,
    frame: &Frame,
    choice: ChartChoice,
    is_paused: bool,
    trends: &mut Trends,
) -> (Strips, Finding) {
    let (mut chart, mut seconds) = empty_chart(lab, choice.span);
    let traffic_end_ms = chart
        .phases
        .last()
        .map(|phase| phase.span.to_ms)
        .filter(|end_ms| *end_ms > chart.time.from);
    if !lab.workload().on {
        seconds.retain(|_| traffic_end_ms.is_some());
        let reads = user_reads(lab);
        if reads.last().is_some_and(|(at, _)| Some(at.as_ms()) >= traffic_end_ms) {
            let latest = &reads[reads.len().saturating_sub(MAX_USER_READS)..];
            let (chart, caption) = chart_of_user_reads(lab, chart, latest);
            return (chart, Finding { caption, offer: None });
        }
    }
    // Under traffic the backlog changes too fast to be read, so that of the last second is shown until time stops.
    if let (Some(last), Some(present)) = (seconds.last_mut(), chart.phases.last_mut()) {
        if is_paused || !lab.workload().on {
            last.debt = lab.backlog();
        } else if choice.span == ChartSpan::LastMinute {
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
    let (finding, subjects) = phase_finding(lab, frame, &chart, choice.percentile, trends);
    chart.strips = strips(lab, &chart, &seconds, &subjects, choice.percentile);
    (chart, finding)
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
        values: points(seconds, &|second| quantity.in_second(second)),
        name: name.to_owned(),
        is_harm: matches!(quantity, Quantity::Stale | Quantity::Failed),
        figures: phases()
            .map(|phase| quantity.in_phase(phase).unwrap_or_else(|| Figure::unmeasured(phase.span)))
            .collect(),
    };
    let strip = |title, quantity, unit, least_top| Strip {
        is_subject: subjects.contains(&quantity),
        ..Strip::new(title, unit, least_top, vec![line(quantity, "")])
    };
    let mut stale = strip(text!("Stale reads"), Quantity::Stale, Unit::Share, 0.05);
    let failed = strip(text!("Failed requests"), Quantity::Failed, Unit::Share, stale.axis.to);
    stale.axis = failed.axis.clone();

    let quoted = subjects.iter().find_map(|subject| match subject {
        Quantity::Wait(_, percentile) => Some(*percentile),
        _ => None,
    });
    let percentile = chosen.or(quoted).unwrap_or(Percentile::Median);
    let waits = vec![
        line(Quantity::Wait(OperationKind::Read, percentile), text!("reads" in "a line")),
        line(Quantity::Wait(OperationKind::Write, percentile), text!("writes" in "a line")),
    ];
    let waiting = Strip {
        is_subject: quoted.is_some(),
        percentile: Some(percentile),
        note: Some(if percentile == Percentile::P99 { "p99" } else { text!("median") }.to_owned()),
        ..Strip::new(text!("Latency"), Unit::Ms, 10.0, waits)
    };

    let mut backlog = strip(text!("Stale replicas"), Quantity::Backlog, Unit::Count, 20.0);
    backlog.note = phases()
        .find(|phase| phase.span.to_ms >= chart.time.from)
        .and_then(|first| list_repairs(repairs_since(lab, &first.counts), &|_| false))
        .map(|counts| text!("repaired: {counts}"));
    if !lab.workload().on {
        let at_ms = chart.marks.last().map_or(chart.time.from, |mark| mark.at_ms);
        backlog.lines[0].figures.push(Figure::at(
            at_ms,
            lab.backlog() as f64,
            lab.backlog().to_string(),
        ));
    }

    let mut conflicts = strip(text!("Conflicts"), Quantity::Conflicts, Unit::Share, 0.05);
    // A client that owns its keys conflicts only with a write of its own that has failed.
    let has_failed_writes =
        chart.phases.iter().any(|phase| phase.counts.failed > phase.counts.own_failed_reads);
    let are_own = has_failed_writes && !lab.workload().shared_keys && lab.workload().blind == 0.0;
    let note =
        if are_own { text!("in reads, from failed writes") } else { text!("reads with siblings") };
    conflicts.note = Some(note.to_owned());
    let mut strips = vec![stale, failed, waiting, backlog];
    strips.extend(Some(conflicts).filter(|strip| strip.is_subject || !strip.is_zero()));
    strips
}

/// Builds a chart with a dot for each read. Its axis counts the reads, because they may be milliseconds or minutes apart.
fn chart_of_user_reads(lab: &Lab, chart: Strips, reads: &[(Instant, bool)]) -> (Strips, Caption) {
    let number = reads.len() as u64;
    let stale = reads.iter().filter(|(_, is_stale)| *is_stale).count();
    let place = |at_ms: f64| reads.partition_point(|(at, _)| at.as_ms() < at_ms) as f64 + 0.5;
    let dots = |of_stale: bool, name: &str| {
        let chosen = (1..).zip(reads).filter(|(_, (_, is_stale))| *is_stale == of_stale);
        let count = chosen.clone().count();
        Series {
            figures: vec![Figure::at(0.5, count as f64, count.to_string())],
            values: chosen
                .flat_map(|(index, _)| {
                    [(f64::from(index), Some(f64::from(of_stale))), (f64::from(index), None)]
                })
                .collect(),
            name: name.to_owned(),
            is_harm: of_stale,
        }
    };
    let mut strip = Strip::new(
        text!("Your reads"),
        Unit::Count,
        1.0,
        vec![dots(true, text!("stale")), dots(false, text!("fresh"))],
    );
    let ticks = [1.0, 0.0]
        .into_iter()
        .zip(&strip.lines)
        .map(|(value, line)| Tick { value, text: line.name.clone() });
    strip.axis = Axis { from: -0.5, to: 1.5, ticks: ticks.collect(), ..strip.axis };
    let slots = (number + 2).max(6);
    let ticks = (1..=slots).map(|index| Tick { value: index as f64, text: index.to_string() });
    let band = |span: FaultSpan| TimeSpan {
        from_ms: place(span.from.as_ms()),
        to_ms: span.until.map_or(slots as f64 + 0.5, |until| place(until.as_ms())),
    };
    let chart = Strips {
        time: Axis {
            unit: Unit::Count,
            from: 0.5,
            to: slots as f64 + 0.5,
            ticks: ticks.collect(),
            ..chart.time
        },
        strips: vec![strip],
        faults: faults_since(lab, reads[0].0).into_iter().map(band).collect(),
        marks: marks(lab, &changes(lab), reads[0].0)
            .into_iter()
            .map(|mark| Mark { at_ms: place(mark.at_ms), ..mark })
            .collect(),
        fault: None,
        phases: chart.phases,
    };
    (
        chart,
        Caption::new(
            text!("There is no traffic."),
            count!(
                number,
                "The dot is your last read: {stale} of # stale.",
                "The dots are your last # reads: {stale} stale."
            ),
        ),
    )
}
