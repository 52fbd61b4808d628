//! The open lecture, and what its present step shows.

use std::rc::Rc;

use ringside_language::text;
use ringside_teaching::lecture::{Lecture, LectureStep};

use super::check::Checks;
use super::editing::Edit;
use super::library;
use super::playing::Play;
use super::ready::ReadyRun;
use super::step::StepRun;
use crate::environment::Deadline;
use crate::model::Snapshot;
use crate::runs::navigation::lectures::open_blank_run;
use crate::session::Session;
use crate::state::layout::SidePanel;
use crate::state::lecture::{LectureMode, Stop};
use crate::state::notice::Notice;

pub(super) struct OpenLecture {
    pub(super) source: String,
    pub(super) lecture: Rc<Lecture>,
    /// Its entry in the browser's storage, as this tab has last read or written it.
    pub(super) stored: String,
    /// The address of the present step, from which `shown` was read.
    address: String,
    pub(super) shown: Shown,
    pub(super) play: Option<Play>,
    /// The changes that can be undone, oldest first.
    pub(super) edits: Vec<Edit>,
    pub(super) checks: Checks,
    /// The app's headline in the last snapshot.
    pub(super) headline: String,
    /// Whether the selected step waits for that headline.
    pub(super) is_headline_due: bool,
    /// The line of the mistake in the editor's text, in the last snapshot.
    pub(super) mistaken_line: Option<u32>,
}

/// What the address of a step opens.
pub(super) enum Shown {
    /// The lecture is empty, or has ended.
    Nothing,
    Step(Box<StepRun>),
    Ready(Box<ReadyRun>),
    /// The address does not open, for this reason.
    Broken(String),
}

impl Shown {
    pub(super) fn read(lecture: &Lecture, stop: Stop) -> Self {
        let Some(part) = lecture.parts.get(stop.part) else { return Self::Nothing };
        let address = part.address_at(stop.step);
        let shown = if part.is_ready() {
            ReadyRun::read(address).map(|ready| Self::Ready(Box::new(ready)))
        } else {
            StepRun::read(address).map(|step| Self::Step(Box::new(step)))
        };
        shown.unwrap_or_else(|error| Self::Broken(text!("This step can’t be opened: {error}.")))
    }
}

pub(super) fn stop_of(session: &Session) -> Stop {
    session.lecture.as_ref().map_or_default(|place| place.stop)
}

pub(super) fn mode_of(session: &Session) -> LectureMode {
    session.lecture.as_ref().map_or_default(|place| place.mode)
}

pub(super) fn set_mode(session: &mut Session, mode: LectureMode) {
    if let Some(place) = &mut session.lecture {
        place.mode = mode;
    }
    session.url_state.mark_outdated();
}

impl OpenLecture {
    pub(super) fn new(session: &Session, source: String, lecture: Lecture) -> Self {
        Self {
            stored: library::entry(&session.environment.storage, &source)
                .unwrap_or_default()
                .to_owned(),
            source,
            lecture: Rc::new(lecture),
            address: String::new(),
            shown: Shown::Nothing,
            play: None,
            edits: Vec::new(),
            checks: Checks::default(),
            headline: String::new(),
            is_headline_due: false,
            mistaken_line: None,
        }
    }

    pub(super) fn is_own(&self) -> bool {
        library::is_own(&self.source)
    }

    /// Returns the recorded step at a stop, if that is one.
    pub(super) fn step_at(&self, stop: Stop) -> Option<&LectureStep> {
        self.lecture.parts.get(stop.part)?.steps.get(stop.step)
    }

    /// Returns the stop after or before another. The end comes after the last step.
    pub(super) fn neighbour(&self, stop: Stop, forward: bool) -> Option<Stop> {
        let parts = &self.lecture.parts;
        if forward {
            let is_last = stop.step + 1 >= parts.get(stop.part)?.step_count();
            return Some(if is_last {
                Stop::start_of(stop.part + 1)
            } else {
                Stop { step: stop.step + 1, ..stop }
            });
        }
        if let Some(step) = stop.step.checked_sub(1) {
            return Some(Stop { step, ..stop });
        }
        let part = stop.part.checked_sub(1)?;
        Some(Stop { part, step: parts.get(part)?.step_count() - 1 })
    }

    /// Whether the run is not that of the present step.
    pub(super) fn is_away(&self, session: &Session) -> bool {
        match &self.shown {
            Shown::Nothing | Shown::Broken(_) => {
                session.run.has_actions() || session.guide.is_in_puzzle()
            }
            Shown::Step(step) => self.play.is_none() && !step.is_shown(session),
            Shown::Ready(ready) => ready.is_left(session),
        }
    }

