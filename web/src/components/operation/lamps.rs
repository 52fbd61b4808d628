//! The vote indicators of a quorum.

use ringside_lab::Instant;
use ringside_lab::frame::Lamp;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::Explained;
use crate::components::widgets::glossary::Term;
use ringside_viewer::format;

/// The quorum, and the answers that count towards it.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// `R` or `W`.
    pub(crate) letter: AttrValue,
    /// The number of answers that the quorum needs.
    pub(crate) needed: u16,
    /// The votes that were counted, in order of arrival.
    pub(crate) lit: Vec<Lamp>,
    /// The start of the operation.
    pub(crate) invoked: Instant,
}

/// One circle for each answer that the quorum needs. A filled circle names the node that answered, and the time.
#[component]
pub(crate) fn Lamps(props: &Props) -> Html {
    let Props { letter, needed, lit, invoked } = props;
    let lamp = |number: u16| {
        let lamp = lit.get(usize::from(number));
        let place = number + 1;
        let (class, name) = match lamp {
            Some(lamp) => {
                let (node, time) = (lamp.node, format::after(*invoked, lamp.at));
                ("lamp is-lit", text!("vote {place} of {needed}: from {node} at {time}"))
            }
            None => ("lamp", text!("vote {place} of {needed}: missing")),
        };
        html! {
            <li key={number}>
                <span {class} role="img" aria-label={name}>
                    <span class="lamp-bulb">{ lamp.map(|lamp| lamp.node.to_string()) }</span>
                    <span class="lamp-time">
                        { lamp.map_or("\u{2013}".to_owned(), |lamp| format::after(*invoked, lamp.at)) }
                    </span>
                </span>
            </li>
        }
    };
    html! {
        <div class="lamps">
            <span class="lamps-letter">
                <Explained of={Term::Lamp}>{ format!("{letter} = {needed}") }</Explained>
            </span>
            <ul aria-label={text!("{letter} votes")}>{ for (0..*needed).map(lamp) }</ul>
        </div>
    }
}
