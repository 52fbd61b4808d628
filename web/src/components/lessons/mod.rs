//! Lessons: a lesson with its questions and its challenge, and the calculator.

mod calculator;
mod caption;
mod challenge;
mod focus;
mod goal;
mod outcome;
mod panel;
mod question;
mod rules;
mod styles;

pub(crate) use calculator::ClockCalculator;
pub(crate) use caption::lesson_caption;
pub(crate) use challenge::copy_solution;
pub(crate) use panel::lesson_panel;
pub(crate) use styles::add_styles;
