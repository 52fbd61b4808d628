//! A Monte Carlo prediction of staleness, which runs trials in batches and accumulates their results.
//!
//! A *trial* simulates one write and one read after it, with random message delays. The trial's *threshold* is how long
//! the read must wait after the write's acknowledgement in order to be fresh. The caller chooses some *times*, which
//! are also measured from the acknowledgement. The probability of a fresh read at time `t` is the share of trials whose
//! threshold is at most `t`.

use std::ops::Range;

use super::closed_form::k_staleness;
use super::delay::MAX_DELAY_MS;
use super::delay_histogram::{DelayHistogram, bucket};
use super::report::{KStaleness, Point, PredictionReport, Quantile, Share};
use super::trial::Trials;
use super::trial_set::TrialSet;
use super::wars::Wars;

/// The reason why the times of a prediction are invalid.
#[derive(Clone, Debug, PartialEq)]
pub enum TimesError {
    /// A time, in milliseconds, is negative, NaN, or above 1,000 days.
    NotATime(f64),
    /// There are more than 4,096 times.
    TooMany,
}

/// Checks the times of a prediction.
pub(super) fn check_times(times_ms: &[f64]) -> Result<(), TimesError> {
    if times_ms.len() > Prediction::MAX_TIMES {
        return Err(TimesError::TooMany);
    }
    let invalid = times_ms.iter().find(|ms| !(0.0..=MAX_DELAY_MS).contains(*ms));
    invalid.map_or(Ok(()), |&ms| Err(TimesError::NotATime(ms)))
}

/// The reason why two predictions cannot be merged. Both predictions are unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MergeError {
    /// The predictions differ in settings, delays, times or seed.
    Different,
    /// Both predictions have counted the same trial.
    Overlapping,
}

/// A prediction by the WARS model, which is named after the four message delays of a trial: the write, its
/// acknowledgement, the read and its answer (Bailis et al., VLDB 2012, section 5.1).
///
/// Trials are numbered by *ordinals*, and a trial's randomness depends only on the seed and its ordinal. So the result
/// depends on which trials were run, but not on their order, their batches or their threads. To run in parallel, give
/// each thread its own prediction with the same arguments and different ordinals, and merge the results.
///
/// A prediction takes about 1.6 MB, regardless of the number of trials, and twice that with unknown coordinators.
#[derive(Clone, Debug)]
pub struct Prediction {
    wars: Wars,
    seed: u64,
    trial_runner: Trials,
    completed_trials: TrialSet,
    /// Each trial's threshold: the time after the write's acknowledgement from which a read is fresh.
    thresholds: DelayHistogram,
    read_latencies: DelayHistogram,
    write_latencies: DelayHistogram,
    times: RequestedTimes,
    /// The same trials with replicas as coordinators, if the coordinators are unknown.
    alternative: Option<Box<Self>>,
}

/// The requested times, with extra counts that make the share of fresh reads exact at each time.
///
/// A requested time usually falls inside a bucket of the histogram of thresholds. The histogram gives the number of
/// thresholds in all earlier buckets. But it cannot tell how many thresholds in the time's own bucket lie before the
/// time.
#[derive(Clone, Debug)]
struct RequestedTimes {
    /// The times, without duplicates.
    ascending_ms: Vec<f64>,
    /// For each time, the number of positive thresholds that are in the same bucket and do not exceed the time.
    counts_in_bucket: Vec<u32>,
    /// For each bucket, whether any requested time falls into it.
    bucket_has_time: Vec<bool>,
}

impl RequestedTimes {
    fn new(times_ms: &[f64]) -> Result<Self, TimesError> {
        check_times(times_ms)?;
        // Adding zero turns -0.0 into 0.0.
        let mut times_ms: Vec<f64> = times_ms.iter().map(|ms| ms + 0.0).collect();
        times_ms.sort_by(f64::total_cmp);
        times_ms.dedup();
        let ascending_ms = times_ms;
        let mut bucket_has_time = vec![false; bucket(f64::INFINITY) as usize + 1];
        // A time of zero needs no extra count, because every positive threshold exceeds it.
        let positive_times = ascending_ms.iter().filter(|ms| **ms > 0.0);
        positive_times.for_each(|&ms| bucket_has_time[bucket(ms) as usize] = true);
        Ok(Self { counts_in_bucket: vec![0; ascending_ms.len()], ascending_ms, bucket_has_time })
    }

