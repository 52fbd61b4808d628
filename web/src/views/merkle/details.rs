//! The details panel of the Merkle view. An *exchange* is one anti-entropy session, in which two nodes compare their
//! Merkle trees for each range of keys that they share. The panel has selectors for an exchange and a range, and tables
//! of the keys that differ and of the exchange's messages.

use ringside_lab::frame::VersionFrame;
use ringside_lab::views::merkle::{
    DifferingKeyFrame, ExchangeEnding, ExchangeFrame, ExchangeMessage, ExchangeSummary,
    MessageFate, RangeSummary,
};
use ringside_lab::{MessageKind, NodeId};
use ringside_language::{count, text};
use ringside_viewer::format;
use ringside_viewer::views::merkle::{MerkleFrame, MerkleMessage};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::views::select;
use crate::widgets::{fold, text_table};

/// The number of ranges, counted from the first, that the range selector always lists. A later range is listed only if
/// some of its keys differ or if it is selected.
const ALWAYS_LISTED_RANGES: usize = 60;

/// Renders the selector for the two replicas whose trees are shown.
pub(crate) fn pair_select(runtime: &Runtime, frame: &MerkleFrame) -> Html {
    let Some(trees) = frame.trees.as_ref().filter(|trees| frame.pairs.contains(&trees.ends)) else {
        return Html::default();
    };
    let name = |pair: [NodeId; 2]| format::joined(&pair.map(|node| node.to_string()));
    let options =
        frame.pairs.iter().map(|pair| (name(*pair), MerkleMessage::ChoosePair(*pair).into()));
    select(runtime, text!("Trees of"), options.collect(), &name(trees.ends))
}

/// Renders the selector for an anti-entropy exchange, and the details of the selected exchange.
pub(crate) fn details(runtime: &Runtime, frame: &MerkleFrame) -> Html {
    if frame.recent_exchanges.is_empty() && frame.exchange_frame.is_none() {
        return html! { <p class="sentence">{ text!("Once nodes have compared their trees, their exchanges are listed here.") }</p> };
    }
    let automatic_label = if frame.exchange().is_some() {
        text!("The latest between the two shown nodes")
    } else {
        text!("None: the trees as they are now")
    };
    let mut exchange_options =
        vec![(automatic_label.to_owned(), MerkleMessage::ChooseExchange(None).into())];
    exchange_options.extend(frame.recent_exchanges.iter().map(|summary| {
        (exchange_label(summary), MerkleMessage::ChooseExchange(Some(summary.id)).into())
    }));
    let chosen_exchange_label = frame
        .recent_exchanges
        .iter()
        .find(|summary| Some(summary.id) == frame.chosen_exchange)
        .map(exchange_label);
    html! {
        <>
            { select(runtime, text!("Exchange"), exchange_options, chosen_exchange_label.as_deref().unwrap_or(automatic_label)) }
            { frame.exchange_frame.as_ref().map(|exchange| exchange_details(runtime, exchange)) }
        </>
    }
}

/// Renders the range selector and the tables of one exchange.
fn exchange_details(runtime: &Runtime, frame: &ExchangeFrame) -> Html {
    let selected_range_index = frame.trees.as_ref().map_or(0, |trees| trees.index);
    let range_label =
        |index: usize| format_range_label(index, &frame.ranges[index], frame.ranges.len());
    let is_listed = |index: &usize| {
        *index < ALWAYS_LISTED_RANGES
            || *index == selected_range_index
            || frame.ranges[*index].differing_key_count > 0
    };
    let range_options = (0..frame.ranges.len())
        .filter(is_listed)
        .map(|index| (range_label(index), MerkleMessage::ChooseRange(index).into()));
    let message_headings =
        [text!("Link" in "the network"), text!("Content"), text!("Bytes"), text!("Arrived")];
    html! {
        <>
            if selected_range_index < frame.ranges.len() {
                { select(runtime, text!("Range"), range_options.collect(), &range_label(selected_range_index)) }
            }
            if !frame.differing_keys.is_empty() {
                { key_table(frame) }
            }
            if frame.deferred_key_count > 0 {
                <p>{ text!("Sent later because of the rate limit: {keys}.", keys = count!(frame.deferred_key_count, "# key", "# keys")) }</p>
            }
            if frame.summary.is_some() {
                { byte_bars(frame) }
                { text_table(text!("Messages of the exchange"), &message_headings, frame.messages.iter().map(message_row).collect()) }
                { fold(text!("How bytes are counted"), html! { <p>{ how_bytes_are_counted(frame) }</p> }) }
            }
        </>
    }
}

/// Renders the bytes that the exchange has sent, beside those that sending all keys would take.
fn byte_bars(frame: &ExchangeFrame) -> Html {
    let bytes = &frame.bytes;
    let most = bytes.sent.max(bytes.all_versions_bytes).to_string();
    let bar = |name: String, value: u64| {
        html! {
            <div>
                <dt>{ &name }</dt>
                <dd><meter aria-label={name.clone()} max={most.clone()} value={value.to_string()} />{ " " }{ format::bytes(value) }</dd>
            </div>
        }
    };
    html! {
        <dl class="facts">
            { bar(text!("sent" in "bytes").to_owned(), bytes.sent) }
            { bar(count!(bytes.key_count, "the # shared key", "all # shared keys"), bytes.all_versions_bytes) }
        </dl>
    }
}

