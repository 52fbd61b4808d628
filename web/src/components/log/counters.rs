//! The counters of the run, and its digest.

use ringside_lab::frame::{OutcomeCounts, Totals};
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::Explained;
use crate::components::widgets::glossary::Term;
use ringside_viewer::format;

/// The values to show.
#[derive(PartialEq, Properties)]
pub(crate) struct CountersProps {
    /// The counters.
    pub(crate) totals: Totals,
    /// The digest of the journal.
    pub(crate) digest: String,
}

/// The counters since the start of the run, and the digest, which is equal for equal runs.
#[component]
pub(crate) fn Counters(props: &CountersProps) -> Html {
    let CountersProps { totals, digest } = props;
    let counter = |name: &'static str, value: u64| {
        html! { <div key={name}><dt>{ name }</dt><dd>{ format::thousands(value) }</dd></div> }
    };
    let outcomes = |name: &'static str, outcomes: OutcomeCounts| {
        html! {
            <div key={name}>
                <dt>{ name }</dt>
                <dd>
                    { text!("{number} ok", number = format::thousands(outcomes.ok)) }
                    <span class={classes!((outcomes.failed > 0).then_some("has-failed"))}>
                        { text!(" · {number} failed", number = format::thousands(outcomes.failed)) }
                    </span>
                </dd>
            </div>
        }
    };
    html! {
        <footer class="readings">
            <dl>
                { counter(text!("events"), totals.events) }
                { counter(text!("sent"), totals.sent) }
                { counter(text!("delivered"), totals.delivered) }
                <div>
                    <dt><Explained of={Term::LostMessages}>{ text!("lost") }</Explained></dt>
                    <dd>{ format::thousands(totals.lost) }</dd>
                </div>
                { outcomes(text!("reads" in "short"), totals.reads) }
                { outcomes(text!("writes" in "short"), totals.writes) }
            </dl>
            // An output element is a live region by default, and this one changes with every event.
            <p class="digest">
                <span aria-hidden="true"><Explained of={Term::RunDigest}>{ text!("digest") }</Explained></span>
                <output aria-label={text!("Digest")} aria-live="off">{ digest }</output>
            </p>
        </footer>
    }
}
