//! The panel of a node in an incident, and the tools that every incident offers.

use ringside_lab::Command;
use ringside_lab::frame::Frame;
use ringside_lab::panels::inspector::KeyContents;
use ringside_language::text;
use ringside_viewer::modes::incident::screen::Login;
use ringside_viewer::{Mechanism, SelectionMessage, format};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::panels::settings::repair_rates;
use crate::runtime::Runtime;
use crate::widgets::{Stepper, client_text, named_switch};

pub(super) fn login(runtime: &Runtime, login: &Login, key: &str, is_time_up: bool) -> Html {
    let sender = runtime.clone();
    let oninput = move |event: InputEvent| {
        sender.send(SelectionMessage::SetKey(
            event.target_unchecked_into::<HtmlInputElement>().value(),
        ));
    };
    let stored = |contents: &KeyContents| {
        let versions = contents.versions.iter().map(|version| {
            format!("{} {}", version.value.as_deref().unwrap_or(text!("deleted")), version.stamp)
        });
        html! { <li>{ client_text(&contents.key) }{ ": " }{ client_text(&format::joined(&versions.collect::<Vec<_>>())) }</li> }
    };
    html! {
        <section aria-label={text!("Node {node}", node = login.node)}>
            <p><b>{ format!("{}: ", login.node) }</b>{ login.facts.join(" · ") }</p>
            <details name="tool">
                <summary>{ text!("Its disk, and requests through it") }</summary>
                <fieldset class="incident-buttons" disabled={is_time_up}>
                    <input type="text" aria-label={text!("Key")} value={key.to_owned()} {oninput} />
                    { command_buttons(runtime, &login.requests) }
                </fieldset>
                <p class="incident-verdict" role="status">{ login.answer.clone() }</p>
                <ul>{ for login.keys.iter().map(stored) }</ul>
            </details>
        </section>
    }
}

pub(super) fn tools(runtime: &Runtime, frame: &Frame, login: Option<&Login>) -> Html {
    let [n, r, w] = [frame.quorum.n(), frame.quorum.r(), frame.quorum.w()];
    let sender = runtime.clone();
    let set = Callback::from(move |(r, w)| sender.send(Command::Quorum { n, r, w }));
    let switch = |mechanism: Mechanism| {
        let mut settings = frame.settings.clone();
        let is_on = mechanism.is_on(&settings);
        mechanism.switch(&mut settings, !is_on);
        named_switch(
            mechanism.title(),
            is_on,
            runtime.send_callback(Command::Settings(Box::new(settings))),
        )
    };
    html! {
        <>
            <details name="tool">
                <summary>{ format!("N = {n}, R = {r}, W = {w}") }</summary>
                <div class="steppers">
                    <Stepper name="R" meaning={text!("must answer a read")} value={r} most={n} on_set={set.reform(move |r| (r, w))} />
                    <Stepper name="W" meaning={text!("must store a write")} value={w} most={n} on_set={set.reform(move |w| (r, w))} />
                </div>
            </details>
            <details name="tool">
                <summary>{ text!("Repairs") }</summary>
                <div class="switches">{ for Mechanism::REPAIRS.map(switch) }</div>
                { repair_rates(runtime, frame) }
            </details>
            <details name="tool">
                <summary>{ text!("Stop, restart or wipe a node, or set its clock") }</summary>
                if let Some(login) = login {
                    <div class="incident-buttons"><b>{ format!("{}:", login.node) }</b>{ command_buttons(runtime, &login.tools) }</div>
                } else {
                    { text!("Log in to the node first.") }
                }
            </details>
        </>
    }
}

/// Renders a button for each list of commands. A button without commands is disabled.
fn command_buttons(runtime: &Runtime, actions: &[(&'static str, Vec<Command>)]) -> Html {
    let button = |(label, commands): (&str, Vec<Command>)| {
        let disabled = commands.is_empty();
        let onclick = runtime.callback(move |runtime| {
            commands.iter().for_each(|command| runtime.send(command.clone()));
        });
        html! { <button type="button" {disabled} {onclick}>{ label }</button> }
    };
    actions.iter().cloned().map(button).collect()
}
