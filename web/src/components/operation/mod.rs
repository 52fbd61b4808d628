//! The panels about the selected key and operation: outcome, votes, replicas, log and counters.

mod counters;
mod event_log;
mod in_progress;
mod lists;
mod log_row;
mod panel;
mod replicas;
mod side_effects;
mod version_list;
mod vote_circles;
mod votes;

pub(crate) use counters::Counters;
pub(crate) use lists::Lists;
pub(crate) use panel::OperationPanel;
pub(crate) use replicas::ReplicasPanel;
