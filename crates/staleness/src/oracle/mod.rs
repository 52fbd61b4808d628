//! The oracle observes every node's data and every client's operations, and measures how stale reads are.
//!
//! Its methods are called for each event of the run, in order, and it produces [`Finding`]s. Times are in microseconds
//! of virtual time.
//!
//! # Definitions
//!
//! A write is *acknowledged* when its client learns of its success. A key's acknowledged writes are numbered from 1 in
//! that order. A read *begins* when its client invokes it. A *version set* (`S::Copy`) is what a node holds of a key,
//! or the answer to a read. A version set *has* a write if it contains the write or a version that replaces it
//! ([`StoreModel::has`]). The *intended replicas* of a key are the N nodes that should store it.
//!
//! ## Stale reads
//!
//! - An answer becomes *known* as soon as each of its versions has reached some client, in the acknowledgement of a
//!   write or in the answer to a read. An answer without a value becomes known when the latest delete is acknowledged.
//!   It does not count as known while some delete or expiry may still take effect.
//! - A read is *stale* if it misses a write. It *misses* a write X if three conditions hold. First, X was acknowledged
//!   before the read began. Second, X has a higher number than every write that the answer has. Third, X was invoked
//!   after the answer became known. Without the third condition, X could overlap the write that the read returned, and
//!   so could have taken effect before that write.
//! - A stale read's *version lag* counts the writes from the first missed write on. Its *age* is the time from the
//!   acknowledgement of the first missed write to the beginning of the read.
//! - A read breaks a session guarantee if the answer lacks a version that the same client had written or read in an
//!   earlier operation. That operation counts only if it was invoked after the answer became known.
//! - If an answer was known before its client began a write, the answer always counts as lacking that write, whatever
//!   the store's clocks say.
//! - If several of a client's own writes overlapped, any of these writes may have taken effect last, but all of the
//!   client's reads must agree on which write that was.
//! - A read of a counter or a set is stale if it lacks any update that was acknowledged before it began. It breaks a
//!   session guarantee if it lacks an update that its client had made or read.
//! - A write *vanishes* when its value is deleted or expires. If write 5 had vanished when a read began, an
//!   empty answer counts as having writes 1 to 5.
//!
//! ## Convergence and lost writes
//!
//! - The *frontier* of a key is the set of its acknowledged writes that no other acknowledged write replaces.
//! - An acknowledged write is *pending* until all intended replicas have it at the same time. It has then *converged*.
//!   An empty replica counts as having any write V that has vanished. It also counts as having a write X that V
//!   replaces, provided that V was acknowledged after X, or that V was in the frontier when X was acknowledged.
//! - A pair of key and intended replica *diverges* while the replica lacks a write of the frontier. The divergent pairs
//!   are the *repair backlog*. A pair is *written off* when it leaves the backlog although the replica received
//!   nothing, for example because no node and no hint has the missing write any more.
//! - A writer *had seen* a write X if its client had already received X, in the answer to a read or in the
//!   acknowledgement of its own write. This is transitive: receiving a version also counts as seeing everything that
//!   the version's writer had seen. The store's clocks are not consulted.
//! - A pending write is *lost* if no node stores it any more, and either no hint has the write or an intended replica
//!   dropped the write in a merge. A write that had converged is lost when the last disk that has it is wiped. A write
//!   is also lost when the store replaces it although the write's [`WriteOrder`] does not allow that. That is
//!   checked once all intended replicas have the write. A replica that is down is left out, unless it holds the write.
//! - Under last write wins, a write X meets an *ordinary overwrite* if an intended replica that held X replaces it with
//!   a write that began after X's acknowledgement and has no answer yet. X is then not lost. X stays pending while one
//!   replica holds such a write and another still holds X, because a restarted replica can store the new write first.
//!
//! # Cost
//!
//! The cost of a call does not grow with the length of the run, and [`OracleLimits`] bound the memory. For each key,
//! the oracle also tracks at most 64 writes in the frontier, and at most 64 *chains*: sequences of pending writes in
//! which each write replaces the previous write. Beyond any of these limits, the oracle *gives up* the oldest writes,
//! which means that it stops tracking them.

