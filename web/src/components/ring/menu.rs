//! The menus of a node and of a held message.

use ringside_lab::frame::NodeFrame;
use ringside_lab::{Command, Duration, InFlight, MessageKind};
use ringside_language::text;
use ringside_viewer::pictures::Point;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::{LayoutMessage, Message, SelectionMessage, ViewModel, format};
use yew::prelude::*;

use super::node_name::describe_node;
use crate::components::picture::DrawnScene;
use crate::components::widgets::use_focus_inside;
use crate::runtime::{Runtime, use_runtime};

/// The delay that the menu adds to a message. Other messages overtake the delayed message, but with the default
/// timeout its request still succeeds.
const DELAY: Duration = Duration::from_ms(100);

/// The props of `RingMenu`.
#[derive(PartialEq, Properties)]
struct RingMenuProps {
    /// The number of the node or the message. The menu takes the focus whenever this number changes.
    subject: u64,
    /// The class that lays out the menu.
    class: &'static str,
    /// The name of the menu for screen readers.
    name: String,
    /// The centre of the node or the message.
    position: Point,
    /// The scene that `position` is in.
    drawn: DrawnScene,
    /// The entries.
    children: Html,
}

/// A menu at a point of the ring. It holds the focus while it is open, and Escape closes it.
#[component]
fn RingMenu(
    RingMenuProps { subject, class, name, position, drawn, children }: &RingMenuProps,
) -> Html {
    let runtime = use_runtime();
    let (menu, onkeydown) =
        use_focus_inside(*subject, runtime.send_callback(SelectionMessage::CloseMenu));
    let centre = drawn.scene.ring.as_ref().map_or(*position, |layout| layout.ring.centre);
    let [x, y] = [position.x, position.y].map(|length| length * drawn.unit_px);
    let style =
        format!("--x:{x:.1}px;--y:{y:.1}px;--outwards:{:.1}", (position.x - centre.x).signum());
    html! {
        <div ref={menu} class={classes!("menu", "ring-menu", *class, (position.y > centre.y).then_some("is-low"))} tabindex="-1"
            {style} role="group" aria-label={name.clone()} {onkeydown}>
            { children.clone() }
        </div>
    }
}

/// Renders an entry of a menu. An entry without a message is disabled, and one that a challenge forbids is left out.
fn entry(runtime: &Runtime, label: &'static str, message: Option<Message>) -> Html {
    if message.as_ref().is_some_and(|message| !runtime.allows(message)) {
        return Html::default();
    }
    html! {
        <button type="button" disabled={message.is_none()} onclick={message.map(|message| runtime.send_callback(message))}>
            { label }
        </button>
    }
}

/// Renders the menu of a node, which opens with the crash action under the pointer.
pub(super) fn node_menu(
    runtime: &Runtime,
    model: &ViewModel,
    node: &NodeFrame,
    drawn: &DrawnScene,
    position: Point,
) -> Html {
    let id = node.id;
    let request = |verb| (!model.form.key.is_empty()).then_some(Message::RequestThrough(verb, id));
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
        (
            text!("Links, clock, leave \u{2026}"),
            Some(LayoutMessage::ShowPanel(Some(SidePanel::Faults)).into()),
        ),
    ];
    html! {
        <RingMenu subject={u64::from(id.0)} class="node-menu" name={text!("Node {node}", node = id)} {position} drawn={drawn.clone()}>
            { for entries.map(|(label, message)| entry(runtime, label, message)) }
            <small>{ describe_node(&model.snapshot, node) }</small>
        </RingMenu>
    }
}

/// Renders the menu of a held message, which opens beside the message.
pub(super) fn message_menu(
    runtime: &Runtime,
    flight: &InFlight,
    drawn: &DrawnScene,
    position: Point,
) -> Html {
    let id = flight.id;
    // The channel between a client and the store never duplicates a message.
    let can_duplicate = !matches!(flight.kind, MessageKind::Request | MessageKind::Reply);
    let name = held_message_name(flight);
    html! {
        <RingMenu subject={id.0} class="message-menu" name={name.clone()} {position} drawn={drawn.clone()}>
            { entry(runtime, text!("Deliver"), Some(Command::Release(id).into())) }
            { entry(runtime, text!("Drop"), Some(Command::Drop(id).into())) }
            { entry(runtime, text!("Duplicate"), can_duplicate.then_some(Command::Duplicate(id).into())) }
            { entry(runtime, text!("Delay 100 ms"), Some(Message::DeliverLate(id, DELAY))) }
            <small aria-hidden="true">{ name }</small>
        </RingMenu>
    }
}

/// Names a held message by its sender, its receiver and its kind.
pub(super) fn held_message_name(flight: &InFlight) -> String {
    text!(
        "Held message from {from} to {to}: {kind}",
        from = format::endpoint_name(flight.from),
        to = format::endpoint_name(flight.to),
        kind = format::kind_name(flight.kind)
    )
}
