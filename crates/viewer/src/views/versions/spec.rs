//! The policy and the messages of the Versions view.

use ringside_lab::RequestId;
use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_language::label;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Versions",
    title: Picture::Versions.label(),
    tooltip: label!("The versions of the selected key, with their vector clocks"),
    shortcut_key: 'V',
    tab_id: "tab-versions",
    pace: ViewPace::Key,
    stops: StepStops::OneKey(DrawnMessages::None),
    keeps_outcome: true,
    needs_predictions: false,
};

/// An action in the Versions view.
#[derive(Clone, Debug)]
pub enum VersionsMessage {
    /// Replaces the siblings of the selected key with one value that combines them.
    Merge,
    /// Goes on with a merge of this value, in a run that has been opened. Its read or write is this request, or else
    /// the user's last.
    ResumeMerge(Option<String>, Option<RequestId>),
    /// Lets a merge go on at once if its request has ended.
    ContinueMerge,
    /// Replaces the siblings with this value, or with a delete for `None`.
    Replace(Option<String>),
    /// Lets Ann and Ben write the selected key at the same moment.
    MakeConflict,
}
