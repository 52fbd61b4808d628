//! A look inside a node or a message.

mod message;
mod node;

pub(crate) use message::message_card;
pub(crate) use node::node_panel;

use ringside_lab::panels::inspector::{KeyContents, StampedValue};
use ringside_language::text;
use yew::prelude::*;

use crate::widgets::{client_text, value_text};

const STYLES: &str = include_str!("../../../../static/styles/inspector.css");
/// The maximum number of siblings that are listed for one key.
const MAX_SIBLINGS: usize = 5;

/// Renders a key's row: `head`, and then each value with its clock. Only the values of the selected key have shapes.
fn key_row(head: Html, contents: &KeyContents, selected_key: Option<&str>) -> Html {
    let version = |version: &StampedValue| {
        let value = match version.value.as_deref() {
            Some(value) if selected_key == Some(&contents.key) => value_text(value),
            Some(value) => client_text(value),
            None => text!("deleted").into(),
        };
        html! { <div><b>{ value }</b>{ " " }<span>{ &version.stamp }</span></div> }
    };
    let more = contents.versions.len().saturating_sub(MAX_SIBLINGS);
    html! {
        <tr>
            <th scope="row">{ head }</th>
            <td>
                { for contents.versions.iter().take(MAX_SIBLINGS).map(version) }
                if more > 0 { { text!("+{more} more") } }
            </td>
        </tr>
    }
}
