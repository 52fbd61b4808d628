//! The lectures that a browser keeps. The storage has a line for each: its source, a space, and its JSON.

use std::rc::Rc;

use ringside_lab::ScenarioError;
use ringside_lab::format::shortened;
use ringside_language::text;
use ringside_planning::file::decode;
use ringside_teaching::lecture::{Lecture, MAX_TITLE};

use super::frame::{LectureDialog, ListedLecture};
use super::plans::{self, PLAN_MINUTES};
use crate::effect::Effect;
use crate::message::LibraryAction;
use crate::runs::files::refuse_file;
use crate::runs::navigation::lectures::{enter_lecture, leave_lecture};
use crate::session::Session;
use crate::state::lecture::{LectureMode, LecturePlace};
use crate::state::storage::{Storage, StorageKey, with_line};

const OWN_PREFIX: &str = "my.";
const PLAN_PREFIX: &str = "plan.";

/// The dialog "My lectures".
#[derive(Default)]
pub(super) struct Library {
    /// The source and the entry of each lecture that was deleted in this tab, the latest last.
    deleted: Vec<(String, String)>,
}

pub(super) fn is_own(source: &str) -> bool {
    source.starts_with(OWN_PREFIX)
}

fn entries(storage: &Storage) -> impl Iterator<Item = (&str, &str)> {
    storage
        .get(StorageKey::Lectures)
        .unwrap_or_default()
        .lines()
        .filter_map(|line| line.split_once(' '))
}

/// Returns the stored JSON of one of her own lectures.
pub(super) fn entry<'storage>(storage: &'storage Storage, source: &str) -> Option<&'storage str> {
    entries(storage).find(|(other, _)| *other == source).map(|(_, json)| json)
}

pub(super) fn load(storage: &Storage, source: &str) -> Result<Lecture, ScenarioError> {
    if is_own(source) {
        let reason =
            text!("this browser does not have it. To pass a lecture on, use its “Copy link”");
        return Lecture::parse(
            entry(storage, source).ok_or_else(|| ScenarioError::new("", reason))?,
        );
    }
    let minutes = source.strip_prefix(PLAN_PREFIX).and_then(|minutes| minutes.parse().ok());
    minutes.and_then(plans::plan).map_or_else(|| Lecture::unpack(source), Ok)
}

/// Stores one lecture's entry, or deletes it for `None`.
pub(super) fn store(session: &mut Session, source: &str, json: Option<&str>) {
    let key = StorageKey::Lectures;
    let storage = &mut session.environment.storage;
    storage.set(key, with_line(storage.get(key).unwrap_or_default(), source, json));
    session.is_lecture_unstored = false;
    session.emit(Effect::StoreLine(key, source.to_owned(), json.map(str::to_owned)));
}

/// Adds a lecture to her own unless she has an equal one, and returns its source.
pub(super) fn add(session: &mut Session, lecture: &Lecture) -> String {
    let json = lecture.to_line();
    let storage = &session.environment.storage;
    if let Some((source, _)) = entries(storage).find(|(_, other)| *other == json) {
        return source.to_owned();
    }
    // The date tells it from a lecture that another tab adds.
    let mut number = session.environment.started_ms + session.now_ms() as u64;
    while entry(storage, &format!("{OWN_PREFIX}{number}")).is_some() {
        number += 1;
    }
    let source = format!("{OWN_PREFIX}{number}");
    store(session, &source, Some(&json));
    source
}

impl Library {
    pub(super) fn dialog(&self, session: &Session) -> LectureDialog {
        let own = entries(&session.environment.storage).map(|(source, json)| {
            let lecture = Lecture::parse(json);
            ListedLecture {
                source: source.to_owned(),
                title: lecture.as_ref().map_or_else(
                    |error| text!("Sorry, this lecture can’t be opened: {error}."),
                    |lecture| lecture.title.clone(),
                ),
                part_count: lecture.ok().map(|lecture| lecture.parts.len()),
                is_own: true,
            }
        });
        let plans = PLAN_MINUTES.map(|minutes| ListedLecture {
            source: format!("{PLAN_PREFIX}{minutes}"),
            title: plans::title(minutes),
            part_count: None,
            is_own: false,
        });
        LectureDialog::List {
            lectures: Rc::new(own.chain(plans).collect()),
            can_undo: !self.deleted.is_empty(),
        }
    }

    /// Returns whether the dialog's work is done, because it has opened a lecture or has a refusal to show.
    pub(super) fn handle(&mut self, session: &mut Session, action: LibraryAction) -> bool {
        let (source, mode) = match action {
            LibraryAction::New => (
                add(session, &Lecture::new(text!("My lecture").to_owned(), Vec::new())),
                LectureMode::Opening,
            ),
            // A lecture that is on its way to a step, but plays nothing, opens that step.
            LibraryAction::Present(source) => (source, LectureMode::Playing),
            LibraryAction::Edit(source) => match load(&session.environment.storage, &source) {
                Ok(lecture) if !is_own(&source) => (add(session, &lecture), LectureMode::Opening),
                _ => (source, LectureMode::Opening),
            },
            LibraryAction::Duplicate(source) => {
                duplicate(session, &source);
                return false;
            }
            LibraryAction::Delete(source) => {
                self.delete(session, source);
                return false;
            }
            LibraryAction::OpenFile(name, bytes) => match read_file(&bytes) {
                Ok(lecture) => (add(session, &lecture), LectureMode::Opening),
                Err(error) => {
                    refuse_file(session, &name, &error.to_string());
                    return true;
                }
            },
        };
        session.set_stage(mode == LectureMode::Playing);
        enter_lecture(session, LecturePlace { mode, ..LecturePlace::new(source) });
        true
    }

    fn delete(&mut self, session: &mut Session, source: String) {
        let Some(json) = entry(&session.environment.storage, &source).map(str::to_owned) else {
            return;
        };
        if session.lecture.as_ref().is_some_and(|place| place.source == source) {
            leave_lecture(session);
        }
        store(session, &source, None);
        self.deleted.push((source, json));
    }

    pub(super) fn undo_deletion(&mut self, session: &mut Session) {
        if let Some((source, json)) = self.deleted.pop() {
            store(session, &source, Some(&json));
        }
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
    add(session, &lecture);
}
