//! Sessions: what each client has seen of each key, and the reads that violated a session guarantee.
//!
//! Two guarantees are checked. A read that violates monotonic reads *went back* (`went_back`), and a read that violates
//! read-your-writes *missed its client's own write* (`missed_own`).
//!
//! A key's [`WriteHistory`] gives each acknowledged write a *write number*: 1 for the first, 2 for the second and so
//! on. The history forgets old writes to save memory. A write *vanishes* when its value is deleted or expires.
//!
//! *Sequence numbers* are separate from write numbers. They order all invocations and acknowledgements, even those that
//! happen at the same virtual time.
//!
//! An *empty* answer has no versions, not even tombstones. An answer *without a value* is empty or has only tombstones.
//!
//! The type parameter `W`, like `S::Write`, is the ID of a write and of the version that the write created. `S::Copy`
//! is a set of versions of one key. All times are in microseconds.

use ringside_sorted::{SortedMap, sort_few_by_key};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use smallvec::SmallVec;

use super::StoreModel;
use super::open_operation::OpenOperation;
use super::store_model::is_empty;
use super::write_history::WriteHistory;
use crate::report::{ClientSessions, Sessions};

/// The maximum number of versions that a session remembers having read.
const MAX_SEEN_VERSIONS: usize = 32;

/// What a client's reads have shown of a version's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SeenValue {
    /// The latest read returned the value.
    Present,
    /// A read returned the value, but a later read, which began at this sequence number, found it deleted or expired.
    Gone(u64),
    /// No read has returned the value.
    NeverRead,
}

/// A version that a read returned to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SeenVersion<W> {
    pub(super) write: W,
    /// How many writes to the key had been acknowledged when the read returned. If the history has no write number for
    /// `write`, because the write is unacknowledged or forgotten, this count is used in its place.
    pub(super) acknowledged_count: u64,
    /// The sequence number at which the latest read began that returned the version.
    pub(super) read_sequence: u64,
    pub(super) value: SeenValue,
    /// Whether a later read of the client *superseded* this version: its answer lacked the version, but did not count
    /// as going back.
    pub(super) is_superseded: bool,
}

impl<W> SeenVersion<W> {
    const fn last_read_had_value(&self) -> bool {
        matches!(self.value, SeenValue::Present)
    }
}

/// What a client has read of a key, and when it last wrote the key.
#[derive(Debug)]
pub(super) struct SessionState<S: StoreModel> {
    /// The versions that the client has read, oldest first. A version is removed once a later nonempty answer contains
    /// or replaces it.
    pub(super) seen_versions: SmallVec<SeenVersion<S::Write>, 1>,
    /// The sequence number of the latest invocation among the client's acknowledged writes.
    pub(super) last_write: Option<u64>,
}

impl<S: StoreModel> Default for SessionState<S> {
    fn default() -> Self {
        Self { seen_versions: SmallVec::new(), last_write: None }
    }
}

impl<S: StoreModel> Clone for SessionState<S> {
    fn clone(&self) -> Self {
        Self { seen_versions: self.seen_versions.clone(), last_write: self.last_write }
    }
}

/// The maximum number of a client's own writes whose order is tracked.
const MAX_OWN_WRITES: usize = 8;

/// The latest acknowledged writes of a client. If writes overlapped, any of them may have taken effect last, but all of
/// the client's reads must agree on which write that was.
#[derive(Clone, Debug)]
pub(super) struct OwnWrites<W>(SmallVec<OwnWrite<W>, 1>);

#[derive(Clone, Copy, Debug)]
struct OwnWrite<W> {
    write: W,
    /// The sequence number of the write's invocation.
    invoked_sequence: u64,
    /// The sequence number of the write's acknowledgement.
    acknowledged_sequence: u64,
    /// The sequence number at which the latest read that returned this write began, or 0 if no read has returned it.
    last_read_sequence: u64,
    /// The sequence number at which the latest read ended that returned this write without a value, or 0.
    last_empty_answer_sequence: u64,
    /// The number of reads that returned this write without a violation.
    accepted_reads: u32,
    /// The number of reads that returned this write and were counted as violations.
    violating_reads: u32,
}

