//! What the two live charts share: the time axis, its marks and the phases.
//!
//! A chart is a stack of *strips*, which have a point for each second. A `Window` holds the measurements of one second.
//! A *mark* is a label on the time axis for a change to the cluster.

use ringside_lab::staleness::{
    ClusterChange, FaultSpan, OperationKind, Subject, Window, changes, chart_windows, faults_since,
    phase_latencies, resulting_state,
};
use ringside_lab::{Instant, Lab};
use ringside_language::text;

use crate::drawing::strips::{Mark, NamedPhase, SPAN, Strips, TimeSpan, short_name, time_axis};
use crate::format;
use crate::state::layout::ChartSpan;

/// Returns a chart without strips, and the windows that it shows.
pub(super) fn empty_chart(lab: &Lab, span: ChartSpan) -> (Strips, Vec<Window>) {
    let now_ms = lab.now().as_ms();
    let changes = changes(lab);
    let is_whole_run = span == ChartSpan::WholeRun;
    let mut windows = chart_windows(lab, is_whole_run);
    let phases = named_phases(lab, &changes, &windows);
    let minute_ms = (now_ms - SPAN.as_ms()).max(0.0);
    let from_ms = match phases.iter().find(|phase| phase.span.to_ms >= minute_ms) {
        _ if is_whole_run => 0.0,
        Some(first) => first.span.from_ms.max(minute_ms),
        None => minute_ms,
    };
    windows.retain(|window| window.from_ms >= from_ms);
    let start = Instant::from_us((from_ms * 1e3).round() as u64);
    let span = |fault: FaultSpan| TimeSpan {
        from_ms: fault.from.as_ms(),
        to_ms: fault.until.map_or(now_ms, Instant::as_ms),
    };
    let chart = Strips {
        strips: Vec::new(),
        faults: faults_since(lab, start).into_iter().map(span).collect(),
        marks: marks(&changes, start),
        fault: None,
        phases,
        time: time_axis(from_ms, now_ms),
    };
    (chart, windows)
}

fn named_phases(lab: &Lab, changes: &[ClusterChange], windows: &[Window]) -> Vec<NamedPhase> {
    let phases = lab.phases();
    let mut named: Vec<NamedPhase> = Vec::new();
    for (index, (phase, latencies)) in phases.iter().zip(phase_latencies(lab)).enumerate() {
        let next = phases.get(index + 1);
        let span = TimeSpan {
            from_ms: phase.from.as_ms(),
            to_ms: next.map_or(lab.now(), |next| next.from).as_ms(),
        };
        let follows_traffic = named.last().is_some_and(|last| last.span.to_ms >= span.from_ms);
        // The writes that only fill the cluster with keys are no traffic.
        let is_traffic =
            phase.has_traffic && (phase.reads > 0 || follows_traffic || lab.scenario().workload.on);
        if !(is_traffic || next.is_none() && lab.workload().on) {
            continue;
        }
        let so_far = &changes[..changes.partition_point(|change| change.at <= phase.from)];
        let cause = if follows_traffic {
            resulting_state(&so_far[so_far.partition_point(|change| change.at < phase.from)..])
        } else {
            lasting_state(so_far)
        };
        let is_of_partition = |changes: &[ClusterChange], is_fault| matches!(changes, [only] if only.subject == Subject::Partition && only.is_fault == is_fault);
        let follows_brief_heal = named
            .last()
            .is_some_and(|last| last.is_brief() && is_of_partition(&last.changes, false));
        let waits = |kind| [0.5, 0.99].map(|quantile| latencies.quantile_ms(kind, quantile));
        named.push(NamedPhase {
            name: match cause[..] {
                [] => text!("After the change").to_owned(),
                _ if follows_brief_heal && is_of_partition(&cause, true) => {
                    format::capitalised(text!("healed, new partition"))
                }
                _ => format::capitalised(&short_name(&cause)),
            },
            span,
            counts: *phase,
            changes: cause,
            read_ms: waits(OperationKind::Read),
            write_ms: waits(OperationKind::Write),
            backlog: next.map_or(lab.backlog(), |next| next.backlog_before),
            convergence_ms: convergence_ms(lab, windows, span),
        });
    }
    named
}

/// Returns the time, in whole seconds, within which a phase has cleared the backlog with which it began.
fn convergence_ms(lab: &Lab, windows: &[Window], phase: TimeSpan) -> Option<f64> {
    let (earlier, later) =
        windows.split_at(windows.partition_point(|window| window.to_ms <= phase.from_ms));
    let timeout_ms = lab.scenario().cluster.request_timeout.as_ms();
    let before = earlier.last().filter(|before| before.oldest_pending_ms > Some(timeout_ms))?;
    let cleared = later.iter().take_while(|window| window.to_ms <= phase.to_ms).find(|window| {
        window.oldest_pending_ms < Some(window.to_ms - phase.from_ms) && window.debt < before.debt
    })?;
    Some(((cleared.to_ms - phase.from_ms) / 1e3).ceil() * 1e3)
}

/// Returns the R and W and the faults that remain after some changes.
fn lasting_state(changes: &[ClusterChange]) -> Vec<ClusterChange> {
    let mut state = resulting_state(changes);
    state.retain(|change| change.is_fault || change.subject == Subject::Quorum);
    state
}

/// Lists a mark with the state at `start`, and then one for each later moment at which the cluster has changed.
pub(super) fn marks(changes: &[ClusterChange], start: Instant) -> Vec<Mark> {
    let (earlier, later) = changes.split_at(changes.partition_point(|change| change.at <= start));
    let first = Mark { at_ms: start.as_ms(), changes: lasting_state(earlier) };
    let moments = later.chunk_by(|one, other| one.at == other.at);
    Some(first)
        .filter(|first| !first.changes.is_empty())
        .into_iter()
        .chain(
            moments.map(|moment| Mark {
                at_ms: moment[0].at.as_ms(),
                changes: resulting_state(moment),
            }),
        )
        .collect()
}

pub(super) fn share(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

/// Returns the points of a line: the middle of each second in milliseconds, with the `value` of that second.
pub(super) fn points(
    seconds: &[Window],
    value: &dyn Fn(&Window) -> Option<f64>,
) -> Vec<(f64, Option<f64>)> {
    seconds.iter().map(|second| (second.from_ms.midpoint(second.to_ms), value(second))).collect()
}
