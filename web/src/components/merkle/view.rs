//! The Merkle lens as a whole.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::merkle::{Ending, ExchangeFrame, ExchangeLine};
use ringside_language::{count, text};
use ringside_viewer::features::merkle::{MerkleFrame, MerkleState, Watched};
use ringside_viewer::{Mechanism, Message, format};
use yew::prelude::*;

use super::bytes::{both_ways, bytes};
use super::chooser::Chooser;
use super::keys::keys;
use super::levels::levels;
use super::messages::messages;
use super::picture::picture;
use crate::runtime::{Runtime, use_runtime};

/// The props of `MerkleLens`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The latest frame, or `None` just after the lens was opened.
    pub(crate) frame: Option<Rc<MerkleFrame>>,
    /// The state of the lens.
    pub(crate) state: MerkleState,
}

/// The trees of two replicas, the comparison, and the bytes that it moved.
#[component]
pub(crate) fn MerkleLens(props: &Props) -> Html {
    let Props { frame, state } = props;
    let runtime = use_runtime();
    let body = frame.as_ref().map(|frame| {
        let shown = match &frame.shown {
            Some(shown) => exchange(shown),
            None => html! { <p class="empty">{ reason_for_nothing(frame, *state) }</p> },
        };
        html! {
            <>
                { lead(&runtime, frame) }
                if frame.settings.on || !frame.lines.is_empty() {
                    <Chooser frame={frame.clone()} state={*state} />
                }
                { shown }
            </>
        }
    });
    html! {
        <section class="merkle lens-view" aria-labelledby="merkle-heading">
            <h2 id="merkle-heading" class="visually-hidden">{ text!("Merkle trees of two replicas") }</h2>
            <div class="lens-room" tabindex="0" role="group" aria-label={text!("Exchange")}>
                { body.unwrap_or_default() }
            </div>
        </section>
    }
}

fn exchange(shown: &ExchangeFrame) -> Html {
    html! {
        <>
            if shown.exchange.is_some() { { both_ways(shown) } }
            { picture(shown) }
            <div class="tree-pair">
                { keys(shown) }
                { bytes(shown) }
            </div>
            { levels(shown) }
            if shown.exchange.is_some() { { messages(shown) } }
        </>
    }
}

/// Describes why no trees are shown.
fn reason_for_nothing(frame: &MerkleFrame, state: MerkleState) -> &'static str {
    match state.watched {
        _ if !frame.settings.on => {
            text!("Switch anti-entropy on to see replicas compare their trees.")
        }
        Watched::Key | Watched::Newest => {
            text!("No exchange has begun yet. “Next exchange” runs on until one does.")
        }
        Watched::NewestTelling => text!("No recorded exchange has found a difference."),
        Watched::Exchange(_) => text!("This exchange has not begun yet, or is no longer recorded."),
        Watched::Standing(_) => {
            text!("One of the two replicas is stopped, or they have no range in common.")
        }
    }
}

fn lead(runtime: &Runtime, frame: &MerkleFrame) -> Html {
    let on_switch = runtime.sends(Message::Switch(Mechanism::AntiEntropy, true));
    let sentence = match &frame.shown {
        _ if !frame.settings.on => {
            text!("Anti-entropy is off: replicas do not compare what they hold.").to_owned()
        }
        Some(shown) => sentence(shown),
        None => text!(
            "Each pair of replicas compares its trees every {period}.",
            period = format::span(frame.settings.period)
        ),
    };
    html! {
        <div class="lens-lead">
            <p class="lens-sentence">{ sentence }</p>
            if !frame.settings.on {
                <button type="button" class="primary" onclick={on_switch}>
                    { text!("Switch anti-entropy on") }
                </button>
            }
        </div>
    }
}

/// Describes which trees are shown, and the result of their comparison.
fn sentence(shown: &ExchangeFrame) -> String {
    let [a, b] = shown.ends;
    let ranges = shown.ranges.len() as u64;
    let differing = shown.ranges.iter().filter(|range| range.differs == Some(true)).count();
    let roots = match differing {
        0 if shown.ranges.iter().all(|range| range.differs.is_none()) => {
            text!("no root has been compared yet").to_owned()
        }
        0 => text!("no root differs").to_owned(),
        roots => count!(roots as u64, "{roots} root differs", "{roots} roots differ"),
    };
    match &shown.exchange {
        None => count!(
            ranges,
            "{a} and {b} now: of # range that both hold, {roots}.",
            "{a} and {b} now: of # ranges that both hold, {roots}."
        ),
        Some(line) => count!(
            ranges,
            "{a} compares # range with {b}, from {began} on: {roots}; {progress}.",
            "{a} compares # ranges with {b}, from {began} on: {roots}; {progress}.",
            began = format::moment(line.began),
            progress = progress(line, b)
        ),
    }
}

/// Describes how an exchange ended, or that it is in progress.
fn progress(line: &ExchangeLine, other: NodeId) -> String {
    let keys = match line.differing {
        0 => text!("no key differs").to_owned(),
        keys => count!(keys, "{keys} key differs", "{keys} keys differ"),
    };
    let Some((at, ending)) = line.ended else {
        return if line.differing == 0 {
            text!("it is in progress").to_owned()
        } else {
            text!("{keys}, and it is in progress")
        };
    };
    let length = format::length(at.since(line.began));
    match ending {
        Ending::Complete => text!("{keys}, and it was complete after {length}"),
        Ending::GivenUp => text!("{other} did not answer, and it timed out after {length}"),
        Ending::BrokenOff => text!("it was interrupted after {length}"),
    }
}
