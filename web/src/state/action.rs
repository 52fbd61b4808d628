//! The actions on the page's state.

use std::rc::Rc;

use ringside_lab::instruments::Timescale;
use ringside_lab::{Duration, MessageId, NodeId, Person, RequestId};

use crate::parts::Part;
use crate::state::advisor::AdvisorNews;
use crate::state::diagram::DiagramAction;
use crate::state::find::FindAction;
use crate::state::gossip::GossipAction;
use crate::state::layout::SidePanel;
use crate::state::lens::Lens;
use crate::state::merkle::MerkleAction;
use crate::state::prediction::Prediction;
use crate::state::ring::RingAction;
use crate::state::story::StoryAction;
use crate::state::twins::TwinsAction;
use crate::state::versions::VersionsAction;
use crate::state::view_params::ViewParams;
use crate::state::{Notice, Opened, Snapshot, Tab};
use ringside_viewer::pictures::kinds::Family;
use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::state::lesson::LessonPlace;
use ringside_viewer::state::shortcuts::Shortcuts;
use ringside_viewer::state::slide::Slide;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::theme::Theme;
use ringside_viewer::state::time::TimeAction;

/// A change of the state.
#[derive(Clone, Debug)]
pub(crate) enum Action {
    /// Shows another run, which plays at once or waits.
    Opened(Opened, bool),
    /// Shows a new snapshot of the run.
    Snapshot(Rc<Snapshot>),
    /// Starts or stops time.
    Play(bool),
    /// Sets the speed.
    SetSpeed(SpeedChoice),
    /// Shows or hides the dots of a family of messages.
    ToggleFamily(Family),
    /// Selects or deselects a node.
    ToggleNode(NodeId),
    /// Selects one node alone, and opens its menu.
    OpenNodeMenu(NodeId),
    /// Closes the menu of a node, if one is open, and deselects the node.
    CloseNodeMenu,
    /// Deselects all nodes.
    ClearNodes,
    /// Sets the text of the key field.
    SetKey(String),
    /// Sets the text of the value field.
    SetValue(String),
    /// Chooses one of the proposed values.
    ProposeValue(&'static str),
    /// Notes that the user has put this value.
    HasPut(String),
    /// Sets the person who asks.
    SetPerson(Person),
    /// Lets the client on the other side of a cut ask, or the user again.
    Cross(bool),
    /// Sets the node that requests go through.
    SetThrough(Option<NodeId>),
    /// Sets the time to live of the next value.
    SetTtl(Option<Duration>),
    /// Adopts the view parameters of an address.
    Adopt(ViewParams),
    /// Opens a lens.
    Look(Lens),
    /// An action on the Merkle lens.
    Merkle(MerkleAction),
    /// An action on the gossip lens.
    Gossip(GossipAction),
    /// Opens or closes a disclosure.
    ToggleDisclosure(Disclosure),
    /// Sets the window of the objectives.
    SetTimescale(Timescale),
    /// Sets the time at which the staleness curve is read out, in milliseconds.
    ReadOut(f64),
    /// Stores a prediction, or the reason why there can be none.
    Predicted(Prediction),
    /// Selects an operation and its key.
    TakeOperation(RequestId, String),
    /// Shows or hides the advisor, or notes that its state has changed.
    Advisor(AdvisorNews),
    /// Selects the user's own last operation.
    FollowOwn,
    /// Selects the operation to which the run has come, with its key, if the view follows the run.
    Follow(RequestId, String),
    /// Lets the view follow the run, or hold what it shows.
    SetFollowing(bool),
    /// Opens a panel, or closes the one that is open.
    ShowPanel(Option<SidePanel>),
    /// An action on the search for a run.
    Find(FindAction),
    /// Opens or closes the list of lessons and runs.
    OpenRuns(bool),
    /// Goes to a place in a lesson, or ends it.
    Teach(Option<LessonPlace>),
    /// Shows one of the two lists.
    ShowTab(Tab),
    /// Selects a message on the ring.
    Pick(MessageId),
    /// Sets the theme.
    SetTheme(Theme),
    /// Sets which keyboard shortcuts are on.
    SetShortcuts(Shortcuts),
    /// Notes that a second window shows the run.
    Present(bool),
    /// Shows a sentence in the place of the story's caption, or that again.
    Slide(Option<Slide>),
    /// Enters or leaves stage mode.
    ToggleStage,
    /// An action on the time controls.
    Time(TimeAction),
    /// An action on the story.
    Story(StoryAction),
    /// An action on the twins lens.
    Twins(TwinsAction),
    /// An action on the ring lens.
    Ring(RingAction),
    /// An action on the versions lens.
    Versions(VersionsAction),
    /// An action on the diagram lens.
    Diagram(DiagramAction),
    /// Shows a notice.
    Say(Notice),
    /// Dismisses a notice; a newer one stays.
    Dismiss(Rc<Notice>),
    /// Notes that a part of the page is there, or that its file did not arrive.
    Arrived {
        part: Part,
        /// Whether its file did not arrive.
        is_missing: bool,
    },
}
