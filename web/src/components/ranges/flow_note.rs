//! The notice shown while flow lines replace single messages.

use ringside_lab::ring::Party;
use ringside_language::text;
use ringside_viewer::format;
use ringside_viewer::pictures::ranges::FlowTotals;
use yew::prelude::*;

/// The flow that the notice describes.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The message rates.
    pub(crate) flow: FlowTotals,
}

/// A notice that single messages are too fast to be shown, with their rates.
#[component]
pub(crate) fn FlowNote(props: &Props) -> Html {
    let FlowTotals { total, busiest, links, drawn } = props.flow;
    html! {
        <p class="flow-note">
            <strong>{ text!("Too fast for single messages:") }</strong>
            { text!(" lines show messages per second. ") }
            <span class="flow-numbers">
                { text!("{rate} in all", rate = rate(total)) }
                if let Some((from, to, most)) = busiest {
                    { text!(", {rate} at most ({from} \u{2192} {to})", rate = rate(most), from = party(from),
                        to = party(to)) }
                }
                if drawn < links {
                    { text!("; the {drawn} busiest of {links} links", drawn = format::thousands(drawn as u64),
                        links = format::thousands(links as u64)) }
                }
            </span>
        </p>
    }
}

fn rate(per_second: f64) -> String {
    let digits = if per_second < 10.0 {
        format::fixed(per_second, 1)
    } else {
        format::thousands(per_second.round() as u64)
    };
    format!("{digits}/s")
}

fn party(party: Party) -> String {
    party.map_or_else(|| text!("clients").to_owned(), |node| node.to_string())
}
