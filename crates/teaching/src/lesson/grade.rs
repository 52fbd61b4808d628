//! Grades a student's attempt at a lesson's challenge, in which the student gives commands to meet some goals.
//!
//! The student hands in a link, which contains the scenario, the commands and the time that the run had reached. The
//! grader replays that run, and checks each *criterion*. Every goal is a criterion. There are up to three more: the run
//! must last long enough, it must use only the allowed commands, and an incident needs its diagnosis.

use std::sync::Arc;

use ringside_language::{text, translated};
use ringside_store::Instant;
use thiserror::Error;

use super::Lesson;
use super::evaluation::Evaluation;
use super::{Challenge, Condition, Guess, INCIDENT_SUFFIX};
use ringside_lab::Lab;
use ringside_lab::LinkError;
use ringside_lab::clean_link;
use ringside_lab::format::capitalised;

/// The URL parameter that names the lesson.
const LESSON_PARAMETER: &str = "lesson";

/// The suffix of the `lesson` parameter in a link to a challenge, as in `lesson=quorums~challenge`.
pub(crate) const CHALLENGE_SUFFIX: &str = "~challenge";

/// Returns the value of the `lesson` parameter for links to the challenge of the lesson `name`.
pub fn challenge_parameter_value(name: &str) -> String {
    format!("{name}{CHALLENGE_SUFFIX}")
}

/// Extracts the lesson's name from a value of the `lesson` parameter, or returns `None` if the value has no `~`.
/// Anything is accepted after the `~`, because older links have a number there.
pub fn challenge_lesson_name(value: &str) -> Option<&str> {
    Some(value.rsplit_once('~')?.0)
}

/// The result of grading a link.
#[derive(Clone, Debug, PartialEq)]
pub struct ChallengeGrade {
    /// The verdict on each criterion, in order.
    pub verdicts: Vec<CriterionVerdict>,
    /// The attempt's score, as text with the name and the value of the scored quantity. `None` if the challenge has no
    /// score.
    pub score: Option<String>,
    /// The value of the scored quantity, if it was measured.
    pub score_value: Option<f64>,
    /// Whether the run has met every criterion, except that its settings do not guarantee the result.
    pub was_lucky: bool,
}

/// The verdict on one criterion of a challenge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CriterionVerdict {
    /// A description of the criterion.
    pub description: String,
    /// Whether the criterion is met.
    pub met: bool,
    /// The virtual time at which the verdict was decided.
    pub at: Instant,
    /// For a goal, what the run has reached, in a sentence.
    pub reached: Option<String>,
    /// For a goal, the author's advice on what to look at.
    pub advice: Option<String>,
}

/// The reason why a link cannot be graded.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum GradeError {
    /// The link cannot be opened.
    #[error("{0}")]
    Link(#[from] LinkError),
    /// The link leads to a place in the app, such as the task itself.
    #[error("{}", text!("this is only an address in the app, and holds no run"))]
    OnlyAddress,
    /// The link was made for another lesson.
    #[error("{}", text!(
        "this link was made for the lesson “{found}”, not for \
         “{wanted}”"
    ))]
    OtherLesson {
        /// The lesson that the link names.
        found: String,
        /// The lesson that is being graded.
        wanted: String,
    },
    /// The challenge's scenario has changed since the link was made.
    #[error("{}", text!(
        "the challenge of “{name}” has changed since this link was made: solve it \
         again"
    ))]
    ChallengeChanged {
        /// The name of the lesson.
        name: String,
    },
    /// The link names no lesson, and its scenario differs from the challenge's scenario.
    #[error("{}", text!(
        "this link has a different scenario, “{found}”, but the challenge uses \
         “{wanted}”",
        found = translated(found),
        wanted = translated(wanted)
    ))]
    OtherScenario {
        /// The title of the link's scenario.
        found: String,
        /// The title of the challenge's scenario.
        wanted: String,
    },
    /// The lesson has no challenge.
    #[error("{}", text!("this lesson has no challenge"))]
    NoChallenge,
    /// The challenge's own scenario is invalid.
    #[error("{}", text!("the challenge of this lesson can't be run: {reason}", reason = .0))]
    InvalidChallenge(String),
}

