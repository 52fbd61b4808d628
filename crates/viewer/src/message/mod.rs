//! Messages: all inputs that the user or the browser can send to the viewer. A `MessageId`, in contrast, names a
//! simulated network message.
//!
//! The user makes each request as Ann, Ben or Cy. A *mark* is a notable event on the timeline, such as a
//! stale read. A *chunk* is a piece of the app's code that is downloaded on demand. A *branch* is an alternative
//! continuation of a run, which begins when the user rewinds the run and then acts differently.
//!
//! The messages of the features are defined here too, so that the session can post them without knowing the features.

mod guides;
mod lectures;
mod puzzles;
mod runs;
mod settings;
mod steps;
mod teach;
mod views;
mod waiting;

pub use guides::{ExampleMessage, IncidentMessage, LessonMessage, StoryMessage};
pub use lectures::{LectureChange, LectureMessage, LibraryAction};
pub use puzzles::{PendingChoice, PuzzleMessage};
pub use runs::{
    FileMessage, FindMessage, HostMessage, ReadFileError, RunMessage, ShareMessage, UrlMessage,
    WindowMessage,
};
pub use settings::{Control, SettingsMessage};
pub(crate) use steps::StepAction;
pub use steps::Steps;
pub use teach::{Addition, ChosenFile, TeachMessage};
pub use views::ViewMessage;
pub(crate) use waiting::Need;

use std::convert::Infallible;

use ringside_lab::frame::{LogFilter, NodeGroup};
use ringside_lab::guarantees::{Invariant, Violation};
use ringside_lab::slo::Timescale;
use ringside_lab::story::{Percentile, Picture};
use ringside_lab::timeline::{Column, Mark};
use ringside_lab::{Command, Duration, Instant, MessageId, NodeId, Person, RequestId};
use ringside_planning::compare::Situation;

use crate::chunk::Chunk;
use crate::drawing::Point;
use crate::effect::Timer;
use crate::state::disclosures::{Disclosure, MechanismGroup};
use crate::state::group_action::GroupAction;
use crate::state::key_settings::KeySettings;
use crate::state::layout::{
    ChartSpan, CompareTable, Dialog, ReviewPage, SettingsGroup, SidePanel, TabStyle,
};
use crate::state::mechanism::Mechanism;
use crate::state::notice::Notice;
use crate::state::offer::Offer;
use crate::state::request_form::Verb;
use crate::state::speed::SpeedChoice;
use crate::state::storage::StorageKey;
use crate::state::theme::Theme;
use crate::state::view::ViewKind;
use crate::worker::WorkerKind;

