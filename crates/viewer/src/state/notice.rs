//! Notices: messages to the user.

use ringside_language::text;

use crate::worker::WorkerKind;

/// The tone of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeTone {
    /// Something was done; the notice disappears by itself.
    Info,
    /// Something was refused; it stays until it is dismissed.
    Refused,
    /// The app could not open the run in its URL. The notice stays, and is announced immediately.
    Damaged,
}

/// A message to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// The kind of notice.
    pub tone: NoticeTone,
    /// One or two sentences.
    pub text: String,
    /// The button beside the text, if there is one.
    pub action: Option<NoticeAction>,
    /// A text for the user to copy by hand. Such a notice is shown as a dialog with a field.
    pub to_copy: Option<String>,
}

/// The button of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeAction {
    /// Takes back the last action.
    Undo,
    /// Downloads the missing code again.
    TryAgain,
    /// Opens the app outside the frame that it is in.
    OpenOwnTab,
    /// Copies a link with the student's progress.
    CopyProgress,
    /// Makes room in the browser's storage.
    RemoveDeletedLectures,
}

impl Notice {
    /// Creates a notice that something was done.
    pub fn info(text: impl Into<String>) -> Self {
        Self { tone: NoticeTone::Info, text: text.into(), action: None, to_copy: None }
    }

    /// Creates a notice that something was done, with a button that takes it back.
    pub fn undoable(text: impl Into<String>) -> Self {
        Self { action: Some(NoticeAction::Undo), ..Self::info(text) }
    }

    /// Whether its button takes something back.
    pub fn can_undo(&self) -> bool {
        self.action == Some(NoticeAction::Undo)
    }

    /// Creates a notice that some of the app's code did not arrive.
    pub fn missing_code() -> Self {
        let text = text!("Part of the app could not be loaded. Check the network.");
        Self { action: Some(NoticeAction::TryAgain), ..Self::refused(text) }
    }

    /// Creates a notice that says why the user has to copy a text by hand.
    pub fn copy_by_hand(reason: &str, text: String) -> Self {
        Self { to_copy: Some(text), ..Self::refused(reason) }
    }

    /// Creates a notice about something that the frame around the app may forbid.
    pub fn framed(text: impl Into<String>) -> Self {
        Self { action: Some(NoticeAction::OpenOwnTab), ..Self::refused(text) }
    }

    /// Creates the notice that a worker has ended in a trap.
    pub(crate) fn stopped_worker(worker: WorkerKind) -> Self {
        let work = match worker {
            WorkerKind::Predictor => text!("The prediction"),
            WorkerKind::Finder => text!("The search"),
            WorkerKind::LatencyReader => text!("Reading the file"),
            WorkerKind::Comparer => text!("The comparison"),
            WorkerKind::Prover => text!("Model checking"),
            WorkerKind::LessonChecker => text!("The check of the lesson"),
        };
        Self::refused(text!("{work} has stopped with an error. Your run goes on."))
    }

    /// Creates a notice that something was refused.
    pub fn refused(text: impl Into<String>) -> Self {
        let text = ringside_lab::format::shortened_message(&text.into());
        Self { tone: NoticeTone::Refused, ..Self::info(text) }
    }

    /// Creates a notice that the app could not open the run in its URL.
    pub fn damaged(text: impl Into<String>) -> Self {
        Self { tone: NoticeTone::Damaged, ..Self::info(text) }
    }
}
