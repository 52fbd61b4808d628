//! A histogram of delays in buckets of equal relative width: quantiles in bounded memory.

/// The number of leading fraction bits of a float that select its bucket, for a single prediction: 2^11 buckets per
/// octave.
pub(super) const FINE: u32 = 11;
/// The number of such bits for a grid of predictions, which has many histograms: 2^7 buckets per octave.
pub(super) const COARSE: u32 = 7;

/// The number of fraction bits in an `f64`.
const FRACTION_BITS: u32 = 52;
/// The biased exponent of the lowest octave, which starts at 2^-14 ms (61 ns).
const LOWEST_EXPONENT: u64 = 1023 - 14;
/// The number of octaves, up to 2^36 ms (795 days).
const OCTAVES: u64 = 50;

/// A histogram of up to 2^32 - 1 delays in milliseconds.
///
/// A bucket's width is at most 1/2048 of its delays, except that the first bucket holds all delays below 61 ns. Delays
/// are assumed to be evenly spread within a bucket. Each order statistic is therefore accurate to 0.05%, and usually
/// much better; the sampling error of a million trials is larger. Zeros, the minimum and the maximum are exact. A
/// histogram always takes 400 KB, and two histograms can be added without loss.
///
/// With [`COARSE`] buckets, a histogram is accurate to 0.8% and takes 26 KB.
#[derive(Clone, Debug)]
pub(super) struct DelayHistogram<const BITS: u32 = FINE> {
    zeros: u32,
    counts: Vec<u32>,
    min_ms: f64,
    max_ms: f64,
}

/// The estimated delay at a given rank, with its lower and upper bounds, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
#[expect(clippy::struct_field_names, reason = "units come last in a name")]
pub(super) struct RankedDelay {
    pub(super) value_ms: f64,
    pub(super) low_ms: f64,
    pub(super) high_ms: f64,
}

/// Returns the bucket of a positive delay in a histogram of a single prediction.
#[inline]
pub(super) fn bucket(ms: f64) -> u32 {
    <DelayHistogram>::bucket(ms)
}

impl<const BITS: u32> DelayHistogram<BITS> {
    /// The number of low fraction bits that do not affect the bucket.
    const SHIFT: u32 = FRACTION_BITS - BITS;
    /// The offset to subtract from a float's leading bits, so that the lowest octave starts at bucket 1.
    const BASE: u64 = (LOWEST_EXPONENT << BITS) - 1;
    /// The last bucket, which counts all longer delays.
    const LAST_BUCKET: u64 = (OCTAVES << BITS) + 1;

    pub(super) fn new() -> Self {
        let counts = vec![0; Self::LAST_BUCKET as usize + 1];
        Self { zeros: 0, counts, min_ms: f64::INFINITY, max_ms: 0.0 }
    }

    /// Returns the bucket of a positive delay.
    #[inline]
    fn bucket(ms: f64) -> u32 {
        (ms.to_bits() >> Self::SHIFT).saturating_sub(Self::BASE).min(Self::LAST_BUCKET) as u32
    }

    /// Returns the lower edge of a bucket, in milliseconds.
    fn lower_edge_ms(bucket: u64) -> f64 {
        if bucket == 0 { 0.0 } else { f64::from_bits((bucket + Self::BASE) << Self::SHIFT) }
    }

    /// Records delays, which must not be negative.
    pub(super) fn record(&mut self, delays_ms: &[f64]) {
        let mut zeros = 0;
        let mut is_extreme = false;
        for &ms in delays_ms {
            zeros += u32::from(ms <= 0.0);
            is_extreme |= ms < self.min_ms;
            is_extreme |= ms > self.max_ms;
        }
        if is_extreme {
            self.min_ms = delays_ms.iter().copied().fold(self.min_ms, f64::min);
            self.max_ms = delays_ms.iter().copied().fold(self.max_ms, f64::max);
        }
        for &ms in delays_ms {
            self.counts[Self::bucket(ms) as usize] += 1;
        }
        // The loop counts zeros in the first bucket, to avoid an unpredictable branch. Move them to their own counter.
        self.counts[0] -= zeros;
        self.zeros += zeros;
    }

    /// Adds the counts of another histogram. The combined total must be less than 2^32.
    pub(super) fn add(&mut self, other: &Self) {
        self.zeros += other.zeros;
        self.min_ms = self.min_ms.min(other.min_ms);
        self.max_ms = self.max_ms.max(other.max_ms);
        self.counts
            .iter_mut()
            .zip(&other.counts)
            .for_each(|(count, other_count)| *count += other_count);
    }

    pub(super) const fn zeros(&self) -> u32 {
        self.zeros
    }

