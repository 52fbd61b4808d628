//! The oracle observes every node's data and every client's operations, and measures how stale reads are.
//!
//! Its methods are called for each event of the run, in order, and it answers with [`Finding`]s. Times
//! are in microseconds of virtual time.
//!
//! # Definitions
//!
//! A write is *acknowledged* when its client learns of its success. A key's acknowledged writes are
//! numbered from 1 in that order. A read *begins* when its client invokes it.
//!
//! - An answer is *known* since a client first received all that it shows, by the acknowledgement of a write or by
//!   the answer to a read. An answer without a value is known since the latest delete was acknowledged, and
//!   not yet known while some delete or expiry may still take effect.
//! - A read is *stale* when it misses a write: an acknowledged one above the highest number that its answer has
//!   ([`StoreModel::has`]), of those acknowledged before the read began, that was invoked after the answer was
//!   known. An earlier one overlapped the answer's own write and may have come first. The writes from the first
//!   missed one on are its *version lag*, and its *age* counts from the acknowledgement of the first.
//! - A read of a counter or a set is stale when it lacks any update that was acknowledged before it began. It breaks a
//!   session guarantee when it lacks one that its client had made or read.
//! - A read breaks a session guarantee when its answer lacks what an earlier operation of its client showed, and
//!   that operation was invoked after the answer was known. A value that was known before its client wrote lacks that
//!   write, whatever the clocks of the store say. Of the client's own writes that overlapped, any may be the last: its reads
//!   must agree on which.
//! - A write *vanishes* when its value is deleted or expires. An empty answer has all writes up to the
//!   highest number that had vanished when the read began.
//! - A write *converges* when all its intended replicas have it at once. An empty copy has a write that
//!   has vanished, or that is followed by one that has vanished; of the writes that follow it, those
//!   acknowledged after it count, and those in the frontier when it was acknowledged.
//! - The *frontier* of a key is the set of its acknowledged writes that no other acknowledged write
//!   follows. A pair of key and intended replica *diverges* while that replica lacks one of them; an empty
//!   copy does not lack what has vanished. All such pairs are the *debt*.
//! - A writer *had seen* a write if its client had received that write before, by a read or as its own acknowledgement, or
//!   had received a version whose writer had seen it. The store's clocks have no say in this.
//! - A pending write is *lost* when no node anywhere has it, and either an intended replica had it and merged
//!   it away, or no hint has it: a write that a fallback holds is late, not lost. A write that had converged is lost when the
//!   last copy of it, or of something after it, is lost with its disk. A write is also lost when the store replaces it
//!   against the rule of its [`WriteOrder`].
//! - A pair's debt is *written off* when it ends though the replica received nothing. A write of the frontier that
//!   no node has any more, and that no hint can bring back, is owed by nobody.
//!
//! # Cost
//!
//! The time of a call does not grow with the length of the run. [`OracleLimits`] bound the memory; once they
//! are reached, a key's cost stays constant. A key follows at most 64 concurrent chains of pending writes,
//! and its frontier has at most 64 writes; beyond that, the oldest is given up.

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
mod session;
mod store_model;
mod updates;
mod version_times;
mod write_chain;
mod write_history;

use std::collections::{BTreeMap, BTreeSet};

pub use key_status::{Agreement, KeyStatus};
pub use limits::OracleLimits;
pub use store_model::{StoreModel, WriteOrder};
pub use updates::UpdateId;

use self::chunked_queue::ChunkedQueue;
use self::hints::Hints;
use self::key_index::KeyIndex;
use self::key_state::KeyState;
use self::ledger::Ledger;
use self::open_operation::{OpenOperation, OpenOperations};
use self::session::{ReadAnswer, SessionState, SessionTable};
use self::updates::Lacking;
use self::write_history::{AcknowledgedWrite, Compared, NEVER};
use crate::report::Sessions;
use crate::{Finding, Gauges, OperationKind, Read, Write};

/// The number of remembered writes in a chunk, which the clones of an oracle share.
const CHUNK_LEN: usize = 256;

