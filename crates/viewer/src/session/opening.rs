//! The opening: the scripted write and read of a first visit.

use ringside_lab::frame::planned_request_numbers;
use ringside_lab::story::opening::{
    Opening, OpeningCue, OpeningStage, PROPOSED_VALUES, SHOWN_FROM,
};
use ringside_lab::{ClientId, Command, Instant, Operation};

use super::commands::continues_opening;
use super::{Playback, Session};
use crate::Deadline;

impl Session {
    /// Shows the run of a first visit once its first value is on all replicas. That value was written before anybody
    /// looked.
    pub(crate) fn advance_past_initial_write(&mut self) {
        self.run.timeline.advance_to(SHOWN_FROM);
        self.dismiss_operation();
        self.form.value.reset(Some(PROPOSED_VALUES[0]));
    }

    /// Begins the opening in the run of a first visit. With reduced motion, the run stands at the first answer.
    pub(crate) fn begin_opening(&mut self) {
        self.advance_past_initial_write();
        self.run.opening = Some(Opening::default());
        // The opening is about to write this value.
        self.form.value.reset(Some(PROPOSED_VALUES[1]));
        if self.environment.reduced_motion {
            self.skip_to_first_answer();
        } else {
            self.set_playback(Playback::Playing);
        }
    }

    /// Returns the stage of the opening, or `None` once the user has taken over.
    pub(super) fn opening_stage(&self) -> Option<OpeningStage> {
        if self.run.timeline.is_in_the_past() {
            return None;
        }
        self.run.opening.map(|opening| opening.stage())
    }

    pub(super) fn is_opening_at_first_answer(&self) -> bool {
        self.opening_stage() == Some(OpeningStage::Answered)
    }

    /// Whether this is the run that an empty URL opens, with no command of the user.
    pub(crate) fn is_untouched_demo(&self) -> bool {
        let is_scripted = |command: &Command| match command {
            Command::Plan(planned) => planned.command.request().is_some(),
            _ => false,
        };
        self.run.opening.is_some()
            && self.lab().commands().iter().all(|(_, command)| is_scripted(command))
    }

    /// Lets the scripted clients finish before a command that ends the opening. A write of theirs that is still on its
    /// way would otherwise become a sibling that nobody has asked for. A read may see that moment as it is.
    pub(super) fn take_over_from_opening(&mut self, command: &Command) {
        let is_read = command.request().is_some_and(|request| request.operation == Operation::Get);
        if self.opening_stage().is_none() || continues_opening(command) || is_read {
            return;
        }
        self.cancel_opening_requests();
        while let Some(arrives) = self.next_client_message() {
            self.run.timeline.advance_to(arrives);
        }
    }

    fn next_client_message(&self) -> Option<Instant> {
        let moving = self.lab().in_flight().filter(|flight| flight.held.is_none());
        moving
            .filter(|flight| ClientId::of(flight.request).is_user())
            .map(|flight| flight.arrives)
            .min()
    }

    /// Cancels the request that the opening has planned next, if there is one.
    pub(super) fn cancel_opening_requests(&mut self) {
        let events = self.run.scenario.events.len() as u32;
        for number in
            planned_request_numbers(self.lab()).into_iter().filter(|number| *number >= events)
        {
            let cancelled = self.run.timeline.command(Command::Cancel(number));
            assert!(cancelled.is_ok(), "the plan is still to come");
        }
    }

    pub(super) fn skip_to_first_answer(&mut self) {
        let deadline = self.deadline(f64::INFINITY);
        while matches!(
            self.opening_stage(),
            Some(OpeningStage::BeforeFirstRound | OpeningStage::FirstRound)
        ) {
            self.play_opening(1_000.0, &deadline);
        }
        self.set_playing(false);
    }

    /// Plays the opening for `left_ms` of real time.
    pub(super) fn play_opening(&mut self, mut left_ms: f64, deadline: &Deadline) {
        let Some(mut opening) = self.run.opening else {
            unreachable!("only a run with an opening plays it");
        };
        // The view shows the latest operation of the script.
        self.selection.operation = None;
        loop {
            match opening.cue(self.lab()) {
                OpeningCue::Run(stretch) => {
                    let before_ms = left_ms;
                    let has_time = self.run_stretch(stretch, &mut left_ms, deadline);
                    opening.add_elapsed(before_ms - left_ms);
                    if !has_time {
                        break;
                    }
                }
                // Only a full schedule refuses a plan. The opening then goes on without it.
                OpeningCue::Execute(command) => _ = self.run.timeline.command(command),
                OpeningCue::Stop => {
                    self.set_playback(Playback::Paused);
                    break;
                }
                OpeningCue::End => {
                    self.run.opening = None;
                    return self.set_playback(Playback::Paused);
                }
            }
        }
        self.run.opening = Some(opening);
    }
}
