//! The view request: what the page wants to see of the run.

use std::rc::Rc;

use ringside_lab::{Focus, MessageId, NodeId, Person};
use ringside_viewer::pictures::kinds::FamilySet;
use ringside_viewer::pictures::ranges::Zoom;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::time::Why;

use super::State;
use super::diagram::DiagramState;
use super::lens::Lens;
use super::merkle::MerkleState;
use super::staleness::Subscription;
use super::story::StoryState;
use super::twins::CompareWith;
use crate::state::layout::SidePanel;

/// The part of the run that the page wants to see. It is derived from the state; the engine compares each
/// request with the previous one and uses nothing else of the state.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ViewRequest {
    /// The selected key and operation.
    pub(crate) focus: Focus,
    /// The open lens.
    pub(crate) lens: Lens,
    /// The families of messages whose dots are hidden.
    pub(crate) hidden: FamilySet,
    /// The message that was picked on the ring.
    pub(crate) picked: Option<MessageId>,
    /// The part of the ring in view.
    pub(crate) view: Zoom,
    /// The person who asks next.
    pub(crate) person: Person,
    /// The settings of the Merkle lens.
    pub(crate) merkle: MerkleState,
    /// The observer and the subject whose suspicion trace is recorded.
    pub(crate) pair: Option<(NodeId, NodeId)>,
    /// The settings of the diagram.
    pub(crate) diagram: DiagramState,
    /// The panel that is open.
    pub(crate) panel: Option<SidePanel>,
    /// The explanation that is open.
    pub(crate) why: Option<Rc<Why>>,
    /// The nodes that the pointed-at sentence names.
    pub(crate) highlighted: Rc<Vec<NodeId>>,
    /// The run to compare with.
    pub(crate) versus: Option<CompareWith>,
    /// The readings that the page needs of the instruments.
    pub(crate) subscription: Subscription,
    /// Whether time runs, and how fast.
    pub(crate) motion: Motion,
}

/// Whether time runs, and how fast.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(crate) struct Motion {
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The chosen speed.
    pub(crate) speed: SpeedChoice,
    /// Whether the view follows the run, and not what the user has selected.
    pub(crate) follows: bool,
    /// Whether the run goes on from step to step of a story.
    pub(crate) is_told: bool,
    /// Whether a built-in scenario that is opened tells its story by itself.
    pub(crate) tells_stories: bool,
}

impl State {
    /// Returns what the page wants to see of the run.
    pub(crate) fn view_request(&self) -> ViewRequest {
        ViewRequest {
            focus: self.focus(),
            lens: self.lens,
            hidden: self.hidden,
            picked: self.picked,
            view: self.ring.view,
            person: self.request_form().person,
            merkle: self.merkle,
            pair: self.gossip.pair,
            diagram: self.diagram,
            panel: self.panel,
            why: self.time.why.clone(),
            highlighted: self.time.highlighted.clone(),
            versus: self.twins.versus,
            subscription: self.subscription(),
            motion: Motion {
                playing: self.playing,
                follows: self.follows(),
                speed: self.speed,
                is_told: self.story.as_ref().is_some_and(StoryState::is_played),
                tells_stories: self.tells_stories(),
            },
        }
    }
}
