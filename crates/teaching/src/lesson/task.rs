//! The homework of a lesson, as its worksheet, its guide and its assignment set it.

use ringside_language::translated;

use super::{Lesson, challenge_parameter_value};
use crate::puzzle::Level;

/// A lesson's challenge, or the puzzle that replaces it, in the user's language.
#[derive(Clone, Debug)]
pub struct HomeworkTask {
    /// What to do.
    pub description: String,
    /// The goals, unless the description is the only one.
    pub goals: Vec<String>,
    /// The hints.
    pub hints: Vec<String>,
    /// The address in the app, from its `#` on.
    pub fragment: String,
}

impl Lesson {
    /// Returns the puzzle that the course offers in place of the challenge.
    pub fn homework_puzzle(&self) -> Option<&'static Level> {
        Level::find(self.challenge.as_ref()?.replacing_puzzle()?)
    }

    /// Returns the homework, if the lesson has a challenge.
    pub fn homework(&self) -> Option<HomeworkTask> {
        let owned = |text: &str| translated(text).to_owned();
        if let Some(level) = self.homework_puzzle() {
            let texts = level.puzzle().map_or_default(|puzzle| puzzle.texts);
            return Some(HomeworkTask {
                description: texts.goal.as_deref().map_or_else(|| level.heading(), owned),
                goals: Vec::new(),
                hints: Vec::from_iter(texts.hint.as_deref().map(owned)),
                fragment: format!("#?puzzle={}", level.name),
            });
        }
        let goals = self.challenge.as_ref()?.goals.iter();
        let place = if self.incident().is_some() {
            self.name.clone()
        } else {
            challenge_parameter_value(&self.name)
        };
        Some(HomeworkTask {
            description: owned(self.text.get("challenge")),
            goals: goals.map(|goal| owned(self.text.get(&goal.description_key))).collect(),
            hints: self.text.list("hint").map(owned).collect(),
            fragment: format!("#?lesson={place}"),
        })
    }
}