/// Returns the value of a link's `lesson` parameter.
pub(crate) fn lesson_parameter(link: &str) -> Option<&str> {
    let query = link.split_once('?')?.1;
    let mut parameters = query.split('&').filter_map(|parameter| parameter.split_once('='));
    Some(parameters.find(|(name, _)| *name == LESSON_PARAMETER)?.1)
}

impl ChallengeGrade {
    /// Whether all criteria are met.
    pub fn passed(&self) -> bool {
        self.verdicts.iter().all(|verdict| verdict.met)
    }

    /// Returns the criterion that failed earliest, if any failed.
    pub fn first_failure(&self) -> Option<&CriterionVerdict> {
        self.verdicts.iter().filter(|verdict| !verdict.met).min_by_key(|verdict| verdict.at)
    }
}

/// Grades a link by replaying its run. The replay advances in slices, so that the app stays responsive.
#[derive(Debug)]
pub struct Grader {
    lesson: Arc<Lesson>,
    /// The virtual time that the student's run had reached when the link was copied.
    link_time: Instant,
    /// The diagnosis that the link records.
    guess: Option<Guess>,
    /// The replay, which evaluates the conditions of the challenge's goals.
    evaluation: Evaluation,
}

impl Grader {
    /// Opens the run in `link` to grade it against the lesson's challenge.
    ///
    /// The link's scenario must produce the same run as the challenge's scenario, but may differ in its texts. The
    /// goals and their descriptions come from `lesson`, not from the link. So if the teacher has corrected a goal after
    /// the link was made, the grade uses the corrected goal.
    ///
    /// # Errors
    ///
    /// Returns an error if the link cannot be opened or was not made for this challenge.
    pub fn new(lesson: &Arc<Lesson>, link: &str) -> Result<Self, GradeError> {
        if lesson.challenge.is_none() {
            return Err(GradeError::NoChallenge);
        }
        // Undo what mail programs do to a link, such as escaping it or wrapping it in a redirect.
        let link = clean_link(link);
        let linked_lesson = lesson_parameter(&link).and_then(challenge_lesson_name);
        let guess = lesson_parameter(&link)
            .and_then(|value| Guess::decode(value.split_once(INCIDENT_SUFFIX)?.1));
        if let Some(found) = linked_lesson.filter(|found| *found != lesson.name) {
            let found = found.to_owned();
            let wanted = lesson.name.clone();
            return Err(GradeError::OtherLesson { found, wanted });
        }
        if link.starts_with('?') {
            return Err(GradeError::OnlyAddress);
        }
        let (lab, link_time) = Lab::open_link(&link)?;
        let lesson = lesson.for_scenario(lab.scenario());
        let challenge = lesson.challenge.as_ref().ok_or(GradeError::NoChallenge)?;
        let challenge_scenario = challenge.scenario();
        let challenge_scenario =
            challenge_scenario.map_err(|error| GradeError::InvalidChallenge(error.to_string()))?;
        if !lab.scenario().has_same_run(&challenge_scenario) {
            if linked_lesson.is_some() {
                return Err(GradeError::ChallengeChanged { name: lesson.name.clone() });
            }
            let found = lab.scenario().title.clone();
            return Err(GradeError::OtherScenario { found, wanted: challenge_scenario.title });
        }
        // Keep the student's commands, but replay them in the challenge's own scenario.
        let lab = lab
            .restart_with_scenario(challenge_scenario)
            .map_err(|error| GradeError::InvalidChallenge(error.to_string()))?;
        let end = Instant::ZERO + challenge.ends_at;
        let evaluation = challenge.evaluation(lab, link_time.min(end));
        Ok(Self { lesson, link_time, guess, evaluation })
    }

