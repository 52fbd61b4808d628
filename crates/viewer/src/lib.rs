//! The parts of the app that need no browser.

pub mod format;
pub mod pictures;
pub mod state;
