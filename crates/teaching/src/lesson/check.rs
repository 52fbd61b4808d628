//! Validates lessons: their fields, their texts, and whether their runs show what the texts explain.
//!
//! A lesson is a series of runs. Each run has a story, which is a list of captioned steps, and multiple-choice
//! questions that are asked after certain steps. The simulated run decides which choice is correct, and the lesson's
//! text must explain that same choice. A lesson may end with a challenge, in which the student gives commands to meet
//! some goals.

use std::sync::Arc;

use ringside_language::text;
use ringside_sorted::SortedSet;
use ringside_store::{Duration, Instant};

use super::grade::{GradeError, grade};
use super::{Challenge, FORMAT, INCIDENT_SUFFIX, Lesson, Text};
use crate::puzzle::Level;
use ringside_lab::BuiltIn;
use ringside_lab::Command;
use ringside_lab::Lab;
use ringside_lab::ScenarioError;
use ringside_lab::scenario::bounds::{check_length, check_range};
use ringside_lab::scenario::{Event, read_json};

/// The maximum number of runs in a lesson, and of questions in a run.
const MAX_LIST_LENGTH: usize = 20;
/// The maximum length of a text, in bytes.
const MAX_TEXT_BYTES: usize = 2_000;
/// The maximum length of a lesson's name, in bytes.
const MAX_NAME_BYTES: usize = 60;

/// A defect that [`Lesson::examine`] finds in a lesson, with the path of the field at fault.
pub type Flaw = ScenarioError;

/// The result of examining a lesson.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// The number of questions.
    pub question_count: usize,
    /// The real time that all stories take at the default speed, in milliseconds. Pauses at questions are not counted.
    pub stories_ms: f64,
    /// The flaws that were found.
    pub flaws: Vec<Flaw>,
    /// What makes the lesson hard to take alone. The lesson still works.
    pub warnings: Vec<Flaw>,
}

