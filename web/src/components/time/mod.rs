//! Time travel: the time controls, the scrubber and its marks, the summary of a jump, and the explanation of an
//! outcome.

mod bar;
mod clock;
mod columns;
mod jump_summary;
mod line;
mod marks;
mod scrubber;
mod speed_control;
mod step_announcer;
mod ticks;
mod transport;
mod why;

pub(crate) use bar::TimeBar;
pub(crate) use line::time_line;
pub(crate) use marks::MarkJumps;
pub(crate) use step_announcer::StepAnnouncer;
pub(crate) use transport::Transport;
pub(crate) use why::WhyPanel;
