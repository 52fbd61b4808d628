//! The dialog that lists the runs and the teacher's tools.

mod card;
mod dialog;
mod pictures;

pub(crate) use dialog::RunsDialog;
