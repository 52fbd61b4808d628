//! The choice of the exchange and the range whose trees are shown, and the buttons that go on in time.

use std::rc::Rc;

use ringside_lab::merkle::{Ending, ExchangeFrame, ExchangeLine, RangeLine};
use ringside_lab::sorted::sort_by_key;
use ringside_lab::{NodeId, RequestId};
use ringside_language::{count, text};
use ringside_viewer::features::merkle::{MerkleFrame, MerkleMessage, MerkleState, Watched};
use ringside_viewer::format;
use yew::prelude::*;

use crate::components::widgets::{Choice, Select};
use crate::runtime::{Runtime, use_runtime};

/// The most ranges that are listed, those that differ first.
const MOST_RANGES: usize = 60;

/// The props of `Chooser`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The exchanges, ranges and nodes to choose from.
    pub(super) frame: Rc<MerkleFrame>,
    /// The state of the lens.
    pub(super) state: MerkleState,
}

/// Lists of the latest exchanges and of the ranges of the shown one, and buttons that go on in time.
#[component]
pub(super) fn Chooser(props: &Props) -> Html {
    let Props { frame, state } = props;
    let runtime = use_runtime();
    let on_choose = {
        let runtime = runtime.clone();
        let running = frame.running.clone();
        Callback::from(move |value: String| {
            if let Some(watched) = watched(&value, &running) {
                runtime.send(MerkleMessage::Watch(watched));
            }
        })
    };
    let of_key = Choice::new("key", text!("Of the selected key"));
    let newest = Choice::new("newest", text!("Newest"));
    let differing = Choice::new("differing", text!("Newest with differences"));
    let current = (frame.running.len() > 1).then(|| Choice::new("current", text!("Current trees")));
    let mut choices: Vec<Choice> = [of_key, newest, differing].into_iter().chain(current).collect();
    choices.extend(
        frame.lines.iter().map(|it| Choice::new(it.exchange.0.to_string(), exchange_name(it))),
    );
    if let Watched::Exchange(exchange) = state.watched
        && frame.lines.iter().all(|line| line.exchange != exchange)
    {
        let unknown = text!("an exchange that is no longer recorded");
        choices.push(Choice::new(exchange.0.to_string(), unknown));
    }
    let line = frame.shown.as_ref().and_then(|shown| shown.exchange.as_ref());
    html! {
        <div class="tree-chooser">
            <div class="tree-fields">
                <Select label={text!("Exchange")} {choices} value={value(state.watched)} {on_choose} />
                if let Watched::Standing(pair) = state.watched {
                    { replicas(&runtime, &frame.running, pair) }
                }
                if let Some(shown) = &frame.shown {
                    { ranges(&runtime, shown, state.range) }
                }
            </div>
            <div class="tree-moves">
                { next_exchange(&runtime, frame.settings.on) }
                if let Some(line) = line { { replay(&runtime, line) } }
            </div>
        </div>
    }
}

fn next_exchange(runtime: &Runtime, on: bool) -> Html {
    let on_click = runtime.sends(MerkleMessage::ToNextExchange);
    html! {
        <button type="button" disabled={!on} onclick={on_click}
            title={text!("Runs on until the next exchange begins")}>
            { text!("Next exchange") }
        </button>
    }
}

fn replay(runtime: &Runtime, line: &ExchangeLine) -> Html {
    let (exchange, began) = (line.exchange, line.began);
    let on_step = runtime.sends(MerkleMessage::ToNextStep(exchange));
    let on_again = runtime.sends(MerkleMessage::ToBeginning(exchange, began));
    html! {
        <>
            <button type="button" disabled={line.ended.is_some()} onclick={on_step}
                title={text!("Runs on until this exchange compares the next hashes or keys, or ends")}>
                { text!("Next comparison") }
            </button>
            <button type="button" onclick={on_again} title={text!("Goes back to the start of this exchange")}>
                { text!("Watch again") }
            </button>
        </>
    }
}

