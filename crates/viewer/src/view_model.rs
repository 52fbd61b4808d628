//! The view model: everything that the app draws, as plain data.
//!
//! The user makes each request as one of two people, Ann or Ben. A *part* is a piece of the app's code that is
//! downloaded on demand. A *seek* moves the run to another point of its timeline. A type whose name ends in `Frame`
//! holds data to draw for one moment of the run.

use std::rc::Rc;

use ringside_lab::frame::{ClientReads, Frame, LogLine};
use ringside_lab::guarantees::InvariantStatus;
use ringside_lab::ring::{Caption, RingFrame};
use ringside_lab::slo::SloStatus;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::timeline::Mark;
use ringside_lab::{Command, Instant, NodeId, Scenario};

use crate::Part;
use crate::features::advisor::AdvisorState;
use crate::features::example::{ExampleFrame, HistoryFrame};
use crate::features::explanations::Why;
use crate::features::find::FindState;
use crate::features::gossip::GossipFrame;
use crate::features::hash_ring::HashRingFrame;
use crate::features::lessons::LessonFrame;
use crate::features::merkle::MerkleFrame;
use crate::features::messages::MessagesFrame;
use crate::features::proofs::ProofAnswers;
use crate::features::readings::KeyVerdict;
use crate::features::staleness::{Predictions, StalenessReadings};
use crate::features::twins::TwinsFrame;
use crate::features::versions::{StatesFrame, VersionsFrame};
use crate::guide::{Guide, Mode, ShownCaption};
use crate::part::{Loading, Parts};
use crate::pictures::Point;
use crate::pictures::strips::Strips;
use crate::pictures::values::ValueMarks;
use crate::state::checklist::Checklist;
use crate::state::embedding::Embedding;
use crate::state::history::Origin;
use crate::state::language::Language;
use crate::state::layout::{DisplayMode, Layout};
use crate::state::notice::Notice;
use crate::state::offer::Offer;
use crate::state::pace::{Pace, SkippedTime};
use crate::state::request_form::RequestForm;
use crate::state::selection::Selection;
use crate::state::speed::SpeedChoice;
use crate::state::timeline_position::TimelinePosition;

/// Everything that the app shows. It is derived from the viewer's state, and the viewer's state never depends on it.
#[derive(Debug)]
pub struct ViewModel {
    /// The run at the current moment. During a seek, it shows the last moment before the seek.
    pub snapshot: Rc<Snapshot>,
    /// The caption above the picture.
    pub caption: ShownCaption,
    /// The run's scenario.
    pub scenario: Rc<Scenario>,
    /// Where the run came from.
    pub origin: Origin,
    /// Whether time is running.
    pub playing: bool,
    /// The chosen speed.
    pub speed: SpeedChoice,
    /// The moment that a seek is passing through, while a seek is under way.
    pub seeking: Option<Instant>,
    /// The mark that the user has just jumped to, if any.
    pub reached_mark: Option<Mark>,
    /// The selected key, operation and nodes.
    pub selection: Selection,
    /// Whether the selection automatically moves to the run's latest operations, or `None` while a story controls the
    /// selection.
    pub follows_latest: Option<bool>,
    /// The form for the next request.
    pub form: RequestForm,
    /// The open view, panel and dialog, and the display preferences.
    pub layout: Layout,
    /// The kind of display that the app is laid out for.
    pub presentation: DisplayMode,
    /// How the app is embedded in another page, or `None` if it is not embedded.
    pub embedding: Option<Embedding>,
    /// The language of the texts.
    pub language: Language,
    /// Whether there is an action to undo, or a previous run to return to.
    pub can_undo: bool,
    /// The open mode, such as a story or a lesson.
    pub guide: Guide,
    /// The mode that the buttons of a presenter's remote control step through, if any.
    pub leading_mode: Option<Mode>,
    /// The list of things to try, with those that the user has done.
    pub checklist: Checklist,
    /// The notice, if there is one.
    pub notice: Option<Notice>,
    /// The download state of each part.
    pub(crate) parts: Parts,
}

impl ViewModel {
    /// Whether a lesson fills the side column.
    pub fn is_lesson_shown(&self) -> bool {
        self.guide.is_lesson_shown()
    }

    /// Whether the picture of the run is shown. It is hidden while a lesson asks an arithmetic question.
    pub fn has_picture(&self) -> bool {
        self.snapshot.lesson.as_ref().is_none_or(|lesson| lesson.has_picture)
    }

    /// Whether the buttons of a presenter's remote control work even inside a text field or in a document that scrolls.
    pub fn captures_presenter_keys(&self) -> bool {
        self.leading_mode.is_some() || self.presentation == DisplayMode::Stage
    }

    /// Whether `part` and all parts that it depends on are installed.
    pub fn is_ready(&self, part: Part) -> bool {
        part.dependencies().iter().chain([&part]).all(|part| self.parts.is_installed(*part))
    }

    /// Whether the download of `part`, or of a part that it depends on, has failed.
    pub fn has_download_failed(&self, part: Part) -> bool {
        part.dependencies()
            .iter()
            .chain([&part])
            .any(|part| self.parts.state(*part) == Some(Loading::Failed))
    }
}

