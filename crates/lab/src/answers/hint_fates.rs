//! What has become of the hints for the user's writes.

use std::collections::BTreeMap;

use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::{Event, Key, NodeId, RequestId};

/// How a hint has ended, with the number of the journal entry.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fate {
    Expired(u64),
    Delivered(u64),
}

#[derive(Debug, Default)]
pub(super) struct HintFates {
    /// For each holder and target, the hints that wait, each with its key and writes. The last written comes last.
    waiting: BTreeMap<(NodeId, NodeId), Vec<Hint>>,
    ended: BTreeMap<(RequestId, NodeId), Fate>,
}

type Hint = (Key, Vec<RequestId>);

impl HintFates {
    pub(super) fn observe(&mut self, entry: &Entry) {
        if let EntryKind::Intervention(Intervention::Wipe(node)) = entry.kind {
            self.waiting.retain(|(holder, _), _| *holder != node);
        }
        let EntryKind::Node { node, event } = &entry.kind else { return };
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

    /// Returns the fate of a write's hint for `target`. It is reliable only without a workload, whose hints expire too.
    pub(super) fn of(&self, write: RequestId, target: NodeId) -> Option<Fate> {
        self.ended.get(&(write, target)).copied()
    }
}
