//! Sessions: what each client has seen of each key, and the reads that violated a session guarantee.

use ringside_sorted::sort_few_by_key;
use std::collections::BTreeMap;

use smallvec::SmallVec;

use super::StoreModel;
use super::store_model::{begun, is_empty};
use super::write_history::{NewestWrite, WriteHistory};
use crate::report::{ClientSessions, Sessions};

/// The maximum number of versions that a session remembers having read.
const SEEN_MAX: usize = 32;

/// What a client's reads have shown of a version's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SeenValue {
    /// The latest read returned the value.
    Present,
    /// A read returned the value, but a later read, which began at this time, found it deleted or expired.
    Gone(u64),
    /// No read has returned the value.
    NeverRead,
}

impl SeenValue {
    /// Returns the new state after a read that began at `at` has found no value.
    const fn after_empty_read(self, at: u64) -> Self {
        match self {
            Self::Present | Self::Gone(_) => Self::Gone(at),
            Self::NeverRead => Self::NeverRead,
        }
    }
}

/// A version that a read returned to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SeenVersion<W> {
    pub(super) write: W,
    /// The number of writes that had been acknowledged at the read. It is used as the write's number if the write has
    /// none.
    pub(super) acknowledged_count: u64,
    /// The start time of the latest read that returned the version.
    pub(super) began: u64,
    pub(super) value: SeenValue,
    /// Whether a later read returned a different version, which may have been written after this version.
    pub(super) is_superseded: bool,
}

impl<W> SeenVersion<W> {
    const fn had_value(&self) -> bool {
        matches!(self.value, SeenValue::Present)
    }
}

/// The versions of a key that a client has seen and written.
#[derive(Debug)]
pub(super) struct SessionState<S: StoreModel> {
    /// The versions that the client has read, except versions that a later answer has superseded.
    pub(super) seen: SmallVec<[SeenVersion<S::Write>; 1]>,
    /// The latest invocation time among the client's acknowledged writes.
    pub(super) last_write_began: Option<u64>,
}

impl<S: StoreModel> Default for SessionState<S> {
    fn default() -> Self {
        Self { seen: SmallVec::new(), last_write_began: None }
    }
}

impl<S: StoreModel> Clone for SessionState<S> {
    fn clone(&self) -> Self {
        // `from_slice` is much faster than cloning each element.
        Self { seen: SmallVec::from_slice(&self.seen), last_write_began: self.last_write_began }
    }
}

/// The maximum number of a client's own writes whose order is tracked.
const OWN_WRITES_MAX: usize = 8;

/// The latest acknowledged writes of a client. If writes overlapped, any of them may be the last, but the client's
/// reads must agree on which.
#[derive(Clone, Debug)]
pub(super) struct OwnWrites<W>(SmallVec<[OrderedWrite<W>; 1]>);

#[derive(Clone, Copy, Debug)]
struct OrderedWrite<W> {
    write: W,
    /// The sequence number of the write's invocation.
    invoked_sequence: u64,
    /// The sequence number of the write's acknowledgement.
    acknowledged_sequence: u64,
    /// The sequence number at which the latest read that returned this write began. No write that was acknowledged
    /// before then can be newer.
    last_read_sequence: u64,
    /// The number of reads that returned this write without a violation.
    accepted_reads: u32,
    /// The number of reads that returned this write and contradicted the reads of another write.
    refuted_reads: u32,
}

impl<W: Copy + PartialEq> OwnWrites<W> {
    /// Records an acknowledged write, with the sequence numbers of its invocation and its acknowledgement.
    pub(super) fn add(&mut self, write: W, invoked_sequence: u64, acknowledged_sequence: u64) {
        if self.0.len() == OWN_WRITES_MAX {
            self.0.remove(0);
        }
        self.0.push(OrderedWrite {
            write,
            invoked_sequence,
            acknowledged_sequence,
            last_read_sequence: 0,
            accepted_reads: 0,
            refuted_reads: 0,
        });
    }

    /// Records that a read returned only this write, and returns whether the read is a violation because earlier reads
    /// contradict it. `read_sequence` is the sequence number of the read's invocation. A read without a value is never a
    /// violation, because its client cannot tell which delete it has found.
    ///
    /// Either of two overlapping writes may be the last, so the violations are the reads of the write that was read
    /// less often.
    pub(super) fn record_read(&mut self, write: W, read_sequence: u64, has_value: bool) -> bool {
        let Some(index) = self.0.iter().position(|own| own.write == write) else { return false };
        let returned = self.0[index];
        let is_newer = |other: &OrderedWrite<W>| {
            let may_be_last =
                other.write != write && other.acknowledged_sequence > returned.invoked_sequence;
            may_be_last
                && other.acknowledged_sequence < read_sequence
                && other.last_read_sequence > returned.acknowledged_sequence
        };
        let mut newer = self.0.iter().filter(|other| is_newer(other));
        let is_refuted =
            has_value && newer.any(|other| other.accepted_reads > returned.refuted_reads);
        let returned = &mut self.0[index];
        returned.last_read_sequence = returned.last_read_sequence.max(read_sequence);
        returned.accepted_reads = returned.accepted_reads.saturating_add(u32::from(!is_refuted));
        returned.refuted_reads = returned.refuted_reads.saturating_add(u32::from(is_refuted));
        is_refuted
    }
}

