//! The one door to lessons and runs.

mod card;
mod dialog;

pub(crate) use dialog::RunsDialog;