    /// For each of the ascending `buckets`, returns the number of delays in all earlier buckets, including zeros.
    pub(super) fn counts_before(&self, buckets: impl Iterator<Item = u32>) -> Vec<u32> {
        let mut sum = self.zeros;
        let mut next = 0;
        buckets
            .map(|bucket| {
                let bucket = bucket as usize;
                sum += self.counts.get(next..bucket).unwrap_or_default().iter().sum::<u32>();
                next = next.max(bucket);
                sum
            })
            .collect()
    }

    /// Sums `function` over all positive delays, approximating each delay by the middle of its bucket.
    pub(super) fn sum(&self, function: impl Fn(f64) -> f64) -> f64 {
        let nonempty = (0..).zip(&self.counts).filter(|(_, count)| **count > 0);
        let bucket_sum = |(bucket, &count): (u64, &u32)| {
            let ends_ms = [bucket, bucket + 1].map(Self::lower_edge_ms);
            f64::from(count) * function(f64::midpoint(ends_ms[0], ends_ms[1]))
        };
        nonempty.map(bucket_sum).sum()
    }

    /// Returns the delay at `rank`, where rank 1 is the shortest delay. A rank beyond the last gives the longest delay.
    pub(super) fn at_rank(&self, rank: u32) -> RankedDelay {
        if rank <= self.zeros {
            return RankedDelay { value_ms: 0.0, low_ms: 0.0, high_ms: 0.0 };
        }
        let mut remaining = rank - self.zeros;
        for (bucket, &count) in (0_u64..).zip(&self.counts) {
            if remaining > count {
                remaining -= count;
                continue;
            }
            let end_ms = if bucket == Self::LAST_BUCKET {
                self.max_ms
            } else {
                Self::lower_edge_ms(bucket + 1)
            };
            let low_ms = Self::lower_edge_ms(bucket).max(self.min_ms);
            let high_ms = end_ms.min(self.max_ms);
            let fraction = (f64::from(remaining) - 0.5) / f64::from(count);
            return RankedDelay {
                value_ms: low_ms + (high_ms - low_ms) * fraction,
                low_ms,
                high_ms,
            };
        }
        RankedDelay { value_ms: self.max_ms, low_ms: self.max_ms, high_ms: self.max_ms }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn check_edges<const BITS: u32>() {
        let last = DelayHistogram::<BITS>::LAST_BUCKET;
        for index in [1, 2, 3, 128, 2_048, 5_000, last - 1, last] {
            let edge_ms = DelayHistogram::<BITS>::lower_edge_ms(index);
            assert_eq!(u64::from(DelayHistogram::<BITS>::bucket(edge_ms)), index);
            assert_eq!(u64::from(DelayHistogram::<BITS>::bucket(edge_ms.next_down())), index - 1);
        }
        assert_eq!(u64::from(DelayHistogram::<BITS>::bucket(1e300)), last);
        assert_eq!(DelayHistogram::<BITS>::bucket(1e-300), 0);
    }

    #[test]
    fn buckets_begin_at_their_edges() {
        check_edges::<FINE>();
        check_edges::<COARSE>();
    }

    #[test]
    fn a_sum_takes_each_delay_from_the_middle_of_its_bucket() {
        let mut histogram = DelayHistogram::<COARSE>::new();
        histogram.record(&[0.0, 1.0, 1.0, 250.0]);
        assert!((histogram.sum(|_| 1.0) - 3.0).abs() < 1e-12, "zeros are left out");
        assert!((histogram.sum(|ms| ms) / 252.0 - 1.0).abs() < 0.005);
    }

    proptest! {
        #[test]
        fn ranks_agree_with_a_sorted_list(
            exponents in prop::collection::vec(-6.0..11.0, 1..60),
            zeros in 0..5_u32,
            rank in 1..70_u32,
        ) {
            let mut delays: Vec<f64> = exponents.iter().map(|exponent| libm::pow(10.0, *exponent)).collect();
            delays.extend((0..zeros).map(|_| 0.0));
            let mut whole = <DelayHistogram>::new();
            let mut half = <DelayHistogram>::new();
            for (index, &ms) in delays.iter().enumerate() {
                if index % 2 == 0 { whole.record(&[ms]) } else { half.record(&[ms]) }
            }
            whole.add(&half);
            delays.sort_by(f64::total_cmp);
            let exact_ms = delays[(rank as usize).min(delays.len()) - 1];
            let ranked = whole.at_rank(rank);
            prop_assert!(ranked.low_ms <= exact_ms && exact_ms <= ranked.high_ms, "{:?}", ranked);
            prop_assert!(ranked.low_ms <= ranked.value_ms && ranked.value_ms <= ranked.high_ms);
            let error_ms = (ranked.value_ms - exact_ms).abs();
            prop_assert!(error_ms <= 6.2e-5 || error_ms <= exact_ms / 2048.0 || exact_ms > 6e10);
        }
    }
}
