//! Predictions for one choice of N, R and W, as ranges that reflect the file's limited resolution.

use ringside_staleness::pbs::{Legs, Point, Prediction, PredictionReport, Quantile, Share};
use serde::Serialize;

use super::Model;
use super::ranges::{RangePlan, TimeKind, TrialResults, legs_from_round_trips};

/// The results under one assumption.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ModelPrediction {
    /// The results that depend only on measured times.
    #[serde(flatten)]
    pub report: PredictionReport,
    /// The quantiles that are left out of `report`.
    pub not_measured: Unmeasured,
}

/// The quantiles, from 0 to 1, that depend on times above the last percentile of a file.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Unmeasured {
    /// The unmeasured quantiles of t-visibility, the time after which reads are fresh.
    pub t_visibility: Vec<f64>,
    /// The unmeasured quantiles of read latency.
    pub read: Vec<f64>,
    /// The unmeasured quantiles of write latency.
    pub write: Vec<f64>,
}

impl TrialResults for Prediction {
    fn trial_count(&self) -> u32 {
        self.trials()
    }

    fn fresh_bounds(&self, t_ms: f64) -> Option<[f64; 2]> {
        let point = self
            .p_consistent()
            .into_iter()
            .find(|point| point.t_ms.total_cmp(&(t_ms + 0.0)).is_eq())?;
        Some([point.share.low, point.share.high])
    }

    fn time_quantile(&self, time: TimeKind, quantile: f64) -> Option<Quantile> {
        match time {
            TimeKind::Visibility => self.t_visibility(quantile),
            TimeKind::Read => self.read_latency(quantile),
            TimeKind::Write => self.write_latency(quantile),
        }
    }
}

/// Returns the results for each model, including the chance of a fresh read at each of `times_ms`. `run` runs the
/// trials for one set of legs and a list of times.
///
/// # Errors
///
/// The first error of `run`.
pub fn predict<E>(
    models: &[Model],
    times_ms: &[f64],
    mut run: impl FnMut(Legs, &[f64]) -> Result<Prediction, E>,
) -> Result<Vec<ModelPrediction>, E> {
    let mut ranges = RangePlan::new(models);
    let add_best_estimate = |model: &Model| {
        let round_trip_legs = model.measured.as_ref().map(|measured| {
            legs_from_round_trips(measured.reads.samples(), measured.writes.samples())
        });
        (ranges.intern(model.legs.clone()), round_trip_legs.map(|legs| ranges.intern(legs)))
    };
    let best_estimates: Vec<(usize, Option<usize>)> =
        models.iter().map(add_best_estimate).collect();
    let all_times_ms = ranges.times_to_predict_ms(times_ms);
    let outcomes: Vec<Prediction> = ranges
        .leg_sets
        .into_iter()
        .map(|legs| run(legs, &all_times_ms))
        .collect::<Result<_, _>>()?;
    let predicted =
        ranges.models.iter().zip(best_estimates).map(|(ranges, (legs_index, round_trip_index))| {
            let mut report = outcomes[legs_index].report();
            report.p_consistent.retain(|point| times_ms.contains(&point.t_ms));
            let mut not_measured = Unmeasured::default();
            let Some(round_trip_report) = round_trip_index.map(|index| outcomes[index].report())
            else {
                return ModelPrediction { report, not_measured };
            };
            let with_range = |point: &Point| {
                let [low, high] = ranges.fresh_range(&outcomes, point.t_ms)?.overall;
                let value = point.share.value;
                Some(Point {
                    share: Share { value, low: low.min(value), high: high.max(value) },
                    ..*point
                })
            };
            report.p_consistent = report.p_consistent.iter().filter_map(with_range).collect();
            let with_ranges = |time: TimeKind, quantiles: &[Quantile], left_out: &mut Vec<f64>| {
                let measured = quantiles.iter().filter_map(|quantile| {
                    let span = ranges.time_range(&outcomes, time, quantile.quantile)?;
                    let high_ms = span.high.or_else(|| {
                        left_out.push(quantile.quantile);
                        None
                    })?;
                    Some(Quantile {
                        value_ms: quantile.value_ms.clamp(span.low, high_ms),
                        low_ms: span.low,
                        high_ms: span.high,
                        ..*quantile
                    })
                });
                measured.collect()
            };
            report.t_visibility_ms = with_ranges(
                TimeKind::Visibility,
                &report.t_visibility_ms,
                &mut not_measured.t_visibility,
            );
            report.read_ms =
                with_ranges(TimeKind::Read, &round_trip_report.read_ms, &mut not_measured.read);
            report.write_ms =
                with_ranges(TimeKind::Write, &round_trip_report.write_ms, &mut not_measured.write);
            ModelPrediction { report, not_measured }
        });
    Ok(predicted.collect())
}
