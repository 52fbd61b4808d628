//! The transfers of keys between nodes in the last moments. Most take only milliseconds, so the picture goes on showing
//! them for a while.

use ringside_sim::{Entry, EntryKind};
use ringside_sorted::SortedMap;
use ringside_store::{Duration, Event, Instant, NodeId, RequestId};

use crate::lab::Lab;

/// The most transfers that are listed. More arrows could not be told apart.
const MAX_TRANSFERS: usize = 4;
/// The time for which the receiver of a hint is awaited.
const HANDOFF_PATIENCE: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferKind {
    Hints,
    /// An exchange of anti-entropy that has changed a replica. It has no direction.
    Exchange,
    Stream,
}

/// Keys that have gone from one node to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyTransfer {
    pub kind: TransferKind,
    pub from: NodeId,
    pub to: NodeId,
    /// The time at which the last of them arrived.
    pub at: Instant,
}

#[derive(Clone, Debug, Default)]
pub struct RecentTransfers {
    /// The transfers, in the order in which they began.
    list: Vec<KeyTransfer>,
    /// The handoffs that carry hints, with their times. Their receiver cannot tell a hint from a moved key.
    hint_handoffs: SortedMap<RequestId, Instant>,
    /// The number of the first journal entry that has not been read.
    next_entry: u64,
}

impl RecentTransfers {
    /// Lists the earliest transfers. A listed transfer stays, and the others wait for its place.
    pub fn listed(&self) -> &[KeyTransfer] {
        &self.list[..self.list.len().min(MAX_TRANSFERS)]
    }

    /// Reads the new entries of the journal, and forgets the transfers that are older than `kept_for`.
    pub fn update(&mut self, lab: &Lab, kept_for: Duration) {
        let is_recent = |transfer: &KeyTransfer| lab.now().since(transfer.at) <= kept_for;
        self.list.retain(is_recent);
        for entry in lab.journal(self.next_entry..u64::MAX) {
            let Some(new) = self.read(entry).filter(is_recent) else { continue };
            let is_same = |known: &KeyTransfer| KeyTransfer { at: new.at, ..*known } == new;
            match self.list.iter().position(is_same) {
                Some(index) => self.list[index] = new,
                None => self.list.push(new),
            }
        }
        self.next_entry = lab.entries_written();
        self.hint_handoffs.retain(|_, at| lab.now().since(*at) <= HANDOFF_PATIENCE);
    }

    fn read(&mut self, entry: &Entry) -> Option<KeyTransfer> {
        let EntryKind::Node { node, ref event } = entry.kind else { return None };
        let transfer = |kind, from, to| Some(KeyTransfer { kind, from, to, at: entry.at });
        match *event {
            Event::HandingOff { cause, hint: true, .. } => {
                self.hint_handoffs.insert(cause, entry.at);
                None
            }
            Event::AcceptedHandoff { cause, from, .. }
                if from != node && self.hint_handoffs.contains_key(&cause) =>
            {
                transfer(TransferKind::Hints, from, node)
            }
            Event::Exchanged { peer, changed: true, .. } => {
                transfer(TransferKind::Exchange, node.min(peer), node.max(peer))
            }
            Event::Streamed { source, .. } => transfer(TransferKind::Stream, source, node),
            _ => None,
        }
    }
}
