//! Distributions of measured latencies. The source of a distribution is a histogram or a table of percentiles in a
//! latency file. Such a source does not give exact times, so a distribution is a list of buckets, each a range of
//! times.

use libm::pow;
use serde::{Deserialize, Serialize};

use super::level::QuorumWait;

/// The number of equally likely samples that represent a distribution. With 10,000 samples, ten lie above the 99.9th
/// percentile.
const SAMPLE_COUNT: u32 = 10_000;
/// A bucket is wide if its upper bound is more than this many times its lower bound. Times in a wide bucket are
/// interpolated logarithmically instead of linearly. For example, a table of percentiles often has a wide bucket from
/// p99 to the maximum. Linear interpolation would spread the times evenly up to the maximum, which would make the tail
/// far too slow.
const WIDE_BUCKET_RATIO: f64 = 4.0;
/// The tolerance for rounding errors in a sum of shares.
const EPSILON: f64 = 1e-9;

/// A huge but finite time that is used where a time has no known upper bound. It is about 116 days.
pub(super) const UNMEASURED_MS: f64 = 1e10;

/// A range of times, and how many of the measured times fall in that range.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Bucket {
    /// The lower bound, in milliseconds.
    pub from_ms: f64,
    /// The upper bound, in milliseconds. It is infinite if the source gives no upper bound.
    pub to_ms: f64,
    /// The number of times in the bucket. If the source has no counts, this is a share or a rate, which is meaningful
    /// only in relation to the weights of the other buckets.
    pub weight: f64,
}

impl Bucket {
    /// Returns the time below which this `fraction` of the bucket's times lie. An unbounded bucket gives its lower
    /// bound.
    fn interpolate(&self, fraction: f64) -> f64 {
        let Self { from_ms, to_ms, .. } = *self;
        if to_ms.is_infinite() {
            from_ms
        } else if from_ms > 0.0 && to_ms > from_ms * WIDE_BUCKET_RATIO {
            from_ms * pow(to_ms / from_ms, fraction)
        } else {
            from_ms + fraction * (to_ms - from_ms)
        }
    }
}

/// A distribution of times.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Distribution {
    /// The buckets, in ascending order. Empty buckets are left out.
    buckets: Vec<Bucket>,
    /// The sum of the buckets' weights.
    total_weight: f64,
    /// The highest quantile for which the source has enough data, such as 0.99 for a table that ends at p99.
    max_known_quantile: f64,
    /// Whether the weights are counts of operations, as opposed to shares or rates.
    has_counts: bool,
}

impl Distribution {
    /// Creates a distribution from buckets in any order. Returns `None` if all buckets are empty.
    /// Buckets can overlap if they come from histograms with different bounds. Overlapping buckets are merged.
    ///
    /// `has_counts` says whether the weights are counts of operations. A small count limits the highest known quantile:
    /// 500 measured times say nothing about quantiles above 0.998. Weights that are rates give no sample size, so they
    /// set no such limit.
    pub(super) fn new(mut buckets: Vec<Bucket>, has_counts: bool) -> Option<Self> {
        buckets.retain(|bucket| bucket.weight > 0.0);
        // Sort by lower bound, and put the wider bucket first if the lower bounds are equal.
        let sort_key = |bucket: &Bucket| (bucket.from_ms, -bucket.to_ms);
        ringside_sorted::sort_by(&mut buckets, |one, other| {
            let one = sort_key(one);
            let other = sort_key(other);
            one.0.total_cmp(&other.0).then(one.1.total_cmp(&other.1))
        });
        let mut merged: Vec<Bucket> = Vec::with_capacity(buckets.len());
        for bucket in buckets {
            match merged.last_mut() {
                Some(last) if bucket.from_ms < last.to_ms * (1.0 - EPSILON) => {
                    last.to_ms = last.to_ms.max(bucket.to_ms);
                    last.weight += bucket.weight;
                }
                _ => merged.push(bucket),
            }
        }
        let total_weight: f64 = merged.iter().map(|bucket| bucket.weight).sum();
        let unbounded = merged.last().filter(|last| last.to_ms.is_infinite());
        let bounded_share = 1.0 - unbounded.map_or(0.0, |last| last.weight / total_weight);
        let max_quantile_for_count = if has_counts { 1.0 - 1.0 / total_weight } else { 1.0 };
        let max_known_quantile = bounded_share.min(max_quantile_for_count).max(0.0);
        (total_weight > 0.0).then_some(Self {
            buckets: merged,
            total_weight,
            max_known_quantile,
            has_counts,
        })
    }

