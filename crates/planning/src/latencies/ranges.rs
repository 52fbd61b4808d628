//! Computes the *range* of each predicted figure: its lower and its upper bound.
//!
//! A latency file gives its times as histogram buckets or percentiles. That leaves two things unknown: where each time
//! lies within its bucket, and how slow the *unmeasured* times above the highest percentile are. A prediction draws its
//! one-way delays from *samples*, which are estimates of the true times. There are four such delays, the *legs*: a
//! write (`w`), its acknowledgement (`a`), a read (`r`) and its answer (`s`). To get bounds, several predictions are
//! run with different samples.
//!
//! Slower round trips to the replicas never make an operation faster. So an operation's latency lies between two
//! predictions: one with every round trip at the lower end of its bucket, and one with every round trip at the upper
//! end. If the upper prediction depends on an unmeasured time, the latency has no upper bound.
//!
//! That method does not work for freshness, because slower writes make reads less fresh, but slower reads make them
//! fresher. So freshness is predicted twice: with the unmeasured writes (the *tail*) as fast as possible, and as slow
//! as possible. The bounds are then widened to allow for the unknown positions within the buckets. For example, if a
//! true time may be 20% above its sample, the bounds also cover delays that are all 20% longer.

use ringside_staleness::pbs::{Delay, Legs, Quantile};

use super::distribution::{Distribution, UNMEASURED_MS};
use super::model::{MeasuredTimes, Model};

/// The quantiles at which the relative width of the buckets is measured, for the bounds on freshness.
const REFERENCE_QUANTILES: [f64; 3] = [0.5, 0.95, 0.99];
/// A time after which every read is fresh, in milliseconds: eleven days.
const FOREVER_MS: f64 = 1e9;
/// The sampling error that is tolerated in a predicted quantile, in standard deviations; see
/// [`ModelRangePlan::time_range`].
const SLACK_DEVIATIONS: f64 = 3.0;

/// The kinds of time that are predicted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeKind {
    /// The time after a write from which reads are fresh (t-visibility).
    Visibility,
    Read,
    Write,
}

/// The results of one prediction, which runs many random trials with one set of legs.
pub(crate) trait TrialResults {
    fn trial_count(&self) -> u32;

    /// Returns the lower and upper bound of the chance that a read `t_ms` after a write is fresh. `t_ms` must be one of
    /// the times that [`RangePlan::times_to_predict_ms`] returns.
    fn fresh_bounds(&self, t_ms: f64) -> Option<[f64; 2]>;

    /// Returns a quantile of one kind of time, such as p99 of the read latency.
    fn time_quantile(&self, kind: TimeKind, quantile: f64) -> Option<Quantile>;
}

/// The range of a time in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct TimeRange {
    pub(crate) low: f64,
    /// `None` if the upper bound depends on times that were not measured.
    pub(crate) high: Option<f64>,
}

/// The lower and upper bound of a share, such as the share of reads that are fresh.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ShareRange {
    /// The bounds that hold no matter how slow the unmeasured writes are.
    pub(crate) overall: [f64; 2],
    /// The bounds if no write is slower than the highest measured percentile.
    pub(crate) measured: [f64; 2],
}

/// The predictions that must be run to compute the ranges of several models. A model is one way of dividing the
/// measured round trips into legs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RangePlan {
    /// The distinct sets of legs to run a prediction for.
    pub(crate) leg_sets: Vec<Legs>,
    pub(crate) models: Vec<ModelRangePlan>,
}

/// The inputs for one model's ranges. A prediction is identified by its index in [`RangePlan::leg_sets`]. The `results`
/// argument of each method must list the predictions in that same order.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ModelRangePlan {
    /// The predictions in which the unmeasured writes are as fast as possible, and as slow as possible.
    tail_predictions: [usize; 2],
    /// The predictions with all round trips at the lower ends of their buckets, and at the upper ends. `None` if the
    /// file gave one-way delays, which need no such bounds.
    round_trip_predictions: Option<[usize; 2]>,
    /// The highest quantile that the file gives a time for, from 0 to 1.
    max_known_quantile: f64,
    /// The minimum and maximum of `true time / sample`, over reads and writes. For example, a sample of 10 ms from a
    /// bucket of 9 to 12 ms gives `[0.9, 1.2]`.
    error_ratios: [f64; 2],
    /// The same ratios for slow writes only: at p99, or at the highest measured quantile if that is lower.
    slow_write_error_ratios: [f64; 2],
}

