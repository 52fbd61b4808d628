//! Distributions of measured times, with the resolution of the buckets that the times were counted in.

use libm::pow;
use serde::{Deserialize, Serialize};

use super::level::Waiting;

/// The number of equally likely samples that represent a distribution. Ten of them lie above the 99.9th percentile.
const DRAWS: u32 = 10_000;
/// If a bucket's upper bound is more than this many times its lower bound, its times are interpolated logarithmically.
/// A table of percentiles has such a bucket between p99 and the maximum. Linear interpolation would put half a percent
/// of all times near the worst time ever seen.
const WIDE: f64 = 4.0;
/// The tolerance for rounding errors in a sum of shares.
const ERROR: f64 = 1e-9;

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
    fn at(&self, share: f64) -> f64 {
        let Self { from_ms, to_ms, .. } = *self;
        if to_ms.is_infinite() {
            from_ms
        } else if from_ms > 0.0 && to_ms > from_ms * WIDE {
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
    total: f64,
    /// The highest quantile that the source determines.
    known_to: f64,
    /// Whether the weights are counts of operations, as opposed to shares or rates.
    is_counted: bool,
}

impl Distribution {
    /// Creates a distribution from buckets in any order. Returns `None` if all buckets are empty.
    ///
    /// Overlapping buckets, which come from histograms with different bounds, are merged. `is_counted` is false if the
    /// weights are rates. Their total is then not a sample size, and does not limit the highest known quantile.
    pub(super) fn new(mut buckets: Vec<Bucket>, is_counted: bool) -> Option<Self> {
        buckets.retain(|bucket| bucket.weight > 0.0);
        let ends = |bucket: &Bucket| (bucket.from_ms, -bucket.to_ms);
        ringside_sorted::sort_by(&mut buckets, |one, other| {
            let (one, other) = (ends(one), ends(other));
            one.0.total_cmp(&other.0).then(one.1.total_cmp(&other.1))
        });
        let mut pooled: Vec<Bucket> = Vec::with_capacity(buckets.len());
        for bucket in buckets {
            match pooled.last_mut() {
                Some(last) if bucket.from_ms < last.to_ms * (1.0 - ERROR) => {
                    last.to_ms = last.to_ms.max(bucket.to_ms);
                    last.weight += bucket.weight;
                }
                _ => pooled.push(bucket),
            }
        }
        let total: f64 = pooled.iter().map(|bucket| bucket.weight).sum();
        let unbounded = pooled.last().filter(|last| last.to_ms.is_infinite());
        let bounded = 1.0 - unbounded.map_or(0.0, |last| last.weight / total);
        let counted = if is_counted { 1.0 - 1.0 / total } else { 1.0 };
        let known_to = bounded.min(counted).max(0.0);
        (total > 0.0).then_some(Self { buckets: pooled, total, known_to, is_counted })
    }

    /// Creates a distribution from a table of percentiles, given as ascending pairs of a share from 0 to 1 and a time.
    /// Each time is the upper bound of a bucket in the source's histogram, and `width` is the ratio of such a bucket's
    /// bounds.
    pub(super) fn of_percentiles(
        least_ms: f64,
        percentiles: &[(f64, f64)],
        greatest_ms: f64,
        width: f64,
    ) -> Option<Self> {
        let (mut from_ms, mut before) = (least_ms, 0.0);
        let mut buckets = Vec::new();
        for &(share, to_ms) in percentiles.iter().chain([&(1.0, greatest_ms)]) {
            // The source's bucket holds times on both sides of the percentile, so the next bucket overlaps this bucket.
            buckets.push(Bucket { from_ms: from_ms.min(to_ms), to_ms, weight: share - before });
            (from_ms, before) = (to_ms / width, share);
        }
        let known_to = percentiles.last()?.0;
        Some(Self { buckets, total: 1.0, known_to, is_counted: false })
    }

    /// Returns the buckets in ascending order. Buckets made from a table of percentiles overlap, because the source's
    /// own buckets hold times on both sides of a percentile.
    pub fn buckets(&self) -> &[Bucket] {
        &self.buckets
    }

    /// Returns the highest quantile, from 0 to 1, that the source determines: 0.99 for a table that ends at p99, and
    /// 0.998 for 500 measured times.
    pub const fn known_to(&self) -> f64 {
        self.known_to
    }

    /// The number of measured times, or `None` if the source has shares only.
    pub fn count(&self) -> Option<f64> {
        self.is_counted.then_some(self.total)
    }

    /// Returns the bounds, in milliseconds, between which a quantile from 0 to 1 lies, or `None` if the source does
    /// not know it.
    pub fn quantile(&self, quantile: f64) -> Option<(f64, f64)> {
        if !(0.0..=self.known_to + ERROR).contains(&quantile) {
            return None;
        }
        let slack = ERROR * self.total;
        let rank = quantile * self.total - slack;
        let mut up_to = 0.0;
        let mut buckets = self.buckets.iter().peekable();
        while let Some(bucket) = buckets.next() {
            up_to += bucket.weight;
            if up_to < rank {
                continue;
            }
            // At a percentile of a table, the next bucket begins where the source's bucket does.
            let is_end = up_to - rank < 2.0 * slack;
            let next = buckets
                .peek()
                .filter(|next| is_end && (next.from_ms < bucket.to_ms || !self.is_counted));
            let from_ms = next
                .map_or(bucket.from_ms, |next| next.from_ms.clamp(bucket.from_ms, bucket.to_ms));
            return bucket.to_ms.is_finite().then_some((from_ms, bucket.to_ms));
        }
        None
    }

    /// Returns the upper bound of the median's bucket in milliseconds, or its lower bound if the bucket is unbounded.
    pub(super) fn median_ms(&self) -> f64 {
        let mut up_to = 0.0;
        let median = self.buckets.iter().find(|bucket| {
            up_to += bucket.weight;
            up_to >= self.total * (0.5 - ERROR)
        });
        median.map_or(0.0, |bucket| bucket.at(1.0))
    }

    /// Returns equally likely samples in milliseconds, in ascending order. Samples are interpolated within their
    /// buckets. Samples in an unbounded bucket take its lower bound.
    pub(super) fn table(&self) -> Vec<f64> {
        self.draws(|bucket, within, _| bucket.at(within))
    }

    /// Returns a lower and an upper bound for each sample of [`Self::table`]: the bounds of the sample's bucket. Above
    /// the highest known quantile, the upper bound is [`UNMEASURED_MS`].
    pub(super) fn ends(&self) -> [Vec<f64>; 2] {
        let upper_bound = |bucket: &Bucket, _, quantile: f64| {
            if quantile > self.known_to { UNMEASURED_MS } else { bucket.to_ms.min(UNMEASURED_MS) }
        };
        [self.draws(|bucket, _, _| bucket.from_ms), self.draws(upper_bound)]
    }

    /// Returns equally likely samples in ascending order. `time_ms` computes a sample from its bucket, its position in
    /// that bucket from 0 to 1, and its quantile.
    fn draws(&self, time_ms: impl Fn(&Bucket, f64, f64) -> f64) -> Vec<f64> {
        let mut buckets = self.buckets.iter();
        let (mut bucket, mut before) = (buckets.next(), 0.0);
        let time_ms = |draw: u32| {
            let quantile = (f64::from(draw) + 0.5) / f64::from(DRAWS);
            let rank = quantile * self.total;
            while let Some(passed) = bucket.filter(|bucket| before + bucket.weight < rank) {
                let Some(next) = buckets.next() else { break };
                before += passed.weight;
                bucket = Some(next);
            }
            bucket.map_or(0.0, |bucket| {
                time_ms(bucket, ((rank - before) / bucket.weight).clamp(0.0, 1.0), quantile)
            })
        };
        let mut drawn: Vec<f64> = (0..DRAWS).map(time_ms).collect();
        // The buckets of a table of percentiles overlap.
        drawn.sort_by(f64::total_cmp);
        drawn
    }

    /// Returns the share of times above the highest known quantile, and their upper bound in milliseconds. Returns
    /// `None` if every time was counted in a bounded bucket.
    pub(super) fn open_tail(&self) -> Option<(f64, f64)> {
        let longest_ms = self.buckets.last()?.to_ms;
        let is_open = self.known_to < 1.0 && (!self.is_counted || longest_ms.is_infinite());
        is_open.then_some((1.0 - self.known_to, longest_ms.min(UNMEASURED_MS)))
    }

    /// Combines several distributions. Returns `None` if any distribution has only shares, because its weight in the
    /// sum is then unknown.
    pub(super) fn sum<'a>(all: impl Iterator<Item = &'a Self>) -> Option<Self> {
        let buckets: Vec<&[Bucket]> = all
            .map(|distribution| distribution.is_counted.then_some(&distribution.buckets[..]))
            .collect::<Option<_>>()?;
        Self::new(buckets.concat(), true)
    }

    /// Returns the distribution with `ms` added to each time. `ms` may be negative, and times stop at zero.
    pub(super) fn shifted(&self, ms: f64) -> Self {
        let shifted = |bucket: &Bucket| Bucket {
            from_ms: (bucket.from_ms + ms).max(0.0),
            to_ms: (bucket.to_ms + ms).max(0.0),
            ..*bucket
        };
        Self { buckets: self.buckets.iter().map(shifted).collect(), ..*self }
    }

    /// Derives the distribution of a single replica's times from the times of operations that waited for a quorum.
    pub(super) fn of_one_replica(&self, waiting: Waiting) -> Self {
        if waiting.asked == 1 {
            return self.clone();
        }
        // The slowest replica's time is known only if the operations waited for all replicas.
        let longest_ms = self.buckets.last().filter(|_| waiting.needed == waiting.asked);
        let longest_ms = longest_ms.map_or(f64::INFINITY, |bucket| bucket.to_ms);
        let (mut buckets, mut up_to, mut known_to) = (Vec::new(), 0.0, 0.0);
        let mut from_ms = 0.0;
        for bucket in &self.buckets {
            up_to += bucket.weight / self.total;
            from_ms = bucket.from_ms;
            let share = waiting.of_one(up_to.min(self.known_to));
            if share > known_to + ERROR {
                buckets.push(Bucket { weight: share - known_to, ..*bucket });
                known_to = share;
            }
            if up_to > self.known_to + ERROR {
                break;
            }
        }
        buckets.push(Bucket { from_ms, to_ms: longest_ms, weight: 1.0 - known_to });
        Self { buckets, total: 1.0, known_to, is_counted: false }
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
        assert!((distribution.known_to() - 0.98).abs() < 1e-12);
        assert_eq!(distribution.count(), Some(1_000.0));
        let table = distribution.table();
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
        let distribution = Distribution::of_percentiles(1.0, &percentiles, 600.0, 1.2);
        let distribution = distribution.expect("it has percentiles");
        assert_eq!(distribution.quantile(0.5), Some((10.0, 12.0)));
        assert_eq!(distribution.quantile(0.95), Some((20.0, 24.0)));
        assert_eq!(distribution.quantile(0.99), Some((20.0, 24.0)));
        assert_eq!(distribution.quantile(0.999), None);
        let table = distribution.table();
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
            let (one, other) = (of(&one, 1.0), of(&other, 4.0));
            let both = Distribution::sum([&one, &other].into_iter()).expect("both are counted");
            let sum = |distribution: &Distribution| distribution.count().expect("it is counted");
            prop_assert!((sum(&both) - sum(&one) - sum(&other)).abs() < 1e-6);
            prop_assert!(both.buckets().windows(2).all(|pair| pair[0].to_ms <= pair[1].from_ms));
        }
    }
}
