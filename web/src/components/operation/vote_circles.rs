//! The vote indicators of a quorum.

use ringside_lab::Instant;
use ringside_lab::frame::CountedVote;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::Explained;
use crate::components::widgets::glossary::Term;
use ringside_viewer::format;

/// The quorum, and the answers that count towards it.
#[derive(PartialEq, Properties)]
pub(crate) struct VoteCirclesProps {
    /// `R` or `W`.
    pub(crate) letter: AttrValue,
    /// The number of answers that the quorum needs.
    pub(crate) needed: u16,
    /// The votes that were counted, in order of arrival.
    pub(crate) counted_votes: Vec<CountedVote>,
    /// The start of the operation.
    pub(crate) invoked: Instant,
}

/// One circle for each answer that the quorum needs. A filled circle names the node that answered, and the time.
#[component]
pub(crate) fn VoteCircles(props: &VoteCirclesProps) -> Html {
    let VoteCirclesProps { letter, needed, counted_votes, invoked } = props;
    let circle = |number: u16| {
        let vote = counted_votes.get(usize::from(number));
        let rank = number + 1;
        let (class, name) = match vote {
            Some(vote) => {
                let node = vote.node;
                let time = format::after(*invoked, vote.at);
                (
                    "counted-vote is-lit",
                    text!("vote {place} of {needed}: from {node} at {time}", place = rank),
                )
            }
            None => ("counted-vote", text!("vote {place} of {needed}: missing", place = rank)),
        };
        html! {
            <li key={number}>
                <span {class} role="img" aria-label={name}>
                    <span class="counted-vote-bulb">{ vote.map(|vote| vote.node.to_string()) }</span>
                    <span class="counted-vote-time">
                        { vote.map_or("\u{2013}".to_owned(), |vote| format::after(*invoked, vote.at)) }
                    </span>
                </span>
            </li>
        }
    };
    html! {
        <div class="counted-votes">
            <span class="counted-votes-letter">
                <Explained of={Term::QuorumVotes}>{ format!("{letter} = {needed}") }</Explained>
            </span>
            <ul aria-label={text!("{letter} votes")}>{ for (0..*needed).map(circle) }</ul>
        </div>
    }
}
