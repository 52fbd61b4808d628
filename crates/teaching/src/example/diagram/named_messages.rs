//! Events whose names say what they do, such as `send(m)` and `recv(m)`.

use std::collections::BTreeMap;

use ringside_language::text;

use super::EventDiagram;
use crate::example::error::{Warning, displayed_word};
use crate::plain_word::why_not_plain;

const SEND_VERBS: [&str; 4] = ["send", "sends", "snd", "broadcast"];
const RECEIVE_VERBS: [&str; 5] = ["recv", "receive", "receives", "rcv", "rec"];

/// Returns what follows one of the verbs in an event's name.
fn after_verb<'name>(name: &'name str, verbs: &[&str]) -> Option<&'name str> {
    let rest = name.trim_start_matches(char::is_alphabetic);
    let verb = &name[..name.len() - rest.len()];
    verbs.iter().any(|known| known.eq_ignore_ascii_case(verb)).then_some(rest)
}

/// Returns the `m` of `send(m)` in lower case. A number tells several receivers apart, as in `recv2(m)`.
fn message_name(event_name: &str, verbs: &[&str]) -> Option<String> {
    let brackets = after_verb(event_name, verbs)?.trim_start_matches(char::is_numeric);
    Some(brackets.strip_circumfix('(', ')')?.to_lowercase())
}

/// Whether an event's name is only a verb, such as `send`.
pub(super) fn is_verb(event_name: &str) -> bool {
    SEND_VERBS.iter().chain(&RECEIVE_VERBS).any(|verb| verb.eq_ignore_ascii_case(event_name))
}

pub(super) fn sends_named_message(event_name: &str) -> bool {
    message_name(event_name, &SEND_VERBS).is_some()
}

pub(super) fn receives_named_message(event_name: &str) -> bool {
    message_name(event_name, &RECEIVE_VERBS).is_some()
}

/// Returns the warning for an event that is neither a plain word nor like `send(m)`.
pub(super) fn why_name_is_doubtful(event_name: &str) -> Option<&'static str> {
    let names_message = sends_named_message(event_name) || receives_named_message(event_name);
    why_not_plain(event_name).filter(|_| !names_message)
}

/// Pairs each `recv(m)` that no arrow reaches with the only `send(m)`, unless arrows say where that message goes.
pub(super) fn pairs(diagram: &EventDiagram) -> Vec<[usize; 2]> {
    let mut senders: BTreeMap<String, Option<usize>> = BTreeMap::new();
    for (index, event) in diagram.events.iter().enumerate() {
        if let Some(name) = message_name(&event.name, &SEND_VERBS) {
            senders.entry(name).and_modify(|only| *only = None).or_insert(Some(index));
        }
    }
    for [sender, _] in &diagram.messages {
        if let Some(name) = message_name(&diagram.events[*sender].name, &SEND_VERBS) {
            senders.insert(name, None);
        }
    }
    let unreached = diagram.events.iter().enumerate().filter(|(_, event)| event.senders.is_empty());
    unreached
        .filter_map(|(receiver, event)| {
            let sender = senders.get(&message_name(&event.name, &RECEIVE_VERBS)?)?;
            sender.map(|sender| [sender, receiver])
        })
        .collect()
}

impl EventDiagram {
    /// Warns about the events that are named like a receive, but get no message.
    pub(super) fn about_unreached_events(&self) -> impl Iterator<Item = Warning> {
        let unreached = self.events.iter().filter(|event| event.senders.is_empty());
        unreached.filter_map(|event| {
            let ending = after_verb(&event.name, &RECEIVE_VERBS)?;
            let elsewhere = self.events.iter().filter(|other| other.process != event.process);
            let sender = elsewhere.min_by_key(|other| match after_verb(&other.name, &SEND_VERBS) {
                Some(other_ending) => usize::from(other_ending != ending),
                None => 2,
            });
            let reason = text!(
                "No message reaches this event. Add an arrow, such as “{sender} -> {receiver}”.",
                sender = displayed_word(sender.map_or("a", |sender| &sender.name)),
                receiver = displayed_word(&event.name)
            );
            Some(Warning::new(event.line, &event.name, reason))
        })
    }
}
