//! The repairs of the last moments. Most take only milliseconds, so the picture goes on showing them for a while.

use ringside_sim::{Entry, EntryKind};
use ringside_sorted::SortedMap;
use ringside_store::{Duration, Event, Instant, Key, NodeId, RequestId};

use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::views::ring::ranges::FetchFrame;

/// The most items in each list. More could not be told apart in the picture.
const MAX_ITEMS: usize = 400;
/// The time for which the receiver of a hint is awaited.
const HANDOFF_PATIENCE: Duration = Duration::from_secs(10);

/// The mechanism that has fixed a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FixKind {
    ReadRepair,
    Hint,
    AntiEntropy,
}

/// A repair that has changed one replica of a key.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Fix {
    pub at: Instant,
    /// The turn of the key.
    pub turn: f64,
    pub node: NodeId,
    pub kind: FixKind,
}

/// Hints that have reached the replica for which they were held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HintDelivery {
    /// The time of the last of them.
    pub at: Instant,
    pub from: NodeId,
    pub to: NodeId,
    pub count: u32,
}

/// An exchange of anti-entropy that has changed a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// The time of its last change.
    pub at: Instant,
    /// Its two nodes, by number.
    pub nodes: [NodeId; 2],
}

/// The recent repairs, each list oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RecentRepairs {
    pub fixes: Vec<Fix>,
    pub deliveries: Vec<HintDelivery>,
    pub exchanges: Vec<Exchange>,
    /// The ranges that were streamed to their new replicas, each with the time of its last part.
    pub streams: Vec<(Instant, FetchFrame)>,
    /// The handoffs that carry hints, with their times. Their receiver cannot tell a hint from a moved key.
    hint_handoffs: SortedMap<RequestId, Instant>,
    /// The number of the first journal entry that has not been read.
    next_entry: u64,
}

impl RecentRepairs {
    /// Reads the new entries of the journal, and forgets the repairs that are older than `kept_for`.
    pub fn update(&mut self, lab: &Lab, kept_for: Duration) {
        let is_recent = |at: Instant| lab.now().since(at) <= kept_for;
        for entry in lab.journal(self.next_entry..u64::MAX) {
            self.read(entry);
        }
        self.next_entry = lab.entries_written();
        self.hint_handoffs.retain(|_, at| lab.now().since(*at) <= HANDOFF_PATIENCE);
        keep_latest(&mut self.fixes, |fix| is_recent(fix.at));
        keep_latest(&mut self.deliveries, |delivery| is_recent(delivery.at));
        keep_latest(&mut self.exchanges, |exchange| is_recent(exchange.at));
        keep_latest(&mut self.streams, |(at, _)| is_recent(*at));
    }

    fn read(&mut self, entry: &Entry) {
        let EntryKind::Node { node, event } = &entry.kind else { return };
        let at = entry.at;
        let fix = |key: &Key, kind| Fix {
            at,
            turn: key.position() as f64 / FULL_TURN,
            node: *node,
            kind,
        };
        match event {
            Event::Repaired { key, changed: true, .. } => {
                self.fixes.push(fix(key, FixKind::ReadRepair));
            }
            Event::HandingOff { cause, hint: true, .. } => {
                self.hint_handoffs.insert(*cause, at);
            }
            Event::AcceptedHandoff { cause, key, from, changed }
                if self.hint_handoffs.contains_key(cause) =>
            {
                self.fixes.extend(changed.then(|| fix(key, FixKind::Hint)));
                let mut deliveries = self.deliveries.iter_mut();
                match deliveries.find(|known| (known.from, known.to) == (*from, *node)) {
                    Some(known) => *known = HintDelivery { at, count: known.count + 1, ..*known },
                    None => {
                        self.deliveries.push(HintDelivery { at, from: *from, to: *node, count: 1 });
                    }
                }
            }
            Event::Exchanged { key, peer, changed: true, .. } => {
                self.fixes.push(fix(key, FixKind::AntiEntropy));
                let nodes = [*node.min(peer), *node.max(peer)];
                match self.exchanges.iter_mut().find(|known| known.nodes == nodes) {
                    Some(known) => known.at = at,
                    None => self.exchanges.push(Exchange { at, nodes }),
                }
            }
            Event::Streamed { range, source, .. } => {
                let start = range.start as f64 / FULL_TURN;
                let end = start + range.width() as f64 / FULL_TURN;
                let fetch = FetchFrame {
                    to: *node,
                    from: Some(*source),
                    start,
                    end,
                    fetched_fraction: 1.0,
                };
                self.streams.retain(|(_, known)| *known != fetch);
                self.streams.push((at, fetch));
            }
            _ => {}
        }
    }
}

fn keep_latest<T>(items: &mut Vec<T>, is_recent: impl Fn(&T) -> bool) {
    items.retain(is_recent);
    items.drain(..items.len().saturating_sub(MAX_ITEMS));
}