mod causality;
mod chunked_queue;
mod frontier;
mod hints;
mod key_index;
mod key_state;
mod key_status;
mod ledger;
mod limits;
mod nothing;
mod open_operation;
mod overwrites;
mod pending_list;
mod reads;
mod session;
mod store_model;
mod updates;
mod version_times;
mod write_chain;
mod write_history;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub use key_status::{Agreement, KeyStatus};
pub use limits::OracleLimits;
pub use reads::LateViolation;
pub use store_model::{StoreModel, WriteOrder};
pub use updates::UpdateId;

use self::chunked_queue::ChunkedQueue;
use self::hints::Hints;
use self::key_index::KeyIndex;
use self::key_state::KeyState;
use self::ledger::Ledger;
use self::open_operation::{OpenOperation, OpenOperations};
use self::session::{SessionState, SessionTable};
use self::write_history::{AcknowledgedWrite, NEVER};
use crate::report::Sessions;
use crate::{Finding, Gauges, OperationKind, Write};

const MAX_ABANDONED_WRITES: usize = 256;

/// The number of entries in each chunk of `Oracle::key_of_each_write`. Clones of an oracle share these chunks, which
/// makes cloning cheap.
const CHUNK_LEN: usize = 256;

/// An observer of every node's data and every client's operations.
///
/// Each call appends its findings to a list that [`drain`](Self::drain) empties.
#[derive(Clone, Debug)]
pub struct Oracle<S: StoreModel> {
    ring: S::Ring,
    limits: OracleLimits,
    key_indices: KeyIndex<S>,
    keys: Vec<KeyState<S>>,
    /// The operations that clients have invoked and that have not ended yet.
    operations: OpenOperations<S>,
    /// The request, key index and sequence number of the latest failed writes. A slow node may still coordinate them.
    abandoned_writes: VecDeque<(u64, u32, u64)>,
    sessions: SessionTable<S>,
    /// The reads that only deletes in progress excuse, and those that have lost that excuse since the last drain.
    excused_reads: Vec<reads::ExcusedRead<S>>,
    late_violations: Vec<LateViolation>,
    /// The key index of each acknowledged write that the oracle still remembers, oldest write first. It tells which key
    /// must forget a write when there are more than `limits.writes`.
    key_of_each_write: ChunkedQueue<u32, CHUNK_LEN>,
    hint_totals: Hints<S::Node>,
    /// The scheduled wake-ups, as pairs of time and key index. A key wakes when one of its values vanishes.
    wake_ups: BTreeSet<(u64, u32)>,
    /// The totals over all keys, and the findings that have not been drained yet.
    ledger: Ledger<S::Node>,
}

impl<S: StoreModel> Oracle<S> {
    /// Creates an oracle for an empty store.
    pub fn new(ring: S::Ring, limits: OracleLimits) -> Self {
        Self {
            ring,
            limits,
            key_indices: KeyIndex::new(),
            keys: Vec::new(),
            operations: OpenOperations::new(),
            abandoned_writes: VecDeque::new(),
            sessions: SessionTable::new(limits.sessions),
            excused_reads: Vec::new(),
            late_violations: Vec::new(),
            key_of_each_write: ChunkedQueue::new(),
            hint_totals: Hints::new(),
            wake_ups: BTreeSet::new(),
            ledger: Ledger::new(),
        }
    }

    /// Removes and returns the findings since the last call.
    pub fn drain(&mut self) -> impl Iterator<Item = Finding> {
        self.ledger.findings.drain(..)
    }

    /// Returns the next time at which a value vanishes, which can change the findings without any event.
    pub fn wakes_at(&self) -> Option<u64> {
        self.wake_ups.first().map(|wake| wake.0)
    }

