//! The Staleness view as a whole.

use ringside_lab::story::Picture;
use ringside_viewer::drawing::scene::Highlight;
use ringside_viewer::state::layout::{Layout, SidePanel};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, ViewFrame, ViewModel};
use yew::prelude::*;

use super::curve::curve;
use super::nodes::Nodes;
use super::picture::{ChartData, ChartPicture};
use crate::runtime::Runtime;
use crate::views::picture::{Tool, buttons, view_frame};
use crate::widgets::group_pickers;

/// Renders the chosen chart under the buttons that choose it.
pub(crate) fn staleness_view(runtime: &Runtime, model: &ViewModel) -> Html {
    super::add_styles();
    let is_free = model.guide.has_row_of_offers() && model.embedding.is_none();
    let chart = match model.layout.chart() {
        Picture::AfterWrite => curve(model, is_free),
        _ if let ViewFrame::OneWrite(write) = &model.snapshot.view_frame => html! {
            <figure class="live" aria-label={Picture::OneWrite.title()}>
                <ChartPicture data={ChartData::OneWrite(write.clone(), model.snapshot.value_marks.clone())} theme={model.layout.theme}
                    highlight={model.selection.highlight()} />
            </figure>
        },
        Picture::Nodes if is_free => html! {
            <>{ live_chart(&model.snapshot.view_frame, &model.layout, is_free, model.selection.highlight()) }{ group_pickers(runtime, model) }</>
        },
        _ => live_chart(
            &model.snapshot.view_frame,
            &model.layout,
            is_free,
            model.selection.highlight(),
        ),
    };
    // The bar of Stage has the charts in its menu.
    let tools = html! {
        if !model.stage.has_bar() { { chart_choice(runtime, ViewKind::Staleness.pictures(), model.layout.chart()) } }
    };
    let has_details = model.layout.has_chart_details();
    view_frame(runtime, model, tools, has_details.then_some(SidePanel::Measurements), chart)
}

/// Renders the buttons that choose among some charts.
pub(crate) fn chart_choice(
    runtime: &Runtime,
    charts: impl IntoIterator<Item = Picture>,
    shown: Picture,
) -> Html {
    let choice = |chart: Picture| {
        Tool::choice(chart.title(), LayoutMessage::ShowPicture(chart).into(), chart == shown)
    };
    html! { <div class="chart-choice">{ buttons(runtime, charts.into_iter().map(choice).collect()) }</div> }
}

/// Renders strips, or the table of the nodes. If the user `is_free`, they can change limits and crash zones.
pub(crate) fn live_chart(
    chart: &ViewFrame,
    layout: &Layout,
    is_free: bool,
    highlight: Highlight,
) -> Html {
    match chart {
        ViewFrame::Strips(strips) => html! {
            <figure class="live" aria-label={layout.chart().title()}>
                <ChartPicture data={ChartData::Strips(strips.clone())} theme={layout.theme} {is_free} {highlight} />
            </figure>
        },
        ViewFrame::Nodes(table) => {
            html! { <Nodes table={table.clone()} can_crash={is_free} {highlight} /> }
        }
        _ => Html::default(),
    }
}
