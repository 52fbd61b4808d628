//! Finds the best next move from the player's position, or the number of moves that they must undo.

use ringside_lab::model_checking::{Limits, Replay, RunStep, Solvability, Solver};

/// The model checker's advice in a position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hint {
    /// The moves of a shortest win that continues the player's moves. They include the player's moves.
    Win(Vec<RunStep>),
    /// No win is left, but there was one this many moves ago.
    Undo(usize),
    /// The puzzle is impossible.
    Impossible,
    /// A search could not tell. The text says why.
    Undecided(String),
}

/// An incremental search for a hint.
///
/// It searches from the player's position first. If no win is left there, it makes sure that the puzzle has a win at
/// all, and then goes back move by move.
#[derive(Debug)]
pub struct HintSearch {
    moves: Vec<RunStep>,
    solver: Solver,
    /// The number of states that the earlier solvers have checked.
    earlier_state_count: u32,
}

impl HintSearch {
    /// Prepares the search.
    pub fn new(position: &Replay) -> Self {
        let solver = Solver::new(position.clone(), Limits::default());
        Self { moves: position.moves().to_vec(), solver, earlier_state_count: 0 }
    }

    /// Returns the number of states that were checked so far.
    pub fn state_count(&self) -> u32 {
        self.earlier_state_count + self.solver.state_count()
    }

    /// Continues the search by up to `max_states` states. Returns the hint once it is known.
    pub fn advance(&mut self, max_states: u32) -> Option<Hint> {
        let verdict = self.solver.advance(max_states)?;
        let played = self.moves.len();
        let searched = self.solver.position().moves().len();
        let next = match verdict {
            Solvability::Undecided(reason) => return Some(Hint::Undecided(reason)),
            Solvability::Possible(won) if searched == played => {
                return Some(Hint::Win(won.moves().to_vec()));
            }
            Solvability::Possible(_) if searched > 0 => return Some(Hint::Undo(played - searched)),
            Solvability::Possible(_) => played - 1,
            Solvability::Impossible(_) if searched == 0 => return Some(Hint::Impossible),
            Solvability::Impossible(_) if searched == played => 0,
            Solvability::Impossible(_) => searched - 1,
        };
        if next == 0 && searched < played {
            return Some(Hint::Undo(played));
        }
        let Some(position) = Replay::of_moves(self.solver.position().puzzle(), &self.moves[..next])
        else {
            unreachable!("the player has made these moves");
        };
        self.earlier_state_count = self.state_count();
        self.solver = Solver::new(position, Limits::default());
        None
    }
}
