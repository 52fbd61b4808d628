//! The policy and the messages of the Compare view.

use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_language::label;
use ringside_planning::compare::Place;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Compare",
    title: Picture::Compare.label(),
    tooltip: label!("The benefits and costs of each choice of R and W"),
    shortcut_key: 'C',
    tab_id: "tab-compare",
    pace: ViewPace::Operations,
    stops: StepStops::Cluster(DrawnMessages::None),
    keeps_outcome: false,
    needs_predictions: true,
};

/// An action in the measured table of Compare.
#[derive(Clone, Copy, Debug)]
pub enum CompareMessage {
    /// Plays the first run of a cell.
    Watch(Place),
}
