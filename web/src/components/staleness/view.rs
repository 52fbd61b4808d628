//! The Staleness view as a whole, and its panel of details.

use ringside_viewer::state::layout::{SidePanel, StalenessChart};
use ringside_viewer::{LayoutMessage, LensFrame, View};
use yew::prelude::*;

use super::charts::Charts;
use super::curve::{CurveDetails, curve};
use super::live::LiveChart;
use crate::components::picture::{Tool, view_frame};
use crate::components::widgets::Panel;
use crate::runtime::Runtime;

/// Renders the chosen chart under the buttons that choose it.
pub(crate) fn staleness_view(runtime: &Runtime, view: &View) -> Html {
    let shown = view.layout.staleness_chart;
    let choice = |chart: StalenessChart| {
        Tool::choice(chart.title(), LayoutMessage::ShowChart(chart).into(), chart == shown)
    };
    let details =
        if shown == StalenessChart::Slos { SidePanel::Objectives } else { SidePanel::Measurements };
    let chart = html! {
        if shown == StalenessChart::AfterWrite {
            { curve(view) }
        } else if let LensFrame::Strips(strips) = &view.snapshot.lens {
            <LiveChart title={shown.title()} strips={strips.clone()} theme={view.layout.theme} />
        }
    };
    view_frame(runtime, view, StalenessChart::ALL.map(choice).into(), details, chart)
}

/// Renders the figures of the curve, and the charts of the whole run.
pub(crate) fn measurements_panel(_: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    html! {
        <Panel name="measurements" title={SidePanel::Measurements.title()}>
            <CurveDetails readings={snapshot.readings.clone()} predictions={snapshot.predictions.clone()}
                read_out_ms={view.layout.read_out_ms} quorum={snapshot.frame.quorum} />
            <Charts readings={snapshot.readings.clone()} theme={view.layout.theme} playing={view.playing} />
        </Panel>
    }
}
