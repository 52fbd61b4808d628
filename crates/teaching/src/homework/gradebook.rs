//! Grades the submissions of a class, and sums them up.

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::escape::spreadsheet_text;
use ringside_lab::format::first_few;
use ringside_language::text;
use thiserror::Error;

use super::signatures::{have_one_signer, signature};
use super::{Assignment, LinkGrade, Submission, UnreadableFile, links};
use crate::lesson::{GradeError, Grader};
use crate::puzzle::{ProgressError, PuzzleProgress};

/// The journal entries that are replayed in one slice.
const ENTRIES_PER_SLICE: u64 = 4_000;
/// The slices after which a link is refused, so that one student's run cannot hold up the class.
const MAX_SLICES: u32 = 2_500;

/// The reason why a student's work cannot be graded.
#[derive(Clone, Debug, Error)]
pub enum SubmissionError {
    /// The student's files hold no link.
    #[error("{}", text!("there is no link"))]
    NoLink,
    /// A file cannot be read, and there is no link or that file may be a class list.
    #[error(transparent)]
    File(UnreadableFile),
    /// The student's link holds no run of the challenge.
    #[error(transparent)]
    Challenge(#[from] GradeError),
    /// The student's link holds no solutions of puzzles.
    #[error(transparent)]
    Puzzles(#[from] ProgressError),
    /// The student's link is for the puzzles, but the homework is a challenge.
    #[error("{}", text!("this link has solutions of puzzles, and holds no run of this lesson"))]
    OnlyPuzzles,
    /// The student's run would hold up the class.
    #[error("{}", text!("this run has more than ten million events, which is too long to grade"))]
    TooLong,
}

/// A student's best result.
#[derive(Clone, Debug)]
pub struct Grade {
    /// What the student has handed in.
    pub submission: Submission,
    /// The grading of the student's best link, or the reason why none could be graded.
    pub result: Result<LinkGrade, SubmissionError>,
    /// That link.
    pub link: Option<String>,
    /// The number of the student's links that could be graded.
    pub graded_count: usize,
    /// Whether the points wait until the teacher says what one student is, because the links have different results and
    /// may be different people's.
    pub awaits_layout: bool,
}

impl Grade {
    /// Returns the reason why the student does not pass, or `None` if they pass.
    pub fn failure(&self) -> Option<String> {
        let reason = match &self.result {
            Ok(grading) => grading.failure.clone()?,
            Err(error) => error.to_string(),
        };
        Some([reason].into_iter().chain(self.describe_unread()).collect::<Vec<_>>().join("; "))
    }

    /// Names the unread files of a student who does not pass, except one that the result names.
    pub fn describe_unread(&self) -> Option<String> {
        let skipped = match self.result {
            Ok(LinkGrade { failure: None, .. }) => return None,
            Err(SubmissionError::File(_)) => 1,
            _ => 0,
        };
        let names: Vec<&str> =
            self.submission.unread.iter().skip(skipped).map(|file| file.name.as_str()).collect();
        (!names.is_empty()).then(|| text!("not read: {files}", files = first_few(&names, 10)))
    }

    /// Returns the student's points, or `None` without a verdict, or while they would be a guess.
    pub fn points(&self) -> Option<usize> {
        Some(self.result.as_ref().ok().filter(|_| !self.awaits_layout)?.points)
    }

    /// Returns the link that counts, as a browser can open it.
    pub fn tidy_link(&self) -> Option<String> {
        self.link.as_deref().map(links::tidy)
    }

    /// Returns the name in the link that counts, if that link is signed.
    pub fn signed(&self) -> Option<String> {
        signature(self.link.as_deref()?)
    }

    /// Returns the result as the tables spell it in every language.
    pub const fn word(&self) -> &'static str {
        match &self.result {
            Ok(LinkGrade { failure: None, .. }) => "pass",
            Ok(_) => "fail",
            Err(_) => "refused",
        }
    }

    /// Returns the student's score, if the assignment has one.
    pub fn score(&self) -> Option<&str> {
        self.result.as_ref().ok()?.score.as_deref()
    }
}

/// Replays links in slices, and each link only once.
#[derive(Debug)]
pub struct Gradebook {
    assignment: Assignment,
    results: BTreeMap<String, Result<LinkGrade, SubmissionError>>,
    replay: Option<Replay>,
}

#[derive(Debug)]
struct Replay {
    link: String,
    grader: Grader,
    slices: u32,
}

impl Gradebook {
    /// Begins to grade an assignment.
    pub const fn new(assignment: Assignment) -> Self {
        Self { assignment, results: BTreeMap::new(), replay: None }
    }

