//! Carries out the decisions of the guide, whatever its mode.

use ringside_lab::Command;
use ringside_lab::frame::planned_event_indices;

use super::{Playback, Session};
use crate::environment::Deadline;
use crate::guide::{Cue, Event, Pacer};
use crate::state::offer::GuideKind;

impl Session {
    /// Returns the mode that leads the user now, if any.
    pub(crate) fn leading_mode(&self) -> Option<GuideKind> {
        self.guide.leading_mode(&self.run.timeline)
    }

    /// Whether the run has reached the guide's time limit.
    pub(crate) fn is_time_up(&self) -> bool {
        self.guide.is_time_up(self.run.timeline.now())
    }

    /// Goes to the moment at which the guide lets the user take over, if it names one.
    pub(crate) fn go_to_challenge_start(&mut self) {
        let Some(start) = self.guide.challenge_start() else { return };
        self.set_playback(Playback::Paused);
        self.run.timeline.seek(start);
        self.dismiss_operation();
    }

    /// Makes the guide wait, because the user has acted on the run or has moved to another time.
    pub(super) fn suspend_guide(&mut self) {
        if self.guide.is_preparing() {
            // The times of the story's steps would not match the changed run.
            self.close_story();
        } else {
            self.guide.handle(Event::Interruption);
        }
        if self.guide.left_guide().is_some() {
            // The caption that has named these nodes is gone.
            self.selection.end_highlight();
        }
    }

    /// Cancels what the guide has planned, so that only the user acts from now on. Returns the number of cancelled events.
    pub(crate) fn cancel_guide_plan(&mut self) -> u64 {
        if !self.guide.has_plan() {
            return 0;
        }
        let planned = planned_event_indices(self.lab()).into_iter();
        planned.filter(|number| self.execute(Command::Cancel(*number)).is_ok()).count() as u64
    }

    /// If the guide is in control, stops time and makes the guide wait, for example because the user has selected
    /// another key or operation.
    pub(crate) fn interrupt_guide(&mut self) {
        if !self.guide.is_in_control() {
            return;
        }
        self.assert_no_seek();
        self.set_playing(false);
        self.suspend_guide();
    }

    /// Follows the guide's cues for `remaining_ms` of real time.
    pub(super) fn play_cues(&mut self, pacer: Pacer, mut remaining_ms: f64, deadline: &Deadline) {
        if pacer == Pacer::Script {
            self.selection.operation = None;
        }
        loop {
            match self.guide.cue(self.run.timeline.lab()) {
                Cue::Run(stretch) => {
                    let stretch = match self.speed.fixed_speed() {
                        Some(speed) if pacer == Pacer::Steps => stretch.at_ratio(speed.ratio()),
                        _ => stretch,
                    };
                    let remaining_before_ms = remaining_ms;
                    let has_time_left = self.run_stretch(stretch, &mut remaining_ms, deadline);
                    self.guide.add_elapsed(remaining_before_ms - remaining_ms);
                    if !has_time_left {
                        return;
                    }
                }
                // Only a full schedule refuses a plan. The script then goes on without it.
                Cue::Execute(command) => _ = self.run.timeline.command(command),
                Cue::Show(index) => {
                    self.show_story_step(index);
                    return self.begin_step_motion(index);
                }
                Cue::Stop => return self.set_playback(Playback::Paused),
            }
        }
    }
}
