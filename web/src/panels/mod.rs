//! The panels beside the picture, and the Find dialog.

pub(crate) mod find;
pub(crate) mod guarantees;
pub(crate) mod inspector;
pub(crate) mod log;
pub(crate) mod run;
pub(crate) mod settings;
pub(crate) mod why;