impl RangePlan {
    pub(crate) fn new(models: &[Model]) -> Self {
        let mut plan = Self { leg_sets: Vec::new(), models: Vec::new() };
        plan.models = models.iter().map(|model| plan.add_model(model)).collect();
        plan
    }

    fn add_model(&mut self, model: &Model) -> ModelRangePlan {
        let Some(MeasuredTimes { reads, writes, max_known_quantile }) = &model.measured else {
            let tail_predictions = [self.intern(model.legs.clone()); 2];
            let error_ratios = [1.0; 2];
            return ModelRangePlan {
                tail_predictions,
                round_trip_predictions: None,
                max_known_quantile: 1.0,
                error_ratios,
                slow_write_error_ratios: error_ratios,
            };
        };
        let [read_lower, read_upper] = reads.sample_bounds();
        let [write_lower, write_upper] = writes.sample_bounds();
        let round_trip_legs = [
            legs_from_round_trips(read_lower, write_lower),
            legs_from_round_trips(read_upper, write_upper),
        ];
        let read_ratios = error_ratios_at(reads, &REFERENCE_QUANTILES);
        let write_ratios = error_ratios_at(writes, &REFERENCE_QUANTILES);
        ModelRangePlan {
            tail_predictions: legs_with_extreme_tails(&model.legs, writes)
                .map(|legs| self.intern(legs)),
            round_trip_predictions: Some(round_trip_legs.map(|legs| self.intern(legs))),
            max_known_quantile: *max_known_quantile,
            error_ratios: [
                read_ratios[0].min(write_ratios[0]),
                read_ratios[1].max(write_ratios[1]),
            ],
            slow_write_error_ratios: error_ratios_at(
                writes,
                &[writes.max_known_quantile().min(0.99)],
            ),
        }
    }

    /// Returns the index of these legs in [`Self::leg_sets`], and adds them if they are new.
    pub(super) fn intern(&mut self, legs: Legs) -> usize {
        self.leg_sets.iter().position(|other| *other == legs).unwrap_or_else(|| {
            self.leg_sets.push(legs);
            self.leg_sets.len() - 1
        })
    }

    /// Returns all times after a write at which freshness must be predicted, so that the caller can get a range of
    /// freshness at each of `times_ms`. The result contains `times_ms` and their [`ModelRangePlan::equivalent_times`].
    pub(crate) fn times_to_predict_ms(&self, times_ms: &[f64]) -> Vec<f64> {
        let equivalent_times = self
            .models
            .iter()
            .flat_map(|model| times_ms.iter().flat_map(|ms| model.equivalent_times(*ms)));
        let mut all_times_ms: Vec<f64> = equivalent_times.chain(times_ms.iter().copied()).collect();
        all_times_ms.sort_by(f64::total_cmp);
        all_times_ms.dedup();
        all_times_ms
    }
}

/// Returns legs whose round trips take the given times. Each round trip is put entirely on one of its two legs, so the
/// result is valid for predicting latency, but not freshness.
pub(super) fn legs_from_round_trips(reads_ms: Vec<f64>, writes_ms: Vec<f64>) -> Legs {
    Legs {
        w: Delay::Table(writes_ms),
        s: Delay::Table(reads_ms),
        ..Legs::all(Delay::Constant { ms: 0.0 })
    }
}

/// Returns two variants of `legs`, in which the unmeasured slowest writes arrive as early and as late as possible.
fn legs_with_extreme_tails(legs: &Legs, writes: &Distribution) -> [Legs; 2] {
    let (Delay::Table(table), Some((unmeasured_share, longest_ms))) =
        (&legs.w, writes.unmeasured_tail())
    else {
        return [legs.clone(), legs.clone()];
    };
    // `table` has equally likely delays in ascending order, so the unmeasured writes are its last entries.
    let measured_count = table.len() - (unmeasured_share * table.len() as f64).round() as usize;
    let slowest_measured_ms = table[measured_count.saturating_sub(1)];
    [slowest_measured_ms, longest_ms.max(slowest_measured_ms)].map(|ms| {
        let mut table = table.clone();
        table[measured_count..].fill(ms);
        Legs { w: Delay::Table(table), ..legs.clone() }
    })
}

