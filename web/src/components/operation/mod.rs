//! The panels about the selected key and operation: outcome, votes, replicas, log and counters.

mod counters;
mod event_log;
mod lists;
mod log_row;

pub(crate) use counters::Counters;
pub(crate) use lists::Lists;
