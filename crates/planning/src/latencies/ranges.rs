//! Computes ranges for predicted figures. A file leaves two things unknown: where each time lies within its bucket, and
//! the times above its highest percentile.
//!
//! An operation takes as long as one of its round trips. So its latency lies between two predictions: one with all
//! round trips at the lower end of their buckets, and one with them at the upper end. If the second prediction depends
//! on a time that was not measured, the figure is reported as not measured.
//!
//! Freshness is not monotonic in this way, because a slower read is more likely to be fresh. It is predicted with the
//! unmeasured writes as fast and as slow as they can be, and with all delays shorter and longer by the width of a
//! bucket.

use ringside_staleness::pbs::{Delay, Legs, Quantile};

use super::distribution::{Distribution, UNMEASURED_MS};
use super::model::{Model, RoundTrips};

/// The quantiles whose bucket widths determine the range of a share of fresh reads.
const REFERENCE_QUANTILES: [f64; 3] = [0.5, 0.95, 0.99];
/// A time after which every read is fresh, in milliseconds: eleven days.
const FOREVER_MS: f64 = 1e9;
/// The sampling error, in standard deviations, that is allowed for when a quantile falls on a bucket's bound.
const DEVIATIONS: f64 = 3.0;

/// The kinds of time that are predicted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeKind {
    /// The time after a write from which reads are fresh (t-visibility).
    Visibility,
    Read,
    Write,
}

/// The results of the trials with one set of legs.
pub(crate) trait TrialResults {
    fn trials(&self) -> u32;

    /// Returns the lower and upper bound of the chance of a fresh read at one of [`Ranges::times_ms`].
    fn fresh(&self, t_ms: f64) -> Option<[f64; 2]>;

    /// Returns a quantile of a time.
    fn time(&self, time: TimeKind, quantile: f64) -> Option<Quantile>;
}

/// The range of a time in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct TimeRange {
    pub(crate) low: f64,
    /// `None` if it depends on times that were not measured.
    pub(crate) high: Option<f64>,
}

/// The lower and upper bound of a share.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ShareRange {
    pub(crate) overall: [f64; 2],
    /// The bounds if no write is slower than the highest measured percentile.
    pub(crate) measured: [f64; 2],
}

/// The set of predictions that is needed to compute the ranges of several models.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Ranges {
    /// The distinct sets of legs to run a prediction for.
    pub(crate) legs: Vec<Legs>,
    pub(crate) models: Vec<ModelRanges>,
}

/// The inputs for one model's ranges. Each prediction is identified by its index in [`Ranges::legs`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ModelRanges {
    /// The predictions in which the unmeasured writes are as fast as possible, and as slow as possible.
    tail_legs: [usize; 2],
    /// The predictions with all round trips at their buckets' lower bounds, and upper bounds. `None` for exact delays.
    round_trip_legs: Option<[usize; 2]>,
    max_known_quantile: f64,
    /// The minimum and maximum ratio of a true time to its sample, over reads and writes.
    ratios: [f64; 2],
    /// The same ratios for the slowest measured writes.
    slow_write_ratios: [f64; 2],
}

impl Ranges {
    pub(crate) fn new(models: &[Model]) -> Self {
        let mut ranges = Self { legs: Vec::new(), models: Vec::new() };
        ranges.models = models.iter().map(|model| ranges.add_model(model)).collect();
        ranges
    }

