//! A teacher's own lecture: recording it, presenting it, keeping it and handing it out.
//!
//! The lecture stands above the guide. It gets the remote's keys first, and passes them on while a ready part has steps of
//! its own. `session.lecture` says where the user is, and this feature follows it, also after a reload or Undo. The user is
//! *away* while the run is not that of their step.

mod check;
mod draft;
mod editing;
mod frame;
mod handout;
mod library;
mod open;
mod plans;
mod playing;
mod presenting;
mod ready;
mod step;
mod stored;
mod story;

pub use crate::message::{LectureChange, LectureMessage, LibraryAction};
pub use draft::has_default_title;
pub use frame::{
    Keeping, LectureDialog, LectureFrame, ListSection, ListedLecture, ReadyGroup, Slide,
};
pub use plans::{PLAN_MINUTES, plan};
pub use ready::{is_story, kind_of_part};

use std::rc::Rc;

use ringside_language::text;
use ringside_teaching::lecture::Lecture;

use crate::effect::Effect;
use crate::environment::Deadline;
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::lectures::{leave_lecture, open_blank_run};
use crate::runs::public_address;
use crate::runs::share::is_local;
use crate::session::Session;
use crate::state::lecture::{LectureMode, LecturePlace};
use crate::state::notice::Notice;
use crate::state::view_params::ViewParams;
use check::Checks;
use handout::Handout;
use open::OpenLecture;

/// The most characters that a link's field has on many platforms.
pub const MAX_FIELD_LENGTH: usize = 2_000;
/// The most characters in a QR code.
pub const MAX_QR_LENGTH: usize = 2_953;

/// The feature that keeps, edits and presents lectures.
#[derive(Default)]
pub struct Lectures {
    open: Option<OpenLecture>,
    handout: Option<Handout>,
    dialog: Option<LectureDialog>,
    checks: Checks,
}

impl Lectures {
    /// Loads the lecture that the session names, and shows its step if that is due.
    fn follow_place(&mut self, session: &mut Session) {
        let place = session.lecture.clone();
        if self
            .open
            .take_if(|open| place.as_ref().is_none_or(|place| place.source != open.source))
            .is_some()
        {
            session.undo.forget_lecture_changes(session.run.id);
            self.handout = None;
            self.dialog.take_if(|dialog| !matches!(dialog, LectureDialog::List(_)));
        }
        let Some(place) = place else { return };
        // The browser's history has led back into a handout that was left unfinished.
        if place.mode == LectureMode::Handout && self.handout.is_none() {
            open::set_mode(session, LectureMode::Opening);
        }
        if self.open.is_none() {
            self.open = match stored::load(&session.environment.storage, &place.source) {
                Ok(lecture) => Some(OpenLecture::new(session, place.source, lecture)),
                Err(error) => {
                    if place.mode == LectureMode::Opening {
                        open_blank_run(session);
                    }
                    session.lecture = None;
                    session.notify(Notice::damaged(text!(
                        "Sorry, this lecture can’t be opened: {error}."
                    )));
                    None
                }
            };
        }
        if let Some(open) = &mut self.open {
            open.follow(session);
        }
    }

