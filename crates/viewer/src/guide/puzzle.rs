//! The puzzles, while they cover the run.

use super::{Guide, State};
use crate::state::puzzle_address::{GRADE, TEACH_PREFIX};

#[derive(Clone, Debug)]
pub(super) struct OpenPuzzle {
    /// The puzzle's [address](crate::state::puzzle_address), or `None` if the board is about the covered run.
    address: Option<String>,
    /// The mode that continues when the run is uncovered.
    covered: State,
}

impl Guide {
    /// Whether the puzzles, the course or Teach fill the screen.
    pub const fn is_in_puzzle(&self) -> bool {
        matches!(self.state, State::Puzzle(_))
    }

    /// Returns the address of the open puzzle, if it has one.
    pub(crate) fn puzzle_address(&self) -> Option<&str> {
        if let State::Puzzle(puzzle) = &self.state { puzzle.address.as_deref() } else { None }
    }

    /// Returns the open page of Teach, if there is one.
    pub fn teach_page(&self) -> Option<&str> {
        self.puzzle_address()?.strip_prefix(TEACH_PREFIX)
    }

    /// Whether the grading of a class is open.
    pub fn is_grading_class(&self) -> bool {
        self.puzzle_address() == Some(GRADE)
    }

    /// Covers the run, which must be paused.
    pub(crate) fn begin_puzzle(&mut self, address: Option<String>) {
        self.end_puzzle();
        let covered = std::mem::take(&mut self.state);
        self.state = State::Puzzle(Box::new(OpenPuzzle { address, covered }));
    }

    /// Uncovers the run.
    pub(crate) fn end_puzzle(&mut self) {
        if let State::Puzzle(puzzle) = &mut self.state {
            self.state = std::mem::take(&mut puzzle.covered);
        }
    }
}
