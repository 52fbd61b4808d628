//! The panel "Log": one line for each event of the run.

mod event_log;
mod log_row;
mod panel;

pub(crate) use panel::LogPanel;
