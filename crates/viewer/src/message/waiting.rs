//! What each message needs before it can be handled. A seek and the replay of a link both take several frames, and only
//! the [`Viewer`](crate::Viewer) waits for them. The matches have no wildcard, so that each new message must decide.

use super::{
    BrowserMessage, FormMessage, HostMessage, LayoutMessage, Message, RunMessage, SelectionMessage,
    Shortcut, StoryMessage, TimeMessage, UrlMessage,
};
use crate::worker::WorkerKind;

/// What a message needs before it can be handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    Nothing,
    /// The end of a seek to a story's step, because that step would take the view and the selection back.
    StoryAtRest,
    /// The moment that a seek is on its way to.
    Moment,
    /// That moment, and the end of a link's replay.
    MomentOfWholeRun,
    /// Only the end of a link's replay. The message starts a seek, which replaces any other.
    WholeRun,
}

impl Need {
    pub(crate) const fn includes_whole_run(self) -> bool {
        matches!(self, Self::MomentOfWholeRun | Self::WholeRun)
    }
}

impl Message {
    pub(crate) const fn need(&self) -> Need {
        match self {
            Self::Request(_)
            | Self::RequestAs(..)
            | Self::Command(_)
            | Self::ActOnGroup(..)
            | Self::DrawPartition(..)
            | Self::DeliverLate(..)
            | Self::SwitchMechanism(..)
            | Self::SwitchTraffic(_)
            | Self::AddNode
            | Self::Depart(_)
            | Self::TakeOffer(_)
            | Self::Explain(_)
            | Self::Settings(_)
            | Self::Form(FormMessage::SetCoordinator(_))
            | Self::Story(StoryMessage::Next | StoryMessage::Previous | StoryMessage::Close)
            | Self::View(_) => Need::MomentOfWholeRun,
            Self::Undo
            | Self::Redo
            | Self::UndoStep
            | Self::CloseTour
            | Self::WorkerAnswer(WorkerKind::Finder, _)
            | Self::Url(UrlMessage::Share | UrlMessage::SetLanguage(_))
            | Self::Story(StoryMessage::Tell | StoryMessage::Last)
            | Self::Lesson(_)
            | Self::Example(_)
            | Self::Lecture(_)
            | Self::Teach(_)
            | Self::Puzzle(_)
            | Self::File(_)
            | Self::Find(_)
            | Self::Share(_)
            | Self::Host(HostMessage::SlideStarted) => Need::Moment,
            Self::Notify(_)
            | Self::Stored(..)
            | Self::DismissNotice
            | Self::Form(
                FormMessage::SetValue(_) | FormMessage::SetPerson(_) | FormMessage::SetTtl(_),
            )
            | Self::WorkerAnswer(..)
            | Self::WorkerStopped(_)
            | Self::Url(UrlMessage::StoreCopy | UrlMessage::Save | UrlMessage::LeavePage)
            | Self::Window(_)
            | Self::Host(HostMessage::Visible(_)) => Need::Nothing,
            Self::Shortcut(shortcut) => shortcut.need(),
            Self::Selection(message) => message.need(),
            Self::Layout(message) => message.need(),
            Self::Time(message) => message.need(),
            Self::Browser(message) => message.need(),
            Self::Run(message) => message.need(),
        }
    }
}

impl Shortcut {
    const fn need(self) -> Need {
        match self {
            Self::Step { .. }
            | Self::RemoteKey { .. }
            | Self::ToMark { .. }
            | Self::SendRequest(_)
            | Self::Partition
            | Self::Heal => Need::MomentOfWholeRun,
            Self::ToStart | Self::ToEnd => Need::WholeRun,
            Self::PlayOrPause | Self::TellStory | Self::AddStep => Need::Moment,
            Self::ShowView(_) | Self::ToggleRanges => Need::StoryAtRest,
            Self::Faster
            | Self::Slower
            | Self::ToggleMechanisms
            | Self::DeselectNodes
            | Self::ToggleStage
            | Self::Help => Need::Nothing,
        }
    }
}

impl SelectionMessage {
    const fn need(&self) -> Need {
        match self {
            Self::ToggleMessageMenu(_) | Self::ToggleArrow(_) => Need::MomentOfWholeRun,
            Self::SetKey(_) | Self::SelectOperation(_) | Self::InspectNode(_) => Need::StoryAtRest,
            Self::CloseMenu
            | Self::ToggleNode(_)
            | Self::PointAt(_)
            | Self::ClearNodes
            | Self::FilterLog(_) => Need::Nothing,
        }
    }
}

impl LayoutMessage {
    const fn need(self) -> Need {
        match self {
            Self::ShowView(_) | Self::ShowPicture(_) => Need::StoryAtRest,
            Self::ShowPanel(_)
            | Self::ShowSettings(_)
            | Self::ShowMechanism(_)
            | Self::ShowDialog(_)
            | Self::ShowReviewPage(_)
            | Self::ShowTable(_)
            | Self::Survive(..)
            | Self::ToggleDisclosure(_)
            | Self::ToggleStage
            | Self::ShowAllControls(_)
            | Self::SetTabs(_)
            | Self::SetTheme(_)
            | Self::SetKeySettings(_)
            | Self::SetTimescale(_)
            | Self::SetCurveTime(_)
            | Self::SetChartSpan(_)
            | Self::SetPercentile(_) => Need::Nothing,
        }
    }
}

impl TimeMessage {
    const fn need(&self) -> Need {
        match self {
            Self::StepForward
            | Self::StepBack
            | Self::ToOperation(..)
            | Self::ToEvidence(..)
            | Self::SwitchBranch(_)
            | Self::SkipTenMinutes => Need::MomentOfWholeRun,
            Self::ToMoment(_) | Self::ToEnd | Self::ToMark(_) | Self::ToColumn(_) => Need::WholeRun,
            Self::Play(_) | Self::SetSpeed(_) | Self::StopReplay | Self::ContinueReplay => {
                Need::Nothing
            }
        }
    }
}

impl BrowserMessage {
    const fn need(self) -> Need {
        match self {
            // A run that is on its way to a moment would not be stored.
            Self::Reload => Need::Moment,
            Self::FirstInput
            | Self::Settled
            | Self::Timer(_)
            | Self::ChunkMissing(_)
            | Self::RetryChunks
            | Self::WorkerMissing
            | Self::PageReachable(_)
            | Self::NotStored(_)
            | Self::StoragePersistent(_)
            | Self::UrlRefused
            | Self::ReducedMotion(_)
            | Self::SmallWindow(_) => Need::Nothing,
        }
    }
}

impl RunMessage {
    const fn need(&self) -> Need {
        match self {
            Self::SetVirtualNodes(_)
            | Self::SetWeight(..)
            | Self::SetNodeCount(_)
            | Self::SetReplicas(_)
            | Self::BackToGuide => Need::MomentOfWholeRun,
            Self::Start(_)
            | Self::UrlChanged { .. }
            | Self::OpenBuiltIn(_)
            | Self::OpenScenario(_)
            | Self::SetSeed(_)
            | Self::SetSloLimit(..)
            | Self::ReplayOpening
            | Self::OpenShortestRun(..)
            | Self::Reset
            | Self::OpenTour(_)
            | Self::OpenTourStep { .. }
            | Self::OpenPuzzle(_)
            | Self::Undo(_)
            | Self::BackToOwnRun
            | Self::CutReplay
            | Self::CopyLink
            | Self::ShareLink
            | Self::HandIn
            | Self::CopySolution(_) => Need::Moment,
            Self::AnchorFollowed | Self::SetStudent(_) => Need::Nothing,
        }
    }
}
