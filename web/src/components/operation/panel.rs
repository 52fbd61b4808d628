//! The panel that shows the selected operation. In this panel, a *vote* is a replica's answer towards the operation's
//! quorum.

use ringside_lab::format::operation_name;
use ringside_lab::frame::{OperationFrame, ReplicaProgress, ReplicaRequest, Vote};
use ringside_lab::{Instant, Operation, RequestId};
use ringside_language::text;
use ringside_viewer::format::capitalised;
use ringside_viewer::{Message, SelectionMessage, format};
use yew::prelude::*;

use super::in_progress::InProgress;
use super::side_effects::SideEffects;
use super::version_list::VersionList;
use super::vote_circles::VoteCircles;
use super::votes::Votes;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Panel, Picture, client_text, icon, value_text};
use crate::runtime::{Runtime, use_runtime};

/// The props of `OperationPanel`.
#[derive(PartialEq, Properties)]
pub(crate) struct OperationPanelProps {
    /// The operation to show, or `None` if there is none yet.
    pub(crate) operation: Option<OperationFrame>,
    /// The current virtual time.
    pub(crate) now: Instant,
    /// Whether `operation` was selected explicitly. If not, it is the latest operation that the user sent.
    pub(crate) is_explicitly_selected: bool,
    /// Whether the selection follows the run: the app selects operations automatically as the run plays. While a story
    /// (a guided walk through a scenario) controls the selection, this is `None`, and the Follow button is hidden.
    pub(crate) is_following: Option<bool>,
    /// Whether the run is playing.
    pub(crate) playing: bool,
}

/// The selected operation: its request, the votes for its quorum, each replica's answer, and the outcome.
#[component]
pub(crate) fn OperationPanel(props: &OperationPanelProps) -> Html {
    let runtime = use_runtime();
    let on_select_own = runtime.send_callback(SelectionMessage::SelectOwnOperation);
    let aside = html! {
        <span class="operation-asides">
            if let Some(is_following) = props.is_following {
                if props.is_explicitly_selected && !is_following {
                    <button type="button" class="quiet" aria-label={text!("Back to mine")}
                        title={text!("Back to the operation that you sent last")} onclick={on_select_own}>
                        { text!("Mine") }
                    </button>
                }
                { follow_button(&runtime, is_following) }
            }
            if let Some(operation) = &props.operation {
                { neighbour_buttons(&runtime, operation) }
                { why_button(&runtime, operation.request) }
            }
        </span>
    };
    html! {
        <Panel name="operation" title={text!("Selected operation")} {aside}>
            if let Some(operation) = &props.operation {
                { details(operation, props.now, props.playing) }
            } else {
                <p class="empty">
                    { text!("No operation is selected yet.") }
                </p>
            }
        </Panel>
    }
}

/// Renders the Follow button, which turns the automatic selection of operations on or off.
fn follow_button(runtime: &Runtime, is_following: bool) -> Html {
    let on_click = runtime.send_callback(SelectionMessage::SetFollowing(!is_following));
    let title = if is_following {
        text!("The view follows the run. Click here, or select anything, to keep this operation")
    } else {
        text!("The view keeps your selection. Click to follow the run")
    };
    html! {
        <button type="button" class="follow-button" aria-pressed={is_following.to_string()} {title}
            onclick={on_click}>
            { text!("Follow") }
        </button>
    }
}

fn details(operation: &OperationFrame, now: Instant, playing: bool) -> Html {
    let quorum_letter = if operation.operation == Operation::Get { "R" } else { "W" };
    html! {
        <>
            <p class="asked">
                <span class="asked-what">{ request_summary(operation) }</span>
                <span class="asked-who">{ describe_client_and_coordinator(operation) }</span>
            </p>
            if operation.coordinator.is_some() {
                <VoteCircles letter={quorum_letter} needed={operation.needed} counted_votes={operation.counted_votes.clone()}
                    invoked={operation.invoked} />
                { vote_counts(operation) }
                <Votes operation={operation.clone()} {now} />
            } else {
                <p class="empty">{ describe_missing_votes(operation) }</p>
            }
            { outcome(operation, now, playing) }
            if operation.coordinator.is_some() {
                // The hints and read repairs that the operation caused.
                <SideEffects operation={operation.clone()} />
            }
        </>
    }
}

fn request_summary(operation: &OperationFrame) -> Html {
    let key = &operation.key;
    html! {
        <>
            <span class="verb">{ operation_name(operation.operation) }</span>
            { " " }<b>{ client_text(key) }</b>
            if let Some(value) = &operation.value {
                { " = " }<b>{ value_text(value) }</b>
            }
        </>
    }
}

