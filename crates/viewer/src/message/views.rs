//! The messages of the views.

use ringside_lab::messages::PagePosition;
use ringside_lab::twins::TwinSetting;
use ringside_lab::{Instant, NodeId, RequestId};
use ringside_planning::compare::Place;

use crate::state::family::Family;

/// An action in the Versions view.
#[derive(Clone, Debug)]
pub enum VersionsMessage {
    /// Replaces the siblings of the selected key with one value that combines them.
    Merge,
    /// Replaces the siblings with this value, or with a delete for `None`.
    Replace(Option<String>),
    /// Lets Ann and Ben write the selected key at the same moment.
    MakeConflict,
}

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

/// A choice in the details panel of the Gossip view. The choice lasts until the panel is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GossipViewMessage {
    /// Chooses the node that the picture is about.
    SetSubject(NodeId),
    /// Chooses the node whose suspicion is charted.
    SetObserver(NodeId),
}

/// An action on the ring while it shows its ranges.
#[derive(Clone, Copy, Debug)]
pub enum RangesMessage {
    /// Shows the handover of the last join or leave (`true`), or the walk from the selected key (`false`).
    ShowHandover(bool),
}

/// An action in the measured table of Compare.
#[derive(Clone, Copy, Debug)]
pub enum CompareMessage {
    /// Plays the first run of a cell.
    Watch(Place),
}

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

/// An action in "All messages".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AllMessagesMessage {
    /// Shows the latest page of all messages (`true`), or returns to the selected operation.
    Show(bool),
    /// Shows another page.
    TurnTo(PagePosition),
    /// Shows or hides a family of messages.
    ToggleFamily(Family),
}