/// An observer of every node's copies and every client's operations.
///
/// Each call appends its findings to a list that [`drain`](Self::drain) empties.
#[derive(Clone, Debug)]
pub struct Oracle<S: StoreModel> {
    ring: S::Ring,
    limits: OracleLimits,
    key_index: KeyIndex<S>,
    keys: Vec<KeyState<S>>,
    operations: OpenOperations<S>,
    sessions: SessionTable<S>,
    /// The key of each remembered acknowledged write, oldest first.
    remembered: ChunkedQueue<u32, CHUNK_LEN>,
    hints: Hints<S::Node>,
    /// The keys at which the passing of time alone changes something, each with the instant.
    wakes: BTreeSet<(u64, u32)>,
    ledger: Ledger,
}

impl<S: StoreModel> Oracle<S> {
    /// Creates an oracle of an empty store.
    pub fn new(ring: S::Ring, limits: OracleLimits) -> Self {
        Self {
            ring,
            limits,
            key_index: KeyIndex::new(),
            keys: Vec::new(),
            operations: OpenOperations::new(),
            sessions: SessionTable::new(limits.sessions),
            remembered: ChunkedQueue::new(),
            hints: Hints::new(),
            wakes: BTreeSet::new(),
            ledger: Ledger::new(),
        }
    }

    /// Removes and returns the findings since the last call.
    pub fn drain(&mut self) -> impl Iterator<Item = Finding> {
        self.ledger.findings.drain(..)
    }

    /// Returns the next instant at which the passing of time alone changes something: a value vanishes.
    pub fn wakes_at(&self) -> Option<u64> {
        self.wakes.first().map(|it| it.0)
    }

    /// Advances time. Every call does so too; this one is for callers that want to see a change at the
    /// very instant at which it happens.
    pub fn advance_to(&mut self, at: u64) {
        self.advance(at);
        self.close();
    }

    /// The assignment of intended replicas has changed. Every key is examined again.
    pub fn assigned(&mut self, at: u64, ring: S::Ring) {
        self.advance(at);
        self.ring = ring;
        for ((key_index, state), key) in (0..).zip(&mut self.keys).zip(self.key_index.keys()) {
            let replicas = S::replicas(&self.ring, key);
            state.assign(at, &replicas, &mut self.ledger);
            schedule(state, key_index, at, &mut self.wakes);
        }
        self.close();
    }

    /// A node's copy of a key has changed; an empty copy is forgotten.
    pub fn holds(&mut self, at: u64, node: S::Node, key: &S::Key, copy: &S::Copy) {
        self.advance(at);
        let key_index = self.key(key);
        let state = &mut self.keys[key_index as usize];
        state.hold(at, node, copy, &mut self.ledger);
        schedule(state, key_index, at, &mut self.wakes);
        self.close();
    }

    /// The versions of a key that a node keeps as hints have changed. `copy` has those for all replicas together.
    pub fn hinted(&mut self, at: u64, node: S::Node, key: &S::Key, copy: &S::Copy) {
        self.advance(at);
        let key_index = self.key(key);
        let state = &mut self.keys[key_index as usize];
        state.hint(at, node, copy, &mut self.ledger);
        schedule(state, key_index, at, &mut self.wakes);
        self.close();
    }

    /// A node has lost all its copies and all its hints.
    pub fn wiped(&mut self, at: u64, node: S::Node) {
        self.advance(at);
        self.hints.set(node, 0, 0, None);
        for (key_index, state) in (0..).zip(&mut self.keys) {
            if state.wipe(at, node, &mut self.ledger) {
                schedule(state, key_index, at, &mut self.wakes);
            }
        }
        self.close();
    }

