//! The opening: the scripted write and read of a first visit.

use ringside_lab::frame::planned_request_numbers;
use ringside_lab::story::Picture;
use ringside_lab::story::opening::{self, OpeningStage, PROPOSED_VALUES, SHOWN_FROM};
use ringside_lab::{ClientId, Command, Instant};

use super::{Playback, Session};
use crate::guide::{Event, Pacer};
use crate::state::view::ViewKind;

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
        self.guide.begin_opening();
        // The opening is about to write this value.
        self.form.value.reset(Some(PROPOSED_VALUES[1]));
        if self.has_reduced_motion() {
            self.skip_to_answer();
        } else {
            self.set_playback(Playback::Playing);
        }
    }

    /// Shows the ring, which the opening explains. The stored view stays for the addresses that name no view.
    pub(crate) fn show_ring_for_opening(&mut self) {
        self.set_picture(Picture::OneKey);
        self.layout.chosen_view = ViewKind::Ring;
    }

    /// Whether this is the run that an empty URL opens, with no command of the user.
    pub(crate) fn is_untouched_demo(&self) -> bool {
        let is_scripted = |command: &Command| match command {
            Command::Plan(planned) => planned.command.request().is_some(),
            _ => false,
        };
        self.guide.has_opening()
            && self.lab().commands().iter().all(|(_, command)| is_scripted(command))
    }

    /// Returns the stage of the opening, unless the user has acted, or has chosen another key or picture of the ring.
    pub(crate) fn introduced(&self) -> Option<OpeningStage> {
        let is_untouched = self.is_untouched_demo()
            && self.selection.key == opening::KEY
            && self.layout.picture_of(ViewKind::Ring) == Picture::OneKey;
        self.guide.opening_stage(&self.run.timeline).filter(|_| is_untouched)
    }

    /// Lets the scripted requests that are on their way finish, and cancels the next one.
    pub(super) fn finish_scripted_requests(&mut self) {
        self.cancel_scripted_requests();
        while let Some(arrives) = self.next_client_message() {
            self.run.timeline.advance_to(arrives);
        }
    }

    /// Plays on. The opening ends, so that its next write does not replace the one that the user watches.
    pub(super) fn play_without_script(&mut self) {
        if self.guide.opening_stage(&self.run.timeline).is_some() {
            self.guide.handle(Event::Command { is_takeover: true });
            self.cancel_scripted_requests();
        }
        self.set_playing(true);
    }

    fn next_client_message(&self) -> Option<Instant> {
        let moving = self.lab().in_flight().filter(|flight| flight.held.is_none());
        moving
            .filter(|flight| ClientId::of(flight.request).is_user())
            .map(|flight| flight.arrives)
            .min()
    }

    /// Cancels the request that the opening has planned next, if there is one.
    pub(super) fn cancel_scripted_requests(&mut self) {
        if !opening::is_opening_scenario(&self.run.scenario) {
            return;
        }
        let events = self.run.scenario.events.len() as u32;
        for number in
            planned_request_numbers(self.lab()).into_iter().filter(|number| *number >= events)
        {
            let cancelled = self.run.timeline.command(Command::Cancel(number));
            assert!(cancelled.is_ok(), "the plan is still to come");
        }
    }

    /// Plays the opening at once, up to the next answer at which it stops.
    pub(super) fn skip_to_answer(&mut self) {
        let deadline = self.deadline(f64::INFINITY);
        self.set_playback(Playback::Playing);
        while self.is_playing() && self.guide.opening_stage(&self.run.timeline).is_some() {
            self.play_cues(Pacer::Script, 1_000.0, &deadline);
        }
        self.set_playing(false);
        self.set_watched(false);
    }
}
