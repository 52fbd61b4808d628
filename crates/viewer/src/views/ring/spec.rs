//! The policy of the Ring view, and the messages of its ranges.

use ringside_language::label;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Ring",
    title: label!("Ring"),
    tooltip: label!("Nodes, messages and the selected key"),
    shortcut_key: 'R',
    tab_id: "tab-ring",
    pace: ViewPace::Key,
    stops: StepStops::ByPicture,
    keeps_outcome: true,
    needs_predictions: false,
};

/// An action on the ring while it shows its ranges.
#[derive(Clone, Copy, Debug)]
pub enum RangesMessage {
    /// Shows the handover of the last join or leave (`true`), or the present ring (`false`).
    ShowHandover(bool),
}
