//! The event log in its panel.

use std::rc::Rc;

use ringside_lab::RequestId;
use ringside_lab::frame::LogFilter;
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{Message, SelectionMessage, Snapshot};
use yew::prelude::*;

use super::event_log::EventLog;
use crate::runtime::use_runtime;
use crate::shell::controls::{MAX_KEY_LENGTH, TextField};
use crate::widgets::glossary::Term;
use crate::widgets::{Explained, Panel};

/// The props of `LogPanel`.
#[derive(PartialEq, Properties)]
pub(crate) struct LogPanelProps {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) filter: LogFilter,
}

/// The event log, and the digest by which two runs can be compared.
#[component]
pub(crate) fn LogPanel(props: &LogPanelProps) -> Html {
    let runtime = use_runtime();
    let LogPanelProps { snapshot, filter } = props;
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
    let on_key = use_callback(
        (runtime.clone(), filter.has_only_failures),
        |key, (runtime, has_only_failures)| {
            runtime.send(SelectionMessage::FilterLog(LogFilter {
                key,
                has_only_failures: *has_only_failures,
            }));
        },
    );
    let toggled = LogFilter { has_only_failures: !filter.has_only_failures, ..filter.clone() };
    html! {
        <Panel name="log" title={SidePanel::Log.title()}>
            <div class="log-filter">
                <TextField label={text!("Only key")} text={filter.key.clone()} max_length={MAX_KEY_LENGTH} placeholder={text!("any")} on_text={on_key} />
                <label class="check">
                    <input type="checkbox" checked={filter.has_only_failures} onchange={runtime.send_callback(SelectionMessage::FilterLog(toggled))} />
                    { text!("Only failed or stale") }
                </label>
            </div>
            <EventLog filter={filter.clone()} lines={snapshot.log.clone()} {selected} {on_why} {on_select} fetch_lines_up_to={on_more} />
            // An output element is a live region by default, and this one changes with every event.
            <p class="digest">
                <span aria-hidden="true"><Explained of={Term::RunDigest}>{ text!("Digest") }</Explained></span>
                { " " }<output aria-label={text!("Digest")} aria-live="off">{ &snapshot.frame.digest }</output>
            </p>
        </Panel>
    }
}
