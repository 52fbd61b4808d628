//! The advisor's web worker, which predicts how each choice of N, R and W would perform with some latencies. A
//! prediction is a Monte Carlo simulation, which consists of many random *trials*.

use std::collections::VecDeque;

use ringside_planning::advisor::{Advice, Advisor, AdvisorSlo, Deployment};
use serde::{Deserialize, Serialize};

use super::{WordedError, Worker, decode, encode};

/// The number of trials of each prediction. A predicted share is then accurate to 0.3 percentage points.
const TRIALS: u32 = 100_000;
/// The trial counts at which the worker sends its current advice. The first count is small, so that a result appears
/// soon.
const ANSWER_AFTER_TRIALS: [u32; 3] = [4_000, 20_000, TRIALS];
/// The number of trials that the worker runs at a time. Between two such slices, it handles newly arrived requests.
const SLICE_TRIALS: u32 = 4_000;
/// The seed of all predictions, so that two SLOs are checked against the same trials.
const SEED: u64 = 1;

/// A job that predicts a range of choices of N, R and W.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdviceJob {
    /// The cluster to predict for: its message delays, how often a key is written, and how requests are routed.
    pub deployment: Deployment,
    /// The SLO that a choice has to meet.
    pub slo: AdvisorSlo,
    /// The smallest and the largest N.
    pub n_range: [u16; 2],
    /// The number of a key's replicas that may be down.
    pub down_count: u16,
}

/// The advice from the trials so far, or the reason why the job is invalid.
pub(crate) type AdvisorAnswer = Result<Advice, WordedError>;

/// The advisor's worker. Each request has a number, and each answer carries the number of its request.
#[derive(Debug, Default)]
pub struct AdvisorWorker {
    /// The requests that have not been started, each with its number.
    requests: VecDeque<(u32, AdviceJob)>,
    /// The unfinished prediction. A newer request replaces it.
    prediction: Option<Prediction>,
}

/// A prediction in progress.
#[derive(Debug)]
struct Prediction {
    /// The number of the request that started the prediction.
    request_number: u32,
    advisor: Advisor,
    /// The number of trials that have been run so far.
    trial_count: u32,
}

impl Worker for AdvisorWorker {
    fn receive(&mut self, request: &[u8]) {
        self.requests.push_back(decode(request));
    }

    fn is_busy(&self) -> bool {
        self.prediction.is_some() || !self.requests.is_empty()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let answer = match self.requests.pop_front() {
            Some((request_number, request)) => {
                (request_number, self.start_request(request_number, request)?)
            }
            None => self.run_next_slice()?,
        };
        Some(encode(&answer))
    }
}

impl AdvisorWorker {
    /// Starts a request, and returns its answer if the answer is available immediately.
    fn start_request(&mut self, request_number: u32, job: AdviceJob) -> Option<AdvisorAnswer> {
        self.prediction = None;
        match job.advisor() {
            Ok(advisor) => {
                self.prediction = Some(Prediction { request_number, advisor, trial_count: 0 });
            }
            Err(reason) => return Some(Err(reason)),
        }
        None
    }

    /// Runs the next slice of trials, and returns an answer if one is due.
    fn run_next_slice(&mut self) -> Option<(u32, AdvisorAnswer)> {
        let Prediction { request_number, advisor, trial_count } = self.prediction.as_mut()?;
        advisor.run(*trial_count..*trial_count + SLICE_TRIALS);
        *trial_count += SLICE_TRIALS;
        let answer = ANSWER_AFTER_TRIALS
            .contains(trial_count)
            .then(|| (*request_number, Ok(advisor.advice())));
        if *trial_count >= TRIALS {
            self.prediction = None;
        }
        answer
    }
}

impl AdviceJob {
    /// Creates the advisor for this job, without running any trials.
    fn advisor(self) -> Result<Advisor, WordedError> {
        let Self { deployment, slo, n_range: [min_n, max_n], down_count } = self;
        let advisor = Advisor::new(deployment, slo, min_n..=max_n, down_count, SEED);
        advisor.map_err(WordedError::new)
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::pbs::Preset;

    use super::*;

    #[test]
    fn requests_and_answers_survive_their_encoding() {
        let job = AdviceJob {
            deployment: Deployment::new(Preset::LnkdSsd.legs()),
            slo: "99% fresh after 1ms, read p99 <= 2ms".parse().expect("an SLO"),
            n_range: [2, 3],
            down_count: 1,
        };
        let request = job.clone();
        let bytes = postcard::to_allocvec(&request).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes), Ok(request));
        let mut advisor = job.advisor().expect("possible");
        advisor.run(0..SLICE_TRIALS);
        let advice = advisor.advice();
        assert_eq!(advice.rows.len(), 4 + 9);
        let bytes = postcard::to_allocvec(&advice).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes), Ok(advice));
    }
}
