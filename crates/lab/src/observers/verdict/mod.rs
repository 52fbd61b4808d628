//! Records the history of each key as clients saw it. The consistency checkers compute their verdicts from it.

mod key_history;
mod log;
mod packed;
mod record;

pub(crate) use key_history::{HistoryEvent, KeyHistory, KeyOperation, OperationResult, Versions};

use ringside_sorted::sort_by;
use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Intervention, Outcome};
use ringside_store::settings::{Order, Settings};
use ringside_store::version::{Dot, Version};
use ringside_store::{
    Event, HashTable, Instant, Key, Operation, RequestId, Response, UnavailableReason,
};

use super::{Anomalies, Anomaly, Observer};
use log::RecordLog;
use record::{HistoryRecord, RecordKind};

/// The maximum number of operations that are kept for one key.
const MAX_OPERATIONS_PER_KEY: u32 = 10_000;
/// The maximum number of operations that are kept for all keys together. An answer with many siblings or long clocks
/// counts as several operations. A packed operation of the default workload takes 30 bytes, or up to three times as
/// many if it shares nothing with earlier operations.
const MAX_OPERATIONS: u32 = 100_000;
/// The extra allowance for the user's own operations, so that the user still gets verdicts after a long workload.
const MAX_EXTRA_USER_OPERATIONS: u32 = 10_000;
/// The number of recorded keys at which new keys of the workload are no longer recorded.
const MAX_KEYS: usize = 20_000;

/// The histories of all keys from the beginning of the run on.
///
/// Memory is bounded, so only a prefix of each key's history is kept: once an operation is left out, so are all later
/// operations on its key. A prefix can be checked on its own, because no later operation can undo a violation. A
/// history with gaps can't be checked, because a read may have returned a write from a gap.
///
/// Clones share the packed records.
#[derive(Clone, Debug)]
pub(crate) struct Histories {
    slots: HashTable<Key, u32>,
    /// The counters of each key's history, by the key's index.
    kept: Vec<Kept>,
    /// Whether some keys have no history, because there were too many keys.
    overlooked: bool,
    /// The kept operations that may get further records.
    open: HashTable<RequestId, OpenOperation>,
    log: RecordLog,
    /// The number of the journal entry that is being processed.
    entry: u64,
    /// The size of all histories, in operations.
    weight: u32,
    rules: VerdictRules,
}

/// The size of the recorded prefix of a key's history, and the key's first violations.
#[derive(Clone, Copy, Debug, Default)]
struct Kept {
    operations: u32,
    left_out: u64,
    /// The number of records in the prefix. An operation has several records.
    records: u32,
    unkept: Unkept,
}

/// The first read of a key that violated each session guarantee.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Unkept {
    /// The first read that missed a version that its client had read before.
    pub(crate) went_back: Option<RequestId>,
    /// The first read that missed a version that its client had written before.
    pub(crate) missed_own: Option<RequestId>,
}

/// A kept operation that may get further records.
#[derive(Clone, Copy, Debug)]
struct OpenOperation {
    slot: u32,
    operation: Operation,
    /// The dot of a write, once the coordinator has assigned it.
    dot: Option<Dot>,
    /// Whether the client has given up. A coordinator may still execute the operation.
    is_over: bool,
}

/// The settings on which a verdict depends.
#[derive(Clone, Copy, Debug)]
struct VerdictRules {
    /// Whether all values have a time to live.
    expire: bool,
    /// Whether the latest timestamp or the highest rank wins, regardless of which versions its writer had seen.
    latest_wins: bool,
}

/// Whether a key keeps only one version, regardless of which versions its writer had seen.
pub(crate) fn latest_wins(settings: &Settings) -> bool {
    settings.quorum.register || settings.versions.order == Order::LastWriteWins
}

impl VerdictRules {
    fn new(settings: &Settings) -> Self {
        Self { expire: settings.deletes.default_ttl.is_some(), latest_wins: latest_wins(settings) }
    }
}

impl Observer for Histories {
    fn begin(cluster: &Cluster) -> Self {
        Self::new(cluster.settings())
    }

    fn observe(&mut self, entry: &Entry, anomalies: &Anomalies) {
        self.entry = entry.number;
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, ttl }
                if key.data_type().is_none() =>
            {
                let (request, operation) = (*request, *operation);
                let Some(slot) = self.admit(key, ClientId::of(request)) else { return };
                self.open
                    .insert(request, OpenOperation { slot, operation, dot: None, is_over: false });
                let lives = operation == Operation::Put && (ttl.is_some() || self.rules.expire);
                let (value, latest_wins) = (value.clone(), self.rules.latest_wins);
                self.note(
                    entry.at,
                    request,
                    slot,
                    RecordKind::Asked { operation, value, lives, latest_wins },
                );
            }
            EntryKind::Node {
                event: Event::Coordinating { request, dot: Some(dot), .. }, ..
            } => {
                self.name(entry.at, *request, *dot);
            }
            EntryKind::Returned { request, outcome } => {
                self.note_unkept(*request, anomalies.of(*request));
                self.end(entry.at, *request, outcome);
            }
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.change_rules(entry.at, settings);
            }
            _ => {}
        }
    }

    /// Packs all records, because a checkpoint may never grow again.
    fn thinned(&self) -> Self {
        let mut copy = self.clone();
        copy.log.pack();
        copy
    }
}

