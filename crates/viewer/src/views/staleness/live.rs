//! What the two live charts share: the time axis, its marks and the phases.
//!
//! A chart is a stack of *strips*, which have a point for each second. A `Window` holds the measurements of one second.
//! A *mark* is a label on the time axis for a change to the cluster.

use ringside_lab::fault_history::{FaultSpan, faults_since};
use ringside_lab::story::Percentile;
use ringside_lab::timeline::ChangeKind;
use ringside_lab::views::staleness::{
    ClusterChange, Limits, OperationKind, Subject, Window, changes, chart_windows, lasting_state,
    phase_latencies, rare_counts_of_phase, resulting_state, typical_age_ms,
};
use ringside_lab::{Instant, Lab};

use crate::state::layout::ChartSpan;
use crate::views::staleness::strips::{
    Mark, NamedPhase, REQUESTS_FOR_P999, SPAN, Strips, TimeSpan, time_axis,
};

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
    let chart = Strips {
        strips: Vec::new(),
        faults: fault_bands(lab, start),
        marks: marks(lab, &changes, start),
        fault: None,
        phases,
        cases: Vec::new(),
        time: time_axis(from_ms, now_ms),
    };
    (chart, windows)
}

/// Lists the times in which the cluster had a fault, if they have lasted beyond a moment.
pub(super) fn fault_bands(lab: &Lab, since: Instant) -> Vec<TimeSpan> {
    let band = |fault: FaultSpan| TimeSpan {
        from_ms: fault.from.as_ms(),
        to_ms: fault.until.unwrap_or(lab.now()).as_ms(),
    };
    faults_since(lab, since).into_iter().map(band).collect()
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
        let writes = phase.requests - phase.reads - phase.failed;
        let waits = |kind, count: u64| {
            Percentile::ALL.map(|percentile| {
                let is_measured = percentile != Percentile::P999 || count >= REQUESTS_FOR_P999;
                latencies.quantile_ms(kind, percentile.quantile()).filter(|_| is_measured)
            })
        };
        let intervals = |kind, count: u64| {
            Percentile::ALL.map(Percentile::quantile).map(|quantile| {
                let error = 2.0 * (quantile * (1.0 - quantile) / count.max(1) as f64).sqrt();
                [quantile - error, quantile + error]
                    .map(|end| latencies.quantile_ms(kind, end.clamp(0.0, 1.0)).unwrap_or_default())
            })
        };
        let mut new = NamedPhase {
            is_compared: false,
            span,
            counts: *phase,
            limits: Limits::of(lab),
            typical_age_ms: typical_age_ms(lab, index),
            changes: Vec::new(),
            read_ms: waits(OperationKind::Read, phase.reads),
            write_ms: waits(OperationKind::Write, writes),
            intervals_ms: [
                intervals(OperationKind::Read, phase.reads),
                intervals(OperationKind::Write, phase.requests - phase.reads),
            ],
            backlog: next.map_or(lab.backlog(), |next| next.backlog_before),
            rare: rare_counts_of_phase(lab, index),
            convergence_ms: convergence_ms(lab, windows, span),
        };
        let previous = if new.is_comparable() || next.is_none() {
            named.iter().rfind(|earlier| earlier.is_comparable()).or(named.first())
        } else {
            named.last()
        };
        if let Some(previous) = previous {
            new.changes = changes_between(changes, previous.counts.from, phase.from);
        }
        if new.changes.is_empty() {
            new.changes = lasting_state(lab, changes, phase.from);
        }
        named.push(new);
    }
    named
}

/// Lists the changes after one moment and up to another. A setting has only its last value, and counts only if it was
/// not set back. A fault counts even if it has ended, because it leaves its traces.
fn changes_between(
    changes: &[ClusterChange],
    after: Instant,
    until: Instant,
) -> Vec<ClusterChange> {
    let [start, end] = [after, until].map(|at| changes.partition_point(|change| change.at <= at));
    let mut between: Vec<ClusterChange> = Vec::new();
    for change in
        changes[start..end].iter().filter(|change| !matches!(change.subject, Subject::Hints(_)))
    {
        let is_setting = !matches!(change.subject, Subject::Node(_) | Subject::Fault(_));
        let is_replaced = |earlier: &mut ClusterChange| {
            let is_removed = change.kind == ChangeKind::Leave && earlier.fault.is_some();
            earlier.subject == change.subject
                && !change.is_side_effect
                && (is_setting || is_removed || earlier.state == change.state)
        };
        let replaces = between.extract_if(.., is_replaced).count() > 0;
        let is_set_back = is_setting
            && replaces
            && changes[..start]
                .iter()
                .rfind(|old| old.subject == change.subject)
                .is_some_and(|old| old.state == change.state);
        between.push(ClusterChange {
            is_side_effect: change.is_side_effect || is_set_back,
            ..change.clone()
        });
    }
    between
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

/// Lists a mark with the state at `start`, and then one for each later moment at which the cluster has changed.
fn marks(lab: &Lab, changes: &[ClusterChange], start: Instant) -> Vec<Mark> {
    let later = &changes[changes.partition_point(|change| change.at <= start)..];
    let first = Mark { at_ms: start.as_ms(), changes: lasting_state(lab, changes, start) };
    let moments = later.chunk_by(|one, other| one.at == other.at);
    std::iter::once(first)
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
