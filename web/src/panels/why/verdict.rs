//! The consistency checkers' verdict on the history (the client operations) of the selected key.
//!
//! A *witness* is a set of operations that proves a violation.

use ringside_lab::verdict::{Verdict, WitnessFrame, WitnessOperation};
use ringside_language::{count, text, translated};
use ringside_viewer::panels::readings::KeyVerdict;
use ringside_viewer::{Message, TimeMessage, format};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::widgets::Explained;
use crate::widgets::glossary::Term;

/// Renders whether the key has been linearizable so far, and a witness for each guarantee that is broken.
pub(super) fn verdict(runtime: &Runtime, key_verdict: &KeyVerdict) -> Html {
    let Some(verdict) = key_verdict.latest() else { return Html::default() };
    let title = text!("The checker’s verdict on “{key}”", key = format::client_text(&verdict.key));
    let broken_sessions = verdict.sessions.iter().filter_map(|session| {
        let witness = session.witness.as_ref()?;
        Some(html! {
            <details>
                <summary>{ text!("How {guarantee} was broken", guarantee = translated(session.guarantee)) }</summary>
                { witness_bars(runtime, witness) }
                // If one person counts as several clients, this note explains how their sessions are counted.
                if let Some(clients_note) = verdict.clients_note {
                    <small>{ clients_note }</small>
                }
            </details>
        })
    });
    html! {
        <section aria-labelledby="verdict-heading">
            <h3 id="verdict-heading"><Explained of={Term::Verdict}>{ title }</Explained></h3>
            <p>{ describe_linearizability(verdict, key_verdict) }</p>
            if let Some(witness) = &verdict.witness {
                { witness_bars(runtime, witness) }
            }
            if let Some(violation) = verdict.broken_by {
                <p>
                    { text!("It was linearizable until the last of these answers arrived. ") }
                    <button type="button" class="link" onclick={runtime.send_callback(TimeMessage::ToMark(violation.into()))}>
                        { text!("Go to {time}", time = format::moment(violation.at)) }
                    </button>
                </p>
            }
            <>{ for broken_sessions }</>
        </section>
    }
}

/// Says whether the key is linearizable, and how many operations were checked.
fn describe_linearizability(verdict: &Verdict, key_verdict: &KeyVerdict) -> String {
    let mut checked = count!(verdict.operations, "# operation", "# operations");
    if verdict.unchecked_operations > 0 {
        let later = format::thousands(verdict.unchecked_operations);
        checked =
            text!("{operations} ({later} later ones were not recorded)", operations = checked);
    }
    if let KeyVerdict::UpTo(at, _) = key_verdict {
        checked = text!("{checked} up to {time}", time = format::seconds(*at));
    }
    match verdict.linearizable {
        Some(true) => text!("Linearizable so far, after {checked}."),
        Some(false) => text!("Not linearizable, after {checked}."),
        None => {
            let why = verdict.unknown_reason.as_deref().unwrap_or(text!("the search was stopped"));
            text!("Unknown after {checked}: {why}.")
        }
    }
}

/// Renders a witness. A sentence explains why the operations contradict each other. Each operation is a bar on a shared
/// time axis, and a click explains that operation.
fn witness_bars(runtime: &Runtime, witness: &WitnessFrame) -> Html {
    let begin = witness.operations.iter().map(|operation| operation.invoked).min();
    let ends =
        witness.operations.iter().map(|operation| operation.returned.unwrap_or(operation.invoked));
    let (Some(begin), Some(end)) = (begin, ends.max()) else {
        return html! { <p>{ &witness.why }</p> };
    };
    // The lower limit avoids a division by zero.
    let total_ms = end.since(begin).as_ms().max(1e-3);
    let fraction = |ms: f64| (ms / total_ms).clamp(0.0, 1.0);
    let bar = |operation: &WitnessOperation| {
        let from = fraction(operation.invoked.since(begin).as_ms());
        let to = operation.returned.map_or(1.0, |at| fraction(at.since(begin).as_ms()));
        let invoked_text = format::log_time(operation.invoked);
        let interval = match operation.returned {
            Some(at) => {
                text!("{begin} s to {end} s", end = format::log_time(at), begin = invoked_text)
            }
            None => text!("from {begin} s, never answered", begin = invoked_text),
        };
        html! {
            <li>
                <button type="button" onclick={runtime.send_callback(Message::Explain(operation.request))}>
                    { &operation.description }
                    <small>{ interval }</small>
                    <span class={classes!("witness-bar", operation.returned.is_none().then_some("is-open"))}
                        style={format!("--from:{from:.4};--to:{to:.4}")} />
                </button>
            </li>
        }
    };
    html! {
        <div class="witness">
            <p>{ &witness.why }</p>
            <ol aria-label={text!("The operations that contradict each other")}>
                { for witness.operations.iter().map(bar) }
            </ol>
        </div>
    }
}
