//! The group of quorum rules.

use ringside_lab::frame::Frame;
use ringside_lab::guarantees::DependentSetting;
use ringside_lab::settings::Ask;
use ringside_language::{count, label, text};
use yew::prelude::*;

use super::controls::{DescribedChoice, described_slider, segments, slider, switch};
use super::handle::{InForce, SettingsHandle};
use super::spec::{CounterLine, Spec};
use crate::widgets::glossary::Term;
use crate::widgets::{CONCURRENCY_LIMIT, QUANTILE, whole};

pub(super) const SPEC: Spec = Spec {
    title: label!("Quorum rules"),
    sentence: label!("Which answers count towards R and W, and which replicas a coordinator asks."),
    switch: None,
    summary,
    counters,
    controls,
};

const SLOPPY: &[DescribedChoice<bool>] = &[
    (false, label!("strict"), label!("Only the key’s own N replicas count.")),
    (
        true,
        label!("sloppy"),
        label!(
            "The votes come from the first N unsuspected nodes on the ring, which may include fallback nodes."
        ),
    ),
];

const ASK: &[DescribedChoice<Ask>] = &[
    (
        Ask::All,
        label!("all N"),
        label!("A read asks all N replicas, and the first R answers decide."),
    ),
    (
        Ask::Quorum,
        label!("R only"),
        label!("A read asks only R replicas: fewer messages, but it waits for every one of them."),
    ),
];

/// The quantile past which a read is slow, when the user switches speculation on.
const DEFAULT_QUANTILE: f64 = 0.95;

fn summary(in_force: &InForce) -> String {
    let rules = &in_force.settings.quorum;
    let can_use_fallbacks = in_force.settings.gossip.on;
    let counting = match rules.sloppy {
        true if can_use_fallbacks => text!("sloppy"),
        true => text!("sloppy, but gossip is off"),
        false => text!("strict"),
    };
    let asked = if rules.ask == Ask::All { text!("all N asked") } else { text!("R asked") };
    let mut parts = vec![counting.to_owned(), asked.to_owned()];
    parts.extend(rules.digests.then(|| text!("digests").to_owned()));
    let speculates =
        |past| text!("speculative after {quantile}", quantile = QUANTILE.written(past));
    parts.extend(rules.speculation.map(speculates));
    parts.extend(rules.register.then(|| text!("register").to_owned()));
    parts.extend(rules.most_in_progress.map(|most| text!("at most {most} in progress")));
    parts.join(", ")
}

fn counters(frame: &Frame) -> CounterLine {
    let reads = &frame.mechanisms.read_strategies;
    let mailbox = &frame.mechanisms.mailbox;
    CounterLine::default()
        .counted(reads.digests, |number| count!(number, "# digest", "# digests"))
        .and(reads.digest_mismatches, text!("did not match"))
        .and(reads.speculated, text!("speculative"))
        .and(reads.speculations_won, text!("completed the read"))
        .and(mailbox.overloaded, text!("refused"))
}

fn controls(handle: &SettingsHandle) -> Html {
    let rules = handle.settings().quorum;
    let cap = rules.most_in_progress.map_or(f64::INFINITY, f64::from);
    html! {
        <>
            <div data-term={Term::Sloppy.english_name()}>
                { segments(label!("Quorum"), SLOPPY, rules.sloppy,
                    &handle.change(|settings, sloppy| settings.quorum.sloppy = sloppy)) }
            </div>
            { handle.need(DependentSetting::Sloppy) }
            { segments(label!("Reads ask"), ASK, rules.ask,
                &handle.change(|settings, ask| settings.quorum.ask = ask)) }
            { switch(label!("Digest reads"),
                label!("One replica sends its versions, and the others send only a hash."),
                rules.digests, handle.change(|settings, on| settings.quorum.digests = on)) }
            { handle.need(DependentSetting::Digests) }
            { switch(label!("Speculative reads"),
                label!("If only R replicas are asked, an unusually slow read asks one more."),
                rules.speculation.is_some(), handle.change(|settings, on: bool| {
                    settings.quorum.speculation = on.then_some(DEFAULT_QUANTILE);
                })) }
            { handle.need(DependentSetting::Speculation) }
            if let Some(quantile) = rules.speculation {
                { slider(label!("Slower than"), &QUANTILE, quantile, handle.change(|settings, quantile| {
                    settings.quorum.speculation = Some(quantile);
                })) }
            }
            { switch(label!("Linearizable register"),
                label!("A read writes back what it returns, and a write reads first, so that no later read goes \
                    back in time."),
                rules.register, handle.change(|settings, on| settings.quorum.register = on)) }
            { handle.need(DependentSetting::Register) }
            { described_slider(label!("In progress"),
                label!("A coordinator with this many operations in progress refuses new ones."),
                &CONCURRENCY_LIMIT, cap, handle.change(|settings, cap: f64| {
                    settings.quorum.most_in_progress = cap.is_finite().then(|| whole(cap));
                })) }
        </>
    }
}
