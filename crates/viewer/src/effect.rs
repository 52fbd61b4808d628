//! Effects: what the viewer asks the browser to do.

use ringside_language::text;

use crate::chunk::Chunk;
use crate::state::history::HistoryEntry;
use crate::state::notice::Notice;
use crate::state::storage::StorageKey;
use crate::worker::WorkerKind;

/// Something that the browser has to do for the viewer.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Calls [`Viewer::tick`](crate::Viewer::tick) in the next animation frame.
    RequestFrame,
    /// Paints whatever moves between two view models: the messages in flight, and the canvas of the open view.
    Paint,
    /// Sends [`BrowserMessage::Timer`](crate::BrowserMessage::Timer) after so many milliseconds. It replaces an earlier
    /// timer of the same kind.
    SetTimer(Timer, u32),
    /// Loads the code of a chunk, and calls [`Viewer::install`](crate::Viewer::install) or sends
    /// [`BrowserMessage::ChunkMissing`](crate::BrowserMessage::ChunkMissing).
    LoadChunk(Chunk),
    /// Changes the tab's history.
    History(HistoryEffect),
    /// Loads the app again.
    Reload,
    /// Stores a text.
    Store(StorageKey, String),
    /// Reads the stored lectures again, and changes the line of one source as [`with_line`](crate::state::storage::with_line)
    /// does. What another tab has stored in the other lines stays. A refusal is reported by
    /// [`LectureMessage::NotStored`](crate::modes::lecture::LectureMessage::NotStored).
    StoreLecture(String, Option<String>),
    /// Asks the browser not to delete its storage by itself, and sends
    /// [`BrowserMessage::StoragePersistent`](crate::BrowserMessage::StoragePersistent).
    PersistStorage,
    /// Puts a text on the clipboard, and shows one of two notices.
    CopyToClipboard {
        /// The text to copy.
        text: String,
        /// The notice if the text was copied.
        done: Notice,
        /// The notice if the browser refuses.
        refused: Notice,
    },
    /// Sends an order to a worker, which starts with its first order.
    SendToWorker(WorkerKind, Vec<u8>),
    /// Ends a worker.
    StopWorker(WorkerKind),
    /// Opens the second window at this URL.
    OpenSecondWindow(String),
}

impl Effect {
    /// Returns the effect that copies a text, or else shows it in a field.
    pub(crate) fn copy(text: String, done: &str) -> Self {
        let reason = text!("The browser denies access to the clipboard.");
        let refused = Notice::copy_by_hand(reason, text.clone());
        Self::CopyToClipboard { text, done: Notice::info(done), refused }
    }
}

/// A change of the tab's history. If the browser refuses a URL, the runtime sends
/// [`BrowserMessage::UrlRefused`](crate::BrowserMessage::UrlRefused).
#[derive(Clone, Debug, PartialEq)]
pub enum HistoryEffect {
    /// Marks the current entry, and leaves its URL as it is.
    Tag(HistoryEntry),
    /// Replaces the current entry, with this fragment in its URL.
    Replace(HistoryEntry, String),
    /// Adds an entry after the current one, with this fragment in its URL.
    Push(HistoryEntry, String),
}

/// The purpose of a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// Writes the run into the URL.
    SaveUrl,
    /// Builds a view model that was postponed.
    Refresh,
    /// The outcome of an action has led the caption for long enough.
    Headline,
    /// Continues the background work of features while the run is paused.
    Work,
    /// Removes a notice that needs no attention.
    Notice,
    /// Plays the next move of the model checker's run on the board.
    Puzzle,
}

impl Timer {
    /// The number of kinds.
    pub const COUNT: usize = 6;
}
