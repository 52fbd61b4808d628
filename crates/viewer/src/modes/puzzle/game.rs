//! A puzzle in which the player is the network: their moves, their claim, and the model checker's help.

use ringside_lab::model_checking::{Limits, Replay, RunStep, Solvability, Solver, Standing};
use ringside_teaching::example::{PuzzleTexts, TypedPuzzle};
use ringside_teaching::puzzle::{Hint, HintSearch, Level, Solution};

use super::STATES_PER_SLICE;
use super::board::describe_result;
use crate::message::{PendingChoice, PuzzleMessage};

/// The state of one game.
pub(super) struct Game {
    /// The built-in level, or `None` for any other puzzle.
    pub(super) level: Option<&'static Level>,
    pub(super) title: String,
    pub(super) texts: PuzzleTexts,
    pub(super) position: Replay,
    pub(super) pending: Option<PendingChoice>,
    /// What the last move has done, if it has just been made.
    pub(super) news: Option<String>,
    /// The answer to the player's last question. A move removes it.
    pub(super) remark: Option<Remark>,
    pub(super) has_taken_hint: bool,
    has_seen_idea: bool,
    /// The number of moves in a shortest win, if it is known that there is one.
    pub(super) par: Option<usize>,
    pub(super) search: Option<Search>,
    /// The shortest win that the last hint has found. It stays a shortest win for as long as the player follows it.
    known_win: Vec<RunStep>,
    /// The number of moves after which that hint was given. Before them, another win may be shorter.
    known_win_start: usize,
}

/// An answer to the player.
pub(super) enum Remark {
    /// The author's hint.
    Idea,
    /// The model checker's hint.
    Hint(Hint),
    /// The puzzle can be solved, although the player has denied it for the reason with this index.
    WrongClaim(Option<usize>),
    /// The puzzle is impossible, but not for the reason with this index.
    WrongReason(Option<usize>),
    /// The claim is right. The search has checked this many states.
    RightClaim { reason: Option<usize>, state_count: u32 },
}

/// A search that is under way.
pub(super) enum Search {
    Hint(HintSearch),
    /// Decides a claim with this reason.
    Claim(Solver, Option<usize>),
    /// Finds the par, to rate a win.
    Par(Solver),
}

impl Game {
    pub(super) fn new(typed: TypedPuzzle, level: Option<&'static Level>) -> Self {
        let mut game = Self {
            level,
            title: typed.title,
            texts: typed.texts,
            position: Replay::new(&typed.puzzle),
            pending: None,
            news: None,
            remark: None,
            has_taken_hint: false,
            has_seen_idea: false,
            par: level.and_then(Level::par),
            search: None,
            known_win: Vec::new(),
            known_win_start: 0,
        };
        game.enter_position();
        game
    }

    /// Whether the board always lights up the next move, to teach the controls.
    pub(super) fn is_tutorial(&self) -> bool {
        self.level.is_some_and(|level| level.number() == 1)
    }

    pub(super) fn is_won(&self) -> bool {
        self.position.standing() == Standing::Won
    }

    pub(super) fn is_solved(&self) -> bool {
        self.is_won() || matches!(self.remark, Some(Remark::RightClaim { .. }))
    }

    /// Returns the moves so far, in the form in which they are stored.
    pub(super) fn moves_so_far(&self) -> Solution {
        Solution::of_moves(&self.position).with_hint(self.has_taken_hint)
    }

    /// Goes on from stored moves, if they are allowed.
    pub(super) fn resume(&mut self, moves: &Solution) {
        if let Some(position) = moves.replay(self.position.puzzle()) {
            self.position = position;
            self.has_taken_hint = moves.has_hint();
            self.enter_position();
        }
    }

    /// Returns the solution, once the puzzle is solved.
    pub(super) fn solution(&self) -> Option<Solution> {
        let solution = match self.remark {
            Some(Remark::RightClaim { reason, .. }) => Solution::of_claim(reason?),
            _ if self.is_won() => Solution::of_moves(&self.position),
            _ => return None,
        };
        Some(solution.with_hint(self.has_taken_hint))
    }

    /// Returns the move that the hint points to.
    pub(super) fn lit_move(&self) -> Option<RunStep> {
        let Some(Remark::Hint(Hint::Win(moves))) = &self.remark else { return None };
        moves.get(self.position.moves().len()).copied()
    }