impl Lesson {
    /// Parses a lesson from the text of its file, and checks its fields. [`Lesson::examine`] goes further, and runs it.
    ///
    /// # Errors
    ///
    /// Returns an error with the line and column of invalid JSON, or with the path of the invalid field.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let lesson = Self::parse_unchecked(json)?;
        lesson.check_fields()?;
        Ok(lesson)
    }

    /// Parses a lesson without the checks, which would run all its examples.
    pub(super) fn parse_unchecked(json: &str) -> Result<Self, ScenarioError> {
        let mut lesson: Self = ringside_lab::scenario::deserialize(&read_json(json)?)?;
        lesson.challenge.iter_mut().for_each(Challenge::add_incident_defaults);
        Ok(lesson)
    }

    /// Returns the number of questions in all runs.
    pub fn question_count(&self) -> usize {
        self.runs.iter().map(|run| run.questions.len()).sum()
    }

    fn check_fields(&self) -> Result<(), ScenarioError> {
        let fail = |path: &str, reason: String| Err(ScenarioError::new(path, reason));
        if self.format != FORMAT {
            let reason = text!(
                "{found} is unknown: this program reads format {known}",
                found = self.format,
                known = FORMAT
            );
            return fail("format", reason);
        }
        check_length("name", &self.name, MAX_NAME_BYTES)?;
        let is_allowed = |character: char| {
            character.is_ascii_lowercase() || character.is_ascii_digit() || character == '-'
        };
        if self.name.is_empty() || !self.name.chars().all(is_allowed) {
            return fail(
                "name",
                text!("may contain only lowercase letters, digits and hyphens").to_owned(),
            );
        }
        check_range("minutes", self.minutes, 1..=60)?;
        if self.incident().is_some() && !self.runs.is_empty() {
            return fail("runs", text!("an incident has none").to_owned());
        }
        if (self.runs.is_empty() && self.incident().is_none()) || self.runs.len() > MAX_LIST_LENGTH
        {
            let run_count = self.runs.len();
            return fail(
                "runs",
                text!(
                    "{number} entries, but it needs 1 to {most}",
                    most = MAX_LIST_LENGTH,
                    number = run_count
                ),
            );
        }
        for (index, run) in self.runs.iter().enumerate() {
            let within_run = |error: ScenarioError| error.within(format!("runs[{index}]"));
            run.check_fields().map_err(within_run)?;
            run.scenario(&self.text).map_err(within_run)?;
        }
        if let Some(free) = &self.free_scenario {
            free.scenario().map_err(|error| error.within("free"))?;
        }
        if let Some(former) = &self.former_challenge {
            former.check_fields().map_err(|error| error.within("former_challenge"))?;
        }
        self.challenge
            .as_ref()
            .map_or(Ok(()), Challenge::check_fields)
            .map_err(|error| error.within("challenge"))
    }

    /// Runs the whole lesson and reports its flaws. These are:
    ///
    /// - a text that is missing, unused or too long;
    /// - a story step that the run does not reach;
    /// - a question whose text explains one choice as correct, while the run shows a different result;
    /// - a challenge that the lesson's own solution fails, or that passes without any commands.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn examine(&self) -> Result<Report, ScenarioError> {
        self.check_fields()?;
        let mut report = Report { question_count: self.question_count(), ..Report::default() };
        report.flaws.extend(self.text_flaws());
        for (index, run) in self.runs.iter().enumerate() {
            let path = format!("runs[{index}]");
            let scenario = run.scenario(&self.text).map_err(|error| error.within(&path))?;
            let unexpected = run.unexpected_answers(&self.text)?;
            report.warnings.extend(unexpected.into_iter().map(|warning| warning.within(&path)));
            // `time_story` runs the scenario to find the time of each story step.
            let Some(timed_story) = scenario.time_story()? else { continue };
            if let Some(unreached) = &timed_story.unreached {
                report.flaws.push(Flaw::new(&path, unreached));
            }
            // `rehearse` plays the story without drawing it, to measure its length in real time.
            report.stories_ms += timed_story.rehearse(Lab::open(scenario.clone())?).length_ms;
            for question in &run.questions {
                let path = format!("{path}.{}", question.id);
                report.warnings.extend(self.question_warnings(
                    &path,
                    question,
                    &scenario,
                    &timed_story,
                )?);
                match run.answer(question, &self.text) {
                    Ok(answer) => {
                        let correct_ids: Vec<&str> =
                            (question.choices.iter().zip(&answer.findings))
                                .filter(|(_, finding)| finding.holds)
                                .map(|(choice, _)| choice.id.as_str())
                                .collect();
                        // `explained_choice_id` names the choice that the lesson's text presents as correct.
                        if correct_ids != [question.explained_choice_id.as_str()] {
                            let correct_choices = if correct_ids.is_empty() {
                                text!("none").to_owned()
                            } else {
                                ringside_lab::format::list(&correct_ids)
                            };
                            let reason = text!(
                                "the text explains {explained}, but in the run the correct choice is {correct_choices}",
                                explained = question.explained_choice_id
                            );
                            report.flaws.push(Flaw::new(path, reason));
                        }
                    }
                    Err(error) => report.flaws.push(error.within(path)),
                }
            }
        }
        self.examine_challenge(&mut report)?;
        if let Some(former) = self.with_former_challenge() {
            former.examine_challenge(&mut report)?;
        }
        Ok(report)
    }

    /// Runs the challenge with `commands`, and returns the link that a student would hand in.
    ///
    /// # Errors
    ///
    /// Returns an error if a command is refused, or if the lesson has no challenge.
    pub fn attempt_link(&self, commands: &[(Instant, Command)]) -> Result<String, ScenarioError> {
        let challenge = self
            .challenge
            .as_ref()
            .ok_or_else(|| ScenarioError::new("", GradeError::NoChallenge))?;
        let mut lab = Lab::open(challenge.scenario()?)?;
        for (index, (at, command)) in commands.iter().enumerate() {
            lab.advance_to(*at);
            let to_scenario_error = |error| ScenarioError::new(format!("solution[{index}]"), error);
            lab.command(command.clone()).map_err(to_scenario_error)?;
        }
        let link = lab
            .whole_link(Instant::ZERO + challenge.ends_at)
            .map_err(|error| ScenarioError::new("solution", error))?;
        let parameter = match &challenge.diagnosis {
            Some(diagnosis) => {
                format!("{}{INCIDENT_SUFFIX}{}", self.name, diagnosis.right_guess().encode())
            }
            None => super::challenge_parameter_value(&self.name),
        };
        Ok(format!("{link}?lesson={parameter}"))
    }

    /// Checks that the challenge passes with its solution, and fails without any commands.
    fn examine_challenge(&self, report: &mut Report) -> Result<(), ScenarioError> {
        let Some(challenge) = &self.challenge else { return Ok(()) };

        let lesson = Arc::new(self.clone());
        let attempt = |events: &[Event]| {
            let commands: Vec<_> = events
                .iter()
                .map(|event| (Instant::ZERO + event.at, event.command.clone()))
                .collect();
            let link = self.attempt_link(&commands).map_err(|error| error.within("challenge"))?;
            let grading = grade(&lesson, &link).map_err(|error| Flaw::new("challenge", error))?;
            Ok::<_, ScenarioError>((link, grading))
        };
        let (link, grading) = attempt(&challenge.solution)?;
        if let Some(failed) = grading.first_failure() {
            let reason = text!(
                "the solution fails at {time}: {goal}",
                time = failed.at,
                goal = failed.description
            );
            report.flaws.push(Flaw::new("challenge", reason));
        }
        report.warnings.extend(challenge.warnings(&link, &grading));
        if let Some(diagnosis) = &challenge.diagnosis
            && attempt(&diagnosis.tempting)?.1.passed()
        {
            report
                .flaws
                .push(Flaw::new("challenge.diagnosis.tempting", text!("it solves the incident")));
        }
        if attempt(&[])?.1.passed() {
            report.flaws.push(Flaw::new("challenge", text!("it is solved without any action")));
        }
        Ok(())
    }

    /// Returns a flaw for each text that is missing, too long or unused.
    fn text_flaws(&self) -> Vec<Flaw> {
        // Every lesson needs a title, a goal, a rule to remember, a suggestion of what to try, and a note for the
        // teacher.
        let basics = match self.incident() {
            Some(_) => ["title", "change.1", "cause", "review", "tempting"],
            None => ["title", "goal", "rule.1", "try", "note.1"],
        };
        let mut required_keys: SortedSet<String> = basics.map(str::to_owned).into_iter().collect();
        for run in &self.runs {
            required_keys.extend(run.steps.iter().map(|step| step.caption_key.clone()));
            required_keys.extend(run.steps.iter().filter_map(|step| step.action_key.clone()));
            for question in &run.questions {
                required_keys.insert(question.id.clone());
                for choice in &question.choices {
                    required_keys.extend([choice.id.clone(), format!("{}.why", choice.id)]);
                }
            }
        }
        for challenge in self.challenge.iter().chain(&self.former_challenge) {
            required_keys.insert("challenge".to_owned());
            required_keys.extend(challenge.goals.iter().map(|goal| goal.description_key.clone()));
        }
        let flaw = |key: &str, reason: &str| Flaw::new(format!("text.{key}"), reason);
        let missing = required_keys.iter().filter(|key| self.text.find(key).is_none());
        let mut flaws: Vec<Flaw> = missing.map(|key| flaw(key, text!("is missing"))).collect();
        for key in self.text.keys() {
            // Keys such as `rule.2` are entries of numbered lists, which may have any length. Such keys never count as
            // unused.
            let is_numbered = ["rule.", "note.", "wrong.", "hint.", "role.", "change.", "former."]
                .iter()
                .any(|prefix| key.starts_with(prefix));
            let owner = [".setup", ".shown", ".advice", ".facts"]
                .iter()
                .find_map(|suffix| key.strip_suffix(suffix));
            let is_optional = key == "reading"
                || (self.incident().is_some()
                    && ["evidence", "decoy", "rollback", "prevention", "cassandra"].contains(&key));
            if !is_numbered
                && !is_optional
                && !required_keys.contains(key)
                && !owner.is_some_and(|owner| required_keys.contains(owner))
            {
                flaws.push(flaw(key, text!("is not used")));
            }
            if self.text.get(key).len() > MAX_TEXT_BYTES {
                flaws.push(flaw(key, text!("is too long")));
            }
        }
        flaws
    }
}

