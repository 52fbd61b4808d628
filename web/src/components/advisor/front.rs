//! The Pareto front as a chart.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::axis::Axis;
use ringside_lab::plot::{Plot, Point, PointSeries, Stroke};
use ringside_language::text;
use ringside_planning::advisor::{Advice, AdviceRow};
use ringside_viewer::features::advisor::quorum_of;
use ringside_viewer::state::theme::Theme;
use yew::prelude::*;

use crate::components::compare::sizes;
use crate::components::staleness::{ChartData, ChartPicture};

/// The least latency in milliseconds that is told apart from zero.
const LEAST_MS: f64 = 0.001;

/// Renders the latency and the staleness of all choices, with those on the front filled. The table has the same numbers.
pub(super) fn front(advice: &Advice, selected: Option<Quorum>, theme: Theme) -> Html {
    let on_front = advice.rows.iter().filter(|row| row.is_on_pareto_front);
    let names: Vec<String> =
        on_front.filter_map(quorum_of).map(|quorum| format!("({})", sizes(quorum))).collect();
    let description = text!(
        "Choices that no other choice beats on every measure: {choices}",
        choices = names.join(", ")
    );
    let data =
        ChartData::Plot { plot: Rc::new(plot(advice, selected)), legend: Vec::new(), description };
    html! {
        <figure class="chart">
            <ChartPicture {data} {theme} />
            <figcaption>
                { text!("Higher means more stale reads. Further right means slower reads and writes. No \
                     choice beats a filled dot on every measure.") }
            </figcaption>
        </figure>
    }
}

fn plot(advice: &Advice, selected: Option<Quorum>) -> Plot {
    let point = |(row, ms): (&AdviceRow, f64)| {
        let value = row.all_up.p_stale.high;
        let label = quorum_of(row)
            .filter(|quorum| row.is_on_pareto_front || Some(*quorum) == selected)
            .map(sizes);
        let at = ms.max(LEAST_MS);
        Point { at, value, low: value, high: value, is_faint: !row.is_on_pareto_front, label }
    };
    // The selected one is first, so that it keeps its label.
    let rows = |is_selected| {
        advice.total_latencies().filter(move |(row, _)| (quorum_of(row) == selected) == is_selected)
    };
    let points: Vec<Point> = rows(true).chain(rows(false)).map(point).collect();
    let latencies = || points.iter().map(|point| point.at);
    let slowest = latencies().fold(LEAST_MS, f64::max);
    let fastest = latencies().fold(slowest, f64::min);
    let title = if advice.has_p99() {
        text!("p99 of a read and a write")
    } else {
        text!("p50 of a read and a write")
    };
    let mut across = Axis::linear_ms(title, slowest);
    across.from = across
        .ticks
        .iter()
        .map(|tick| tick.value)
        .filter(|value| *value < fastest)
        .fold(0.0, f64::max);
    across.ticks.retain(|tick| tick.value >= across.from);
    let up = Axis::shares(
        text!("stale reads"),
        points.iter().map(|point| point.value).fold(0.0, f64::max),
    );
    let points = vec![PointSeries { name: String::new(), stroke: Stroke::Solid, points }];
    Plot { point_series: points, ..Plot::of_lines(across, up, Vec::new()) }
}
