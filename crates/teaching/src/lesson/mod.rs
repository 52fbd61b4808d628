//! Lessons: narrated runs with multiple-choice questions, and optionally a challenge at the end.
//!
//! A lesson plays scenarios, each with a story. A story is a list of steps, and each step shows a caption when a
//! certain event happens. At a question the run pauses, and the student predicts what happens next. The correct choice
//! is not stored. Instead, each choice has a condition, and a [`Trial`] simulates the run ahead to find out which
//! condition holds.
//!
//! In a challenge, the student gives commands to meet some goals, and hands in a link to the run. [`grade`] replays
//! that run and checks the goals.
//!
//! A lesson's texts are kept in a separate table, and are referred to by key, so that they can be translated.
//!
//! Lesson files spell some fields differently. A `serde(rename)` attribute gives the spelling in the file.

mod built_in;
mod check;
mod condition;
mod evidence;
mod figure;
mod grade;
mod illustration;
mod question;
mod simplified;
mod source;
mod text;
mod trial;
mod warnings;

pub use built_in::{LESSONS, built_in};
pub use check::{Flaw, Report};
pub use condition::Condition;
pub use evidence::Finding;
pub use figure::Figure;
pub use grade::{
    CriterionVerdict, GradeError, Grader, Grading, challenge_lesson_name,
    challenge_parameter_value, grade,
};
pub use illustration::Illustration;
pub use question::{Answer, Choice, Question};
pub use simplified::{Simplified, simplified};
pub use source::Source;
pub use text::Text;
pub use trial::Trial;

use std::sync::Arc;

use ringside_language::text;
use ringside_store::Duration;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use ringside_lab::Command;
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;
use ringside_lab::scenario::Event;
use ringside_lab::story::{Look, Step, Story, Trigger};

/// The version of the lesson format that this program reads.
pub const FORMAT: u32 = 1;

/// A lesson: a series of runs with questions, a scenario to explore, and an optional challenge.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The version of the lesson format: 1.
    pub format: u32,
    /// The name of the lesson on the command line and in URLs.
    pub name: String,
    /// The number of minutes that the lesson takes, without the challenge.
    pub minutes: u16,
    /// The names of the lessons that this lesson builds on.
    #[serde(default)]
    #[serde(rename = "after")]
    pub prerequisites: Vec<String>,
    /// The runs, in order.
    pub runs: Vec<LessonRun>,
    /// A scenario that the student can explore freely after the lesson.
    #[serde(rename = "free")]
    pub free_scenario: Source,
    /// The challenge at the end, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub challenge: Option<Challenge>,
    /// The lesson's texts, by key.
    #[serde(default)]
    pub text: Text,
}

/// One run of a lesson: a scenario with a story and questions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonRun {
    /// The name of a built-in scenario, or a whole scenario as a JSON object.
    pub scenario: Value,
    /// Overrides for the scenario's fields, by path, such as `cluster.r`.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    #[serde(rename = "set")]
    pub overrides: Map<String, Value>,
    /// The steps of the story. If the list is empty, the scenario's own story is used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<LessonStep>,
    /// The questions, in the order in which the story asks them.
    #[serde(default)]
    pub questions: Vec<Question>,
}

/// A step of a story that the lesson defines itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonStep {
    /// The event that triggers the step.
    pub when: Trigger,
    /// The key under which [`Lesson::text`] holds the step's caption.
    #[serde(rename = "says")]
    pub caption_key: String,
    /// What the app shows from this step on: the view, the selected key of the store, and the highlighted nodes.
    #[serde(default)]
    pub look: Look,
    /// The real time that playback takes from the previous step to this step, or `None` for the default speed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "over")]
    pub playback_time: Option<Duration>,
}

