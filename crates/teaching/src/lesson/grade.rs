//! Grades the run in a link by the criteria of a lesson's challenge.

use std::sync::Arc;

use ringside_language::{text, translated};
use ringside_store::Instant;
use thiserror::Error;

use super::Lesson;
use super::figure::Placement;
use super::trial::Trial;
use ringside_lab::Lab;
use ringside_lab::LinkError;
use ringside_lab::clean_link;
use ringside_lab::words::{capital, rounded};

/// The parameter of a link that names the lesson.
const PARAMETER: &str = "lesson";

/// The end of a lesson's mark. Earlier versions wrote a number in its place, which is not read any more.
const CHALLENGE: &str = "~challenge";

/// Returns the value of the parameter `lesson` in the links of a lesson's challenge.
pub fn challenge_mark(name: &str) -> String {
    format!("{name}{CHALLENGE}")
}

/// Returns the name of the lesson whose challenge a value of the parameter `lesson` marks, or `None` if it marks none.
pub fn marked_challenge(value: &str) -> Option<&str> {
    Some(value.rsplit_once('~')?.0)
}

/// The grade of a link.
#[derive(Clone, Debug, PartialEq)]
pub struct Grading {
    /// The criteria, in order.
    pub judged: Vec<Judged>,
    /// The figure that a good solution keeps low, in words, if the challenge has one.
    pub score: Option<String>,
}

/// A criterion that was judged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judged {
    /// The criterion in words.
    pub words: String,
    /// Whether it is met.
    pub met: bool,
    /// The moment that decided it.
    pub at: Instant,
}

/// A link that is not graded.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Refused {
    /// It can't be opened.
    #[error("{0}")]
    Link(#[from] LinkError),
    /// It was made for another lesson.
    #[error("{}", text!(
        "this link was made for the lesson \u{201c}{found}\u{201d}, not for \
         \u{201c}{wanted}\u{201d}"
    ))]
    OtherLesson {
        /// The lesson that it names.
        found: String,
        /// The lesson that is graded.
        wanted: String,
    },
    /// The challenge begins with another run since the link was made.
    #[error("{}", text!(
        "the challenge of \u{201c}{name}\u{201d} has changed since this link was made: solve it \
         again"
    ))]
    Changed {
        /// The name of the lesson.
        name: String,
    },
    /// Its run has another scenario.
    #[error("{}", text!(
        "this link has a different scenario, \u{201c}{found}\u{201d}, but the challenge uses \
         \u{201c}{wanted}\u{201d}",
        found = translated(found),
        wanted = translated(wanted)
    ))]
    OtherScenario {
        /// The title of its scenario.
        found: String,
        /// The title of the challenge's scenario.
        wanted: String,
    },
    /// The lesson has no challenge.
    #[error("{}", text!("this lesson has no challenge"))]
    NoChallenge,
    /// The challenge itself is impossible.
    #[error("{}", text!("the challenge of this lesson can't be run: {reason}", reason = .0))]
    Challenge(String),
}

/// Returns the name of the lesson for whose challenge a link was made, if it says so.
fn lesson_of(link: &str) -> Option<&str> {
    let view = link.split_once('?')?.1;
    let mut parameters = view.split('&').filter_map(|it| it.split_once('='));
    marked_challenge(parameters.find(|(name, _)| *name == PARAMETER)?.1)
}

impl Grading {
    /// Whether all criteria are met.
    pub fn passed(&self) -> bool {
        self.judged.iter().all(|it| it.met)
    }

    /// The criterion that failed first, if any did.
    pub fn failed(&self) -> Option<&Judged> {
        self.judged.iter().filter(|it| !it.met).min_by_key(|it| it.at)
    }
}

/// The grading of a link, which repeats its run. It can be interrupted, so that a page stays responsive.
#[derive(Debug)]
pub struct Grader {
    lesson: Arc<Lesson>,
    /// The moment at which the link was copied.
    moment: Instant,
    trial: Trial,
}

