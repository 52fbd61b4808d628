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

use ringside_viewer::ViewModel;
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::views::picture::ScenePicture;
pub(crate) use calculator::ClockCalculator;
pub(crate) use caption::lesson_caption;
pub(crate) use challenge::copy_solution;
pub(crate) use panel::lesson_panel;
pub(crate) use styles::add_styles;

/// Renders the picture that a lesson shows in place of the run.
pub(crate) fn illustration(_: &Runtime, _: &ViewModel) -> Html {
    html! { <ScenePicture playing=false /> }
}
