//! The two faults that are always in reach: a cut and a crash.

use ringside_lab::Command;
use ringside_lab::frame::Frame;
use ringside_language::text;
use yew::prelude::*;

use crate::runtime::Runtime;

/// Renders the buttons that cut the network and crash a copy, or undo that. `partition` is the cut, if one is possible.
pub(crate) fn fault_buttons(runtime: &Runtime, frame: &Frame, partition: Option<Command>) -> Html {
    let button = |words: String, command: Option<Command>| {
        let disabled = command.is_none();
        let onclick = command.map(|command| runtime.sends(command));
        html! { <button type="button" {disabled} {onclick}>{ words }</button> }
    };
    let network = if frame.cuts.is_empty() {
        button(text!("Cut the network").to_owned(), partition)
    } else {
        button(text!("Heal the network").to_owned(), Some(Command::Heal))
    };
    let node = if let Some(down) = frame.nodes.iter().find(|it| !it.up && !it.status.is_gone()) {
        button(text!("Restart {node}", node = down.id), Some(Command::Restart(down.id)))
    } else {
        let copy = frame.key.as_ref().and_then(|key| key.replicas.first());
        button(text!("Crash a node").to_owned(), copy.map(|it| Command::Crash(it.node)))
    };
    html! { <div class="hands">{ network }{ node }</div> }
}
