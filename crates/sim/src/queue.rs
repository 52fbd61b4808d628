//! Event queue, in the order of virtual time.

use std::cmp::Reverse;

use ringside_store::Instant;

/// The number of buckets: one for each bit of an instant.
const BUCKETS: usize = 64;

/// The maximum size of a bucket that is sorted directly. A larger bucket is split first. Up to this size, sorting
/// by insertion is fastest.
const SORTED_MAX: usize = 20;

/// The sort key of an event: its time in microseconds, and the slot that holds the event.
#[derive(Clone, Copy, Debug)]
struct EventKey {
    at: u64,
    slot: u32,
}

/// A priority queue of events, ordered by virtual time. Events with the same time come out in insertion order.
///
/// Events up to a time called the horizon are kept sorted. Later events wait in a radix heap (Ahuja et al., "Faster
/// algorithms for the shortest path problem", 1990): an event's bucket is the highest bit in which its time differs
/// from the horizon. When the sorted list runs out, the lowest bucket is sorted, or split into lower buckets if it is
/// large. So each event is compared with only a few others, however long the queue is:
///
/// ```text
///   horizon = 1007       sorted [1003 1001 1001]
///   buckets, by bit      3 [1010 1012 1009]    4 [1031 1016]    5 []    6 [1040 1087]
/// ```
///
/// The lists hold only small keys. The events themselves are in a slab, so each event is moved only twice.
#[derive(Clone, Debug)]
pub(crate) struct Queue<T> {
    /// The keys of the events up to the horizon, latest first.
    sorted: Vec<EventKey>,
    horizon: u64,
    /// The keys of the events after the horizon. Keys with the same time are in insertion order.
    buckets: Vec<Vec<EventKey>>,
    /// A bit mask of the buckets that are not empty.
    occupied: u64,
    /// The slab of events, each with its insertion number.
    slots: Vec<Option<(u64, T)>>,
    free_slots: Vec<u32>,
    push_count: u64,
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Self {
            sorted: Vec::new(),
            horizon: 0,
            buckets: vec![Vec::new(); BUCKETS],
            occupied: 0,
            slots: Vec::new(),
            free_slots: Vec::new(),
            push_count: 0,
        }
    }
}

impl<T> Queue<T> {
    /// Adds an event at an instant.
    pub(crate) fn push(&mut self, at: Instant, event: T) {
        let slot = self.free_slots.pop().unwrap_or_else(|| {
            self.slots.push(None);
            (self.slots.len() - 1) as u32
        });
        self.add(EventKey { at: at.as_us(), slot });
        // The slot is empty. Unlike an assignment, `get_or_insert` lets the compiler copy the event only once.
        self.slots[slot as usize].get_or_insert((self.push_count, event));
        self.push_count += 1;
    }

    /// Removes the first event at `until` or before, and returns it with its instant.
    pub(crate) fn pop_until(&mut self, until: Instant) -> Option<(Instant, T)> {
        if self.sorted.is_empty() {
            self.sort_next();
        }
        let key = self.sorted.pop_if(|key| key.at <= until.as_us())?;
        self.free_slots.push(key.slot);
        let event = self.slots[key.slot as usize].take();
        debug_assert!(event.is_some(), "every queued key must have an event, but {key:?} has none");
        event.map(|(_, event)| (Instant::from_us(key.at), event))
    }

    /// Returns the instant of the first event.
    pub(crate) fn next(&self) -> Option<Instant> {
        let earliest_unsorted = || {
            self.buckets
                .get(self.occupied.trailing_zeros() as usize)?
                .iter()
                .map(|key| key.at)
                .min()
        };
        self.sorted.last().map(|key| key.at).or_else(earliest_unsorted).map(Instant::from_us)
    }

