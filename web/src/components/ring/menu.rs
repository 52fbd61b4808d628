//! The menu of a node.

use ringside_lab::Command;
use ringside_lab::frame::NodeFrame;
use ringside_language::text;
use ringside_viewer::pictures::ranges::Point;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use yew::prelude::*;

use crate::components::widgets::use_focus_inside;
use crate::engine::use_run;
use crate::graphics::ring::over;
use crate::state::Action;
use crate::state::layout::SidePanel;

/// The node, and its place.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) node: NodeFrame,
    /// All that is known of it.
    pub(super) name: String,
    pub(super) place: Point,
    /// The request that can be sent through it.
    pub(super) form: RequestForm,
}

/// What can be done to a node, with the crash under the pointer.
#[component]
pub(super) fn NodeMenu(Props { node, name, place, form }: &Props) -> Html {
    let (engine, id) = (use_run(), node.id);
    let (menu, onkeydown) = use_focus_inside(id.0.into(), engine.sends(Action::ClearNodes));
    let entry = |(words, command): (&'static str, Option<Command>)| {
        let disabled = command.is_none();
        let onclick = engine.on(move |engine| match command.clone() {
            Some(command) if command.request().is_none() => engine.act(command),
            request => engine.request(request),
        });
        html! { <button type="button" {disabled} {onclick}>{ words }</button> }
    };
    let here = RequestForm { through: Some(id), ..form.clone() };
    let entries = [
        if node.up {
            (text!("Crash"), Some(Command::Crash(id)))
        } else {
            (text!("Restart"), Some(Command::Restart(id)))
        },
        (text!("Cut off"), Some(Command::Isolate(id))),
        if node.paused {
            (text!("Resume"), Some(Command::Resume(id)))
        } else {
            (text!("Pause node"), node.up.then_some(Command::Pause(id)))
        },
        (text!("Wipe"), Some(Command::Wipe(id))),
        (text!("Write here"), here.command(Verb::Put)),
        (text!("Read here"), here.command(Verb::Get)),
    ];
    html! {
        <div ref={menu} class={classes!("menu", "node-menu", (place.y > 0.0).then_some("is-upward"))} tabindex="-1"
            style={over(*place, 0.0)} role="group" aria-label={text!("Node {node}", node = id)} {onkeydown}>
            { for entries.map(entry) }
            <button type="button" onclick={engine.sends(Action::ShowPanel(Some(SidePanel::Faults)))}>
                { text!("Links, clock, leave \u{2026}") }
            </button>
            <small>{ name }</small>
        </div>
    }
}