    /// Adds the thresholds of some trials to `counts_in_bucket`.
    fn record(&mut self, thresholds_ms: &[f64]) {
        for &threshold_ms in thresholds_ms {
            let bucket_index = bucket(threshold_ms);
            if self.bucket_has_time[bucket_index as usize] {
                let first_index = self.ascending_ms.partition_point(|&ms| ms < threshold_ms);
                let times = self.ascending_ms[first_index..]
                    .iter()
                    .zip(&mut self.counts_in_bucket[first_index..]);
                let in_bucket = times.take_while(|(ms, _)| bucket(**ms) == bucket_index);
                // The histogram counts thresholds of zero separately, so they must not count here. The code adds 0 for
                // such a threshold instead of skipping it, to avoid an unpredictable branch.
                let increment = u32::from(threshold_ms > 0.0);
                in_bucket.for_each(|(_, total)| *total += increment);
            }
        }
    }
}

impl Prediction {
    /// The maximum number of times in one prediction.
    pub const MAX_TIMES: usize = 4_096;

    /// Creates a prediction of the probability of a fresh read at each of `times_ms`, which are in milliseconds after
    /// the write's acknowledgement. No trial has run yet: call [`Prediction::run`].
    ///
    /// # Errors
    ///
    /// Returns an error if a time is negative, NaN or above 1,000 days, or if there are more than 4,096 times.
    pub fn new(wars: Wars, times_ms: &[f64], seed: u64) -> Result<Self, TimesError> {
        let [thresholds, read_latencies, write_latencies] = [(); 3].map(|()| DelayHistogram::new());
        let times = RequestedTimes::new(times_ms)?;
        let trial_runner = Trials::new(&wars, seed);
        let alternative = wars.replica_alternative().map(|wars| Self::new(wars, times_ms, seed));
        Ok(Self {
            wars,
            seed,
            trial_runner,
            completed_trials: TrialSet::default(),
            thresholds,
            read_latencies,
            write_latencies,
            times,
            alternative: alternative.transpose()?.map(Box::new),
        })
    }

    /// Runs the trials in a range of ordinals, skipping any that have already run.
    pub fn run(&mut self, ordinals: Range<u32>) {
        for range in self.completed_trials.missing(&ordinals) {
            self.trial_runner.run(range.clone(), |outcomes| {
                self.thresholds.record(outcomes.threshold_ms);
                self.times.record(outcomes.threshold_ms);
                self.read_latencies.record(outcomes.read_ms);
                self.write_latencies.record(outcomes.write_ms);
            });
            self.completed_trials.insert(range);
        }
        if let Some(alternative) = &mut self.alternative {
            alternative.run(ordinals);
        }
    }

    /// Adds the trials of another prediction with the same settings, delays, times and seed.
    ///
    /// # Errors
    ///
    /// Returns an error if the predictions differ in any of these, or if they share a trial. `self` is then unchanged.
    pub fn merge(&mut self, other: &Self) -> Result<(), MergeError> {
        let is_same = self.seed == other.seed
            && self.wars == other.wars
            && self.times.ascending_ms == other.times.ascending_ms;
        if !is_same {
            return Err(MergeError::Different);
        }
        // If the predictions share a trial, `add_if_disjoint` changes nothing and returns `false`.
        if !self.completed_trials.add_if_disjoint(&other.completed_trials) {
            return Err(MergeError::Overlapping);
        }
        self.thresholds.add(&other.thresholds);
        self.read_latencies.add(&other.read_latencies);
        self.write_latencies.add(&other.write_latencies);
        let pairs = self.times.counts_in_bucket.iter_mut().zip(&other.times.counts_in_bucket);
        pairs.for_each(|(total, other_count)| *total += other_count);
        let alternatives = self.alternative.as_mut().zip(other.alternative.as_ref());
        alternatives.map_or(Ok(()), |(alternative, other)| alternative.merge(other))
    }

    /// Returns the model's settings and delays.
    pub const fn wars(&self) -> &Wars {
        &self.wars
    }

