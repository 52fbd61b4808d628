//! Predictions of staleness and latency for every combination of R and W at one N.
//!
//! A *trial* simulates one write and one read after it, with random message delays. Trials are numbered, and a trial's
//! number is called its *ordinal*. A trial's *threshold* is the time after the write's acknowledgement from which a
//! read is fresh.

use std::ops::Range;

use super::delay_histogram::{COARSE, DelayHistogram};
use super::prediction::{MergeError, TimesError, check_times};
use super::trial::{Column, Trials, threshold_ms};
use super::trial_set::TrialSet;
use super::wars::Wars;

type CoarseHistogram = DelayHistogram<COARSE>;

/// The predictions of [`Prediction`](super::Prediction) for all R and W of one N at once, from the same trials.
///
/// The random delays of a trial do not depend on R and W. So the grid draws the delays and sorts the replicas only once
/// for all N * N pairs of R and W. The seven grids for N = 1 to 7 have 140 pairs in total, but take only about as long
/// as ten single predictions.
///
/// Some replicas can be down, so that they answer neither the write nor the read. The caller says only how many are
/// down. If it matters which replicas are down, each trial chooses them at random.
///
/// A trial depends only on the seed and its ordinal, so trials can run in any batches and on any threads, and be
/// merged. The probabilities of fresh reads exactly match single predictions with the same seed. The quantiles come
/// from coarser histograms and match to within 0.8%.
///
/// Each histogram takes 26 KB. A grid has one for each R, one for each W, and one for each pair in which reads can be
/// stale. That makes 0.9 MB at N = 7.
#[derive(Clone, Debug)]
pub struct QuorumGrid {
    /// N and the message delays of the WARS model, which is named after the four legs: write, acknowledgement, read and
    /// answer. The quorum sizes in `wars` are not used.
    wars: Wars,
    /// The number of replicas that answer.
    up_count: u16,
    seed: u64,
    times_ms: Vec<f64>,
    trial_runner: Trials,
    completed_trials: TrialSet,
    /// The read latencies for each R from 1 to `up_count`.
    read_latencies: Vec<CoarseHistogram>,
    /// The write latencies for each W from 1 to `up_count`.
    write_latencies: Vec<CoarseHistogram>,
    /// The pairs with R + W <= `up_count`, whose quorums need not overlap. With any other pair, reads are always fresh.
    pairs: Vec<QuorumPair>,
    /// The same trials with replicas as coordinators, if the coordinators are unknown.
    alternative: Option<Box<Self>>,
}

/// The staleness results for one pair of R and W.
#[derive(Clone, Debug)]
struct QuorumPair {
    r: u16,
    w: u16,
    /// Each trial's threshold: the time after the write's acknowledgement from which a read is fresh.
    thresholds: CoarseHistogram,
    /// The number of fresh reads at each time in `QuorumGrid::times_ms`.
    fresh_counts: Vec<u32>,
}

impl QuorumPair {
    /// Records the first `trial_count` trials in two columns, which have one value for each trial. `write_ms` is the
    /// write's latency. `fresh_from_ms` is like the threshold, but is measured from the start of the write.
    fn record(
        &mut self,
        fresh_from_ms: &Column,
        write_ms: &Column,
        trial_count: usize,
        times_ms: &[f64],
    ) {
        let thresholds_ms: Column =
            std::array::from_fn(|index| threshold_ms(fresh_from_ms[index], write_ms[index]));
        let thresholds_ms = &thresholds_ms[..trial_count];
        self.thresholds.record(thresholds_ms);
        for (fresh_count, time_ms) in self.fresh_counts.iter_mut().zip(times_ms) {
            *fresh_count += thresholds_ms.iter().map(|ms| u32::from(ms <= time_ms)).sum::<u32>();
        }
    }
}

