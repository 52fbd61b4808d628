//! The policy of the Staleness view.

use ringside_language::label;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Staleness",
    title: label!("Staleness"),
    tooltip: label!("The staleness curve, charts and alerts"),
    shortcut_key: 'S',
    tab_id: "tab-staleness",
    pace: ViewPace::RealTime,
    stops: StepStops::ByPicture,
    keeps_outcome: false,
    needs_predictions: true,
};