    /// Continues the replay for about `max_entries` journal entries. Returns whether the run is over.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        self.evaluation.advance(max_entries)
    }

    /// Returns the result of the grading. Call this after [`Self::advance`] has returned `true`.
    ///
    /// The criteria are, in order: only allowed commands were used (if the challenge restricts them), the run lasted
    /// long enough, the cause of an incident is named, and each goal of the challenge is met.
    pub fn grading(&self) -> ChallengeGrade {
        let Self { lesson, evaluation, .. } = self;
        let Some(challenge) = &lesson.challenge else {
            unreachable!("`Grader::new` rejects a lesson without a challenge")
        };
        let mut verdicts = self.verdicts_on_rules(challenge);
        let reached = match challenge.diagnosis {
            Some(_) => {
                (0..challenge.goals.len()).map(|index| evaluation.shortfall(index)).collect()
            }
            None => evaluation.reached(),
        };
        let goals = challenge.goals.iter().zip(evaluation.findings()).zip(reached);
        verdicts.extend(goals.map(|((goal, finding), reached)| CriterionVerdict {
            description: match lesson.text.find(&goal.description_key) {
                Some(description) => translated(description).to_owned(),
                None => capitalised(&goal.condition.describe()),
            },
            met: finding.holds,
            at: finding.at,
            reached,
            advice: lesson.text.advice(goal).map(|advice| translated(advice).to_owned()),
        }));
        let score_value = challenge.score.and_then(|figure| evaluation.value_of(figure));
        let score = challenge.score.map(|figure| {
            format!("{}: {}", capitalised(figure.describe()), figure.format(score_value))
        });
        let first_goal = verdicts.len() - challenge.goals.len();
        let guarantee = challenge
            .goals
            .iter()
            .position(|goal| matches!(goal.condition, Condition::Guaranteed { .. }))
            .map(|index| first_goal + index);
        let was_lucky = guarantee.is_some()
            && verdicts
                .iter()
                .enumerate()
                .all(|(index, verdict)| verdict.met != (Some(index) == guarantee));
        ChallengeGrade { verdicts, score, score_value, was_lucky }
    }

    /// Checks the criteria that are not goals.
    fn verdicts_on_rules(&self, challenge: &Challenge) -> Vec<CriterionVerdict> {
        let verdict = |description, met, at| CriterionVerdict {
            description,
            met,
            at,
            reached: None,
            advice: None,
        };
        let scenario = self.evaluation.lab().scenario();
        // Nobody can prevent an incident before the student is paged.
        let is_too_early =
            |at: &Instant| challenge.diagnosis.is_some() && at.since_start() < challenge.begins_at;
        let disallowed = self.evaluation.lab().commands().iter().find(|(at, command)| {
            !challenge.allows(command, scenario.events.len())
                || !challenge.allows_settings(command, scenario)
                || is_too_early(at)
        });
        let until = self.evaluation.until();
        let mut verdicts = Vec::from_iter(match disallowed {
            Some((at, command)) => Some(verdict(
                text!("“{command}” is not allowed here", command = command.describe()),
                false,
                *at,
            )),
            None if challenge.allowed.is_empty() => None,
            None => Some(verdict(text!("Only allowed actions were used").to_owned(), true, until)),
        });
        verdicts.push(verdict(
            text!("The run lasts {length}", length = challenge.ends_at),
            self.link_time.since_start() >= challenge.ends_at,
            until,
        ));
        if let Some(diagnosis) = &challenge.diagnosis {
            verdicts.push(verdict(
                text!("The cause is named").to_owned(),
                self.guess.is_some_and(|guess| diagnosis.confirms(guess)),
                until,
            ));
        }
        verdicts
    }
}

/// Replays the run in `link`, and grades it against the lesson's challenge.
///
/// # Errors
///
/// Returns an error if the link cannot be opened or was not made for this challenge.
pub fn grade(lesson: &Arc<Lesson>, link: &str) -> Result<ChallengeGrade, GradeError> {
    let mut grader = Grader::new(lesson, link)?;
    while !grader.advance(u64::MAX) {}
    Ok(grader.grading())
}