    /// Advances time to `at`. Every other method with an `at` parameter also does this. Call this method at the time
    /// from [`wakes_at`](Self::wakes_at) to get the findings of that moment without waiting for the next event.
    pub fn advance_to(&mut self, at: u64) {
        self.process_wake_ups(at);
        self.finish_call();
    }

    /// Records a new assignment of intended replicas, and examines every key again.
    pub fn assigned(&mut self, at: u64, ring: S::Ring) {
        self.process_wake_ups(at);
        self.ring = ring;
        for ((key_index, state), key) in (0..).zip(&mut self.keys).zip(self.key_indices.keys()) {
            let replicas = S::replicas(&self.ring, key);
            state.set_replicas(at, &replicas, &mut self.ledger);
            schedule_wake_up(state, key_index, at, &mut self.wake_ups);
        }
        self.finish_call();
    }

    /// Records the versions of a key that a node now holds. An empty set means that the node has dropped the key.
    pub fn holds(&mut self, at: u64, node: S::Node, key: &S::Key, versions: &S::Copy) {
        self.process_wake_ups(at);
        let key_index = self.intern_key(key);
        let state = &mut self.keys[key_index as usize];
        state.set_versions(at, node, versions, &mut self.ledger);
        schedule_wake_up(state, key_index, at, &mut self.wake_ups);
        self.finish_call();
    }

    /// Records the versions of a key that a node now keeps as hints. `versions` combines the hints for all replicas.
    pub fn hinted(&mut self, at: u64, node: S::Node, key: &S::Key, versions: &S::Copy) {
        self.process_wake_ups(at);
        let key_index = self.intern_key(key);
        let state = &mut self.keys[key_index as usize];
        state.set_hints(at, node, versions, &mut self.ledger);
        schedule_wake_up(state, key_index, at, &mut self.wake_ups);
        self.finish_call();
    }

    /// Records that a node has lost all its data and all its hints.
    pub fn wiped(&mut self, at: u64, node: S::Node) {
        self.process_wake_ups(at);
        self.hint_totals.set(node, 0, 0, None);
        for (key_index, state) in (0..).zip(&mut self.keys) {
            if state.wipe(at, node, &mut self.ledger) {
                schedule_wake_up(state, key_index, at, &mut self.wake_ups);
            }
        }
        self.finish_call();
    }

    /// Records that a client has invoked an operation. `vanishes` is true for a delete, and for a write of a value
    /// that expires.
    pub fn invoked(
        &mut self,
        at: u64,
        request: S::Request,
        client: S::Client,
        key: &S::Key,
        kind: OperationKind,
        vanishes: bool,
    ) {
        self.process_wake_ups(at);
        let key_index = self.intern_key(key);
        if vanishes {
            // Until this operation ends, an answer without a value may be correct.
            self.keys[key_index as usize].history.vanishing_writes.begin();
        }
        let operation_count = &mut self.keys[key_index as usize].operation_count;
        *operation_count = operation_count.saturating_add(1);
        let session_slot = self.sessions.find_or_create(key_index, client);
        let newest_write = self.keys[key_index as usize].history.newest();
        let session_at_start = match kind {
            OperationKind::Read => self.sessions.get_mut(session_slot).state.clone(),
            OperationKind::Write => {
                let KeyState { overwrites, history, .. } = &mut self.keys[key_index as usize];
                overwrites.causality.begin_write(
                    request.into(),
                    client,
                    history.acknowledged_count(),
                );
                SessionState::default()
            }
        };
        let operation = OpenOperation {
            key_index,
            client,
            session_slot,
            kind,
            start: at,
            sequence: self.operations.next_sequence(),
            coordinated_at: None,
            committed: None,
            newest_write,
            session_at_start,
            vanishes,
        };
        self.operations.insert(request, operation);
        self.finish_call();
    }

    /// Records that the write that was just invoked is based only on `versions`, regardless of what else its client has
    /// received. A read-modify-write is based on the answer to its read, and a blind write on no versions.
    pub fn based_on(&mut self, request: S::Request, versions: &S::Copy) {
        if let Some(operation) = self.operations.get_mut(request) {
            self.keys[operation.key_index as usize]
                .overwrites
                .causality
                .set_parents(request.into(), versions);
        }
    }

