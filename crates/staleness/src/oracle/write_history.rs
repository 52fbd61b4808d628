//! The acknowledged writes of one key, numbered from 1 in the order of their acknowledgement. The answer to a read is
//! compared with these writes, to find the ones that the read missed.
//!
//! An answer (of type `S::Copy`) *has*, or *includes*, a write if it contains the write or a version that replaces it.
//! A write *vanishes* when its value is deleted or expires. To bound the memory, old writes are *forgotten*. Times are
//! in microseconds. *Sequence numbers* order all invocations and answers, also those of one instant. They begin at 1, so
//! that a key's initial state, which is known from 0 on, comes before all of them.

use smallvec::SmallVec;

use super::StoreModel;
use super::chunked_queue::ChunkedQueue;
use super::nothing::VanishingWrites;
use super::store_model::is_empty;
use super::version_times::VersionTimes;

/// The vanishing time of a write that never vanishes.
pub(super) const NEVER: u64 = u64::MAX;

/// How many writes each chunk of `WriteHistory::writes` holds. Clones of a history share these chunks, which makes
/// cloning cheap.
const CHUNK_LEN: usize = 32;

/// How many writes `find_known_sequence` searches in each of two places: back from the newest write, and back from the
/// caller's guess.
const SEARCH_DISTANCE: u64 = 256;
/// If an answer is more than this many writes behind, the result of comparing it is cached.
const UNCACHED_DEPTH: u64 = 32;
/// How many comparison results are cached at most.
const CACHED_COMPARISONS_MAX: usize = 4;

#[derive(Clone, Copy, Debug)]
pub(super) struct AcknowledgedWrite<W> {
    pub(super) write: W,
    /// The time at which the client received the acknowledgement.
    pub(super) acknowledged_at: u64,
    /// The sequence number of the write's invocation.
    pub(super) invoked_sequence: u64,
    /// The sequence number at which any client first learned of the write, from its acknowledgement or an earlier read.
    pub(super) known_sequence: u64,
    /// The time at which the value is deleted or expires, or [`NEVER`].
    pub(super) vanishes_at: u64,
}

/// The newest write that was acknowledged before a read began.
#[derive(Clone, Copy, Debug)]
pub(super) struct NewestWrite<W> {
    /// The write's number. The first acknowledged write of a key has number 1.
    pub(super) number: u64,
    pub(super) acknowledged: AcknowledgedWrite<W>,
    /// The time at which the write's coordinator had its quorum.
    pub(super) committed_at: u64,
}

/// The acknowledged writes that an answer missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MissedWrites {
    /// The version lag: how many writes there are from the first missed write to the newest write, inclusive.
    pub(super) version_lag: u64,
    /// The time at which the first missed write was acknowledged.
    pub(super) since: u64,
}

/// The result of comparing an answer with the acknowledged writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Comparison {
    /// The sequence number by which every version in the answer had reached some client. An operation that began later
    /// is ordered after the answer.
    pub(super) known_sequence: u64,
    /// The writes that the answer missed, or `None` for a fresh answer.
    pub(super) missed: Option<MissedWrites>,
}

/// The acknowledged writes of one key. Only the most recent writes are remembered.
#[derive(Clone, Debug)]
pub(super) struct WriteHistory<S: StoreModel> {
    /// The newest write's number, which also says how many writes were acknowledged.
    newest_number: u64,
    /// The time at which the coordinator of the newest write had its quorum.
    newest_committed_at: u64,
    /// The time at which the very first write was acknowledged.
    first_acknowledged_at: u64,
    /// The latest invocation among the acknowledged writes.
    pub(super) latest_invoked_sequence: u64,
    /// The versions that clients read before their writes were acknowledged, each with the sequence number of the first such answer.
    read_before_ack: VersionTimes<S::Write>,
    /// The *announced* writes: a coordinator has accepted them, but they are not acknowledged yet. Each has the sequence
    /// number of its invocation.
    pub(super) announced: VersionTimes<S::Announced>,
    /// Tracks deletes and expiring values, to tell since when an answer without a value has been correct.
    pub(super) vanishing_writes: VanishingWrites,
    writes: ChunkedQueue<AcknowledgedWrite<S::Write>, CHUNK_LEN>,
    /// How many writes this key may currently remember. All keys share one limit: each write raises
    /// its key's capacity, and the owner of the histories calls `shrink` when the total is too high.
    capacity: usize,
    /// How many of the remembered writes vanish.
    vanishing_count: usize,
    /// Whether any of the forgotten writes vanishes.
    has_forgotten_vanishing_write: bool,
    comparison_cache: SmallVec<Box<CachedComparison<S>>, 1>,
    /// The entry of `comparison_cache` that is replaced next once the cache is full.
    next_cache_slot: usize,
}