    /// Returns the number of trials that have run.
    pub fn trials(&self) -> u32 {
        self.completed_trials.count()
    }

    /// Returns the probability of a fresh read at each time, in ascending order of time. Bailis et al. call a fresh
    /// read *consistent*. The list is empty before the first trial. The underlying counts are exact.
    pub fn p_consistent(&self) -> Vec<Point> {
        let trial_count = self.trials();
        if trial_count == 0 {
            return Vec::new();
        }
        let RequestedTimes { ascending_ms, counts_in_bucket, .. } = &self.times;
        let counts_before =
            self.thresholds.counts_before(ascending_ms.iter().map(|&ms| bucket(ms)));
        let counts =
            counts_before.iter().zip(counts_in_bucket).map(|(before, within)| before + within);
        let to_point = |(&t_ms, count)| Point { t_ms, share: Share::of(count, trial_count) };
        let mut points: Vec<Point> = ascending_ms.iter().zip(counts).map(to_point).collect();
        if let Some(alternative) = &self.alternative {
            for (point, other) in points.iter_mut().zip(alternative.p_consistent()) {
                point.share = point.share.min(other.share);
            }
        }
        points
    }

    /// Returns the probability that a read is fresh when it starts at the moment of the write's acknowledgement, or
    /// `None` before the first trial.
    pub fn p_at_once(&self) -> Option<Share> {
        let trial_count = self.trials();
        let share = (trial_count > 0).then(|| Share::of(self.thresholds.zeros(), trial_count))?;
        let other = self.alternative.as_ref().and_then(|alternative| alternative.p_at_once());
        Some(other.map_or(share, |other| share.min(other)))
    }

    /// Returns t-visibility (Bailis et al., section 3.4): how long after the acknowledgement it takes until `share` of
    /// the reads, from 0 to 1, are fresh. Returns `None` before the first trial.
    pub fn t_visibility(&self, share: f64) -> Option<Quantile> {
        let time = self.quantile(&self.thresholds, share)?;
        let other =
            self.alternative.as_ref().and_then(|alternative| alternative.t_visibility(share));
        Some(other.map_or(time, |other| time.max(other)))
    }

    /// Returns a quantile, from 0 to 1, of the reads' latency, or `None` before the first trial.
    pub fn read_latency(&self, quantile: f64) -> Option<Quantile> {
        self.quantile(&self.read_latencies, quantile)
    }

    /// Returns a quantile, from 0 to 1, of the writes' latency, or `None` before the first trial.
    pub fn write_latency(&self, quantile: f64) -> Option<Quantile> {
        self.quantile(&self.write_latencies, quantile)
    }

    fn quantile(&self, histogram: &DelayHistogram, quantile: f64) -> Option<Quantile> {
        let trial_count = self.trials();
        (trial_count > 0).then(|| Quantile::of(histogram, trial_count, quantile))
    }

    /// Returns a summary as plain data: the probabilities of a fresh read, t-visibility, latencies and k-staleness.
    pub fn report(&self) -> PredictionReport {
        let n = self.wars.n();
        let r = self.wars.r();
        let w = self.wars.w();
        let quantiles_of = |histogram, quantiles: &[f64]| {
            quantiles.iter().filter_map(|&quantile| self.quantile(histogram, quantile)).collect()
        };
        // For each k, report the probability that a read returns one of the last k versions. The formula assumes plain
        // R and W, so nothing is reported if a consistency level counts answers by data centre.
        // `k_staleness` returns the opposite probability: that a read misses all k versions.
        let k_staleness_for = |k| KStaleness { k, within: 1.0 - k_staleness(n, r, w, k) };
        let k_values = if self.wars.counts_by_data_centre() { &[][..] } else { &[1, 2, 3, 5, 10] };
        PredictionReport {
            trials: self.trials(),
            p_consistent: self.p_consistent(),
            t_visibility_ms: [0.99, 0.999]
                .into_iter()
                .filter_map(|share| self.t_visibility(share))
                .collect(),
            read_ms: quantiles_of(&self.read_latencies, &[0.5, 0.99, 0.999]),
            write_ms: quantiles_of(&self.write_latencies, &[0.5, 0.99, 0.999]),
            k_staleness: k_values.iter().map(|&k| k_staleness_for(k)).collect(),
        }
    }
}
