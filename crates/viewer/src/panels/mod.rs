//! The panels beside the picture, and the Find dialog.

pub mod find;
pub mod guarantees;
pub mod inspector;
pub mod readings;
pub mod settings;
pub mod why;
