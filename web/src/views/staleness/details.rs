//! The panel "Details" of each chart.

use ringside_lab::story::Picture;
use ringside_lab::views::staleness::ClusterChange;
use ringside_language::{count, text};
use ringside_planning::compare::QuorumChoice;
use ringside_viewer::state::layout::{ChartSpan, SidePanel};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::views::staleness::strips::NamedPhase;
use ringside_viewer::{LayoutMessage, TimeMessage, ViewFrame, ViewModel, format};
use yew::prelude::*;

use super::chart::{data_table, max_rows};
use super::curve::CurveDetails;
use super::runbook::runbook;
use crate::runtime::Runtime;
use crate::views::picture::{Tool, buttons};
use crate::widgets::{Panel, fold, text_table};

/// Renders the details of the open chart.
pub(crate) fn measurements_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    super::add_styles();
    let snapshot = &model.snapshot;
    let shown = model.layout.chart();
    let details = match shown {
        Picture::OverTime => over_time(runtime, model),
        Picture::AfterWrite => html! {
            <>
                <CurveDetails readings={snapshot.staleness_readings.clone()} predictions={snapshot.predictions.clone()}
                    read_out_ms={model.layout.selected_curve_time_ms} choice={QuorumChoice::of(&snapshot.frame)} />
                <p>{ buttons(runtime, fast_forward(model)) }</p>
            </>
        },
        Picture::Slos => runbook(runtime, model),
        _ => Html::default(),
    };
    html! {
        <Panel name="measurements" title={SidePanel::Measurements.title()}>
            { details }
            if let ViewFrame::Strips(strips) = &snapshot.view_frame {
                { fold(text!("The chart as a table"), data_table(shown.title(), &strips.table(max_rows(model.playing)))) }
            }
        </Panel>
    }
}

/// Lists the ways to run ahead at full speed. A lesson keeps time to itself.
fn fast_forward(model: &ViewModel) -> Vec<Tool> {
    if model.guide.has_lesson_card() {
        return Vec::new();
    }
    vec![
        Tool::action(text!("Skip ten minutes"), Some(TimeMessage::SkipTenMinutes.into())),
        Tool::action(Offer::Measure.label(), Some(Offer::Measure.into())),
    ]
}

fn over_time(runtime: &Runtime, model: &ViewModel) -> Html {
    let span = |label, span| {
        Tool::choice(
            label,
            LayoutMessage::SetChartSpan(span).into(),
            span == model.layout.chart_span,
        )
    };
    let totals = model.snapshot.staleness_readings.details.as_ref().map(|details| {
        let measured = &details.measured;
        text!(
            "So far, {stale} of {reads} reads were stale, and {conflicts} returned siblings.",
            stale = measured.staleness.stale,
            reads = measured.staleness.reads,
            conflicts = measured.conflicts.reads
        )
    });
    let skipped = model.snapshot.frame.totals.skipped_writes;
    let skipped = (skipped > 0).then(|| {
        count!(
            skipped,
            "# write was skipped, because its client was still writing that key. It is no failure.",
            "# writes were skipped, because their clients were still writing those keys. They are no failures."
        )
    });
    let [latencies, counts] = match &model.snapshot.view_frame {
        ViewFrame::Strips(strips) if !strips.phases.is_empty() => phase_tables(&strips.phases),
        _ => Default::default(),
    };
    html! {
        <>
            { latencies }
            <div class="view-tools">{ buttons(runtime, vec![span(text!("Last minute"), ChartSpan::LastMinute), span(text!("Whole run"), ChartSpan::WholeRun)]) }</div>
            <p>{ buttons(runtime, fast_forward(model)) }</p>
            { fold(text!("Counts and repairs"), html! { <><p class="sentence">{ totals }{ " " }{ skipped }</p>{ counts }</> }) }
        </>
    }
}

/// Renders the figures of all phases, the latest first: the latencies, of which the chart has only one percentile, and the counts.
fn phase_tables(phases: &[NamedPhase]) -> [Html; 2] {
    let rows = |cells: &dyn Fn(&NamedPhase) -> Vec<String>| {
        let row = |phase: &NamedPhase| {
            let changes: Vec<String> = phase.changes.iter().map(ClusterChange::label).collect();
            [
                vec![format!("{}: {}", format::seconds(phase.counts.from), changes.join("; "))],
                cells(phase),
            ]
            .concat()
        };
        phases.iter().rev().map(row).collect()
    };
    let count = |part: u64, cases: u64| text!("{part} of {cases}");
    let counts = rows(&|NamedPhase { counts, .. }| {
        vec![count(counts.stale, counts.reads), count(counts.failed, counts.requests)]
    });
    let time = |ms: Option<f64>| ms.map_or("–".to_owned(), format::measured_duration_ms);
    let reads = rows(&|phase| phase.read_ms.map(time).into());
    let writes = rows(&|phase| phase.write_ms.map(time).into());
    let ages = rows(&|phase| {
        let worst_ms = phase.typical_age_ms.map(|_| phase.counts.worst_age.as_ms());
        [phase.typical_age_ms, worst_ms].map(time).into()
    });
    let backlogs = rows(&|phase| vec![phase.backlog.to_string(), time(phase.convergence_ms)]);
    let percentiles = [text!("Phase"), text!("median"), "p99", "p99.9"];
    let latencies = html! {
        <>
            { text_table(text!("Read latency"), &percentiles, reads) }
            { text_table(text!("Write latency"), &percentiles, writes) }
        </>
    };
    let counts = html! {
        <>
            { text_table(text!("Phases"), &[text!("Phase"), text!("Stale reads"), text!("Failed requests")], counts) }
            { text_table(text!("Age of stale reads"), &[text!("Phase"), text!("median"), text!("worst" in "age")], ages) }
            { text_table(text!("Repairs"), &[text!("Phase"), text!("Stale replicas"), text!("Convergence")], backlogs) }
        </>
    };
    [latencies, counts]
}
