//! Records the history of each key: its operations as the clients saw them. From a history, the consistency checkers
//! compute a verdict, such as whether the key is linearizable.
//!
//! A *dot* identifies a write: it is a node's ID together with that node's counter.

mod key_history;
mod log;
mod packed;
mod record;

pub(crate) use key_history::{HistoryEvent, KeyHistory, KeyOperation, OperationResult, Versions};

use ringside_sorted::sort_by;
use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Intervention, Outcome};
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Version};
use ringside_store::{
    Event, HashTable, Instant, Key, Operation, RequestId, Response, Settings, UnavailableReason,
};

use super::{Anomalies, Anomaly, Observer};
use log::RecordLog;
use record::{HistoryRecord, RecordKind};

/// The maximum number of operations that are recorded for one key.
const MAX_OPERATIONS_PER_KEY: u32 = 10_000;
/// The maximum number of operations that are recorded for all keys together. The purpose is to limit memory, so an
/// answer with many siblings or long clocks counts as several operations.
///
/// Once it is packed (see [`Histories`]), an operation of the default workload takes about 30 bytes. Packing avoids
/// repeating the data of earlier operations, so an operation that shares no data with them takes up to 90 bytes.
const MAX_OPERATIONS: u32 = 100_000;
/// The number of operations by which the user's own requests may exceed `MAX_OPERATIONS`. The user then still gets
/// verdicts after a long workload.
const MAX_EXTRA_USER_OPERATIONS: u32 = 10_000;
/// Once this many keys have a history, further keys of the workload are not recorded.
const MAX_KEYS: usize = 20_000;

/// The histories of all keys from the beginning of the run on.
///
/// Memory is bounded, so only a prefix of each key's history is recorded: once an operation goes unrecorded, so do all
/// later operations on its key. A prefix can be checked on its own, because no later operation can undo a violation. A
/// history with gaps can't be checked, because a read may have returned a write from a gap.
///
/// Each operation is stored as several records, such as its request and its outcome. Older records are packed into a
/// compact binary form, which is shared between clones.
#[derive(Clone, Debug)]
pub(crate) struct Histories {
    /// The index of each key in `key_states`. Records refer to their key by this index.
    key_indices: HashTable<Key, u32>,
    /// The size and the first violations of each key's history, by the key's index.
    key_states: Vec<KeyState>,
    /// Whether some keys have no history, because there were too many keys.
    has_unrecorded_keys: bool,
    /// The recorded operations whose outcome or dot is still to come.
    open_operations: HashTable<RequestId, OpenOperation>,
    log: RecordLog,
    /// The number of the journal entry that is being processed.
    current_entry_number: u64,
    /// The size of all histories, counted in operations as described at `MAX_OPERATIONS`.
    total_size: u32,
    verdict_settings: VerdictSettings,
}

/// The size of the recorded prefix of a key's history, and the key's first violations.
#[derive(Clone, Copy, Debug, Default)]
struct KeyState {
    /// The number of operations in the prefix.
    operation_count: u32,
    /// The number of later operations that were not recorded.
    unrecorded_count: u64,
    /// The number of records in the prefix. An operation has several records.
    record_count: u32,
    violations: SessionViolations,
}

/// The first read of a key that violated monotonic reads, and the first read that violated read-your-writes.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SessionViolations {
    /// The first read that missed a version that its client had read before.
    pub(crate) monotonic_reads: Option<RequestId>,
    /// The first read that missed a version that its client had written before.
    pub(crate) read_your_writes: Option<RequestId>,
}

/// A recorded operation whose outcome or dot is still to come.
#[derive(Clone, Copy, Debug)]
struct OpenOperation {
    key_index: u32,
    operation: Operation,
    /// The dot of a write, once the coordinator has assigned it.
    dot: Option<Dot>,
    /// Whether the client has given up. A coordinator may still execute the operation.
    has_client_given_up: bool,
}

