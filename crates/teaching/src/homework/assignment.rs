//! What a class has to solve: a lesson's challenge, or levels of the puzzles.

use std::cmp::Ordering;
use std::sync::Arc;

use ringside_lab::format::{list, moment};
use ringside_language::{text, translated};
use thiserror::Error;

use crate::lesson::{self, CriterionVerdict, Lesson};
use crate::puzzle::{LEVELS, Level, PuzzleProgress};

/// The word that stands for the puzzles in place of a lesson's name.
pub const PUZZLES: &str = "puzzles";

/// The task that the students were given.
#[derive(Clone, Debug)]
pub enum Assignment {
    /// The challenge of a lesson, or an incident.
    Challenge(Arc<Lesson>),
    /// Some levels.
    Puzzles(Vec<&'static Level>),
}

/// The result for one link.
#[derive(Clone, Debug)]
pub struct LinkGrade {
    /// The verdict on each criterion.
    pub criteria: Vec<Criterion>,
    /// The reason why the link does not pass, or `None` if it passes.
    pub failure: Option<String>,
    /// A rating that is independent of whether the link passes.
    pub score: Option<String>,
    /// The number of solved puzzles, or else 1 for a pass and 0 for a fail.
    pub points: usize,
    /// The score as a number, of which less is better.
    cost: f64,
}

impl LinkGrade {
    pub(super) fn of_challenge(grading: lesson::ChallengeGrade) -> Self {
        let failure = grading.first_failure().map(|verdict| {
            text!(
                "{goal}: not met at {time}",
                goal = verdict.description,
                time = moment(verdict.at)
            )
        });
        Self {
            criteria: grading.verdicts.into_iter().map(Criterion::of_challenge).collect(),
            points: failure.is_none().into(),
            failure,
            score: grading.score,
            cost: grading.score_value.unwrap_or(f64::INFINITY),
        }
    }

    pub(super) fn of_puzzles(levels: &[&'static Level], progress: &PuzzleProgress) -> Self {
        let unsolved = levels.iter().filter(|level| progress.score(level).is_none());
        let numbers: Vec<usize> = unsolved.map(|level| level.number()).collect();
        let has_star = |level: &Level| progress.score(level).is_some_and(|score| score.has_star);
        Self {
            criteria: levels.iter().map(|level| Criterion::of_level(level, progress)).collect(),
            failure: (!numbers.is_empty())
                .then(|| text!("not solved: {levels}", levels = list(&numbers))),
            points: levels.len() - numbers.len(),
            score: Some(progress.describe(levels)),
            cost: levels.iter().filter(|level| !has_star(level)).count() as f64,
        }
    }

    /// Orders two gradings by their points, by the criteria that they meet, and then by their scores. The better one is greater.
    pub(super) fn compare(&self, other: &Self) -> Ordering {
        let met =
            |grading: &Self| grading.criteria.iter().filter(|criterion| criterion.is_met).count();
        (self.points, met(self))
            .cmp(&(other.points, met(other)))
            .then(other.cost.total_cmp(&self.cost))
    }
}

/// A criterion of a challenge, or a level.
#[derive(Clone, Debug)]
pub struct Criterion {
    /// What it asks for.
    pub description: String,
    /// Whether the link meets it.
    pub is_met: bool,
    /// The verdict, such as `not met at 2 s`.
    pub verdict: String,
    /// What stands in brackets after the description.
    pub detail: String,
    /// What the run has reached, as the student was told.
    pub reached: Option<String>,
}

impl Criterion {
    fn of_challenge(verdict: CriterionVerdict) -> Self {
        let CriterionVerdict { description, met: is_met, at, reached, .. } = verdict;
        let detail = moment(at);
        let verdict = format!("{} at {detail}", if is_met { "met" } else { "not met" });
        Self { description, is_met, verdict, detail, reached }
    }