/// The cached result of comparing an answer that is far behind. A partitioned replica gives the same answer repeatedly,
/// and is further behind each time. With the cache, only the writes since the last comparison need to be checked.
#[derive(Clone, Debug)]
struct CachedComparison<S: StoreModel> {
    answer: S::Copy,
    /// The answer was compared with all writes up to this number.
    compared_up_to: u64,
    /// The number of the newest compared write that the answer has, or 0 if it has none.
    highest_included: u64,
}

impl<S: StoreModel> WriteHistory<S> {
    pub(super) fn new() -> Self {
        Self {
            newest_number: 0,
            newest_committed_at: 0,
            first_acknowledged_at: 0,
            latest_invoked_sequence: 0,
            read_before_ack: VersionTimes::new(),
            announced: VersionTimes::new(),
            vanishing_writes: VanishingWrites::default(),
            writes: ChunkedQueue::new(),
            capacity: 0,
            vanishing_count: 0,
            has_forgotten_vanishing_write: false,
            comparison_cache: SmallVec::new(),
            next_cache_slot: 0,
        }
    }

    /// Returns how many writes were ever acknowledged.
    pub(super) const fn acknowledged_count(&self) -> u64 {
        self.newest_number
    }

    pub(super) fn newest(&self) -> Option<NewestWrite<S::Write>> {
        let number = self.newest_number;
        let committed_at = self.newest_committed_at;
        self.writes.back().map(|entry| NewestWrite { number, acknowledged: *entry, committed_at })
    }

    /// Appends a write, raises the key's capacity by one, and returns the write's number. `committed_at` is the time at
    /// which the write's coordinator had its quorum.
    pub(super) fn append(
        &mut self,
        mut write: AcknowledgedWrite<S::Write>,
        committed_at: u64,
    ) -> u64 {
        self.newest_number += 1;
        self.newest_committed_at = committed_at;
        self.latest_invoked_sequence = self.latest_invoked_sequence.max(write.invoked_sequence);
        write.known_sequence = self
            .read_before_ack
            .take(write.write)
            .map_or(write.known_sequence, |at| at.min(write.known_sequence));
        self.announced.take(S::announced(write.write));
        if self.newest_number == 1 {
            self.first_acknowledged_at = write.acknowledged_at;
        }
        self.vanishing_count += usize::from(write.vanishes_at != NEVER);
        self.writes.push_back(write);
        self.capacity += 1;
        self.forget_beyond_capacity();
        self.newest_number
    }

    /// Lowers the key's capacity by one. The newest write is always kept.
    pub(super) fn shrink(&mut self) {
        self.capacity -= 1;
        self.forget_beyond_capacity();
    }

    /// Forgets the oldest writes beyond the capacity.
    fn forget_beyond_capacity(&mut self) {
        while self.writes.len() > self.capacity.max(1) {
            let forgotten = self.writes.pop_front();
            if forgotten.is_some_and(|entry| entry.vanishes_at != NEVER) {
                self.vanishing_count -= 1;
                self.has_forgotten_vanishing_write = true;
            }
        }
    }

    /// Returns how many writes are forgotten. These are the writes with the numbers from 1 up to the result.
    pub(super) fn forgotten_count(&self) -> u64 {
        self.newest_number - self.writes.len() as u64
    }

    fn get(&self, number: u64) -> Option<&AcknowledgedWrite<S::Write>> {
        let index = number.checked_sub(self.forgotten_count() + 1)?;
        self.writes.get(index as usize)
    }

    /// Returns the number of a write, or `None` if it is not remembered.
    pub(super) fn number_of(&self, write: S::Write) -> Option<u64> {
        let distance = self.writes.newest_first().position(|entry| entry.write == write)?;
        Some(self.newest_number - distance as u64)
    }

    /// Returns the sequence number of a write's invocation, or `None` if the write is forgotten. The write need not be
    /// acknowledged.
    pub(super) fn invoked_sequence(&self, write: S::Write) -> Option<u64> {
        let acknowledged = || {
            Some(self.writes.newest_first().find(|entry| entry.write == write)?.invoked_sequence)
        };
        self.announced.get(S::announced(write)).or_else(acknowledged)
    }

    /// Returns the sequence number of the invocation of the write with this number, or `None` if it is forgotten.
    pub(super) fn invoked_sequence_by_number(&self, number: u64) -> Option<u64> {
        self.get(number).map(|write| write.invoked_sequence)
    }