impl<W: Copy + PartialEq> OwnWrites<W> {
    /// Records an acknowledged write, with the sequence numbers of its invocation and its acknowledgement.
    pub(super) fn add(&mut self, write: W, invoked_sequence: u64, acknowledged_sequence: u64) {
        if self.0.len() == MAX_OWN_WRITES {
            self.0.remove(0);
        }
        self.0.push(OwnWrite {
            write,
            invoked_sequence,
            acknowledged_sequence,
            last_read_sequence: 0,
            last_empty_answer_sequence: 0,
            accepted_reads: 0,
            violating_reads: 0,
        });
    }

    /// Records that a read returned `write` and nothing else. Returns whether the read is a violation, that is, whether
    /// earlier reads contradict it. `read` has the sequence numbers of its invocation and its answer. A read without a
    /// value is never a violation, because its client cannot tell which delete the read has found.
    ///
    /// Suppose that writes A and B overlapped, so that either may be the last. If reads after both acknowledgements
    /// return A, A, A and B, then only the read of B is a violation. In general, if A is read `a` times and B is read
    /// `b` times, at most `min(a, b)` of these reads count as violations.
    pub(super) fn record_read(&mut self, write: W, read: Range<u64>, has_value: bool) -> bool {
        let Some(index) = self.0.iter().position(|own| own.write == write) else { return false };
        let returned = self.0[index];
        // `other` appears newer than `returned` if three things hold:
        // - `other` may have taken effect after `returned`.
        // - `other` was acknowledged before this read began.
        // - Some read began after `returned` was acknowledged, and found `other`. If it found no value, it ended before
        //   this read began, because otherwise a later delete could explain its answer.
        //
        // This read is a violation only while such a write has more accepted reads than `returned` has violating reads.
        // That limit gives the bound `min(a, b)`.
        let is_newer = |other: &OwnWrite<W>| {
            let may_be_later =
                other.write != write && other.acknowledged_sequence > returned.invoked_sequence;
            may_be_later
                && other.acknowledged_sequence < read.start
                && other.last_empty_answer_sequence < read.start
                && other.last_read_sequence > returned.acknowledged_sequence
        };
        let mut newer = self.0.iter().filter(|other| is_newer(other));
        let is_violation =
            has_value && newer.any(|other| other.accepted_reads > returned.violating_reads);
        let returned = &mut self.0[index];
        returned.last_read_sequence = returned.last_read_sequence.max(read.start);
        if !has_value {
            returned.last_empty_answer_sequence = read.end;
        }
        returned.accepted_reads = returned.accepted_reads.saturating_add(u32::from(!is_violation));
        returned.violating_reads = returned.violating_reads.saturating_add(u32::from(is_violation));
        is_violation
    }
}

/// One client's session for one key.
#[derive(Clone, Debug)]
pub(super) struct Session<S: StoreModel> {
    key: u32,
    client: S::Client,
    pub(super) state: SessionState<S>,
    pub(super) own_writes: OwnWrites<S::Write>,
    /// Whether the session was used again since it was created, or since `choose_slot_to_evict` last passed it. This is
    /// the reference bit of the CLOCK cache eviction algorithm.
    is_recently_used: bool,
}

/// The answer to a read, with the data that is needed to check it against a session.
pub(super) struct ReadAnswer<'a, S: StoreModel> {
    versions: &'a S::Copy,
    history: &'a WriteHistory<S>,
    /// For an empty answer, the highest write number among the writes that had vanished when the read began, or 0 if
    /// none had. The answer counts as including all writes up to that write number. `None` if the answer is not empty.
    vanished_up_to: Option<u64>,
    /// The highest write number that `includes` may guess for a write that is not in the history. It is `u64::MAX` if
    /// no write is forgotten.
    max_guessed_number: u64,
    /// The sequence number of the read's invocation.
    read_sequence: u64,
    /// The sequence number by which every version in the answer had reached some client. A write that began
    /// earlier may have taken effect before these versions, so the answer may lack that write without a violation. For an
    /// empty answer, it is the point from which clients knew that the key had no value.
    known_sequence: u64,
}

