//! Finds the first seed with which a scenario meets a condition, such as a read that goes back in time.
//!
//! [`Scan`] tries the seeds one by one, in ascending order. To search several seeds in parallel, share a [`Query`]
//! between threads instead. A run is searched in slices of a limited number of journal entries, so that the app or a
//! worker stays responsive.
//!
//! The search reuses the machinery of stories. A story is a list of steps, each of which waits for an event that is
//! described by a `Trigger`. So a condition is a `Trigger`, and searching for it means running a story with one step.

mod condition;

use std::sync::Arc;

use ringside_lab::frame::log;
use ringside_store::{Duration, Instant, RequestId};
use serde::{Deserialize, Serialize};

pub use condition::{ConditionError, condition_names, parse, suggested_conditions, to_json};

use ringside_lab::format::capitalised;
use ringside_lab::frame::{LogLine, Tone};
use ringside_lab::story::{Look, Step, StepSearch, Story, TimedStep, Trigger};
use ringside_lab::{Lab, Scenario, ScenarioError};
use ringside_sim::EntryKind;

/// The default number of seeds to try.
pub const DEFAULT_SEED_COUNT: u32 = 1_000;

/// A condition to search for, with the scenario whose runs are searched.
#[derive(Clone, Debug)]
pub struct Query {
    /// The scenario to search. Its story is replaced by a single step that waits for the condition.
    search_scenario: Scenario,
    /// The duration of the scenario that was passed to [`Query::new`]. `search_scenario` may have another duration,
    /// but the link in a result opens a run of the original duration.
    original_duration: Duration,
    condition: Trigger,
}

/// The search of the run with one particular seed.
#[derive(Debug)]
pub struct SeedSearch {
    seed: u64,
    step_search: StepSearch,
}

/// The state of a search after a call of `advance`.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchStatus {
    /// The search is not over yet.
    Searching,
    /// The run met the condition.
    Found(Found),
    /// The search ended without meeting the condition.
    NotFound,
}

/// A run that meets a condition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// The seed of the run.
    pub seed: u64,
    /// The first time at which the condition is met.
    pub at: Instant,
    /// The client operation or background task to which the matching event belongs, if any.
    pub request: Option<RequestId>,
    /// The key of that operation, or `None` if the event does not belong to a client operation.
    pub key: Option<String>,
    /// The event, as the event log describes it.
    pub caption: String,
    /// The link that opens the run at the time `at`.
    pub link: String,
}

