//! The open lecture, and what its present step shows.

use std::rc::Rc;

use ringside_lab::story::Picture;
use ringside_lab::timeline::Timeline;
use ringside_language::text;
use ringside_teaching::lecture::{Lecture, LectureStep};

use super::frame::Keeping;
use super::playing::Play;
use super::ready::ReadyRun;
use super::step::{StepRun, bare_run, forget_choices};
use super::stored;
use crate::effect::Effect;
use crate::environment::Deadline;
use crate::model::Snapshot;
use crate::runs::navigation::lectures::open_blank_run;
use crate::session::{EntryKind, Session};
use crate::state::emphasis::Emphasis;
use crate::state::lecture::{LectureMode, Stop};
use crate::state::notice::Notice;
use crate::state::view_params::ViewParams;

/// A run with fewer journal entries is replayed so quickly that it is not kept.
const LONG_RUN_ENTRIES: u64 = 100_000;

pub(super) struct OpenLecture {
    pub(super) source: String,
    pub(super) lecture: Rc<Lecture>,
    /// Its JSON in the browser's storage, as this tab has last read or written it.
    pub(super) stored: String,
    /// The address of the present step, from which `shown` was read.
    address: String,
    pub(super) shown: Shown,
    pub(super) play: Option<Play>,
    /// The longest run that was left for another step. It spares the replay when the user comes back.
    longest_run: Option<Timeline>,
    /// What the present step was about when it was first shown.
    pub(super) first_subject: Option<Subject>,
    /// The screen that a slide covers which has just been added. Its run may have actions that no step has yet.
    pub(super) under_new_slide: Option<Screen>,
    /// The number of steps that were added. Each takes the cursor to its words.
    pub(super) added_count: u32,
    /// Whether the editor has a new example, even if its text is still that of the selected part.
    pub(super) is_typing_new_example: bool,
    /// The app's headline in the last snapshot.
    pub(super) headline: String,
    /// Whether the selected step waits for that headline.
    pub(super) is_headline_due: bool,
    /// The line of the mistake in the editor's text, in the last snapshot.
    pub(super) mistaken_line: Option<u32>,
}

/// The picture and the key that are shown. The user's words are about these.
#[derive(PartialEq, Eq)]
pub(super) struct Subject {
    picture: Option<Picture>,
    key: Option<String>,
}

impl Subject {
    pub(super) fn of(view: &ViewParams) -> Self {
        Self { picture: view.picture, key: view.key.clone() }
    }
}

/// What tells that the user has neither acted nor looked at anything else.
#[derive(PartialEq, Eq)]
pub(super) struct Screen {
    stop: Stop,
    run_id: u64,
    command_count: usize,
    subject: Subject,
}

impl Screen {
    pub(super) fn of(session: &Session) -> Self {
        Self {
            stop: stop_of(session),
            run_id: session.run.id,
            command_count: session.run.timeline.commands().len(),
            subject: Subject::of(&session.view_params()),
        }
    }
}

/// What the address of a step opens.
pub(super) enum Shown {
    /// The lecture is empty or has ended, or no run comes before a slide.
    Nothing,
    Step(Box<StepRun>),
    Ready(Box<ReadyRun>),
    /// The address does not open, for this reason.
    Broken(String),
}

impl Shown {
    pub(super) fn read(lecture: &Lecture, stop: Stop) -> Self {
        let Some(address) = address_at(lecture, stop) else { return Self::Nothing };
        let shown = if lecture.parts[stop.part].is_ready() {
            ReadyRun::read(&address).map(|ready| Self::Ready(Box::new(ready)))
        } else {
            StepRun::read(&address).map(|step| Self::Step(Box::new(step))).map_err(Into::into)
        };
        shown.unwrap_or_else(|error| Self::Broken(text!("This step can’t be opened: {error}.")))
    }
}

