//! Model checking: whether something can happen in any interleaving of the messages of a few operations.
//!
//! A [`ModelSetup`] is a small cluster with the store's settings, and a [`Script`] is a few operations on one key. An
//! [`OutcomeSearch`] uses `ringside_model_checker` to find a shortest path to each possible outcome. Each path is replayed as an
//! ordinary run, in which commands hold and release the messages, so the usual checkers classify it. An [`Inquiry`]
//! asks the checkers one [`Question`]. The search begins in each of several starting states, and "never" holds only
//! within a [`Scope`].
//!
//! A [`Puzzle`] is a script in one starting state, usually with wanted answers. A player makes its steps in a
//! [`Replay`], and a [`Solver`] finds the shortest way from there to the wanted answers.
//!
//! ```
//! use ringside_lab::model_checking::{Inquiry, Limits, ModelCheckResult, ModelSetup, Question};
//!
//! let ask = |r, w| {
//!     let setup = ModelSetup::with_defaults(3, r, w).unwrap();
//!     Inquiry::new(&setup, Question::StaleRead, Limits::default()).finish()
//! };
//! assert!(matches!(ask(1, 1), ModelCheckResult::Possible { step_count: 2, .. }));
//! assert!(matches!(ask(2, 2), ModelCheckResult::Never { .. }));
//! ```

mod error;
mod inquiry;
mod position;
mod puzzle;
mod question;
mod replay;
mod scope;
mod script;
mod search;
mod setup;
mod shortest_run;
mod solver;
mod start;
mod text;

pub use error::ModelCheckError;
pub use inquiry::{Inquiry, ModelCheckResult};
pub use position::RequestState;
pub use puzzle::Puzzle;
pub use question::Question;
pub use replay::{Replay, SentMessage};
pub use ringside_model_checker::{
    Faults, Limits, MAX_OPERATIONS, MessageRef, RunStep, Standing, Through, Wanted,
};
pub use scope::Scope;
pub use script::{Script, ScriptedOperation};
pub use search::{OutcomeSearch, SearchProgress};
pub use setup::{MAX_NODES, MAX_REPLICAS, ModelSetup};
pub use shortest_run::ShortestRun;
pub use solver::{Solvability, Solver};
pub use start::is_partition_detected;