    /// Makes a stop the present one, or the nearest that the lecture has. The run stays as it is.
    pub(super) fn select(&mut self, session: &mut Session, stop: Stop) {
        let parts = &self.lecture.parts;
        let stop = match parts.get(stop.part) {
            Some(part) => Stop { step: stop.step.min(part.step_count() - 1), ..stop },
            // The outline has no end to select.
            None if mode_of(session) == LectureMode::Editing => {
                self.neighbour(Stop::start_of(parts.len()), false).unwrap_or_default()
            }
            None => Stop::start_of(parts.len()),
        };
        if let Some(place) = session.lecture.as_mut().filter(|place| place.stop != stop) {
            place.stop = stop;
            session.url_state.mark_outdated();
        }
        let address = parts.get(stop.part).map_or("", |part| part.address_at(stop.step));
        if address != self.address {
            address.clone_into(&mut self.address);
            self.shown = Shown::read(&self.lecture, stop);
        }
    }

    /// Shows a stop without playing. If that leaves the user's own actions behind, Undo brings them back.
    pub(super) fn go_to(&mut self, session: &mut Session, stop: Stop) {
        let has_own_actions = session.run.has_actions() && self.is_away(session);
        let is_editing = mode_of(session) == LectureMode::Editing;
        let place = session.lecture.clone();
        self.end_play(session);
        self.select(session, stop);
        session.layout.dialog = None;
        if !is_editing || session.layout.panel == Some(SidePanel::Script) {
            session.show_panel(None);
        }
        match &mut self.shown {
            Shown::Step(run) => run.open(session),
            Shown::Ready(ready) => ready.open(session, mode_of(session) == LectureMode::Handout),
            Shown::Nothing | Shown::Broken(_) => open_blank_run(session),
        }
        self.edits.iter_mut().for_each(|edit| edit.action_count = 0);
        self.is_headline_due = false;
        if let Some(previous) = &mut session.url_state.previous {
            previous.view_params.lecture = place;
            previous.is_undoable = has_own_actions;
        }
        if has_own_actions && is_editing {
            session.notify(Notice::undoable(text!("Your last actions were not added as a step.")));
        }
    }

    /// Keeps up with the session, and with another tab that has changed this lecture.
    pub(super) fn follow(&mut self, session: &mut Session) {
        if let Some(entry) = library::entry(&session.environment.storage, &self.source)
            && entry != self.stored
            && !session.is_lecture_unstored
            && let Ok(lecture) = Lecture::parse(entry)
        {
            entry.clone_into(&mut self.stored);
            self.lecture = Rc::new(lecture);
            self.edits.clear();
        }
        if self.play.as_ref().is_some_and(|play| play.is_interrupted(session)) {
            self.end_play(session);
        }
        match mode_of(session) {
            LectureMode::Opening => {
                set_mode(
                    session,
                    if self.is_own() { LectureMode::Editing } else { LectureMode::Presenting },
                );
                self.go_to(session, stop_of(session));
            }
            // A reload has come between two steps.
            LectureMode::Playing if self.play.is_none() => self.go_to(session, stop_of(session)),
            _ => self.select(session, stop_of(session)),
        }
        if let Shown::Ready(ready) = &mut self.shown {
            ready.follow(session);
        }
    }

    /// Notes what the other features have shown.
    pub(super) fn observe(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let is_at_step =
            matches!(self.shown, Shown::Step(_)) && self.play.is_none() && !self.is_away(session);
        if is_at_step && !session.layout.keeps_outcome() {
            // A step's caption stands still, so the view's finding leads from the start.
            snapshot.action_at = None;
        }
        self.headline = snapshot.shown_caption().headline;
        self.mistaken_line =
            snapshot.example.as_ref().and_then(|example| Some(example.error.as_ref()?.line));
        if let Shown::Ready(ready) = &mut self.shown {
            ready.observe(snapshot);
        }
    }

    pub(super) fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if std::mem::take(&mut self.is_headline_due) {
            self.store_headline(session);
        }
        self.continue_play(session, deadline);
        if self.is_busy(session) {
            self.checks.work(&self.lecture, deadline);
        }
    }

    /// Whether there is work for a pause: a headline to store, or steps to check.
    pub(super) fn is_busy(&self, session: &Session) -> bool {
        mode_of(session) == LectureMode::Editing
            && session.playback.is_paused()
            && (self.is_headline_due || !self.checks.is_done(&self.lecture))
    }
}