/// An input to the viewer.
#[derive(Clone, Debug)]
pub enum Message {
    /// Sends the request that the request form describes. The `Verb` says whether to write or read, for example.
    Request(Verb),
    /// Like `Request`, but as this person, on their side of a partition.
    RequestAs(Person, Verb),
    /// Executes a command. If the run was rewound, the command starts a new branch. Time then starts, unless the
    /// user has chosen a fixed speed.
    Command(Command),
    /// Acts on all nodes of a zone or a data centre.
    ActOnGroup(NodeGroup, GroupAction),
    /// Partitions these nodes from the others. The two points define the line that the user has drawn across the ring.
    DrawPartition(Vec<NodeId>, [Point; 2]),
    /// Releases a held network message, and delays its arrival.
    DeliverLate(MessageId, Duration),
    /// Switches a mechanism of the store on or off. Switching it on also switches on its prerequisites.
    SwitchMechanism(Mechanism, bool),
    /// Switches the requests of other clients on or off.
    SwitchTraffic(bool),
    /// Adds a node to the cluster. If necessary, the viewer first switches gossip on and adds keys, so that the join
    /// has something to show. The viewer skips these preparations in a challenge, which is a lesson's graded task.
    AddNode,
    /// Lets a node leave, or removes it.
    Depart(Departure),
    /// Performs an action that the caption offers.
    TakeOffer(Offer),
    /// Takes back the last action, the last replacement of the run, or the last change of a lecture.
    Undo,
    /// Brings back what Undo has taken back last.
    Redo,
    /// Undoes the last step of the tour or of the first five minutes.
    UndoStep,
    /// Ends the tour. The run stays as it is.
    CloseTour,
    /// Performs the action of a keyboard shortcut.
    Shortcut(Shortcut),
    /// Shows a notice.
    Notify(Notice),
    /// Reports a text that another tab has stored.
    Stored(StorageKey, String),
    /// Removes the notice.
    DismissNotice,
    /// Stops time, and shows an operation in the Messages view, beside the "Why?" card that explains its outcome.
    Explain(RequestId),
    /// Changes the request form.
    Form(FormMessage),
    /// Changes what is selected.
    Selection(SelectionMessage),
    /// Changes what is open, or a preference.
    Layout(LayoutMessage),
    /// Seeks in the run, or changes how it is played.
    Time(TimeMessage),
    /// Reports an event of the browser.
    Browser(BrowserMessage),
    /// Delivers the answer of a worker.
    WorkerAnswer(WorkerKind, Vec<u8>),
    /// A worker has ended in a trap, and will not answer.
    WorkerStopped(WorkerKind),
    /// Saves the run in the URL.
    Url(UrlMessage),
    /// Opens another run.
    Run(RunMessage),
    /// Moves through a story.
    Story(StoryMessage),
    /// Moves through a lesson.
    Lesson(LessonMessage),
    /// Edits or presents a typed example, which is a script with lines such as `Ann reads x`.
    Example(ExampleMessage),
    /// Records, presents or hands out a lecture.
    Lecture(LectureMessage),
    /// Sets or grades homework.
    Teach(TeachMessage),
    /// Plays a puzzle.
    Puzzle(PuzzleMessage),
    /// Opens a file.
    File(FileMessage),
    /// Controls the dialog that searches for a run with a given outcome.
    Find(FindMessage),
    /// Changes a setting.
    Settings(SettingsMessage),
    /// Controls the second window.
    Window(WindowMessage),
    /// Shares the run.
    Share(ShareMessage),
    /// Reports what the web page around an embedded app does.
    Host(HostMessage),
    /// Controls a view.
    View(ViewMessage),
}

/// A direction on the undo stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Undo = 0,
    Redo = 1,
}

impl Message {
    /// Whether the user has sent it, and not the browser, a worker or another tab.
    pub(crate) const fn is_action(&self) -> bool {
        !matches!(
            self,
            Self::Browser(_)
                | Self::WorkerAnswer(..)
                | Self::WorkerStopped(_)
                | Self::Stored(..)
                | Self::Lecture(
                    LectureMessage::NotStored { .. } | LectureMessage::HandoutPictures(_)
                )
                | Self::Url(_)
                | Self::Host(_)
                | Self::Notify(_)
        )
    }

    /// Whether it sends a request or changes the cluster, without any code that is loaded later.
    pub(crate) const fn acts_on_cluster(&self) -> bool {
        matches!(
            self,
            Self::Request(_)
                | Self::RequestAs(..)
                | Self::Shortcut(Shortcut::SendRequest(_) | Shortcut::Partition | Shortcut::Heal)
                | Self::Command(_)
                | Self::DrawPartition(..)
                | Self::SwitchMechanism(..)
                | Self::SwitchTraffic(_)
                | Self::AddNode
        )
    }
}

/// Implements `From<Type> for Message` for each listed `Variant(Type)`, so that a value of that type can be sent
/// directly.
macro_rules! impl_from_for_message {
    ($($variant:ident($group:ty)),* $(,)?) => {$(
        impl From<$group> for Message {
            fn from(message: $group) -> Self {
                Self::$variant(message)
            }
        }
    )*};
}

impl_from_for_message!(
    Command(Command),
    Depart(Departure),
    TakeOffer(Offer),
    Shortcut(Shortcut),
    Notify(Notice),
    Form(FormMessage),
    Selection(SelectionMessage),
    Layout(LayoutMessage),
    Time(TimeMessage),
    Browser(BrowserMessage),
    Url(UrlMessage),
    Run(RunMessage),
    Story(StoryMessage),
    Lecture(LectureMessage),
    Lesson(LessonMessage),
    Example(ExampleMessage),
    Puzzle(PuzzleMessage),
    Teach(TeachMessage),
    File(FileMessage),
    Find(FindMessage),
    Settings(SettingsMessage),
    Window(WindowMessage),
    Share(ShareMessage),
    Host(HostMessage),
);

/// The type of one feature's messages.
pub trait FeatureMessage: Sized {
    /// Unwraps `message`, or returns `None` if it has another type.
    fn from_message(message: Message) -> Option<Self>;
}