/// Returns the address of what a stop shows. Behind a slide and in an empty part, that is only a run.
fn address_at(lecture: &Lecture, stop: Stop) -> Option<String> {
    let part = lecture.parts.get(stop.part)?;
    Some(match part.steps.get(stop.step) {
        _ if part.is_ready() => part.address.clone(),
        Some(recorded) if !recorded.is_slide() => recorded.address.clone(),
        _ => bare_run(lecture.run_at(stop.part, stop.step)?),
    })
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
    pub(super) fn new(session: &mut Session, source: String, lecture: Lecture) -> Self {
        if stored::is_own(&source) && mode_of(session) != LectureMode::Playing {
            session.emit(Effect::PersistStorage);
        }
        Self {
            stored: stored::json(&session.environment.storage, &source)
                .unwrap_or_default()
                .to_owned(),
            source,
            lecture: Rc::new(lecture),
            address: String::new(),
            shown: Shown::Nothing,
            play: None,
            longest_run: None,
            first_subject: None,
            under_new_slide: None,
            added_count: 0,
            is_typing_new_example: false,
            headline: String::new(),
            is_headline_due: false,
            mistaken_line: None,
        }
    }

    pub(super) fn is_own(&self) -> bool {
        stored::is_own(&self.source)
    }

    pub(super) fn keeping(&self, session: &Session) -> Keeping {
        let is_refused = session.unstored_lectures.iter().any(|other| other.source == self.source);
        match stored::entry(&session.environment.storage, &self.source) {
            _ if !self.is_own() => Keeping::Kept,
            _ if is_refused => Keeping::Refused,
            Some(entry) if entry == self.stored => Keeping::Kept,
            Some(entry) if !entry.starts_with(stored::DELETED) => Keeping::Changed,
            _ => Keeping::Deleted,
        }
    }

    /// Loads what another tab has stored, and restores the lecture if that tab has deleted it.
    pub(super) fn continue_here(&mut self, session: &mut Session) {
        let stored = stored::load(&session.environment.storage, &self.source);
        self.store(session, stored.map_or_else(|_| self.lecture.clone(), Rc::new));
        self.go_to(session, stop_of(session));
    }

    /// Takes on the lecture as another tab has changed it, so that nothing outdated is presented or handed out.
    pub(super) fn adopt_stored(&mut self, session: &mut Session) {
        if self.keeping(session) == Keeping::Changed {
            self.continue_here(session);
        }
    }

    /// Whether the outline has changes that no file has, and that the browser may lose.
    pub(super) fn needs_file(&self, session: &Session) -> bool {
        let environment = &session.environment;
        let is_safe = match self.keeping(session) {
            Keeping::Kept => environment.is_storage_persistent == Some(true),
            Keeping::Refused => false,
            Keeping::Changed | Keeping::Deleted => true,
        };
        mode_of(session) == LectureMode::Editing
            && !is_safe
            && !self.lecture.parts.is_empty()
            && !stored::has_file(&environment.storage, &self.source, &self.lecture)
    }

    /// Returns the recorded step at a stop, if that is one.
    pub(super) fn step_at(&self, stop: Stop) -> Option<&LectureStep> {
        self.lecture.parts.get(stop.part)?.steps.get(stop.step)
    }

    /// Returns the stop after or before another, past any empty part. The end comes after the last step.
    pub(super) fn neighbour(&self, stop: Stop, forward: bool) -> Option<Stop> {
        let parts = &self.lecture.parts;
        if forward {
            let is_last = stop.step + 1 >= parts.get(stop.part)?.step_count();
            return Some(if is_last {
                self.first_stop_from(stop.part + 1)
            } else {
                Stop { step: stop.step + 1, ..stop }
            });
        }
        if let Some(step) = stop.step.checked_sub(1) {
            return Some(Stop { step, ..stop });
        }
        let part = parts.get(..stop.part)?.iter().rposition(|part| !part.is_empty())?;
        Some(Stop { part, step: parts[part].step_count() - 1 })
    }

    /// Returns the first step of a part, or of the next part that has one, or else the lecture's end.
    pub(super) fn first_stop_from(&self, part: usize) -> Stop {
        let empty_parts = self.lecture.parts.iter().skip(part).take_while(|part| part.is_empty());
        Stop::start_of(part + empty_parts.count())
    }

    /// Whether the user has chosen another picture or key than the present step has.
    pub(super) fn has_turned_away(&self, session: &Session) -> bool {
        let (Shown::Step(step), Some(first)) = (&self.shown, &self.first_subject) else {
            return false;
        };
        let shown = Subject::of(&session.view_params());
        shown != *first && shown != Subject::of(&step.view)
    }

    /// Whether the run is not that of the present step. While the user presents, another picture or key is a detour too.
    pub(super) fn is_away(&self, session: &Session) -> bool {
        match &self.shown {
            Shown::Nothing | Shown::Broken(_) => {
                session.run.has_actions || session.guide.is_in_puzzle()
            }
            Shown::Step(_) if self.play.is_some() => false,
            Shown::Step(step) => {
                (mode_of(session) == LectureMode::Presenting && self.has_turned_away(session))
                    || !step.is_shown(session)
            }
            Shown::Ready(ready) => ready.is_left(session),
        }
    }

    /// Makes a stop the present one, or the nearest that the lecture has. The run stays as it is.
    pub(super) fn select(&mut self, session: &mut Session, stop: Stop) {
        let parts = &self.lecture.parts;
        let stop = match parts.get(stop.part) {
            Some(part) if part.is_empty() && mode_of(session) != LectureMode::Editing => {
                self.first_stop_from(stop.part)
            }
            Some(part) => Stop { step: stop.step.min(part.step_count() - 1), ..stop },
            // The outline has no end to select.
            None if mode_of(session) == LectureMode::Editing => parts
                .last()
                .map_or_default(|last| Stop { part: parts.len() - 1, step: last.step_count() - 1 }),
            None => Stop::start_of(parts.len()),
        };
        if let Some(place) = session.lecture.as_mut().filter(|place| place.stop != stop) {
            place.stop = stop;
            session.url_state.mark_outdated();
        }
        let address = address_at(&self.lecture, stop).unwrap_or_default();
        if address != self.address {
            self.address = address;
            self.shown = Shown::read(&self.lecture, stop);
        }
    }

    /// Prepares to leave the shown run. That makes an entry for Undo only if it leaves the user's own actions behind. Returns
    /// whether it does.
    pub(super) fn leave_run(&self, session: &mut Session) -> bool {
        let has_own_actions = session.run.has_actions && self.is_away(session);
        if has_own_actions {
            let left = session.leave_state();
            session.undo.record(left, EntryKind::Run);
        }
        has_own_actions
    }

    /// Shows a stop without playing.
    pub(super) fn go_to(&mut self, session: &mut Session, stop: Stop) {
        let has_own_actions = self.leave_run(session);
        let is_editing = mode_of(session) == LectureMode::Editing;
        self.end_play(session);
        self.select(session, stop);
        session.layout.dialog = None;
        session.selection.is_picking = false;
        self.is_typing_new_example = false;
        forget_choices(session);
        let kept_length =
            self.longest_run.as_ref().map_or(LONG_RUN_ENTRIES, |kept| kept.lab().entries_written());
        if session.lab().entries_written() > kept_length {
            self.longest_run = Some(session.run.timeline.clone());
        }
        match &mut self.shown {
            Shown::Step(run) => run.open_from(session, self.longest_run.as_ref()),
            Shown::Ready(ready) => ready.open(session),
            Shown::Nothing | Shown::Broken(_) => open_blank_run(session),
        }
        self.is_headline_due = false;
        if has_own_actions && is_editing {
            session.notify(Notice::undoable(text!("Your last actions were not added as a step.")));
        }
    }

    /// Keeps up with the session.
    pub(super) fn follow(&mut self, session: &mut Session) {
        let is_resumed = matches!(self.shown, Shown::Nothing) && self.address.is_empty();
        if self.keeping(session).is_outdated() {
            session.undo.forget_lecture_changes(session.run.id);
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
                self.begin_at(session, stop_of(session));
            }
            // The lecture is presented from "My lectures", or a reload has come between two steps.
            LectureMode::Playing if self.play.is_none() => {
                self.adopt_stored(session);
                self.begin_at(session, stop_of(session));
            }
            _ => self.select(session, stop_of(session)),
        }
        if let Shown::Ready(ready) = &mut self.shown {
            ready.follow(session);
        }
        let is_away = self.is_away(session);
        session.selection.is_picking &= !is_away && mode_of(session) == LectureMode::Editing;
        let Shown::Step(step) = &self.shown else { return };
        if !is_away {
            let emphasis = &step.view.emphasis;
            session.selection.emphasis =
                if self.play.is_some() { emphasis.without_highlight() } else { emphasis.clone() };
        } else if session.guide.place().is_none() {
            session.selection.emphasis = Emphasis::default();
        }
        // A reload has closed the panel.
        if let Some(panel) = step.view.panel.as_ref().filter(|_| is_resumed && !is_away) {
            session.open_panel(panel);
        }
    }

    /// Notes what the other features have shown.
    pub(super) fn observe(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let is_at_step =
            matches!(self.shown, Shown::Step(_)) && self.play.is_none() && !self.is_away(session);
        if is_at_step && self.first_subject.is_none() && !session.is_replaying() {
            self.first_subject = Some(Subject::of(&session.view_params()));
        }
        if is_at_step && !session.layout.keeps_outcome() {
            // A step's caption stands still, so the view's finding leads from the start.
            snapshot.action_at = None;
        }
        self.headline = snapshot.shown_caption().headline;
        self.mistaken_line =
            snapshot.example.as_ref().and_then(|example| Some(example.error.as_ref()?.line));
    }

    pub(super) fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if std::mem::take(&mut self.is_headline_due) {
            self.store_headline(session);
        }
        self.continue_play(session, deadline);
        if let Shown::Ready(ready) = &mut self.shown {
            ready.work(session);
        }
    }

    /// Whether there is work for a pause: a headline to store, or the way to a ready part's end.
    pub(super) fn is_busy(&self) -> bool {
        self.is_headline_due || matches!(&self.shown, Shown::Ready(ready) if ready.is_going_to_end)
    }
}
