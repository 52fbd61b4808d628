//! The Staleness view as a whole.

use ringside_viewer::state::layout::{SidePanel, StalenessChart};
use ringside_viewer::{LayoutMessage, ViewFrame, ViewModel};
use yew::prelude::*;

use super::curve::curve;
use super::nodes::Nodes;
use super::picture::{ChartData, ChartPicture};
use crate::components::picture::{Tool, buttons, view_frame};
use crate::runtime::Runtime;

/// Renders the chosen chart under the buttons that choose it.
pub(crate) fn staleness_view(runtime: &Runtime, model: &ViewModel) -> Html {
    super::add_styles();
    let shown = model.layout.staleness_chart;
    let choice = |chart: StalenessChart| {
        Tool::choice(chart.title(), LayoutMessage::ShowChart(chart).into(), chart == shown)
    };
    let is_free = model.guide.has_row_of_offers() && model.embedding.is_none();
    let chart = match &model.snapshot.view_frame {
        _ if shown == StalenessChart::AfterWrite => curve(model),
        ViewFrame::Strips(strips) => html! {
            <figure class="live" aria-label={shown.title()}>
                <ChartPicture data={ChartData::Strips(strips.clone())} theme={model.layout.theme} can_set_limits={is_free} />
            </figure>
        },
        ViewFrame::Nodes(table) => html! { <Nodes table={table.clone()} can_crash={is_free} /> },
        _ => Html::default(),
    };
    let tools = html! { <div class="chart-choice">{ buttons(runtime, StalenessChart::ALL.map(choice).into()) }</div> };
    view_frame(runtime, model, tools, Some(SidePanel::Measurements), chart)
}