/// Renders the buttons that select the previous and the next operation.
fn neighbour_buttons(runtime: &Runtime, operation: &OperationFrame) -> Html {
    let [previous, next] = operation.neighbours;
    let button = |target: Option<RequestId>, label: &'static str, picture: Picture| {
        let runtime = runtime.clone();
        let on_click = Callback::from(move |_: MouseEvent| {
            target
                .into_iter()
                .for_each(|request| runtime.send(SelectionMessage::SelectOperation(request)));
        });
        html! {
            <button type="button" class="icon-button operation-step" aria-label={label} title={label}
                disabled={target.is_none()} onclick={on_click}>
                { icon(picture) }
            </button>
        }
    };
    html! {
        <>
            { button(previous, text!("Previous operation"), Picture::Earlier) }
            { button(next, text!("Next operation"), Picture::Later) }
        </>
    }
}

/// Renders the button that explains the outcome.
fn why_button(runtime: &Runtime, request: RequestId) -> Html {
    let on_click = runtime.send_callback(Message::Explain(request));
    html! { <button type="button" class="why-button" onclick={on_click}>{ text!("Why?") }</button> }
}

/// Renders how many replicas were asked, and how many answered in time, late or never.
fn vote_counts(operation: &OperationFrame) -> Html {
    // Include a node that was asked to keep a hint only if its acknowledgement was a vote, whether in time or late.
    let is_included = |replica: &&ReplicaProgress| {
        replica.request_kind != ReplicaRequest::Hint
            || matches!(replica.vote, Vote::Counted(_) | Vote::Late(_))
    };
    let asked: Vec<&ReplicaProgress> = operation.replicas.iter().filter(is_included).collect();
    let count_votes = |predicate: fn(&Vote) -> bool| {
        asked.iter().filter(|replica| predicate(&replica.vote)).count()
    };
    let counts = [
        (text!("asked"), asked.len()),
        (text!("answered"), count_votes(|vote| matches!(vote, Vote::Counted(_)))),
        (text!("late"), count_votes(|vote| matches!(vote, Vote::Late(_)))),
        (
            text!("never"),
            count_votes(|vote| matches!(vote, Vote::Lost { .. } | Vote::NoAnswerComing)),
        ),
    ];
    let unneeded_count = count_votes(|vote| matches!(vote, Vote::NotNeeded(_)));
    let unneeded_item = (unneeded_count > 0).then(|| (text!("not needed"), unneeded_count));
    html! {
        <ul class="vote-counts" aria-label={text!("Replicas")} data-term={Term::Answers.english_name()}>
            { for counts.into_iter().chain(unneeded_item).map(|(name, count)| html! {
                <li key={name} class={(count == 0).then_some("is-none")}>
                    <b>{ count }</b>{ " " }{ name }
                </li>
            }) }
        </ul>
    }
}

/// Explains why an operation without a coordinator has no votes.
fn describe_missing_votes(operation: &OperationFrame) -> &'static str {
    match operation.outcome {
        Some(_) => text!("No node accepted it, so no replica was asked."),
        None => text!("No node has received it yet."),
    }
}

/// Names the client, the time, the coordinator and the consistency level.
fn describe_client_and_coordinator(operation: &OperationFrame) -> String {
    let client = format::client_name(operation.client);
    let coordinator = match (operation.coordinator, operation.level) {
        (Some(node), Some(level)) if level.is_local() => {
            text!("{node} coordinates at {level}; only its data centre counts")
        }
        (Some(node), Some(level)) => text!("{node} coordinates at {level}"),
        (Some(node), None) => text!("{node} coordinates"),
        (None, _) if operation.outcome.is_some() => text!("accepted by no node").to_owned(),
        (None, _) => text!("on its way to a node").to_owned(),
    };
    let time = format::log_time(operation.invoked);
    text!("{client} at {time} s \u{2192} {coordinator}")
}

/// Describes the anomalies in the operation's result, such as a stale read.
fn describe_anomalies(operation: &OperationFrame) -> String {
    let descriptions: Vec<String> =
        operation.anomalies.iter().map(|anomaly| anomaly.describe()).collect();
    capitalised(&descriptions.join("; "))
}

/// Renders the outcome. While the operation runs, a placeholder takes the outcome's space, so that the layout does not
/// shift.
fn outcome(operation: &OperationFrame, now: Instant, playing: bool) -> Html {
    let Some(outcome) = &operation.outcome else {
        return html! { <InProgress time_limit={operation.deadline} {now} {playing} /> };
    };
    let (class, picture) = match (outcome.ok, operation.anomalies.is_empty()) {
        (true, true) => ("outcome is-ok", Picture::Tick),
        (true, false) => ("outcome is-anomaly", Picture::Warning),
        (false, _) => ("outcome is-failed", Picture::Close),
    };
    let version_count = outcome.versions.len();
    html! {
        <>
            <p {class}>
                { icon(picture) }
                <span class="outcome-text">
                    if !operation.anomalies.is_empty() {
                        <b class="anomaly">{ describe_anomalies(operation) }</b>
                    }
                    <span>{ &outcome.description }</span>
                </span>
                <span class="outcome-time">{ format::after(operation.invoked, outcome.at) }</span>
            </p>
            if version_count > 0 {
                <div class="returned">
                    <h3>{ if version_count == 1 { text!("Returned") } else { text!("Returned, as siblings") } }</h3>
                    <VersionList versions={outcome.versions.clone()} detailed=true />
                </div>
            }
        </>
    }
}
