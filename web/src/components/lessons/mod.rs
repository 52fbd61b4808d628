//! Lessons: the list of them, a lesson with its questions and its challenge, and the calculators.

mod calculators;
mod challenge;
mod dialog;
mod goal;
mod outcome;
mod panel;
mod progress;
mod question;
mod rules;
mod styles;

pub(crate) use dialog::{LessonsButton, LessonsDialog};
pub(crate) use panel::{LessonPanel, NEXT_ID};
