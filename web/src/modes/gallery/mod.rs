//! The dialog that lists the runs and the teacher's tools.

mod card;
mod dialog;

pub(crate) use dialog::RunsDialog;
