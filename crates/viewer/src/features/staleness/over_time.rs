//! The chart "Over time": stale reads and failed requests under traffic, or else the user's own reads.

use ringside_lab::axis::{Axis, Tick, Unit, format_value};
use ringside_lab::format::rough_share_of;
use ringside_lab::ring::Caption;
use ringside_lab::staleness::{Phase, Window, partitions_since, user_reads};
use ringside_lab::{Instant, Lab};
use ringside_language::{count, text};

use super::live::{empty_chart, marks, points, share};
use super::phase_caption::phase_caption;
use crate::drawing::strips::{Mark, PhaseLabel, Series, Strip, Strips, TimeSpan};

/// The most reads of the user that the chart shows.
const MAX_USER_READS: usize = 12;

/// Builds the chart and its caption. Its latency is that of reads, unless it `shows_writes`.
pub(super) fn chart(lab: &Lab, shows_writes: bool, is_paused: bool) -> (Strips, Caption) {
    let (mut chart, mut seconds) = empty_chart(lab);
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
    let mut stale_copies = small_strip(text!("stale copies"), Unit::Count, &seconds, &|second| {
        Some(second.debt as f64)
    });
    stale_copies.lines[0]
        .figure
        .get_or_insert_with(|| format_value(Unit::Count, lab.backlog() as f64));
    chart.strips = vec![
        Strip::new("", Unit::Share, 0.05, lines),
        latency_strip(lab, &seconds, shows_writes),
        stale_copies,
    ];
    let caption = phase_caption(lab, &chart, &seconds);
    (chart, caption)
}

fn latency_strip(lab: &Lab, seconds: &[Window], shows_writes: bool) -> Strip {
    // `read_ms` and `write_ms` hold the median, p99 and p99.9. The queue of one busy node would not show in a median.
    if shows_writes {
        small_strip(text!("median write"), Unit::Ms, seconds, &|second| second.write_ms[0])
    } else if lab.cluster().service().time.is_some() {
        small_strip(text!("read p99"), Unit::Ms, seconds, &|second| second.read_ms[1])
    } else {
        small_strip(text!("median read"), Unit::Ms, seconds, &|second| second.read_ms[0])
    }
}

fn small_strip(
    name: &str,
    unit: Unit,
    seconds: &[Window],
    value: &dyn Fn(&Window) -> Option<f64>,
) -> Strip {
    let line = Series {
        values: points(seconds, value),
        figure: seconds.last().and_then(value).map(|last| format_value(unit, last)),
        name: name.to_owned(),
        ..Series::default()
    };
    let least_top = if unit == Unit::Ms { 10.0 } else { 20.0 };
    Strip::new(name, unit, least_top, vec![line])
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
    let labels = chart.phases.iter().filter_map(|phase| {
        let span = phase.span;
        // The first and the last second may belong to two phases.
        let within = values
            .iter()
            .filter(|(at_ms, _)| (span.from_ms + 1e3..span.to_ms - 500.0).contains(at_ms));
        let value = within.filter_map(|(_, value)| *value).reduce(f64::max)?;
        Some(PhaseLabel { span, value, text: label(&phase.counts, figure(&phase.counts)?)? })
    });
    let present = lab.traffic_phase().unwrap_or_default();
    Series {
        labels: labels.collect(),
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
    let mut strip = Strip::new(
        "",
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
    let partitions = partitions_since(lab, reads[0].0).into_iter().map(|span| TimeSpan {
        from_ms: place(span.from.as_ms()),
        to_ms: span.until.map_or(slots as f64 + 0.5, |until| place(until.as_ms())),
    });
    let chart = Strips {
        time: Axis {
            unit: Unit::Count,
            from: 0.5,
            to: slots as f64 + 0.5,
            ticks: ticks.collect(),
            ..chart.time
        },
        strips: vec![strip],
        partitions: partitions.collect(),
        marks: marks(lab, reads[0].0)
            .into_iter()
            .map(|mark| Mark { at_ms: place(mark.at_ms), ..mark })
            .collect(),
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
