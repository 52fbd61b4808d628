//! What the two live charts share: the time axis, its marks and the phases.
//!
//! A chart is a stack of *strips*, which have a point for each second. A `Window` holds the measurements of one second.
//! A *mark* is a label on the time axis for a change to the cluster.

use ringside_lab::staleness::{ClusterChange, Window, changes_since, partitions_since};
use ringside_lab::{Instant, Lab, Levels, Quorum};
use ringside_language::text;

use crate::drawing::strips::{Mark, NamedPhase, SPAN, Strips, TimeSpan, time_axis};
use crate::format;
use crate::state::mechanism::Mechanism;

/// A user who changes R and then W within this many milliseconds means that as one change.
const ONE_CHANGE_MS: f64 = 4_000.0;

/// Returns a chart without strips, and the seconds that it shows.
pub(super) fn empty_chart(lab: &Lab) -> (Strips, Vec<Window>) {
    let now_ms = lab.now().as_ms();
    let partitions = partitions_since(lab, Instant::ZERO).into_iter().map(|span| TimeSpan {
        from_ms: span.from.as_ms(),
        to_ms: span.until.map_or(now_ms, Instant::as_ms),
    });
    let phases = named_phases(lab);
    let first = phases.iter().find(|phase| phase.span.to_ms > now_ms - SPAN.as_ms());
    let time = time_axis(first.map_or(0.0, |phase| phase.span.from_ms), now_ms);
    let mut seconds = lab.recent_seconds();
    seconds.retain(|second| second.from_ms >= time.from);
    let chart = Strips {
        strips: Vec::new(),
        partitions: partitions.filter(|span| span.to_ms > time.from).collect(),
        marks: marks(lab, Instant::from_us((time.from * 1e3).round() as u64)),
        phases,
        time,
    };
    (chart, seconds)
}

fn named_phases(lab: &Lab) -> Vec<NamedPhase> {
    let phases = lab.phases();
    let changes = changes_since(lab, phases[0].from);
    let partitions = partitions_since(lab, phases[0].from);
    let mut named: Vec<NamedPhase> = Vec::new();
    for (index, phase) in phases.iter().enumerate() {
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
        let name = match changes.iter().rfind(|(at, _)| *at == phase.from) {
            _ if partitions.iter().any(|span| span.from == phase.from) => {
                text!("Partition").to_owned()
            }
            _ if partitions.iter().any(|span| span.until == Some(phase.from)) => {
                text!("Healed").to_owned()
            }
            Some((_, change)) if follows_traffic => format::capitalised(&change_label(change)),
            None if follows_traffic => text!("After the change").to_owned(),
            _ => {
                let quorum = quorum_at(lab, &changes, phase.from);
                format::quorum_label(quorum, quorum)
            }
        };
        named.push(NamedPhase { name, span, counts: *phase });
    }
    named
}

/// Lists a mark for each change to the cluster since `start`. Unless consistency levels are set, the list begins with a mark
/// for the R and W of that time.
pub(super) fn marks(lab: &Lab, start: Instant) -> Vec<Mark> {
    let changes = changes_since(lab, start);
    let mut quorum = quorum_at(lab, &changes, start);
    let mut marks = Vec::new();
    if lab.cluster().levels() == Levels::default() {
        marks.push(Mark { at_ms: start.as_ms(), label: format::quorum_label(quorum, quorum) });
    }
    for (index, (at, change)) in changes.iter().enumerate() {
        let label = match (change, changes.get(index + 1)) {
            (ClusterChange::Quorum(..), Some((next, ClusterChange::Quorum(..))))
                if next.since(*at).as_ms() < ONE_CHANGE_MS && lab.workload().on =>
            {
                continue;
            }
            (ClusterChange::Quorum(_, new), _) => {
                format::quorum_label(std::mem::replace(&mut quorum, *new), *new)
            }
            _ => change_label(change),
        };
        marks.push(Mark { at_ms: at.as_ms(), label });
    }
    marks
}

/// Returns the N, R and W of a moment. `changes` must have all changes after it.
fn quorum_at(lab: &Lab, changes: &[(Instant, ClusterChange<'_>)], moment: Instant) -> Quorum {
    let replaced = changes.iter().find_map(|(at, change)| match change {
        ClusterChange::Quorum(old, _) if *at > moment => Some(*old),
        _ => None,
    });
    replaced.unwrap_or(lab.cluster().quorum())
}

fn change_label(change: &ClusterChange<'_>) -> String {
    match *change {
        ClusterChange::Quorum(before, after) => format::quorum_label(before, after),
        ClusterChange::Settings(before, after) => {
            // If several mechanisms were switched at once, the label names only the first one that `find` reaches.
            let mut mechanisms = Mechanism::MAIN.into_iter().rev().chain([Mechanism::Gossip]);
            match mechanisms.find(|mechanism| mechanism.is_on(before) != mechanism.is_on(after)) {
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
        ClusterChange::Slow(node) => text!("{node} slow"),
        ClusterChange::Fast(node) => text!("{node} fast"),
    }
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