    fn add_model(&mut self, model: &Model) -> ModelRanges {
        let Some(RoundTrips { reads, writes, max_known_quantile }) = &model.measured else {
            let tail_legs = [self.intern(model.legs.clone()); 2];
            let ratios = [1.0; 2];
            return ModelRanges {
                tail_legs,
                round_trip_legs: None,
                max_known_quantile: 1.0,
                ratios,
                slow_write_ratios: ratios,
            };
        };
        let [read_lower, read_upper] = reads.sample_bounds();
        let [write_lower, write_upper] = writes.sample_bounds();
        let bound_legs = [
            legs_from_round_trips(read_lower, write_lower),
            legs_from_round_trips(read_upper, write_upper),
        ];
        let read_ratios = error_ratios(reads, &REFERENCE_QUANTILES);
        let write_ratios = error_ratios(writes, &REFERENCE_QUANTILES);
        ModelRanges {
            tail_legs: legs_with_extreme_tails(&model.legs, writes).map(|legs| self.intern(legs)),
            round_trip_legs: Some(bound_legs.map(|legs| self.intern(legs))),
            max_known_quantile: *max_known_quantile,
            ratios: [read_ratios[0].min(write_ratios[0]), read_ratios[1].max(write_ratios[1])],
            slow_write_ratios: error_ratios(writes, &[writes.max_known_quantile().min(0.99)]),
        }
    }

    /// Returns the index of these legs in [`Self::legs`], and adds them if they are new.
    pub(super) fn intern(&mut self, legs: Legs) -> usize {
        self.legs.iter().position(|other| *other == legs).unwrap_or_else(|| {
            self.legs.push(legs);
            self.legs.len() - 1
        })
    }

    /// Returns all times at which the chance of a fresh read must be predicted in order to get its ranges at
    /// `times_ms`.
    pub(crate) fn times_ms(&self, times_ms: &[f64]) -> Vec<f64> {
        let scaled = self
            .models
            .iter()
            .flat_map(|model| times_ms.iter().flat_map(|ms| model.equivalent_times(*ms)));
        let mut all_times_ms: Vec<f64> = scaled.chain(times_ms.iter().copied()).collect();
        all_times_ms.sort_by(f64::total_cmp);
        all_times_ms.dedup();
        all_times_ms
    }
}

/// Returns legs whose round trips take the given times. They are valid for predicting latency, but not freshness.
pub(super) fn legs_from_round_trips(reads_ms: Vec<f64>, writes_ms: Vec<f64>) -> Legs {
    Legs {
        w: Delay::Table(writes_ms),
        s: Delay::Table(reads_ms),
        ..Legs::all(Delay::Constant { ms: 0.0 })
    }
}

/// Returns two variants of `legs`, in which the unmeasured slowest writes arrive as early and as late as possible.
fn legs_with_extreme_tails(legs: &Legs, writes: &Distribution) -> [Legs; 2] {
    let (Delay::Table(table), Some((share, longest_ms))) = (&legs.w, writes.unmeasured_tail())
    else {
        return [legs.clone(), legs.clone()];
    };
    let measured_count = table.len() - (share * table.len() as f64).round() as usize;
    let last_ms = table[measured_count.saturating_sub(1)];
    [last_ms, longest_ms.max(last_ms)].map(|ms| {
        let mut table = table.clone();
        table[measured_count..].fill(ms);
        Legs { w: Delay::Table(table), ..legs.clone() }
    })
}

/// Returns the minimum and maximum ratio of a true time to its sample, over the given quantiles.
fn error_ratios(distribution: &Distribution, quantiles: &[f64]) -> [f64; 2] {
    let samples = distribution.samples();
    quantiles.iter().fold([1.0; 2], |[min, max], &quantile| {
        let sample_ms = samples[((quantile * samples.len() as f64) as usize).saturating_sub(1)];
        match distribution.quantile(quantile) {
            Some((low_ms, high_ms)) if sample_ms > 0.0 => {
                [min.min(low_ms / sample_ms), max.max(high_ms / sample_ms)]
            }
            _ => [min, max],
        }
    })
}

impl ModelRanges {
    /// Returns the earliest and the latest predicted time that may correspond to the true time `ms`. If all true delays
    /// are longer than their samples by a ratio, a read at `ms` is as fresh as a predicted read at `ms / ratio`.
    fn equivalent_times(&self, ms: f64) -> [f64; 2] {
        let [min, max] = self.ratios;
        // A time of zero stays zero, even if the ratio is zero.
        [ms / max, if ms > 0.0 { (ms / min).min(FOREVER_MS.max(ms)) } else { ms }]
    }