impl Text {
    /// Parses a lesson's texts from the contents of a JSON file.
    ///
    /// # Errors
    ///
    /// Returns an error if the JSON is invalid or is not an object.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        ringside_lab::scenario::deserialize(&read_json(json)?)
    }
}

impl super::LessonRun {
    fn check_choice_lines(&self, question: &super::Question) -> Result<(), ScenarioError> {
        let fail = |reason: &str| Err(ScenarioError::new("line", reason));
        if question.choices.iter().any(|choice| {
            choice.line.as_ref().is_some_and(|line| !line.contains('\n')) != question.line.is_some()
        }) {
            return fail(text!(
                "the question and each of its choices need one line, or none of them"
            ));
        }
        let Some(number) = question.line else { return Ok(()) };
        let asked = question.step_index();
        let played =
            self.steps.iter().take(asked + 1).filter_map(|step| step.line).max().unwrap_or(0);
        let shown = self.steps.get(asked + 1).and_then(|step| step.line);
        if number <= played
            || Some(number) > shown
            || question.answer_step_index().is_some_and(|step| step != asked + 1)
        {
            return fail(text!(
                "must be played on the way to the next step, which shows the answer"
            ));
        }
        let explained =
            question.choices.iter().find(|choice| choice.id == question.explained_choice_id);
        if explained.and_then(|choice| choice.line.as_ref())
            != self.example.get(number as usize - 1)
        {
            return fail(text!("must be the line of the choice that the text explains"));
        }
        Ok(())
    }

