//! The policy and the messages of the Gossip view.

use ringside_lab::NodeId;
use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_language::label;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Gossip",
    title: Picture::Gossip.label(),
    tooltip: label!("Failure detection: which nodes each node suspects"),
    shortcut_key: 'G',
    tab_id: "tab-gossip",
    pace: ViewPace::JoinNews,
    stops: StepStops::Cluster(DrawnMessages::OfGossip),
    keeps_outcome: false,
    needs_predictions: false,
};

/// A choice in the details panel of the Gossip view. The choice lasts until the panel is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GossipViewMessage {
    /// Chooses the node that the picture is about.
    SetSubject(NodeId),
    /// Chooses the node whose suspicion is charted.
    SetObserver(NodeId),
}
