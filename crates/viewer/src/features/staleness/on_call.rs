//! The dashboard in an incident, and the chart of its review.

use std::rc::Rc;

use ringside_lab::axis::Unit;
use ringside_lab::frame::Frame;
use ringside_lab::slo::Severity;
use ringside_lab::sorted::sort_by_key;
use ringside_lab::staleness::{ClusterChange, Subject, Timescale, changes};
use ringside_lab::{Command, Instant, Lab};
use ringside_language::text;
use ringside_teaching::lesson::Harm;

use super::live::{empty_chart, marks};
use super::quantity::Quantity;
use super::{NodeColumn, nodes, over_time, slos};
use crate::drawing::strips::{Figure, Series, Strip, Strips, time_axis};
use crate::features::ViewFrame;
use crate::format::thousands;
use crate::state::layout::{ChartSpan, StalenessChart};

/// Returns the words of the worst alert, which name a symptom and never a node.
pub(crate) fn page(lab: &Lab) -> String {
    slos::chart(lab, &lab.slos(Timescale::Compressed), true).1.caption.headline
}

/// Builds a chart with only the measurements, and markers for the student's own actions.
pub(crate) fn chart_on_call(lab: &Lab, frame: &Frame, chart: StalenessChart) -> ViewFrame {
    let Strips { time, strips, .. } = match chart {
        StalenessChart::Nodes => {
            let (mut table, _) = nodes::table(lab, frame, true);
            let has_failures = lab.measured().quorums.failed_reads > 0;
            table.column = if has_failures { NodeColumn::Failed } else { NodeColumn::Stale };
            table
                .rows
                .iter_mut()
                .flat_map(|row| &mut row.cells)
                .for_each(|cell| cell.is_marked = false);
            return ViewFrame::Nodes(Rc::new(table));
        }
        StalenessChart::Slos => slos::chart(lab, &lab.slos(Timescale::Compressed), true).0,
        _ => chart_without_phases(lab),
    };
    let mut marks = marks(&own_changes(lab), Instant::ZERO);
    marks.retain(|mark| mark.at_ms >= time.from);
    ViewFrame::Strips(Rc::new(Strips {
        time,
        strips,
        marks,
        fault: None,
        faults: Vec::new(),
        phases: Vec::new(),
    }))
}

/// Builds "Over time" with only the present figures, because the phases would tell when the fault began.
fn chart_without_phases(lab: &Lab) -> Strips {
    let (chart, seconds) = empty_chart(lab, ChartSpan::WholeRun);
    let all = [Quantity::Stale, Quantity::Failed, Quantity::READ_P99, Quantity::Backlog];
    let mut strips = over_time::strips(lab, &chart, &seconds, &all);
    for line in strips.iter_mut().flat_map(|strip| &mut strip.lines) {
        let present =
            line.figures.pop().map(|last| Figure::at(lab.now().as_ms(), last.value, last.text));
        line.figures = Vec::from_iter(present);
    }
    Strips { strips, ..chart }
}

/// Lists the student's changes, except at a moment at which the scenario acts too.
fn own_changes(lab: &Lab) -> Vec<ClusterChange> {
    let is_own = |change: &ClusterChange| {
        lab.commands().iter().any(|(at, _)| *at == change.at)
            && !matches!(change.subject, Subject::Hints(_))
            && lab.scenario().events.iter().all(|event| event.at != change.at.since_start())
    };
    let mut own = changes(lab);
    own.retain(is_own);
    for change in &mut own {
        // The restart after a wipe must not replace its marker.
        if let Subject::Node(node) = change.subject
            && lab.commands().contains(&(change.at, Command::Wipe(node)))
        {
            change.label = text!("{node} wiped");
        }
        change.label = text!("you: {action}", action = change.label);
    }
    own
}

/// Sets each kind of harm in a run beside that of doing nothing, under the fault, the alert and the student's actions.
pub(crate) fn harm_chart(
    lab: &Lab,
    runs: &[Vec<Harm>; 2],
    fault_at: Instant,
    fault: &str,
) -> Strips {
    let strip = |name: &str, count: fn(&Harm) -> u64| {
        let total = |run: &[Harm]| run.last().map_or(0, count);
        let line = |run: &[Harm], name: &str| Series {
            values: (0..)
                .zip(run.windows(2))
                .map(|(second, ends)| {
                    (
                        (f64::from(second) + 0.5) * 1e3,
                        Some(count(&ends[1]).saturating_sub(count(&ends[0])) as f64),
                    )
                })
                .collect(),
            figures: vec![Figure::at(0.0, total(run) as f64, thousands(total(run)))],
            name: name.to_owned(),
            ..Series::default()
        };
        let lines = vec![
            Series { is_harm: true, ..line(&runs[0], text!("in your run")) },
            line(&runs[1], text!("had you done nothing")),
        ];
        (
            runs.iter().any(|run| total(run) > 0),
            Strip {
                note: Some(text!("in all, and each second").to_owned()),
                ..Strip::new(name, Unit::Count, 5.0, lines)
            },
        )
    };
    let mut strips = vec![
        strip(text!("Failed requests"), |harm| harm.failed),
        strip(text!("Stale reads"), |harm| harm.stale),
        strip(text!("Lost writes"), |harm| harm.lost),
        strip(text!("Slow reads"), |harm| harm.slow),
    ];
    if strips.iter().any(|(has_harm, _)| *has_harm) {
        strips.retain(|(has_harm, _)| *has_harm);
    } else {
        strips = vec![strip(text!("Harm"), |harm| harm.total())];
    }

    let pages = lab
        .slos(Timescale::Compressed)
        .alerts
        .into_iter()
        .filter(|alert| alert.severity == Severity::Page);
    let paged_at = pages
        .map(|alert| Instant::from_us((alert.since_ms * 1e3) as u64))
        .filter(|at| *at >= fault_at)
        .min();
    let mut changes = own_changes(lab);
    changes.extend(paged_at.map(|at| ClusterChange {
        at,
        subject: Subject::Setting("page".to_owned()),
        label: text!("paged").to_owned(),
        is_fault: true,
    }));
    sort_by_key(&mut changes, |change| change.at);
    Strips {
        time: time_axis(0.0, lab.now().as_ms()),
        strips: strips.into_iter().map(|(_, strip)| strip).collect(),
        marks: marks(&changes, Instant::ZERO),
        fault: Some((fault_at.as_ms(), fault.to_owned())),
        faults: Vec::new(),
        phases: Vec::new(),
    }
}
