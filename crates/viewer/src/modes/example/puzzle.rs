//! The verdict on a puzzle that is being typed.

use ringside_lab::model_checking::{Limits, Replay, Scope, Solvability, Solver};
use ringside_lab::views::ring::Caption;
use ringside_language::{count, text};
use ringside_teaching::example::TypedPuzzle;

use super::ExampleFrame;
use crate::environment::Deadline;
use crate::model::{Snapshot, ViewFrame};
use crate::modes::puzzle::{
    STATES_PER_SLICE, describe_proof, describe_search, diagram_of, value_marks,
};
use crate::session::Session;
use crate::state::view::ViewKind;

/// What the editor shows under the text of a puzzle.
#[derive(Debug, PartialEq, Eq)]
pub struct PuzzleNotes {
    /// The scope within which the puzzle is impossible, if it is.
    pub scope: Option<Scope>,
}

/// The search for a puzzle's shortest solution.
pub(super) struct PuzzleCheck {
    start: Replay,
    /// The search, until it has its verdict.
    solver: Option<Solver>,
    verdict: Option<Solvability>,
}

impl PuzzleCheck {
    pub(super) fn new(typed: &TypedPuzzle) -> Self {
        let start = Replay::new(&typed.puzzle);
        Self { solver: Some(Solver::new(start.clone(), Limits::default())), start, verdict: None }
    }

    pub(super) const fn is_busy(&self) -> bool {
        self.solver.is_some()
    }

    pub(super) fn work(&mut self, deadline: &Deadline) {
        let names = &self.start.puzzle().start().scenario().names;
        self.solver.take_if(|solver| {
            deadline.repeat_until(&mut || {
                self.verdict = names.in_texts(|| solver.advance(STATES_PER_SLICE));
                self.verdict.is_some()
            })
        });
    }

    /// Shows the verdict as the caption, and the shortest solution as the picture.
    pub(super) fn show(
        &self,
        session: &Session,
        snapshot: &mut Snapshot,
        frame: &mut ExampleFrame,
    ) {
        self.start.puzzle().start().scenario().names.use_in_texts();
        let mut shown = &self.start;
        let caption = match &self.verdict {
            None => Caption::new(
                describe_search(self.solver.as_ref().map_or(0, Solver::state_count)),
                "",
            ),
            Some(Solvability::Possible(won)) => {
                shown = won;
                let headline = count!(
                    won.moves().len() as u64,
                    "It can be done in # move.",
                    "It can be done in # moves."
                );
                Caption::new(headline, text!("The picture shows a shortest solution."))
            }
            Some(Solvability::Impossible(state_count)) => {
                Caption::new(text!("It cannot be done."), describe_proof(*state_count))
            }
            Some(Solvability::Undecided(reason)) => Caption::new(
                reason.clone(),
                text!("Fewer requests or faults make the search smaller."),
            ),
        };
        let is_impossible = matches!(self.verdict, Some(Solvability::Impossible(_)));
        frame.puzzle = Some(PuzzleNotes {
            scope: is_impossible.then(|| Scope::of_puzzle(self.start.puzzle())),
        });
        snapshot.line_caption = Some(caption);
        if session.layout.view() == ViewKind::Messages {
            snapshot.value_marks = value_marks(shown).into();
            snapshot.view_frame = ViewFrame::Messages(diagram_of(shown).into());
        }
    }
}
