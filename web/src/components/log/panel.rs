//! The event log in its panel.

use std::rc::Rc;

use ringside_lab::RequestId;
use ringside_language::text;
use ringside_viewer::{Message, SelectionMessage, Snapshot};
use yew::prelude::*;

use super::event_log::EventLog;
use crate::runtime::use_runtime;

/// The props of `Lists`.
#[derive(PartialEq, Properties)]
pub(crate) struct ListsProps {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The event log, with its heading.
#[component]
pub(crate) fn Lists(props: &ListsProps) -> Html {
    let runtime = use_runtime();
    let ListsProps { snapshot } = props;
    let on_select = use_callback(runtime.clone(), |request: RequestId, runtime| {
        runtime.send(SelectionMessage::SelectOperation(request));
    });
    let on_why = use_callback(runtime.clone(), |request: RequestId, runtime| {
        runtime.send(Message::Explain(request));
    });
    let on_more = use_callback(runtime.clone(), |number: u64, runtime| {
        runtime.read(|viewer| viewer.log_up_to(number))
    });
    let selected = snapshot.frame.operation.as_ref().map(|operation| operation.request);
    html! {
        <section class="panel lists" aria-labelledby="lists-heading">
            <h2 id="lists-heading" class="visually-hidden">{ text!("Event log") }</h2>
            <div class="tab-body">
                <EventLog lines={snapshot.log.clone()} {selected} {on_why} {on_select} fetch_lines_up_to={on_more} />
            </div>
        </section>
    }
}
