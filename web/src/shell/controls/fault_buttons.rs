//! The buttons that are always visible: partition, crash a node, and add a node.

use ringside_lab::Command;
use ringside_language::text;
use ringside_viewer::{Message, Snapshot};
use yew::prelude::*;

use crate::runtime::Runtime;

/// Renders the buttons that partition the network and crash a replica, or undo that, and the one that adds a node.
pub(crate) fn fault_buttons(runtime: &Runtime, snapshot: &Snapshot) -> [Html; 3] {
    let frame = &snapshot.frame;
    let button =
        |label: String, message: Option<Message>, hint_if_disabled: Option<&'static str>| {
            if message.as_ref().is_some_and(|message| !runtime.allows(message)) {
                return Html::default();
            }
            let disabled = message.is_none();
            let title = if disabled { hint_if_disabled } else { None };
            let onclick = message.map(|message| runtime.send_callback(message));
            html! { <button type="button" {disabled} {title} {onclick}>{ label }</button> }
        };
    let network = if frame.cuts.is_empty() && frame.clogs.is_empty() && frame.impairments.is_empty()
    {
        let hint = text!("A partition needs nodes on both sides.");
        button(
            text!("Partition").to_owned(),
            snapshot.partition_command.clone().map(Message::from),
            Some(hint),
        )
    } else {
        button(text!("Heal").to_owned(), Some(Command::Heal.into()), None)
    };
    let node = if let Some(down) = snapshot.restartable_node() {
        button(text!("Restart {node}", node = down), Some(Command::Restart(down).into()), None)
    } else {
        let command = snapshot.node_to_crash().map(|node| Command::Crash(node).into());
        button(text!("Crash a node").to_owned(), command, Some(text!("Type a key first.")))
    };
    [network, node, button(text!("Add a node").to_owned(), Some(Message::AddNode), None)]
}
