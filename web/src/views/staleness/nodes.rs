//! The table "Nodes".

use std::fmt::Write;
use std::rc::Rc;

use ringside_lab::frame::NodeGroup;
use ringside_language::text;
use ringside_viewer::SelectionMessage;
use ringside_viewer::drawing::scene::Highlight;
use ringside_viewer::views::staleness::{NodeColumn, NodeRow, NodeTable};
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};
use crate::views::picture::RowHighlight;
use crate::widgets::{Choice, Select, group_button};

#[derive(PartialEq, Properties)]
pub(super) struct NodesProps {
    pub(super) table: Rc<NodeTable>,
    /// Whether a click on a zone offers to crash it.
    pub(super) can_crash: bool,
    pub(super) highlight: Highlight,
}

/// One row for each node. A narrow table shows only one column: the user's choice, or else that of the caption.
#[component]
pub(super) fn Nodes(NodesProps { table, can_crash, highlight }: &NodesProps) -> Html {
    let runtime = use_runtime();
    let choice = use_state(|| None);
    let chosen = choice.unwrap_or(table.column);
    let choices = table
        .columns
        .iter()
        .map(|column| Choice::new(column.heading()[0], column.heading()[0]))
        .collect::<Vec<_>>();
    let on_choose = move |name: String| {
        choice.set(NodeColumn::ALL.into_iter().find(|column| column.heading()[0] == name));
    };
    let heading = |column: NodeColumn| {
        let [name, note] = column.heading();
        let is_unit =
            matches!(column, NodeColumn::Load | NodeColumn::Coordinated | NodeColumn::Latency);
        html! { <th scope="col" class={(column != chosen).then_some("is-optional")}>{ name }{ " " }<small class={is_unit.then_some("is-unit")}>{ note }</small></th> }
    };
    let has_zones = table.rows.iter().any(|row| row.zone.is_some() || row.side.is_some());
    let zone_name =
        |zone: NodeGroup| if *can_crash { group_button(zone, None) } else { zone.title().into() };
    let highlight = RowHighlight::new(highlight, table.rows.iter().map(|row| row.name.clone()));
    let group = |rows: &[NodeRow]| {
        let mut head = has_zones.then(|| {
            let rowspan = rows.len().to_string();
            let side = rows[0].side.map(|side| text!("side {number}", number = side + 1));
            if rows[0].zone.is_none() && side.is_none() {
                return html! { <td {rowspan} /> };
            }
            html! { <th scope="rowgroup" {rowspan}>{ rows[0].zone.map(zone_name) }{ " " }{ side }</th> }
        });
        html! { <tbody>{ for rows.iter().map(|shown| row(&runtime, shown, head.take(), &table.columns, chosen, &highlight)) }</tbody> }
    };
    html! {
        <div class={classes!("nodes", (table.rows.len() > 7).then_some("is-long"))} style={format!("--rows:{}", table.rows.len())}>
            <Select label={text!("Column")} {choices} value={chosen.heading()[0]} {on_choose} />
            <table aria-label={text!("Nodes")}>
                { highlight.caption() }
                <thead>
                    <tr>if has_zones { <td class="nodes-zone" /> }<td class="nodes-name" />{ for table.columns.iter().copied().map(heading) }</tr>
                </thead>
                { for table.rows.chunk_by(|one, other| (one.zone, one.side) == (other.zone, other.side)).map(group) }
            </table>
        </div>
    }
}

fn row(
    runtime: &Runtime,
    row: &NodeRow,
    zone: Option<Html>,
    columns: &[NodeColumn],
    chosen: NodeColumn,
    highlight: &RowHighlight,
) -> Html {
    let onclick = row.node.map(|node| {
        runtime.send_callback(highlight.click(&row.name, SelectionMessage::InspectNode(node)))
    });
    let cell = |column: NodeColumn| {
        let cell = &row.cells[column as usize];
        html! {
            <td class={classes!(cell.is_marked.then_some("is-marked"), (column != chosen).then_some("is-optional"))} onclick={onclick.clone()}>
                <span>{ &cell.figure }</span>{ " " }<small>{ cell.note.clone() }</small>
                <svg viewBox={format!("0 -100 {} 100", cell.history.len().max(1))} preserveAspectRatio="none" aria-hidden="true">
                    <path d={outline(&cell.history)} />
                    if let Some(height) = cell.former {
                        <path class="former" d={format!("M0 -{height}h{}", cell.history.len())} />
                    }
                </svg>
            </td>
        }
    };
    html! {
        <tr class={classes!(row.is_down.then_some("is-down"), highlight.class(&row.name))}>
            { zone }
            <th scope="row" onclick={onclick.clone()}>
                if let Some(node) = row.node {
                    <button type="button" class="link" aria-label={text!("Node {node}")}>{ &row.name }</button>
                } else {
                    { &row.name }
                }
                { " " }<small>{ &row.status }</small>{ highlight.note(&row.name) }
            </th>
            { for columns.iter().copied().map(cell) }
        </tr>
    }
}

/// Returns the SVG path around a cell's history.
fn outline(history: &[u8]) -> String {
    let mut path = "M0 0".to_owned();
    for height in history {
        _ = write!(path, "V-{height}h1");
    }
    path + "V0z"
}
