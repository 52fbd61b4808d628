//! The table of an exchange's messages, with the content and the result of each.

use ringside_lab::MessageKind;
use ringside_lab::merkle::{ExchangeFrame, ExchangeMessage, Fate};
use ringside_language::{count, text};
use yew::prelude::*;

use crate::components::widgets::TableSection;
use ringside_viewer::format;

/// Renders the messages of an exchange, oldest first.
pub(super) fn messages(frame: &ExchangeFrame) -> Html {
    html! {
        <TableSection name="tree-messages" title={text!("Messages")} label={text!("Messages of the exchange")}>
            <thead>
                <tr>
                    <th scope="col">{ text!("Link" in "the network") }</th>
                    <th scope="col">{ text!("Content") }</th>
                    <th scope="col">{ text!("Bytes") }</th>
                    <th scope="col">{ text!("Sent") }</th>
                    <th scope="col">{ text!("Arrived") }</th>
                    <th scope="col">{ text!("Result") }</th>
                </tr>
            </thead>
            <tbody>{ for frame.messages.iter().enumerate().map(row) }</tbody>
        </TableSection>
    }
}

fn row((index, message): (usize, &ExchangeMessage)) -> Html {
    let arrived = match message.fate {
        Fate::UnderWay => text!("on its way").to_owned(),
        Fate::Arrived(at) => format::moment(at),
        Fate::Lost(at, _) => text!("lost at {at}", at = format::moment(at)),
    };
    html! {
        <tr key={index}>
            <th scope="row">{ format!("{} \u{2192} {}", message.from, message.to) }</th>
            <td>{ content(message) }</td>
            <td class="is-number">{ format::thousands(message.payload.bytes) }</td>
            <td class="is-time">{ format::moment(message.sent) }</td>
            <td class="is-time">{ arrived }</td>
            <td>{ result(message) }</td>
        </tr>
    }
}

fn content(message: &ExchangeMessage) -> String {
    let payload = &message.payload;
    match (message.kind, message.level) {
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
            let items = count!(payload.items, "# key with versions", "# keys with versions");
            if payload.wanted == 0 {
                items
            } else {
                let wanted = count!(payload.wanted, "# key", "# keys");
                text!("{items}, and asks for {wanted}")
            }
        }
    }
}

fn result(message: &ExchangeMessage) -> String {
    match (message.kind, message.found) {
        (_, None) | (MessageKind::TreeVersions, Some([0, 0])) => String::new(),
        (MessageKind::TreeHashes, _) if message.payload.hashes == 0 => {
            text!("end of the exchange").to_owned()
        }
        (MessageKind::TreeVersions, Some([0, changed])) => text!("{changed} changed"),
        (MessageKind::TreeVersions, Some([same, changed])) => {
            text!("{changed} changed, {same} already known")
        }
        (_, Some([equal, different])) => text!("{equal} equal, {different} different"),
    }
}