impl<'a, S: StoreModel> ReadAnswer<'a, S> {
    /// Prepares the answer to `read` for the checks.
    pub(super) fn new(
        versions: &'a S::Copy,
        history: &'a WriteHistory<S>,
        read: &OpenOperation<S>,
        known_sequence: u64,
    ) -> Self {
        let newest = read.newest_write.as_ref();
        let highest_vanished =
            || newest.map_or(0, |newest| history.highest_vanished(newest, read.start));
        // A forgotten write has lost its write number, so `includes` guesses it. The guess is limited, so that
        // forgetting a write does not make a correct answer look like a violation.
        let max_guessed_number = match (history.forgotten_count(), newest) {
            (0, _) => u64::MAX,
            (forgotten_count, newest) => {
                newest.map_or(0, |newest| forgotten_count.min(newest.number - 1))
            }
        };
        let vanished_up_to = is_empty::<S>(versions).then(highest_vanished);
        let read_sequence = read.sequence;
        Self {
            versions,
            history,
            vanished_up_to,
            max_guessed_number,
            read_sequence,
            known_sequence,
        }
    }

    /// Whether the answer contains a version that the client read earlier, or replaces that version.
    fn includes(&self, seen: &SeenVersion<S::Write>) -> bool {
        match self.vanished_up_to {
            // If no write has vanished, an empty answer includes no write.
            Some(0) => false,
            Some(vanished_up_to) => {
                let write_number = self.history.number_of(seen.write);
                let write_number =
                    write_number.unwrap_or(seen.acknowledged_count.min(self.max_guessed_number));
                // An unacknowledged write that was invoked after `known_sequence` is newer than the empty answer.
                write_number <= vanished_up_to
                    && !self
                        .history
                        .is_unacknowledged_and_invoked_after(seen.write, self.known_sequence)
            }
            None if S::writes(self.versions).any(|write| write == seen.write) => true,
            // `S::has` asks the store whether the answer replaces the version, and the store may rely on skewed
            // timestamps. So also require that the version's write began no later than `known_sequence`.
            None => {
                S::has(self.versions, seen.write)
                    && self.history.invoked_sequence(seen.write) <= Some(self.known_sequence)
            }
        }
    }

    /// Whether the answer lacks a version that its client had read before, which violates monotonic reads. If neither
    /// this answer nor the earlier read had a value, there is no violation, because a client cannot tell one delete
    /// from another.
    pub(super) fn went_back(&self, state: &SessionState<S>) -> bool {
        let has_value = S::has_value(self.versions);
        let mut seen_versions =
            state.seen_versions.iter().filter(|seen| has_value || seen.last_read_had_value());
        // A seen version is newer than the answer if `known_sequence` is earlier than the start of the read
        // that returned the version, or than the invocation of its write.
        let is_newer_than_answer = |seen: &SeenVersion<S::Write>| {
            self.known_sequence < seen.read_sequence
                || seen.last_read_had_value()
                    && self.history.invoked_sequence(seen.write) > Some(self.known_sequence)
        };
        seen_versions.any(|seen| !self.includes(seen) && is_newer_than_answer(seen))
            || self.has_only_outdated_values(state)
    }

    /// Whether every value in the answer is one that the client knows to be outdated: the client has read the value,
    /// and a later read superseded it or found it deleted or expired. (A node whose clock is behind can still return
    /// an expired value.)
    fn has_only_outdated_values(&self, state: &SessionState<S>) -> bool {
        let is_outdated = |write| {
            let mut same_write = state.seen_versions.iter().filter(|seen| seen.write == write);
            same_write.any(|seen| seen.is_superseded)
                || state.has_found_gone(write, self.known_sequence)
        };
        S::has_value(self.versions) && S::writes(self.versions).all(is_outdated)
    }

