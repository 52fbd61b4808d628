//! The advisor: the choice of latencies and of an SLO, and the predictions for every N, R and W.

mod details;
mod field;
mod file;
mod form;
mod front;
mod latencies;
mod table;
mod view;

pub(crate) use view::AdvisorView;
