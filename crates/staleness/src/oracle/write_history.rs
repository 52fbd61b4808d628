//! The acknowledged writes of one key, in the order of their acknowledgement.

use smallvec::SmallVec;

use super::StoreModel;
use super::chunked_queue::ChunkedQueue;
use super::nothing::Nothing;
use super::store_model::{begun, is_empty};
use super::version_times::VersionTimes;

/// The vanishing time of a write that never vanishes.
pub(super) const NEVER: u64 = u64::MAX;

/// The number of consecutive writes in a chunk, which the clones of a history share.
const CHUNK_LEN: usize = 32;

/// How many writes `acknowledged_near` searches in each of its two ranges.
const NEAR: u64 = 256;
/// An answer that is more than this many writes behind has its comparison result cached.
const SHALLOW: u64 = 32;
/// The maximum number of cached comparison results.
const COMPARED_MAX: usize = 4;

#[derive(Clone, Copy, Debug)]
pub(super) struct AcknowledgedWrite<W> {
    pub(super) write: W,
    /// The time at which the client received the acknowledgement.
    pub(super) at: u64,
    /// The time at which the client invoked the write.
    pub(super) began: u64,
    /// The time at which any client first learned of the write, from its acknowledgement or from an earlier read.
    pub(super) known: u64,
    /// The time at which the value is deleted or expires, or [`NEVER`].
    pub(super) vanishes: u64,
}

/// The newest write that was acknowledged before a read began.
#[derive(Clone, Copy, Debug)]
pub(super) struct NewestWrite<W> {
    /// The write's number. The first acknowledged write of a key has number 1.
    pub(super) number: u64,
    pub(super) acknowledged: AcknowledgedWrite<W>,
    /// The time at which the write's coordinator had its quorum.
    pub(super) committed: u64,
}

/// The acknowledged writes that an answer missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MissedWrites {
    /// The number of missed writes.
    pub(super) writes: u64,
    /// The time at which the oldest missed write was acknowledged.
    pub(super) since: u64,
}

/// The result of comparing an answer with the acknowledged writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Compared {
    /// The time by which clients knew all versions in the answer. An operation that began later is ordered after the
    /// answer.
    pub(super) known: u64,
    /// The writes that the answer missed, or `None` for a fresh answer.
    pub(super) missed: Option<MissedWrites>,
}

/// The acknowledged writes of one key, of which the newest are remembered.
#[derive(Clone, Debug)]
pub(super) struct WriteHistory<S: StoreModel> {
    /// The number of the newest write, which equals the total number of acknowledged writes.
    newest: u64,
    /// The instant at which the coordinator of the newest write had its quorum.
    committed: u64,
    /// The instant at which the very first write was acknowledged.
    first: u64,
    /// The latest instant at which an acknowledged write was invoked.
    began: u64,
    /// The versions that clients read before their writes were acknowledged, each with the time of the first such read.
    early: VersionTimes<S::Write>,
    /// The writes without an acknowledgement, each with the instant of its invocation.
    pub(super) announced: VersionTimes<S::Announced>,
    /// The writes that may have left no value.
    pub(super) nothing: Nothing,
    writes: ChunkedQueue<AcknowledgedWrite<S::Write>, CHUNK_LEN>,
    /// The maximum number of writes that this key may currently remember.
    allowed: usize,
    /// The number of remembered writes that will vanish.
    vanishing: usize,
    /// Whether any of the forgotten writes vanishes.
    vanishing_forgotten: bool,
    compared: SmallVec<[Box<ComparedAnswer<S>>; 1]>,
    next_compared: usize,
}

/// The cached result of comparing an answer that is far behind. A partitioned replica gives the same answer repeatedly,
/// and is further behind each time.
#[derive(Clone, Debug)]
struct ComparedAnswer<S: StoreModel> {
    answer: S::Copy,
    /// The answer was compared with all writes up to this number.
    upto: u64,
    /// The highest number among the compared writes that the answer has, or 0.
    had: u64,
}

impl<S: StoreModel> WriteHistory<S> {
    pub(super) fn new() -> Self {
        Self {
            newest: 0,
            committed: 0,
            first: 0,
            began: 0,
            early: VersionTimes::new(),
            announced: VersionTimes::new(),
            nothing: Nothing::default(),
            writes: ChunkedQueue::new(),
            allowed: 0,
            vanishing: 0,
            vanishing_forgotten: false,
            compared: SmallVec::new(),
            next_compared: 0,
        }
    }

    /// Returns how many writes were ever acknowledged.
    pub(super) const fn len(&self) -> u64 {
        self.newest
    }