    /// A client has invoked an operation. `vanishes` is whether it is a delete, or writes a value that expires.
    pub fn invoked(
        &mut self,
        at: u64,
        request: S::Request,
        client: S::Client,
        key: &S::Key,
        kind: OperationKind,
        vanishes: bool,
    ) {
        self.advance(at);
        let key = self.key(key);
        if vanishes {
            self.keys[key as usize].history.nothing.begin();
        }
        let asked = &mut self.keys[key as usize].asked;
        *asked = asked.saturating_add(1);
        let session = self.sessions.slot(key, client);
        let (newest, known) = match kind {
            OperationKind::Read => {
                let newest = self.keys[key as usize].history.newest();
                (newest, self.sessions.get_mut(session).state.clone())
            }
            OperationKind::Write => {
                self.keys[key as usize].overwrites.causality.begin(request.into(), client);
                (None, SessionState::default())
            }
        };
        let operation = OpenOperation {
            key,
            client,
            session,
            kind,
            start: at,
            place: self.operations.next_place(),
            coordinated: None,
            committed: None,
            newest,
            known,
            vanishes,
        };
        self.operations.insert(request, operation);
        self.close();
    }

    /// The write that was just invoked is based on these versions alone, whatever else its client has received: on the
    /// answer to its read if it is a read-modify-write, and on none if it is blind.
    pub fn based_on(&mut self, request: S::Request, versions: &S::Copy) {
        if let Some(operation) = self.operations.get_mut(request) {
            self.keys[operation.key as usize].overwrites.causality.base(request.into(), versions);
        }
    }

    /// A client was told, without a read, of the writes to a key that `is_told` accepts.
    pub fn told(
        &mut self,
        client: S::Client,
        key: &S::Key,
        is_told: &dyn Fn(S::Announced) -> bool,
    ) {
        let key = self.key(key);
        self.keys[key as usize].overwrites.causality.tell(client, is_told);
    }

    /// A coordinator has named the write of a request, which its client may have given up already. This must be called
    /// before any node holds the write.
    pub fn named(&mut self, request: S::Request, key: &S::Key, write: S::Announced) {
        let key = self.key(key);
        self.keys[key as usize].overwrites.causality.name(request.into(), write);
    }

    /// A coordinator has accepted an operation, and announces its `write`, if it is one. The last call for an operation
    /// counts.
    pub fn coordinated(&mut self, at: u64, request: S::Request, write: Option<S::Announced>) {
        self.advance(at);
        if let Some(operation) = self.operations.get_mut(request) {
            operation.coordinated = Some(at);
            if let Some(write) = write {
                let history = &mut self.keys[operation.key as usize].history;
                history.announced.add(write, operation.start);
            }
        }
        self.close();
    }

    /// An operation has met its quorum at its coordinator, with `acknowledgements` from `n` replicas.
    pub fn committed(&mut self, at: u64, request: S::Request, acknowledgements: u16, n: u16) {
        self.advance(at);
        if let Some(operation) = self.operations.get_mut(request) {
            operation.committed = Some((at, n.saturating_sub(acknowledgements)));
        }
        self.close();
    }

    /// A client has learned that its write succeeded: the write is acknowledged. `copy` is a copy with
    /// this version alone. A delete vanishes at the instant of the call, and a value that expires at its
    /// expiry.
    pub fn wrote(
        &mut self,
        at: u64,
        request: S::Request,
        write: S::Write,
        copy: &S::Copy,
        vanishes: Option<u64>,
    ) {
        self.advance(at);
        if let Some(operation) = self.operations.remove(request) {
            let OpenOperation { key, client, session, start, place, .. } = operation;
            let (committed, replica_lag) = operation.committed.unwrap_or((at, 0));
            let latency_us = at.saturating_sub(start);
            self.ledger.findings.push(Finding::Write(Write { latency_us, replica_lag }));
            let state = &mut self.keys[key as usize];
            if let (Some(updates), Some(update)) = (&mut state.updates, S::update(write)) {
                updates.acknowledge(client.into(), update, at, self.operations.next_place());
            }
            state.overwrites.causality.name(request.into(), S::announced(write));
            state.overwrites.causality.receive(client, copy);
            match vanishes {
                Some(_) if S::has_value(copy) => state.history.nothing.stay(),
                Some(_) => state.history.nothing.delete(at),
                None if operation.vanishes => state.history.nothing.undo(),
                None => {}
            }
            let vanishes = vanishes.unwrap_or(NEVER);
            let acknowledged = AcknowledgedWrite { write, at, began: start, known: at, vanishes };
            let ledger = &mut self.ledger;
            state.acknowledge(request, acknowledged, committed, copy, ledger);
            schedule(state, key, at, &mut self.wakes);
            let session = self.sessions.find(session, key, client);
            let session = self.sessions.get_mut(session);
            session.state.wrote = session.state.wrote.max(Some(start));
            session.own_order.add(write, place, self.operations.next_place());
            self.remember(key);
        }
        self.close();
    }

