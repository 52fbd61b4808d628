//! The verdict on siblings: whether neither writer of two of them had seen the other's version.

use std::collections::BTreeMap;

use ringside_language::text;
use ringside_sim::ClientId;
use ringside_store::Operation;
use ringside_store::version::{Dot, Version};

use super::{FalseSiblings, ViolatingAnswer, descriptions};
use crate::observers::verdict::{HistoryEvent, KeyHistory, OperationResult};

/// The versions that clients had received and written, by the positions of the events.
#[derive(Default)]
struct Received {
    /// The first answer that gave a client a version.
    first: BTreeMap<(ClientId, Dot), usize>,
    /// The writer of each version, with the request.
    writers: BTreeMap<Dot, (ClientId, usize)>,
}

impl Received {
    /// Whether the writer of `newer` had received `older` before.
    fn had_seen(&self, newer: &Version, older: &Version) -> bool {
        let Some((client, asked)) = self.writers.get(&newer.dot) else { return false };
        self.first.get(&(*client, older.dot)).is_some_and(|received| received < asked)
    }
}

/// Finds the first read that returned a version beside one that its writer had received before.
pub(super) fn find_false_siblings(history: &KeyHistory) -> Option<FalseSiblings> {
    let mut received = Received::default();
    for (position, event) in history.events.iter().enumerate() {
        let (HistoryEvent::Invoked(number) | HistoryEvent::Returned(number)) = *event;
        let operation = &history.operations[number];
        let client = operation.client();
        match (event, operation.result) {
            (HistoryEvent::Invoked(_), _) => {
                if let (true, Some(dot)) = (operation.operation != Operation::Get, operation.dot) {
                    received.writers.insert(dot, (client, position));
                }
            }
            (_, OperationResult::Stored(version)) => {
                received.first.entry((client, version.dot)).or_insert(position);
            }
            (_, OperationResult::Found(versions)) => {
                let pairs = || {
                    versions
                        .iter()
                        .flat_map(|newer| versions.iter().map(move |older| (newer, older)))
                };
                let had_seen = |(newer, older): &(&Version, &Version)| {
                    newer.dot != older.dot && received.had_seen(newer, older)
                };
                if let Some((newer, older)) = pairs().find(had_seen) {
                    let why = text!(
                        "{read} returned both {newer} and {older}, although the writer of the first \
                         had seen the second",
                        read = descriptions::name_operation(operation),
                        newer = descriptions::version(newer),
                        older = descriptions::version(older)
                    );
                    return Some(FalseSiblings {
                        read: ViolatingAnswer::of(operation)?,
                        why: descriptions::sentence(&why),
                    });
                }
                for version in versions.iter() {
                    received.first.entry((client, version.dot)).or_insert(position);
                }
            }
            _ => {}
        }
    }
    None
}
