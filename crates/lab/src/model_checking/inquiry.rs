//! Answers a [`Question`] by model checking: can a given anomaly, such as a stale read, happen?
//!
//! A [`Script`] is a few operations on one key, and an *outcome* is one combination of their results. An [`Inquiry`]
//! goes through the outcomes of all interleavings, until it finds an outcome with the anomaly. An interleaving consists
//! of *steps*. In each step, an operation begins, a message is delivered, or a fault occurs.

use std::sync::Arc;

use ringside_language::{count, text};
use ringside_model_checker::{Faults, Limits};
use ringside_store::{Duration, Instant, RequestId};
use serde::{Deserialize, Serialize};

use super::{
    ModelCheckError, ModelSetup, OutcomeSearch, Question, Replay, Scope, Script, SearchProgress,
};
use crate::format::Person;
use crate::lab::Lab;
use crate::run::{LinkError, url_fragment};
use crate::scenario::Scenario;
use crate::story::{Look, Step, Story, Trigger};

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

/// The shortest run that shows an anomaly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShortestRun {
    /// The run, encoded as the text of a link. The link opens the run just after the anomaly.
    pub link: String,
    /// The time at which the link opens the run.
    pub at: Instant,
    /// The key that the operations use.
    pub key: String,
    /// The operation that shows the anomaly, or `None` if that operation is not known.
    pub request: Option<RequestId>,
    /// The value that the client Ann writes and the client Ben reads before the first step, or `None` for a new key.
    pub initial_value: Option<String>,
    /// Sentences that describe the run's starting state. Empty for the default starting state.
    pub start_description: Vec<String>,
    /// The time of each step, with a sentence that describes the step.
    pub steps: Vec<(Instant, String)>,
    /// Whether it is certain that no run from any starting state shows the anomaly in fewer steps. This is `false` if
    /// the search reached a limit before it could tell.
    pub is_shortest: bool,
}

/// An incremental search that answers whether an anomaly can happen.
#[derive(Debug)]
pub struct Inquiry {
    question: Question,
    scope: Scope,
    search: OutcomeSearch,
}

impl Inquiry {
    /// Prepares a search over the interleavings of the question's default script.
    pub fn new(setup: &ModelSetup, question: Question, limits: Limits) -> Self {
        Self::of_script(setup, question.script(), question, limits)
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
        Self { question, scope, search: OutcomeSearch::new(setup, script, limits) }
    }

    /// Returns the operations whose interleavings are checked.
    pub const fn script(&self) -> &Script {
        self.search.script()
    }

    /// Returns a description of what the search covers.
    pub const fn scope(&self) -> &Scope {
        &self.scope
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
                Some(match self.build_shortest_run(*replay, request) {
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

    /// Turns a replay that shows the anomaly into a shareable run. The replay's commands become scheduled events of the
    /// run's scenario.
    fn build_shortest_run(
        &self,
        mut replay: Replay,
        request: Option<RequestId>,
    ) -> Result<ShortestRun, ModelCheckError> {
        let at = replay.lab.now();
        // The replay holds back messages to control their order. Release them, so that the shared run can continue.
        replay.release_all();
        let [n, r, w] = self.search.setup().n_r_w();
        let anomaly = self.question.describe();
        let step_descriptions = replay.steps.iter().map(|(_, description)| description);
        let sentences: Vec<&str> =
            replay.start_description.iter().chain(step_descriptions).map(String::as_str).collect();
        let scenario = Scenario {
            title: format!("{anomaly}: N {n}, R {r}, W {w}"),
            description: crate::format::shortened(&sentences.join(" "), 600),
            duration: (at + Duration::from_secs(1)).since(Instant::ZERO),
            ..replay.lab.to_scenario()
        };
        let mut lab = Lab::open(scenario)?;
        lab.advance_to(at);
        let Replay { start_description, steps, .. } = replay;
        let is_shortest = self.search.is_shortest(steps.len() as u32);
        let key = self.script().key.clone();
        Ok(ShortestRun {
            link: lab.link(),
            at,
            key,
            request,
            initial_value: self.script().initial_value.map(str::to_owned),
            start_description,
            steps,
            is_shortest,
        })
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

impl ShortestRun {
    /// Returns the URL fragment that opens the run just after the anomaly, and selects the operation that shows the
    /// anomaly.
    pub fn url_fragment(&self) -> String {
        url_fragment(&self.link, Some(&self.key), self.request)
    }

    /// Returns the story's first caption: what has happened before the first step, and then `first_step`.
    fn first_caption(&self, first_step: &str) -> String {
        let [writer, reader] = Person::ANN_AND_BEN.map(Person::name);
        let mut sentences = Vec::new();
        if let Some(value) = &self.initial_value {
            sentences.push(text!("{writer} has written {value}, and {reader} has read it."));
        }
        sentences.extend_from_slice(&self.start_description);
        sentences.push(first_step.to_owned());
        sentences.join(" ")
    }

    /// Returns the run's scenario with a story, which is a sequence of captions that the app shows as the run plays.
    /// There is one caption for each step, and a last one for the anomaly.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged.
    pub fn scenario(&self, question: Question) -> Result<Scenario, LinkError> {
        let scenario = Lab::open_link(&self.link)?.0.scenario().clone();
        // A `Step` is a step of the story, and not of the interleaving.
        let story_step = |at: Instant, caption: String| Step {
            when: Trigger::At(at.since(Instant::ZERO)),
            caption,
            look: Look { key: Some(self.key.clone()), ..Look::default() },
            playback_time: None,
            stop: false,
        };
        let mut story_steps: Vec<Step> = self
            .steps
            .iter()
            .map(|(at, description)| story_step(*at, description.clone()))
            .collect();
        story_steps
            .push(Step { stop: true, ..story_step(self.at, format!("{}.", question.describe())) });
        story_steps[0].caption = self.first_caption(&story_steps[0].caption);
        // The second caption explains held messages, because the app first shows them when that step begins.
        let held_note = text!("Messages between nodes are held until a step delivers them.");
        story_steps[1].caption = format!("{} {held_note}", story_steps[1].caption);
        // A story's `rules` are its conclusions: a sentence or two for the reader to remember.
        let conclusion = if self.is_shortest {
            text!("No run of these operations shows this in fewer steps.")
        } else {
            text!("The search reached its limit, so there may be a run with fewer steps.")
        };
        let rules = vec![conclusion.to_owned()];
        let suggestion = text!("Change R or W, and see whether it can still happen.").to_owned();
        Ok(Scenario {
            story: Some(Arc::new(Story { steps: story_steps, rules, suggestion })),
            ..scenario
        })
    }
}