impl FeatureMessage for Infallible {
    fn from_message(_message: Message) -> Option<Self> {
        None
    }
}

/// Implements [`FeatureMessage`] for the type in each listed `Variant(Type)` of `Message`.
macro_rules! impl_feature_message {
    ($($variant:ident($group:ty)),* $(,)?) => {$(
        impl FeatureMessage for $group {
            fn from_message(message: Message) -> Option<Self> {
                match message {
                    Message::$variant(message) => Some(message),
                    _ => None,
                }
            }
        }
    )*};
}

impl_feature_message!(
    Explain(RequestId),
    Url(UrlMessage),
    Lecture(LectureMessage),
    Lesson(LessonMessage),
    Example(ExampleMessage),
    Puzzle(PuzzleMessage),
    Teach(TeachMessage),
    File(FileMessage),
    Find(FindMessage),
    Settings(SettingsMessage),
    Share(ShareMessage),
    Host(HostMessage),
);

/// A [`Command::Leave`] or a [`Command::Remove`], which switches on what it needs.
#[derive(Clone, Debug)]
pub struct Departure(pub Command);

/// A change to the request form.
#[derive(Clone, Debug)]
pub enum FormMessage {
    /// Sets the text of the value field.
    SetValue(String),
    /// Sets the person who makes the next request.
    SetPerson(Person),
    /// Sets the coordinator of all further requests. With `None`, the cluster chooses it.
    SetCoordinator(Option<NodeId>),
    /// Sets the time to live of the next value.
    SetTtl(Option<Duration>),
}

/// A change to the selection.
#[derive(Clone, Debug)]
pub enum SelectionMessage {
    /// Selects a key.
    SetKey(String),
    /// Selects an operation and its key.
    SelectOperation(RequestId),
    /// Opens the menu of a network message and holds the message, or closes that menu if it is open.
    ToggleMessageMenu(MessageId),
    /// Stops time, and opens the card of an arrow in the Messages view, or closes that card if it is open.
    ToggleArrow(MessageId),
    /// Closes the card of a message.
    CloseMenu,
    /// Selects or deselects a node for the next partition.
    ToggleNode(NodeId),
    /// Opens the panel of a node.
    InspectNode(NodeId),
    /// Says which range has the pointer or the focus in "All keys", by its index.
    PointAt(Option<usize>),
    /// Deselects all nodes, and closes the open menu.
    ClearNodes,
    /// Chooses the lines of the log.
    FilterLog(LogFilter),
}

/// A change to the open view, panel or dialog, or to a preference.
#[derive(Clone, Copy, Debug)]
pub enum LayoutMessage {
    /// Opens a view.
    ShowView(ViewKind),
    /// Opens a picture, with its view.
    ShowPicture(Picture),
    /// Replaces the open panel with this panel, or closes the open panel for `None`.
    ShowPanel(Option<SidePanel>),
    /// Opens Settings with one group unfolded, or with none.
    ShowSettings(Option<SettingsGroup>),
    /// Opens Settings with one group of its mechanisms unfolded.
    ShowMechanism(MechanismGroup),
    /// Opens a dialog, or closes the dialog for `None`.
    ShowDialog(Option<Dialog>),
    /// Chooses which page of an incident's review Stage shows.
    ShowReviewPage(ReviewPage),
    /// Chooses the table of the Compare view.
    ShowTable(CompareTable),
    /// Ticks a fault in the measured table, or takes its tick away.
    Survive(Situation, bool),
    /// Opens or closes a collapsible section.
    ToggleDisclosure(Disclosure),
    /// Enters or leaves Stage, the mode for projectors.
    ToggleStage,
    /// Opens or closes the controls that the bar of Stage leaves out.
    ShowAllControls(bool),
    /// Shows the tabs as tiles, or as a plain row.
    SetTabs(TabStyle),
    /// Sets the colour theme.
    SetTheme(Theme),
    /// Sets which keyboard shortcuts are on.
    SetKeySettings(KeySettings),
    /// Chooses whether SLOs are evaluated over their full time windows, or over windows short enough for a lecture.
    SetTimescale(Timescale),
    /// Chooses the point at which the staleness curve shows its exact value, in milliseconds after a write.
    SetCurveTime(f64),
    /// Chooses whether "Over time" shows the whole run, or the last minute.
    SetChartSpan(ChartSpan),
    /// Chooses the percentile of Waiting in "Over time".
    SetPercentile(Percentile),
}