/// A challenge: a run in which the student gives commands to meet a set of goals.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Challenge {
    /// The name of a built-in scenario, or a whole scenario as a JSON object.
    pub scenario: Value,
    /// Overrides for the scenario's fields, by path, such as `cluster.r`.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    #[serde(rename = "set")]
    pub overrides: Map<String, Value>,
    /// The virtual time at which the challenge ends. The student's run must last until then.
    #[serde(rename = "lasts")]
    pub ends_at: Duration,
    /// The virtual time at which the student takes over. It is above zero if the scenario must set something up first.
    #[serde(default, skip_serializing_if = "is_default")]
    #[serde(rename = "begins")]
    pub begins_at: Duration,
    /// The names of the allowed commands. An empty list allows all commands.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub allowed: Vec<String>,
    /// The view and the key with which the challenge opens. They are not part of its run.
    #[serde(default, skip_serializing_if = "Look::is_default")]
    pub look: Look,
    /// The value that the request form proposes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The name of a built-in puzzle that teaches the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub puzzle: Option<String>,
    /// The goals, which must all be met.
    pub goals: Vec<Goal>,
    /// The measurement that scores a solution, if any. Lower values are better.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub score: Option<Figure>,
    /// The lowest score that is known to be possible.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub best: Option<f64>,
    /// Commands that meet the goals. These commands are the teacher's answer key, and prove that the challenge can
    /// be solved.
    pub solution: Vec<Event>,
}

/// A goal of a challenge.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Goal {
    /// The key under which [`Lesson::text`] holds the goal's description.
    #[serde(rename = "id")]
    pub description_key: String,
    /// The condition that the run must meet.
    #[serde(rename = "when")]
    pub condition: Condition,
}

impl LessonRun {
    /// Builds the scenario of this run, with a story that pauses at each question.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn scenario(&self, text: &Text) -> Result<Scenario, ScenarioError> {
        let mut scenario = source::read(&self.scenario, &self.overrides)?;
        let mut story = if self.steps.is_empty() {
            let story = scenario.story.as_deref().cloned();
            story.ok_or_else(|| {
                let reason = text!("the scenario has no story, so steps are required");
                ScenarioError::new("steps", reason)
            })?
        } else {
            let steps = self.steps.iter().map(|step| step.to_story_step(text));
            Story { steps: steps.collect(), rules: Vec::new(), suggestion: String::new() }
        };
        // A story normally ends with rules to remember and a suggestion of what to try next. The lesson has its own
        // texts for both, so drop those of the story.
        story.rules.clear();
        story.suggestion.clear();
        for question in &self.questions {
            if let Some(step) = story.steps.get_mut(question.step_index()) {
                step.stop = true;
                step.look.view = question.look.view.or(step.look.view);
                step.look.nodes.extend(&question.look.nodes);
                step.look.hide.extend(&question.look.hide);
            }
            // If the question selects a key of the store, select that key both at the question's step and at the step
            // that shows the answer.
            for index in [question.step_index()].into_iter().chain(question.answer_step_index()) {
                if let (Some(step), Some(key)) = (story.steps.get_mut(index), &question.look.key) {
                    step.look.key = Some(key.clone());
                }
            }
        }
        scenario.story = Some(Arc::new(story));
        scenario.check()?;
        Ok(scenario)
    }
}

impl LessonStep {
    fn to_story_step(&self, text: &Text) -> Step {
        Step {
            when: self.when.clone(),
            caption: text.get(&self.caption_key).to_owned(),
            look: self.look.clone(),
            playback_time: self.playback_time,
            stop: false,
        }
    }
}

impl Challenge {
    /// Returns the scenario, without a story.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn scenario(&self) -> Result<Scenario, ScenarioError> {
        let mut scenario = source::read(&self.scenario, &self.overrides)?;
        scenario.story = None;
        // The description would give away the solution.
        scenario.description = String::new();
        scenario.duration = scenario.duration.max(self.ends_at);
        Ok(scenario)
    }

    /// Whether the challenge allows the commands, or the requests, with this name.
    pub fn allows_name(&self, name: &str) -> bool {
        self.allowed.is_empty() || self.allowed.iter().any(|allowed| allowed == name)
    }

    /// Whether the challenge allows a command. Commands that the app issues by itself are always allowed.
    pub fn allows(&self, command: &Command) -> bool {
        match command {
            // The two `Inform` commands give clients the causal context of a key.
            Command::Inform { .. } | Command::InformPeople { .. } | Command::Cancel(_) => true,
            // `Plan` schedules another command for later.
            Command::Plan(planned) => self.allows(&planned.command),
            // `Command::Request` can set its own quorum and lose messages, so it is more powerful than a plain read or
            // write. The list must therefore name this command explicitly; allowing `put` or `get` is not enough.
            Command::Request(_) => self.allows_name(command.name()),
            // Any other command that sends a request is listed by its operation, such as `put` or `get`.
            command => {
                let operation = command.request().map(|request| request.operation.to_string());
                self.allows_name(operation.as_deref().unwrap_or_else(|| command.name()))
            }
        }
    }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
