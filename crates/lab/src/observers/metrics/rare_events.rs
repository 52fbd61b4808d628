//! Counts three events that the time series of the `staleness` crate does not have.

use std::ops::{Add, Range, Sub};

use ringside_store::Instant;

use super::SECOND_US;

/// With more entries than this, the older ones are merged.
const MAX_ENTRIES: usize = 2_000;
/// The number of the latest seconds that stay known one by one.
const RECENT_SECONDS: u64 = 62;
/// Merged entries divide the run into at least this many parts, which is more than a chart has windows.
const LEAST_PARTS: u64 = 600;

/// The numbers of three rare events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RareCounts {
    /// Acknowledged writes that were found to be lost.
    pub lost_writes: u64,
    /// Reads that missed their client's own write.
    pub missed_own: u64,
    /// Writes for which a hint was not kept.
    pub refused_hints: u64,
}

impl Add for RareCounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            lost_writes: self.lost_writes + other.lost_writes,
            missed_own: self.missed_own + other.missed_own,
            refused_hints: self.refused_hints + other.refused_hints,
        }
    }
}

impl Sub for RareCounts {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self {
            lost_writes: self.lost_writes - other.lost_writes,
            missed_own: self.missed_own - other.missed_own,
            refused_hints: self.refused_hints - other.refused_hints,
        }
    }
}

/// The rare events of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct RareEvents {
    pub(crate) total: RareCounts,
    /// The totals at the end of each second in which one of the events happened.
    seconds: Vec<(u64, RareCounts)>,
}

impl RareEvents {
    pub(super) fn record(&mut self, at: Instant, counts: RareCounts) {
        let second = at.as_us() / SECOND_US;
        self.total = self.total + counts;
        self.seconds.pop_if(|(last, _)| *last >= second);
        self.seconds.push((second, self.total));
        if self.seconds.len() > MAX_ENTRIES {
            // Like the windows of a chart, the parts have a power of two as their length, so they end where those end.
            let length = 1 << (second / LEAST_PARTS).ilog2();
            self.seconds.dedup_by(|later, earlier| {
                let is_merged =
                    later.0 / length == earlier.0 / length && later.0 + RECENT_SECONDS < second;
                if is_merged {
                    *earlier = *later;
                }
                is_merged
            });
        }
    }

    /// Counts the events of some seconds, which are a window of a chart.
    pub(crate) fn within(&self, seconds: Range<u64>) -> RareCounts {
        self.before(seconds.end) - self.before(seconds.start)
    }

    fn before(&self, second: u64) -> RareCounts {
        let earlier = &self.seconds[..self.seconds.partition_point(|(other, _)| *other < second)];
        earlier.last().map_or_default(|(_, total)| *total)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_run_keeps_few_entries_and_the_counts_of_its_windows() {
        let mut events = RareEvents::default();
        for second in 0..20_000 {
            let one = RareCounts { lost_writes: 1, ..RareCounts::default() };
            events.record(Instant::from_us(second * SECOND_US), one);
        }
        assert!(events.seconds.len() <= MAX_ENTRIES);
        // A chart of this run has windows of 64 seconds.
        for start in (0..19_900).step_by(64) {
            assert_eq!(events.within(start..start + 64).lost_writes, 64);
        }
        assert_eq!(events.within(19_940..19_941).lost_writes, 1);
    }
}