    /// Whether the answer violates read-your-writes. It does if its versions had already reached some client before
    /// this client's latest write began, because the versions are then older than that write.
    pub(super) fn missed_own(&self, state: &SessionState<S>) -> bool {
        state.last_write.is_some_and(|invoked| self.known_sequence < invoked)
    }
}

impl<S: StoreModel> SessionState<S> {
    /// Whether a read that began after `known_sequence` has found the value of a write gone.
    fn has_found_gone(&self, write: S::Write, known_sequence: u64) -> bool {
        let mut same_write = self.seen_versions.iter().filter(|seen| seen.write == write);
        same_write
            .any(|seen| matches!(seen.value, SeenValue::Gone(since) if known_sequence < since))
    }

    /// Records the answer to a read. `state_at_start` is the session's state when the read began. If `went_back` is
    /// true, the answer is older than what the client had read, so no version is marked as superseded.
    pub(super) fn record_answer(
        &mut self,
        answer: &ReadAnswer<'_, S>,
        state_at_start: &Self,
        went_back: bool,
    ) {
        let acknowledged_count = answer.history.acknowledged_count();
        let read_sequence = answer.read_sequence;
        let has_value = S::has_value(answer.versions);
        let seen_version_of = |write, value| SeenVersion {
            write,
            acknowledged_count,
            read_sequence,
            value,
            is_superseded: false,
        };
        // A read without a value shows that a value is gone only if the client had read the value before it began.
        let after_read_without_value = |seen: &SeenVersion<S::Write>| {
            let mut earlier = state_at_start.seen_versions.iter();
            if earlier.any(|old| old.write == seen.write && old.value != SeenValue::NeverRead) {
                SeenValue::Gone(read_sequence)
            } else {
                seen.value
            }
        };
        let returned: SmallVec<SeenVersion<S::Write>, 1> = if has_value {
            // A value stays outdated if an overlapping read has found it gone.
            let present = |write| SeenVersion {
                is_superseded: !went_back && self.has_found_gone(write, answer.known_sequence),
                ..seen_version_of(write, SeenValue::Present)
            };
            S::values(answer.versions).map(present).collect()
        } else {
            let seen_value_of = |write| {
                self.seen_versions
                    .iter()
                    .find(|version| version.write == write)
                    .map_or(SeenValue::NeverRead, after_read_without_value)
            };
            S::writes(answer.versions)
                .map(|write| seen_version_of(write, seen_value_of(write)))
                .collect()
        };
        // Update the seen versions that the answer includes. A nonempty answer replaces these versions, so they are
        // removed. An empty answer only shows that their values are gone, so the versions stay and are marked as
        // `Gone`. But if the history has forgotten writes, it is uncertain whether the empty answer is really newer. In
        // that case, the versions that have a value are removed instead of marked.
        let has_full_history = answer.history.forgotten_count() == 0;
        if answer.vanished_up_to.is_some() && !has_full_history {
            self.seen_versions.retain(|seen| !answer.includes(seen) || !seen.last_read_had_value());
        } else if answer.vanished_up_to.is_some() {
            for seen in self.seen_versions.iter_mut().filter(|seen| answer.includes(seen)) {
                seen.value = after_read_without_value(seen);
            }
        } else {
            self.seen_versions.retain(|seen| !answer.includes(seen));
        }
        // The answer supersedes the remaining versions that the client had read before this read began.
        let can_supersede = !went_back && has_full_history;
        for seen in self
            .seen_versions
            .iter_mut()
            .filter(|version| can_supersede && (version.last_read_had_value() || has_value))
        {
            seen.is_superseded |=
                state_at_start.seen_versions.iter().any(|version| version.write == seen.write);
        }
        self.seen_versions.extend(returned);
        let surplus = self.seen_versions.len().saturating_sub(MAX_SEEN_VERSIONS);
        self.seen_versions.drain(..surplus);
    }
}

