//! Distributions of measured times, with the resolution of the buckets that the times were counted in.

use libm::pow;
use serde::{Deserialize, Serialize};

use super::level::QuorumWait;

/// The number of equally likely samples that represent a distribution. Ten of them lie above the 99.9th percentile.
const SAMPLE_COUNT: u32 = 10_000;
/// If a bucket's upper bound is more than this many times its lower bound, its times are interpolated logarithmically.
/// A table of percentiles has such a bucket between p99 and the maximum. Linear interpolation would put half a percent
/// of all times near the worst time ever seen.
const WIDE_BUCKET_RATIO: f64 = 4.0;
/// The tolerance for rounding errors in a sum of shares.
const EPSILON: f64 = 1e-9;

/// The value that represents an unbounded time, in milliseconds: 116 days.
pub(super) const UNMEASURED_MS: f64 = 1e10;

/// A range of times, and how many were measured in it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Bucket {
    /// The shortest time, in milliseconds.
    pub from_ms: f64,
    /// The longest time, in milliseconds; infinite if the source has no bound for it.
    pub to_ms: f64,
    /// The number of times, or their share relative to the other buckets.
    pub weight: f64,
}

impl Bucket {
    /// Returns the time below which `share` of the bucket's times lie. An unbounded bucket gives its lower bound.
    fn interpolate(&self, share: f64) -> f64 {
        let Self { from_ms, to_ms, .. } = *self;
        if to_ms.is_infinite() {
            from_ms
        } else if from_ms > 0.0 && to_ms > from_ms * WIDE_BUCKET_RATIO {
            from_ms * pow(to_ms / from_ms, share)
        } else {
            from_ms + share * (to_ms - from_ms)
        }
    }
}

/// A distribution of times.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Distribution {
    /// The buckets, ascending. None is empty.
    buckets: Vec<Bucket>,
    /// The sum of their weights.
    total_weight: f64,
    /// The highest quantile that the source determines.
    max_known_quantile: f64,
    /// Whether the weights are counts of operations, as opposed to shares or rates.
    has_counts: bool,
}

impl Distribution {
    /// Creates a distribution from buckets in any order. Returns `None` if all buckets are empty.
    ///
    /// Overlapping buckets, which come from histograms with different bounds, are merged. `has_counts` is false if the
    /// weights are rates. Their total is then not a sample size, and does not limit the highest known quantile.
    pub(super) fn new(mut buckets: Vec<Bucket>, has_counts: bool) -> Option<Self> {
        buckets.retain(|bucket| bucket.weight > 0.0);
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
        let sample_limit = if has_counts { 1.0 - 1.0 / total_weight } else { 1.0 };
        let max_known_quantile = bounded_share.min(sample_limit).max(0.0);
        (total_weight > 0.0).then_some(Self {
            buckets: merged,
            total_weight,
            max_known_quantile,
            has_counts,
        })
    }

    /// Creates a distribution from a table of percentiles, given as ascending pairs of a share from 0 to 1 and a time.
    /// Each time is the upper bound of a bucket in the source's histogram, and `bucket_ratio` is the ratio of such a bucket's
    /// bounds.
    pub(super) fn from_percentiles(
        min_ms: f64,
        percentiles: &[(f64, f64)],
        max_ms: f64,
        bucket_ratio: f64,
    ) -> Option<Self> {
        let mut from_ms = min_ms;
        let mut previous_share = 0.0;
        let mut buckets = Vec::new();
        for &(share, to_ms) in percentiles.iter().chain([&(1.0, max_ms)]) {
            // The source's bucket holds times on both sides of the percentile, so the next bucket overlaps this bucket.
            buckets.push(Bucket {
                from_ms: from_ms.min(to_ms),
                to_ms,
                weight: share - previous_share,
            });
            (from_ms, previous_share) = (to_ms / bucket_ratio, share);
        }
        let max_known_quantile = percentiles.last()?.0;
        Some(Self { buckets, total_weight: 1.0, max_known_quantile, has_counts: false })
    }

    /// Returns the buckets in ascending order. Buckets made from a table of percentiles overlap, because the source's
    /// own buckets hold times on both sides of a percentile.
    pub fn buckets(&self) -> &[Bucket] {
        &self.buckets
    }

    /// Returns the highest quantile, from 0 to 1, that the source determines: 0.99 for a table that ends at p99, and
    /// 0.998 for 500 measured times.
    pub const fn max_known_quantile(&self) -> f64 {
        self.max_known_quantile
    }

    /// The number of measured times, or `None` if the source has shares only.
    pub fn count(&self) -> Option<f64> {
        self.has_counts.then_some(self.total_weight)
    }

