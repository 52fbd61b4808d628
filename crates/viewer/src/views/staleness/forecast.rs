//! The predictor's jobs and their forecasts, as plain data.

use ringside_lab::format::Reason;
use ringside_lab::pbs::{Point, Prediction, PredictionReport, Quantile, Share, Wars};
use serde::{Deserialize, Serialize};

use super::WordedError;

/// A prediction to compute: the model, the times and the trials.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Job {
    pub(crate) wars: Wars,
    /// The times after the commit at which to predict the chance of a fresh read, in milliseconds.
    pub(crate) times_ms: Vec<f64>,
    pub(crate) trials: u32,
    /// The seed of the trials.
    pub(crate) seed: u64,
}

/// The purpose of a prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Purpose {
    /// The line of the staleness curve.
    Curve,
    /// The grey line of the staleness curve, for the previous N, R and W.
    PreviousCurve,
    /// A row of Compare, as the index of its job in the request.
    Row(u32),
}

/// A request from the viewer to the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum PredictorRequest {
    /// The job for the staleness curve, with the number of the request, which the answer repeats. It replaces any
    /// unfinished job for the curve.
    Curve(u32, Box<Job>),
    /// The job for the curve of the previous N, R and W, with the number of the request for the curve. It waits while
    /// the curve is being computed.
    PreviousCurve(u32, Box<Job>),
    /// The jobs for the rows of Compare, with the number of the request, which the answers repeat. They replace any
    /// unfinished jobs for rows, and wait while a curve is being computed.
    Rows(u32, Vec<Job>),
}

/// An answer of the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Answer {
    pub(crate) request_number: u32,
    /// The curve or the row that the answer is for.
    pub(crate) purpose: Purpose,
    /// The forecast, or the reason why the job is invalid.
    pub(crate) outcome: Result<Forecast, WordedError>,
}

/// The final or intermediate result of a prediction.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Forecast {
    /// The number of trials so far.
    pub trials: u32,
    /// Pairs of a time after the commit, in milliseconds, and the chance of a fresh read at that time, sorted by time.
    pub fresh: Vec<(f64, Share)>,
    /// The times after the commit at which 99% and 99.9% of the reads are fresh.
    pub t_visibility_ms: Vec<Quantile>,
    /// The latency of reads: median, 99% and 99.9%.
    pub read_ms: Vec<Quantile>,
    /// The latency of writes: median, 99% and 99.9%.
    pub write_ms: Vec<Quantile>,
}

impl From<PredictionReport> for Forecast {
    fn from(report: PredictionReport) -> Self {
        let fresh = |point: Point| (point.t_ms, point.share);
        Self {
            trials: report.trials,
            fresh: report.p_consistent.into_iter().map(fresh).collect(),
            t_visibility_ms: report.t_visibility_ms,
            read_ms: report.read_ms,
            write_ms: report.write_ms,
        }
    }
}

/// The number of trials of the first slice, which is small so that the app soon shows a result.
const FIRST_SLICE_TRIALS: u32 = 50_000;

/// The number of trials of each further slice. Between slices the worker handles the messages that have arrived.
/// Browsers delay a timer by four milliseconds once timers are nested five deep, and at this size a million trials
/// finish before that happens.
const SLICE_TRIALS: u32 = 240_000;

/// A job in progress.
#[derive(Debug)]
pub(crate) struct RunningJob {
    /// The number of the request that contained the job.
    request_number: u32,
    purpose: Purpose,
    job: Job,
    /// The prediction so far, or the reason why the job is invalid. It is `None` until the first slice, because a
    /// prediction needs more than a megabyte of memory.
    prediction: Option<Result<Prediction, WordedError>>,
}

impl RunningJob {
    /// Wraps a job, without starting it.
    pub(crate) const fn new(request_number: u32, purpose: Purpose, job: Job) -> Self {
        Self { request_number, purpose, job, prediction: None }
    }

    /// Runs the next slice, and returns whether the job is finished. An invalid job finishes immediately.
    pub(crate) fn run_slice(&mut self) -> bool {
        let job = &self.job;
        let Ok(prediction) = self.prediction.get_or_insert_with(|| job.prediction()) else {
            return true;
        };
        let trials_done = prediction.trials();
        let slice_trials = if trials_done == 0 { FIRST_SLICE_TRIALS } else { SLICE_TRIALS };
        prediction.run(trials_done..trials_done.saturating_add(slice_trials).min(job.trials));
        prediction.trials() >= job.trials
    }

    /// Returns the answer so far, or `None` before the first slice.
    pub(crate) fn answer(&self) -> Option<Answer> {
        let forecast = |prediction: &Prediction| prediction.report().into();
        let outcome = self.prediction.as_ref()?.as_ref().map(forecast).map_err(Clone::clone);
        Some(Answer { request_number: self.request_number, purpose: self.purpose, outcome })
    }
}

impl Job {
    /// Builds the prediction, with no trials yet.
    ///
    /// # Errors
    ///
    /// Returns the reason if a time is invalid.
    fn prediction(&self) -> Result<Prediction, WordedError> {
        Prediction::new(self.wars.clone(), &self.times_ms, self.seed)
            .map_err(|error| WordedError::new(error.reason()))
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::pbs::{Clients, Coordinator, Preset, ReadsTo};

    use super::*;

    fn job() -> Job {
        let wars = Wars::new(3, 1, 1, ReadsTo::All, Preset::Wan.legs()).expect("a model");
        Job {
            wars: wars.with_coordinator(Coordinator::Replica).with_clients(Clients::SameRegion),
            times_ms: vec![0.0, 10.0],
            trials: FIRST_SLICE_TRIALS + SLICE_TRIALS + 7,
            seed: 1,
        }
    }

    #[test]
    fn slices_give_the_same_result_as_one_run() {
        let job = job();
        let mut work = RunningJob::new(5, Purpose::Curve, job.clone());
        assert_eq!(work.answer(), None);
        let slices = (1..9).find(|_| work.run_slice());
        assert_eq!(slices, Some(3));
        let mut at_once = job.prediction().expect("a possible job");
        at_once.run(0..job.trials);
        let expected = Answer {
            request_number: 5,
            purpose: Purpose::Curve,
            outcome: Ok(at_once.report().into()),
        };
        assert_eq!(work.answer(), Some(expected));
    }

    #[test]
    fn a_prediction_uses_the_model_of_its_job() {
        let job = job();
        assert_eq!(job.prediction().map(|prediction| prediction.wars().clone()), Ok(job.wars));
    }

    #[test]
    fn an_impossible_job_is_answered_with_the_reason() {
        let mut work = RunningJob::new(1, Purpose::Row(3), Job { times_ms: vec![-1.0], ..job() });
        assert!(work.run_slice());
        let reason =
            work.answer().map(|answer| answer.outcome.expect_err("a negative time").to_string());
        assert!(reason.as_ref().is_some_and(|reason| reason.contains("-1")), "{reason:?}");
    }

    #[test]
    fn requests_and_answers_survive_encoding_and_decoding() {
        let order = PredictorRequest::Rows(7, vec![job(), Job { seed: 2, ..job() }]);
        let bytes = postcard::to_vec(&order).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes), Ok(order));
        let mut work = RunningJob::new(7, Purpose::Row(1), job());
        work.run_slice();
        let answer = work.answer().expect("a slice has run");
        let bytes = postcard::to_vec(&answer).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes), Ok(answer));
    }
}
