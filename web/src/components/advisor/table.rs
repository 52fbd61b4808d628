//! The table of all choices.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_language::text;
use ringside_planning::advisor::{Advice, Failure, Row};
use yew::prelude::*;

use super::column::{Column, groups, sizes};
use super::view::Shared;
use crate::components::widgets::{Picture, icon};
use crate::engine::{Engine, use_run};
use crate::state::advisor::{AdvisorAction, AdvisorState, quorum};

/// The props of `Choices`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The advisor's state.
    pub(super) state: Shared,
    pub(super) advice: Rc<Advice>,
    /// The N, R and W in force, if the run has these latencies.
    pub(super) running: Option<Quorum>,
    /// The selected choice.
    pub(super) selected: Option<Quorum>,
}

/// A table with one row per choice, which can be sorted by each column.
#[component]
pub(super) fn Choices(props: &Props) -> Html {
    let engine = use_run();
    let Props { state: Shared(state), advice, .. } = props;
    let groups = groups(advice);
    let columns: Vec<Column> = groups.iter().flat_map(|(_, columns)| columns).copied().collect();
    let rows = sorted(state, advice, &columns);
    let row = |row: &&Row| {
        let Some(quorum) = quorum(row) else { return Html::default() };
        render_row(&engine, props, &columns, row, quorum)
    };
    html! {
        <div class="advisor-table" tabindex="0" role="region" aria-label={text!("Choices of N, R and W")}>
            <table>
                <caption class="visually-hidden">
                    { text!("Choices of N, R and W, with what is predicted and what was measured") }
                </caption>
                { head(&engine, state, advice, &groups) }
                <tbody>{ for rows.iter().map(row) }</tbody>
            </table>
        </div>
    }
}

/// Returns the rows in the chosen order. Unknown figures are last in either direction.
fn sorted<'a>(state: &AdvisorState, advice: &'a Advice, columns: &[Column]) -> Vec<&'a Row> {
    let mut rows: Vec<&Row> = advice.rows.iter().collect();
    let sorted = state.sorted.and_then(|(at, down)| Some((*columns.get(usize::from(at))?, down)));
    if let Some((column, descends)) = sorted {
        rows.sort_by_cached_key(|row| {
            let measured = quorum(row).and_then(|it| state.measured(it));
            let key = column.key(row, measured);
            // The bits of floats that are not negative have the order of the floats.
            let bits = key.to_bits();
            if descends && key.is_finite() {
                (0, u64::MAX - bits)
            } else {
                (u8::from(key.is_infinite()), bits)
            }
        });
    }
    rows
}

fn head(
    engine: &Engine,
    state: &AdvisorState,
    advice: &Advice,
    groups: &[(&'static str, Vec<Column>)],
) -> Html {
    let mut places = 0_u8..;
    let (mut upper, mut lower) = (Vec::new(), Vec::new());
    for (group, columns) in groups {
        if !group.is_empty() {
            upper.push(
                html! { <th scope="colgroup" colspan={columns.len().to_string()}>{ group }</th> },
            );
        }
        for (column, place) in columns.iter().zip(&mut places) {
            let name = column.head(advice);
            let order = state.sorted.filter(|(at, _)| *at == place).map(|(_, descends)| descends);
            let (sort, arrow) = match order {
                None => (None, ""),
                Some(false) => (Some("ascending"), " \u{2191}"),
                Some(true) => (Some("descending"), " \u{2193}"),
            };
            let label = if group.is_empty() { name.clone() } else { format!("{name}, {group}") };
            let engine = engine.clone();
            let on_click =
                Callback::from(move |_: MouseEvent| engine.advise(AdvisorAction::Sort(place)));
            let rows = group.is_empty().then_some("2");
            let cell = html! {
                <th scope="col" rowspan={rows} aria-sort={sort}>
                    <button type="button" class="quiet" aria-label={label} onclick={on_click}>
                        { name }<span aria-hidden="true">{ arrow }</span>
                    </button>
                </th>
            };
            if group.is_empty() { upper.push(cell) } else { lower.push(cell) }
        }
    }
    html! { <thead><tr>{ for upper }</tr><tr>{ for lower }</tr></thead> }
}

fn render_row(
    engine: &Engine,
    props: &Props,
    columns: &[Column],
    row: &Row,
    quorum: Quorum,
) -> Html {
    let measured = props.state.0.measured(quorum);
    let is_selected = props.selected == Some(quorum);
    let runs = props.running == Some(quorum);
    let engine = engine.clone();
    let on_click =
        Callback::from(move |_: MouseEvent| engine.advise(AdvisorAction::Select(quorum)));
    let failures: Vec<String> = row.failures.iter().map(Failure::words).collect();
    let cell = |column: &Column| {
        let is_met = *column == Column::Meets && row.meets();
        html! {
            <td title={(*column == Column::Meets).then(|| failures.join("; "))}>
                if is_met { { icon(Picture::Fine) }{ " " } }
                { column.cell(row, measured) }
            </td>
        }
    };
    let class = classes!(
        row.meets().then_some("is-met"),
        is_selected.then_some("is-selected"),
        row.is_on_front.then_some("is-on-front")
    );
    html! {
        <tr key={sizes(row)} {class}>
            <th scope="row">
                <button type="button" aria-pressed={is_selected.to_string()} onclick={on_click}>{ sizes(row) }</button>
                if runs { <span class="runs-now">{ text!("runs now") }</span> }
            </th>
            { for columns.iter().skip(1).map(cell) }
        </tr>
    }
}