    /// Grades a student at once.
    pub fn grade(&mut self, submission: &Submission) -> Grade {
        loop {
            if let Some(grade) = self.advance(submission) {
                return grade;
            }
        }
    }

    /// Does a slice of the work for a student, and returns their grade once it is known. Of equal links, the last counts.
    pub fn advance(&mut self, submission: &Submission) -> Option<Grade> {
        if let Some(link) = submission.links.iter().find(|link| !self.results.contains_key(*link)) {
            let result = self.continue_link(link).transpose()?;
            self.results.insert(link.clone(), result);
            return None;
        }
        let results = submission.links.iter().map(|link| (link, &self.results[link]));
        let best = results.clone().max_by(|(_, one), (_, other)| match (one, other) {
            (Ok(one), Ok(other)) => one.compare(other),
            _ => one.is_ok().cmp(&other.is_ok()),
        });
        let best = best.filter(|_| !submission.has_unread_list);
        let no_link = || {
            Err(submission
                .unread
                .first()
                .cloned()
                .map_or(SubmissionError::NoLink, SubmissionError::File))
        };
        let points: BTreeSet<Option<usize>> =
            results.clone().map(|(_, result)| Some(result.as_ref().ok()?.points)).collect();
        let doubt = submission.identity_doubt.clone().or_else(|| submission.doubt.clone());
        Some(Grade {
            submission: Submission { doubt, ..submission.clone() },
            result: best.map_or_else(no_link, |(_, result)| result.clone()),
            link: best.map(|(link, _)| link.clone()),
            graded_count: results.filter(|(_, result)| result.is_ok()).count(),
            awaits_layout: submission.may_be_several
                && points.len() > 1
                && !have_one_signer(&submission.links),
        })
    }

    fn continue_link(&mut self, link: &str) -> Result<Option<LinkGrade>, SubmissionError> {
        let mut replay = match (&self.assignment, self.replay.take()) {
            (_, Some(replay)) if replay.link == link => replay,
            (Assignment::Challenge(lesson), _) if PuzzleProgress::find_in_link(link).is_some() => {
                let level = lesson.homework_puzzle().ok_or(SubmissionError::OnlyPuzzles)?;
                return Ok(Some(LinkGrade::of_puzzles(
                    &[level],
                    &PuzzleProgress::from_link(link)?,
                )));
            }
            (Assignment::Challenge(lesson), _) => {
                let grader = Grader::new(lesson, link)?;
                Replay { link: link.to_owned(), grader, slices: 0 }
            }
            (Assignment::Puzzles(levels), _) => {
                let progress = PuzzleProgress::from_link(link)?;
                return Ok(Some(LinkGrade::of_puzzles(levels, &progress)));
            }
        };
        if replay.grader.advance(ENTRIES_PER_SLICE) {
            return Ok(Some(LinkGrade::of_challenge(replay.grader.grading())));
        }
        replay.slices += 1;
        if replay.slices == MAX_SLICES {
            return Err(SubmissionError::TooLong);
        }
        self.replay = Some(replay);
        Ok(None)
    }
}

/// Returns the table for a spreadsheet.
pub fn csv_table(grades: &[Grade]) -> String {
    let rows = grades.iter().map(|grade| {
        let Submission { name, doubt, id, group, email, .. } = &grade.submission;
        [
            Some(name.as_str()),
            Some(grade.word()),
            grade.failure().as_deref(),
            grade.score(),
            doubt.as_deref(),
            id.as_deref(),
            email.as_deref(),
            grade.points().map(|points| points.to_string()).as_deref(),
            grade.tidy_link().as_deref(),
            grade.signed().as_deref(),
            group.as_deref(),
        ]
        .map(|cell| spreadsheet_text(cell.unwrap_or_default()))
    });
    let mut writer = csv::Writer::from_writer(Vec::new());
    let header = [
        "name", "result", "reason", "score", "doubt", "id", "email", "points", "link", "signed",
        "group",
    ];
    for row in [header.map(str::to_owned)].into_iter().chain(rows) {
        // Writing rows of one length into memory cannot fail.
        _ = writer.write_record(row);
    }
    String::from_utf8_lossy_owned(writer.into_inner().unwrap_or_default())
}

/// Returns the criterion that most students have missed, with their number.
pub fn most_missed(grades: &[Grade]) -> Option<(String, usize)> {
    let criteria =
        grades.iter().flat_map(|grade| &grade.result).flat_map(|grading| &grading.criteria);
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for missed in criteria.filter(|criterion| !criterion.is_met) {
        *counts.entry(missed.description.clone()).or_default() += 1;
    }
    counts.into_iter().rev().max_by_key(|(_, count)| *count)
}