impl QuorumGrid {
    /// Creates a grid for a model with `down_count` replicas down. The model's R and W are ignored. `times_ms` are the
    /// times after the write's acknowledgement at which to predict fresh reads. No trial has run yet: call
    /// [`QuorumGrid::run`].
    ///
    /// # Errors
    ///
    /// Returns the same errors as [`Prediction::new`](super::Prediction::new).
    pub fn new(
        wars: Wars,
        down_count: u16,
        times_ms: &[f64],
        seed: u64,
    ) -> Result<Self, TimesError> {
        let n = wars.n();
        check_times(times_ms)?;
        let up_count = n.saturating_sub(down_count);
        let histograms = || (0..up_count).map(|_| CoarseHistogram::new()).collect();
        let new_pair = |r, w| {
            let thresholds = CoarseHistogram::new();
            let fresh_counts = vec![0; times_ms.len()];
            QuorumPair { r, w, thresholds, fresh_counts }
        };
        let alternative =
            wars.replica_alternative().map(|wars| Self::new(wars, down_count, times_ms, seed));
        Ok(Self {
            alternative: alternative.transpose()?.map(Box::new),
            trial_runner: Trials::new(&wars, seed),
            wars,
            up_count,
            seed,
            times_ms: times_ms.to_vec(),
            completed_trials: TrialSet::default(),
            read_latencies: histograms(),
            write_latencies: histograms(),
            pairs: (1..up_count)
                .flat_map(|r| (1..=up_count - r).map(move |w| new_pair(r, w)))
                .collect(),
        })
    }

    /// Runs the trials in a range of ordinals, skipping any that have already run. Does nothing if all replicas are
    /// down.
    pub fn run(&mut self, ordinals: Range<u32>) {
        if self.up_count == 0 {
            return;
        }
        for range in self.completed_trials.missing(&ordinals) {
            // `outcomes.reads[r - 1]` has the read latencies and the `fresh_from_ms` values for R = r, and
            // `outcomes.writes[w - 1]` has the write latencies for W = w.
            self.trial_runner.run_ranked(range.clone(), usize::from(self.up_count), |outcomes| {
                let trial_count = outcomes.trial_count;
                for (histogram, [read_ms, _]) in self.read_latencies.iter_mut().zip(outcomes.reads)
                {
                    histogram.record(&read_ms[..trial_count]);
                }
                for (histogram, [write_ms]) in self.write_latencies.iter_mut().zip(outcomes.writes)
                {
                    histogram.record(&write_ms[..trial_count]);
                }
                for pair in &mut self.pairs {
                    let [_, fresh_from_ms] = &outcomes.reads[usize::from(pair.r) - 1];
                    let [write_ms] = &outcomes.writes[usize::from(pair.w) - 1];
                    pair.record(fresh_from_ms, write_ms, trial_count, &self.times_ms);
                }
            });
            self.completed_trials.insert(range);
        }
        if let Some(alternative) = &mut self.alternative {
            alternative.run(ordinals);
        }
    }

    /// Adds the trials of another grid with the same N, delays, times, seed and number of replicas down.
    ///
    /// # Errors
    ///
    /// Returns an error if the grids differ in any of these, or if they share a trial. `self` is then unchanged.
    pub fn merge(&mut self, other: &Self) -> Result<(), MergeError> {
        let is_same = (self.seed, self.up_count) == (other.seed, other.up_count)
            && self.wars == other.wars
            && self.times_ms == other.times_ms;
        if !is_same {
            return Err(MergeError::Different);
        }
        if !self.completed_trials.add_if_disjoint(&other.completed_trials) {
            return Err(MergeError::Overlapping);
        }
        let latencies = self.read_latencies.iter_mut().chain(&mut self.write_latencies);
        let other_latencies = other.read_latencies.iter().chain(&other.write_latencies);
        latencies.zip(other_latencies).for_each(|(histogram, other)| histogram.add(other));
        for (pair, other) in self.pairs.iter_mut().zip(&other.pairs) {
            pair.thresholds.add(&other.thresholds);
            pair.fresh_counts
                .iter_mut()
                .zip(&other.fresh_counts)
                .for_each(|(fresh_count, other_count)| *fresh_count += other_count);
        }
        let alternatives = self.alternative.as_mut().zip(other.alternative.as_ref());
        alternatives.map_or(Ok(()), |(alternative, other)| alternative.merge(other))
    }

    /// Returns the number of trials that have run.
    pub fn trials(&self) -> u32 {
        self.completed_trials.count()
    }