    fn handle_in_lecture(&mut self, session: &mut Session, message: LectureMessage) {
        let Some(open) = &mut self.open else { return };
        match message {
            LectureMessage::HandoutPictures(pictures) => {
                if let Some(html) = self
                    .handout
                    .as_mut()
                    .and_then(|handout| handout.add_pictures(session, open, pictures))
                {
                    self.end_handout(session);
                    self.dialog = Some(LectureDialog::HandoutDone(html.into()));
                }
            }
            _ if self.handout.is_some() => {}
            LectureMessage::ShowParts => self.dialog = Some(LectureDialog::Parts),
            LectureMessage::ShowReadyParts => {
                self.dialog = Some(LectureDialog::ReadyParts(Rc::new(ready::catalogue(
                    &session.environment.storage,
                ))));
            }
            LectureMessage::Change(change) => {
                let former = open.lecture.clone();
                if open.change(session, change) {
                    self.checks.trust_new_steps(&former, &open.lecture);
                    self.dialog = None;
                }
            }
            LectureMessage::Undo(direction) => open.undo(session, direction),
            LectureMessage::ContinueHere => open.continue_here(session),
            LectureMessage::Saved => {
                if open.is_own() {
                    stored::note_file(session, &open.source, &open.lecture);
                }
                if self.dialog.take() == Some(LectureDialog::SaveFile) {
                    leave_lecture(session);
                }
            }
            LectureMessage::Close if self.dialog.is_none() && open.needs_file(session) => {
                self.dialog = Some(LectureDialog::SaveFile);
            }
            LectureMessage::Pick(is_on) => session.selection.is_picking = is_on,
            LectureMessage::BeginHandout(typed_url) => self.begin_handout(session, &typed_url),
            LectureMessage::CopyLink(typed_url) => self.copy_link(session, typed_url.as_deref()),
            LectureMessage::ComeBack => open.come_back(session),
            LectureMessage::Next => open.step(session, true),
            LectureMessage::Previous => open.step(session, false),
            other => {
                self.dialog = None;
                self.handle_choice(session, &other);
            }
        }
    }

    /// Handles the messages that a dialog can send, and that close it.
    fn handle_choice(&mut self, session: &mut Session, message: &LectureMessage) {
        let Some(open) = &mut self.open else { return };
        match *message {
            LectureMessage::GoTo(stop) => open.go_to(session, stop),
            LectureMessage::Present(stop) => open.present(session, stop),
            LectureMessage::Resume => open.resume(session),
            LectureMessage::Edit => open.edit(session),
            LectureMessage::Close => leave_lecture(session),
            LectureMessage::KeepCopy => {
                stored::add(session, open.lecture.to_line());
                session.emit(Effect::PersistStorage);
                session.notify(Notice::info(text!("A copy is now under Teach, in “My lectures”.")));
            }
            LectureMessage::TypeExample => open.type_example(session),
            LectureMessage::ShowHandout => {
                open.adopt_stored(session);
                let public_url = is_local(&session.environment.app_url)
                    .then(|| public_address::known(&session.environment).unwrap_or_default());
                self.dialog = Some(LectureDialog::HandoutOptions { changed_count: 0, public_url });
            }
            _ => {}
        }
    }

    /// Copies the link, or first asks for the app's public address.
    fn copy_link(&mut self, session: &mut Session, typed_url: Option<&str>) {
        let Some(open) = &mut self.open else { return };
        let Some(app_url) = public_address::resolve(session, typed_url) else {
            self.dialog = Some(LectureDialog::PublicAddress);
            return;
        };
        open.adopt_stored(session);
        let url = url_of(&app_url, open);
        let length = url.as_ref().map(String::len);
        self.dialog = length
            .is_none_or(|length| length > MAX_FIELD_LENGTH)
            .then_some(LectureDialog::LongLink(length));
        let done = if is_local(&app_url) {
            text!("Link copied, with the lecture as it is now. It works only on this computer.")
        } else {
            text!("Link copied. It has the lecture as it is now, without later changes.")
        };
        session.effects.extend(url.map(|url| Effect::copy(url, done)));
    }

    /// Begins the handout. If the app is local and the user has typed no address, it has no links.
    fn begin_handout(&mut self, session: &mut Session, typed_url: &str) {
        let Some(open) = self.open.as_mut().filter(|open| !open.lecture.parts.is_empty()) else {
            return;
        };
        let has_links = !typed_url.trim().is_empty() || !is_local(&session.environment.app_url);
        let app_url = has_links.then(|| public_address::resolve(session, Some(typed_url)));
        if app_url != Some(None) {
            open.adopt_stored(session);
            self.dialog = None;
            self.handout = Some(Handout::begin(session, open, app_url.flatten()));
        }
    }

