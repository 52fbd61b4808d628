//! The run of a first visit, while its two clients ask.

use ringside_lab::Command;
use ringside_lab::story::opening::{Opening, OpeningCue, OpeningStage, SHOWN_FROM};

use super::{Clock, Player};

impl Player {
    /// Lets the clients begin in the run that was just opened, and returns whether time runs. With reduced motion the run
    /// stands at the first answer.
    pub(in crate::engine) fn begin_opening(&mut self) -> bool {
        self.timeline.advance_to(SHOWN_FROM);
        self.opening = Some(Opening::default());
        if self.calm {
            self.skip_to_first_answer();
        }
        !self.calm
    }

    /// The part of the opening that is shown, or `None` once the user has taken over.
    pub(super) fn opening_stage(&self) -> Option<OpeningStage> {
        self.opening.filter(|_| !self.timeline.is_in_the_past()).map(|it| it.stage())
    }

    /// Whether time stands still at the first read's answer.
    pub(in crate::engine) fn is_at_first_answer(&self) -> bool {
        self.opening_stage() == Some(OpeningStage::Answered)
    }

    /// Whether the run is that of a first visit, which an empty address opens, and the user has not changed it.
    pub(in crate::engine) fn is_untouched_opening(&self) -> bool {
        let mut commands = self.timeline.lab().commands().iter();
        self.opening.is_some()
            && commands
                .all(|(_, it)| matches!(it, Command::Plan(it) if it.command.request().is_some()))
    }

    /// Runs to the first read's answer at once.
    pub(in crate::engine) fn skip_to_first_answer(&mut self) {
        while matches!(self.opening_stage(), Some(OpeningStage::AtRest | OpeningStage::FirstRound))
        {
            self.run_opening(1_000.0, &|| 0.0);
        }
        self.has_stopped = false;
    }

    /// Runs on for this much real time, in milliseconds.
    pub(super) fn run_opening(&mut self, mut left_ms: f64, clock: Clock<'_>) {
        let Some(mut opening) = self.opening.take() else { return };
        let began_ms = clock();
        loop {
            match opening.cue(self.timeline.lab()) {
                OpeningCue::Run(stretch) => {
                    let before_ms = left_ms;
                    let has_time = self.run_along(stretch, &mut left_ms, began_ms, clock);
                    opening.pass(before_ms - left_ms);
                    if !has_time {
                        break;
                    }
                }
                // A plan for a later moment is never refused.
                OpeningCue::Act(command) => _ = self.timeline.command(command),
                OpeningCue::Stop => {
                    self.stop_by_itself();
                    break;
                }
                OpeningCue::End => return self.stop_by_itself(),
            }
        }
        self.opening = Some(opening);
    }
}