    /// Records that a client has learned, without a read, of the writes to a key that satisfy `is_learned`.
    pub fn told(
        &mut self,
        client: S::Client,
        key: &S::Key,
        is_learned: &dyn Fn(S::Announced) -> bool,
    ) {
        let key_index = self.intern_key(key);
        self.keys[key_index as usize].overwrites.causality.receive_without_read(client, is_learned);
    }

    /// Records the name that a coordinator has announced for the write of a request. The name identifies the write
    /// before it is acknowledged. This method must be called before any node holds the write, and may be called after
    /// the request has ended for its client.
    pub fn named(&mut self, request: S::Request, key: &S::Key, name: S::Announced) {
        let key_index = self.intern_key(key);
        self.keys[key_index as usize].overwrites.causality.set_name(request.into(), name);
    }

    /// Records that a coordinator has given a write a time to live, which need not have applied at its invocation.
    pub fn expires(&mut self, request: S::Request, key: &S::Key) {
        if !self.operations.get_mut(request).is_some_and(|operation| operation.vanishes) {
            let key_index = self.intern_key(key);
            self.keys[key_index as usize].history.vanishing_writes.may_vanish_at_any_time();
        }
    }

    /// Records that a coordinator has accepted an operation. For a write, `name` is the name that the coordinator has
    /// announced. If this is called several times for an operation, the last call counts.
    pub fn coordinated(&mut self, at: u64, request: S::Request, name: Option<S::Announced>) {
        self.process_wake_ups(at);
        if let Some(operation) = self.operations.get_mut(request) {
            operation.coordinated_at = Some(at);
            if let Some(name) = name {
                let history = &mut self.keys[operation.key_index as usize].history;
                history.announced.add(name, operation.sequence);
            }
        } else if let Some(name) = name
            && let Some(&(_, key_index, sequence)) =
                self.abandoned_writes.iter().find(|(other, ..)| *other == request.into())
        {
            self.keys[key_index as usize].history.announced.add(name, sequence);
        }
        self.finish_call();
    }

    /// Records that an operation has met its quorum at its coordinator, with `acknowledgements` from `n` replicas.
    pub fn committed(&mut self, at: u64, request: S::Request, acknowledgements: u16, n: u16) {
        self.process_wake_ups(at);
        if let Some(operation) = self.operations.get_mut(request) {
            // Store the time and the replica lag: the number of replicas that have not acknowledged yet.
            operation.committed = Some((at, n.saturating_sub(acknowledgements)));
        }
        self.finish_call();
    }

    /// Records that a client has learned that its write succeeded. `versions` contains only that write's version.
    /// `vanishes_at` is the time at which the value vanishes: `at` for a delete, the expiry time for a value that
    /// expires, and otherwise `None`.
    pub fn wrote(
        &mut self,
        at: u64,
        request: S::Request,
        write: S::Write,
        versions: &S::Copy,
        vanishes_at: Option<u64>,
    ) {
        self.process_wake_ups(at);
        if let Some(operation) = self.operations.remove(request) {
            let OpenOperation { key_index, client, session_slot, start, sequence, .. } = operation;
            let answer_sequence = self.operations.next_sequence();
            let (committed_at, replica_lag) = operation.committed.unwrap_or((at, 0));
            let latency_us = at.saturating_sub(start);
            self.ledger.findings.push(Finding::Write(Write { latency_us, replica_lag }));
            let state = &mut self.keys[key_index as usize];
            if let (Some(updates), Some(update)) = (&mut state.updates, S::update(write)) {
                updates.acknowledge(client.into(), update, at, answer_sequence);
            }
            state.overwrites.causality.set_name(request.into(), S::announced(write));
            state.overwrites.causality.receive(client, versions);
            // Record when an answer without a value may be correct: at any time for a value that expires, and from now
            // on for a delete. If the write was invoked as a vanishing write but does not vanish, undo the
            // `begin` call in `Self::invoked`.
            match vanishes_at {
                Some(_) if S::has_value(versions) => {
                    state.history.vanishing_writes.may_vanish_at_any_time();
                }
                Some(_) => state.history.vanishing_writes.delete(answer_sequence),
                None if operation.vanishes => state.history.vanishing_writes.undo(),
                None => {}
            }
            let vanishes_at = vanishes_at.unwrap_or(NEVER);
            let acknowledged = AcknowledgedWrite {
                write,
                acknowledged_at: at,
                invoked_sequence: sequence,
                known_sequence: answer_sequence,
                vanishes_at,
            };
            let ledger = &mut self.ledger;
            state.acknowledge(request, acknowledged, committed_at, versions, ledger);
            schedule_wake_up(state, key_index, at, &mut self.wake_ups);
            let session_slot = self.sessions.find_again(session_slot, key_index, client);
            let session = self.sessions.get_mut(session_slot);
            session.state.last_write = session.state.last_write.max(Some(sequence));
            session.own_writes.add(write, sequence, answer_sequence);
            self.settle_excused_reads(&operation, vanishes_at == NEVER);
            self.remember_write(key_index);
        }
        self.finish_call();
    }

