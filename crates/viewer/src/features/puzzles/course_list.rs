//! The list of the course: its chapters, and what the student has done.

use ringside_language::{Label, text};
use ringside_teaching::course::{CHAPTERS, CourseProgress, Unit};
use ringside_teaching::puzzle::{LEVELS, Progress};

use super::frame::Action;
use crate::features::course::open_unit;
use crate::message::{Message, PuzzleMessage};

/// The course, as the app draws it.
#[derive(Debug)]
pub struct CourseFrame {
    /// Each chapter's heading, with its cards.
    pub chapters: Vec<(String, Vec<UnitCard>)>,
    /// The button that starts or continues the course, or that keeps the solutions of a link.
    pub main_action: Option<Action>,
    /// What is done, in a sentence or two.
    pub summary: String,
    /// Whether any puzzle is solved.
    pub has_solutions: bool,
    /// Whether there is any progress to reset.
    pub has_begun: bool,
    /// Whether the list shows the solutions of a link, and not the student's own progress.
    pub is_from_link: bool,
}

/// A lesson or a puzzle in the list.
#[derive(Debug)]
pub struct UnitCard {
    /// The kind of unit and its time, such as `Lesson · 6 min`.
    pub kind: String,
    /// The title.
    pub title: String,
    /// What the student has achieved, if she has begun.
    pub result: Option<String>,
    /// Whether the unit is done.
    pub is_done: bool,
    /// The message that opens the unit.
    pub message: Message,
}

/// Returns the units of each chapter.
pub(super) fn units_by_chapter() -> Vec<Vec<Unit>> {
    CHAPTERS
        .iter()
        .map(|(_, names)| names.iter().copied().filter_map(Unit::find).collect())
        .collect()
}

impl CourseFrame {
    /// Builds the list. `course` is `None` if `solutions` come from a link, which has only puzzles.
    pub(super) fn new(
        chapters: &[Vec<Unit>],
        course: Option<&CourseProgress>,
        solutions: &Progress,
    ) -> Self {
        let nothing = CourseProgress::default();
        let progress = course.unwrap_or(&nothing);
        let chapter = |((heading, _), (units, number)): (&(Label, _), (&Vec<Unit>, u32))| {
            let shown = || units.iter().filter(|unit| course.is_some() || unit.level.is_some());
            let minutes: u16 = shown().map(|unit| unit.minutes).sum();
            let heading = format!("{number}. {} \u{b7} {}", heading.text(), text!("{minutes} min"));
            (heading, shown().map(|unit| card(unit, progress, solutions)).collect())
        };
        let has_solutions = *solutions != Progress::default();
        let has_begun = has_solutions || *progress != nothing;
        let puzzles = text!("Puzzles: {score}.", score = solutions.describe(&LEVELS.each_ref()));
        let lessons = || chapters.iter().flatten().filter(|unit| unit.level.is_none());
        let done = lessons().filter(|unit| progress.is_done(unit.name, solutions)).count();
        let next = progress
            .unit_to_continue(solutions)
            .and_then(|name| chapters.iter().flatten().find(|unit| unit.name == name));
        let (main_action, summary) = if course.is_none() {
            (Some(Action::new(text!("Add them to mine"), PuzzleMessage::KeepSolutions)), puzzles)
        } else {
            let action = next.map(|unit| {
                let title = &unit.title;
                Action::new(
                    if has_begun { text!("Continue: {title}") } else { text!("Start: {title}") },
                    open_unit(unit),
                )
            });
            (
                action,
                format!(
                    "{} {puzzles}",
                    text!("Lessons: {done} of {all} done.", all = lessons().count())
                ),
            )
        };
        Self {
            chapters: CHAPTERS.iter().zip(chapters.iter().zip(1..)).map(chapter).collect(),
            main_action: main_action.map(Action::primary),
            summary,
            has_solutions,
            has_begun,
            is_from_link: course.is_none(),
        }
    }
}

fn card(unit: &Unit, progress: &CourseProgress, solutions: &Progress) -> UnitCard {
    let minutes = text!("{minutes} min", minutes = unit.minutes);
    let record = progress.lesson(unit.name);
    let (kind, result) = if let Some(level) = unit.level {
        let result = solutions.score(level).map(|score| {
            format!(
                "{} {}",
                if score.has_star { "\u{2605}" } else { "\u{2713}" },
                score.describe(level)
            )
        });
        (text!("Puzzle {number}", number = level.number()), result)
    } else if record.is_finished {
        let right = text!(
            "{right} of {all} right",
            right = record.right.len().min(unit.question_count),
            all = unit.question_count
        );
        let challenge = if record.is_challenge_solved {
            text!("challenge solved")
        } else {
            text!("challenge open")
        };
        (text!("Lesson").to_owned(), Some(format!("\u{2713} {right}, {challenge}")))
    } else {
        (
            text!("Lesson").to_owned(),
            record.place.map(|(run, _)| text!("stopped in part {part}", part = run + 1)),
        )
    };
    UnitCard {
        kind: format!("{kind} \u{b7} {minutes}"),
        title: unit.title.clone(),
        result,
        is_done: progress.is_done(unit.name, solutions),
        message: open_unit(unit),
    }
}
