//! The worker that searches for a run that meets a condition: first by model checking, then seed by seed.

use ringside_lab::model_checking::{Inquiry, ModelCheckResult, ModelSetup, Question, ShortestRun};
use ringside_lab::{Lab, LinkError, ScenarioError};
use ringside_teaching::find::{
    ConditionError, Found, Query, Scan, SearchStatus, parse, scenario_of,
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::panels::guarantees::worker::{LIMITS, STEP};
use crate::worker::{Worker, decode, encode};

/// The number of journal entries in a slice. Between slices the worker handles the messages that have arrived.
const SLICE_ENTRIES: u64 = 30_000;

/// The number of model-checking steps in a slice.
const MODEL_CHECK_STEPS: u32 = 20;

/// A search to carry out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FindJob {
    /// The link of a run. The search uses the run's scenario, including the user's manual actions.
    pub(crate) link: String,
    /// The condition, as JSON.
    pub(crate) condition: String,
    /// The number of seeds to try, starting with the scenario's own seed.
    pub(crate) seed_count: u32,
}

/// An answer of the worker: the progress or the result of a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum FindAnswer {
    /// The search has tried this number of seeds, and continues.
    Progress(u32),
    /// The first run that meets the condition.
    Found(Box<Found>),
    /// The shortest run that meets the condition in a small cluster with the same settings.
    Shortest(Question, Box<ShortestRun>),
    /// No run meets the condition.
    NotFound,
    /// The search cannot run, for this reason.
    Impossible(String),
}

/// The worker that searches for runs. Each request is a numbered search, and replaces any unfinished search. Each
/// answer repeats the number.
#[derive(Debug, Default)]
pub struct Finder {
    search: Option<(u32, FindWork)>,
}

impl Worker for Finder {
    fn receive(&mut self, request: &[u8]) {
        let (number, job) = decode(request);
        self.search = Some((number, FindWork::new(job)));
    }

    fn is_busy(&self) -> bool {
        self.search.is_some()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let (number, search) = self.search.as_mut()?;
        let answer = search.run_slice()?;
        let bytes = encode(&(*number, &answer));
        if !matches!(answer, FindAnswer::Progress(_)) {
            self.search = None;
        }
        Some(bytes)
    }
}

/// The reason why a search cannot run.
#[derive(Debug, Error)]
enum FindError {
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error(transparent)]
    Condition(#[from] ConditionError),
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

/// A search in progress.
#[derive(Debug)]
struct FindWork {
    job: FindJob,
    /// The search through seeds, or `None` before the first slice.
    scan: Option<Scan>,
    /// The model check, which runs before the search through seeds.
    model_check: Option<(Question, Inquiry)>,
}

impl FindWork {
    /// Wraps a job, without starting it.
    const fn new(job: FindJob) -> Self {
        Self { job, scan: None, model_check: None }
    }

    /// Runs the next slice, and returns an answer if there is something new to report. Every answer except
    /// [`FindAnswer::Progress`] is final.
    fn run_slice(&mut self) -> Option<FindAnswer> {
        self.advance().unwrap_or_else(|error| Some(FindAnswer::Impossible(error.to_string())))
    }

    fn advance(&mut self) -> Result<Option<FindAnswer>, FindError> {
        let scan = match &mut self.scan {
            Some(scan) => scan,
            none => {
                let (scan, model_check) = self.job.build_searches()?;
                self.model_check = model_check;
                none.insert(scan)
            }
        };
        if let Some((question, inquiry)) = &mut self.model_check {
            match (0..MODEL_CHECK_STEPS).find_map(|_| inquiry.advance(STEP)) {
                None => return Ok(None),
                Some(ModelCheckResult::Possible { run, .. }) => {
                    return Ok(Some(FindAnswer::Shortest(*question, run)));
                }
                // Continue with the seeds: a run with faults and timers may do what no checked interleaving does.
                Some(_) => self.model_check = None,
            }
        }
        let searched_before = scan.seeds_searched();
        let progress = scan.advance(SLICE_ENTRIES)?;
        Ok(match progress {
            SearchStatus::Searching => (scan.seeds_searched() > searched_before)
                .then(|| FindAnswer::Progress(scan.seeds_searched())),
            SearchStatus::Found(found) => Some(FindAnswer::Found(Box::new(found))),
            SearchStatus::NotFound => Some(FindAnswer::NotFound),
        })
    }
}

impl FindJob {
    /// Builds the search through seeds, and the model check if the condition and the run support one.
    fn build_searches(&self) -> Result<(Scan, Option<(Question, Inquiry)>), FindError> {
        let (mut lab, moment) = Lab::open_link(&self.link)?;
        lab.advance_to(moment);
        let condition = parse(&[&self.condition])?;
        let model_check_input =
            Question::from_condition(&condition).zip(ModelSetup::of_run(&lab).ok());
        let model_check = model_check_input
            .map(|(question, setup)| (question, Inquiry::new(&setup, question, LIMITS)));
        let scenario = scenario_of(&lab);
        let query = Query::new(&scenario, condition, None)?;
        Ok((Scan::new(query, scenario.seed, self.seed_count), model_check))
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use ringside_lab::BuiltIn;

    use super::*;

    fn job(condition: &str, seed_count: u32) -> FindJob {
        let scenario = BuiltIn::find("latency-alone").expect("built in").scenario();
        let mut lab = Lab::open(scenario.expect("a scenario")).expect("a run");
        FindJob { link: lab.link(), condition: condition.to_owned(), seed_count }
    }

    /// Runs a job to its end, and returns the last answer with the progress before.
    fn answers(job: FindJob) -> (FindAnswer, Vec<u32>) {
        let mut work = FindWork::new(job);
        let mut progress = Vec::new();
        loop {
            match work.run_slice() {
                None => {}
                Some(FindAnswer::Progress(seeds)) => progress.push(seeds),
                Some(last) => return (last, progress),
            }
        }
    }

    #[test]
    fn a_search_tells_its_progress_and_its_end() {
        let (last, progress) = answers(job(r#"{"changed":"wipe"}"#, 3));
        assert_eq!((last, progress), (FindAnswer::NotFound, vec![1, 2]));
        let (last, progress) = answers(job(r#"{"stale_read":{}}"#, 50));
        assert!(
            matches!(last, FindAnswer::Shortest(Question::StaleRead, _)) && progress.is_empty()
        );
        // No order has a key of the load.
        let (last, _) = answers(job(r#"{"stale_read":{"key":"k0"}}"#, 50));
        let FindAnswer::Found(found) = last else { panic!("R = W = 1 lets reads be stale") };
        assert!(found.caption.contains("stale by"), "{found:?}");
    }

    #[test]
    fn an_impossible_search_is_answered_with_the_reason() {
        let (last, _) = answers(job("at 2s", 1));
        assert_matches!(last, FindAnswer::Impossible(reason) if reason.contains("name an event instead")
        );
        let damaged = FindJob { link: "abc".to_owned(), ..job("stale-read", 1) };
        assert_matches!(answers(damaged).0, FindAnswer::Impossible(_));
    }
}
