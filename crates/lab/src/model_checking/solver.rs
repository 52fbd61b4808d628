//! Finds the shortest way from a position in a puzzle to the wanted answers.

use ringside_model_checker::{Explorer, Limits, Progress, Standing};

use super::{ModelCheckError, ModelCheckResult, Replay};

/// Whether a puzzle can be won from a position.
#[derive(Clone, Debug)]
pub enum Solvability {
    /// It can. This is the position after a shortest win.
    Possible(Box<Replay>),
    /// It cannot, within the puzzle's [`Scope`](super::Scope). The search has checked this many states.
    Impossible(u32),
    /// The search has reached a limit, or cannot tell. The text says which, in whole sentences.
    Undecided(String),
}

/// An incremental search for a shortest win.
#[derive(Debug)]
pub struct Solver {
    position: Replay,
    /// The search, or `None` if the model checker cannot follow the moves that led to the position.
    explorer: Option<Explorer>,
}

impl Solver {
    /// Prepares a search from a position.
    pub fn new(position: Replay, limits: Limits) -> Self {
        let explorer = Explorer::after(position.puzzle.plan(), position.moves(), limits);
        Self { position, explorer }
    }

    /// Returns the position at which the search begins.
    pub const fn position(&self) -> &Replay {
        &self.position
    }

    /// Returns the number of states that were checked so far.
    pub fn state_count(&self) -> u32 {
        self.explorer.as_ref().map_or(0, Explorer::state_count)
    }

    /// Continues the search by up to `max_states` states. Returns the verdict once it is known.
    pub fn advance(&mut self, max_states: u32) -> Option<Solvability> {
        if self.position.standing() == Standing::Won {
            return Some(Solvability::Possible(Box::new(self.position.clone())));
        }
        let unsupported = |error: ModelCheckError| {
            Solvability::Undecided(ModelCheckResult::Unsupported(error.to_string()).describe())
        };
        let Some(explorer) = &mut self.explorer else {
            return Some(unsupported(ModelCheckError::DependsOnTime));
        };
        let progress = explorer.advance(max_states);
        let state_count = explorer.state_count();
        Some(match progress {
            Progress::Searching => return None,
            Progress::Outcome(run) => match self.position.clone().continued(&run) {
                Ok(won) => Solvability::Possible(Box::new(won)),
                Err(error) => unsupported(error),
            },
            Progress::Exhausted => Solvability::Impossible(state_count),
            Progress::Stopped(step_count) => Solvability::Undecided(
                ModelCheckResult::Undecided { state_count, step_count }.describe(),
            ),
        })
    }

    /// Runs the search to its end, and returns the verdict.
    pub fn finish(mut self) -> Solvability {
        loop {
            if let Some(verdict) = self.advance(u32::MAX) {
                return verdict;
            }
        }
    }
}