/// A seek in the run, or a change to how it is played.
#[derive(Clone, Debug)]
pub enum TimeMessage {
    /// Starts or stops time.
    Play(bool),
    /// Sets the speed, and stores it for the next visit.
    SetSpeed(SpeedChoice),
    /// Steps forward by one event, or by one beat of a held explanation.
    StepForward,
    /// Steps back by one event.
    StepBack,
    /// Seeks to this moment, or to the furthest moment that the run has reached if that is earlier.
    ToMoment(Instant),
    /// Seeks to the furthest moment that the run has reached.
    ToEnd,
    /// Seeks to a mark and selects its operation.
    ToMark(Mark),
    /// Seeks to a column of the timeline, and selects the column's operation. A column stands for one or more
    /// consecutive events.
    ToColumn(Column),
    /// Seeks to a moment and selects an operation there.
    ToOperation(Instant, RequestId),
    /// Seeks to the event that broke an invariant, and explains the violation.
    ToEvidence(Invariant, Violation),
    /// Shows the branch with this index, at the moment at which the user left it.
    SwitchBranch(usize),
    /// Runs ten minutes as fast as possible, and shows the whole run.
    SkipTenMinutes,
    /// Ends that skip, or the replay of a link, where it is.
    StopReplay,
    /// Continues a replay that waits because memory is running out.
    ContinueReplay,
}

/// An event of the browser.
#[derive(Clone, Copy, Debug)]
pub enum BrowserMessage {
    /// The user has moved the pointer or pressed a key for the first time.
    FirstInput,
    /// The tab has gone to the background, or has been open for a minute.
    Settled,
    /// A timer has expired.
    Timer(Timer),
    /// A chunk of the app's code could not be downloaded.
    ChunkMissing(Chunk),
    /// The user asks to download the missing code again, or the network has returned.
    RetryChunks,
    /// The code of a worker did not arrive.
    WorkerMissing,
    /// Says whether the app's own page can be downloaded, so that a reload would succeed.
    PageReachable(bool),
    /// Reloads the app, because an update has removed the chunks that it still needs.
    Reload,
    /// The browser has refused to store a text.
    NotStored(StorageKey),
    /// Says whether the browser has promised not to delete its storage by itself.
    StoragePersistent(bool),
    /// The browser has refused to change the URL.
    UrlRefused,
    /// The system's setting for reduced motion has changed.
    ReducedMotion(bool),
    /// The window has become too small for the bar of Stage, or large enough.
    SmallWindow(bool),
}

/// The action of a keyboard shortcut. Shortcuts work anywhere in the app, unless the focused element uses that key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortcut {
    /// Starts or stops time.
    PlayOrPause,
    /// Steps forward or back by one event.
    Step {
        /// Whether the direction is forward.
        forward: bool,
    },
    /// The forward or back key of a presenter's remote. The key moves through the open lesson, story, example or tour.
    /// If none of these is open, the key steps by one event. As an exception, the forward key performs the
    /// caption's offered action instead of stepping, if the caption offers one.
    RemoteKey {
        /// Whether the direction is forward.
        forward: bool,
    },
    /// Seeks to the next mark, or to the previous one.
    ToMark {
        /// Whether the direction is forward.
        forward: bool,
    },
    /// Seeks to the start of the run.
    ToStart,
    /// Seeks to the furthest moment of the run.
    ToEnd,
    /// Speeds time up.
    Faster,
    /// Slows time down.
    Slower,
    /// Switches to a view.
    ShowView(ViewKind),
    /// Opens the ring with its ranges, or hides them if they are shown.
    ToggleRanges,
    /// Sends the request that the request form describes.
    SendRequest(Verb),
    /// Partitions the selected nodes from the others.
    Partition,
    /// Heals the network: restores every link between nodes.
    Heal,
    /// Opens or closes the mechanisms in Settings.
    ToggleMechanisms,
    /// Deselects all nodes.
    DeselectNodes,
    /// Enters or leaves Stage, the mode for projectors.
    ToggleStage,
    /// Tells the story of the scenario from its beginning.
    TellStory,
    /// Adds a step to the lecture whose outline is open.
    AddStep,
    /// Shows the list of keyboard shortcuts.
    Help,
}
