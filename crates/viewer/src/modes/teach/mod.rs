//! Teach: assignments and worksheets for the lessons, and the grading of a class. Nothing of it is stored.

mod class;
mod frame;
mod intake;

pub use crate::message::{Addition, ChosenFile, TeachMessage};
pub use frame::{ClassFrame, Copying, GradeRow, Question, TeachFrame, TeachPage};

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::escape::escaped;
use ringside_lab::format::capitalised;
use ringside_language::text;
use ringside_teaching::homework::{Assignment, PUZZLES, UnknownLevel, chosen_levels};
use ringside_teaching::lesson::{INCIDENTS, LESSONS, Lesson, built_in, handout_body};
use thiserror::Error;

use crate::effect::Effect;
use crate::environment::Deadline;
use crate::message::RunMessage;
use crate::model::{Feature, Snapshot};
use crate::runs::public_address;
use crate::runs::share::is_local;
use crate::session::Session;
use crate::state::puzzle_address;
use class::ClassGrading;

/// The feature for teachers.
#[derive(Debug, Default)]
pub struct Teach {
    catalogue: Catalogue,
    class: ClassGrading,
    /// Whether a file has the grades as they are now.
    is_class_saved: bool,
    copying: Option<Copying>,
    shows_key: bool,
    /// The name of the lesson whose worksheet was made last, with its HTML.
    worksheet: Option<(String, Rc<str>)>,
}

/// What can be set as homework.
#[derive(Clone, Debug)]
pub struct Catalogue {
    /// The built-in lessons and incidents.
    pub built_in: Vec<Arc<Lesson>>,
    /// The lessons of the teacher's own files, the latest first.
    pub own: Vec<Arc<Lesson>>,
    /// The levels of the puzzles, as the teacher has typed them.
    pub levels: String,
}

/// The reason why a name does not lead to an assignment.
#[derive(Debug, Error)]
enum HomeworkError {
    #[error("{}", text!("no link names its homework: choose it above"))]
    Unnamed,
    #[error("{}", text!("the links are for the lesson “{name}”, which is not built in: add its file"))]
    NotBuiltIn { name: String },
    #[error("{}", text!("the links are for puzzles: type the levels that you have set, or choose below"))]
    NoLevels,
    #[error(transparent)]
    Levels(#[from] UnknownLevel),
}

impl Default for Catalogue {
    fn default() -> Self {
        let lessons = LESSONS.iter().chain(INCIDENTS).filter_map(|name| built_in(name)?.ok());
        Self { built_in: lessons.map(Arc::new).collect(), own: Vec::new(), levels: String::new() }
    }
}

impl Catalogue {
    fn add_own(&mut self, lesson: Arc<Lesson>) {
        self.own.retain(|other| other.name != lesson.name);
        self.own.insert(0, lesson);
    }

    fn lesson(&self, name: &str) -> Option<Arc<Lesson>> {
        self.own.iter().chain(&self.built_in).find(|lesson| lesson.name == name).cloned()
    }

    fn assignment(&self, name: &str) -> Result<Assignment, HomeworkError> {
        match self.lesson(name) {
            Some(lesson) => Ok(Assignment::Challenge(lesson)),
            None if name == PUZZLES => {
                let words = self.levels.split(',').filter(|word| !word.trim().is_empty());
                let words: Vec<String> = words.map(|word| word.replace('\u{2013}', "-")).collect();
                Ok(Assignment::Puzzles(chosen_levels(&words)?))
            }
            None if name.is_empty() => Err(HomeworkError::Unnamed),
            None => Err(HomeworkError::NotBuiltIn { name: name.to_owned() }),
        }
    }
}

impl Teach {
    /// Copies an assignment, or first asks for the app's public address.
    fn copy_assignment(&mut self, session: &mut Session, name: String, typed_url: Option<&str>) {
        let assignment = match self.catalogue.assignment(&name) {
            Ok(assignment) => assignment,
            Err(error) => return session.refuse(sentence(&error.to_string())),
        };
        let Some(app_url) = public_address::resolve(session, typed_url) else {
            self.copying = Some(Copying::AwaitsAddress {
                name,
                stored: typed_url.unwrap_or_default().to_owned(),
            });
            return;
        };
        let text = assignment.instructions(&app_url);
        let done = if is_local(&app_url) {
            text!("The assignment is copied, but its address works only on this computer.")
        } else {
            text!("The assignment is copied. Paste it into your course site or an email.")
        };
        session.emit(Effect::copy(text.clone(), done));
        self.copying = Some(Copying::Done { name, text });
    }
}

/// Turns a clause into a sentence.
fn sentence(clause: &str) -> String {
    format!("{}.", capitalised(clause))
}

impl Feature for Teach {
    type Message = TeachMessage;

