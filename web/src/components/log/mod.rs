//! The panels about the selected key and operation: outcome, votes, replicas, log and counters.

mod counters;
mod event_log;
mod log_row;
mod panel;

pub(crate) use counters::Counters;
pub(crate) use panel::Lists;