fn ranges(runtime: &Runtime, shown: &ExchangeFrame, wanted: Option<usize>) -> Html {
    let mut listed: Vec<(usize, &RangeLine)> = shown.ranges.iter().enumerate().collect();
    sort_by_key(&mut listed, |(index, range)| (range.differs != Some(true), *index));
    listed.truncate(MOST_RANGES);
    let here = shown.trees.as_ref().map(|trees| trees.index);
    if let Some(index) = here
        && listed.iter().all(|(other, _)| *other != index)
        && let Some(range) = shown.ranges.get(index)
    {
        listed.push((index, range));
    }
    let choices = listed.into_iter().map(|(index, range)| {
        Choice::new(index.to_string(), range_name(index, range, shown.ranges.len()))
    });
    let value = wanted.or(here).map_or(String::new(), |index| index.to_string());
    let on_choose = {
        let runtime = runtime.clone();
        Callback::from(move |value: String| {
            runtime.send(MerkleMessage::SetRange(value.parse().ok()));
        })
    };
    html! {
        <Select label={text!("Range")} choices={choices.collect::<Vec<_>>()} {value} {on_choose} />
    }
}

fn range_name(index: usize, range: &RangeLine, all: usize) -> String {
    let result = match range.differs {
        None => text!("not compared yet").to_owned(),
        Some(false) => text!("equal").to_owned(),
        Some(true) if range.differing == 0 => text!("differs").to_owned(),
        Some(true) => count!(range.differing, "# key differs", "# keys differ"),
    };
    let keys = count!(range.keys[0].max(range.keys[1]), "# key", "# keys");
    text!("{place} of {all}: {result}, {keys}", place = index + 1)
}

fn replicas(runtime: &Runtime, running: &[NodeId], [a, b]: [NodeId; 2]) -> Html {
    let choices: Vec<Choice> =
        running.iter().map(|node| Choice::new(node.0.to_string(), node.to_string())).collect();
    let set = |place: usize| {
        let runtime = runtime.clone();
        Callback::from(move |value: String| {
            let Some(node) = value.parse().ok().map(NodeId) else { return };
            let mut pair = [a, b];
            // A node that is chosen for both places changes places with the other one.
            if pair[1 - place] == node {
                pair.swap(0, 1);
            } else {
                pair[place] = node;
            }
            runtime.send(MerkleMessage::Watch(Watched::Standing(pair)));
        })
    };
    html! {
        <>
            <Select label={text!("First replica")} choices={choices.clone()} value={a.0.to_string()}
                on_choose={set(0)} />
            <Select label={text!("Second replica")} {choices} value={b.0.to_string()} on_choose={set(1)} />
        </>
    }
}

fn watched(value: &str, running: &[NodeId]) -> Option<Watched> {
    match value {
        "key" => Some(Watched::Key),
        "newest" => Some(Watched::Newest),
        "differing" => Some(Watched::NewestTelling),
        "current" => match running {
            [a, b, ..] => Some(Watched::Standing([*a, *b])),
            _ => None,
        },
        exchange => exchange.parse().ok().map(|it| Watched::Exchange(RequestId(it))),
    }
}

fn value(watched: Watched) -> String {
    match watched {
        Watched::Key => "key".to_owned(),
        Watched::Newest => "newest".to_owned(),
        Watched::NewestTelling => "differing".to_owned(),
        Watched::Standing(_) => "current".to_owned(),
        Watched::Exchange(exchange) => exchange.0.to_string(),
    }
}

/// Names an exchange in the list.
fn exchange_name(line: &ExchangeLine) -> String {
    let [a, b] = line.ends;
    text!(
        "{a} with {b} at {began}: {result}",
        began = format::moment(line.began),
        result = result(line)
    )
}

/// Describes the result of an exchange, or its progress.
fn result(line: &ExchangeLine) -> String {
    let found = match line.differing {
        0 => text!("nothing differs").to_owned(),
        keys => count!(keys, "{keys} key differs", "{keys} keys differ"),
    };
    match line.ended {
        Some((_, Ending::Complete)) => found,
        Some((_, Ending::GivenUp)) => text!("timed out").to_owned(),
        Some((_, Ending::BrokenOff)) => text!("interrupted").to_owned(),
        None if line.differing > 0 => text!("in progress, {found}"),
        None => text!("in progress").to_owned(),
    }
}