    fn check_steps(&self) -> Result<(), ScenarioError> {
        let mut last_line = None;
        for (index, step) in self.steps.iter().enumerate() {
            let fail =
                |field, reason| Err(ScenarioError::new(format!("steps[{index}].{field}"), reason));
            if step.line.is_some() && step.line < last_line {
                return fail("line", text!("must not be before the line of an earlier step"));
            }
            last_line = step.line.or(last_line);
            let has_question = self
                .questions
                .iter()
                .any(|question| usize::from(question.asked_after_step) == index + 1);
            if step.action_key.is_some() && (has_question || index + 1 == self.steps.len()) {
                return fail(
                    "action",
                    text!("needs a next step, and cannot share its step with a question"),
                );
            }
        }
        Ok(())
    }

    fn check_fields(&self) -> Result<(), ScenarioError> {
        self.check_steps()?;
        if self.questions.len() > MAX_LIST_LENGTH {
            let question_count = self.questions.len();
            let reason = text!(
                "{number} entries, but the maximum is {most}",
                most = MAX_LIST_LENGTH,
                number = question_count
            );
            return Err(ScenarioError::new("questions", reason));
        }
        // Errors use the field names of lesson files: `after` for `asked_after_step`, `shown_by` for `answer_step`, and
        // `explains` for `explained_choice_id`.
        for (index, question) in self.questions.iter().enumerate() {
            let within_question =
                |error: ScenarioError| error.within(format!("questions[{index}]"));
            let fail =
                |path: &str, reason: &str| Err(within_question(ScenarioError::new(path, reason)));
            let previous_question_step =
                index.checked_sub(1).map(|previous| self.questions[previous].asked_after_step);
            if question.asked_after_step == 0
                || previous_question_step.is_some_and(|previous_question_step| {
                    previous_question_step >= question.asked_after_step
                })
            {
                let reason = text!(
                    "steps count from 1, and each question needs a later step than the one before"
                );
                return fail("after", reason);
            }
            let next_question_step =
                self.questions.get(index + 1).map_or(u16::MAX, |next| next.asked_after_step);
            if question
                .answer_step
                .is_some_and(|step| step < question.asked_after_step || step > next_question_step)
            {
                let reason =
                    text!("must be between this question's step and the next question's step");
                return fail("shown_by", reason);
            }
            if question.choices.len() < 2 || question.choices.len() > 6 {
                return fail("choices", text!("a question needs 2 to 6 choices"));
            }
            if !question.choices.iter().any(|choice| choice.id == question.explained_choice_id) {
                return fail("explains", text!("is not one of the choices"));
            }
            self.check_choice_lines(question).map_err(within_question)?;
            for (choice_index, choice) in question.choices.iter().enumerate() {
                let within_choice = |error: ScenarioError| {
                    within_question(error.within(format!("choices[{choice_index}]")))
                };
                choice.when.validate().map_err(|error| within_choice(error.within("when")))?;
                // `refuted_by` names a built-in scenario that shows why the choice is wrong.
                let unknown_scenario =
                    choice.refuted_by.as_deref().filter(|name| BuiltIn::find(name).is_none());
                if let Some(unknown_scenario) = unknown_scenario {
                    let reason =
                        text!("there is no built-in scenario {name}", name = unknown_scenario);
                    return Err(within_choice(ScenarioError::new("refuted_by", reason)));
                }
            }
        }
        Ok(())
    }
}

impl Challenge {
    fn check_fields(&self) -> Result<(), ScenarioError> {
        let scenario = self.scenario()?;
        if let Some(diagnosis) = &self.diagnosis {
            diagnosis.check_fields(&scenario).map_err(|error| error.within("diagnosis"))?;
        }
        let store = serde_json::to_value(&scenario.store).unwrap_or_default();
        let is_unknown = |path: &&String| {
            *path != "n"
                && path.split('.').try_fold(&store, |group, name| group.get(name)).is_none()
        };
        if let Some(path) = self.settings.iter().flatten().find(is_unknown) {
            return Err(ScenarioError::new("settings", text!("the store has no setting {path}")));
        }
        if self.begins_at > Duration::ZERO && self.begins_at >= self.ends_at {
            return Err(ScenarioError::new(
                "begins",
                text!("must be before the end of the challenge"),
            ));
        }
        if let Some(name) = self.puzzle.as_deref().filter(|name| Level::find(name).is_none()) {
            return Err(ScenarioError::new("puzzle", text!("there is no built-in puzzle {name}")));
        }
        if self.goals.is_empty() {
            return Err(ScenarioError::new(
                "goals",
                text!("a challenge needs at least one criterion"),
            ));
        }
        for (index, goal) in self.goals.iter().enumerate() {
            goal.condition
                .validate()
                .map_err(|error| error.within(format!("goals[{index}].when")))?;
        }
        Ok(())
    }
}
