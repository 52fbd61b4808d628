//! Opening a file: a scenario, a typed example, a lesson, a lecture, a workload, latencies or homework.

pub use crate::message::{FileMessage, ReadFileError};

use std::path::Path;
use std::rc::Rc;

use ringside_lab::present::present_traffic;
use ringside_lab::scenario::duplicate_field_warnings;
use ringside_lab::{Command, Instant, Lab, Scenario};
use ringside_language::text;
use ringside_planning::file::{FileKind, decode};
use ringside_planning::workload;
use ringside_teaching::example::looks_like_example;
use ringside_teaching::homework::{assignment_name, is_archive};
use ringside_teaching::lecture::Lecture;

use super::navigation::open_lab;
use crate::message::{
    ExampleMessage, LectureMessage, LessonMessage, LibraryAction, SettingsMessage, TeachMessage,
};
use crate::model::Feature;
use crate::session::{Playback, Replay, Session};
use crate::state::history::Origin;
use crate::state::notice::Notice;

/// The size of the largest file that can be a scenario, a lesson or a workload, in bytes.
const LARGEST_SCENARIO: usize = 4_000_000;

/// The feature that finds out what a file holds.
#[derive(Debug, Default)]
pub struct Files;

impl Feature for Files {
    type Message = FileMessage;

    fn handle(&mut self, session: &mut Session, message: FileMessage) {
        match message {
            FileMessage::Open(name, bytes) => open(session, name, bytes),
            FileMessage::Unreadable(name, error) => {
                refuse_file(session, &name, &error.to_string());
            }
        }
    }
}

/// Tells the user that a file was not opened. The reason ends the sentence.
pub(crate) fn refuse_file(session: &mut Session, name: &str, reason: &str) {
    session.refuse(text!("{name} was not opened: {reason}. The current run is unchanged."));
}

fn open(session: &mut Session, name: String, bytes: Rc<Vec<u8>>) {
    let grade = |name| TeachMessage::AddFiles(vec![(name, Ok(bytes.as_slice().into()))]);
    if is_archive(Path::new(&name)) {
        return session.post(grade(name));
    }
    if Lecture::is_lecture(&bytes) {
        return session.post(LectureMessage::Library(LibraryAction::OpenFile(name, bytes)));
    }
    if bytes.len() > LARGEST_SCENARIO {
        return session.post(SettingsMessage::ReadFile(name, bytes));
    }
    let text = match decode(&bytes) {
        Ok(text) => text,
        Err(error) => return refuse_file(session, &name, &error.to_string()),
    };
    match FileKind::detect(&text) {
        FileKind::Scenario => open_scenario(session, &name, &text),
        FileKind::Latencies if has_homework(&text) => session.post(grade(name)),
        FileKind::Workload | FileKind::Latencies if looks_like_example(&text) => {
            session.post(ExampleMessage::OpenFile(name, text));
        }
        FileKind::Lesson => session.post(LessonMessage::OpenFile(name, text)),
        FileKind::Workload => open_workload(session, &name, &text),
        FileKind::Latencies => session.post(SettingsMessage::ReadFile(name, bytes)),
    }
}

/// Whether a text has a student's link outside its comments.
fn has_homework(text: &str) -> bool {
    let mut words =
        text.lines().flat_map(|line| line.split_whitespace().take_while(|word| *word != "#"));
    words.any(|word| assignment_name(word).is_some())
}

fn open_scenario(session: &mut Session, name: &str, text: &str) {
    match Scenario::parse(text).and_then(Lab::open) {
        Ok(lab) => {
            let was_playing = session.is_playing();
            let warnings =
                [duplicate_field_warnings(text), lab.scenario().warnings()].concat().join("; ");
            let saved_at = lab.scenario().saved_at.map(|at| Instant::ZERO + at);
            open_lab(session, lab, Origin::Own);
            match saved_at {
                Some(until) => session.set_playback(Playback::Replaying(Replay {
                    until,
                    position: None,
                    then_play: false,
                    skip_from: None,
                })),
                None => session.set_playing(was_playing),
            }
            session.notify(Notice::undoable(if !warnings.is_empty() {
                text!("{name} is open, with a warning: {warnings}.")
            } else if was_playing || saved_at.is_some() {
                text!("{name} is open.")
            } else {
                text!("{name} is open. Click Play to run it.")
            }));
        }
        Err(error) => refuse_file(session, name, &error.to_string()),
    }
}

/// Sets the workload, and tells the user which of its fields have another meaning here.
fn open_workload(session: &mut Session, name: &str, text: &str) {
    let workload = match workload::read(name, text) {
        Ok(workload) => workload,
        Err(error) => return refuse_file(session, name, &error.to_string()),
    };
    let run_workload = workload.apply_to(&present_traffic(session.lab()));
    if session.execute_user_command(Command::Workload(run_workload)).is_ok() {
        let notes = workload.notes.join(" ");
        session.notify(Notice::info(text!("{name} now sets the traffic. {notes}")));
    }
}