    /// A client has received the answer to its read.
    pub fn read(&mut self, at: u64, request: S::Request, answer: &S::Copy) {
        self.advance(at);
        if let Some(operation) = self.operations.remove(request) {
            let read = self.judge(at, &operation, answer);
            self.ledger.findings.push(Finding::Read(read));
        }
        self.close();
    }

    /// An operation has failed, was refused, or was abandoned. `undone` is whether it will certainly never take
    /// effect.
    pub fn ended(&mut self, at: u64, request: S::Request, undone: bool) {
        self.advance(at);
        if let Some(operation) = self.operations.remove(request) {
            let state = &mut self.keys[operation.key as usize];
            if operation.kind == OperationKind::Write {
                state.overwrites.causality.fail(request.into());
            }
            let nothing = &mut state.history.nothing;
            match (operation.vanishes, undone) {
                (false, _) => {}
                (true, true) => nothing.undo(),
                (true, false) => nothing.stay(),
            }
            self.ledger.findings.push(Finding::Failed(operation.kind));
        }
        self.close();
    }

    /// The hints of a node have changed: their number, their size, and since when the oldest is held.
    pub fn hints(&mut self, at: u64, node: S::Node, held: u32, bytes: u64, oldest: Option<u64>) {
        self.advance(at);
        self.hints.set(node, held, bytes, oldest);
        self.close();
    }

    /// A read has repaired a replica that lacked versions.
    pub fn read_repaired(&mut self) {
        self.ledger.findings.push(Finding::ReadRepaired);
    }

    /// A Merkle exchange has found keys that differ.
    pub fn differing(&mut self, keys: u32) {
        self.ledger.findings.push(Finding::Differing { keys });
    }

    /// A Merkle exchange has brought a replica versions of a key that it lacked.
    pub fn fixed(&mut self) {
        self.ledger.findings.push(Finding::Fixed);
    }

    /// Returns the gauges as of the last call.
    pub fn gauges(&self) -> Gauges {
        Gauges {
            debt: self.ledger.debt,
            pending: self.ledger.pending.len() as u64,
            oldest_pending: self.ledger.pending.first().map(|it| it.at),
            hints: self.hints.held,
            hint_bytes: self.hints.bytes,
            oldest_hint: self.hints.oldest(),
        }
    }

    /// Returns the repair debt and the number of hints as of the last call.
    pub const fn levels(&self) -> (u64, u64) {
        (self.ledger.debt, self.hints.held)
    }

