//! A chain of pending writes to one key, each causally after the previous one.
//!
//! The *intended replicas* are the N nodes that should store the key. An acknowledged write is *pending* until all of
//! them have it, and has then *converged*. A replica *has* a write if its versions contain the write or a version
//! that replaces it. `S::Copy` is the type of a replica's versions of the key.
//!
//! A write *vanishes* when its value is deleted or expires. From then on, a replica without any versions counts as
//! having that write and all earlier writes of the chain.

use std::collections::VecDeque;
use std::iter::repeat_n;

use smallvec::SmallVec;

use super::StoreModel;
use super::store_model::is_empty;
use super::write_history::NEVER;

/// An acknowledged write that has not converged.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingWrite<W> {
    /// The write's sequence number among its key's acknowledged writes.
    pub(super) number: u64,
    pub(super) write: W,
    /// The write's slot in the list of the pending writes of all keys.
    pub(super) pending_list_slot: u32,
    /// Whether an intended replica had the write, and then dropped it in a merge with other versions.
    pub(super) is_dropped: bool,
}

/// From the time `at` on, an empty replica counts as having every write whose number is at most `up_to_number`.
#[derive(Clone, Copy, Debug)]
struct Vanishing {
    up_to_number: u64,
    at: u64,
}

/// A list of pending writes in the order of their acknowledgement, in which each write replaces the previous write.
///
/// Because causality is transitive, the writes that a replica has are a prefix of the chain. So a replica's state is a
/// single count. When a replica's versions change, they usually need to be compared with only two writes:
///
/// ```text
///   writes    w1 ─> w2 ─> w3 ─> w4        each follows the previous one
///   A, B      has   has   has   has       prefix = 4
///   C         has   lacks lacks lacks     prefix = 1: w1 has converged and is removed
/// ```
#[derive(Clone, Debug)]
pub(super) struct WriteChain<S: StoreModel> {
    writes: VecDeque<PendingWrite<S::Write>>,
    /// The length of the prefix that each intended replica has, in the order of the replicas.
    prefix_lengths: SmallVec<u32, 4>,
    /// The times at which writes will vanish. Both `up_to_number` and `at` ascend.
    vanishing: VecDeque<Vanishing>,
    /// An empty replica currently counts as having every write whose number is at most this.
    vanished_up_to: u64,
    /// The writes up to this number were checked while a replica was down, and were not lost then.
    pub(super) checked_up_to: u64,
}