    /// Records that a client has received the answer to its read.
    pub fn read(&mut self, at: u64, request: S::Request, answer: &S::Copy) {
        self.process_wake_ups(at);
        if let Some(operation) = self.operations.remove(request) {
            let read = self.check_read(at, request, &operation, answer);
            self.ledger.findings.push(Finding::Read(read));
        }
        self.finish_call();
    }

    /// Records that an operation has failed, was refused, or was abandoned. `has_no_effect` is true if the operation
    /// will certainly never take effect.
    pub fn ended(&mut self, at: u64, request: S::Request, has_no_effect: bool) {
        self.process_wake_ups(at);
        if let Some(operation) = self.operations.remove(request) {
            let state = &mut self.keys[operation.key_index as usize];
            if operation.kind == OperationKind::Write {
                state.overwrites.causality.close_failed_write(request.into());
                state.remove_converged(at, &mut self.ledger);
                self.abandoned_writes.truncate(MAX_ABANDONED_WRITES - 1);
                self.abandoned_writes.push_front((
                    request.into(),
                    operation.key_index,
                    operation.sequence,
                ));
            }
            let vanishing_writes = &mut state.history.vanishing_writes;
            // A failed delete or expiring write may still take effect at any time, unless `has_no_effect` rules it out.
            match (operation.vanishes, has_no_effect) {
                (false, _) => {}
                (true, true) => vanishing_writes.undo(),
                (true, false) => vanishing_writes.may_vanish_at_any_time(),
            }
            self.settle_excused_reads(&operation, has_no_effect);
            self.ledger.findings.push(Finding::Failed(operation.kind));
        }
        self.finish_call();
    }

    /// Records the totals of a node's hints over all keys: their count (`held`), their size, and the time at which the
    /// oldest was stored.
    pub fn hints(&mut self, at: u64, node: S::Node, held: u32, bytes: u64, oldest: Option<u64>) {
        self.process_wake_ups(at);
        self.hint_totals.set(node, held, bytes, oldest);
        self.finish_call();
    }

    /// Records that a read has repaired a replica that lacked versions.
    pub fn read_repaired(&mut self) {
        self.ledger.findings.push(Finding::ReadRepaired);
    }

    /// Records that a Merkle exchange has found keys that differ.
    pub fn differing(&mut self, key_count: u32) {
        self.ledger.findings.push(Finding::Differing { keys: key_count });
    }

    /// Records that a Merkle exchange has given a replica versions of a key that it lacked.
    pub fn fixed(&mut self) {
        self.ledger.findings.push(Finding::Fixed);
    }

