//! The course: one path through the lessons and the puzzles, and the record of how far a student has come.

use ringside_language::{Label, label, translated};
use serde::{Deserialize, Serialize};

use crate::lesson::{self, Lesson};
use crate::puzzle::{Level, Progress};

/// The time that a student needs for a puzzle, in minutes.
const PUZZLE_MINUTES: u16 = 3;

/// The heading of each chapter, with the names of its lessons and levels. No lesson has the name of a level.
pub const CHAPTERS: [(Label, &[&str]); 6] = [
    (
        label!("Replicas and quorums"),
        &[
            "deliver-the-news",
            "old-news",
            "keys",
            "quorums",
            "where-is-my-write",
            "ask-two",
            "the-wall",
            "stale",
        ],
    ),
    (label!("When the network fails"), &["partition", "failed-yet-there", "handoff", "gossip"]),
    (
        label!("Time runs backwards"),
        &["back-in-time", "through-the-wall", "linearizable", "repair-first"],
    ),
    (
        label!("Conflicts and clocks"),
        &["siblings", "two-carts", "clocks", "the-slow-clock", "carts", "crdts"],
    ),
    (
        label!("Losses and repairs"),
        &[
            "durability",
            "acknowledged-and-gone",
            "the-fallback",
            "amnesia",
            "repair",
            "merkle",
            "deletes",
            "slo",
        ],
    ),
    (
        label!("You are the engineer"),
        &["quick-reads", "no-way-back", "five-nodes", "trust-no-clock"],
    ),
];

/// A lesson or a puzzle of the course.
#[derive(Clone, Debug)]
pub struct Unit {
    /// The name of the lesson or the level.
    pub name: &'static str,
    /// The title, in the reader's language.
    pub title: String,
    /// The time that it takes, without a challenge.
    pub minutes: u16,
    /// The level, or `None` for a lesson.
    pub level: Option<&'static Level>,
    /// The number of questions in a lesson.
    pub question_count: usize,
}

fn unit_names() -> impl Iterator<Item = &'static str> {
    CHAPTERS.into_iter().flat_map(|(_, names)| names.iter().copied())
}

impl Unit {
    /// Returns the unit with this name.
    pub fn find(name: &str) -> Option<Self> {
        let name = unit_names().find(|other| *other == name)?;
        if let Some(level) = Level::find(name) {
            let title = level.title.text().to_owned();
            return Some(Self {
                name,
                title,
                minutes: PUZZLE_MINUTES,
                level: Some(level),
                question_count: 0,
            });
        }
        let lesson = lesson::built_in(name)?.ok()?;
        let title = translated(lesson.text.get("title")).to_owned();
        Some(Self {
            name,
            title,
            minutes: lesson.minutes,
            level: None,
            question_count: lesson.question_count(),
        })
    }

    /// Returns the unit that follows the lesson or the level with this name.
    pub fn after(name: &str) -> Option<Self> {
        Self::find(unit_names().skip_while(|other| *other != name).nth(1)?)
    }
}

/// How far a student has come, apart from her solutions of puzzles. The browser stores it as JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CourseProgress {
    /// The name of the unit that she has worked on last.
    pub last_unit: String,
    /// Her moves so far, if that unit is an unsolved puzzle, in the form of a [`Solution`](crate::puzzle::Solution).
    pub moves: String,
    lessons: Vec<LessonRecord>,
}

/// How far a student has come in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonRecord {
    name: String,
    /// The indices of the run and of its step at which she has stopped, unless she has reached the end.
    pub place: Option<(usize, usize)>,
    /// The IDs of the questions that she answered correctly when they were last asked.
    pub right: Vec<String>,
    /// Whether she has ever reached the end.
    pub is_finished: bool,
    /// Whether she has solved the challenge.
    pub is_challenge_solved: bool,
}

impl LessonRecord {
    /// Records whether a question was answered correctly.
    pub fn answer(&mut self, question_id: &str, is_right: bool) {
        if !is_right {
            self.right.retain(|id| id != question_id);
        } else if !self.right.iter().any(|id| id == question_id) {
            self.right.push(question_id.to_owned());
        }
    }

    /// Lists the questions without a correct answer, each as the indices of its run and of its step.
    pub fn missed(&self, lesson: &Lesson) -> Vec<(usize, usize)> {
        let mut missed = Vec::new();
        for (index, run) in lesson.runs.iter().enumerate() {
            let questions =
                run.questions.iter().filter(|question| !self.right.contains(&question.id));
            missed.extend(questions.map(|question| (index, question.step_index())));
        }
        missed
    }
}

impl CourseProgress {
    /// Reads a stored text. A damaged text gives a course that has not begun.
    pub fn decode(text: &str) -> Self {
        serde_json::from_str(text).unwrap_or_default()
    }

    /// Returns the text to store.
    pub fn encode(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Returns the record of a lesson, which is empty if the lesson has not begun.
    pub fn lesson(&self, name: &str) -> LessonRecord {
        self.lessons.iter().find(|record| record.name == name).cloned().unwrap_or_default()
    }

    /// Returns the record of a lesson for a change, and makes that lesson the last unit.
    pub fn work_on(&mut self, name: &str) -> &mut LessonRecord {
        name.clone_into(&mut self.last_unit);
        self.moves.clear();
        let index = self.lessons.iter().take_while(|record| record.name != name).count();
        if index == self.lessons.len() {
            self.lessons.push(LessonRecord { name: name.to_owned(), ..LessonRecord::default() });
        }
        &mut self.lessons[index]
    }

    /// Whether the lesson with this name is finished, or the level with this name is solved.
    pub fn is_done(&self, name: &str, solutions: &Progress) -> bool {
        Level::find(name)
            .map_or_else(|| self.lesson(name).is_finished, |level| solutions.score(level).is_some())
    }

    /// Returns the name of the unit to continue with: the last unit if it was left in the middle, and otherwise the
    /// next that is not done. Returns `None` if the whole course is done.
    pub fn unit_to_continue(&self, solutions: &Progress) -> Option<&'static str> {
        let from_last = unit_names().skip_while(|name| *name != self.last_unit);
        from_last.chain(unit_names()).find(|name| {
            !self.is_done(name, solutions)
                || (*name == self.last_unit && self.lesson(name).place.is_some())
        })
    }
}
