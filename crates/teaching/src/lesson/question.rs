//! Questions of a lesson. The run decides which answer is right.

use ringside_language::text;
use ringside_store::{Duration, Instant};
use serde::{Deserialize, Serialize};

use super::condition::Condition;
use super::evidence::Finding;
use super::trial::Trial;
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;
use ringside_lab::story::{Look, Telling};

/// A question. The run stands still while it is asked.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// The key of the question among the texts.
    pub id: String,
    /// The number of the step after which it is asked, from 1 on.
    pub after: u16,
    /// The view and the key that it is about. Without them, it is asked over the view of its step; a question that
    /// arithmetic answers is then asked without a picture.
    #[serde(default, skip_serializing_if = "Look::is_default")]
    pub look: Look,
    /// The number of the step that shows its answer, or `None` for the first step by which the run has decided it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shown_by: Option<u16>,
    /// The virtual time that the answer takes, or `None` if the next step shows it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub within: Option<Duration>,
    /// The choices.
    pub choices: Vec<Choice>,
    /// The choice that the explanation takes for the right one. If the run contradicts it, the lesson is flawed.
    pub explains: String,
}

/// A choice of a question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Choice {
    /// The key of the choice among the texts.
    pub id: String,
    /// The condition on the run under which the choice is right.
    pub when: Condition,
    /// The built-in scenario that refutes a wrong choice, or `None` if the run of the question does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refuted_by: Option<String>,
}

/// The answer to a question, as the run gives it.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The finding on each choice, in order.
    pub findings: Vec<Finding>,
}

impl Answer {
    /// Returns the index of the right choice, or `None` if the run makes none of them right, or several.
    pub fn right(&self) -> Option<usize> {
        let mut right = self.findings.iter().enumerate().filter(|(_, it)| it.holds);
        let first = right.next()?.0;
        right.next().is_none().then_some(first)
    }
}

impl Question {
    /// Whether the run decides which answer is right, and not arithmetic alone.
    pub fn is_about_run(&self) -> bool {
        self.choices.iter().any(|choice| choice.when.is_about_run())
    }

    /// Whether it is asked over a picture of the run.
    pub fn has_picture(&self) -> bool {
        self.look.lens.is_some() || self.is_about_run()
    }

    /// The index of the step that shows its answer, if it names one.
    pub fn shown_index(&self) -> Option<usize> {
        self.shown_by.map(|step| usize::from(step).saturating_sub(1))
    }

    /// The index of the step after which it is asked.
    pub const fn index(&self) -> usize {
        (self.after as usize).saturating_sub(1)
    }

    /// Begins the trial that answers the question: the scenario runs on from the question's step. `telling` is the story
    /// of the same scenario, with its moments.
    ///
    /// # Errors
    ///
    /// Names the field that is impossible, or the step that the run did not come to.
    pub fn ask(&self, scenario: Scenario, telling: &Telling) -> Result<Trial, ScenarioError> {
        let missing = || {
            let reason = text!("the run does not reach step {step}", step = self.after);
            ScenarioError::new("after", reason)
        };
        let from = telling.steps.get(self.index()).ok_or_else(missing)?.at;
        if let Some(step) = self.shown_by.filter(|step| usize::from(*step) > telling.steps.len()) {
            return Err(ScenarioError::new(
                "shown_by",
                text!("the run does not reach step {step}"),
            ));
        }
        let next = telling.steps.get(self.index() + 1).map(|step| step.at);
        let end = Instant::ZERO + scenario.duration;
        let until = self.within.map(|within| from + within).or(next).unwrap_or(end);
        let conditions = self.choices.iter().map(|choice| choice.when.clone());
        Trial::new(scenario, from, until, conditions.collect())
    }
}
