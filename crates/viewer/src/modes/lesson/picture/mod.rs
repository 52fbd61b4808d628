//! The pictures of a lesson that do not show its run.

pub mod demos;
pub(crate) mod illustration;
