//! The invariants of the configuration: their list, and what model checking says of them.

pub(crate) mod model_checking;
mod panel;

pub(crate) use panel::InvariantsPanel;

/// Adds the styles of the panel and of the Find dialog to the document, unless they were added before.
pub(crate) fn add_styles() {
    crate::browser::styles::add(include_str!("../../../../static/styles/invariants.css"));
}
