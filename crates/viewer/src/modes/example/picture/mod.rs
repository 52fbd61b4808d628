//! The pictures of typed examples that do not run on the store. The others use the Messages view.

pub(crate) mod diagram;
pub(crate) mod history;