/// The store settings on which a verdict depends.
#[derive(Clone, Copy, Debug)]
struct VerdictSettings {
    /// Whether all values have a time to live.
    has_default_ttl: bool,
    /// Whether a key keeps only its latest version. See [`latest_wins`].
    latest_wins: bool,
}

/// Whether a key keeps only its latest version, regardless of which versions the writer had seen. This is the case with
/// last write wins, and when keys are linearizable registers.
pub(crate) fn latest_wins(settings: &Settings) -> bool {
    settings.quorum.register || settings.versions.order == Order::LastWriteWins
}

impl VerdictSettings {
    fn new(settings: &Settings) -> Self {
        Self {
            has_default_ttl: settings.deletes.default_ttl.is_some(),
            latest_wins: latest_wins(settings),
        }
    }
}

impl Observer for Histories {
    fn begin(cluster: &Cluster) -> Self {
        Self::new(cluster.settings())
    }

    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies) {
        self.current_entry_number = entry.number;
        match &entry.kind {
            // Only counters and sets have a `data_type`. Such keys get no history.
            EntryKind::Invoked { request, operation, key, value, ttl }
                if key.data_type().is_none() =>
            {
                let request = *request;
                let operation = *operation;
                let Some(key_index) = self.admit_operation(key, ClientId::of(request)) else {
                    return;
                };
                self.open_operations.insert(
                    request,
                    OpenOperation { key_index, operation, dot: None, has_client_given_up: false },
                );
                let has_ttl = operation == Operation::Put
                    && (ttl.is_some() || self.verdict_settings.has_default_ttl);
                let value = value.clone();
                let latest_wins = self.verdict_settings.latest_wins;
                self.push_record(
                    entry.at,
                    request,
                    key_index,
                    RecordKind::Requested {
                        operation,
                        value,
                        has_ttl,
                        is_last_write_wins: latest_wins,
                    },
                );
            }
            EntryKind::Node {
                event: Event::Coordinating { request, dot: Some(dot), .. }, ..
            } => {
                self.record_dot(entry.at, *request, *dot);
            }
            EntryKind::Returned { request, outcome } => {
                for read in [request].into_iter().chain(anomalies.revealed_by(*request)) {
                    self.remember_violations(*request, *read, anomalies.for_request(*read));
                }
                self.record_outcome(entry.at, *request, outcome);
            }
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.change_settings(entry.at, settings);
            }
            _ => {}
        }
    }

    /// Returns a clone in which all records are packed. This saves memory, because a checkpoint is kept for a long time
    /// and may never get more records.
    fn clone_for_checkpoint(&self) -> Self {
        let mut copy = self.clone();
        copy.log.pack();
        copy
    }
}

impl Histories {
    /// Creates empty histories for a run with these settings.
    fn new(settings: &Settings) -> Self {
        Self {
            key_indices: HashTable::default(),
            key_states: Vec::new(),
            has_unrecorded_keys: false,
            open_operations: HashTable::default(),
            log: RecordLog::default(),
            current_entry_number: 0,
            total_size: 0,
            verdict_settings: VerdictSettings::new(settings),
        }
    }

    /// Returns a number that grows whenever the key's history changes: the count of its records plus the count of its
    /// unrecorded operations. As long as this number stays the same, an earlier verdict on the key is still valid.
    pub(crate) fn revision(&self, key: &Key) -> u64 {
        let key_state =
            self.key_indices.get(key).map(|&key_index| &self.key_states[key_index as usize]);
        key_state
            .map_or(0, |key_state| u64::from(key_state.record_count) + key_state.unrecorded_count)
    }

    /// Whether some keys have no history, because there were too many keys.
    pub(crate) const fn has_unrecorded_keys(&self) -> bool {
        self.has_unrecorded_keys
    }

