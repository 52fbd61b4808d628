//! The dialog "My lectures".

use std::rc::Rc;

use ringside_lab::ScenarioError;
use ringside_lab::format::shortened;
use ringside_language::text;
use ringside_planning::file::decode;
use ringside_teaching::lecture::{Lecture, MAX_TITLE};

use super::frame::{ListSection, ListedLecture};
use super::plans::{self, PLAN_MINUTES};
use super::stored::{self, DELETED, add, entries, is_own, load, store};
use crate::message::LibraryAction;
use crate::runs::files::refuse_file;
use crate::runs::navigation::lectures::{enter_lecture, leave_lecture};
use crate::session::Session;
use crate::state::lecture::{LectureMode, LecturePlace};
use crate::state::storage::Storage;

/// Returns the rows of the dialog. Those that it has `shown` keep their places, so that a second click hits no other lecture.
pub(super) fn rows(storage: &Storage, shown: &[ListedLecture]) -> Rc<[ListedLecture]> {
    let mut rows = shown.to_vec();
    rows.iter_mut().filter(|row| is_own(&row.source)).for_each(|row| row.belongs_in = None);
    for (source, entry) in entries(storage) {
        let lecture = Lecture::parse(entry.trim_start_matches(DELETED));
        let section =
            if entry.starts_with(DELETED) { ListSection::Deleted } else { ListSection::Own };
        let row = ListedLecture {
            source: source.to_owned(),
            title: lecture.as_ref().map_or_else(
                |error| text!("Sorry, this lecture can’t be opened: {error}."),
                |lecture| lecture.shown_title().to_owned(),
            ),
            lecture: lecture.ok().map(Rc::new),
            added_ms: stored::added_ms(source),
            changed_count: 0,
            section,
            belongs_in: Some(section),
        };
        match rows.iter_mut().find(|shown| shown.source == source) {
            Some(shown) => *shown = ListedLecture { section: shown.section, ..row },
            None => rows.push(row),
        }
    }
    let plans =
        PLAN_MINUTES.into_iter().filter(|_| shown.is_empty()).map(|minutes| ListedLecture {
            source: plans::source(minutes),
            title: plans::title(minutes),
            lecture: None,
            added_ms: None,
            changed_count: 0,
            section: ListSection::Plans,
            belongs_in: Some(ListSection::Plans),
        });
    rows.into_iter().chain(plans).collect()
}

/// Returns whether the dialog's work is done, because it has opened a lecture or has a refusal to show.
pub(super) fn handle(session: &mut Session, action: LibraryAction) -> bool {
    let (source, mode) = match action {
        LibraryAction::New => {
            let lecture = Lecture::new(text!("My lecture").to_owned(), Vec::new());
            (add(session, lecture.to_line()), LectureMode::Opening)
        }
        // In this mode, a lecture that plays nothing jumps to its step.
        LibraryAction::Present(source) => (source, LectureMode::Playing),
        LibraryAction::Edit(source) => match load(&session.environment.storage, &source) {
            Ok(lecture) if !is_own(&source) => {
                (add(session, lecture.to_line()), LectureMode::Opening)
            }
            _ => (source, LectureMode::Opening),
        },
        LibraryAction::OpenFile(name, bytes) => match read_file(&bytes) {
            Ok(lecture) => {
                let source = add(session, lecture.to_line());
                stored::note_file(session, &source, &lecture);
                (source, LectureMode::Opening)
            }
            Err(error) => {
                refuse_file(session, &name, &error.to_string());
                return true;
            }
        },
        other => {
            change_list(session, other);
            return false;
        }
    };
    session.set_stage(mode == LectureMode::Playing);
    enter_lecture(session, LecturePlace { mode, ..LecturePlace::new(source) });
    true
}

fn change_list(session: &mut Session, action: LibraryAction) {
    let storage = &session.environment.storage;
    match action {
        LibraryAction::Duplicate(source) => duplicate(session, &source),
        LibraryAction::Delete(source) => {
            let entry = stored::json(storage, &source).map(|json| format!("{DELETED}{json}"));
            if session.lecture.as_ref().is_some_and(|place| place.source == source) {
                leave_lecture(session);
            }
            store(session, &source, entry);
        }
        LibraryAction::Restore(source) => {
            let json = stored::json(storage, &source).map(str::to_owned);
            store(session, &source, json);
        }
        // Another tab may have restored it.
        LibraryAction::Remove(source) if stored::deleted(storage).contains(&source) => {
            store(session, &source, None);
        }
        LibraryAction::RemoveAllDeleted => {
            stored::deleted(storage).iter().for_each(|source| store(session, source, None));
        }
        _ => {}
    }
}

fn read_file(bytes: &[u8]) -> Result<Lecture, ScenarioError> {
    Lecture::parse(&decode(bytes).map_err(|error| ScenarioError::new("", error))?)
}

fn duplicate(session: &mut Session, source: &str) {
    let Ok(mut lecture) = load(&session.environment.storage, source) else { return };
    let title = shortened(&lecture.title, MAX_TITLE - 20);
    for number in 2_u32.. {
        lecture.title = format!("{title} ({number})");
        let json = lecture.to_line();
        if entries(&session.environment.storage).all(|(_, other)| other != json) {
            break;
        }
    }
    add(session, lecture.to_line());
}
