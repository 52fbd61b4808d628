//! Deconvolution: estimates the delays of two legs when only their sum, the round trip, was measured.
//!
//! The model draws each leg independently. If every round trip were simply halved, the sum of two legs would have the
//! wrong tail: a third too short if round trips are exponential. Instead, this module finds parts whose independent sum
//! has the measured distribution. It uses expectation maximisation (Dempster, Laird and Rubin 1977) over logarithmic
//! bins.

use libm::{exp, log, log1p};

use super::distribution::{Bucket, Distribution};

/// With 300 bins for times from 0.1 ms to 10 s, each bin is 4% wide.
const BIN_COUNT: usize = 300;
/// After ten iterations, the quantiles of test sums with known parts are already within 3%.
const ITERATIONS: u32 = 30;
/// The maximum ratio of the last bin to the first. Shorter times fall into the first bin.
const MAX_RATIO: f64 = 1e6;

/// Logarithmically spaced bins of times.
struct LogBins {
    min_ms: f64,
    /// The logarithm of the ratio of a bin's bounds.
    log_width: f64,
    /// For two times that are `i` bins apart, entry `i` is the number of bins from the longer time to their sum.
    sum_offsets: Vec<usize>,
}

impl LogBins {
    /// Creates bins for the parts of these ascending times. Returns `None` unless the last time is above zero.
    fn new(times_ms: &[f64]) -> Option<Self> {
        let shortest_ms = *times_ms.first()?;
        let longest_ms = *times_ms.last()?;
        // The margin keeps the longest time inside the last bin.
        let end_ms = longest_ms * 1.000_1;
        let min_ms = (shortest_ms / 4.0).max(end_ms / MAX_RATIO);
        let log_width = log(end_ms / min_ms) / BIN_COUNT as f64;
        let sum_offset =
            |distance: usize| (0.5 + log1p(exp(-log_width * distance as f64)) / log_width) as usize;
        (longest_ms > 0.0).then(|| Self {
            min_ms,
            log_width,
            sum_offsets: (0..BIN_COUNT).map(sum_offset).collect(),
        })
    }

    /// Returns the share of the times that falls into each bin.
    fn shares(&self, times_ms: impl ExactSizeIterator<Item = f64>) -> Vec<f64> {
        let mut shares = vec![0.0; BIN_COUNT];
        let share_per_time = 1.0 / times_ms.len().max(1) as f64;
        for ms in times_ms {
            let position = log(ms.max(self.min_ms) / self.min_ms) / self.log_width;
            shares[(position as usize).min(BIN_COUNT - 1)] += share_per_time;
        }
        shares
    }

    /// Returns the bin of the sum of two bins' times. The result is one past the last bin if the sum is too large.
    fn bin_of_sum(&self, one: usize, other: usize) -> usize {
        (one.max(other) + self.sum_offsets[one.abs_diff(other)]).min(BIN_COUNT)
    }

    /// Refines `guess` into the distribution of a part whose sum with `other` has the distribution `total`. If `other`
    /// is `None`, both parts have the same distribution.
    fn estimate_part(&self, total: &[f64], guess: Vec<f64>, other: Option<&[f64]>) -> Vec<f64> {
        // Updates are multiplicative, so a bin that starts at zero would stay at zero.
        let mut part: Vec<f64> = guess.into_iter().map(|share| share + 1e-6).collect();
        for _ in 0..ITERATIONS {
            let other_part = other.unwrap_or(&part);
            let mut sums = [0.0; BIN_COUNT + 1];
            for (bin, share) in part.iter().enumerate() {
                for (other_bin, other_share) in other_part.iter().enumerate() {
                    sums[self.bin_of_sum(bin, other_bin)] += share * other_share;
                }
            }
            let mut ratios = [0.0; BIN_COUNT + 1];
            for (ratio, (total, sum)) in ratios.iter_mut().zip(total.iter().zip(&sums)) {
                *ratio = if *sum > 0.0 { total / sum } else { 0.0 };
            }
            let updated = part.iter().enumerate().map(|(bin, share)| {
                let rest = other_part.iter().enumerate();
                share
                    * rest
                        .map(|(other_bin, other_share)| {
                            other_share * ratios[self.bin_of_sum(bin, other_bin)]
                        })
                        .sum::<f64>()
            });
            let updated: Vec<f64> = updated.collect();
            let sum: f64 = updated.iter().sum();
            part = updated.into_iter().map(|share| share / sum).collect();
        }
        part
    }

