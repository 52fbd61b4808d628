//! The list of slow and lossy links.

use ringside_lab::{Duration, LinkImpairment, NodeId};
use ringside_language::{count, text};
use yew::prelude::*;

use ringside_viewer::format;

/// The links to list.
#[derive(PartialEq, Properties)]
pub(super) struct ImpairedLinksProps {
    /// The impaired links, each in its direction.
    pub(super) impairments: Vec<((NodeId, NodeId), LinkImpairment)>,
}

/// The number of links that are listed one by one.
const LISTED: usize = 4;

/// A list of the links that were made slow or lossy.
#[component]
pub(super) fn ImpairedLinks(props: &ImpairedLinksProps) -> Html {
    let impairments = &props.impairments;
    let more = impairments.len().saturating_sub(LISTED);
    html! {
        <ul class="strained" aria-label={text!("Slow and lossy links")}>
            { for impairments.iter().take(LISTED).map(|(link, impairment)| html! {
                <li>{ described(*link, impairment) }</li>
            }) }
            if more > 0 {
                <li>{ count!(more as u64, "and # more link", "and # more links") }</li>
            }
        </ul>
    }
}

fn described((from, to): (NodeId, NodeId), impairment: &LinkImpairment) -> String {
    let slower = (impairment.slower > Duration::ZERO)
        .then(|| text!("{delay} slower", delay = format::configured_duration(impairment.slower)));
    let loses = impairment.loss.map(|loss| text!("loses {share}", share = format::percent(loss)));
    let parts: Vec<String> = slower.into_iter().chain(loses).collect();
    format!("{from} \u{2192} {to}: {}", parts.join(", "))
}
