//! The Staleness view as a whole, and its panel of details.

use ringside_language::text;
use ringside_viewer::pictures::strips::NamedPhase;
use ringside_viewer::state::compare::QuorumChoice;
use ringside_viewer::state::disclosures::{Disclosure, MechanismGroup};
use ringside_viewer::state::layout::{SidePanel, StalenessChart};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::{LayoutMessage, ViewFrame, ViewModel, format};
use yew::prelude::*;

use super::charts::Charts;
use super::curve::{CurveDetails, curve};
use super::live::LiveChart;
use crate::components::picture::{Tool, buttons, view_frame};
use crate::components::widgets::{Panel, text_table};
use crate::runtime::Runtime;

/// Renders the chosen chart under the buttons that choose it.
pub(crate) fn staleness_view(runtime: &Runtime, model: &ViewModel) -> Html {
    super::add_styles();
    let shown = model.layout.staleness_chart;
    let choice = |chart: StalenessChart| {
        Tool::choice(chart.title(), LayoutMessage::ShowChart(chart).into(), chart == shown)
    };
    let details =
        if shown == StalenessChart::Slos { SidePanel::Slos } else { SidePanel::Measurements };
    let can_tune =
        shown == StalenessChart::Slos && !model.is_lesson_shown() && model.embedding.is_none();
    let remedy = can_tune.then(|| anti_entropy_button(runtime));
    let chart = html! {
        if shown == StalenessChart::AfterWrite {
            { curve(model) }
        } else if let ViewFrame::Strips(strips) = &model.snapshot.view_frame {
            <div class="live-room">
                <LiveChart title={shown.title()} strips={strips.clone()} theme={model.layout.theme} {remedy} />
            </div>
        }
    };
    let tools = buttons(runtime, StalenessChart::ALL.map(choice).into());
    view_frame(runtime, model, tools, Some(details), chart)
}

/// Renders the details of the open chart: the figures of the curve, or the charts of the whole run.
pub(crate) fn measurements_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    super::add_styles();
    let snapshot = &model.snapshot;
    html! {
        <Panel name="measurements" title={SidePanel::Measurements.title()}>
            if !model.guide.is_in_challenge() && !model.is_lesson_shown() {
                <p><button type="button" onclick={runtime.send_callback(Offer::Measure)}>{ Offer::Measure.label() }</button></p>
            }
            if model.layout.staleness_chart == StalenessChart::AfterWrite {
                <CurveDetails readings={snapshot.staleness_readings.clone()} predictions={snapshot.predictions.clone()}
                    read_out_ms={model.layout.selected_curve_time_ms} choice={QuorumChoice::of(&snapshot.frame)} />
            } else {
                if let ViewFrame::Strips(strips) = &snapshot.view_frame { { phase_table(&strips.phases) } }
                <Charts readings={snapshot.staleness_readings.clone()} theme={model.layout.theme} playing={model.playing} />
            }
        </Panel>
    }
}

/// Renders a button that opens the period and the rate of anti-entropy.
fn anti_entropy_button(runtime: &Runtime) -> Html {
    let runtime = runtime.clone();
    let onclick = move |_| {
        let group = Disclosure::Group(MechanismGroup::AntiEntropy);
        if !runtime.model().layout.disclosures.is_open(group) {
            runtime.send(LayoutMessage::ToggleDisclosure(group));
        }
        runtime.send(LayoutMessage::ShowPanel(Some(SidePanel::Mechanisms)));
    };
    html! { <button type="button" class="link live-tune" {onclick}>{ text!("Tune anti-entropy") }</button> }
}

/// Renders the figures of all phases, the latest first.
fn phase_table(phases: &[NamedPhase]) -> Option<Html> {
    let row = |NamedPhase { name, counts, .. }: &NamedPhase| {
        let count = |part: u64, cases: u64| text!("{part} of {cases}");
        vec![
            format!("{}: {name}", format::seconds(counts.from)),
            count(counts.stale, counts.reads),
            count(counts.failed, counts.requests),
        ]
    };
    let heads = [text!("Phase"), text!("Stale reads"), text!("Failed requests")];
    (!phases.is_empty())
        .then(|| text_table(text!("Phases"), &heads, phases.iter().rev().map(row).collect()))
}
