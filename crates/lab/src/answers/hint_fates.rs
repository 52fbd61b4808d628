//! What has become of the hints for the user's writes.

use std::collections::{BTreeMap, BTreeSet};

use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::{Event, HintRefusal, Key, NodeId, RequestId};

/// How a hint has ended, with the number of the journal entry.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fate {
    Expired(u64),
    Delivered(u64),
    Wiped(u64),
}

#[derive(Debug, Default)]
pub(super) struct HintFates {
    /// For each holder and target, the hints that wait, each with its key and writes. The last written comes last.
    waiting: BTreeMap<(NodeId, NodeId), Vec<Hint>>,
    /// For each write and target, the journal entry in which a hint was first kept.
    kept: BTreeMap<(RequestId, NodeId), u64>,
    ended: BTreeMap<(RequestId, NodeId), Fate>,
    /// The writes that got no hint for a target, because that had been silent for longer than the hint window.
    after_window: BTreeSet<(RequestId, NodeId)>,
}

type Hint = (Key, Vec<RequestId>);

impl HintFates {
    pub(super) fn observe(&mut self, entry: &Entry) {
        if let EntryKind::Intervention(Intervention::Wipe(node)) = entry.kind {
            for ((_, target), hints) in
                self.waiting.extract_if(.., |(holder, _), _| *holder == node)
            {
                let writes = hints.into_iter().flat_map(|(_, writes)| writes);
                self.ended.extend(writes.map(|write| ((write, target), Fate::Wiped(entry.number))));
            }
        }
        let EntryKind::Node { node, event } = &entry.kind else { return };
        if let Event::HintRefused { request, target, why: HintRefusal::Window, .. } = event
            && ClientId::of(*request).is_user()
        {
            self.after_window.insert((*request, *target));
        }
        let (Event::HintKept { target, .. }
        | Event::HintsExpired { target, .. }
        | Event::HandedOff { target, hint: true, .. }) = event
        else {
            return;
        };
        let hints = self.waiting.entry((*node, *target)).or_default();
        let mut take = |key: &Key| -> Vec<RequestId> {
            hints.extract_if(.., |(other, _)| other == key).flat_map(|(_, writes)| writes).collect()
        };
        let (writes, fate) = match event {
            Event::HintKept { request, key, .. } if ClientId::of(*request).is_user() => {
                let mut writes = take(key);
                writes.push(*request);
                self.kept.entry((*request, *target)).or_insert(entry.number);
                return hints.push((key.clone(), writes));
            }
            Event::HandedOff { key, .. } => (take(key), Fate::Delivered(entry.number)),
            Event::HintsExpired { dropped, .. } => {
                let oldest = hints.drain(..hints.len().min(*dropped as usize));
                (oldest.flat_map(|(_, writes)| writes).collect(), Fate::Expired(entry.number))
            }
            _ => return,
        };
        self.ended.extend(writes.into_iter().map(|write| ((write, *target), fate)));
    }

    /// Whether a write's hint for `target` was waiting at the journal entry `number`.
    pub(super) fn was_waiting(&self, write: RequestId, target: NodeId, number: u64) -> bool {
        let ends_later = |(Fate::Expired(at) | Fate::Delivered(at) | Fate::Wiped(at))| at > number;
        self.kept.get(&(write, target)).is_some_and(|at| *at < number)
            && self.of(write, target).is_none_or(ends_later)
    }

    /// Whether a write got no hint for `target`, because it came after the hint window.
    pub(super) fn came_after_window(&self, write: RequestId, target: NodeId) -> bool {
        self.after_window.contains(&(write, target)) && !self.kept.contains_key(&(write, target))
    }

    /// Returns the fate of a write's hint for `target`. It is reliable only without a workload, whose hints expire too.
    pub(super) fn of(&self, write: RequestId, target: NodeId) -> Option<Fate> {
        self.ended.get(&(write, target)).copied()
    }
}
