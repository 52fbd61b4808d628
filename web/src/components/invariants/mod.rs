//! The invariants of the configuration: the button in the strip, the list, and the search for a run that breaks one.

mod button;
mod find_dialog;
mod panel;

pub(crate) use button::InvariantsButton;
pub(crate) use find_dialog::FindDialog;
pub(crate) use panel::InvariantsPanel;