/// One client's session at one key.
#[derive(Clone, Debug)]
pub(super) struct Session<S: StoreModel> {
    key: u32,
    client: S::Client,
    pub(super) state: SessionState<S>,
    pub(super) own_writes: OwnWrites<S::Write>,
    /// The reference bit for clock eviction: whether the session was used since it began or was last considered.
    used: bool,
}

/// The answer to a read, with the context that is needed to check it against a session.
pub(super) struct ReadAnswer<'a, S: StoreModel> {
    versions: &'a S::Copy,
    history: &'a WriteHistory<S>,
    /// For an empty answer, the highest write number that had vanished when the read began. Otherwise `None`.
    vanished: Option<u64>,
    /// The highest number that a forgotten write may have.
    forgotten: u64,
    /// The time at which the read began.
    start: u64,
    /// The time by which clients knew all versions in the answer. An operation that began earlier may have come first,
    /// so the answer does not count as lacking it.
    known_at: u64,
}

impl<'a, S: StoreModel> ReadAnswer<'a, S> {
    pub(super) fn new(
        versions: &'a S::Copy,
        history: &'a WriteHistory<S>,
        newest: Option<&NewestWrite<S::Write>>,
        start: u64,
        known_at: u64,
    ) -> Self {
        let vanished = || newest.map_or(0, |newest| history.vanished(newest, start));
        // Forgotten writes count in the answer's favour.
        let forgotten = match (history.forgotten_count(), newest) {
            (0, _) => u64::MAX,
            (base, newest) => newest.map_or(0, |newest| base.min(newest.number - 1)),
        };
        let vanished = is_empty::<S>(versions).then(vanished);
        Self { versions, history, vanished, forgotten, start, known_at }
    }

    fn includes(&self, seen: &SeenVersion<S::Write>) -> bool {
        match self.vanished {
            // If no write has vanished, an empty answer includes no write.
            Some(0) => false,
            Some(vanished) => {
                let number = self.history.number(seen.write);
                let number = number.unwrap_or(seen.acknowledged_count.min(self.forgotten));
                number <= vanished && !self.history.announced_after(seen.write, self.known_at)
            }
            None if S::writes(self.versions).any(|write| write == seen.write) => true,
            // The store's order may rely on timestamps. An answer that was known before the write began is older,
            // whatever its timestamp.
            None => {
                S::has(self.versions, seen.write)
                    && self.history.invoked(seen.write) <= Some(self.known_at)
            }
        }
    }

    /// Whether the answer lacks a version that its client had read before, which violates monotonic reads. A client
    /// that gets no value twice cannot tell one delete from another.
    pub(super) fn went_back(&self, state: &SessionState<S>) -> bool {
        let has_value = S::has_value(self.versions);
        let mut seen = state.seen.iter().filter(|seen| has_value || seen.had_value());
        // The write of a read-modify-write begins at the instant of its read's answer.
        let is_later = |seen: &SeenVersion<S::Write>| {
            self.known_at < seen.began
                || has_value
                    && seen.had_value()
                    && self.history.invoked(seen.write) >= Some(self.known_at)
        };
        seen.any(|seen| !self.includes(seen) && is_later(seen)) || self.returns_superseded(state)
    }

    /// Whether the answer has only values that the client has already moved on from. A later read either returned other
    /// values, or found the value expired; a node whose clock is behind can still return an expired value.
    fn returns_superseded(&self, state: &SessionState<S>) -> bool {
        let is_superseded = |write| {
            let mut seen = state.seen.iter().filter(|seen| seen.write == write);
            seen.any(|seen| {
                seen.is_superseded
                    || matches!(seen.value, SeenValue::Gone(at) if self.known_at < at)
            })
        };
        S::has_value(self.versions) && S::writes(self.versions).all(is_superseded)
    }

    /// Whether the answer violates read-your-writes, because it was already known before its client's latest write
    /// began.
    pub(super) fn missed_own(&self, state: &SessionState<S>) -> bool {
        state.last_write_began.is_some_and(|began| self.known_at < begun::<S>(self.versions, began))
    }
}

