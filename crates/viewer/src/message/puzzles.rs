//! The messages of the puzzles.

use ringside_lab::model_checking::{Question, RunStep};
use ringside_teaching::puzzle::Design;

/// An action on the board, or in the list of levels.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PuzzleMessage {
    /// Makes a move.
    Move(RunStep),
    /// Begins an action that needs a second tap, or cancels it for `None`.
    Choose(Option<PendingChoice>),
    /// Takes back the last move.
    Undo,
    /// Takes back all moves.
    Restart,
    /// Asks for the next hint.
    Hint,
    /// Claims that the puzzle is impossible, for the reason with this index.
    Claim(Option<usize>),
    /// Changes the engineer's settings.
    SetDesign(Design),
    /// Lets the model checker attack the engineer's settings.
    Attack,
    /// Covers the run with the board, on which the model checker answers a question about the run's settings.
    ShowMe(Question),
    /// Stops the playback of the model checker's run, and plays only its next move.
    NextMove,
    /// Reports that it is time for the next move of the playback.
    Tick,
    /// Plays the model checker's run from its beginning.
    WatchAgain,
    /// Lets the player find the model checker's run themselves.
    TryIt,
    /// Replays the solution, or the model checker's run, in the ordinary views.
    OpenAsRun,
    /// Replays the stored moves of the level with this name in the ordinary views. In a link's list, they are the link's.
    WatchSolution(&'static str),
    /// Opens the lesson that belongs to the level.
    OpenLesson,
    /// Uncovers the run after [`PuzzleMessage::ShowMe`].
    Close,
    /// Opens the lesson or the puzzle with which the course continues.
    ContinueCourse,
    /// Puts a link with all progress on the clipboard.
    CopySolutions,
    /// Like [`Self::CopySolutions`], with the student's name in the link.
    HandIn,
    /// Adds the progress in the open link to the player's own.
    KeepSolutions,
    /// Forgets all solutions, and how far the student has come in the course.
    ResetProgress,
}

/// An action that waits for its second tap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PendingChoice {
    /// The request with this index needs its coordinator.
    Coordinator(usize),
    /// A crash needs its node.
    Crash {
        /// Whether the node loses its disk.
        is_wiped: bool,
    },
    /// The claim that it cannot be done needs its reason.
    Reason,
}
