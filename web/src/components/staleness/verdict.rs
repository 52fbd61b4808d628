//! The panel that shows the consistency checkers' verdict on the history (the client operations) of the selected key.
//!
//! A *witness* is a set of operations that proves a violation. The *breach* is the first reply to a client after which
//! the history was no longer linearizable.

use ringside_lab::RequestId;
use ringside_lab::verdict::{Breach, SessionVerdict, Verdict, WitnessFrame, WitnessOperation};
use ringside_language::{count, text, translated};
use ringside_viewer::features::readings::KeyVerdict;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, SelectionMessage, TimeMessage, format};
use yew::prelude::*;

use crate::components::shell::back_to_ring;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Panel, Picture, icon};
use crate::runtime::use_runtime;

/// The props of `VerdictPanel`.
#[derive(PartialEq, Properties)]
pub(crate) struct VerdictPanelProps {
    /// The verdict on the selected key.
    pub(crate) verdict: KeyVerdict,
}

/// Shows whether the key has been linearizable so far, which session guarantees have held, and the operations that
/// prove a violation.
#[component]
pub(crate) fn VerdictPanel(props: &VerdictPanelProps) -> Html {
    let runtime = use_runtime();
    let on_select = use_callback(runtime.clone(), |request: RequestId, runtime| {
        runtime.send(SelectionMessage::SelectOperation(request));
        // Open the Operation panel, which lists the operation's steps, and switch to the Ring view beside it.
        runtime.send(LayoutMessage::ShowPanel(Some(SidePanel::Operation)));
        back_to_ring(runtime);
    });
    let on_breach = use_callback(runtime, |breach: Breach, runtime| {
        // Move the timeline to the moment of the breach.
        runtime.send(TimeMessage::ToMark(breach.into()));
        back_to_ring(runtime);
    });
    let placeholder = |text: &'static str| html! { <p class="empty">{ text }</p> };
    let (key, body) = match &props.verdict {
        KeyVerdict::NoKey => (None, placeholder(text!("Type a key to check its history."))),
        KeyVerdict::Checking(key) => {
            (Some(key), placeholder(text!("Checking its history\u{2026}")))
        }
        KeyVerdict::Unused(key) => {
            let text = text!(
                "No operations on this key yet: click Write or Read, or select a workload key (k0, \
                 k1…)."
            );
            (Some(key), placeholder(text))
        }
        // `UpTo` is a verdict that covers the operations only up to an earlier time.
        KeyVerdict::Now(verdict) | KeyVerdict::UpTo(_, verdict) => {
            let body = html! {
                <>
                    { linearizability_result(verdict, &props.verdict, &on_select, &on_breach) }
                    <ul class="sessions" aria-label={text!("Session guarantees")}>
                        { for verdict.sessions.iter().map(|session_verdict| session_result(session_verdict, &on_select)) }
                    </ul>
                    // If one person counts as several clients, this note explains how their sessions are counted.
                    if let Some(clients_note) = verdict.clients_note {
                        <p class="session-clients">{ clients_note }</p>
                    }
                </>
            };
            (Some(&verdict.key), body)
        }
    };
    let title = key.map_or(text!("Verdict").to_owned(), |key| {
        text!("Verdict on “{key}”", key = format::client_text(key))
    });
    html! {
        <Panel term={Term::Verdict} name="verdict-panel" {title}>
            <div class="verdict-body" tabindex="-1">{ body }</div>
        </Panel>
    }
}

