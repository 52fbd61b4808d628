//! PBS predictions for a combination.

use serde::{Deserialize, Serialize};

use ringside_lab::Lab;
use ringside_lab::views::staleness;
use ringside_staleness::pbs::{Prediction, Quantile};

/// The number of trials between two calls of `stop`.
const TRIALS_PER_SLICE: u32 = 20_000;

/// The PBS prediction for a combination, from its settings alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SweepPrediction {
    /// The predicted figures, or `None` if nothing can be predicted.
    pub figures: Option<SweepFigures>,
    /// The properties of the run that the model lacks, or the reason why nothing can be predicted.
    pub caveats: Vec<String>,
}

/// Predicted figures. Times are in nanoseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SweepFigures {
    /// The number of trials.
    pub trials: u32,
    /// The number of trials in which a read that began right at the write's acknowledgement was fresh.
    pub fresh_at_once: u32,
    /// The time after the acknowledgement from which 99.9% of the reads are fresh.
    pub t_visibility_ns: u64,
    /// The 99.9th percentile of the latency of reads.
    #[serde(rename = "read_ns")]
    pub read_p99_9_ns: u64,
    /// The 99.9th percentile of the latency of writes.
    #[serde(rename = "write_ns")]
    pub write_p99_9_ns: u64,
}

impl SweepPrediction {
    /// Makes the prediction for a run's current settings. Returns `None` if `stop` returns `true`.
    pub(super) fn run(lab: &Lab, trials: u32, stop: &dyn Fn() -> bool) -> Option<Self> {
        let model_parameters = match staleness::model_parameters(lab) {
            Ok(model_parameters) => model_parameters,
            Err(error) => return Some(Self { figures: None, caveats: vec![error.to_string()] }),
        };
        let mut caveats = model_parameters.caveats;
        if lab.scenario().events.iter().any(|event| event.command.request().is_none()) {
            caveats.push(
                "Scheduled events change the run, but the model uses only the initial settings."
                    .into(),
            );
        }
        // Each combination has the same seed, so that differences come from the settings.
        let Ok(mut prediction) = Prediction::new(model_parameters.wars, &[], 1) else {
            return Some(Self { figures: None, caveats });
        };
        for start in (0..trials).step_by(TRIALS_PER_SLICE as usize) {
            if stop() {
                return None;
            }
            prediction.run(start..start.saturating_add(TRIALS_PER_SLICE).min(trials));
        }
        Some(Self { figures: SweepFigures::from_prediction(&prediction), caveats })
    }
}

impl SweepFigures {
    /// Returns the figures of a prediction, or `None` before its first trial.
    fn from_prediction(prediction: &Prediction) -> Option<Self> {
        let trials = prediction.trials();
        let ns = |quantile: Quantile| (quantile.value_ms * 1e6).round() as u64;
        Some(Self {
            trials,
            fresh_at_once: (prediction.p_at_once()?.value * f64::from(trials)).round() as u32,
            t_visibility_ns: ns(prediction.t_visibility(0.999)?),
            read_p99_9_ns: ns(prediction.read_latency(0.999)?),
            write_p99_9_ns: ns(prediction.write_latency(0.999)?),
        })
    }
}
