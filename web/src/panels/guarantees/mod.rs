//! The invariants of the configuration: the list, and the search for a run that breaks one.

pub(crate) mod model_checking;
mod panel;

pub(crate) use panel::InvariantsPanel;

/// Adds the styles of the panel and the dialog to the document, unless they were added before.
pub(crate) fn add_styles() {
    crate::browser::styles::add(include_str!("../../../../static/styles/invariants.css"));
}
