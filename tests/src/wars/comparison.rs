//! Predicts staleness and latency with WARS, the latency model of PBS, and compares the prediction with the
//! measurements of a simulated cluster. WARS is named after its four delays: write, acknowledgement, read and response.
//!
//! "The paper" is Bailis et al., *Probabilistically Bounded Staleness for Practical Partial Quorums* (VLDB 2012).

use ringside_lab::pbs::{Layout, Prediction, Quantile, Wars};

use super::trials::CENTRE_DELAY_MS;
use super::{Measured, NODE_COUNT, Setup};

/// The maximum allowed root mean square error between the measured and predicted shares of fresh reads, in percentage
/// points. The paper reports about the same error between its predictions and Cassandra (section 5.2).
pub const MAX_RMSE_POINTS: f64 = 0.3;
/// The predictor counts latencies in a histogram. This is the width of a bucket, relative to the latency in it.
const RELATIVE_BUCKET_WIDTH: f64 = 1.0 / 2_048.0;

/// The prediction for one setup (delays, N, R, W and the choice of coordinator).
#[derive(Clone, Debug)]
pub struct Predicted {
    prediction: Prediction,
}

/// The measured and predicted chance of a fresh read, for reads that begin `t_ms` after a write has met its quorum.
#[derive(Clone, Copy, Debug)]
pub struct FreshShare {
    /// The time from the write's quorum to the start of the read, in milliseconds.
    pub t_ms: f64,
    /// The share of the cluster's reads that were fresh, from 0 to 1.
    pub measured: f64,
    /// The predicted share, from 0 to 1.
    pub predicted: f64,
}

/// One percentile of an operation's latency, measured and predicted.
#[derive(Clone, Copy, Debug)]
pub struct Percentile {
    /// Which percentile this is, from 0 to 1. For example, 0.99 is p99.
    pub quantile: f64,
    /// The latency measured in the cluster, in milliseconds.
    pub measured_ms: f64,
    /// The predicted latency, in milliseconds.
    pub predicted_ms: f64,
    /// Two shares of the measured latencies: those below `predicted_ms - margin`, and those up to `predicted_ms +
    /// margin`. If the prediction is right, `quantile` lies between the two, apart from sampling noise. The small
    /// margin is needed because the cluster rounds delays to whole microseconds, and the predictor counts in buckets.
    pub measured_share_bounds: (f64, f64),
}

/// The measured and predicted latency of one kind of operation.
#[derive(Clone, Debug)]
pub struct LatencyComparison {
    /// The number of measured operations.
    pub operation_count: usize,
    /// The percentiles 1 to 99, and 99.9.
    pub percentiles: Vec<Percentile>,
}

/// The measurements of a setup beside its prediction.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// The measured and predicted share of fresh reads at each time after the write.
    pub freshness_curve: Vec<FreshShare>,
    /// The latency of reads.
    pub reads: LatencyComparison,
    /// The latency of writes.
    pub writes: LatencyComparison,
}

impl Predicted {
    /// Runs `trial_count` trials of the predictor, for reads that begin at each of `times_us` after a write has met
    /// its quorum.
    ///
    /// # Panics
    ///
    /// Panics if N, R and W or the times are invalid.
    pub fn new(setup: &Setup, times_us: &[u64], trial_count: u32) -> Self {
        let (n, r, w) = setup.quorum_sizes;
        let mut legs = setup.preset.legs();
        if setup.levels.is_some() {
            // With consistency levels, the nodes alternate between two data centres, which the predictor calls regions.
            // A `Layout` lists the region of each node, with the key's `n` replicas first.
            let regions = (0..n).chain(n..NODE_COUNT).map(|node| node % 2).collect();
            (legs.remote_ms, legs.layouts) =
                (CENTRE_DELAY_MS.into(), vec![Layout { weight: 1.0, regions }]);
        }
        let wars = Wars::new(n, r, w, setup.reads_to, legs);
        let mut wars = wars.expect("N, R and W are valid").with_coordinator(setup.coordinator);
        if let Some([read, write]) = setup.levels {
            wars = wars.with_levels(read, write);
        }
        let read_times_ms: Vec<f64> = times_us.iter().map(|us| *us as f64 / 1e3).collect();
        let mut prediction =
            Prediction::new(wars, &read_times_ms, 1).expect("the read times are valid");
        prediction.run(0..trial_count);
        Self { prediction }
    }

