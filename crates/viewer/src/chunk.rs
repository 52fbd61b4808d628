//! The chunks of the app whose code is loaded when it is first needed.

use crate::state::layout::{Dialog, SidePanel};
use crate::state::view::ViewKind;
use crate::worker::WorkerKind;

/// A chunk of the app that is loaded when it is first needed. It brings a [`Feature`](crate::Feature), components, or
/// both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chunk {
    /// Writing the run into the URL.
    Url,
    /// Opening other runs: links, scenarios, stories, and the browser's Back and Forward.
    Navigation,
    /// Tooltips, announcements of steps, and the target for dropped files.
    Overlays,
    /// The event log, the SLOs and the checkers' verdict.
    Readings,
    /// The results of model checking.
    ModelCheckingResults,
    /// The detailed measurements of staleness, and their predictions.
    Staleness,
    /// Lessons, with their questions and challenges.
    Lessons,
    /// The caption of a lesson, with its terms and the goals of its challenge.
    LessonCaption,
    /// The picture of a lesson's arithmetic question.
    Illustration,
    /// The screen of an incident.
    Incident,
    /// The editor of typed examples.
    Example,
    /// The puzzles, with their board.
    Puzzles,
    /// Assignments, worksheets, and the grading of a class.
    Teach,
    /// Lectures, with their outline and their dialogs.
    Lecture,
    /// The caption of a lecture's step, with the field for the teacher's words.
    LectureCaption,
    /// The words that take the place of a lecture's picture.
    LectureSlide,
    /// Opening files.
    Files,
    /// The bar of Stage, and the resting of its controls.
    Stage,
    /// The second window.
    SecondWindow,
    /// The ways to share the run.
    Share,
    /// The cooperation of an embedded app with the web page around it.
    Host,
    /// The look inside a node or a message.
    Inspector,
    /// The cards with the faults of each zone or data centre on the ring.
    GroupPickers,
    /// The way from a figure to one of its requests or keys.
    Cases,
    /// The ranges of the ring.
    Ranges,
    /// The ring with all keys.
    AllKeys,
    /// The motion of the ring that the first screen does not need.
    RingMotion,
    /// A dialog.
    Dialog(Dialog),
    /// A panel.
    Panel(SidePanel),
    /// A view other than the ring.
    View(ViewKind),
}

impl Chunk {
    /// Returns the chunk whose feature sends jobs to a worker.
    pub(crate) const fn that_asks(worker: WorkerKind) -> Self {
        match worker {
            WorkerKind::Finder => Self::Dialog(Dialog::Find),
            WorkerKind::Comparer => Self::View(ViewKind::Compare),
            WorkerKind::LatencyReader => Self::Panel(SidePanel::Settings),
            WorkerKind::Predictor => Self::Staleness,
            WorkerKind::LessonChecker => Self::Lessons,
            WorkerKind::Prover => Self::ModelCheckingResults,
        }
    }

    /// Returns the chunks whose data this chunk shows.
    pub(crate) const fn dependencies(self) -> &'static [Self] {
        match self {
            Self::Incident => &[Self::Lessons],
            Self::Lecture => {
                &[Self::Navigation, Self::Url, Self::LectureCaption, Self::LectureSlide]
            }
            Self::Panel(SidePanel::Node) | Self::GroupPickers => &[Self::Inspector],
            Self::View(view) if view.spec().needs_predictions => &[Self::Staleness],
            Self::Panel(SidePanel::Measurements) => &[Self::Staleness, Self::Readings],
            Self::Panel(SidePanel::Guarantees) => &[Self::Readings, Self::ModelCheckingResults],
            Self::Panel(SidePanel::Script) => &[Self::Example],
            Self::Panel(_) | Self::Overlays => &[Self::Readings],
            _ => &[],
        }
    }
}

/// How far the loading of a chunk has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loading {
    Requested,
    Installed,
    /// Its file did not arrive.
    Failed,
}

/// The chunks that were requested.
#[derive(Clone, Debug, Default)]
pub(crate) struct Chunks(Vec<(Chunk, Loading)>);

impl Chunks {
    /// Returns the state of a chunk, or `None` if it was never requested.
    pub(crate) fn state(&self, chunk: Chunk) -> Option<Loading> {
        self.0.iter().find(|(other, _)| *other == chunk).map(|(_, state)| *state)
    }

    pub(crate) fn is_installed(&self, chunk: Chunk) -> bool {
        self.state(chunk) == Some(Loading::Installed)
    }

    pub(crate) fn is_any_requested(&self) -> bool {
        self.0.iter().any(|(_, state)| *state == Loading::Requested)
    }

    /// Lists the chunks that did not arrive.
    pub(crate) fn failed(&self) -> Vec<Chunk> {
        self.0
            .iter()
            .filter(|(_, state)| *state == Loading::Failed)
            .map(|(chunk, _)| *chunk)
            .collect()
    }

    /// Lets the chunks that did not arrive be requested again once they are needed. The chunks that load unasked wait
    /// for "Try again".
    pub(crate) fn forget_failures(&mut self) {
        self.0.retain(|(chunk, state)| {
            *state != Loading::Failed || matches!(chunk, Chunk::Url | Chunk::Overlays)
        });
    }

    pub(crate) fn set(&mut self, chunk: Chunk, state: Loading) {
        self.0.retain(|(other, _)| *other != chunk);
        self.0.push((chunk, state));
    }
}