    /// Returns the probability of a fresh read at each time that was passed to [`QuorumGrid::new`], in the same order.
    /// Like the methods below, this returns `None` before the first trial, or if fewer than R or W replicas are up.
    pub fn p_fresh(&self, r: u16, w: u16) -> Option<Vec<f64>> {
        let trial_count = self.trial_count_if_quorum_is_up(r.max(w))?;
        let p_fresh_at = |index: usize| {
            let counts = self.pairs(r, w).map(|pair| pair.fresh_counts[index]);
            counts.min().map_or(1.0, |count| f64::from(count) / trial_count)
        };
        Some((0..self.times_ms.len()).map(p_fresh_at).collect())
    }

    /// Returns the probability that a read is stale, if reads and writes happen at random moments. `write_every_ms` is
    /// the mean time between two writes to the key.
    ///
    /// The time since the last write is exponentially distributed, so a read starts before a trial's threshold with
    /// probability `1 - exp(-threshold / write_every_ms)`. The result is the mean of this probability over all trials.
    /// The model assumes that a read can miss only the last write, which is a good approximation if writes to a key
    /// rarely overlap.
    pub fn p_stale(&self, r: u16, w: u16, write_every_ms: f64) -> Option<f64> {
        let trial_count = self.trial_count_if_quorum_is_up(r.max(w))?;
        let p_too_early = |threshold_ms: f64| -libm::expm1(-threshold_ms / write_every_ms);
        let shares = self.pairs(r, w).map(|pair| pair.thresholds.sum(p_too_early) / trial_count);
        Some(shares.fold(0.0, f64::max))
    }

    /// Returns t-visibility in milliseconds: the time after a write's acknowledgement from which a read is fresh with
    /// the given `probability` (from 0 to 1).
    pub fn t_visibility_ms(&self, r: u16, w: u16, probability: f64) -> Option<f64> {
        let trial_count = self.trial_count_if_quorum_is_up(r.max(w))?;
        let times_ms =
            self.pairs(r, w).map(|pair| quantile_ms(&pair.thresholds, trial_count, probability));
        Some(times_ms.fold(0.0, f64::max))
    }

    /// Returns a quantile, from 0 to 1, of the latency of reads with R answers, in milliseconds.
    pub fn read_ms(&self, r: u16, quantile: f64) -> Option<f64> {
        let trial_count = self.trial_count_if_quorum_is_up(r)?;
        Some(quantile_ms(self.read_latencies.get(usize::from(r) - 1)?, trial_count, quantile))
    }

    /// Returns a quantile, from 0 to 1, of the latency of writes with W acknowledgements, in milliseconds.
    pub fn write_ms(&self, w: u16, quantile: f64) -> Option<f64> {
        let trial_count = self.trial_count_if_quorum_is_up(w)?;
        Some(quantile_ms(self.write_latencies.get(usize::from(w) - 1)?, trial_count, quantile))
    }

    /// Returns the number of trials, or `None` if no trial has run or `quorum_size` is not between 1 and `up_count`.
    fn trial_count_if_quorum_is_up(&self, quorum_size: u16) -> Option<f64> {
        let trial_count = self.trials();
        (trial_count > 0 && (1..=self.up_count).contains(&quorum_size))
            .then_some(f64::from(trial_count))
    }

    /// Lists the results for this R and W under each kind of coordinator. There are none if the quorums always overlap,
    /// so that no read is stale.
    fn pairs(&self, r: u16, w: u16) -> impl Iterator<Item = &QuorumPair> {
        let grids = [self].into_iter().chain(self.alternative.as_deref());
        grids.filter_map(move |grid| grid.pairs.iter().find(|pair| (pair.r, pair.w) == (r, w)))
    }
}

