//! The table that Compare opens with: for each R and W, the stale reads, the faults that it survives and its latencies.

use ringside_lab::guarantees::{ReadGuarantee, Strength};
use ringside_lab::{Command, Quorum};
use ringside_language::text;
use ringside_viewer::state::compare::{level_names, quorums_to_compare};
use ringside_viewer::{ViewModel, format};
use yew::prelude::*;

use super::columns::{Figures, Span};
use super::of_run::predicted_figures;
use crate::runtime::Runtime;

pub(super) fn overview(runtime: &Runtime, model: &ViewModel) -> Html {
    let in_force = model.snapshot.frame.quorum;
    let choices: Vec<(Quorum, Figures<'_>)> = quorums_to_compare(in_force)
        .into_iter()
        .map(|quorum| (quorum, predicted_figures(model, quorum)))
        .collect();
    let latencies = choices.iter().flat_map(|(_, figures)| figures.p99_ms).flatten();
    let longest_ms = latencies.map(|(_, high)| high).fold(0.0, f64::max);
    let row = |(quorum, figures): &(Quorum, Figures<'_>)| {
        let [n, r, w] = [quorum.n(), quorum.r(), quorum.w()];
        let details = model.snapshot.staleness_readings.details.as_ref();
        let strength = details
            .and_then(|details| details.guarantee(*quorum))
            .map(ReadGuarantee::strength_for_new_writes);
        let stale = match (strength, figures.stale_share) {
            (Some(Strength::Kept), _) => text!("never").to_owned(),
            (Some(Strength::Broken), _) => text!("possible").to_owned(),
            (_, Some((share, _))) if share < 0.005 => format!("< {}", format::percent(0.01)),
            (_, Some((share, _))) => format::whole_percent(share),
            (_, None) => "\u{2013}".to_owned(),
        };
        let is_bad = strength.is_some_and(|strength| strength != Strength::Kept);
        html! {
            <tr aria-current={(*quorum == in_force).then_some("true")} onclick={runtime.send_callback(Command::Quorum { n, r, w })}>
                <th scope="row">
                    <button type="button" aria-label={text!("Apply R {r}, W {w}")}>{ format!("R {r}, W {w}") }</button>
                </th>
                <td class="overview-levels">{ level_names(*quorum) }</td>
                <td class={is_bad.then_some("is-bad")}>{ stale }</td>
                <td>{ n - r.max(w) }</td>
                { for figures.p99_ms.map(|span| latency(span, longest_ms)) }
            </tr>
        }
    };
    html! {
        <table class="overview" aria-label={text!("Choices of N, R and W")}>
            <thead>
                <tr>
                    <th scope="col">{ format!("N {}", in_force.n()) }</th>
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

fn latency(span: Option<Span>, longest_ms: f64) -> Html {
    let Some((_, latency_ms)) = span else { return html! { <td>{ "\u{2013}" }</td> } };
    let style = format!("--part:{:.3}", latency_ms / longest_ms.max(f64::MIN_POSITIVE));
    html! { <td><i {style} />{ format::measured_duration_ms(latency_ms) }</td> }
}
