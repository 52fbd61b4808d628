//! The list of the course: its chapters, and what the student has done.

use ringside_language::text;
use ringside_teaching::course::{CHAPTERS, Chapter, CourseProgress, QuizScore, Unit};
use ringside_teaching::puzzle::Level;
use ringside_teaching::puzzle::{LEVELS, PuzzleProgress};

use super::frame::Action;
use crate::message::{LessonMessage, Message, PuzzleMessage, RunMessage};
use crate::modes::course::open_unit;

/// The course, as the app draws it.
#[derive(Debug)]
pub struct CourseFrame {
    /// The chapters.
    pub chapters: Vec<ChapterFrame>,
    /// The button that starts or continues the course, or that keeps the solutions of a link.
    pub main_action: Option<Action>,
    /// What is done, in a sentence or two.
    pub summary: String,
    /// Whether there is any progress to reset.
    pub has_begun: bool,
    /// Whether the list shows the progress in a link, and not the student's own.
    pub is_from_link: bool,
}

/// A chapter in the list.
#[derive(Debug)]
pub struct ChapterFrame {
    /// The chapter's texts.
    pub chapter: &'static Chapter,
    /// How long it takes, or how much of it is done.
    pub standing: String,
    /// Its lessons and puzzles.
    pub cards: Vec<UnitCard>,
}

/// A lesson or a puzzle in the list.
#[derive(Debug)]
pub struct UnitCard {
    /// The kind of unit and its time, such as `Lesson · 6 min`.
    pub kind: String,
    /// The title.
    pub title: String,
    /// What the student has achieved, if they have begun.
    pub result: Option<String>,
    /// Whether the unit is done.
    pub is_done: bool,
    /// The message that opens the unit.
    pub message: Message,
    /// Whether the unit is a puzzle.
    pub is_puzzle: bool,
    /// The way to a lesson's challenge.
    pub challenge: Option<Action>,
    /// The way to hand in what the player has solved.
    pub hand_in: Option<Action>,
    /// The way to the summary of a finished lesson, or to the moves of a solved puzzle.
    pub summary: Option<Action>,
}

/// Returns the units of each chapter.
pub(super) fn units_by_chapter() -> Vec<Vec<Unit>> {
    CHAPTERS
        .iter()
        .map(|chapter| chapter.units.iter().copied().filter_map(Unit::find).collect())
        .collect()
}

impl CourseFrame {
    /// Builds the list.
    pub(super) fn new(
        chapters: &[Vec<Unit>],
        progress: &CourseProgress,
        solutions: &PuzzleProgress,
        is_from_link: bool,
    ) -> Self {
        let chapter = |(chapter, units): (&'static Chapter, &Vec<Unit>)| {
            let cards: Vec<_> =
                units.iter().map(|unit| card(unit, progress, solutions, is_from_link)).collect();
            let standing = match cards.iter().filter(|card| card.is_done).count() {
                0 => text!(
                    "{minutes} min",
                    minutes = units.iter().map(|unit| unit.minutes).sum::<u16>()
                ),
                done => text!("{done} of {all} done", all = cards.len()),
            };
            ChapterFrame { chapter, standing, cards }
        };
        let has_begun =
            *solutions != PuzzleProgress::default() || *progress != CourseProgress::default();
        let puzzles = text!("Puzzles: {score}.", score = solutions.describe(&LEVELS.each_ref()));
        let tally = |is_incident: bool| {
            let units = chapters.iter().flatten();
            let units =
                units.filter(|unit| unit.level.is_none() && unit.is_incident() == is_incident);
            (
                units.clone().filter(|unit| progress.is_done(unit.name, solutions)).count(),
                units.count(),
            )
        };
        let next = progress
            .unit_to_continue(solutions)
            .and_then(|name| chapters.iter().flatten().find(|unit| unit.name == name));
        let main_action = if is_from_link {
            Some(Action::new(text!("Add it to mine"), PuzzleMessage::KeepSolutions))
        } else {
            next.map(|unit| {
                let title = &unit.title;
                Action::new(
                    if has_begun { text!("Continue: {title}") } else { text!("Start: {title}") },
                    open_unit(unit),
                )
            })
        };
        let (done, all) = tally(false);
        let lessons = text!("Lessons: {done} of {all} done.");
        let (done, all) = tally(true);
        let incidents = text!("Incidents: {done} of {all} solved.");
        Self {
            chapters: CHAPTERS.iter().zip(chapters).map(chapter).collect(),
            main_action: main_action.map(Action::primary),
            summary: format!("{lessons} {puzzles} {incidents}"),
            has_begun,
            is_from_link,
        }
    }
}

fn card(
    unit: &Unit,
    progress: &CourseProgress,
    solutions: &PuzzleProgress,
    is_from_link: bool,
) -> UnitCard {
    let minutes = text!("{minutes} min", minutes = unit.minutes);
    let record = progress.lesson(unit.name);
    let (kind, result) = if let Some(level) = unit.level {
        let result = solutions.score(level).map(|score| {
            format!("{} {}", if score.has_star { "★" } else { "✓" }, score.describe(level))
        });
        (text!("Puzzle {number}", number = level.number()), result)
    } else if unit.is_incident() {
        (
            text!("Incident").to_owned(),
            record.is_finished.then(|| format!("✓ {}", text!("Solved!"))),
        )
    } else if record.is_finished {
        let QuizScore { right, all } = record.score(unit.question_count);
        (text!("Lesson").to_owned(), Some(format!("✓ {}", text!("{right} of {all} right"))))
    } else {
        (text!("Lesson").to_owned(), record.place.map(|_| text!("begun").to_owned()))
    };
    let challenge = if record.is_challenge_solved {
        Some(text!("✓ Challenge solved"))
    } else {
        unit.challenge
    };
    let copy = text!("Copy my solution");
    let hand_in = match record.solution {
        _ if is_from_link => None,
        Some(solution) => Some(Action::new(copy, RunMessage::CopySolution(solution.fragment))),
        None if unit.level.is_some() && result.is_some() => {
            Some(Action::new(copy, PuzzleMessage::HandIn))
        }
        None if record.is_challenge_solved || (unit.is_incident() && record.is_finished) => Some(
            Action::new(text!("Solve again"), LessonMessage::OpenChallenge(unit.name.to_owned())),
        ),
        None => None,
    };
    let has_moves =
        |level: &&Level| solutions.score(level).is_some_and(|score| score.moves.is_some());
    let watch = unit.level.filter(has_moves).map(|level| PuzzleMessage::WatchSolution(level.name));
    UnitCard {
        hand_in,
        kind: format!("{kind} · {minutes}"),
        title: unit.title.clone(),
        result,
        is_done: progress.is_done(unit.name, solutions),
        message: watch.clone().filter(|_| is_from_link).map_or_else(|| open_unit(unit), Into::into),
        is_puzzle: unit.level.is_some(),
        // A summary has the reader's own score.
        summary: (record.is_finished && !unit.is_incident() && !is_from_link)
            .then(|| {
                Action::new(
                    text!("Summary" in "of a lesson"),
                    LessonMessage::OpenSummary(unit.name.to_owned()),
                )
            })
            .or(watch.map(|watch| Action::new(text!("Watch the moves"), watch))),
        challenge: challenge
            .map(|label| Action::new(label, LessonMessage::OpenChallenge(unit.name.to_owned()))),
    }
}
