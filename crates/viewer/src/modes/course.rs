//! The student's progress in the course, which lessons and puzzles share. The session's storage is its only copy.

use ringside_language::text;
use ringside_teaching::course::{CourseProgress, Unit};

use crate::effect::Effect;
use crate::message::{LessonMessage, Message, RunMessage};
use crate::session::Session;
use crate::state::puzzle_address;
use crate::state::storage::StorageKey;

/// Returns the progress. A lecture ignores it, so that its lessons and puzzles open at their beginning.
pub(super) fn course_progress(session: &Session) -> CourseProgress {
    if session.lecture.is_some() { CourseProgress::default() } else { stored_progress(session) }
}

fn stored_progress(session: &Session) -> CourseProgress {
    session.environment.storage.get(StorageKey::Course).map_or_default(CourseProgress::decode)
}

/// Changes the progress, and stores it if it differs afterwards.
pub(super) fn change_course_progress(
    session: &mut Session,
    change: impl FnOnce(&mut CourseProgress),
) {
    let before = stored_progress(session);
    let mut progress = before.clone();
    change(&mut progress);
    if progress != before && !session.is_lecture_on_stage() {
        session.save_in_browser(StorageKey::Course, &progress.encode());
    }
}

/// Asks the browser not to delete the stored solutions by itself. It may ask the student, so a tab does that only once.
pub(super) fn protect_solutions(session: &mut Session) {
    if session.environment.is_storage_persistent.is_none() && !session.is_lecture_on_stage() {
        session.environment.is_storage_persistent = Some(false);
        session.emit(Effect::PersistStorage);
    }
}

/// Returns the message that opens a unit where the student has left it.
pub(super) fn open_unit(unit: &Unit) -> Message {
    match unit.level {
        Some(_) => RunMessage::OpenPuzzle(unit.name.to_owned()).into(),
        None => LessonMessage::Resume(unit.name.to_owned()).into(),
    }
}

/// Returns the words and the message of the button that leads on from the lesson or the level with this name.
pub(super) fn way_on(name: &str) -> (String, Message) {
    match Unit::after(name) {
        Some(next) => (text!("Next: {title}", title = next.title), open_unit(&next)),
        None => (
            text!("Back to the course").to_owned(),
            RunMessage::OpenPuzzle(puzzle_address::ALL.to_owned()).into(),
        ),
    }
}
