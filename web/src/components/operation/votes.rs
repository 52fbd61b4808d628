//! The answers of the replicas to the selected operation.

use ringside_lab::frame::{OperationFrame, ReplicaProgress, ReplicaRequest, Vote};
use ringside_lab::{Instant, Loss, Operation};
use ringside_language::text;
use yew::prelude::*;

use super::version_list::VersionList;
use crate::components::widgets::glossary::Term;
use ringside_viewer::format;

/// The operation that the table shows.
#[derive(PartialEq, Properties)]
pub(crate) struct VotesProps {
    pub(crate) operation: OperationFrame,
    /// The virtual time.
    pub(crate) now: Instant,
}

/// One row per replica that was asked: its answer, the time of the answer, and the versions in it.
#[component]
pub(crate) fn Votes(props: &VotesProps) -> Html {
    let VotesProps { operation, now } = props;
    let scale_us = span(operation, *now).as_us().max(1) as f64;
    let is_get = operation.operation == Operation::Get;
    let row = |replica: &ReplicaProgress| {
        let (class, word, at) = match (replica.request_kind, replica.vote) {
            (ReplicaRequest::Hint, Vote::Waiting | Vote::NoAnswerComing) => {
                ("is-late", text!("no vote").to_owned(), None)
            }
            (_, vote) => vote_state(&vote),
        };
        let waiting = matches!(replica.vote, Vote::Waiting);
        let after = |at| format::after(operation.invoked, at);
        let asked = replica.asked_at.map(|at| text!("asked {time}", time = after(at)));
        let reached = at.unwrap_or_else(|| end(operation, *now));
        let part = reached.since(operation.invoked).as_us() as f64 / scale_us;
        html! {
            <tr key={replica.node.0} {class} title={asked}>
                <th scope="row">
                    { replica.node.to_string() }
                    if replica.is_coordinator { <span class="is-local">{ text!("itself") }</span> }
                </th>
                <td class="vote-word">
                    { word }
                    if let Some(ask) = asked_for(operation, replica) {
                        <span class="vote-ask" data-term={term_of(replica.request_kind).english_name()}>{ ask }</span>
                    }
                </td>
                <td class="vote-time">
                    <span class="vote-bar" style={format!("--part:{:.4}", part.min(1.0))} />
                    <span>
                        { match at {
                            Some(_) => after(reached),
                            None if waiting => "\u{2026}".to_owned(),
                            None => "\u{2013}".to_owned(),
                        } }
                    </span>
                </td>
                if is_get {
                    <td>
                        if replica.request_kind == ReplicaRequest::Digest && replica.digest_at.is_some() {
                            <span class="no-version" data-term={Term::ReplicaDigest.english_name()}>{ text!("its hash") }</span>
                        } else if at.is_some() && !matches!(replica.vote, Vote::Lost { .. }) {
                            <VersionList versions={replica.versions.clone()} />
                        }
                        if let Some(repaired) = replica.repaired_at {
                            <span class="is-repaired">{ text!("repaired {time}", time = after(repaired)) }</span>
                        }
                    </td>
                }
            </tr>
        }
    };
    html! {
        <div class="votes-room">
        <table class={classes!("votes", is_get.then_some("of-get"))}>
            <caption class="visually-hidden">{ text!("The replicas that were asked") }</caption>
            <thead>
                <tr>
                    <th scope="col">{ text!("Replica") }</th>
                    <th scope="col">{ text!("Answer") }</th>
                    <th scope="col">{ text!("After") }</th>
                    if is_get { <th scope="col">{ text!("Version") }</th> }
                </tr>
            </thead>
            <tbody>{ for operation.replicas.iter().map(row) }</tbody>
        </table>
        </div>
    }
}

/// Returns the class, the word and the time of a vote.
fn vote_state(vote: &Vote) -> (&'static str, String, Option<Instant>) {
    match vote {
        Vote::Waiting => ("is-waiting", text!("waiting").to_owned(), None),
        Vote::NoAnswerComing => ("is-lost", text!("never").to_owned(), None),
        Vote::Counted(at) => ("is-counted", text!("counted").to_owned(), Some(*at)),
        Vote::Late(at) => ("is-late", text!("late").to_owned(), Some(*at)),
        Vote::NotNeeded(at) => ("is-late", text!("not needed").to_owned(), Some(*at)),
        Vote::Lost { at, why } => {
            ("is-lost", text!("never: {why}", why = loss_label(*why)), Some(*at))
        }
    }
}

/// Names the reason for which a message was lost, in two words that fit into a narrow cell.
fn loss_label(why: Loss) -> &'static str {
    match why {
        Loss::Cut => text!("cut off"),
        Loss::Chance => text!("lost"),
        Loss::Down => text!("stopped"),
        Loss::Dropped => text!("dropped"),
        Loss::Full => text!("mailbox full"),
    }
}

/// Returns the term that explains a request.
const fn term_of(ask: ReplicaRequest) -> Term {
    match ask {
        ReplicaRequest::Hint => Term::HintsAndRepairs,
        ReplicaRequest::Digest
        | ReplicaRequest::DigestThenVersions
        | ReplicaRequest::Versions
        | ReplicaRequest::Write => Term::ReplicaDigest,
    }
}

/// Names what a replica was asked for, if it could have been something else.
fn asked_for(operation: &OperationFrame, replica: &ReplicaProgress) -> Option<&'static str> {
    match replica.request_kind {
        ReplicaRequest::Digest => Some(text!("digest")),
        ReplicaRequest::DigestThenVersions => Some(text!("digest, then full")),
        ReplicaRequest::Hint => Some(text!("hint")),
        ReplicaRequest::Versions
            if operation
                .replicas
                .iter()
                .any(|replica| replica.request_kind != ReplicaRequest::Versions) =>
        {
            Some(text!("full"))
        }
        ReplicaRequest::Versions | ReplicaRequest::Write => None,
    }
}

/// Returns the moment up to which an operation without an answer has waited.
fn end(operation: &OperationFrame, now: Instant) -> Instant {
    operation.outcome.as_ref().map_or(now, |outcome| outcome.at)
}

/// Returns the time span that the bars share: up to the last answer.
fn span(operation: &OperationFrame, now: Instant) -> ringside_lab::Duration {
    let answers = operation.replicas.iter().filter_map(|replica| vote_state(&replica.vote).2);
    let last = answers.chain([end(operation, now)]).max().unwrap_or(now);
    last.since(operation.invoked)
}