    pub(super) fn newest(&self) -> Option<NewestWrite<S::Write>> {
        let (number, committed) = (self.newest, self.committed);
        self.writes.back().map(|entry| NewestWrite { number, acknowledged: *entry, committed })
    }

    /// Appends a write, raises the key's capacity by one, and returns the write's number.
    pub(super) fn append(&mut self, mut write: AcknowledgedWrite<S::Write>, committed: u64) -> u64 {
        self.newest += 1;
        self.committed = committed;
        self.began = self.began.max(write.began);
        write.known = self.early.take(write.write).map_or(write.known, |at| at.min(write.known));
        self.announced.take(S::announced(write.write));
        if self.newest == 1 {
            self.first = write.at;
        }
        self.vanishing += usize::from(write.vanishes != NEVER);
        self.writes.push_back(write);
        self.allowed += 1;
        self.forget();
        self.newest
    }

    /// Lowers the key's capacity by one. The newest write is always kept.
    pub(super) fn shrink(&mut self) {
        self.allowed -= 1;
        self.forget();
    }

    fn forget(&mut self) {
        while self.writes.len() > self.allowed.max(1) {
            let forgotten = self.writes.pop_front();
            if forgotten.is_some_and(|entry| entry.vanishes != NEVER) {
                self.vanishing -= 1;
                self.vanishing_forgotten = true;
            }
        }
    }

    /// Returns the number of the newest forgotten write, or 0.
    pub(super) fn base(&self) -> u64 {
        self.newest - self.writes.len() as u64
    }

    fn get(&self, number: u64) -> Option<&AcknowledgedWrite<S::Write>> {
        let index = number.checked_sub(self.base() + 1)?;
        self.writes.get(index as usize)
    }

    /// Returns the number of a write, or `None` if it is not remembered.
    pub(super) fn number(&self, write: S::Write) -> Option<u64> {
        let since = self.writes.newest_first().position(|entry| entry.write == write)?;
        Some(self.newest - since as u64)
    }

    /// Returns the instant at which a write was invoked, with or without an acknowledgement, or `None` if it is forgotten.
    pub(super) fn invoked(&self, write: S::Write) -> Option<u64> {
        let acknowledged =
            || Some(self.writes.newest_first().find(|entry| entry.write == write)?.began);
        self.announced.get(S::announced(write)).or_else(acknowledged)
    }

    /// Returns the instant at which the acknowledged write with a number was invoked, or `None` if it is forgotten.
    pub(super) fn began(&self, number: u64) -> Option<u64> {
        self.get(number).map(|write| write.began)
    }

    /// Returns the time at which a client first learned of a recent write, or `None` if no client knows of it.
    pub(super) fn known(&self, write: S::Write) -> Option<u64> {
        self.early.get(write).or_else(|| self.acknowledged_near(write, self.newest))
    }

    /// Whether `write` is unacknowledged and was invoked after the time `known`.
    pub(super) fn announced_after(&self, write: S::Write, known: u64) -> bool {
        self.announced.get(S::announced(write)).is_some_and(|began| began > known)
    }

    /// Compares the answer to a read, which began at `start` and returned at `at`, with the writes that had
    /// been acknowledged before it began.
    pub(super) fn compare(
        &mut self,
        answer: &S::Copy,
        newest: Option<&NewestWrite<S::Write>>,
        start: u64,
        at: u64,
    ) -> Compared {
        let Some(newest) = newest else {
            return Compared { known: self.known_since(answer, 0, at), missed: None };
        };
        let had = if is_empty::<S>(answer) {
            self.vanished(newest, start)
        } else if S::has(answer, newest.acknowledged.write) {
            newest.number
        } else {
            self.highest(answer, newest.number - 1)
        };
        let known = self.known_since(answer, had, at);
        let missed = if had == newest.number || known >= begun::<S>(answer, self.began) {
            None
        } else {
            let is_later = |number: &u64| {
                let newest = (*number == newest.number).then_some(&newest.acknowledged);
                // A forgotten write has no start time, but is certainly later than the key's initial empty state.
                newest
                    .or_else(|| self.get(*number))
                    .map_or(known == 0, |entry| begun::<S>(answer, entry.began) > known)
            };
            (had + 1..=newest.number).find(is_later)
        };
        Compared { known, missed: missed.map(|first| self.missed_from(first, newest)) }
    }