/// The run at one moment. The session fills the fields up to `replay_progress`. The fields from `log` on are filled by
/// features, and stay empty until those features are loaded.
#[derive(Debug)]
pub struct Snapshot {
    /// The cluster, the selected key and the selected operation.
    pub frame: Frame,
    /// The nodes that hold the selected key, and the caption, as the Ring view shows them.
    pub ring: Rc<RingFrame>,
    /// Whether the cluster holds more than one key.
    pub has_several_keys: bool,
    /// For each node, the number of keys whose versions on that node have been stale for longer than the request
    /// timeout.
    pub overdue_key_counts: Vec<u32>,
    /// The members of the ring, sorted by node id.
    pub members: Vec<NodeId>,
    /// The members, clockwise from the top, each with the index of its group. The group is the node's side during a
    /// partition, and otherwise its data centre.
    pub grouped_nodes: Vec<(NodeId, usize)>,
    /// The sides of the partition: Ann's, Ben's, and any others. It is empty unless the cut links divide the nodes into
    /// separate groups.
    pub sides: Vec<Vec<NodeId>>,
    /// Two points on the dividing line, if the user created the partition by drawing a line.
    pub drawn_line: Option<[Point; 2]>,
    /// The command that the Partition button executes, or `None` if one side would be empty.
    pub partition_command: Option<Command>,
    /// The actions that the caption offers, the likeliest first.
    pub offers: Vec<Offer>,
    /// The shapes and colours of the values of the selected key.
    pub value_marks: Rc<ValueMarks>,
    /// The stage of the scripted write and read that a first visit shows, or `None` once the user has taken over.
    pub opening: Option<OpeningStage>,
    /// The counts `(stale reads, all reads)` under the current N, R and W.
    pub stale_and_total_reads: (u64, u64),
    /// The reads of the selected key by the person chosen in the request form, while that form is open.
    pub client_reads: Option<ClientReads>,
    /// Whether the run keeps up with the chosen speed.
    pub pace: Pace,
    /// The idle time that playback is skipping, or has skipped a moment ago, if the speed is set to automatic.
    pub skipped_time: Option<SkippedTime>,
    /// The position of the run on its timeline.
    pub position: TimelinePosition,
    /// The progress in replaying a run that was opened from a shared link, from 0 to 1, or `None` if there is no
    /// replay.
    pub replay_progress: Option<f64>,
    /// The last lines of the event log, oldest first.
    pub log: Rc<Vec<LogLine>>,
    /// The SLOs and their states.
    pub slo_status: Rc<SloStatus>,
    /// The checkers' verdict on the selected key.
    pub verdict: KeyVerdict,
    /// The explanation of the selected operation, while the card "Why?" is open.
    pub why: Option<Rc<Why>>,
    /// Each guarantee with its status in this run, while the Guarantees panel is open.
    pub guarantees: Option<Rc<Vec<InvariantStatus>>>,
    /// The detailed measurements of staleness.
    pub staleness_readings: Rc<StalenessReadings>,
    /// The predictions of PBS.
    pub predictions: Rc<Predictions>,
    /// The results of model checking for the current settings.
    pub model_check_results: Rc<ProofAnswers>,
    /// The data of the open view.
    pub view_frame: ViewFrame,
    /// The description of the open view, from which the guide makes [`ViewModel::caption`]. It is the ring's caption
    /// unless the view has its own.
    pub(crate) caption: Caption,
    /// The editor of a typed example, while it is open.
    pub example: Option<Rc<ExampleFrame>>,
    /// The open lesson.
    pub lesson: Option<Rc<LessonFrame>>,
    /// The search for a run, while its dialog is open.
    pub find: Option<FindState>,
    /// The state of the advisor, while it is open.
    pub advisor: Option<Rc<AdvisorState>>,
    /// Whether a second window shows the run.
    pub has_second_window: bool,
}

/// A snapshot equals only itself. Components compare their properties on every render, and a snapshot is too large to
/// compare field by field.
impl PartialEq for Snapshot {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

/// The data of the open view.
#[derive(Debug)]
pub enum ViewFrame {
    /// The view needs nothing beyond the rest of the snapshot, or it is not loaded yet.
    Nothing,
    /// The messages of the selected operation.
    Messages(Rc<MessagesFrame>),
    /// A history of operations that the user has typed in. It is shown instead of the messages.
    History(Rc<HistoryFrame>),
    /// The versions of the selected key.
    Versions(Rc<VersionsFrame>),
    /// The states of a counter or a set, which are shown instead of the versions.
    States(Rc<StatesFrame>),
    /// The Merkle trees of two replicas.
    Merkle(Rc<MerkleFrame>),
    /// What each node's failure detector concludes about one chosen node.
    Gossip(Rc<GossipFrame>),
    /// Two runs side by side.
    Twins(Rc<TwinsFrame>),
    /// The ranges of the ring.
    HashRing(Rc<HashRingFrame>),
    /// A live chart of the Staleness view, which has one horizontal strip for each quantity.
    Strips(Rc<Strips>),
}
