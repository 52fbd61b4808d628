//! The marks of data centres, at the nodes and in the legend.

use ringside_language::text;
use yew::prelude::*;

/// The number of patterns that tell data centres apart; more centres must share them.
pub(super) const PATTERNS: u16 = 3;

/// Renders the mark of a data centre, with the rack of a node if it has one. On a crowded ring, only the pattern is
/// left of it.
pub(super) fn centre_mark(centre: u16, rack: Option<u16>) -> Html {
    let number = centre + 1;
    let name = match rack {
        Some(rack) => text!("DC {number}, rack {rack}", rack = rack + 1),
        None => text!("DC {number}"),
    };
    html! {
        <span class={format!("centre-mark pattern-{}", centre % PATTERNS)}><span>{ name }</span></span>
    }
}