impl Histories {
    /// Creates empty histories for a run with these settings.
    fn new(settings: &Settings) -> Self {
        Self {
            slots: HashTable::default(),
            kept: Vec::new(),
            overlooked: false,
            open: HashTable::default(),
            log: RecordLog::default(),
            entry: 0,
            weight: 0,
            rules: VerdictRules::new(settings),
        }
    }

    /// Returns the number of records and left-out operations of a key. The verdict on the key can change only when this
    /// number changes.
    pub(crate) fn length(&self, key: &Key) -> u64 {
        let kept = self.slots.get(key).map(|&slot| &self.kept[slot as usize]);
        kept.map_or(0, |kept| u64::from(kept.records) + kept.left_out)
    }

    /// Whether some keys have no history, because there were too many keys.
    pub(crate) const fn overlooked(&self) -> bool {
        self.overlooked
    }

    /// Counts one more operation on a key. Returns the key's index, or `None` if a limit excludes the operation.
    fn admit(&mut self, key: &Key, client: ClientId) -> Option<u32> {
        let by_hand = client.is_user();
        let is_full = self.weight
            >= if by_hand { MAX_OPERATIONS + MAX_EXTRA_USER_OPERATIONS } else { MAX_OPERATIONS };
        let slot = match self.slots.get(key) {
            Some(slot) => *slot,
            None if self.slots.len() >= MAX_KEYS && (is_full || !by_hand) => {
                self.overlooked = true;
                return None;
            }
            None => {
                let slot = self.kept.len() as u32;
                self.slots.insert(key.clone(), slot);
                self.kept.push(Kept::default());
                slot
            }
        };
        let kept = &mut self.kept[slot as usize];
        if is_full || kept.left_out > 0 || kept.operations >= MAX_OPERATIONS_PER_KEY {
            kept.left_out += 1;
            return None;
        }
        kept.operations += 1;
        self.weight += 1;
        Some(slot)
    }

    fn note(&mut self, at: Instant, request: RequestId, slot: u32, kind: RecordKind) {
        self.kept[slot as usize].records += 1;
        self.log.push(HistoryRecord { at, request, slot, entry: self.entry as u32, kind });
    }

    /// Remembers the dot of a write. If the client has already given up, adds a record for the dot.
    fn name(&mut self, at: Instant, request: RequestId, dot: Dot) {
        let Some(open) = self.open.get_mut(&request) else { return };
        if open.is_over {
            let slot = open.slot;
            self.open.swap_remove(&request);
            self.note(at, request, slot, RecordKind::Named(dot));
        } else {
            open.dot = Some(dot);
        }
    }

    /// Remembers a read if it is the first on its key to violate a session guarantee.
    fn note_unkept(&mut self, request: RequestId, anomalies: &[Anomaly]) {
        let Some(open) = self.open.get(&request) else { return };
        let Unkept { went_back, missed_own } = &mut self.kept[open.slot as usize].unkept;
        for anomaly in anomalies {
            match anomaly {
                Anomaly::WentBack => _ = went_back.get_or_insert(request),
                Anomaly::MissedOwnWrite => _ = missed_own.get_or_insert(request),
                _ => {}
            }
        }
    }

    /// Records the outcome of an operation.
    fn end(&mut self, at: Instant, request: RequestId, outcome: &Outcome) {
        let Some(open) = self.open.swap_remove(&request) else { return };
        let OpenOperation { slot, operation, dot, .. } = open;
        let kind = match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                let surplus = siblings.iter().map(|version| 1 + surplus(version)).sum::<u32>();
                self.weight = self.weight.saturating_add(surplus.saturating_sub(1));
                RecordKind::found(siblings)
            }
            Outcome::Answered(Response::Stored { version }) => {
                self.weight = self.weight.saturating_add(surplus(version));
                RecordKind::Stored(Arc::clone(version))
            }
            _ if operation == Operation::Get || is_undone(outcome) => RecordKind::Failed,
            _ => {
                match dot {
                    Some(dot) => self.note(at, request, slot, RecordKind::Named(dot)),
                    None => _ = self.open.insert(request, OpenOperation { is_over: true, ..open }),
                }
                RecordKind::Unsure
            }
        };
        self.note(at, request, slot, kind);
    }

    /// Switches to new settings. A new default time to live may also apply to the puts in progress.
    fn change_rules(&mut self, at: Instant, settings: &Settings) {
        let now = VerdictRules::new(settings);
        let before = std::mem::replace(&mut self.rules, now);
        if before.expire || !now.expire {
            return;
        }
        let puts = self.open.iter().filter(|(_, open)| open.operation == Operation::Put);
        let mut puts: Vec<(RequestId, u32)> = puts.map(|(id, open)| (*id, open.slot)).collect();
        sort_by(&mut puts, Ord::cmp);
        puts.into_iter().for_each(|(id, slot)| self.note(at, id, slot, RecordKind::Lives));
    }
}

