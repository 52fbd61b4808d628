//! Questions of a lesson. The run decides which answer is right.

use ringside_language::text;
use ringside_store::{Duration, Instant, NodeId};
use serde::{Deserialize, Serialize};

use super::Illustration;
use super::condition::Condition;
use super::evaluation::Evaluation;
use super::evidence::ConditionResult;
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;
use ringside_lab::story::{Look, TimedStory};

/// A multiple-choice question. The run pauses while the question is asked.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// The key of the question in the lesson's texts.
    pub id: String,
    /// The number of the step after which the question is asked, starting at 1.
    #[serde(rename = "after")]
    pub asked_after_step: u16,
    /// The view and the key to show with the question. By default the step's view is shown, or no picture if arithmetic
    /// alone answers the question.
    #[serde(default, skip_serializing_if = "Look::is_default")]
    pub look: Look,
    /// The number of the step that shows the answer, or `None` for the first step by which the run has decided it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "shown_by")]
    pub answer_step: Option<u16>,
    /// The virtual time to simulate to find the answer, or `None` to simulate up to the next step. In a self-paced
    /// run, that is the step that shows the answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub within: Option<Duration>,
    /// The line of the example that each choice replaces with its own, starting at 1. The store then plays the student's choice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// The possible answers.
    pub choices: Vec<Choice>,
    /// The ID of the choice that the lesson's text explains as correct. If the run contradicts it, the lesson is
    /// flawed.
    #[serde(rename = "explains")]
    pub explained_choice_id: String,
}

/// A possible answer to a question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Choice {
    /// The key of the choice in the lesson's texts.
    pub id: String,
    /// The node that the student can tap to give this answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<NodeId>,
    /// The hash of the left Merkle tree that the student can tap instead, numbered as in [`Condition::HashDiffers`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hash: Option<u32>,
    /// The text that takes the place of the question's line. The choice's condition is then about its own run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<String>,
    /// The key that the picture shows after this choice's line, if it is wrong.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The condition on the run under which the choice is right.
    pub when: Condition,
    /// The built-in scenario that refutes a wrong choice, or `None` if the question's own run refutes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refuted_by: Option<String>,
}

/// The answer to a question, as decided by the run.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// Whether each choice's condition holds, in the order of the choices.
    pub findings: Vec<ConditionResult>,
}

impl Answer {
    /// Returns the index of the correct choice, or `None` unless exactly one choice is correct.
    pub fn correct_index(&self) -> Option<usize> {
        let mut correct = self.findings.iter().enumerate().filter(|(_, finding)| finding.holds);
        let first = correct.next()?.0;
        correct.next().is_none().then_some(first)
    }
}

impl Question {
    /// Whether the run decides which answer is right, and not arithmetic alone.
    pub fn is_about_run(&self) -> bool {
        self.choices.iter().any(|choice| choice.when.is_about_run())
    }

    /// Whether the picture shows the student's own choice, so that they can try another.
    pub fn shows_own_choice(&self) -> bool {
        self.line.is_some() || matches!(self.illustration(None), Some(Illustration::Quorums { .. }))
    }

    /// Whether a picture of the run is shown with the question.
    pub fn has_picture(&self) -> bool {
        self.look.view.is_some() || self.line.is_some() || self.is_about_run()
    }

    /// Returns the index of the step that shows the answer, if the question specifies that step.
    pub fn answer_step_index(&self) -> Option<usize> {
        self.answer_step.map(|step| usize::from(step).saturating_sub(1))
    }

    /// Returns the index of the step after which the question is asked.
    pub const fn step_index(&self) -> usize {
        (self.asked_after_step as usize).saturating_sub(1)
    }

    /// Starts the evaluation that answers the question by simulating ahead from the question's step. `timed_story` is the
    /// scenario's story, with the time of each step.
    ///
    /// # Errors
    ///
    /// Returns an error if the scenario is invalid, or if the run does not reach a step that the question names.
    pub fn ask(
        &self,
        scenario: Scenario,
        timed_story: &TimedStory,
    ) -> Result<Evaluation, ScenarioError> {
        let unreached_error = || {
            let reason = text!("the run does not reach step {step}", step = self.asked_after_step);
            ScenarioError::new("after", reason)
        };
        let from = timed_story.steps.get(self.step_index()).ok_or_else(unreached_error)?.at;
        if let Some(step) =
            self.answer_step.filter(|step| usize::from(*step) > timed_story.steps.len())
        {
            return Err(ScenarioError::new(
                "shown_by",
                text!("the run does not reach step {step}"),
            ));
        }
        let answer_step = self.answer_step_index().and_then(|index| timed_story.steps.get(index));
        let next = answer_step
            .filter(|step| step.definition.is_self_paced)
            .or(timed_story.steps.get(self.step_index() + 1))
            .map(|step| step.at);
        let end = Instant::ZERO + scenario.duration;
        let until = self.within.map(|within| from + within).or(next).unwrap_or(end);
        let conditions = self.choices.iter().map(|choice| choice.when.clone());
        Evaluation::new(scenario, from, until, conditions.collect())
    }
}
