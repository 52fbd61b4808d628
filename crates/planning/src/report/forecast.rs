//! The prediction of a run in a report.

use ringside_lab::views::staleness::model_parameters;
use ringside_staleness::pbs::{Prediction, PredictionReport, Share, TimesError};

use ringside_lab::Lab;
use ringside_lab::format::Reason;
use ringside_staleness::CurvePoint;

/// The number of trials, which leaves an uncertainty of 0.2 points.
const TRIALS: u32 = 200_000;
/// The seed of the trials: the default of `ringside predict`, which gives the same numbers with it.
const SEED: u64 = 1;
/// The times of the curve, as exponents of ten in sixteenths: from 10 µs to 10 s.
const CURVE_EXPONENTS: std::ops::RangeInclusive<i32> = -32..=64;

/// The PBS prediction for a run's current settings.
#[derive(Debug)]
pub(super) struct Forecast {
    pub(super) pbs_report: PredictionReport,
    /// The properties of the run that the model lacks, each in a sentence.
    pub(super) caveats: Vec<String>,
}

/// The reason why a run has no prediction.
#[derive(Debug, thiserror::Error)]
pub(super) enum ForecastError {
    /// The model cannot represent the run's parameters.
    #[error("{0}")]
    Model(ringside_lab::views::staleness::ModelError),
    /// The times of the curve are invalid.
    #[error("{}", .0.reason())]
    Times(TimesError),
}

impl Forecast {
    /// Makes the prediction for a run. Freshness is predicted at the mean time of each measured point, and at enough
    /// other times to draw a smooth line.
    ///
    /// # Errors
    ///
    /// The reason why the model can't have the run's parameters.
    pub(super) fn new(lab: &Lab, curve: &[CurvePoint]) -> Result<Self, ForecastError> {
        let parameters = model_parameters(lab).map_err(ForecastError::Model)?;
        let curve_times = CURVE_EXPONENTS.map(|step| libm::pow(10.0, f64::from(step) / 16.0));
        let measured_times = curve.iter().map(|point| point.mean_ms);
        let times_ms: Vec<f64> =
            std::iter::once(0.0).chain(curve_times).chain(measured_times).collect();
        let prediction = Prediction::new(parameters.wars, &times_ms, SEED);
        let mut prediction = prediction.map_err(ForecastError::Times)?;
        prediction.run(0..TRIALS);
        Ok(Self { pbs_report: prediction.report(), caveats: parameters.caveats })
    }

    /// Returns the chance of a fresh read at the first predicted time that is at least `ms`, or `None` if there is no
    /// such time.
    pub(super) fn fresh_at(&self, ms: f64) -> Option<Share> {
        let points = &self.pbs_report.p_consistent;
        points.get(points.partition_point(|point| point.t_ms < ms)).map(|point| point.share)
    }

    /// Returns the predicted chance of a fresh read, averaged over the reads of these measured points. Returns `None`
    /// if they have no reads.
    pub(super) fn fresh_among(&self, points: &[CurvePoint]) -> Option<Share> {
        let reads: u64 = points.iter().map(|point| point.reads).sum();
        let mut sum = Share { value: 0.0, low: 0.0, high: 0.0 };
        for point in points {
            let share = self.fresh_at(point.mean_ms)?;
            let weight = point.reads as f64 / reads as f64;
            sum.value += share.value * weight;
            sum.low += share.low * weight;
            sum.high += share.high * weight;
        }
        (reads > 0).then_some(sum)
    }
}
