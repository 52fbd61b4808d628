//! A compact histogram of delays, small enough that each of hundreds of time windows can have its own.

/// The number of bins in an octave: a range from one power of two to the next, such as 128 to 255 microseconds.
const BINS_PER_OCTAVE: usize = 64;
/// The index of the last bin. This bin ends at 2^37 us (38 hours), but also counts all longer delays.
const LAST_BIN: usize = 32 * BINS_PER_OCTAVE - 1;

/// A histogram of delays in microseconds. Histograms can be added and subtracted without loss.
///
/// Each delay below 128 us has its own bin. Above that, a bin's width is at most 1/64 of its lower bound. A delay is
/// represented by the midpoint of its bin, so a quantile is accurate to 0.8%.
///
/// Zeros are counted outside the bins, so a histogram of only zeros (such as the staleness ages of fresh reads)
/// allocates no memory. Only the octaves between the shortest and the longest delay are stored, which takes at most 8
/// KB.
///
/// The totals of a whole run use the more precise [`Histogram`](crate::Histogram) instead. `Histogram` is too large for
/// the windows: with two significant digits it takes twice as much memory as `Bins`, and with three it takes ten times
/// as much.
#[derive(Clone, Debug, Default)]
pub(crate) struct Bins {
    zero_count: u64,
    positive_count: u64,
    max_us: u64,
    /// The bin that the first element of `counts` belongs to. It is always the first bin of an octave.
    first_bin: usize,
    counts: Vec<u32>,
}

/// A read-only form of [`Bins`] that saves memory by storing only the nonempty bins.
#[derive(Clone, Debug)]
pub(super) struct PackedBins {
    zero_count: u64,
    max_us: u64,
    /// The indices of the nonempty bins, in ascending order. `counts` has the count of each.
    bin_indices: Box<[u16]>,
    counts: Box<[u32]>,
}

impl PackedBins {
    /// Restores the bins.
    pub(super) fn unpack(&self) -> Bins {
        let mut bins = Bins { zero_count: self.zero_count, max_us: self.max_us, ..Bins::default() };
        if let (Some(first), Some(last)) = (self.bin_indices.first(), self.bin_indices.last()) {
            bins.grow_to_cover(usize::from(*first), usize::from(*last));
        }
        for (bin, count) in self.bin_indices.iter().zip(&self.counts) {
            bins.counts[usize::from(*bin) - bins.first_bin] = *count;
            bins.positive_count += u64::from(*count);
        }
        bins
    }
}

/// Returns the rank of a quantile among `count` values, where rank 1 is the smallest value. For example, the quantile
/// 0.95 of 100 values has rank 95. The factor `1.0 - 1e-12` keeps a rounding error from raising the rank by one.
pub(crate) fn rank(quantile: f64, count: u64) -> u64 {
    let rank = (quantile * count as f64 * (1.0 - 1e-12)).ceil() as u64;
    rank.clamp(1, count.max(1))
}

/// Returns the bin of a delay above zero.
const fn bin_of(us: u64) -> usize {
    // Keep the seven leading bits of the delay. If any bits are shifted out, `us >> shift` is between 64 and 127, and
    // so selects one of the 64 bins of an octave. `shift` selects the octave.
    let shift = us.ilog2().saturating_sub(6) as usize;
    let bin = shift * BINS_PER_OCTAVE + (us >> shift) as usize;
    if bin < LAST_BIN { bin } else { LAST_BIN }
}

/// Returns the midpoint of a bin, in microseconds.
const fn midpoint_us(bin: usize) -> u64 {
    // Undo `bin_of`: restore the shift and the leading bits, which give the bin's lower bound. The bin is
    // `1 << shift` wide, so add half of that.
    let shift = (bin / BINS_PER_OCTAVE).saturating_sub(1);
    let leading_bits = (bin - shift * BINS_PER_OCTAVE) as u64;
    (leading_bits << shift) + ((1 << shift) >> 1)
}

impl Bins {
    /// Counts a delay.
    pub(crate) fn record(&mut self, us: u64) {
        if us == 0 {
            self.zero_count += 1;
            return;
        }
        self.positive_count += 1;
        self.max_us = self.max_us.max(us);
        let bin = bin_of(us);
        self.grow_to_cover(bin, bin);
        self.counts[bin - self.first_bin] += 1;
    }

    /// Returns the number of recorded delays, including zeros.
    pub(crate) const fn count(&self) -> u64 {
        self.zero_count + self.positive_count
    }

    /// Returns the longest delay, or 0 if there is no positive delay.
    pub(crate) const fn max_us(&self) -> u64 {
        self.max_us
    }

    /// Sets the longest delay. Call this after [`subtract`](Self::subtract), which cannot compute the new maximum.
    pub(crate) const fn set_max(&mut self, max_us: u64) {
        self.max_us = max_us;
    }

    /// Adds the counts of another histogram.
    pub(crate) fn add(&mut self, other: &Self) {
        self.zero_count += other.zero_count;
        if other.positive_count == 0 {
            return;
        }
        self.positive_count += other.positive_count;
        self.max_us = self.max_us.max(other.max_us);
        self.grow_to_cover(other.first_bin, other.first_bin + other.counts.len() - 1);
        let offset = other.first_bin - self.first_bin;
        let pairs = self.counts[offset..].iter_mut().zip(&other.counts);
        pairs.for_each(|(count, other_count)| *count = count.saturating_add(*other_count));
    }

    /// Subtracts the counts of `other`, which must have been added before. The longest delay is not updated.
    pub(crate) fn subtract(&mut self, other: &Self) {
        self.zero_count -= other.zero_count;
        if other.positive_count == 0 {
            return;
        }
        self.positive_count -= other.positive_count;
        let offset = other.first_bin - self.first_bin;
        let pairs = self.counts[offset..].iter_mut().zip(&other.counts);
        pairs.for_each(|(count, other_count)| *count = count.saturating_sub(*other_count));
        if self.positive_count == 0 {
            self.counts.clear();
        }
    }

