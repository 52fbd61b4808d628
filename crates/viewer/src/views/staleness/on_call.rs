//! The dashboard in an incident, and the chart of its review.

use std::rc::Rc;

use ringside_lab::axis::Unit;
use ringside_lab::frame::Frame;
use ringside_lab::slo::{Severity, Timescale};
use ringside_lab::story::Picture;
use ringside_lab::views::staleness::{ClusterChange, State, Subject, changes};
use ringside_lab::{Instant, Lab};
use ringside_language::text;
use ringside_sorted::sort_by_key;
use ringside_teaching::lesson::Harm;

use super::live::empty_chart;
use super::quantity::Quantity;
use super::{NodeColumn, NodeTable, nodes, over_time, slos};
use crate::format::thousands;
use crate::model::ViewFrame;
use crate::state::layout::ChartSpan;
use crate::views::staleness::strips::{Figure, Mark, Series, Strip, Strips, time_axis};

/// Returns the words of the worst alert, which name a symptom and never a node.
pub(crate) fn page(lab: &Lab) -> String {
    slos::chart(lab, &lab.slos(Timescale::Compressed), true, ChartSpan::LastMinute)
        .1
        .caption
        .headline
}

/// Builds a chart with only the measurements, and markers for the student's own actions.
pub(crate) fn chart_on_call(lab: &Lab, frame: &Frame, chart: Picture) -> ViewFrame {
    let Strips { time, strips, .. } = match chart {
        Picture::Nodes => return ViewFrame::Nodes(Rc::new(table_on_call(lab, frame))),
        Picture::Slos => {
            slos::chart(lab, &lab.slos(Timescale::Compressed), true, ChartSpan::WholeRun).0
        }
        _ => chart_without_phases(lab),
    };
    ViewFrame::Strips(Rc::new(Strips {
        time,
        strips,
        marks: own_marks(lab),
        fault: None,
        faults: Vec::new(),
        phases: Vec::new(),
        cases: Vec::new(),
    }))
}

/// Builds the table "Nodes" without any mark.
pub(crate) fn table_on_call(lab: &Lab, frame: &Frame) -> NodeTable {
    let (mut table, _) = nodes::table(lab, frame, true);
    let has_failures = lab.measured().quorums.failed_reads > 0;
    table.column = if has_failures { NodeColumn::Failed } else { NodeColumn::Stale };
    table.rows.iter_mut().flat_map(|row| &mut row.cells).for_each(|cell| cell.is_marked = false);
    table
}

/// Builds "Over time" with only the present figures, because the phases would tell when the fault began.
fn chart_without_phases(lab: &Lab) -> Strips {
    let (chart, seconds) = empty_chart(lab, ChartSpan::WholeRun);
    let all = [Quantity::Stale, Quantity::Failed, Quantity::READ_P99, Quantity::Backlog];
    let mut strips = over_time::strips(lab, &chart, &seconds, &all, None);
    strips.iter_mut().for_each(|strip| strip.percentile = None);
    // The ages of the stale reads would tell that too.
    strips[0].note = None;
    for line in strips.iter_mut().flat_map(|strip| &mut strip.lines) {
        let present =
            line.figures.pop().map(|last| Figure::at(lab.now().as_ms(), last.value, last.text));
        line.figures = Vec::from_iter(present);
    }
    Strips { strips, ..chart }
}

/// Lists the student's changes, except at a moment at which the scenario acts too.
pub(crate) fn own_changes(lab: &Lab) -> Vec<ClusterChange> {
    let is_own = |change: &ClusterChange| {
        lab.commands().iter().any(|(at, _)| *at == change.at)
            && !matches!(change.subject, Subject::Hints(_))
            && lab.scenario().events.iter().all(|event| event.at != change.at.since_start())
    };
    let mut own = changes(lab);
    own.retain(is_own);
    own
}

/// Marks each moment at which the student has acted.
fn own_marks(lab: &Lab) -> Vec<Mark> {
    let mark = |moment: &[ClusterChange]| {
        let mut changes = moment.to_vec();
        if let Some(main) = changes.iter().position(|change| !change.is_side_effect) {
            changes[..=main].rotate_right(1);
            changes[0].is_own = true;
        }
        Mark { at_ms: moment[0].at.as_ms(), changes }
    };
    own_changes(lab).chunk_by(|one, other| one.at == other.at).map(mark).collect()
}

/// Sets each kind of harm in a run beside that of doing nothing and of two fixes, under the fault, the alert and
/// the student's actions. The figures count from the student's takeover.
pub(crate) fn harm_chart(
    lab: &Lab,
    at_takeover: &Lab,
    runs: &[Vec<Harm>],
    fault_at: Instant,
    fault: &str,
) -> Strips {
    let before = Harm::of(at_takeover);
    let lost = if slos::can_lose_only_deletes(lab) {
        text!("Undone deletes")
    } else {
        text!("Lost writes")
    };
    let mut kinds: Vec<(&str, HarmKind)> = vec![
        (text!("Failed requests"), |harm| harm.failed),
        (text!("Stale reads"), |harm| harm.stale),
        (lost, |harm| harm.lost),
        (text!("Slow reads"), |harm| harm.slow),
    ];
    kinds.retain(|(_, count)| runs.iter().flatten().any(|harm| count(*harm) > 0));
    if kinds.is_empty() {
        kinds.push((text!("Harm"), Harm::total));
    }
    let strip = |(title, count): (&str, HarmKind)| {
        let names =
            [text!("your run"), text!("doing nothing"), text!("tempting fix"), text!("sound fix")];
        let line = |(index, run): (usize, &Vec<Harm>)| {
            let after = run.last().map_or(0, |last| count(*last).saturating_sub(count(before)));
            Series {
                values: per_second(run, count),
                figures: vec![Figure::at(
                    at_takeover.now().as_ms(),
                    after as f64,
                    thousands(after),
                )],
                name: names[index].to_owned(),
                is_harm: index == 0,
                limit: 0.0,
            }
        };
        Strip {
            note: Some(text!("since you took over").to_owned()),
            ..Strip::new(title, Unit::Count, 5.0, runs.iter().enumerate().map(line).collect())
        }
    };

    let pages = lab
        .slos(Timescale::Compressed)
        .alerts
        .into_iter()
        .filter(|alert| alert.severity == Severity::Page);
    let paged_at = pages
        .map(|alert| Instant::from_us((alert.since_ms * 1e3) as u64))
        .filter(|at| *at >= fault_at)
        .min();
    let page = paged_at.map(|at| {
        let subject = Subject::Setting("page".to_owned());
        Mark { at_ms: at.as_ms(), changes: vec![ClusterChange::new(at, subject, State::Paged)] }
    });
    let mut marks: Vec<Mark> = page.into_iter().chain(own_marks(lab)).collect();
    sort_by_key(&mut marks, |mark| mark.changes[0].at);
    Strips {
        time: time_axis(0.0, lab.now().as_ms()),
        strips: kinds.into_iter().map(strip).collect(),
        marks,
        fault: Some((fault_at.as_ms(), fault.to_owned())),
        faults: Vec::new(),
        phases: Vec::new(),
        cases: Vec::new(),
    }
}

/// Picks one kind of harm.
type HarmKind = fn(Harm) -> u64;

fn per_second(run: &[Harm], count: HarmKind) -> Vec<(f64, Option<f64>)> {
    let point = |(second, ends): (u32, &[Harm])| {
        (
            (f64::from(second) + 0.5) * 1e3,
            Some(count(ends[1]).saturating_sub(count(ends[0])) as f64),
        )
    };
    (0..).zip(run.windows(2)).map(point).collect()
}
