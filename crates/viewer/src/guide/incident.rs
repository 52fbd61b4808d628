//! The one list of what an incident offers. Everything else could give its cause away, or turn back time.

use ringside_lab::story::Picture;

use super::Guide;
use crate::message::{
    LayoutMessage, LessonMessage, Message, RunMessage, SelectionMessage, Shortcut,
};
use crate::state::lesson::{LessonPosition, Section};

impl Guide {
    /// The charts of an incident.
    pub const INCIDENT_CHARTS: [Picture; 3] = [Picture::OverTime, Picture::Slos, Picture::Nodes];

    /// Whether the open lesson is an incident.
    pub const fn is_in_incident(&self) -> bool {
        matches!(self.lesson(), Some(LessonPosition { section: Section::Incident(_), .. }))
    }

    /// Whether a message is dropped, because an open incident does not offer it. No lesson or typed example offers
    /// the faults of a whole zone.
    pub(crate) fn withholds(&self, message: &Message) -> bool {
        (self.is_in_incident() && !is_offered(message))
            || (matches!(message, Message::ActOnGroup(..)) && !self.has_row_of_offers())
    }
}

fn is_offered(message: &Message) -> bool {
    match message {
        Message::Layout(LayoutMessage::ShowPicture(chart)) => Guide::INCIDENT_CHARTS.contains(chart),
        // Investigating and acting. The challenge decides which commands are allowed.
        Message::Command(_)
        | Message::Selection(SelectionMessage::InspectNode(_) | SelectionMessage::SetKey(_))
        | Message::Lesson(LessonMessage::Incident(_) | LessonMessage::Act(_) | LessonMessage::Next)
        // Presenting and sharing.
        | Message::Layout(LayoutMessage::ToggleStage | LayoutMessage::ShowReviewPage(_))
        | Message::Shortcut(Shortcut::ToggleStage | Shortcut::RemoteKey { .. })
        | Message::Window(_)
        | Message::Lecture(_)
        | Message::Run(RunMessage::CopyLink | RunMessage::HandIn | RunMessage::SetStudent(_) | RunMessage::CopySolution(_))
        // The browser's own events.
        | Message::Browser(_)
        | Message::Url(_)
        | Message::Stored(..)
        | Message::Notify(_)
        | Message::DismissNotice
        | Message::WorkerAnswer(..)
        | Message::WorkerStopped(_) => true,
        other => opens_another_run(other),
    }
}

const fn opens_another_run(message: &Message) -> bool {
    matches!(
        message,
        Message::File(_)
            | Message::Run(
                RunMessage::UrlChanged { .. }
                    | RunMessage::AnchorFollowed
                    | RunMessage::OpenPuzzle(_)
            )
            | Message::Lesson(
                LessonMessage::Open(_)
                    | LessonMessage::Resume(_)
                    | LessonMessage::OpenFile(..)
                    | LessonMessage::ShowOwnRun
            )
    )
}
