//! The policy and the messages of the Twins view.

use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_lab::twins::TwinSetting;
use ringside_language::label;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Twins",
    title: Picture::Twins.label(),
    tooltip: label!("Two runs side by side that differ in one setting"),
    shortcut_key: 'T',
    tab_id: "tab-twins",
    pace: ViewPace::Key,
    stops: StepStops::OneKey(DrawnMessages::OfRequests),
    keeps_outcome: false,
    needs_predictions: false,
};

/// An action in the Twins view.
#[derive(Clone, Debug)]
pub enum TwinsMessage {
    /// Chooses the run to compare with.
    Compare(CompareWith),
    /// Goes to the next operation whose answers differ, or to the first such operation if there is no later one.
    ToNextDifference,
}

/// The run to compare with.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum CompareWith {
    /// A twin with one setting changed.
    Setting(TwinSetting),
    /// The run or branch with this number.
    Run(u32),
}

impl CompareWith {
    /// Whether this choice stays valid when the user opens another run.
    pub(crate) const fn exists_in_every_run(self) -> bool {
        matches!(self, Self::Setting(_))
    }
}