    /// Creates a distribution from a table of percentiles. `percentiles` has pairs of a quantile from 0 to 1 and a
    /// time, in ascending order, such as `(0.99, 12.0)` for a p99 of 12 ms. Returns `None` if there are no pairs.
    ///
    /// The tool that printed the table keeps a histogram, and has rounded each time up to the end of a bucket of that
    /// histogram. `bucket_ratio` is the upper bound of such a bucket divided by its lower bound. With a ratio of 1.2,
    /// a p99 of 12 ms means that the true p99 is between 10 and 12 ms.
    pub(super) fn from_percentiles(
        min_ms: f64,
        percentiles: &[(f64, f64)],
        max_ms: f64,
        bucket_ratio: f64,
    ) -> Option<Self> {
        let mut from_ms = min_ms;
        let mut previous_quantile = 0.0;
        let mut buckets = Vec::new();
        for &(quantile, to_ms) in percentiles.iter().chain([&(1.0, max_ms)]) {
            // The true percentile may be as low as `to_ms / bucket_ratio`, so the next bucket starts there. The next
            // bucket therefore overlaps the bucket that is added here.
            buckets.push(Bucket {
                from_ms: from_ms.min(to_ms),
                to_ms,
                weight: quantile - previous_quantile,
            });
            (from_ms, previous_quantile) = (to_ms / bucket_ratio, quantile);
        }
        let max_known_quantile = percentiles.last()?.0;
        Some(Self { buckets, total_weight: 1.0, max_known_quantile, has_counts: false })
    }

    /// Returns the buckets in ascending order. If the distribution comes from a table of percentiles, neighbouring
    /// buckets may overlap, because the table gives each percentile only approximately.
    pub fn buckets(&self) -> &[Bucket] {
        &self.buckets
    }

    /// Returns the highest quantile, from 0 to 1, for which the source has enough data. This is 0.99 for a table that
    /// ends at p99, and 0.998 for a histogram of 500 measured times.
    pub const fn max_known_quantile(&self) -> f64 {
        self.max_known_quantile
    }

    /// Returns the number of measured times, or `None` if the source gives only shares or rates.
    pub fn count(&self) -> Option<f64> {
        self.has_counts.then_some(self.total_weight)
    }

    /// Returns a lower and an upper bound, in milliseconds, for the time at `quantile`, which is from 0 to 1. Returns
    /// `None` above the highest known quantile, or if the time has no upper bound.
    pub fn quantile_bounds_ms(&self, quantile: f64) -> Option<(f64, f64)> {
        if !(0.0..=self.max_known_quantile + EPSILON).contains(&quantile) {
            return None;
        }
        let slack = EPSILON * self.total_weight;
        let rank = quantile * self.total_weight - slack;
        let mut cumulative = 0.0;
        let mut buckets = self.buckets.iter().peekable();
        while let Some(bucket) = buckets.next() {
            cumulative += bucket.weight;
            if cumulative < rank {
                continue;
            }
            // If `quantile` is exactly one of the percentiles in a table, its time lies where this bucket and the next
            // bucket overlap (see `from_percentiles`). The start of the next bucket is then a tighter lower bound.
            let is_at_bucket_end = cumulative - rank < 2.0 * slack;
            let next = buckets.peek().filter(|next| {
                is_at_bucket_end && (next.from_ms < bucket.to_ms || !self.has_counts)
            });
            let from_ms = next
                .map_or(bucket.from_ms, |next| next.from_ms.clamp(bucket.from_ms, bucket.to_ms));
            return bucket.to_ms.is_finite().then_some((from_ms, bucket.to_ms));
        }
        None
    }

    /// Returns the upper bound of the median's bucket in milliseconds, or its lower bound if the bucket is unbounded.
    pub(super) fn median_ms(&self) -> f64 {
        let mut cumulative = 0.0;
        let median = self.buckets.iter().find(|bucket| {
            cumulative += bucket.weight;
            cumulative >= self.total_weight * (0.5 - EPSILON)
        });
        median.map_or(0.0, |bucket| bucket.interpolate(1.0))
    }

    /// Returns equally likely samples in milliseconds, in ascending order. Samples are interpolated within their
    /// buckets. Samples in an unbounded bucket take its lower bound.
    pub(super) fn samples(&self) -> Vec<f64> {
        self.sample_with(|bucket, fraction, _| bucket.interpolate(fraction))
    }

