//! The messages of the main picture. They alone are rendered in every frame.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_lab::ring::ShownMessage;
use ringside_lab::{Command, Contents};
use ringside_language::{count, text};
use ringside_viewer::{SelectionMessage, Viewer, format};
use yew::prelude::*;

use super::drawing::{path, view_box};
use crate::components::widgets::{Picture, icon, value_mark};
use crate::runtime::{Painter, Runtime, use_runtime};
use ringside_viewer::pictures::ring::{Arrangement, overlay_style};

/// The places of the nodes.
#[derive(PartialEq, Properties)]
pub(crate) struct FlyingMessagesProps {
    pub(crate) arrangement: Rc<Arrangement>,
    /// Whether time runs. Only in a pause does Tab lead from message to message.
    pub(crate) playing: bool,
}

/// Each message on its way, with what it carries. A press holds it, and another one lets it go.
#[component]
pub(crate) fn FlyingMessages(
    FlyingMessagesProps { arrangement, playing }: &FlyingMessagesProps,
) -> Html {
    let runtime = use_runtime();
    let messages = use_state(Vec::<ShownMessage>::new);
    use_effect_with((runtime.clone(), messages.setter()), |(runtime, setter)| {
        let painter: Rc<dyn Painter> =
            Rc::new(Mover { shown: RefCell::default(), setter: setter.clone() });
        runtime.add_painter(&painter);
        move || drop(painter)
    });
    let placed = || {
        messages.iter().filter_map(|shown| {
            Some((shown, arrangement.message_path(shown.flight.from, shown.flight.to)?))
        })
    };
    let wires = placed().filter(|(shown, _)| shown.contents.is_some()).map(|(_, way)| way.path());
    html! {
        <>
            <svg class="ring-wires" viewBox={view_box()} aria-hidden="true">{ path("wire", wires.collect()) }</svg>
            <div>{ for placed().map(|(shown, way)| message(&runtime, shown, overlay_style(way.at(shown.part), 13.0), *playing)) }</div>
        </>
    }
}

/// Renders the messages again in each frame in which one has moved.
struct Mover {
    shown: RefCell<Vec<ShownMessage>>,
    setter: UseStateSetter<Vec<ShownMessage>>,
}

impl Painter for Mover {
    fn paint(&self, viewer: &Viewer) {
        let messages = viewer.moving_messages();
        if *self.shown.borrow() != messages {
            self.shown.replace(messages.clone());
            self.setter.set(messages);
        }
    }
}

fn message(runtime: &Runtime, message: &ShownMessage, style: String, playing: bool) -> Html {
    let flight = message.flight;
    let id = flight.id;
    let is_held = flight.held.is_some();
    let Some(contents) = &message.contents else {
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
    let [from, to] = [flight.from, flight.to].map(format::endpoint_name);
    let name = text!(
        "Hold the message from {from} to {to}: {kind}",
        kind = format::kind_name(flight.kind)
    );
    let toggle: Callback<()> = runtime.callback(move |runtime| {
        runtime.send(if is_held { Command::Release(id) } else { Command::Hold(id) });
    });
    // By the end of a click it may have moved on, so the pointer acts at once and a click only stands for a key.
    let onclick = toggle.filter_reform(|event: MouseEvent| (event.detail() == 0).then_some(()));
    html! {
        <div key={id.0} class="over message" {style}>
            <button type="button" aria-label={name.clone()} title={name} aria-pressed={is_held.to_string()}
                tabindex={(playing && !is_held).then_some("-1")} onpointerdown={toggle.reform(|_| ())}
                onclick={move |event| _ = onclick.emit(event)}>{ face }</button>
            if is_held {
                <button type="button" class="link" onclick={runtime.send_callback(SelectionMessage::SelectMessage(id))}>{ text!("held \u{2026}") }</button>
            }
        </div>
    }
}
