//! The course: one path through the lessons and the puzzles, and the record of how far a student has come.

mod glossary;
mod progress;

pub use glossary::{TERMS, Term, meaning_of, split_at_terms};
pub use progress::{CourseProgress, KeptSolution, LessonRecord, QuizScore};

use ringside_language::{Label, label, translated};

use crate::lesson;
use crate::puzzle::Level;

/// The time that a student needs for a puzzle, in minutes.
const PUZZLE_MINUTES: u16 = 3;

/// A chapter of the course.
#[derive(Debug)]
pub struct Chapter {
    /// The heading.
    pub title: Label,
    /// The chapter's idea.
    pub summary: Label,
    /// The names of its lessons and levels. No lesson has the name of a level.
    pub units: &'static [&'static str],
}

/// The chapters, in order.
pub static CHAPTERS: [Chapter; 7] = [
    Chapter {
        title: label!("Replicas"),
        summary: label!("Replicas survive a crash, but they can disagree."),
        units: &["replicas", "keys", "stale", "deliver-the-news", "old-news"],
    },
    Chapter {
        title: label!("Quorums"),
        summary: label!("Ask enough replicas, and one of them knows the last write."),
        units: &[
            "where-is-my-write",
            "ask-two",
            "the-wall",
            "quorums",
            "failed-yet-there",
            "repair",
        ],
    },
    Chapter {
        title: label!("When the network fails"),
        summary: label!("Nodes that cannot talk must refuse, or risk a stale answer."),
        units: &["siblings", "two-carts", "partition", "handoff", "the-fallback", "gossip"],
    },
    Chapter {
        title: label!("Conflicts"),
        summary: label!("Two people have changed one cart. Drop one change, or merge both."),
        units: &["clocks", "the-slow-clock", "carts", "crdts"],
    },
    Chapter {
        title: label!("Losses and repairs"),
        summary: label!("Find what a replica lacks, before a disk dies or a delete is forgotten."),
        units: &["merkle", "deletes", "acknowledged-and-gone", "durability"],
    },
    Chapter {
        title: label!("You are the engineer"),
        summary: label!("Choose the guarantees that you need, and measure what you get."),
        units: &[
            "back-in-time",
            "through-the-wall",
            "linearizable",
            "repair-first",
            "amnesia",
            "slo",
            "quick-reads",
            "no-way-back",
            "five-nodes",
            "trust-no-clock",
        ],
    },
    Chapter {
        title: label!("On call"),
        summary: label!(
            "You are paged. Find the cause, and end the incident. This needs none of the lessons."
        ),
        units: lesson::INCIDENTS,
    },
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
    /// The label of the challenge that the course offers after the lesson, if it offers one.
    pub challenge: Option<&'static str>,
}

/// Lists the names of all lessons and levels, in the order of the course.
pub fn unit_names() -> impl Iterator<Item = &'static str> {
    CHAPTERS.iter().flat_map(|chapter| chapter.units.iter().copied())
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
                challenge: None,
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
            challenge: lesson
                .challenge
                .filter(|challenge| {
                    challenge.diagnosis.is_none() && challenge.replacing_puzzle().is_none()
                })
                .map(|challenge| challenge.label()),
        })
    }

    /// Whether the unit is an incident.
    pub fn is_incident(&self) -> bool {
        lesson::INCIDENTS.contains(&self.name)
    }

    /// Returns the unit that follows the lesson or the level with this name.
    pub fn after(name: &str) -> Option<Self> {
        Self::find(unit_names().skip_while(|other| *other != name).nth(1)?)
    }
}
