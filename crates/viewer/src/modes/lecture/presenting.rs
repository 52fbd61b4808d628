//! Next, Previous, and the way back from a question of the class.

use super::open::{OpenLecture, Shown, mode_of, set_mode, stop_of};
use super::playing::Play;
use super::step::StepRun;
use crate::environment::Deadline;
use crate::message::{LectureMessage, Message, StepAction, Steps};
use crate::session::Session;
use crate::state::lecture::{LectureMode, Stop};

/// What Next or Previous does in a presented lecture.
enum Move {
    /// The guide of a ready part, or of a story that was opened for a question, takes the key.
    InGuide,
    /// Shows the present step, to which the lecture is playing or which the user has left.
    ComeBack,
    To(Stop),
}

impl OpenLecture {
    fn move_for(&self, session: &Session, forward: bool) -> Option<Move> {
        let guide_has_step = session.step_action(forward).is_within();
        if self.is_away(session) {
            let is_in_story =
                session.guide.tells_story() && (guide_has_step || session.guide.is_preparing());
            return Some(if is_in_story { Move::InGuide } else { Move::ComeBack });
        }
        match &self.shown {
            _ if forward && self.play.is_some() => Some(Move::ComeBack),
            Shown::Ready(ready) if guide_has_step || (forward && ready.is_awaited) => {
                Some(Move::InGuide)
            }
            _ => self.neighbour(stop_of(session), forward).map(Move::To),
        }
    }

    /// Returns what Next and Previous do while the lecture is presented.
    pub(super) fn steps(&self, session: &Session) -> Steps {
        Steps::new(|forward| {
            let message = if forward { LectureMessage::Next } else { LectureMessage::Previous };
            self.move_for(session, forward)
                .map_or(StepAction::Nothing, |_| StepAction::Within(message.into()))
        })
    }

    pub(super) fn present(&mut self, session: &mut Session, stop: Stop) {
        if !self.lecture.parts.is_empty() {
            self.leave_run(session);
            self.adopt_stored(session);
            set_mode(session, LectureMode::Presenting);
            session.set_stage(true);
            self.begin_at(session, stop);
        }
    }

    /// Presents the lecture from its present step. A step that is shown already stays as it is.
    pub(super) fn resume(&mut self, session: &mut Session) {
        if self.lecture.parts.is_empty() {
            return;
        }
        let is_away = self.is_away(session) || self.has_turned_away(session);
        if mode_of(session) == LectureMode::Editing {
            set_mode(session, LectureMode::Presenting);
        }
        session.set_stage(true);
        self.adopt_stored(session);
        if is_away
            || self.step_at(stop_of(session)).is_none() && !matches!(self.shown, Shown::Ready(_))
        {
            self.come_back(session);
        }
        session.post(Message::DismissNotice);
    }

    /// Shows a stop. The first step of a presented part plays from the part's start, if that has one.
    pub(super) fn begin_at(&mut self, session: &mut Session, stop: Stop) {
        self.go_to(session, stop);
        if mode_of(session) != LectureMode::Editing {
            self.play_from_start(session, stop_of(session));
        }
    }

    /// Returns whether the stop is a part's first step, and has begun to play from the part's start.
    fn play_from_start(&mut self, session: &mut Session, stop: Stop) -> bool {
        let part = self
            .lecture
            .parts
            .get(stop.part)
            .filter(|part| stop.step == 0 && !part.start.is_empty());
        let start = part.and_then(|part| StepRun::read(&part.start).ok());
        start.is_some_and(|start| self.play_between(session, &start, stop))
    }

    /// Returns whether the run of the stop `next` continues another, and has begun to play from there.
    fn play_between(&mut self, session: &mut Session, from: &StepRun, next: Stop) -> bool {
        let Shown::Step(to) = Shown::read(&self.lecture, next) else { return false };
        if !to.continues(from) || session.has_reduced_motion() || session.is_replaying() {
            return false;
        }
        if !from.is_reached(session) || !from.is_shown(session) {
            from.open(session);
            session.complete_replay();
        }
        self.select(session, next);
        set_mode(session, LectureMode::Playing);
        self.first_subject = None;
        self.play = Some(Play::begin(session, &to));
        self.continue_play(session, &session.deadline(0.0));
        true
    }

    /// Returns to the outline. A question's run stays, so that the user can add it as a step.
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

    /// Handles Next or Previous.
    pub(super) fn step(&mut self, session: &mut Session, forward: bool) {
        session.close_all_controls();
        match (self.move_for(session, forward), &self.shown) {
            (None, _) => {}
            (Some(Move::InGuide), Shown::Ready(ready)) if !self.is_away(session) => {
                ready.press_remote_key(session, forward);
            }
            (Some(Move::InGuide), _) => session.press_remote_key(forward),
            (Some(Move::ComeBack), _) => self.come_back(session),
            (Some(Move::To(next)), _) if forward => self.play_to(session, next),
            (Some(Move::To(previous)), _) => {
                self.go_to(session, previous);
                if let Shown::Ready(ready) = &mut self.shown {
                    ready.is_going_to_end = true;
                }
            }
        }
    }

    /// Plays to the next stop if its run continues the shown one, and otherwise shows it at once.
    fn play_to(&mut self, session: &mut Session, next: Stop) {
        let is_playing = self.play_from_start(session, next)
            || matches!(Shown::read(&self.lecture, stop_of(session)), Shown::Step(from) if self.play_between(session, &from, next));
        if !is_playing {
            self.go_to(session, next);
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