    /// Lists the status of every key ever used, in the order of first use. The time of visiting them all
    /// grows with their number.
    pub fn key_statuses(&self) -> impl Iterator<Item = KeyStatus<'_, S>> {
        self.key_index.keys().zip(&self.keys).map(|(key, state)| KeyStatus { key, state })
    }

    /// Returns the number of acknowledged writes that have not converged, by the whole second of virtual
    /// time in which they were acknowledged.
    pub const fn pending_by_second(&self) -> &BTreeMap<u64, u32> {
        &self.ledger.by_second
    }

    /// Returns how many writes were given up before they converged.
    pub const fn given_up(&self) -> u64 {
        self.ledger.given_up
    }

    /// Returns the violations of session guarantees so far.
    pub fn sessions(&self) -> Sessions {
        self.sessions.report()
    }

    /// Measures a read, and updates its client's session.
    fn judge(&mut self, at: u64, operation: &OpenOperation<S>, answer: &S::Copy) -> Read {
        let OpenOperation { key, client, start, place, newest, .. } = operation;
        let Lacking { missed, went_back, missed_own } = match &mut self.keys[*key as usize].updates
        {
            Some(updates) => updates.read(
                (*client).into(),
                &S::updates(answer),
                *place,
                self.operations.next_place(),
            ),
            None => self.compare(at, operation, answer),
        };
        self.sessions.count(*client, went_back, missed_own);
        let began = operation.coordinated.unwrap_or(*start);
        Read {
            latency_us: at.saturating_sub(*start),
            age_us: missed.map_or(0, |missed| start.saturating_sub(missed.since)),
            lag: missed.map_or(0, |missed| missed.writes),
            branches: S::branches(answer),
            since_commit_us: newest.map(|write| began.saturating_sub(write.committed)),
            went_back,
            missed_own,
        }
    }

    /// Compares the answer for an ordinary key with the acknowledged writes and with its client's session.
    fn compare(&mut self, at: u64, operation: &OpenOperation<S>, answer: &S::Copy) -> Lacking {
        let OpenOperation { key, client, session, start, place, newest, known, .. } = operation;
        let KeyState { history, overwrites, .. } = &mut self.keys[*key as usize];
        overwrites.causality.receive(*client, answer);
        let Compared { known: since, missed } =
            history.compare(answer, newest.as_ref(), *start, at);
        let read_answer = ReadAnswer::new(answer, history, newest.as_ref(), *start, since);
        let session = self.sessions.find(*session, *key, *client);
        let session = self.sessions.get_mut(session);
        let mut shown = S::writes(answer);
        let alone = shown.next().filter(|_| shown.next().is_none());
        let is_undecided =
            alone.is_some_and(|write| session.own_order.take(write, *place, S::has_value(answer)));
        let (went_back, missed_own) =
            (read_answer.went_back(known), read_answer.missed_own(known) || is_undecided);
        session.state.learn(&read_answer, known, went_back);
        Lacking { missed, went_back, missed_own }
    }

    /// Returns the number of a key, which may be new.
    fn key(&mut self, key: &S::Key) -> u32 {
        let key_index = self.key_index.number(key);
        if key_index as usize == self.keys.len() {
            let mut state = KeyState::new(key_index, &S::replicas(&self.ring, key));
            state.updates = S::merges(key).then(Box::default);
            self.keys.push(state);
        }
        key_index
    }

    /// Advances time: empty copies no longer lack the writes that vanish by then.
    fn advance(&mut self, at: u64) {
        while let Some(&(wake, key_index)) = self.wakes.first()
            && wake <= at
        {
            let state = &mut self.keys[key_index as usize];
            state.advance_to(wake, &mut self.ledger);
            schedule(state, key_index, wake, &mut self.wakes);
        }
    }

    /// Remembers that a write to a key was acknowledged, and forgets the oldest write beyond the limit.
    fn remember(&mut self, key: u32) {
        self.remembered.push_back(key);
        if self.remembered.len() > self.limits.writes
            && let Some(oldest) = self.remembered.pop_front()
        {
            self.keys[oldest as usize].history.shrink();
        }
    }

    /// Ends a call: completes its findings, and gives up the oldest pending writes beyond the limit.
    fn close(&mut self) {
        self.ledger.close();
        while self.ledger.pending.len() > self.limits.pending
            && let Some(oldest) = self.ledger.pending.first()
        {
            self.keys[oldest.key as usize].give_up(oldest.number, &mut self.ledger);
        }
    }
}

/// Schedules the next instant at which the passing of time alone changes something at a key.
fn schedule<S: StoreModel>(
    state: &mut KeyState<S>,
    key_index: u32,
    at: u64,
    wakes: &mut BTreeSet<(u64, u32)>,
) {
    // A change that should have come earlier, had it been known then, comes now: time does not go back.
    let wake = state.next_wake(at).max(at);
    if wake != state.wake {
        wakes.remove(&(state.wake, key_index));
        if wake != NEVER {
            wakes.insert((wake, key_index));
        }
        state.wake = wake;
    }
}
