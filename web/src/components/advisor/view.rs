//! The advisor as a whole.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_language::{count, text};
use ringside_planning::advisor::{Advice, AdviceRow};
use ringside_viewer::Snapshot;
use ringside_viewer::features::advisor::{AdvisorState, Field, quorum_of};
use ringside_viewer::format::thousands;
use ringside_viewer::state::theme::Theme;
use yew::prelude::*;

use super::details::Details;
use super::file::AdviceFormat;
use super::form::Form;
use super::front::front;
use super::latencies::latency_choice;
use super::table::choices;
use crate::browser::{files, styles};
use crate::components::export::notify_of_download;
use crate::components::widgets::read_more;
use crate::runtime::{Runtime, use_runtime};

const STYLES: &str = include_str!("../../../../static/styles/advisor.css");

/// The props of `AdvisorView`.
#[derive(PartialEq, Properties)]
pub(crate) struct AdvisorViewProps {
    /// A snapshot that has the state of the advisor.
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) theme: Theme,
}

/// The advisor: the latencies, the SLO, the table of choices, and the details of the selected choice.
#[component]
pub(crate) fn AdvisorView(props: &AdvisorViewProps) -> Html {
    styles::add(STYLES);
    let runtime = use_runtime();
    let Some(state) = &props.snapshot.advisor else { return Html::default() };
    let advice = match &state.advice {
        Some(Ok(advice)) => {
            found(&runtime, state, advice, props.snapshot.frame.quorum, props.theme)
        }
        Some(Err(reason)) => html! {
            <p class="advisor-problem" role="alert">{ text!("There is no prediction: {reason}.") }</p>
        },
        None if state.advice_job().is_some() => html! {
            <p class="empty" role="status">{ text!("Predicting\u{2026}") }</p>
        },
        None => Html::default(),
    };
    html! {
        <div class="view-room advisor">
            if state.latencies.is_none() {
                <p class="sentence">
                    { text!("Which N, R and W meet your SLO, with the latencies that you measured?") }
                </p>
            }
            { latency_choice(&runtime, state) }
            <details class="advisor-cluster">
                <summary>{ text!("My cluster and SLO: {objective}", objective = state.text(Field::Slo)) }</summary>
                <Form state={SharedAdvisorState(state.clone())} />
                { read_more("choosing-quorums.html") }
            </details>
            { advice }
        </div>
    }
}

/// The advisor's state as a prop, equal only to itself.
#[derive(Clone, Debug)]
pub(super) struct SharedAdvisorState(pub(super) Rc<AdvisorState>);

impl PartialEq for SharedAdvisorState {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Renders the choices, best first, with the selected one.
fn found(
    runtime: &Runtime,
    state: &Rc<AdvisorState>,
    advice: &Rc<Advice>,
    in_force: Quorum,
    theme: Theme,
) -> Html {
    let selected = state.selected_row(advice);
    let save = |format: AdviceFormat| {
        let runtime = runtime.clone();
        let advice = advice.clone();
        let on_click = Callback::from(move |_: MouseEvent| {
            let (name, kind, content) = format.file(&advice);
            notify_of_download(&runtime, name, files::save_text(name, kind, &content));
        });
        let name = format.name();
        html! {
            <button key={name} type="button" aria-label={text!("Save as {name}")} onclick={on_click}>{ name }</button>
        }
    };
    html! {
        <>
            <p role="status">{ summary(advice) }</p>
            { choices(runtime, state, advice, in_force) }
            <div class="advisor-save" role="group" aria-label={text!("Save the table")}>
                { for AdviceFormat::ALL.into_iter().map(save) }
                <span class="empty">
                    { text!("from {trials} trials each", trials = thousands(advice.trials.into())) }
                </span>
            </div>
            <p class="advisor-hint">{ Advice::describe_model_limits() }</p>
            if let Some(row) = selected {
                <Details state={SharedAdvisorState(state.clone())} advice={advice.clone()} row={row.clone()} />
            }
            { front(advice, selected.and_then(quorum_of), theme) }
        </>
    }
}

/// Says how many choices meet the SLO, and names the cheapest.
fn summary(advice: &Advice) -> String {
    if advice.rows.first().is_some_and(AdviceRow::is_undecided) {
        return text!(
            "No choice is sure to meet the SLO, because the deciding latencies were not measured."
        )
        .to_owned();
    }
    let Some(best) = advice.rows.first().filter(|row| row.meets_slo()) else {
        return text!("No choice meets the SLO. The first choice misses the fewest parts of it.")
            .to_owned();
    };
    let n = best.facts.n;
    let r = best.facts.r;
    let w = best.facts.w;
    count!(
        advice.passing_count() as u64,
        "# choice meets the SLO: N = {n}, R = {r}, W = {w}.",
        "# choices meet the SLO. The cheapest is N = {n}, R = {r}, W = {w}."
    )
}
