//! The dialog that lists all lessons and runs.

mod card;
mod dialog;
mod pictures;

pub(crate) use dialog::RunsDialog;
