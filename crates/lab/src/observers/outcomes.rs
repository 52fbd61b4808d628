//! What the clients of each coordinator have got in the last seconds of a phase.

use std::collections::VecDeque;
use std::ops::AddAssign;

use ringside_sorted::SortedMap;
use ringside_store::{Instant, NodeId};

use super::metrics::SECOND_US;

/// The figures cover this many whole seconds, or more until they have `LEAST_REQUESTS`.
const LEAST_SECONDS: u64 = 3;
const LEAST_REQUESTS: u64 = 200;

/// What the clients of some coordinators have got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outcomes {
    /// The number of reads that have ended.
    pub reads: u64,
    pub failed_reads: u64,
    pub stale_reads: u64,
    /// The number of writes that have ended, or were never sent.
    pub writes: u64,
    pub failed_writes: u64,
    /// The number of writes that a client never sent, because the read before it failed.
    pub untried_writes: u64,
}

impl Outcomes {
    /// Returns the numbers of the requests that have failed, and of all that were sent.
    pub const fn failed_and_sent(self) -> [u64; 2] {
        [self.failed_reads + self.failed_writes, self.reads + self.writes - self.untried_writes]
    }
}

impl AddAssign for Outcomes {
    fn add_assign(&mut self, other: Self) {
        self.reads += other.reads;
        self.failed_reads += other.failed_reads;
        self.stale_reads += other.stale_reads;
        self.writes += other.writes;
        self.failed_writes += other.failed_writes;
        self.untried_writes += other.untried_writes;
    }
}

#[derive(Clone, Debug, Default)]
struct Second {
    /// Its number within the phase, from zero.
    number: u64,
    requests: u64,
    /// A request that has reached no node has no coordinator.
    by_coordinator: SortedMap<Option<NodeId>, Outcomes>,
}

/// The latest seconds of the present phase in which a request has ended, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecentOutcomes {
    phase_from: Instant,
    seconds: VecDeque<Second>,
}

impl RecentOutcomes {
    pub(super) const fn new(phase_from: Instant) -> Self {
        Self { phase_from, seconds: VecDeque::new() }
    }

    /// Records one request, which has ended at `at`.
    pub(super) fn record(&mut self, at: Instant, coordinator: Option<NodeId>, outcomes: Outcomes) {
        let number = self.number_of(at);
        if self.seconds.back().is_none_or(|last| last.number < number) {
            let unneeded = self.seconds.len() - self.covered(number).count();
            self.seconds.drain(..unneeded);
            self.seconds.push_back(Second { number, ..Second::default() });
        }
        let Some(second) = self.seconds.back_mut() else { unreachable!("a second has begun") };
        second.requests += 1;
        *second.by_coordinator.entry(coordinator).or_default() += outcomes;
    }

    /// Adds up the outcomes of some coordinators. Returns `None` until the phase's first second is over.
    pub(crate) fn sum(
        &self,
        now: Instant,
        is_counted: &dyn Fn(Option<NodeId>) -> bool,
    ) -> Option<Outcomes> {
        let number = self.number_of(now);
        let mut sum = Outcomes::default();
        for (coordinator, outcomes) in self.covered(number).flat_map(|past| &past.by_coordinator) {
            if is_counted(*coordinator) {
                sum += *outcomes;
            }
        }
        (number > 0).then_some(sum)
    }

    /// Returns the number of seconds that [`Self::sum`] covers.
    pub(crate) fn covered_seconds(&self, now: Instant) -> u64 {
        let number = self.number_of(now);
        self.covered(number).last().map_or(0, |first| number - first.number)
    }

    fn number_of(&self, at: Instant) -> u64 {
        at.since(self.phase_from).as_us() / SECOND_US
    }

    /// Lists the seconds that the figures cover during the second with this number, the latest first.
    fn covered(&self, number: u64) -> impl Iterator<Item = &Second> {
        let mut later_requests = 0;
        let past = self.seconds.iter().rev().filter(move |second| second.number < number);
        past.take_while(move |second| {
            let is_needed =
                number - second.number <= LEAST_SECONDS || later_requests < LEAST_REQUESTS;
            later_requests += second.requests;
            is_needed
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Counts the reads that are covered at a moment, in a phase that began at 0.5 s.
    fn covered_reads(rate: u64, now_ms: u64) -> Option<u64> {
        let at = |ms: u64| Instant::from_us(1_000 * ms);
        let mut recent = RecentOutcomes::new(at(500));
        for ms in (500..now_ms).step_by(1_000 / rate as usize) {
            recent.record(at(ms), None, Outcomes { reads: 1, ..Outcomes::default() });
        }
        assert!(recent.seconds.len() as u64 <= (LEAST_REQUESTS / rate).max(LEAST_SECONDS) + 1);
        Some(recent.sum(at(now_ms), &|_| true)?.reads)
    }

    #[test]
    fn three_whole_seconds_count_and_more_if_requests_are_few() {
        assert_eq!(covered_reads(100, 1_400), None);
        assert_eq!(covered_reads(100, 2_400), Some(100));
        assert_eq!(covered_reads(100, 60_000), Some(300));
        assert_eq!(covered_reads(10, 9_000), Some(80));
        assert_eq!(covered_reads(10, 60_000), Some(200));
    }
}