    fn of_level(level: &Level, progress: &PuzzleProgress) -> Self {
        let score = progress.score(level);
        let verdict = match score {
            Some(score) if score.has_star => format!("{}, with a star", score.describe(level)),
            Some(score) => score.describe(level),
            None => "not solved".to_owned(),
        };
        Self {
            description: level.heading(),
            is_met: score.is_some(),
            detail: verdict.clone(),
            reached: None,
            verdict,
        }
    }
}

impl Assignment {
    /// Returns its title.
    pub fn title(&self) -> &str {
        match self {
            Self::Challenge(lesson) => translated(lesson.text.get("title")),
            Self::Puzzles(_) => text!("Puzzles"),
        }
    }

    /// Words the task for the students, with its links and how to hand it in.
    pub fn instructions(&self, app_url: &str) -> String {
        let mut lines = vec![text!("Homework: {title}", title = self.title()), String::new()];
        let hand_in = match self {
            Self::Challenge(lesson) => {
                if let Some(task) = lesson.homework() {
                    lines.push(task.description);
                    lines.extend(task.goals.iter().map(|goal| format!("- {goal}")));
                    lines.extend([String::new(), format!("{app_url}{}", task.fragment)]);
                }
                if lesson.homework_puzzle().is_none() && lesson::built_in(&lesson.name).is_none() {
                    lines.push(text!("The app then asks for the file of this lesson.").to_owned());
                }
                match (lesson.homework_puzzle(), lesson.incident()) {
                    (Some(_), _) => {
                        text!("When you have solved it, click “Copy my solution”.")
                    }
                    (_, Some(_)) => text!(
                        "Name the cause, and end the incident. In the review, click “Copy to hand in”."
                    ),
                    _ => text!("When you are done, click “Check and copy the link”."),
                }
            }
            Self::Puzzles(levels) => {
                lines.push(
                    text!("Solve each puzzle in this list. It states its goal when you open it.")
                        .to_owned(),
                );
                lines.extend(levels.iter().map(|level| {
                    format!("- {} {app_url}#?puzzle={}", level.heading(), level.name)
                }));
                text!(
                    "Use one browser for all puzzles. After the last one, click “Copy my solution”; that link has all of them."
                )
            }
        };
        format!(
            "{}\n\n{hand_in} {} {} {}\n",
            lines.join("\n"),
            text!("Before you click, type your name beside that button."),
            text!("Hand in that link as text, not as a picture or a PDF file."),
            text!("Below it, say in a sentence why your solution works.")
        )
    }
}

/// A word that names no level.
#[derive(Clone, Debug, Error)]
#[error("{}", text!(
    "`{word}` is not a level's name, a number from 1 to {last}, or a range such as 1-9",
    word = self.word,
    last = LEVELS.len()
))]
pub struct UnknownLevel {
    word: String,
}

/// Returns the levels that words such as `3`, `1-9` or `old-news` name, or all levels if there are no words.
///
/// # Errors
///
/// Names the first word that is none of these.
pub fn chosen_levels(words: &[String]) -> Result<Vec<&'static Level>, UnknownLevel> {
    let number_of = |word: &str| {
        let number = Level::find(word).map(Level::number).or_else(|| word.trim().parse().ok());
        number.filter(|number| (1..=LEVELS.len()).contains(number))
    };
    let range_of = |word: &str| {
        let (first, last) =
            word.split_once('-').filter(|_| number_of(word).is_none()).unwrap_or((word, word));
        Some(number_of(first)?..=number_of(last)?).filter(|range| !range.is_empty())
    };
    let mut ranges = Vec::new();
    for word in words {
        ranges.push(range_of(word.trim()).ok_or_else(|| UnknownLevel { word: word.clone() })?);
    }
    let is_chosen = |level: &&Level| {
        words.is_empty() || ranges.iter().any(|range| range.contains(&level.number()))
    };
    Ok(LEVELS.iter().filter(is_chosen).collect())
}
