//! The messages of the main picture. They alone are rendered in every frame.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_lab::ring::ShownMessage;
use ringside_lab::{Command, Contents};
use ringside_language::{count, text};
use ringside_viewer::pictures::Point;
use ringside_viewer::pictures::ring::{Arrangement, PlacedMessage, overlay_style};
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::{SelectionMessage, Viewer, format};
use web_sys::Element;
use yew::prelude::*;

use super::drawing::{path, view_box};
use super::menu::{held_message_name, message_menu};
use crate::components::widgets::{Picture, icon, value_mark};
use crate::runtime::{Painter, Runtime, use_runtime};

/// The radius of a message, in the SVG units of the picture.
const RADIUS: f64 = 13.0;

/// The props of `FlyingMessages`.
#[derive(PartialEq, Properties)]
pub(crate) struct FlyingMessagesProps {
    /// The positions of the nodes and the clients.
    pub(crate) arrangement: Rc<Arrangement>,
    /// Whether time runs. Only in a pause does Tab lead to the messages that are not held.
    pub(crate) playing: bool,
    /// The centre of the note beside a client, if a note is shown. Held messages keep clear of the note.
    #[prop_or_default]
    pub(crate) note: Option<Point>,
    /// Whether the messages can only be watched, as in the second window.
    #[prop_or_default]
    pub(crate) is_read_only: bool,
}

/// The messages of one frame, and the subject of the open menu.
#[derive(Clone, Default, PartialEq)]
struct MessagesFrame {
    messages: Vec<ShownMessage>,
    menu: Option<MenuSubject>,
}

/// Each message on its way, with what it carries. A click holds a message and opens its menu.
#[component]
pub(crate) fn FlyingMessages(props: &FlyingMessagesProps) -> Html {
    let FlyingMessagesProps { arrangement, note, .. } = props;
    let runtime = use_runtime();
    let frame = use_state(MessagesFrame::default);
    use_effect_with((runtime.clone(), frame.setter()), |(runtime, setter)| {
        let painter: Rc<dyn Painter> =
            Rc::new(Mover { shown: RefCell::default(), setter: setter.clone() });
        runtime.add_painter(&painter);
        move || drop(painter)
    });
    let messages = arrangement.place_messages(&frame.messages, *note);
    let has_menu = |placed: &PlacedMessage<'_>| {
        frame.menu == Some(MenuSubject::Message(placed.message.flight.id))
    };
    let with_contents = messages.iter().filter(|placed| placed.message.contents.is_some());
    let wires: String = with_contents.map(|placed| placed.path.path()).collect();
    html! {
        <>
            <svg class="ring-wires" viewBox={view_box()} aria-hidden="true">{ path("wire", wires) }</svg>
            <div>{ for messages.iter().map(|placed| message(&runtime, placed, props, has_menu(placed))) }</div>
            if let Some(placed) = messages.iter().find(|placed| has_menu(placed)) {
                { message_menu(&runtime, &placed.message.flight, placed.position) }
            }
        </>
    }
}

/// Renders the messages again in each frame in which one has moved.
struct Mover {
    shown: RefCell<MessagesFrame>,
    setter: UseStateSetter<MessagesFrame>,
}

impl Painter for Mover {
    fn paint(&self, viewer: &Viewer) {
        let menu = viewer.model().selection.menu;
        let frame = MessagesFrame { messages: viewer.moving_messages(), menu };
        if *self.shown.borrow() != frame {
            self.shown.replace(frame.clone());
            self.setter.set(frame);
        }
    }
}

fn message(
    runtime: &Runtime,
    placed: &PlacedMessage<'_>,
    props: &FlyingMessagesProps,
    has_menu: bool,
) -> Html {
    let flight = placed.message.flight;
    let id = flight.id;
    let is_held = flight.held.is_some();
    let style = overlay_style(placed.position, RADIUS);
    let Some(contents) = &placed.message.contents else {
        return html! { <i key={id.0} class="over background-message" {style} /> };
    };
    let face = match contents {
        Contents::Value(value) => value_mark(value.as_str()),
        Contents::Siblings(one, other) => html! {
            <i class="siblings">{ value_mark(one.as_str()) }{ value_mark(other.as_str()) }</i>
        },
        Contents::Hashes => html! { <span>{ "#" }</span> },
        Contents::Keys(keys) => html! { <b>{ count!(u64::from(*keys), "# key", "# keys") }</b> },
        Contents::Update => html! { <span>{ "\u{b1}" }</span> },
        Contents::Question => html! { <span>{ "?" }</span> },
        Contents::Acknowledgement => html! { <span>{ icon(Picture::Tick) }</span> },
        Contents::Failure => html! { <span>{ icon(Picture::Close) }</span> },
        Contents::NoValue | Contents::Other => html! { <span /> },
    };
    let name = if is_held {
        held_message_name(&flight)
    } else {
        text!(
            "Hold the message from {from} to {to}: {kind}",
            from = format::endpoint_name(flight.from),
            to = format::endpoint_name(flight.to),
            kind = format::kind_name(flight.kind)
        )
    };
    // The message could move on before the click ends, so it is held as soon as the pointer goes down. Capturing the
    // pointer keeps the click on this button if the held message steps aside.
    let onpointerdown = {
        let runtime = runtime.clone();
        move |event: PointerEvent| {
            if !is_held && let Some(button) = event.target_dyn_into::<Element>() {
                let _ = button.set_pointer_capture(event.pointer_id());
                runtime.send(Command::Hold(id));
            }
        }
    };
    html! {
        <button key={id.0} type="button" class={classes!("over", "message", is_held.then_some("is-held"))} {style}
            aria-label={name.clone()} title={name} aria-expanded={has_menu.to_string()}
            tabindex={(props.playing && !is_held).then_some("-1")} disabled={props.is_read_only} {onpointerdown}
            onclick={runtime.send_callback(SelectionMessage::ToggleMessageMenu(id))}>{ face }</button>
    }
}
