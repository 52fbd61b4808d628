//! The table, with one row per choice of N, R and W.

use ringside_lab::Quorum;
use ringside_lab::sorted::sort_by;
use ringside_language::text;
use yew::prelude::*;

use super::columns::{Cell, Head, sizes};
use ringside_planning::compare::level_names;

/// A choice with its figures.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ChoiceRow {
    pub(crate) quorum: Quorum,
    /// Its effect, or why it fails, for a tooltip.
    pub(crate) title: String,
    pub(crate) cells: Vec<Cell>,
}

/// The contents of the table.
#[derive(PartialEq, Properties)]
pub(crate) struct ChoiceTableProps {
    pub(crate) heads: Vec<Head>,
    pub(crate) rows: Vec<ChoiceRow>,
    /// The number of rows that are shown at first, beside the one in force and the selected one.
    pub(crate) first: usize,
    /// The N, R and W in force.
    pub(crate) in_force: Quorum,
    /// The selected row.
    pub(crate) selected: Option<Quorum>,
    pub(crate) on_press: Callback<Quorum>,
}

/// The column by which rows are sorted, and whether they descend.
type Sorting = Option<(Head, bool)>;

/// A table whose row in force is marked. A press on a head sorts it.
#[component]
pub(crate) fn ChoiceTable(props: &ChoiceTableProps) -> Html {
    let sorting = use_state(Sorting::default);
    let shows_all = use_state(|| false);
    let mut rows: Vec<&ChoiceRow> = props.rows.iter().collect();
    if let Some((head, descends)) = &*sorting
        && let Some(column) = props.heads.iter().position(|other| other == head)
    {
        // Unknown figures are last in either direction.
        let sign = if *descends { -1.0 } else { 1.0 };
        let key =
            |row: &ChoiceRow| row.cells[column].order.map_or(f64::INFINITY, |order| sign * order);
        sort_by(&mut rows, |one, other| key(one).total_cmp(&key(other)));
    }
    let is_shown = |(index, row): &(usize, &ChoiceRow)| {
        let is_marked = row.quorum == props.in_force || Some(row.quorum) == props.selected;
        *shows_all || *index < props.first || is_marked
    };
    let shown: Vec<Html> = rows
        .into_iter()
        .enumerate()
        .filter(is_shown)
        .map(|(_, choice)| row(props, choice))
        .collect();
    let group = |heads: &[Head]| {
        html! { <td colspan={heads.len().to_string()} aria-hidden="true">{ heads[0].group }</td> }
    };
    let has_more = shown.len() < props.rows.len();
    html! {
        <div>
            <div class="choices" tabindex="0" role="region" aria-label={text!("Choices of N, R and W")}>
                <table>
                    <thead>
                        <tr aria-hidden="true"><td />{ for props.heads.chunk_by(|one, next| one.group == next.group).map(group) }</tr>
                        <tr><th scope="col">{ text!("N, R, W") }</th>{ for props.heads.iter().map(|column_head| head(column_head, &sorting)) }</tr>
                    </thead>
                    <tbody>{ shown }</tbody>
                </table>
            </div>
            if has_more {
                <button type="button" class="link" onclick={move |_| shows_all.set(true)}>
                    { text!("Show all {number}", number = props.rows.len()) }
                </button>
            }
        </div>
    }
}

fn head(head: &Head, sorting: &UseStateHandle<Sorting>) -> Html {
    let descends = sorting.as_ref().filter(|(by, _)| by == head).map(|(_, descends)| *descends);
    let (sort, arrow, next) = match descends {
        None => (None, "", Some(false)),
        Some(false) => (Some("ascending"), " \u{2191}", Some(true)),
        Some(true) => (Some("descending"), " \u{2193}", None),
    };
    let next = next.map(|descends| (head.clone(), descends));
    let sorting = sorting.setter();
    html! {
        <th scope="col" aria-sort={sort}>
            <button type="button" aria-label={format!("{} {}", head.group, head.name).trim().to_owned()}
                onclick={move |_| sorting.set(next.clone())}>
                { &head.name }<span aria-hidden="true">{ arrow }</span>
            </button>
        </th>
    }
}

fn row(props: &ChoiceTableProps, row: &ChoiceRow) -> Html {
    let quorum = row.quorum;
    let cell = |cell: &Cell| {
        html! { <td>{ &cell.text }if let Some(measured) = &cell.measured { { " " }<small>{ measured }</small> }</td> }
    };
    html! {
        <tr key={sizes(quorum)} aria-current={(quorum == props.in_force).then_some("true")}>
            <th scope="row">
                <button type="button" title={row.title.clone()} onclick={props.on_press.reform(move |_| quorum)}
                    aria-pressed={props.selected.map(|selected| (selected == quorum).to_string())}>
                    { sizes(quorum) }
                </button>
                <small>{ level_names(quorum) }</small>
            </th>
            { for row.cells.iter().map(cell) }
        </tr>
    }
}