fn quantile_ms(histogram: &CoarseHistogram, trial_count: f64, quantile: f64) -> f64 {
    let rank = (trial_count * quantile.clamp(0.0, 1.0)).ceil() as u32;
    histogram.at_rank(rank.max(1)).value_ms
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pbs::{Delay, Layout, Legs, Prediction, Preset, ReadsTo, Through};

    const TIMES_MS: [f64; 4] = [10.0, 0.0, 1.0, 80.0];

    fn grid(n: u16, legs: Legs, down: u16) -> QuorumGrid {
        let wars = Wars::new(n, 1, 1, ReadsTo::All, legs).expect("possible");
        QuorumGrid::new(wars, down, &TIMES_MS, 7).expect("possible")
    }

    /// Delays of which many are equal, so that the order of ties matters.
    fn table() -> Legs {
        let delay = |values: &[f64]| Delay::Table(values.to_vec());
        Legs::slow_writes(delay(&[1.0, 2.0, 9.0, 30.0]), delay(&[1.0, 2.0, 3.0]))
    }

    #[test]
    #[ignore = "a long run: `cargo xtask test --all` includes it"]
    fn all_pairs_have_the_counts_of_single_predictions() {
        let legs = [Preset::LnkdDisk.legs(), Preset::Wan.legs(), table()];
        for (n, legs) in (1..=7).flat_map(|n| legs.clone().map(|legs| (n, legs))) {
            let mut grid = grid(n, legs.clone(), 0);
            grid.run(0..700);
            for (r, w) in (1..=n).flat_map(|r| (1..=n).map(move |w| (r, w))) {
                let wars = Wars::new(n, r, w, ReadsTo::All, legs.clone()).expect("possible");
                let mut single = Prediction::new(wars, &TIMES_MS, 7).expect("possible");
                single.run(0..700);
                let fresh = grid.p_fresh(r, w).expect("trials");
                for point in single.p_consistent() {
                    let is_it = |ms: &f64| ms.to_bits() == point.t_ms.to_bits();
                    let index = TIMES_MS.iter().position(is_it);
                    let fresh = fresh[index.expect("one of the times")];
                    assert_eq!(fresh.to_bits(), point.share.value.to_bits(), "{n} {r} {w}");
                }
                for quantile in [0.5, 0.99, 1.0] {
                    let pairs = [
                        (grid.t_visibility_ms(r, w, quantile), single.t_visibility(quantile)),
                        (grid.read_ms(r, quantile), single.read_latency(quantile)),
                        (grid.write_ms(w, quantile), single.write_latency(quantile)),
                    ];
                    for (coarse, fine) in pairs {
                        let coarse = coarse.expect("trials");
                        let fine = fine.expect("trials");
                        let apart = (coarse - fine.value_ms).abs();
                        assert!(apart <= 0.009 * fine.value_ms, "{n} {r} {w}: {coarse} {fine:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn reads_that_ask_only_their_quorum_are_those_of_single_predictions() {
        let model = |r, nodes: Option<u16>| {
            let wars =
                Wars::new(4, r, 1, ReadsTo::Quorum, Preset::LnkdDisk.legs()).expect("possible");
            nodes.into_iter().fold(wars, |wars, nodes| wars.with_cluster(nodes, Through::Any))
        };
        for (r, nodes) in (1..=4).flat_map(|r| [None, Some(5)].map(|nodes| (r, nodes))) {
            let mut grid = QuorumGrid::new(model(1, nodes), 0, &[0.0], 7).expect("possible");
            let mut single = Prediction::new(model(r, nodes), &[0.0], 7).expect("possible");
            grid.run(0..2_000);
            single.run(0..2_000);
            assert_eq!(
                grid.p_fresh(r, 1),
                single.p_at_once().map(|share| vec![share.value]),
                "{r} {nodes:?}"
            );
            let coarse = grid.read_ms(r, 0.9).expect("trials");
            let fine = single.read_latency(0.9).expect("trials");
            assert!((coarse - fine.value_ms).abs() <= 0.009 * coarse, "{r} {nodes:?}");
        }
        // A replica that coordinates is up, and asks itself.
        let mut own = QuorumGrid::new(model(1, Some(4)), 2, &[], 7).expect("possible");
        own.run(0..2_000);
        assert_eq!(own.read_ms(1, 1.0), Some(0.0));
    }

    #[test]
    fn the_result_does_not_depend_on_slices() {
        let mut whole = grid(4, Preset::Ymmr.legs(), 1);
        whole.run(0..3_000);
        let mut slices = grid(4, Preset::Ymmr.legs(), 1);
        slices.run(1_000..2_100);
        slices.run(0..1_500);
        let mut other = grid(4, Preset::Ymmr.legs(), 1);
        other.run(2_100..3_000);
        assert_eq!(slices.merge(&other), Ok(()));
        assert_eq!(slices.merge(&other), Err(MergeError::Overlapping));
        assert_eq!(slices.merge(&grid(4, Preset::Ymmr.legs(), 0)), Err(MergeError::Different));
        assert_eq!(slices.trials(), 3_000);
        for (r, w) in [(1, 1), (1, 2), (3, 3)] {
            assert_eq!(slices.p_fresh(r, w), whole.p_fresh(r, w));
            assert_eq!(slices.t_visibility_ms(r, w, 0.99), whole.t_visibility_ms(r, w, 0.99));
            assert_eq!(slices.read_ms(r, 0.999), whole.read_ms(r, 0.999));
        }
    }

    /// Five replicas of which two are down do what three replicas do.
    #[test]
    fn replicas_that_are_down_leave_a_smaller_quorum_system() {
        let mut less = grid(5, Preset::LnkdDisk.legs(), 2);
        let mut small = {
            let wars = Wars::new(3, 1, 1, ReadsTo::All, Preset::LnkdDisk.legs());
            QuorumGrid::new(wars.expect("possible"), 0, &TIMES_MS, 8).expect("it is")
        };
        less.run(0..40_000);
        small.run(0..40_000);
        for (r, w) in [(1, 1), (1, 2), (2, 1), (2, 2)] {
            let [less, small] = [&less, &small].map(|grid| grid.p_fresh(r, w).expect("trials"));
            assert!(less.iter().zip(&small).all(|(less, small)| (less - small).abs() < 0.015));
        }
        assert_eq!((less.p_fresh(4, 1), less.write_ms(4, 0.5)), (None, None), "only three are up");
        let mut none = grid(2, Preset::LnkdSsd.legs(), 3);
        none.run(0..100);
        assert_eq!((none.trials(), none.p_fresh(1, 1)), (0, None));
    }

    /// Two of three replicas are near to each coordinator. The far one is down in a third of the cases, not always.
    #[test]
    fn any_replica_can_be_down_if_regions_tell_them_apart() {
        let layouts = vec![Layout { weight: 1.0, regions: vec![0, 0, 1, 0] }];
        let legs = Legs { remote_ms: 100.0, layouts, ..Legs::all(Delay::Constant { ms: 1.0 }) };
        let mut grid = grid(3, legs, 1);
        grid.run(0..30_000);
        // Both near ones acknowledge within 2 ms if the far one is down.
        let share = (0..100).find(|percent| {
            grid.write_ms(2, f64::from(*percent) / 100.0).is_some_and(|ms| ms > 100.0)
        });
        assert!(share.is_some_and(|percent| (32..=35).contains(&percent)), "{share:?}");
    }

    #[test]
    fn the_chance_of_a_stale_read_depends_on_the_time_between_writes() {
        let w = Delay::Table(vec![0.0, 20.0]);
        let legs = Legs::slow_writes(w, Delay::Constant { ms: 0.0 });
        let wars = Wars::new(2, 1, 1, ReadsTo::All, legs).expect("possible");
        let mut grid = QuorumGrid::new(wars, 0, &[0.0, 19.9, 20.1], 3).expect("possible");
        grid.run(0..200_000);
        // In a quarter of the trials the second replica has the write at once, and the first one, whose answer the read
        // takes, only after 20 ms.
        let fresh = grid.p_fresh(1, 1).expect("trials");
        assert!((fresh[0] - 0.75).abs() < 0.005 && (fresh[1] - 0.75).abs() < 0.005, "{fresh:?}");
        assert!(fresh[2] >= 1.0);
        let expected = 0.25 * (1.0 - libm::exp(-0.2));
        let stale = grid.p_stale(1, 1, 100.0).expect("trials");
        assert!((stale / expected - 1.0).abs() < 0.02, "{stale} {expected}");
        assert_eq!(grid.p_stale(2, 1, 100.0).map(f64::to_bits), Some(0));
    }
}