impl<S: StoreModel> WriteChain<S> {
    pub(super) fn new(replica_count: usize) -> Self {
        Self {
            writes: VecDeque::new(),
            prefix_lengths: repeat_n(0, replica_count).collect(),
            vanishing: VecDeque::new(),
            vanished_up_to: 0,
            checked_up_to: 0,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.writes.is_empty()
    }

    pub(super) fn writes(&self) -> impl Iterator<Item = S::Write> {
        self.writes.iter().map(|pending| pending.write)
    }

    /// Whether the chain has no pending writes and no entries in `vanishing` that still have to be applied.
    pub(super) fn is_idle(&self) -> bool {
        self.writes.is_empty() && self.vanishing.is_empty()
    }

    /// Returns the sequence number of the newest write, or 0 for an empty chain.
    pub(super) fn newest_number(&self) -> u64 {
        self.writes.back().map_or(0, |pending| pending.number)
    }

    /// Returns the sequence number of the oldest write.
    pub(super) fn oldest_number(&self) -> Option<u64> {
        self.writes.front().map(|pending| pending.number)
    }

    /// Whether a new write can be appended: the chain is empty, or the write replaces the chain's newest write.
    /// `versions` contains only the new write's version.
    pub(super) fn can_append(&self, versions: &S::Copy) -> bool {
        self.writes.back().is_none_or(|pending| S::has(versions, pending.write))
    }

    /// Appends a write for which `can_append` is true.
    pub(super) fn push(&mut self, write: PendingWrite<S::Write>) {
        self.writes.push_back(write);
    }

    /// Records that some writes vanish at the time `at`, namely the writes that `versions` has. From then on, an empty
    /// replica counts as having those writes.
    pub(super) fn schedule_vanishing(&mut self, versions: &S::Copy, at: u64) {
        let prefix_len = self.writes.partition_point(|pending| S::has(versions, pending.write));
        let Some(last) = prefix_len.checked_sub(1) else { return };
        let number = self.writes[last].number;
        if number <= self.vanished_up_to {
            return;
        }
        // Insert an entry and keep `vanishing` ascending in both fields. An entry is redundant if another entry
        // has at least as high a number and is due no later. If the new entry is redundant, do nothing. Otherwise
        // remove the entries that the new entry makes redundant.
        let index = self.vanishing.partition_point(|entry| entry.up_to_number < number);
        let mut end = index;
        if let Some(next) = self.vanishing.get(index) {
            if next.at <= at {
                return;
            }
            end += usize::from(next.up_to_number == number);
        }
        let start = self.vanishing.partition_point(|entry| entry.at < at);
        self.vanishing.drain(start..end);
        self.vanishing.insert(start, Vanishing { up_to_number: number, at });
    }

    /// Returns the next time at which an empty replica will count as having more writes, or `NEVER`.
    pub(super) fn next_vanishing(&self) -> u64 {
        self.vanishing.front().map_or(NEVER, |entry| entry.at)
    }

    /// Applies the entries of `vanishing` that are due by `at`.
    fn advance_to(&mut self, at: u64) {
        while let Some(due) = self.vanishing.pop_front_if(|entry| entry.at <= at) {
            self.vanished_up_to = due.up_to_number;
        }
    }

    /// Recounts the writes that the intended replica at `replica_index` has, given its current `versions`. `is_merge`
    /// is whether these versions are the result of a merge. If so, `is_dropped` is set on the writes that the replica
    /// no longer has.
    pub(super) fn update_replica(
        &mut self,
        replica_index: usize,
        versions: &S::Copy,
        at: u64,
        is_merge: bool,
    ) {
        let old_len = self.prefix_lengths[replica_index] as usize;
        let new_len = if is_empty::<S>(versions) {
            self.advance_to(at);
            self.writes.partition_point(|pending| pending.number <= self.vanished_up_to)
        } else {
            self.prefix_len(versions, old_len)
        };
        if is_merge {
            self.writes
                .range_mut(new_len.min(old_len)..old_len)
                .for_each(|pending| pending.is_dropped = true);
        }
        self.prefix_lengths[replica_index] = new_len as u32;
    }

    /// Counts the writes that `versions` has. The search starts from `guess`, the most likely count.
    fn prefix_len(&self, versions: &S::Copy, guess: usize) -> usize {
        let writes = &self.writes;
        let len = self.writes.len();
        let has = |index: usize| S::has(versions, writes[index].write);
        if guess < len && has(guess) {
            // The replica nearly always has all the remaining writes, so test the last write before searching.
            if guess + 1 == len || has(len - 1) {
                return len;
            }
            return partition_point(guess + 1, len - 1, has);
        }
        if guess > 0 && !has(guess - 1) {
            return partition_point(0, guess - 1, has);
        }
        guess
    }

    /// Resets the prefix lengths after the intended replicas have changed. Call `update_replica` for each replica
    /// afterwards.
    pub(super) fn reset_prefix_lengths(&mut self, replica_count: usize) {
        self.prefix_lengths = repeat_n(0, replica_count).collect();
    }

    /// Returns the oldest write, if all intended replicas have it.
    pub(super) fn first_converged(&self) -> Option<PendingWrite<S::Write>> {
        let min_len = self.prefix_lengths.iter().min()?;
        self.writes.front().copied().filter(|_| *min_len > 0)
    }

    /// Returns the oldest write after `checked_up_to`, if all the replicas at these indices have it.
    pub(super) fn first_unchecked(
        &self,
        replica_indices: impl Iterator<Item = usize>,
    ) -> Option<PendingWrite<S::Write>> {
        let min_len = replica_indices.map(|index| self.prefix_lengths[index]).min()?;
        let index = self.writes.partition_point(|pending| pending.number <= self.checked_up_to);
        self.writes.get(index).copied().filter(|_| index < min_len as usize)
    }

    /// Removes the write that `first_converged` has returned.
    pub(super) fn remove_converged(&mut self, number: u64) {
        self.remove(number);
        while self.vanishing.pop_front_if(|entry| entry.up_to_number <= number).is_some() {}
    }

    /// Whether some intended replicas have more of the writes than others.
    pub(super) fn replicas_differ(&self) -> bool {
        self.prefix_lengths.iter().any(|len| *len != self.prefix_lengths[0])
    }

    /// Sets every replica's prefix length to the longest prefix length.
    pub(super) fn equalize_prefix_lengths(&mut self) {
        let max_len = self.prefix_lengths.iter().max().copied().unwrap_or(0);
        self.prefix_lengths.fill(max_len);
    }

    /// Whether there are writes that no intended replica has.
    pub(super) fn has_writes_on_no_replica(&self) -> bool {
        self.prefix_lengths
            .iter()
            .max()
            .is_some_and(|max_len| (*max_len as usize) < self.writes.len())
    }

    /// Removes and returns the newest write that no intended replica has and that satisfies `is_lost`.
    pub(super) fn pop_lost_write(
        &mut self,
        mut is_lost: impl FnMut(&PendingWrite<S::Write>) -> bool,
    ) -> Option<PendingWrite<S::Write>> {
        let max_len = self.prefix_lengths.iter().max().map_or(0, |len| *len as usize);
        let index =
            (max_len..self.writes.len()).rev().find(|index| is_lost(&self.writes[*index]))?;
        self.writes.remove(index)
    }

    /// Removes and returns the write with this number, if the chain has it.
    pub(super) fn remove(&mut self, number: u64) -> Option<PendingWrite<S::Write>> {
        // The write is usually the oldest in the chain, so check that before searching.
        let index = match self.oldest_number() {
            Some(oldest) if oldest == number => 0,
            _ => self.writes.binary_search_by_key(&number, |pending| pending.number).ok()?,
        };
        // Shorten the prefixes that included the removed write.
        for len in &mut self.prefix_lengths {
            *len -= u32::from(*len as usize > index);
        }
        self.writes.remove(index)
    }
}

/// Returns the first index in `low..high` for which `has` is false, or `high` if there is none, by binary search.
fn partition_point(mut low: usize, mut high: usize, has: impl Fn(usize) -> bool) -> usize {
    while low < high {
        let middle = usize::midpoint(low, high);
        if has(middle) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    low
}
