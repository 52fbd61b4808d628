//! The chart "Over time": stale reads and failed requests under traffic, or else the user's own reads.

use std::cmp::Reverse;

use ringside_lab::axis::{Axis, Tick, Unit};
use ringside_lab::format::{configured_duration_ms, measured_duration_ms, rough_share_of};
use ringside_lab::ring::Caption;
use ringside_lab::sorted::sort_by_key;
use ringside_lab::staleness::{
    FaultSpan, OperationKind, Phase, RepairCounts, Window, changes, downtimes_since,
    former_quorums, partitions_since, repairs_since, user_reads,
};
use ringside_lab::{Instant, Lab};
use ringside_language::{count, text};

use super::live::{empty_chart, marks, points, share};
use super::phase_caption::phase_caption;
use crate::drawing::strips::{Mark, NamedPhase, PhaseLabel, Series, Strip, Strips, TimeSpan};
use crate::state::layout::ChartSpan;

/// The most reads of the user that the chart shows.
const MAX_USER_READS: usize = 12;

/// Chooses whose latency the chart shows: that of writes if the last change was one of W alone, or else of reads.
pub(super) fn latency_kind(lab: &Lab) -> OperationKind {
    let quorum = lab.cluster().quorum();
    match former_quorums(lab).pop() {
        Some((at, old))
            if old.r() == quorum.r()
                && old.w() != quorum.w()
                && lab.traffic_phase().is_some_and(|phase| phase.from == at) =>
        {
            OperationKind::Write
        }
        _ => OperationKind::Read,
    }
}

/// Builds the chart and its caption, with the latency of one `kind` of request.
pub(super) fn chart(
    lab: &Lab,
    kind: OperationKind,
    span: ChartSpan,
    is_paused: bool,
) -> (Strips, Caption) {
    let (mut chart, mut seconds) = empty_chart(lab, span, kind);
    let traffic_end_ms = chart
        .phases
        .last()
        .map(|phase| phase.span.to_ms)
        .filter(|end_ms| *end_ms > chart.time.from);
    if !lab.workload().on {
        seconds.retain(|_| traffic_end_ms.is_some());
        let reads = user_reads(lab);
        if reads.last().is_some_and(|(at, _)| Some(at.as_ms()) >= traffic_end_ms) {
            return chart_of_user_reads(
                lab,
                chart,
                &reads[reads.len().saturating_sub(MAX_USER_READS)..],
            );
        }
    }
    let lines = vec![
        Series {
            name: text!("of reads are stale").to_owned(),
            is_harm: true,
            ..share_line(
                lab,
                &chart,
                points(&seconds, &|second| share(second.stale, second.reads)),
                |phase| [phase.stale, phase.reads],
                |_, share| Some(text!("{share} stale")),
            )
        },
        Series {
            name: text!("of requests fail").to_owned(),
            is_alarming: false,
            ..share_line(
                lab,
                &chart,
                points(&seconds, &|second| {
                    share(second.failed, second.reads + second.writes + second.failed)
                }),
                |phase| [phase.failed, phase.requests],
                |phase, share| (phase.failed > 0).then(|| text!("{share} fail")),
            )
        },
    ];
    // `debt` counts the pairs of a key and a replica that is stale for that key. Under traffic its present value
    // changes too fast to be read, so that of the last second is shown until time stops.
    if let Some(last) = seconds.last_mut().filter(|_| is_paused || !lab.workload().on) {
        last.debt = lab.backlog();
    }
    chart.strips = vec![
        Strip::new(Unit::Share, 0.05, lines),
        latency_strip(&chart, &seconds, kind),
        backlog_strip(lab, &chart, &seconds),
    ];
    chart.strips.extend(conflict_strip(&chart, &seconds));
    let caption = phase_caption(lab, &chart, &seconds, kind);
    (chart, caption)
}

fn latency_strip(chart: &Strips, seconds: &[Window], kind: OperationKind) -> Strip {
    // `read_ms` and `write_ms` hold the median, p99 and p99.9.
    let values = |rank: usize| {
        points(seconds, &|second| match kind {
            OperationKind::Read => second.read_ms[rank],
            OperationKind::Write => second.write_ms[rank],
        })
    };
    let present = chart.phases.last().filter(|_| !seconds.is_empty());
    let mut p99 = Series {
        values: values(1),
        figure: present.and_then(|phase| phase.p99_ms).map(measured_duration_ms),
        name: match kind {
            OperationKind::Read => text!("read p99"),
            OperationKind::Write => text!("write p99"),
        }
        .to_owned(),
        ..Series::default()
    };
    p99.labels = phase_labels(chart, &p99.values, &|phase| {
        Some(format!("p99 {}", measured_duration_ms(phase.p99_ms?)))
    });
    let median = Series {
        values: values(0),
        figure: present.and_then(|phase| phase.median_ms).map(measured_duration_ms),
        name: text!("median").to_owned(),
        ..Series::default()
    };
    Strip::new(Unit::Ms, 10.0, vec![p99, median])
}

