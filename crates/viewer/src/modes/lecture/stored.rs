//! The lectures that a browser keeps. The storage has a line for each: its source, a space, and its *entry*. That is its JSON,
//! with a mark in front if the lecture is deleted.
//!
//! The session's copy of the storage has each change at once. A change that the browser refuses is written again after each
//! later change of the storage.

use ringside_lab::{ScenarioError, checksum};
use ringside_language::text;
use ringside_teaching::lecture::Lecture;

use super::plans;
use crate::effect::Effect;
use crate::session::{Cause, Session};
use crate::state::lecture::{OWN_PREFIX, UnstoredLecture};
use crate::state::notice::{Notice, NoticeAction};
use crate::state::storage::{Storage, StorageKey, line_of};

pub(super) const DELETED: &str = "deleted ";

pub(super) fn is_own(source: &str) -> bool {
    source.starts_with(OWN_PREFIX)
}

/// Returns the date in the source of one of the user's own lectures, in milliseconds since 1970.
pub(super) fn added_ms(source: &str) -> Option<u64> {
    source.strip_prefix(OWN_PREFIX)?.parse().ok()
}

/// Lists the source and the entry of each stored lecture.
pub(super) fn entries(storage: &Storage) -> impl Iterator<Item = (&str, &str)> {
    let lines = storage.get(StorageKey::Lectures).unwrap_or_default().lines();
    lines.filter_map(|line| line.split_once(' '))
}

pub(super) fn entry<'storage>(storage: &'storage Storage, source: &str) -> Option<&'storage str> {
    storage.line(StorageKey::Lectures, source)
}

/// Returns the JSON of one of the user's own lectures, even if it is deleted.
pub(super) fn json<'storage>(storage: &'storage Storage, source: &str) -> Option<&'storage str> {
    Some(entry(storage, source)?.trim_start_matches(DELETED))
}

pub(super) fn load(storage: &Storage, source: &str) -> Result<Lecture, ScenarioError> {
    if is_own(source) {
        let reason =
            text!("this browser does not have it. To pass a lecture on, use its “Copy link”");
        return Lecture::parse(
            json(storage, source).ok_or_else(|| ScenarioError::new("", reason))?,
        );
    }
    plans::find(source).map_or_else(|| Lecture::unpack(source), Ok)
}

/// Stores one lecture's entry, or removes it for `None`.
pub(super) fn store(session: &mut Session, source: &str, entry: Option<String>) {
    write(session, source, entry);
    for UnstoredLecture { source, .. } in std::mem::take(&mut session.unstored_lectures) {
        let entry = self::entry(&session.environment.storage, &source).map(str::to_owned);
        write(session, &source, entry);
    }
}

fn write(session: &mut Session, source: &str, entry: Option<String>) {
    let storage = &mut session.environment.storage;
    let lectures = storage.with_line(StorageKey::Lectures, source, entry.as_deref());
    storage.set(StorageKey::Lectures, lectures);
    session.unstored_lectures.retain(|unstored| unstored.source != source);
    session.emit(Effect::StoreLecture(source.to_owned(), entry));
}

/// Adds a lecture to the user's own unless they have an equal one, and returns its source.
pub(super) fn add(session: &mut Session, json: String) -> String {
    let storage = &session.environment.storage;
    if let Some((source, _)) = entries(storage).find(|(_, other)| *other == json) {
        return source.to_owned();
    }
    // The date tells it from a lecture that another tab adds.
    let mut sources = (session.environment.started_ms + session.now_ms() as u64..)
        .map(|number| format!("{OWN_PREFIX}{number}"));
    let source = sources.find(|source| entry(storage, source).is_none()).unwrap_or_default();
    store(session, &source, Some(json));
    source
}

/// Lists the sources of the deleted lectures.
pub(super) fn deleted(storage: &Storage) -> Vec<String> {
    let deleted = entries(storage).filter(|(_, entry)| entry.starts_with(DELETED));
    deleted.map(|(source, _)| source.to_owned()).collect()
}

/// Notes that the browser has refused a change, and tells the user. `lectures` is what it really has.
pub(super) fn on_refusal(session: &mut Session, source: String, lectures: &str) {
    session.unstored_lectures.retain(|unstored| unstored.source != source);
    let stored = line_of(lectures, &source).map(str::to_owned);
    session.unstored_lectures.push(UnstoredLecture { source, stored });
    let can_make_room = !deleted(&session.environment.storage).is_empty();
    let text = text!("This browser does not store your lecture. Save its file to keep it.");
    let action = can_make_room.then_some(NoticeAction::RemoveDeletedLectures);
    session.notify_while(Notice { action, ..Notice::refused(text) }, Cause::UnstoredLecture);
}

/// Takes on the `lectures` that another tab has stored, and writes the refused changes again. If that tab has changed the same
/// lecture, this tab's version becomes a lecture of its own.
pub(super) fn on_other_tab(session: &mut Session, lectures: String) {
    let own = session.environment.storage.clone();
    session.environment.storage.set(StorageKey::Lectures, lectures);
    for UnstoredLecture { source, stored } in std::mem::take(&mut session.unstored_lectures) {
        let own_entry = entry(&own, &source).map(str::to_owned);
        if entry(&session.environment.storage, &source) == stored.as_deref() {
            write(session, &source, own_entry);
        } else if let Some(json) = own_entry.filter(|entry| !entry.starts_with(DELETED)) {
            add(session, json);
        }
    }
}

fn file_mark(lecture: &Lecture) -> String {
    u32::from_le_bytes(checksum(lecture.to_line().as_bytes())).to_string()
}

/// Notes that a file has the lecture as it is now.
pub(super) fn note_file(session: &mut Session, source: &str, lecture: &Lecture) {
    let key = StorageKey::LectureFiles;
    let marks = session.environment.storage.with_line(key, source, Some(&file_mark(lecture)));
    session.save_in_browser(key, &marks);
}

pub(super) fn has_file(storage: &Storage, source: &str, lecture: &Lecture) -> bool {
    storage.line(StorageKey::LectureFiles, source) == Some(&file_mark(lecture))
}
