//! One run of a lesson: a typed example or a scenario, with the steps that narrate it.
//!
//! A typed example is compiled into a scenario with a story, so one narrator plays stories and lessons. To show a wrong
//! answer, the example runs again with that answer's line in place of the right one.

use std::sync::Arc;

use ringside_lab::answers::answers_of;
use ringside_lab::story::{Detail, Look, Step, Story, Trigger};
use ringside_lab::{Command, Scenario, ScenarioError};
use ringside_language::text;
use ringside_store::{Duration, Instant};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::{Answer, Choice, Question, Text, source};
use crate::example::{Example, ExampleError, Expectation, Script};

/// One run of a lesson, with its steps and questions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonRun {
    /// The name of a built-in scenario, or a whole scenario as a JSON object. It is null if the run is an example.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub scenario: Value,
    /// The lines of a typed example.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub example: Vec<String>,
    /// Overrides for the scenario's fields, by path, such as `cluster.r`. They apply before an example's actions run.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    #[serde(rename = "set")]
    pub overrides: Map<String, Value>,
    /// What the ring leaves out in all steps.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hide: Vec<Detail>,
    /// The steps of the story. If the list is empty, the scenario's own story is used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<LessonStep>,
    /// The questions, in the order in which the story asks them.
    #[serde(default)]
    pub questions: Vec<Question>,
}

/// A step of a story that the lesson defines itself. Without `when` and `line`, it has the moment of the step before.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonStep {
    /// The event that triggers the step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when: Option<Trigger>,
    /// The line of the example at whose end the step is shown, starting at 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// The key under which the lesson's [`Text`] holds the step's caption.
    #[serde(rename = "says")]
    pub caption_key: String,
    /// The key of the label of the button with which the student plays the run up to the next step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "action")]
    pub action_key: Option<String>,
    /// What the app shows from this step on: the view, the selected key of the store, and the highlighted nodes.
    #[serde(default)]
    pub look: Look,
    /// The real time that playback takes from the previous step to this step, or `None` for the default speed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "over")]
    pub playback_time: Option<Duration>,
}

impl LessonRun {
    /// Whether each step waits for the student. A scenario whose steps all have a trigger and no action plays by itself.
    pub fn is_self_paced(&self) -> bool {
        !self.example.is_empty()
            || self.steps.iter().any(|step| step.when.is_none() || step.action_key.is_some())
    }

    /// Builds the scenario of this run, with a story that pauses at each question.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn scenario(&self, text: &Text) -> Result<Scenario, ScenarioError> {
        let example = self.compile(text.get("title"))?;
        let mut steps = Vec::new();
        for (index, step) in self.steps.iter().enumerate() {
            let step = step.to_story_step(text, &example, self.is_self_paced());
            steps.push(step.map_err(|error| error.within(format!("steps[{index}]")))?);
        }
        let mut scenario = example.scenario;
        if steps.is_empty() {
            let story = scenario.story.as_ref().ok_or_else(|| {
                let reason = text!("the scenario has no story, so steps are required");
                ScenarioError::new("steps", reason)
            })?;
            steps.clone_from(&story.steps);
        }
        for step in &mut steps {
            step.look.hide.extend(&self.hide);
        }
        for question in &self.questions {
            add_question(&mut steps, question);
        }
        // The lesson has its own rules to remember, and its own suggestion of what to try.
        scenario.story =
            Some(Arc::new(Story { steps, rules: Vec::new(), suggestion: String::new() }));
        // With its text, a link to this run would open the editor.
        scenario.example.take_if(|_| !self.example.is_empty());
        scenario.check()?;
        Ok(scenario)
    }

    /// Returns the run up to the answer of a question, with the line of a choice in its place.
    #[must_use]
    pub fn with_choice(&self, question: &Question, choice: &Choice) -> Self {
        let mut run = self.clone();
        if let (Some(number), Some(line)) = (question.line, &choice.line) {
            run.example[number as usize - 1].clone_from(line);
            // Later lines may make no sense after this choice.
            run.steps.truncate(question.step_index() + 2);
            for step in run.steps.iter_mut().skip(question.step_index() + 1) {
                // The step's highlight is that of the right choice.
                step.look.spot.clear();
                step.look.nodes.clear();
                step.look.key = choice.key.clone().or_else(|| step.look.key.take());
            }
            run.example
                .truncate(run.steps.last().and_then(|step| step.line).unwrap_or(number) as usize);
        }
        run
    }

    /// Finds out which choices of a question are right. A choice that has a line is checked by its own run.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn answer(&self, question: &Question, text: &Text) -> Result<Answer, ScenarioError> {
        let answer_in = |run: &Self| {
            let scenario = run.scenario(text)?;
            let Some(story) = scenario.time_story()? else {
                unreachable!("the scenario of a run has a story")
            };
            Ok(question.ask(scenario, &story)?.answer())
        };
        if question.line.is_none() {
            return answer_in(self);
        }
        let findings = question.choices.iter().enumerate().map(|(index, choice)| {
            let answer = answer_in(&self.with_choice(question, choice))
                .map_err(|error| error.within(format!("choices[{index}]")))?;
            Ok(answer.findings[index])
        });
        Ok(Answer { findings: findings.collect::<Result<_, ScenarioError>>()? })
    }

    /// Returns the index of the choice that the run makes correct.
    ///
    /// # Errors
    ///
    /// Fails if a field is invalid, or if there is not exactly one such choice.
    pub fn correct_index(&self, question: &Question, text: &Text) -> Result<usize, ScenarioError> {
        self.answer(question, text)?.correct_index().ok_or_else(|| {
            ScenarioError::new(
                "",
                format!("the run does not make exactly one choice of {} correct", question.id),
            )
        })
    }

    /// Lists the lines of the example that get another answer than they expect.
    pub(super) fn unexpected_answers(
        &self,
        text: &Text,
    ) -> Result<Vec<ScenarioError>, ScenarioError> {
        if self.example.is_empty() {
            return Ok(Vec::new());
        }
        let mut answers = answers_of(self.compile(text.get("title"))?.scenario)?;
        let expectations = self.script()?.review(&mut answers);
        let unmet = expectations.into_iter().filter(|expectation| !expectation.is_met);
        let warning = |Expectation { line, expected, .. }| {
            let reason = format!("the line expects {expected}, but the run gives another answer");
            ScenarioError::new(line_path(line), reason)
        };
        Ok(unmet.map(warning).collect())
    }

    fn script(&self) -> Result<Script, ScenarioError> {
        Script::parse(&self.example.join("\n")).map_err(at_line)
    }

    /// Compiles the example. A scenario counts as an example without lines.
    fn compile(&self, title: &str) -> Result<Example, ScenarioError> {
        if self.example.is_empty() == self.scenario.is_null() {
            return Err(ScenarioError::new(
                "",
                text!("a run needs either a scenario or an example"),
            ));
        }
        if self.example.is_empty() {
            let scenario = source::read(&self.scenario, &self.overrides)?;
            return Ok(Example {
                scenario,
                steps: Vec::new(),
                actions_begin_at: Instant::ZERO,
                has_slowed_wait: false,
            });
        }
        let script = self.script()?;
        let mut setup = script.setup(title).map_err(at_line)?;
        if !self.overrides.is_empty() {
            let fields = ringside_lab::scenario::read_json(&setup.to_json())?;
            setup = source::read(&fields, &self.overrides)?;
        }
        script.compile_on(&setup).map_err(at_line)
    }
}

