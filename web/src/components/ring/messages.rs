//! The messages of the main picture. They alone are rendered in every frame.

use std::rc::Rc;

use ringside_lab::copies::ShownMessage;
use ringside_lab::{Command, Contents};
use ringside_language::text;
use yew::prelude::*;

use super::drawing::{path, view_box};
use crate::components::widgets::{Picture, icon, value_mark};
use crate::engine::{Engine, use_run};
use crate::graphics::ring::{Arrangement, over};
use crate::state::Action;
use ringside_viewer::format;

/// The places of the nodes.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) ring: Rc<Arrangement>,
    /// Whether time runs. Only in a pause does Tab lead from message to message.
    pub(super) playing: bool,
}

/// Each message on its way, with what it carries. A press holds it, and another one lets it go.
#[component]
pub(super) fn Messages(Props { ring, playing }: &Props) -> Html {
    let engine = use_run();
    let messages = use_state(Vec::<ShownMessage>::new);
    use_effect_with((engine.clone(), messages.setter()), |(engine, setter)| {
        engine.watch_messages(Some(setter.to_callback()));
        let engine = engine.clone();
        move || engine.watch_messages(None)
    });
    let placed =
        || messages.iter().filter_map(|it| Some((it, ring.way(it.flight.from, it.flight.to)?)));
    let wires = placed().filter(|(it, _)| it.contents.is_some()).map(|(_, way)| way.path());
    html! {
        <>
            <svg class="copies-wires" viewBox={view_box()} aria-hidden="true">{ path("wire", wires.collect()) }</svg>
            <div>{ for placed().map(|(it, way)| message(&engine, it, over(way.at(it.part), 13.0), *playing)) }</div>
        </>
    }
}

fn message(engine: &Engine, message: &ShownMessage, style: String, playing: bool) -> Html {
    let flight = message.flight;
    let (id, is_held) = (flight.id, flight.held.is_some());
    let Some(contents) = &message.contents else {
        return html! { <i key={id.0} class="over background-message" {style} /> };
    };
    let face = match contents {
        Contents::Value(value) => value_mark(value.as_str()),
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
    let toggle: Callback<()> = engine.on(move |engine| {
        engine.act(if is_held { Command::Release(id) } else { Command::Hold(id) });
    });
    // By the end of a click it may have moved on, so the pointer acts at once and a click only stands for a key.
    let onclick = toggle.filter_reform(|event: MouseEvent| (event.detail() == 0).then_some(()));
    html! {
        <div key={id.0} class="over message" {style}>
            <button type="button" aria-label={name.clone()} title={name} aria-pressed={is_held.to_string()}
                tabindex={(playing && !is_held).then_some("-1")} onpointerdown={toggle.reform(|_| ())}
                onclick={move |event| _ = onclick.emit(event)}>{ face }</button>
            if is_held {
                <button type="button" class="link" onclick={engine.sends(Action::Pick(id))}>{ text!("held \u{2026}") }</button>
            }
        </div>
    }
}