    /// Returns the time by which clients knew all versions in an answer that was received at `at`. `had` is the highest
    /// number of a write that the answer has, or 0.
    fn known_since(&mut self, answer: &S::Copy, had: u64, at: u64) -> u64 {
        let mut known = 0;
        for write in S::writes(answer) {
            let since = self.early.get(write).or_else(|| self.acknowledged_near(write, had));
            known = known.max(since.unwrap_or_else(|| {
                // The write was not acknowledged yet, or so long ago that it is forgotten.
                if S::has_value(answer) {
                    self.early.add(write, at);
                }
                at
            }));
        }
        // A client that gets no value cannot know which delete it has found.
        if S::has_value(answer) { known } else { self.nothing.known() }
    }

    /// Returns the time at which a client first learned of an acknowledged write. Only the write `number`, the writes
    /// shortly before it, and the newest writes are searched.
    fn acknowledged_near(&self, write: S::Write, number: u64) -> Option<u64> {
        // The write with this number is nearly always the match.
        if let Some(acknowledged) = self.get(number).filter(|entry| entry.write == write) {
            return Some(acknowledged.known);
        }
        let newest = (number.max(self.newest.saturating_sub(NEAR)) + 1..=self.newest).rev();
        let before = (number.saturating_sub(NEAR)..number).rev();
        let numbers = std::iter::once(number).chain(newest).chain(before);
        let mut near = numbers.filter_map(|number| self.get(number));
        near.find(|entry| entry.write == write).map(|entry| entry.known)
    }

    /// Returns the highest number, up to `newest`, of a write that had vanished when a read began at `start`, or 0 if
    /// none had. An empty answer counts as having all writes up to that number.
    pub(super) fn vanished(&self, newest: &NewestWrite<S::Write>, start: u64) -> u64 {
        if newest.acknowledged.vanishes <= start {
            return newest.number;
        }
        let base = self.base();
        let found = if self.vanishing == 0 {
            None
        } else {
            let numbers = (base + 1..newest.number).rev();
            numbers
                .zip(self.writes.newest_first().skip((self.newest - newest.number + 1) as usize))
                .find_map(|(number, entry)| (entry.vanishes <= start).then_some(number))
        };
        // Forgotten writes may have vanished, and are not counted as missed.
        let forgotten = if self.vanishing_forgotten { base } else { 0 };
        found.unwrap_or(forgotten.min(newest.number - 1))
    }

    /// Returns the highest number, up to `limit`, of a remembered write that the answer has. If the answer has no
    /// remembered write, returns the number of the newest forgotten write, or 0.
    fn highest(&mut self, answer: &S::Copy, limit: u64) -> u64 {
        let base = self.base();
        let shallow = base.max(limit.saturating_sub(SHALLOW));
        if let Some(had) = self.highest_in(answer, shallow, limit) {
            return had;
        }
        if shallow <= base {
            return base.min(limit);
        }
        let entry = self.compared.iter().position(|entry| S::same_versions(&entry.answer, answer));
        let known = entry.map(|index| &self.compared[index]).filter(|entry| entry.had <= limit);
        let (upto, had) = known.map_or((0, 0), |entry| (entry.upto, entry.had));
        let found = self.highest_in(answer, base.max(upto.min(shallow)), shallow);
        let had = found.unwrap_or(had);
        self.remember_comparison(
            entry,
            ComparedAnswer { answer: answer.clone(), upto: limit, had },
        );
        had.max(base)
    }

    /// Returns the highest number above `low`, up to `high`, of a write that the answer has.
    fn highest_in(&self, answer: &S::Copy, low: u64, high: u64) -> Option<u64> {
        let has = |number: &u64| self.get(*number).is_some_and(|entry| S::has(answer, entry.write));
        (low + 1..=high).rev().find(has)
    }

    fn remember_comparison(&mut self, index: Option<usize>, entry: ComparedAnswer<S>) {
        match index {
            // Keep the cached result if it covers more writes. A read that began earlier can return later.
            Some(index) if self.compared[index].upto > entry.upto => {}
            Some(index) => *self.compared[index] = entry,
            None if self.compared.len() < COMPARED_MAX => self.compared.push(Box::new(entry)),
            None => {
                *self.compared[self.next_compared] = entry;
                self.next_compared = (self.next_compared + 1) % COMPARED_MAX;
            }
        }
    }

    fn missed_from(&self, first: u64, newest: &NewestWrite<S::Write>) -> MissedWrites {
        let since = match self.get(first) {
            Some(write) => write.at,
            None if first == 1 => self.first,
            None => newest.acknowledged.at,
        };
        MissedWrites { writes: newest.number + 1 - first, since }
    }
}
