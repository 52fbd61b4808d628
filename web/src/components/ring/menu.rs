//! The menu of a node.

use ringside_lab::Command;
use ringside_lab::frame::NodeFrame;
use ringside_language::text;
use ringside_viewer::pictures::Point;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use ringside_viewer::{LayoutMessage, Message, SelectionMessage};
use yew::prelude::*;

use crate::components::widgets::use_focus_inside;
use crate::runtime::use_runtime;
use ringside_viewer::pictures::ring::overlay_style;

/// The node, and its place.
#[derive(PartialEq, Properties)]
pub(super) struct NodeMenuProps {
    pub(super) node: NodeFrame,
    /// A description of the node's full state.
    pub(super) name: String,
    pub(super) position: Point,
    /// The request that can be sent through it.
    pub(super) form: RequestForm,
}

/// The menu of actions on a node. It opens with the crash action under the pointer.
#[component]
pub(super) fn NodeMenu(NodeMenuProps { node, name, position, form }: &NodeMenuProps) -> Html {
    let runtime = use_runtime();
    let id = node.id;
    let (menu, onkeydown) =
        use_focus_inside(id.0.into(), runtime.send_callback(SelectionMessage::ClearNodes));
    let entry = |(label, message): (&'static str, Option<Message>)| {
        html! {
            <button type="button" disabled={message.is_none()} onclick={message.map(|message| runtime.send_callback(message))}>
                { label }
            </button>
        }
    };
    let request = |verb| (!form.key.is_empty()).then_some(Message::RequestThrough(verb, id));
    let entries = [
        if node.up {
            (text!("Crash"), Some(Command::Crash(id).into()))
        } else {
            (text!("Restart"), Some(Command::Restart(id).into()))
        },
        (text!("Cut off"), Some(Command::Isolate(id).into())),
        if node.paused {
            (text!("Resume"), Some(Command::Resume(id).into()))
        } else {
            (text!("Pause node"), node.up.then_some(Command::Pause(id).into()))
        },
        (text!("Wipe"), Some(Command::Wipe(id).into())),
        (text!("Write here"), request(Verb::Put)),
        (text!("Read here"), request(Verb::Get)),
    ];
    html! {
        <div ref={menu} class={classes!("menu", "node-menu", (position.y > 0.0).then_some("is-upward"))} tabindex="-1"
            style={overlay_style(*position, 0.0)} role="group" aria-label={text!("Node {node}", node = id)} {onkeydown}>
            { for entries.map(entry) }
            <button type="button" onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(SidePanel::Faults)))}>
                { text!("Links, clock, leave \u{2026}") }
            </button>
            <small>{ name }</small>
        </div>
    }
}
