//! The messages that open, find, save and share runs.

use std::rc::Rc;

use ringside_lab::guarantees::Invariant;
use ringside_lab::model_checking::{Question, ShortestRun};
use ringside_lab::{BuiltIn, Scenario};
use ringside_language::text;
use thiserror::Error;

use crate::state::embedding::Embedding;
use crate::state::history::HistoryEntry;
use crate::state::language::Language;
use crate::state::tokens::TokenChoice;

/// An action that opens another run, or shares the current run.
#[derive(Clone, Debug)]
pub enum RunMessage {
    /// Opens the run that was in the URL when the app started. The string is the URL's fragment.
    Start(String),
    /// Shows the run in the new URL, after the user has entered a link or has gone back or forward.
    UrlChanged {
        /// The fragment without its `#`, or `None` if it is empty.
        fragment: Option<String>,
        /// The data that the app stored earlier in this entry of the browser's history, or `None` if the entry is new,
        /// for example because the user has pasted a link.
        entry: Option<HistoryEntry>,
    },
    /// Reports that the user has followed a link within the document, which has overwritten the URL's fragment. The run
    /// continues, and the app writes the run's link back into the fragment.
    AnchorFollowed,
    /// Opens a built-in scenario. Its story starts too, unless the user has chosen a fixed speed.
    OpenBuiltIn(BuiltIn),
    /// Opens a scenario that the user has edited. If time is running, it keeps running.
    OpenScenario(Rc<Scenario>),
    /// Opens the same scenario with another seed.
    SetSeed(u64),
    /// Opens the same cluster with other tokens.
    SetVirtualNodes(TokenChoice),
    /// Opens the same cluster, in which a node has this multiple of the random tokens.
    SetWeight(ringside_lab::NodeId, u16),
    /// Opens the same cluster with this many nodes.
    SetNodeCount(u16),
    /// Opens the same cluster with this many replicas in each data centre.
    SetReplicas(u16),
    /// Replays the run with another limit for the SLO that has this index in [`Lab::slos`](ringside_lab::Lab::slos).
    SetSloLimit(usize, f64),
    /// Plays the opening again.
    ReplayOpening,
    /// Opens the shortest run that the model checker found for a `Question`, such as whether a read can be stale, and
    /// tells the story of that run.
    OpenShortestRun(Question, Rc<ShortestRun>),
    /// Restarts the scenario, and resets the form to the scenario's initial person, key and value.
    Reset,
    /// Opens the part of the tour with this index.
    OpenTour(usize),
    /// Opens a part of the tour, and takes its first steps at once.
    OpenTourStep { part: usize, steps_done: usize },
    /// Opens the puzzles at an [address](crate::state::puzzle_address).
    OpenPuzzle(String),
    /// Restores the nearest entry of the undo stack, which is in another run.
    Undo(super::Direction),
    /// Returns to the user's own run, for which the shown one stands in.
    BackToOwnRun,
    /// Returns to the step at which the user has left a guide, in that step's own run.
    BackToGuide,
    /// Opens the part of the run that a link's replay has reached. Undo returns to the whole run.
    CutReplay,
    /// Puts the link to the run into the address bar and on the clipboard.
    CopyLink,
    /// Like [`Self::CopyLink`], for the menu "Share".
    ShareLink,
    /// Like [`Self::CopyLink`], with the student's name in the link.
    HandIn,
    /// Stores the name with which the student signs their links.
    SetStudent(String),
    /// Puts the signed link of a kept solution on the clipboard, given its fragment.
    CopySolution(String),
}

/// A reason to write the URL.
#[derive(Clone, Copy, Debug)]
pub enum UrlMessage {
    /// Stores the run in the tab, for a reload.
    StoreCopy,
    /// Puts the link on the clipboard, and fills the menu of Share. Safari allows a copy only within the click, before
    /// the menu's code is there.
    Share,
    /// The timer for the next URL has run out.
    Save,
    /// The tab is being left or reloaded. The run is stored with the tab as it is now, and not as of its last pause.
    LeavePage,
    /// Loads the app again in another language. The run goes on from where it is.
    SetLanguage(Language),
}

/// A file that the user has chosen or dropped.
#[derive(Clone, Debug)]
pub enum FileMessage {
    /// Opens what a file with this name holds. If it holds nothing that the app knows, the run stays.
    Open(String, Rc<Vec<u8>>),
    /// Reports that the browser could not read the file with this name, for this reason.
    Unreadable(String, ReadFileError),
}

/// The reason why the browser could not read a file.
#[derive(Clone, Copy, Debug, Error)]
pub enum ReadFileError {
    /// The file is larger than the app accepts.
    #[error("{}", text!("it is too large"))]
    TooLarge,
    /// The browser reported an error.
    #[error("{}", text!("the browser can’t read it"))]
    Browser,
}

/// An action in the Find dialog.
#[derive(Clone, Copy, Debug)]
pub enum FindMessage {
    /// Opens the dialog. If an invariant is given, the condition that detects its violation is preselected.
    Open(Option<Invariant>),
    /// Chooses a condition by its index.
    Choose(usize),
    /// Sets whether the search is limited to the selected key.
    LimitToKey(bool),
    /// Starts the search.
    Start,
    /// Cancels the search.
    Cancel,
}

/// An action or an event that concerns the second window.
#[derive(Clone, Copy, Debug)]
pub enum WindowMessage {
    /// Opens the second window.
    Open,
    /// Reports that the browser has blocked the second window.
    Blocked,
    /// Reports that the second window has opened (`true`) or closed.
    Connected(bool),
}

/// A way to share the run or the puzzle.
#[derive(Clone, Debug)]
pub enum ShareMessage {
    /// Prepares the menu for the present moment. [`UrlMessage::Share`] has copied the link.
    Open,
    /// Puts the HTML that embeds the run on the clipboard.
    CopyEmbedding(Embedding),
    /// Puts Markdown on the clipboard, in which the picture with this file name leads to the link.
    CopyMarkdown(String),
}

/// Something that the web page around an embedded app does.
#[derive(Clone, Copy, Debug)]
pub enum HostMessage {
    /// The app's frame has come into view (`true`), or has left it.
    Visible(bool),
    /// A slide program has turned to the slide with the app.
    SlideStarted,
}
