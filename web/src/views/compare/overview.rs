//! The predicted table: for each R and W, the stale reads, the faults that it survives and its latencies.

use ringside_lab::guarantees::{ReadGuarantee, Strength};
use ringside_lab::pbs::Quantile;
use ringside_language::text;
use ringside_planning::compare::QuorumChoice;
use ringside_viewer::{ViewModel, format};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::views::picture::RowHighlight;

pub(super) fn overview(runtime: &Runtime, model: &ViewModel) -> Html {
    let in_force = QuorumChoice::of(&model.snapshot.frame);
    let placement = model.snapshot.frame.placement.as_ref();
    let choices = in_force.rows(placement);
    let longest_ms =
        choices.iter().flat_map(|choice| p99_ms(model, *choice)).flatten().fold(0.0, f64::max);
    let highlight = RowHighlight::new(
        &model.selection.highlight(),
        choices.iter().map(|choice| choice.label()),
    );
    let row = |choice: &QuorumChoice| {
        let name = choice.label();
        let r = choice.quorum.r();
        let w = choice.quorum.w();
        // With data centres, several rows have the same R and W.
        let label = match choice.name().filter(|_| placement.is_some()) {
            Some(levels) => text!("Apply R {r}, W {w}: {levels}"),
            None => text!("Apply R {r}, W {w}"),
        };
        let details = model.snapshot.staleness_readings.details.as_ref();
        let guarantee = details.and_then(|details| details.guarantee(*choice));
        let strength = guarantee.map(ReadGuarantee::strength_for_new_writes);
        // The first point of a forecast is for reads that begin right after the write.
        let first_point =
            model.snapshot.predictions.row(*choice).and_then(|forecast| forecast.fresh.first());
        let stale = match (strength, first_point.map(|(_, fresh)| 1.0 - fresh.value)) {
            (Some(Strength::Kept), _) => text!("never").to_owned(),
            (Some(Strength::Broken), _) => text!("possible").to_owned(),
            (_, Some(share)) if share < 0.005 => format!("< {}", format::percent(0.01)),
            (_, Some(share)) => format::whole_percent(share),
            (_, None) => "–".to_owned(),
        };
        let is_bad = strength.is_some_and(|strength| strength != Strength::Kept);
        html! {
            <tr aria-current={(*choice == in_force).then_some("true")} class={highlight.class(&name)}
                onclick={runtime.send_callback(highlight.click(&name, choice.command()))}>
                <th scope="row">
                    <button type="button" title={guarantee.map(|guarantee| guarantee.effect(choice.quorum))}
                        aria-label={label}>{ format!("R {r}, W {w}") }</button>
                    { highlight.note(&name) }
                </th>
                <td class="overview-levels">{ choice.name() }</td>
                <td class={is_bad.then_some("is-bad")}>{ stale }</td>
                <td>{ choice.tolerance(placement).to_string() }</td>
                { for p99_ms(model, *choice).map(|ms| latency(ms, longest_ms)) }
            </tr>
        }
    };
    html! {
        <table class={classes!("overview", placement.map(|_| "has-centres"))} aria-label={text!("Choices of N, R and W")}>
            { highlight.caption() }
            <thead>
                <tr>
                    <th scope="col">{ format!("N {}", in_force.quorum.n()) }</th>
                    <th scope="col" class="overview-levels">{ text!("Read / write level") }</th>
                    <th scope="col">{ text!("Stale right after a write") }</th>
                    <th scope="col">{ text!("Replicas that may fail") }</th>
                    <th scope="col">{ text!("Read p99") }</th>
                    <th scope="col">{ text!("Write p99") }</th>
                </tr>
            </thead>
            <tbody>{ for choices.iter().map(row) }</tbody>
        </table>
    }
}

/// Returns the predicted 99th percentiles of reads and of writes.
fn p99_ms(model: &ViewModel, choice: QuorumChoice) -> [Option<f64>; 2] {
    let Some(forecast) = model.snapshot.predictions.row(choice) else { return [None; 2] };
    // PBS predicts latency at the coordinator, but the run measures it at the client, so add the client's round trip.
    let round_trip_ms = 2.0 * model.scenario.network.client_latency.mean_ms().unwrap_or_default();
    let is_p99 = |quantile: &&Quantile| (quantile.quantile - 0.99).abs() < 1e-9;
    [&forecast.read_ms, &forecast.write_ms]
        .map(|quantiles| Some(quantiles.iter().find(is_p99)?.value_ms + round_trip_ms))
}

fn latency(latency_ms: Option<f64>, longest_ms: f64) -> Html {
    let Some(latency_ms) = latency_ms else { return html! { <td>{ "–" }</td> } };
    let style = format!("--part:{:.3}", latency_ms / longest_ms.max(f64::MIN_POSITIVE));
    html! { <td><i {style} />{ format::measured_duration_ms(latency_ms) }</td> }
}
