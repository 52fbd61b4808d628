//! Answers a [`Question`] by model checking: can a given anomaly, such as a stale read, happen?
//!
//! A [`Script`] is a few operations on one key, and an *outcome* is one combination of their results. An [`Inquiry`]
//! goes through the outcomes of all interleavings, until it finds an outcome with the anomaly. An interleaving consists
//! of *steps*. In each step, an operation begins, a message is delivered, or a fault occurs.

use ringside_language::{count, text};
use ringside_model_checker::{Faults, Limits};
use serde::{Deserialize, Serialize};

use super::{
    ModelCheckError, ModelSetup, OutcomeSearch, Question, Replay, Scope, Script, SearchProgress,
    ShortestRun,
};
use crate::lab::Lab;

/// The result of model checking: whether an anomaly can happen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ModelCheckResult {
    /// The anomaly happens in no interleaving within the scope.
    Never {
        /// The number of states that the search explored.
        state_count: u32,
        /// The operations, nodes and faults that the search covered.
        scope: Box<Scope>,
    },
    /// The anomaly can happen.
    Possible {
        /// The number of states that were explored until the anomaly was found.
        state_count: u32,
        /// The number of steps in the shortest run.
        step_count: u32,
        /// The shortest run that shows the anomaly.
        run: Box<ShortestRun>,
    },
    /// The search has reached a limit.
    Undecided {
        /// The number of states that were explored.
        state_count: u32,
        /// No run of up to this many steps shows the anomaly.
        step_count: u32,
    },
    /// Model checking does not support this case. The string gives the reason.
    Unsupported(String),
}

/// An incremental search that answers whether an anomaly can happen.
#[derive(Debug)]
pub struct Inquiry {
    question: Question,
    scope: Scope,
    search: OutcomeSearch,
    /// The replay of the shortest run, once the search has found it.
    found: Option<Box<Replay>>,
}

impl Inquiry {
    /// Prepares a search over the interleavings of the question's default script.
    pub fn new(setup: &ModelSetup, question: Question, limits: Limits) -> Self {
        Self::of_script(setup, setup.script(question), question, limits)
    }

    /// Prepares a search that uses the scenario's own nodes and scheduled requests. It picks the earliest few requests
    /// that could show the anomaly. If the scenario has no such requests, the search uses the question's default script
    /// with the scenario's settings.
    ///
    /// # Errors
    ///
    /// Returns the reason why the scenario can't be checked.
    pub fn of_scenario(
        lab: &Lab,
        question: Question,
        faults: Faults,
        limits: Limits,
    ) -> Result<Self, ModelCheckError> {
        // A node can lose its disk only in a crash.
        let can_lose_disk = faults.crashes > 0;
        let (setup, script, checked_request_count) =
            match Script::of_scenario(lab.scenario(), question, can_lose_disk) {
                Some(script) => {
                    let checked_request_count = script.operations.len();
                    (ModelSetup::of_scenario_nodes(lab)?, script, checked_request_count)
                }
                // Model checking does not support counters and sets.
                None if lab.scenario().has_data_types() => return Err(ModelCheckError::DataTypes),
                None => (ModelSetup::of_run(lab)?, question.script(), 0),
            };
        let mut inquiry = Self::of_script(&setup.with_faults(faults)?, script, question, limits);
        inquiry.scope.add_scenario_omissions(lab.scenario(), checked_request_count);
        Ok(inquiry)
    }

    fn of_script(setup: &ModelSetup, script: Script, question: Question, limits: Limits) -> Self {
        // Clients may never notice a lost write, so for that question the contents of the disks are part of the
        // outcome.
        let script =
            if question == Question::LostWrite { script.looking_for_lost_writes() } else { script };
        let scope = Scope::new(setup, &script, question);
        Self { question, scope, search: OutcomeSearch::new(setup, script, limits), found: None }
    }

    /// Returns the operations whose interleavings are checked.
    pub const fn script(&self) -> &Script {
        self.search.script()
    }