    /// Returns the bounds, in milliseconds, between which a quantile from 0 to 1 lies, or `None` if the source does
    /// not know it.
    pub fn quantile(&self, quantile: f64) -> Option<(f64, f64)> {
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
            // At a percentile of a table, the next bucket begins where the source's bucket does.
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

    /// Returns a lower and an upper bound for each sample of [`Self::samples`]: the bounds of the sample's bucket. Above
    /// the highest known quantile, the upper bound is [`UNMEASURED_MS`].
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

    /// Returns equally likely samples in ascending order. `time_ms` computes a sample from its bucket, its position in
    /// that bucket from 0 to 1, and its quantile.
    fn sample_with(&self, time_ms: impl Fn(&Bucket, f64, f64) -> f64) -> Vec<f64> {
        let mut buckets = self.buckets.iter();
        let mut bucket = buckets.next();
        let mut weight_below = 0.0;
        let sample_ms = |index: u32| {
            let quantile = (f64::from(index) + 0.5) / f64::from(SAMPLE_COUNT);
            let rank = quantile * self.total_weight;
            while let Some(passed) = bucket.filter(|bucket| weight_below + bucket.weight < rank) {
                let Some(next) = buckets.next() else { break };
                weight_below += passed.weight;
                bucket = Some(next);
            }
            bucket.map_or(0.0, |bucket| {
                time_ms(bucket, ((rank - weight_below) / bucket.weight).clamp(0.0, 1.0), quantile)
            })
        };
        let mut samples: Vec<f64> = (0..SAMPLE_COUNT).map(sample_ms).collect();
        // The buckets of a table of percentiles overlap.
        samples.sort_by(f64::total_cmp);
        samples
    }

    /// Returns the share of times above the highest known quantile, and their upper bound in milliseconds. Returns
    /// `None` if every time was counted in a bounded bucket.
    pub(super) fn unmeasured_tail(&self) -> Option<(f64, f64)> {
        let longest_ms = self.buckets.last()?.to_ms;
        let is_open =
            self.max_known_quantile < 1.0 && (!self.has_counts || longest_ms.is_infinite());
        is_open.then_some((1.0 - self.max_known_quantile, longest_ms.min(UNMEASURED_MS)))
    }

    /// Combines several distributions. Returns `None` if any distribution has only shares, because its weight in the
    /// sum is then unknown.
    pub(super) fn sum<'a>(distributions: impl Iterator<Item = &'a Self>) -> Option<Self> {
        let buckets: Vec<&[Bucket]> = distributions
            .map(|distribution| distribution.has_counts.then_some(&distribution.buckets[..]))
            .collect::<Option<_>>()?;
        Self::new(buckets.concat(), true)
    }

    /// Returns the distribution with `ms` added to each time. `ms` may be negative, and times stop at zero.
    pub(super) fn shifted(&self, ms: f64) -> Self {
        let shift = |bucket: &Bucket| Bucket {
            from_ms: (bucket.from_ms + ms).max(0.0),
            to_ms: (bucket.to_ms + ms).max(0.0),
            ..*bucket
        };
        Self { buckets: self.buckets.iter().map(shift).collect(), ..*self }
    }

    /// Derives the distribution of a single replica's times from the times of operations that waited for a quorum.
    pub(super) fn for_one_replica(&self, quorum: QuorumWait) -> Self {
        if quorum.asked == 1 {
            return self.clone();
        }
        // The slowest replica's time is known only if the operations waited for all replicas.
        let longest_ms = self.buckets.last().filter(|_| quorum.needed == quorum.asked);
        let longest_ms = longest_ms.map_or(f64::INFINITY, |bucket| bucket.to_ms);
        let mut buckets = Vec::new();
        let mut cumulative = 0.0;
        let mut covered_share = 0.0;
        let mut from_ms = 0.0;
        for bucket in &self.buckets {
            cumulative += bucket.weight / self.total_weight;
            from_ms = bucket.from_ms;
            let share = quorum.replica_quantile(cumulative.min(self.max_known_quantile));
            if share > covered_share + EPSILON {
                buckets.push(Bucket { weight: share - covered_share, ..*bucket });
                covered_share = share;
            }
            if cumulative > self.max_known_quantile + EPSILON {
                break;
            }
        }
        buckets.push(Bucket { from_ms, to_ms: longest_ms, weight: 1.0 - covered_share });
        Self { buckets, total_weight: 1.0, max_known_quantile: covered_share, has_counts: false }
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
        assert_eq!(distribution.quantile(0.5), Some((0.0, 1.0)));
        assert_eq!(distribution.quantile(0.501), Some((1.0, 5.0)));
        assert_eq!(distribution.quantile(0.98), Some((1.0, 5.0)));
        assert_eq!(distribution.quantile(0.99), None);
        assert!((distribution.max_known_quantile() - 0.98).abs() < 1e-12);
        assert_eq!(distribution.count(), Some(1_000.0));
        let table = distribution.samples();
        assert!(table.is_sorted() && table.len() == 10_000);
        assert!((table[9_999] - 5.0).abs() < 1e-12, "it is capped at the last bound");
    }

    #[test]
    fn few_times_know_no_rare_ones() {
        let of = |count: f64| Distribution::new(vec![bucket(1.0, 2.0, count)], true);
        assert_eq!(of(500.0).expect("it has times").quantile(0.999), None);
        assert_eq!(of(1_000.0).expect("it has times").quantile(0.999), Some((1.0, 2.0)));
        assert_eq!(of(0.0), None);
    }

    #[test]
    fn a_percentile_is_as_wide_as_the_buckets_of_its_source() {
        let percentiles = [(0.5, 12.0), (0.95, 24.0), (0.99, 24.0)];
        let distribution = Distribution::from_percentiles(1.0, &percentiles, 600.0, 1.2);
        let distribution = distribution.expect("it has percentiles");
        assert_eq!(distribution.quantile(0.5), Some((10.0, 12.0)));
        assert_eq!(distribution.quantile(0.95), Some((20.0, 24.0)));
        assert_eq!(distribution.quantile(0.99), Some((20.0, 24.0)));
        assert_eq!(distribution.quantile(0.999), None);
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