fn line_path(line: u32) -> String {
    format!("example[{}]", line.saturating_sub(1))
}

fn at_line(error: ExampleError) -> ScenarioError {
    ScenarioError::new(line_path(error.line), error)
}

/// Makes the story stop at a question with the question's look, and play on from there to its answer.
fn add_question(steps: &mut [Step], question: &Question) {
    let asked = question.step_index();
    let answered = question.answer_step_index();
    if let Some(step) = steps.get_mut(asked) {
        step.stop = true;
        step.look.view = question.look.view.or(step.look.view);
        step.look.nodes.extend(&question.look.nodes);
        step.look.hide.extend(&question.look.hide);
    }
    // A highlight could give the answer away.
    for step in steps.iter_mut().take(answered.unwrap_or(0).max(asked + 1)).skip(asked) {
        step.look.spot.clear();
    }
    for step in steps.iter_mut().take(answered.unwrap_or(0)).skip(asked + 1) {
        step.stop &= !step.is_self_paced;
    }
    for index in [asked].into_iter().chain(answered) {
        if let (Some(step), Some(key)) = (steps.get_mut(index), &question.look.key) {
            step.look.key = Some(key.clone());
        }
    }
}

impl LessonStep {
    fn to_story_step(
        &self,
        text: &Text,
        example: &Example,
        is_self_paced: bool,
    ) -> Result<Step, ScenarioError> {
        let mut look = self.look.clone();
        let when = match (&self.when, self.line) {
            (Some(_), Some(_)) => {
                return Err(ScenarioError::new(
                    "line",
                    text!("a step has either a line or a condition"),
                ));
            }
            (Some(trigger), None) => trigger.clone(),
            // A step is never earlier than the step before it.
            (None, None) => Trigger::At(example.actions_begin_at.since_start()),
            (None, Some(line)) => {
                let action = example.steps.iter().find(|action| action.line == line);
                let action = action.ok_or_else(|| {
                    ScenarioError::new("line", text!("line {line} is not an action of the example"))
                })?;
                look.key = look.key.or_else(|| last_key(&example.scenario, action.end));
                Trigger::At(action.end.since_start())
            }
        };
        Ok(Step {
            when,
            caption: text.get(&self.caption_key).to_owned(),
            look,
            playback_time: self.playback_time,
            stop: is_self_paced,
            is_self_paced,
        })
    }
}

/// Returns the key of the last request or `show` line up to a moment.
fn last_key(scenario: &Scenario, until: Instant) -> Option<String> {
    let mut events = scenario.events.iter().rev().filter(|event| event.at <= until.since_start());
    events.find_map(|event| match &event.command {
        Command::Show(key) | Command::ShowClocks(key) => Some(key.clone()),
        command => Some(command.request()?.key.to_owned()),
    })
}