    /// Returns a description of what the search covers.
    pub const fn scope(&self) -> &Scope {
        &self.scope
    }

    /// Returns the number of states that were explored so far.
    pub fn state_count(&self) -> u32 {
        self.search.states()
    }

    /// Returns the replay of the shortest run, once the result is [`ModelCheckResult::Possible`].
    pub fn shortest_replay(&self) -> Option<&Replay> {
        self.found.as_deref()
    }

    /// Continues the search by up to `max_states` states. If this reaches a new outcome, checks the outcome for the
    /// anomaly. Returns the result once it is known, and otherwise `None`.
    pub fn advance(&mut self, max_states: u32) -> Option<ModelCheckResult> {
        let progress = self.search.advance(max_states);
        let state_count = self.search.states();
        match progress {
            Ok(SearchProgress::Searching) => None,
            Ok(SearchProgress::Outcome(replay)) => {
                // If this outcome does not have the anomaly, `?` returns `None`, and the search continues with the next
                // call.
                let request = self.question.first_anomaly_in(&replay.lab)?.request;
                let step_count = replay.steps.len() as u32;
                let [n, r, w] = self.search.setup().n_r_w();
                let title = format!("{}: N {n}, R {r}, W {w}", self.question.describe());
                self.found = Some(replay.clone());
                Some(match replay.into_run(title, request, self.search.is_shortest(step_count)) {
                    Ok(run) => {
                        ModelCheckResult::Possible { state_count, step_count, run: Box::new(run) }
                    }
                    Err(error) => ModelCheckResult::Unsupported(error.to_string()),
                })
            }
            Ok(SearchProgress::Exhausted) => {
                Some(ModelCheckResult::Never { state_count, scope: Box::new(self.scope.clone()) })
            }
            Ok(SearchProgress::Stopped(step_count)) => {
                Some(ModelCheckResult::Undecided { state_count, step_count })
            }
            Err(error) => Some(ModelCheckResult::Unsupported(error.to_string())),
        }
    }

    /// Runs the search to its end, and returns the result.
    pub fn finish(mut self) -> ModelCheckResult {
        loop {
            if let Some(result) = self.advance(u32::MAX) {
                return result;
            }
        }
    }
}

impl ModelCheckResult {
    /// Whether the anomaly can happen, or `None` if that is not known.
    pub const fn is_possible(&self) -> Option<bool> {
        match self {
            Self::Never { .. } => Some(false),
            Self::Possible { .. } => Some(true),
            Self::Undecided { .. } | Self::Unsupported(_) => None,
        }
    }

    /// Returns the scope within which the anomaly never happens, or `None` for any other result.
    pub fn scope(&self) -> Option<&Scope> {
        if let Self::Never { scope, .. } = self { Some(scope) } else { None }
    }

    /// Describes the evidence for the result in a sentence: the states that were checked, or the length of the run.
    pub fn describe(&self) -> String {
        match self {
            Self::Never { state_count, .. } => {
                count!(*state_count, "# state was checked.", "All # states were checked.")
            }
            Self::Possible { step_count, run, .. } if !run.is_shortest => {
                text!(
                    "One such run takes {moves} steps; there may be a shorter one.",
                    moves = step_count
                )
            }
            Self::Possible { step_count, .. } => {
                count!(
                    *step_count,
                    "The shortest such run takes # step.",
                    "The shortest such run takes # steps."
                )
            }
            Self::Undecided { state_count, step_count: 0 } => {
                count!(
                    *state_count,
                    "Not decided: # state checked.",
                    "Not decided: # states checked."
                )
            }
            Self::Undecided { state_count, step_count } => count!(
                *state_count,
                "Not decided: # state checked, covering all runs of up to {moves} steps.",
                "Not decided: # states checked, covering all runs of up to {moves} steps.",
                moves = step_count
            ),
            Self::Unsupported(reason) => text!("Not decided. {reason}"),
        }
    }
}
