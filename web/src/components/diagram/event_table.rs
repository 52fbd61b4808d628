//! The table of the events in the window.

use std::rc::Rc;

use ringside_language::{count, text};
use ringside_viewer::features::diagram::DiagramMessage;
use ringside_viewer::pictures::diagram::Row;
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The props of `EventTable`.
#[derive(PartialEq, Properties)]
pub(super) struct EventTableProps {
    /// The events, oldest first, and the number of earlier ones that are left out.
    pub(super) rows: Option<(Rc<Vec<Row>>, usize)>,
    /// The selected event.
    pub(super) chosen: Option<u64>,
}

/// A table with one row per event, whose button selects the event as a click in the picture does.
#[component]
pub(super) fn EventTable(props: &EventTableProps) -> Html {
    let EventTableProps { rows, chosen } = props;
    let runtime = use_runtime();
    let Some((rows, left_out)) = rows else { return Html::default() };
    let row = |row: &Row| {
        let on_click = {
            let number = row.number;
            runtime.send_callback(DiagramMessage::Choose(Some(number)))
        };
        let is_chosen = *chosen == Some(row.number);
        html! {
            <tr key={row.number} class={classes!(is_chosen.then_some("is-chosen"))}>
                <td class="diagram-at">{ &row.at }</td>
                <th scope="row">{ &row.host }</th>
                <td>
                    <button type="button" class="quiet" aria-pressed={is_chosen.to_string()}
                        onclick={on_click}>{ &row.text }</button>
                </td>
                <td class="diagram-at">{ row.lamport }</td>
                <td>{ row.order }</td>
                <td>{ &row.operation }</td>
            </tr>
        }
    };
    html! {
        <div class="diagram-table" tabindex="0" role="region" aria-label={text!("Events in view, as a table")}>
            if *left_out > 0 {
                <p class="empty">
                    { count!(
                        *left_out as u64,
                        "Not listed: # earlier event in this window. Narrow the window, or move it back, to see them.",
                        "Not listed: # earlier events in this window. Narrow the window, or move it back, to see them."
                    ) }
                </p>
            }
            <table>
                <caption class="visually-hidden">{ text!("Events in view") }</caption>
                <thead>
                    <tr>
                        <th scope="col">{ text!("Time, s") }</th>
                        <th scope="col">{ text!("Lane") }</th>
                        <th scope="col">{ text!("Event") }</th>
                        <th scope="col"
                            title={text!("Lamport timestamp: greater than the timestamps of all events that happened before")}>
                            { text!("Lamport") }
                        </th>
                        <th scope="col"
                            title={text!("Whether it happened before or after the selected event, or neither")}>
                            { text!("Order") }
                        </th>
                        <th scope="col">{ text!("Operation") }</th>
                    </tr>
                </thead>
                <tbody>{ for rows.iter().map(row) }</tbody>
            </table>
        </div>
    }
}
