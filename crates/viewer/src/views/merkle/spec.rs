//! The policy and the messages of the Merkle trees view.

use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_lab::{Instant, NodeId, RequestId};
use ringside_language::label;

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Merkle",
    title: Picture::Merkle.label(),
    tooltip: label!("Anti-entropy: two replicas compare their Merkle trees"),
    shortcut_key: 'H',
    tab_id: "tab-merkle",
    pace: ViewPace::Exchanges,
    stops: StepStops::OneKey(DrawnMessages::OfExchanges),
    keeps_outcome: true,
    needs_predictions: false,
};

/// An action in the Merkle trees view.
#[derive(Clone, Copy, Debug)]
pub enum MerkleMessage {
    /// Shows this exchange while the details panel is open. `None` lets the view choose an exchange itself.
    ChooseExchange(Option<RequestId>),
    /// Shows the trees of the range with this index while the details panel is open.
    ChooseRange(usize),
    /// Goes to the next step of this exchange.
    StepForward(RequestId),
    /// Goes to the previous step of this exchange.
    StepBack(RequestId),
    /// Replays this exchange. The `Instant` is the time at which it began.
    WatchAgain(RequestId, Instant),
    /// Shows the trees of these two replicas.
    ChoosePair([NodeId; 2]),
    /// Begins one exchange between the two nodes that are shown.
    Compare,
    /// Drops one write on its way to one of these nodes.
    LoseWrite,
    /// Adds many keys, deepens the trees, and then loses a write.
    AddKeysAndLoseWrite,
}