    /// Returns the number of trials that the cluster must run to bring its sampling noise down to `rmse_points`
    /// percentage points. The noise is the root mean square over all read times.
    pub fn trial_count_for(&self, rmse_points: f64) -> u32 {
        let shares = self.prediction.p_consistent();
        // A share `p` that is measured in `n` trials has the variance `p * (1 - p) / n`. Average that over the read
        // times, and solve for `n`.
        let variance_sum =
            shares.iter().map(|point| point.share.value * (1.0 - point.share.value)).sum::<f64>();
        let rmse = rmse_points / 100.0;
        (variance_sum / shares.len() as f64 / (rmse * rmse)).ceil() as u32
    }

    /// Compares the prediction with measurements, which must have been made for the same read times.
    pub fn compare(&self, measured: &Measured) -> Comparison {
        let prediction = &self.prediction;
        let pairs = prediction.p_consistent().into_iter().zip(&measured.fresh_counts);
        let freshness_curve = pairs.map(|(point, &fresh_count)| FreshShare {
            t_ms: point.t_ms,
            measured: f64::from(fresh_count) / f64::from(measured.trial_count),
            predicted: point.share.value,
        });
        Comparison {
            freshness_curve: freshness_curve.collect(),
            reads: LatencyComparison::new(&measured.read_latencies_us, |quantile| {
                prediction.read_latency(quantile)
            }),
            writes: LatencyComparison::new(&measured.write_latencies_us, |quantile| {
                prediction.write_latency(quantile)
            }),
        }
    }
}

impl Comparison {
    /// Returns the root mean square difference between the measured and predicted shares of fresh reads, in percentage
    /// points. The paper uses the same measure (section 5.2).
    pub fn rmse_points(&self) -> f64 {
        let differences = self.freshness_curve.iter().map(|share| share.measured - share.predicted);
        root_mean_square(differences) * 100.0
    }

    /// Returns the largest difference between a measured and a predicted share of fresh reads, in percentage points.
    pub fn max_error_points(&self) -> f64 {
        let differences =
            self.freshness_curve.iter().map(|share| (share.measured - share.predicted).abs());
        differences.fold(0.0, f64::max) * 100.0
    }
}

impl LatencyComparison {
    fn new(sorted_us: &[u64], predict_latency: impl Fn(f64) -> Option<Quantile>) -> Self {
        let quantiles = (1..100).map(|percent| f64::from(percent) / 100.0).chain([0.999]);
        let to_percentile = |quantile: f64| {
            let predicted_ms =
                predict_latency(quantile).map_or(f64::NAN, |estimate| estimate.value_ms);
            let share_of = |count: usize| count as f64 / sorted_us.len() as f64;
            let margin_ms = 0.001 + predicted_ms * RELATIVE_BUCKET_WIDTH;
            let from_us = (predicted_ms - margin_ms) * 1e3;
            let to_us = (predicted_ms + margin_ms) * 1e3;
            let count_below = sorted_us.partition_point(|us| (*us as f64) < from_us);
            let count_up_to = sorted_us.partition_point(|us| (*us as f64) <= to_us);
            Percentile {
                quantile,
                measured_ms: quantile_ms(sorted_us, quantile),
                predicted_ms,
                measured_share_bounds: (share_of(count_below), share_of(count_up_to)),
            }
        };
        Self {
            operation_count: sorted_us.len(),
            percentiles: quantiles.map(to_percentile).collect(),
        }
    }

    /// Returns the first entry of `percentiles` whose quantile is at least `quantile`, or `None` if there is none.
    pub fn percentile(&self, quantile: f64) -> Option<&Percentile> {
        self.percentiles.iter().find(|percentile| percentile.quantile >= quantile)
    }

    /// Returns the root mean square difference between the measured and predicted percentiles, as a percentage of the
    /// distance from the lowest to the highest predicted percentile. If the operation waits for no message, all
    /// latencies are zero, and so is the result.
    pub fn rmse_percent(&self) -> f64 {
        let [first, .., last] = &self.percentiles[..] else { return 0.0 };
        let range_ms = last.predicted_ms - first.predicted_ms;
        let differences = self
            .percentiles
            .iter()
            .map(|percentile| percentile.measured_ms - percentile.predicted_ms);
        let rmse_ms = root_mean_square(differences);
        if rmse_ms > 0.0 { rmse_ms / range_ms * 100.0 } else { 0.0 }
    }
}

fn root_mean_square(values: impl ExactSizeIterator<Item = f64>) -> f64 {
    let count = values.len().max(1) as f64;
    f64::sqrt(values.map(|value| value * value).sum::<f64>() / count)
}

/// Returns a quantile of the sorted latencies in milliseconds, or NaN if there are no latencies.
fn quantile_ms(sorted_us: &[u64], quantile: f64) -> f64 {
    let rank = (quantile * sorted_us.len() as f64) as usize;
    let quantile_us = sorted_us.get(rank).or(sorted_us.last());
    quantile_us.map_or(f64::NAN, |us| *us as f64 / 1e3)
}