/// Whether an operation certainly had no effect and never will, because no node coordinated it or its coordinator sent
/// nothing.
pub(crate) const fn is_undone(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Refused => true,
        Outcome::Answered(Response::Unavailable { cause, .. }) => {
            !matches!(cause, UnavailableReason::Timeout)
        }
        Outcome::Answered(_) | Outcome::Silence => false,
    }
}

/// Returns the extra size of a version's clock, in operations: one for every eight clock entries.
fn surplus(version: &Version) -> u32 {
    let entries = version.past.vector().iter().count() + version.past.beyond().len();
    entries as u32 / 8
}

#[cfg(test)]
mod tests {
    use ringside_store::Value;

    use super::*;

    /// Records puts of a client, one after the other, each of which is refused.
    fn ask(histories: &mut Histories, client: ClientId, keys: impl Iterator<Item = u32>) {
        for (key, ordinal) in keys.zip(0..) {
            let request = client.request(ordinal);
            let asked = EntryKind::Invoked {
                request,
                operation: Operation::Put,
                key: key_of(key),
                value: Some(Value::new("v")),
                ttl: None,
            };
            let refused = EntryKind::Returned { request, outcome: Outcome::Refused };
            for what in [asked, refused] {
                let entry = Entry { number: 0, at: Instant::from_us(ordinal), kind: what };
                histories.observe(&entry, &Anomalies::default());
            }
        }
    }

    fn key_of(number: u32) -> Key {
        Key::new(&format!("k{number}"))
    }

    /// Returns the number of kept operations of a key, and the number of those left out.
    fn kept(histories: &Histories, key: u32) -> (usize, u64) {
        let kept = histories.show(&key_of(key), |history| {
            assert_eq!(
                history.happenings.len(),
                2 * history.operations.len(),
                "each operation is kept with its outcome"
            );
            (history.operations.len(), history.left_out)
        });
        kept.expect("the key is known")
    }

    #[test]
    fn the_beginning_of_each_history_is_kept() {
        let mut histories = Histories::new(&Settings::default());
        let most = MAX_OPERATIONS_PER_KEY as usize;
        ask(&mut histories, ClientId(1), (0..).map(|index| index % 2).take(2 * most + 14));
        assert_eq!([kept(&histories, 0), kept(&histories, 1)], [(most, 7), (most, 7)]);
        let last = histories.show(&key_of(0), |history| {
            history.operations.last().map(|operation| operation.request)
        });
        let last = last.flatten().expect("operations are kept");
        assert_eq!(ClientId::ordinal(last), 2 * u64::from(MAX_OPERATIONS_PER_KEY) - 2);
        assert_eq!(histories.length(&key_of(0)), 2 * u64::from(MAX_OPERATIONS_PER_KEY) + 7);
        assert!(histories.open.is_empty());
    }

    #[test]
    fn user_operations_are_kept_after_a_long_workload() {
        let mut histories = Histories::new(&Settings::default());
        let keys = 50;
        ask(
            &mut histories,
            ClientId(1),
            (0..).map(|index| index % keys).take(MAX_OPERATIONS as usize + 500),
        );
        assert_eq!(kept(&histories, 7), ((MAX_OPERATIONS / keys) as usize, 10));
        // Some operations of this key were left out, so all later ones are as well.
        ask(&mut histories, ClientId::USER, std::iter::repeat_n(7, 3));
        assert_eq!(kept(&histories, 7), ((MAX_OPERATIONS / keys) as usize, 13));
        ask(&mut histories, ClientId(1), std::iter::once(1_000));
        ask(&mut histories, ClientId::USER, std::iter::repeat_n(1_001, 5));
        assert_eq!([kept(&histories, 1_000), kept(&histories, 1_001)], [(0, 1), (5, 0)]);
        ask(&mut histories, ClientId::USER, (2_000..).take(MAX_EXTRA_USER_OPERATIONS as usize));
        assert_eq!(
            histories.weight,
            MAX_OPERATIONS + MAX_EXTRA_USER_OPERATIONS,
            "operations by hand are bounded as well"
        );
    }

    #[test]
    fn the_number_of_known_keys_is_bounded() {
        let mut histories = Histories::new(&Settings::default());
        ask(&mut histories, ClientId(1), (0..).take(MAX_KEYS));
        assert!(!histories.overlooked());
        ask(&mut histories, ClientId(1), (1_000_000..).take(5));
        assert!(histories.overlooked());
        assert_eq!((histories.slots.len(), histories.kept.len()), (MAX_KEYS, MAX_KEYS));
        assert!(histories.show(&key_of(1_000_000), |_| ()).is_none());
        ask(&mut histories, ClientId::USER, std::iter::once(1_000_000));
        assert_eq!(kept(&histories, 1_000_000), (1, 0));
    }
}
