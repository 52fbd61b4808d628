//! The charts over virtual time.

use std::rc::Rc;

use ringside_viewer::features::staleness::StalenessReadings;
use ringside_viewer::state::theme::Theme;
use yew::prelude::*;

use super::chart::{Chart, max_rows};
use crate::graphics::charts::{CHARTS, ChartData, Table, TimeChart, closed_windows};

/// The props of `Charts`.
#[derive(PartialEq, Properties)]
pub(super) struct ChartsProps {
    pub(super) readings: Rc<StalenessReadings>,
    /// The colours.
    pub(super) theme: Theme,
    /// Whether time runs.
    pub(super) playing: bool,
}

/// One chart for each metric.
#[component]
pub(super) fn Charts(props: &ChartsProps) -> Html {
    // One bit per chart: whether its table is shown.
    let tables = use_state(|| 0_u32);
    let Some(close) = &props.readings.details else { return Html::default() };
    let source = ChartData {
        windows: closed_windows(&close.windows),
        slo_status: &close.slo_status,
        measured: &close.measured,
    };
    let rows = max_rows(props.playing);
    let chart = |(index, chart): (usize, &TimeChart)| {
        let plot = Rc::new((chart.plot)(&source));
        let bit = 1 << index;
        let shown = *tables & bit != 0;
        let contents = if shown { plot.table(rows) } else { Table::default() };
        let on_toggle_table = {
            let tables = tables.clone();
            Callback::from(move |()| tables.set(*tables ^ bit))
        };
        html! {
            <Chart key={chart.id} id={chart.id} title={chart.title.text()} summary={plot.summary()} {plot}
                table_data={Rc::new(contents)} caption={(chart.summary)(&source)} empty_text={chart.empty_text.text()}
                theme={props.theme} paint_index={index as u32 + 1} shows_table={shown} {on_toggle_table} />
        }
    };
    html! { <div class="charts">{ for CHARTS.iter().enumerate().map(chart) }</div> }
}
