//! The card of the selected event, with buttons for what can be done with it.

use std::rc::Rc;

use ringside_language::{count, text};
use ringside_viewer::features::diagram::{DiagramMessage, Step};
use ringside_viewer::pictures::diagram::Description;
use ringside_viewer::{Message, SelectionMessage, TimeMessage, format};
use yew::prelude::*;

use crate::components::widgets::KindMark;
use crate::runtime::{Runtime, use_runtime};

/// The props of `EventCard`.
#[derive(PartialEq, Properties)]
pub(super) struct EventCardProps {
    /// The selected event.
    pub(super) event: Option<Rc<Description>>,
    /// The number of its causes, and of its consequences.
    pub(super) parts: (u32, u32),
    /// The logical clocks of the selected event, in words.
    pub(super) clocks: Option<String>,
    /// Whether the selected event is no longer in the journal, or not yet.
    pub(super) gone: bool,
    /// Whether an explanation is open.
    pub(super) explains: bool,
}

/// The selected event with its message, and buttons that lead to other events and to its operation.
#[component]
pub(super) fn EventCard(props: &EventCardProps) -> Html {
    let EventCardProps { event, parts, clocks, gone, explains } = props;
    let runtime = use_runtime();
    html! {
        <div class="diagram-card">
            <div class="diagram-description" role="status" aria-label={text!("Selected event")}>
                { match event {
                    Some(event) => description(event, *parts, clocks.as_deref()),
                    None => hint(*gone, *explains),
                } }
            </div>
            <div class="diagram-steps" role="group" aria-label={text!("Event navigation")}>
                { buttons(&runtime, event.as_deref()) }
            </div>
        </div>
    }
}

fn description(
    event: &Description,
    (causes, consequences): (u32, u32),
    clocks: Option<&str>,
) -> Html {
    let host = event.host.as_ref().map(|host| format!("{host}, "));
    let cone = count!(
        causes,
        "# recorded event may have led to it, and it may have led to {consequences}.",
        "# recorded events may have led to it, and it may have led to {consequences}.",
        consequences = format::thousands(u64::from(consequences))
    );
    html! {
        <>
            <p class="diagram-event">
                <b>{ host }{ format::moment(event.at) }</b>{ ": " }{ &event.text }{ "." }
            </p>
            <p>
                if let Some(message) = &event.message {
                    <KindMark kind={message.kind} />
                    { " " }
                    { text!("{kind} from {sender} to {receiver}, sent {sent}", kind = format::kind_name(message.kind),
                        sender = message.from, receiver = message.to, sent = message.sent) }
                    { ", " }
                    <span class={classes!(message.lost.then_some("is-bad"))}>{ &message.fate }</span>
                    { ". " }
                }
                if let Some(operation) = &event.operation {
                    { text!("Operation: {operation}.") }{ " " }
                }
                <span class="diagram-cone">{ cone }</span>
                if let Some(clocks) = clocks {
                    { " " }{ clocks }
                }
            </p>
        </>
    }
}

fn hint(gone: bool, explains: bool) -> Html {
    let text = match (gone, explains) {
        (true, _) => {
            text!("The selected event is later than the current time, or no longer in the journal.")
        }
        (_, true) => {
            text!(
                "The evidence for the sentences under “Why” is highlighted. Select an event to highlight its causes and consequences instead."
            )
        }
        _ => {
            text!(
                "Hover over a message to read it. Click an event, or use the arrow keys, to highlight its possible causes and consequences."
            )
        }
    };
    html! { <p class="empty">{ text }</p> }
}

fn buttons(runtime: &Runtime, event: Option<&Description>) -> Html {
    let step = |name: &'static str, sign: &'static str, step: Step, disabled: bool| {
        let on_click = runtime.send_callback(DiagramMessage::Step(step));
        html! {
            <button type="button" aria-label={name} title={name} {disabled} onclick={on_click}>
                { sign }
            </button>
        }
    };
    let on_event = |act: fn(&Runtime, &Description)| {
        let runtime = runtime.clone();
        let event = event.cloned();
        Callback::from(move |_: MouseEvent| {
            if let Some(event) = &event {
                act(&runtime, event);
            }
        })
    };
    let request = event.and_then(|event| event.request);
    let has_message = event.is_some_and(|event| event.message.is_some());
    html! {
        <>
            { step(text!("Previous event on the lane"), "◀", Step::Before, false) }
            { step(text!("Next event on the lane"), "▶", Step::After, false) }
            if event.is_some() {
                { step(text!("Other end of the message"), "⤢", Step::Across, !has_message) }
                <button type="button" disabled={request.is_none()} onclick={on_event(|runtime, event| {
                    if let Some(request) = event.request {
                        runtime.send(SelectionMessage::SelectOperation(request));
                    }
                })}>{ text!("Select operation") }</button>
                <button type="button" disabled={request.is_none()} onclick={on_event(|runtime, event| {
                    if let Some(request) = event.request {
                        runtime.send(Message::Explain(request));
                    }
                })}>{ text!("Why?") }</button>
                <button type="button" title={text!("Go to the time of this event")}
                    onclick={on_event(|runtime, event| runtime.send(TimeMessage::ToEntry(event.number, event.at)))}>
                    { text!("Go there") }
                </button>
                <button type="button" class="quiet" aria-label={text!("Deselect event")}
                    onclick={on_event(|runtime, _| runtime.send(DiagramMessage::Choose(None)))}>
                    { text!("Deselect") }
                </button>
            }
        </>
    }
}