    /// Decides whether a new operation on `key` is recorded, and counts it as recorded or unrecorded. Returns the
    /// key's index, or `None` if a limit excludes the operation.
    fn admit_operation(&mut self, key: &Key, client: ClientId) -> Option<u32> {
        let is_user = client.is_user();
        let is_full = self.total_size
            >= if is_user { MAX_OPERATIONS + MAX_EXTRA_USER_OPERATIONS } else { MAX_OPERATIONS };
        let key_index = match self.key_indices.get(key) {
            Some(key_index) => *key_index,
            None if self.key_indices.len() >= MAX_KEYS && (is_full || !is_user) => {
                self.has_unrecorded_keys = true;
                return None;
            }
            None => {
                let key_index = self.key_states.len() as u32;
                self.key_indices.insert(key.clone(), key_index);
                self.key_states.push(KeyState::default());
                key_index
            }
        };
        let key_state = &mut self.key_states[key_index as usize];
        if is_full
            || key_state.unrecorded_count > 0
            || key_state.operation_count >= MAX_OPERATIONS_PER_KEY
        {
            key_state.unrecorded_count += 1;
            return None;
        }
        key_state.operation_count += 1;
        self.total_size += 1;
        Some(key_index)
    }

    fn push_record(&mut self, at: Instant, request: RequestId, key_index: u32, kind: RecordKind) {
        self.key_states[key_index as usize].record_count += 1;
        self.log.push(HistoryRecord {
            at,
            request,
            key_index,
            entry: self.current_entry_number as u32,
            kind,
        });
    }

    /// Remembers the dot of a write until the write's outcome is recorded. If the client has already given up, the
    /// outcome is already in the log, so the dot is logged at once.
    fn record_dot(&mut self, at: Instant, request: RequestId, dot: Dot) {
        let Some(open) = self.open_operations.get_mut(&request) else { return };
        if open.has_client_given_up {
            let key_index = open.key_index;
            self.open_operations.swap_remove(&request);
            self.push_record(at, request, key_index, RecordKind::DotAssigned(dot));
        } else {
            open.dot = Some(dot);
        }
    }

    /// Remembers a read if it is the first on its key to violate a session guarantee. The request that has just `ended`
    /// is that read, or another operation on its key.
    fn remember_violations(&mut self, ended: RequestId, read: RequestId, anomalies: &[Anomaly]) {
        let Some(open) = self.open_operations.get(&ended) else { return };
        let SessionViolations { monotonic_reads, read_your_writes } =
            &mut self.key_states[open.key_index as usize].violations;
        for anomaly in anomalies {
            match anomaly {
                Anomaly::BackwardRead => _ = monotonic_reads.get_or_insert(read),
                Anomaly::MissedOwnWrite => _ = read_your_writes.get_or_insert(read),
                _ => {}
            }
        }
    }

    /// Records the outcome of an operation.
    fn record_outcome(&mut self, at: Instant, request: RequestId, outcome: &Outcome) {
        let Some(open) = self.open_operations.swap_remove(&request) else { return };
        let OpenOperation { key_index, operation, dot, .. } = open;
        let kind = match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                let siblings_size =
                    siblings.iter().map(|version| 1 + clock_size(version)).sum::<u32>();
                // `admit_operation` has already counted one operation, which covers the first sibling.
                self.total_size = self.total_size.saturating_add(siblings_size.saturating_sub(1));
                RecordKind::found(siblings)
            }
            Outcome::Answered(Response::Stored { version }) => {
                self.total_size = self.total_size.saturating_add(clock_size(version));
                RecordKind::Stored(Arc::clone(version))
            }
            _ if operation == Operation::Get || had_no_effect(outcome) => RecordKind::Failed,
            _ => {
                // The write may still take effect, and a later read may return it. The checkers then identify the write
                // by its dot. If it has no dot yet, keep the operation open so that `record_dot` can log the dot.
                match dot {
                    Some(dot) => {
                        self.push_record(at, request, key_index, RecordKind::DotAssigned(dot));
                    }
                    None => {
                        _ = self
                            .open_operations
                            .insert(request, OpenOperation { has_client_given_up: true, ..open });
                    }
                }
                RecordKind::Unknown
            }
        };
        self.push_record(at, request, key_index, kind);
    }

    /// Switches to new settings. If they introduce a default time to live, that default may also apply to the puts in
    /// progress, so each of these puts gets a `TtlAdded` record.
    fn change_settings(&mut self, at: Instant, settings: &Settings) {
        let new_settings = VerdictSettings::new(settings);
        let old_settings = std::mem::replace(&mut self.verdict_settings, new_settings);
        if old_settings.has_default_ttl || !new_settings.has_default_ttl {
            return;
        }
        let puts = self.open_operations.iter().filter(|(_, open)| open.operation == Operation::Put);
        let mut puts: Vec<(RequestId, u32)> =
            puts.map(|(id, open)| (*id, open.key_index)).collect();
        sort_by(&mut puts, Ord::cmp);
        puts.into_iter()
            .for_each(|(id, key_index)| self.push_record(at, id, key_index, RecordKind::TtlAdded));
    }
}