/// Renders whether the key is linearizable. If it is not, this adds the witness and a button that goes to the breach.
fn linearizability_result(
    verdict: &Verdict,
    key_verdict: &KeyVerdict,
    on_select: &Callback<RequestId>,
    on_breach: &Callback<Breach>,
) -> Html {
    let mut checked_text = describe_checked_operations(verdict);
    if let KeyVerdict::UpTo(at, _) = key_verdict {
        checked_text =
            text!("{checked} up to {time}", time = format::seconds(*at), checked = checked_text);
    }
    // `is-page` is the CSS class of the most severe alerts. It is named after the alerts that go to an operator's pager.
    let (class, picture, text) = match verdict.linearizable {
        Some(true) => (
            "is-fine",
            Picture::Fine,
            text!("Linearizable so far, after {checked}.", checked = checked_text),
        ),
        Some(false) => (
            "is-page",
            Picture::SevereAlert,
            text!("Not linearizable, after {checked}.", checked = checked_text),
        ),
        None => {
            let why = verdict.unknown_reason.as_deref().unwrap_or(text!("the search was stopped"));
            (
                "is-warning",
                Picture::Unknown,
                text!("Unknown after {checked}: {why}.", checked = checked_text),
            )
        }
    };
    html! {
        <>
            <p class={classes!("finding", class)}>{ icon(picture) }<span>{ text }</span></p>
            if let Some(witness) = &verdict.witness {
                { witness_bars(witness, on_select) }
            }
            if let Some(breach) = verdict.broken_by {
                <p class="breach">
                    { text!("It was linearizable until the last of these answers arrived. ") }
                    <button type="button" class="quiet" onclick={on_breach.reform(move |_| breach)}>
                        { text!("Go to {time}", time = format::moment(breach.at)) }
                    </button>
                </p>
            }
        </>
    }
}

/// Describes how many operations were checked.
fn describe_checked_operations(verdict: &Verdict) -> String {
    let operations = count!(verdict.operations, "# operation", "# operations");
    if verdict.unchecked_operations == 0 {
        return operations;
    }
    let unchecked_count = format::thousands(verdict.unchecked_operations);
    text!("{operations} ({later} later ones were not recorded)", later = unchecked_count)
}

/// Renders whether one session guarantee has held, with a witness if it was broken.
fn session_result(verdict: &SessionVerdict, on_select: &Callback<RequestId>) -> Html {
    let (class, picture, status) = if verdict.holds {
        ("is-fine", Picture::Fine, text!("held" in "a guarantee"))
    } else {
        ("is-page", Picture::SevereAlert, text!("broken"))
    };
    html! {
        <li key={verdict.guarantee}>
            <p class={classes!("session", class)}>
                { icon(picture) }<span>{ translated(verdict.guarantee) }</span><b>{ status }</b>
            </p>
            if let Some(witness) = &verdict.witness {
                <details class="session-witness">
                    <summary>
                        { text!("How {guarantee} was broken", guarantee = translated(verdict.guarantee)) }
                    </summary>
                    { witness_bars(witness, on_select) }
                </details>
            }
        </li>
    }
}

/// Renders a witness. Each operation is a bar on a shared time axis, in the order in which the operations began. A
/// sentence explains why the operations contradict each other.
fn witness_bars(witness: &WitnessFrame, on_select: &Callback<RequestId>) -> Html {
    let begin = witness.operations.iter().map(|operation| operation.invoked).min();
    let ends =
        witness.operations.iter().map(|operation| operation.returned.unwrap_or(operation.invoked));
    let (Some(begin), Some(end)) = (begin, ends.max()) else {
        return html! { <p class="why">{ &witness.why }</p> };
    };
    // The lower limit avoids a division by zero.
    let total_ms = end.since(begin).as_ms().max(1e-3);
    let fraction = |ms: f64| (ms / total_ms).clamp(0.0, 1.0);
    let bar = |operation: &WitnessOperation| {
        let from = fraction(operation.invoked.since(begin).as_ms());
        let to = operation.returned.map_or(1.0, |at| fraction(at.since(begin).as_ms()));
        let request = operation.request;
        let on_select = on_select.clone();
        let on_click = Callback::from(move |_: MouseEvent| on_select.emit(request));
        let invoked_text = format::log_time(operation.invoked);
        let interval = match operation.returned {
            Some(at) => {
                text!("{begin} s to {end} s", end = format::log_time(at), begin = invoked_text)
            }
            None => text!("from {begin} s, never answered", begin = invoked_text),
        };
        html! {
            <li key={format!("{:?}", operation.request)}>
                <button type="button" class="witness-operation" title={text!("Show its steps")} onclick={on_click}>
                    <span class="witness-text">{ &operation.description }</span>
                    <span class="witness-time">{ interval }</span>
                    <span class={classes!("witness-bar", operation.returned.is_none().then_some("is-open"))}
                        style={format!("--from:{from:.4};--to:{to:.4}")} />
                </button>
            </li>
        }
    };
    html! {
        <div class="witness">
            <p class="why">{ &witness.why }</p>
            <ol aria-label={text!("The operations that contradict each other")}>
                { for witness.operations.iter().map(bar) }
            </ol>
        </div>
    }
}
