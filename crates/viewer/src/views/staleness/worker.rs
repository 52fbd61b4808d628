//! The worker that predicts staleness with PBS.

use std::collections::VecDeque;

use super::forecast::{Answer, PredictorRequest, Purpose, RunningJob};
use crate::worker::{Worker, decode, encode};

/// The predictor. It computes the curve first, then the previous curve, and then the rows.
#[derive(Debug, Default)]
pub struct Predictor {
    /// The curve's job, and whether an answer of it was already posted.
    curve: Option<(RunningJob, bool)>,
    previous_curve: Option<RunningJob>,
    /// The unfinished jobs of the rows of Compare, in their order.
    rows: VecDeque<RunningJob>,
}

impl Worker for Predictor {
    fn receive(&mut self, request: &[u8]) {
        self.accept(decode(request));
    }

    fn is_busy(&self) -> bool {
        self.curve.is_some() || self.previous_curve.is_some() || !self.rows.is_empty()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        self.run_slice().map(|answer| encode(&answer))
    }
}

impl Predictor {
    /// Accepts a request, which replaces any older request of the same kind.
    fn accept(&mut self, request: PredictorRequest) {
        match request {
            PredictorRequest::Curve(number, job) => {
                self.curve = Some((RunningJob::new(number, Purpose::Curve, *job), false));
            }
            PredictorRequest::PreviousCurve(number, job) => {
                self.previous_curve = Some(RunningJob::new(number, Purpose::PreviousCurve, *job));
            }
            PredictorRequest::Rows(number, jobs) => {
                let rows = (0..).map(Purpose::Row).zip(jobs);
                self.rows =
                    rows.map(|(purpose, job)| RunningJob::new(number, purpose, job)).collect();
            }
        }
    }

    /// Runs a slice of the first job. Returns the answer to post, or `None` if there is none: only the first
    /// slice of a curve and finished jobs are answered. The early answer lets a changed setting soon show its
    /// effect.
    fn run_slice(&mut self) -> Option<Answer> {
        if let Some((work, posted)) = &mut self.curve {
            let ready = work.run_slice();
            let answer = if ready || !*posted { work.answer() } else { None };
            *posted = true;
            if ready {
                self.curve = None;
            }
            return answer;
        }
        let work = self.previous_curve.as_mut().or(self.rows.front_mut())?;
        if !work.run_slice() {
            return None;
        }
        self.previous_curve.take().or_else(|| self.rows.pop_front())?.answer()
    }
}