impl<S: StoreModel> SessionState<S> {
    /// Records the answer to a read. `state_at_start` is the session's state when the read began. An answer that went back does
    /// not mark earlier versions as superseded.
    pub(super) fn record_answer(
        &mut self,
        answer: &ReadAnswer<'_, S>,
        state_at_start: &Self,
        went_back: bool,
    ) {
        let acknowledged_count = answer.history.len();
        let began = answer.start;
        let had_value = S::has_value(answer.versions);
        let new_version = |write, value| SeenVersion {
            write,
            acknowledged_count,
            began,
            value,
            is_superseded: false,
        };
        let returned: SmallVec<[SeenVersion<S::Write>; 1]> = if had_value {
            S::values(answer.versions).map(|write| new_version(write, SeenValue::Present)).collect()
        } else {
            let previous_value = |write| {
                self.seen.iter().find(|version| version.write == write).map(|version| version.value)
            };
            let value = |write| {
                previous_value(write).unwrap_or(SeenValue::NeverRead).after_empty_read(began)
            };
            S::writes(answer.versions).map(|write| new_version(write, value(write))).collect()
        };
        // An empty answer confirms a delete, but is not a newer version, so the versions that it covers are only marked
        // as gone. If the history has forgotten writes, they may have been newer, so the covered values are dropped.
        let has_full_history = answer.history.forgotten_count() == 0;
        if answer.vanished.is_some() && !has_full_history {
            self.seen.retain(|seen| !answer.includes(seen) || !seen.had_value());
        } else if answer.vanished.is_some() {
            for seen in self.seen.iter_mut().filter(|seen| answer.includes(seen)) {
                seen.value = seen.value.after_empty_read(began);
            }
        } else {
            self.seen.retain(|seen| !answer.includes(seen));
        }
        let is_newer = !went_back && has_full_history;
        for seen in
            self.seen.iter_mut().filter(|version| is_newer && (version.had_value() || had_value))
        {
            seen.is_superseded |=
                state_at_start.seen.iter().any(|version| version.write == seen.write);
        }
        self.seen.extend(returned);
        let surplus = self.seen.len().saturating_sub(SEEN_MAX);
        self.seen.drain(..surplus);
    }
}

#[derive(Clone, Debug)]
pub(super) struct SessionTable<S: StoreModel> {
    sessions: Vec<Session<S>>,
    /// The slot in `sessions` for each key and client.
    slots: Vec<BTreeMap<S::Client, u32>>,
    limit: usize,
    /// The slot that is considered next for eviction.
    next_candidate: usize,
    /// The number of reads that went back and of reads that missed their client's own writes, by client.
    violations: BTreeMap<S::Client, [u64; 2]>,
}

impl<S: StoreModel> SessionTable<S> {
    pub(super) fn new(limit: usize) -> Self {
        let sessions = Vec::new();
        let slots = Vec::new();
        Self {
            sessions,
            slots,
            limit: limit.max(1),
            next_candidate: 0,
            violations: BTreeMap::new(),
        }
    }

    /// Returns the slot of a client's session at a key, and creates the session if necessary.
    pub(super) fn slot(&mut self, key: u32, client: S::Client) -> u32 {
        if self.slots.len() <= key as usize {
            self.slots.resize_with(key as usize + 1, BTreeMap::new);
        }
        if let Some(slot) = self.slots[key as usize].get(&client) {
            self.sessions[*slot as usize].used = true;
            return *slot;
        }
        let state = SessionState::default();
        let own_writes = OwnWrites(SmallVec::new());
        let session = Session { key, client, state, own_writes, used: false };
        let slot = if self.sessions.len() < self.limit {
            self.sessions.push(session);
            self.sessions.len() - 1
        } else {
            let slot = self.next_unused();
            let evicted = std::mem::replace(&mut self.sessions[slot], session);
            self.slots[evicted.key as usize].remove(&evicted.client);
            slot
        };
        self.slots[key as usize].insert(client, slot as u32);
        slot as u32
    }

    /// Returns the slot of a client's session at a key. `slot` is its last known slot, from which it may have been
    /// evicted.
    pub(super) fn find(&mut self, slot: u32, key: u32, client: S::Client) -> u32 {
        let is_match = |session: &Session<S>| session.key == key && session.client == client;
        if self.sessions.get(slot as usize).is_some_and(is_match) {
            return slot;
        }
        self.slot(key, client)
    }

    pub(super) fn get_mut(&mut self, slot: u32) -> &mut Session<S> {
        &mut self.sessions[slot as usize]
    }

    /// Counts the violations of a read.
    pub(super) fn count(&mut self, client: S::Client, went_back: bool, missed_own: bool) {
        if went_back || missed_own {
            let [went_back_count, missed_own_count] = self.violations.entry(client).or_default();
            *went_back_count += u64::from(went_back);
            *missed_own_count += u64::from(missed_own);
        }
    }

    /// Returns all violations.
    pub(super) fn report(&self) -> Sessions {
        let sum = |index: usize| self.violations.values().map(|counts| counts[index]).sum();
        let mut clients: Vec<ClientSessions> = (self.violations.iter())
            .map(|(client, [monotonic_reads, read_your_writes])| ClientSessions {
                client: (*client).into(),
                monotonic_reads: *monotonic_reads,
                read_your_writes: *read_your_writes,
            })
            .collect();
        sort_few_by_key(&mut clients, |client| {
            (u64::MAX - client.monotonic_reads - client.read_your_writes, client.client)
        });
        Sessions { monotonic_reads: sum(0), read_your_writes: sum(1), clients }
    }

    /// Chooses the session to evict with the clock algorithm, and returns its slot.
    fn next_unused(&mut self) -> usize {
        loop {
            let slot = self.next_candidate;
            self.next_candidate = (self.next_candidate + 1) % self.sessions.len();
            if !std::mem::take(&mut self.sessions[slot].used) {
                return slot;
            }
        }
    }
}