/// Returns the minimum and maximum of `true time / sample` over the given quantiles. The true time may be anywhere in
/// the bucket of its quantile.
fn error_ratios_at(distribution: &Distribution, quantiles: &[f64]) -> [f64; 2] {
    let samples = distribution.samples();
    quantiles.iter().fold([1.0; 2], |[min, max], &quantile| {
        let sample_ms = samples[((quantile * samples.len() as f64) as usize).saturating_sub(1)];
        match distribution.quantile_bounds_ms(quantile) {
            Some((low_ms, high_ms)) if sample_ms > 0.0 => {
                [min.min(low_ms / sample_ms), max.max(high_ms / sample_ms)]
            }
            _ => [min, max],
        }
    })
}

impl ModelRangePlan {
    /// Returns the earliest and the latest time in a prediction that may correspond to `ms` after a write in the real
    /// cluster. For example, if the true delays are twice their samples, a real read after 10 ms is as likely to be
    /// fresh as a predicted read after 5 ms.
    fn equivalent_times(&self, ms: f64) -> [f64; 2] {
        let [min, max] = self.error_ratios;
        // `min` may be zero. Capping at `FOREVER_MS` then avoids an infinite time, and testing `ms > 0.0` avoids 0 / 0.
        [ms / max, if ms > 0.0 { (ms / min).min(FOREVER_MS.max(ms)) } else { ms }]
    }

    /// Returns the range of the chance that a read `t_ms` after a write is fresh.
    pub(crate) fn fresh_range(
        &self,
        results: &[impl TrialResults],
        t_ms: f64,
    ) -> Option<ShareRange> {
        let [earliest, latest] = self.equivalent_times(t_ms);
        self.over_both_tails(|index| {
            Some([
                results[index].fresh_bounds(earliest)?[0],
                results[index].fresh_bounds(latest)?[1],
            ])
        })
    }

    /// Returns the range of a share that grows with the delays, such as the share of stale reads. `share(index, ratio)`
    /// must return that share for the prediction at `index`, with all delays multiplied by `ratio`.
    pub(crate) fn range_of_increasing_share(
        &self,
        share: impl Fn(usize, f64) -> Option<f64>,
    ) -> Option<ShareRange> {
        self.over_both_tails(|index| {
            Some([share(index, self.error_ratios[0])?, share(index, self.error_ratios[1])?])
        })
    }

    /// Calls `bounds` with the index of each prediction in `tail_predictions`, and combines the two results.
    fn over_both_tails(&self, bounds: impl Fn(usize) -> Option<[f64; 2]>) -> Option<ShareRange> {
        let with_fast_tail = bounds(self.tail_predictions[0])?;
        let with_slow_tail = bounds(self.tail_predictions[1])?;
        Some(ShareRange {
            overall: range_union(with_fast_tail, with_slow_tail),
            measured: with_fast_tail,
        })
    }

    /// Returns the range of a quantile of one kind of time, such as p99 of the read latency.
    pub(crate) fn time_range(
        &self,
        results: &[impl TrialResults],
        kind: TimeKind,
        quantile: f64,
    ) -> Option<TimeRange> {
        let Some([lower_index, upper_index]) = self.round_trip_predictions else {
            let predicted = results[self.tail_predictions[0]].time_quantile(kind, quantile)?;
            return Some(TimeRange {
                low: predicted.low_ms,
                high: Some(predicted.high_ms.unwrap_or(predicted.value_ms)),
            });
        };
        // If the quantile is near the edge of a bucket, sampling error can move a result into the neighbouring bucket,
        // which would widen the range by that whole bucket. To prevent this, `low` is read at a slightly higher
        // quantile, and `high` at a slightly lower quantile. `low` may then exceed `high`, so the two are sorted below.
        let trial_count = f64::from(results[lower_index].trial_count());
        let slack = SLACK_DEVIATIONS * (quantile * (1.0 - quantile) / trial_count).sqrt();
        let value_at = |index: usize, offset: f64| {
            Some(results[index].time_quantile(kind, quantile + offset)?.value_ms)
        };
        let (indices, [min_ratio, max_ratio]) = match kind {
            // The high quantiles of visibility depend on the slow writes.
            TimeKind::Visibility if quantile > 0.5 => {
                (self.tail_predictions, self.slow_write_error_ratios)
            }
            TimeKind::Visibility => (self.tail_predictions, self.error_ratios),
            TimeKind::Read | TimeKind::Write => ([lower_index, upper_index], [1.0; 2]),
        };
        let low = value_at(indices[0], slack)?;
        let high = value_at(indices[1], -slack)?;
        // `UNMEASURED_MS` is a huge placeholder for an unbounded time. If `high` is of that magnitude, or the quantile
        // was not measured, there is no upper bound.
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
    /// Returns the union of the two `overall` ranges, and the union of the two `measured` ranges.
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
