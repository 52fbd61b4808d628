//! The Staleness view as a whole, and its panel of details.

use ringside_viewer::state::layout::{SidePanel, StalenessChart};
use ringside_viewer::{LayoutMessage, ViewFrame, ViewModel};
use yew::prelude::*;

use super::charts::Charts;
use super::curve::{CurveDetails, curve};
use super::live::LiveChart;
use crate::components::picture::{Tool, buttons, view_frame};
use crate::components::widgets::Panel;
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
    let chart = html! {
        if shown == StalenessChart::AfterWrite {
            { curve(model) }
        } else if let ViewFrame::Strips(strips) = &model.snapshot.view_frame {
            <div class="live-room">
                <LiveChart title={shown.title()} strips={strips.clone()} theme={model.layout.theme} />
            </div>
        }
    };
    view_frame(
        runtime,
        model,
        buttons(runtime, StalenessChart::ALL.map(choice).into()),
        Some(details),
        chart,
    )
}

/// Renders the details of the open chart: the figures of the curve, or the charts of the whole run.
pub(crate) fn measurements_panel(_: &Runtime, model: &ViewModel) -> Html {
    super::add_styles();
    let snapshot = &model.snapshot;
    html! {
        <Panel name="measurements" title={SidePanel::Measurements.title()}>
            if model.layout.staleness_chart == StalenessChart::AfterWrite {
                <CurveDetails readings={snapshot.staleness_readings.clone()} predictions={snapshot.predictions.clone()}
                    read_out_ms={model.layout.selected_curve_time_ms} quorum={snapshot.frame.quorum} />
            } else {
                <Charts readings={snapshot.staleness_readings.clone()} theme={model.layout.theme} playing={model.playing} />
            }
        </Panel>
    }
}
