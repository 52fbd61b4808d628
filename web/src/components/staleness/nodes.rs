//! The table "Nodes".

use std::fmt::Write;
use std::rc::Rc;

use ringside_lab::Command;
use ringside_language::text;
use ringside_viewer::features::staleness::{NodeCell, NodeColumn, NodeRow, NodeTable, Zone};
use ringside_viewer::{Message, SelectionMessage};
use yew::prelude::*;

use super::picker::picker;
use crate::components::widgets::{Choice, Select};
use crate::runtime::{Runtime, use_runtime};

#[derive(PartialEq, Properties)]
pub(super) struct NodesProps {
    pub(super) table: Rc<NodeTable>,
    /// Whether a click on a zone offers to crash it.
    pub(super) can_crash: bool,
}

/// One row for each node. A narrow table shows only one column: the user's choice, or else that of the caption.
#[component]
pub(super) fn Nodes(NodesProps { table, can_crash }: &NodesProps) -> Html {
    let runtime = use_runtime();
    let choice = use_state(|| None);
    let chosen = choice.unwrap_or(table.column);
    let choices = NodeColumn::ALL
        .map(|column| Choice::new(column.heading()[0], column.heading()[0]))
        .to_vec();
    let on_choose = move |name: String| {
        choice.set(NodeColumn::ALL.into_iter().find(|column| column.heading()[0] == name));
    };
    let heading = |column: NodeColumn| {
        let [name, note] = column.heading();
        html! { <th scope="col" class={(column != chosen).then_some("is-optional")}>{ name }{ " " }<small>{ note }</small></th> }
    };
    let has_zones = table.rows.iter().any(|row| row.zone.is_some());
    let group = |(number, rows): (usize, &[NodeRow])| {
        let mut head = has_zones.then(|| {
            let rowspan = rows.len().to_string();
            match &rows[0].zone {
                Some(zone) => html! { <th scope="rowgroup" {rowspan}>{ zone_name(&runtime, zone, number, *can_crash) }</th> },
                None => html! { <td {rowspan} /> },
            }
        });
        html! { <tbody>{ for rows.iter().map(|shown| row(&runtime, shown, head.take(), chosen)) }</tbody> }
    };
    html! {
        <div class="nodes" style={format!("--rows:{}", table.rows.len())}>
            <Select label={text!("Column")} {choices} value={chosen.heading()[0]} {on_choose} />
            <table aria-label={text!("Nodes")}>
                <thead>
                    <tr>if has_zones { <td class="nodes-zone" /> }<td class="nodes-name" />{ for NodeColumn::ALL.map(heading) }</tr>
                </thead>
                { for table.rows.chunk_by(|one, other| one.zone == other.zone).enumerate().map(group) }
            </table>
        </div>
    }
}

fn zone_name(runtime: &Runtime, zone: &Zone, number: usize, can_crash: bool) -> Html {
    if !can_crash {
        return zone.name.clone().into();
    }
    let messages = |commands: &[Command]| commands.iter().cloned().map(Message::from).collect();
    let choices = vec![
        (text!("Crash").to_owned(), messages(&zone.crash)),
        (text!("Restart").to_owned(), messages(&zone.restart)),
    ];
    picker(
        runtime,
        &format!("zone-{number}"),
        &zone.name,
        &text!("All nodes of {zone}:", zone = zone.name),
        choices,
    )
}

fn row(runtime: &Runtime, row: &NodeRow, zone: Option<Html>, chosen: NodeColumn) -> Html {
    let onclick = row.node.map(|node| runtime.send_callback(SelectionMessage::InspectNode(node)));
    let cell = |(cell, column): (&NodeCell, NodeColumn)| {
        html! {
            <td class={classes!(cell.is_marked.then_some("is-marked"), (column != chosen).then_some("is-optional"))} onclick={onclick.clone()}>
                <span>{ &cell.figure }</span>{ " " }<small>{ cell.note.clone() }</small>
                <svg viewBox={format!("0 -100 {} 100", cell.history.len().max(1))} preserveAspectRatio="none" aria-hidden="true">
                    <path d={outline(&cell.history)} />
                </svg>
            </td>
        }
    };
    html! {
        <tr class={row.is_down.then_some("is-down")}>
            { zone }
            <th scope="row" onclick={onclick.clone()}>
                if let Some(node) = row.node {
                    <button type="button" class="link" aria-label={text!("Node {node}")}>{ &row.name }</button>
                } else {
                    { &row.name }
                }
                { " " }<small>{ &row.status }</small>
            </th>
            { for row.cells.iter().zip(NodeColumn::ALL).map(cell) }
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