impl Grader {
    /// Opens the run of a link for the criteria of a lesson's challenge.
    ///
    /// The link must begin as the challenge does. Everything else is taken from the challenge as it is now: its texts may
    /// have been corrected since the link was made, and so may its goals, by which the run is judged then.
    ///
    /// # Errors
    ///
    /// Refuses a link that can't be opened, and one that was made for something else.
    pub fn new(lesson: Arc<Lesson>, link: &str) -> Result<Self, Refused> {
        let challenge = lesson.challenge.as_ref().ok_or(Refused::NoChallenge)?;
        let link = clean_link(link);
        let made_for = lesson_of(&link);
        if let Some(found) = made_for.filter(|found| *found != lesson.name) {
            let (found, wanted) = (found.to_owned(), lesson.name.clone());
            return Err(Refused::OtherLesson { found, wanted });
        }
        let (lab, moment) = Lab::open_link(&link)?;
        let wanted = challenge.scenario();
        let wanted = wanted.map_err(|error| Refused::Challenge(error.to_string()))?;
        if !lab.scenario().has_same_run(&wanted) {
            if made_for.is_some() {
                return Err(Refused::Changed { name: lesson.name.clone() });
            }
            let found = lab.scenario().title.clone();
            return Err(Refused::OtherScenario { found, wanted: wanted.title });
        }
        let lab = lab.begin_in(wanted).map_err(|error| Refused::Challenge(error.to_string()))?;
        let end = Instant::ZERO + challenge.lasts;
        let conditions = challenge.goals.iter().map(|goal| goal.when.clone()).collect();
        let trial = Trial::of(lab, Instant::ZERO, moment.min(end), conditions);
        Ok(Self { lesson, moment, trial })
    }

    /// Runs on, but stops once about `most` journal entries are examined. Returns whether the run is over.
    pub fn advance(&mut self, most: u64) -> bool {
        self.trial.advance(most)
    }

    /// Returns the grade, once the run is over.
    pub fn grading(&self) -> Grading {
        let Self { lesson, moment, trial } = self;
        let Some(challenge) = &lesson.challenge else { unreachable!("only a challenge is graded") };
        let end = Instant::ZERO + challenge.lasts;
        let mut judged: Vec<Judged> = Vec::new();
        if !challenge.allowed.is_empty() {
            let commands = trial.lab().commands();
            let other = commands.iter().find(|(_, command)| !challenge.allows(command));
            let words = match other {
                Some((_, command)) => text!(
                    "\u{201c}{command}\u{201d} is not allowed here",
                    command = command.words()
                ),
                None => text!("Only allowed actions were used").to_owned(),
            };
            let at = other.map_or(trial.until(), |it| it.0);
            judged.push(Judged { words, met: other.is_none(), at });
        }
        let words = text!("The run lasts {length}", length = challenge.lasts);
        judged.push(Judged { words, met: *moment >= end, at: end.min(*moment) });
        let goals = challenge.goals.iter().zip(trial.findings());
        judged.extend(goals.map(|(goal, finding)| Judged {
            words: match lesson.text.find(&goal.id) {
                Some(words) => translated(words).to_owned(),
                None => capital(&goal.when.words()),
            },
            met: finding.holds,
            at: finding.at,
        }));
        let score = challenge.score.map(|figure| {
            let value = figure.value(trial.lab(), &Placement::default());
            let value = value
                .map_or_else(|| text!("unknown").to_owned(), |it| rounded(it, 3) + figure.unit());
            format!("{}: {value}", capital(figure.words()))
        });
        Grading { judged, score }
    }
}

/// Repeats the run of a link, and judges it by the challenge of a lesson.
///
/// # Errors
///
/// Refuses a link that can't be opened, and one that was made for something else.
pub fn grade(lesson: &Arc<Lesson>, link: &str) -> Result<Grading, Refused> {
    let mut grader = Grader::new(Arc::clone(lesson), link)?;
    while !grader.advance(u64::MAX) {}
    Ok(grader.grading())
}
