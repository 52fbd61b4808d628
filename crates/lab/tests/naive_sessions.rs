//! A naive check of the session guarantees, which compares every pair of answered operations.

use std::collections::BTreeMap;

use ringside_sim::{ClientId, Entry, EntryKind, Outcome};
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{Key, RequestId, Response};

/// A write or a read with its versions, in the naive record of every answer.
#[derive(Clone, Debug)]
pub(crate) struct AnsweredOperation {
    pub(crate) client: ClientId,
    pub(crate) is_write: bool,
    pub(crate) versions: Siblings,
    pub(crate) began: u64,
    pub(crate) ended: u64,
}

/// Lists the operations on each key whose clients received an answer.
pub(crate) fn answered_operations(entries: &[Entry]) -> BTreeMap<String, Vec<AnsweredOperation>> {
    let mut open: BTreeMap<RequestId, (Key, u64)> = BTreeMap::new();
    let mut by_key: BTreeMap<String, Vec<AnsweredOperation>> = BTreeMap::new();
    for entry in entries {
        match &entry.kind {
            EntryKind::Invoked { request, key, .. } => {
                open.insert(*request, (key.clone(), entry.number));
            }
            EntryKind::Returned { request, outcome: Outcome::Answered(response) } => {
                let (key, began) = open[request].clone();
                let (versions, is_write) = match response {
                    Response::Found { siblings, .. } => (siblings.clone(), false),
                    Response::Stored { version } => (Siblings::of(version.clone()), true),
                    Response::Unavailable { .. } => continue,
                };
                let client = ClientId::of(*request);
                let ended = entry.number;
                let list = by_key.entry(key.name().to_owned()).or_default();
                list.push(AnsweredOperation { client, is_write, versions, began, ended });
            }
            _ => {}
        }
    }
    by_key
}

/// Whether the first set of versions includes the second, by the contexts of the writers.
pub(crate) fn causally(newer: &Siblings, older: &Siblings) -> bool {
    let has =
        |dot: Dot| newer.iter().any(|version| version.dot == dot || version.past.contains(dot));
    older.iter().all(|version| has(version.dot))
}

/// Whether the first set includes the second, where the highest rank wins, then the latest stamp, then a
/// delete: all clocks are right here.
pub(crate) fn by_stamp(newer: &Siblings, older: &Siblings) -> bool {
    let standing =
        |version: &Version| (version.rank, version.written, version.is_tombstone(), version.dot);
    let latest = |set: &Siblings| set.iter().map(|version| standing(version)).max();
    latest(newer) >= latest(older)
}

/// Returns for each guarantee, in the order of the verdicts, whether all pairs of operations keep it.
pub(crate) fn guarantees_hold(
    list: &[AnsweredOperation],
    includes: fn(&Siblings, &Siblings) -> bool,
) -> [bool; 4] {
    [(true, false), (false, false), (false, true), (true, true)].map(|(first, second)| {
        let kept = |a: &AnsweredOperation, b: &AnsweredOperation| {
            let concerns = a.client == b.client && a.ended < b.began;
            !concerns
                || a.is_write != first
                || b.is_write != second
                || includes(&b.versions, &a.versions)
        };
        list.iter().all(|a| list.iter().all(|b| kept(a, b)))
    })
}
