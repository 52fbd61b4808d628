//! The votes of the selected operation. A *vote* is a replica's answer towards the operation's quorum.

use ringside_lab::format::{loss_reason, operation_name};
use ringside_lab::frame::{
    OperationDeadline, OperationFrame, ReplicaProgress, ReplicaRequest, Vote,
};
use ringside_lab::{Endpoint, Instant, Operation};
use ringside_language::text;
use ringside_viewer::format;
use yew::prelude::*;

use super::side_effects::side_effects;
use super::version_list::version_list;
use crate::widgets::glossary::Term;
use crate::widgets::{Explained, client_text, value_text};

/// Renders the request, a row for each replica that was asked, the outcome, and the hints and repairs that followed.
pub(super) fn votes(operation: &OperationFrame, now: Instant) -> Html {
    let is_read = operation.operation == Operation::Get;
    let row = |replica: &ReplicaProgress| {
        html! {
            <tr key={replica.node.0}>
                <th scope="row" data-term={Term::PreferenceList.english_name()}>{ replica.node.to_string() }</th>
                <td data-term={Term::Answers.english_name()}>{ describe_vote(replica, operation.invoked) }</td>
                if is_read {
                    <td>{ answer(replica) }</td>
                }
            </tr>
        }
    };
    html! {
        <section aria-labelledby="votes-heading">
            <h3 id="votes-heading"><Explained of={Term::QuorumVotes}>{ text!("Votes") }</Explained></h3>
            <p>
                { text!("Request:") }{ " " }{ operation_name(operation.operation) }{ " " }<b>{ client_text(&operation.key) }</b>
                if let Some(value) = &operation.value {
                    { " = " }<b>{ value_text(value) }</b>
                }
                { ". " }{ describe_coordinator(operation) }
            </p>
            if !operation.replicas.is_empty() {
                <table class="votes" aria-label={text!("The replicas that were asked")}>
                    <tbody>{ for operation.replicas.iter().map(row) }</tbody>
                </table>
            }
            if let Some(outcome) = &operation.outcome {
                <p>{ text!("Result: {outcome}.", outcome = outcome.description) }</p>
            } else if let Some(deadline) = &operation.deadline {
                <p>{ describe_deadline(deadline, now) }</p>
            }
            { side_effects(operation) }
        </section>
    }
}

fn describe_coordinator(operation: &OperationFrame) -> String {
    match (operation.coordinator, operation.level) {
        (Some(node), Some(level)) if level.is_local() => {
            text!("{node} coordinates at {level}, so only its data centre counts.")
        }
        (Some(node), Some(level)) => text!("{node} coordinates at {level}."),
        (Some(node), None) => text!("{node} coordinates."),
        (None, _) if operation.outcome.is_some() => text!("No node accepted it.").to_owned(),
        (None, _) => text!("No node has received it yet.").to_owned(),
    }
}

/// Describes a replica's vote. Times are counted from `invoked`, the start of the operation.
fn describe_vote(replica: &ReplicaProgress, invoked: Instant) -> String {
    let since_start = |at: Instant| format::measured_duration(at.since(invoked));
    match replica.vote {
        Vote::Waiting | Vote::NoAnswerComing if replica.request_kind == ReplicaRequest::Hint => {
            text!("was asked to keep a hint").to_owned()
        }
        Vote::Waiting => text!("no answer yet").to_owned(),
        Vote::NoAnswerComing => text!("no answer").to_owned(),
        Vote::Counted(at) => text!("counted after {time}", time = since_start(at)),
        Vote::Late(at) => text!("late, after {time}", time = since_start(at)),
        Vote::NotNeeded(at) => text!("not needed, after {time}", time = since_start(at)),
        Vote::Lost { why, .. } => text!("no answer: {why}", why = loss_reason(why)),
    }
}

/// Renders what a replica has answered to a read: its versions, or only their digest.
fn answer(replica: &ReplicaProgress) -> Html {
    if replica.request_kind == ReplicaRequest::Digest && replica.digest_at.is_some() {
        return html! { <Explained of={Term::ReplicaDigest}>{ text!("only a digest") }</Explained> };
    }
    match replica.vote {
        // The coordinator may discard a late answer unread, so an empty list does not mean that the replica had nothing.
        Vote::Late(_) if replica.versions.is_empty() => Html::default(),
        Vote::Counted(_) | Vote::Late(_) | Vote::NotNeeded(_) => version_list(&replica.versions),
        Vote::Waiting | Vote::NoAnswerComing | Vote::Lost { .. } => Html::default(),
    }
}

/// Says how much longer the coordinator or the client waits for an operation that is in progress.
fn describe_deadline(deadline: &OperationDeadline, now: Instant) -> String {
    let left = format::measured_duration(deadline.at.since(now));
    let timeout = format::configured_duration(deadline.timeout);
    match deadline.waiter {
        Endpoint::Node(node) => {
            text!("In progress: {left} are left of {node}’s timeout of {timeout}.")
        }
        Endpoint::Client(_) => {
            text!("In progress: {left} are left of the client’s timeout of {timeout}.")
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::{Duration, NodeId};

    use super::*;

    #[test]
    fn the_time_that_is_left_names_who_waits() {
        let at = Instant::from_us(1_500_000);
        let timeout = Duration::from_ms(500);
        let deadline = OperationDeadline { waiter: Endpoint::Node(NodeId(0)), at, timeout };
        let text = describe_deadline(&deadline, Instant::from_us(1_180_000));
        assert_eq!(text, "In progress: 320 ms are left of A’s timeout of 500 ms.");
    }
}