    /// Converts the shares of the bins into equally likely samples in milliseconds, in ascending order.
    fn samples(&self, shares: Vec<f64>) -> Vec<f64> {
        let end_ms = |bin: usize| self.min_ms * exp(self.log_width * bin as f64);
        let buckets = shares.into_iter().enumerate().map(|(bin, weight)| Bucket {
            from_ms: end_ms(bin),
            to_ms: end_ms(bin + 1),
            weight,
        });
        Distribution::new(buckets.collect(), false)
            .map_or_else(Vec::new, |distribution| distribution.samples())
    }
}

/// Splits ascending total times into two identically distributed parts, and returns samples of one part.
pub(super) fn equal_part(total_ms: &[f64]) -> Vec<f64> {
    let Some(bins) = LogBins::new(total_ms) else { return total_ms.to_vec() };
    let total = bins.shares(total_ms.iter().copied());
    let guess = bins.shares(total_ms.iter().map(|ms| ms / 2.0));
    bins.samples(bins.estimate_part(&total, guess, None))
}

/// Given ascending total times and samples of one part, returns samples of the other part.
pub(super) fn remaining_part(total_ms: &[f64], part_ms: &[f64]) -> Vec<f64> {
    let Some(bins) = LogBins::new(total_ms) else { return total_ms.to_vec() };
    let total = bins.shares(total_ms.iter().copied());
    let mean_ms = mean(part_ms);
    let guess = bins.shares(total_ms.iter().map(|ms| ms - mean_ms));
    let part = bins.shares(part_ms.iter().copied());
    bins.samples(bins.estimate_part(&total, guess, Some(&part)))
}

/// Returns the mean of some times.
pub(super) fn mean(times: &[f64]) -> f64 {
    times.iter().sum::<f64>() / times.len().max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns equally likely times of a distribution, by its quantile function.
    fn times(quantile: impl Fn(f64) -> f64) -> Vec<f64> {
        (0..10_000_u32).map(|at| quantile((f64::from(at) + 0.5) / 1e4)).collect()
    }

    /// Returns the sums of two independent parts, ascending.
    fn sums(one: &[f64], other: &[f64]) -> Vec<f64> {
        let pairs = (0..200_000_usize).map(|at| (at * 7_919, at * 104_729 + at / 10_000 * 31));
        let mut sums: Vec<f64> =
            pairs.map(|(at, to)| one[at % one.len()] + other[to % other.len()]).collect();
        sums.sort_by(f64::total_cmp);
        sums
    }

    fn assert_equal(one: &[f64], other: &[f64], error: f64) {
        for quantile in [0.1, 0.5, 0.9, 0.99, 0.999] {
            let of = |times: &[f64]| times[(times.len() as f64 * quantile) as usize];
            let ratio = of(one) / of(other);
            assert!((ratio - 1.0).abs() < error, "at {quantile}: {} and {}", of(one), of(other));
        }
    }

    #[test]
    fn two_halves_add_up_to_the_whole() {
        let exponential = times(|quantile| -5.0 * log1p(-quantile));
        let half_ms = equal_part(&exponential);
        assert_equal(&sums(&half_ms, &half_ms), &exponential, 0.05);
        assert!((mean(&half_ms) - 2.5).abs() < 0.05);
        let constant = equal_part(&[4.0; 100]);
        assert_equal(&constant, &[2.0; 100], 0.02);
        assert_eq!(equal_part(&[0.0; 3]), [0.0; 3]);
    }

    #[test]
    fn a_part_is_found_again_from_the_sum_and_the_other_part() {
        let part = times(|quantile| 0.2 - log1p(-quantile));
        let slow = times(|quantile| 1.0 / libm::pow(1.0 - quantile, 0.5));
        let sum = sums(&part, &slow);
        let found = remaining_part(&sum, &part);
        assert_equal(&sums(&found, &part), &sum, 0.05);
        assert!((mean(&found) / mean(&slow) - 1.0).abs() < 0.03);
    }
}