    /// Returns the sequence number at which a client first learned of a recent write, or `None` if no client knows of it.
    pub(super) fn known_sequence(&self, write: S::Write) -> Option<u64> {
        self.read_before_ack
            .get(write)
            .or_else(|| self.find_known_sequence(write, self.newest_number))
    }

    /// Whether `write` is unacknowledged and was invoked after a sequence number.
    pub(super) fn is_unacknowledged_and_invoked_after(
        &self,
        write: S::Write,
        sequence: u64,
    ) -> bool {
        self.announced.get(S::announced(write)).is_some_and(|invoked| invoked > sequence)
    }

    /// Compares the answer to a read with the writes that were acknowledged before the read began. `newest` is the last
    /// of these writes.
    pub(super) fn compare(
        &mut self,
        answer: &S::Copy,
        newest: Option<&NewestWrite<S::Write>>,
        read_began_at: u64,
        answer_sequence: u64,
    ) -> Comparison {
        let Some(newest) = newest else {
            return Comparison {
                known_sequence: self.record_answer_known_sequence(answer, 0, answer_sequence),
                missed: None,
            };
        };
        let highest_included = if is_empty::<S>(answer) {
            self.highest_vanished(newest, read_began_at)
        } else if S::has(answer, newest.acknowledged.write) {
            newest.number
        } else {
            self.highest_included_write(answer, newest.number - 1)
        };
        let known_sequence =
            self.record_answer_known_sequence(answer, highest_included, answer_sequence);
        // A write counts as missed only if it was invoked after `known_sequence`. A write that was invoked earlier may have
        // taken effect before the versions in the answer, so the answer need not have it.
        let first_missed_number = if highest_included == newest.number
            || known_sequence > self.latest_invoked_sequence
        {
            None
        } else {
            let is_invoked_after_answer = |number: &u64| {
                let newest_entry = (*number == newest.number).then_some(&newest.acknowledged);
                // A forgotten write's invocation is unknown. The write counts as later only if `known_sequence` is 0,
                // which means that the answer is the key's initial state.
                newest_entry
                    .or_else(|| self.get(*number))
                    .map_or(known_sequence == 0, |entry| entry.invoked_sequence > known_sequence)
            };
            (highest_included + 1..=newest.number).find(is_invoked_after_answer)
        };
        Comparison {
            known_sequence,
            missed: first_missed_number.map(|first_missed| self.missed_from(first_missed, newest)),
        }
    }

    /// Returns the sequence number by which every version in an answer had reached some client. Versions that no client
    /// knew before are recorded in `read_before_ack` with `answer_sequence`.
    /// `highest_included` is the number of the newest write that the answer has, or 0 if it has none.
    fn record_answer_known_sequence(
        &mut self,
        answer: &S::Copy,
        highest_included: u64,
        answer_sequence: u64,
    ) -> u64 {
        let mut known_sequence = 0;
        for write in S::writes(answer) {
            let write_known_sequence = self
                .read_before_ack
                .get(write)
                .or_else(|| self.find_known_sequence(write, highest_included));
            known_sequence = known_sequence.max(write_known_sequence.unwrap_or_else(|| {
                // The write is not acknowledged yet, or is forgotten. Treat this read as the first to learn of it.
                if S::has_value(answer) {
                    self.read_before_ack.add(write, answer_sequence);
                }
                answer_sequence
            }));
        }
        // A client that gets no value cannot tell which delete it has found. So use the latest acknowledged
        // delete, or `NEVER` while a delete or an expiry may still take effect.
        if S::has_value(answer) {
            known_sequence
        } else {
            self.vanishing_writes.absence_known_sequence()
        }
    }

    /// Returns the sequence number at which a client first learned of an acknowledged write, if the write is found.
    /// The search covers only the write with `guessed_number`, the writes shortly before it, and the newest writes.
    fn find_known_sequence(&self, write: S::Write, guessed_number: u64) -> Option<u64> {
        // The guess is nearly always right.
        if let Some(acknowledged) = self.get(guessed_number).filter(|entry| entry.write == write) {
            return Some(acknowledged.known_sequence);
        }
        let newest_numbers =
            (guessed_number.max(self.newest_number.saturating_sub(SEARCH_DISTANCE)) + 1
                ..=self.newest_number)
                .rev();
        let earlier_numbers =
            (guessed_number.saturating_sub(SEARCH_DISTANCE)..guessed_number).rev();
        let numbers = std::iter::once(guessed_number).chain(newest_numbers).chain(earlier_numbers);
        let mut candidates = numbers.filter_map(|number| self.get(number));
        candidates.find(|entry| entry.write == write).map(|entry| entry.known_sequence)
    }

