//! The details of the selected choice.

use std::rc::Rc;

use ringside_language::{count, text};
use ringside_planning::advisor::{Advice, AdviceRow, Band, Figures, PercentileBands};
use ringside_viewer::features::advisor::AdvisorMessage;
use ringside_viewer::format;
use yew::prelude::*;

use super::table::span;
use super::view::SharedAdvisorState;
use crate::components::compare::Cell;
use crate::runtime::use_runtime;

/// The props of `Details`.
#[derive(PartialEq, Properties)]
pub(super) struct DetailsProps {
    /// The advisor's state.
    pub(super) state: SharedAdvisorState,
    pub(super) advice: Rc<Advice>,
    /// The selected choice.
    pub(super) row: AdviceRow,
}

/// The choice in sentences, with its percentiles, and the ways to see it run.
#[component]
pub(super) fn Details(props: &DetailsProps) -> Html {
    let runtime = use_runtime();
    let DetailsProps { state: SharedAdvisorState(state), advice, row } = props;
    let nodes = state.node_count().ok().flatten();
    let n = row.facts.n;
    let r = row.facts.r;
    let w = row.facts.w;
    let on_run = runtime.send_callback(AdvisorMessage::RunSelected);
    let on_compare = runtime.send_callback(AdvisorMessage::CompareSelected);
    let monotonic = if row.has_monotonic_reads() {
        text!(
            "A client that always asks the same replica never reads an older version than before."
        )
    } else {
        text!(
            "While a write is in progress, a client can read an older version than before, even if it always asks the same replica."
        )
    };
    html! {
        <section class="advisor-details" aria-labelledby="advisor-details-heading">
            <div class="advisor-head">
                <h3 id="advisor-details-heading">{ format!("N = {n}, R = {r}, W = {w}") }</h3>
                <button type="button" class="primary" onclick={on_run}>{ text!("Run it") }</button>
                <button type="button" onclick={on_compare}>{ text!("Compare") }</button>
            </div>
            if !row.meets_slo() {
                <p>{ if row.is_undecided() { text!("The deciding latencies were not measured:") } else { text!("It does not meet the SLO:") } }</p>
                <ul class="advisor-notes">
                    { for row.reasons().into_iter().map(|reason| html! { <li>{ reason }</li> }) }
                </ul>
            }
            <ul class="advisor-answers">
                { for row.summary_sentences(advice, nodes).into_iter().map(|answer| html! { <li>{ answer }</li> }) }
                <li>{ monotonic }</li>
            </ul>
            { percentiles(advice, row) }
        </section>
    }
}

/// Renders the percentiles with all replicas, and while some are down.
fn percentiles(advice: &Advice, row: &AdviceRow) -> Html {
    let line = |name: String, of: PercentileBands| {
        let cell = |band: Option<Band>| {
            let known =
                band.map(|band| Cell::figure(Some(span(band)), format::measured_duration_ms).text);
            html! { <td>{ known.unwrap_or_else(|| text!("not measured").to_owned()) }</td> }
        };
        html! { <tr><th scope="row">{ name }</th>{ for [of.p50, of.p99, of.p99_9].map(cell) }</tr> }
    };
    let lines = |figures: &Figures, down: &str| {
        let name = |name: &str| format!("{name}{down}");
        html! {
            <>
                { line(name(text!("A read takes")), figures.read_ms) }
                { line(name(text!("A write takes")), figures.write_ms) }
                { line(name(text!("Reads are fresh after")), figures.t_visibility_ms) }
            </>
        }
    };
    let down = count!(advice.replicas_down, ", with # replica down", ", with # replicas down");
    html! {
        <div class="view-table" tabindex="0" role="region" aria-label={text!("Predicted percentiles")}>
            <table>
                <thead>
                    <tr>
                        <th scope="col">{ text!("Predicted") }</th>
                        <th scope="col">{ "50%" }</th><th scope="col">{ "99%" }</th><th scope="col">{ "99.9%" }</th>
                    </tr>
                </thead>
                <tbody>
                    { lines(&row.all_up, "") }
                    if let Some(degraded) = &row.with_nodes_down {
                        { lines(degraded, &down) }
                    }
                </tbody>
            </table>
        </div>
    }
}
