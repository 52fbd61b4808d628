//! The two lists that share a panel: the event log and the messages in flight.

use std::rc::Rc;

use ringside_lab::{MessageId, RequestId};
use ringside_language::text;
use ringside_viewer::features::readings::log_up_to;
use ringside_viewer::state::layout::LogTab;
use ringside_viewer::{LayoutMessage, Message, SelectionMessage, Snapshot};
use yew::prelude::*;

use super::event_log::EventLog;
use super::messages::MessageList;
use crate::keys;
use crate::keys::{KeyScope, ScopedAction};
use crate::runtime::{Runtime, use_runtime};

/// The lists, and which of them is shown.
#[derive(PartialEq, Properties)]
pub(crate) struct ListsProps {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    /// The list that is shown.
    pub(crate) tab: LogTab,
    /// The message selected on the ring.
    pub(crate) picked: Option<MessageId>,
    /// Whether time runs.
    pub(crate) playing: bool,
}

/// Tabs for the event log and the messages in flight.
#[component]
pub(crate) fn Lists(props: &ListsProps) -> Html {
    let runtime = use_runtime();
    let ListsProps { snapshot, tab, picked, playing } = props;
    let on_select = use_callback(runtime.clone(), |request: RequestId, runtime| {
        runtime.send(SelectionMessage::SelectOperation(request));
    });
    let on_why = use_callback(runtime.clone(), |request: RequestId, runtime| {
        runtime.send(Message::Explain(request));
    });
    let on_more = use_callback(runtime.clone(), |number: u64, runtime| {
        runtime.read(|viewer| log_up_to(viewer, number))
    });
    let selected = snapshot.frame.operation.as_ref().map(|operation| operation.request);
    let body = match tab {
        LogTab::Log => {
            html! {
                <EventLog lines={snapshot.log.clone()} {selected} {on_why} {on_select} fetch_lines_up_to={on_more} />
            }
        }
        LogTab::InFlight => html! {
            <MessageList flights={snapshot.actionable_messages.clone()} flying={snapshot.in_flight_count} picked={*picked}
                clogs={snapshot.frame.clogs.clone()} now={snapshot.frame.now} playing={*playing} />
        },
    };
    let flying = text!("In flight {number}", number = snapshot.in_flight_count);
    html! {
        <section class="panel lists" aria-labelledby="lists-heading">
            <h2 id="lists-heading" class="visually-hidden">{ text!("Events and messages") }</h2>
            <div class="tabs" role="tablist" aria-label={text!("Events and messages")}
                onkeydown={switch_by_key(&runtime, *tab)}>
                { tab_button(&runtime, *tab, LogTab::Log, "tab-log", text!("Event log").to_owned()) }
                { tab_button(&runtime, *tab, LogTab::InFlight, "tab-flights", flying) }
            </div>
            <div class="tab-body" role="tabpanel" id="tab-body" aria-labelledby={id_of(*tab)}>
                { body }
            </div>
        </section>
    }
}

const fn id_of(tab: LogTab) -> &'static str {
    match tab {
        LogTab::Log => "tab-log",
        LogTab::InFlight => "tab-flights",
    }
}

fn tab_button(
    runtime: &Runtime,
    shown: LogTab,
    tab: LogTab,
    id: &'static str,
    text: String,
) -> Html {
    let chosen = shown == tab;
    let on_click = runtime.send_callback(LayoutMessage::ShowTab(tab));
    html! {
        <button type="button" role="tab" {id} aria-selected={chosen.to_string()}
            aria-controls="tab-body" tabindex={if chosen { "0" } else { "-1" }} onclick={on_click}>
            { text }
        </button>
    }
}

/// Returns the handler of the arrow keys, which lead from one tab to the other.
fn switch_by_key(runtime: &Runtime, shown: LogTab) -> Callback<KeyboardEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: KeyboardEvent| {
        let other = match keys::scoped_action(KeyScope::Tabs, &event.key()) {
            Some(ScopedAction::Previous | ScopedAction::Next) if shown == LogTab::Log => {
                LogTab::InFlight
            }
            Some(ScopedAction::Previous | ScopedAction::Next | ScopedAction::First) => LogTab::Log,
            Some(ScopedAction::Last) => LogTab::InFlight,
            _ => return,
        };
        event.prevent_default();
        runtime.send(LayoutMessage::ShowTab(other));
        if let Some(tab) = gloo::utils::document().get_element_by_id(id_of(other)) {
            use wasm_bindgen::JsCast;
            if let Some(tab) = tab.dyn_ref::<web_sys::HtmlElement>() {
                let _ = tab.focus();
            }
        }
    })
}
