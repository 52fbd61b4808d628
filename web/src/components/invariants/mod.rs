//! The invariants of the configuration: the list, and the search for a run that breaks one.

mod find_dialog;
mod panel;

pub(crate) use find_dialog::FindDialog;
pub(crate) use panel::InvariantsPanel;