    /// Returns two lists: a lower bound for each sample of [`Self::samples`], and an upper bound for each sample. These
    /// are the bounds of the sample's bucket. Above the highest known quantile, the upper bound is [`UNMEASURED_MS`].
    pub(super) fn sample_bounds(&self) -> [Vec<f64>; 2] {
        let upper_bound = |bucket: &Bucket, _, quantile: f64| {
            if quantile > self.max_known_quantile {
                UNMEASURED_MS
            } else {
                bucket.to_ms.min(UNMEASURED_MS)
            }
        };
        [self.sample_with(|bucket, _, _| bucket.from_ms), self.sample_with(upper_bound)]
    }

    /// Returns [`SAMPLE_COUNT`] samples at evenly spaced quantiles, in ascending order. The callback `compute_ms`
    /// computes each sample from three arguments: the sample's bucket, its position in that bucket from 0 to 1, and
    /// its quantile.
    fn sample_with(&self, compute_ms: impl Fn(&Bucket, f64, f64) -> f64) -> Vec<f64> {
        let mut buckets = self.buckets.iter();
        let mut bucket = buckets.next();
        let mut weight_below = 0.0;
        let sample_ms = |index: u32| {
            let quantile = (f64::from(index) + 0.5) / f64::from(SAMPLE_COUNT);
            let rank = quantile * self.total_weight;
            while let Some(passed_bucket) =
                bucket.filter(|bucket| weight_below + bucket.weight < rank)
            {
                let Some(next) = buckets.next() else { break };
                weight_below += passed_bucket.weight;
                bucket = Some(next);
            }
            bucket.map_or(0.0, |bucket| {
                compute_ms(
                    bucket,
                    ((rank - weight_below) / bucket.weight).clamp(0.0, 1.0),
                    quantile,
                )
            })
        };
        let mut samples: Vec<f64> = (0..SAMPLE_COUNT).map(sample_ms).collect();
        // Buckets from a table of percentiles overlap, so the samples may be out of order until they are sorted.
        samples.sort_by(f64::total_cmp);
        samples
    }

    /// Describes the slowest times, which lie above the highest known quantile. Returns their share of all times, and
    /// an upper bound for them in milliseconds. Returns `None` if there is no such tail, for example because the source
    /// counted every time in a bucket with an upper bound.
    pub(super) fn unmeasured_tail(&self) -> Option<(f64, f64)> {
        let longest_ms = self.buckets.last()?.to_ms;
        let has_unmeasured_tail =
            self.max_known_quantile < 1.0 && (!self.has_counts || longest_ms.is_infinite());
        has_unmeasured_tail
            .then_some((1.0 - self.max_known_quantile, longest_ms.min(UNMEASURED_MS)))
    }