impl Query {
    /// Creates a query that searches each run of `scenario` up to `until`, or to the scenario's end.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn new(
        scenario: &Scenario,
        condition: Trigger,
        until: Option<Duration>,
    ) -> Result<Self, ScenarioError> {
        let step = Step {
            when: condition.clone(),
            caption: condition.describe(),
            look: Look::default(),
            playback_time: None,
            stop: false,
            is_self_paced: false,
        };
        let story = Story { steps: vec![step], rules: Vec::new(), suggestion: String::new() };
        let mut search_scenario = scenario.clone();
        search_scenario.duration = until.unwrap_or(scenario.duration);
        search_scenario.story = Some(Arc::new(story));
        // The lab is opened only to validate the scenario.
        Lab::open(search_scenario.clone())?;
        Ok(Self { search_scenario, original_duration: scenario.duration, condition })
    }

    /// Creates a query for the scenario of a running lab, including any commands that the user has given.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn from_lab(lab: &Lab, condition: Trigger) -> Result<Self, ScenarioError> {
        Self::new(&scenario_of(lab), condition, None)
    }

    /// Returns the condition that is searched for.
    pub const fn condition(&self) -> &Trigger {
        &self.condition
    }

    /// Starts the search of a seed's run.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn begin(&self, seed: u64) -> Result<SeedSearch, ScenarioError> {
        let scenario = Scenario { seed, ..self.search_scenario.clone() };
        let no_condition_error = || ScenarioError::new("story", "there is no condition");
        let step_search = StepSearch::begin(&scenario)?.ok_or_else(no_condition_error)?;
        Ok(SeedSearch { seed, step_search })
    }

    /// Continues the search of a run for about `max_entries` journal entries.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn advance(
        &self,
        seed_search: &mut SeedSearch,
        max_entries: u64,
    ) -> Result<SearchStatus, ScenarioError> {
        if !seed_search.step_search.advance(max_entries) {
            return Ok(SearchStatus::Searching);
        }
        let Some(step) = seed_search.step_search.steps().first() else {
            return Ok(SearchStatus::NotFound);
        };
        self.build_result(seed_search.seed, step).map(SearchStatus::Found)
    }

    /// Replays the run of `seed` up to `step`, where the condition is met, and builds the result.
    fn build_result(&self, seed: u64, step: &TimedStep) -> Result<Found, ScenarioError> {
        let at = step.at;
        let request = step.request;
        let key = step.key.clone();
        let scenario = Scenario {
            seed,
            story: None,
            duration: self.original_duration,
            ..self.search_scenario.clone()
        };
        let mut lab = Lab::open(scenario)?;
        lab.advance_to(at);
        let caption = self.caption(&lab, step);
        let link = lab.link();
        Ok(Found { seed, at, request, key, caption, link })
    }

    /// Describes the event at `step`, which `lab` has just reached, with the lines of the event log.
    fn caption(&self, lab: &Lab, step: &TimedStep) -> String {
        let mut lines = log(lab, usize::MAX);
        lines.retain(|line| match step.request {
            Some(request) => line.request == Some(request),
            None => line.at == step.at,
        });
        let text_or_condition = |line: Option<&LogLine>| {
            line.map_or_else(|| capitalised(&self.condition.describe()), |line| line.text.clone())
        };
        // The line for an operation's end names its anomalies. Later lines are about slower replicas.
        let anomaly_line = lines.iter().rfind(|line| line.tone == Tone::Anomaly);
        match self.condition {
            Trigger::LostWrite(_) | Trigger::Overwritten(_) => {
                let loss = text_or_condition(anomaly_line);
                // Only the line for the write's beginning has its key and its value.
                let is_invocation = |line: &&LogLine| {
                    let mut entries = lab.journal(line.number..line.number + 1);
                    entries.any(|entry| matches!(entry.kind, EntryKind::Invoked { .. }))
                };
                match lines.first().filter(is_invocation) {
                    Some(write) => format!("{}. {loss}", write.text),
                    None => loss,
                }
            }
            Trigger::StaleRead(_)
            | Trigger::BackwardRead(_)
            | Trigger::MissedOwnWrite(_)
            | Trigger::Conflict(_) => text_or_condition(anomaly_line),
            _ => text_or_condition(lines.last()),
        }
    }
}

impl Found {
    /// Returns the URL fragment that opens the run at the time `at`, with the operation selected.
    pub fn url_fragment(&self) -> String {
        ringside_lab::url_fragment(&self.link, self.key.as_deref(), self.request)
    }
}

/// A search through seeds in ascending order, one run after the other.
#[derive(Debug)]
pub struct Scan {
    query: Query,
    /// The seed that is being searched, or that will be searched next.
    current_seed: u64,
    seeds_searched: u32,
    /// The number of seeds to try.
    seed_count: u32,
    /// The search of the run with `current_seed`, once it has started.
    seed_search: Option<SeedSearch>,
}

impl Scan {
    /// Creates a search through `seed_count` consecutive seeds, starting at `first_seed`.
    pub const fn new(query: Query, first_seed: u64, seed_count: u32) -> Self {
        Self { query, current_seed: first_seed, seeds_searched: 0, seed_count, seed_search: None }
    }

    /// Returns the number of seeds that have been searched without a match.
    pub const fn seeds_searched(&self) -> u32 {
        self.seeds_searched
    }

    /// Continues the search for about `max_entries` journal entries, or until the current run ends. Returns
    /// [`SearchStatus::NotFound`] once no seed is left.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn advance(&mut self, max_entries: u64) -> Result<SearchStatus, ScenarioError> {
        if self.seeds_searched >= self.seed_count {
            return Ok(SearchStatus::NotFound);
        }
        let mut seed_search = match self.seed_search.take() {
            Some(seed_search) => seed_search,
            None => self.query.begin(self.current_seed)?,
        };
        match self.query.advance(&mut seed_search, max_entries)? {
            SearchStatus::Searching => self.seed_search = Some(seed_search),
            SearchStatus::NotFound => {
                self.seeds_searched += 1;
                // Seeds wrap around, so that a scan can start at any seed.
                self.current_seed = self.current_seed.wrapping_add(1);
            }
            found @ SearchStatus::Found(_) => return Ok(found),
        }
        let is_over = self.seeds_searched >= self.seed_count;
        Ok(if is_over { SearchStatus::NotFound } else { SearchStatus::Searching })
    }
}

/// Returns a running lab's scenario for use in a [`Query`], with the user's commands added as events.
pub fn scenario_of(lab: &Lab) -> Scenario {
    if lab.commands().is_empty() { lab.scenario().clone() } else { lab.to_scenario() }
}
