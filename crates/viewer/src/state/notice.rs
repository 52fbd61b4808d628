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
    /// Whether the run that was left can be brought back.
    pub can_undo: bool,
    /// Whether reloading the app may help.
    pub offers_reload: bool,
}

impl Notice {
    /// Creates a notice that something was done.
    pub fn info(text: impl Into<String>) -> Self {
        Self { tone: NoticeTone::Info, text: text.into(), can_undo: false, offers_reload: false }
    }

    /// Creates a notice that another run was opened, with a button that brings back the one that was left.
    pub fn undoable(text: impl Into<String>) -> Self {
        Self { can_undo: true, ..Self::info(text) }
    }

    /// Creates a notice that some of the app's code did not arrive.
    pub fn missing_code() -> Self {
        let text = text!(
            "Part of the app could not be loaded. Check the network, or reload in case the app was updated."
        );
        Self { offers_reload: true, ..Self::refused(text) }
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
        Self {
            tone: NoticeTone::Refused,
            text: ringside_lab::format::shortened_message(&text.into()),
            can_undo: false,
            offers_reload: false,
        }
    }

    /// Creates a notice that the app could not open the run in its URL.
    pub fn damaged(text: impl Into<String>) -> Self {
        Self { tone: NoticeTone::Damaged, text: text.into(), can_undo: false, offers_reload: false }
    }
}
