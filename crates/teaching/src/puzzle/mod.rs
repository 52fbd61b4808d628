//! The built-in puzzles, help for their player, and the record of their solutions.
//!
//! In most levels the player is the network: they decide when each message arrives. Such a level is a
//! [`TypedPuzzle`](crate::example::TypedPuzzle). In the last levels the player is the engineer: they choose a [`Design`], and
//! the model checker makes an [`Attack`] on it.

mod attack;
mod design;
mod hint;
mod levels;
mod objection;
mod progress;

pub use attack::{Attack, Requirement, RequirementStatus};
pub use design::{Brief, Design, DesignSwitch};
pub use hint::{Hint, HintSearch};
pub use levels::{LEVELS, Level, Task};
pub use objection::objection_to;
pub use progress::{ProgressError, PuzzleProgress, SOLVED_PREFIX, Solution, SolutionScore};