    fn handle(&mut self, session: &mut Session, message: TeachMessage) {
        self.is_class_saved &= matches!(
            message,
            TeachMessage::CopyAssignment { .. }
                | TeachMessage::ChangeAddress(_)
                | TeachMessage::ShowKey(_)
        );
        match message {
            TeachMessage::Saved => self.is_class_saved = true,
            TeachMessage::CopyAssignment { name, typed_url } => {
                self.copy_assignment(session, name, typed_url.as_deref());
            }
            TeachMessage::ChangeAddress(name) => {
                let stored = public_address::known(&session.environment).unwrap_or_default();
                self.copying = Some(Copying::AwaitsAddress { name, stored });
            }
            TeachMessage::SetLevels(levels) => {
                self.catalogue.levels = levels;
                self.class.forget_results();
            }
            TeachMessage::ShowKey(shows_key) => {
                self.shows_key = shows_key;
                self.worksheet = None;
            }
            TeachMessage::AddFiles(files) => {
                // One of them may be a new version of the teacher's lesson.
                self.worksheet = None;
                session.effects.extend(self.class.add_files(files, &mut self.catalogue));
                if !session.guide.is_grading_class() {
                    session.post(RunMessage::OpenPuzzle(puzzle_address::GRADE.to_owned()));
                }
            }
            TeachMessage::Paste(student, text) => self.class.paste(student, &text),
            TeachMessage::SetHomework(name) => self.class.set_homework(name),
            TeachMessage::SetLayout(layout) => self.class.set_layout(layout),
            TeachMessage::KeepGuess => self.class.keeps_guess = true,
            TeachMessage::SetGroupWork(is_group_work) => self.class.set_group_work(is_group_work),
            TeachMessage::Remove(addition) => self.class.remove(addition),
            TeachMessage::SetStopped(is_stopped) => self.class.is_stopped = is_stopped,
            TeachMessage::Clear => {
                self.class = ClassGrading::default();
                self.catalogue.levels.clear();
            }
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if self.is_busy(session) {
            deadline.repeat_until(&mut || {
                self.class.step(&self.catalogue);
                !self.class.has_work()
            });
        }
    }

    fn is_busy(&self, session: &Session) -> bool {
        session.guide.is_grading_class() && !self.class.is_stopped && self.class.has_work()
    }

    fn update(&mut self, session: &mut Session) {
        for lesson in session.unlisted_lessons.drain(..) {
            self.catalogue.add_own(lesson);
            self.class.forget_results();
            self.is_class_saved = false;
            self.worksheet = None;
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        // A user who changes the language has already been asked.
        snapshot.has_unsaved_class = !self.class.is_empty()
            && !self.is_class_saved
            && session.url_state.next_language.is_none();
        let Some(name) = session.guide.teach_page() else { return };
        let page = match self.catalogue.lesson(name).filter(|lesson| lesson.incident().is_none()) {
            _ if session.guide.is_grading_class() => {
                TeachPage::Class(Box::new(self.class.frame(&self.catalogue)))
            }
            Some(lesson) => {
                self.worksheet.take_if(|(made_for, _)| made_for != name);
                let (_, html) = self.worksheet.get_or_insert_with(|| {
                    let public_url =
                        Some(&*session.environment.app_url).filter(|url| !is_local(url));
                    let html = handout_body(&lesson, self.shows_key, public_url);
                    (
                        name.to_owned(),
                        html.unwrap_or_else(|error| escaped(&error.to_string())).into(),
                    )
                });
                TeachPage::Worksheet { html: html.clone(), has_key: self.shows_key }
            }
            None => TeachPage::Overview { copying: self.copying.clone() },
        };
        snapshot.teach = Some(Rc::new(TeachFrame { catalogue: self.catalogue.clone(), page }));
    }
}