    /// Returns the gauges as of the last call: the current repair backlog (the field `debt`), pending writes and hints.
    pub fn gauges(&self) -> Gauges {
        Gauges {
            debt: self.ledger.backlog,
            pending: self.ledger.pending.len() as u64,
            oldest_pending: self.ledger.pending.first().map(|entry| entry.at),
            hints: self.hint_totals.held,
            hint_bytes: self.hint_totals.bytes,
            oldest_hint: self.hint_totals.oldest(),
        }
    }

    /// Returns the size of the repair backlog and the number of hints as of the last call.
    pub const fn levels(&self) -> (u64, u64) {
        (self.ledger.backlog, self.hint_totals.held)
    }

    /// Lists the nodes that have ever diverged, each with its present share of the repair backlog.
    pub fn backlog_by_node(&self) -> &[(S::Node, u64)] {
        &self.ledger.backlog_by_node
    }

    /// Maps each second of the run to the count of pending writes that were acknowledged in that second.
    pub const fn pending_by_second(&self) -> &BTreeMap<u64, u32> {
        &self.ledger.by_second
    }

    /// Returns how many writes the oracle stopped tracking before they converged, because a limit was reached.
    pub const fn given_up(&self) -> u64 {
        self.ledger.given_up
    }

    /// Returns the number of sessions that the oracle remembers, each a pair of client and key.
    pub const fn session_count(&self) -> usize {
        self.sessions.len()
    }

    /// Returns the violations of session guarantees so far.
    pub fn sessions(&self) -> Sessions {
        self.sessions.report()
    }

    /// Returns the index of a key, and creates its state if the key is new.
    fn intern_key(&mut self, key: &S::Key) -> u32 {
        let key_index = self.key_indices.index_or_insert(key);
        if key_index as usize == self.keys.len() {
            let mut state = KeyState::new(key_index, &S::replicas(&self.ring, key));
            // `S::merges` is true for a counter or a set.
            state.updates = S::merges(key).then(Box::default);
            self.keys.push(state);
        }
        key_index
    }

    /// Processes the wake-ups that are due by `at`. When a write vanishes, the empty replicas begin to count as having
    /// that write, so it may converge.
    fn process_wake_ups(&mut self, at: u64) {
        while let Some(&(wake_at, key_index)) = self.wake_ups.first()
            && wake_at <= at
        {
            let state = &mut self.keys[key_index as usize];
            state.advance_to(wake_at, &mut self.ledger);
            schedule_wake_up(state, key_index, wake_at, &mut self.wake_ups);
        }
    }

    /// Records that a key remembers one more acknowledged write. If all keys together then remember more than
    /// `limits.writes`, the key with the oldest write forgets that write.
    fn remember_write(&mut self, key_index: u32) {
        self.key_of_each_write.push_back(key_index);
        if self.key_of_each_write.len() > self.limits.writes
            && let Some(oldest_key_index) = self.key_of_each_write.pop_front()
        {
            self.keys[oldest_key_index as usize].history.shrink();
        }
    }

    /// Ends a call of a public method: adds the findings about changes of the backlog, and gives up the oldest pending
    /// writes beyond `limits.pending`.
    fn finish_call(&mut self) {
        self.ledger.report_backlog_changes();
        while self.ledger.pending.len() > self.limits.pending
            && let Some(oldest) = self.ledger.pending.first()
        {
            self.keys[oldest.key_index as usize].give_up(oldest.number, &mut self.ledger);
        }
    }
}

/// Schedules the next wake-up of a key, and cancels its previous wake-up.
fn schedule_wake_up<S: StoreModel>(
    state: &mut KeyState<S>,
    key_index: u32,
    at: u64,
    wake_ups: &mut BTreeSet<(u64, u32)>,
) {
    // Time never goes back, so a wake-up that is already overdue is scheduled for now.
    let wake_at = state.next_wake(at).max(at);
    if wake_at != state.wake_at {
        wake_ups.remove(&(state.wake_at, key_index));
        if wake_at != NEVER {
            wake_ups.insert((wake_at, key_index));
        }
        state.wake_at = wake_at;
    }
}
