//! The advisor: the choice of latencies and of an objective, and every N, R and W with what they predict.

mod details;
mod field;
mod file;
mod form;
mod front;
mod latencies;
mod table;
mod view;

pub(crate) use view::AdvisorView;