fn backlog_strip(lab: &Lab, chart: &Strips, seconds: &[Window]) -> Strip {
    let values = points(seconds, &|second| Some(second.debt as f64));
    let line = Series {
        labels: phase_labels(chart, &values, &|phase| {
            Some(text!(
                "converged within {time}",
                time = configured_duration_ms(phase.convergence_ms?)
            ))
        }),
        values,
        figure: Some(seconds.last().map_or(lab.backlog(), |last| last.debt).to_string()),
        name: text!("stale copies").to_owned(),
        ..Series::default()
    };
    Strip {
        note: describe_repairs(lab, chart.time.from),
        ..Strip::new(Unit::Count, 20.0, vec![line])
    }
}

/// Says which mechanisms have repaired how many stale copies since a moment, the largest number first.
fn describe_repairs(lab: &Lab, since_ms: f64) -> Option<String> {
    let RepairCounts { hints, reads, anti_entropy, streaming } =
        repairs_since(lab, (since_ms / 1e3) as u64)?;
    let mut parts = vec![
        (hints, text!("{hints} by hints")),
        (reads, text!("{reads} by reads")),
        (anti_entropy, text!("{anti_entropy} by anti-entropy")),
        (streaming, text!("{streaming} by streaming")),
    ];
    parts.retain(|(count, _)| *count > 0);
    sort_by_key(&mut parts, |(count, _)| Reverse(*count));
    let parts: Vec<String> = parts.into_iter().map(|(_, part)| part).collect();
    (!parts.is_empty()).then(|| text!("repaired: {counts}", counts = parts.join(", ")))
}

/// Returns the strip of the reads that found siblings, if there were any. Its figure covers the present phase.
fn conflict_strip(chart: &Strips, seconds: &[Window]) -> Option<Strip> {
    let since_ms = chart.phases.last()?.span.from_ms;
    let present = seconds.iter().filter(|second| second.from_ms >= since_ms);
    let conflicts = present.clone().map(|second| second.conflicts).sum();
    let reads = present.map(|second| second.reads).sum();
    let line = Series {
        values: points(seconds, &|second| share(second.conflicts, second.reads)),
        figure: (reads > 0).then(|| rough_share_of(conflicts, reads)),
        name: text!("read conflicts").to_owned(),
        ..Series::default()
    };
    seconds
        .iter()
        .any(|second| second.conflicts > 0)
        .then(|| Strip::new(Unit::Share, 0.05, vec![line]))
}

/// Puts the `text` of each phase at the highest value that a line has in that phase.
fn phase_labels(
    chart: &Strips,
    values: &[(f64, Option<f64>)],
    text: &dyn Fn(&NamedPhase) -> Option<String>,
) -> Vec<PhaseLabel> {
    let label = |phase: &NamedPhase| {
        let span = phase.span;
        // The first and the last second may belong to two phases.
        let within = values
            .iter()
            .filter(|(at_ms, _)| (span.from_ms + 1e3..span.to_ms - 500.0).contains(at_ms));
        let value = within.filter_map(|(_, value)| *value).reduce(f64::max)?;
        Some(PhaseLabel { span, value, text: text(phase)? })
    };
    chart.phases.iter().filter_map(label).collect()
}

/// Builds a line whose figures are those of the phases. `counts` gives the part and the whole of a phase's share.
fn share_line(
    lab: &Lab,
    chart: &Strips,
    values: Vec<(f64, Option<f64>)>,
    counts: fn(&Phase) -> [u64; 2],
    label: fn(&Phase, String) -> Option<String>,
) -> Series {
    let figure = |phase: &Phase| {
        let [part, whole] = counts(phase);
        (whole > 0).then(|| rough_share_of(part, whole))
    };
    let present = lab.traffic_phase().unwrap_or_default();
    Series {
        labels: phase_labels(chart, &values, &|phase| label(&phase.counts, figure(&phase.counts)?)),
        figure: figure(&present),
        is_alarming: counts(&present)[0] > 0,
        values,
        ..Series::default()
    }
}

/// Builds a chart with a dot for each read. Its axis counts the reads, because they may be milliseconds or minutes apart.
fn chart_of_user_reads(lab: &Lab, chart: Strips, reads: &[(Instant, bool)]) -> (Strips, Caption) {
    let number = reads.len() as u64;
    let stale = reads.iter().filter(|(_, is_stale)| *is_stale).count();
    let place = |at_ms: f64| reads.partition_point(|(at, _)| at.as_ms() < at_ms) as f64 + 0.5;
    let dots = |of_stale: bool, name: &str| {
        let chosen = (1..).zip(reads).filter(|(_, (_, is_stale))| *is_stale == of_stale);
        Series {
            figure: Some(chosen.clone().count().to_string()),
            values: chosen
                .flat_map(|(index, _)| {
                    [(f64::from(index), Some(f64::from(of_stale))), (f64::from(index), None)]
                })
                .collect(),
            name: name.to_owned(),
            is_harm: of_stale,
            is_alarming: of_stale && stale > 0,
            labels: Vec::new(),
        }
    };
    let mut strip =
        Strip::new(Unit::Count, 1.0, vec![dots(true, text!("stale")), dots(false, text!("fresh"))]);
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
        partitions: partitions_since(lab, reads[0].0).into_iter().map(band).collect(),
        downtimes: downtimes_since(lab, reads[0].0).into_iter().map(band).collect(),
        marks: marks(&changes(lab), reads[0].0)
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