    /// Returns the first lecture that has unchecked steps, and whose marks the screen would show.
    fn lecture_to_check(&self, session: &Session) -> Option<Rc<Lecture>> {
        let listed = match &self.dialog {
            Some(LectureDialog::List(rows)) => &rows[..],
            _ => &[],
        };
        let shows_marks = open::mode_of(session) == LectureMode::Editing
            || matches!(self.dialog, Some(LectureDialog::HandoutOptions { .. }));
        let open = self.open.iter().filter(|_| shows_marks).map(|open| &open.lecture);
        let listed = listed.iter().filter(|row| row.section == ListSection::Own);
        let mut lectures = open.chain(listed.filter_map(|row| row.lecture.as_ref()));
        lectures.find(|lecture| !self.checks.is_done(lecture)).cloned()
    }

    /// Puts what the checks have found so far into the open dialog.
    fn mark_changed_steps(&mut self) {
        match (&mut self.dialog, &self.open) {
            (Some(LectureDialog::List(rows)), _) => {
                for row in Rc::make_mut(rows) {
                    let lecture = row.lecture.as_ref();
                    row.changed_count =
                        lecture.map_or(0, |lecture| self.checks.changed_count(lecture));
                }
            }
            (Some(LectureDialog::HandoutOptions { changed_count, .. }), Some(open)) => {
                *changed_count = self.checks.changed_count(&open.lecture);
            }
            _ => {}
        }
    }

    fn end_handout(&mut self, session: &mut Session) {
        if let Some(handout) = self.handout.take() {
            handout.end(session);
        }
    }
}

/// Returns the link to the whole lecture, or `None` if it would be too long.
fn url_of(app_url: &str, open: &OpenLecture) -> Option<String> {
    let source = if open.is_own() { open.lecture.pack()? } else { open.source.clone() };
    let view = ViewParams { lecture: Some(LecturePlace::new(source)), ..ViewParams::default() };
    Some(format!("{app_url}#{}", view.append_to("")))
}

impl Feature for Lectures {
    type Message = LectureMessage;

    fn handle(&mut self, session: &mut Session, message: LectureMessage) {
        self.follow_place(session);
        match message {
            LectureMessage::ShowList => {
                let rows = library::rows(&session.environment.storage, &[]);
                self.dialog = Some(LectureDialog::List(rows));
            }
            LectureMessage::CloseDialog => {
                self.end_handout(session);
                self.dialog = None;
            }
            LectureMessage::Library(action) => {
                let is_done = library::handle(session, action);
                self.dialog = match &self.dialog {
                    Some(LectureDialog::List(shown)) if !is_done => Some(LectureDialog::List(
                        library::rows(&session.environment.storage, shown),
                    )),
                    _ => None,
                };
            }
            LectureMessage::Stored(lectures) => stored::on_other_tab(session, lectures),
            LectureMessage::NotStored { source, stored } => {
                stored::on_refusal(session, source, &stored);
            }
            other => self.handle_in_lecture(session, other),
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if let Some(open) = &mut self.open {
            open.work(session, deadline);
        }
        if self.handout.is_some() {
            Handout::work(session);
        }
        if (session.playback.is_paused() || self.dialog.is_some())
            && let Some(lecture) = self.lecture_to_check(session)
        {
            self.checks.work(&lecture, deadline);
        }
    }

    fn is_busy(&self, session: &Session) -> bool {
        session.playback.is_paused()
            && (self.open.as_ref().is_some_and(OpenLecture::is_busy)
                || self.lecture_to_check(session).is_some())
    }

    fn update(&mut self, session: &mut Session) {
        self.follow_place(session);
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        self.mark_changed_steps();
        snapshot.lecture_dialog.clone_from(&self.dialog);
        let (Some(open), Some(place)) = (&mut self.open, &session.lecture) else { return };
        open.observe(session, snapshot);
        if let Some(handout) = &mut self.handout {
            snapshot.lecture_dialog = Some(handout.observe(session, open, snapshot));
        } else {
            frame::show(open, &self.checks, session, place, snapshot);
        }
    }
}