    /// Combines several distributions by adding their counts. Returns `None` if any distribution has no counts, because
    /// it is then unknown how much that distribution should weigh against the others.
    pub(super) fn sum<'a>(distributions: impl Iterator<Item = &'a Self>) -> Option<Self> {
        let buckets: Vec<&[Bucket]> = distributions
            .map(|distribution| distribution.has_counts.then_some(&distribution.buckets[..]))
            .collect::<Option<_>>()?;
        Self::new(buckets.concat(), true)
    }

    /// Returns the distribution with `ms` added to each time. `ms` may be negative. A time that would become negative
    /// becomes zero.
    pub(super) fn shifted(&self, ms: f64) -> Self {
        let shift = |bucket: &Bucket| Bucket {
            from_ms: (bucket.from_ms + ms).max(0.0),
            to_ms: (bucket.to_ms + ms).max(0.0),
            ..*bucket
        };
        Self { buckets: self.buckets.iter().map(shift).collect(), ..*self }
    }

    /// Derives the distribution of a single replica's response times. `self` has the times of whole operations, each of
    /// which asked `quorum.asked` replicas and waited for `quorum.needed` answers.
    ///
    /// The buckets keep their bounds, but get new weights. For example, if operations wait for 2 of 3 replicas, the
    /// time at the operations' p99 is only the p94 of a single replica.
    pub(super) fn for_one_replica(&self, quorum: QuorumWait) -> Self {
        if quorum.asked == 1 {
            return self.clone();
        }
        // If the operations waited for all replicas, no replica was slower than the slowest operation. Otherwise a
        // replica may have been arbitrarily slow without being noticed, so the last bucket has no upper bound.
        let slowest_bucket = self.buckets.last().filter(|_| quorum.needed == quorum.asked);
        let longest_ms = slowest_bucket.map_or(f64::INFINITY, |bucket| bucket.to_ms);
        let mut buckets = Vec::new();
        let mut operation_share = 0.0;
        let mut previous_replica_share = 0.0;
        let mut from_ms = 0.0;
        for bucket in &self.buckets {
            operation_share += bucket.weight / self.total_weight;
            from_ms = bucket.from_ms;
            // Convert the share of operations that have finished by the end of this bucket into the share of single
            // replicas that have answered by then.
            let replica_share =
                quorum.replica_quantile(operation_share.min(self.max_known_quantile));
            if replica_share > previous_replica_share + EPSILON {
                buckets.push(Bucket { weight: replica_share - previous_replica_share, ..*bucket });
                previous_replica_share = replica_share;
            }
            if operation_share > self.max_known_quantile + EPSILON {
                break;
            }
        }
        // The remaining share is the tail, about which the operations' times say nothing more.
        buckets.push(Bucket { from_ms, to_ms: longest_ms, weight: 1.0 - previous_replica_share });
        Self {
            buckets,
            total_weight: 1.0,
            max_known_quantile: previous_replica_share,
            has_counts: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn bucket(from_ms: f64, to_ms: f64, weight: f64) -> Bucket {
        Bucket { from_ms, to_ms, weight }
    }

    #[test]
    fn a_quantile_is_as_wide_as_its_bucket_and_unknown_above_the_last_bound() {
        let buckets = vec![
            bucket(5.0, f64::INFINITY, 20.0),
            bucket(0.0, 1.0, 500.0),
            bucket(1.0, 5.0, 480.0),
        ];
        let distribution = Distribution::new(buckets, true).expect("it has times");
        assert_eq!(distribution.quantile_bounds_ms(0.5), Some((0.0, 1.0)));
        assert_eq!(distribution.quantile_bounds_ms(0.501), Some((1.0, 5.0)));
        assert_eq!(distribution.quantile_bounds_ms(0.98), Some((1.0, 5.0)));
        assert_eq!(distribution.quantile_bounds_ms(0.99), None);
        assert!((distribution.max_known_quantile() - 0.98).abs() < 1e-12);
        assert_eq!(distribution.count(), Some(1_000.0));
        let table = distribution.samples();
        assert!(table.is_sorted() && table.len() == 10_000);
        assert!((table[9_999] - 5.0).abs() < 1e-12, "it is capped at the last bound");
    }

    #[test]
    fn few_times_know_no_rare_ones() {
        let of = |count: f64| Distribution::new(vec![bucket(1.0, 2.0, count)], true);
        assert_eq!(of(500.0).expect("it has times").quantile_bounds_ms(0.999), None);
        assert_eq!(of(1_000.0).expect("it has times").quantile_bounds_ms(0.999), Some((1.0, 2.0)));
        assert_eq!(of(0.0), None);
    }

    #[test]
    fn a_percentile_is_as_wide_as_the_buckets_of_its_source() {
        let percentiles = [(0.5, 12.0), (0.95, 24.0), (0.99, 24.0)];
        let distribution = Distribution::from_percentiles(1.0, &percentiles, 600.0, 1.2);
        let distribution = distribution.expect("it has percentiles");
        assert_eq!(distribution.quantile_bounds_ms(0.5), Some((10.0, 12.0)));
        assert_eq!(distribution.quantile_bounds_ms(0.95), Some((20.0, 24.0)));
        assert_eq!(distribution.quantile_bounds_ms(0.99), Some((20.0, 24.0)));
        assert_eq!(distribution.quantile_bounds_ms(0.999), None);
        let table = distribution.samples();
        assert!(table.is_sorted());
        assert!(table[9_949] < 120.0, "half of the last percent is far below the maximum");
    }

    proptest! {
        #[test]
        fn distributions_of_other_bounds_add_up(
            one in prop::collection::vec(1_u32..100, 1..20),
            other in prop::collection::vec(1_u32..100, 1..20),
        ) {
            let of = |weights: &[u32], width: f64| {
                let buckets = weights.iter().zip(0_u32..).map(|(&weight, index)| {
                    let from_ms = f64::from(index) * width;
                    bucket(from_ms, from_ms + width, weight.into())
                });
                Distribution::new(buckets.collect(), true).expect("it has times")
            };
            let one = of(&one, 1.0);
            let other = of(&other, 4.0);
            let both = Distribution::sum([&one, &other].into_iter()).expect("both are counted");
            let sum = |distribution: &Distribution| distribution.count().expect("it is counted");
            prop_assert!((sum(&both) - sum(&one) - sum(&other)).abs() < 1e-6);
            prop_assert!(both.buckets().windows(2).all(|pair| pair[0].to_ms <= pair[1].from_ms));
        }
    }
}
