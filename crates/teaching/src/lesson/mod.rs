//! Lessons: narrated runs with multiple-choice questions, and optionally a challenge at the end.
//!
//! A lesson plays typed examples or scenarios, each with a story. A story is a list of steps, and each step shows a
//! caption after a line or at an event.
//!
//! At a question the run pauses, and the student predicts what happens next. The correct choice
//! is not stored. Instead, each choice has a condition, and an [`Evaluation`] simulates the run ahead to find out which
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
mod demo;
mod evaluation;
mod evidence;
mod figure;
mod grade;
mod handout;
mod handout_pictures;
mod harm;
mod illustration;
mod incident;
mod question;
mod refutation;
mod run;
mod shortfall;
mod simplified;
mod source;
mod task;
mod text;
mod warnings;

pub use built_in::{INCIDENTS, LESSONS, built_in};
pub use check::{Flaw, Report};
pub use condition::Condition;
pub use demo::{DEMOS, Demo};
pub use evaluation::Evaluation;
pub use evidence::ConditionResult;
pub use figure::Figure;
pub(crate) use grade::{CHALLENGE_SUFFIX, lesson_parameter};
pub use grade::{
    ChallengeGrade, CriterionVerdict, GradeError, Grader, challenge_lesson_name,
    challenge_parameter_value, grade,
};
pub use handout::{HANDOUT_STYLES, handout, handout_body};
pub use harm::{Harm, HarmReplay};
pub use illustration::Illustration;
pub use incident::{Cause, Diagnosis, Guess, INCIDENT_SUFFIX, REVIEW_SUFFIX, node_tools};
pub use question::{Answer, Choice, Question};
pub use run::{LessonRun, LessonStep};
pub use simplified::{Simplified, simplified};
pub use source::Source;
pub use task::HomeworkTask;
pub use text::Text;

use ringside_language::text;
use ringside_store::{Duration, Instant};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use std::sync::Arc;

use ringside_lab::Command;
use ringside_lab::Lab;
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;
use ringside_lab::guarantees::Invariant;
use ringside_lab::scenario::Event;
use ringside_lab::story::Look;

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
    /// The runs, in order. An incident has none.
    #[serde(default)]
    pub runs: Vec<LessonRun>,
    /// A scenario that the student can explore freely after the lesson. Without one, the student continues the last run.
    #[serde(default, rename = "free", skip_serializing_if = "Option::is_none")]
    pub free_scenario: Option<Source>,
    /// The challenge at the end, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub challenge: Option<Challenge>,
    /// An earlier challenge with another scenario, by which the links that were made for it are still graded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_challenge: Option<Challenge>,
    /// The lesson's texts, by key.
    #[serde(default)]
    pub text: Text,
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
    /// The paths of the store's settings that may change, such as `hints` or `hints.window`, and `n`. `None` allows all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settings: Option<Vec<String>>,
    /// The hidden cause, which makes the lesson an incident.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub diagnosis: Option<Diagnosis>,
    /// The view and the key with which the challenge opens. They are not part of its run.
    #[serde(default, skip_serializing_if = "Look::is_default")]
    pub look: Look,
    /// The value that the request form proposes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The name of a built-in puzzle that teaches the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub puzzle: Option<String>,
    /// Whether a solution depends on quick clicks. The course then offers the puzzle in place of the challenge.
    #[serde(default, skip_serializing_if = "is_default")]
    pub needs_quick_clicks: bool,
    /// Whether the challenge needs no idea of its own, and only practises the lesson.
    #[serde(default, skip_serializing_if = "is_default", rename = "warm_up")]
    pub is_warm_up: bool,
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

impl Lesson {
    /// Returns the lesson with its former challenge and that challenge's texts in place of the present ones, if it has one.
    pub fn with_former_challenge(&self) -> Option<Self> {
        Some(Self {
            challenge: Some(self.former_challenge.clone()?),
            former_challenge: None,
            text: self.text.former(),
            ..self.clone()
        })
    }

    /// Returns the name and the text of a file that a teacher can edit. The lesson in it has a new name, so that the links
    /// of the teacher's class are not graded by the original.
    pub fn editable_file(&self) -> (String, String) {
        let is_goal_of = |challenge: Option<&Challenge>, key: &str| {
            let mut goals = challenge.into_iter().flat_map(|challenge| &challenge.goals);
            goals.any(|goal| goal.description_key == key.trim_end_matches(".advice"))
        };
        let is_used = |key: &str| {
            !key.starts_with("former.")
                && (is_goal_of(self.challenge.as_ref(), key)
                    || !is_goal_of(self.former_challenge.as_ref(), key))
        };
        let own = Self {
            name: format!("my-{}", self.name),
            former_challenge: None,
            // The student's homework is the challenge that they can edit, and not a built-in puzzle.
            challenge: self
                .challenge
                .clone()
                .map(|challenge| Challenge { needs_quick_clicks: false, ..challenge }),
            text: self.text.translated(&is_used),
            ..self.clone()
        };
        // All keys of a lesson are texts, so this cannot fail.
        (
            format!("{}.json", own.name),
            serde_json::to_string_pretty(&own).unwrap_or_default() + "\n",
        )
    }

    /// Returns the lesson with the challenge that a run of this scenario was made for.
    pub fn for_scenario(self: &Arc<Self>, scenario: &Scenario) -> Arc<Self> {
        let is_former = self
            .former_challenge
            .iter()
            .flat_map(Challenge::scenario)
            .any(|former| former.has_same_run(scenario));
        is_former
            .then(|| self.with_former_challenge())
            .flatten()
            .map_or_else(|| self.clone(), Arc::new)
    }
}

impl Challenge {
    /// Returns what the course calls the challenge.
    pub fn label(&self) -> &'static str {
        if self.is_warm_up { text!("Warm-up") } else { text!("Challenge") }
    }

    /// Returns the puzzle that the course offers in place of the challenge, if there is one.
    pub fn replacing_puzzle(&self) -> Option<&str> {
        self.puzzle.as_deref().filter(|_| self.needs_quick_clicks)
    }

    /// Returns the invariant that the student's settings must guarantee, if a goal asks for that.
    pub fn required_guarantee(&self) -> Option<Invariant> {
        self.goals.iter().find_map(|goal| match goal.condition {
            Condition::Guaranteed { invariant, .. } => Some(invariant),
            _ => None,
        })
    }

    /// Whether one of the goals is a bound on this figure.
    pub fn limits(&self, figure: Figure) -> bool {
        self.goals.iter().any(
            |goal| matches!(&goal.condition, Condition::Figure(bounds) if bounds.figure == figure),
        )
    }

    /// Starts an evaluation of the goals on a run that is still at time zero.
    pub fn evaluation(&self, lab: Lab, until: Instant) -> Evaluation {
        let conditions = self.goals.iter().map(|goal| goal.condition.clone());
        Evaluation::from_lab(lab, Instant::ZERO, until, conditions.collect())
    }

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
    /// `event_count` is the number of events in the challenge's scenario.
    pub fn allows(&self, command: &Command, event_count: usize) -> bool {
        match command {
            // The two `Inform` commands give clients the causal context of a key.
            Command::Inform { .. } | Command::InformPeople { .. } => true,
            // The student's own plans are numbered after the scenario's events.
            Command::Cancel(number) => *number as usize >= event_count,
            // `Plan` schedules another command for later.
            Command::Plan(planned) => self.allows(&planned.command, event_count),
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