/// Whether an operation certainly had no effect and never will, because no node coordinated it or its coordinator sent
/// nothing.
pub(crate) const fn had_no_effect(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Refused => true,
        Outcome::Answered(Response::Unavailable { cause, .. }) => {
            !matches!(cause, UnavailableReason::Timeout)
        }
        Outcome::Answered(_) | Outcome::Silence => false,
    }
}

/// Returns how much a version's clock (`version.past`) adds to `total_size`: one operation for every eight clock
/// entries.
fn clock_size(version: &Version) -> u32 {
    version.past.entry_count() as u32 / 8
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
                histories.on_entry(&entry, &Anomalies::default());
            }
        }
    }

    fn key_of(number: u32) -> Key {
        Key::new(&format!("k{number}"))
    }

    /// Returns the number of kept operations of a key, and the number of those left out.
    fn kept(histories: &Histories, key: u32) -> (usize, u64) {
        let kept = histories.with_history(&key_of(key), |history| {
            assert_eq!(
                history.events.len(),
                2 * history.operations.len(),
                "each operation is kept with its outcome"
            );
            (history.operations.len(), history.unrecorded_count)
        });
        kept.expect("the key is known")
    }

    #[test]
    fn the_beginning_of_each_history_is_kept() {
        let mut histories = Histories::new(&Settings::default());
        let most = MAX_OPERATIONS_PER_KEY as usize;
        ask(&mut histories, ClientId(1), (0..).map(|index| index % 2).take(2 * most + 14));
        assert_eq!([kept(&histories, 0), kept(&histories, 1)], [(most, 7), (most, 7)]);
        let last = histories.with_history(&key_of(0), |history| {
            history.operations.last().map(|operation| operation.request)
        });
        let last = last.flatten().expect("operations are kept");
        assert_eq!(ClientId::ordinal(last), 2 * u64::from(MAX_OPERATIONS_PER_KEY) - 2);
        assert_eq!(histories.revision(&key_of(0)), 2 * u64::from(MAX_OPERATIONS_PER_KEY) + 7);
        assert!(histories.open_operations.is_empty());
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
            histories.total_size,
            MAX_OPERATIONS + MAX_EXTRA_USER_OPERATIONS,
            "operations by hand are bounded as well"
        );
    }

    #[test]
    fn the_number_of_known_keys_is_bounded() {
        let mut histories = Histories::new(&Settings::default());
        ask(&mut histories, ClientId(1), (0..).take(MAX_KEYS));
        assert!(!histories.has_unrecorded_keys());
        ask(&mut histories, ClientId(1), (1_000_000..).take(5));
        assert!(histories.has_unrecorded_keys());
        assert_eq!((histories.key_indices.len(), histories.key_states.len()), (MAX_KEYS, MAX_KEYS));
        assert!(histories.with_history(&key_of(1_000_000), |_| ()).is_none());
        ask(&mut histories, ClientId::USER, std::iter::once(1_000_000));
        assert_eq!(kept(&histories, 1_000_000), (1, 0));
    }
}