/// The sessions of all clients for all keys. Once there are `limit` sessions, a new session evicts an old one.
#[derive(Clone, Debug)]
pub(super) struct SessionTable<S: StoreModel> {
    /// A clone of the table shares each session until it changes, which keeps the checkpoints of a run small.
    sessions: Vec<Arc<Session<S>>>,
    /// For each key, a map from a client to its session's *slot*, which is an index into `sessions`.
    slots_by_key: Vec<BTreeMap<S::Client, u32>>,
    limit: usize,
    /// The slot that is considered next for eviction.
    next_candidate: usize,
    /// For each client, two counts: the reads that went back, and the reads that missed the client's own write.
    violations: SortedMap<S::Client, [u64; 2]>,
}

impl<S: StoreModel> SessionTable<S> {
    pub(super) fn new(limit: usize) -> Self {
        let sessions = Vec::new();
        let slots_by_key = Vec::new();
        Self {
            sessions,
            slots_by_key,
            limit: limit.max(1),
            next_candidate: 0,
            violations: SortedMap::new(),
        }
    }

    /// Returns the slot of a client's session for a key, and creates the session if necessary.
    pub(super) fn find_or_create(&mut self, key: u32, client: S::Client) -> u32 {
        if self.slots_by_key.len() <= key as usize {
            self.slots_by_key.resize_with(key as usize + 1, BTreeMap::new);
        }
        if let Some(&slot) = self.slots_by_key[key as usize].get(&client) {
            self.get_mut(slot).is_recently_used = true;
            return slot;
        }
        let state = SessionState::default();
        let own_writes = OwnWrites(SmallVec::new());
        let session = Arc::new(Session { key, client, state, own_writes, is_recently_used: false });
        let slot = if self.sessions.len() < self.limit {
            self.sessions.push(session);
            self.sessions.len() - 1
        } else {
            let slot = self.choose_slot_to_evict();
            let evicted = std::mem::replace(&mut self.sessions[slot], session);
            self.slots_by_key[evicted.key as usize].remove(&evicted.client);
            slot
        };
        self.slots_by_key[key as usize].insert(client, slot as u32);
        slot as u32
    }

    /// Like `find_or_create`, but first tries `slot`, where the session was last found. The session may have been
    /// evicted from there in the meantime.
    pub(super) fn find_again(&mut self, slot: u32, key: u32, client: S::Client) -> u32 {
        let is_match = |session: &Arc<Session<S>>| session.key == key && session.client == client;
        if self.sessions.get(slot as usize).is_some_and(is_match) {
            return slot;
        }
        self.find_or_create(key, client)
    }

    pub(super) const fn len(&self) -> usize {
        self.sessions.len()
    }

    pub(super) fn get_mut(&mut self, slot: u32) -> &mut Session<S> {
        Arc::make_mut(&mut self.sessions[slot as usize])
    }

    /// Counts the violations of a read.
    pub(super) fn count_violations(
        &mut self,
        client: S::Client,
        went_back: bool,
        missed_own: bool,
    ) {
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
            // Sort by descending number of violations, then by client.
            (u64::MAX - client.monotonic_reads - client.read_your_writes, client.client)
        });
        Sessions { monotonic_reads: sum(0), read_your_writes: sum(1), clients }
    }

    /// Chooses the session to evict with the CLOCK algorithm, and returns its slot. The search goes round the slots,
    /// clears each `is_recently_used` bit, and stops at the first session whose bit was already clear.
    fn choose_slot_to_evict(&mut self) -> usize {
        loop {
            let slot = self.next_candidate;
            self.next_candidate = (self.next_candidate + 1) % self.sessions.len();
            if !std::mem::take(&mut self.get_mut(slot as u32).is_recently_used) {
                return slot;
            }
        }
    }
}
