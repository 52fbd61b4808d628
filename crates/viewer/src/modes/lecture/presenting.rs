//! Next, Previous, and the way back from a question of the class.

use super::open::{OpenLecture, Shown, mode_of, set_mode, stop_of};
use super::playing::Play;
use crate::environment::Deadline;
use crate::session::Session;
use crate::state::lecture::{LectureMode, Stop};

impl OpenLecture {
    pub(super) fn present(&mut self, session: &mut Session, stop: Stop) {
        if !self.lecture.parts.is_empty() {
            self.leave_run(session);
            set_mode(session, LectureMode::Presenting);
            session.set_stage(true);
            self.go_to(session, stop);
        }
    }

    /// Returns to the outline. A question's run stays, so that she can add it as a step.
    pub(super) fn edit(&mut self, session: &mut Session) {
        if !self.is_own() {
            return;
        }
        set_mode(session, LectureMode::Editing);
        self.added_count = 0;
        let is_away = self.is_away(session);
        session.set_stage(false);
        if self.play.is_some() || (!is_away && matches!(self.shown, Shown::Nothing)) {
            self.go_to(session, stop_of(session));
        }
    }

    pub(super) fn next(&mut self, session: &mut Session) {
        session.close_all_controls();
        let stop = stop_of(session);
        if self.is_away(session) {
            return self.step_in_detour(session, true);
        } else if self.play.is_some() {
            return self.come_back(session);
        }
        if let Shown::Ready(ready) = &self.shown
            && (ready.is_awaited || session.has_step(true))
        {
            return ready.press_remote_key(session, true);
        }
        let Some(next) = self.neighbour(stop, true) else { return };
        match (&self.shown, Shown::read(&self.lecture, next)) {
            (Shown::Step(from), Shown::Step(to))
                if to.continues(from)
                    && !session.has_reduced_motion()
                    && !session.is_replaying() =>
            {
                session.undo.skip_entry();
                if !from.is_reached(session) {
                    from.open(session);
                }
                self.select(session, next);
                set_mode(session, LectureMode::Playing);
                self.play = Some(Play::begin(session, &to));
                self.continue_play(session, &session.deadline(0.0));
            }
            _ => self.go_to(session, next),
        }
    }

    pub(super) fn previous(&mut self, session: &mut Session) {
        session.close_all_controls();
        if self.is_away(session) {
            return self.step_in_detour(session, false);
        }
        let stop = stop_of(session);
        match &self.shown {
            Shown::Ready(ready) if session.has_step(false) => {
                ready.press_remote_key(session, false);
            }
            _ => {
                let Some(previous) = self.neighbour(stop, false) else { return };
                self.go_to(session, previous);
                if let Shown::Ready(ready) = &mut self.shown {
                    ready.is_going_to_end = true;
                }
            }
        }
    }

    /// Goes through a story that the user has opened, and otherwise returns to the lecture.
    fn step_in_detour(&mut self, session: &mut Session, forward: bool) {
        let is_in_story =
            session.guide.standalone_story().is_some() && session.guide.left_guide().is_none();
        if is_in_story && (session.guide.is_preparing() || session.has_step(forward)) {
            session.press_remote_key(forward);
        } else {
            self.come_back(session);
        }
    }

    /// Shows the present step again, or the step at which the user has left a ready part.
    pub(super) fn come_back(&mut self, session: &mut Session) {
        self.leave_run(session);
        if !matches!(&self.shown, Shown::Ready(ready) if ready.come_back(session)) {
            self.go_to(session, stop_of(session));
        }
    }

    pub(super) fn continue_play(&mut self, session: &mut Session, deadline: &Deadline) {
        let (Some(play), Shown::Step(step)) = (&mut self.play, &self.shown) else { return };
        if !play.is_interrupted(session) && play.advance(session, step, deadline) {
            step.arrive(session);
            self.end_play(session);
        }
    }

    pub(super) fn end_play(&mut self, session: &mut Session) {
        self.play = None;
        self.first_subject = None;
        session.stop_at = None;
        if mode_of(session) == LectureMode::Playing {
            set_mode(session, LectureMode::Presenting);
        }
    }
}
