//! The timeline, the menu of speeds, and the announcement of single steps.

mod columns;
mod line;
mod speed_menu;
mod step_announcer;

pub(crate) use line::{play_button, time_line};
pub(crate) use step_announcer::StepAnnouncer;