    /// Finds the writes up to `newest` that had vanished when a read began. Returns the highest of their
    /// numbers, or 0 if there are none. An empty answer counts as having all writes up to that number.
    pub(super) fn highest_vanished(
        &self,
        newest: &NewestWrite<S::Write>,
        read_began_at: u64,
    ) -> u64 {
        if newest.acknowledged.vanishes_at <= read_began_at {
            return newest.number;
        }
        let forgotten_count = self.forgotten_count();
        // Search the remembered writes before `newest`, from newer to older. The `skip` passes over `newest` and the
        // writes that were acknowledged after it.
        let highest_remembered = if self.vanishing_count == 0 {
            None
        } else {
            let numbers = (forgotten_count + 1..newest.number).rev();
            numbers
                .zip(
                    self.writes
                        .newest_first()
                        .skip((self.newest_number - newest.number + 1) as usize),
                )
                .find_map(|(number, entry)| (entry.vanishes_at <= read_began_at).then_some(number))
        };
        // If no remembered write has vanished but a forgotten write may have, assume that all forgotten writes have.
        // The empty answer then does not count as missing the forgotten writes.
        let highest_forgotten =
            if self.has_forgotten_vanishing_write { forgotten_count } else { 0 };
        highest_remembered.unwrap_or(highest_forgotten.min(newest.number - 1))
    }

    /// Among the remembered writes numbered up to `limit`, finds the newest that the answer has, and returns its
    /// number. If the answer has none of these writes, returns the number of the newest forgotten write, or 0.
    fn highest_included_write(&mut self, answer: &S::Copy, limit: u64) -> u64 {
        let forgotten_count = self.forgotten_count();
        // Search the most recent `UNCACHED_DEPTH` writes directly, because most answers have one of them.
        let uncached_floor = forgotten_count.max(limit.saturating_sub(UNCACHED_DEPTH));
        if let Some(highest_included) = self.highest_included_between(answer, uncached_floor, limit)
        {
            return highest_included;
        }
        if uncached_floor <= forgotten_count {
            return forgotten_count.min(limit);
        }
        // The answer is far behind. Search only the older writes that its cached comparison has not covered.
        let cache_index =
            self.comparison_cache.iter().position(|entry| S::same_versions(&entry.answer, answer));
        let cached = cache_index
            .map(|index| &self.comparison_cache[index])
            .filter(|entry| entry.highest_included <= limit);
        let (compared_up_to, highest_included) =
            cached.map_or((0, 0), |entry| (entry.compared_up_to, entry.highest_included));
        let newly_included = self.highest_included_between(
            answer,
            forgotten_count.max(compared_up_to.min(uncached_floor)),
            uncached_floor,
        );
        let highest_included = newly_included.unwrap_or(highest_included);
        self.cache_comparison(
            cache_index,
            CachedComparison { answer: answer.clone(), compared_up_to: limit, highest_included },
        );
        highest_included.max(forgotten_count)
    }

    /// Among the writes numbered `low + 1..=high`, finds the newest that the answer has, and returns its number.
    fn highest_included_between(&self, answer: &S::Copy, low: u64, high: u64) -> Option<u64> {
        let answer_has =
            |number: &u64| self.get(*number).is_some_and(|entry| S::has(answer, entry.write));
        (low + 1..=high).rev().find(answer_has)
    }

    /// Caches a comparison. `index` is the position of the cached comparison of the same answer, if there is one.
    fn cache_comparison(&mut self, index: Option<usize>, entry: CachedComparison<S>) {
        match index {
            // Keep the cached result if it covers more writes. This happens when a read that began earlier returns
            // later.
            Some(index) if self.comparison_cache[index].compared_up_to > entry.compared_up_to => {}
            Some(index) => *self.comparison_cache[index] = entry,
            None if self.comparison_cache.len() < CACHED_COMPARISONS_MAX => {
                self.comparison_cache.push(Box::new(entry));
            }
            None => {
                *self.comparison_cache[self.next_cache_slot] = entry;
                self.next_cache_slot = (self.next_cache_slot + 1) % CACHED_COMPARISONS_MAX;
            }
        }
    }

    /// Describes the missed writes from number `first_missed` to `newest`.
    ///
    /// The staleness counts from the acknowledgement of the first missed write. If that write is forgotten and is not
    /// write 1, the time is unknown. The acknowledgement time of `newest` is then used, which understates the
    /// staleness.
    fn missed_from(&self, first_missed: u64, newest: &NewestWrite<S::Write>) -> MissedWrites {
        let since = match self.get(first_missed) {
            Some(write) => write.acknowledged_at,
            None if first_missed == 1 => self.first_acknowledged_at,
            None => newest.acknowledged.acknowledged_at,
        };
        MissedWrites { version_lag: newest.number + 1 - first_missed, since }
    }
}
