//! Lessons: a lesson with its questions and its challenge, and the calculators.

mod calculators;
mod challenge;
mod goal;
mod outcome;
mod panel;
mod progress;
mod question;
mod rules;
mod styles;

pub(crate) use calculators::{ClockCalculator, QuorumCalculator};
pub(crate) use panel::{LessonPanel, NEXT_ID};
pub(crate) use styles::add_styles;
