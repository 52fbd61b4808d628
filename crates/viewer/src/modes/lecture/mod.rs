//! A teacher's own lecture: recording it, presenting it, keeping it and handing it out.
//!
//! The lecture stands above the guide. It gets the remote's keys first, and passes them on while a ready part has steps of
//! its own. `session.lecture` says where the user is, and this feature follows it, also after a reload or Undo. She is
//! *away* while the run is not that of her step.

mod check;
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

pub use crate::message::{LectureChange, LectureMessage, LibraryAction};
pub use editing::default_title;
pub use frame::{LectureDialog, LectureFrame, ListedLecture, ReadyGroup, Slide};
pub use plans::{PLAN_MINUTES, plan};
pub use ready::kind_of_part;

use std::rc::Rc;

use ringside_language::text;

use crate::effect::Effect;
use crate::environment::Deadline;
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::lectures::{leave_lecture, open_blank_run};
use crate::runs::share::is_local;
use crate::session::Session;
use crate::state::lecture::{LectureMode, LecturePlace};
use crate::state::notice::Notice;
use crate::state::view_params::ViewParams;
use handout::Handout;
use library::Library;
use open::OpenLecture;

/// The feature that keeps, edits and presents lectures.
#[derive(Default)]
pub struct Lectures {
    library: Library,
    open: Option<OpenLecture>,
    handout: Option<Handout>,
    dialog: Option<LectureDialog>,
}

impl Lectures {
    /// Loads the lecture that the session names, and shows its step if that is due.
    fn follow_place(&mut self, session: &mut Session) {
        let Some(place) = session.lecture.clone() else {
            self.open = None;
            self.handout = None;
            self.dialog.take_if(|dialog| !matches!(dialog, LectureDialog::List { .. }));
            return;
        };
        if self.open.as_ref().is_none_or(|open| open.source != place.source) {
            self.handout = None;
            self.open = match library::load(&session.environment.storage, &place.source) {
                Ok(lecture) => Some(OpenLecture::new(session, place.source, lecture)),
                Err(error) => {
                    if place.mode == LectureMode::Opening {
                        open_blank_run(session);
                    }
                    session.lecture = None;
                    session.url_state.previous = None;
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
            LectureMessage::HandoutPicture(picture) => {
                if let Some(html) = self
                    .handout
                    .as_mut()
                    .and_then(|handout| handout.add_picture(session, open, picture))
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
                if open.change(session, change) {
                    self.dialog = None;
                }
            }
            LectureMessage::UndoChange => open.undo_change(session),
            LectureMessage::Undo => open.undo(session),
            LectureMessage::Next => open.next(session),
            LectureMessage::Previous => open.previous(session),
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
            LectureMessage::Edit => open.edit(session),
            LectureMessage::Close => leave_lecture(session),
            LectureMessage::KeepCopy => {
                library::add(session, &open.lecture);
                session.notify(Notice::info(text!("A copy is now under Teach, in “My lectures”.")));
            }
            LectureMessage::CopyLink => match url_of(session, open) {
                Some(url) => session.emit(copy_link(url)),
                None => self.dialog = Some(LectureDialog::TooLongForLink),
            },
            LectureMessage::BeginHandout if !open.lecture.parts.is_empty() => {
                let mut handout = Handout::new(session, open, url_of(session, open));
                handout.show_stop(session, open);
                self.handout = Some(handout);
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
fn url_of(session: &Session, open: &OpenLecture) -> Option<String> {
    let source = if open.is_own() { open.lecture.pack()? } else { open.source.clone() };
    let view = ViewParams { lecture: Some(LecturePlace::new(source)), ..ViewParams::default() };
    Some(format!("{}#{}", session.environment.app_url, view.append_to("")))
}

fn copy_link(url: String) -> Effect {
    let done = if is_local(&url) {
        text!("Link copied, with the lecture as it is now. It works only on this computer.")
    } else {
        text!("Link copied. It has the lecture as it is now, without later changes.")
    };
    Effect::copy(url, done)
}

impl Feature for Lectures {
    type Message = LectureMessage;

    fn handle(&mut self, session: &mut Session, message: LectureMessage) {
        self.follow_place(session);
        let is_list_shown = matches!(self.dialog, Some(LectureDialog::List { .. }));
        match message {
            LectureMessage::ShowList => self.dialog = Some(self.library.dialog(session)),
            LectureMessage::CloseDialog => {
                self.end_handout(session);
                self.dialog = None;
            }
            LectureMessage::Library(action) => {
                let has_opened = self.library.handle(session, action);
                self.dialog = (is_list_shown && !has_opened).then(|| self.library.dialog(session));
            }
            LectureMessage::UndoChange if is_list_shown => {
                self.library.undo_deletion(session);
                self.dialog = Some(self.library.dialog(session));
            }
            other => self.handle_in_lecture(session, other),
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if let Some(open) = &mut self.open {
            open.work(session, deadline);
        }
    }

    fn is_busy(&self, session: &Session) -> bool {
        self.open.as_ref().is_some_and(|open| open.is_busy(session))
    }

    fn update(&mut self, session: &mut Session) {
        self.follow_place(session);
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        snapshot.lecture_dialog.clone_from(&self.dialog);
        let (Some(open), Some(place)) = (&mut self.open, &session.lecture) else { return };
        open.observe(session, snapshot);
        if let Some(handout) = &mut self.handout {
            snapshot.lecture_dialog = Some(handout.observe(session, open, snapshot));
        } else {
            frame::show(open, session, place, snapshot);
        }
    }
}