/// Renders the keys that differ. Only an exchange has a column for what it delivered.
fn key_table(frame: &ExchangeFrame) -> Html {
    let [first, second] = frame.ends.map(|node| text!("On {node}"));
    let mut headings = vec![text!("Key"), &first, &second];
    headings.extend(frame.summary.is_some().then(|| text!("Afterwards")));
    let row = |key| key_row(key).into_iter().take(headings.len()).collect();
    let rows = frame.differing_keys.iter().map(row).collect();
    text_table(text!("Keys that differ, in all ranges"), &headings, rows)
}

/// Returns the table row of a key that differs: its name, each node's versions, and where versions were delivered.
fn key_row(key: &DifferingKeyFrame) -> Vec<String> {
    let describe_versions = |versions: &[VersionFrame]| {
        let describe_version = |version: &VersionFrame| {
            let value = version
                .value
                .as_deref()
                .map_or_else(|| text!("deleted").to_owned(), format::client_text);
            format!("{value} ({})", version.dot)
        };
        if versions.is_empty() {
            text!("nothing").to_owned()
        } else {
            format::joined(&versions.iter().map(describe_version).collect::<Vec<_>>())
        }
    };
    // A delivery is `(receiver, time, changed)`. List only the deliveries that changed the receiver's versions.
    let deliveries = key.deliveries.iter().filter(|(.., changed)| *changed);
    let deliveries: Vec<String> = deliveries
        .map(|(to, at, _)| text!("delivered to {to} at {at}", at = format::moment(*at)))
        .collect();
    vec![
        format::client_text(&key.key),
        describe_versions(&key.held_when_compared[0]),
        describe_versions(&key.held_when_compared[1]),
        format::joined(&deliveries),
    ]
}

fn message_row(message: &ExchangeMessage) -> Vec<String> {
    let arrival = match message.fate {
        MessageFate::InTransit => text!("on its way").to_owned(),
        MessageFate::Arrived(at) => format::moment(at),
        MessageFate::Lost(at, _) => text!("lost at {at}", at = format::moment(at)),
    };
    let link = format!("{} → {}", message.from, message.to);
    vec![link, describe_content(message), format::thousands(message.payload.bytes), arrival]
}

/// Describes what a message carries: tree hashes, keys with their digests, or keys with their versions.
fn describe_content(message: &ExchangeMessage) -> String {
    let payload = &message.payload;
    match (message.kind, message.level) {
        // Level 0 of a tree is its root. A message without a level carries no hashes.
        (MessageKind::TreeHashes, Some(0)) => count!(payload.hashes, "# root", "# roots"),
        (MessageKind::TreeHashes, Some(level)) => count!(
            payload.hashes,
            "{hashes} hash of level {level}",
            "{hashes} hashes of level {level}",
            hashes = payload.hashes
        ),
        (MessageKind::TreeHashes, None) => text!("no hash: nothing differs").to_owned(),
        (MessageKind::TreeKeys, _) => {
            count!(payload.keys, "# key with digests", "# keys with digests")
        }
        _ => {
            let sent_keys = count!(payload.items, "# key with versions", "# keys with versions");
            if payload.wanted == 0 {
                sent_keys
            } else {
                let wanted = count!(payload.wanted, "# key", "# keys");
                text!("{items}, and asks for {wanted}", items = sent_keys)
            }
        }
    }
}

/// Returns the label of a range in the selector, such as "3 of 12 (40 keys): equal".
fn format_range_label(index: usize, range: &RangeSummary, range_count: usize) -> String {
    let result = match range.roots_differ {
        None => text!("not compared yet").to_owned(),
        Some(false) => text!("equal").to_owned(),
        Some(true) if range.differing_key_count == 0 => text!("differs").to_owned(),
        Some(true) => count!(range.differing_key_count, "# key differs", "# keys differ"),
    };
    let keys = count!(range.key_counts[0].max(range.key_counts[1]), "# key", "# keys");
    text!("{place} of {all} ({keys}): {result}", place = index + 1, all = range_count)
}

/// Returns the label of an exchange in the selector.
fn exchange_label(summary: &ExchangeSummary) -> String {
    let [a, b] = summary.ends;
    text!(
        "{a} with {b} at {began}: {result}",
        began = format::moment(summary.began_at),
        result = describe_result(summary)
    )
}

/// Describes the result of an exchange, or its progress.
fn describe_result(summary: &ExchangeSummary) -> String {
    let differences = match summary.differing_key_count {
        0 => text!("nothing differs").to_owned(),
        keys => count!(keys, "{keys} key differs", "{keys} keys differ"),
    };
    match summary.ended {
        Some((_, ExchangeEnding::Complete)) => differences,
        Some((_, ExchangeEnding::TimedOut)) => text!("timed out").to_owned(),
        Some((_, ExchangeEnding::Interrupted)) => text!("interrupted").to_owned(),
        None if summary.differing_key_count > 0 => {
            text!("in progress, {found}", found = differences)
        }
        None => text!("in progress").to_owned(),
    }
}

fn how_bytes_are_counted(frame: &ExchangeFrame) -> String {
    text!(
        "Sizes assume a plain encoding: 13 bytes for a message header, 16 for a range, 12 for a \
         numbered hash, and 8 for a digest. A version takes its value, 12 bytes for its dot and for \
         each clock entry, and 24 for its rank and times. A key takes the length of its name. \
         “Sent” is the sum of all messages, including answers. “All keys” counts each key of the \
         ranges once, on the replica that holds more, at {when}.",
        when = format::moment(frame.bytes.measured_at)
    )
}
