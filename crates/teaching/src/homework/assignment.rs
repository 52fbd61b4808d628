//! What `ringside grade` checks: a lesson's challenge, or levels of the puzzles.

use std::cmp::Ordering;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, Result, bail};
use ringside_lab::Instant;
use ringside_lab::format::{list, moment};
use ringside_teaching::lesson::{self, Lesson};
use ringside_teaching::puzzle::{LEVELS, Level, Progress};

use crate::lesson::open_lesson;

/// The word that stands for the puzzles in place of a lesson's name.
const PUZZLES: &str = "puzzles";

/// The task that the students were given.
pub(super) enum Assignment {
    Challenge(Arc<Lesson>),
    Puzzles(Vec<&'static Level>),
}

/// The result for one link.
pub(super) struct Grading {
    pub(super) criteria: Vec<Criterion>,
    /// The reason why the link does not pass, or `None` if it passes.
    pub(super) failure: Option<String>,
    /// A rating that is independent of whether the link passes.
    pub(super) score: Option<String>,
    /// The score as a number, of which less is better.
    cost: f64,
}

impl Grading {
    /// Orders two gradings by the criteria that they meet, and then by their scores. The better one is greater.
    pub(super) fn compare(&self, other: &Self) -> Ordering {
        let met =
            |grading: &Self| grading.criteria.iter().filter(|criterion| criterion.is_met).count();
        met(self).cmp(&met(other)).then(other.cost.total_cmp(&self.cost))
    }
}

/// A criterion of a challenge, or a level.
pub(super) struct Criterion {
    pub(super) description: String,
    pub(super) is_met: bool,
    /// The verdict, such as `not met at 2 s`.
    pub(super) verdict: String,
    /// What stands in brackets after the description.
    pub(super) detail: String,
}

impl Criterion {
    fn of_challenge(description: String, is_met: bool, at: Instant) -> Self {
        let detail = moment(at);
        let verdict = format!("{} at {detail}", if is_met { "met" } else { "not met" });
        Self { description, is_met, verdict, detail }
    }

    fn of_level(level: &Level, progress: &Progress) -> Self {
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
            verdict,
        }
    }
}

impl Assignment {
    /// Opens the lesson `name`, or the puzzles. `levels` is the value of `--levels`.
    pub(super) fn open(name: &str, levels: &[String]) -> Result<Self> {
        if name == PUZZLES && !Path::new(name).is_file() {
            return Ok(Self::Puzzles(chosen_levels(levels)?));
        }
        if !levels.is_empty() {
            bail!("--levels applies only to `ringside grade puzzles`");
        }
        let lesson = open_lesson(name)?;
        if lesson.challenge.is_none() {
            bail!("{name}: {}", lesson::GradeError::NoChallenge);
        }
        Ok(Self::Challenge(Arc::new(lesson)))
    }

    pub(super) fn title(&self) -> &str {
        match self {
            Self::Challenge(lesson) => lesson.text.get("title"),
            Self::Puzzles(_) => "Puzzles",
        }
    }

    /// Replays a link, and grades it.
    pub(super) fn grade(&self, link: &str) -> Result<Grading> {
        Ok(match self {
            Self::Challenge(lesson) => {
                let grading = lesson::grade(lesson, link)?;
                let failure = grading.first_failure().map(|verdict| {
                    format!("{}: not met at {}", verdict.description, moment(verdict.at))
                });
                let verdicts = grading.verdicts.into_iter();
                let criteria = verdicts.map(|verdict| {
                    Criterion::of_challenge(verdict.description, verdict.met, verdict.at)
                });
                Grading {
                    criteria: criteria.collect(),
                    failure,
                    score: grading.score,
                    cost: grading.score_value.unwrap_or(f64::INFINITY),
                }
            }
            Self::Puzzles(levels) => {
                let progress = Progress::from_link(link)?;
                let criteria = levels.iter().map(|level| Criterion::of_level(level, &progress));
                let unsolved = levels.iter().filter(|level| progress.score(level).is_none());
                let numbers: Vec<usize> = unsolved.map(|level| level.number()).collect();
                let failure =
                    (!numbers.is_empty()).then(|| format!("not solved: {}", list(&numbers)));
                let has_star =
                    |level: &Level| progress.score(level).is_some_and(|score| score.has_star);
                Grading {
                    criteria: criteria.collect(),
                    failure,
                    score: Some(progress.describe(levels)),
                    cost: levels.iter().filter(|level| !has_star(level)).count() as f64,
                }
            }
        })
    }
}

/// Returns the levels that words such as `3`, `1-9` or `old-news` name, or all levels if there are no words.
fn chosen_levels(words: &[String]) -> Result<Vec<&'static Level>> {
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
        ranges.push(range_of(word.trim()).with_context(|| {
            format!("--levels: `{word}` is not a level's name, a number from 1 to {}, or a range such as 1-9", LEVELS.len())
        })?);
    }
    let is_chosen = |level: &&Level| {
        words.is_empty() || ranges.iter().any(|range| range.contains(&level.number()))
    };
    Ok(LEVELS.iter().filter(is_chosen).collect())
}