    /// Resets all counts, and keeps the memory.
    pub(crate) fn clear(&mut self) {
        let counts = std::mem::take(&mut self.counts);
        *self = Self { counts, ..Self::default() };
        self.counts.clear();
    }

    /// Returns the histogram in its compact, read-only form.
    pub(super) fn pack(&self) -> PackedBins {
        let nonempty = || self.counts.iter().zip(self.first_bin..).filter(|(count, _)| **count > 0);
        PackedBins {
            zero_count: self.zero_count,
            max_us: self.max_us,
            bin_indices: nonempty().map(|(_, bin)| bin as u16).collect(),
            counts: nonempty().map(|(count, _)| *count).collect(),
        }
    }

    /// Frees unused capacity.
    pub(crate) fn shrink_to_fit(&mut self) {
        self.counts.shrink_to_fit();
    }

    /// Returns a quantile in microseconds, or `None` if nothing was counted.
    pub(crate) fn quantile_us(&self, quantile: f64) -> Option<u64> {
        let count = self.count();
        (count > 0)
            .then(|| self.nth_longest_us(count - rank(quantile, count) + 1, std::iter::empty()))
    }

    /// Returns the `n`th longest delay, where `n = 1` is the longest. Returns 0 if there are fewer than `n` positive
    /// delays.
    ///
    /// `extra_delays` are counted along with the recorded delays. Each is a pair of a positive delay and its count, and
    /// they come longest first.
    pub(crate) fn nth_longest_us(
        &self,
        n: u64,
        extra_delays: impl Iterator<Item = (u64, u64)>,
    ) -> u64 {
        let mut remaining = n;
        let mut extra_delays = extra_delays.peekable();
        let nonempty_bins = self.counts.iter().enumerate().rev().filter(|(_, count)| **count > 0);
        for (index, count) in nonempty_bins {
            let us = self.representative_us(self.first_bin + index);
            while let Some((extra_us, extra_count)) =
                extra_delays.next_if(|(extra_us, _)| *extra_us >= us)
            {
                if remaining <= extra_count {
                    return extra_us;
                }
                remaining -= extra_count;
            }
            if remaining <= u64::from(*count) {
                return us;
            }
            remaining -= u64::from(*count);
        }
        for (extra_us, extra_count) in extra_delays {
            if remaining <= extra_count {
                return extra_us;
            }
            remaining -= extra_count;
        }
        0
    }

    /// Returns the delay that represents a bin.
    fn representative_us(&self, bin: usize) -> u64 {
        if bin == LAST_BIN { self.max_us } else { midpoint_us(bin).min(self.max_us) }
    }

    /// Extends `counts` by whole octaves to cover the bins `from` to `to`, inclusive.
    fn grow_to_cover(&mut self, from: usize, to: usize) {
        let from = from - from % BINS_PER_OCTAVE;
        if self.counts.is_empty() {
            self.first_bin = from;
        }
        if from < self.first_bin {
            let extra_bins = self.first_bin - from;
            self.counts.splice(0..0, std::iter::repeat_n(0, extra_bins));
            self.first_bin = from;
        }
        let length = to + 1 - self.first_bin;
        if length > self.counts.len() {
            self.counts.resize(length.next_multiple_of(BINS_PER_OCTAVE), 0);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_rank_is_the_lowest_that_reaches_its_quantile() {
        // 0.07 * 100 is above 7.
        let ranks = [(0.07, 100, 7), (0.5, 1, 1), (0.5, 2, 1), (0.95, 20, 19), (0.95, 21, 20)];
        for (quantile, count, expected) in ranks {
            assert_eq!(rank(quantile, count), expected);
        }
    }

    #[test]
    fn bins_are_contiguous() {
        for power in 7..37 {
            let us = 1_u64 << power;
            assert_eq!(bin_of(us), bin_of(us - 1) + 1);
            assert!(midpoint_us(bin_of(us - 1)) < us && us <= midpoint_us(bin_of(us)));
        }
        assert_eq!(
            (bin_of((1 << 37) - 1), bin_of(1 << 37), bin_of(u64::MAX)),
            (LAST_BIN, LAST_BIN, LAST_BIN)
        );
        assert!((1..128).all(|us| midpoint_us(bin_of(us)) == us));
    }

    proptest! {
        #[test]
        fn added_counts_can_be_subtracted(
            parts in prop::collection::vec(prop::collection::vec((0..38_u32, any::<u64>()), 0..20), 1..5),
            quantile in 0.0..1.0,
        ) {
            let bins = |delays: &Vec<(u32, u64)>| {
                let mut bins = Bins::default();
                let delays = delays.iter().map(|(bits, random)| random % (1 << bits));
                delays.for_each(|us| bins.record(us));
                bins
            };
            let parts: Vec<Bins> = parts.iter().map(bins).collect();
            let mut sum = Bins::default();
            parts.iter().for_each(|part| sum.add(part));
            prop_assert_eq!(sum.count(), parts.iter().map(Bins::count).sum::<u64>());
            parts[1..].iter().for_each(|part| sum.subtract(part));
            sum.set_max(parts[0].max_us());
            prop_assert_eq!(sum.quantile_us(quantile), parts[0].quantile_us(quantile));
            let unpacked = sum.pack().unpack();
            prop_assert_eq!(unpacked.count(), sum.count());
            prop_assert_eq!(unpacked.quantile_us(quantile), sum.quantile_us(quantile));
            sum.clear();
            prop_assert_eq!(sum.quantile_us(quantile), None);
        }
    }
}