    pub(super) fn handle(&mut self, message: &PuzzleMessage) {
        let played = self.position.moves().len();
        match *message {
            PuzzleMessage::Restart => {
                // After a win, the player may try for the star.
                if self.is_solved() {
                    self.has_taken_hint = false;
                }
                self.go_back_to(0);
            }
            PuzzleMessage::Undo if self.pending.is_some() => self.pending = None,
            PuzzleMessage::Undo => self.go_back_to(played.saturating_sub(1)),
            _ if self.is_solved() => {}
            PuzzleMessage::Move(step) => {
                let before = self.position.clone();
                if self.position.play(step) {
                    self.enter_position();
                    self.news = Some(describe_result(&before, &self.position));
                }
            }
            PuzzleMessage::Choose(choice) => {
                self.pending = choice;
                self.remark.take_if(|remark| matches!(remark, Remark::WrongReason(_)));
            }
            PuzzleMessage::Hint => {
                self.has_taken_hint = !self.is_tutorial();
                self.pending = None;
                // After a wrong answer, the idea is of no use until the player has undone it, unless no answer is right.
                let is_impossible = self.level.is_some_and(|level| level.par().is_none());
                let is_open = self.position.standing() == Standing::Open;
                if (is_open || is_impossible)
                    && !self.has_seen_idea
                    && self.texts.hint.is_some()
                    && !self.is_tutorial()
                {
                    self.has_seen_idea = true;
                    self.remark = Some(Remark::Idea);
                } else {
                    self.look_for_hint();
                }
            }
            PuzzleMessage::Claim(reason) => {
                self.pending = None;
                self.remark = self.par.map(|_| Remark::WrongClaim(reason));
                self.search =
                    self.par.is_none().then(|| Search::Claim(self.solver_from_start(), reason));
            }
            _ => {}
        }
    }

    fn go_back_to(&mut self, move_count: usize) {
        self.position =
            self.position.until_move(move_count).expect("the player has made these moves");
        self.enter_position();
    }

    /// Forgets what was said about the previous position, and begins the search that the new position needs.
    fn enter_position(&mut self) {
        self.pending = None;
        self.news = None;
        self.remark = None;
        self.search = None;
        if self.is_won() {
            self.search = self.par.is_none().then(|| Search::Par(self.solver_from_start()));
        } else if self.is_tutorial() {
            self.look_for_hint();
        }
    }

    fn look_for_hint(&mut self) {
        let moves = self.position.moves();
        if (self.known_win_start..self.known_win.len()).contains(&moves.len())
            && self.known_win.starts_with(moves)
        {
            self.remark = Some(Remark::Hint(Hint::Win(self.known_win.clone())));
        } else if !matches!(self.search, Some(Search::Hint(_))) {
            self.search = Some(Search::Hint(HintSearch::new(&self.position)));
        }
    }

    fn solver_from_start(&self) -> Solver {
        Solver::new(Replay::new(self.position.puzzle()), Limits::default())
    }

    /// Does a slice of the search. Returns whether no search is left.
    pub(super) fn advance(&mut self) -> bool {
        match &mut self.search {
            None => {}
            Some(Search::Hint(search)) => {
                let Some(hint) = search.advance(STATES_PER_SLICE) else { return false };
                if let Hint::Win(moves) = &hint {
                    self.known_win.clone_from(moves);
                    self.known_win_start = self.position.moves().len();
                }
                self.remark = Some(Remark::Hint(hint));
            }
            Some(Search::Claim(solver, reason)) => {
                let Some(verdict) = solver.advance(STATES_PER_SLICE) else { return false };
                self.remark = Some(match verdict {
                    Solvability::Possible(won) => {
                        self.par = Some(won.moves().len());
                        Remark::WrongClaim(*reason)
                    }
                    Solvability::Impossible(state_count) if self.texts.accepts(*reason) => {
                        Remark::RightClaim { reason: *reason, state_count }
                    }
                    Solvability::Impossible(_) => Remark::WrongReason(*reason),
                    Solvability::Undecided(reason) => Remark::Hint(Hint::Undecided(reason)),
                });
            }
            Some(Search::Par(solver)) => match solver.advance(STATES_PER_SLICE) {
                None => return false,
                Some(Solvability::Possible(won)) => self.par = Some(won.moves().len()),
                Some(_) => {}
            },
        }
        self.search = None;
        true
    }
}