    /// Returns the queued events, in no particular order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.slots.iter().flatten().map(|(_, event)| event)
    }

    /// Removes and returns the events that match, in insertion order.
    pub(crate) fn take_where(&mut self, matches: impl Fn(&T) -> bool) -> Vec<T> {
        let mut taken = Vec::new();
        for (index, slot) in self.slots.iter_mut().enumerate() {
            if slot.as_ref().is_some_and(|(_, event)| matches(event)) {
                self.free_slots.push(index as u32);
                taken.extend(slot.take());
            }
        }
        ringside_sorted::sort_by_key(&mut taken, |(order, _)| *order);
        // The keys of the removed events must go at once: their slots may be reused.
        let slots = &self.slots;
        for keys in self.buckets.iter_mut().chain([&mut self.sorted]) {
            keys.retain(|key| slots[key.slot as usize].is_some());
        }
        let buckets = self.buckets.iter().rev();
        self.occupied = buckets.fold(0, |bits, keys| bits << 1 | u64::from(!keys.is_empty()));
        taken.into_iter().map(|(_, event)| event).collect()
    }

    /// Adds the key of an event.
    #[inline]
    fn add(&mut self, key: EventKey) {
        if key.at <= self.horizon {
            let index = self.sorted.partition_point(|other| other.at > key.at);
            self.sorted.insert(index, key);
        } else {
            let bucket = (key.at ^ self.horizon).ilog2();
            self.occupied |= 1 << bucket;
            self.buckets[bucket as usize].push(key);
        }
    }

    /// Refills the sorted list from the lowest bucket. The sorted list must be empty.
    fn sort_next(&mut self) {
        while self.sorted.is_empty() && self.occupied != 0 {
            let bucket = self.occupied.trailing_zeros() as usize;
            self.occupied &= self.occupied - 1;
            let mut keys = std::mem::take(&mut self.buckets[bucket]);
            if keys.len() <= SORTED_MAX {
                // The times in a bucket differ only in the bits below the bucket's bit.
                self.horizon = keys[0].at | ((1 << bucket) - 1);
                self.sorted.extend(keys.drain(..).rev());
                ringside_sorted::sort_few_by_key(&mut self.sorted, |key| Reverse(key.at));
            } else {
                self.horizon = keys.iter().map(|key| key.at).min().unwrap_or(self.horizon);
                keys.drain(..).for_each(|key| self.add(key));
            }
            // Put the empty vector back to reuse its allocation.
            self.buckets[bucket] = keys;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[derive(Clone, Debug)]
    enum Step {
        Push(u64),
        Pop(u64),
        TakeEven,
    }

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let step = prop_oneof![
            4 => (0..20_u64).prop_map(Step::Push),
            3 => (0..25_u64).prop_map(Step::Pop),
            1 => Just(Step::TakeEven),
        ];
        prop::collection::vec(step, 0..200)
    }

    proptest! {
        /// The naive model is a list that is searched linearly.
        #[test]
        fn the_queue_agrees_with_the_naive_model(steps in steps()) {
            let mut queue = Queue::default();
            let mut list: Vec<(u64, u64)> = Vec::new();
            for (number, step) in (0_u64..).zip(steps) {
                match step {
                    Step::Push(at) => {
                        queue.push(Instant::from_us(at), number);
                        list.push((at, number));
                    }
                    Step::Pop(until) => {
                        let first = list.iter().filter(|(at, _)| *at <= until).min().copied();
                        list.retain(|item| Some(*item) != first);
                        let expected = first.map(|(at, number)| (Instant::from_us(at), number));
                        prop_assert_eq!(queue.pop_until(Instant::from_us(until)), expected);
                    }
                    Step::TakeEven => {
                        let even = list.iter().map(|(_, number)| *number).filter(|n| n % 2 == 0);
                        let expected: Vec<u64> = even.collect();
                        list.retain(|(_, number)| number % 2 == 1);
                        prop_assert_eq!(queue.take_where(|number| number % 2 == 0), expected);
                    }
                }
                let next = list.iter().map(|(at, _)| Instant::from_us(*at)).min();
                prop_assert_eq!(queue.next(), next);
                prop_assert_eq!(queue.iter().count(), list.len());
            }
        }
    }
}