    /// Returns the chance of a fresh read at a time after the write.
    pub(crate) fn fresh(&self, results: &[impl TrialResults], t_ms: f64) -> Option<ShareRange> {
        let [earliest, latest] = self.equivalent_times(t_ms);
        self.over_both_tails(|index| {
            Some([results[index].fresh(earliest)?[0], results[index].fresh(latest)?[1]])
        })
    }

    /// Returns the range of a share that increases with the delays. `share(index, ratio)` is its value in the
    /// prediction at `index` if all delays are scaled by `ratio`.
    pub(crate) fn increasing_share(
        &self,
        share: impl Fn(usize, f64) -> Option<f64>,
    ) -> Option<ShareRange> {
        self.over_both_tails(|index| {
            Some([share(index, self.ratios[0])?, share(index, self.ratios[1])?])
        })
    }

    fn over_both_tails(&self, bounds: impl Fn(usize) -> Option<[f64; 2]>) -> Option<ShareRange> {
        let measured = bounds(self.tail_legs[0])?;
        let slow = bounds(self.tail_legs[1])?;
        Some(ShareRange { overall: range_union(measured, slow), measured })
    }

    /// Returns the range of a quantile of a time.
    pub(crate) fn time(
        &self,
        results: &[impl TrialResults],
        time: TimeKind,
        quantile: f64,
    ) -> Option<TimeRange> {
        let Some([lower_index, upper_index]) = self.round_trip_legs else {
            let exact = results[self.tail_legs[0]].time(time, quantile)?;
            return Some(TimeRange {
                low: exact.low_ms,
                high: Some(exact.high_ms.unwrap_or(exact.value_ms)),
            });
        };
        // If the quantile falls on a bucket's bound, sampling error decides on which side the result lands.
        let trials = f64::from(results[lower_index].trials());
        let slack = DEVIATIONS * (quantile * (1.0 - quantile) / trials).sqrt();
        let value_at = |index: usize, offset: f64| {
            Some(results[index].time(time, quantile + offset)?.value_ms)
        };
        let (indices, [min_ratio, max_ratio]) = match time {
            TimeKind::Visibility if quantile > 0.5 => (self.tail_legs, self.slow_write_ratios),
            TimeKind::Visibility => (self.tail_legs, self.ratios),
            TimeKind::Read | TimeKind::Write => ([lower_index, upper_index], [1.0; 2]),
        };
        let low = value_at(indices[0], slack)?;
        let high = value_at(indices[1], -slack)?;
        Some(if quantile > self.max_known_quantile + 1e-9 || high > UNMEASURED_MS / 2.0 {
            TimeRange { low: value_at(indices[0], -slack)? * min_ratio, high: None }
        } else {
            TimeRange { low: low.min(high) * min_ratio, high: Some(low.max(high) * max_ratio) }
        })
    }
}

impl TimeRange {
    /// Returns the smallest range that contains both ranges.
    pub(crate) fn union(self, other: Self) -> Self {
        Self {
            low: self.low.min(other.low),
            high: self.high.zip(other.high).map(|(one, other)| one.max(other)),
        }
    }
}

impl ShareRange {
    /// Returns the smallest ranges that contain both sets of ranges.
    pub(crate) fn union(self, other: Self) -> Self {
        Self {
            overall: range_union(self.overall, other.overall),
            measured: range_union(self.measured, other.measured),
        }
    }
}

const fn range_union(one: [f64; 2], other: [f64; 2]) -> [f64; 2] {
    // Adding 0.0 turns -0.0, which an empty sum of floats gives, into 0.0.
    [one[0].min(other[0]) + 0.0, one[1].max(other[1]) + 0.0]
}
